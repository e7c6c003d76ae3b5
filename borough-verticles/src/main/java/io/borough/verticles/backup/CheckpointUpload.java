package io.borough.verticles.backup;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.invariant.Invariants;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.message.backup.BackupMessages.UploadState;
import io.borough.impl.stream.Digests;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStore;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.CheckedStream;
import io.borough.verticles.backup.store.LogFile;
import io.borough.verticles.io.DurableFiles;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Uploads this node's checkpoints of one attempt: the files that the target does not have yet.
 *
 * <p>Thread: the uploader's thread calls {@link #run}. Any thread may ask for the progress, and cancel.
 */
final class CheckpointUpload {
  private static final int HASHING_SPEEDUP = 4; // hashing may exceed the pace, since it uses only the disk
  private static final int BUFFER_BYTES = 256 << 10;

  private final BackupId id;
  private final Path folder;
  private final BackupTarget target;
  private final ReadPace pace;
  private final Consumer<Path> verifier;
  private final LongAdder uploaded;
  private final AtomicLong steps = new AtomicLong();
  private volatile long doneBytes; // of complete files
  private volatile long sentBytes; // of the current file
  private volatile long totalBytes;
  private volatile boolean cancelled;

  /**
   * Prepares an upload.
   *
   * @param folder has a checkpoint for each shard, named by its number
   * @param verifier throws when a file of a checkpoint is damaged
   * @param uploaded counts the bytes that are sent
   */
  CheckpointUpload(BackupId id, Path folder, BackupTarget target, ReadPace pace, Consumer<Path> verifier,
      LongAdder uploaded) {
    this.id = id;
    this.folder = folder;
    this.target = target;
    this.pace = pace;
    this.verifier = verifier;
    this.uploaded = uploaded;
  }

  /** Returns the progress. The files are null until the upload is complete. */
  UploadState state(List<BackupFile> files) {
    return new UploadState(Math.min(totalBytes, doneBytes + sentBytes), totalBytes, steps.get(), files);
  }

  void cancel() {
    cancelled = true;
  }

  /**
   * Uploads, and returns all files of the checkpoints.
   *
   * @param hashes the hashes that the former attempt computed, by {@link #identity}; this attempt updates them
   */
  List<BackupFile> run(Map<String, String> hashes) throws IOException {
    List<Path> paths = new ArrayList<>();
    for (Path shard : DurableFiles.list(folder)) {
      paths.addAll(DurableFiles.list(shard));
    }
    Set<String> identities = new HashSet<>();
    long bytes = 0;
    for (Path path : paths) {
      identities.add(identity(path));
      bytes += Files.size(path);
    }
    totalBytes = bytes;
    hashes.keySet().retainAll(identities);
    Map<String, String> shared = new HashMap<>(); // objects by their hashes and sizes
    target.shareable(id).forEach((name, size) -> shared.put(name.substring(name.lastIndexOf('/') + 1) + size, name));
    List<BackupFile> files = new ArrayList<>();
    for (Path path : paths) {
      String known = path.toString().endsWith(".sst") ? hashes.get(identity(path)) : null; // tables never change
      String hash = known != null ? known : hash(path);
      hashes.put(identity(path), hash);
      long size = Files.size(path);
      BackupFile file = new BackupFile(ShardId.of(Integer.parseInt(path.getParent().getFileName().toString())),
          path.getFileName().toString(), shared.getOrDefault(hash + size, id.file(hash)), size, hash);
      if (shared.putIfAbsent(hash + size, file.object()) == null) {
        verifier.accept(path);
        upload(path, file);
      }
      assert file.object().endsWith("/" + hash)
          && (files.size() > Invariants.MAX_ITEMS || doneBytes == files.stream().mapToLong(BackupFile::bytes).sum())
          || broken(file.object() + " is not named by its hash, or " + doneBytes + " bytes are counted wrongly");
      files.add(file);
      sentBytes = 0;
      doneBytes += size;
      steps.incrementAndGet();
    }
    return files;
  }

  /** Uploads the file of a shard's log. */
  BackupFile uploadLog(ShardId shard, Path path) throws IOException {
    String hash = hash(path);
    BackupFile file = new BackupFile(shard, LogFile.NAME, id.logFile(hash), Files.size(path), hash);
    upload(path, file);
    return file;
  }

  /** Notes progress, or throws when the upload was cancelled. */
  void step() throws IOException {
    pace.take(0, () -> cancelled);
    steps.incrementAndGet();
  }

  /** Returns a key that is the same for all hard links of a file, and differs for any file that is written later. */
  private static String identity(Path path) throws IOException {
    BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
    return path.getParent().getFileName() + " " + path.getFileName() + " " + file.fileKey() + " " + file.size() + " "
        + file.lastModifiedTime();
  }

  private String hash(Path path) throws IOException {
    MessageDigest digest = Digests.sha256();
    byte[] buffer = new byte[Math.min(BUFFER_BYTES, pace.chunkBytes())];
    try (InputStream in = Files.newInputStream(path)) {
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        digest.update(buffer, 0, count);
        pace.take(count / HASHING_SPEEDUP, () -> cancelled);
        steps.incrementAndGet();
      }
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  private void upload(Path path, BackupFile file) {
    AtomicReference<BoroughException> ofDisk = new AtomicReference<>();
    BackupStore.Content content = () -> new Sending(path, file, ofDisk);
    try {
      target.upload(file, content.withPreview(() -> preview(path)));
    } catch (BoroughException e) {
      throw ofDisk.get() != null ? ofDisk.get() : e; // the next attempt then prefers another replica
    }
  }

  /** Reads a file for a store that needs its checksum first. The file was just read, so this read is not paced. */
  private InputStream preview(Path path) throws IOException {
    return new FilterInputStream(Files.newInputStream(path)) {
      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        step();
        return in.read(buffer, offset, length);
      }
    };
  }

  /** Reads a file at the pace, and fails before its last bytes unless it has the hash by which it is named. */
  private final class Sending extends CheckedStream {
    private final Path path;
    private final AtomicReference<BoroughException> ofDisk;

    Sending(Path path, BackupFile file, AtomicReference<BoroughException> ofDisk) throws IOException {
      super(Files.newInputStream(path), file, path.toString());
      this.path = path;
      this.ofDisk = ofDisk;
      sentBytes = 0;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int count;
      try {
        count = super.read(buffer, offset, Math.min(length, pace.chunkBytes()));
      } catch (BoroughException e) {
        ofDisk.set(ErrorCode.CORRUPT_DATA.failure(path + " has changed on the disk since it was read", e));
        throw new IOException(ofDisk.get());
      }
      if (count > 0) {
        sentBytes += count;
        pace.take(count, () -> cancelled);
        uploaded.add(count);
        steps.incrementAndGet();
      }
      return count;
    }
  }
}
