package io.borough.verticles.storage.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.KeyRange;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.feed.ChangeReader;
import io.borough.impl.message.feed.FeedMessages.FeedPoll;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageType;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.feed.history.FeedLogs;
import io.borough.verticles.storage.format.AppliedState;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@UnitTest
class FeedWindowTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final int CAPACITY = 100_000;

  @TempDir
  private static Path root;

  private final List<OpenPoll> woken = new ArrayList<>();
  private final FeedLogs noFiles = new FeedLogs(0, 0, Ticker.SYSTEM);
  private final FeedWindows windows = new FeedWindows(CAPACITY, noFiles, woken::addAll);
  private final FeedWindow window = windows.open(SHARD, root, 10, () -> null, List.of(), 10);
  private final ManualTicker ticker = new ManualTicker();

  private static void put(FeedWindow into, String partition, int bytes) {
    append(into, 1, Command.of(partition, new Mutation.Put(Buffer.buffer("k"), Buffer.buffer(new byte[bytes]))));
  }

  /** Appends an entry of which the first commands have taken effect. */
  private static void append(FeedWindow into, int applied, Command... commands) {
    byte[] entry = new CommandBatch(0,
        Stream.of(commands).map(command -> new CommandBatch.Item(null, command.toBytes())).toList()).toBytes();
    FeedRecord.Builder record = new FeedRecord.Builder(into.head(), commands.length);
    IntStream.range(0, applied).forEach(i -> record.applied(LogEntry.of(entry).commands().get(i), into.head() + 1 + i));
    into.append(record.build(entry, new AppliedState(1, 1, into.head() + applied, 0, 0), 0));
  }

  private OpenPoll waiting(String name, boolean byPrefix) {
    FeedScope scope = new FeedScope(SHARD, 0, -1, name, byPrefix, Buffer.buffer(), null, true, true);
    FeedPoll request = new FeedPoll(scope, window.head(), 1_000, 1_000, true, false);
    Inbound<FeedPoll> inbound = new Inbound.OneWay<>(new BusId("reader.1"), MessageType.FEED_POLL, request, ticker);
    OpenPoll poll = new OpenPoll(inbound, window, 1_000);
    assertThat(window.await(poll)).isTrue();
    return poll;
  }

  @Test
  void aWriteWakesOnlyThePollsOfItsPartitionAndPrefixesWhichThenReadNothingEarlier() {
    OpenPoll own = waiting("order/1", false);
    OpenPoll prefix = waiting("order/", true);
    OpenPoll other = waiting("order/12", true);
    put(window, "cart/1", 1);
    assertThat(woken).isEmpty();

    put(window, "order/1", 1);
    assertThat(woken).containsExactlyInAnyOrder(own, prefix).allMatch(poll -> poll.position() == 11);
    ticker.advanceMs(1_000);
    windows.releaseDue();
    assertThat(woken).endsWith(other);
    assertThat(other.position()).isEqualTo(12);
  }

  /** Otherwise the reader's cursor would be out of every window when this node dies. */
  @Test
  void aQuietPollIsAnsweredLongBeforeItsCursorIsEvicted() {
    OpenPoll quiet = waiting("quiet", false);
    while (woken.isEmpty()) {
      put(window, "busy", 1_000);
    }
    assertThat(windows.bytes()).isBetween(CAPACITY / 5L, CAPACITY / 3L);
    assertThat(quiet.mayWait()).isFalse();
    assertThat(quiet.position()).isEqualTo(window.head());
  }

  /** Each write wakes the poll of a range, which is with a worker just when the waiting polls are answered. */
  @Test
  void aPollThatSkipsEveryWriteOfItsPartitionIsAnsweredAsEarly() {
    OpenPoll skipping = waiting("busy", false);
    do {
      put(window, "busy", 1_000);
      skipping.pass(window.head());
    } while (window.await(skipping) && windows.bytes() < CAPACITY / 2);
    assertThat(windows.bytes()).isBetween(CAPACITY / 5L, CAPACITY / 3L);
    assertThat(skipping.mayWait()).isFalse();
    assertThat(waiting("busy", false).mayWait()).as("the reader's next poll").isTrue();
  }

  @Test
  void allWindowsShareTheCapacityAndTheNewestRecordStaysHoweverLarge() {
    FeedWindow other = windows.open(ShardId.of(2), root, 0, () -> null, List.of(), 0);
    put(window, "p", 40_000);
    put(window, "p", 40_000);
    put(other, "q", 40_000);
    assertThat(window.after(10)).isNull();
    assertThat(window.after(11).records()).hasSize(1);

    put(other, "q", 2 * CAPACITY);
    assertThat(window.after(11)).isNull();
    assertThat(window.after(12)).extracting(FeedSlice::records, FeedSlice::end, FeedSlice::applied)
        .containsExactly(List.of(), 12L, 12L);
    assertThat(other.after(1).records()).hasSize(1);
    other.close();
    assertThat(windows.bytes()).isZero();
  }

  @Test
  void anErasedPartitionsEarlierChangesLeaveFeedsAtOnceAndTheFilesByAScrub(@TempDir Path folder) throws IOException {
    FeedWindows withFiles = new FeedWindows(CAPACITY, new FeedLogs(1 << 20, 0, Ticker.SYSTEM), woken::addAll);
    FeedWindow history = withFiles.open(SHARD, folder, 0, () -> null, List.of(), 0);
    append(history, 2, putOf("ada", "secret-put"), putOf("bob", "b1"));
    append(history, 1, putOf("bob", "b2"), putOf("ada", "secret-refused"));
    history.append(new FeedRecord(1, 1, 0, 0, 3, 4, new byte[0], new int[0], List.of(
        new FeedRecord.Expired("ada", Buffer.buffer("secret-expired"), false),
        new FeedRecord.Expired("bob", Buffer.buffer("b1"), false))));
    history.hide("ada", 6);
    append(history, 3, putOf("ada", "secret-last"), Command.of("ada", new Mutation.Drop()), putOf("ada", "anew"));
    List<String> left = List.of("2 PUT b1", "3 PUT b2", "4 EXPIRED b1", "6 DROPPED null", "7 PUT anew");
    Path file = folder.resolve("history/0000000000000000000.feed");

    assertThat(changesOf(history.after(0))).isEqualTo(changesOf(history.fromFiles(0))).isEqualTo(left);
    assertThat(file).content(StandardCharsets.ISO_8859_1).contains("secret-put", "secret-refused", "secret-expired");
    history.scrub(null);
    assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain("secret");
    assertThat(changesOf(history.after(0))).isEqualTo(left);
    history.close();
    FeedWindow reopened = withFiles.open(SHARD, folder, 7, () -> null, List.of(), 7);
    assertThat(changesOf(reopened.fromFiles(0))).isEqualTo(left);
    reopened.close();
  }

  private static Command putOf(String partition, String key) {
    return Command.of(partition, new Mutation.Put(Buffer.buffer(key), Buffer.buffer()));
  }

  private static List<String> changesOf(FeedSlice slice) {
    FeedScope all = new FeedScope(SHARD, 0, -1, "", true, Buffer.buffer(), null, true, true);
    List<String> changes = new ArrayList<>();
    new ChangeReader(PageBuilder.pageOf(new FeedPoll(all, 0, 0, 1_000, true, false), 0, slice).changes(),
        KeyRange.all()).forEachRemaining(each -> changes.add(each.revision() + " " + each.kind() + " " + each.key()));
    return changes;
  }

  @Test
  void aSliceOfALongHistoryEndsWhereItsRecordsDo() {
    FeedWindow large = new FeedWindows(1 << 24, noFiles, woken::addAll).open(SHARD, root, 0, () -> null, List.of(), 0);
    IntStream.range(0, FeedWindow.SLICE_RECORDS + 5).forEach(i -> put(large, "p", 1));
    FeedSlice slice = large.after(2);
    assertThat(slice.records().get(0).revision()).isEqualTo(3);
    assertThat(slice.end()).isEqualTo(FeedWindow.SLICE_RECORDS + 2).isEqualTo(slice.applied() - 3);
  }
}
