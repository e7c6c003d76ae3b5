package io.borough.verticles.simulation.workload.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.cluster.BoroughSharedData;
import io.borough.cluster.Fences;
import io.borough.impl.probe.Probes;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The part of {@link Locks} in which every data node stands for one singleton, which writes behind a fence. Some of its
 * instances fail to start, or undeploy themselves. Each has a token of its own, and beside its successor it runs no
 * longer than its node is paused. The writes are in the order of their tokens. After the faults and after a restore, a
 * singleton writes again.
 */
final class Singletons {
  private static final String NAME = "writer";
  private static final String GUARDED = "fenced/singleton";
  private static final Buffer TOKENS = Buffer.buffer("tokens");
  private static final String FAILED_START = "this instance fails to start";
  private static final int WRITE_EVERY_MS = 400;
  private static final int STOP_STEPS = 20;

  private final Users users;
  private final List<Writer> running = new ArrayList<>();
  private final List<Long> tokens = new ArrayList<>(); // of the instances that were made since the last close
  private int writes; // that were acknowledged

  Singletons(Users users) {
    this.users = users;
  }

  private final class Writer extends VerticleBase {
    private final Borough node;
    private final long token;
    private final Life life = users.cluster().world().current();

    Writer(Borough node, long token) {
      this.node = node;
      this.token = token;
    }

    @Override
    public Future<?> start() {
      users.cluster().world().trace().add(life.name(), "the singleton starts with token " + token);
      assertThat(tokens).as("the tokens of earlier singletons").doesNotContain(token);
      tokens.add(token);
      running.stream().filter(other -> other.token < token).forEach(other -> other.expectEnd(token));
      int luck = users.random().nextInt(8);
      if (luck == 0) {
        return users.perhapsLater(Future.failedFuture(FAILED_START));
      } else if (luck < 5) {
        vertx.setTimer(1 + users.random().nextInt(4_000), due -> vertx.undeploy(context.deploymentID()));
      }
      running.add(this);
      vertx.setPeriodic(WRITE_EVERY_MS, due -> write());
      return users.perhapsLater(Future.succeededFuture());
    }

    /** Fails the run if this instance outlives its successor's start by more than the steps of a stop. */
    private void expectEnd(long successor) {
      Future<Void> waited = Future.future(now -> context.runOnContext(now::complete));
      for (int step = 0; step < STOP_STEPS; step++) { // a pause of this node delays each step, as it does the stop
        waited = waited.compose(ended -> vertx.timer(5));
      }
      waited.onSuccess(ended -> assertThat(running.contains(this))
          .as("singleton %d still runs after %d has started", token, successor).isFalse());
    }

    private void write() {
      node.request(GUARDED, Payload.of(Long.toString(token))).onSuccess(reply -> writes++);
    }

    @Override
    public Future<?> stop() {
      running.remove(this);
      return users.perhapsLater(Future.succeededFuture());
    }
  }

  /** Deploys the guarded partition's handler, and makes the node a candidate. */
  Future<?> stand(Borough node, Vertx vertx, BoroughSharedData shared) {
    Handler<Throwable> others = vertx.exceptionHandler();
    vertx.exceptionHandler(failure -> {
      boolean failedToStart = failure.getCause() != null && FAILED_START.equals(failure.getCause().getMessage());
      // A pause may use up the time that a singleton has after the loss of its lock.
      if (!failedToStart && !String.valueOf(failure.getMessage()).contains(NAME + "\" has not stopped in time")) {
        others.handle(failure);
      }
    });
    node.turns(GUARDED, this::append);
    return shared.singleton(NAME, token -> new Writer(node, token), new DeploymentOptions());
  }

  private Future<Payload> append(Turn turn) {
    String token = turn.payload().body();
    return users.perhapsLater(Fences.check(turn, NAME, Long.parseLong(token))).compose(passed -> turn.get(TOKENS))
        .map(all -> {
          String earlier = Objects.toString(all, " ");
          if (!earlier.endsWith(" " + token + " ")) {
            turn.put(TOKENS, Buffer.buffer(earlier + token + " "));
          }
          return Payload.of(null);
        });
  }

  /** Waits until a singleton writes, checks all writes, and returns how many singletons have written. */
  int verify(Users at) {
    int before = writes;
    at.eventually(() -> assertThat(writes).as("the writes of singletons").isGreaterThan(before));
    List<Long> passed = Stream.of(at.await(node -> node.partition(GUARDED).get(TOKENS)).toString().strip().split(" "))
        .map(Long::valueOf).toList();
    assertThat(passed).as("the tokens of the singletons' writes").isSorted();
    Probes.reached("a singleton takes over from another", passed.size() > 1);
    return passed.size();
  }

  /** Checks that no singleton outlasts its shared data. */
  void verifyEnded() {
    assertThat(running.stream().filter(each -> each.life.isAlive())).as("singletons after the close").isEmpty();
    tokens.clear();
  }

  void verifyResting() {
    assertThat(tokens).as("the singletons of a cluster that rests").isEmpty();
  }
}
