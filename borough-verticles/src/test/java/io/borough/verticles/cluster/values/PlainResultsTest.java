package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.Value;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Services whose methods return no futures. Their callers need no virtual threads, so these also run on Java 17. */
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

  @Test
  void anotherThreadingModelIsRefusedWithTheRemedy() {
    for (ThreadingModel model : List.of(ThreadingModel.EVENT_LOOP, ThreadingModel.WORKER)) {
      assertThat(failure(NODE.borough().deployService("refused/*", Account.class, AccountActor::new, on(model))))
          .matches(refusal -> refusal.code() == ErrorCode.INVALID_ARGUMENT)
          .hasMessageContainingAll("Account", ": add", "ThreadingModel.VIRTUAL_THREAD");
    }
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
  void anActorThatWasDeployedWithoutItsInterfaceRefusesItsCallsOnAnEventLoop() {
    await(NODE.borough().deployActor("greeter", GreeterActor::new, new DeploymentOptions()));
    assertThat(failure(NODE.borough().request("greeter", Payload.of(null)))).hasMessageContaining("VIRTUAL_THREAD");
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
        .isInstanceOf(IllegalStateException.class).hasMessageContainingAll("Account.add", "nothing was sent");
    assertThat(account.add(0)).isZero();
  }

  @Test
  @EnabledForJreRange(min = JRE.JAVA_21)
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
  @EnabledForJreRange(min = JRE.JAVA_21)
  void aClassAloneTellsThatItNeedsVirtualThreads() {
    await(NODE.borough().deployActor("alone", AccountActor::new,
        on(ServiceActor.threadingModelOf(AccountActor.class))));
    assertThat(account("alone").add(3)).isEqualTo(3);
  }

  @Test
  @EnabledForJreRange(max = JRE.JAVA_20)
  void aJavaWithoutVirtualThreadsRefusesTheClass() {
    assertThatThrownBy(() -> ServiceActor.threadingModelOf(AccountActor.class)).hasMessageContaining("Java 21");
  }
}
