package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Table;
import io.borough.Turn;
import io.borough.Value;
import io.borough.codec.Codec;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import io.borough.verticles.kit.SharedNode;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The order, the end and the failures of the operations of turns and transactions. */
@NodeTest
public class OperationOrderTest {
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);
  private static final Future<Void> AT_ONCE = Future.succeededFuture();
  private static final Buffer KEY = Buffer.buffer("key");
  private static final List<String> KEYS = List.of("a", "b", "c", "d", "e");
  private static final AtomicInteger NAMES = new AtomicInteger();

  @RegisterExtension
  private static final SharedNode NODE = new SharedNode();
  private static volatile Code code;

  private String partition = "ordered/" + NAMES.incrementAndGet();

  private interface Code extends BiFunction<Actor, Turn, Future<?>> {}

  private static final class Actor extends PartitionActor {
    final Table<String, String> rows = declareTable("r", String.class, Codec.string());
    final Table<String, Long> numbers = declareTable("n", String.class, Codec.int64());
    final Value<String> value = declareValue("v", Codec.string(), "");

    @Override
    public Future<Payload> turn(Turn turn) {
      return code.apply(this, turn).mapEmpty();
    }

    Future<String> append(String key, String text) {
      return rows.update(key, former -> Objects.toString(former, "") + text);
    }
  }

  @BeforeAll
  static void deploy() {
    await(NODE.borough().deployActor("ordered/*", Actor::new, new ActorOptions()));
  }

  private Future<Payload> turn(Code given) {
    code = given;
    return NODE.borough().request(partition, Payload.of(null), PATIENT);
  }

  private static Code unawaited(BiConsumer<Actor, Turn> operations) {
    return (actor, turn) -> {
      operations.accept(actor, turn);
      return AT_ONCE;
    };
  }

  private Partition direct() {
    return NODE.borough().partition(partition);
  }

  private Map<String, String> stored() {
    return asMap(await(direct().list(new ScanOptions())));
  }

  private static Map<String, String> asMap(List<Entry> entries) {
    Map<String, String> found = new TreeMap<>();
    entries.forEach(entry -> found.put(entry.key().toString(), entry.value().toString()));
    return found;
  }

  private static <T> T bug(Object ignored) {
    throw new IllegalStateException("a bug");
  }

  @Test
  void twoUpdatesOfARowOnTheDiskBothCount() {
    await(turn((actor, turn) -> Future.all(KEYS.stream()
        .map(key -> Future.all(actor.append(key, "2"), actor.append(key, "3"))).toList())));
    assertThat(stored().values()).hasSameSizeAs(KEYS).containsOnly("23");
  }

  @Test
  void aTurnWaitsForItsOperationsAndForThoseOfTheirHandlers() {
    await(turn(unawaited((actor, turn) -> actor.append("a", "1").onSuccess(one -> actor.rows.get("b")
        .onSuccess(absent -> actor.rows.scan().handler(row -> actor.append("c", row.value())))))));
    assertThat(stored()).isEqualTo(Map.of(":r/a", "1", ":r/c", "1"));
  }

  @Test
  void thousandsOfWaitingUpdatesFitTheStack() {
    await(turn(unawaited((actor, turn) -> IntStream.range(0, 5_000).forEach(i ->
        actor.rows.update("a", count -> count == null ? "1" : Long.toString(Long.parseLong(count) + 1))))));
    assertThat(stored()).isEqualTo(Map.of(":r/a", "5000"));
  }

  @Test
  void aValueThatAFunctionChangesIsStoredAsTheActorHasIt() {
    await(turn(unawaited((actor, turn) -> {
      actor.rows.update("a", absent -> actor.value.update(text -> text + "x"));
      actor.value.update(text -> text + "x");
    })));
    assertThat(stored()).containsEntry(":v", "xx");
  }

  @Test
  void functionsAndHandlersMayAwaitOnAVirtualThread() {
    partition = "ordered-virtual";
    await(NODE.borough().deployActor(partition, Actor::new,
        new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD)));
    await(turn(unawaited((actor, turn) -> {
      actor.rows.update("a", absent -> actor.append("b", "1").await()).onSuccess(a -> actor.append("c", a).await());
      actor.append("b", "2");
      actor.append("d", actor.rows.get("b").await());
      assertThatThrownBy(() -> actor.rows.update("e", OperationOrderTest::bug).await()).hasMessage("a bug");
    })));
    assertThat(stored()).isEqualTo(Map.of(":r/a", "1", ":r/b", "12", ":r/c", "1", ":r/d", "12"));
  }

  @Test
  void aFunctionMayAwaitAChainOfOperations() {
    partition = "ordered-chain";
    await(NODE.borough().deployActor(partition, Actor::new,
        new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD)));
    await(turn(unawaited((actor, turn) -> {
      actor.rows.update("a", absent -> actor.rows.get("c").compose(read -> Vertx.currentContext().owner().timer(1))
          .compose(waited -> actor.append("b", "1")).await());
      actor.append("b", "2");
    })));
    assertThat(stored()).isEqualTo(Map.of(":r/a", "1", ":r/b", "12"));
  }

  @Test
  void anUpdateOfACachedRowContinuesOnItsContext() {
    Promise<Void> foreign = Promise.promise();
    Promise<Void> chained = Promise.promise();
    Future<Payload> reply = turn((actor, turn) -> {
      actor.rows.put("a", "1");
      Future<String> last = actor.append("a", "2").compose(a -> foreign.future()).compose(x -> actor.append("a", "3"));
      chained.complete();
      return last;
    });
    await(chained.future());
    foreign.complete();
    await(reply);
    assertThat(stored()).isEqualTo(Map.of(":r/a", "123"));
  }

  @Test
  void anUpdateNamesTheRowThatItCannotDecode() {
    await(direct().put(Buffer.buffer(":n/pears"), KEY));
    assertThat(failure(turn((actor, turn) -> actor.numbers.update("pears", count -> count + 1))))
        .hasMessageContaining("pears");
  }

  @Test
  void aScanEndsWhenItsHandlerAnswersTheCall() {
    await(turn(unawaited((actor, turn) -> KEYS.forEach(key -> actor.rows.put(key, key)))));
    await(turn((actor, turn) -> Future.future(first -> actor.rows.scan().handler(row -> {
      actor.rows.delete(row.key());
      first.tryComplete();
    }))));
    assertThat(stored()).containsOnlyKeys(":r/b", ":r/c", ":r/d", ":r/e");
    await(turn((actor, turn) -> Future.<Entry>future(first ->
        turn.scan(new ScanOptions().setPageSize(1)).handler(first::complete))));
  }

  static List<Code> recoveringTurns() {
    UnaryOperator<String> bug = OperationOrderTest::bug;
    return List.of(
        (actor, turn) -> Future.all(actor.rows.update("a", bug), actor.rows.update("b", bug)).otherwiseEmpty(),
        (actor, turn) -> Future.any(actor.rows.get("c"), actor.rows.page(9).map(OperationOrderTest::bug)),
        unawaited((actor, turn) -> actor.rows.get("a").compose(a -> actor.rows.update("b", bug)).otherwiseEmpty()),
        unawaited((actor, turn) -> actor.rows.get("a").transform(a -> actor.rows.update("b", bug)).otherwiseEmpty()));
  }

  @ParameterizedTest
  @MethodSource("recoveringTurns")
  void aRecoveryCoversFailuresAfterTheAnswer(Code recovering) {
    await(turn((actor, turn) -> {
      actor.rows.put("c", "kept");
      return recovering.apply(actor, turn);
    }));
    assertThat(stored()).isEqualTo(Map.of(":r/c", "kept"));
  }

  static List<Code> failingTurns() {
    UnaryOperator<String> bug = OperationOrderTest::bug;
    return List.of(
        unawaited((actor, turn) -> actor.rows.update("a", bug)),
        unawaited((actor, turn) -> actor.rows.update("a", bug).onFailure(logged -> { })),
        unawaited((actor, turn) -> Future.all(actor.append("b", "1"), actor.rows.update("a", bug))),
        unawaited((actor, turn) -> turn.as(Codec.string(), Codec.string()).update(":r/a", bug)),
        unawaited((actor, turn) -> actor.rows.get("a").map(bug)),
        unawaited((actor, turn) -> actor.rows.get("a").compose(a -> actor.rows.update("c", bug))),
        (actor, turn) -> {
          actor.rows.update("a", bug).map(String::length).onSuccess(length -> { });
          return actor.rows.page(9);
        },
        (actor, turn) -> actor.rows.get("a").onSuccess(bug::apply),
        (actor, turn) -> actor.rows.page(9).onComplete(done -> bug(done)),
        (actor, turn) -> turn.iterator(new ScanOptions()).next().onSuccess(OperationOrderTest::bug),
        (actor, turn) -> Future.future(ended -> actor.rows.scan().exceptionHandler(logged -> ended.complete())
            .endHandler(end -> ended.complete()).handler(OperationOrderTest::bug)),
        (actor, turn) -> Future.future(ended -> actor.rows.scan().endHandler(end -> {
          ended.complete();
          bug(end);
        }).handler(row -> { })),
        unawaited((actor, turn) -> turn.scan(new ScanOptions()).map(OperationOrderTest::bug).handler(row -> { })));
  }

  @ParameterizedTest
  @MethodSource("failingTurns")
  void aFailureThatNothingHandlesFailsTheTurn(Code failing) {
    await(direct().put(Buffer.buffer(":r/a"), KEY));
    for (String written : List.of("a", "b")) { // the row a comes from memory, and then from the disk
      assertThat(failure(turn((actor, turn) -> {
        actor.rows.put(written, "lost");
        return failing.apply(actor, turn);
      }))).hasMessageContaining("a bug");
      assertThat(stored()).isEqualTo(Map.of(":r/a", "key"));
    }
  }

  @Test
  void aConversionWhoseScanHandlerThrowsKeepsItsRows() {
    Map<String, String> rows = Map.of(":r/a", "1", ":r/b", "two", ":r/c", "3");
    rows.forEach((key, value) -> await(direct().put(Buffer.buffer(key), Buffer.buffer(value))));
    assertThat(failure(turn((actor, turn) -> Future.future(ended -> actor.rows.scan().endHandler(end -> {
      actor.rows.clear();
      ended.complete();
    }).exceptionHandler(logged -> ended.complete())
        .handler(row -> turn.as(Codec.string(), Codec.int64()).put(row.key(), Long.parseLong(row.value())))))))
        .hasMessageContaining("two");
    assertThat(stored()).isEqualTo(rows);
  }

  @Test
  void aTurnThatHandlesAFailedUpdateTakesEffect() {
    await(turn((actor, turn) -> actor.rows.update("a", OperationOrderTest::bug).recover(e -> actor.append("a", "1"))));
    await(turn((actor, turn) -> Future.join(actor.rows.update("a", OperationOrderTest::bug), actor.append("a", "2"))
        .otherwiseEmpty()));
    await(turn(unawaited((actor, turn) ->
        actor.rows.update("a", OperationOrderTest::bug).recover(e -> actor.append("a", "3")))));
    assertThat(stored()).isEqualTo(Map.of(":r/a", "123"));
  }

  @Test
  void aWriteAfterItsTurnIsLogged() {
    Promise<Void> later = Promise.promise();
    await(turn(unawaited((actor, turn) -> later.future().map(now -> turn.put(KEY, KEY)))));
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    PrintStream stderr = System.err;
    System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    try {
      later.complete();
    } finally {
      System.setErr(stderr);
    }
    assertThat(log.toString(StandardCharsets.UTF_8)).contains(partition, "after its turn", "OperationOrderTest");
  }

  @Test
  void aTransactionWaitsForItsReadsAndFailsWithTheirHandlers() {
    assertThatThrownBy(() -> await(direct().transact(work -> work.put(KEY, KEY).get(Buffer.buffer("other"))
        .onSuccess(OperationOrderTest::bug)))).hasMessageContaining("a bug");
    assertThat(stored()).isEmpty();
    await(direct().transact(work -> {
      work.get(KEY).onSuccess(absent -> work.put(KEY, KEY));
      return AT_ONCE;
    }));
    assertThat(stored()).containsOnlyKeys("key");
  }

  @Test
  void aTransactionsListLacksItsLaterWrites() {
    await(direct().put(KEY, KEY));
    assertThat(asMap(await(direct().transact(work -> {
      Future<List<Entry>> listed = work.list(new ScanOptions());
      work.delete(KEY).put(Buffer.buffer("later"), KEY);
      return listed;
    })))).containsOnlyKeys("key");
  }

  /** A direct write empties the actor's cache, so that each key is read early or late at random. */
  @Test
  void randomProgramsActAsOnAMap() {
    long seed = Seeds.forTest();
    Random random = new Random(seed);
    TreeMap<String, String> model = new TreeMap<>();
    for (int round = 0; round < 60; round++) {
      await(direct().delete(KEY));
      List<String> cached = KEYS.stream().filter(key -> random.nextInt(3) == 0).toList();
      Program program = new Program(random, model);
      Code operations = program.block(0);
      await(turn((actor, turn) -> Future.all(cached.stream().map(actor.rows::get).toList())
          .compose(read -> operations.apply(actor, turn))));
      assertThat(program.seen).as("seed %d, round %d", seed, round).isEqualTo(program.expected);
      assertThat(stored()).as("seed %d, round %d", seed, round).isEqualTo(model);
    }
  }

  /** Draws operations, and applies each one to a map when it is drawn. */
  private static final class Program {
    final Map<Integer, String> expected = new TreeMap<>();
    final Map<Integer, String> seen = new ConcurrentHashMap<>();
    private final Random random;
    private final TreeMap<String, String> model;

    Program(Random random, TreeMap<String, String> model) {
      this.random = random;
      this.model = model;
    }

    /** Returns the operations of a turn at depth 0, of which some are awaited, or those of an update's function. */
    Code block(int depth) {
      Code all = (actor, turn) -> AT_ONCE;
      for (int i = random.nextInt(depth == 0 ? 30 : 3); i > 0 && depth < 3; i--) {
        Code former = all;
        Code next = operation(depth);
        Code step = depth == 0 && random.nextInt(8) == 0 ? next : unawaited(next::apply);
        all = (actor, turn) -> former.apply(actor, turn).compose(done -> step.apply(actor, turn));
      }
      return all;
    }

    private Code operation(int depth) {
      String key = KEYS.get(random.nextInt(KEYS.size()));
      String raw = ":r/" + key;
      String text = Integer.toString(random.nextInt(10));
      return switch (random.nextInt(depth == 0 ? 16 : 13)) {
        case 0 -> write(() -> model.put(raw, text), (actor, turn) -> actor.rows.put(key, text));
        case 1 -> write(() -> model.put(raw, text), (actor, turn) -> actor.rows.put(key, text, Duration.ofDays(1)));
        case 2 -> write(() -> model.remove(raw), (actor, turn) -> turn.delete(Buffer.buffer(raw)));
        case 3 -> write(model.subMap(raw, ":s")::clear, (actor, turn) -> actor.rows.from(key).clear());
        case 4 -> read(model.get(raw), (actor, turn) -> actor.rows.get(key));
        case 5 -> read(Arrays.asList(model.get(raw), model.get(":r/a")),
            (actor, turn) -> turn.getMany(List.of(Buffer.buffer(raw), Buffer.buffer(":r/a"))));
        case 6 -> read(model, (actor, turn) -> turn.list(new ScanOptions()).map(OperationOrderTest::asMap));
        case 7 -> read(model, (actor, turn) -> turn.scan(new ScanOptions().setPageSize(2))
            .collect(Collectors.toList()).map(OperationOrderTest::asMap));
        case 8 -> read(model.ceilingKey(raw), (actor, turn) -> turn.iterator(new ScanOptions())
            .seek(Buffer.buffer(raw)).next().map(entry -> entry == null ? null : entry.key()));
        case 13 -> read(model.merge(":v", text, String::concat),
            (actor, turn) -> Future.succeededFuture(actor.value.update(former -> former + text)));
        case 14 -> write(model::clear, (actor, turn) -> turn.clear(KeyRange.all()));
        case 15 -> read(model.merge(":v", text, String::concat), (actor, turn) ->
            turn.as(Codec.string(), Codec.string()).update(":v", former -> Objects.toString(former, "") + text));
        default -> update(key, text, depth);
      };
    }

    private Code update(String key, String text, int depth) {
      String next = model.get(":r/" + key) + text;
      Code inner = block(depth + 1);
      model.put(":r/" + key, next);
      boolean ofTable = random.nextBoolean();
      return read(next, (actor, turn) -> {
        UnaryOperator<String> change = former -> {
          inner.apply(actor, turn);
          return former + text;
        };
        return ofTable ? actor.rows.update(key, change)
            : turn.as(Codec.string(), Codec.string()).update(":r/" + key, change);
      });
    }

    private static Code write(Runnable onModel, BiConsumer<Actor, Turn> onActor) {
      onModel.run();
      return unawaited(onActor);
    }

    private Code read(Object result, Code read) {
      int number = expected.size();
      expected.put(number, String.valueOf(result));
      return (actor, turn) -> read.apply(actor, turn).onSuccess(found -> seen.put(number, String.valueOf(found)));
    }
  }
}
