package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.impl.message.RaftMessages.DiskFull;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.topology.ShardId;
import io.borough.testing.NodeTest;
import io.borough.verticles.raft.append.SharedStreams;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/** Entries on the shared streams, and the ways back to Ratis's own streams. */
@NodeTest
@DisabledIfSystemProperty(named = SharedStreams.PROPERTY, matches = "(?i)off|random")
class SharedStreamsTest extends ThreeNodes {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0041");
  private static final UUID OTHER_GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0042");
  private static final Duration PATIENCE = Duration.ofSeconds(40);
  private static final String APPEND = "RaftServerImpl.appendEntries";

  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private int written;

  /** Starts the nodes with an election timeout, which is also how long a reply on a shared stream is awaited. */
  private void start(long electionTimeoutMs) {
    start(GROUP, TestNode.options().setMaxEntryBytes(1024 * 1024).setElectionTimeoutMs(electionTimeoutMs));
  }

  @AfterEach
  void release() {
    CodeInjectionForTesting.remove(APPEND);
    released.complete(true);
  }

  private void put() {
    await(a.put("k", String.valueOf(++written)));
  }

  /** Writes until one entry has gone to so many followers on shared streams. */
  private void awaitSharing(int followers) {
    await().atMost(PATIENCE).until(() -> {
      long before = a.shared("entries");
      put();
      return a.shared("entries") - before >= followers;
    });
  }

  private void awaitLastWrite(TestNode... followers) {
    for (TestNode follower : followers) {
      await().atMost(PATIENCE).until(() -> follower.getLocal("k"), String.valueOf(written)::equals);
    }
  }

  /** Makes a node's replica of a group wait before it takes entries, as on a disk that hangs. */
  private void hang(TestNode node, UUID group) {
    CodeInjectionForTesting.put(APPEND, (to, from, args) -> to.toString().equals(node.row().peerId())
        && args[1] instanceof AppendEntriesRequestProto request && request.getEntriesCount() > 0
        && ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()).getUuid().equals(group)
        && released.join());
  }

  @Test
  void oneOfTwoFollowersGetsBatchesAndBothGetEveryEntry() {
    start(3_000);
    a.grow(GROUP, b, c);
    awaitSharing(2);

    await().atMost(PATIENCE).until(() -> {
      IntStream.range(0, 20).forEach(each -> put());
      return a.shared("entries") >= a.shared("requests") + 20;
    });

    await().atMost(PATIENCE).until(() -> LongStream.of(a.division().getInfo().getFollowerMatchIndices())
        .allMatch(index -> index == a.state().commitIndex()));
    awaitLastWrite(b, c);
  }

  @Test
  void aLargeEntryAndAConfigurationTakeRatissStreamAndLaterEntriesTheSharedOneAgain() {
    start(3_000);
    a.grow(GROUP, b);
    awaitSharing(1);
    Set<String> receivers = ConcurrentHashMap.newKeySet();
    CodeInjectionForTesting.put(APPEND, (to, from, args) ->
        ((AppendEntriesRequestProto) args[1]).getSerializedSize() > 300_000
            && receivers.add(Thread.currentThread().getName()));

    await(a.put("large", "x".repeat(300_000)));
    assertThat(receivers).isNotEmpty().allMatch(thread -> thread.startsWith("grpc"));
    awaitSharing(1);
    c.open(GROUP);
    a.change(List.of(a, b), List.of(a, b, c));

    awaitSharing(2);
    awaitLastWrite(b, c);
    assertThat(b.getLocal("large")).hasSize(300_000);
  }

  /** Either of the two may be the prompt one. */
  @Test
  void writesGoOnBesideASilentFollowerWhichThenCatchesUp() {
    start(1_500);
    a.grow(GROUP, b, c);
    awaitSharing(2);
    long fallbacks = a.shared("fallbacks");

    hang(b, GROUP);
    await().atMost(PATIENCE).until(() -> {
      put();
      return a.shared("fallbacks") > fallbacks;
    });
    release();

    awaitLastWrite(b, c);
    awaitSharing(2);
  }

  @Test
  void aReplicaThatHangsHoldsUpNoOtherGroupOnItsStream() {
    start(30_000);
    a.grow(GROUP, b);
    awaitSharing(1);
    a.use(ShardId.of(2));
    b.use(ShardId.of(2));
    a.open(OTHER_GROUP, a);
    await().atMost(PATIENCE).until(a::leads);
    a.grow(OTHER_GROUP, b);
    awaitSharing(1);
    hang(b, OTHER_GROUP);
    long before = a.shared("entries");
    Future<WriteReply> waiting = a.put("k", "waits");
    await().atMost(PATIENCE).until(() -> a.shared("entries") > before);

    a.use(TestNode.SHARD);
    put();

    assertThat(a.shared("entries")).isGreaterThan(before + 1);
    assertThat(a.shared("fallbacks")).isZero();
    assertThat(waiting.succeeded()).isFalse();
  }

  /** The check is that of all streams. The leader learns of it from the reply, long before its timeout. */
  @Test
  void aFollowerRefusesASenderWithAnOutdatedFolderOnTheSharedStreamToo() {
    start(30_000);
    a.grow(GROUP, b);
    awaitSharing(1);

    b.outdated().add(a.row().peerId());
    Future<WriteReply> refused = a.put("k", "refused");

    await().atMost(Duration.ofSeconds(20)).until(() -> a.shared("fallbacks") > 0);
    assertThat(b.division().getRaftLog().getNextIndex()).isLessThan(a.division().getRaftLog().getNextIndex());
    assertThat(refused.succeeded()).isFalse();
  }

  /** Heartbeats that named an earlier entry would make the follower believe that the leader has lost the later ones. */
  @Test
  void aLeaderLearnsWhatAHeldBackFollowerHasCommittedOfABatchWhoseReplyWasLost() {
    start(1_500);
    a.grow(GROUP, b, c);
    awaitSharing(2);
    AtomicLong committed = new AtomicLong();
    CodeInjectionForTesting.put(APPEND, (to, from, args) -> {
      AppendEntriesRequestProto request = (AppendEntriesRequestProto) args[1];
      if (request.getEntriesCount() == 0 || !to.toString().equals(b.row().peerId())) {
        return false;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10)); // so that c is the prompt follower
      return request.getLeaderCommit() >= request.getEntries(0).getIndex()
          && committed.compareAndSet(0, request.getLeaderCommit()) && released.join();
    });
    long fallbacks = a.shared("fallbacks");
    await().atMost(PATIENCE).until(() -> {
      IntStream.range(0, 3).forEach(each -> put());
      return committed.get() > 0;
    });

    await().atMost(PATIENCE).until(() -> {
      b.tell(a, new DiskFull(0, List.of()));
      if (a.shared("fallbacks") > fallbacks) {
        release();
      }
      return LongStream.of(a.division().getInfo().getFollowerMatchIndices()).min().orElseThrow() >= committed.get();
    });

    assertThat(b.failedReplicas()).isZero();
  }

  /** A follower notices the end of its leader's process by these streams. Under load no heartbeat is due. */
  @Test
  void ratissOwnStreamsAreOpenedAgainWhileTheSharedOneIsBusy() {
    start(3_000);
    a.grow(GROUP, b);
    awaitSharing(1);
    AtomicBoolean heartbeat = new AtomicBoolean();
    CodeInjectionForTesting.put(APPEND, (to, from, args) ->
        ((AppendEntriesRequestProto) args[1]).getEntriesCount() == 0 && heartbeat.compareAndSet(false, true));

    Thread.currentThread().interrupt(); // Ratis would wait for the streams
    a.division().getRaftServer().getServerRpc()
        .handleException(b.division().getMemberId().getPeerId(), new IOException("by the test"), true);
    Thread.interrupted();

    await().atMost(PATIENCE).until(() -> {
      put();
      return heartbeat.get();
    });
  }

  @Test
  void noEntryIsLostWhenTheStreamsAreSwitchedAtRandomWithRequestsOpen() {
    System.setProperty(SharedStreams.PROPERTY, "random");
    try {
      start(3_000);
    } finally {
      System.clearProperty(SharedStreams.PROPERTY);
    }
    a.grow(GROUP, b, c);
    List<String> keys = IntStream.range(0, 200).mapToObj(String::valueOf).toList();

    keys.forEach(key -> await(a.put(key, key)));

    List<Buffer> values = keys.stream().map(Buffer::buffer).toList();
    for (TestNode follower : List.of(b, c)) {
      await().atMost(PATIENCE).until(() -> follower.getLocal(keys), values::equals);
    }
    assertThat(a.shared("entries")).isPositive();
  }
}
