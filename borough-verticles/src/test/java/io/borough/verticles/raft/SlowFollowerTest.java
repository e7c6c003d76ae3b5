package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.RaftMessages.ChangeGroup;
import io.borough.impl.wire.WireMessage;
import io.borough.options.RaftOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.kit.DiskUse;
import io.borough.verticles.raft.log.SegmentFile;
import io.borough.verticles.raft.snapshot.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader reclaims space while a follower still needs its snapshot. */
@NodeTest
class SlowFollowerTest extends ThreeNodes {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0029");
  private static final Duration PATIENCE = Duration.ofSeconds(40);
  private static final int MIB = 1 << 20;

  private final Random random = new Random(1); // only so that values cannot be compressed
  private final AtomicInteger transfers = new AtomicInteger();
  private long minFreeBytes;
  private long begunIndex; // the last entry when the first transfer had begun

  private void write(int mib) {
    byte[] value = new byte[MIB / 8];
    for (int i = 0; i < 8 * mib; i++) {
      random.nextBytes(value);
      write(new Mutation.Put(Buffer.buffer("k" + i), Buffer.buffer(value)));
    }
  }

  private void write(Mutation mutation) {
    await(a.write(Command.of(TestNode.PARTITION, mutation), PATIENCE.toMillis()));
  }

  @Override
  TestNode node(String nodeId, RaftOptions options) {
    return super.node(nodeId, options).wanting(minFreeBytes);
  }

  /** Adds a follower to a store of 3 MiB, and writes 4 MiB while its snapshot is on its way. */
  private void addFollowerUnderWrites(int entries, int mib, Runnable beforeItArrives) {
    start(GROUP, TestNode.options().setSegmentBytes(MIB).setReclaimMs(100)
        .setPreserveLogEntries(entries).setSnapshotLogBytes((long) mib * MIB));
    write(3);
    await().atMost(PATIENCE).until(() -> SegmentFile.firstIndex(leaders("current")) > 0);
    CompletableFuture<Void> mayGoOn = new CompletableFuture<>();
    a.beforeSending(() -> {
      transfers.incrementAndGet();
      mayGoOn.join();
    });
    b.open(GROUP);
    Future<WireMessage> added = a.answer(new ChangeGroup(TestNode.SHARD, List.of(a.nodeId()),
        List.of(a.row(), b.row())), PATIENCE.toMillis());
    try {
      await().atMost(PATIENCE).until(() -> transfers.get() == 1);
      begunIndex = a.state().appliedIndex();
      write(4);
      long written = a.state().appliedIndex();
      write(new Mutation.Drop());
      await(a.put("last", "v"));
      await().atMost(PATIENCE).untilAsserted(() -> {
        assertThat(SnapshotStore.newestIndex(leaders("sm"))).isGreaterThan(written);
        assertThat(DurableFiles.list(leaders("sm"))).hasSizeGreaterThan(1);
      });
      beforeItArrives.run();
    } finally {
      mayGoOn.complete(null);
    }
    await(added);
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(b.getLocal("last")).isEqualTo("v"));
  }

  private Path leaders(String name) {
    return folder.resolve("a").resolve(GROUP.toString()).resolve(name);
  }

  /** In the last case the log exceeds both bounds and the store, as under writes that are nearly as fast as a copy. */
  @ParameterizedTest(name = "preserveLogEntries {0}, snapshotLogBytes {1} MiB")
  @CsvSource({"2000, 1", "0, 64", "0, 1"})
  void theSnapshotAndTheLogAfterItStayUntilTheyAreSent(int entries, int mib) {
    addFollowerUnderWrites(entries, mib, () -> { });
    assertThat(transfers).hasValue(1);
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(DiskUse.bytes(folder.resolve("a"))).isLessThan(3 * MIB));
  }

  @Test
  void aLeaderWhoseDiskIsNearlyFullPurgesThatLogAndSendsAnotherSnapshot() throws IOException {
    minFreeBytes = Files.getFileStore(folder).getUsableSpace() / 3 * 2;
    addFollowerUnderWrites(0, 1,
        () -> await().atMost(PATIENCE).until(() -> SegmentFile.firstIndex(leaders("current")) > begunIndex + 1));
    assertThat(transfers).hasValueGreaterThan(1);
  }
}
