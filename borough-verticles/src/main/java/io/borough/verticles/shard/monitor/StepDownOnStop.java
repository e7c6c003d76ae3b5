package io.borough.verticles.shard.monitor;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftMessages.ReplicaRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.shard.replica.LeadershipTransfer;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.Replica;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/**
 * Prepares a node's groups for its stop: waits until the other voters can commit without this node, and then transfers
 * the leaderships, so that no caller waits for an election or for a voter that has just come back.
 *
 * <p>Each leadership goes to the shard's replica with the highest applied index. A shard that no other replica can lead
 * keeps its leader.
 *
 * <p>Thread: the event loop.
 */
public final class StepDownOnStop {
  private static final Logger LOG = EscapingLogger.of(StepDownOnStop.class);
  private static final long ASK_MS = 500;
  private static final long ASK_AGAIN_MS = 100;
  private static final long FOR_TRANSFERS_MS = 5_000; // of the patience, when the other voters were awaited
  private static final long TRANSFER_MS = 2_000;

  private final Vertx vertx;
  private final Messenger messenger;
  private final PeerDirectory peers;
  private final LeadershipTransfer transfers;

  public StepDownOnStop(Vertx vertx, Messenger messenger, PeerDirectory peers, LeadershipTransfer transfers) {
    this.vertx = vertx;
    this.messenger = messenger;
    this.peers = peers;
    this.transfers = transfers;
  }

  /**
   * Prepares the groups. Completes, never with a failure, when the others can commit without this node or that was
   * awaited for long enough, and when each leadership was transferred or cannot be.
   *
   * @param patienceMs for both together; all but 5,000 of it for the other voters
   */
  public Future<Void> of(Collection<Replica> replicas, long patienceMs) {
    long untilNanos = messenger.ticker().nanos() + TimeUnit.MILLISECONDS.toNanos(patienceMs - FOR_TRANSFERS_MS);
    List<Future<Void>> each = new ArrayList<>();
    replicas.stream().filter(replica -> !replica.isClosed() && replica.isMember())
        .forEach(replica -> each.add(awaitOthers(replica, -1, untilNanos)
            .compose(answers -> transfers.awaitOpen(replica).map(answers))
            .compose(answers -> replica.role().ready() ? pass(replica, Successors.byAppliedIndex(answers.states()))
                : Future.succeededFuture())
            .otherwiseEmpty()));
    return Future.join(each).otherwiseEmpty().mapEmpty();
  }

  /**
   * Waits as long as {@link #isWorthWaiting} says, and returns the last answers of the other voters.
   *
   * @param awaited the index that they are to apply; -1 for what is committed now
   */
  private Future<Answers> awaitOthers(Replica replica, long awaited, long untilNanos) {
    return ask(replica).compose(answers -> {
      Collection<GroupState> states = answers.states().values();
      long index = awaited >= 0 ? awaited : states.stream().mapToLong(GroupState::commitIndex)
          .reduce(replica.state().commitIndex(), Math::max);
      if (!isWorthWaiting(replica.peers().size(), index, states, answers.late())
          || messenger.ticker().nanos() - untilNanos >= 0) {
        return Future.succeededFuture(answers);
      }
      return vertx.timer(ASK_AGAIN_MS).compose(later -> awaitOthers(replica, index, untilNanos));
    });
  }

  /**
   * Returns whether the other voters cannot commit without this node yet, and could soon. A voter is able to when it
   * has a leader and has applied what was committed when the wait began: the leader then sends to it. A voter that is
   * about to stop itself, or is not there, is not waited for.
   *
   * @param voters how many the group has, this node among them
   * @param index what was committed when the wait began
   * @param others the states of those that answered
   * @param late how many have not answered in time, though their nodes can be reached: they are busy
   */
  static boolean isWorthWaiting(int voters, long index, Collection<GroupState> others, int late) {
    int majority = voters / 2 + 1;
    long able = others.stream().filter(state -> state.leader() != null && state.appliedIndex() >= index).count();
    return able < majority && others.size() + late >= majority;
  }

  /**
   * What the other voters have said.
   *
   * @param states of those that answered
   * @param late how many have not answered in time, though their nodes can be reached
   */
  private record Answers(Map<String, GroupState> states, int late) {}

  /** Asks the other voters of a group for their states. */
  private Future<Answers> ask(Replica replica) {
    Map<String, GroupState> states = new HashMap<>();
    AtomicInteger late = new AtomicInteger();
    List<Future<?>> asked = new ArrayList<>();
    for (String peer : replica.peers()) {
      BusId busId = peers.busIdOf(peer);
      if (!peer.equals(replica.self()) && busId != null) {
        // transform: the join is told after it, but perhaps before listeners of the request itself
        ReplicaRequest request = new ReplicaRequest(replica.shard());
        asked.add(messenger.<GroupState>request(busId, request, ASK_MS).transform(answer -> {
          if (answer.succeeded()) {
            states.put(peer, answer.result());
          } else if (Failures.of(answer.cause()).code() == ErrorCode.TIMEOUT) {
            late.incrementAndGet();
          }
          return Future.succeededFuture();
        }));
      }
    }
    return Future.join(asked).transform(all -> Future.succeededFuture(new Answers(states, late.get())));
  }

  private Future<Void> pass(Replica replica, List<String> transferees) {
    return LeadershipTransfer.toFirstOf(transferees, transferee -> transfers.to(replica, transferee, TRANSFER_MS)
        .onFailure(failure -> LOG.debug("Shard {}: no transfer of leadership to {}: {}", replica.shard(),
            transferee, failure.toString())));
  }
}
