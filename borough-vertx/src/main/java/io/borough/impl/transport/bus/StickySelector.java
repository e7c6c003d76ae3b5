package io.borough.impl.transport.bus;

import io.borough.impl.reflect.VertxMember;
import io.vertx.core.Completable;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.impl.clustered.NodeSelector;
import io.vertx.core.spi.cluster.ClusteredNode;
import java.util.function.Predicate;

/**
 * Makes a clustered event bus send all messages for one of Borough's addresses to the same Vert.x: to its own if that
 * has a consumer. Vert.x would take turns among the consumers, which loses the order. Other addresses are left alone.
 *
 * <p>Vert.x 5 has no public way to set a selector. An outbound interceptor cannot choose the receiver, and would change
 * how every other send reports its exceptions. Thread: any.
 */
final class StickySelector implements NodeSelector {
  private final NodeSelector inTurns;
  private final String ownId;
  private final Predicate<String> isSticky;

  private StickySelector(NodeSelector inTurns, String ownId, Predicate<String> isSticky) {
    this.inTurns = inTurns;
    this.ownId = ownId;
    this.isSticky = isSticky;
  }

  /** Wraps the selector of a bus. Returns null when that is not possible. */
  static StickySelector install(EventBus bus, String ownId, Predicate<String> isSticky) {
    if (!(VertxMember.NODE_SELECTOR.read(bus) instanceof NodeSelector inTurns)) {
      return null;
    }
    StickySelector sticky = new StickySelector(inTurns, ownId, isSticky);
    return VertxMember.NODE_SELECTOR.trySet(bus, sticky) ? sticky : null;
  }

  /** Finds the Vert.x that takes a sender's messages, or null for none. Every Vert.x finds the same one. */
  void selectFor(String sender, String address, Completable<String> selected) {
    inTurns.selectForPublish(address, (ids, failure) ->
        selected.complete(ids == null ? null : choose(sender, ids), failure));
  }

  /** Rendezvous hashing spreads the senders, and moves none of them when another consumer than its own leaves. */
  private static String choose(String sender, Iterable<String> ids) {
    String chosen = null;
    long highest = Long.MIN_VALUE;
    for (String id : ids) {
      if (id.equals(sender)) {
        return id;
      }
      long weight = (sender.hashCode() ^ id.hashCode()) * 0x9E3779B97F4A7C15L;
      if (chosen == null || weight > highest || weight == highest && id.compareTo(chosen) > 0) {
        chosen = id;
        highest = weight;
      }
    }
    return chosen;
  }

  @Override
  public void selectForSend(String address, Completable<String> selected) {
    if (isSticky.test(address)) {
      selectFor(ownId, address, selected);
    } else {
      inTurns.selectForSend(address, selected);
    }
  }

  @Override
  public void selectForPublish(String address, Completable<Iterable<String>> selected) {
    inTurns.selectForPublish(address, selected);
  }

  @Override
  public void init(ClusteredNode node) {
    inTurns.init(node);
  }

  @Override
  public void eventBusStarted() {
    inTurns.eventBusStarted();
  }
}
