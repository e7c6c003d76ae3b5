package io.borough.verticles.simulation.workload.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.DeadLetter;
import io.borough.Internal;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.TaskFailure;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** The code of a workload's turns. Requests, timers, messages and tasks carry only the number of the script to run. */
final class Scripts {

  private final List<Function<Turn, Future<Void>>> scripts = new ArrayList<>();
  private ToIntFunction<TaskResult> scriptOfResult;

  /** The service of the workload's partitions. */
  public interface Scripted {

    Future<Void> run(int script);

    /** Runs a script, and returns its number. */
    Future<String> echo(int script);

    @Internal
    Future<Void> refused(int script);

    @Internal
    Future<Void> succeeded(String result, int script);

    @Internal
    Future<Void> failed(TaskFailure failure, int script);
  }

  private final class Actor extends ServiceActor implements Scripted {

    @Override
    public Future<Void> run(int script) {
      return scripts.get(script).apply(turn());
    }

    @Override
    public Future<Void> refused(int script) {
      return run(script);
    }

    @Override
    public Future<String> echo(int script) {
      return run(script).map(Integer.toString(script));
    }

    @Override
    public Future<Void> succeeded(String result, int script) {
      return run(script);
    }

    @Override
    public Future<Void> failed(TaskFailure failure, int script) {
      return run(script);
    }

    @Override
    protected Future<Void> timer(Timer timer) {
      return run(numberIn(timer.payload()));
    }

    @Override
    protected Future<Void> undelivered(DeadLetter letter) {
      return run(numberIn(letter.message()));
    }

    @Override
    protected Future<Void> taskEnded(TaskResult result) {
      return run(scriptOfResult.applyAsInt(result));
    }
  }

  /** Returns the number of the script that a typed or an untyped payload names. */
  static int numberIn(Payload payload) {
    return Integer.parseInt(payload.body(Object.class).toString().replaceAll("\\D", ""));
  }

  /** Has a turn, which must not take effect, send messages to its own partition. */
  static void flood(Turn turn, int messages) {
    IntStream.range(0, messages).forEach(each -> turn.send(Scripted.class, turn.partition(), self -> self.run(-1)));
  }

  /** Says which script takes the result of a task that has no callback. */
  void onResults(ToIntFunction<TaskResult> script) {
    scriptOfResult = script;
  }

  /** Returns a plan that is made from the number of a new script, which then runs with that plan. */
  <P> P add(IntFunction<P> planner, Function<P, Function<Turn, Future<Void>>> script) {
    P plan = planner.apply(scripts.size());
    scripts.add(script.apply(plan));
    return plan;
  }

  Future<String> deploy(Borough node, String pattern, ActorOptions options) {
    return node.deployService(pattern, Scripted.class, Actor::new, options);
  }

  /**
   * Deploys the actors of a partition that has none until a time of the world, which the seed chooses. The later time
   * is after the half minute in which a leader waits for missing actors without counting failures.
   */
  void deployLate(Users users, Borough node, Vertx vertx, String partition) {
    long atMs = users.cluster().world().choices().oneOf("the actors of " + partition, List.of(12_000, 22_000, 34_000));
    // Never within the node's start: a restored node lacks some workloads, and a new pattern would seem to rename them.
    vertx.setTimer(Math.max(2_000, atMs - users.nowMs()), due -> deploy(node, partition, new ActorOptions()));
  }

  /** Runs a script as the turn of a request. */
  Future<Void> request(Borough node, String partition, RequestOptions options, Function<Turn, Future<Void>> script) {
    scripts.add(script);
    return node.service(Scripted.class, partition, options).run(scripts.size() - 1);
  }

  /** Checks that a request fails with a code, even though its actor catches what a script throws. */
  void assertRefused(Users users, String partition, ErrorCode code, Consumer<Turn> script) {
    Throwable failure = users.await(node -> request(node, partition, new RequestOptions(), turn ->
        Future.succeededFuture(turn).<Void>map(same -> {
          script.accept(turn);
          return null;
        }).otherwiseEmpty()).transform(ended -> Future.succeededFuture(ended.cause())));
    assertThat(failure).as("the failure of a turn").isInstanceOf(BoroughException.class);
    assertThat(((BoroughException) failure).code()).as("the code of %s", failure).isEqualTo(code);
  }
}
