package io.borough.verticles.offline;

import io.borough.impl.topology.Arc;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.FileProblem;
import io.borough.verticles.raft.offline.StoppedGroup;
import io.borough.verticles.ring.NodeRecord;
import io.borough.verticles.ring.StoppedFolder;
import io.borough.verticles.statemachine.SeedFolder;
import io.borough.verticles.storage.feed.history.FeedLogs;
import io.borough.verticles.storage.stopped.StoreVerifier;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads every byte of a data folder and reports what is wrong with it. Writes nothing. One thread; blocks on the disk.
 *
 * <p>Files that begin with a dot in {@code shards}, other than the markers of replicas, are left over from a deletion.
 * So are databases and parts of snapshots that are not in use. A node deletes them when it starts, and nothing here
 * reads them. Only a recovery reads the seeds of splits.
 */
public final class FolderVerifier {
  private static final Pattern GROUP = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
  private static final int CHUNK_BYTES = 1 << 18;

  private final StoppedFolder folder;
  private final List<FileProblem> problems = new ArrayList<>();
  private final Set<Object> seen = new HashSet<>(); // the files that were read, by their identity on the disk
  private final byte[] chunk = new byte[CHUNK_BYTES];
  private long bytes;
  private Arc arc; // of the replica that is being read

  private FolderVerifier(StoppedFolder folder) {
    this.folder = folder;
  }

  /** Verifies a folder. A file that cannot be read is a problem, not a failure. */
  public static Verification verify(StoppedFolder folder) throws IOException {
    return new FolderVerifier(folder).all(null);
  }

  /**
   * Verifies a folder. Otherwise like {@link #verify(StoppedFolder)}.
   *
   * @param names names the shards of the groups, instead of the folder's own copy of the ring. The seed of such a
   *     group counts as its replica, unless the folder has another
   */
  static Verification verify(StoppedFolder folder, Ring names) throws IOException {
    return new FolderVerifier(folder).all(names);
  }

  private Verification all(Ring names) throws IOException {
    NodeRecord node = folder.node(problems::add);
    Ring ring = folder.ring(problems::add);
    folder.missing(problems::add);
    readRest(folder.shards().getParent());
    readRest(folder.shards());
    List<Verification.Replica> replicas = new ArrayList<>();
    for (Path group : DurableFiles.listIfPresent(folder.shards())) {
      if (GROUP.matcher(group.getFileName().toString()).matches()) {
        replicas.add(replica(group, UUID.fromString(group.getFileName().toString()), node,
            names == null ? ring : names));
      }
    }
    for (SeedFolder seed : SeedFolder.list(folder.shards())) {
      if (shardOf(names, seed.group()) != null && replicas.stream().noneMatch(each -> each.group().equals(seed.group()))
          && !new StoppedGroup(seed.path()).snapshots().isEmpty()) {
        replicas.add(replica(seed.path(), seed.group(), node, names));
      }
    }
    replicas.sort(Comparator.comparing(Verification.Replica::shard, Comparator.nullsLast(Comparator.naturalOrder())));
    return new Verification(node == null ? null : node.nodeId(), node == null ? null : node.clusterName(),
        ring == null ? 0 : ring.epoch(), replicas, bytes, List.copyOf(problems));
  }

  private Verification.Replica replica(Path root, UUID group, NodeRecord node, Ring ring) {
    arc = null;
    int problemsBefore = problems.size();
    long bytesBefore = bytes;
    StoppedGroup files = new StoppedGroup(root);
    StoreVerifier stores = new StoreVerifier(problems::add, this::isNew);
    StoppedGroup.Vote vote = attempt(root, new StoppedGroup.Vote(0, ""), () -> files.vote(problems::add));
    StoppedGroup.Log empty = new StoppedGroup.Log(0, -1, 0, -1, 0, List.of());
    long[] appliedTerm = {-1, -1}; // the store's index, and the term that the log has there
    int problemsBeforeStore = problems.size();
    Path active = StoreVerifier.active(root, problems::add);
    StoreVerifier.Content store = active == null ? null : stores.verify(active);
    note(store == null ? null : store.arc().whole());
    boolean isStoreWhole = problems.size() == problemsBeforeStore;
    appliedTerm[0] = store == null ? -1 : store.index();
    StoppedGroup.Log log = attempt(root, empty, () -> files.log(problems::add, (term, index, commands) -> {
      if (index == appliedTerm[0]) {
        appliedTerm[1] = term;
      }
      if (commands != null) {
        noteArcOf(LogEntry.of(commands));
      }
    }));
    log.files().forEach(this::isNew); // they are read, and count
    List<StoppedGroup.Snapshot> snapshots = attempt(root, List.of(), () -> files.snapshots());
    List<Boolean> wholeSnapshots = new ArrayList<>();
    for (StoppedGroup.Snapshot snapshot : snapshots) {
      wholeSnapshots.add(verify(snapshot, stores));
    }
    boolean fits = compare(root, vote, log, store, appliedTerm[1], snapshots);
    // A node replaces a store that does not open, or is behind, by the newest snapshot; without one, by the log.
    boolean needsNoSnapshot = snapshots.isEmpty() || store != null && store.index() >= snapshots.get(0).index();
    boolean hasState = (store == null || isStoreWhole) && (needsNoSnapshot || wholeSnapshots.get(0));
    boolean isWhole = fits && hasState && opens(files);
    List<Path> used = new ArrayList<>(List.of(root, root.resolve("current"), root.resolve("db")));
    used.add(root.resolve(FeedLogs.FOLDER)); // only read: a crash tears it, and a node drops what is damaged in it
    snapshots.forEach(snapshot -> used.add(snapshot.folder()));
    if (active != null) {
      used.add(active);
    }
    used.forEach(this::readRest);
    return new Verification.Replica(shardOf(ring, group), group, root,
        node == null ? null : node.nodeId() + "-" + node.incarnation(), vote, log, store, arc, snapshots,
        bytes - bytesBefore, List.copyOf(problems.subList(problemsBefore, problems.size())), isWhole);
  }

  /** Keeps the newest arc. The entry of a split has none, since it deletes nothing. */
  private void noteArcOf(LogEntry entry) {
    if (entry instanceof LogEntry.SetArc set) {
      note(set.arc());
    } else if (entry instanceof LogEntry.Trim trim) {
      note(trim.arc());
    }
  }

  private void note(Arc found) {
    if (found != null && (arc == null || found.epoch() > arc.epoch())) {
      arc = found;
    }
  }

  private static boolean opens(StoppedGroup files) {
    try {
      return files.opens();
    } catch (IOException e) {
      return false; // nor can a node read the file
    }
  }

  /** Returns whether the snapshot is intact. */
  private boolean verify(StoppedGroup.Snapshot snapshot, StoreVerifier stores) {
    int problemsBefore = problems.size();
    StoreVerifier.Content content = stores.verify(snapshot.folder());
    note(content == null ? null : content.arc().whole());
    if (content != null && (content.index() != snapshot.index() || content.term() != snapshot.term())) {
      problems.add(new FileProblem(snapshot.folder(), FileProblem.UNKNOWN, "the snapshot holds the state of entry "
          + content.index() + " of term " + content.term() + ", and its name says another"));
    }
    return problems.size() == problemsBefore;
  }

  /** Compares the parts of a replica with each other. Returns whether the log can go on from the state. */
  private boolean compare(Path root, StoppedGroup.Vote vote, StoppedGroup.Log log, StoreVerifier.Content store,
      long logTermAtApplied, List<StoppedGroup.Snapshot> snapshots) {
    long applied = store == null ? -1 : store.index();
    long snapshot = snapshots.isEmpty() ? -1 : snapshots.get(0).index();
    long state = Math.max(applied, snapshot);
    Path current = root.resolve("current"); // what is wrong with the vote or the log says nothing against the state
    if (vote.term() < log.lastTerm()) {
      add(current, "the vote file is of term " + vote.term() + ", and the log has an entry of term " + log.lastTerm());
    }
    boolean hasGap = log.firstIndex() > state + 1 && log.firstIndex() > 0;
    if (hasGap) {
      add(root, "entries " + (state + 1) + " to " + (log.firstIndex() - 1)
          + " are missing: neither the store nor a snapshot has them, and the log begins behind them");
    }
    if (applied > snapshot && log.lastIndex() < applied) {
      add(current, "the store has applied entry " + applied + ", and the log ends with " + log.lastIndex());
    }
    boolean differs = logTermAtApplied >= 0 && logTermAtApplied != store.term();
    if (differs) {
      add(root, "the store has applied entry " + applied + " of term " + store.term() + ", and the log has one of term "
          + logTermAtApplied + " there");
    }
    return !hasGap && !differs;
  }

  private void add(Path root, String problem) {
    problems.add(new FileProblem(root, FileProblem.UNKNOWN, problem));
  }

  private static ShardId shardOf(Ring ring, UUID group) {
    if (ring != null && ring.split().isOpen() && ring.split().groupId().equals(group)) {
      return ring.split().child();
    }
    return ring == null ? null : ring.shards().stream().filter(row -> row.groupId().equals(group))
        .map(RingShard::shard).findFirst().orElse(null);
  }

  /** Notes a file as read and returns whether it was not before; hard links to one file are one file. */
  private boolean isNew(Path file) {
    try {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      boolean first = seen.add(attributes.fileKey() == null ? file : attributes.fileKey());
      bytes += first ? attributes.size() : 0;
      return first;
    } catch (IOException e) {
      return true; // whoever reads it meets the same failure
    }
  }

  /** Reads the files in a folder that nothing has read yet, to find those that the disk cannot read. */
  private void readRest(Path directory) {
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      files.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)).filter(this::isNew)
          .forEach(this::readToTheEnd);
    } catch (IOException | UncheckedIOException e) {
      add(directory, "the folder cannot be listed: " + e);
    }
  }

  private void readToTheEnd(Path file) {
    long offset = 0;
    try (InputStream in = Files.newInputStream(file)) {
      for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
        offset += count;
      }
    } catch (IOException e) {
      problems.add(new FileProblem(file, offset, "the file cannot be read: " + e));
    }
  }

  private <T> T attempt(Path root, T otherwise, Reading<T> reading) {
    try {
      return reading.now();
    } catch (IOException e) {
      add(root, "a file cannot be read: " + e);
      return otherwise;
    }
  }

  /** Reads something from the disk. */
  private interface Reading<T> {
    T now() throws IOException;
  }
}
