package io.borough.verticles.raft.monitor;

import io.borough.verticles.raft.group.HostedGroup;
import java.util.Collection;

/** Checks this node's open groups a few times a second, and acts on what it finds. Thread: the event loop. */
@FunctionalInterface
public interface GroupMonitor {
  /** Checks the groups. Never blocks. */
  void poll(Collection<HostedGroup> open);
}
