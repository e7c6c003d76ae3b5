package io.borough.impl.client.feed;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Change;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.error.ErrorCode;
import io.borough.impl.client.AloneNode;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.ScanClose;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanNext;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.message.feed.FeedMessages.FeedHead;
import io.borough.impl.message.feed.FeedMessages.FeedHeadRequest;
import io.borough.impl.message.feed.FeedMessages.FeedPage;
import io.borough.impl.message.feed.FeedMessages.FeedPoll;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.options.BoroughOptions;
import io.borough.testing.RunningTime;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a feed asks of its shards, in the cases that a small real cluster does not have. */
@UnitTest
class FeedCallsTest {
  private static final Buffer KEY = Buffer.buffer("k");
  private static final int MOST_SHARDS = 1_024;

  private final AtomicLong skippedNanos = new AtomicLong();
  private final AloneNode node =
      new AloneNode(new BoroughOptions().setRequestTimeoutMs(60_000), () -> RunningTime.nanos() + skippedNanos.get());
  private final Queue<Inbound<?>> unanswered = new ConcurrentLinkedQueue<>();

  @AfterEach
  void close() {
    node.close();
  }

  private void setRing(int shards) {
    Ring known = node.client.routes().ring();
    RingNode self = known.nodes().get(0).withFeatureLevel(FeatureLevel.NEWEST);
    node.client.routes().setRing(Ring.founded("borough", "c1", self, UUID.randomUUID(), shards, UUID::randomUUID)
        .withEpoch(known.epoch() + 1));
  }

  private ChangeStream changes(ChangeOptions options) {
    return node.client.cluster().changes("p", options);
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofSeconds(30)).until(condition);
  }

  private <M> List<M> unanswered(Class<M> type) {
    return unanswered.stream().map(Inbound::message).filter(type::isInstance).map(type::cast).toList();
  }

  /** Serves a snapshot whose first page has more entries than a test reads. */
  private void serveSnapshot() {
    setRing(1);
    node.serve(Service.RAFT, open -> open.reply(new ScanPage(7, List.of(new ScanEntry(null, null, 1)), false)));
    node.serve(Service.STORAGE, inbound -> {
      if (inbound.message() instanceof ScanNext next && next.seek() == null) {
        List<ScanEntry> items = new ArrayList<>(Collections.nCopies(20_000, new ScanEntry(KEY, KEY, 1)));
        items.set(0, new ScanEntry(null, Buffer.buffer("p"), 0));
        inbound.reply(new ScanPage(7, items, false));
      } else {
        unanswered.add(inbound);
      }
    });
  }

  @Test
  void undeployingAVerticleClosesItsFeedAndTheFeedsSnapshot() {
    serveSnapshot();
    List<Change> read = new CopyOnWriteArrayList<>();
    String id = await(node.vertx.deployVerticle(context -> {
      changes(new ChangeOptions().setSnapshot(true)).pause().handler(read::add).fetch(2);
      return Future.succeededFuture();
    }));
    until(() -> read.size() == 2);
    assertThat(unanswered(ScanClose.class)).isEmpty();
    await(node.vertx.undeploy(id));
    until(() -> unanswered(ScanClose.class).contains(new ScanClose(7)));
  }

  /** The scan would expire before the next page is asked for, and the snapshot would begin again for ever. */
  @Test
  void aSlowReaderKeepsItsSnapshotOpen() {
    serveSnapshot();
    ChangeStream feed = changes(new ChangeOptions().setSnapshot(true)).pause().handler(change -> { });
    until(() -> {
      feed.fetch(1);
      return unanswered(ScanNext.class).contains(new ScanNext(7, Buffer.buffer()));
    });
  }

  /** Such a node begins each scan at the partition's first entry. Its pages have one entry here. */
  @Test
  void anInterleavedSnapshotGetsEachEntryOnceFromANodeBeforeLevel13() {
    setRing(1);
    AtomicInteger sent = new AtomicInteger(); // entries of the open scan
    node.serve(Service.RAFT, open -> {
      sent.set(0);
      open.reply(new ScanPage(7, List.of(new ScanEntry(null, null, 1)), false));
    });
    node.serve(Service.STORAGE, inbound -> {
      if (inbound.message() instanceof ScanNext) {
        ScanEntry entry = new ScanEntry(Buffer.buffer("k" + sent.incrementAndGet()), KEY, 1);
        inbound.reply(new ScanPage(7, sent.get() > 1 ? List.of(entry)
            : List.of(new ScanEntry(null, Buffer.buffer("p"), 0), entry), sent.get() == 3));
      } else {
        unanswered.add(inbound);
      }
    });
    List<Change> read = new CopyOnWriteArrayList<>();
    changes(new ChangeOptions().setSnapshot(true).setInterleaved(true)).handler(read::add);
    until(() -> read.stream().anyMatch(item -> item.kind() == Change.Kind.SNAPSHOT_END));
    assertThat(read).filteredOn(item -> !item.isMark()).map(item -> item.partition() + " " + item.key())
        .containsExactly("p k1", "p k2", "p k3");
    assertThat(unanswered(ScanClose.class)).as("the scans that were left").hasSize(2);
  }

  /** A node without capacity refuses only the polls that would wait. */
  @Test
  void aFeedBacksOffFromANodeThatLetsNoPollWait() {
    setRing(1);
    AtomicInteger refusals = new AtomicInteger();
    node.serve(Service.RAFT, head -> head.reply(new FeedHead(5)));
    node.serve(Service.STORAGE, inbound -> {
      if (inbound.message() instanceof FeedPoll poll && poll.waitMs() > 0) {
        refusals.incrementAndGet();
        inbound.fail(ErrorCode.OVERLOADED.failure("refused on purpose"));
      } else {
        inbound.reply(new FeedPage(Buffer.buffer(), 5, 5));
      }
    });
    await(changes(new ChangeOptions()).started());
    until(() -> refusals.get() > 1);
    Awaitility.await().during(Duration.ofMillis(500)).until(() -> refusals.get() < 40);
  }

  @Test
  void aFeedWaitsForAnOverloadedReplicaWhenTheOtherOneLacksTheHistory() {
    NodeId busyId = new NodeId("n2");
    try (AloneNode busy = new AloneNode(new BoroughOptions(), node.vertx, busyId)) {
      until(() -> node.client.membership().byNodeId(busyId) != null);
      setRing(1);
      Ring ring = node.client.routes().ring();
      node.client.routes().setRing(ring.withShard(ring.shardOf("p").withReplicas(List.of(AloneNode.NODE_ID, busyId))));
      node.serve(Service.STORAGE, poll -> poll.fail(ErrorCode.COMPACTED.failure("lacking on purpose")));
      AtomicInteger polls = new AtomicInteger();
      busy.serve(Service.STORAGE, poll -> {
        int number = polls.incrementAndGet();
        if (number <= 3) {
          skippedNanos.addAndGet(ReplicaChoice.GRACE_NANOS);
          poll.fail(ErrorCode.OVERLOADED.failure("refused on purpose"));
        } else if (number == 4) {
          poll.reply(new FeedPage(Buffer.buffer(), 9, 9));
        }
      });

      ChangeStream feed = node.client.partition("p").changes(new ChangeOptions().setAfter(Cursors.of("c1", "p", 5)));

      await(feed.started());
      assertThat(feed.cursor().includes("p", 9)).isTrue();
    }
  }

  /** A reader that saved the cursor of an earlier mark would resume at the beginning of the slow shard. */
  @Test
  void aFeedOfTheMostShardsHasItsFirstMarkWhenAllHaveAnsweredAndResumesEachAtItsRevision() {
    setRing(MOST_SHARDS);
    Promise<Void> slowShard = Promise.promise();
    node.serve(Service.RAFT, inbound -> {
      ShardId shard = ((FeedHeadRequest) inbound.message()).shard();
      (shard.number() == 3 ? slowShard.future() : Future.<Void>succeededFuture())
          .onSuccess(due -> inbound.reply(new FeedHead(headOf(shard))));
    });
    Set<ShardId> waiting = ConcurrentHashMap.newKeySet();
    node.serve(Service.STORAGE, inbound -> {
      FeedPoll poll = (FeedPoll) inbound.message();
      long head = headOf(poll.scope().shard());
      if (poll.after() != head) {
        inbound.fail(ErrorCode.INVALID_ARGUMENT.failure("a poll after " + poll.after() + ", not " + head));
      } else if (poll.waitMs() == 0) {
        inbound.reply(new FeedPage(Buffer.buffer(), head, head));
      } else {
        waiting.add(poll.scope().shard());
      }
    });
    List<ChangeCursor> cursors = new CopyOnWriteArrayList<>();
    ChangeStream feed = changes(new ChangeOptions().setProgress(true));
    feed.handler(mark -> cursors.add(feed.cursor()));
    until(() -> waiting.size() == MOST_SHARDS - 1);
    assertThat(cursors).isEmpty();

    slowShard.complete();
    until(() -> !cursors.isEmpty());
    await(feed.close());
    String text = cursors.get(0).toString();
    assertThat(text).hasSizeLessThan(40 + 12 * MOST_SHARDS);
    await(changes(new ChangeOptions().setAfter(ChangeCursor.parse(text))).started());
  }

  /** The parent's revision 9 is another write than the child's. */
  @Test
  void aReaderThatDoesNotKnowOfASplitYetResumesBothHalvesOfACursorFromAfterIt() {
    setRing(1);
    Arc lower = new Arc(0, Long.MAX_VALUE, 1, List.of(), List.of());
    ShardId parent = ShardId.of(1);
    ShardId child = ShardId.of(2);
    node.serve(Service.RAFT, head -> head.fail(((FeedHeadRequest) head.message()).scope().moved()));
    Set<String> served = ConcurrentHashMap.newKeySet();
    AtomicInteger refusals = new AtomicInteger();
    node.serve(Service.STORAGE, inbound -> {
      FeedPoll poll = (FeedPoll) inbound.message();
      FeedScope scope = poll.scope();
      if (scope.shard().equals(parent) != scope.isHeldBy(lower)) {
        refusals.incrementAndGet();
        inbound.fail(scope.moved());
      } else if (served.add(scope.shard().number() + " after " + poll.after())) {
        inbound.reply(new FeedPage(Buffer.buffer(), poll.after(), poll.after()));
      }
    });
    ChangeCursor cursor =
        new FeedCursor(FeedCursor.Origin.of("c1", "p", true), new long[] {0, Long.MIN_VALUE}, new long[] {7, 9});
    ChangeStream feed = changes(new ChangeOptions().setAfter(cursor));
    until(() -> refusals.get() > 0);

    node.client.routes().setRing(node.client.routes().ring().withSplit(
        new RingSplit(1, parent, Long.MIN_VALUE, child, UUID.randomUUID(), RingSplit.State.COMMITTED, "")));
    await(feed.started());
    assertThat(served).containsExactlyInAnyOrder("1 after 7", "2 after 9");
    assertThat(feed.cursor()).isEqualTo(cursor);
  }

  /** As large as after a restore. */
  private static long headOf(ShardId shard) {
    return (1L << 48) + shard.number();
  }
}
