package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.borough.Borough;
import io.borough.DeadLetter;
import io.borough.Listing;
import io.borough.OutboxMessage;
import io.borough.OutboxSummary;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.SharedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What an operator sees of messages through the Java API, and does with dead letters. */
@NodeTest
public class OutboxListsTest {
  private static final Map<String, Consumer<Turn>> STEPS = new ConcurrentHashMap<>(); // by the sender
  private static final Map<String, RuntimeException> FAILURES = new ConcurrentHashMap<>(); // by the receiver
  private static final Duration HOUR = Duration.ofHours(1);

  @RegisterExtension
  private static SharedNode shared = new SharedNode();
  private static Borough node;

  /** Runs a test's step for a request, and stores or fails messages. It undoes nothing, so refusals are kept. */
  private static final class Mailbox extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      if (turn.sender() == null) {
        STEPS.get(turn.partition()).accept(turn);
      } else if (FAILURES.containsKey(turn.partition())) {
        throw FAILURES.get(turn.partition());
      } else {
        turn.put(Buffer.buffer(turn.id()), Buffer.buffer(turn.payload().<String>body()));
      }
      return Future.succeededFuture();
    }
  }

  /** A body whose codec reads nothing, as after a change of its class. */
  private static final class Unreadable {}

  @BeforeAll
  static void start() {
    node = shared.borough();
    await(node.deployActor("out/*", Mailbox::new, new ActorOptions()));
  }

  private static Partition step(String sender, Consumer<Turn> step) {
    STEPS.put(sender, step);
    await(node.request(sender, Payload.of(null), new RequestOptions().setTimeoutMs(60_000)));
    return node.partition(sender);
  }

  private static ConditionFactory soon() {
    return Awaitility.await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(10));
  }

  private static List<DeadLetter> refused(String sender, String receiver, String... texts) {
    FAILURES.put(receiver, new HandlerException(409, "CLOSED", "not today"));
    Partition partition = step(sender, turn -> List.of(texts).forEach(text -> turn.send(receiver, Payload.of(text))));
    return soon().until(() -> await(partition.deadLetters(0, 1_000)), letters -> letters.size() == texts.length);
  }

  private static ErrorCode codeOf(Future<?> call) {
    return catchThrowableOfType(BoroughException.class, () -> await(call)).code();
  }

  @Test
  void pagesOfAnySizeHaveTheQueuedMessagesAndThenTheDelayedOnes() {
    Partition sender = step("out/pages", turn -> {
      turn.sendAfter(HOUR, "nobody/a", Payload.of("late 1"));
      turn.send("nobody/b", Payload.of("b1"));
      turn.send("nobody/a", Payload.of("a1"));
      turn.sendAfter(HOUR, "nobody/a", Payload.of("late 2"));
      turn.send("nobody/a", Payload.of("a2"));
      turn.send("nobody/b", Payload.of("b2"));
    });

    for (int limit = 1; limit <= 7; limit++) {
      List<OutboxMessage> page = await(sender.outbox(null, limit));
      List<OutboxMessage> all = new ArrayList<>(page);
      while (Listing.isCut(page)) {
        page = await(sender.outbox(page.get(page.size() - 1).cursor(), limit));
        assertThat(page).isNotEmpty().hasSizeLessThanOrEqualTo(limit);
        all.addAll(page);
      }
      assertThat(all).extracting(each -> each.message().<String>body())
          .containsExactly("a1", "a2", "b1", "b2", "late 1", "late 2");
      assertThat(all.get(0).due()).isNull();
      assertThat(all.get(4).due()).isAfter(shared.now().plus(HOUR.dividedBy(2)));
    }
  }

  @Test
  void largeMessagesAreListedUpToTheLimit() {
    Payload large = Payload.of(Buffer.buffer(new byte[60_000]));
    Consumer<Turn> ten = turn -> IntStream.range(0, 10).forEach(i -> turn.sendAfter(HOUR, "nobody/a", large));
    step("out/large", ten);

    List<OutboxMessage> page = await(step("out/large", ten).outbox(null, 1_000));

    assertThat(page).hasSize(20);
    assertThat(Listing.isCut(page)).isFalse();
  }

  @Test
  void aFailingMessageShowsItsFailureAndLeavesWhenItHasArrived() {
    FAILURES.put("out/failing", new IllegalStateException("a bug"));
    Partition sender = step("out/patient", turn -> List.of("first", "second")
        .forEach(text -> turn.send("out/failing", Payload.of(text))));

    List<OutboxMessage> waiting = soon().until(() -> await(sender.outbox(null, 9)), all -> all.get(0).failures() > 0);

    assertThat(waiting.get(0).lastFailure()).contains("a bug");
    assertThat(waiting.get(0).next()).isNotNull();
    assertThat(waiting.get(1).failures()).isZero();
    FAILURES.remove("out/failing");
    soon().until(() -> await(sender.outbox(null, 9)).isEmpty());
    assertThat(await(node.outboxes("out/patient", null, 9))).isEmpty();
  }

  @Test
  void aDeadLetterIsSentAgainOnceOrDropped() {
    List<DeadLetter> letters = refused("out/writer", "out/closed", "again", "never");
    Partition sender = node.partition("out/writer");
    assertThat(letters.get(0).refusal().reason()).isEqualTo("CLOSED");
    assertThat(await(sender.deadLetters(letters.get(0).number(), 1))).extracting(DeadLetter::number)
        .containsExactly(letters.get(1).number());
    FAILURES.remove("out/closed");

    List<Future<Long>> retries = IntStream.range(0, 5).mapToObj(i -> sender.retryDeadLetter(letters.get(0).number()))
        .toList();
    await(Future.join(retries).otherwiseEmpty());
    await(sender.dropDeadLetter(letters.get(1).number()));

    assertThat(retries.stream().filter(Future::failed).map(OutboxListsTest::codeOf)).hasSize(4)
        .containsOnly(ErrorCode.NOT_FOUND);
    assertThat(codeOf(sender.dropDeadLetter(letters.get(1).number()))).isEqualTo(ErrorCode.NOT_FOUND);
    soon().until(() -> await(node.outboxes("out/writer", null, 1)).isEmpty());
    assertThat(await(node.partition("out/closed").list(new ScanOptions()))).extracting(each -> each.value().toString())
        .containsExactly("again");
  }

  @Test
  void sendersWithDeadLettersAreFoundInAllShardsAlsoWhenTheyWereDropped() {
    List<String> senders = IntStream.range(0, 12).mapToObj(i -> "out/found/" + i).toList();
    senders.forEach(sender -> refused(sender, "out/refusing", "one"));
    await(node.partition(senders.get(0)).drop());
    step("out/found/healthy", turn -> turn.sendAfter(HOUR, "out/any", Payload.of("late")));
    soon().until(() -> await(node.outboxes("out/found/", null, 99)).stream()
        .allMatch(each -> each.size() == 1)); // a refused message is removed a moment after its dead letter is stored

    List<OutboxSummary> found = new ArrayList<>();
    for (List<OutboxSummary> page = await(node.outboxesNeedingAttention("out/found/", null, 5)); !page.isEmpty();
        page = await(node.outboxesNeedingAttention("out/found/", page.get(page.size() - 1).partition(), 5))) {
      found.addAll(page);
    }

    assertThat(found).containsExactlyInAnyOrderElementsOf(
        senders.stream().map(sender -> new OutboxSummary(sender, 1, 1, 0, Duration.ZERO)).toList());
    assertThat(await(node.outboxes("out/found/", null, 99))).hasSize(13)
        .contains(new OutboxSummary("out/found/healthy", 1, 0, 0, Duration.ZERO));
  }

  @Test
  void aBodyThatCannotBeDecodedIsListedAsItsBytes() {
    Codec.register(Unreadable.class, new Codec<Unreadable>() {
      @Override
      public Buffer encode(Unreadable value) {
        return Buffer.buffer("old form");
      }

      @Override
      public Unreadable decode(Buffer bytes) {
        throw new IllegalArgumentException("not the new form");
      }
    });

    Partition sender = step("out/old", turn -> turn.sendAfter(HOUR, "out/any", Payload.of(new Unreadable())));

    assertThat(await(sender.outbox(null, 1)).get(0).message().<Buffer>body()).isEqualTo(Buffer.buffer("old form"));
  }

  @Test
  void badArgumentsAreRefused() {
    Partition any = node.partition("out/any");

    assertThat(Stream.of(any.outbox("", 1), any.outbox("q9999999999999999999:a", 1), any.outbox(null, 0),
        any.deadLetters(-1, 1), any.deadLetters(0, 1_001), any.retryDeadLetter(0), any.dropDeadLetter(Long.MAX_VALUE),
        node.outboxes(null, null, 1), node.outboxes("", null, 0)).map(OutboxListsTest::codeOf))
        .containsOnly(ErrorCode.INVALID_ARGUMENT);
    assertThat(codeOf(node.outboxes("", "", 1))).isEqualTo(ErrorCode.NAME_INVALID);
  }
}
