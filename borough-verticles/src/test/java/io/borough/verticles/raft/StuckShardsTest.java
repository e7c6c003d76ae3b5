package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.impl.message.RaftMessages.TransferLeader;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.raft.peer.PeerAddressRegistry;
import io.vertx.core.Future;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Errors within Ratis after which a shard would take no writes, although a majority of its replicas is whole. */
@NodeTest
class StuckShardsTest extends ThreeNodes {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0021");
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String SEND = "GrpcServicesImpl.sendRequest";
  private static final String APPEND = "RaftServerImpl.appendEntries";
  private static final String VOTE = "RaftServerImpl.requestVote";
  private static final String APPENDED = "RaftServerImpl.appendEntries.logComplete";

  /** Long cases wait until a new replica is given up. */
  @BeforeEach
  void start(TestInfo test) {
    boolean isLong = test.getTestMethod().orElseThrow().isAnnotationPresent(LongTest.class);
    start(GROUP, isLong ? TestNode.options().setCatchUpTimeoutMs(4_000) : TestNode.options());
  }

  @AfterEach
  void stop() {
    List.of(SEND, APPEND, APPENDED, VOTE).forEach(CodeInjectionForTesting::remove);
  }

  private void awaitWrite(String key, String value, TestNode... nodes) {
    await().atMost(PATIENCE).until(() -> {
      for (TestNode node : nodes) {
        if (node.leads() && await(node.put(key, value).map(true).otherwise(false))) {
          return true;
        }
      }
      return false;
    });
  }

  /** An error such as a lack of memory ends the thread that counts replies. The leader's heartbeats go on. */
  @Test
  void aLeaderThatCommitsNothingIsReplaced() {
    a.grow(GROUP, b, c);
    await(a.put("k", "1"));
    Thread committing = Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith(a.row().peerId() + "@")
            && thread.getName().endsWith("-LeaderStateImpl"))
        .findAny().orElseThrow();
    // Without a handler of its own, the thread's exception would fail whichever wait of Awaitility is open.
    committing.setUncaughtExceptionHandler((thread, thrown) -> System.out.println("ended by the test: " + thrown));
    committing.interrupt();
    await().atMost(PATIENCE).until(() -> !committing.isAlive());
    a.put("k", "2"); // perhaps it is there later, perhaps not
    awaitWrite("k", "3", a, b, c);
  }

  /**
   * An error in sending to a voter would make Ratis take it for a new one, whose later term means nothing. Here b has
   * elected c, of which a hears nothing before c is gone.
   */
  @Test
  @LongTest
  void aLeaderStepsDownWhenTheVoterThatItNeedsIsInALaterTerm() {
    a.closeSharedStreams();
    a.grow(GROUP, b, c);
    CodeInjectionForTesting.put(SEND, failingOnce((from, to, args) -> isEntriesTo("b", args[0])));
    await(a.put("k", "1"));
    await().atMost(PATIENCE).until(() -> "1".equals(b.getLocal("k")) && "1".equals(c.getLocal("k")));
    CodeInjectionForTesting.put(APPEND, failing((to, from, args) -> is("c", to) || is("c", from)));
    CodeInjectionForTesting.put(VOTE, failing((to, from, args) -> is("a", to)));
    long term = a.state().term();
    Future<WireMessage> transfer = a.answer(new TransferLeader(TestNode.SHARD, c.nodeId()));
    await().atMost(PATIENCE).until(() -> b.state().term() > term);
    c.stop();
    CodeInjectionForTesting.remove(VOTE);
    await().atMost(PATIENCE).until(transfer::isComplete);
    await().atMost(PATIENCE).until(() -> await(a.read("k", false, 5_000).map(true).otherwise(false))
        || b.leads() && "1".equals(b.get("k")));
    awaitWrite("k", "2", a, b);
  }

  /** Ratis gives up every follower that it takes for a new one when a replica cannot be added. */
  @Test
  @LongTest
  void aVoterThatWasGivenUpWithANewReplicaGetsEntriesAgain() {
    a.closeSharedStreams();
    a.grow(GROUP, b, c);
    CodeInjectionForTesting.put(SEND, failingOnce((from, to, args) -> isEntriesTo("b", args[0])));
    await(a.put("k", "1"));
    TestNode d = node("d", TestNode.options().setCatchUpTimeoutMs(4_000)).start();
    try { // it has not opened the group
      assertThatThrownBy(() -> a.change(List.of(a, b, c), List.of(a, b, c, d))).hasMessageContaining("NOPROGRESS");
    } finally {
      d.stop();
    }
    awaitWrite("k", "2", a, b, c);
    await().atMost(PATIENCE).until(() -> "2".equals(b.getLocal("k")));
  }

  /** After the error Ratis does not know what the voter has, and would learn it only by the shard's next write. */
  @Test
  void aVoterTakesAnIdleShardOverAfterAnErrorInSendingToIt() {
    failAHeartbeatInAnIdleShard();
    b.takeOverFrom(a, c);
  }

  @Test
  @LongTest
  void anIdleShardGetsANewReplicaAfterAnErrorInSendingToAVoter() {
    failAHeartbeatInAnIdleShard();
    TestNode d = node("d", TestNode.options()).start();
    try {
      d.open(GROUP);
      a.change(List.of(a, b, c), List.of(a, b, c, d));
    } finally {
      d.stop();
    }
  }

  /** The connection breaks between an entry and its reply. No later entry follows: writes wait for this one. */
  @ParameterizedTest(name = "shared stream: {0}")
  @ValueSource(booleans = {false, true})
  @LongTest
  void anEntryWhoseOnlyConfirmationWasLostIsCommitted(boolean shared) {
    if (!shared) {
      a.closeSharedStreams();
    }
    AtomicBoolean losing = new AtomicBoolean();
    Queue<NetSocket> open = new ConcurrentLinkedQueue<>();
    NetClient client = vertx.createNetClient();
    NetServer relay = await(vertx.createNetServer().connectHandler(leader -> {
      open.add(leader.pause());
      client.connect(b.row().raftPort(), "127.0.0.1").onSuccess(follower -> {
        leader.pipeTo(follower);
        follower.handler(reply -> {
          if (losing.getAndSet(false)) {
            open.forEach(NetSocket::close);
          } else {
            leader.write(reply);
          }
        });
      });
    }).listen(0, "127.0.0.1"));
    PeerAddressRegistry.put(b.row().peerId(), "127.0.0.1", relay.actualPort());
    a.grow(GROUP, b);
    await(a.put("k", "1"));
    AtomicBoolean lost = new AtomicBoolean();
    CodeInjectionForTesting.put(APPEND, (to, from, args) -> Arrays.stream(args).anyMatch(each -> isEntriesTo("b", each))
        && !lost.getAndSet(true) && losing.getAndSet(true));
    await(a.put("k", "2"));
    assertThat(lost).isTrue();
  }

  private void failAHeartbeatInAnIdleShard() {
    a.grow(GROUP, b, c);
    await(a.put("k", "1"));
    await().atMost(PATIENCE).until(() -> "1".equals(b.getLocal("k")));
    AtomicInteger sent = new AtomicInteger();
    CodeInjectionForTesting.put(SEND, failing((from, to, args) -> isTo("b", args[0]) && sent.incrementAndGet() == 1));
    await().atMost(PATIENCE).until(() -> sent.get() > 1);
  }

  /** The leader's machine is gone without a word, and only the follower that waits has the last write. */
  @Test
  void aFollowerStandsThoughARequestHasFailedHalfWay() throws IOException {
    a.grow(GROUP, b, c);
    await(a.put("k", "1"));
    CodeInjectionForTesting.put(APPENDED, failingOnce((to, from, args) -> is("b", to)));
    CodeInjectionForTesting.put(APPEND, failing((to, from, args) -> is("c", to)));
    await(a.put("k", "2"));
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      PeerAddressRegistry.put(a.row().peerId(), "127.0.0.1", silent.getLocalPort()); // refuses no connection
      a.stop();
      CodeInjectionForTesting.remove(APPEND);
      awaitWrite("k", "3", b, c);
    }
  }

  /** Ratis would count it as a voter, and never send to it. */
  @Test
  @LongTest
  void aReplicaToWhichNothingCanBeSentDoesNotBecomeAVoter() {
    await(a.put("k", "1"));
    b.open(GROUP);
    CodeInjectionForTesting.put(SEND, failingOnce((from, to, args) -> isEntriesTo("b", args[0])));
    assertThatThrownBy(() -> a.change(List.of(a), List.of(a, b))).hasMessageContaining("NOPROGRESS");
    assertThat(a.state().peers()).containsExactly(nodeId("a"));
    a.change(List.of(a), List.of(a, b));
    await(a.put("k", "2"));
  }

  private static boolean is(String nodeId, Object peerId) {
    return String.valueOf(peerId).startsWith(nodeId + "-");
  }

  private static boolean isEntriesTo(String nodeId, Object request) {
    return isTo(nodeId, request) && ((AppendEntriesRequestProto) request).getEntriesCount() > 0;
  }

  private static boolean isTo(String nodeId, Object request) {
    return request instanceof AppendEntriesRequestProto append
        && is(nodeId, append.getServerRequest().getReplyId().toStringUtf8());
  }

  /** Returns what makes Ratis fail wherever the condition says true. */
  private static CodeInjectionForTesting.Code failing(CodeInjectionForTesting.Code condition) {
    return (local, remote, args) -> {
      if (condition.execute(local, remote, args)) {
        throw new IllegalStateException("by the test");
      }
      return false;
    };
  }

  private static CodeInjectionForTesting.Code failingOnce(CodeInjectionForTesting.Code condition) {
    AtomicBoolean failed = new AtomicBoolean();
    return failing((local, remote, args) -> condition.execute(local, remote, args) && !failed.getAndSet(true));
  }
}
