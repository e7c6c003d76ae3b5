package io.borough.verticles.kit.history;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.error.Failures;
import io.borough.verticles.kit.Pace;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/**
 * Fifty clients that increment one counter, and seven that create one key after the other.
 *
 * <p>A write that a client sends again after a leader's death, although it had happened, would count twice, or be
 * refused because of itself. Thread: started and stopped by one.
 */
public final class Counters {
  private static final int CLIENTS = 50;
  private static final int LISTS = 7;
  private static final Buffer COUNTER = Buffer.buffer("counter");

  private final Borough borough;
  private final String prefix;
  private final long pauseMs;
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final AtomicInteger unknown = new AtomicInteger();
  private final AtomicInteger appended = new AtomicInteger();
  private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicInteger running = new AtomicInteger();
  private volatile boolean over;

  /**
   * Clients that all ask through one node.
   *
   * @param prefix of the names of the partitions, which must be empty
   * @param pauseMs the time that a client waits before its next operation
   */
  public Counters(Borough borough, String prefix, long pauseMs) {
    this.borough = borough;
    this.prefix = prefix;
    this.pauseMs = pauseMs;
  }

  /** Starts the clients. */
  public Counters start() {
    running.set(CLIENTS + LISTS);
    for (int i = 0; i < CLIENTS; i++) {
      increment();
    }
    for (int i = 0; i < LISTS; i++) {
      append(i, 0);
    }
    return this;
  }

  /** Returns the partition that holds the counter. */
  public Partition partition() {
    return borough.partition(prefix + "count");
  }

  /** Waits until so many more increments were acknowledged. */
  public void awaitIncrements(int more) {
    int before = acknowledged.get();
    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> acknowledged.get() > before + more);
  }

  /** Stops the clients, and fails if the counter is wrong or an operation has failed that should not have. */
  public void stop() {
    over = true;
    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> running.get() == 0);
    int value = value(await(partition().getEntry(COUNTER)));
    System.out.printf("the counter is %d, %d acknowledged, %d unknown; %d appended%n", value, acknowledged.get(),
        unknown.get(), appended.get());
    assertThat(failures).isEmpty();
    assertThat(value).isBetween(acknowledged.get(), acknowledged.get() + unknown.get());
    assertThat(appended.get()).isPositive();
  }

  private void increment() {
    if (over) {
      running.decrementAndGet();
      return;
    }
    Partition partition = partition();
    partition.getEntry(COUNTER)
        .compose(entry -> partition.compareAndPut(COUNTER, Buffer.buffer(Integer.toString(value(entry) + 1)),
            entry == null ? 0 : entry.revision()))
        .onComplete(done -> {
          if (done.succeeded()) {
            acknowledged.incrementAndGet();
          } else {
            note("counter", Failures.of(done.cause()));
          }
          Pace.after(pauseMs, this::increment);
        });
  }

  private static int value(Entry entry) {
    return entry == null ? 0 : Integer.parseInt(entry.value().toString());
  }

  private void note(String what, BoroughException failure) {
    if (failure instanceof UnknownOutcomeException) {
      unknown.incrementAndGet();
    } else if (failure.code() != ErrorCode.REVISION_MISMATCH && !over) {
      failures.add(what + ": " + failure);
    }
  }

  /** Creates a key that does not exist; each key is tried once, so that only its own first attempt can refuse it. */
  private void append(int list, int n) {
    if (over) {
      running.decrementAndGet();
      return;
    }
    String name = list + "/" + n;
    borough.partition(prefix + "list-" + list).compareAndPut(Buffer.buffer("e" + n), Buffer.buffer(name), 0)
        .onComplete(done -> {
          if (done.succeeded()) {
            appended.incrementAndGet();
          } else if (Failures.of(done.cause()).code() == ErrorCode.REVISION_MISMATCH) {
            failures.add(name + " was refused because of its own first attempt");
          } else {
            note(name, Failures.of(done.cause()));
          }
          Pace.after(pauseMs, () -> append(list, n + 1));
        });
  }
}
