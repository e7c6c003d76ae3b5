package io.borough.verticles.kit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.UnavailableException;
import io.borough.error.UnknownOutcomeException;
import io.borough.verticles.kit.Pace;
import io.vertx.core.Future;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/**
 * Clients that read, put, compare-and-put and delete, one operation after the other each, and have it all recorded.
 *
 * <p>Every value is new. Half of the operations go to a few keys, so that they meet. What surely did not happen is left
 * out; of what may have, the outcome is recorded as unknown. Thread: started and stopped by one.
 */
public final class Registers {
  private static final int KEYS = 210;
  private static final int HOT_KEYS = 10;
  private static final int PARTITIONS = 7;
  private static final AtomicInteger WORKLOADS = new AtomicInteger();

  private final Borough borough;
  private final long seed;
  private final long pauseMs;
  private final int number = WORKLOADS.incrementAndGet();
  private final History history = new History();
  private final AtomicInteger values = new AtomicInteger();
  private final AtomicInteger running = new AtomicInteger();
  private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
  private boolean actors;
  private volatile boolean over;

  /**
   * Clients that all ask through one node.
   *
   * @param seed decides what they do; each workload has its own empty partitions, whatever its seed
   * @param pauseMs how long a client waits before its next operation; 0 when not at all
   */
  public Registers(Borough borough, long seed, long pauseMs) {
    this.borough = borough;
    this.seed = seed;
    this.pauseMs = pauseMs;
  }

  /** Has three of four operations go to the nodes' {@link RegisterActor}, as turns and reads. */
  public Registers withActors() {
    actors = true;
    return this;
  }

  /** Begins so many clients. */
  public Registers start(int clients) {
    running.set(clients);
    for (int i = 0; i < clients; i++) {
      next(new Random(seed + i));
    }
    return this;
  }

  /** Operations that have ended with an answer. */
  public int ended() {
    return (int) history.operations().stream().filter(each -> !each.isUnknown()).count();
  }

  public History history() {
    return history;
  }

  /** What should not have happened, whatever the faults. */
  public List<String> failures() {
    return List.copyOf(failures);
  }

  /** Ends the clients, and reads every key once more. */
  public void stop() {
    over = true;
    Awaitility.await("every client's last operation ends").atMost(60, TimeUnit.SECONDS)
        .until(() -> running.get() == 0);
    for (int key = 0; key < KEYS; key++) {
      String name = "k" + key;
      Awaitility.await("k" + key + " of " + register(name).partition() + " can be read").pollInSameThread()
          .atMost(60, TimeUnit.SECONDS).untilAsserted(() -> assertThat(register(name).read()
              .onFailure(cause -> note(name, cause)).toCompletionStage())
              .succeedsWithin(30, TimeUnit.SECONDS)); // no leader yet
    }
  }

  private void next(Random random) {
    if (over) {
      running.decrementAndGet();
      return;
    }
    String key = "k" + (random.nextBoolean() ? random.nextInt(HOT_KEYS) : random.nextInt(KEYS));
    String value = "v" + values.incrementAndGet();
    Future<?> done = actors && random.nextInt(4) > 0 ? register(key).useByActor(random, value)
        : register(key).useDirectly(random, value);
    done.onComplete(ended -> {
      if (ended.failed()) {
        note(key, ended.cause());
      }
      if (pauseMs == 0) {
        next(random);
      } else {
        Pace.after(pauseMs, () -> next(random));
      }
    });
  }

  private Register register(String key) {
    return new Register(borough, "p" + Math.floorMod(key.hashCode(), PARTITIONS) + "-" + seed + "-" + number, key,
        history);
  }

  private void note(String key, Throwable failure) {
    if (!(failure instanceof UnknownOutcomeException) && !(failure instanceof UnavailableException)) {
      failures.add(key + ": " + failure);
    }
  }
}
