package io.borough.impl.membership;

import io.borough.error.BoroughException;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.ContextListeners;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Ticks;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.MembershipMessages.PatternVersion;
import io.borough.impl.message.Service;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.transport.ClusterIdentity;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.frame.Announcements;
import io.borough.impl.transport.frame.PeerIdentity;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The live nodes on the bus, with the last {@link NodeAnnouncement} of each.
 *
 * <p>Each node publishes its announcement when its facts change, when a new process can be reached, and
 * periodically. It publishes more often while an instance has not sent one. It sends its announcement to a node
 * that asks. A node is removed when it stops, when its process leaves, when it is silent for too long, or when it
 * restarts.
 *
 * <p>Thread: any may read; changes are made on the messenger's event loop.
 */
public final class Membership implements LiveNodes {
  private static final int NAMED_PATTERNS = 20; // in a message
  private static final Backoff BACKOFF = new Backoff(250, 30_000);
  private static final long CHECK_MS = 2_000; // of the nodes that may have stopped unnoticed

  private final Vertx vertx;
  private final FrameMessenger messenger;
  private final Context context;
  private final Announcements announcements;
  private final ForeignNodes foreign;
  private final ForeignNodes tooOld;
  private final NodeIdRivals rivals;
  private final ContextListeners<Void> changes;
  private volatile AnnouncedNodes known = AnnouncedNodes.EMPTY;
  private long changesOfSelf; // guarded by this
  private List<String> turns = List.of(); // guarded by this
  private List<String> handlers = List.of(); // guarded by this
  private List<PatternVersion> versions = List.of(); // guarded by this
  private boolean limitsCertificates; // guarded by this
  private volatile NodeAnnouncement self; // changed under this lock
  private volatile NodeAnnouncement twin; // of this node's node id

  private long checkTimer = -1; // no timer: the ids of Vert.x begin at 0
  private int repeats; // of the present announcement
  private long timer = -1; // no timer: the ids of Vert.x begin at 0
  private boolean introduced;
  private boolean closed;

  private Membership(Vertx vertx, FrameMessenger messenger) {
    this.vertx = vertx;
    this.messenger = messenger;
    this.context = messenger.context();
    this.announcements = messenger.carrier().announcements();
    this.foreign = new ForeignNodes(context, announcements, messenger.ticker());
    this.tooOld = new ForeignNodes(context, announcements, messenger.ticker());
    this.rivals = new NodeIdRivals(vertx, this::replace);
    this.changes = new ContextListeners<>(vertx);
  }

  /** Opens the membership. It receives announcements at once and sends none before {@link #setSelf}. */
  public static Future<Membership> open(Vertx vertx, FrameMessenger messenger) {
    Membership membership = new Membership(vertx, messenger);
    Promise<Void> opened = CallerContext.promise(vertx);
    membership.context.runOnContext(start -> membership.start().onComplete(opened));
    return opened.future().map(membership);
  }

  private Future<Void> start() {
    LostNodes lost = new LostNodes(vertx, announcements, this::isMissed, this::askUnknown);
    messenger.onPeerLost(peer -> {
      lost.add(known.byBusId(peer));
      remove(peer::equals);
    });
    messenger.onNodeLeft(node -> {
      Predicate<BusId> there = busId -> busId.instance().equals(node);
      remove(there);
      changed(foreign.remove(there));
      changed(tooOld.remove(there));
    });
    messenger.onNodeJoined(node -> publishOften());
    messenger.onPeerConnected(this::askUnknown);
    messenger.memberCheck(this::isOurs);
    messenger.releaseCheck(this::refusalOf);
    checkTimer = Ticks.every(vertx, messenger.ticker(), CHECK_MS, tick -> {
      foreign.check().onSuccess(this::changed);
      tooOld.check().onSuccess(this::changed);
      pingUnmet();
    });
    return messenger.handle(new MessageDispatcher(Service.MEMBERSHIP)
        .on(NodeAnnouncement.class, this::received))
        .compose(served -> announcements.open(this::readPublished))
        .onFailure(failed -> close());
  }

  @Override
  public synchronized void setSelf(NodeAnnouncement announcement) {
    if (!announcement.busId().equals(messenger.busId())) {
      throw new IllegalArgumentException(announcement.busId() + " is not this node's bus id " + messenger.busId());
    }
    NodeAnnouncement own = announcement.withAnswer(false).withSerial(++changesOfSelf)
        .withTurns(turns).withHandlers(handlers).withVersions(versions).withLimitsCertificates(limitsCertificates);
    self = own;
    messenger.belongTo(own.clusterId());
    context.runOnContext(now -> {
      List.copyOf(known.all()).stream().filter(this::isForeign).forEach(this::acceptForeign);
      change(known.with(own));
      publishOften();
    });
  }

  /** Sets the patterns for which this node has turns and request handlers, and its versions, and publishes them. */
  public synchronized void setPatterns(List<String> ofTurns, List<String> ofHandlers,
      List<PatternVersion> ofActors) {
    versions = List.copyOf(ofActors);
    turns = List.copyOf(ofTurns);
    handlers = List.copyOf(ofHandlers);
    if (self != null) {
      setSelf(self);
    }
  }

  /** Sets whether this node's tokens file keeps a certificate from the ports, and publishes a change. */
  public synchronized void setLimitsCertificates(boolean limits) {
    boolean changed = limits != limitsCertificates;
    limitsCertificates = limits;
    if (changed && self != null) {
      setSelf(self);
    }
  }

  /** Returns whether a live node has said that turns answer the requests to a partition there. */
  public boolean hasTurns(BusId busId, String partition) {
    NodeAnnouncement node = known.byBusId(busId);
    return node != null && node.hasTurns(partition);
  }

  /** Returns the longest pattern of a partition if a live node has turns for that pattern, or null. */
  public String turnsOf(String partition) {
    return known.turnsOf(partition);
  }

  /** Returns the longest pattern of a partition for which a live node has turns or handlers, or null. */
  public String patternOf(String partition) {
    return known.patternOf(partition);
  }

  /** Returns the patterns for which a live node has turns or handlers. */
  public List<String> patterns() {
    return known.patterns();
  }

  /** Describes the patterns for which a live node has turns or handlers, for a caller whose partition matches none. */
  public String describePatterns() {
    List<String> patterns = known.patterns();
    return patterns.isEmpty() ? "the cluster has no patterns"
        : "the cluster's patterns are " + patterns.subList(0, Math.min(NAMED_PATTERNS, patterns.size()))
            + (patterns.size() > NAMED_PATTERNS ? " and " + (patterns.size() - NAMED_PATTERNS) + " more" : "");
  }

  /** Returns this node's announcement, or null before {@link #setSelf}. */
  public NodeAnnouncement self() {
    return self;
  }

  /** Returns the announcement of the node with a bus id, or null. */
  public NodeAnnouncement byBusId(BusId busId) {
    return known.byBusId(busId);
  }

  @Override
  public NodeAnnouncement byNodeId(NodeId nodeId) {
    return known.byNodeId(nodeId);
  }

  @Override
  public Collection<NodeAnnouncement> all() {
    return known.all();
  }

  /** Returns the id of the cluster that this node belongs to, or an empty string. */
  public String clusterId() {
    return messenger.clusterId();
  }

  /** Returns whether a node belongs to the cluster that this node belongs to. */
  public boolean isOurs(NodeAnnouncement announcement) {
    return !announcement.clusterId().isEmpty() && announcement.clusterId().equals(messenger.clusterId());
  }

  @Override
  public List<NodeAnnouncement> foreign() {
    return foreign.all().stream().filter(NodeAnnouncement::data).toList();
  }

  @Override
  public List<NodeAnnouncement> tooOld() {
    return tooOld.all().stream().filter(NodeAnnouncement::data).toList();
  }

  @Override
  public Future<List<String>> absent() {
    Promise<List<String>> checked = Promise.promise();
    context.runOnContext(now -> announcements.missing(
        instance -> (int) announced().filter(instance::equals).count()).onComplete(checked));
    return checked.future();
  }

  /** Returns the instance of each node that has sent an announcement. */
  private Stream<String> announced() {
    return Stream.of(known.all(), foreign.all(), tooOld.all()).flatMap(Collection::stream)
        .map(announcement -> announcement.busId().instance());
  }

  @Override
  public void onChange(Handler<Void> handler) {
    changes.add(handler);
  }

  /** Stops sending and receiving announcements. */
  public Future<Void> close() {
    Promise<Void> done = Contexts.promise(vertx.getOrCreateContext());
    context.runOnContext(stop -> {
      closed = true;
      vertx.cancelTimer(timer);
      vertx.cancelTimer(checkTimer);
      announcements.close().onComplete(done);
    });
    return done.future();
  }

  private void received(Inbound<NodeAnnouncement> inbound) {
    accept(inbound.message());
  }

  private void accept(NodeAnnouncement received) {
    NodeAnnouncement announcement = received.bounded();
    if (closed || announcement == null || announcement.busId().equals(messenger.busId())) {
      return;
    }
    if (!messenger.nodes().contains(announcement.busId().instance())) {
      return; // the node has left, or the cluster manager will report it as new
    }
    if (isForeign(announcement)) {
      if (isOurs(announcement.busId())) { // a node keeps its cluster, so another process has used its bus id
        messenger.refusals()
            .foreign(announcement.busId().text(), ClusterIdentity.keyOf(announcement.clusterId()),
                messenger.cluster().key());
      } else {
        acceptForeign(announcement);
      }
      return;
    }
    if (announcement.node().featureLevel() < FeatureLevel.OLDEST) {
      acceptTooOld(announcement);
      return;
    }
    if (announcement.data()) {
      messenger.addDataNode(announcement.busId());
    }
    if (isOurs(announcement)) {
      messenger.unblock(announcement.busId());
      changed(foreign.remove(announcement.busId()::equals));
    }
    NodeAnnouncement own = self;
    if (announcement.data() && own != null && own.data() && own.node().nodeId().equals(announcement.node().nodeId())) {
      acceptTwin(announcement);
      return;
    }
    NodeAnnouncement earlier = known.byNodeId(announcement.node().nodeId());
    rivals.heard(announcement.busId());
    if (!announcement.data() || earlier == null || earlier.busId().equals(announcement.busId())) {
      change(known.with(announcement.withAnswer(false)));
    } else {
      rivals.add(earlier.busId(), announcement.withAnswer(false));
      if (!NodeIdRivals.mayBothRun(earlier, announcement)) {
        replace(earlier.busId());
      } else if (own != null) { // otherwise this node's first announcement asks
        messenger.send(earlier.busId(), own.withAnswer(true));
      }
    }
    if (announcement.answer() && own != null) {
      messenger.send(announcement.busId(), own);
    }
  }

  /**
   * Pings the nodes that are known by their announcements alone. A node that stops sends its BYE only to those that it
   * has a connection to, and an announcement that arrives after the BYE makes the node known again. On the event bus
   * the node's process may stay listed, so that nothing else would remove the node.
   */
  private void pingUnmet() {
    if (messenger.carrier().sharesConnections()) { // otherwise a node's connections end with the node
      known.all().stream().map(NodeAnnouncement::busId).filter(busId -> !busId.equals(messenger.busId()))
          .forEach(messenger::pingUnlessMet);
    }
  }

  private boolean isMissed(NodeAnnouncement lost) {
    return !closed && known.byNodeId(lost.node().nodeId()) == null
        && messenger.nodes().contains(lost.busId().instance());
  }

  private void replace(BusId formerLife) {
    messenger.disconnect(formerLife, "its node has started again");
    remove(formerLife::equals);
  }

  /** Removes processes that have ended. Their successors take their places in the same change. */
  private void remove(Predicate<BusId> ended) {
    AnnouncedNodes next = known.without(ended);
    for (NodeAnnouncement successor : rivals.remove(ended)) {
      next = isForeign(successor) ? next : next.with(successor);
    }
    change(next);
  }

  /** Records a node that has this node's node id, and announces this one again: the twin must learn of the conflict. */
  private void acceptTwin(NodeAnnouncement announcement) {
    NodeAnnouncement before = twin;
    twin = announcement;
    changed(true);
    if (before == null || !before.busId().equals(announcement.busId())) {
      publish();
    }
  }

  @Override
  public NodeAnnouncement twin() {
    return twin;
  }

  private boolean isOurs(BusId busId) {
    NodeAnnouncement announcement = known.byBusId(busId);
    return announcement != null && isOurs(announcement);
  }

  private boolean isForeign(NodeAnnouncement announcement) {
    return messenger.cluster().isForeign(announcement.clusterId());
  }

  /** Records a foreign node and exchanges no frames with it; that node finds this one by published announcements. */
  private void acceptForeign(NodeAnnouncement announcement) {
    messenger.block(announcement.busId());
    boolean isToBeAnswered = foreign.add(announcement.withAnswer(false));
    remove(announcement.busId()::equals);
    changed(true);
    if (isToBeAnswered) {
      publish();
    }
  }

  /** Records a node or client of an old release. It learns of this node, so that it calls, and is told the refusal. */
  private void acceptTooOld(NodeAnnouncement announcement) {
    if (known.byBusId(announcement.busId()) != null) {
      return; // a process keeps its release, so another one has used its bus id
    }
    if (tooOld.byBusId(announcement.busId()) == null) {
      messenger.refusals().tooOld(describe(announcement), announcement.node().featureLevel());
    }
    boolean isToBeAnswered = tooOld.add(announcement.withAnswer(false));
    changed(true);
    if (isToBeAnswered) {
      publish();
    }
  }

  /** Returns why a peer's messages are refused, or null. */
  private BoroughException refusalOf(BusId peer) {
    NodeAnnouncement old = tooOld.byBusId(peer);
    return old == null || known.byBusId(peer) != null ? null
        : FeatureLevel.tooNew(describe(old), old.node().featureLevel(), FeatureLevel.OLDEST);
  }

  private static String describe(NodeAnnouncement peer) {
    return peer.data() ? "node " + peer.node().nodeId() + " at " + peer.node().address()
        : peer.node().nodeId() + " on " + peer.node().host();
  }

  /** Asks an unknown node for its announcement, because that node may not know of its removal. */
  private void askUnknown(BusId peer) {
    NodeAnnouncement own = self;
    if (own != null && known.byBusId(peer) == null) {
      messenger.send(peer, own.withAnswer(true));
    }
  }

  private void change(AnnouncedNodes next) {
    boolean isNew = next != known;
    known = next;
    changed(isNew);
  }

  private void changed(boolean isNew) {
    if (isNew) {
      changes.fire(null);
    }
  }

  private void publishOften() {
    repeats = 0;
    publish();
  }

  /** Publishes this node's announcement now and sets the timer for the next time. */
  private void publish() {
    NodeAnnouncement own = self;
    if (closed || own == null) {
      return;
    }
    boolean unannounced = announced().distinct().count() < messenger.nodes().size();
    announcements.publish(own.withAnswer(unannounced || !introduced).toPublishedBytes());
    introduced = true;
    vertx.cancelTimer(timer);
    boolean isNews = repeats < 2; // repeated twice: the bus may not know a new subscriber yet
    timer = vertx.setTimer(unannounced || isNews ? BACKOFF.delayMs(repeats) : BACKOFF.maxMs(), again -> publish());
    repeats++;
  }

  /**
   * Accepts an announcement that a node has published as bytes, unless it is unreadable, of another version, or sent in
   * another node's name. Thread: the messenger's event loop.
   */
  private void readPublished(byte[] bytes, PeerIdentity sender) {
    NodeAnnouncement announcement;
    int version;
    try { // any process that reaches this node may publish any bytes
      WireReader wire = new WireReader(bytes);
      version = NodeAnnouncement.readVersion(wire);
      announcement = NodeAnnouncement.readFrom(wire);
      if (sender != null && !sender.mayAnnounce(announcement.busId(), announcement.data())) {
        throw new WireFormatException("node " + sender.busId() + " sent it in the name of another node");
      }
    } catch (RuntimeException e) {
      messenger.refusals().unreadable("hello", e);
      return;
    }
    if (version == NodeAnnouncement.VERSION) {
      accept(announcement);
    } else {
      messenger.refusals().otherVersion("hello",
          announcement.node().nodeId() + " at " + announcement.node().address(), version, NodeAnnouncement.VERSION);
    }
  }
}
