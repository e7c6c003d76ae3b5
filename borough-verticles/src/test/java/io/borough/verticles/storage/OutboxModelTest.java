package io.borough.verticles.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Payload;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.command.Command;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.OutboxCondition;
import io.borough.impl.command.OutboxCondition.HasDeadLetter;
import io.borough.impl.command.OutboxCondition.HoldsAtMost;
import io.borough.impl.command.OutboxCondition.MarkIs;
import io.borough.impl.message.outbox.OutboxListMessages.DeadLettersRequest;
import io.borough.impl.message.outbox.OutboxListMessages.ListedMessage;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxPlace;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxRequest;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.message.outbox.OutboxMessages.MarksRequest;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.CommandResult.Status;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.outbox.OutboxTotals;
import io.borough.verticles.storage.outbox.OutboxPages;
import io.borough.verticles.storage.outbox.OutboxQueries;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Random entries change a store's outboxes as they change a plain model. {@code -Dborough.seed} repeats a run. */
@UnitTest
class OutboxModelTest extends OpenStore {
  private static final List<String> NAMES = List.of("a", "b", "ab");
  private static final int CAPACITY = 12;

  private final List<Held> held = new ArrayList<>(); // in the order of their numbers, apart from dead letters
  private final Map<QueueName, Long> marks = new HashMap<>();
  private final Map<Long, Integer> failures = new HashMap<>(); // by the message's number
  private final List<Command> ofLeader = new ArrayList<>(); // which it may write again at any time
  private long seed;
  private Random random;
  private long revision;
  private long nowMs = 1_000;

  private enum Kind { QUEUED, DELAYED, DEAD }

  private record Held(Kind kind, String sender, String receiver, long number, long timeMs, Buffer message) {
    boolean isIn(String partition, String peer) {
      return kind == Kind.QUEUED && sender.equals(partition) && receiver.equals(peer);
    }
  }

  @Test
  void theRecordsTheCountsAndTheTotalsAreThoseOfTheModel() {
    walk(Seeds.forTest(), 600);
  }

  /** Runs the test outside of JUnit. */
  static void walk(long seed, Path folder, int entries) {
    OutboxModelTest test = new OutboxModelTest();
    test.root = folder;
    test.open();
    try {
      test.walk(seed, entries);
    } finally {
      test.close();
    }
  }

  private void walk(long chosen, int entries) {
    seed = chosen;
    random = new Random(seed);
    for (int entry = 1; entry <= entries; entry++) {
      nowMs += random.nextInt(10);
      List<Held> stored = List.copyOf(held); // the leader knows only what earlier entries have stored
      List<Command> commands = new ArrayList<>();
      List<Status> expected = new ArrayList<>();
      for (int count = 1 + random.nextInt(6); count > 0; count--) {
        commands.add(next(stored));
        expected.add(applyToModel(commands.get(commands.size() - 1)));
      }
      byte[] bytes = StoreFixture.entry(nowMs, commands.toArray(Command[]::new));

      assertThat(apply(bytes)).as("seed " + seed).map(CommandResult::status).isEqualTo(expected);
      if (entry % 200 == 0) {
        store.checkpoint(root.resolve("at" + entry));
        assertThat(OutboxStoreTest.problemsOf(root.resolve("at" + entry))).as("seed " + seed).isEmpty();
        close();
        open();
        store.apply(1, index, bytes); // the log is replayed after a start
      }
      if (entry % 150 == 37) {
        Path crashed = StoreFixture.crashed(store, root.resolve("crashed" + entry));
        assertThat(OutboxStoreTest.problemsOf(crashed)).as("seed " + seed).isEmpty();
        store.install(crashed);
      }
      compareTotals();
      if (!isPlain()) { // a listing settles the journal
        compareRecords();
      }
    }
  }

  /** Returns whether the next entries only send and remove queued messages, so that the journal grows. */
  private boolean isPlain() {
    return index % 50 > 20 && index % 50 < 45;
  }

  private <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  private Command next(List<Held> all) {
    String partition = any(NAMES);
    String peer = any(NAMES);
    int choice = random.nextInt(20);
    List<Held> stored = all.stream().filter(each -> !isPlain() || each.kind() == Kind.QUEUED).toList();
    if (choice < 6 || choice == 7 && isPlain() || stored.isEmpty()) {
      List<Command.Mutation> sends = new ArrayList<>();
      for (int count = 1 + random.nextInt(3); count > 0; count--) {
        long delayMs = !isPlain() && random.nextInt(4) == 0 ? 1 + random.nextInt(50) : 0;
        sends.add(new OutboxChange.Send(any(NAMES), message(), delayMs));
      }
      return new Command(partition, 0, List.of(new HoldsAtMost(CAPACITY - sends.size()).toCondition()), sends);
    } else if (choice == 6) {
      return Command.of(partition, new Command.Mutation.Drop());
    } else if (choice == 7) {
      long number = 1 + random.nextInt(4);
      return Command.of(partition,
          new OutboxChange.AddDeadLetter(number, peer, message(), OutboxStoreTest.refusal(number)));
    } else if (choice == 8) {
      long expected = random.nextInt(4);
      return Command.of(partition, new OutboxChange.SetMark(peer, expected + 1 + random.nextInt(2)))
          .with(new MarkIs(peer, expected).toCondition());
    } else if (choice < 11 && !ofLeader.isEmpty()) {
      return any(ofLeader.subList(Math.max(0, ofLeader.size() - 9), ofLeader.size()));
    }
    Held one = any(stored);
    if (one.kind() == Kind.DEAD) {
      return Command.of(one.sender(), new OutboxChange.EndDeadLetter(one.number(), random.nextBoolean()))
          .with(new HasDeadLetter(one.number()).toCondition());
    }
    ofLeader.add(Command.of(one.sender(),
        one.kind() == Kind.DELAYED ? new OutboxChange.Release(one.receiver(), one.number(), one.timeMs())
        : choice < 17 ? new OutboxChange.RemoveArrived(one.receiver(), one.number())
        : new OutboxChange.NoteFailure(one.receiver(), one.number(),
            new DeliveryFailure(one.number(), 1 + random.nextInt(9), "x", null).toBuffer(), 100)));
    return ofLeader.get(ofLeader.size() - 1);
  }

  private Buffer message() {
    return new StoredMessage(StoredMessage.encode(Payload.of("m" + random.nextInt())), null, null, 0, null, null)
        .toBuffer();
  }

  private List<Held> of(String partition, Kind... kinds) {
    return held.stream().filter(each -> each.sender().equals(partition) && List.of(kinds).contains(each.kind()))
        .toList();
  }

  private Held take(String partition, Kind kind, long number) {
    Held found = of(partition, kind).stream().filter(each -> each.number() == number).findFirst().orElse(null);
    held.remove(found);
    return found;
  }

  private Status applyToModel(Command command) {
    String partition = command.partition();
    OutboxCondition condition = command.conditions().isEmpty() ? null : OutboxCondition.of(command.conditions().get(0));
    if (condition instanceof HoldsAtMost most && of(partition, Kind.values()).size() > most.messages()) {
      return Status.OUTBOX_FULL;
    } else if (condition instanceof MarkIs mark
        && marks.getOrDefault(new QueueName(mark.sender(), partition), 0L) != mark.number()
        || condition instanceof HasDeadLetter letter
        && of(partition, Kind.DEAD).stream().noneMatch(each -> each.number() == letter.number())) {
      return Status.REFUSED;
    }
    long number = ++revision * 1_024;
    for (Command.Mutation change : command.mutations()) {
      applyToModel(partition, change, number++);
    }
    return Status.APPLIED;
  }

  private void applyToModel(String partition, Command.Mutation change, long number) {
    Held again = null;
    if (change instanceof OutboxChange.Send send) {
      held.add(new Held(send.delayMs() == 0 ? Kind.QUEUED : Kind.DELAYED, partition, send.receiver(), number,
          nowMs + send.delayMs(), send.message()));
    } else if (change instanceof OutboxChange.SetMark mark) {
      marks.put(new QueueName(mark.sender(), partition), mark.number());
    } else if (change instanceof OutboxChange.RemoveArrived arrived) {
      if (held.removeIf(each -> each.isIn(partition, arrived.receiver()) && each.number() <= arrived.upTo())) {
        forgetFailures(partition, arrived.receiver());
      }
    } else if (change instanceof OutboxChange.NoteFailure failure) {
      if (of(partition, Kind.QUEUED).stream().anyMatch(each -> each.number() == failure.number())) {
        forgetFailures(partition, failure.receiver());
        failures.put(failure.number(), DeliveryFailure.of(failure.failure()).failures());
      }
    } else if (change instanceof OutboxChange.Release release) {
      again = take(partition, Kind.DELAYED, release.number());
    } else if (change instanceof OutboxChange.AddDeadLetter letter) {
      take(partition, Kind.DEAD, letter.number());
      held.add(new Held(Kind.DEAD, partition, letter.receiver(), letter.number(), 0, letter.message()));
    } else if (change instanceof OutboxChange.EndDeadLetter end) {
      Held letter = take(partition, Kind.DEAD, end.number());
      again = end.retry() ? letter : null;
    }
    if (again != null) {
      held.add(new Held(Kind.QUEUED, partition, again.receiver(), number, nowMs, again.message()));
    }
  }

  private void forgetFailures(String partition, String receiver) {
    held.stream().filter(each -> each.isIn(partition, receiver)).forEach(each -> failures.remove(each.number()));
  }

  private long count(Kind kind) {
    return held.stream().filter(each -> each.kind() == kind).count();
  }

  private void compareRecords() {
    assertThat(NAMES.stream().flatMap(partition -> listed(partition).stream())).as("seed %d, entry %d", seed, index)
        .containsExactlyInAnyOrderElementsOf(held);
  }

  private void compareTotals() {
    String where = "seed " + seed + ", entry " + index;
    assertThat(store.outboxTotals()).as(where)
        .isEqualTo(new OutboxTotals(count(Kind.QUEUED), count(Kind.DELAYED), count(Kind.DEAD)));
    assertThat(store.nextMessageMs()).as(where).isEqualTo(held.stream().filter(each -> each.kind() == Kind.DELAYED)
        .mapToLong(Held::timeMs).min().orElse(ShardStore.NEVER));
    for (String partition : NAMES) {
      assertThat(OutboxQueries.marks(store, new MarksRequest(SHARD, partition, NAMES)).numbers()).as(where)
          .isEqualTo(NAMES.stream().map(sender -> marks.getOrDefault(new QueueName(sender, partition), 0L)).toList());
    }
  }

  private List<Held> listed(String partition) {
    List<Held> found = new ArrayList<>();
    for (ListedMessage each : OutboxPages.messages(store, new OutboxRequest(SHARD, partition, null, 999)).messages()) {
      OutboxPlace place = each.place();
      found.add(new Held(place.delayed() ? Kind.DELAYED : Kind.QUEUED, partition, place.receiver(), place.number(),
          each.timeMs(), each.message()));
      assertThat(each.failure() == null ? null : each.failure().failures()).as("seed " + seed)
          .isEqualTo(failures.get(place.number()));
    }
    OutboxPages.deadLetters(store, new DeadLettersRequest(SHARD, partition, 0, 999)).letters().forEach(
        each -> found.add(new Held(Kind.DEAD, partition, each.receiver(),
            StoredMessage.Refusal.of(each.refusal()).number(), 0, each.message())));
    return found;
  }
}
