package io.borough.verticles;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Cron;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.ErrorCode;
import io.borough.impl.topology.Ring;
import io.borough.info.NodeInfo;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.borough.testing.FunctionHandler;
import io.borough.testing.Futures;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.DeployedHandlersTest.Named;
import io.borough.verticles.net.FreePorts;
import io.borough.verticles.ring.AbandonedCluster;
import io.borough.verticles.ring.DataFolder;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A node that has founded a cluster by starting alone, and then joins another one. */
@NodeTest
@ExtendWith(VertxExtension.class)
class LoneJoinTest {
  private static final Buffer KEY = Buffer.buffer("k");

  @TempDir
  private static Path folder;

  private final List<Borough> nodes = new ArrayList<>();

  /** The service of both actors. */
  public interface Counter {
    long add();
  }

  /** Counts. */
  public static final class CounterActor extends ServiceActor implements Counter {
    private final Value<Long> count = declareValue("count", Long.class, 0L);

    @Override
    public long add() {
      return count.update(before -> before + 1);
    }
  }

  /** Would misread the count. */
  public static final class FlagActor extends ServiceActor implements Counter {
    private final Value<Boolean> count = declareValue("count", Boolean.class, false);

    @Override
    public long add() {
      return count.get() ? 1L : 0L;
    }
  }

  @AfterEach
  void stop() {
    nodes.forEach(node -> ((DataNode) node).parts().skipRetirement());
    await(Future.join(nodes.stream().map(Borough::stop).toList()));
  }

  private static BoroughOptions options(String name) {
    return DeployedHandlersTest.options(folder.resolve(name)).setTransport(Transport.SOCKETS).setRedundancy(0);
  }

  private Borough started(Borough node) {
    nodes.add(node);
    await(node.start());
    return node;
  }

  private static List<String> addressOf(Borough node) {
    return List.of("127.0.0.1:" + await(node.ring()).nodes().get(0).port());
  }

  private static Future<String> deployCounter(Borough node) {
    return node.deployService("counter/*", Counter.class, CounterActor::new, new ActorOptions());
  }

  private static Partition scheduleYearly(Borough node, Future<Void> runEnds) {
    node.schedule("yearly", Cron.parse("0 0 1 1 *", "UTC"), run -> runEnds);
    Partition schedule = node.partition(".schedule/yearly");
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> !await(schedule.timers(null, 1)).isEmpty());
    return schedule;
  }

  @Test
  void aNodeWithoutDataJoinsWithItsIdAndItsDeployments() {
    Borough first = started(Borough.create(options("first")));
    await(deployCounter(first).compose(id -> first.call(Counter.class, "counter/a", Counter::add)));
    Borough lone = started(Borough.create(options("lone")));
    await(deployCounter(lone));
    scheduleYearly(lone, Future.succeededFuture());
    await(lone.deploy("named/*", Named::new, new DeploymentOptions()));
    await(lone.partition("p").put(KEY, KEY).compose(written -> lone.partition("p").delete(KEY)));
    String id = lone.nodeId();

    await(lone.join(addressOf(first)));

    assertThat(await(lone.ring()).nodes()).map(NodeInfo::nodeId).containsExactlyInAnyOrder(first.nodeId(), id);
    assertThat(failureCode(lone.join(addressOf(first)))).isEqualTo(ErrorCode.UNSUPPORTED);
    await(first.leave());
    assertThat(await(lone.call(Counter.class, "counter/a", Counter::add))).isEqualTo(2);
    await(lone.request("named/a", Payload.of("?")));
    assertThat(folder.resolve("lone/shards/alone")).doesNotExist();
  }

  @Test
  @LongTest // Hazelcast starts four times, and an address that nobody has is tried for eight seconds
  void aNodeOnTheEventBusJoinsAfterAnAttemptThatNobodyHasAnswered() {
    Borough first = started(Borough.create(options("bus-first").setTransport(Transport.BUS)));
    Borough lone = started(Borough.create(options("bus-lone").setTransport(Transport.BUS)));
    int unused = new FreePorts(InetAddress.getLoopbackAddress()).choose("port", 0, 0);
    assertThat(failureCode(lone.join(List.of("127.0.0.1:" + unused)), Duration.ofMinutes(2)))
        .isEqualTo(ErrorCode.NODE_UNREACHABLE);
    await(first.partition("p").put(KEY, KEY));
    assertThat(await(lone.partition("p").get(KEY))).isNull();
    await(lone.join(addressOf(first)));
    assertThat(await(lone.partition("p").get(KEY))).isEqualTo(KEY);
  }

  @Test
  void onlyARunningNodeGivesUpItsClusterAndItsActorsAreComparedWithTheNewSchemas(Vertx vertx) {
    Borough first = started(Borough.create(options("counting")));
    await(deployCounter(first).compose(id -> first.call(Counter.class, "counter/a", Counter::add)));
    Borough lone = started(Borough.create(vertx, options("flags")));
    String flags = await(lone.deployService("counter/*", Counter.class, FlagActor::new, new ActorOptions()));
    await(lone.stop());
    assertThat(failureCode(lone.join(addressOf(first)))).isEqualTo(ErrorCode.WRONG_CLUSTER);
    await(lone.stop().compose(stopped -> lone.start()));

    assertThat(failureCode(lone.join(addressOf(first)))).isEqualTo(ErrorCode.INCOMPATIBLE_SCHEMA);

    await(vertx.undeploy(flags));
    await(lone.start(() -> deployCounter(lone)));
    assertThat(await(lone.call(Counter.class, "counter/a", Counter::add))).isEqualTo(2);
  }

  @Test
  void whatNoListOfPartitionsShowsIsDataToo() {
    Borough lone = started(Borough.create(options("unlisted")));
    List<String> own = addressOf(lone); // with it, a node that is not refused founds a cluster anew
    Promise<Void> runEnds = Promise.promise();
    Partition schedule = scheduleYearly(lone, runEnds.future());
    await(schedule.setTimer("yearly", Instant.now(), null));
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> !await(schedule.tasks(null, 1)).isEmpty());
    assertThat(failure(lone.join(own))).hasMessageContaining("partition .schedule/yearly");
    runEnds.complete();

    await(lone.admin().pauseTasks("yearly"));
    assertThat(failure(lone.join(own))).hasMessageContaining("a pause");
    await(lone.admin().resetTaskLimits("yearly"));

    await(deployCounter(lone));
    await(lone.call(Counter.class, "counter/a", new RequestOptions().setRequestId("once"), Counter::add));
    await(lone.partition("counter/a").drop());
    assertThat(failure(lone.join(own))).hasMessageContaining("partition counter/a");

    await(lone.admin().startErasure("counter/a"));
    assertThat(failure(lone.join(own))).hasMessageContaining("an erasure");
  }

  @Test
  void aNodeThatDiedWithItsClusterSetAsideStartsAndKeepsItsLaterWrites() throws IOException {
    Borough lone = started(Borough.create(options("died")));
    String name = await(lone.ring()).clusterName();
    await(lone.stop());
    Ring ring;
    try (DataFolder stopped = DataFolder.open(folder.resolve("died"), name)) {
      ring = stopped.ring();
    }
    AbandonedCluster.setAside(folder.resolve("died"), name, ring);

    await(lone.start());
    await(lone.partition("p").put(KEY, KEY));
    await(lone.stop());
    await(lone.start());
    assertThat(await(lone.partition("p").get(KEY))).isEqualTo(KEY);
    assertThat(folder.resolve("died/shards/alone")).doesNotExist();
  }

  @Test
  void afterAFailureTheNodeIsAsItWasAndNoWriteIsLost(Vertx vertx) {
    List<String> other = addressOf(started(Borough.create(options("other").setClusterName("other"))));
    Borough lone = started(Borough.create(vertx, options("kept")));
    await(vertx.deployVerticle(new Named("named/*")));
    String cluster = await(lone.ring()).clusterId();

    assertThat(failureCode(lone.join(other))).isEqualTo(ErrorCode.WRONG_CLUSTER);
    await(lone.request("named/a", Payload.of("?")));

    Future<Void> interrupted = lone.join(other);
    await(lone.stop());
    assertThat(failureCode(interrupted)).isIn(ErrorCode.STOPPED, ErrorCode.WRONG_CLUSTER);
    assertThat(failureCode(lone.ring())).isEqualTo(ErrorCode.STOPPED);
    await(lone.start());

    // The stop waits for this request, which writes after the first check has found nothing.
    Promise<Void> called = Promise.promise();
    Promise<Void> stopping = Promise.promise();
    await(FunctionHandler.deploy(lone, request -> {
      called.complete();
      return stopping.future().compose(now -> request.partition().put(KEY, KEY)).mapEmpty();
    }));
    Future<Payload> written = lone.request("p", Payload.of("?"));
    await(called.future());
    Future<Void> overtaken = lone.join(other);
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> await(lone.readiness()).checks().size() == 1);
    stopping.complete();
    await(written);
    assertThat(failureCode(overtaken)).isEqualTo(ErrorCode.UNSUPPORTED);
    assertThat(await(lone.partition("p").get(KEY))).isEqualTo(KEY);

    await(lone.partition("p").delete(KEY).compose(deleted -> lone.partition(".shared/app/map/m").put(KEY, KEY)));
    assertThat(failureCode(lone.join(other))).isEqualTo(ErrorCode.UNSUPPORTED);
    assertThat(await(lone.ring()).clusterId()).isEqualTo(cluster);
  }
}
