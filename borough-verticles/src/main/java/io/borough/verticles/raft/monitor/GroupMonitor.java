package io.borough.verticles.raft.monitor;

import io.borough.verticles.raft.group.HostedGroup;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/** Checks this node's open groups a few times a second, and acts on what it finds. Thread: the event loop. */
@FunctionalInterface
public interface GroupMonitor {
  /** Checks the groups. Never blocks. */
  void poll(Collection<HostedGroup> open);

  /** Returns a monitor that runs all checks on one group, in their order, before it turns to the next group. */
  static GroupMonitor ofEachGroup(List<Consumer<HostedGroup>> checks) {
    return open -> open.forEach(group -> checks.forEach(check -> check.accept(group)));
  }
}
