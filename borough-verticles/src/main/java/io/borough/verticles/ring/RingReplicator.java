package io.borough.verticles.ring;

import io.borough.error.BoroughException;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RingMessages.GetNewerRing;
import io.borough.impl.message.RingMessages.RingChanged;
import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Context;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Keeps this node's copy of the ring up to date: takes newer rings, saves the newest one to the disk, pushes it to the
 * other nodes, and pulls the ones whose push was lost.
 *
 * <p>Thread: the ring verticle's event loop. The disk is written on its workers, one write at a time, only the newest
 * ring.
 */
final class RingReplicator {
  private static final Logger LOG = EscapingLogger.of(RingReplicator.class);
  private static final long PUSH_MS = 50; // of a burst of changes the last one is pushed
  private static final long PULL_NANOS = 2_000_000_000L;
  private static final long PULL_TIMEOUT_MS = 3_000;
  private static final long SAVE_AGAIN_NANOS = 5_000_000_000L;
  private static final int MAX_REFUSED = 64;

  private final Context context;
  private final LocalNode node;
  private final Set<String> refused = new HashSet<>(); // clusters that the log has a warning of
  private BoroughException tooOld; // of the last ring that was refused for its level, or null
  private boolean saving;
  private boolean closed;
  private long nextSaveNanos;
  private Ring pushed;
  private boolean pushing;
  private boolean pulling;
  private long nextPullNanos;

  RingReplicator(Context context, LocalNode node) {
    this.context = context;
    this.node = node;
    this.nextSaveNanos = node.ticker().nanos();
    this.nextPullNanos = node.ticker().nanos();
  }

  /** Takes a ring of this node's cluster if it is newer than the known one. */
  void take(Ring ring) {
    String own = node.clusterId();
    if (ring.clusterId().equals(own) && ring.featureLevel() < FeatureLevel.OLDEST) {
      tooOld = FeatureLevel.tooOld("the running cluster", ring.featureLevel());
    } else if (ring.clusterId().equals(own)) {
      node.routes().setRing(ring);
    } else if (!own.isEmpty()) {
      warnOf(ring.clusterId());
    }
  }

  /** Returns the refusal of a ring that a node has sent without lifting it; null if none has. */
  BoroughException tooOld() {
    return tooOld;
  }

  private void warnOf(String clusterId) {
    if (refused.size() < MAX_REFUSED && refused.add(clusterId)) {
      LOG.warn("A ring of cluster {} is refused: its name is {}, too, but this node belongs to cluster {}", clusterId,
          node.options().getClusterName(), node.clusterId());
    }
  }

  /** Begins no further write. */
  void close() {
    closed = true;
  }

  /** Begins to save the known ring, unless it is saved or a save is under way. */
  void save() {
    Ring ring = node.ring();
    boolean saved = ring == null || ring == node.folder().ring() && !node.record().founding();
    if (saved || saving || closed || node.ticker().nanos() - nextSaveNanos < 0) {
      return;
    }
    saving = true;
    context.executeBlocking(() -> save(ring)).onComplete(done -> {
      saving = false;
      if (done.succeeded()) {
        save(); // a newer ring may be known by now
      } else {
        nextSaveNanos = node.ticker().nanos() + SAVE_AGAIN_NANOS;
        LOG.warn("{} was not saved and will be saved again: {}", ring, done.cause().toString());
      }
    });
  }

  /** The founding ends when the first ring is on the disk: from then on the system group opens from its own folder. */
  private Void save(Ring ring) {
    DataFolder folder = node.folder();
    folder.save(ring);
    NodeRecord next = folder.node().memberOf(ring.clusterId(), ring.shard(ShardId.SYSTEM).groupId());
    if (!next.equals(folder.node())) {
      folder.save(next);
    }
    return null;
  }

  /** Pushes the known ring to every node of the cluster, unless it was pushed before. */
  void push() {
    Ring ring = node.ring();
    if (pushing || ring == null || ring == pushed) {
      return;
    }
    pushing = true;
    pushed = ring;
    node.liveNodes().all().stream()
        .filter(peer -> peer.clusterId().equals(ring.clusterId()))
        .filter(peer -> !peer.busId().equals(node.busId()))
        .forEach(peer -> node.messenger().send(peer.busId(), new RingChanged(ring)));
    context.owner().setTimer(PUSH_MS, timer -> {
      pushing = false;
      if (node.coordinates()) {
        push();
      }
    });
  }

  /** Pulls a newer ring from the coordinator or any other node, once every two seconds, because a push can be lost. */
  void pull() {
    if (pulling || node.ticker().nanos() - nextPullNanos < 0 || node.coordinates()) {
      return;
    }
    BusId source = node.ringSource(node.clusterId());
    if (source != null) {
      pull(source);
    }
  }

  /** Pulls the ring from a node that has a newer one. */
  void pull(BusId busId) {
    if (pulling) {
      return;
    }
    pulling = true;
    nextPullNanos = node.ticker().nanos() + PULL_NANOS;
    Ring known = node.ring();
    GetNewerRing request = new GetNewerRing(known == null ? 0 : known.epoch());
    node.messenger().<RingReply>request(busId, request, PULL_TIMEOUT_MS).onComplete(reply -> {
      pulling = false;
      if (reply.failed()) {
        BoroughException failure = Failures.of(reply.cause());
        LOG.debug("{} did not send its ring: {}", busId, failure.toString());
      } else if (reply.result().ring() != null) {
        take(reply.result().ring());
      }
    });
  }
}
