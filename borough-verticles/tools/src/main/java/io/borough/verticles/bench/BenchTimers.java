package io.borough.verticles.bench;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Subscribers;
import io.borough.Timer;
import io.borough.Turn;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** An actor of a benchmark's nodes: sets a timer for each request, and ends the reply's stream when it has run. */
public final class BenchTimers extends PartitionActor {
  static final String PATTERN = "bench-timer-*";
  static final String STREAM = "ran";

  private final Map<String, Subscribers<Buffer>> callers = new HashMap<>(); // by the id of the timer
  private long count;

  /** Called by the node for each partition. */
  public BenchTimers() {}

  /** Returns the name of a partition with timers. */
  static String partition(int number) {
    return "bench-timer-" + number;
  }

  @Override
  public Future<Payload> turn(Turn turn) {
    String id = Long.toString(count++);
    Subscribers<Buffer> caller = new Subscribers<>();
    callers.put(id, caller);
    turn.setTimer(id, Duration.ofMillis(1), null);
    return Future.succeededFuture(Payload.of(null).stream(STREAM, caller.add()));
  }

  @Override
  public Future<Void> timer(Turn turn, Timer timer) {
    Subscribers<Buffer> caller = callers.remove(timer.id());
    if (caller != null) { // otherwise a former actor has set the timer
      turn.onCommit(revision -> caller.end());
    }
    return Future.succeededFuture();
  }
}
