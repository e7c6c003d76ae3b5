package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.borough.AddedParameter;
import io.borough.Borough;
import io.borough.Internal;
import io.borough.Invocation;
import io.borough.MethodName;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.StartedTask;
import io.borough.Task;
import io.borough.TaskFailure;
import io.borough.TaskInfo;
import io.borough.Turn;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.error.RetryLater;
import io.borough.info.PendingWork.Kind;
import io.borough.info.PendingWork.Row;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tasks that are started, implemented and answered through interfaces. */
@NodeTest
@BoroughTest(strict = true, callSeconds = 60)
class TypedTasksTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final AtomicInteger ATTEMPTS = new AtomicInteger();
  private static final BigDecimal PRICE = new BigDecimal("0.10000000000000000000001");
  private static final Queue<String> INTERCEPTED = new ConcurrentLinkedQueue<>();
  private static volatile boolean bankIsDown;
  private static volatile Consumer<Turn> script; // what the next call of begin does

  record Receipt(String id, BigDecimal price) {}

  /** Has no JSON form. */
  record Broken(String text) {
    @Override
    public String text() {
      if (text.isEmpty()) {
        throw new IllegalStateException("no text");
      }
      return text;
    }
  }

  interface Bank {
    Future<Receipt> charge(BigDecimal price);

    Future<Long> send(long cents);

    Future<Broken> print();
  }

  interface Mail {
    Future<Void> send(String address);
  }

  interface Stranger {
    @Internal
    Future<Void> send();
  }

  interface RenamedBank {
    @MethodName("charge")
    Future<Receipt> collect(BigDecimal price, @AddedParameter String note);
  }

  interface Desk {
    Future<Void> begin();

    Future<String> log();

    @Internal
    Future<Void> sent(long cents);

    @Internal
    Future<Void> failed(TaskFailure failure, String what);

    @Internal
    Future<Void> note(String text);
  }

  interface Till extends Desk {
    @Internal
    Future<Void> paid(Receipt receipt, int seat);
  }

  interface RenamedTill extends Desk {
    @Internal
    @MethodName("paid")
    Future<Void> settled(Receipt receipt, int seat, @AddedParameter String row);
  }

  static final class TillActor extends ServiceActor implements Till, RenamedTill {
    private final Value<String> log = declareValue("log", String.class, "");

    @Override
    public Future<Void> begin() {
      script.accept(turn());
      return Future.succeededFuture();
    }

    @Override
    public Future<String> log() {
      return Future.succeededFuture(log.get());
    }

    @Override
    public Future<Void> paid(Receipt receipt, int seat) {
      return note(seat + " for " + receipt.price() + " " + receipt.id().equals(turn().taskResult().id()));
    }

    @Override
    public Future<Void> settled(Receipt receipt, int seat, String row) {
      return note("settled " + seat + " " + row + " " + receipt.id());
    }

    @Override
    public Future<Void> sent(long cents) {
      return note("sent " + cents + " for " + turn().principal().name());
    }

    @Override
    public Future<Void> failed(TaskFailure failure, String what) {
      return note(what + " " + failure.reason() + " " + failure.body() + " " + failure.attempts());
    }

    @Override
    public Future<Void> note(String text) {
      log.set(log.get() + text + ";");
      return Future.succeededFuture();
    }
  }

  record Teller(Task task) implements Bank {
    @Override
    public Future<Receipt> charge(BigDecimal price) {
      if (price.signum() < 0) {
        throw new HandlerException(402, "DECLINED", "no", JsonObject.of("limit", 0));
      }
      return bankIsDown ? Future.failedFuture("down") : Future.succeededFuture(new Receipt(task.id(), price));
    }

    @Override
    public Future<Long> send(long cents) {
      return cents == 0 || task.attempt() == 1 ? Future.failedFuture("busy") : Future.succeededFuture(cents);
    }

    @Override
    public Future<Broken> print() {
      return Future.succeededFuture(new Broken(""));
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    node.task("throttled", new TaskOptions(), task -> ATTEMPTS.updateAndGet(last -> task.attempt()) > 12
        ? Future.succeededFuture() : Future.failedFuture(task.attempt() > 10 ? new IllegalStateException("down")
            : new RetryLater(Duration.ofSeconds(5), "busy")));
    node.interceptIncoming((call, next) -> {
      if (call.kind() == Invocation.Kind.TASK || call.kind() == Invocation.Kind.TASK_RESULT) {
        INTERCEPTED.add(call.partition() + " " + call.kind() + " " + call.method());
      }
      return next.proceed();
    });
    return deploy(node, Till.class);
  }

  private static Future<?> deploy(Borough node, Class<? super TillActor> service) {
    node.tasks(Bank.class, Teller::new, new TaskOptions(), Map.of("send", new TaskOptions().setMaxAttempts(2)));
    node.tasks(Mail.class, task -> address -> Future.succeededFuture(), new TaskOptions());
    return node.deployService("till/*", service, TillActor::new, new ActorOptions());
  }

  private static <T> Function<Borough, Future<?>> withBank(Class<T> bank, T implementation) {
    return node -> node.tasks(bank, task -> implementation, new TaskOptions().setStoredName("Bank"))
        .deployService("till/*", RenamedTill.class, TillActor::new, new ActorOptions());
  }

  @AfterEach
  void openTheBank() {
    bankIsDown = false;
  }

  private static void begin(Borough borough, String till, Consumer<Turn> steps) {
    script = steps;
    borough.service(Desk.class, till, new RequestOptions().setPrincipal(Principal.of("ada"))).begin().await();
  }

  private static List<String> log(Borough borough, String till) {
    return List.of(borough.service(Desk.class, till).log().await().split(";"));
  }

  private static void charge(Turn turn) {
    turn.callTask("seat", Bank.class, bank -> bank.charge(PRICE))
        .onSuccess(Till.class, (till, receipt) -> till.paid(receipt, 7))
        .onFailure(Till.class, (till, failure) -> till.failed(failure, "charge"));
  }

  @Test
  void aResultReachesItsCallbackWithTheBoundArguments(Borough borough, TestClock clock) {
    begin(borough, "till/results", turn -> {
      charge(turn);
      turn.callTask("send", Bank.class, bank -> bank.send(Long.MAX_VALUE)).onSuccess(Till.class, Till::sent);
      turn.callTask("mail", Mail.class, mail -> mail.send("ada")).onSuccess(Till.class, till -> till.note("mailed"));
      turn.callTask("silent", Mail.class, mail -> mail.send("bob"));
      var cancelled = turn.callTask("cancelled", Mail.class, mail -> mail.send("eve"));
      turn.cancelTask("cancelled");
      cancelled.onSuccess(Till.class, till -> till.note("cancelled"));
    });
    clock.advance(HOUR);

    assertThat(log(borough, "till/results"))
        .containsExactlyInAnyOrder("7 for " + PRICE + " true", "sent " + Long.MAX_VALUE + " for ada", "mailed");
    assertThat(borough.partition("till/results").tasks(null, 9).await()).isEmpty();
    assertThat(INTERCEPTED).contains("till/results TASK Bank.charge", "till/results TASK_RESULT paid");
  }

  @Test
  void eachFinalFailureReachesItsCallback(Borough borough, TestClock clock) {
    begin(borough, "till/failures", turn -> List.of(
        turn.callTask("a", Bank.class, bank -> bank.charge(PRICE.negate())),
        turn.callTask("b", Bank.class, bank -> bank.send(0)), turn.callTask("c", Bank.class, Bank::print))
        .forEach(task -> task.onFailure(Till.class, (till, failure) -> till.failed(failure, "it"))));
    clock.advance(HOUR);

    assertThat(log(borough, "till/failures")).containsExactlyInAnyOrder("it DECLINED {\"limit\":0} 1",
        "it TOO_MANY_FAILURES null 2", "it UNUSABLE_RESULT null 1");
  }

  @Test
  void anOutcomeWithoutACallbackStaysListed(Borough borough, TestClock clock) {
    begin(borough, "till/careless", turn -> {
      turn.callTask("a", Bank.class, bank -> bank.charge(PRICE));
      turn.callTask("b", Bank.class, bank -> bank.charge(PRICE.negate()))
          .onSuccess(Till.class, till -> till.note("never"));
    });
    clock.advance(HOUR, HOUR);

    List<TaskInfo> tasks = borough.partition("till/careless").tasks(null, 9).await();
    assertThat(tasks).extracting(TaskInfo::name, TaskInfo::state)
        .containsOnly(tuple("Bank.charge", TaskInfo.State.ENDED));
    assertThat(tasks.get(0).lastFailure()).startsWith("the task has no onSuccess");
    assertThat(tasks.get(1).lastFailure()).startsWith("the task has no onFailure for DECLINED");
    assertThat(borough.admin().pending("till/careless").await().count("note")).isZero();
    borough.partition("till/careless").drop().await();
  }

  @Test
  void aStartThatBreaksARuleFailsItsTurnEvenIfThatCatches(Borough borough) {
    Function<Turn, StartedTask<Long>> send = turn -> turn.callTask("k", Bank.class, bank -> bank.send(1));
    Function<Turn, StartedTask<Receipt>> charge =
        turn -> turn.callTask("k", Bank.class, bank -> bank.charge(PRICE));
    Map.<String, Consumer<Turn>>of(
        "no implementation of the tasks", turn -> turn.callTask("k", RenamedBank.class, b -> b.collect(PRICE, null)),
        "no function for tasks named", turn -> turn.startTask("k", "Bank.send", null),
        "the future of Bank.send", turn -> turn.callTask("k", Bank.class, bank -> bank.send(1).map("text")),
        "Till.sent does not get it", turn -> send.apply(turn).onSuccess(Till.class, (till, n) -> till.sent(n * 100)),
        "Till.note does not get it", turn -> charge.apply(turn).onSuccess(Till.class, (till, r) -> till.note("" + r)),
        "has met null", turn -> charge.apply(turn).onSuccess(Till.class, (till, r) -> till.note(r.id())),
        "one onSuccess", turn -> send.apply(turn).onSuccess(Till.class, Till::sent).onSuccess(Till.class, Till::sent),
        "has no method send", turn -> send.apply(turn).onFailure(Stranger.class, Stranger::send),
        "callback note have", turn -> send.apply(turn).onFailure(Till.class, till -> till.note("x".repeat(70_000))))
        .forEach((text, steps) -> assertThatThrownBy(() -> begin(borough, "till/bad", turn -> {
          try {
            steps.accept(turn);
          } catch (RuntimeException e) {
            turn.put(Buffer.buffer("caught"), Buffer.buffer());
          }
        }), text).hasMessageContaining(text));
    assertThat(borough.partition("till/bad").tasks(null, 9).await()).isEmpty();
  }

  @Test
  void noMethodThatARequestCanCallIsACallback(Borough borough) {
    Function<Turn, StartedTask<Void>> mail = turn -> turn.callTask("k", Mail.class, each -> each.send("ada"));
    Payload named = Payload.of(null);
    named.headers().set(ServiceActor.METHOD, "log");
    List.<Consumer<Turn>>of(
        turn -> mail.apply(turn).onSuccess(Desk.class, Desk::log),
        turn -> mail.apply(turn).onFailure(Desk.class, Desk::log),
        turn -> turn.ask(Desk.class, "till/other", Desk::log).onSuccess(Desk.class, Desk::log),
        turn -> turn.ask(Desk.class, "till/other", Desk::log).onFailure(Desk.class, Desk::log),
        turn -> turn.send("elsewhere", Payload.of("x")).onRefusal(Desk.class, Desk::log),
        turn -> turn.send("elsewhere", Payload.of("x")).onRefusal(named),
        turn -> turn.send("elsewhere", named).onRefusal(named), // another service's method of that name
        turn -> turn.ask("till/other", named, named))
        .forEach(steps -> assertThatThrownBy(() -> begin(borough, "till/open", steps))
            .hasMessageContainingAll("log", "mark it @Internal"));
    assertThat(borough.partition("till/open").list(new ScanOptions()).await()).isEmpty();
  }

  @Test
  void aTurnOfAUserMakesNoCallWithoutAPrincipal(Borough borough) {
    List<Future<String>> calls = new CopyOnWriteArrayList<>();
    RequestOptions named = new RequestOptions().setPrincipal(Principal.of("shop"));
    begin(borough, "till/calling", turn -> {
      calls.add(borough.service(Desk.class, "till/called").log());
      calls.add(borough.service(Desk.class, "till/called", named).log());
    });

    assertThatThrownBy(calls.get(0)::await).hasMessageContaining("without a principal");
    assertThat(calls.get(1).await()).isEmpty();
    List.<Consumer<Turn>>of(turn -> borough.sender("till/called"),
        turn -> borough.exchange("till/called", String.class, String.class, new RequestOptions()))
        .forEach(steps -> assertThatThrownBy(() -> begin(borough, "till/calling", steps))
            .hasMessageContaining("without a principal"));
  }

  @Test
  void pausesThatAProviderAskedForDoNotRaiseTheBackoff(Borough borough, BoroughCluster cluster, TestClock clock) {
    begin(borough, "till/patient", turn -> turn.startTask("k", "throttled", null));
    IntStream.range(0, 6).forEach(attempt -> clock.advance(Duration.ofSeconds(6)));
    cluster.roll(TypedTasksTest::deploy);
    IntStream.range(0, 8).forEach(attempt -> clock.advance(Duration.ofSeconds(6)));
    borough.partition("till/patient").drop().await();

    assertThat(ATTEMPTS).hasValue(13);
  }

  interface HalfBlocking {
    long count();

    Future<Long> count(String what);
  }

  interface Streaming {
    Future<ReadStream<String>> lines();
  }

  interface Reading {
    @Shared
    Future<Long> peek();
  }

  interface Unreadable {
    Future<Runnable> job();
  }

  interface Overlapping {
    Future<Void> audit();

    Future<Void> send();
  }

  @Test
  void anInterfaceIsRegisteredWholeOrRefusedByName(BoroughCluster cluster) {
    Borough node = cluster.node(0).borough();
    Map.of(HalfBlocking.class, "count", Streaming.class, "lines", Reading.class, "peek", Unreadable.class, "job",
        Mail.class, "already").forEach((type, text) ->
            assertThatThrownBy(() -> node.tasks(type, task -> null, new TaskOptions())).hasMessageContaining(text));
    assertThatThrownBy(() -> node.tasks(Overlapping.class, task -> null, new TaskOptions(),
        Map.of("sned", new TaskOptions()))).hasMessageContaining("sned name no method");
    assertThatThrownBy(() -> node.tasks(Overlapping.class, task -> null, new TaskOptions().setStoredName("Mail")))
        .hasMessageContaining("\"Mail.send\", which another task has");

    node.task("Mail.audit", new TaskOptions(), task -> Future.succeededFuture()); // the refusal has left it free
  }

  interface WiderBank {
    Future<Receipt> charge(BigDecimal price, String card);
  }

  interface CountingBank {
    Future<Long> charge(BigDecimal price);
  }

  @Test
  void pendingTasksAndCallbacksAreCountedAndSurviveOnlyASafeChange(Borough borough, BoroughCluster cluster) {
    bankIsDown = true;
    begin(borough, "till/rolled", TypedTasksTest::charge);
    assertThat(borough.admin().pending("till/rolled").await().rows()).extracting(Row::kind, Row::name)
        .containsExactly(tuple(Kind.TASK, "Bank.charge"), tuple(Kind.CALLBACK, "failed"), tuple(Kind.CALLBACK, "paid"));

    BoroughSchema before = BoroughSchema.of(node -> deploy(node, Till.class));
    Map.<String, Function<Borough, Future<?>>>of("the method paid: it is gone", node -> deploy(node, Desk.class),
        "Bank.charge: it now needs argument 2", withBank(WiderBank.class, (price, card) -> null),
        "the result of the task Bank.charge", withBank(CountingBank.class, price -> null),
        "@MethodName(\"charge\")", withBank(Mail.class, address -> null)).forEach((text, unsafe) -> {
          assertThatThrownBy(() -> BoroughSchema.of(unsafe).assertCompatibleWith(before)).hasMessageContaining(text);
          assertThatThrownBy(() -> cluster.roll(unsafe)).hasMessageContaining(text).hasMessageContaining("Pending: 1");
        });

    cluster.roll(withBank(RenamedBank.class, (price, note) -> Future.succeededFuture(new Receipt("r " + note, price))));
    cluster.clock().advance(HOUR);
    assertThat(log(borough, "till/rolled")).containsExactly("settled 7 null r null");
    cluster.roll(TypedTasksTest::deploy);
  }
}
