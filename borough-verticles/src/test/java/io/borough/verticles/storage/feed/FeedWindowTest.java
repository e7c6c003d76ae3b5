package io.borough.verticles.storage.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.Ticker;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.CommandBatch;
import io.borough.impl.command.LogEntry;
import io.borough.impl.message.FeedMessages.FeedPoll;
import io.borough.impl.message.FeedMessages.FeedScope;
import io.borough.impl.message.MessageType;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.borough.verticles.storage.format.AppliedState;
import io.borough.verticles.storage.history.FeedLogs;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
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
  private final FeedWindow window = windows.open(SHARD, root, 10, () -> null);
  private final ManualTicker ticker = new ManualTicker();

  private static void put(FeedWindow into, String partition, int bytes) {
    Mutation put = new Mutation.Put(Buffer.buffer("k"), Buffer.buffer(new byte[bytes]));
    byte[] command = Command.of(partition, put).toBytes();
    byte[] entry = new CommandBatch(0, List.of(new CommandBatch.Item(null, command))).toBytes();
    FeedRecord.Builder record = new FeedRecord.Builder(into.head(), 1);
    record.applied(LogEntry.of(entry).commands().get(0), into.head() + 1);
    into.append(record.build(entry, new AppliedState(1, 1, into.head() + 1, 0, 0), 0));
  }

  private OpenPoll waiting(String name, boolean byPrefix) {
    FeedScope scope = new FeedScope(SHARD, 0, -1, name, byPrefix, Buffer.buffer(), null, true);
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
    FeedWindow other = windows.open(ShardId.of(2), root, 0, () -> null);
    put(window, "p", 40_000);
    put(window, "p", 40_000);
    put(other, "q", 40_000);
    assertThat(window.after(10)).isNull();
    assertThat(window.after(11).records()).hasSize(1);

    put(other, "q", 2 * CAPACITY);
    assertThat(window.after(11)).isNull();
    assertThat(window.after(12)).isEqualTo(new FeedSlice(List.of(), 12, 12));
    assertThat(other.after(1).records()).hasSize(1);
    other.close();
    assertThat(windows.bytes()).isZero();
  }

  @Test
  void aSliceOfALongHistoryEndsWhereItsRecordsDo() {
    FeedWindow large = new FeedWindows(1 << 24, noFiles, woken::addAll).open(SHARD, root, 0, () -> null);
    IntStream.range(0, FeedWindow.SLICE_RECORDS + 5).forEach(i -> put(large, "p", 1));
    FeedSlice slice = large.after(2);
    assertThat(slice.records().get(0).revision()).isEqualTo(3);
    assertThat(slice.end()).isEqualTo(FeedWindow.SLICE_RECORDS + 2).isEqualTo(slice.applied() - 3);
  }
}
