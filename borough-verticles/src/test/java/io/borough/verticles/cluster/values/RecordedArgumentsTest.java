package io.borough.verticles.cluster.values;

import static io.borough.impl.recording.DescribedCall.plainVoid;
import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Internal;
import io.borough.MessageFailure;
import io.borough.ServiceActor;
import io.borough.Turn;
import io.borough.error.HandlerException;
import io.borough.impl.recording.DescribedCall;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.streams.WriteStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A function changes an argument after the call that it records. */
@NodeTest
class RecordedArgumentsTest {
  @RegisterExtension
  static final ServiceNode NODE = new ServiceNode();

  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(30_000);
  private static final List<String> NAMES = List.of("ann", "bob");
  private static final Map<String, List<String>> PAID = new ConcurrentHashMap<>(); // by the way of the call

  interface Payer {
    void payAll(String way, List<String> names);
  }

  interface Bank extends Payer {
    void recordAll();

    int count();

    void refuse();

    @Internal
    void paid(String way, List<String> names);

    @Internal
    void counted(int count, List<String> names);

    @Internal
    void refused(MessageFailure failure, List<String> names);

    void take(List<String> names, List<Integer> items);

    void book(Map<String, Integer> sums);
  }

  private static final class BankActor extends ServiceActor implements Bank {
    @Override
    public void payAll(String way, List<String> names) {
      PAID.put(way, names);
    }

    @Override
    public void recordAll() {
      Turn turn = turn();
      turn.send(Bank.class, "payroll/other", bank -> pay(bank, "message"));
      turn.send(Bank.class, "payroll/other", Bank::refuse).onRefusal(Bank.class, bank -> pay(bank::paid, "undo"));
      turn.setTimer("soon", Duration.ZERO, Bank.class, bank -> pay(bank, "timer"));
      turn.runBlockingTask("pay", Payer.class, payer -> pay(payer, "task"))
          .onSuccess(Bank.class, (Bank bank) -> pay(bank::paid, "callback"));
      turn.ask(Bank.class, "payroll/other", plainVoid(bank -> pay(bank, "question")));
      turn.ask(Bank.class, "payroll/other", DescribedCall.plain(Bank::count)).onSuccess(Bank.class, (bank, count) -> {
        List<String> batch = new ArrayList<>(NAMES);
        bank.counted(count, batch);
        batch.clear();
      });
      turn.ask(Bank.class, "payroll/other", plainVoid(Bank::refuse)).onFailure(Bank.class, (bank, failure) -> {
        List<String> batch = new ArrayList<>(NAMES);
        bank.refused(failure, batch);
        batch.clear();
      });
    }

    @Override
    public int count() {
      return 1;
    }

    @Override
    public void refuse() {
      throw new HandlerException(409, "NO", "no");
    }

    @Override
    public void paid(String way, List<String> names) {
      payAll(way, names);
    }

    @Override
    public void counted(int count, List<String> names) {
      payAll("answer", names);
    }

    @Override
    public void refused(MessageFailure failure, List<String> names) {
      payAll("failure", names);
    }

    @Override
    public void take(List<String> names, List<Integer> items) {
      payAll("sink", names);
    }

    @Override
    public void book(Map<String, Integer> sums) {}
  }

  @BeforeAll
  static void deploy() {
    NODE.borough().tasks(Payer.class, task -> PAID::put, new TaskOptions());
    await(NODE.borough().deployService("payroll/*", Bank.class, BankActor::new, new DeploymentOptions()));
  }

  private static void pay(Payer payer, String way) {
    List<String> batch = new ArrayList<>(NAMES);
    payer.payAll(way, batch);
    batch.clear();
  }

  private static Future<Void> run(Consumer<Bank> call) {
    return NODE.borough().run(Bank.class, "payroll/own", PATIENT, call);
  }

  private static void assertPaid(String... ways) {
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> PAID.keySet().containsAll(List.of(ways)));
    assertThat(ways).allSatisfy(way -> assertThat(PAID.get(way)).as(way).isEqualTo(NAMES));
  }

  @Test
  void theCallsOfATurnHaveTheirArgumentsAsTheyWereAtTheCall() {
    await(run(Bank::recordAll));
    assertPaid("message", "undo", "timer", "task", "callback", "question", "answer", "failure");
  }

  @Test
  void aRequestHasItsArgumentsAsTheyWereAtTheCall() {
    await(run(bank -> pay(bank, "run")));
    await(NODE.borough().call(Bank.class, "payroll/own", PATIENT, bank -> {
      pay(bank, "call");
      return null;
    }));
    assertPaid("run", "call");
  }

  @Test
  void aSinkHasItsOtherArgumentsAsTheyWereAtTheCall() {
    WriteStream<Integer> sink = NODE.borough().sink(Bank.class, "payroll/own", (bank, items) -> {
      List<String> batch = new ArrayList<>(NAMES);
      bank.take(batch, items);
      batch.clear();
    });
    await(sink.end(1));
    assertPaid("sink");
  }

  @Test
  void aDescriptionKeepsTheArgumentsOfItsCallAndAlsoShowsTheirObjectsAsTheyAreNow() {
    Map<String, Integer> sums = new HashMap<>(Map.of("ann", 1));
    DescribedCall<?> call = DescribedCall.ofAny(Bank.class, bank -> {
      bank.book(sums);
      sums.put("bob", 2);
    });
    sums.remove("ann");
    assertThat(call.arguments()).hasToString("{\"ann\":1}");
    assertThat(call.asCalled().normalizedArguments()).hasToString("[{\"ann\":1}]");
    assertThat(call.asCalled().argumentMapKeys()).containsExactly("ann");
    assertThat(call.normalizedArguments()).hasToString("[{\"bob\":2}]");
    assertThat(call.argumentMapKeys()).containsExactly("bob");
  }
}
