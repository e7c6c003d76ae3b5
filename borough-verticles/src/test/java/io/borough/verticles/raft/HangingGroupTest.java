package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.impl.message.backup.BackupMessages.CheckpointRequest;
import io.borough.impl.message.backup.BackupMessages.CutShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.NodeTest;
import io.borough.testing.WatchedVertx;
import io.borough.verticles.FakeBus;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis would open groups on one thread, and a store whose disk hangs would hold it for ever. */
@NodeTest
class HangingGroupTest {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0015");
  private static final UUID HANGING = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0016");

  @TempDir
  private Path folder;

  private final Vertx vertx = new WatchedVertx().get();
  private final CountDownLatch disk = new CountDownLatch(1);
  private final AtomicBoolean hangs = new AtomicBoolean(true);
  private TestNode node;

  @AfterEach
  void stop() {
    disk.countDown();
    node.stop();
    await(vertx.close());
  }

  @Test
  void aGroupWhoseDiskHangsWhileItOpensHoldsUpNoOther() {
    node = new TestNode(vertx, new FakeBus(vertx), "a", folder, TestNode.options()).around(store -> {
      if (hangs.getAndSet(false)) {
        try {
          disk.await();
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
      }
      return store;
    }).start();
    Future<WireMessage> hanging = node.answer(new OpenGroup(ShardId.of(2), HANGING, List.of(node.row())));
    await().untilFalse(hangs);
    node.open(GROUP, node);
    await().until(node::leads);
    assertThat(hanging.isComplete()).isFalse();
    disk.countDown();
    await(hanging);
  }

  /** Ratis's calls have few threads, and each write of each group needs one. */
  @Test
  void checkpointsThatWaitForTheDiskHoldUpNoWrite() {
    node = new TestNode(vertx, new FakeBus(vertx), "a", folder, TestNode.options())
        .around(this::withSlowCheckpoints).start();
    node.open(GROUP, node);
    await().until(node::leads);
    CutShard cut = new CutShard("0123abcd-1", TestNode.SHARD, GROUP, 0, 0);
    List<Future<WireMessage>> checkpoints = IntStream.range(0, 16)
        .mapToObj(i -> node.answer(new CheckpointRequest(cut, folder.resolve("cut-" + i).toString()), 60_000)).toList();

    await(node.put("key", "value"));
    disk.countDown();
    await(Future.all(checkpoints));
  }

  private ShardStore withSlowCheckpoints(ShardStore store) {
    return (ShardStore) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ShardStore.class},
        (proxy, method, arguments) -> {
          if (method.getName().equals("checkpoint")) {
            disk.await();
          }
          return method.invoke(store, arguments);
        });
  }
}
