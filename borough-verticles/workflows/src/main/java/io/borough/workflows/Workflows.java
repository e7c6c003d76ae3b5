package io.borough.workflows;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.codec.Codec;
import io.borough.options.RequestOptions;
import io.borough.workflows.impl.Blockage;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.engine.Run;
import io.borough.workflows.impl.engine.RunAction;
import io.borough.workflows.impl.engine.SavedRuns;
import io.borough.workflows.impl.engine.SettledOutcome;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Awaits runs, checks changed code against them, repairs them, and finds them by their state. Thread: any. */
public final class Workflows {
  private Workflows() {}

  /**
   * Awaits the result of a run that has been started.
   *
   * <pre>{@code
   * Future<Receipt> receipt = Workflows.result(borough, Checkout.class, "checkout/17");
   * }</pre>
   *
   * <p>The wait has no deadline. It outlasts fail-overs, outages and a {@link WorkflowState#BLOCKED blocked} run. It
   * holds one stream of {@link Workflow#watch} until the run ends, which carries only the first status and the last.
   * When the calling verticle is undeployed, the wait is dropped and the future never completes.
   *
   * @param borough a started node or client
   * @param workflow the interface that is deployed for the partition
   * @param partition the run's partition
   * @param <R> the result
   * @return completes on the caller's context with what the workflow's method has returned. A failed or cancelled run
   *     fails it, once it is undone, with a {@link io.borough.error.HandlerException} of its {@link
   *     WorkflowStatus#failure}: a refusal, 409 {@code CANCELLED} or 504 {@code DEADLINE_PASSED}. It fails with 404
   *     {@code NO_RUN} when the run was not started or has been cleared, and otherwise as a {@link
   *     io.borough.Subscription} does
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the interface cannot be a service
   */
  public static <R extends @Nullable Object> Future<R> result(Borough borough, Class<? extends Workflow<?, R>> workflow,
      String partition) {
    return result(borough,
        borough.service(workflow, partition, new RequestOptions().addHeader(AwaitedResult.HEADER, "true")));
  }

  /**
   * Awaits a result through a service that the caller has, as with a principal in its options. The stream carries every
   * status; otherwise as {@link #result(Borough, Class, String)}.
   *
   * @param borough a started node or client
   * @param run the service of the run's partition
   * @param <R> the result
   * @return the result
   */
  public static <R extends @Nullable Object> Future<R> result(Borough borough, Workflow<?, R> run) {
    return AwaitedResult.of(Objects.requireNonNull(borough, "borough"), Objects.requireNonNull(run, "run"));
  }

  /**
   * Reads which accepted signals a run's method had not read when the run ended, in whichever way: those that still
   * waited, and those of waits that the method had not awaited. This adds to the run's {@link Workflow#status}.
   *
   * <p>The counts include earlier rounds, so an open run has those that a restart or {@link Flow#continueWith} has
   * dropped. A signal that passes to the next round is not counted there.
   *
   * @param borough a started node or client
   * @param partition the run's partition
   * @return the number of such signals for each {@link Signal#name} that has any, in the order of the names. Fails with
   *     404 {@code NO_RUN} when the run was not started or has been cleared
   */
  public static Future<Map<String, Long>> unreadSignals(Borough borough, String partition) {
    return RunOrders.read(borough.partition(partition))
        .map(run -> Collections.unmodifiableMap(RunOrders.required(run).unreadSignals));
  }

  /**
   * Replays all open runs of a cluster with this process's code, and writes nothing. Call it from a client with the new
   * jar, before a rolling deployment. It reads the runs as they are stored, without a migration, and does not know
   * which tasks the nodes will have.
   *
   * @param borough a started node or client
   * @param prefix the beginning of the names of this workflow's partitions, such as {@code checkout/}; or their
   *     pattern, such as {@code checkout/*}
   * @param workflow the new code
   * @return the runs that the code would block, and those for whose steps it has other arguments. Fails as a read does,
   *     when a partition cannot be read
   */
  public static Future<ReplayReport> check(Borough borough, String prefix, WorkflowDeclaration<?, ?> workflow) {
    return check(borough, prefix, workflow, Map.of());
  }

  /**
   * Checks code that has renamed interfaces of tasks; otherwise as {@link #check(Borough, String,
   * WorkflowDeclaration)}.
   *
   * @param borough a started node or client
   * @param prefix of this workflow's partitions
   * @param workflow the new code
   * @param storedNames the {@link io.borough.options.TaskOptions#setStoredName stored names} of those interfaces
   * @return the report
   */
  public static Future<ReplayReport> check(Borough borough, String prefix, WorkflowDeclaration<?, ?> workflow,
      Map<Class<?>, String> storedNames) {
    Objects.requireNonNull(prefix, "prefix");
    Objects.requireNonNull(workflow, "workflow");
    return new ReplayCheck(borough, prefix, workflow, Map.copyOf(storedNames)).run();
  }

  /**
   * Replays saved runs in a unit test, without a node. The runs may be open or have ended. This method blocks.
   *
   * @param workflow the code
   * @param folder has a file {@code *.jsonl} for each run, from {@code borough export} or {@link Partition#exportTo}
   * @throws AssertionError when the code would block a run, when a file has no run, or when there is no such file
   * @throws UncheckedIOException when the folder cannot be listed
   */
  public static void assertReplays(WorkflowDeclaration<?, ?> workflow, Path folder) {
    assertReplays(workflow, folder, Map.of());
  }

  /**
   * Replays saved runs with code that has renamed interfaces of tasks; otherwise as {@link
   * #assertReplays(WorkflowDeclaration, Path)}.
   *
   * @param workflow the code
   * @param folder has the runs
   * @param storedNames the {@link io.borough.options.TaskOptions#setStoredName stored names} of those interfaces
   */
  public static void assertReplays(WorkflowDeclaration<?, ?> workflow, Path folder, Map<Class<?>, String> storedNames) {
    Objects.requireNonNull(storedNames, "storedNames");
    List<Path> files;
    try (Stream<Path> listed = Files.list(folder)) {
      files = listed.filter(file -> file.toString().endsWith(".jsonl")).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (files.isEmpty()) {
      throw new AssertionError(folder + " has no saved runs, which are files *.jsonl");
    }
    List<String> problems = new ArrayList<>();
    for (Path file : files) {
      String problem = problemOf(workflow, storedNames, file);
      if (problem != null) {
        problems.add(file.getFileName() + ": " + problem);
      }
    }
    if (!problems.isEmpty()) {
      throw new AssertionError(problems.size() + " of the " + files.size() + " runs in " + folder
          + " do not replay:\n" + String.join("\n", problems));
    }
  }

  private static String problemOf(WorkflowDeclaration<?, ?> workflow, Map<Class<?>, String> storedNames, Path file) {
    SortedMap<String, Buffer> entries;
    try {
      entries = SavedRuns.read(file);
    } catch (IOException e) {
      return "the file cannot be read: " + e;
    } catch (IllegalArgumentException e) {
      return "the file is no whole export: " + e.getMessage();
    }
    if (!entries.containsKey(RunRow.KEY)) {
      return "the exported partition has no run";
    }
    WorkflowFailure cause = SavedRuns.check(workflow.code(), storedNames, entries);
    return cause == null || Blockage.isWarning(cause) ? null : cause.reason() + ": " + cause.message();
  }

  /**
   * Gives one of a run's {@link WorkflowStatus#open open steps} its outcome by hand. An open task is cancelled, though
   * a running attempt may still have its effect, and a later answer is ignored.
   *
   * <p>A timer brings the settlement to the run. If the step has ended by then, or the code cannot read the result, the
   * settlement has no effect, and {@link WorkflowStatus#refusedSettlement} says why.
   *
   * @param borough a started node or client
   * @param partition the run's partition
   * @param step the step's name, such as {@code pay} or {@code pay#undo}
   * @param outcome what has really happened
   * @return completes when that timer is stored. Refusals: 404 {@code NO_RUN}, and 409 {@code INVALID_SETTLEMENT} when
   *     the step is not open, or its kind cannot have this outcome
   */
  public static Future<@Nullable Void> settle(Borough borough, String partition, String step, Settlement outcome) {
    SettledOutcome given = Objects.requireNonNull(outcome, "outcome").outcome;
    Partition run = borough.partition(partition);
    return SavedRuns.read(run).compose(entries -> {
      if (!entries.containsKey(RunRow.KEY)) {
        throw Run.noRun();
      }
      StepRow row = given.stepAmong(SavedRuns.stepsIn(entries).stream().filter(StepRow::needsOutcome).toList(), step);
      return run.setTimer(SettledOutcome.TIMERS + StepRow.keyOf(row.number), Instant.EPOCH,
          Payload.of(given.toBuffer(row).toString()));
    }).mapEmpty();
  }

  /**
   * Begins a blocked run's uncertain tasks and children and its failed undos again, under their former task ids, and
   * replays its method. The run may be blocked again afterwards. A healthy run stays as it is.
   *
   * <p>A timer brings the order to the run. If the run has not taken it after some 30 seconds, or cannot be read
   * meanwhile, the future fails with {@code TIMEOUT}, and the order may still take effect.
   *
   * @param borough a started node or client
   * @param partition the run's partition
   * @return completes on the caller's context when the run has taken the order. Refusals: 404 {@code NO_RUN}; 409
   *     {@code RUN_ENDED}; 409 {@code NOT_RETRYABLE} for a lost call, which must be {@link #settle settled}, or a step
   *     that the code has changed; 409 {@code OTHER_RUN} when another run has begun meanwhile
   */
  public static Future<@Nullable Void> retry(Borough borough, String partition) {
    return RunOrders.give(borough.partition(partition), RunAction.RETRY);
  }

  /**
   * Begins a failed run anew, with its input and a new id. Its steps get new ids too, so those without an undo take
   * effect again.
   *
   * @param borough a started node or client
   * @param partition the run's partition
   * @return completes or times out as {@link #retry} does. Refusals: 404 {@code NO_RUN}; 409 {@code OTHER_RUN}; 409
   *     {@code NOT_RESTARTABLE} when the run has not failed, has committed, was terminated, or is a child, or when it
   *     has a terminated child or a step that has given up and could not be undone
   */
  public static Future<@Nullable Void> restart(Borough borough, String partition) {
    return RunOrders.give(borough.partition(partition), RunAction.RESTART);
  }

  /**
   * Ends any open run as failed, with the reason {@code TERMINATED}. Its tasks and children are cancelled, and
   * <b>nothing is undone</b>. A repetition does nothing.
   *
   * @param borough a started node or client
   * @param partition the run's partition
   * @return completes or times out as {@link #retry} does. Refusals: 404 {@code NO_RUN}; 409 {@code OTHER_RUN}; 409
   *     {@code RUN_ENDED}; 409 {@code INVALID_SETTLEMENT} when the run has failed by itself and has been restarted
   *     during the call, and so is open again
   */
  public static Future<@Nullable Void> terminate(Borough borough, String partition) {
    return RunOrders.give(borough.partition(partition), RunAction.TERMINATE);
  }

  /**
   * {@link #retry Retries} each blocked run of a pattern once, 16 at a time. It reads every partition of the pattern.
   *
   * @param borough a started node or client
   * @param pattern a prefix followed by {@code *}, such as {@code order/*}
   * @return the report. Fails with {@code INVALID_ARGUMENT} for another pattern. It also fails when a partition cannot
   *     be read, or 16 runs in a row have not answered; the orders that were given until then stay
   */
  public static Future<OrderReport> retryAll(Borough borough, String pattern) {
    return RunOrders.giveAll(borough, pattern, RunAction.RETRY, WorkflowState.BLOCKED);
  }

  /**
   * {@link #restart Restarts} each failed run of a pattern once, whatever it has failed with.
   *
   * @param borough a started node or client
   * @param pattern a prefix followed by {@code *}
   * @return as {@link #retryAll}
   */
  public static Future<OrderReport> restartAll(Borough borough, String pattern) {
    return RunOrders.giveAll(borough, pattern, RunAction.RESTART, WorkflowState.FAILED);
  }

  /**
   * Returns the function of a {@link Borough#view view} with a row for each run. The row's key is the run's {@link
   * WorkflowState}, as {@link ViewRow#keyOf} encodes it. Its value is a text: the reason for which the run is blocked,
   * or else that of its failure, or empty.
   *
   * @return the function
   */
  public static ViewFunction byState() {
    return ViewFunction.ofValue(RunRow.VALUE, Codec.buffer(), (partition, stored) -> {
      RunRow run = RunRow.read(stored);
      WorkflowFailure cause = run.blockedBy != null ? run.blockedBy : run.failure;
      return List.of(ViewRow.of(run.state, cause == null ? "" : cause.reason()));
    });
  }
}
