package io.borough.verticles.ring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Identifies a data folder on its disk, so that a copy of it is told from the original.
 *
 * <p>A copy lacks what its node has acknowledged since, and while the original runs two nodes would be the same one. It
 * consists of the inode numbers of two files that are made with the folder and never replaced. They stay over restarts
 * and when the folder is moved within its file system. A copy has other ones: as long as the original is there, in
 * every case; after the original was deleted, unless its inode numbers were given to the copy in the same order.
 */
final class FolderIdentity {
  /** Of a folder that is not to be checked, because its file system changes inode numbers by itself. */
  static final String ANY = "any";

  /** Of a folder whose node has met its original. No folder has this identity. */
  static final String CLONE = "clone";

  private FolderIdentity() {}

  /** Returns the identity of a folder that has both files; empty where the file system has no inode numbers. */
  static String of(Path folder) throws IOException {
    try {
      return inode(folder.resolve("lock")) + "-" + inode(folder.resolve("shards"));
    } catch (UnsupportedOperationException | IllegalArgumentException e) { // the file system has no such attribute
      return "";
    }
  }

  private static Object inode(Path file) throws IOException {
    return Files.getAttribute(file, "unix:ino");
  }

  /** Returns whether a folder is another one than that for which its {@code node.json} was written. */
  static boolean differs(String recorded, String found) {
    return !recorded.isEmpty() && !recorded.equals(ANY) && !found.isEmpty() && !recorded.equals(found);
  }
}
