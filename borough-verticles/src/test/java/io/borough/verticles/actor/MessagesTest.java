package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.borough.Borough;
import io.borough.DeadLetter;
import io.borough.Internal;
import io.borough.OutboxMessage;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.command.GeneratedId;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.RepeatedRequest;
import io.borough.impl.node.AbstractNode;
import io.borough.impl.topology.ShardId;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.actor.data.ReadableData;
import io.borough.verticles.kit.SharedNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Messages between the partitions of one node's three shards. */
@NodeTest
public class MessagesTest {
  private static final int SMALL_OUTBOX = 5;
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);
  private static final Map<String, Consumer<Turn>> STEPS = new ConcurrentHashMap<>(); // by the body of a request
  private static final Map<String, Function<Turn, Future<Void>>> RECEIVERS = new ConcurrentHashMap<>();
  private static final Map<String, AtomicInteger> ACTIVATIONS = new ConcurrentHashMap<>();
  private static final AtomicInteger NAMES = new AtomicInteger();

  @RegisterExtension
  private static SharedNode shared = new SharedNode();
  private static Borough node;

  /** Runs a test's step for a request, and stores the texts of messages and refusals in their order. */
  private static final class Mailbox extends PartitionActor {
    private long count;

    @Override
    public Future<Void> activate(ReadTurn state) {
      ACTIVATIONS.computeIfAbsent(state.partition(), name -> new AtomicInteger()).incrementAndGet();
      if (state.partition().endsWith("/closed")) {
        throw new HandlerException(404, "CLOSED", "there is no such mailbox");
      }
      return state.list(new ScanOptions().setReverse(true).setLimit(1)).map(last -> {
        count = last.isEmpty() ? 0 : last.get(0).key().getLong(0);
        return null;
      });
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      if (turn.sender() == null) {
        STEPS.get(turn.payload().<String>body()).accept(turn);
        return Future.succeededFuture();
      }
      store(turn, turn.payload().body());
      return RECEIVERS.getOrDefault(turn.partition(), any -> Future.succeededFuture()).apply(turn).mapEmpty();
    }

    @Override
    public Future<Void> undelivered(Turn turn, DeadLetter letter) {
      store(turn, letter.message().body() + " refused by " + letter.receiver() + ": " + letter.refusal().reason());
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      if (timer.id().equals("sends")) {
        turn.send("box/anybody", Payload.of("from a timer"));
      }
      store(turn, timer.id());
      return Future.succeededFuture();
    }

    private void store(Turn turn, String text) {
      turn.put(Buffer.buffer().appendLong(++count), Buffer.buffer(text));
    }
  }

  interface Diary {
    Future<Void> write(String line);

    @Internal
    Future<Void> undo();

    Future<Void> forward(String to, String line);

    Future<Void> remind(String line);

    @Shared
    Future<Integer> size();
  }

  interface Other {
    Future<Void> unknown();
  }

  private static final class DiaryActor extends ServiceActor implements Diary {
    @Override
    public Future<Void> write(String line) {
      if (line.equals("secret")) {
        throw new HandlerException(403, "SECRET", "no secrets");
      }
      DeadLetter refused = turn().undelivered();
      turn().put(Buffer.buffer(line), Buffer.buffer(refused == null ? line : line + " " + refused.refusal().reason()));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> undo() {
      return write("undone");
    }

    @Override
    public Future<Void> forward(String to, String line) {
      turn().send(Diary.class, to, other -> other.write(line)).onRefusal(Diary.class, Diary::undo);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> remind(String line) {
      turn().setTimer("reminder", Duration.ofMillis(10), Diary.class, me -> me.write(line));
      return Future.succeededFuture();
    }

    @Override
    public Future<Integer> size() {
      return state().list(new ScanOptions()).map(List::size);
    }
  }

  @BeforeAll
  static void start() {
    node = shared.borough();
    await(node.deployActor("box/*", Mailbox::new, new ActorOptions()));
    await(node.deployActor("small/*", Mailbox::new,
        new ActorOptions().setMaxOutbox(SMALL_OUTBOX).setMaxMessageAttempts(2)));
    await(node.deployService("diary/*", Diary.class, DiaryActor::new, new ActorOptions()));
  }

  private static String name(String kind) {
    return kind + "/" + NAMES.incrementAndGet();
  }

  private static Future<Payload> step(String partition, Consumer<Turn> step) {
    String id = name("step");
    STEPS.put(id, step);
    return node.request(partition, Payload.of(id), PATIENT).andThen(done -> STEPS.remove(id));
  }

  private static Future<Payload> send(String from, String to, String... texts) {
    return step(from, turn -> List.of(texts).forEach(text -> turn.send(to, Payload.of(text))));
  }

  private static List<String> texts(String partition) {
    return await(node.partition(partition).list(new ScanOptions())).stream().map(each -> each.value().toString())
        .toList();
  }

  private static void awaitTexts(String partition, String... expected) {
    Awaitility.await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(10))
        .untilAsserted(() -> assertThat(texts(partition)).containsExactly(expected));
  }

  private static BoroughException failureOf(Future<?> request) {
    return catchThrowableOfType(BoroughException.class, () -> await(request));
  }

  @Test
  void aMessageRunsATurnThatKnowsItsSenderAndHasAnIdOfItsOwn() {
    String to = name("box");
    List<String> seen = new CopyOnWriteArrayList<>();
    RECEIVERS.put(to, turn -> Future.succeededFuture(seen.addAll(List.of(turn.sender(), turn.id()))).mapEmpty());
    await(send("box/ann", to, "one"));
    awaitTexts(to, "one");
    await(send("box/bob", to, "two"));
    awaitTexts(to, "one", "two");
    assertThat(seen).contains("box/ann", "box/bob").hasSize(4).doesNotHaveDuplicates();
  }

  @Test
  void theMessagesOfPipelinedTurnsArriveInTheirOrderAndEachActorIsActivatedOnce() {
    String from = name("box");
    String to = name("box");
    AtomicInteger sent = new AtomicInteger();
    await(Future.all(IntStream.range(0, 200).mapToObj(i -> step(from, turn -> IntStream.range(0, 5)
        .forEach(each -> turn.send(to, Payload.of("m" + sent.getAndIncrement()))))).toList()));
    awaitTexts(to, IntStream.range(0, 1_000).mapToObj(i -> "m" + i).toArray(String[]::new));
    assertThat(List.of(ACTIVATIONS.get(from).get(), ACTIVATIONS.get(to).get())).containsOnly(1);
  }

  @Test
  void moreSendersThanTheDriverKeepsInMemoryAllReachASlowReceiver() {
    String to = name("box");
    Promise<Void> released = Promise.promise();
    RECEIVERS.put(to, turn -> released.future());
    List<String> senders = new ArrayList<>();
    int shard = await(node.partition("box/first").info()).shard();
    while (senders.size() < 2_200) {
      List<String> names = IntStream.range(0, 500).mapToObj(i -> name("box")).toList();
      List<String> ofShard =
          names.stream().filter(each -> await(node.partition(each).info()).shard() == shard).toList();
      await(Future.all(ofShard.stream().map(each -> send(each, to, each)).toList()));
      senders.addAll(ofShard);
    }
    String other = name("box");
    await(send(senders.get(0), other, "not delayed"));
    awaitTexts(other, "not delayed");
    released.complete();
    Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> texts(to).size() >= senders.size());
    assertThat(texts(to)).containsExactlyInAnyOrderElementsOf(senders);
  }

  @Test
  void aTurnThatFailsSendsNothing() {
    String from = name("box");
    String to = name("box");
    assertThat(failureOf(step(from, turn -> {
      turn.send(to, Payload.of("lost"));
      throw new IllegalStateException("a bug");
    })).code()).isEqualTo(ErrorCode.TURN_FAILED);
    await(send(from, to, "sent"));
    awaitTexts(to, "sent");
  }

  @Test
  void aRefusalComesBackToTheSenderAndThePairGoesOn() {
    String from = name("box");
    String to = name("box");
    RECEIVERS.put(to, turn -> turn.payload().body().equals("bad")
        ? Future.failedFuture(new HandlerException(409, "NO", "not that")) : Future.succeededFuture());
    await(send(from, to, "one", "bad", "two"));
    awaitTexts(to, "one", "two");
    awaitTexts(from, "bad refused by " + to + ": NO");
  }

  @Test
  void aRefusalByAnActivationComesBackToo() {
    String from = name("box");
    await(send(from, "box/closed", "one", "two"));
    awaitTexts(from, "one refused by box/closed: CLOSED", "two refused by box/closed: CLOSED");
  }

  @Test
  void aMessageThatFailsComesAgainBeforeItsSuccessorsAndDelaysNoOtherSender() {
    String to = name("box");
    AtomicInteger failures = new AtomicInteger();
    Promise<Void> passed = Promise.promise();
    RECEIVERS.put(to, turn -> turn.payload().body().equals("first") && !passed.future().isComplete()
        ? Future.failedFuture("failure " + failures.incrementAndGet()) : Future.succeededFuture());
    await(send(name("box"), to, "first", "second"));
    Awaitility.await().until(() -> failures.get() > 0);
    await(send(name("box"), to, "other"));
    awaitTexts(to, "other");
    passed.complete();
    awaitTexts(to, "other", "first", "second");
  }

  @Test
  void aMessageThatFailsTooOftenIsRefused() {
    String from = name("box");
    String to = name("small");
    AtomicInteger failures = new AtomicInteger();
    RECEIVERS.put(to, turn -> turn.payload().body().equals("poison")
        ? Future.failedFuture("failure " + failures.incrementAndGet()) : Future.succeededFuture());
    await(send(from, to, "poison", "next"));
    awaitTexts(from, "poison refused by " + to + ": " + DeadLetter.TOO_MANY_FAILURES);
    awaitTexts(to, "next");
    assertThat(failures).hasValue(2);
  }

  @Test
  void aDelayedMessageIsNotEarlyAndOutlivesTheDropOfItsSender() {
    String from = name("box");
    String to = name("box");
    List<Instant> times = new CopyOnWriteArrayList<>();
    RECEIVERS.put(to, turn -> Future.succeededFuture(times.add(turn.now())).mapEmpty());
    await(step(from, turn -> {
      times.add(turn.now());
      turn.sendAfter(Duration.ofMillis(500), to, Payload.of("late"));
      turn.send(to, Payload.of("now"));
    }));
    await(node.partition(from).drop());
    awaitTexts(to, "now", "late");
    assertThat(Duration.between(times.get(0), times.get(2))).isGreaterThan(Duration.ofMillis(490));
  }

  @Test
  void theDueMessagesOfASenderAreReleasedByOneWriteSoThatNonePassesAnother() {
    String from = name("box");
    String to = name("box");
    Promise<Void> released = Promise.promise();
    RECEIVERS.put(to, turn -> released.future());
    await(step(from, turn -> List.of("one", "two", "three")
        .forEach(text -> turn.sendAfter(Duration.ofMillis(20), to, Payload.of(text)))));
    List<OutboxMessage> queued = Awaitility.await().until(() -> await(node.partition(from).outbox(null, 10)),
        messages -> messages.stream().allMatch(message -> message.due() == null));
    released.complete();
    long first = queued.get(0).number(); // only the messages of one write have consecutive numbers
    assertThat(queued).extracting(OutboxMessage::number).containsExactly(first, first + 1, first + 2);
    awaitTexts(to, "one", "two", "three");
  }

  @Test
  void messagesAfterTheDropOfBothPartitionsAreNew() {
    String from = name("box");
    String to = name("box");
    await(send(from, to, "one"));
    awaitTexts(to, "one");
    await(Future.all(node.partition(from).drop(), node.partition(to).drop()));
    await(send(from, to, "two"));
    awaitTexts(to, "two");
  }

  @Test
  void aPartitionSendsToItself() {
    String self = name("box");
    await(send(self, self, "one", "two"));
    awaitTexts(self, "one", "two");
  }

  @Test
  void aFullOutboxFailsTheTurnUntilItsMessagesHaveArrived() {
    String from = name("small");
    String to = name("box");
    Promise<Void> released = Promise.promise();
    RECEIVERS.put(to, turn -> released.future());
    await(send(from, to, "1", "2", "3", "4"));
    BoroughException full = failureOf(step(from, turn -> {
      turn.put(Buffer.buffer().appendLong(1), Buffer.buffer("written"));
      turn.send(to, Payload.of("5"));
      turn.send(to, Payload.of("6"));
    }));
    assertThat(full.code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(full).hasMessageContaining("maxOutbox");
    assertThat(texts(from)).isEmpty();
    await(send(from, to, "7"));
    released.complete();
    Awaitility.await().ignoreExceptions().until(() -> await(send(from, to, "a", "b", "c", "d", "e").map(true)));
    awaitTexts(to, "1", "2", "3", "4", "7", "a", "b", "c", "d", "e");
  }

  @Test
  void aTimerThatFindsTheOutboxFullShowsItsFailureAndLetsLaterTimersRun() {
    String from = name("small");
    await(step(from, turn -> {
      IntStream.range(0, SMALL_OUTBOX).forEach(i -> turn.sendAfter(Duration.ofDays(1), from, Payload.of("later")));
      turn.setTimer("sends", Duration.ZERO, null).setTimer("stores", Duration.ofMillis(1), null);
    }));
    awaitTexts(from, "stores");
    assertThat(await(node.partition(from).timers(null, 10))).singleElement()
        .satisfies(timer -> assertThat(timer.lastFailure()).contains("maxOutbox"));
    await(node.partition(from).drop());
  }

  @Test
  void badInputFailsTheTurnWithItsCodeEvenWhenTheActorCatchesIt() {
    String to = name("box");
    Map<Consumer<Turn>, ErrorCode> inputs = Map.of(
        turn -> turn.send(to, Payload.of(Buffer.buffer(new byte[64 * 1_024 + 1]))), ErrorCode.PAYLOAD_TOO_LARGE,
        turn -> turn.send("", Payload.of("x")), ErrorCode.NAME_INVALID,
        turn -> turn.send(to, null), ErrorCode.INVALID_ARGUMENT,
        turn -> turn.sendAfter(Duration.ofMillis(-1), to, Payload.of("x")), ErrorCode.INVALID_ARGUMENT,
        turn -> IntStream.range(0, 1_025).forEach(i -> turn.send(to, Payload.of("x"))), ErrorCode.BATCH_TOO_LARGE,
        turn -> turn.send(Other.class, "diary/1", Other::unknown), ErrorCode.HANDLER_REFUSED);
    String from = name("box");
    inputs.forEach((input, code) -> assertThat(failureOf(step(from, turn -> {
      turn.put(Buffer.buffer().appendLong(1), Buffer.buffer("written"));
      assertThat(catchThrowableOfType(BoroughException.class, () -> input.accept(turn))).isNotNull();
    })).code()).isEqualTo(code));
    await(send(from, to, "good"));
    awaitTexts(to, "good");
    assertThat(texts(from)).isEmpty();
  }

  @Test
  void aBadTypedCallFailsTheTurnEvenWhenTheActorCatchesIt() {
    String from = name("box");
    List<Consumer<Turn>> inputs = List.of(
        turn -> turn.send(Diary.class, "diary/1", Diary::size),
        turn -> turn.sendAfter(Duration.ofDays(1), Diary.class, "diary/1", null),
        turn -> turn.send("box/closed", Payload.of("x")).onRefusal(Diary.class, me -> { }),
        turn -> turn.setTimer("t", Duration.ofDays(1), Diary.class, Diary::size),
        turn -> turn.setTimer("t", Instant.now(), String.class, String::length),
        turn -> turn.setPeriodic("t", Duration.ofDays(1), Diary.class, me -> { }));
    for (Consumer<Turn> input : inputs) {
      assertThat(failureOf(step(from, turn -> {
        turn.put(Buffer.buffer().appendLong(1), Buffer.buffer("written"));
        assertThat(catchThrowableOfType(BoroughException.class, () -> input.accept(turn))).isNotNull();
      }))).extracting(BoroughException::code).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }
    assertThat(texts(from)).isEmpty();
  }

  @Test
  void aTypedMessageCallsExactlyOneMethodThatMayWrite() {
    List<Consumer<Diary>> wrong = List.of(diary -> { }, Diary::size, diary -> {
      diary.write("one");
      diary.write("two");
    });
    for (Consumer<Diary> call : wrong) {
      assertThat(failureOf(step(name("box"), turn -> turn.send(Diary.class, "diary/1", call))))
          .hasMessageFindingMatch("must call one method of Diary|is marked @Shared");
    }
  }

  @Test
  void aTypedMessageCallsItsMethodAndItsRefusalThatOfTheSender() {
    String from = name("diary");
    String to = name("diary");
    await(node.service(Diary.class, from).forward(to, "secret"));
    await(node.service(Diary.class, from).forward(to, "hello"));
    awaitTexts(to, "hello");
    awaitTexts(from, "undone SECRET");
  }

  @Test
  void aTimerCallsAMethod() {
    String diary = name("diary");
    await(node.service(Diary.class, diary).remind("tea"));
    awaitTexts(diary, "tea");
    assertThat(await(node.partition(diary).timers(null, 10))).isEmpty();
  }

  @Test
  void aFunctionUndoesItsStepByOnRefusal() {
    node.turns("function/*", turn -> {
      if (turn.sender() == null) {
        turn.send("box/closed", Payload.of("hello")).onRefusal(Payload.of("undo"));
      } else {
        turn.put(Buffer.buffer("k"),
            Buffer.buffer(turn.payload().body() + " " + turn.undelivered().message().body() + " " + turn.sender()));
      }
      return Future.succeededFuture();
    });
    Awaitility.await().ignoreExceptions().until(() -> await(node.request("function/1", Payload.of(null)).map(true)));
    awaitTexts("function/1", "undo hello function/1");
  }

  /** The leader releases the other receiver's messages first, in several rounds. */
  @Test
  void aMessageDoesNotOvertakeADelayedOneThatIsDue() {
    String from = name("box");
    String to = name("box");
    String other = name("box");
    await(step(from, turn -> {
      IntStream.range(0, 1_000).forEach(i -> turn.sendAfter(Duration.ofMillis(1), other, Payload.of("backlog")));
      turn.sendAfter(Duration.ofMillis(2), to, Payload.of("first"));
    }));
    Instant due = shared.now().plusMillis(5);
    Awaitility.await().pollInterval(Duration.ofMillis(1)).until(() -> shared.now().isAfter(due));
    await(send(from, to, "second"));
    awaitTexts(to, "first", "second");
  }

  /** The reply is too large for its caller's session, which would refuse the second write. */
  @Test
  void aFirstAttemptThatItsRetryHasOvertakenGetsTheStoredReply() {
    AtomicInteger runs = new AtomicInteger();
    AtomicLong term = new AtomicLong();
    await(node.deployActor("overtaken", () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        term.set(((ReadableData) turn).leader().term());
        turn.put(Buffer.buffer("run " + runs.incrementAndGet()), Buffer.buffer("ran"));
        return Future.succeededFuture(Payload.of("x".repeat(2_000)));
      }
    }, new ActorOptions()));
    Buffer id = new GeneratedId(UUID.randomUUID(), 1).toBuffer();
    Function<ShardId, HandlerRequest> attempt = shard -> new HandlerRequest(shard, "overtaken",
        StoredMessage.encode(Payload.of("body")), id, false, true, List.of(), term.get(), List.of(), 1);
    RequestRouter router = ((AbstractNode) node).router();

    await(router.call("overtaken", (shard, busId) -> new RepeatedRequest(attempt.apply(shard)), RetryPolicy.ONCE, null,
        60_000));
    await(router.call("overtaken", (shard, busId) -> attempt.apply(shard), RetryPolicy.ONCE, null, 60_000));

    assertThat(texts("overtaken")).hasSize(1);
  }
}
