package io.borough.impl.transport.socket;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.Ack;
import io.borough.impl.message.MessageSamples;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.PropertyRequest;
import io.borough.impl.message.StreamMessages.StreamData;
import io.borough.impl.security.NodeCertificates;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.HostAndPort;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.ClusterIdentity;
import io.borough.impl.transport.LossyCarrier;
import io.borough.impl.transport.MessageType;
import io.borough.impl.transport.OneHandler;
import io.borough.impl.transport.SocketNetwork;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.transport.frame.Frame;
import io.borough.impl.transport.frame.FrameFormatTest;
import io.borough.impl.transport.frame.FrameReader;
import io.borough.impl.transport.frame.FrameWriter;
import io.borough.impl.transport.frame.Lane;
import io.borough.impl.transport.frame.PeerIdentity;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.peer.Messengers;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.SecurityOptions;
import io.borough.options.StreamOptions;
import io.borough.testing.Certificates;
import io.borough.testing.UnitTest;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who may connect to a node's port, and what each may say there. */
@UnitTest
class SocketAccessTest {
  private static final PropertyRequest ASK = new PropertyRequest(ShardId.of(1), "what");

  @TempDir
  private static Path folder;
  private static Certificates authority;

  private final SocketNetwork network = new SocketNetwork();
  private final List<FrameMessenger> messengers = new ArrayList<>();
  private final List<NodeCertificates> certificates = new ArrayList<>();
  private final Set<MessageType> read = ConcurrentHashMap.newKeySet();
  private final List<StreamData> streamed = new CopyOnWriteArrayList<>();
  private final List<String> answers = new CopyOnWriteArrayList<>(); // to those who connect without a messenger
  private final AtomicInteger answeredBytes = new AtomicInteger();
  private Vertx vertx;

  @BeforeAll
  static void foundAuthority() throws IOException {
    authority = new Certificates(folder);
  }

  @BeforeEach
  void start() {
    vertx = network.start();
  }

  @AfterEach
  void stop() {
    messengers.forEach(messenger -> await(messenger.close()));
    certificates.forEach(NodeCertificates::close);
    network.close();
  }

  /**
   * Opens a messenger that notes what it reads.
   *
   * @param cluster the name that the certificate is checked against, if there is one
   * @param isNode whether it says that it is a node
   */
  private FrameMessenger open(SecurityOptions security, String cluster, boolean isNode) {
    NodeCertificates own = NodeCertificates.open(
        new BoroughOptions().setClusterName(cluster).setRole(Role.CLIENT).setSecurity(security));
    if (own != null) {
      certificates.add(own);
    }
    FrameMessenger messenger = await(Messengers.open(vertx, network.carrier((VertxInternal) vertx, isNode, own),
        "c1", new StreamOptions()));
    messengers.add(messenger);
    for (Service service : Service.values()) {
      await(messenger.handle(OneHandler.of(service, inbound -> {
        read.add(inbound.type());
        if (inbound.message() instanceof StreamData data) {
          streamed.add(data);
        }
        inbound.reply(new Ack());
      })));
    }
    return messenger;
  }

  private static boolean haveMet(FrameMessenger one, FrameMessenger other) {
    return one.nodes().contains(other.busId().instance()) && other.nodes().contains(one.busId().instance());
  }

  /** Whoever is let in reads and writes everything. */
  @Test
  void strangersOtherClustersAndClientsThatCallThemselvesNodesAreKeptOut() throws IOException {
    FrameMessenger node = open(authority.issue("a", "borough://test/node/a"), "test", true);
    FrameMessenger friend = open(authority.issue("b", "borough://test/node/b"), "test", true);
    await().until(() -> haveMet(node, friend));
    List<FrameMessenger> others = List.of(
        open(Certificates.selfSigned(folder, "stranger"), "test", true),
        open(authority.issue("c", "borough://other/node/c"), "other", true),
        open(authority.issue("d", "borough://test/client/d"), "test", true));
    for (FrameMessenger other : others) {
      await().until(() -> node.refusals().count() > 0 && other.refusals().count() > 0);
    }
    FrameMessenger client = open(authority.issue("e", "borough://test/client/e"), "test", false);
    await().until(() -> haveMet(node, client)); // by now the others have tried, too
    assertThat(node.nodes()).containsExactlyInAnyOrder(
        node.busId().instance(), friend.busId().instance(), client.busId().instance());
    assertThat(await(client.<Ack>request(node.busId(), ASK, 20_000))).isEqualTo(new Ack());
  }

  /** TLS cuts and joins the buffers that it is given, and a frame shares large ones with their owners. */
  @Test
  void largeAndSmallFieldsCrossTlsIntact() throws IOException {
    FrameMessenger node = open(authority.issue("reader", "borough://test/node/reader"), "test", true);
    FrameMessenger client = open(authority.issue("writer", "borough://test/client/writer"), "test", false);
    await().until(() -> haveMet(node, client));
    Random random = new Random(1);
    List<StreamData> sent = new ArrayList<>();

    for (int seq = 0; seq < 60; seq++) {
      byte[] bytes = new byte[List.of(65_536, 10, 9_000).get(seq % 3)];
      random.nextBytes(bytes);
      sent.add(new StreamData(1, seq, Buffer.buffer(bytes)));
      client.send(node.busId(), sent.get(seq));
    }

    await().until(() -> streamed.equals(sent));
  }

  /** The certificate and the hello are right each time, as the last connection shows. */
  @Test
  void onlyTls13ForThisVersionOfTheProtocolIsLetIn() throws IOException {
    FrameMessenger node = open(authority.issue("q", "borough://test/node/q"), "test", true);
    SecurityOptions client = authority.issue("r", "borough://test/client/r");
    assertThat(isGreeted(node, client, "TLSv1.2", "borough/1")).isFalse();
    assertThat(isGreeted(node, client, "TLSv1.3", "borough/2")).isFalse();
    assertThat(isGreeted(node, client, "TLSv1.3")).isFalse();
    assertThat(isGreeted(node, client, "TLSv1.3", "borough/1")).isTrue();
  }

  /** Says hello over a version of TLS that offers {@code protocols}; returns whether the node says hello, too. */
  private boolean isGreeted(FrameMessenger node, SecurityOptions files, String tls, String... protocols) {
    WireWriter hello = new WireWriter().int8(SocketConnection.HELLO);
    new SocketHello("test", busId("greeter.0000000000000001"), false, 0, "").writeTo(hello);
    NetClient client = vertx.createNetClient(new NetClientOptions().setSsl(true).setTrustAll(true)
        .setHostnameVerificationAlgorithm("").setEnabledSecureTransportProtocols(Set.of(tls))
        .setUseAlpn(protocols.length > 0).setApplicationLayerProtocols(List.of(protocols))
        .setKeyCertOptions(new PemKeyCertOptions().setCertPath(files.getCertPath()).setKeyPath(files.getKeyPath())));
    Promise<Boolean> greeted = Promise.promise();
    client.connect(((SocketCarrier) node.carrier()).port(), "127.0.0.1").compose(socket -> socket
        .handler(packet -> greeted.tryComplete(packet.getByte(Integer.BYTES) == SocketConnection.HELLO))
        .closeHandler(end -> greeted.tryComplete(false))
        .write(Buffer.buffer().appendInt(hello.length()).appendBuffer(hello.toBuffer())))
        .onFailure(cause -> greeted.tryComplete(false));
    return await(greeted.future().eventually(client::close));
  }

  /** A client's certificate is in many hands: with it nobody may change the ring or replicas. */
  @Test
  void aClientMaySayOnlyWhatClientsSay() throws IOException {
    FrameMessenger node = open(authority.issue("m", "borough://test/node/m"), "test", true);
    FrameMessenger client = open(authority.issue("n", "borough://test/client/n"), "test", false);
    List<String> audited = audit(node);
    await().until(() -> haveMet(node, client));
    Set<MessageType> allowed = EnumSet.noneOf(MessageType.class);
    int refused = 0;
    int link = 1_000;
    for (MessageType type : MessageType.values()) {
      if (!type.sender().mayBeClient() || type == MessageType.NODE_ANNOUNCEMENT) { // the sample's is another node's
        refused++;
      } else if (type.service() != null) { // of replies, nobody waits for one that was not asked for
        allowed.add(type);
      }
      FrameWriter frame = new FrameWriter(client.busId(), link++, 0, 0); // as by somebody who minds no rules
      if (type.mayBeOneWay()) {
        frame.oneWay(MessageSamples.of(type));
      } else {
        frame.call(1, 1_000, MessageSamples.of(type));
      }
      write(client, node, frame);
    }
    int expected = refused;
    await().until(() -> audited.size() >= expected && read.size() == allowed.size());
    assertThat(read).isEqualTo(allowed);
    assertThat(audited).hasSize(expected).containsOnly(client.busId().text());
    assertThat(allowed).doesNotContain(MessageType.JOIN_REQUEST, MessageType.RING_CHANGED, MessageType.LEADER_HINT,
        MessageType.DELIVER);
  }

  /** Returns the senders of what a node refuses from now on. */
  private static List<String> audit(FrameMessenger node) {
    List<String> senders = new CopyOnWriteArrayList<>();
    node.refusals().onRefusal((sender, why) -> senders.add(sender));
    return senders;
  }

  /** A node's certificate does not let its holder be another node, nor say what a node says only to itself. */
  @Test
  void noMessageOfAWrongNodeIsReadAndEachIsAudited() throws IOException {
    FrameMessenger node = open(authority.issue("o", "borough://test/node/o"), "test", true);
    BusId name = busId("wrong.0000000000000001");
    SocketCarrier wrong = connect(name, true, authority.issue("p", "borough://test/node/p"), node);
    List<String> audited = audit(node);
    int sent = 0;
    for (MessageType type : MessageType.values()) {
      write(wrong, node.busId(), ++sent, type, node);
      if (type.sender() == MessageType.Sender.SELF) {
        write(wrong, name, ++sent, type, node);
      }
    }
    for (MessageType type : MessageType.values()) {
      write(wrong, name, ++sent, type, node, "another cluster");
    }

    int expected = sent;
    await().untilAsserted(() -> assertThat(audited).hasSize(expected));
    assertThat(read).isEmpty();
  }

  /** Otherwise a client could send in the name of a node. */
  @Test
  void aFrameInAnothersNameIsNotRead() {
    FrameMessenger node = open(new SecurityOptions(), "test", true);
    FrameMessenger client = open(new SecurityOptions(), "test", false);
    await().until(() -> haveMet(node, client));
    FrameWriter frame = new FrameWriter(busId("another.0000000000000001"), 1, 0, 0);
    frame.call(1, 20_000, ASK);
    write(client, node, frame);
    await().until(() -> node.refusals().count() == 1);
    assertThat(read).isEmpty();
  }

  /** Connects in the name of {@code busId}; returns once {@code node} can be reached or has refused it. */
  private SocketCarrier connect(BusId busId, boolean isNode, SecurityOptions security, FrameMessenger node) {
    NodeCertificates own = NodeCertificates.open(
        new BoroughOptions().setClusterName("test").setRole(Role.CLIENT).setSecurity(security));
    if (own != null) {
      certificates.add(own);
    }
    SocketCarrier carrier = network.carrier((VertxInternal) vertx, isNode, own);
    AtomicBoolean refused = new AtomicBoolean();
    ContextInternal context = ((VertxInternal) vertx).createEventLoopContext();
    context.runOnContext(now -> carrier.open(context, busId, new Carrier.Receiver() {
      @Override
      public void receive(WireReader frame, int lane, PeerIdentity sender) {
        answeredBytes.addAndGet(frame.remaining());
        new FrameReader(frame).read(new FrameFormatTest.Words(answers));
      }

      @Override
      public void instancesChanged() {}

      @Override
      public void interrupted(BusId peer) {}

      @Override
      public void replaced(BusId peer) {}

      @Override
      public void refused(String address, String why) {
        refused.set(true);
      }
    }));
    await().until(() -> refused.get() || carrier.instances().contains(node.busId().instance()));
    return carrier;
  }

  private static void write(SocketCarrier from, BusId busId, long link, MessageType type, FrameMessenger to) {
    write(from, busId, link, type, to, "c1");
  }

  private static void write(SocketCarrier from, BusId busId, long link, MessageType type, FrameMessenger to,
      String clusterId) {
    FrameWriter frame = new FrameWriter(busId, link, 0, 0);
    frame.call(1, 1_000, MessageSamples.of(type));
    Frame whole = frame.toFrame(ClusterIdentity.keyOf(clusterId));
    to.context().runOnContext(now -> from.outputs(to.busId()).get(Lane.DATA.ordinal()).write(whole));
  }

  /** Every node tells its bus id to whoever connects, and a client that took it would have the node's rights. */
  @Test
  void aClientCannotConnectInTheNameOfAnother() throws IOException {
    FrameMessenger node = open(authority.issue("f", "borough://test/node/f"), "test", true);
    FrameMessenger friend = open(authority.issue("g", "borough://test/node/g"), "test", true);
    FrameMessenger client = open(authority.issue("h", "borough://test/client/h"), "test", false);
    await().until(() -> haveMet(node, friend) && haveMet(node, client));
    SecurityOptions thief = authority.issue("i", "borough://test/client/i");
    for (BusId stolen : List.of(friend.busId(), client.busId(), busId(friend.busId().instance() + ".1"))) {
      List<String> audited = audit(node);
      SocketCarrier carrier = connect(stolen, false, thief, node);
      write(carrier, stolen, 1_000, MessageType.JOIN_REQUEST, node);
      await().until(() -> !audited.isEmpty());
      assertThat(carrier.instances()).doesNotContain(node.busId().instance());
    }
    assertThat(read).isEmpty();
    assertThat(await(friend.<Ack>request(node.busId(), ASK, 20_000))).isEqualTo(new Ack());
  }

  /** A client that was faster must not keep a node out, nor have the node's first frames taken for late ones. */
  @Test
  void aNodeReplacesAClientThatTookItsName() throws IOException {
    FrameMessenger node = open(authority.issue("j", "borough://test/node/j"), "test", true);
    BusId name = busId("later.0000000000000001");
    SocketCarrier thief = connect(name, false, authority.issue("k", "borough://test/client/k"), node);
    write(thief, name, Long.MAX_VALUE, MessageType.PROPERTY_REQUEST, node);
    await().until(() -> read.contains(MessageType.PROPERTY_REQUEST));
    SocketCarrier owner = connect(name, true, authority.issue("l", "borough://test/node/l"), node);
    write(owner, name, 1, MessageType.JOIN_REQUEST, node);
    await().until(() -> read.contains(MessageType.JOIN_REQUEST));
  }

  /** A ping is one byte: a frame of them would make more tasks than the node has memory for. */
  @Test
  void manyPingsInAFrameAreAnsweredOnce() {
    FrameMessenger node = open(new SecurityOptions(), "test", true);
    BusId name = busId("pinger.0000000000000001");
    SocketCarrier pinger = connect(name, false, new SecurityOptions(), node);
    FrameWriter frame = new FrameWriter(name, 1, 0, 0);
    for (int i = 0; i < 1_000; i++) {
      frame.ping();
    }
    frame.call(1, 20_000, ASK);
    Frame whole = frame.toFrame(ClusterIdentity.keyOf("c1"));
    node.context().runOnContext(now -> pinger.outputs(node.busId()).get(Lane.CONTROL.ordinal()).write(whole));
    await().until(() -> answers.stream().anyMatch(answer -> answer.startsWith("reply 1")));
    assertThat(answeredBytes).hasValueLessThan(1_000); // an answer to a ping is a byte, too
  }

  /** Small answers are never refused, and would gather for as long as the other end does not read. */
  @Test
  void whoeverAsksAndDoesNotReadIsDisconnected() {
    LossyCarrier stuck = new LossyCarrier(network.carrier((VertxInternal) vertx));
    FrameMessenger node = await(Messengers.open(vertx, stuck, "c1", new StreamOptions().setMaxOutboxBytes(1 << 16)
        .setPeerBudgetBytes(1 << 16).setWindowBytes(1 << 16).setMaxStreams(1)));
    messengers.add(node);
    String why = "x".repeat(4_000);
    await(node.handle(OneHandler.of(Service.STORAGE, inbound -> inbound.fail(ErrorCode.INTERNAL.failure(why)))));
    FrameMessenger client = open(new SecurityOptions(), "test", false);
    await().until(() -> haveMet(node, client));
    List<BusId> gone = new CopyOnWriteArrayList<>();
    node.onPeerLost(gone::add);
    stuck.lose();
    for (int i = 0; i < 200; i++) {
      client.request(node.busId(), ASK, 20_000);
    }
    await().until(() -> gone.contains(client.busId()));
    stuck.end();
    await().until(() -> haveMet(node, client));
  }

  private static void write(FrameMessenger from, FrameMessenger to, FrameWriter frame) {
    Frame whole = frame.toFrame(ClusterIdentity.keyOf("c1"));
    from.context().runOnContext(
        now -> from.carrier().outputs(to.busId()).get(Lane.DATA.ordinal()).write(whole));
  }

  /** Refusing the newest would keep nodes out for as long as somebody opens connections and says nothing. */
  @Test
  void silentConnectionsGiveWayToLaterOnes() {
    FrameMessenger node = open(new SecurityOptions(), "test", true);
    int port = ((SocketCarrier) node.carrier()).port();
    NetClient stranger = vertx.createNetClient();
    List<Integer> closed = new CopyOnWriteArrayList<>();
    for (int i = 0; i < 300; i++) {
      int number = i;
      await(stranger.connect(port, "127.0.0.1")).closeHandler(end -> closed.add(number));
    }
    await().until(() -> closed.size() >= 40);
    assertThat(List.copyOf(closed).subList(0, 40)).allMatch(number -> number < 60);
    await(stranger.close()); // not before: Vert.x closes a client that is collected as garbage
  }

  /** Any program may reach the port, and a length alone must not cost memory. */
  @Test
  void whateverIsNotTheProtocolEndsItsConnection() {
    FrameMessenger node = open(new SecurityOptions(), "test", true);
    int port = ((SocketCarrier) node.carrier()).port();
    List<Buffer> garbage = List.of(Buffer.buffer("GET / HTTP/1.1\r\n\r\n"), Buffer.buffer("HZC"), Buffer.buffer()
        .appendInt(Integer.MAX_VALUE), Buffer.buffer().appendInt(0), Buffer.buffer().appendInt(1).appendByte((byte) 3),
        Buffer.buffer().appendInt(20).appendBytes(new byte[20]));
    NetClient stranger = vertx.createNetClient();
    for (int i = 0; i < garbage.size(); i++) {
      AtomicBoolean closed = new AtomicBoolean();
      NetSocket socket = await(stranger.connect(port, "127.0.0.1"));
      socket.closeHandler(end -> closed.set(true));
      socket.write(garbage.get(i).copy().appendInt(0));
      int refused = i + 1;
      await().until(() -> closed.get() && node.refusals().count() == refused);
    }
    await(stranger.close());
  }

  /** Other nodes connect again to the address in the hello, and the bound one may mean nothing to them. */
  @Test
  void aNodeTellsItsAdvertisedAddress() {
    Buffer hello = Buffer.buffer();
    Promise<Void> told = Promise.promise();
    int port = await(vertx.createNetServer().connectHandler(socket -> socket.handler(bytes -> {
      if (hello.appendBuffer(bytes).toString().contains("[fd00::1]:17001")) {
        told.tryComplete();
      }
    })).listen(0, "127.0.0.1")).actualPort();
    SocketConfig config = new SocketConfig("test", true, "127.0.0.1", 0, new HostAndPort("fd00::1", 17_001),
        () -> List.of("127.0.0.1:" + port), null);
    messengers.add(
        await(Messengers.open(vertx, new SocketCarrier((VertxInternal) vertx, config, Ticker.SYSTEM), "c1",
            new StreamOptions())));
    await(told.future());
  }
}
