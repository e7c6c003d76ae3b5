package io.borough.verticles.storage;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.put;
import static io.borough.verticles.storage.StoreFixture.putFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.KeyRange;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.TaskChange;
import io.borough.impl.command.TaskCondition;
import io.borough.impl.command.WriteId;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanNext;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.message.feed.ChangeReader;
import io.borough.impl.message.feed.FeedMessages.FeedPage;
import io.borough.impl.message.feed.FeedMessages.FeedPoll;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.message.feed.FeedMessages.FeedSnapshotOpen;
import io.borough.impl.message.feed.FeedMessages.RecentWrite;
import io.borough.impl.message.feed.FeedMessages.RecentWritesRequest;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.options.FeedOptions;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.storage.DirectMessenger.Asked;
import io.borough.verticles.storage.feed.FeedServer;
import io.borough.verticles.storage.feed.FeedWindow;
import io.borough.verticles.storage.feed.history.FeedLogs;
import io.borough.verticles.storage.format.KeyLayout;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a store records for feeds, and how its node answers polls from that. */
@UnitTest
class FeedPollsTest extends OpenStore {
  private static final FeedScope ALL = new FeedScope(SHARD, 0, -1, "", true, Buffer.buffer(), null, true, true);
  private static final FeedScope LOWER =
      new FeedScope(SHARD, 0, Long.MAX_VALUE, "", true, Buffer.buffer(), null, true, true);

  private final ManualTicker ticker = new ManualTicker();

  @BeforeEach
  @Override
  void open() {
    stores = new RocksStores(StoreFixture.options(), new FeedOptions(), ticker);
    stores.open(SHARD, root.resolve("shard"), null);
    store = stores.find(SHARD);
  }

  @SuppressWarnings("unchecked") // the message is a poll
  private static Future<FeedPage> ask(FeedServer server, FeedPoll poll) {
    Asked asked = new Asked(poll, 30_000);
    server.poll((Inbound<FeedPoll>) (Inbound<?>) asked);
    return asked.answer().map(FeedPage.class::cast);
  }

  private Future<FeedPage> poll(long after, int waitMs) {
    return ask(stores.feeds(), new FeedPoll(ALL, after, waitMs, 1 << 16, true, false));
  }

  private static List<Change> changes(Future<FeedPage> page) {
    List<Change> changes = new ArrayList<>();
    new ChangeReader(await(page).changes(), KeyRange.all()).forEachRemaining(changes::add);
    return changes;
  }

  private List<Change> recent(String partition, int limit) {
    List<Change> changes = new ArrayList<>();
    stores.feeds().recentWrites(new RecentWritesRequest(SHARD, partition, limit)).writes()
        .forEach(write -> new ChangeReader(write.changes(), KeyRange.all()).forEachRemaining(changes::add));
    return changes;
  }

  @Test
  void theRecentWritesOfAPartitionAreItsLastOnesAndNoneBeforeItsErasure() {
    apply(100, put("p", "a", "v"), put("p", "b", "v"), put("p2", "other", "v"), putFor(1, "p", "c", "v"));
    apply(LogEntry.expire(FeatureLevel.NEWEST, 200, 10));
    assertThat(recent("p", 3)).extracting(Change::kind, Change::key)
        .containsExactly(tuple(Kind.PUT, bytes("b")), tuple(Kind.PUT, bytes("c")), tuple(Kind.EXPIRED, bytes("c")));

    apply(200, Command.of("p", new Mutation.Erase()));
    assertThat(recent("p", 9)).extracting(Change::kind).containsExactly(Kind.DROPPED);
  }

  @Test
  void aRecentWriteNamesTheTaskWhoseResultItHasTaken() {
    apply(0, Command.of("p", new TaskChange.Start("charge", "card", Buffer.buffer())));
    apply(0, put("p", "k", "paid").with(new TaskCondition.IsStarted("charge", TaskChange.MAX_NUMBERED).toCondition()),
        put("p", "k", "sent"));
    assertThat(stores.feeds().recentWrites(new RecentWritesRequest(SHARD, "p", 9)).writes()).map(RecentWrite::task)
        .containsExactly("charge", null);
  }

  @Test
  void recentWritesEndAtABoundOfBytesAndALargeOneLacksItsValues() {
    for (int i = 0; i < 7; i++) {
      apply(0, put("p", "k", "v".repeat(110_000)));
    }
    apply(0, put("p", "k", "v".repeat(140_000)));
    assertThat(recent("p", 9)).extracting(change -> change.value() != null)
        .containsExactly(true, true, true, true, true, false);
  }

  @Test
  void aRepeatedWriteIsRecordedOnce() {
    UUID session = new UUID(1, 2);
    byte[] command = put("p", "k", "v").toBytes();
    apply(StoreFixture.entry(0, List.of(new CommandBatch.Item(WriteId.registering(session), command))));
    byte[] entry = StoreFixture.entry(0, List.of(new CommandBatch.Item(new WriteId(session, 1, 1), command)));
    assertThat(apply(entry)).isEqualTo(apply(entry)).extracting(CommandResult::status)
        .containsExactly(CommandResult.Status.APPLIED);
    assertThat(changes(poll(0, 0))).hasSize(1);
  }

  @Test
  void oneExpiryIsOneWriteWithTheKeysAndAnchorsOfSeveralPartitions() {
    apply(100, putFor(1, "p", "k", "v"), putFor(1, "p", "kept", "v"), put("p", "kept", "for ever"),
        Command.of("q", new Mutation.PutAnchor(bytes("blob"), bytes(""), 2)));
    apply(LogEntry.expire(FeatureLevel.NEWEST, 200, 10));
    assertThat(changes(poll(4, 0)))
        .extracting(Change::kind, Change::partition, Change::key, Change::range, Change::revision, Change::last)
        .containsExactly(tuple(Kind.EXPIRED, "p", bytes("k"), null, 5L, false),
            tuple(Kind.CLEAR, "q", null, KeyRange.all().gte(bytes("blob")).lt(bytes("bloc")), 5L, true));
  }

  @Test
  void anImportedEntryWhoseTimeHasPassedIsAnExpiry() {
    apply(100, new Command.Builder("p").add(new Mutation.PutUntil(bytes("late"), bytes("v"), 100, false))
        .add(new Mutation.PutUntil(bytes("kept"), bytes("v"), 101, false)).build());
    assertThat(changes(poll(0, 0))).extracting(Change::kind, Change::expiresAt)
        .containsExactly(tuple(Kind.EXPIRED, null), tuple(Kind.PUT, Instant.ofEpochMilli(101)));
  }

  @Test
  void aPageHasWholeWritesAndExceedsItsSizeOnlyWhenThePollAllowsIt() {
    Command batch = put("p", "a", "v".repeat(100)).withLast(List.of(new Mutation.Delete(bytes("b"))));
    apply(0, batch, batch);
    FeedPage refused = await(ask(stores.feeds(), new FeedPoll(ALL, 0, 0, 140, false, false)));
    assertThat(refused).isEqualTo(new FeedPage(Buffer.buffer(), 0, 2));

    Future<FeedPage> first = ask(stores.feeds(), new FeedPoll(ALL, 0, 0, 140, true, false));
    assertThat(changes(first)).extracting(Change::revision).containsExactly(1L, 1L);
    assertThat(first.result().revision()).isEqualTo(1);
    assertThat(changes(poll(1, 0))).extracting(Change::revision).containsExactly(2L, 2L);
  }

  private Path history() {
    return root.resolve("shard").resolve(FeedLogs.FOLDER);
  }

  @Test
  void theWindowOutlivesACloseWithoutTheChangesOfAnErasedPartition() throws IOException {
    apply(0, put("p", "first", "v"), put("erased", "k", "secret"));
    apply(0, put(".view/v", "h", "cursor"));
    apply(0, Command.of("erased", new Mutation.Erase()));
    apply(0, put(".view/v", "h", "cursor"));
    List<Change> before = changes(poll(0, 0));
    stores.close();
    assertThat(DurableFiles.list(history())).singleElement(InstanceOfAssertFactories.PATH)
        .content(StandardCharsets.ISO_8859_1).contains("first").doesNotContain("secret");

    open();

    assertThat(changes(poll(0, 0))).hasSize(2).isEqualTo(before);
    assertThat(await(poll(0, 0)).revision()).isEqualTo(5);
    assertThat(history()).doesNotExist();
  }

  @Test
  void aPurgeRemovesASavedWindowThatTheOpeningHasFailedToDelete() throws IOException {
    Files.writeString(Files.createDirectory(history()).resolve("left"), "secret");

    store.purge(List.of("erased"));

    assertThat(history()).doesNotExist();
  }

  /** Without a saved window, as after a crash, or with a damaged one. */
  @ParameterizedTest
  @CsvSource({"11, false, 4", "12, false, 2", "12, true, 2"})
  void aCursorBehindTheLastChangeNeedsNoHistoryFromLevel12On(int level, boolean damaged, long oldest)
      throws IOException {
    for (String partition : List.of(".view/v", "p", ".view/v", ".view/v")) {
      CommandBatch.Item write = new CommandBatch.Item(null, put(partition, "k", "v").toBytes());
      apply(new CommandBatch(0, List.of(write)).toBytes(level));
    }
    stores.close();
    if (damaged) {
      Files.writeString(DurableFiles.list(history()).get(0), "damaged");
    } else {
      DurableFiles.delete(history());
    }

    open();

    assertThat(await(poll(oldest, 0))).isEqualTo(new FeedPage(Buffer.buffer(), 4, 4));
    assertThat(failureCode(poll(oldest - 1, 0))).isEqualTo(ErrorCode.COMPACTED);
    assertThat(store.<byte[]>onCurrent(current -> current.use("read", db -> db.get(KeyLayout.UNCHANGED_KEY))))
        .isEqualTo(level == 11 ? null : HexFormat.of().parseHex("00000000000000020000000000000004"));
  }

  @Test
  void aReplicaThatIsBehindThePollWaits() {
    Future<FeedPage> page = poll(1, 10_000);
    apply(0, put("p", "known", "v"));
    apply(0, put("p", "new", "v"));
    assertThat(changes(page)).extracting(Change::key).containsExactly(bytes("new"));
  }

  @Test
  void anInstalledSnapshotAndALeapLeaveNoHistory() {
    ShardStore leader = stores.open(ShardId.of(2), root.resolve("leader"), null);
    leader.apply(1, 5, StoreFixture.entry(put("p", "a", "v"), put("p", "b", "v")));
    leader.checkpoint(root.resolve("snapshot"));
    apply(0, put("p", "a", "v"));
    Future<FeedPage> waiting = poll(1, 10_000);

    store.install(root.resolve("snapshot"));
    assertThat(failureCode(waiting)).isEqualTo(ErrorCode.COMPACTED);
    assertThat(changes(poll(2, 0))).isEmpty();
    store.leap(1_000);
    assertThat(failureCode(poll(2, 0))).isEqualTo(ErrorCode.COMPACTED);
  }

  private long openSnapshot(FeedScope scope, String afterPartition, Buffer afterKey) {
    return stores.scans().open(RocksStore::feedSnapshot, store, new FeedSnapshotOpen(scope, afterPartition, afterKey),
        new BusId("reader.1"))
        .scanId();
  }

  @Test
  void aSnapshotBeginsAfterAnEntryOfItsFirstPartition() {
    String lower = nameIn(false);
    String upper = nameIn(true);
    apply(0, put(lower, "a", "1"), put(lower, "b", "2"), put(upper, "a", "3"));
    assertThat(stores.scans().next(new ScanNext(openSnapshot(ALL, lower, bytes("a")), null)).entries())
        .extracting(ScanEntry::value).containsExactly(bytes(lower), bytes("2"), bytes(upper), bytes("3"));
    assertThat(stores.scans().next(new ScanNext(openSnapshot(LOWER, upper, bytes("")), null)))
        .returns(List.of(), ScanPage::entries).returns(true, ScanPage::last);
  }

  @Test
  void aSnapshotThatIsKeptOpenStaysWhereItIs() {
    apply(0, put("p", "k", "v"));
    long id = openSnapshot(ALL, null, null);
    assertThat(stores.scans().next(new ScanNext(id, Buffer.buffer()))).isEqualTo(new ScanPage(id, List.of(), false));
    assertThat(stores.scans().next(new ScanNext(id, null)).entries()).extracting(ScanEntry::value)
        .containsExactly(bytes("p"), bytes("v"));
  }

  @Test
  void aShardWithAnotherArcThanTheFeedExpectsSkipsNothing() {
    apply(LogEntry.setArc(FeatureLevel.NEWEST, 0, new Arc(0, -1, 1, List.of(), List.of("hot"))));
    assertThat(failureCode(poll(0, 0))).isEqualTo(ErrorCode.PARTITION_MOVED);
  }

  /** As when a split is abandoned. */
  @Test
  void aNarrowedShardServesOnlyItsHalfAndHasTheOtherHalfsExpiriesWhenItIsWholeAgain() {
    String lower = nameIn(false);
    String upper = nameIn(true);
    apply(100, putFor(1, lower, "k", "v"), putFor(1, upper, "k", "v"), put(upper, "kept", "v"));
    Future<FeedPage> waiting = poll(3, 10_000);
    apply(LogEntry.setArc(FeatureLevel.NEWEST, 100, new Arc(0, Long.MAX_VALUE, 1, List.of(), List.of())));
    assertThat(failureCode(waiting)).isEqualTo(ErrorCode.PARTITION_MOVED);
    assertThat(stores.scans().next(new ScanNext(openSnapshot(LOWER, null, null), null)).entries())
        .extracting(ScanEntry::value).containsExactly(bytes(lower), bytes("v"));
    apply(LogEntry.expire(FeatureLevel.NEWEST, 200, 10));

    assertThat(changes(ask(stores.feeds(), new FeedPoll(LOWER, 0, 0, 1 << 16, true, false))))
        .extracting(Change::partition, Change::kind, Change::last)
        .containsExactly(tuple(lower, Kind.PUT, true), tuple(lower, Kind.EXPIRED, true));
    FeedScope ofOlderReader = new FeedScope(SHARD, 0, -1, "", true, Buffer.buffer(), null, true, false);
    FeedPoll older = new FeedPoll(ofOlderReader, 3, 0, 1 << 16, true, false);
    assertThat(failureCode(ask(stores.feeds(), older))).as("while it may lack the ring")
        .isEqualTo(ErrorCode.PARTITION_MOVED);
    ticker.advance(Duration.ofSeconds(5));
    assertThat(failureCode(ask(stores.feeds(), older))).isEqualTo(ErrorCode.COMPACTED);

    apply(LogEntry.setArc(FeatureLevel.NEWEST, 200, new Arc(0, -1, 2, List.of(), List.of())));
    assertThat(changes(poll(3, 0))).extracting(Change::partition, Change::kind)
        .containsExactlyInAnyOrder(tuple(lower, Kind.EXPIRED), tuple(upper, Kind.EXPIRED));
  }

  /** The child may still have that history. */
  @Test
  void aShardThatLacksBothThePartitionsAndTheHistoryTellsThatTheyHaveMoved() {
    apply(LogEntry.setArc(FeatureLevel.NEWEST, 0, new Arc(0, Long.MAX_VALUE, 1, List.of(), List.of())));
    store.leap(1_000);
    assertThat(failureCode(poll(0, 0))).isEqualTo(ErrorCode.PARTITION_MOVED);
  }

  private static String nameIn(boolean upperHalf) {
    return IntStream.range(0, 100).mapToObj(i -> "p" + i).filter(name -> PartitionHash.of(name) < 0 == upperHalf)
        .findFirst().orElseThrow();
  }

  @Test
  void waitingPollsAreBoundedAndLeaveCapacityForOthers() {
    FeedServer small = new FeedServer(new FeedOptions(), new MemoryPlan(8 * 32 * 1_024), 0, Ticker.SYSTEM);
    FeedWindow window = small.windows().open(SHARD, root, 0, () -> null, List.of(), 0);
    FeedPoll waits = new FeedPoll(ALL, 0, 10_000, 100, true, false);
    List<Future<FeedPage>> waiting = IntStream.range(0, 7).mapToObj(i -> ask(small, waits)).toList();

    assertThat(failureCode(ask(small, waits))).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(changes(ask(small, new FeedPoll(ALL, 0, 0, 100, true, false)))).isEmpty();
    window.close();
    assertThat(waiting).allMatch(poll -> failureCode(poll) == ErrorCode.NOT_LEADER);
    assertThat(small.hasOpenPolls()).isFalse();
    small.close();
  }
}
