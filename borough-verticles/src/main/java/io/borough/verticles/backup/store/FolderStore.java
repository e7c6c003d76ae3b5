package io.borough.verticles.backup.store;

import io.borough.impl.probe.Probes;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Keeps objects as files, which are private to the user. The folder is created by the first put, but not its parent:
 * that may be a mount that is missing.
 */
final class FolderStore implements BackupStore {
  private static final int BUFFER_BYTES = 256 << 10;
  private static final int SYNC_BYTES = 8 << 20; // so that Raft's log does not wait behind a whole file on one disk

  private final Path root;

  FolderStore(Path root) {
    this.root = root;
  }

  @Override
  public void put(String name, long bytes, Content content) throws IOException {
    requireParent();
    Path file = root.resolve(name);
    PrivateFiles.makeFolder(root);
    DurableFiles.createFolders(file.getParent());
    Path part = file.resolveSibling(file.getFileName() + "." + UUID.randomUUID() + ".part");
    try {
      try (InputStream in = content.open(); FileChannel out =
          PrivateFiles.openFile(part, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE))) {
        copy(in, out, part);
      }
      DurableFiles.sync(part);
      DurableFiles.move(part, file);
    } finally {
      Files.deleteIfExists(part);
    }
  }

  private static void copy(InputStream in, FileChannel out, Path path) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    long unsynced = 0;
    for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
      ByteBuffer rest = ByteBuffer.wrap(buffer, 0, count);
      while (rest.hasRemaining()) {
        out.write(rest);
      }
      unsynced += count;
      if (unsynced >= Probes.limit("the bytes between two syncs of a backup", SYNC_BYTES, 4_096)) {
        DurableFiles.sync(path);
        unsynced = 0;
      }
    }
  }

  private void requireParent() throws IOException {
    if (Files.exists(root) && !Files.isDirectory(root)) {
      throw new IOException(root + " is a file, not a folder");
    } else if (root.getParent() != null && !Files.isDirectory(root.getParent())) {
      throw new IOException("there is no folder " + root.getParent());
    }
  }

  @Override
  public InputStream get(String name) throws IOException {
    return Files.newInputStream(root.resolve(name));
  }

  @Override
  public SortedMap<String, Long> list(String prefix) throws IOException {
    requireParent();
    SortedMap<String, Long> sizes = new TreeMap<>();
    addFiles(root.resolve(prefix), prefix, sizes);
    return sizes;
  }

  private static void addFiles(Path folder, String prefix, SortedMap<String, Long> sizes) throws IOException {
    List<Path> paths;
    try {
      paths = DurableFiles.list(folder);
    } catch (NoSuchFileException e) {
      return;
    }
    for (Path path : paths) {
      try {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
          addFiles(path, prefix + path.getFileName() + "/", sizes);
        } else {
          sizes.put(prefix + path.getFileName(), Files.size(path));
        }
      } catch (NoSuchFileException e) {
        continue; // renamed or deleted meanwhile
      }
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Path file = root.resolve(name);
    if (Files.deleteIfExists(file)) {
      try {
        if (file.getParent().getParent().equals(root) || !deleteIfEmpty(file.getParent())) {
          DurableFiles.sync(file.getParent()); // a manifest must be gone before its files are
        }
      } catch (NoSuchFileException e) {
        return; // another node has deleted the folder
      }
    }
  }

  /** Deletes the folders in which no put has succeeded. */
  @Override
  public void deleteUnfinished(String prefix, Predicate<String> hasEnded) throws IOException {
    for (Path path : DurableFiles.listIfPresent(root.resolve(prefix))) {
      if (hasEnded.test(path.getFileName().toString())) {
        deleteIfEmpty(path);
      }
    }
  }

  private static boolean deleteIfEmpty(Path folder) throws IOException {
    try {
      return Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS) && DurableFiles.list(folder).isEmpty()
          && Files.deleteIfExists(folder);
    } catch (DirectoryNotEmptyException | NoSuchFileException e) {
      return false; // another node has changed it meanwhile
    }
  }

  @Override
  public void close() {
    // nothing stays open
  }

  @Override
  public String toString() {
    return root.toString();
  }
}
