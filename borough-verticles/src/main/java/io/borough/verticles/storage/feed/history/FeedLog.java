package io.borough.verticles.storage.feed.history;

import io.borough.impl.async.Deadline;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.logging.EscapingLogger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * One replica's history in files: a record for each entry that has given revisions, in {@link FeedSegment}s.
 *
 * <p>The history is always one run of revisions that ends with the store's. A committed revision has the same changes
 * whenever it is applied, so an intact record is right however it has survived a crash, and only the run must be
 * checked. Opening verifies the newest file and cuts it to the store's revision, because the store applies later
 * entries again. Readers verify the older files. Whatever lies before a gap or damage is deleted.
 *
 * <p>Only {@link #rewrite} fails for the disk's sake. Thread: any that may block; {@link #floor} does not block.
 */
public final class FeedLog implements AutoCloseable {
  private static final Logger LOG = EscapingLogger.of(FeedLog.class);
  /** How long nothing is written after the disk has refused. */
  static final long PAUSE_MS = 60_000;
  private static final String COPY = "rewritten.tmp"; // no segment's name, so an opening deletes it

  private final FeedLogs logs;
  private final ShardId shard;
  private final Path folder;
  private final NavigableMap<Long, FeedSegment> segments = new TreeMap<>(); // by the revision after which they begin
  private volatile long floor;
  private volatile long bytes;
  private long revision;
  private Deadline pauseEnd; // null while the disk takes records
  private boolean closed;

  /** Receives records in their order. */
  @FunctionalInterface
  public interface Reader {
    /**
     * Takes the record of the revisions above {@code after} up to {@code last}.
     *
     * @return whether the next record is wanted
     */
    boolean next(long after, long last, byte[] content);
  }

  /** Changes the contents of records. */
  @FunctionalInterface
  public interface Editor {
    /** Returns the new content of a record, or the same array to leave it. May be asked twice. */
    byte[] edit(long after, long last, byte[] content);
  }

  FeedLog(FeedLogs logs, ShardId shard, Path folder, long revision) {
    this.logs = logs;
    this.shard = shard;
    this.folder = folder;
    this.revision = revision;
    this.floor = revision;
  }

  /** Takes over the files in the folder, if they reach the store's revision. */
  synchronized void recover() {
    try {
      List<Path> files = new ArrayList<>(DurableFiles.listIfPresent(folder));
      Collections.reverse(files);
      for (Path file : files) {
        if (FeedSegment.afterOf(file) >= floor) {
          DurableFiles.delete(file);
          continue;
        }
        FeedSegment segment = FeedSegment.of(file, floor);
        if (segments.isEmpty()) {
          if (!file.equals(files.get(0))) { // an older file may also be linked to the other half of a split
            segment = segment.replaceBy(Files.copy(file, folder.resolve(COPY)));
          }
          segment.cut();
        }
        add(segment);
        floor = segment.after();
      }
    } catch (IOException | UncheckedIOException e) {
      logs.failed();
      LOG.warn("shard {}: the history of changes does not reach the store, and begins again after revision {}: {}",
          shard, revision, e.toString());
      clear();
    }
  }

  /** Returns the oldest revision after which every change can be read, as far as is known. */
  public long floor() {
    return floor;
  }

  long bytes() {
    return bytes;
  }

  /**
   * Adds the record of the revisions above {@code after} up to {@code last}. It reaches the operating system at once,
   * so that it survives the end of the process as the store's tables do.
   */
  public void append(long after, long last, byte[] content) {
    write(after, last, content);
    logs.trim(); // without this log's lock, because it takes those of others
  }

  private synchronized void write(long after, long last, byte[] content) {
    if (closed) {
      return;
    }
    if (after != revision) {
      restartAt(after);
    }
    revision = last;
    if (pauseEnd != null && !pauseEnd.hasPassed()) {
      floor = last;
      return;
    }
    try {
      FeedSegment newest = segmentAfter(after);
      long before = newest.bytes();
      newest.append(last, content);
      count(newest.bytes() - before);
    } catch (IOException e) {
      end(e);
      return;
    }
    if (pauseEnd != null) {
      pauseEnd = null;
      LOG.info("shard {}: the history of changes is written again after revision {}", shard, after);
    }
  }

  private FeedSegment segmentAfter(long after) throws IOException {
    if (segments.isEmpty()) {
      DurableFiles.delete(folder); // what a failing disk has kept
      Files.createDirectory(folder);
    } else {
      FeedSegment newest = segments.lastEntry().getValue();
      if (!newest.isSealed() && newest.bytes() < logs.segmentBytes()) {
        return newest;
      }
      newest.close();
    }
    logs.requireSpace(folder);
    FeedSegment next = FeedSegment.create(folder, after);
    add(next);
    return next;
  }

  private void add(FeedSegment segment) {
    segments.put(segment.after(), segment);
    count(segment.bytes());
  }

  private void count(long more) {
    bytes += more;
    logs.count(more);
  }

  /**
   * Passes the records with revisions above {@code after} to a reader, until it declines or a file ends. The first
   * record may begin before {@code after}. Passes nothing when the history lacks the revision that follows.
   */
  public void read(long after, Reader reader) {
    FeedSegment segment = segmentWith(after);
    boolean[] passed = {false};
    try {
      if (segment != null) {
        segment.read(after, (recordAfter, last, content) -> {
          passed[0] = true;
          return reader.next(recordAfter, last, content);
        });
      }
    } catch (IOException e) {
      if (isCurrent(segment)) {
        lose(segment, "is unreadable", e);
      } else if (!passed[0]) {
        read(after, reader); // the file was rewritten or evicted before it was opened
      }
    }
  }

  /**
   * Gives the child of a split this history, or none if the disk refuses. The newest file is copied, since both halves
   * append to it. The others never change in place, and are linked.
   *
   * @param root the folder that becomes that of the child's group
   */
  public synchronized void seed(Path root) {
    if (segments.isEmpty()) {
      return;
    }
    Path target = root.resolve(FeedLogs.FOLDER);
    try {
      logs.requireSpace(folder);
      Files.createDirectory(target);
      for (FeedSegment older : segments.headMap(segments.lastKey()).values()) {
        DurableFiles.linkOrCopy(older.file(), target.resolve(older.file().getFileName()));
      }
      Path newest = segments.lastEntry().getValue().file();
      Files.copy(newest, target.resolve(newest.getFileName()));
    } catch (IOException e) { // the child's opening deletes files that do not reach its store
      logs.failed();
      LOG.warn("shard {}: the other half of the split gets no files of the history of changes: {}",
          shard, e.toString());
    }
  }

  /**
   * Replaces each file with a record that an editor changes, while appends go on in a new file. A file that cannot be
   * copied is deleted with all before it. No crash brings the former contents back. One thread at a time.
   *
   * @throws IOException when former contents may be left
   */
  public void rewrite(Editor editor) throws IOException {
    Path copy = folder.resolve(COPY);
    for (FeedSegment segment : seal()) {
      try {
        if (segment.isChangedBy(editor)) {
          logs.requireSpace(folder);
          segment.copyTo(copy, editor);
          replace(segment, copy);
        }
      } catch (IOException e) {
        lose(segment, "cannot be rewritten", e);
      }
    }
    deleteStrayFiles();
    if (Files.exists(folder)) {
      DurableFiles.sync(folder);
    }
    DurableFiles.sync(folder.toAbsolutePath().getParent());
  }

  private synchronized List<FeedSegment> seal() throws IOException {
    if (!segments.isEmpty()) {
      segments.lastEntry().getValue().seal();
    }
    return List.copyOf(segments.values());
  }

  private synchronized void replace(FeedSegment segment, Path copy) throws IOException {
    if (isCurrent(segment)) {
      FeedSegment next = segment.replaceBy(copy);
      count(-segment.bytes());
      add(next);
    }
  }

  /** Deletes an unused copy, and whatever an earlier deletion has failed to. */
  private synchronized void deleteStrayFiles() throws IOException {
    if (closed) {
      throw new IOException("the history of shard " + shard + " was closed while it was rewritten");
    }
    for (Path file : DurableFiles.listIfPresent(folder)) {
      if (!segments.containsKey(FeedSegment.afterOf(file))) {
        DurableFiles.delete(file);
      }
    }
  }

  private synchronized boolean isCurrent(FeedSegment segment) {
    return segments.get(segment.after()) == segment;
  }

  private synchronized FeedSegment segmentWith(long after) {
    return after < floor || after >= revision ? null : segments.floorEntry(after).getValue();
  }

  private synchronized void lose(FeedSegment segment, String problem, IOException cause) {
    if (!isCurrent(segment)) {
      return; // it was evicted while it was read
    }
    while (segments.containsKey(segment.after())) {
      evictOldest();
    }
    logs.failed();
    LOG.warn("shard {}: a file of the history of changes {}, and the history begins after revision {}: {}",
        shard, problem, floor, cause.toString());
  }

  /** Deletes the oldest file, if there is one. */
  synchronized void evictOldest() {
    if (segments.isEmpty()) {
      return;
    }
    FeedSegment oldest = segments.pollFirstEntry().getValue();
    floor = segments.isEmpty() ? revision : segments.firstKey();
    count(-oldest.bytes());
    try {
      oldest.delete();
    } catch (IOException e) {
      end(e);
    }
  }

  /** Empties the history, because the store's state was replaced by that of another revision. */
  public synchronized void restartAt(long storeRevision) {
    if (!closed) {
      revision = storeRevision;
      clear();
    }
  }

  /** Ends the history if the disk is short of space, which the data needs more. */
  public synchronized void yieldSpace() {
    try {
      if (!segments.isEmpty()) {
        logs.requireSpace(folder);
      }
    } catch (IOException e) {
      end(e);
    }
  }

  private void end(IOException cause) {
    if (pauseEnd == null) {
      logs.failed();
      LOG.warn("shard {}: the history of changes is deleted, and none is kept until the disk takes it again: {}",
          shard, cause.toString());
    }
    pauseEnd = Deadline.after(logs.ticker(), PAUSE_MS);
    clear();
  }

  private void clear() {
    forget();
    try {
      DurableFiles.delete(folder);
    } catch (IOException e) { // the next first segment tries again, and a file that stays is still right
      LOG.debug("shard {}: the history of changes is not deleted yet: {}", shard, e.toString());
    }
  }

  /** Closes the newest file, and holds no revision from then on. */
  private void forget() {
    try {
      if (!segments.isEmpty()) {
        segments.lastEntry().getValue().close();
      }
    } catch (IOException e) { // the next opening verifies the file
      LOG.debug("shard {}: a file of the history of changes was not closed: {}", shard, e.toString());
    }
    floor = revision;
    segments.clear();
    count(-bytes);
  }

  /** Leaves the files for the next opening. */
  @Override
  public synchronized void close() {
    closed = true;
    forget();
    logs.closed(this);
  }
}
