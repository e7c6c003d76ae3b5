package io.borough.examples.peers.borough;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.examples.peers.harness.Accounts;
import io.borough.examples.peers.harness.Counters;
import io.borough.examples.peers.harness.Services;
import io.borough.examples.peers.harness.Workflows;
import io.borough.info.RingInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A CLIENT node: the store of one partition, and counters and accounts with a partition each. */
final class BoroughClient extends BoroughStore implements Counters, Accounts {
  private static final long POLL_MS = 200;

  private final List<String> addresses;
  private final Transfers transfers = new Transfers(new RawRoute(borough));

  BoroughClient(Transport transport, List<String> addresses) {
    super(start(transport, addresses), 1);
    this.addresses = addresses;
  }

  private static Borough start(Transport transport, List<String> addresses) {
    // As JSON: calls of the setters that are compiled against this build do not link with earlier ones.
    Borough borough = Borough.create(new BoroughOptions(new JsonObject()
        .put("role", Role.CLIENT.name()).put("transport", transport.name()).put("base", new JsonArray(addresses))));
    borough.start().await();
    return borough;
  }

  @Override
  public CompletableFuture<Long> increment(String name) {
    return completable(borough.request(name, Payload.of(null)).map(reply -> reply.<Buffer>body().getLong(0)));
  }

  @Override
  public List<Long> stored(List<String> names) {
    return StoredValues.read(borough, names, CounterActor.KEY, CounterActor::countOf);
  }

  @Override
  public CompletableFuture<?> transfer(String from, String to) {
    return transfers.transfer(from, to);
  }

  @Override
  public List<Long> balances(List<String> names) {
    return stored(names); // an account keeps its balance as a counter does its count
  }

  @Override
  public Services services() {
    return new BoroughServices(borough);
  }

  @Override
  public Workflows workflows() {
    return new BoroughWorkflows(borough);
  }

  @Override
  public void awaitReplicas() throws InterruptedException {
    RingInfo ring = borough.ring().await();
    while (ring.nodes().size() < addresses.size() || !ring.isSettled()) { // the runner limits the wait
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
      ring = borough.ring().await();
    }
  }

  @Override
  public List<Integer> followers() {
    String leader = partitions.get(0).info().await().leader();
    if (leader == null) {
      throw new IllegalStateException("the partition has no leader");
    }
    return borough.ring().await().nodes().stream().filter(node -> !node.nodeId().equals(leader))
        .map(node -> addresses.indexOf(node.host() + ":" + node.port())).toList();
  }
}
