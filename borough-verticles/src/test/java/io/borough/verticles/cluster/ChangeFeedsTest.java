package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;

import io.borough.Borough;
import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.TypedChange;
import io.borough.TypedChangeStream;
import io.borough.TypedPartition;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.impl.client.feed.Cursors;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.FeedRecorder;
import io.borough.verticles.kit.SharedCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a feed delivers, on whichever node it is read. */
@NodeTest
class ChangeFeedsTest {
  private static final Buffer A = Buffer.buffer("a");
  private static final Buffer B = Buffer.buffer("b");
  private static final Buffer C = Buffer.buffer("c");
  private static final Buffer D = Buffer.buffer("d");

  @RegisterExtension
  static final SharedCluster CLUSTER = new SharedCluster();

  private static Partition partition(String name) {
    return CLUSTER.node(0).partition("feeds/" + name);
  }

  private static ChangeOptions after(ChangeCursor cursor) {
    return new ChangeOptions().setAfter(ChangeCursor.parse(cursor.toString()));
  }

  @Test
  void aPutHasTheExpiryThatAReadOfItsEntryHas() {
    Partition partition = partition("expiring");
    try (FeedRecorder reader = FeedRecorder.started(partition.changes(new ChangeOptions()))) {
      await(partition.put(A, B, Duration.ofHours(1)));
      Change put = reader.until(read -> read.kinds().contains(Kind.PUT)).changes().get(0);
      assertThat(put.expiresAt()).isNotNull().isEqualTo(await(partition.getEntry(A)).expiresAt());
    }
  }

  @Test
  void aFeedWhoseHandlerThrowsFailsAndResumesWithThatWrite() {
    Partition partition = partition("throwing");
    ChangeStream feed = partition.changes(new ChangeOptions());
    await(feed.started());
    await(partition.put(A, A));
    await(partition.put(B, B));
    await(partition.batch().put(C, C).put(D, D).write());
    assertThat(keysUntilItThrows(feed, change -> B.equals(change.key()))).containsExactly(A);
    feed = partition.changes(after(feed.cursor()));
    assertThat(keysUntilItThrows(feed, change -> C.equals(change.key()))).containsExactly(B);
    for (int i = 0; i < 2; i++) {
      feed = partition.changes(after(feed.cursor()));
      assertThat(keysUntilItThrows(feed, change -> D.equals(change.key()))).containsExactly(C);
    }
  }

  /** A reader may replace its copy only at that mark. */
  @Test
  void aFeedWhoseHandlerThrowsAtTheEndOfASnapshotResumesWithASnapshot() {
    Partition partition = partition("throwing-at-mark");
    await(partition.put(A, A));
    ChangeStream feed = partition.changes(new ChangeOptions().setSnapshot(true));
    Predicate<Change> atEnd = change -> change.kind() == Kind.SNAPSHOT_END;
    assertThat(keysUntilItThrows(feed, atEnd)).endsWith(A);
    assertThat(keysUntilItThrows(partition.changes(after(feed.cursor())), atEnd)).endsWith(A);
  }

  private static List<Buffer> keysUntilItThrows(ChangeStream feed, Predicate<Change> throwsAt) {
    List<Buffer> keys = new CopyOnWriteArrayList<>();
    Promise<Throwable> failure = Promise.promise();
    feed.exceptionHandler(failure::complete).handler(change -> {
      if (throwsAt.test(change)) {
        throw new IllegalStateException("on purpose");
      } else if (D.equals(change.key())) {
        failure.fail("the feed went on after " + keys);
      }
      keys.add(change.key());
    });
    assertThat(await(failure.future())).hasRootCauseMessage("on purpose");
    return keys;
  }

  @Test
  void everyNodeDeliversEachKindOfChangeFromNowOn() {
    Partition partition = partition("kinds");
    await(partition.put(D, D));
    List<FeedRecorder> readers = CLUSTER.nodes().stream()
        .map(node -> FeedRecorder.started(node.partition(partition.name()).changes(new ChangeOptions()))).toList();
    long batch = await(partition.batch().put(A, B).delete(D).write());
    await(partition.setTimer("no change", Instant.now().plusSeconds(3_600), null));
    assertThat(failureCode(partition.compareAndPut(A, C, 0))).isEqualTo(ErrorCode.REVISION_MISMATCH);
    await(partition("kinds-of-another").put(A, A));
    long clear = await(partition.clear(KeyRange.all().gte(A).lt(C)));
    long drop = await(partition.drop());
    long put = await(partition.put(C, C, Duration.ofMillis(1)));

    for (FeedRecorder reader : readers) {
      try (reader) {
        List<Change> changes = reader.until(read -> read.kinds().contains(Kind.EXPIRED)).changes();
        assertThat(changes).extracting(Change::kind, Change::key, Change::value, Change::range, Change::last)
            .containsExactly(tuple(Kind.PUT, A, B, null, false), tuple(Kind.DELETE, D, null, null, true),
                tuple(Kind.CLEAR, null, null, KeyRange.all().gte(A).lt(C), true),
                tuple(Kind.DROPPED, null, null, null, true), tuple(Kind.PUT, C, C, null, true),
                tuple(Kind.EXPIRED, C, null, null, true));
        assertThat(changes).extracting(Change::revision).startsWith(batch, batch, clear, drop, put);
        assertThat(changes.get(4).expiresAt()).isCloseTo(changes.get(4).time(), within(1, ChronoUnit.MINUTES));
        assertThat(reader.items().subList(0, 2)).extracting(item -> item.cursor().includes(partition.name(), batch))
            .containsExactly(false, true);
      }
    }
  }

  @Test
  void aRangeCutsClearsAndAFeedWithoutMatchesStillMovesItsCursor() {
    Partition partition = partition("range");
    ChangeOptions options = new ChangeOptions().setRange(KeyRange.all().gte(B).lt(D)).setValues(false);
    try (FeedRecorder reader = FeedRecorder.started(partition.changes(options.setProgress(true)))) {
      reader.until(read -> read.kinds().contains(Kind.CAUGHT_UP));
      await(partition.batch().put(B, B).put(D, D).write());
      await(partition.clear(KeyRange.all().lt(B)));
      await(partition.clear(KeyRange.all().lt(C)));
      reader.untilWrite(partition.name(), await(partition.put(A, A)));

      assertThat(reader.changes()).filteredOn(change -> !change.isMark())
          .extracting(Change::key, Change::value, Change::range, Change::last)
          .containsExactly(tuple(B, null, null, true), tuple(null, null, KeyRange.all().gte(B).lt(C), true));
    }
  }

  /** A revision that was read beside the snapshot would lose or repeat the writes in between. */
  @Test
  void theChangesFollowASnapshotOfAPrefixWithoutAGap() {
    for (int i = 0; i < 12; i++) {
      await(partition("snapshot/" + i).batch().put(A, A).put(B, B).write());
    }
    await(partition("snapshot-of-another").put(A, A));
    List<Future<Long>> writes = new ArrayList<>();
    IntConsumer write = i -> writes.add(partition("snapshot/" + i % 16).put(Buffer.buffer("k" + i), C));
    IntStream.range(0, 200).forEach(write);
    try (FeedRecorder reader =
        new FeedRecorder(CLUSTER.node(1).changes("feeds/snapshot/", new ChangeOptions().setSnapshot(true)))) {
      IntStream.range(200, 400).forEach(write);
      await(Future.all(writes));
      reader.until(read -> read.items().size() >= 426);

      assertThat(FeedRecorder.replay(reader.changes()))
          .isEqualTo(FeedRecorder.scan(CLUSTER.node(0), "feeds/snapshot/"));
      assertThat(reader.kinds()).startsWith(Kind.SNAPSHOT_BEGIN).containsOnlyOnce(Kind.SNAPSHOT_END).hasSize(426);
    }
  }

  @Test
  void aCursorFromWithinASnapshotResumesWithANewOneAndALaterCursorWithout() {
    Partition partition = partition("resumed");
    await(partition.batch().put(A, A).put(B, B).put(C, C).write());
    ChangeOptions options = new ChangeOptions().setSnapshot(true).setRange(KeyRange.all().gt(A).lt(C));
    try (FeedRecorder first = new FeedRecorder(partition.changes(options))) {
      List<FeedRecorder.Item> items = first.until(read -> read.items().size() == 3).items();
      assertThat(items.get(1).change().key()).isEqualTo(B);
      long revision = await(partition.put(D, D));

      try (FeedRecorder within = new FeedRecorder(partition.changes(after(items.get(1).cursor())));
          FeedRecorder later = new FeedRecorder(partition.changes(after(items.get(2).cursor()).setSnapshot(true)))) {
        assertThat(within.untilWrite(partition.name(), revision).kinds()).startsWith(Kind.SNAPSHOT_BEGIN).hasSize(6);
        assertThat(later.untilWrite(partition.name(), revision).changes()).extracting(Change::key).containsExactly(D);
      }
    }
  }

  @Test
  void aPausedFeedDeliversWhatIsFetchedAndItsCursorStaysBehindTheRest() {
    Partition partition = partition("paused");
    try (FeedRecorder reader = FeedRecorder.started(partition.changes(new ChangeOptions()).pause())) {
      long first = await(partition.put(A, A));
      long second = await(partition.batch().put(B, B).put(C, C).write());
      reader.feed().fetch(2);
      reader.until(read -> read.items().size() == 2).close();

      ChangeCursor cursor = reader.feed().cursor();
      assertThat(List.of(first, second)).map(each -> cursor.includes(partition.name(), each))
          .containsExactly(true, false);
      try (FeedRecorder rest = new FeedRecorder(partition.changes(after(cursor)))) {
        assertThat(rest.untilWrite(partition.name(), second).changes()).extracting(Change::key).containsExactly(B, C);
      }
    }
  }

  @Test
  void aTypedFeedFailsBeforeTheWriteThatItCannotDecode() {
    TypedPartition<String, Long> typed = partition("typed").as(Codec.string(), Codec.int64());
    List<TypedChange<String, Long>> changes = new CopyOnWriteArrayList<>();
    Promise<Void> failed = Promise.promise();
    TypedChangeStream<String, Long> feed =
        typed.changes(new ChangeOptions()).exceptionHandler(failed::fail).handler(changes::add);
    await(feed.started());
    await(typed.put("count", 7L));
    long bad = await(typed.partition().put(A, A));

    assertThat(failureCode(failed.future())).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(changes).extracting(TypedChange::kind, TypedChange::key, TypedChange::value)
        .containsExactly(tuple(Kind.PUT, "count", 7L));
    assertThat(feed.cursor().includes(typed.partition().name(), bad)).isFalse();
  }

  @Test
  void badArgumentsAndTheCursorOfAnotherFeedAreRefused() {
    Partition partition = partition("refused");
    try (FeedRecorder reader = FeedRecorder.started(partition.changes(new ChangeOptions()))) {
      ChangeOptions foreign = after(reader.feed().cursor()).setStartOver(true);
      Borough node = CLUSTER.node(0);
      assertRefused(partition("another").changes(foreign), ErrorCode.INVALID_CURSOR);
      assertRefused(node.changes(partition.name(), foreign), ErrorCode.INVALID_CURSOR);
      assertRefused(partition.changes(null), ErrorCode.INVALID_ARGUMENT);
      assertRefused(node.changes(null, new ChangeOptions()), ErrorCode.INVALID_ARGUMENT);
      assertRefused(node.changes("\ud800", new ChangeOptions()), ErrorCode.NAME_INVALID);
      assertRefused(partition.changes(new ChangeOptions().setRange(KeyRange.prefix(Buffer.buffer(new byte[70_000])))),
          ErrorCode.KEY_TOO_LARGE);
    }
  }

  /** The reader would wait for ever, and then skip the writes up to its cursor. */
  @Test
  void aCursorBeyondTheLastWriteOrOfAnotherClusterIsRefused() {
    Partition partition = partition("ahead");
    String cluster = await(CLUSTER.node(0).ring()).clusterId();
    assertRefused(partition.changes(after(Cursors.of(cluster, partition.name(), 1L << 40))), ErrorCode.INVALID_CURSOR);
    assertRefused(partition.changes(after(Cursors.of("another", partition.name(), 0))), ErrorCode.INVALID_CURSOR);
  }

  private static void assertRefused(ChangeStream feed, ErrorCode code) {
    assertThat(failureCode(feed.started())).isEqualTo(code);
    assertThat(new FeedRecorder(feed).failure()).isEqualTo(code);
  }
}
