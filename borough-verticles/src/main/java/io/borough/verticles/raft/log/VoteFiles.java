package io.borough.verticles.raft.log;

import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.FileProblem;
import io.borough.verticles.io.GuardedFile;
import io.borough.verticles.logging.EscapingLogger;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.slf4j.Logger;

/**
 * The files {@code raft-meta} and {@code raft-meta.conf} of a group: the replica's term and vote, and the group's last
 * configuration. Ratis writes both without a checksum.
 *
 * <p>A replica with a changed vote could vote twice in one term, and two replicas would lead at once. One with a
 * changed configuration could count another majority. So both have copies with checksums ({@link GuardedFile}), made
 * before anybody counts on the vote. What Ratis has written since, and nobody counts on, is newer than its copy: a
 * higher term, the first vote of a term, or a later configuration. Another vote is damage. Ratis puts whatever a full
 * disk took of a file in place of the former one, and writes earlier configurations again when it replays the log after
 * a crash: in both cases the copy is right.
 *
 * <p>Thread: any; blocks on the disk.
 */
public final class VoteFiles {
  private static final Logger LOG = EscapingLogger.of(VoteFiles.class);

  private final GuardedFile vote;
  private final GuardedFile configuration;
  private final Path bootstrap;

  /** The content of {@code raft-meta}. */
  private record Vote(long term, String votedFor) {
    /** Returns null when the bytes are no vote, or not all of one: the last line ends it. */
    static Vote of(byte[] bytes) throws IOException {
      if (bytes.length == 0 || bytes[bytes.length - 1] != '\n') {
        return null;
      }
      Properties values = new Properties();
      try {
        values.load(new ByteArrayInputStream(bytes));
        String votedFor = values.getProperty("votedFor");
        return votedFor == null ? null : new Vote(Long.parseLong(values.getProperty("term", "")), votedFor);
      } catch (IllegalArgumentException e) { // no number, or a bad escape
        return null;
      }
    }

    boolean mayFollow(Vote former) {
      return term > former.term
          || term == former.term && (former.votedFor.isEmpty() || votedFor.equals(former.votedFor));
    }
  }

  /**
   * Names a group's files.
   *
   * @param current the folder of the log, which may be missing
   */
  public VoteFiles(Path current) {
    vote = new GuardedFile(current.resolve("raft-meta"));
    configuration = new GuardedFile(current.resolve("raft-meta.conf"));
    bootstrap = current.resolve("raft-meta.bootstrap");
  }

  /**
   * Copies the vote and returns its term. When this returns, the vote and its copy are on the disk for good.
   *
   * @throws FileSystemException when the vote was not written to its end; the copy stays as it is
   */
  public synchronized long copyVote() throws IOException {
    byte[] bytes = Files.readAllBytes(vote.path());
    Vote stored = Vote.of(bytes);
    if (stored == null) {
      throw unfinished(vote);
    }
    vote.copy(bytes);
    return stored.term;
  }

  /**
   * Copies the configuration, unless the copy is of a later one: after a crash Ratis writes earlier ones again.
   *
   * @throws FileSystemException when the configuration was not written to its end; the copy stays as it is
   */
  public synchronized void copyConfiguration() throws IOException {
    byte[] bytes = Files.readAllBytes(configuration.path());
    long index = indexOf(bytes);
    if (index < 0) {
      throw unfinished(configuration);
    }
    if (index >= indexOf(configuration.copied())) {
      configuration.copy(bytes);
    }
  }

  /**
   * Checks that Ratis has stored the configuration of an entry, or a later one. Ratis may not notice a full disk.
   *
   * @throws FileSystemException when it has not
   */
  public synchronized void requireConfiguration(long index) throws IOException {
    if (indexOf(configuration.bytes()) < index) {
      throw unfinished(configuration);
    }
  }

  /**
   * Checks that Ratis has stored a term, or a later one.
   *
   * @throws FileSystemException when it has not
   */
  public synchronized void requireTerm(long term) throws IOException {
    byte[] bytes = vote.bytes();
    Vote stored = bytes == null ? null : Vote.of(bytes);
    if ((stored == null ? 0 : stored.term) < term) {
      throw unfinished(vote);
    }
  }

  /** Returns a failure after which the replica may be opened again: its copies are intact. */
  private static IOException unfinished(GuardedFile file) {
    return new FileSystemException(file.path().toString(), null, "not written to its end; the disk may be full");
  }

  /** Copies what there is, when the group is opened: an earlier version of Borough made no copies. */
  public synchronized void copyPresent() throws IOException {
    if (Files.exists(vote.path())) {
      copyVote();
    }
    if (Files.exists(configuration.path())) {
      copyConfiguration();
    }
  }

  /**
   * Restores, before Ratis reads the files, single bytes that have changed, files that were not written to their end,
   * and a configuration that is older than its copy.
   *
   * <p>Also deletes {@code raft-meta.bootstrap}, where Ratis keeps a group's first voters until a configuration is
   * applied. Whoever opens a group names those voters, or none for a replica that must wait for a leader. Ratis would
   * prefer that file to none, even a part of it with fewer voters, and would refuse to open the group with others.
   *
   * @return what is damaged beyond that; null when Ratis can read the files
   */
  public synchronized FileProblem repair() throws IOException {
    Files.deleteIfExists(bootstrap);
    return read(true);
  }

  /** Returns what {@link #repair} would return. Writes nothing. */
  synchronized FileProblem damage() throws IOException {
    return read(false);
  }

  private FileProblem read(boolean repairs) throws IOException {
    FileProblem damage = readVote(repairs);
    return damage != null ? damage : readConfiguration(repairs);
  }

  private FileProblem readVote(boolean repairs) throws IOException {
    byte[] found = restored(vote, repairs);
    if (found == null) {
      return null;
    }
    byte[] copied = vote.copied();
    Vote now = Vote.of(found);
    Vote former = copied == null ? null : Vote.of(copied);
    if (now == null && former != null) { // whoever counted on a later vote would have waited for its copy
      if (repairs) {
        restore(vote, copied);
      }
      return null;
    }
    return now != null && (former == null || now.mayFollow(former)) ? null : new FileProblem(vote.path(),
        FileProblem.UNKNOWN, "the replica's term and vote are not those that it had");
  }

  /** Ratis reads from the log which configurations came after the one in the file. */
  private FileProblem readConfiguration(boolean repairs) throws IOException {
    byte[] found = restored(configuration, repairs);
    if (found == null) {
      return null;
    }
    byte[] copied = configuration.copied();
    long now = indexOf(found);
    long former = indexOf(copied);
    if (former >= 0 && former >= now) {
      if (repairs && !Arrays.equals(found, copied)) {
        restore(configuration, copied);
      }
    } else if (now < 0) {
      if (!logHasConfigurations()) {
        return new FileProblem(configuration.path(), FileProblem.UNKNOWN, "the file holds no configuration");
      }
      if (repairs) {
        LOG.warn("{}: deleted, because it holds no configuration, and the log has one", configuration.path());
        Files.delete(configuration.path());
      }
    }
    return null;
  }

  /**
   * Returns whether the log has a configuration for each of its entries. A group's first entry is one, also where the
   * log begins behind a snapshot: in a split's child, and in a group that was restored or recovered.
   */
  private boolean logHasConfigurations() throws IOException {
    List<SegmentFile> segments = SegmentFile.list(configuration.path().getParent());
    if (segments.isEmpty()) {
      return false;
    }
    AtomicBoolean has = new AtomicBoolean(segments.get(0).first() == RaftLog.LEAST_VALID_LOG_INDEX);
    new SegmentReader(segments.get(0).path(), problem -> { }).read((offset, first) -> { // LogRepair reports problems
      has.compareAndSet(false, first.hasConfigurationEntry());
      return false;
    });
    return has.get();
  }

  private static void restore(GuardedFile file, byte[] copied) throws IOException {
    LOG.warn("{}: a crash or a full disk has left less than there was, and the file is restored from its copy",
        file.path());
    DurableFiles.replace(file.path(), copied);
  }

  private static byte[] restored(GuardedFile file, boolean repairs) throws IOException {
    if (!repairs) {
      return file.changedByte() >= 0 ? file.copied() : file.bytes();
    }
    int offset = file.restore();
    if (offset >= 0) {
      LOG.warn("{}: the byte at offset {} had changed on the disk, and was restored from the file's copy", file.path(),
          offset);
    }
    return file.bytes();
  }

  /** Returns the index of a configuration's entry; -1 when the bytes are no such entry, or null. */
  private static long indexOf(byte[] entry) {
    if (entry == null) {
      return -1;
    }
    try {
      LogEntryProto read = LogEntryProto.parseFrom(entry);
      return read.hasConfigurationEntry() ? read.getIndex() : -1;
    } catch (InvalidProtocolBufferException e) {
      return -1;
    }
  }
}
