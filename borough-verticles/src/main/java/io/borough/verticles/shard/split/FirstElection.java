package io.borough.verticles.shard.split;

import io.borough.impl.async.Scheduler;
import io.borough.impl.message.RaftMessages.ReplicaRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.statemachine.Untrimmed;
import java.util.HashSet;
import java.util.Set;

/**
 * Has a replica of a split's child stand for election as soon as a majority has opened the group, since the child's
 * partitions wait. If that comes to nothing, the election timeouts choose a leader.
 *
 * <p>Thread: the event loop.
 */
public final class FirstElection {
  private static final int TRIES = 100;
  private static final long PAUSE_MS = 10;
  private static final long ASK_MS = 1_000;

  private final Replica child;
  private final Messenger messenger;
  private final PeerDirectory peers;
  private final Scheduler scheduler;
  private final Set<String> open = new HashSet<>();
  private boolean stood;

  /** Creates the election of a replica that has just been opened on the node that has led the parent. */
  public FirstElection(Replica child, Messenger messenger, PeerDirectory peers, Scheduler scheduler) {
    this.child = child;
    this.messenger = messenger;
    this.peers = peers;
    this.scheduler = scheduler;
  }

  /** Does nothing unless the replica is a child that has had no election. */
  public void begin() {
    if (isDue() && child.peers().size() > 1) { // the only voter of a group elects itself
      open.add(child.self());
      child.peers().stream().filter(voter -> !voter.equals(child.self())).forEach(voter -> await(voter, TRIES));
    }
  }

  private boolean isDue() {
    Untrimmed split = child.store().untrimmed();
    return !stood && split != null && split.child().equals(child.groupId()) && child.role().term() == split.term();
  }

  private void await(String voter, int tries) {
    BusId busId = peers.busIdOf(voter);
    if (busId == null || tries == 0 || !isDue()) {
      return;
    }
    messenger.request(busId, new ReplicaRequest(child.shard()), ASK_MS)
        .onFailure(notYet -> scheduler.after(PAUSE_MS, () -> await(voter, tries - 1)))
        .onSuccess(state -> {
          open.add(voter);
          if (isDue() && child.quorum().isMajority(open::contains)) {
            stood = true;
            child.log().stand();
          }
        });
  }
}
