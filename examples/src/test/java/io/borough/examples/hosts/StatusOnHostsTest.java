package io.borough.examples.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.examples.hosts.Outcome.Use;
import io.borough.examples.hosts.Outcomes.Key;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.NeedsHosts;
import io.borough.verticles.kit.PreviousBuild;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the status, the log and a client's failures say while links between hosts are broken. */
@ProcessTest
@NeedsHosts
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class StatusOnHostsTest {
  @Test
  void twoNodesAndAClientSayWhomTheyCannotReachAndWhere() {
    try (Hosts hosts = new Hosts(new Blueprint(SetUp.SOCKETS))) {
      Host leader = hosts.start().preferredLeaderOf(1);
      List<Host> others = hosts.dataHosts().stream().filter(host -> host != leader).toList();
      Host client = hosts.all().get(Blueprint.DATA_HOSTS);
      String ofLeader = idOf(leader) + " at " + hosts.addressOf(leader) + ":" + Blueprint.SOCKETS_PORT;

      hosts.network().breakLink(others.get(0).index(), others.get(1).index());
      hosts.network().breakLink(client.index(), leader.index());

      assertBrokenLink(hosts, others.get(0), others.get(1),
          "Raft's port 5703 (no answer), the sockets' port 7001 (no answer)");
      eventually(() -> assertThat(client.outcomes().last(new Key(Use.PUT, "1")).orElseThrow().text())
          .contains("NOT_LEADER", "cannot reach the leader of shard 1, node " + ofLeader));
      eventually(() -> assertThat(client.log()).containsOnlyOnce("This node cannot reach node " + ofLeader));

      hosts.network().heal();
      eventually(() -> assertThat(items(hosts.gatewayOf(others.get(0)), "attention")).isEmpty());
    }
  }

  @LongTest
  @ParameterizedTest
  @EnumSource(names = {"OWN_HAZELCAST", "APPLICATION"})
  void aCutOnTheEventBusNamesAllThreePorts(SetUp setUp) {
    try (Hosts hosts = new Hosts(new Blueprint(setUp))) {
      List<Host> nodes = hosts.start().dataHosts().stream().filter(host -> host != hosts.master()).toList();
      assertThat(items(hosts.gatewayOf(nodes.get(0)), "advice")).isEmpty();

      hosts.network().breakLink(nodes.get(0).index(), nodes.get(1).index());

      assertBrokenLink(hosts, nodes.get(0), nodes.get(1), "Raft's port 5703 (no answer), the event bus's port 5702"
          + " (no answer), Hazelcast's port 5701 (no answer)");
    }
  }

  @LongTest
  @Test
  void aNodeWhoseRaftPortIsClosedHearsOfItFromTheOthers() {
    try (Hosts hosts = new Hosts(new Blueprint(SetUp.APPLICATION_WITH_SOCKETS))) {
      Host closed = hosts.start().dataHosts().get(2);
      String where = " at " + hosts.addressOf(closed) + " on Raft's port 5703 (no answer)";

      hosts.network().isolate(closed.index(), Blueprint.RAFT_PORT);

      eventually(() -> assertThat(items(hosts.gatewayOf(closed), "attention")).anyMatch(item ->
          item.startsWith("LINK Nodes ") && item.contains("cannot reach node " + idOf(closed) + where + ", although")));
      eventually(() -> assertThat(closed.log()).contains("cannot reach this node" + where));
    }
  }

  @LongTest
  @Test
  void aClientThatHazelcastsMasterHasExpelledNamesTheNodesThatItMisses() {
    try (Hosts hosts = new Hosts(new Blueprint(SetUp.OWN_HAZELCAST))) {
      Host client = hosts.start().all().get(Blueprint.DATA_HOSTS);
      Host master = hosts.master();

      hosts.network().breakLink(client.index(), master.index());

      eventually(() -> assertThat(client.log().lines()).anyMatch(line -> line.contains("This node cannot reach")
          && line.contains(idOf(master) + " at " + hosts.addressOf(master) + ":" + Blueprint.BUS_PORT)));
    }
  }

  /** Whether such a node joins depends on the transport: then the others tell it, and otherwise its start fails. */
  @LongTest
  @ParameterizedTest
  @EnumSource(names = {"SOCKETS", "OWN_HAZELCAST"})
  void aNodeWithAWrongAdvertisedHostNamesThatOption(SetUp setUp) {
    Blueprint blueprint = new Blueprint(setUp).withOptions((index, options) -> {
      options.put("base", JsonArray.of(options.getJsonArray("base").getString(0)));
      if (index == 1) {
        options.put("advertisedHost", options.getString("host").replaceFirst("\\d+$", "99"))
            .put("startTimeoutMs", 25_000);
      }
    });
    try (Hosts hosts = new Hosts(blueprint)) {
      hosts.all().get(0).launch();
      hosts.awaitReady(hosts.all().subList(0, 1), 0);

      hosts.all().get(1).launch();

      eventually(() -> assertThat(hosts.all().get(1).log().lines())
          .anyMatch(line -> line.contains(".99") && line.contains("advertisedHost")));
    }
  }

  /** The release neither fetches figures nor reads the fields that ask for it. It founds, and so sets the level. */
  @LongTest
  @Test
  void aCutIsNamedBesideANodeOfTheRelease() {
    try (Hosts hosts = new Hosts(new Blueprint(SetUp.SOCKETS).withRelease(0, PreviousBuild.RELEASE.classPath()))) {
      List<Host> nodes = hosts.start().dataHosts();

      hosts.network().breakLink(1, 2);

      eventually(() -> assertThat(items(hosts.gatewayOf(nodes.get(1)), "attention")).anyMatch(item ->
          item.contains(idOf(nodes.get(2)) + " at " + hosts.addressOf(nodes.get(2)) + " on Raft's port 5703")));
      eventually(() -> assertThat(hosts.gatewayOf(nodes.get(0)).send("GET", "/status", null).body())
          .contains("uptimeMs").doesNotContain("\"error\""));
      assertThat(hosts.gatewayOf(nodes.get(0)).metric("borough_port_refusals_total",
          "borough_raft_port_refusals_total", "borough_message_refusals_total")).isZero();
    }
  }

  /** Every node names the link, also the third one, and none denies a leader or asks for a start. */
  private static void assertBrokenLink(Hosts hosts, Host one, Host other, String ports) {
    String link = "cannot reach node " + idOf(other) + " at " + hosts.addressOf(other) + " on " + ports;
    for (Host asked : hosts.dataHosts()) {
      eventually(() -> assertThat(items(hosts.gatewayOf(asked), "attention")).as("the status of %s", asked)
          .anyMatch(item -> item.startsWith("LINK Node " + idOf(one) + " " + link))
          .noneMatch(item -> item.startsWith("NO_") || item.contains("start it")));
    }
    eventually(() -> assertThat(one.log()).containsOnlyOnce("This node " + link));
  }

  /** Returns the items of a list of the status, each as its kind, if it has one, and its message. */
  static List<String> items(HttpApi gateway, String list) {
    JsonObject status = new JsonObject(gateway.send("GET", "/status", null).body());
    assertThat(status.fieldNames()).contains("attention");
    JsonArray items = status.getJsonArray(list, new JsonArray());
    return IntStream.range(0, items.size()).mapToObj(items::getJsonObject)
        .map(item -> String.join(" ", Stream.of("kind", "message").filter(item::containsKey).map(item::getString)
            .toList())).toList();
  }

  static void eventually(ThrowingRunnable assertion) {
    Awaitility.await().pollInSameThread().pollInterval(Duration.ofMillis(300)).atMost(Duration.ofSeconds(90))
        .ignoreExceptions().untilAsserted(assertion);
  }

  private static String idOf(Host host) {
    return host.ring().orElseThrow().getString("self");
  }
}
