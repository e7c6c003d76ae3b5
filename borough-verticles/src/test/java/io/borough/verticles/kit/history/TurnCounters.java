package io.borough.verticles.kit.history;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Subscribers;
import io.borough.Turn;
import io.borough.error.BoroughException;
import io.borough.impl.error.Failures;
import io.borough.options.RequestOptions;
import io.borough.verticles.kit.Pace;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;

/**
 * Fifty clients that count by turns, without comparing: the value must be the number of their requests, and no two
 * requests may get the same reply. Five more read the counter by its actor, and must never see less than what was
 * acknowledged, or told to themselves, before they asked. One waits for news by the stream of a reply, and must hear of
 * the last count, whatever has become of the nodes. Thread: started and stopped by one.
 */
public final class TurnCounters {
  /** What the nodes are started with. */
  public static final String PATTERN = "turn-count*";

  private static final int CLIENTS = 50;
  private static final int READERS = 5;
  private static final Buffer KEY = Buffer.buffer("value");
  private static final String WATCH = "watch"; // a header

  private final Borough borough;
  private final String partition;
  private final long pauseMs;
  private final Set<Long> replies = ConcurrentHashMap.newKeySet();
  private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicLong highest = new AtomicLong(); // of the replies
  private final AtomicInteger running = new AtomicInteger();
  private final AtomicInteger watches = new AtomicInteger();
  private volatile long heard; // the last count of which the watcher was told
  private volatile boolean over;

  /** Counts in a field too, which must equal the store at the start of every turn. */
  public static final class Counter extends PartitionActor {
    private final Subscribers<Buffer> watchers = new Subscribers<>();
    private long value;

    @Override
    public Future<Void> activate(ReadTurn state) {
      return state.get(KEY).map(stored -> {
        value = stored == null ? 0 : stored.getLong(0);
        return null;
      });
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      if (turn.payload().headers().contains(WATCH)) {
        return Future.succeededFuture(Payload.of(Buffer.buffer().appendLong(value)).stream(WATCH, watchers.add()));
      }
      return turn.get(KEY).map(stored -> {
        long before = stored == null ? 0 : stored.getLong(0);
        if (before != value) {
          throw new IllegalStateException("the field has " + value + ", and the store " + before);
        }
        Buffer next = Buffer.buffer().appendLong(++value);
        turn.put(KEY, next);
        turn.onCommit(revision -> watchers.publish(next));
        return Payload.of(next);
      });
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return Future.succeededFuture(Payload.of(Buffer.buffer().appendLong(value)));
    }
  }

  /** Clients that all ask through one node, with a time limit that is longer than any pause of the cluster. */
  public TurnCounters(Borough borough, long pauseMs) {
    this.borough = borough;
    this.partition = PATTERN.replace('*', '1');
    this.pauseMs = pauseMs;
  }

  /** Starts the clients. */
  public TurnCounters start() {
    running.set(CLIENTS + READERS);
    for (int i = 0; i < READERS; i++) {
      read(0);
    }
    watch();
    for (int i = 0; i < CLIENTS; i++) {
      count(0);
    }
    return this;
  }

  /** Returns the partition's name. */
  public String partition() {
    return partition;
  }

  /** Waits until so many more requests were answered. */
  public void awaitReplies(int more) {
    int before = acknowledged.get();
    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> acknowledged.get() > before + more);
  }

  /** Stops the clients, and fails if a request was lost, counted twice, or has failed. */
  public void stop() {
    over = true;
    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> running.get() == 0);
    long value = await(borough.partition(partition).get(KEY)).getLong(0);
    System.out.printf("turns: the counter is %d, %d acknowledged, %d reads%n", value, acknowledged.get(), reads.get());
    Awaitility.await().atMost(60, TimeUnit.SECONDS).untilAsserted(() -> assertThat(heard).isEqualTo(value));
    System.out.println("turns: the watcher had " + watches.get() + " streams");
    assertThat(failures).isEmpty();
    assertThat(value).isEqualTo(acknowledged.get());
    assertThat(replies).hasSize(acknowledged.get());
  }

  private void count(long last) {
    if (over) {
      running.decrementAndGet();
      return;
    }
    String id = last % 2 == 0 ? "" : UUID.randomUUID().toString(); // chosen by the node, or by the application
    borough.request(partition, Payload.of(null), new RequestOptions().setTimeoutMs(30_000).setRequestId(id))
        .onComplete(done -> {
          long next = last;
          if (done.succeeded()) {
            next = done.result().<Buffer>body().getLong(0);
            acknowledged.incrementAndGet();
            highest.accumulateAndGet(next, Math::max);
            if (!replies.add(next) || next <= last) {
              failures.add("reply " + next + " after " + last);
            }
          } else {
            BoroughException failure = Failures.of(done.cause());
            failures.add(failure.toString());
          }
          long now = next;
          Pace.after(pauseMs, () -> count(now));
        });
  }

  /** Waits for news, and asks again when the stream fails. */
  private void watch() {
    Payload request = Payload.of(null);
    request.headers().set(WATCH, "true");
    borough.request(partition, request, new RequestOptions().setTimeoutMs(30_000)).onComplete(done -> {
      if (done.failed()) {
        Pace.after(pauseMs, this::watch);
        return;
      }
      watches.incrementAndGet();
      heard = done.result().<Buffer>body().getLong(0);
      Buffer bytes = Buffer.buffer(); // streams keep no bounds between buffers
      done.result().stream(WATCH).exceptionHandler(broken -> Pace.after(pauseMs, this::watch)).handler(more -> {
        bytes.appendBuffer(more);
        int whole = bytes.length() / Long.BYTES;
        heard = whole == 0 ? heard : bytes.getLong((whole - 1) * Long.BYTES);
      });
    });
  }

  private void read(long last) {
    if (over) {
      running.decrementAndGet();
      return;
    }
    long least = Math.max(last, highest.get());
    borough.request(partition, Payload.of(null), new RequestOptions().setTimeoutMs(30_000).setRead(true))
        .onComplete(done -> {
          long next = least;
          if (done.failed()) {
            failures.add("a read: " + Failures.of(done.cause()));
          } else {
            next = done.result().<Buffer>body().getLong(0);
            reads.incrementAndGet();
            if (next < least) {
              failures.add("read " + next + " after " + least);
            }
          }
          long now = next;
          Pace.after(pauseMs, () -> read(now));
        });
  }
}
