package io.borough.verticles.shard.monitor;

import io.borough.impl.error.Failures;
import io.borough.impl.message.Ack;
import io.borough.impl.message.RaftMessages.Digest;
import io.borough.impl.message.RaftMessages.DigestsReply;
import io.borough.impl.message.RaftMessages.DigestsRequest;
import io.borough.impl.message.RaftMessages.ReplicaDiverged;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.Replica;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * Compares the digests of what a shard's replicas have applied, as its leader, and stops a replica whose digest differs
 * from the majority's.
 *
 * <p>All replicas apply the same log, so that no digest should ever differ. A replica whose digest does, by a fault of
 * the memory, the disk or this program, must neither answer reads nor lead. Thread: the event loop.
 */
public final class ConsistencyChecker implements MetricSource {
  private static final Logger LOG = EscapingLogger.of(ConsistencyChecker.class);
  private static final long WAIT_MS = 3_000;

  private final Messenger messenger;
  private final PeerDirectory peers;
  private volatile long differing;

  public ConsistencyChecker(Messenger messenger, PeerDirectory peers) {
    this.messenger = messenger;
    this.peers = peers;
  }

  /**
   * The digest of most replicas at an index, and the replicas with another.
   *
   * @param majority null when no value is the majority's
   * @param odd bus ids
   */
  record Verdict(long index, Digest majority, List<BusId> odd) {}

  /**
   * Compares digests at the highest index at which most replicas have one.
   *
   * @param digests by bus id, of the replicas that replied
   * @param replicas the number of replicas in all
   * @return null when there is no such index, or all digests agree
   */
  static Verdict compare(Map<BusId, List<Digest>> digests, int replicas) {
    TreeMap<Long, Map<BusId, Long>> byIndex = new TreeMap<>();
    digests.forEach((busId, own) -> own.forEach(
        digest -> byIndex.computeIfAbsent(digest.index(), each -> new HashMap<>()).put(busId, digest.value())));
    for (Map.Entry<Long, Map<BusId, Long>> at : byIndex.descendingMap().entrySet()) {
      if (2 * at.getValue().size() > replicas && at.getValue().size() > 1) {
        return judge(at.getKey(), at.getValue(), replicas);
      }
    }
    return null;
  }

  private static Verdict judge(long index, Map<BusId, Long> values, int replicas) {
    Collection<Long> all = values.values();
    if (all.stream().distinct().count() == 1) {
      return null;
    }
    for (long value : all) {
      if (2 * all.stream().filter(each -> each == value).count() > replicas) {
        List<BusId> odd = new ArrayList<>();
        values.forEach((busId, other) -> {
          if (other != value) {
            odd.add(busId);
          }
        });
        return new Verdict(index, new Digest(index, value), odd);
      }
    }
    return new Verdict(index, null, List.of());
  }

  /** Compares the replicas of each group that this node leads. */
  public void poll(Collection<Replica> replicas) {
    for (Replica replica : replicas) {
      if (replica.role().ready() && replica.isMember()) {
        of(replica);
      }
    }
  }

  /** Compares a group's replicas. Completes when the differing ones have replied to the message that stops them. */
  private Future<?> of(Replica replica) {
    Collection<String> voters = replica.peers();
    Map<BusId, List<Digest>> digests = new HashMap<>();
    List<Future<?>> asked = new ArrayList<>();
    for (String voter : voters) {
      BusId busId = peers.busIdOf(voter);
      if (busId != null) {
        asked.add(messenger.<DigestsReply>request(busId, new DigestsRequest(replica.groupId()), WAIT_MS)
            .map(reply -> digests.put(busId, reply.digests()))); // the join is told after it
      }
    }
    return Future.join(asked).transform(all -> report(replica, compare(digests, voters.size())));
  }

  private Future<?> report(Replica replica, Verdict verdict) {
    if (verdict == null) {
      return Future.succeededFuture();
    }
    differing++;
    if (verdict.majority() == null) {
      LOG.error("shard {}: the replicas differ at index {} without a majority that agrees: an operator must check",
          replica.shard(), verdict.index());
      return Future.succeededFuture();
    }
    List<Future<?>> stopped = new ArrayList<>();
    for (BusId busId : verdict.odd()) {
      LOG.error("shard {}: a replica differs from the others at index {}: {}", replica.shard(), verdict.index(), busId);
      stopped.add(messenger.<Ack>request(busId, new ReplicaDiverged(replica.groupId(), verdict.majority()), WAIT_MS)
          .onFailure(cause -> LOG.warn("shard {}: the replica that differs has not stopped yet: {}", replica.shard(),
              Failures.messageOf(cause))));
    }
    return Future.join(stopped);
  }

  /** Returns whether a replica has another digest than the majority's, at its index. */
  public static boolean differs(List<Digest> own, Digest majority) {
    return own.stream().anyMatch(digest ->
        digest.index() == majority.index() && digest.value() != majority.value());
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.replicas.differing", "Replicas found to have applied something else than the others",
        () -> differing);
  }
}
