package io.borough.examples.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.examples.hosts.Outcome.Use;
import io.borough.examples.hosts.Outcomes.Key;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.Network;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** An application under load, with each of its processes on a host of a {@link Network}. Thread: the test's. */
final class Hosts implements AutoCloseable {
  static final int SHARDS = 3;

  /** After so long the firewalls forget an idle connection. */
  static final Duration IDLE_LIMIT = Duration.ofSeconds(8);

  /** So many successes in a row have reached each consumer of an address, since the event bus takes them in turn. */
  static final int IN_A_ROW = 6;

  private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("borough.hostsPatienceSeconds", 120));

  private final Blueprint blueprint;
  private final Network network;
  private final Path folder;
  private final List<Host> all = new ArrayList<>();
  private final Thread atExit = new Thread(this::killAll, "kill-hosts"); // for a build that is interrupted

  /** Makes the hosts, and starts no process. */
  Hosts(Blueprint blueprint) {
    this.blueprint = blueprint;
    this.network = Network.of(blueprint.size()).orElseThrow();
    try {
      folder = Files.createTempDirectory("borough-hosts");
      if (blueprint.hasFirewalls()) {
        network.forgetIdleConnections(IDLE_LIMIT);
      }
      all.addAll(blueprint.build(network, folder));
    } catch (IOException e) {
      network.close();
      throw new UncheckedIOException(e);
    }
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /** Starts the data nodes, so that one of them is Hazelcast's master, then the others, and waits until all is well. */
  Hosts start() {
    say("starting " + blueprint + " at " + all.stream().map(this::addressOf).toList());
    dataHosts().forEach(Host::launch);
    awaitReady(dataHosts(), 0);
    all.stream().filter(host -> !host.holdsData()).forEach(Host::launch);
    awaitWhole(0);
    return this;
  }

  Blueprint blueprint() {
    return blueprint;
  }

  Network network() {
    return network;
  }

  List<Host> all() {
    return all;
  }

  List<Host> dataHosts() {
    return all.subList(0, Blueprint.DATA_HOSTS);
  }

  String addressOf(Host host) {
    return network.address(host.index());
  }

  /** Returns the gateway of a data node without certificates. */
  HttpApi gatewayOf(Host host) {
    return new HttpApi("http://" + addressOf(host) + ":" + Blueprint.HTTP_PORT);
  }

  /** Returns Hazelcast's master as the first host has last seen it, or that host where there is no Hazelcast. */
  Host master() {
    Optional<String> address = all.get(0).outcomes().last(new Key(Use.MASTER, "")).map(Outcome::text);
    return all.stream().filter(host -> address.equals(Optional.of(addressOf(host)))).findFirst().orElse(all.get(0));
  }

  /** Stops a data node that is not Hazelcast's master, waits until Hazelcast connects to it anew, and returns it. */
  Host hangNode() {
    Host node = dataHosts().stream().filter(host -> host != master()).findFirst().orElseThrow();
    node.hang();
    await("Hazelcast connects to " + node, () -> unansweredBy(node).isEmpty() ? List.of("none") : List.of());
    return node;
  }

  /** Returns the connections of Hazelcast whose greeting a host has received, and has not answered. */
  List<String> unansweredBy(Host silent) {
    return all.stream()
        .flatMap(host -> network.connections(host.index(), silent.index(), Blueprint.HAZELCAST_PORT).stream())
        .filter(connection -> connection.contains(" bytes_sent:3 bytes_acked:4 ")).toList(); // the SYN and "HZC"
  }

  /** Returns the host that leads a shard when the ring is settled. */
  Host preferredLeaderOf(int shard) {
    JsonArray shards = all.get(0).ring().orElseThrow().getJsonArray("shards");
    String id = IntStream.range(0, shards.size()).mapToObj(shards::getJsonObject)
        .filter(row -> row.getInteger("shard") == shard).findFirst().orElseThrow()
        .getJsonArray("replicas").getString(0);
    return dataHosts().stream().filter(host -> host.ring().orElseThrow().getString("self").equals(id)).findFirst()
        .orElseThrow();
  }

  /** Returns a host's probes of the shards. */
  static List<Key> probesOfShards(Host host, Use... uses) {
    return !host.hasBorough() ? List.of() : Stream.of(uses)
        .flatMap(use -> IntStream.rangeClosed(1, SHARDS).mapToObj(shard -> new Key(use, "" + shard))).toList();
  }

  /** Returns a host's probes of the addresses that only one of the targets has, and of the targets' publications. */
  List<Key> probesOfAddresses(Host host, List<Host> targets) {
    List<Key> probes = new ArrayList<>();
    for (Host target : blueprint.setUp().isClustered() ? targets : List.of(host)) {
      probes.addAll(List.of(new Key(Use.PLAIN_ADDRESS, target.name()), new Key(Use.PUBLICATION, target.name())));
      if (target.hasBorough()) {
        probes.add(new Key(Use.EXPOSED_ADDRESS, target.name()));
      }
    }
    return probes;
  }

  /** Returns a host's probes of all addresses. */
  List<Key> probesOfAddresses(Host host) {
    List<Key> probes = probesOfAddresses(host, all);
    probes.addAll(List.of(new Key(Use.EXPOSED_ADDRESS, Outcome.ALL), new Key(Use.PLAIN_ADDRESS, Outcome.ALL)));
    if (blueprint.hasRareAddresses()) {
      probes.addAll(probes.stream().filter(probe -> probe.use() == Use.EXPOSED_ADDRESS).map(Key::target)
          .filter(target -> !target.equals(Outcome.ALL)).map(target -> new Key(Use.RARE_ADDRESS, target)).toList());
    }
    return probes;
  }

  /** Describes those probes of a host whose latest attempts since a time have not all succeeded. */
  static List<String> failing(Host host, List<Key> probes, long sinceMs) {
    return probes.stream().filter(probe -> host.outcomes().successesInARow(probe, sinceMs).size() < IN_A_ROW)
        .map(probe -> host + ", " + probe + ": " + host.outcomes().since(probe, sinceMs).stream()
            .filter(outcome -> !outcome.succeeded()).reduce((earlier, later) -> later).map(Outcome::text)
            .orElse("too few outcomes")).toList();
  }

  /** Waits until each of the hosts has said since a time that it is ready, and returns when the last has. */
  long awaitReady(List<Host> hosts, long sinceMs) {
    Key readiness = new Key(Use.READINESS, "");
    Supplier<Stream<Optional<Outcome>>> firsts = () -> hosts.stream()
        .map(host -> host.outcomes().since(readiness, sinceMs).stream().filter(Outcome::succeeded).findFirst());
    await("the nodes are ready", () -> firsts.get().allMatch(Optional::isPresent) ? List.of()
        : hosts.stream().map(host -> host + ": " + host.outcomes().last(readiness)).toList());
    return firsts.get().mapToLong(first -> first.orElseThrow().endedMs()).max().orElseThrow();
  }

  /** Waits until, since a time, every address answers every member, all are served and ready, and the ring rests. */
  void awaitWhole(long sinceMs) {
    await("every address answers every member, and the ring is settled", () -> {
      List<String> lacks = new ArrayList<>();
      for (Host host : all) {
        lacks.addAll(failing(host, probesOfAddresses(host), sinceMs));
        lacks.addAll(failing(host, probesOfShards(host, Use.PUT, Use.EXCHANGE), sinceMs));
        if (host.holdsData()) {
          lacks.addAll(failing(host, List.of(new Key(Use.READINESS, "")), sinceMs));
          if (host.ring().filter(Hosts::isComplete).isEmpty()) {
            lacks.add(host + " has the ring " + host.ring());
          }
        }
      }
      return lacks;
    });
  }

  private static boolean isComplete(JsonObject ring) {
    JsonArray nodes = ring.getJsonArray("nodes");
    return ring.getBoolean("isSettled") && IntStream.range(0, nodes.size())
        .filter(node -> nodes.getJsonObject(node).getString("state").equals("UP")).count() == Blueprint.DATA_HOSTS;
  }

  /** Waits until nothing is lacking for a fact, and fails with what lacks. */
  void await(String fact, Supplier<List<String>> lacking) {
    AtomicReference<List<String>> lacks = new AtomicReference<>();
    try {
      Awaitility.await().pollInSameThread().pollInterval(Duration.ofMillis(200)).atMost(PATIENCE).until(() -> {
        all.forEach(host -> assertThat(host.hasCrashed()).as(() -> host + " has ended:\n" + host.log()).isFalse());
        lacks.set(lacking.get());
        return lacks.get().isEmpty();
      });
    } catch (ConditionTimeoutException e) {
      String message = "On " + blueprint + " it is not true that " + fact + ":\n" + String.join("\n", lacks.get());
      say(message); // a long test reports its failures only at its end
      all.forEach(Host::logThreads);
      throw new AssertionError(message, e);
    }
  }

  /** Fails unless every acknowledged line is stored, and no host has logged a wrong answer or a broken invariant. */
  long assertNothingIsLost() {
    Host reader = all.get(0);
    long beganMs = System.currentTimeMillis();
    List<Map.Entry<String, Long>> logs =
        all.stream().flatMap(host -> host.outcomes().acknowledged().entrySet().stream()).toList();
    for (Map.Entry<String, Long> log : logs) {
      reader.count(log.getKey());
    }
    await("all logs are read", () -> logs.stream().map(Map.Entry::getKey)
        .filter(log -> reader.outcomes().since(new Key(Use.READ, log), beganMs).isEmpty()).toList());
    for (Map.Entry<String, Long> log : logs) {
      assertThat(Long.valueOf(reader.outcomes().last(new Key(Use.READ, log.getKey())).orElseThrow().text()))
          .as("the lines of %s", log.getKey()).isBetween(log.getValue(), Long.MAX_VALUE);
    }
    all.forEach(Host::assertNothingIsBroken);
    return logs.stream().mapToLong(Map.Entry::getValue).sum();
  }

  /** Prints a line with the time, for comparison with the hosts' logs. */
  static void say(String text) {
    System.out.printf("%tT.%<tL %s%n", LocalTime.now(), text);
  }

  private void killAll() {
    all.forEach(Host::kill);
    network.close();
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(atExit);
    killAll();
    all.forEach(Host::keepLog);
    LocalCluster.delete(folder);
  }
}
