package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.RaftMessages.ChangeGroup;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.NodeTest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.kit.DiskUse;
import io.borough.verticles.raft.log.SegmentFile;
import io.borough.verticles.raft.snapshot.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader reclaims space while a follower still needs its snapshot. */
@NodeTest
class SlowFollowerTest extends ThreeNodes {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0029");
  private static final Duration PATIENCE = Duration.ofSeconds(40);
  private static final int MIB = 1 << 20;

  private final Random random = new Random(1); // only so that values cannot be compressed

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

  /** The log stays within either bound: that of entries, or the bytes between two snapshots. */
  @ParameterizedTest(name = "preserveLogEntries {0}, snapshotLogBytes {1} MiB")
  @CsvSource({"2000, 1", "0, 64"})
  void theSnapshotAndTheLogAfterItStayUntilTheyAreSent(int entries, int mib) throws IOException {
    start(GROUP, TestNode.options().setSegmentBytes(MIB).setReclaimMs(100)
        .setPreserveLogEntries(entries).setSnapshotLogBytes((long) mib * MIB));
    Path snapshots = folder.resolve("a").resolve(GROUP.toString()).resolve("sm");
    write(3);
    await().atMost(PATIENCE).until(() -> SegmentFile.firstIndex(snapshots.resolveSibling("current")) > 0);
    AtomicInteger transfers = new AtomicInteger();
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
      write(4);
      long written = a.state().appliedIndex();
      write(new Mutation.Drop());
      await(a.put("last", "v"));
      await().atMost(PATIENCE).until(() -> SnapshotStore.newestIndex(snapshots) > written);
      assertThat(DurableFiles.list(snapshots)).hasSizeGreaterThan(1);
    } finally {
      mayGoOn.complete(null);
    }
    await(added);
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(b.getLocal("last")).isEqualTo("v"));
    assertThat(transfers).hasValue(1);
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(DiskUse.bytes(folder.resolve("a"))).isLessThan(3 * MIB));
  }
}
