package io.borough.verticles.backup;

import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.message.backup.BackupMessages.CutShard;
import io.borough.verticles.backup.store.LogFile;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.LogEntries;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Uploads this node's part of one log backup. One shard at a time, the entries are copied from Raft's files into a
 * {@link LogFile}, whose size and hash must be known before it is sent. Thread: the uploader's.
 *
 * @param folder has the linked log files of each shard, in a folder that is named by the shard's number
 */
record LogUpload(Path folder, List<CutShard> cuts, LogEntries logs, CheckpointUpload upload) {
  List<BackupFile> run() throws IOException {
    List<BackupFile> files = new ArrayList<>();
    for (CutShard cut : cuts) {
      Path linked = folder.resolve(cut.shard().toString());
      files.add(upload.uploadLog(cut.shard(), copy(cut, linked)));
      DurableFiles.delete(linked);
    }
    return files;
  }

  /** A long backlog must not fill the disk of the replicas. */
  private static void requireSpace(Path linked) throws IOException {
    long bytes = 0;
    for (Path file : DurableFiles.list(linked)) {
      bytes += Files.size(file);
    }
    long free = Files.getFileStore(linked).getUsableSpace();
    if (bytes > free / 2) {
      throw new IOException("it may take " + bytes + " bytes, more than half of the disk's " + free + " free bytes");
    }
  }

  private Path copy(CutShard cut, Path linked) throws IOException {
    requireSpace(linked);
    Path copy = linked.resolve(LogFile.NAME);
    try (OutputStream out = Files.newOutputStream(copy)) {
      LogFile.Writer writer = new LogFile.Writer(out, cut.shard());
      logs.read(linked, cut.first(), cut.index(), (term, index, content) -> {
        writer.append(term, index, content);
        upload.step();
      });
      writer.finish();
    }
    return copy;
  }
}
