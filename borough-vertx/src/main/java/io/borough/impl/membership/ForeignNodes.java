package io.borough.impl.membership;

import io.borough.impl.async.Contexts;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.frame.Announcements;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Nodes on the bus that this node does not work with: those of other clusters of the same name, or those of releases
 * that are too old. This node only records their presence, so only the carrier shows that they have left.
 *
 * <p>Thread: any may read; the messenger's thread writes.
 */
final class ForeignNodes {
  private static final long CLIENT_ANSWER_NANOS = 1_000_000_000;

  private final Context context;
  private final Announcements announcements;
  private final Ticker ticker;
  private final Set<BusId> missed = new HashSet<>(); // bus ids that were not there at the last check
  private volatile AnnouncedNodes known = AnnouncedNodes.EMPTY;
  private boolean checking;
  private long answeredNanos; // when a client was last answered

  ForeignNodes(Context context, Announcements announcements, Ticker ticker) {
    this.context = context;
    this.announcements = announcements;
    this.ticker = ticker;
    this.answeredNanos = ticker.nanos() - CLIENT_ANSWER_NANOS;
  }

  Collection<NodeAnnouncement> all() {
    return known.all();
  }

  /** Returns the announcement of the node with a bus id, or null. */
  NodeAnnouncement byBusId(BusId busId) {
    return known.byBusId(busId);
  }

  /**
   * Adds a node; returns whether to publish this node's announcement for it. A new bus id is answered, but those of
   * clients once a second: a client invents ids at will, and what is published waits for all that do not read.
   */
  boolean add(NodeAnnouncement announcement) {
    boolean isNew = known.byBusId(announcement.busId()) == null;
    known = known.with(announcement);
    if (!isNew || announcement.data()) {
      return isNew;
    }
    long now = ticker.nanos();
    if (now - answeredNanos < CLIENT_ANSWER_NANOS) {
      return false;
    }
    answeredNanos = now;
    return true;
  }

  /** Removes the nodes whose bus ids match; returns true when there were any. */
  boolean remove(Predicate<BusId> busId) {
    AnnouncedNodes before = known;
    known = known.without(busId);
    return before != known;
  }

  /**
   * Removes the nodes that are absent in two checks in a row: the cluster manager may lose a node for a moment.
   */
  Future<Boolean> check() {
    if (checking || known.all().isEmpty()) {
      return Contexts.succeeded(context, false);
    }
    checking = true;
    List<BusId> left = new ArrayList<>();
    List<Future<?>> checks = new ArrayList<>();
    for (NodeAnnouncement announcement : known.all()) {
      checks.add(announcements.isThere(announcement.busId()).onSuccess(there -> {
        if (there) {
          missed.remove(announcement.busId());
        } else if (!missed.add(announcement.busId())) {
          left.add(announcement.busId());
        }
      }));
    }
    return Future.join(checks).transform(checked -> {
      checking = false;
      missed.removeAll(left);
      return Future.succeededFuture(remove(left::contains));
    });
  }
}
