package io.borough.verticles.simulation.workload.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.KeyRange;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Task;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The application of {@link Histories} and {@link Rewinds}: a request lists what its turn does. The turn of a message,
 * a timer or a task's result puts the key that is its payload, with the name of its principal.
 */
final class Diaries {
  /** The value that such a turn puts if it has no principal. */
  static final String NOBODY = "nobody";
  /** A time that does not come within a run. */
  static final long FAR_MS = Duration.ofDays(1).plusMinutes(30).toMillis();

  private Diaries() {}

  /**
   * One thing that a write does.
   *
   * @param kind as {@code borough history} calls it
   * @param subject a key, a range's beginning, a timer's id or another partition
   * @param value a value, a range's end or a payload; may be empty
   * @param ms a time to live, a timer's delay or a task's duration; 0 for none
   */
  record Step(String kind, String subject, String value, long ms) {
    static Step of(String kind, String subject, String value) {
      return new Step(kind, subject, value, 0);
    }

    /** Reads an event of {@code borough history}, without its times. */
    static Step of(JsonObject event) {
      return of(event.getString("kind"), first(event, "key", "gte", "id", "to", "from"),
          first(event, "value", "lt", "body"));
    }

    private static String first(JsonObject event, String... fields) {
      return Stream.of(fields).filter(event::containsKey).map(event::getString).findFirst().orElse("");
    }

    Step withoutTime() {
      return of(kind, subject, value);
    }
  }

  /**
   * Deploys the actor for the partitions that begin with a prefix, and their task.
   *
   * @param isHeld whether a partition's tasks are to stay open
   */
  static Future<?> deploy(Borough node, Vertx vertx, String prefix, Users users, Predicate<String> isHeld) {
    node.task(prefix, new TaskOptions(), task -> work(vertx, task, isHeld));
    return node.deployActor(prefix + "/*", () -> new Actor(prefix, users), new ActorOptions());
  }

  private static Future<Payload> work(Vertx vertx, Task task, Predicate<String> isHeld) {
    return isHeld.test(task.partition()) ? vertx.timer(500).compose(waited -> work(vertx, task, isHeld))
        : vertx.timer(Long.parseLong(task.payload().headers().get("ms"))).map(task.payload());
  }

  /** Runs the world until the cluster has made a moment, which may first need a full backup. */
  static void backUpLog(Users users) {
    users.eventually(() -> {
      String failure = users.await(node -> node.admin().backupLog().map("").otherwise(Throwable::toString));
      assertThat(failure).as("why the log is not backed up").isEmpty();
    });
  }

  /** Completes with the time that the turn has seen, in milliseconds since 1970. */
  static Future<Long> request(Borough node, String partition, List<Step> steps, RequestOptions options) {
    return node.request(partition, Payload.of(Json.encode(steps)), options)
        .map(reply -> Instant.parse(reply.<String>body()).toEpochMilli());
  }

  private static final class Actor extends PartitionActor {
    private final String task;
    private final Users users;

    Actor(String task, Users users) {
      this.task = task;
      this.users = users;
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      if (turn.sender() != null) {
        return mark(turn, turn.payload()).map(Payload.of(null));
      }
      String steps = turn.payload().body();
      Stream.of(Json.decodeValue(steps, Step[].class)).forEach(step -> take(turn, step));
      return users.perhapsLater(Future.succeededFuture(Payload.of(turn.now().toString())));
    }

    private void take(Turn turn, Step step) {
      Buffer key = Buffer.buffer(step.subject());
      Buffer value = Buffer.buffer(step.value());
      Duration time = Duration.ofMillis(step.ms());
      switch (step.kind()) {
        case "put" -> {
          if (time.isZero()) {
            turn.put(key, value);
          } else {
            turn.put(key, value, time);
          }
        }
        case "delete" -> turn.delete(key);
        case "clear" -> turn.clear(KeyRange.all().gte(key).lt(value));
        case "set-timer" -> turn.setTimer(step.subject(), time, Payload.of(step.value()));
        case "cancel-timer" -> turn.cancelTimer(step.subject());
        case "send" -> turn.send(step.subject(), Payload.of(step.value()));
        case "start-task" -> {
          Payload input = Payload.of(step.value());
          input.headers().add("ms", Long.toString(step.ms()));
          turn.startTask(step.subject(), task, input);
        }
        default -> throw new AssertionError(step);
      }
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      return mark(turn, timer.payload());
    }

    @Override
    public Future<Void> taskEnded(Turn turn, TaskResult result) {
      return mark(turn, result.payload());
    }

    private Future<Void> mark(Turn turn, Payload payload) {
      String key = payload.body();
      turn.put(Buffer.buffer(key), Buffer.buffer(turn.principal() == null ? NOBODY : turn.principal().name()));
      return users.perhapsLater(Future.succeededFuture());
    }
  }
}
