package io.borough.verticles.ring;

import io.borough.impl.async.Ticker;
import io.borough.impl.topology.HostAndPort;
import io.borough.options.BoroughOptions;
import io.vertx.core.Context;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * The IP addresses that this node's name and the names in {@code base} stand for. Until the node is in a ring those of
 * {@code base} are looked up once a second, because a name may be registered later than its node starts.
 *
 * <p>Thread: the ring verticle's event loop. One look-up runs at a time, on a worker.
 */
public final class BaseNames {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final BoroughOptions options;
  private final String ip;
  private final UnaryOperator<List<String>> lookUp;
  private final Ticker ticker;
  private List<String> addresses; // of the last look-up; a name without an address is among them as it is
  private boolean lookingUp;
  private long nextNanos;

  /**
   * Creates the names of a node's options.
   *
   * @param ip the IP address at which other nodes reach this one
   * @param lookUp returns the addresses, as host:port, of entries of {@code base}, and an entry without an address as
   *     it is; blocks on DNS
   */
  public BaseNames(BoroughOptions options, String ip, UnaryOperator<List<String>> lookUp, Ticker ticker) {
    this.options = options;
    this.ip = ip;
    this.lookUp = lookUp;
    this.ticker = ticker;
    this.nextNanos = ticker.nanos();
    this.addresses = options.getBase();
  }

  /** Returns the IP address at which other nodes reach this one. */
  String ip() {
    return ip;
  }

  /** Returns {@code base} with the addresses that its names had at the last look-up. */
  List<String> addresses() {
    return addresses;
  }

  /**
   * Looks the names up, unless a look-up ended within the last second. Calls back when their addresses have changed.
   *
   * @param context the event loop's
   */
  void refresh(Context context, Runnable changed) {
    List<String> base = options.getBase();
    if (lookingUp || base.isEmpty() || ticker.nanos() - nextNanos < 0) {
      return;
    }
    lookingUp = true;
    context.executeBlocking(() -> lookUp.apply(base), false).onComplete(found -> {
      lookingUp = false;
      nextNanos = ticker.nanos() + PAUSE_NANOS;
      if (found.succeeded() && !found.result().equals(addresses)) {
        addresses = found.result();
        changed.run();
      }
    });
  }

  /**
   * Returns why this node may not found a cluster although all addresses of {@code base} have answered, or null.
   *
   * <p>A name that stands for all nodes may have the address of one node first and the others' later. If each node
   * founded a cluster while the name stands for that node alone, there would be several clusters. An address, and a
   * name that is also this node's {@code host} or {@code advertisedHost}, always stand for one node.
   */
  String doubt() {
    List<String> base = options.getBase();
    Set<HostAndPort> nodes = new HashSet<>();
    addresses.forEach(address -> nodes.add(HostAndPort.parse(address)));
    List<String> own = List.of(nameOf(options.getHost()), nameOf(options.getAdvertisedHost()));
    boolean isOwn = base.stream().map(HostAndPort::parse)
        .anyMatch(entry -> entry.isAddress() || own.contains(entry.host()));
    return nodes.size() != 1 || isOwn ? null : "base " + base + " stands for this node alone now (" + addresses
        + "), and perhaps for more nodes later; name every node, or start the first one without base, or with the same"
        + " name as host or advertisedHost";
  }

  private static String nameOf(String host) {
    return new HostAndPort(host, HostAndPort.NO_PORT).host();
  }
}
