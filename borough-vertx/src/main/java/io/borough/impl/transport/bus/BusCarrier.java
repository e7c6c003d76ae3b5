package io.borough.impl.transport.bus;

import io.borough.impl.log.EscapingLog;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.frame.Announcements;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.transport.frame.Frame;
import io.borough.impl.transport.frame.FrameReader;
import io.borough.impl.transport.frame.PeerIdentity;
import io.borough.impl.wire.WireReader;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Carries frames over the event bus of Vert.x: each node has one clustered address for them. Processes are those that
 * the cluster manager lists. On a Vert.x that is not clustered, only nodes on that Vert.x reach each other.
 */
public final class BusCarrier implements Carrier {
  /**
   * The header in which a node's own Vert.x says whose certificate has been shown on the connection that a message came
   * on, if it was a client's: a URI. Messages of nodes have no such header.
   */
  public static final String CLIENT_HEADER = "borough-client";

  private static final EscapingLog LOG = new EscapingLog(BusCarrier.class);
  private static final long CODEC_CHECK_MS = 2_000;
  private static final WireReader NOTHING = new WireReader(new byte[0]); // read where unreadable frames are counted

  private final Vertx vertx;
  private final OwnMessages bus;
  private final String prefix;
  private final ClusterManagerMembers membership;
  private final BusSenders speakers;
  private Receiver receiver; // this and all below are set by open
  private Context context;
  private BusId own;
  private MessageConsumer<Object> consumer;
  private Runnable endRepair;
  private long timer = -1; // no timer: the ids of Vert.x begin at 0

  /** Makes a carrier between nodes with the same cluster name. */
  public BusCarrier(Vertx vertx, String clusterName) {
    this.vertx = vertx;
    this.bus = OwnMessages.of(vertx);
    this.prefix = "borough." + clusterName + ".";
    this.membership = new ClusterManagerMembers(vertx);
    this.speakers = new BusSenders(membership::nodes);
  }

  @Override
  public String instance() {
    return membership.ownNodeId();
  }

  @Override
  public Set<String> instances() {
    return membership.nodes();
  }

  /** Returns the event-bus address of the node with a bus id. */
  public String addressOf(BusId peer) {
    return prefix + "n." + peer;
  }

  @Override
  public Future<Void> open(Context messengerContext, BusId busId, Receiver frames) {
    context = messengerContext;
    own = busId;
    receiver = frames;
    speakers.isNode(own);
    OwnMessages.registerCodec(vertx.eventBus());
    endRepair = SharedConsumers.of(vertx).keepHealed(addressOf(own));
    timer = vertx.setPeriodic(CODEC_CHECK_MS, tick -> OwnMessages.restoreCodec(vertx.eventBus()));
    consumer = bus.consume(addressOf(own), this::received);
    membership.begins(own, addressOf(own));
    return consumer.completion().onFailure(failed -> endChecks());
  }

  private void endChecks() {
    vertx.cancelTimer(timer);
    endRepair.run();
  }

  private void received(Message<Object> message) {
    Frame frame = message.body() instanceof Frame body ? body : null;
    String client = clientOf(message);
    PeerIdentity sender = null;
    if (client != null && frame != null) {
      sender = identify(client, () -> new BusId(new FrameReader(frame.reader()).sender()));
      if (sender == null) {
        return;
      }
    }
    receiver.receive(frame == null ? NOTHING : frame.reader(), 0, sender);
  }

  /** Returns the URI of the client that has sent a message; null for a node, and without certificates. */
  private static String clientOf(Message<?> message) {
    List<String> clients = message.headers().getAll(CLIENT_HEADER);
    return clients.isEmpty() ? null : clients.get(0); // the client itself may have sent others
  }

  /** Returns the identity of a client that uses a bus id; null when it is refused. */
  private PeerIdentity identify(String client, Supplier<BusId> named) {
    String why;
    try {
      BusId busId = named.get();
      if (speakers.mayBe(busId, client)) {
        return new PeerIdentity(busId, false, client);
      }
      why = "it sends messages in the name of " + busId + ", which is somebody else";
    } catch (RuntimeException e) { // whoever is on the bus may send anything
      why = "what it sends cannot be read: " + e.getMessage();
    }
    receiver.forbidden(client, why);
    return null;
  }

  @Override
  public List<Output> outputs(BusId peer) {
    String address = addressOf(peer);
    return List.of(frame -> bus.send(address, frame));
  }

  @Override
  public String trouble() {
    return bus.trouble();
  }

  @Override
  public boolean disconnect(BusId peer) {
    return false; // the event bus shares its connections among all that it carries
  }

  @Override
  public boolean sharesConnections() {
    return true;
  }

  @Override
  public Future<Void> close() {
    endChecks();
    return bus.unregister(consumer).onComplete(ended -> membership.ends(own, addressOf(own)));
  }

  @Override
  public Announcements announcements() {
    return new Published();
  }

  /** Announcements that are published on the event bus, at an address of their version. */
  private final class Published implements Announcements {
    private final String formerAddress = prefix + "hello";
    // a separate address for each version, because an older node cannot read these announcements
    private final String address = formerAddress + "." + NodeAnnouncement.VERSION;
    private final List<MessageConsumer<Object>> consumers = new ArrayList<>();
    private final UnannouncedNodes unannounced = new UnannouncedNodes(context, membership, address, formerAddress);
    private Runnable endOwnRepair = () -> { };

    @Override
    public Future<Void> open(Listener listener) {
      for (String each : List.of(address, formerAddress + ".3", formerAddress)) { // version 4; 3; 1 and 2
        consumers.add(bus.consume(each, message -> received(message, listener)));
      }
      membership.begins(own, address);
      endOwnRepair = SharedConsumers.of(vertx).keepHealed(address);
      return Future.all(consumers.stream().map(MessageConsumer::completion).toList()).mapEmpty();
    }

    private void received(Message<Object> message, Listener listener) {
      byte[] bytes = message.body() instanceof byte[] body ? body : new byte[0];
      String client = clientOf(message);
      if (client != null) {
        PeerIdentity sender = identify(client, () -> announcedIn(bytes));
        if (sender != null) {
          listener.published(bytes, sender);
        }
        return;
      }
      try {
        BusId node = announcedIn(bytes);
        if (speakers.isNode(node)) {
          receiver.replaced(node);
          context.runOnContext(forgotten -> listener.published(bytes, null)); // after what the client had announced
          return;
        }
      } catch (RuntimeException e) {
        LOG.debug("An announcement of another version, which the listener counts", e);
      }
      listener.published(bytes, null);
    }

    private static BusId announcedIn(byte[] bytes) {
      WireReader wire = new WireReader(bytes);
      NodeAnnouncement.readVersion(wire);
      return NodeAnnouncement.readFrom(wire).busId();
    }

    @Override
    public void publish(byte[] announcement) {
      bus.publish(address, announcement);
    }

    @Override
    public Future<List<String>> missing(Function<String, Integer> announced) {
      return unannounced.absent(announced);
    }

    @Override
    public Future<Boolean> isThere(BusId peer) {
      return membership.consumers(context, addressOf(peer)).map(found -> !found.isEmpty());
    }

    @Override
    public Future<Void> close() {
      endOwnRepair.run();
      membership.ends(own, address);
      return Future.join(consumers.stream().map(bus::unregister).toList()).mapEmpty();
    }
  }
}
