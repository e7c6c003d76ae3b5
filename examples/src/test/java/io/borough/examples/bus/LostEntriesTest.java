package io.borough.examples.bus;

import static io.borough.impl.transport.VertxCluster.hazelcast;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.Borough;
import io.borough.examples.counter.CounterVerticle;
import io.borough.impl.transport.VertxCluster;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.borough.testing.NodeTest;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the guide promises when Hazelcast has lost the entries of the event bus, which gives Vert.x no event. */
@NodeTest
class LostEntriesTest {
  @Test
  void aNodeAndAClientOnSocketsPublishTheirAddressesAndTheApplicationsAgain(@TempDir Path folder) {
    try (VertxCluster cluster = new VertxCluster()) {
      Vertx ofNode = cluster.start();
      Vertx ofClient = cluster.start();
      answer(ofNode, "plain.node", "node");
      answer(ofClient, "plain.client", "client");
      int port = new FreePorts("127.0.0.1").choose("port", 0, 0);
      Borough node = Borough.create(ofNode, new BoroughOptions().setTransport(Transport.SOCKETS)
          .setDataDir(folder.toString()).setPort(port).setBase(List.of("127.0.0.1:" + port)));
      node.start().await();
      node.deploy(CounterVerticle::new, new DeploymentOptions()).await();
      Borough client = Borough.create(ofClient, new BoroughOptions().setTransport(Transport.SOCKETS)
          .setRole(Role.CLIENT).setBase(List.of("127.0.0.1:" + port)));
      client.start().await();
      client.expose("visits", "visitors").await();

      loseEntries(ofNode);

      eventually(() -> "node".equals(ask(ofClient, "plain.node")));
      eventually(() -> "client".equals(ask(ofNode, "plain.client")));
      eventually(() -> ask(ofNode, "visits") instanceof JsonObject);
      client.stop().await();
      node.stop().await();
    }
  }

  @Test
  void theGuidesVerticleHealsTheConsumersAndRoutesOfMembersWithoutBorough() {
    try (VertxCluster cluster = new VertxCluster()) {
      Vertx sensor = cluster.startApart();
      Vertx lost = cluster.startApart();
      Vertx returned = cluster.startApart();
      sensor.deployVerticle(new BusRefresh()).await();
      VertxCluster.merge(sensor, lost);
      answer(lost, "display", "lost");
      answer(returned, "display", "returned");
      eventually(() -> "lost".equals(ask(sensor, "display")));
      loseEntries(sensor);
      cluster.stop(lost);

      VertxCluster.merge(sensor, returned);

      eventually(() -> "returned".equals(ask(sensor, "display")));
      answer(sensor, "sensor", "on");
      loseEntries(sensor);
      eventually(() -> !hazelcast(sensor).getMultiMap("__vertx.subs").get("sensor").isEmpty());
      assertThat(ask(returned, "sensor")).isEqualTo("on");
    }
  }

  private static void loseEntries(Vertx vertx) {
    hazelcast(vertx).getMultiMap("__vertx.subs").clear();
  }

  private static void answer(Vertx vertx, String address, String answer) {
    vertx.eventBus().consumer(address, message -> message.reply(answer)).completion().await();
  }

  private static Object ask(Vertx vertx, String address) {
    return vertx.eventBus().request(address, new JsonObject(), new DeliveryOptions().setSendTimeout(5_000)).await()
        .body();
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(30)).ignoreExceptions().until(condition);
  }
}
