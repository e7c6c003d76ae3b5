package io.borough.verticles.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.command.Command;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.OutboxCondition;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.PendingMessages.PendingCount;
import io.borough.impl.message.PendingMessages.PendingRequest;
import io.borough.impl.message.StorageMessages.PartitionsPage;
import io.borough.impl.message.StorageMessages.PartitionsRequest;
import io.borough.impl.message.outbox.OutboxListMessages.ListedMessage;
import io.borough.impl.message.outbox.OutboxListMessages.ListedOutbox;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxRequest;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxesRequest;
import io.borough.impl.message.outbox.OutboxListMessages.QueueAges;
import io.borough.impl.message.outbox.OutboxListMessages.QueueAgesRequest;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.PartitionHash;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.io.FileProblem;
import io.borough.verticles.statemachine.outbox.NewMessage;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.inventory.PendingQuery;
import io.borough.verticles.storage.outbox.OutboxPages;
import io.borough.verticles.storage.outbox.OutboxSummaries;
import io.borough.verticles.storage.query.PartitionQueries;
import io.borough.verticles.storage.stopped.StoreSeed;
import io.borough.verticles.storage.stopped.StoreVerifier;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** The records of outboxes: their bytes, what is measured of them, and what {@code borough verify} finds. */
@UnitTest
class OutboxStoreTest extends OpenStore {
  static final Buffer MESSAGE =
      new StoredMessage(StoredMessage.encode(Payload.of("m")), null, null, 0, null, null).toBuffer();

  static Buffer refusal(long number) {
    return new StoredMessage.Refusal(number, new HandlerRefusal(409, "NO", "no", null), "not undone").toBuffer();
  }

  private static Command send(String sender, String receiver) {
    return Command.of(sender, new OutboxChange.Send(receiver, MESSAGE, 0));
  }

  private static Command failed(String sender, String receiver, long number, int failures) {
    return Command.of(sender, new OutboxChange.NoteFailure(receiver, number,
        new DeliveryFailure(number, failures, "x", null).toBuffer(), 1_000));
  }

  private Path checkpoint(String name) {
    store.checkpoint(root.resolve(name));
    return root.resolve(name);
  }

  @Test
  void theRecordsAreTheseBytes() throws RocksDBException {
    Buffer message = Buffer.buffer("m");
    apply(256, new Command("p", 0, List.of(), List.of(new OutboxChange.Send("r", message, 0),
        new OutboxChange.Send("r", message, 2), new OutboxChange.SetMark("s", 9),
        new OutboxChange.NoteFailure("r", 1_024, Buffer.buffer("f"), 3),
        new OutboxChange.AddDeadLetter(7, "r", message, Buffer.buffer("n")))));
    String name = HexFormat.of().toHexDigits(PartitionHash.of("p")) + "0001 70";
    String revision = " 0000000000000001 ";

    assertThat(StoreFixture.contents(checkpoint("bytes")).entrySet()).map(each -> each.getKey() + "=" + each.getValue())
        .filteredOn(record -> !record.startsWith("00") || record.startsWith("006f7574626f78"))
        .containsExactlyElementsOf(Stream.of(
            "00 6f7574626f78 = 0000000000000001 0000000000000001 0000000000000001",
            "05" + name + "0001 72 0000000000000400 = 02" + revision + "0000000000000100 6d",
            "06" + name + "73 = 01" + revision + "0000000000000009",
            "07" + name + "0000000000000007 = 02" + revision + "0000000000000100 00000001 72 00000001 6d 00000001 6e",
            "08" + name + "0001 72 0000000000000401 = 02" + revision + "0000000000000102 6d",
            "09" + name + "= 01" + revision + "0000000000000003",
            "0a" + name + "0001 72 = 02" + revision + "0000000000000103 0000000000000400 0000000000000400 00000001 66",
            "15 0000000000000102" + name + "0001 72 0000000000000401 =").map(each -> each.replace(" ", "")).toList());
  }

  @Test
  void eachQueuedMessageIsReportedWithItsPredecessor() {
    List<NewMessage> reported = new ArrayList<>();
    store.onMessages(reported::addAll);
    apply(1, send("p", "r"), send("p", "r"));
    apply(1, send("p", "r").with(new OutboxCondition.HoldsAtMost(0).toCondition()), send("p", "r"), send("p", "q"));
    apply(1, Command.of("p", new OutboxChange.RemoveArrived("r", 3 * 1_024)), send("p", "r"));
    apply(1, Command.of("p", new OutboxChange.RemoveArrived("q", 4 * 1_024)));
    apply(1, send("p", "q"));

    assertThat(reported).containsExactly(reported("r", 1, 0), reported("r", 2, 1), reported("r", 3, 2),
        reported("q", 4, 0), reported("r", 6, 0), reported("q", 8, 0));
  }

  private static NewMessage reported(String receiver, long revision, long formerRevision) {
    return new NewMessage(receiver, new QueuedMessage("p", revision * 1_024, MESSAGE, null), formerRevision * 1_024);
  }

  @Test
  void moreQueuesThanStayInMemoryAreCountedAndRemoved() {
    List<String> senders = IntStream.range(0, 3_000).mapToObj(i -> "p" + i).toList();
    Command[] sends = senders.stream().map(sender -> send(sender, "r")).toArray(Command[]::new);
    apply(1, sends);
    apply(1, sends);
    apply(1, senders.stream().map(sender -> Command.of(sender, new OutboxChange.RemoveArrived("r", 3_000 * 1_024)))
        .toArray(Command[]::new));

    assertThat(store.outboxTotals().queued()).isEqualTo(3_000);
    assertThat(problemsOf(checkpoint("many"))).isEmpty();
  }

  @Test
  void aQueueIsStuckAfterTenFailuresOrTenMinutes() {
    apply(1_000, send("old", "r"));
    apply(500_000, send("ten", "r"), send("nine", "r"), send("ten", "other"));
    apply(500_000, failed("ten", "r", 2 * 1_024, 10), failed("nine", "r", 3 * 1_024, 9));

    assertThat(needingAttention(600_999)).containsExactly(new ListedOutbox("ten", 2, 0, 1, 100_999));
    assertThat(needingAttention(601_000)).contains(new ListedOutbox("old", 1, 0, 1, 600_000)).hasSize(2);
    List<QueueAges> pages = new ArrayList<>(List.of(ages(null)));
    pages.add(ages(pages.get(0).last()));
    assertThat(pages.get(1).last()).isNull();
    assertThat(pages.get(0).stuck() + pages.get(1).stuck()).isEqualTo(2);
    assertThat(pages).map(QueueAges::oldestAgeMs).contains(600_000L);
    assertThat(pages.get(0).plus(pages.get(1)).unstuckAgeMs()).isEqualTo(101_000);
  }

  /** Until a split has ended, a store has the records of the other half too. */
  @Test
  void noListingOrCountHasTheRecordsOutsideTheArc() {
    List<String> names = Stream.of("a", "b", "c")
        .sorted(Comparator.comparing(PartitionHash::of, Long::compareUnsigned)).toList();
    names.forEach(name -> apply(1_000, send(name, "r"), StoreFixture.put(name, "k", "v"),
        Command.of(name, new OutboxChange.AddDeadLetter(7, "r", MESSAGE, refusal(7)))));
    String held = names.get(1);
    long point = PartitionHash.of(held);
    setArc(new Arc(point, point, 1, List.of(), List.of()));

    assertThat(PartitionQueries.list(store, new PartitionsRequest(SHARD, point, null, "", 2, 0), new ManualTicker()))
        .isEqualTo(new PartitionsPage(SHARD, List.of(held), null, point));
    OutboxesRequest request = new OutboxesRequest(SHARD, point, null, "", true, 0, 9, null);
    assertThat(OutboxSummaries.list(store, request, new ManualTicker())
        .outboxes()).map(ListedOutbox::partition).containsExactly(held);
    assertThat(ages(null)).isEqualTo(new QueueAges(1, 600_000, 0, null, List.of(held), List.of(held)));
    assertThat(PendingQuery.page(store, new PendingRequest(SHARD, point, null, "*", List.of()), new ManualTicker())
        .counts()).map(PendingCount::count).containsExactly(1L, 1L);
  }

  /** The page would claim the whole former arc, of which the split may have removed a half. */
  @Test
  void aPageIsRefusedWhenTheArcChangesWhileItIsRead() {
    setArc(new Arc(0, -1, 1, List.of(), List.of()));
    assertThatThrownBy(() -> PartitionQueries.withinArc(store, SHARD, 0, arc -> {
      setArc(new Arc(0, Long.MAX_VALUE, 2, List.of(), List.of()));
      return arc;
    })).isInstanceOfSatisfying(BoroughException.class,
        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.PARTITION_MOVED));
  }

  private void setArc(Arc arc) {
    store.apply(1, store.appliedIndex() + 1, LogEntry.setArc(1, 0, arc));
  }

  private QueueAges ages(QueueName after) {
    return OutboxSummaries.ages(store, new QueueAgesRequest(SHARD, after, 601_000, 3, Long.MAX_VALUE));
  }

  private List<ListedOutbox> needingAttention(long nowMs) {
    OutboxesRequest request = new OutboxesRequest(SHARD, 0, null, "", false, nowMs, 9, null);
    return OutboxSummaries.list(store, request, new ManualTicker()).outboxes();
  }

  /** A receiver's mark may be that of a message which only the lost copies had. */
  @Test
  void aRecoveredStoreNumbersItsMessagesAboveThoseOfTheLostCopies() throws IOException {
    apply(1_000, send("p", "r"));
    Path older = checkpoint("older");
    long lost = apply(1_000, send("p", "r"), send("p", "r")).get(1).revision() * OutboxChange.MAX_MESSAGES;
    try (StoreSeed seed = StoreSeed.make(SHARD, root.resolve("seed"), older)) {
      seed.leap(Long.MAX_VALUE);
      seed.snapshot(root.resolve("recovered"));
    }
    store.install(root.resolve("recovered"));

    apply(2_000, send("p", "r"));

    List<ListedMessage> messages = OutboxPages.messages(store, new OutboxRequest(SHARD, "p", null, 9)).messages();
    assertThat(messages).hasSize(2);
    assertThat(messages.get(1).place().number()).isGreaterThan(lost).isGreaterThan(1L << 53);
  }

  /** A mark is the only record whose absence no other record shows. */
  @Test
  void verifyFindsEveryRecordThatIsMissingOrCut() throws RocksDBException {
    apply(1_000, send("p", "r"), send("p", "r"), Command.of("p", new OutboxChange.Send("r", MESSAGE, 5)),
        Command.of("q", new OutboxChange.AddDeadLetter(7, "r", MESSAGE, refusal(7))), failed("p", "r", 1_024, 1),
        Command.of("p", new OutboxChange.SetMark("s", 9)));
    Path folder = checkpoint("damaged");
    Map<String, String> records = StoreFixture.contents(folder);
    records.keySet().removeIf(key -> key.startsWith("00") && !key.equals("006f7574626f78"));
    assertThat(records).hasSize(10);
    assertThat(problemsOf(folder)).isEmpty();

    try (Options options = new Options(); RocksDB db = RocksDB.open(options, folder.toString())) {
      for (Map.Entry<String, String> record : records.entrySet()) {
        byte[] key = HexFormat.of().parseHex(record.getKey());
        byte[] value = HexFormat.of().parseHex(record.getValue());
        if (key[0] != KeySpace.MARK.id()) {
          db.delete(key);
          assertThat(problemsOf(folder)).as("without " + record.getKey()).hasSize(1);
        }
        if (value.length > 0) {
          db.put(key, Arrays.copyOf(value, value.length - 1));
          assertThat(problemsOf(folder)).as("with a part of " + record.getKey()).hasSize(1);
        }
        db.put(key, value);
      }
    }
  }

  static List<FileProblem> problemsOf(Path folder) {
    List<FileProblem> problems = new ArrayList<>();
    new StoreVerifier(problems::add, file -> true).verify(folder);
    return problems;
  }
}
