package io.borough.verticles.simulation.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.message.backup.BackupMessages.AbandonUpload;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.message.backup.BackupMessages.Checkpointed;
import io.borough.impl.message.backup.BackupMessages.CutShard;
import io.borough.impl.message.backup.BackupMessages.UploadRequest;
import io.borough.impl.message.backup.BackupMessages.UploadState;
import io.borough.impl.message.backup.BackupMessages.WantBackup;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.borough.info.BackupInfo;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.statemachine.ShardStores;
import java.io.File;
import java.time.Duration;

/** Nodes without a target refuse backups. With one, a node keeps the checkpoints of only the newest attempt. */
final class BackupDrills {
  private BackupDrills() {}

  static void withoutTarget(Stage at) {
    at.fails(at.bystander.call(node -> node.admin().backup()), Stage.PROMPT_MS, ErrorCode.INVALID_OPTION);
    at.fails(at.bystander.call(node -> node.admin().backups()), Stage.PROMPT_MS, ErrorCode.INVALID_OPTION);
    at.refuses(at.follower, cut(at, 1, 0), ErrorCode.INVALID_OPTION);
    // A former coordinator, which had a target, has asked for a backup.
    at.succeeds(at.send(at.cluster.leaderOf(ShardId.SYSTEM), new WantBackup(true), 1_000), Stage.PROMPT_MS);
    at.happens("the backup fails", 0, 400, () -> at.cluster.ring().backups().ended().hasFailed());
    at.cluster.options(options -> options.getBackup().setTo(at.cluster.folder().resolve("target").toString()));
    for (SimulatedNode node : at.cluster.nodes()) {
      at.cluster.await(node.stop());
      at.settle();
    }
  }

  /** A checkpoint waits for its entry. Messages of an earlier attempt change nothing, and silence ends an attempt. */
  static void lateMessages(Stage at) {
    at.cluster.logs().slowApply(at.follower.nodeId(), Duration.ofMillis(300));
    at.succeeds(at.put("awaited"), Stage.PROMPT_MS);
    long index = at.replica(at.leader).appliedIndex();
    assertThat(at.succeeds(at.<Checkpointed>send(at.follower, cut(at, 5, index), 5_000), 3_000).index())
        .isGreaterThanOrEqualTo(index);
    at.cluster.logs().calm();
    at.refuses(at.follower, cut(at, 4, index), ErrorCode.UNAVAILABLE);
    at.refuses(at.follower, new UploadRequest(id(at, 4), false), ErrorCode.UNAVAILABLE);
    tell(at, new AbandonUpload(id(at, 4), false));
    tell(at, new UploadRequest(id(at, 5), false));
    at.refuses(at.follower, cut(at, 5, index), ErrorCode.UNAVAILABLE);
    requireNoCheckpoints(at, 0, 500);
    at.pass(Stage.PROMPT_MS);
    UploadState state = tell(at, new UploadRequest(id(at, 5), false));
    assertThat(state.files().stream().mapToLong(BackupFile::bytes).sum())
        .isEqualTo(state.totalBytes()).isEqualTo(state.doneBytes());
    at.fails(at.send(at.follower, cut(at, 6, index + 1_000), 300), 300, ErrorCode.UNAVAILABLE);
    tell(at, cut(at, 7, index));
    tell(at, new AbandonUpload(id(at, 7), false));
    requireNoCheckpoints(at, 0, Stage.PROMPT_MS);
    tell(at, cut(at, 8, index));
    requireNoCheckpoints(at, 1_000, 30_500);
  }

  /** A follower uploads, under a number that the target has not seen. Another replica stands in when it has stopped. */
  static void sources(Stage at) {
    Manifest first = backUp(at);
    assertThat(first.number()).isEqualTo(6);
    SimulatedNode source = at.cluster.node(first.shards().get(0).node());
    assertThat(source).isNotSameAs(at.leader);
    final boolean coordinates = source == at.cluster.leaderOf(ShardId.SYSTEM); // its successor may hand over again
    at.cluster.await(source.stop());
    at.pass(1_000);
    assertThat(backUp(at).number()).as("the last attempt").isBetween(7L, coordinates ? 8L : 7L);
  }

  private static Manifest backUp(Stage at) {
    BackupInfo made = at.succeeds(at.leader.call(node -> node.admin().backup()), 3_000);
    try (BackupTarget target =
        new BackupTarget(BackupStores.open("--from", at.cluster.folder().resolve("target").toString()))) {
      return target.manifest(BackupId.parse(made.id()));
    }
  }

  private static void requireNoCheckpoints(Stage at, long leastMs, long mostMs) {
    File folder = at.follower.folder().resolve("shards").resolve(ShardStores.BACKUP_FOLDER).toFile();
    at.happens("the checkpoints are deleted", leastMs, mostMs, () -> folder.list().length == 0);
  }

  private static <R extends WireMessage> R tell(Stage at, WireMessage message) {
    return at.succeeds(at.<R>send(at.follower, message, 2_000), 1_000);
  }

  private static CutShard cut(Stage at, long number, long index) {
    return new CutShard(id(at, number), Stage.SHARD, at.group, index, 0);
  }

  private static String id(Stage at, long number) {
    return BackupId.of(at.cluster.ring().clusterId(), number).toString();
  }
}
