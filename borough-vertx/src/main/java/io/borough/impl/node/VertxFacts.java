package io.borough.impl.node;

import io.borough.impl.topology.HostAndPort;
import io.borough.impl.transport.bus.HazelcastMember;
import io.vertx.core.eventbus.EventBusOptions;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What is known of an application's clustered Vert.x, and what follows from it for a cluster on several machines. While
 * all members are on this machine nothing does: loopback reaches them, and no host can be lost. Pure.
 *
 * @param remote the addresses of the members on other machines, by their node ids
 * @param busAddress the address that the event bus announces; null when it is not known
 * @param memberAddress the address that the cluster manager announces; null when it is not known
 * @param bus null when it is not known, or needs no advice
 * @param heartbeatSeconds Hazelcast's interval; 0 without Hazelcast
 * @param silenceSeconds after which Hazelcast removes a member; 0 without Hazelcast
 */
public record VertxFacts(Map<String, InetAddress> remote, InetAddress busAddress, InetAddress memberAddress,
    EventBusOptions bus, long heartbeatSeconds, long silenceSeconds) {
  /** Stands for a Vert.x that is not clustered, that Borough has created, or that was not read yet. */
  public static final VertxFacts NONE = new VertxFacts(Map.of(), null, null, null, 0, 0);

  static final String HEARTBEAT = "hazelcast.heartbeat.interval.seconds";
  /** 15 s: three times what is recommended, so that an application may allow for its own pauses. */
  private static final long SLOW_MS = 15_000;

  /**
   * Returns a sentence if other members cannot connect to this event bus; otherwise none.
   *
   * @param who such as "node a"
   */
  public List<String> faults(String who) {
    if (remote.isEmpty() || busAddress == null || !busAddress.isLoopbackAddress() && !busAddress.isAnyLocalAddress()) {
      return List.of();
    }
    return List.of("The event bus of " + who + " announces " + text(busAddress) + ", which the member at "
        + Collections.min(remote.values().stream().map(VertxFacts::text).toList()) + " cannot reach. Set "
        + "EventBusOptions.setHost (--cluster-host), or setClusterPublicHost, to an address that other machines "
        + "reach.");
  }

  /** Returns a sentence for Hazelcast and one for the event bus, if it is slow to notice a lost host. */
  public List<String> advice(String who) {
    if (remote.isEmpty()) {
      return List.of();
    }
    List<String> advice = new ArrayList<>();
    if (silenceSeconds * 1_000 > SLOW_MS) {
      advice.add("The Hazelcast of " + who + " takes " + silenceSeconds + " s to notice a lost host, and messages to "
          + "that host's consumers are lost meanwhile. Set " + HazelcastMember.SILENCE + " to 5"
          + (heartbeatSeconds > 1 ? " and " + HEARTBEAT + " to 1" : "") + " on every member.");
    }
    long pingMs = bus == null ? 0 : bus.getClusterPingInterval() + bus.getClusterPingReplyInterval();
    List<String> settings = new ArrayList<>();
    if (pingMs > SLOW_MS) {
      settings.add("clusterPingInterval to 2000");
      settings.add("clusterPingReplyInterval to 3000");
    }
    long connectMs = bus == null ? 0 : bus.getConnectTimeout();
    boolean waitsForSystem = bus != null && connectMs == 0; // which gives up after about two minutes
    if (connectMs > SLOW_MS || waitsForSystem) {
      settings.add("connectTimeout to 1000");
    }
    boolean waitsForQueue = bus != null && bus.getReadIdleTimeout() == 0 && bus.getIdleTimeout() == 0;
    if (waitsForQueue) { // after a missing pong Vert.x closes a connection only when its queue is written
      settings.add("readIdleTimeout to 6 (seconds)");
    }
    if (!settings.isEmpty()) {
      advice.add("The event bus of " + who + " may take "
          + (waitsForSystem || waitsForQueue ? "minutes" : Math.max(pingMs, connectMs) / 1_000 + " s")
          + " to give up a connection to a lost host, and may not reach that host for as long after it has returned. "
          + "In the EventBusOptions of every member, set " + String.join(", ", settings) + ".");
    }
    return advice;
  }

  /** Returns the faults and the advice. */
  public List<String> all(String who) {
    return Stream.concat(faults(who).stream(), advice(who).stream()).toList();
  }

  private static String text(InetAddress address) {
    return new HostAndPort(address, HostAndPort.NO_PORT).host();
  }
}
