package io.borough.verticles.storage.feed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.KeyRange;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.feed.ChangeReader;
import io.borough.impl.message.feed.FeedMessages.FeedPage;
import io.borough.impl.message.feed.FeedMessages.FeedPoll;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.message.feed.FeedMessages.RecentWritesRequest;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.storage.feed.history.FeedLogs;
import io.borough.verticles.storage.format.AppliedState;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the two halves of a split have of the history before it. */
@UnitTest
class InheritedHistoryTest {
  private static final Arc LOWER = new Arc(0, Long.MAX_VALUE, 7, List.of(), List.of());
  private static final Arc UPPER = new Arc(Long.MIN_VALUE, -1, 8, List.of(), List.of());
  private static final String STAYS = nameIn(false);
  private static final String MOVES = nameIn(true);
  private static final int VALUE_BYTES = 3_000; // two fill a file

  @TempDir
  private Path folder;

  private final FeedWindows windows = new FeedWindows(100_000, new FeedLogs(1 << 18, 0, Ticker.SYSTEM), polls -> { });
  private final List<FeedWindow> opened = new ArrayList<>();
  private FeedWindow parent;

  private static String nameIn(boolean upperHalf) {
    return IntStream.range(0, 100).mapToObj(i -> "p" + i).filter(name -> PartitionHash.of(name) < 0 == upperHalf)
        .findFirst().orElseThrow();
  }

  @BeforeEach
  void writeToBothHalves() throws IOException {
    parent = open(1, 0, LOWER);
    for (int i = 1; i <= 5; i++) {
      put(parent, i % 2 == 0 ? STAYS : MOVES, i % 2 == 0 ? "stays" : "moves");
    }
  }

  @AfterEach
  void close() {
    opened.forEach(FeedWindow::close);
  }

  @Test
  void aClosedWindowLetsGoOfItsStore() throws IOException {
    Arc[] ofStore = {LOWER};
    FeedWindow window = windows.open(ShardId.of(3), rootOf(3), 0, () -> ofStore[0], List.of(), 0);
    window.close();
    ofStore[0] = UPPER;

    assertThat(window.arc()).isEqualTo(LOWER);
  }

  private Path rootOf(int shard) throws IOException {
    return Files.createDirectories(folder.resolve("shard" + shard));
  }

  private FeedWindow open(int shard, long revision, Arc arc) throws IOException {
    opened.add(windows.open(ShardId.of(shard), rootOf(shard), revision, () -> arc, List.of(), revision));
    return opened.get(opened.size() - 1);
  }

  private FeedWindow split() throws IOException {
    parent.noteSplit();
    parent.seedFiles(rootOf(2));
    put(parent, MOVES, "of the parent"); // as an expiry before the trim
    return open(2, 5, LOWER);
  }

  private static void put(FeedWindow into, String partition, String key) {
    Command put = Command.of(partition, new Mutation.Put(Buffer.buffer(key), Buffer.buffer(new byte[VALUE_BYTES])));
    byte[] entry = new CommandBatch(0, List.of(new CommandBatch.Item(null, put.toBytes()))).toBytes();
    FeedRecord.Builder record = new FeedRecord.Builder(into.head(), 1);
    record.applied(LogEntry.of(entry).commands().get(0), into.head() + 1);
    into.append(record.build(entry, new AppliedState(1, 1, into.head() + 1, 0, 0), 0));
  }

  /** Reads an arc's changes from the first revision to the head. */
  private static List<String> changes(LongFunction<FeedSlice> history, Arc arc) {
    FeedScope scope = new FeedScope(ShardId.of(1), arc.first(), arc.last(), "", true, Buffer.buffer(), null, false,
        true);
    List<String> changes = new ArrayList<>();
    FeedPage page = new FeedPage(Buffer.buffer(), 0, 1);
    while (page.revision() < page.applied()) {
      long after = page.revision();
      page = PageBuilder.pageOf(new FeedPoll(scope, after, 0, 1_000, true, false), after, history.apply(after));
      new ChangeReader(page.changes(), KeyRange.all())
          .forEachRemaining(each -> changes.add(each.revision() + " " + each.key()));
    }
    return changes;
  }

  private static List<String> recent(FeedWindow window) {
    List<String> changes = new ArrayList<>();
    RecentWriteSearch.in(window, new RecentWritesRequest(ShardId.of(2), MOVES, 9)).writes()
        .forEach(write -> new ChangeReader(write.changes(), KeyRange.all())
            .forEachRemaining(each -> changes.add(each.revision() + " " + each.key())));
    return changes;
  }

  private String filesOf(int shard) throws IOException {
    StringBuilder all = new StringBuilder();
    for (Path file : DurableFiles.list(rootOf(shard).resolve(FeedLogs.FOLDER))) {
      all.append(Files.readString(file, ISO_8859_1));
    }
    return all.toString();
  }

  @Test
  void eachHalfHasItsOwnChangesFromBeforeAndAfterTheSplitAndTheWindowHoldsThemOnce() throws IOException {
    long before = windows.bytes();
    FeedWindow child = split();
    assertThat(windows.bytes()).isLessThan(before + 2 * VALUE_BYTES);
    put(child, MOVES, "of the child");
    put(parent, STAYS, "later");

    assertThat(changes(child::after, UPPER)).isEqualTo(changes(child::fromFiles, UPPER))
        .containsExactly("1 moves", "3 moves", "5 moves", "6 of the child");
    assertThat(changes(parent::after, LOWER)).isEqualTo(changes(parent::fromFiles, LOWER))
        .containsExactly("2 stays", "4 stays", "7 later");

    child.noteSplit();
    FeedWindow grandchild = open(3, 6, LOWER);
    assertThat(changes(grandchild::after, UPPER)).isEqualTo(changes(child::after, UPPER));
  }

  @Test
  void recentWritesCrossASplitButNoErasureOnEitherSideOfIt() throws IOException {
    parent.hide(MOVES, 3);
    parent.scrub(null);
    FeedWindow child = split();
    put(child, MOVES, "of the child");
    assertThat(recent(child)).containsExactly("3 moves", "5 moves", "6 of the child");

    child.hide(MOVES, 7);
    put(child, MOVES, "anew");
    child.scrub(UPPER);
    assertThat(recent(child)).containsExactly("7 anew");
  }

  @Test
  void anotherShardWithTheSameRevisionInheritsNothing() throws IOException {
    parent.noteSplit();
    assertThat(open(3, 5, UPPER).after(0)).isNull();
  }

  @Test
  void aChildKeepsTheHistoryWhenItsParentLeavesTheNode() throws IOException {
    FeedWindow child = split();
    parent.close();
    DurableFiles.delete(rootOf(1));
    assertThat(parent.after(0)).isNull();
    assertThat(changes(child::after, UPPER)).isEqualTo(changes(child::fromFiles, UPPER))
        .containsExactly("1 moves", "3 moves", "5 moves");

    IntStream.range(0, 40).forEach(i -> put(child, MOVES, "later"));
    assertThat(parent.evictAll()).as("the bytes that no eviction has freed").isZero();
    assertThat(child.after(0)).isNull();
  }

  @Test
  void aParentThatGoesBackToAnEarlierSnapshotCutsNoFileOfTheChild() throws IOException {
    FeedWindow child = split();
    parent.close();
    assertThat(changes(open(1, 3, LOWER)::fromFiles, LOWER)).containsExactly("2 stays");
    assertThat(changes(child::fromFiles, UPPER)).containsExactly("1 moves", "3 moves", "5 moves");
  }

  @Test
  void anErasureBeforeTheSplitStaysHiddenInTheChild() throws IOException {
    parent.hide(MOVES, 5);
    parent.scrub(null);
    FeedWindow child = split();
    assertThat(changes(child::after, UPPER)).isEqualTo(changes(child::fromFiles, UPPER)).containsExactly("5 moves");
  }

  @Test
  void anErasureInTheChildHidesInheritedChangesAndScrubsLeaveThemInNeitherHalf() throws IOException {
    FeedWindow child = split();
    child.hide(MOVES, 6);
    put(child, MOVES, "anew");
    child.scrub(UPPER);
    assertThat(changes(child::after, UPPER)).isEqualTo(changes(child::fromFiles, UPPER)).containsExactly("6 anew");
    assertThat(filesOf(2)).doesNotContain("moves", "stays");

    assertThat(filesOf(1)).contains("moves");
    parent.scrub(LOWER);
    assertThat(filesOf(1)).doesNotContain("moves", "of the parent");
    assertThat(changes(parent::fromFiles, LOWER)).containsExactly("2 stays", "4 stays");
  }
}
