package io.borough.verticles.floods;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.Value;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes with small heaps whose partitions have many times the state that the heap holds. {@code borough.partitions}
 * sets the number of carts that callers touch, {@code borough.timers} that of carts with a timer, and {@code
 * borough.nodeFlags} another collector.
 */
@ProcessTest
@LongTest
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class HeavyActorsTest {
  private static final int CART_BYTES = 10_000;
  private static final int LARGEST_BYTES = 1 << 20;
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);

  @TempDir
  private Path folder;
  private ForkedCluster cluster;
  private Borough client;

  /** Has three declared values. A request sets so many to so many bytes, and replies with the bytes of all three. */
  public static final class Cart extends PartitionActor {
    private final List<Value<Buffer>> values = IntStream.range(0, 3)
        .mapToObj(i -> declareValue("value" + i, Codec.buffer(), Buffer.buffer())).toList();

    @Override
    public Future<Payload> turn(Turn turn) {
      String[] countAndBytes = turn.payload().<String>body().split(" ");
      values.subList(0, Integer.parseInt(countAndBytes[0]))
          .forEach(value -> value.set(Buffer.buffer(new byte[Integer.parseInt(countAndBytes[1])])));
      return Future.succeededFuture(Payload.of("" + values.stream().mapToInt(value -> value.get().length()).sum()));
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      turn.put(Buffer.buffer("rang"), Buffer.buffer("" + values.get(0).get().length()));
      return Future.succeededFuture();
    }
  }

  /** Has a field of which the node knows nothing. */
  public static final class Hoarder extends PartitionActor {
    private byte[] field;

    @Override
    public Future<Void> activate(ReadTurn state) {
      field = new byte[200_000];
      return Future.succeededFuture();
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return Future.succeededFuture(Payload.of("" + field.length));
    }
  }

  private void start(int nodes, int heapMib) {
    cluster = new ForkedCluster(folder, "--actor", "cart*=" + Cart.class.getName(), "--actor",
        "hoard*=" + Hoarder.class.getName()).onSockets().measured().withHeapMib(heapMib).start(nodes);
    client = cluster.client(new BoroughOptions());
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void callersTouchAnyNumberOfCartsWithAFlatHeap() {
    int carts = Integer.getInteger("borough.partitions", 100_000);
    start(1, 256);
    for (int fifth = 0; fifth < 5; fifth++) {
      int first = fifth * (carts / 5);
      forEach(carts / 5, 100, i -> ask("cart" + (first + i), "1 " + CART_BYTES, CART_BYTES));
      assertThat(heapAfter(first + carts / 5 + " carts were written")).isLessThan(128);
    }
    forEach(carts, 200, i -> ask("cart" + i, "0", CART_BYTES));
    assertThat(heapAfter(carts + " carts were read")).isLessThan(128);
  }

  @Test
  void timersOfOneInstantEndNoNode() {
    int carts = Integer.getInteger("borough.timers", 36_000);
    start(3, 128);
    Buffer value = Buffer.buffer(new byte[CART_BYTES]);
    forEach(carts, 200, i -> client.partition("cart" + i).put(Buffer.buffer(":value0"), value));
    ringAtOnce(carts, CART_BYTES);
  }

  @Test
  void theLargestActorsWaitForMemoryOrAreRefused() {
    int carts = 150;
    start(1, 128);
    Buffer value = Buffer.buffer(new byte[LARGEST_BYTES]);
    forEach(3 * carts, 1, i -> client.partition("cart" + i / 3).put(Buffer.buffer(":value" + i % 3), value));

    List<Future<?>> burst =
        IntStream.range(0, carts).<Future<?>>mapToObj(i -> ask("cart" + i, "0", 3 * LARGEST_BYTES)).toList();
    await(Future.join(burst).otherwiseEmpty());
    assertThat(burst).anyMatch(Future::succeeded).filteredOn(Future::failed)
        .allSatisfy(refused -> assertThat(Failures.of(refused.cause()).code()).isEqualTo(ErrorCode.OVERLOADED));
    heapAfter(burst.stream().filter(Future::succeeded).count() + " of " + carts + " calls at once were answered");
    ringAtOnce(carts, LARGEST_BYTES);
  }

  @Test
  void actorsWithLargeFieldsAreEvictedWhenTheHeapIsFull() {
    start(1, 128);
    forEach(5_000, 20, i -> client.request("cart" + i, Payload.of("0"), PATIENT));
    forEach(10_000, 20, i -> ask("hoard" + i, "", 200_000));
    heapAfter("10,000 actors had fields of 200 kB");
  }

  private void ringAtOnce(int carts, int valueBytes) {
    Instant due = Instant.now().plusMillis(2_000 + carts / 2);
    forEach(carts, 200, i -> client.partition("cart" + i).setTimer("ring", due, Payload.of(null)));
    heapAfter(carts + " timers were set");
    Buffer rang = Buffer.buffer("" + valueBytes);
    for (int checked = 0; checked < carts; checked += 500) {
      List<Integer> next = IntStream.range(checked, Math.min(carts, checked + 500)).boxed().toList();
      Awaitility.await().pollInterval(1, TimeUnit.SECONDS).pollDelay(0, TimeUnit.SECONDS).atMost(5, TimeUnit.MINUTES)
          .until(() -> next.stream().map(i -> client.partition("cart" + i).get(Buffer.buffer("rang"))).toList()
              .stream().allMatch(read -> rang.equals(await(read))));
    }
    heapAfter(carts + " timers have run");
  }

  private Future<?> ask(String partition, String request, int expectedBytes) {
    return client.request(partition, Payload.of(request), PATIENT)
        .map(reply -> assertThat(reply.<String>body()).isEqualTo("" + expectedBytes));
  }

  private static void forEach(int count, int atOnce, IntFunction<Future<?>> call) {
    for (int done = 0; done < count; done += atOnce) {
      await(Future.all(IntStream.range(done, Math.min(count, done + atOnce)).mapToObj(call).toList()));
    }
  }

  /** Checks that all nodes run, and returns the MiB of the fullest heap. */
  private long heapAfter(String what) {
    assertThat(cluster.nodes()).allMatch(ForkedNode::isAlive).noneMatch(node -> node.errors().contains("OutOfMemory"));
    List<Long> mib = cluster.nodes().stream().map(FloodTest::heapOf).toList();
    System.out.println(what + ": " + mib + " MiB of heap, and " + cluster.node(0).api().send("GET", "/metrics", null)
        .body().lines().filter(line -> line.matches("borough_actors(_.*bytes|_activated_total)?\\b.*")).toList());
    return mib.stream().max(Long::compare).orElseThrow();
  }
}
