package io.borough.verticles.storage;

import static io.borough.verticles.entry.CommandResult.Status.APPLIED;
import static io.borough.verticles.entry.CommandResult.Status.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.UnavailableException;
import io.borough.impl.client.outbox.StoredMessage.Refusal;
import io.borough.impl.command.Command;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.OutboxChange.SetAside;
import io.borough.impl.command.OutboxCondition.MarkIs;
import io.borough.impl.command.outbox.MessageFloor;
import io.borough.impl.command.outbox.MessageFloor.OpenQueue;
import io.borough.impl.command.outbox.MessageHold;
import io.borough.impl.command.outbox.OutboxSweep;
import io.borough.impl.command.outbox.OutboxSweep.Mark;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.outbox.OutboxMessages.BatchesRequest;
import io.borough.impl.message.outbox.OutboxMessages.FloorPage;
import io.borough.impl.message.outbox.OutboxMessages.FloorRequest;
import io.borough.impl.message.outbox.OutboxMessages.MarksRequest;
import io.borough.impl.message.outbox.OutboxMessages.QueueCursor;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.message.outbox.OutboxMessages.ReceiverCursors;
import io.borough.impl.message.outbox.OutboxMessages.StoredMarksRequest;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.statemachine.outbox.OutboxTotals;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.outbox.FloorQueries;
import io.borough.verticles.storage.outbox.MessageFloors;
import io.borough.verticles.storage.outbox.OutboxQueries;
import io.borough.verticles.storage.outbox.OutboxVerifier;
import io.borough.verticles.storage.stopped.StoreSeed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

/** The floors that a store gives as the senders' shard, and that replace its marks as the receivers' shard. */
@UnitTest
class MessageFloorsTest extends OpenStore {
  private static final Arc WHOLE = new Arc(0, -1, 1, List.of(), List.of());
  private static final Mark MARK = new Mark("r", "s");

  @BeforeEach
  void holdAll() {
    apply(LogEntry.setArc(FeatureLevel.LEVEL_13, 0, WHOLE));
  }

  private static MessageFloor floor(long number, OpenQueue... open) {
    return new MessageFloor(0, -1, number, List.of(open));
  }

  private static OpenQueue open(String sender, String receiver, long number) {
    return new OpenQueue(PartitionHash.of(sender), PartitionHash.of(receiver), number);
  }

  /** Returns the command of a message's turn that has read a mark. */
  private static Command turn(String sender, long read, long number) {
    return Command.of("r", new OutboxChange.SetMark(sender, number)).with(new MarkIs(sender, read).toCondition());
  }

  private static Command send(String sender, String receiver, long delayMs) {
    return Command.of(sender, new OutboxChange.Send(receiver, OutboxStoreTest.MESSAGE, delayMs));
  }

  private CommandResult.Status statusOf(Command command) {
    return apply(0, command).get(0).status();
  }

  private CommandResult.Status sweep(Arc receivers, MessageFloor floor, Mark... marks) {
    return apply(LogEntry.sweep(FeatureLevel.LEVEL_13, 0, new OutboxSweep(receivers, List.of(floor), List.of(marks))))
        .get(0).status();
  }

  private Stream<Mark> marks() {
    return FloorQueries.marks(store, new StoredMarksRequest(SHARD, null, 9)).marks().stream().map(each -> each.name());
  }

  private long takenOf(String sender) {
    return OutboxQueries.marks(store, new MarksRequest(SHARD, "r", List.of(sender))).numbers().get(0);
  }

  private FloorPage page(Arc receivers, QueueName after, int limit, int maxNamed) {
    return FloorQueries.floor(store, new FloorRequest(SHARD, 0, receivers, after, limit, maxNamed));
  }

  private MessageFloor given(int maxNamed) {
    return page(WHOLE, null, 9, maxNamed).floor();
  }

  private Path checkpoint() {
    store.checkpoint(root.resolve("checkpoint"));
    return root.resolve("checkpoint");
  }

  private void narrow() {
    apply(LogEntry.split(FeatureLevel.LEVEL_13, 0,
        new RingSplit(9, SHARD, Long.MIN_VALUE, ShardId.of(4), new UUID(5, 6), RingSplit.State.OPEN, "")));
  }

  @Test
  void theFloorsAreTheseBytes() throws RocksDBException {
    sweep(WHOLE, new MessageFloor(2, -1, 1_024, List.of(new OpenQueue(3, 4, 5))));
    assertThat(StoreFixture.contents(checkpoint())).containsEntry("00666c6f6f7273",
        ("00000001 00000038 0000000000000002 ffffffffffffffff 0000000000000400"
            + "00000001 00000018 0000000000000003 0000000000000004 0000000000000005").replace(" ", ""));
  }

  @Test
  void aLateCopyIsRepeatedAfterItsMarkWasSweptAndTheStoreWasOpenedAgain() {
    assertThat(statusOf(turn("s", 0, 7))).isEqualTo(APPLIED);
    sweep(WHOLE, floor(8), MARK);
    store.install(checkpoint());

    assertThat(marks()).isEmpty();
    assertThat(takenOf("s")).isEqualTo(7);
    assertThat(statusOf(turn("s", 0, 7))).as("the turn of a copy that found no mark").isEqualTo(REFUSED);
    assertThat(statusOf(turn("s", 7, 8))).isEqualTo(APPLIED);
    assertThat(statusOf(turn("s", 7, 8))).isEqualTo(REFUSED);
  }

  @Test
  void aSweepKeepsAMarkThatHasRisenSinceTheLeaderReadIt() {
    apply(0, turn("s", 0, 7), turn("s", 7, 8));
    sweep(WHOLE, floor(8), MARK);
    assertThat(marks()).containsExactly(MARK);
  }

  /** Otherwise the turn would run a second time, and its actor would end. */
  @Test
  void aTurnTakesEffectAlthoughItsMarkIsSweptAfterItsRead() {
    apply(0, turn("s", 0, 7));
    sweep(WHOLE, floor(20), MARK);
    assertThat(statusOf(turn("s", 7, 20))).isEqualTo(APPLIED);
  }

  /** The next turn has seen the writes of the turn before it, which the log has refused. */
  @Test
  void noFloorStandsInForALink() {
    sweep(WHOLE, floor(20));
    assertThat(statusOf(turn("s", 0, 7))).isEqualTo(REFUSED);
    assertThat(statusOf(turn("s", 7, 20).withLink(new MarkIs("s", 7).toCondition()))).isEqualTo(REFUSED);
    assertThat(statusOf(turn("other", 19, 20).withLink(new MarkIs("s", 7).toCondition()))).isEqualTo(REFUSED);

    assertThat(apply(0, turn("s", 19, 20), turn("s", 20, 21).withLink(new MarkIs("s", 20).toCondition())))
        .map(CommandResult::status).containsExactly(APPLIED, APPLIED);
  }

  @Test
  void aStuckQueueKeepsItsMessagesNewAndHoldsBackNoMark() {
    apply(0, turn("s", 0, 7), turn("other", 0, 50));
    sweep(WHOLE, floor(99, open("s", "r", 8)), MARK, new Mark("r", "other"));
    assertThat(marks()).isEmpty();
    assertThat(takenOf("other")).isEqualTo(98);
    assertThat(statusOf(turn("s", takenOf("s"), 8))).isEqualTo(APPLIED);
  }

  /** A recovered sender has messages again that have arrived, and so gives a lower floor. */
  @Test
  void aFloorNeverFalls() {
    sweep(WHOLE, floor(99));
    sweep(WHOLE, floor(50));
    sweep(WHOLE, floor(1_000, open("s", "r", 8)));
    assertThat(takenOf("s")).isEqualTo(98);
    assertThat(takenOf("other")).isEqualTo(999);
  }

  /** Such a floor has ignored the queues to the other half, which an abandoned split gives back. */
  @Test
  void aFloorForAPartOfTheStoresPartitionsIsRefused() {
    Arc lower = new Arc(0, Long.MAX_VALUE, 9, List.of(), List.of());
    assertThat(sweep(lower, floor(99))).isEqualTo(REFUSED);
    narrow();
    assertThat(sweep(lower, floor(99))).isEqualTo(REFUSED);
    assertThat(store.memory().floors().floors()).isEqualTo(MessageFloors.NONE);
  }

  /** The senders' checkpoint may have a message that has left its queue since. A restore would set it aside. */
  @Test
  void noFloorRisesWhileABackupHoldsTheMessages() {
    apply(LogEntry.hold(FeatureLevel.LEVEL_13, 0, new MessageHold(1, 0, 100)));
    assertThat(sweep(WHOLE, floor(99))).isEqualTo(REFUSED);
    assertThat(store.memory().floors().floors()).isEqualTo(MessageFloors.NONE);
    apply(LogEntry.hold(FeatureLevel.LEVEL_13, 0, new MessageHold(1, 1, 0)));
    assertThat(sweep(WHOLE, floor(99))).isEqualTo(APPLIED);
  }

  /** The revisions of the lower half go on, while the child's continue from the narrowing. */
  @Test
  void anUntrimmedStoreGivesNoFloor() {
    narrow();
    assertThatThrownBy(() -> given(9)).isInstanceOf(UnavailableException.class);
  }

  @Test
  void aFloorNamesTheOldestQueuesAndStaysBelowTheOthers() {
    apply(0, send("a", "r", 0), send("b", "r", 0), send("c", "r", 0));
    assertThat(given(3))
        .isEqualTo(floor(4 * 1_024, open("a", "r", 1_024), open("b", "r", 2 * 1_024), open("c", "r", 3 * 1_024)));
    assertThat(given(1)).isEqualTo(floor(2 * 1_024, open("a", "r", 1_024)));

    FloorPage first = page(WHOLE, null, 2, 1);
    FloorPage second = page(WHOLE, first.last(), 2, 1);
    assertThat(second.last()).isNull();
    assertThat(first.floor().and(second.floor()).naming(1)).isEqualTo(given(1));

    long elsewhere = PartitionHash.of("r") + 1;
    assertThat(page(new Arc(elsewhere, elsewhere, 1, List.of(), List.of()), null, 9, 0).floor())
        .as("for other receivers").isEqualTo(floor(4 * 1_024));
  }

  @Test
  void aDelayedMessageAndADeadLetterHoldNoFloorAndGetNumbersAboveIt() {
    apply(0, send("a", "r", 5),
        Command.of("b", new OutboxChange.AddDeadLetter(7, "r", OutboxStoreTest.MESSAGE, OutboxStoreTest.refusal(7))));
    assertThat(given(9)).isEqualTo(floor(3 * 1_024));
    apply(9, Command.of("a", new OutboxChange.Release("r", 1_024, 5)),
        Command.of("b", new OutboxChange.EndDeadLetter(7, true)));
    assertThat(given(9).open()).containsExactly(open("a", "r", 3 * 1_024), open("b", "r", 4 * 1_024));
  }

  @Test
  void aRecoveredStoreSendsAboveTheFloorOfTheLostCopies() throws IOException {
    Path older = checkpoint();
    apply(0, send("a", "r", 0), Command.of("a", new OutboxChange.RemoveArrived("r", 1_024)));
    long lost = given(9).number();
    try (StoreSeed seed = StoreSeed.make(SHARD, root.resolve("seed"), older)) {
      seed.leap(0);
      seed.snapshot(root.resolve("recovered"));
    }
    store.install(root.resolve("recovered"));
    apply(0, send("a", "r", 0));
    assertThat(given(0).number()).isGreaterThan(lost);
  }

  /** A deposed leader's copy lies below the floor too. */
  @Test
  void aMessageThatHasLeftItsQueueIsNotSetAside() {
    apply(0, send("a", "r", 0), send("a", "r", 0));
    apply(0, Command.of("a", new OutboxChange.RemoveArrived("r", 1_024)));
    apply(0, Command.of("a", new SetAside("r", 1_024, 1_025)), Command.of("b", new SetAside("r", 1_024, 1_025)));
    assertThat(store.outboxTotals()).isEqualTo(new OutboxTotals(1, 0, 0));
    assertThat(given(9)).isEqualTo(floor(6 * 1_024, open("a", "r", 1_025)));
  }

  @Test
  void queuedMessagesBelowTheFloorBecomeDeadLettersOnceAndLaterNumbersLieFarAboveIt() throws RocksDBException {
    apply(0, send("a", "r", 0), send("a", "r", 0), send("a", "r", 0));
    Command aside = Command.of("a", new SetAside("r", 2 * 1_024, 3 * 1_024));
    apply(0, aside, aside, send("b", "r", 0));
    assertThat(store.outboxTotals()).isEqualTo(new OutboxTotals(2, 0, 2));

    Path files = checkpoint();
    assertThat(StoreFixture.contents(files))
        .containsEntry("00736b6970706564", "01 0000000000000004 00000000ffffffff".replace(" ", ""));
    store.install(files);
    apply(0, Command.of("a", new OutboxChange.EndDeadLetter(1_024, true)),
        Command.of("a", new OutboxChange.RemoveArrived("r", 3 * 1_024)));
    long skipped = (1L << 32) - 1;
    assertThat(given(9)).isEqualTo(
        floor((skipped + 9) * 1_024, open("a", "r", 3 * 1_024 + 1), open("b", "r", (skipped + 6) * 1_024)));
    assertThat(OutboxQueries.batches(store, new BatchesRequest(SHARD,
            List.of(new ReceiverCursors("r", List.of(new QueueCursor("a", 0)))), 0, 9, 999, 999))
        .batches().get(0).queues().get(0).messages())
        .containsExactly(new QueuedMessage("a", (skipped + 7) * 1_024, OutboxStoreTest.MESSAGE, null));
    store.settle(JournalLayout.OUTBOXES);
    store.onCurrent(current -> current.use("verify", db -> {
      new OutboxVerifier(db, store.revision(), null).verify();
      return null;
    }));
  }

  /** Replicas of different builds must store the same. */
  @Test
  void theRefusalOfAMessageThatIsSetAsideHasTheseTexts() {
    assertThat(Refusal.ofUnknownArrival(7)).isEqualTo(new Refusal(7, new HandlerRefusal(500, "UNKNOWN_ARRIVAL",
        "the sender's shard has lost writes, so the receiver cannot tell whether it has had this message", null),
        "no turn was called, because the message may have taken effect"));
  }

  /** Splits and late answers give floors whose senders overlap in every way. */
  @Test
  void eachQueueHasTheHighestOfAllFloors() {
    long seed = Seeds.forTest();
    Random random = new Random(seed);
    List<String> names = IntStream.range(0, 8).mapToObj(i -> "p" + i).toList();
    List<Long> ends = new ArrayList<>(List.of(0L, -1L));
    names.forEach(name -> IntStream.of(-1, 0, 1).forEach(offset -> ends.add(PartitionHash.of(name) + offset)));
    ends.sort(Long::compareUnsigned);
    for (int run = 0; run < 200; run++) {
      MessageFloors floors = MessageFloors.NONE;
      Map<Mark, Long> expected = new HashMap<>();
      for (int step = 0; step < 8; step++) {
        int first = random.nextInt(ends.size());
        MessageFloor next = new MessageFloor(ends.get(first), ends.get(random.nextInt(first, ends.size())),
            random.nextInt(100), Stream.generate(() -> open(names.get(random.nextInt(8)), names.get(random.nextInt(2)),
                random.nextInt(100))).limit(random.nextInt(6)).toList());
        floors = floors.raisedTo(next);
        for (String sender : names) {
          for (String receiver : names.subList(0, 3)) {
            long point = PartitionHash.of(sender);
            long given = next.covers(point) ? next.numberOf(point, PartitionHash.of(receiver)) : 0;
            assertThat(floors.numberOf(sender, receiver)).as("seed %s", seed)
                .isEqualTo(expected.merge(new Mark(receiver, sender), given, Math::max));
          }
        }
      }
    }
  }
}
