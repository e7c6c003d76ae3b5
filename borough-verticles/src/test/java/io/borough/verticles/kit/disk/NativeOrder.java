package io.borough.verticles.kit.disk;

import java.util.Comparator;

/**
 * In which order RocksDB and Ratis write files, and what they force to the disk: of several changes between two looks
 * at a folder the tables come first, with their folder's sync, then what files that existed got, then the others. As
 * strace shows for RocksDB 11.14 and Ratis 3.3.
 */
final class NativeOrder implements Comparator<String> {
  static boolean isTable(String name) {
    return name.endsWith(".sst") || name.endsWith(".blob");
  }

  /** Returns whether RocksDB reports what it does to a file, when it is asked to. */
  static boolean isReported(String name) {
    return isTable(name) || name.startsWith("MANIFEST-");
  }

  /** Returns whether nobody reads a file after a crash: RocksDB's messages for people, and its lock. */
  static boolean isIgnored(String name) {
    return name.equals("LOG") || name.startsWith("LOG.old.") || name.equals("LOCK");
  }

  /** Returns whether a file is written under another name, synced and then renamed. */
  static boolean isReplaced(String name) {
    return isOfRocksDb(name) || name.equals("raft-meta") || name.equals("raft-meta.conf")
        || name.equals("raft-meta.bootstrap") || name.endsWith(".md5");
  }

  private static boolean isOfRocksDb(String name) {
    return name.equals("CURRENT") || name.equals("IDENTITY") || name.startsWith("OPTIONS-");
  }

  /** Returns whether the bytes of a file are synced by its writer. */
  static boolean syncs(String name) {
    return isTable(name) || isReplaced(name) || name.startsWith("MANIFEST-") || name.startsWith("log_");
  }

  /** Returns whether the names of the folder are synced by the writer of this file. */
  static boolean syncsFolderAfter(String name) {
    return isTable(name) || isOfRocksDb(name);
  }

  @Override
  public int compare(String one, String other) {
    return Comparator.comparingInt(NativeOrder::rank).thenComparing(Comparator.naturalOrder()).compare(one, other);
  }

  private static int rank(String name) {
    return name.startsWith("MANIFEST-") ? 1 : name.equals("CURRENT") ? 2 : 0;
  }
}
