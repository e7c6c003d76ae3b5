package io.borough.impl.node;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.RingMessages.GetNewerRing;
import io.borough.impl.message.RingMessages.RingChanged;
import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.message.Service;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.HostAndPort;
import io.borough.impl.topology.Ring;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Finds a client's cluster, which stays the same until the client stops, and keeps its copy of the ring: receives new
 * rings, and asks for one periodically in case a message was lost.
 *
 * <p>Thread: one event loop.
 */
final class RingFollower extends VerticleBase {
  private static final long ASK_MS = 3_000;
  private static final long FIRST_ASK_MS = 100;
  private static final long ROLL_CALL_MS = 2_000; // the cluster manager may wait for a hanging member
  private static final long LOOK_UP_NANOS = 1_000_000_000L; // between two look-ups of the names in base

  private static final EscapingLog LOG = new EscapingLog(RingFollower.class);

  private final Messenger messenger;
  private final Membership membership;
  private final RoutingTable routes;
  private final NodeAnnouncement self;
  private final Promise<Void> ready = Promise.promise();
  private final LogLimiter otherClusters = LogLimiter.inTotal(64);
  private final Function<List<String>, Set<String>> lookUp;
  private Future<Set<String>> base; // of the last look-up; set by start
  private Set<String> named; // by base, as far as is known
  private long lookedUpNanos;
  private volatile List<String> absent = List.of();
  private boolean stopped;

  /**
   * Makes a follower that resolves names with the resolver of this machine.
   *
   * @param self the announcement of the client while it has no cluster
   */
  RingFollower(Messenger messenger, Membership membership, RoutingTable routes, NodeAnnouncement self) {
    this(messenger, membership, routes, self, RingFollower::resolved);
  }

  /**
   * Makes a follower with its own resolver of names.
   *
   * @param lookUp returns the addresses in base and the addresses that its names resolve to; may block
   */
  RingFollower(Messenger messenger, Membership membership, RoutingTable routes, NodeAnnouncement self,
      Function<List<String>, Set<String>> lookUp) {
    this.messenger = messenger;
    this.membership = membership;
    this.routes = routes;
    this.self = self;
    this.lookUp = lookUp;
    this.named = Set.copyOf(self.base());
  }

  /** Completes with the first ring; fails when there are several clusters, or the cluster's release is too old. */
  Future<Void> ready() {
    return ready.future();
  }

  @Override
  public Future<?> start() {
    membership.setSelf(self);
    lookUp();
    return messenger
        .handle(new MessageDispatcher(Service.RING).on(RingChanged.class, this::ringChanged))
        .onSuccess(served -> ask(FIRST_ASK_MS));
  }

  @Override
  public Future<?> stop() {
    stopped = true; // a reply that arrives after this does not lead to another request
    return Future.succeededFuture();
  }

  private void ringChanged(Inbound<RingChanged> inbound) {
    take(inbound.message().ring());
  }

  private void ask(long waitMs) {
    vertx.setTimer(waitMs, timer -> {
      if (membership.clusterId().isEmpty()) {
        choose();
      } else {
        askRing();
      }
    });
  }

  /**
   * Resolves the names in base again: a name may become resolvable, or change its addresses, while the client waits.
   */
  private void lookUp() {
    if (base == null || base.isComplete() && messenger.ticker().nanos() - lookedUpNanos >= LOOK_UP_NANOS) {
      lookedUpNanos = messenger.ticker().nanos();
      base = vertx.executeBlocking(() -> lookUp.apply(self.base()), false).onSuccess(found -> named = found);
    }
  }

  /** Chooses the cluster before any request is sent, from all nodes on the bus and not from the first to reply. */
  private void choose() {
    lookUp();
    Future<List<String>> search = messenger.ticker().environment().timeout(membership.absent(), ROLL_CALL_MS);
    search.onComplete(looked -> context.runOnContext(now -> {
      if (stopped) {
        return;
      }
      absent = looked.succeeded() ? looked.result() : List.of("the members of the Vert.x cluster");
      try {
        String clusterId = clusterOf(named, membership.all(), absent.isEmpty() && base.isComplete());
        if (clusterId != null) {
          membership.setSelf(new NodeAnnouncement(self.busId(), false, self.node(), clusterId, self.base(), true));
        } else if (absent.isEmpty() && base.isComplete()) {
          for (NodeAnnouncement old : membership.tooOld()) {
            ready.tryFail(FeatureLevel.tooOld("the node at " + old.node().address(), old.node().featureLevel()));
          }
        }
        ask(FIRST_ASK_MS);
      } catch (BoroughException e) {
        ready.tryFail(e);
      }
    }));
  }

  /**
   * Returns the nodes that have not sent an announcement, described in words. While there are any, the clusters on the
   * bus are not known.
   */
  List<String> absent() {
    return absent;
  }

  /** Returns the addresses in base and the addresses that its names resolve to. Blocks. */
  private static Set<String> resolved(List<String> base) {
    Set<String> addresses = addressesOf(base);
    base.forEach(each -> addresses.add(HostAndPort.parse(each).toString()));
    return addresses;
  }

  /** Returns host:port with every IP address that the hosts in {@code base} have now. Blocks. */
  static Set<String> addressesOf(List<String> base) {
    Set<String> addresses = new HashSet<>();
    for (String text : base) {
      HostAndPort each = HostAndPort.parse(text);
      try {
        for (InetAddress address : InetAddress.getAllByName(each.host())) {
          addresses.add(new HostAndPort(address, each.port()).toString());
        }
      } catch (UnknownHostException e) {
        continue; // it may have an address later
      }
    }
    return addresses;
  }

  private void askRing() {
    membership.foreign().stream().filter(peer -> otherClusters.allowsDistinct(peer.clusterId()))
        .forEach(peer -> LOG.warn("Another cluster of this name is on this bus: " + peer.clusterId() + " at "
            + peer.node().address() + "; this client belongs to " + membership.clusterId() + " and ignores it"));
    List<NodeAnnouncement> dataNodes = membership.all().stream()
        .filter(peer -> peer.data() && membership.isOurs(peer))
        .toList();
    Ring known = routes.ring();
    if (dataNodes.isEmpty()) {
      ask(known == null ? FIRST_ASK_MS : ASK_MS);
      return;
    }
    RandomGenerator random = messenger.ticker().environment().random();
    NodeAnnouncement one = dataNodes.get(random.nextInt(dataNodes.size())); // to spread the load
    messenger.<RingReply>request(one.busId(), new GetNewerRing(known == null ? 0 : known.epoch()), ASK_MS)
        .onComplete(answer -> {
          if (stopped) {
            return;
          }
          if (answer.succeeded() && answer.result().ring() != null) {
            take(answer.result().ring());
          }
          ask(routes.ring() == null ? FIRST_ASK_MS : ASK_MS);
        });
  }

  private void take(Ring ring) {
    if (!ring.clusterId().equals(membership.clusterId())) {
      return;
    }
    if (ring.featureLevel() < FeatureLevel.OLDEST) {
      ready.tryFail(FeatureLevel.tooOld("the running cluster", ring.featureLevel()));
    } else {
      routes.setRing(ring);
      ready.tryComplete();
    }
  }

  /**
   * Returns the cluster of the nodes that {@code base} names, or, when none of these is known, the only cluster on the
   * bus.
   *
   * @param base addresses, as given and as resolved
   * @param announced the announcements of the live nodes
   * @param all whether every node on the bus has announced itself
   * @return a cluster's id; null while it cannot be decided yet
   * @throws io.borough.error.BoroughException with {@code WRONG_CLUSTER} when there are several to choose from
   */
  static String clusterOf(Set<String> base, Collection<NodeAnnouncement> announced, boolean all) {
    List<NodeAnnouncement> members = announced.stream().filter(node -> node.data() && !node.clusterId().isEmpty())
        .toList();
    List<NodeAnnouncement> named = members.stream()
        .filter(node -> base.contains(node.node().address()) || base.contains(node.address().toString())).toList();
    List<NodeAnnouncement> candidates = named.isEmpty() && all ? members : named;
    if (candidates.isEmpty()) {
      return null;
    }
    NodeAnnouncement first = candidates.get(0);
    List<NodeAnnouncement> others = new ArrayList<>(candidates);
    others.removeIf(node -> node.clusterId().equals(first.clusterId()));
    if (!others.isEmpty()) {
      throw ErrorCode.WRONG_CLUSTER.failure("base: two clusters of one name were found, and a client joins only one: "
          + first.clusterId() + " at " + first.node().address() + " and " + others.get(0).clusterId() + " at "
          + others.get(0).node().address());
    }
    return first.clusterId();
  }
}
