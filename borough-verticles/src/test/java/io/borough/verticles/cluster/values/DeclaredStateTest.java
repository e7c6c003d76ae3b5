package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.core.type.TypeReference;
import io.borough.KeyRange;
import io.borough.Page;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.TableRange;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.Value;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The values and tables of actors on a real node. */
@NodeTest
public class DeclaredStateTest {
  @RegisterExtension
  static final ServiceNode NODE = new ServiceNode();

  private static final AtomicInteger NUMBERS = new AtomicInteger();
  private static final Map<String, BiFunction<Scripted, ReadTurn, Future<?>>> SCRIPTS = new ConcurrentHashMap<>();

  private final String name = "script/" + NUMBERS.incrementAndGet();
  private final Partition partition = NODE.borough().partition(name);

  record Item(String product, int count) {}

  /** Runs the script that a request or a timer names. */
  private static final class Scripted extends PartitionActor {
    final Value<Long> count = declareValue("n", Long.class, 7L);
    final Value<String> note = declareValue("note", String.class, null);
    final Value<List<Item>> items = declareValue("items", Codec.generic(new TypeReference<List<Item>>() {}), List.of());
    final Value<Buffer> bytes = declareValue("bytes", Codec.buffer(), Buffer.buffer("a"));
    final Table<Long, String> rows = declareTable("r", Long.class, String.class);
    final Table<String, Item> others = declareTable("r2", String.class, Item.class);
    long activatedWith;

    @Override
    public Future<Void> activate(ReadTurn state) {
      activatedWith = catchThrowable(count::get) == null ? count.get() : -1;
      return Future.succeededFuture();
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return read(turn);
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return SCRIPTS.get(read.payload().<String>body()).apply(this, read).mapEmpty();
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      count.update(former -> former + 100);
      return Future.succeededFuture();
    }

    void declareLate() {
      declareValue("late", Long.class, 0L);
    }
  }

  @BeforeAll
  static void deploy() {
    await(NODE.borough().deployActor("script/*", Scripted::new, new ActorOptions().setReadWaitMs(1)));
  }

  private <T> Future<T> send(boolean read, BiFunction<Scripted, ReadTurn, Future<T>> script) {
    AtomicReference<T> result = new AtomicReference<>();
    String id = "" + NUMBERS.incrementAndGet();
    SCRIPTS.put(id, (actor, turn) -> script.apply(actor, turn).andThen(done -> result.set(done.result())));
    return NODE.borough().request(name, Payload.of(id), new RequestOptions().setRead(read).setTimeoutMs(30_000))
        .map(reply -> result.get());
  }

  private Future<Void> write(BiConsumer<Scripted, Turn> script) {
    return send(false, (actor, turn) -> {
      script.accept(actor, (Turn) turn);
      return Future.succeededFuture();
    });
  }

  private <T> T see(Function<Scripted, T> script) {
    return await(send(true, (actor, read) -> Future.succeededFuture(script.apply(actor))));
  }

  private <T> T query(Function<Scripted, Future<T>> script) {
    return await(send(true, (actor, read) -> script.apply(actor)));
  }

  private long count() {
    return see(actor -> actor.count.get());
  }

  private void evict() {
    await(partition.delete(Buffer.buffer("any")));
  }

  private void fill(long... keys) {
    await(write((actor, turn) -> LongStream.of(keys).forEach(key -> actor.rows.put(key, "v" + key))));
  }

  private List<Long> keys(Function<Table<Long, String>, TableRange<Long, String>> range) {
    return query(actor -> range.apply(actor.rows).page(100)).keys();
  }

  @Test
  void aValueIsInitialUntilItIsSetAndIsLoadedBeforeTheNextActivation() {
    assertThat(count()).isEqualTo(7);
    assertThat(this.<String>see(actor -> actor.note.get())).isNull();
    await(write((actor, turn) -> {
      actor.count.set(8L);
      actor.count.set(actor.count.get() + 1);
    }));
    evict();
    assertThat(this.<Long>see(actor -> actor.activatedWith)).isEqualTo(9);
    await(write((actor, turn) -> actor.count.delete()));
    assertThat(count()).isEqualTo(7);
    assertThat(await(partition.list(new ScanOptions()))).isEmpty();
  }

  private static final class Shelves extends PartitionActor {
    private final List<Value<Buffer>> shelves = LongStream.range(0, 6)
        .mapToObj(number -> declareValue("shelf" + number, Codec.buffer(), Buffer.buffer())).toList();

    /** Fills the first empty shelf, and replies with the bytes of all. */
    @Override
    public Future<Payload> turn(Turn turn) {
      shelves.stream().filter(shelf -> shelf.get().length() == 0).findFirst()
          .ifPresent(shelf -> shelf.set(Buffer.buffer(new byte[1_000_000])));
      return Future.succeededFuture(Payload.of("" + shelves.stream().mapToInt(shelf -> shelf.get().length()).sum()));
    }
  }

  @Test
  void valuesThatTogetherExceedOneReadAreLoaded() {
    await(NODE.borough().deployActor("shelves", Shelves::new, new ActorOptions()));
    for (int i = 0; i < 5; i++) {
      await(NODE.borough().request("shelves", Payload.of(null)));
    }
    await(NODE.borough().partition("shelves").delete(Buffer.buffer("any"))); // evicts the actor
    assertThat(await(NODE.borough().request("shelves", Payload.of(null))).<String>body()).isEqualTo("6000000");
  }

  @Test
  void declaredStateIsStoredAsTheseBytes() {
    await(write((actor, turn) -> {
      actor.count.set(12L);
      actor.items.set(List.of(new Item("tea", 2)));
      actor.rows.put(-2L, "x");
      actor.others.put("k", new Item("a", 1));
    }));
    assertThat(await(partition.list(new ScanOptions())))
        .extracting(entry -> HexFormat.of().formatHex(entry.key().getBytes()) + " " + entry.value()).containsExactly(
            "3a6974656d73 [{\"product\":\"tea\",\"count\":2}]", "3a6e 12", "3a722f7ffffffffffffffe \"x\"",
            "3a72322f6b {\"product\":\"a\",\"count\":1}");
  }

  @Test
  void anObjectThatIsChangedWithoutSetChangesNothing() {
    await(write((actor, turn) -> {
      actor.items.get().add(new Item("initial", 1));
      List<Item> given = new ArrayList<>(actor.items.get());
      given.add(new Item("tea", 2));
      actor.items.set(given);
      given.clear();
      actor.items.get().clear();
      actor.bytes.get().appendString("b");
    }));
    assertThat(this.<List<Item>>see(actor -> actor.items.get())).containsExactly(new Item("tea", 2));
    assertThat(this.<Buffer>see(actor -> actor.bytes.get())).hasToString("a");
  }

  @Test
  void pipelinedTurnsBuildOnEachOtherAndARefusalUndoesItsOwnSet() {
    List<Future<Void>> turns = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      boolean refuses = i % 20 == 0;
      turns.add(write((actor, turn) -> {
        actor.rows.put(actor.count.update(former -> former + 1), "row");
        if (refuses) {
          throw new HandlerException(409, "NO", "after the set");
        }
      }));
    }
    await(Future.join(turns).otherwiseEmpty());
    assertThat(turns.stream().filter(Future::failed).map(Future::cause)).hasSize(10)
        .allMatch(HandlerException.class::isInstance);
    assertThat(count()).isEqualTo(7 + 190);
    assertThat(query(actor -> actor.rows.page(1_000)).keys()).isEqualTo(LongStream.range(8, 198).boxed().toList());
  }

  @Test
  void aReadBesideALongTurnSeesTheStoredValue() {
    await(write((actor, turn) -> actor.count.set(1L)));
    Promise<Void> held = Promise.promise();
    CompletableFuture<Void> begun = new CompletableFuture<>();
    Future<Void> open = send(false, (actor, turn) -> {
      actor.count.set(2L);
      begun.complete(null);
      return held.future();
    });
    await(Future.fromCompletionStage(begun));
    assertThat(count()).isEqualTo(1);
    held.complete();
    await(open);
    assertThat(count()).isEqualTo(2);
  }

  @Test
  void aTimerWritesValues() {
    await(write((actor, turn) -> turn.setTimer("now", Duration.ZERO, null)));
    Awaitility.await().until(() -> count() == 107);
  }

  @Test
  void aReadCannotWrite() {
    assertThat(this.<Throwable>see(actor -> catchThrowable(() -> actor.count.set(1L))))
        .isInstanceOf(IllegalStateException.class).hasMessageContainingAll("the value n", "only reads");
    assertThat(this.<Throwable>see(actor -> catchThrowable(actor.rows::clear)))
        .hasMessageContainingAll("the table r", "only reads");
    assertThat(count()).isEqualTo(7);
  }

  @Test
  void aCallbackOfAnEarlierTurnNeitherSeesNorJoinsALaterOne() {
    Vertx vertx = NODE.vertx();
    CompletableFuture<Void> laterIsOpen = new CompletableFuture<>();
    Promise<List<Throwable>> tried = Promise.promise();
    await(write((actor, turn) -> Future.fromCompletionStage(laterIsOpen, vertx.getOrCreateContext())
        .onSuccess(now -> tried.complete(Stream.of(catchThrowable(actor.count::get),
            catchThrowable(() -> actor.count.set(-1L)), catchThrowable(() -> actor.rows.put(1L, "x"))).toList()))));
    List<Throwable> failures = await(send(false, (actor, turn) -> {
      actor.count.set(20L);
      vertx.runOnContext(now -> laterIsOpen.complete(null));
      return tried.future();
    }));
    assertThat(failures).extracting(thrown -> ((BoroughException) thrown).code()).containsOnly(ErrorCode.TURN_OVER);
    assertThat(count()).isEqualTo(20);
    assertThat(keys(all -> all)).isEmpty();
  }

  @Test
  void aCallbackOnAnotherContextNamesItsTurn() {
    String id = "" + NUMBERS.incrementAndGet();
    SCRIPTS.put(id, (actor, turn) -> turn.payload().stream("in").collect(Collectors.counting())
        .map(pieces -> {
          actor.count.in(turn).update(former -> former + 1);
          actor.rows.in(turn).put(1L, "x");
          return null;
        }));
    await(NODE.borough().request(name, Payload.of(id).stream("in", ListStream.ofNumbers(3, "", null))));
    assertThat(count()).isEqualTo(8);
    assertThat(keys(all -> all)).containsExactly(1L);
    Value<Long> outside = see(actor -> actor.count);
    assertThatThrownBy(outside::get).isInstanceOf(IllegalStateException.class).hasMessageContaining("in(turn)");
  }

  @Test
  void rawAndDirectWritesOfAValuesKeyAreSeen() {
    Buffer key = Buffer.buffer(":n");
    await(write((actor, turn) -> turn.put(key, Buffer.buffer("30"))));
    assertThat(count()).isEqualTo(30);
    await(partition.put(key, Buffer.buffer("40")));
    assertThat(count()).isEqualTo(40);
    await(write((actor, turn) -> turn.clear(KeyRange.all())));
    assertThat(count()).isEqualTo(7);
    assertThat(failure(write((actor, turn) -> turn.put(key, Buffer.buffer("1"), Duration.ofDays(1)))))
        .hasMessageContaining("cannot expire");
  }

  @Test
  void unreadableBytesFailTheirReaderAndCanBeReplaced() {
    await(partition.put(Buffer.buffer(":n"), Buffer.buffer("seven")));
    await(partition.put(Buffer.buffer(":r/short"), Buffer.buffer("\"x\"")));
    assertThat(failure(write((actor, turn) -> actor.count.get()))).hasMessageContainingAll("the value n", "decoded");
    assertThat(failure(send(true, (actor, read) -> actor.rows.page(1)))).hasMessageContaining("the table r");
    await(write((actor, turn) -> actor.count.set(1L)));
    assertThat(count()).isEqualTo(1);
  }

  @Test
  void nullAndALateDeclarationFailTheTurn() {
    assertThat(failure(write((actor, turn) -> actor.note.set(null)))).hasMessageContaining("no null as a value");
    assertThat(failure(write((actor, turn) -> actor.rows.put(null, "x")))).hasMessageContaining("no null as a key");
    assertThat(failure(write((actor, turn) -> actor.declareLate()))).hasMessageContaining("late is declared after");
  }

  @Test
  void aTableHasItsRowsUntilTheyAreDeletedOrExpire() {
    fill(1, 2, 3);
    assertThat(await(this.<String>send(false, (actor, turn) -> {
      actor.rows.delete(1L);
      actor.rows.put(4L, "short", Duration.ofMillis(1));
      actor.others.put("kept", new Item("a", 1));
      return actor.rows.update(2L, former -> former + "!").compose(updated -> actor.rows.get(2L));
    }))).isEqualTo("v2!");
    Awaitility.await().untilAsserted(() -> assertThat(keys(all -> all)).containsExactly(2L, 3L));
    await(write((actor, turn) -> actor.rows.after(2L).clear()));
    assertThat(keys(all -> all)).containsExactly(2L);
    await(write((actor, turn) -> actor.rows.clear()));
    assertThat(this.<String>query(actor -> actor.rows.get(2L))).isNull();
    assertThat(query(actor -> actor.others.withPrefix("ke").page(9)).keys()).containsExactly("kept");
    assertThat(query(actor -> actor.others.withPrefix("kf").page(9)).keys()).isEmpty();
  }

  @Test
  void boundsOnlyNarrowARange() {
    fill(Long.MIN_VALUE, -1, 0, 1, 256, Long.MAX_VALUE);
    assertThat(keys(all -> all)).containsExactly(Long.MIN_VALUE, -1L, 0L, 1L, 256L, Long.MAX_VALUE);
    assertThat(keys(all -> all.from(-1L).before(256L))).containsExactly(-1L, 0L, 1L);
    assertThat(keys(all -> all.reversed().after(-1L).through(256L))).containsExactly(256L, 1L, 0L);
    assertThat(keys(all -> all.after(0L).from(-1L).before(256L).through(Long.MAX_VALUE))).containsExactly(1L);
    assertThat(keys(all -> all.from(1L).before(0L))).isEmpty();
    assertThat(this.<Long>query(actor -> actor.rows.from(0L).scan().collect(Collectors.counting()))).isEqualTo(4);
  }

  @Test
  void pagesFollowTheirCursorsAndSayWhetherMoreFollows() {
    fill(1, 2, 3, 4);
    Page<Long, String> first = query(actor -> actor.rows.page(2));
    await(write((actor, turn) -> actor.rows.delete(2L)));
    Page<Long, String> second = query(actor -> actor.rows.page(first.cursor(), 2));
    Page<Long, String> empty = query(actor -> actor.rows.page(second.cursor(), 2));
    assertThat(first.toMap()).containsExactly(Map.entry(1L, "v1"), Map.entry(2L, "v2"));
    assertThat(second.values()).containsExactly("v3", "v4");
    assertThat(List.of(first.more(), second.more())).containsExactly(true, false);
    assertThat(empty).isEqualTo(new Page<>(List.of(), false, second.cursor()));
    assertThat(query(actor -> actor.rows.from(4L).page(first.cursor(), 9)).keys()).containsExactly(4L);
  }

  interface History {
    Future<Void> add(long number);

    @Shared
    Future<Page<Long, Item>> newest(String cursor, int limit);
  }

  private static final class HistoryActor extends ServiceActor implements History {
    private final Table<Long, Item> items = declareTable("items", Long.class, Item.class);

    @Override
    public Future<Void> add(long number) {
      items.put(number, new Item("p" + number, 1));
      return Future.succeededFuture();
    }

    @Override
    public Future<Page<Long, Item>> newest(String cursor, int limit) {
      return items.reversed().page(cursor, limit);
    }
  }

  @Test
  void aCursorTravelsOverHttpAndABadOneIsRefused() {
    History history = NODE.deploy(History.class, History.class, HistoryActor::new);
    LongStream.of(1, 2, 3).forEach(number -> await(history.add(number)));
    assertThat(NODE.call(History.class, "newest", "[null,1]").body()).isEqualTo(
        "{\"rows\":[{\"key\":3,\"value\":{\"product\":\"p3\",\"count\":1}}],\"more\":true,"
            + "\"cursor\":\"Oml0ZW1zL4AAAAAAAAAD\"}");
    assertThat(await(history.newest("Oml0ZW1zL4AAAAAAAAAD", 5)).values())
        .containsExactly(new Item("p2", 1), new Item("p1", 1));
    for (String bad : List.of("[\"*\",1]", "[\"OnIvgAAAAAAAAAM\",1]", "[\"Oml0ZW1zL4AA\",1]", "[null,0]",
        "[null,10001]")) {
      HttpApi.Answer answer = NODE.call(History.class, "newest", bad);
      assertThat(answer.status()).as(bad).isEqualTo(400);
      assertThat(new JsonObject(answer.body()).getString("code")).isEqualTo("INVALID_PAGE");
    }
  }

  private static class Plain extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return Future.succeededFuture();
    }

    void declare(String valueName, Class<?> type) {
      declareValue(valueName, type, null);
    }

    void declareKeys(String tableName, Class<?> keys) {
      declareTable(tableName, keys, String.class);
    }
  }

  @Test
  void aBadDeclarationIsRefusedAndNamed() {
    Plain actor = new Plain();
    actor.declare("a", Long.class);
    assertThatThrownBy(() -> actor.declareKeys("a", Long.class)).hasMessageContaining("the name a twice");
    assertThatThrownBy(() -> actor.declare("a/b", Long.class)).hasMessageContaining("is not a/b");
    assertThatThrownBy(() -> actor.declare(null, Long.class)).hasMessageContaining("is not null");
    assertThatThrownBy(() -> actor.declare("b", null)).hasMessageContaining("has null for a class");
    assertThatThrownBy(() -> actor.declare("c", List.class)).hasMessageContaining("Codec.generic");
    assertThatThrownBy(() -> actor.declare("d", Runnable.class)).hasMessageContaining("cannot be read from JSON");
    assertThatThrownBy(() -> actor.declareKeys("e", Object.class)).hasMessageContaining("has no order");
  }

  @Test
  void oneObjectForSeveralPartitionsKeepsTheirValuesApart() {
    Scripted only = new Scripted();
    await(NODE.borough().deployActor("single/*", () -> only, new DeploymentOptions()));
    SCRIPTS.put("add", (actor, turn) -> Future.succeededFuture(actor.count.update(former -> former + 1)));
    for (String each : List.of("single/a", "single/b", "single/a")) {
      await(NODE.borough().request(each, Payload.of("add")));
    }
    assertThat(await(NODE.borough().partition("single/a").get(Buffer.buffer(":n")))).hasToString("9");
    assertThat(await(NODE.borough().partition("single/b").get(Buffer.buffer(":n")))).hasToString("8");
  }
}
