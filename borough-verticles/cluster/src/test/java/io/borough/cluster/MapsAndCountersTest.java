package io.borough.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.TestClock;
import io.borough.testing.NodeTest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import java.io.Serializable;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Maps and counters without faults, from another Vert.x than Borough's. Vert.x's own tests have the plain cases. */
@NodeTest
@BoroughTest(callSeconds = 60)
class MapsAndCountersTest {
  private static final long HOUR_MS = 3_600_000;

  private final Vertx vertx = Vertx.vertx();
  private Borough borough;
  private BoroughSharedData shared;

  record Order(String id) implements Serializable {}

  @BeforeEach
  void create(Borough client) {
    borough = client;
    shared = BoroughSharedData.create(vertx, borough);
  }

  @AfterEach
  void close() {
    await(shared.close());
    await(vertx.close());
  }

  @Test
  void everyWriteWithATimeToLiveExpiresOnTheClustersClock(TestClock clock) {
    AsyncMap<String, Integer> map = await(shared.getAsyncMap("expiring"));
    List.of("replace", "replaceIfPresent", "kept").forEach(key -> await(map.put(key, 0)));
    await(map.put("put", 1, HOUR_MS));
    await(map.putIfAbsent("putIfAbsent", 1, HOUR_MS));
    await(map.replace("replace", 1, HOUR_MS));
    await(map.replaceIfPresent("replaceIfPresent", 0, 1, HOUR_MS));
    await(map.putIfAbsent("kept", 1, HOUR_MS));
    await(map.put("made permanent", 1, HOUR_MS));
    await(map.replace("made permanent", 2));
    await(map.put("longest", 3, Long.MAX_VALUE));

    clock.advance(Duration.ofMinutes(30));
    assertThat(await(map.size())).isEqualTo(7);
    clock.advance(Duration.ofMinutes(31));
    assertThat(await(map.entries())).isEqualTo(Map.of("kept", 0, "made permanent", 2, "longest", 3));
  }

  @Test
  void aMapIsStoredInThisPartitionAsTheseBytes() {
    await(await(shared.<String, String>getAsyncMap("stored")).put("k", "v"));

    Buffer value = await(borough.partition(".shared/default/map/stored").get(Buffer.buffer("\1Tk")));

    assertThat(HexFormat.of().formatHex(value.getBytes())).isEqualTo("01000000005476");
  }

  @Test
  void aRefusedWriteChangesNothing() {
    AsyncMap<String, Object> map = await(shared.getAsyncMap("refusing"));
    await(map.put("k", "v"));
    assertThat(failure(map.put("k", new Order("1")))).hasMessageContainingAll("$Order", "is not allowed");
    assertThat(failure(map.put("k", new byte[2 << 20]))).hasMessageContaining("byte[]");
    assertThat(failure(map.replace("k", new byte[2 << 20]))).hasMessageContaining("byte[]");
    assertThat(failureCode(map.put("k", "w", 0))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(failureCode(map.replace("k", null))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(failureCode(shared.getCounter(null))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(await(map.entries())).isEqualTo(Map.of("k", "v"));
  }

  @Test
  void aValueThatOnlyItsWriterAllowsFailsItsReadersAndStays() {
    BoroughSharedData writer =
        BoroughSharedData.create(vertx, borough, new SharedDataOptions().allowClass(Order.class));
    AsyncMap<String, Order> written = await(writer.getAsyncMap("orders"));
    await(written.put("k", new Order("1")));

    AsyncMap<String, Order> map = await(shared.getAsyncMap("orders"));
    for (Future<?> call : List.of(map.get("k"), map.remove("k"), map.values(), map.entries())) {
      assertThat(failure(call)).hasMessageContaining("$Order is not allowed");
    }
    assertThat(await(map.keys())).containsExactly("k");
    assertThat(await(written.get("k"))).isEqualTo(new Order("1"));
  }

  @Test
  void longNamesAndKeysWorkAndNamespacesAreApart() {
    String text = "x".repeat(5_000);
    AsyncMap<String, Integer> map = await(shared.getAsyncMap(text));
    await(map.put(text + 1, 1));
    await(map.put(text + 2, 2));
    assertThat(await(map.entries())).isEqualTo(Map.of(text + 1, 1, text + 2, 2));
    assertThat(await(shared.getAsyncMap(text + "y").compose(AsyncMap::keys)).size()).isZero();
    BoroughSharedData other = BoroughSharedData.create(vertx, borough, new SharedDataOptions().setNamespace("other"));
    assertThat(await(other.getAsyncMap(text).compose(AsyncMap::keys)).size()).isZero();
  }

  @Test
  void aMapLargerThanAnyReplyIsListedWhole() {
    AsyncMap<Integer, byte[]> map = await(shared.getAsyncMap("large"));
    for (int from = 0; from < 600; from += 100) {
      await(Future.all(IntStream.range(from, from + 100).mapToObj(i -> map.put(i, new byte[10_000])).toList()));
    }
    assertThat(await(map.size())).isEqualTo(600);
    assertThat(await(map.entries()).size()).isEqualTo(600);
  }

  @Test
  void ofConcurrentConditionalCallsOneWins() {
    AsyncMap<String, Integer> map = await(shared.getAsyncMap("race"));
    List<Future<Integer>> puts = IntStream.range(0, 20).mapToObj(i -> map.putIfAbsent("k", i)).toList();
    assertThat(puts.stream().map(put -> await(put)).filter(Objects::nonNull)).hasSize(19)
        .containsOnly(await(map.get("k")));
    List<Future<Integer>> removals = IntStream.range(0, 20).mapToObj(i -> map.remove("k")).toList();
    assertThat(removals.stream().map(removal -> await(removal)).filter(Objects::nonNull)).hasSize(1);
  }

  @Test
  void changesThatWaitShareAWriteAndKeepTheirOrder() {
    Counter counter = await(shared.getCounter("summed"));
    Partition partition = borough.partition(".shared/default/counter/summed");
    long revisionBefore = await(partition.delete(Buffer.buffer("value")));
    List<Future<Long>> additions = IntStream.range(0, 5_000).mapToObj(i -> counter.getAndIncrement()).toList();
    Future<Boolean> early = counter.compareAndSet(0, 7);
    Future<Boolean> exact = counter.compareAndSet(5_000, 258);

    assertThat(additions.stream().map(addition -> await(addition)).toList())
        .isEqualTo(LongStream.range(0, 5_000).boxed().toList());
    assertThat(List.of(await(early), await(exact))).containsExactly(false, true);
    assertThat(await(partition.list(new ScanOptions()))).singleElement().satisfies(entry -> {
      assertThat(entry.key()).hasToString("value");
      assertThat(HexFormat.of().formatHex(entry.value().getBytes())).isEqualTo("010000000000000102");
      assertThat(entry.revision() - revisionBefore).isLessThan(5_000);
    });
  }

  @Test
  void aCounterWaitsBehindAnOlderTicketUntilThatExpires(TestClock clock) {
    Counter counter = await(shared.getCounter("queued"));
    Partition partition = borough.partition(".shared/default/counter/queued");
    await(partition.put(Buffer.buffer("wait/dead"), Buffer.buffer(new byte[] {1}), Duration.ofHours(1)));
    Future<Long> addition = counter.incrementAndGet();
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> await(partition.list(new ScanOptions())).size() == 2);
    assertThat(await(counter.get())).isZero();

    clock.advance(Duration.ofHours(2));
    assertThat(await(addition)).isEqualTo(1);
    assertThat(await(partition.list(new ScanOptions()))).hasSize(1);
  }

  /** Without tickets each value that the far node reads is outdated when it writes. */
  @Test
  void aFarNodeGetsItsTurnBesideABusyNearOne() {
    Borough far = Slowed.of(borough, "list", Future.class,
        reply -> ((Future<?>) reply).compose(entries -> vertx.timer(200).map(entries)));
    Counter near = await(shared.getCounter("contended"));
    await(near.incrementAndGet());
    Future<Long> addition = BoroughSharedData.create(vertx, far).getCounter("contended")
        .compose(counter -> counter.addAndGet(1_000_000));
    addUntil(near, addition);
    assertThat(await(addition)).isGreaterThan(1_000_000);
  }

  private static void addUntil(Counter counter, Future<?> end) {
    if (!end.isComplete()) {
      counter.incrementAndGet().onSuccess(added -> addUntil(counter, end));
    }
  }

  @Test
  void closingFailsWhatWaitsAndWhatFollows() {
    Counter counter = await(shared.getCounter("closed"));
    AsyncMap<String, String> map = await(shared.getAsyncMap("closed"));
    Partition partition = borough.partition(".shared/default/counter/closed");
    await(partition.put(Buffer.buffer("wait/other"), Buffer.buffer(new byte[] {1}), Duration.ofHours(1)));
    Future<Long> waiting = counter.incrementAndGet();
    await(shared.close());
    for (Future<?> call : List.of(waiting, counter.incrementAndGet(), map.get("k"), shared.getAsyncMap("m"))) {
      assertThat(failureCode(call)).isEqualTo(ErrorCode.STOPPED);
    }
    assertThat(await(partition.get(Buffer.buffer("value")))).isNull();
  }

  @Test
  void aCounterOfAnotherFormatIsNotOverwritten() {
    await(borough.partition(".shared/default/counter/newer").put(Buffer.buffer("value"), Buffer.buffer(new byte[9])));
    assertThat(failureCode(shared.getCounter("newer").compose(Counter::incrementAndGet)))
        .isEqualTo(ErrorCode.FORMAT_TOO_NEW);
  }

  @Test
  void futuresCompleteOnTheCallersContext() {
    Counter counter = await(shared.getCounter("context"));
    AsyncMap<String, String> map = await(shared.getAsyncMap("context"));
    Context caller = vertx.getOrCreateContext();
    for (Supplier<Future<?>> call : List.<Supplier<Future<?>>>of(counter::incrementAndGet, counter::get, map::size,
        () -> map.putIfAbsent("k", "v"), () -> map.get(null))) {
      Promise<Context> seen = Promise.promise();
      caller.runOnContext(ignored -> call.get().onComplete(result -> seen.complete(Vertx.currentContext())));
      assertThat(await(seen.future())).isSameAs(caller);
    }
  }
}
