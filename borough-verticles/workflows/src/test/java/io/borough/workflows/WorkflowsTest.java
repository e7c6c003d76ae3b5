package io.borough.workflows;

import static io.borough.workflows.WorkflowState.BLOCKED;
import static io.borough.workflows.WorkflowState.CANCELLED;
import static io.borough.workflows.WorkflowState.FAILED;
import static io.borough.workflows.WorkflowState.RUNNING;
import static io.borough.workflows.WorkflowState.SUCCEEDED;
import static io.borough.workflows.WorkflowState.UNDOING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.borough.Borough;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Task;
import io.borough.Value;
import io.borough.View;
import io.borough.ViewRow;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.workflows.WorkflowStatus.OpenStep;
import io.borough.workflows.impl.engine.Replay;
import io.borough.workflows.impl.engine.Run;
import io.borough.workflows.impl.engine.SavedRuns;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Runs on a node. The strict mode rebuilds the actor before each turn, so every event also meets the stored form. */
@NodeTest
@BoroughTest(strict = true, callSeconds = 60)
class WorkflowsTest {
  private static final int IN_STOCK = 10;
  private static final long SMALL = 500;
  private static final long LARGE = 200_000;
  private static final long BOOKING = 17;
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Map<String, Account> ACCOUNTS = new ConcurrentHashMap<>();

  private Borough borough;
  private TestClock clock;
  private String name; // of the test's run, product and card
  private Account account;
  private Checkout checkout;

  record Purchase(String name, int count, long cents) {}

  record Receipt(String card, long cents) {}

  record Approval(String by) {}

  /** What the outside world does for one card, and what it has done. */
  static final class Account {
    private final Map<String, String> effects = new LinkedHashMap<>(); // by the id of their task
    private final Map<String, Future<Void>> answers = new ConcurrentHashMap<>(); // by method; absent for a success

    Future<Void> perform(Task task, String method) {
      return answers.getOrDefault(method, Future.succeededFuture()).map(done -> note(task.id(), method));
    }

    private synchronized Void note(String id, String method) {
      effects.put(id, method);
      return null;
    }

    synchronized List<String> effects() {
      return List.copyOf(effects.values());
    }

    void refuse(String method) {
      answers.put(method, Future.failedFuture(new HandlerException(402, "DECLINED", "no " + method)));
    }

    Promise<Void> hold(String method) {
      Promise<Void> answer = Promise.promise();
      answers.put(method, answer.future());
      return answer;
    }
  }

  interface Partners {
    Future<Receipt> charge(String card, long cents);

    Future<Void> refund(Receipt receipt);

    Future<Void> ship(Purchase order);
  }

  record Clerk(Task task) implements Partners {
    @Override
    public Future<Receipt> charge(String card, long cents) {
      return ACCOUNTS.get(card).perform(task, "charge").map(new Receipt(card, cents));
    }

    @Override
    public Future<Void> refund(Receipt receipt) {
      return ACCOUNTS.get(receipt.card()).perform(task, "refund");
    }

    @Override
    public Future<Void> ship(Purchase order) {
      return ACCOUNTS.get(order.name()).perform(task, "ship");
    }
  }

  interface Stock {
    Future<Integer> reserve(int count);

    Future<Void> add(int count);

    Future<Integer> left();
  }

  static final class StockActor extends ServiceActor implements Stock {
    private final Value<Integer> left = declareValue("left", Integer.class, IN_STOCK);

    @Override
    public Future<Integer> reserve(int count) {
      if (count > left.get()) {
        throw new HandlerException(409, "SOLD_OUT", "only " + left.get() + " are left");
      }
      left.set(left.get() - count);
      return left();
    }

    @Override
    public Future<Void> add(int count) {
      left.set(left.get() + count);
      return Future.succeededFuture();
    }

    @Override
    public Future<Integer> left() {
      return Future.succeededFuture(left.get());
    }
  }

  interface Checkout extends Workflow<Purchase, Receipt> {
    Future<Void> approve(@Nullable Approval approval);
  }

  static final class CheckoutActor extends WorkflowActor<Purchase, Receipt> implements Checkout {
    static final Signal<Approval> APPROVAL = Signal.of("approval", Approval.class);
    static final WorkflowDeclaration<Purchase, Receipt> CHECKOUT = WorkflowDeclaration
        .named(Purchase.class, Receipt.class, CheckoutActor::run).signals(APPROVAL).deadline(Duration.ofDays(3));

    CheckoutActor() {
      super(CHECKOUT);
    }

    static Receipt run(Flow flow, Purchase order) {
      flow.call("reserve", Stock.class, "stock/" + order.name(), stock -> stock.reserve(order.count()))
          .undo(stock -> stock.add(order.count())).await();
      if (order.cents() >= LARGE && flow.signal(APPROVAL, Duration.ofDays(2)).await().isEmpty()) {
        throw new HandlerException(403, "NOT_APPROVED", "nobody has approved the order");
      }
      Receipt receipt = flow.callTask("pay", Partners.class, bank -> bank.charge(order.name(), order.cents()))
          .undo((bank, paid) -> bank.refund(paid)).await();
      for (int i = 0; order.cents() == 0 && i <= Replay.MAX_OPEN_STEPS; i++) {
        flow.sleep("too-many", HOUR);
      }
      flow.sleep("cool-off", HOUR).await();
      flow.commit("final");
      flow.callTask("ship", Partners.class, carrier -> carrier.ship(order)).await();
      return receipt;
    }

    @Override
    public Future<Void> approve(Approval approval) {
      return deliver(APPROVAL, approval);
    }
  }

  interface Desk {
    long book(String card) throws InterruptedException;

    boolean release(String card, long booking) throws InterruptedException;

    void print(String card) throws InterruptedException;

    void shred(String card) throws InterruptedException;
  }

  /** Blocks its thread while the account holds the answer. */
  record BlockingDesk(Task task) implements Desk {
    @Override
    public long book(String card) throws InterruptedException {
      perform(card, "book");
      return BOOKING;
    }

    @Override
    public boolean release(String card, long booking) throws InterruptedException {
      perform(card, "release " + booking);
      return true;
    }

    @Override
    public void print(String card) throws InterruptedException {
      perform(card, "print");
    }

    @Override
    public void shred(String card) throws InterruptedException {
      perform(card, "shred");
    }

    private void perform(String card, String method) throws InterruptedException {
      CountDownLatch answered = new CountDownLatch(1);
      Future<Void> answer = ACCOUNTS.get(card).perform(task, method).onComplete(any -> answered.countDown());
      answered.await();
      if (answer.cause() instanceof HandlerException refusal) {
        throw refusal;
      }
    }
  }

  interface Seats {
    int take(int count);

    void add(int count);

    Future<Integer> free();
  }

  static final class SeatsActor extends ServiceActor implements Seats {
    private final Value<Integer> free = declareValue("free", Integer.class, IN_STOCK);

    @Override
    public int take(int count) {
      add(-count);
      return free.get();
    }

    @Override
    public void add(int count) {
      free.set(free.get() + count);
    }

    @Override
    public Future<Integer> free() {
      return Future.succeededFuture(free.get());
    }
  }

  interface Trip extends Workflow<String, String> {}

  /** No step of it returns a future. */
  static final class TripActor extends WorkflowActor<String, String> implements Trip {
    TripActor() {
      super(WorkflowDeclaration.named(String.class, String.class, TripActor::run));
    }

    static String run(Flow flow, String card) {
      flow.callVoid("add", Seats.class, "seats/" + card, seats -> seats.add(1)).undo(seats -> seats.take(1)).await();
      int free = flow.callPlain("take", Seats.class, "seats/" + card, seats -> seats.take(3))
          .undo(seats -> seats.add(3)).await();
      long booking = flow.callBlockingTask("book", Desk.class, desk -> desk.book(card))
          .undo((desk, booked) -> desk.release(card, booked)).await();
      flow.runBlockingTask("print", Desk.class, desk -> desk.print(card)).undo(desk -> desk.shred(card)).await();
      return "booking " + booking + " leaves " + free;
    }
  }

  @Configure
  static void configure(BoroughOptions options) {
    options.getRaft().setPollMs(50); // each jump of the clock waits for a poll
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    node.tasks(Partners.class, Clerk::new, new TaskOptions().setMaxAttempts(1).setTimeoutMs(300_000));
    node.tasks(Desk.class, BlockingDesk::new, new TaskOptions().setMaxAttempts(1).setTimeoutMs(300_000));
    node.view("checkouts", 1, "checkout/*", Workflows.byState());
    return Future.all(node.deployService("stock/*", Stock.class, StockActor::new, new ActorOptions()),
        node.deployService("seats/*", Seats.class, SeatsActor::new, new ActorOptions()),
        node.deployService("trip/*", Trip.class, TripActor::new, new ActorOptions()),
        node.deployService("checkout/*", Checkout.class, CheckoutActor::new, new ActorOptions()));
  }

  @BeforeEach
  void nameTheRun(Borough shared, TestClock sharedClock, TestInfo test) {
    borough = shared;
    clock = sharedClock;
    name = test.getTestMethod().orElseThrow().getName();
    account = new Account();
    ACCOUNTS.put(name, account);
    checkout = borough.service(Checkout.class, "checkout/" + name);
  }

  private void start(long cents) {
    checkout.start(new Purchase(name, 2, cents)).await();
  }

  private static <T> T eventually(Callable<T> value, Predicate<T> condition) {
    ConditionFactory patient = await().atMost(Futures.PATIENCE).pollInterval(Duration.ofMillis(20));
    return patient.until(value, condition);
  }

  private WorkflowStatus<Receipt> awaitRun(WorkflowState state, String... open) {
    return awaitRun(checkout, state, open);
  }

  private static <R> WorkflowStatus<R> awaitRun(Workflow<?, R> run, WorkflowState state, String... open) {
    return eventually(() -> run.status().await(), status -> status.state() == state
        && status.open().stream().map(OpenStep::name).toList().equals(List.of(open)));
  }

  private Future<Void> settle(String step, Settlement outcome) {
    return Workflows.settle(borough, "checkout/" + name, step, outcome);
  }

  private void assertWorld(int reserved, String... effects) {
    assertEquals(IN_STOCK - reserved, borough.service(Stock.class, "stock/" + name).left().await());
    assertEquals(List.of(effects), account.effects());
  }

  private static void assertRefused(String expected, Future<?> call) {
    HandlerException refusal = assertThrows(HandlerException.class, call::await);
    assertEquals(expected, refusal.status() + " " + refusal.reason());
  }

  private static void assertCause(String expected, WorkflowFailure cause) {
    assertEquals(expected, cause.step() + " " + cause.status() + " " + cause.reason());
  }

  private List<String> partitionsThatAre(WorkflowState state) {
    View view = borough.view("checkouts");
    view.awaitCurrent(Futures.PATIENCE).await();
    return view.list(new ScanOptions().setPrefix(ViewRow.keyOf(state))).await().rows().stream()
        .map(row -> row.partition()).toList();
  }

  @Test
  void aWatchedCheckoutSucceeds() {
    start(LARGE);
    awaitRun(RUNNING, "approval");
    Future<List<WorkflowStatus<Receipt>>> watched = watchToTheEnd();
    checkout.approve(new Approval("ada")).await();
    awaitRun(RUNNING, "cool-off");
    clock.advance(HOUR);

    WorkflowStatus<Receipt> last = awaitRun(SUCCEEDED);
    assertEquals(new Receipt(name, LARGE), last.result());
    assertWorld(2, "charge", "ship");
    assertThat(Futures.await(watched)).endsWith(last)
        .map(status -> status.number() + status.open().stream().map(OpenStep::name).toList().toString())
        .containsExactly("2[approval]", "3[pay]", "4[cool-off]", "5[ship]", "6[]");
    assertEquals(List.of(last), Futures.await(watchToTheEnd()));
    assertRefused("409 RUN_ENDED", checkout.cancel());
    assertRefused("409 RUN_ENDED", checkout.approve(new Approval("bob")));
  }

  private Future<List<WorkflowStatus<Receipt>>> watchToTheEnd() {
    return checkout.watch().map(stream -> stream.collect(Collectors.toList())).await();
  }

  private Trip startTrip() {
    Trip trip = borough.service(Trip.class, "trip/" + name);
    trip.start(name).await();
    return trip;
  }

  private void assertTrip(int free, String... effects) {
    assertEquals(free, borough.service(Seats.class, "seats/" + name).free().await());
    assertEquals(List.of(effects), account.effects());
  }

  @Test
  void stepsWithoutFuturesReturnTheirResults() {
    assertEquals("booking 17 leaves 8", awaitRun(startTrip(), SUCCEEDED).result());
    assertTrip(8, "book", "print");
  }

  @Test
  void theRefusalOfABlockingTaskUndoesTheStepsBeforeIt() {
    account.refuse("print");

    assertCause("print 402 DECLINED", awaitRun(startTrip(), FAILED).failure());
    assertTrip(IN_STOCK, "book", "release 17");
  }

  /** An interruption would leave the task's effect unknown. */
  @Test
  void aCancelledRunAwaitsItsBlockingTaskAndUndoesIt() {
    Promise<Void> print = account.hold("print");
    Trip trip = startTrip();
    awaitRun(trip, RUNNING, "print");
    trip.cancel().await();
    awaitRun(trip, UNDOING, "print");
    print.complete();

    awaitRun(trip, CANCELLED);
    assertTrip(IN_STOCK, "book", "print", "shred", "release 17");
  }

  @Test
  void aRefusedCallFailsTheRun() {
    checkout.start(new Purchase(name, IN_STOCK + 1, SMALL)).await();

    assertCause("reserve 409 SOLD_OUT", awaitRun(FAILED).failure());
    assertWorld(0);
  }

  @Test
  void aRefusedTaskUndoesTheStepsBeforeIt() {
    account.refuse("charge");
    start(SMALL);

    assertCause("pay 402 DECLINED", awaitRun(FAILED).failure());
    assertWorld(0);
  }

  @Test
  void aWaitForASignalEndsAtItsTimeout() {
    start(LARGE);
    awaitRun(RUNNING, "approval");
    clock.advance(Duration.ofHours(47));
    awaitRun(RUNNING, "approval");
    clock.advance(HOUR);

    assertCause("null 403 NOT_APPROVED", awaitRun(FAILED).failure());
    assertWorld(0);
  }

  @Test
  void aCancellationUndoesOneStepAtATime() {
    Promise<Void> refund = account.hold("refund");
    start(SMALL);
    awaitRun(RUNNING, "cool-off");
    checkout.cancel().await();
    awaitRun(UNDOING, "pay#undo");
    assertWorld(2, "charge");
    assertRefused("409 RUN_ENDED", checkout.approve(new Approval("ada")));
    refund.complete();

    WorkflowStatus<Receipt> last = awaitRun(CANCELLED);
    checkout.cancel().await();
    clock.advance(Duration.ofDays(4));
    assertEquals(last, checkout.status().await());
    assertWorld(0, "charge", "refund");
  }

  @Test
  void aSuccessAfterTheDeadlineIsUndone() {
    Promise<Void> charge = account.hold("charge");
    start(SMALL);
    awaitRun(RUNNING, "pay");
    clock.advance(Duration.ofDays(3));
    assertCause("null 504 DEADLINE_PASSED", awaitRun(UNDOING, "pay").failure());
    assertWorld(2);
    charge.complete();

    awaitRun(FAILED);
    assertWorld(0, "charge", "refund");
  }

  @Test
  void afterACommitNothingStopsTheRunOrIsUndone() {
    Promise<Void> shipment = account.hold("ship");
    start(SMALL);
    awaitRun(RUNNING, "cool-off");
    settle("cool-off", Settlement.succeeded(null)).await(); // a jump would wait for the task that it begins
    awaitRun(RUNNING, "ship");
    assertRefused("409 RUN_COMMITTED", checkout.cancel());
    clock.advance(Duration.ofDays(3));
    awaitRun(RUNNING, "ship");
    shipment.fail(new HandlerException(422, "NO_ADDRESS", "nobody lives there"));

    assertCause("ship 422 NO_ADDRESS", awaitRun(FAILED).failure());
    assertWorld(2, "charge");
  }

  @Test
  void aSettlementThatLacksARequiredFieldIsRefused() {
    account.hold("charge").fail("the line is dead");
    start(SMALL);
    awaitRun(BLOCKED, "pay");

    settle("pay", Settlement.succeeded(Map.of("card", name))).await();
    assertThat(eventually(() -> checkout.status().await().refusedSettlement(), cause -> cause != null).message())
        .contains("the required field cents");

    checkout.cancel().await();
    settle("pay", Settlement.succeeded(new Receipt(name, SMALL))).await();
    awaitRun(CANCELLED);
  }

  @Test
  void aTaskOfUnknownEffectWaitsForItsSettlement() {
    account.hold("charge").fail("the line is dead");
    start(SMALL);
    assertCause("pay 500 UNCERTAIN_STEP", awaitRun(BLOCKED, "pay").blockedBy());
    checkout.cancel().await();
    clock.advance(HOUR);
    awaitRun(BLOCKED, "pay");
    assertThat(partitionsThatAre(BLOCKED)).contains("checkout/" + name);
    assertWorld(2);

    assertRefused("409 INVALID_SETTLEMENT", settle("reserve", Settlement.succeeded(1)));
    settle("pay", Settlement.succeeded(List.of("no receipt"))).await();
    assertCause("pay 409 INVALID_SETTLEMENT",
        eventually(() -> checkout.status().await().refusedSettlement(), cause -> cause != null));
    settle("pay", Settlement.succeeded(new Receipt(name, SMALL))).await();

    awaitRun(CANCELLED);
    assertWorld(0, "refund");
    assertThat(partitionsThatAre(BLOCKED)).doesNotContain("checkout/" + name);
    assertThat(partitionsThatAre(CANCELLED)).contains("checkout/" + name);
  }

  @Test
  void aRefusedUndoHoldsBackTheOthersUntilItIsSettled() {
    account.refuse("refund");
    start(SMALL);
    awaitRun(RUNNING, "cool-off");
    checkout.cancel().await();
    assertCause("pay#undo 500 UNDO_REFUSED", awaitRun(BLOCKED, "pay#undo").blockedBy());
    assertWorld(2, "charge");

    Settlement refusal = Settlement.refused(new HandlerException(409, "CLOSED", "the account is closed"));
    assertRefused("409 INVALID_SETTLEMENT", settle("pay#undo", refusal));
    settle("pay#undo", Settlement.succeeded(null)).await();

    awaitRun(CANCELLED);
    assertWorld(0, "charge");
  }

  @Test
  void aRunPastABoundIsBlockedAndCanBeCancelled() {
    start(0);
    assertCause("too-many#101 500 BOUND_PASSED", awaitRun(BLOCKED).blockedBy());
    checkout.cancel().await();

    awaitRun(CANCELLED);
    assertWorld(0, "charge", "refund");
  }

  @Test
  void refusedCallsChangeNothing() {
    assertRefused("400 NO_INPUT", checkout.start(null));
    assertRefused("413 INPUT_TOO_LARGE", checkout.start(new Purchase("x".repeat(Run.MAX_VALUE_BYTES), 1, SMALL)));
    List.of(checkout.status(), checkout.watch(), checkout.cancel(), checkout.approve(new Approval("ada")),
        settle("pay", Settlement.succeeded(null))).forEach(call -> assertRefused("404 NO_RUN", call));
    start(SMALL);
    awaitRun(RUNNING, "cool-off");
    Approval large = new Approval("x".repeat(65_000));
    for (int i = 0; i < 16; i++) {
      checkout.approve(large).await();
    }
    WorkflowStatus<Receipt> before = checkout.status().await();

    start(SMALL);
    assertRefused("409 OTHER_INPUT", checkout.start(new Purchase(name, 3, SMALL)));
    assertRefused("429 TOO_MANY_SIGNALS", checkout.approve(large));
    assertRefused("413 INPUT_TOO_LARGE", checkout.approve(new Approval("x".repeat(64 << 10))));
    assertRefused("400 NO_INPUT", checkout.approve(null));

    assertEquals(before, checkout.status().await());
    clock.advance(HOUR);
    awaitRun(SUCCEEDED);
    assertWorld(2, "charge", "ship");
  }

  @Test
  void anEndedRunIsClearedAndItsPartitionTakesANewOne() {
    start(SMALL);
    awaitRun(RUNNING, "cool-off");
    clock.advance(HOUR);
    String id = awaitRun(SUCCEEDED).id();
    clock.advance(Duration.ofDays(6));
    start(SMALL);
    assertEquals(id, awaitRun(SUCCEEDED).id());
    clock.advance(Duration.ofDays(1));

    assertRefused("404 NO_RUN", checkout.status());
    assertThat(SavedRuns.read(borough.partition("checkout/" + name)).await()).isEmpty();
    assertThat(partitionsThatAre(SUCCEEDED)).doesNotContain("checkout/" + name);
    start(SMALL);
    assertNotEquals(id, awaitRun(RUNNING, "cool-off").id());
    assertWorld(4, "charge", "ship", "charge");
  }
}
