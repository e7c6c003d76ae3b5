package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.error.HandlerException;
import io.borough.info.ExportInfo;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.testing.Trials;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What turns and reads see of a partition whose values they have cached, on a real node. */
@NodeTest
public class CachedValuesTest {
  @RegisterExtension
  static final ServiceNode NODE = new ServiceNode();

  private static final Buffer KEY = Buffer.buffer("key");
  private static final Buffer ONE = Buffer.buffer("one");
  private static final Duration SOON = Duration.ofMillis(300);
  private static final String EXPORT_HEADER = "{\"type\":\"header\",\"format\":\"borough-export\",\"version\":1,"
      + "\"partition\":\"p\",\"omittedMessages\":0,\"omittedTasks\":0}\n";
  private static final AtomicInteger NUMBERS = new AtomicInteger();
  private static final Map<String, Function<ReadTurn, Future<?>>> SCRIPTS = new ConcurrentHashMap<>();

  private String name = "cached/" + NUMBERS.incrementAndGet();

  private static Future<Payload> run(ReadTurn call) {
    return SCRIPTS.get(call.payload().<String>body()).apply(call).map(result -> Payload.of(String.valueOf(result)));
  }

  private static final class Scripted extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return run(turn);
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return run(read);
    }
  }

  @BeforeAll
  static void deploy() {
    await(NODE.borough().deployActor("cached/*", Scripted::new, new ActorOptions().setReadWaitMs(1)));
    NODE.borough().turns("cached-function/*", CachedValuesTest::run);
  }

  private Partition partition() {
    return NODE.borough().partition(name);
  }

  private Future<String> send(boolean read, Function<ReadTurn, Future<?>> script) {
    String id = "" + NUMBERS.incrementAndGet();
    SCRIPTS.put(id, script);
    return NODE.borough().request(name, Payload.of(id), new RequestOptions().setRead(read).setTimeoutMs(30_000))
        .<String>map(Payload::body).andThen(ended -> SCRIPTS.remove(id));
  }

  private Future<String> write(Consumer<Turn> script) {
    return send(false, turn -> {
      script.accept((Turn) turn);
      return Future.succeededFuture();
    });
  }

  /** Returns the text of the value that a turn finds. */
  private String get(Buffer key) {
    return await(send(false, turn -> turn.get(key)));
  }

  /** Returns how many keys the node's actors have read from the store. */
  private static double misses() {
    return NODE.http().send("GET", "/metrics", null).body().lines()
        .filter(line -> line.startsWith("borough_actors_cache_misses_total"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ')))).findFirst().orElseThrow();
  }

  private Future<ExportInfo> importLine(String line) {
    String text = EXPORT_HEADER + line + "\n{\"type\":\"end\",\"count\":1}\n";
    return partition().importFrom(new ListStream<>(List.of(Buffer.buffer(text)), null));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cached/", "cached-function/"})
  void laterTurnsFindPresentAbsentAndWrittenKeysWithoutTheStore(String pattern) {
    name = pattern + NUMBERS.incrementAndGet();
    await(partition().put(KEY, ONE));
    Buffer written = Buffer.buffer("written");
    List<Buffer> keys = List.of(KEY, Buffer.buffer("absent"), written);
    double before = misses();
    await(send(false, turn -> turn.getMany(keys.subList(0, 2))));
    await(write(turn -> turn.put(written, KEY)));

    for (int i = 0; i < 20; i++) {
      assertThat(await(send(false, turn -> turn.getMany(keys)))).isEqualTo("[one, null, key]");
    }
    assertThat(misses() - before).isBetween(2.0, 59.0); // without a cache 62; a stalled node may begin a new term
  }

  @Test
  void turnsAndReadsSeeEveryKindOfDirectWrite() {
    Map<Supplier<Future<?>>, String> writes = Map.of(
        () -> partition().put(KEY, KEY), "key",
        () -> partition().delete(KEY), "null",
        () -> partition().clear(KeyRange.all()), "null",
        () -> partition().drop(), "null",
        () -> importLine("{\"type\":\"entry\",\"key\":\"key\",\"value\":\"imported\"}"), "imported");
    writes.forEach((direct, expected) -> {
      for (boolean read : List.of(false, true)) {
        await(write(turn -> turn.put(KEY, ONE)));
        await(direct.get());
        assertThat(await(send(read, call -> call.get(KEY)))).isEqualTo(expected);
      }
    });
  }

  @Test
  void aTurnMissesWhatHasExpiredByItselfOrWithABlobsAnchor() {
    Buffer direct = Buffer.buffer("direct");
    Buffer blob = Buffer.buffer("blob");
    await(partition().put(direct, ONE, SOON));
    await(partition().putBlob(blob, new ListStream<>(List.of(ONE), null), SOON));
    List<Buffer> keys = new CopyOnWriteArrayList<>(List.of(KEY)); // and those of the blob, unless the test has stalled
    await(write(turn -> turn.put(KEY, ONE)));
    await(send(false, turn -> turn.list(new ScanOptions()).compose(entries -> {
      entries.forEach(entry -> keys.add(entry.key()));
      return turn.getMany(keys).map(values -> ((Turn) turn).put(KEY, ONE, SOON));
    })));

    Awaitility.await().until(() -> await(send(false, turn -> turn.list(new ScanOptions()).map(List::size)))
        .equals("0"));

    assertThat(keys).allSatisfy(key -> assertThat(get(key)).isEqualTo("null"));
  }

  /** Its expiry would remove keys that actors cache. */
  @Test
  void anAnchorThatIsNoBlobsIsNotImported() {
    assertThat(failure(importLine("{\"type\":\"lease\",\"key\":\"k\",\"expires\":\"2100-01-01T00:00:00Z\"}")))
        .hasMessageContaining("a lease whose key is not that of a blob's chunks");
  }

  @Test
  void aFunctionSeesWhatTheActorsOfALongerPatternHaveWrittenMeanwhile() {
    name = "cached-function/" + NUMBERS.incrementAndGet();
    await(write(turn -> turn.put(KEY, ONE)));
    String deployment = await(NODE.borough().deployActor(name, Scripted::new, new ActorOptions()));
    await(write(turn -> turn.delete(KEY)));
    await(NODE.vertx().undeploy(deployment));

    assertThat(get(KEY)).isEqualTo("null");
  }

  @Test
  void anActorThatChangesItsBuffersChangesNoCachedValue() {
    await(partition().put(KEY, ONE));
    for (int i = 0; i < 3; i++) {
      Buffer key = KEY.copy();
      assertThat(await(send(false, turn -> turn.get(key).map(value -> value.appendBuffer(key.appendString("!"))))))
          .startsWith("onekey!");
    }
    assertThat(get(KEY)).isEqualTo("one");
  }

  @Test
  void aLongLoopOfCachedReadsDoesNotFillTheStack() {
    assertThat(await(send(false, turn -> {
      Promise<String> ended = Promise.promise();
      getAgain(turn, 20_000, ended);
      return ended.future();
    }))).isEqualTo("ended");
  }

  private static void getAgain(ReadTurn turn, int times, Promise<String> ended) {
    if (times == 0) {
      ended.complete("ended");
    } else {
      turn.get(KEY).onFailure(ended::tryFail).onSuccess(value -> getAgain(turn, times - 1, ended));
    }
  }

  /** A list reads the store and the pending writes, and never the cache. */
  @Test
  void getsAgreeWithListsAmidRandomTurnsReadsFailuresAndDirectWrites() {
    Trials.run(4, values -> {
      for (int round = 0; round < 15; round++) {
        List<Future<String>> calls = new ArrayList<>();
        for (int i = values.between(1, 8); i > 0; i--) {
          calls.add(randomCall(values.random()));
        }
        assertThat(calls).allSatisfy(call -> assertThat(await(call)).isEqualTo("agrees"));
      }
    });
  }

  private Future<String> randomCall(Random random) {
    long seed = random.nextLong();
    return switch (random.nextInt(20)) {
      case 0 -> partition().put(randomKey(random), Buffer.buffer("direct " + seed)).map("agrees");
      case 1 -> refusedTurn(seed);
      case 2, 3, 4, 5 -> send(true, read -> compare(read, new Random(seed)));
      default -> send(false, turn -> changeAndCompare((Turn) turn, new Random(seed)));
    };
  }

  private Future<String> refusedTurn(long seed) {
    HandlerException refusal = new HandlerException(409, "REFUSED", "after its writes");
    return send(false, turn -> change((Turn) turn, new Random(seed)).compose(changed -> Future.failedFuture(refusal)))
        .recover(cause -> cause instanceof HandlerException ? Future.succeededFuture("agrees")
            : Future.failedFuture(cause));
  }

  private static Future<String> changeAndCompare(Turn turn, Random random) {
    return change(turn, random).compose(changed -> compare(turn, random));
  }

  private static Buffer randomKey(Random random) {
    return Buffer.buffer("key " + random.nextInt(5));
  }

  /** Writes while a get is open. */
  private static Future<?> change(Turn turn, Random random) {
    Future<Buffer> open = turn.get(randomKey(random));
    for (int i = random.nextInt(3); i > 0; i--) {
      Buffer key = randomKey(random);
      Buffer value = Buffer.buffer("value " + random.nextInt());
      switch (random.nextInt(6)) {
        case 0 -> turn.delete(key);
        case 1 -> turn.clear(KeyRange.all().gte(key).lte(randomKey(random)));
        case 2 -> turn.put(key, value, Duration.ofHours(1));
        case 3 -> turn.put(key, value.appendString("x".repeat(random.nextInt(50_000))));
        default -> turn.put(key, value);
      }
    }
    return open;
  }

  private static Future<String> compare(ReadTurn call, Random random) {
    List<Buffer> keys = List.of(randomKey(random), randomKey(random));
    return call.get(keys.get(0)).compose(first -> call.getMany(keys).compose(both ->
        call.list(new ScanOptions()).map(entries -> {
          Map<Buffer, Buffer> model = entries.stream().collect(Collectors.toMap(Entry::key, Entry::value));
          return Objects.equals(first, both.get(0)) && both.equals(keys.stream().map(model::get).toList()) ? "agrees"
              : "a get differs from the list for " + keys;
        })));
  }
}
