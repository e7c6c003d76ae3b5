package io.borough.workflows;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.codec.Codec;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Checks changed code against runs, settles their steps, and finds them by their state. Thread: any. */
public final class Workflows {
  private Workflows() {}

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
    WorkflowFailure cause = SavedRuns.check(workflow, storedNames, entries);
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
  public static Future<Void> settle(Borough borough, String partition, String step, Settlement outcome) {
    Objects.requireNonNull(outcome, "outcome");
    Partition run = borough.partition(partition);
    return SavedRuns.read(run).compose(entries -> {
      if (!entries.containsKey(RunRow.KEY)) {
        throw Run.noRun();
      }
      StepRow row = outcome.stepAmong(SavedRuns.stepsIn(entries).stream().filter(StepRow::needsOutcome).toList(), step);
      return run.setTimer(Settlement.TIMERS + StepRow.keyOf(row.number), Instant.EPOCH,
          Payload.of(outcome.toBuffer(row).toString()));
    }).mapEmpty();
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
