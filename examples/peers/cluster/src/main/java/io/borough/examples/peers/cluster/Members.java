package io.borough.examples.peers.cluster;

import com.hazelcast.config.Config;
import com.hazelcast.config.NetworkConfig;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.spi.cluster.hazelcast.ConfigUtil;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Two members of one Vert.x cluster in this JVM, and the works that are measured between them. */
record Members(Vertx first, Vertx second) {
  static final String HOST = "127.0.0.1";

  private static final int IN_FLIGHT = 512;
  private static final int ADDRESSES = 10_000;
  private static final int HAND_OVERS = 31;

  static Members of(ClusterManager first, ClusterManager second) {
    return new Members(clustered(first), clustered(second));
  }

  /** Returns a manager with vertx-hazelcast's own configuration, which finds its members only at these ports. */
  static ClusterManager hazelcast(int port, List<Integer> ports) {
    Config config = ConfigUtil.loadConfig()
        .setProperty("hazelcast.phone.home.enabled", "false")
        .setProperty("hazelcast.socket.bind.any", "false")
        .setProperty("hazelcast.logging.type", "slf4j");
    NetworkConfig network = config.getNetworkConfig().setPort(port).setPortAutoIncrement(false);
    network.getInterfaces().setEnabled(true).setInterfaces(List.of(HOST));
    network.getJoin().getAutoDetectionConfig().setEnabled(false);
    network.getJoin().getMulticastConfig().setEnabled(false);
    network.getJoin().getTcpIpConfig().setEnabled(true)
        .setMembers(ports.stream().map(each -> HOST + ":" + each).toList());
    return new HazelcastClusterManager(config);
  }

  private static Vertx clustered(ClusterManager manager) {
    return Vertx.builder().with(new VertxOptions().setEventBusOptions(new EventBusOptions().setHost(HOST)))
        .withClusterManager(manager).buildClustered().await();
  }

  /** Returns how many messages a second the first member sends to a consumer of the second. */
  double sendsPerSecond() throws InterruptedException {
    Semaphore window = new Semaphore(IN_FLIGHT);
    String address = "sends-" + System.nanoTime();
    MessageConsumer<String> consumer = second.eventBus().consumer(address, message -> window.release());
    consumer.completion().await();
    long sent = 0;
    long began = System.nanoTime();
    for (; System.nanoTime() - began < TimeUnit.SECONDS.toNanos(2); sent++) {
      acquire(window, 1);
      first.eventBus().send(address, "a message");
    }
    acquire(window, IN_FLIGHT);
    double rate = sent * 1e3 / millisSince(began);
    consumer.unregister().await();
    return rate;
  }

  private static void acquire(Semaphore window, int permits) throws InterruptedException {
    if (!window.tryAcquire(permits, 30, TimeUnit.SECONDS)) {
      throw new IllegalStateException("messages were lost");
    }
  }

  /** Returns the time in which a member registers all addresses, and the other one reaches the last of them. */
  double registrationMs() {
    String prefix = "address-" + System.nanoTime() + "-";
    long began = System.nanoTime();
    List<MessageConsumer<String>> consumers = IntStream.range(0, ADDRESSES)
        .mapToObj(i -> second.eventBus().<String>consumer(prefix + i, message -> message.reply("here"))).toList();
    Future.all(consumers.stream().map(MessageConsumer::completion).toList()).await();
    first.eventBus().request(prefix + (ADDRESSES - 1), "anybody?").await();
    double millis = millisSince(began);
    Future.all(consumers.stream().map(MessageConsumer::unregister).toList()).await();
    return millis;
  }

  /** Returns the median time from the release of a lock until the other member, which has waited, holds it. */
  double handOverMs() throws InterruptedException {
    double[] times = new double[HAND_OVERS];
    Lock held = second.sharedData().getLock("lock").await();
    for (int i = 0; i < times.length; i++) {
      Future<Lock> next = (i % 2 == 0 ? first : second).sharedData().getLock("lock");
      TimeUnit.MILLISECONDS.sleep(50); // the other member begins to wait
      long began = System.nanoTime();
      held.release();
      held = next.await();
      times[i] = millisSince(began);
    }
    held.release();
    return Managers.median(times);
  }

  static double millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e6;
  }
}
