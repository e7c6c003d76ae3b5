import com.fasterxml.jackson.core.type.TypeReference;
import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.borough.options.Transport;
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowStatus;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** A named run knows its steps by their names, and turns and runs call methods that return no future. */
public final class Program {
  private static final Signal<Boolean> GO = Signal.of("go", Boolean.class);
  private static final List<String> CALLS = new CopyOnWriteArrayList<>();

  /** True once the workflows' code has changed. */
  private static volatile boolean changed;

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setDataDir(Path.of(folder, "node").toString()).setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000);
    Vertx vertx = Vertx.vertx();
    Borough borough = Borough.create(vertx, options);
    try {
      borough.tasks(Bank.class, task -> new FakeBank(), new TaskOptions());
      WorkflowDeclaration<String, String> named = WorkflowDeclaration.named(String.class, String.class, Program::job);
      WorkflowDeclaration<String, String> former = WorkflowDeclaration.of(String.class, String.class, Program::job);
      await(borough.start(() -> Future.all(
          borough.deployService("job/*", Job.class, () -> new JobActor(named), new ActorOptions()),
          borough.deployService("placed/*", Job.class, () -> new JobActor(former.matchStepsByPosition()),
              new ActorOptions()),
          borough.deployService("sum/*", Sum.class, SumActor::new, new ActorOptions()),
          borough.deployService("stock/*", Stock.class, StockActor::new, new ActorOptions()))));
      report.accept("plain calls", result(borough, "job/calls"));
      report.accept("a wait that is never awaited", result(borough, "job/round"));
      Sum sum = borough.service(Sum.class, "sum/a");
      await(sum.start(List.of(1, 2)));
      report.accept("types with parameters", outcome(Workflows.result(borough, sum)));
      for (String kind : List.of("twice", "giving-up", "long", "hash", "sleeps")) {
        report.accept(kind, standing(borough, start(borough, "job/" + kind)));
      }
      change(borough, report);

      Stock asking = borough.service(Stock.class, "stock/asking");
      asking.ask();
      require(() -> asking.notes().contains("refused"));
      report.accept("questions of a turn", asking.notes());
      report.accept("ids by arguments in a named workflow", thrown(() -> named.taskIdsByArguments(true)));
      report.accept("positions and arguments", thrown(() -> former.matchStepsByPosition().blockOnChangedArguments()));
    } finally {
      await(borough.stop().eventually(vertx::close));
    }
  }

  private static void change(Borough borough, BiConsumer<String, String> report) throws Exception {
    List<String> runs = List.of("job/order", "job/arguments", "job/missing", "placed/reworded");
    for (String run : runs) {
      standing(borough, start(borough, run));
    }
    changed = true;
    for (String run : runs) {
      await(borough.service(Job.class, run).go());
      report.accept("changed code in " + run, standing(borough, run));
    }
    CALLS.clear();
    await(borough.service(Job.class, "job/missing").cancel());
    report.accept("cancelling a blocked run", outcome(Workflows.result(borough, Job.class, "job/missing")) + CALLS);
  }

  private static String job(Flow flow, String kind) {
    switch (kind) {
      case "calls":
        flow.callVoid("add", Stock.class, "stock/a", stock -> stock.add(5)).await();
        return flow.callPlain("take", Stock.class, "stock/a", stock -> stock.take(2)).await() + " are left, "
            + pay(flow, "pay", "ann");
      case "round":
        flow.signal(GO);
        return flow.continueWith("the next round");
      case "twice":
        return pay(flow, "pay", "ann") + pay(flow, "pay", "bob");
      case "giving-up":
        return flow.callTask("pay", Bank.class, bank -> bank.pay("ann")).giveUpAfter(Duration.ofDays(1))
            .undo(Bank::refund).await();
      case "long", "hash", "sleeps":
        flow.sleep("rest", Duration.ofMillis(1)).await();
        flow.sleep(kind.equals("long") ? "größe-".repeat(20) : kind.equals("hash") ? "room#7" : "rest",
            Duration.ofDays(1)).await();
        return kind;
      case "order":
        return afterSignal(flow, (changed ? Stream.of("bob", "ann") : Stream.of("ann", "bob"))
            .map(person -> pay(flow, "pay-" + person, person)).toList().toString());
      case "arguments":
        return afterSignal(flow, pay(flow, "pay", changed ? "bob" : "ann"));
      case "missing":
        return afterSignal(flow, changed ? "" : pay(flow, "pay-ann", "ann") + pay(flow, "pay-bob", "bob"));
      case "reworded":
        return afterSignal(flow, pay(flow, "pay", changed ? "Ann" : "ann") + ", "
            + pay(flow, "pay", changed ? "Bob" : "bob"));
      default:
        return kind;
    }
  }

  private static String pay(Flow flow, String step, String person) {
    return flow.callTask(step, Bank.class, bank -> bank.pay(person)).undo(Bank::refund).await();
  }

  private static String afterSignal(Flow flow, String result) {
    flow.signal(GO).await();
    return result;
  }

  public interface Bank {
    Future<String> pay(String person);

    Future<Void> refund(String receipt);
  }

  private static final class FakeBank implements Bank {
    @Override
    public Future<String> pay(String person) {
      return Future.succeededFuture("paid " + person);
    }

    @Override
    public Future<Void> refund(String receipt) {
      CALLS.add("refunded what was " + receipt);
      return Future.succeededFuture();
    }
  }

  public interface Job extends Workflow<String, String> {
    Future<Void> go();
  }

  public static final class JobActor extends WorkflowActor<String, String> implements Job {
    public JobActor(WorkflowDeclaration<String, String> declaration) {
      super(declaration.signals(GO));
    }

    @Override
    public Future<Void> go() {
      return deliver(GO, true);
    }
  }

  public interface Sum extends Workflow<List<Integer>, Map<String, Integer>> {}

  public static final class SumActor extends WorkflowActor<List<Integer>, Map<String, Integer>> implements Sum {
    public SumActor() {
      super(WorkflowDeclaration.named(new TypeReference<List<Integer>>() {},
          new TypeReference<Map<String, Integer>>() {}, (flow, terms) -> Map.of("sum", terms.get(0) + terms.get(1))));
    }
  }

  public interface Stock {
    void add(int count);

    int take(int count);

    void ask();

    void note(Integer left, String text);

    String notes();
  }

  public static final class StockActor extends ServiceActor implements Stock {
    private final Value<Integer> pieces = declareValue("pieces", Integer.class, 0);
    private final Value<String> notes = declareValue("notes", String.class, "");

    @Override
    public void add(int count) {
      pieces.update(old -> old + count);
    }

    @Override
    public int take(int count) {
      if (count > pieces.get()) {
        throw new HandlerException(409, "SOLD_OUT", "too few");
      }
      return pieces.update(old -> old - count);
    }

    @Override
    public void ask() {
      turn().askVoid(Stock.class, "stock/b", stock -> stock.add(7))
          .onSuccess(Stock.class, me -> me.note(null, "added"));
      turn().askPlain(Stock.class, "stock/b", stock -> stock.take(3))
          .onSuccess(Stock.class, (me, left) -> me.note(left, "taken"));
      turn().askPlain(Stock.class, "stock/b", stock -> stock.take(9))
          .onFailure(Stock.class, me -> me.note(null, "refused"));
    }

    @Override
    public void note(Integer left, String text) {
      notes.update(old -> old + text + (left == null ? "" : " " + left) + ";");
    }

    @Override
    public String notes() {
      return notes.get();
    }
  }

  private static String start(Borough borough, String partition) throws Exception {
    await(borough.service(Job.class, partition).start(partition.split("/")[1]));
    return partition;
  }

  private static String result(Borough borough, String partition) throws Exception {
    return outcome(Workflows.result(borough, Job.class, start(borough, partition)));
  }

  /** Returns how a run stands when it has ended, is blocked or waits for long. */
  private static String standing(Borough borough, String partition) throws Exception {
    Job job = borough.service(Job.class, partition);
    require(() -> {
      WorkflowStatus<String> run = await(job.status());
      return run.blockedBy() != null || run.result() != null
          || run.open().stream().anyMatch(step -> !step.name().matches("pay.*|rest"));
    });
    WorkflowStatus<String> run = await(job.status());
    return run.state() + " " + (run.blockedBy() != null ? run.blockedBy().reason()
        : run.result() != null ? run.result() : run.open().stream().map(WorkflowStatus.OpenStep::name).toList());
  }

  private static void require(Callable<Boolean> condition) throws Exception {
    for (int attempt = 0; !condition.call(); attempt++) {
      if (attempt == 2_400) {
        throw new IllegalStateException("the awaited state has not come");
      }
      Thread.sleep(50);
    }
  }

  /** Returns what a program can tell of the exception that a call throws. */
  private static String thrown(Runnable call) {
    try {
      call.run();
      return "nothing";
    } catch (BoroughException failure) {
      return failure.code().name();
    } catch (RuntimeException failure) {
      return failure.getClass().getSimpleName();
    }
  }

  /** Returns a result as text, or what a program can tell of a failure. */
  private static String outcome(Future<?> call) throws Exception {
    try {
      return "" + await(call);
    } catch (HandlerException refusal) {
      return refusal.status() + " " + refusal.reason();
    } catch (BoroughException failure) {
      return failure.code().name();
    }
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.await(2, TimeUnit.MINUTES);
  }
}
