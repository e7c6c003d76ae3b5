package io.borough.verticles.node.links;

import io.borough.impl.message.StatusMessages.UnreachedNode;
import io.borough.impl.message.StatusMessages.UnreachedPort;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.verticles.node.links.PortProbe.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * What the probes of one other node's ports have met, and which of those ports count as unreached. A port does after
 * {@link #FAILURES} failures in a row, all of one process of that node, and until it takes a connection. A node that
 * stops closes Raft's port seconds before its others, so a port that was open and is now refused beside an open one
 * counts only after {@link #FAILURES_OF_A_STOP}.
 *
 * <p>Thread: one at a time.
 */
final class PeerLink {
  static final int FAILURES = 3;
  static final int FAILURES_OF_A_STOP = 10;
  /** 6 s: between two probes of a node whose state is settled. */
  static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(6);
  /** After so long without a probe, as while DNS hangs, the last one says nothing about the present. */
  private static final long STALE_NANOS = 5 * CALM_NANOS;

  private final NodeId nodeId;
  private final Set<Port> opened = new HashSet<>(); // the ports of the process that have taken a connection
  private Map<Port, Integer> failures = Map.of(); // in a row, of the ports that have failed the last probe
  private List<UnreachedPort> unreached = List.of();
  private BusId process; // the last one that was live; null before
  private String host; // null before the first probe
  private long probedNanos;
  private boolean hasOpenPort;
  private boolean isLive;
  private boolean hasNews = true; // since the last probe

  /** A port of the node, with the fields of {@link UnreachedPort}. */
  record Port(String name, int number, String setting) {}

  PeerLink(NodeId nodeId) {
    this.nodeId = nodeId;
  }

  /** Notes the node's live process, or null. What has failed before a process was first live says nothing of it. */
  void setLive(BusId busId) {
    hasNews |= isLive != (busId != null);
    isLive = busId != null;
    if (isLive && !busId.equals(process)) {
      hasNews = true;
      process = busId;
      opened.clear();
      failures = Map.of();
      unreached = List.of();
    }
  }

  /** Returns whether a port has failed the last probe. */
  boolean isSuspect() {
    return !failures.isEmpty();
  }

  /** Returns whether the node is to be probed now. */
  boolean isDue(long nowNanos) {
    return hasNews || failures.size() > unreached.size() || nowNanos - probedNanos >= CALM_NANOS;
  }

  /** Notes the outcomes of a probe that began at a time. */
  void probed(String address, Map<Port, Outcome> outcomes, long beganNanos) {
    Map<Port, Integer> before = address.equals(host) ? failures : Map.of();
    Map<Port, Integer> failed = new HashMap<>();
    List<UnreachedPort> lasting = new ArrayList<>();
    outcomes.forEach((port, outcome) -> {
      if (outcome == Outcome.OPEN) {
        opened.add(port);
      } else {
        failed.put(port, Math.min(FAILURES_OF_A_STOP, before.getOrDefault(port, 0) + 1));
        lasting.add(new UnreachedPort(port.name, port.number, port.setting, outcome == Outcome.REFUSED));
      }
    });
    hasOpenPort = outcomes.containsValue(Outcome.OPEN);
    boolean mayBeStopping =
        hasOpenPort && opened.containsAll(failed.keySet()) && lasting.stream().allMatch(UnreachedPort::refused);
    int needed = mayBeStopping ? FAILURES_OF_A_STOP : FAILURES;
    if (failed.values().stream().allMatch(count -> count >= needed)) { // so that one fault is reported once
      unreached = List.copyOf(lasting);
    } else {
      unreached = lasting.stream()
          .filter(port -> unreached.stream().anyMatch(known -> known.number() == port.number())).toList();
    }
    failures = failed;
    hasNews = false;
    host = address;
    probedNanos = beganNanos;
  }

  /** Returns the ports that count as unreached, or null. */
  UnreachedNode unreached(long nowNanos) {
    return unreached.isEmpty() || nowNanos - probedNanos > STALE_NANOS ? null
        : new UnreachedNode(nodeId, host, unreached, TimeUnit.NANOSECONDS.toMillis(nowNanos - probedNanos));
  }

  /** Returns whether the probes have met what a node looks like that has stopped, on a host that runs. */
  boolean looksStopped() {
    return unreached.stream().allMatch(UnreachedPort::refused) && !(isLive && hasOpenPort);
  }
}
