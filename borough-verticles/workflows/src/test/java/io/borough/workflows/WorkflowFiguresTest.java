package io.borough.workflows;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import io.borough.Borough;
import io.borough.Internal;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Value;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.Futures;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Prints what runs cost on one node without fsync. Tasks and calls alternate, and each step takes the last result. */
@NodeTest
@LongTest
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class WorkflowFiguresTest {
  private static final int ENTRIES = Integer.getInteger("borough.entries", 5_000_000);
  private static final int ROUNDS = Integer.getInteger("borough.rounds", 5);
  private static final int STEPS = ENTRIES / 100; // of each contender in a round
  private static final int WAITING_RUNS = ENTRIES / 5;
  private static final int SHORT = 5;
  private static final int LONG = 500;
  private static final int IN_FLIGHT = 250;
  private static final int IDLE_ACTORS = 1_000;
  private static final int MIB = 1 << 20;
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);
  private static final Signal<Integer> GO = Signal.of("go", Integer.class);

  /** Gets a permit in the last turn of each run, so that no request has to ask for the end. */
  private static final Semaphore ENDS = new Semaphore(0);

  private LocalCluster cluster;
  private Borough node;
  private int started;

  record Count(int value) {}

  interface Adder {
    Future<Count> next(Count count);
  }

  static final class AdderActor extends ServiceActor implements Adder {
    private final Value<Integer> last = declareValue("last", Integer.class, 0);

    @Override
    public Future<Count> next(Count count) {
      last.set(count.value());
      return increment(count);
    }
  }

  private static Future<Count> increment(Count count) {
    return Future.succeededFuture(new Count(count.value() + 1));
  }

  /** Runs share the receivers of their calls. */
  record Job(int steps, String adder) {}

  interface Sequence {
    Future<Void> start(Job job);

    @Shared
    Future<Count> count();
  }

  interface Callbacks extends Sequence {
    @Internal
    Future<Void> stepped(Count count);

    @Internal
    Future<Void> failed();
  }

  static final class CallbacksActor extends ServiceActor implements Callbacks {
    private final Value<Job> job = declareValue("job", Job.class, null);
    private final Value<Count> count = declareValue("count", Count.class, null);

    @Override
    public Future<Void> start(Job given) {
      job.set(given);
      return stepped(new Count(0));
    }

    @Override
    public Future<Void> stepped(Count last) {
      count.set(last);
      if (last.value() == job.get().steps()) {
        ENDS.release();
      } else if (last.value() % 2 == 0) {
        turn().callTask("task", Adder.class, adder -> adder.next(last))
            .onSuccess(Callbacks.class, Callbacks::stepped).onFailure(Callbacks.class, self -> self.failed());
      } else {
        turn().ask(Adder.class, job.get().adder(), adder -> adder.next(last))
            .onSuccess(Callbacks.class, Callbacks::stepped).onFailure(Callbacks.class, self -> self.failed());
      }
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> failed() {
      count.set(new Count(-1));
      return Future.succeededFuture();
    }

    @Override
    public Future<Count> count() {
      return Future.succeededFuture(count.get());
    }
  }

  interface Steps extends Workflow<Job, Count> {
    @Shared
    Future<Count> count();
  }

  static final class StepsActor extends WorkflowActor<Job, Count> implements Steps {
    private static final WorkflowDeclaration<Job, Count> DECLARATION =
        WorkflowDeclaration.named(Job.class, Count.class, StepsActor::run);

    StepsActor() {
      super(DECLARATION);
    }

    static Count run(Flow flow, Job job) {
      Count count = new Count(0);
      while (count.value() < job.steps()) {
        Count last = count;
        String name = "step-" + last.value();
        count = last.value() % 2 == 0 ? flow.callTask(name, Adder.class, adder -> adder.next(last)).await()
            : flow.call(name, Adder.class, job.adder(), adder -> adder.next(last)).await();
      }
      ENDS.release();
      return count;
    }

    @Override
    public Future<Count> count() {
      return status().map(WorkflowStatus::result);
    }
  }

  interface Waiting extends Workflow<Integer, Integer> {
    Future<Void> go(int addend);
  }

  static final class WaitingActor extends WorkflowActor<Integer, Integer> implements Waiting {
    private static final WorkflowDeclaration<Integer, Integer> DECLARATION = WorkflowDeclaration.named(Integer.class,
        Integer.class, (flow, input) -> input + flow.signal(GO, Duration.ofDays(1)).await().orElse(0)).signals(GO);

    WaitingActor() {
      super(DECLARATION);
    }

    @Override
    public Future<Void> go(int addend) {
      return deliver(GO, addend);
    }
  }

  /** The partitions of one implementation, and the length of its runs. */
  private record Contender(String prefix, int steps) {}

  /** The process's counters, or their growth for one step. */
  private record Cost(double seconds, double cpuMicros, double allocatedKb) {
    static Cost soFar() {
      ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
      return new Cost(System.nanoTime() / 1e9,
          ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime() / 1e3,
          LongStream.of(threads.getThreadAllocatedBytes(threads.getAllThreadIds())).sum() / 1e3);
    }

    Cost since(Cost before, int steps) {
      return new Cost((seconds - before.seconds) / steps, (cpuMicros - before.cpuMicros) / steps,
          (allocatedKb - before.allocatedKb) / steps);
    }

    Cost over(Cost other) {
      return new Cost(seconds / other.seconds, cpuMicros / other.cpuMicros, allocatedKb / other.allocatedKb);
    }
  }

  @BeforeEach
  void start(@TempDir Path folder) {
    cluster = new LocalCluster(folder).withShards(3).withoutFailOver().withRequestTimeoutMs(PATIENT.getTimeoutMs());
    BoroughOptions settings = cluster.options(0).setMaxValueBytes(MIB / 2).setMaxBatchBytes(MIB / 2);
    settings.getRaft().setMaxEntryBytes(MIB).setSegmentBytes(MIB); // keeps the cache of the logs small
    node = cluster.add(settings);
    cluster.awaitSettled();
    node.tasks(Adder.class, task -> WorkflowFiguresTest::increment, new TaskOptions());
    ActorOptions options = new ActorOptions().setMaxActive(IDLE_ACTORS);
    await(Future.all(node.deployService("adder/*", Adder.class, AdderActor::new, options),
        node.deployService("callbacks/*", Callbacks.class, CallbacksActor::new, options),
        node.deployService("workflow/*", Steps.class, StepsActor::new, options),
        node.deployService("waiting/*", Waiting.class, WaitingActor::new, options)));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void shortAndLongRunsHaveTheResultsOfCallbacks() throws InterruptedException {
    Contender callbacks = new Contender("callbacks/", SHORT);
    Contender workflow = new Contender("workflow/", SHORT);
    measure(callbacks, IN_FLIGHT); // these two warm up
    measure(workflow, IN_FLIGHT);
    compare(callbacks, workflow, IN_FLIGHT);
    // As few short runs as long ones are in flight, because a step costs less when more steps share a log entry.
    compare(workflow, new Contender("workflow/", LONG), Math.min(IN_FLIGHT, STEPS / LONG));
  }

  private void compare(Contender base, Contender other, int inFlight) throws InterruptedException {
    List<Cost> ratios = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      Cost ofBase = measure(base, inFlight);
      ratios.add(measure(other, inFlight).over(ofBase));
    }
    System.out.printf("%s over %s, medians: steps a second %.2f, processor time %.2f, allocated bytes %.2f%n",
        other, base, 1 / median(ratios, Cost::seconds), median(ratios, Cost::cpuMicros),
        median(ratios, Cost::allocatedKb));
  }

  private static double median(List<Cost> costs, ToDoubleFunction<Cost> figure) {
    return costs.stream().mapToDouble(figure).sorted().toArray()[costs.size() / 2];
  }

  private Cost measure(Contender contender, int inFlight) throws InterruptedException {
    int runs = STEPS / contender.steps();
    List<Sequence> sequences = IntStream.range(0, runs)
        .mapToObj(each -> node.service(Sequence.class, contender.prefix() + started++, PATIENT)).toList();
    List<Future<Void>> starts = new ArrayList<>();
    ENDS.drainPermits();
    ENDS.release(inFlight);
    Cost before = Cost.soFar();
    for (int each = 0; each < runs; each++) {
      awaitEnds(1);
      starts.add(sequences.get(each).start(new Job(contender.steps(), "adder/" + each % inFlight))
          .onFailure(cause -> ENDS.release()));
    }
    awaitEnds(inFlight);
    Cost step = Cost.soFar().since(before, runs * contender.steps());
    await(Future.all(starts));
    for (Sequence sequence : sequences.subList(runs - inFlight, runs)) {
      Awaitility.await().pollDelay(Duration.ZERO).atMost(Futures.PATIENCE)
          .until(() -> new Count(contender.steps()).equals(await(sequence.count())));
    }
    System.out.printf("%s, %d in flight: %,.1f runs a second; a step takes %,.0f us of processor time and %,.0f kB%n",
        contender, inFlight, 1 / step.seconds() / contender.steps(), step.cpuMicros(), step.allocatedKb());
    return step;
  }

  private static void awaitEnds(int count) throws InterruptedException {
    assertThat(ENDS.tryAcquire(count, 10, TimeUnit.MINUTES)).as("runs have ended").isTrue();
  }

  @Test
  void waitingRunsKeepTheHeapFlatAndContinue() {
    long[] heapMib = new long[5];
    for (int part = 0; part < heapMib.length; part++) {
      while (started < WAITING_RUNS / heapMib.length * (part + 1)) {
        await(Future.all(IntStream.range(started, started + IN_FLIGHT)
            .mapToObj(each -> node.service(Waiting.class, "waiting/" + each, PATIENT).start(each)).toList()));
        started += IN_FLIGHT;
      }
      System.gc();
      heapMib[part] = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20;
      System.out.printf("%,d runs wait: %d MiB of heap%n", started, heapMib[part]);
    }
    // Each of the four logs caches up to three segments, which take more bytes in memory than in their files.
    assertThat(heapMib[heapMib.length - 1]).isLessThan(heapMib[0] + 48);
    Waiting evicted = node.service(Waiting.class, "waiting/7", PATIENT);
    await(evicted.go(35));
    assertThat(await(evicted.status()).result()).isEqualTo(42);
  }
}
