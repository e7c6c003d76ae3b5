package io.borough.verticles.floods;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node with {@code -Xmx256m} whose receivers stand still while messages pile up, and then take them. */
@ProcessTest
@LongTest
class MessageBacklogTest {
  private static final int RECEIVERS = 4;
  private static final int PER_SENDER = 10;
  private static final int AT_ONCE = 500;
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(30_000);

  @TempDir
  private Path folder;

  /** Sends when asked to, and takes messages while the gate of its process is open. */
  public static final class Post extends PartitionActor {
    private static final AtomicLong ARRIVED = new AtomicLong();
    private static volatile CompletableFuture<Void> gate = new CompletableFuture<>();

    @Override
    public Future<Payload> turn(Turn turn) {
      if (turn.sender() != null) {
        turn.onCommit(revision -> ARRIVED.incrementAndGet());
        return gate.isDone() ? Future.succeededFuture()
            : Future.fromCompletionStage(gate, Vertx.currentContext()).mapEmpty();
      }
      String order = turn.payload().body();
      switch (order) {
        case "close" -> gate = new CompletableFuture<>();
        case "open" -> gate.complete(null);
        case "count" -> { }
        default -> IntStream.range(0, PER_SENDER).forEach(i -> turn.send(order, Payload.of("x".repeat(100))));
      }
      return Future.succeededFuture(Payload.of(Long.toString(ARRIVED.get())));
    }
  }

  private record Drained(long heapMib, long perSecond) {}

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void tenTimesTheBacklogCostsNoHeapAndArrivesCompletely() {
    try (ForkedCluster cluster = new ForkedCluster(folder, "--actor", "p*=" + Post.class.getName())
        .measured().start(1)) {
      Borough client = cluster.client(new BoroughOptions());
      drain(cluster, client, 20_000); // warms the node up, and leaves it the idle actors of all senders
      Drained small = drain(cluster, client, 2_000);
      Drained large = drain(cluster, client, 20_000);
      System.out.printf("20,000 messages: %s; 200,000 messages: %s%n", small, large);
      assertThat(large.heapMib()).isLessThan(small.heapMib() + 20);
    }
  }

  private static Drained drain(ForkedCluster cluster, Borough client, int senders) {
    long all = ask(client, "close") + (long) senders * PER_SENDER;
    for (int done = 0; done < senders; done += AT_ONCE) {
      await(Future.all(IntStream.range(done, done + AT_ONCE)
          .mapToObj(i -> client.request("p" + i, Payload.of("p-receiver-" + i % RECEIVERS), PATIENT)).toList()));
    }
    long heapMib = FloodTest.heapOf(cluster.node(0));
    long begun = System.nanoTime();
    ask(client, "open");
    Awaitility.await().atMost(Duration.ofMinutes(5)).until(() -> ask(client, "count") >= all);
    long perSecond = TimeUnit.SECONDS.toNanos((long) senders * PER_SENDER) / (System.nanoTime() - begun);
    assertThat(ask(client, "count")).isEqualTo(all);
    return new Drained(heapMib, perSecond);
  }

  private static long ask(Borough client, String order) {
    return Long.parseLong(await(client.request("p-gate", Payload.of(order), PATIENT)).body());
  }
}
