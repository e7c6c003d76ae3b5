package io.borough.verticles.simulation.workload.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Principal;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.error.HandlerException;
import io.borough.error.UnavailableException;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Every run of a workload's turns, in the order of the world. A run writes its number into its partition, so the keys
 * of a partition tell which runs have taken effect, and in which order.
 *
 * @param <E> what a run has seen and done
 */
final class TurnLog<E> {

  /** Is in the text of each failure that a workload causes on purpose. */
  static final String PLANNED = "planned failure ";
  /** By how much a delay may be off after an outage. */
  static final long CLOCK_ERROR_MS = 1_000;

  private final Users users;
  private final List<Run<E>> runs = new ArrayList<>();
  private final List<Cancellation> cancellations = new ArrayList<>();

  /** One run of a turn, at a time of the world. The event is null if the run must not take effect. */
  record Run<E>(int number, long atMs, Principal principal, E event) {}

  /** A direct write that removes a timer or a task. Its times are the numbers of the next runs. */
  private static final class Cancellation {
    private String name;
    private int begun;
    private int acknowledged = Integer.MAX_VALUE;
  }

  TurnLog(Users users) {
    this.users = users;
  }

  /** Notes a run, and returns the future that ends it. */
  Future<Void> note(Turn turn, E event) {
    turn.put(Buffer.buffer().appendInt(runs.size()), Buffer.buffer("ran"));
    runs.add(new Run<>(runs.size(), users.nowMs(), turn.principal(), event));
    return users.perhapsLater(Future.succeededFuture());
  }

  /** Fails a turn that has written, in one of the ways that a turn can fail. */
  Future<Void> fail(Turn turn, String text, boolean refuses) {
    Future<Void> noted = note(turn, null);
    if (!refuses) {
      return noted.compose(done -> Future.failedFuture(PLANNED + text));
    }
    HandlerException refusal = new HandlerException(409, "PLANNED", PLANNED + text);
    if (users.random().nextBoolean()) {
      throw refusal;
    }
    turn.abort(refusal);
    return noted;
  }

  int size() {
    return runs.size();
  }

  /** Returns the runs from a number on that did not fail on purpose, whether or not they have taken effect. */
  List<Run<E>> since(int number) {
    return runs.stream().skip(number).filter(run -> run.event() != null).toList();
  }

  /** Returns the runs that have taken effect in a partition of the cluster of some users. */
  List<Run<E>> committed(Users at, String partition) {
    List<Run<E>> found = at.await(node -> node.partition(partition).list(new ScanOptions())).stream()
        .map(entry -> runs.get(entry.key().getInt(0))).toList();
    assertThat(found).as("the turns of %s that took effect", partition).allMatch(run -> run.event() != null);
    return found;
  }

  /** Notes a cancellation, and then calls it. Turns may run within that call, because its thread may be preempted. */
  Future<Long> cancel(String name, Supplier<Future<Long>> call) {
    Cancellation noted = new Cancellation();
    noted.name = name;
    noted.begun = runs.size();
    cancellations.add(noted);
    return call.get().andThen(ended -> {
      if (ended.succeeded()) {
        noted.acknowledged = runs.size();
      } else if (ended.cause() instanceof UnavailableException) {
        cancellations.remove(noted);
      }
    });
  }

  /** Returns whether a cancellation has certainly taken effect between two runs. */
  boolean isCancelled(String name, Run<E> first, Run<E> second) {
    return cancellations.stream()
        .anyMatch(each -> each.name.equals(name) && each.begun > first.number && each.acknowledged <= second.number);
  }

  /** Returns whether a cancellation may have taken effect after a run. */
  boolean mayBeCancelled(String name, Run<E> run) {
    return cancellations.stream().anyMatch(each -> each.name.equals(name) && each.acknowledged > run.number);
  }

  /** Notes that the cluster is a restored one, which may lack any cancellation. */
  void doubtCancellations() {
    cancellations.forEach(each -> each.acknowledged = Integer.MAX_VALUE);
  }
}
