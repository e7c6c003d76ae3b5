package io.borough.verticles.cluster.values;

import static io.borough.impl.recording.DescribedCall.plain;
import static io.borough.impl.recording.DescribedCall.plainVoid;
import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.borough.Internal;
import io.borough.ReadTurn;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.Turn;
import io.borough.Value;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.recording.DescribedCall;
import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.ActorSchemas;
import io.borough.impl.schema.Difference;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.schema.AppSchema;
import io.borough.verticles.schema.SchemaComparison;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Services whose methods return no futures. Only methods that await need virtual threads. */
@NodeTest
public class PlainResultsTest {
  @RegisterExtension
  static final ServiceNode NODE = new ServiceNode();

  interface Account {
    long add(long cents);

    void pay(String to, long cents);

    @Shared
    List<Long> history();

    Future<Long> later();
  }

  interface Twin {
    Future<Long> add(long cents);

    Future<Void> pay(String to, long cents);

    @Shared
    Future<List<Long>> history();
  }

  private static final class AccountActor extends ServiceActor implements Runnable, Account {
    private final Value<Long> balance = declareValue("balance", Long.class, 0L);
    private final Table<Long, Long> history = declareTable("history", Long.class, Long.class);
    private long entries;

    @Override
    public Future<Void> activate(ReadTurn state) {
      entries = history.page(1_000).await().rows().size();
      return Future.succeededFuture();
    }

    @Override
    public long add(long cents) {
      long before = balance.get();
      history.get(0L).await();
      if (before + cents < 0) {
        throw new HandlerException(402, "NO_FUNDS", "too little");
      }
      balance.set(before + cents);
      history.put(entries++, cents);
      return balance.get();
    }

    @Override
    public void pay(String to, long cents) {
      add(-cents);
      turn().service(Account.class, to, new RequestOptions()).add(cents);
    }

    @Override
    public List<Long> history() {
      return history.page(1_000).await().values();
    }

    @Override
    public Future<Long> later() {
      return history.get(0L).map(first -> balance.get());
    }

    @Override
    public void run() {}
  }

  private static final class TwinActor extends ServiceActor implements Twin {
    private final Value<Long> balance = declareValue("balance", Long.class, 0L);

    @Override
    public Future<Long> add(long cents) {
      return Future.succeededFuture(balance.update(before -> before + cents));
    }

    @Override
    public Future<Void> pay(String to, long cents) {
      return cents == 0 ? Future.succeededFuture() : Future.failedFuture(new HandlerException(402, "NO_FUNDS", "no"));
    }

    @Override
    public Future<List<Long>> history() {
      return Future.succeededFuture(List.of(balance.get()));
    }
  }

  @BeforeAll
  static void deploy() {
    await(NODE.borough().deployService("twin/*", Twin.class, TwinActor::new, new DeploymentOptions()));
    await(NODE.borough().deployService("till/*", Till.class, TillActor::new,
        new ActorOptions().setThreadingModel(ThreadingModel.EVENT_LOOP)));
  }

  private static Account account(String name) {
    return NODE.borough().service(Account.class, name, new RequestOptions().setTimeoutMs(30_000));
  }

  private static String addOverHttp(String partition, long cents) {
    return NODE.post(partition, "[" + cents + "]", "Borough-Method", "add", "Content-Type", "application/json").body();
  }

  private static DeploymentOptions on(ThreadingModel model) {
    return new DeploymentOptions().setThreadingModel(model);
  }

  private static <T> T in(ThreadingModel model, Callable<T> work) {
    Promise<T> result = Promise.promise();
    await(NODE.vertx().undeploy(await(NODE.vertx().deployVerticle(context -> {
      result.complete(work.call());
      return Future.succeededFuture();
    }, on(model)))));
    return result.future().result();
  }

  /** Has the methods of {@link Twin} too, and none of them waits. */
  interface Till {
    long add(long cents);

    void pay(String to, long cents);

    @Shared
    List<Long> history();

    void note(long cents);

    @Internal
    void noted(long cents);

    @Internal
    long added(long cents);

    void start(String other);

    Future<Long> forward(String other);

    long awaiting();
  }

  private static final class TillActor extends ServiceActor implements Till {
    private final Value<Long> balance = declareValue("balance", Long.class, 0L);
    private final Table<Long, Long> notes = declareTable("notes", Long.class, Long.class);

    @Override
    public long add(long cents) {
      return balance.update(before -> before + cents);
    }

    @Override
    public void pay(String to, long cents) {
      if (add(-cents) < 0) {
        throw new HandlerException(402, "NO_FUNDS", "no");
      }
      turn().send(Till.class, to, other -> other.add(cents));
    }

    @Override
    public List<Long> history() {
      return List.of(balance.get());
    }

    @Override
    public void note(long cents) {
      notes.update(cents, before -> add(cents)); // the turn waits for the update, although the method does not
    }

    @Override
    public void noted(long cents) {
      note(cents);
    }

    @Override
    public long added(long cents) {
      return add(cents);
    }

    @Override
    public void start(String other) {
      turn().askPlain(Till.class, other, till -> till.add(100)).onSuccess(Till.class, Till::noted);
      turn().askVoid(Till.class, other, till -> till.note(1)).onSuccess(Till.class, till -> till.added(20));
      turn().setTimer("later", Duration.ofMillis(1), Till.class, till -> till.note(3));
    }

    @Override
    public Future<Long> forward(String other) {
      Turn turn = turn();
      return turn.run(Till.class, other, new RequestOptions(), till -> till.note(5))
          .compose(noted -> turn.call(Till.class, other, new RequestOptions(), till -> till.add(1)));
    }

    @Override
    public long awaiting() {
      add(1);
      return Promise.<Long>promise().future().await();
    }
  }

  private static <R> Future<R> call(String partition, Function<Till, R> call) {
    return NODE.borough().call(Till.class, partition, patient(), call);
  }

  private static RequestOptions patient() {
    return new RequestOptions().setTimeoutMs(30_000);
  }

  private static Till till(String name) {
    return NODE.borough().service(Till.class, name, patient());
  }

  @Test
  void anEventLoopGetsFuturesOfPlainResultsAndOfRefusals() {
    Future<Long> added = in(ThreadingModel.EVENT_LOOP, () -> call("till/loop", till -> till.add(7)));
    assertThat(await(added)).isEqualTo(7);
    assertThat(await(call("till/loop", Till::history))).containsExactly(7L);
    assertThat(failure(NODE.borough().run(Till.class, "till/loop", patient(), till -> till.pay("till/none", 8))))
        .isExactlyInstanceOf(HandlerException.class).hasMessage("no");
    assertThat(await(NODE.borough().run(Till.class, "till/loop", patient(), till -> till.add(1)))).isNull();
    assertThat(till("till/loop").history()).containsExactly(8L);
  }

  @Test
  void aCallWithARequestIdTakesEffectOnce() {
    RequestOptions once = patient().setRequestId("click");
    for (int click = 0; click < 2; click++) {
      Future<Long> added = NODE.borough().call(Till.class, "till/once", once, till -> till.add(2));
      assertThat(await(added)).isEqualTo(2);
    }
  }

  @Test
  void aFunctionThatDoesNotReturnOneResultAsItIsSendsNothing() {
    List<Function<Till, ?>> wrong = Arrays.asList(null, till -> 1, till -> till.add(1) + 1, till -> till.add(1) > 0,
        till -> till.add(till.add(1)), till -> till.history().size(), till -> till.forward("till/wrong"));
    for (Function<Till, ?> each : wrong) {
      assertThat(failure(call("till/wrong", each)).code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }
    assertThat(till("till/wrong").add(0)).isZero();
    assertThatThrownBy(() -> DescribedCall.of(Till.class, plain(till -> till.add(1) + 1)))
        .hasMessageContaining("result of Till.add as it is");
    assertThatThrownBy(() -> DescribedCall.of(Till.class, plainVoid(till -> till.add(1))))
        .hasMessageContaining("result of Till.add as it is");
  }

  @Test
  void messagesQuestionsCallbacksTimersAndTurnsCallPlainMethods() {
    till("till/asking").start("till/asked");
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> till("till/asking").history().get(0) == 123);
    assertThat(await(till("till/asking").forward("till/asked"))).isEqualTo(107);
    till("till/asking").pay("till/asked", 3);
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> till("till/asked").history().get(0) == 110);
  }

  /** In a rolling upgrade, callers of either form meet actors of either form. */
  @Test
  void bothFormsOfAMethodAreTheSameOnTheWire() {
    Twin twin = NODE.borough().service(Twin.class, "till/wire", patient());
    Future<Long> added = call("twin/wire", till -> till.add(4));
    assertThat(await(twin.add(4))).isEqualTo(await(added)).isEqualTo(4);
    assertThat(await(twin.pay("till/none", 0))).isNull();
    assertThat(await(twin.history())).isEqualTo(await(call("twin/wire", Till::history)));
    assertThat(addOverHttp("till%2Fwire", 1)).isEqualTo("[5]").isEqualTo(addOverHttp("twin%2Fwire", 1));
  }

  @Test
  void theSchemaCheckLetsAResultGainOrLoseItsFuture() {
    ActorSchema futures = ActorSchemas.of(TwinActor::new, new ActorOptions());
    ActorSchema plain = ActorSchemas.of(TillActor::new, new ActorOptions());
    assertThat(changes(futures, plain)).extracting(Difference::kind).containsOnly(Difference.Kind.WARNING); // for long
    assertThat(changes(plain, futures)).noneMatch(each -> each.place().startsWith("the result"));
  }

  private static List<Difference> changes(ActorSchema was, ActorSchema now) {
    return SchemaComparison.ofApp(new AppSchema(Map.of("twin/*", was), Set.of(), ActorSchema.EMPTY),
        new AppSchema(Map.of("twin/*", now), Set.of(), ActorSchema.EMPTY));
  }

  @Test
  void aMethodThatAwaitsOnAnEventLoopFailsAndWritesNothing() {
    assertThat(failure(call("till/awaiting", Till::awaiting))).hasMessageContaining("event-loop");
    assertThat(till("till/awaiting").add(0)).isZero();
  }

  interface Greeter {
    String greet();
  }

  private static final class GreeterActor extends ServiceActor implements Greeter {
    @Override
    public String greet() {
      return "hello";
    }
  }

  @Test
  void anActorThatWasDeployedWithoutItsInterfaceServesOnAnEventLoopAndOnAWorker() {
    for (ThreadingModel model : List.of(ThreadingModel.EVENT_LOOP, ThreadingModel.WORKER)) {
      await(NODE.borough().deployActor("greeter/" + model, GreeterActor::new,
          new ActorOptions().setThreadingModel(model)));
      assertThat(await(NODE.borough().call(Greeter.class, "greeter/" + model, patient(), Greeter::greet)))
          .isEqualTo("hello");
    }
  }

  @Test
  void aPlainThreadAndAWorkerBlockAndGetFailuresAsTheyAre() {
    Account account = account("twin/blocking");
    assertThat(account.add(1)).isEqualTo(1);
    assertThat(in(ThreadingModel.WORKER, () -> account.add(1))).isEqualTo(2);
    assertThat(await(NODE.vertx().executeBlocking(account::history))).containsExactly(2L);
    account.pay("nobody", 0);
    assertThatThrownBy(() -> account.pay("nobody", 1)).isExactlyInstanceOf(HandlerException.class).hasMessage("no");
    assertThat(in(ThreadingModel.WORKER, () -> catchThrowable(() -> account.pay("nobody", 1))))
        .isExactlyInstanceOf(HandlerException.class);
  }

  @Test
  void anEventLoopIsRefusedBeforeAnythingIsSent() {
    Account account = account("twin/loop");
    assertThat(in(ThreadingModel.EVENT_LOOP, () -> catchThrowable(() -> account.add(1))))
        .isInstanceOf(IllegalStateException.class).hasMessageContainingAll(
            "Account.add", "nothing was sent", "call(", "run(");
    assertThat(account.add(0)).isZero();
  }

  @Test
  void onVirtualThreadsMethodsAwaitAndEqualTheirTwins() {
    await(NODE.borough().deployService(
        "account/*", Account.class, AccountActor::new, on(ThreadingModel.VIRTUAL_THREAD)));
    Twin twin = NODE.borough().service(Twin.class, "account/ann", new RequestOptions().setTimeoutMs(30_000));
    await(Future.all(Stream.generate(() -> twin.add(2)).limit(50).toList()));
    assertThat(in(ThreadingModel.VIRTUAL_THREAD, () -> {
      account("account/ann").pay("account/bob", 30);
      return account("account/ann").add(0);
    })).isEqualTo(70);
    assertThat(await(twin.pay("account/bob", 5))).isNull();
    assertThat(account("account/bob").history()).containsExactly(30L, 5L);
    assertThat(await(account("account/bob").later())).isEqualTo(35);
    assertThatThrownBy(() -> account("account/bob").add(-36)).isExactlyInstanceOf(HandlerException.class);
    assertThat(addOverHttp("account%2Fbob", 1)).isEqualTo("[36]").isEqualTo(addOverHttp("twin%2Fbob", 36));
  }

  @Test
  void aClassAloneTellsThatItNeedsVirtualThreads() {
    await(NODE.borough().deployActor("alone", AccountActor::new,
        on(ServiceActor.threadingModelOf(AccountActor.class))));
    assertThat(account("alone").add(3)).isEqualTo(3);
  }
}
