package io.borough.verticles.backup.store;

import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.message.backup.BackupMessages.Checkpointed;
import io.borough.impl.stream.Digests;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;

/** Writes backups and moments of one shard. Moment n ends with entry n, and is cut from second n for 10 ms. */
record StoredChain(BackupTarget target, String cluster) {
  static final String CLUSTER = "0123abcd-0000-4000-8000-000000000000";
  static final String OTHER = "ffffffff-0000-4000-8000-000000000000";

  private static final ShardId SHARD = ShardId.of(1);
  private static final NodeId NODE = new NodeId("n1");

  StoredChain(BackupStore store) {
    this(new BackupTarget(store), CLUSTER);
  }

  BackupId id(long number) {
    return BackupId.of(cluster, number);
  }

  Chain chain() {
    return target.log().chain(id(1));
  }

  ChainVerifier.Found verify(long backup, boolean withEarlier) {
    return new ChainVerifier(target, line -> { }).verify(id(backup), withEarlier);
  }

  /** Uploads the entries of a moment that follow an index. */
  BackupFile upload(long number, long after) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    LogFile.Writer writer = new LogFile.Writer(out, SHARD);
    for (long index = after + 1; index <= number; index++) {
      writer.append(1, index, new byte[] {1, 2, 3});
    }
    writer.finish();
    String hash = HexFormat.of().formatHex(Digests.sha256().digest(out.toByteArray()));
    BackupFile file = new BackupFile(SHARD, LogFile.NAME, id(number).logFile(hash), out.size(), hash);
    target.upload(file, () -> new ByteArrayInputStream(out.toByteArray()));
    return file;
  }

  Moment moment(long number, long previous) throws IOException {
    return moment(number, previous, number * 1_000, previous == 0 ? null : upload(number, previous));
  }

  Moment moment(long number, long previous, long timeMs, BackupFile log) {
    Moment moment = new Moment(cluster, number, previous, timeMs, 11, 1,
        List.of(new Moment.Cut(SHARD, new UUID(1, 2), NODE, 1, number, number, 0, timeMs + 10, log)), List.of());
    target.log().complete(moment);
    return moment;
  }

  /** Writes the moments from 1 on, and returns them. Some of them get backups. */
  List<Moment> moments(int count, int... backups) throws IOException {
    List<Moment> moments = new ArrayList<>();
    for (int number = 1; number <= count; number++) {
      moments.add(moment(number, number - 1));
    }
    Arrays.stream(backups).forEach(this::backup);
    return moments;
  }

  /** Completes a backup, and returns its only file. */
  BackupFile backup(long number) {
    String hash = HexFormat.of().formatHex(Digests.sha256().digest());
    BackupFile file = new BackupFile(SHARD, "CURRENT", id(number).file(hash), 0, hash);
    target.put(file.object(), new byte[0]);
    target.complete(new Manifest("shop", cluster, number, number * 1_000, 11, 1, 1, 0,
        List.of(new Manifest.Shard(SHARD, 0, NODE, new Checkpointed(1, number, number), List.of(file)))));
    return file;
  }
}
