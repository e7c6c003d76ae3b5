package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import io.borough.ChangeOptions;
import io.borough.Migration;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Table;
import io.borough.TableDeclaration;
import io.borough.TableRange;
import io.borough.Turn;
import io.borough.TypedChangeStream;
import io.borough.TypedPartition;
import io.borough.TypedTurn;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.options.ActorOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.YearMonth;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Keys that are JSON, decimals and months, in tables, typed turns and typed partitions of a real node. */
@NodeTest
public class TableKeysTest {
  @RegisterExtension
  static final ServiceNode NODE = new ServiceNode();

  private static final AtomicInteger NUMBERS = new AtomicInteger();
  private static final Map<String, BiFunction<Keyed, Turn, Future<?>>> SCRIPTS = new ConcurrentHashMap<>();
  private static final JsonObject USER_DAY = JsonObject.of("user", "ann", "day", 1);
  private static final JsonObject DAY_USER = JsonObject.of("day", 1.0, "user", "ann");

  private final String name = "keyed/" + NUMBERS.incrementAndGet();
  private final Partition partition = NODE.borough().partition(name);
  private final TypedPartition<JsonObject, String> typed = partition.as(Codec.json(), Codec.string());

  record Rate(YearMonth month, BigDecimal price) {}

  record Tagged(String user, Set<String> tags, Map<String, Integer> counts, List<String> path, JsonObject more) {}

  record Measured(double large, float small, BigDecimal exact) {}

  record Prefixed(String id) {
    Prefixed {
      id = "p" + id;
    }
  }

  private static final class Keyed extends PartitionActor {
    final Table<JsonObject, String> visits = declareTable("visits", Codec.json(), Codec.string());
    final Table<Prefixed, String> prefixed = declareTable("prefixed", Prefixed.class, Codec.string());

    @Override
    public Future<Payload> turn(Turn turn) {
      return SCRIPTS.remove(turn.payload().<String>body()).apply(this, turn).mapEmpty();
    }
  }

  record User(String name) {
    public String getName() {
      return name.toLowerCase(Locale.ROOT);
    }
  }

  record Loose(Map<String, Object> parts) {}

  record Size(double n) {}

  private static final class Migrated extends PartitionActor {
    final Table<Size, String> sizes = declareTable("sizes", Codec.of(Size.class), Codec.string());

    @Override
    protected Future<Boolean> migrateState(Migration migration) {
      return migration.forEachRow(sizes, (key, value) -> sizes.put(key, value + "!"));
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return Future.succeededFuture();
    }
  }

  private static final class Priced extends PartitionActor {
    final Table<Rate, String> rates = declareTable("rates", Rate.class, String.class);
    final Table<BigDecimal, String> prices = declareTable("prices", BigDecimal.class, String.class);

    @Override
    public Future<Payload> turn(Turn turn) {
      Stream.of("10.00", "-2.5", "9.99", "10", "1E+2").map(BigDecimal::new).forEach(price -> {
        prices.put(price, "");
        rates.put(new Rate(YearMonth.of(2027, 1), price), "");
      });
      BigDecimal ten = new BigDecimal("10.0");
      List<TableRange<?, String>> ranges = List.of(prices, prices.from(ten), prices.after(ten), prices.through(ten),
          prices.before(ten), rates.from(new Rate(YearMonth.of(2027, 1), ten))
              .through(new Rate(YearMonth.of(2027, 1), ten)));
      return Future.all(ranges.stream().map(range -> range.page(9).map(page -> page.keys().toString())).toList())
          .map(pages -> Payload.of(new JsonArray(pages.list())));
    }
  }

  @BeforeAll
  static void deploy() {
    await(NODE.borough().deployActor("keyed/*", Keyed::new, new ActorOptions()));
  }

  private <T> Future<T> turn(BiFunction<Keyed, Turn, Future<T>> script) {
    AtomicReference<T> result = new AtomicReference<>();
    String id = "" + NUMBERS.incrementAndGet();
    SCRIPTS.put(id, (actor, turn) -> script.apply(actor, turn).andThen(done -> result.set(done.result())));
    return NODE.borough().request(name, Payload.of(id)).map(reply -> result.get());
  }

  private String read(BiFunction<Keyed, Turn, Future<String>> script) {
    return await(turn(script));
  }

  private Future<Void> write(BiConsumer<Keyed, Turn> script) {
    return turn((actor, turn) -> {
      script.accept(actor, turn);
      return Future.succeededFuture();
    });
  }

  private void store(String key, String value) {
    await(partition.put(Buffer.buffer(key), Buffer.buffer(value)));
  }

  private List<String> stored() {
    return await(partition.list(new ScanOptions())).stream().map(entry -> entry.key() + "=" + entry.value()).toList();
  }

  @Test
  void decimalsAndMonthsAreKeysAsGivenAndABoundCoversEveryScaleOfItsNumber() {
    await(NODE.borough().deployActor("priced/*", Priced::new, new ActorOptions()));
    assertThat(await(NODE.borough().request("priced/1", Payload.of(null))).<JsonArray>body()).containsExactly(
        "[-2.5, 9.99, 10, 10.00, 1E+2]", "[10, 10.00, 1E+2]", "[1E+2]", "[-2.5, 9.99, 10, 10.00]", "[-2.5, 9.99]",
        "[Rate[month=2027-01, price=10], Rate[month=2027-01, price=10.00]]");

    View view = NODE.borough().view("rates", 1, "priced/*", ViewFunction.ofTable(
        TableDeclaration.of("rates", Rate.class, String.class), (source, row) -> List.of(ViewRow.of(row.key(), "")))
        .withTotals(Rate.class));
    await(view.awaitCurrent(Duration.ofSeconds(30)));
    assertThat(await(view.groups(List.of("2027-01"), new ScanOptions(), null)).groups())
        .map(group -> group.parts().getLast()).containsExactly("-2.5", "9.99", "10", "10.00", "1E+2");
    assertThat(NODE.http().send("GET", "/partitions/priced%2F1/entries?rowKeys=true", null).body())
        .contains("2027-01", "1E+2");
  }

  @Test
  void equalJsonKeysAreOneRowOfATable() {
    await(write((actor, turn) -> actor.visits.put(USER_DAY, "a")));
    assertThat(stored()).containsExactly(":visits/{\"user\":\"ann\",\"day\":1}=a");
    assertThat(read((actor, turn) -> actor.visits.get(DAY_USER))).isEqualTo("a");
    assertThat(read((actor, turn) -> {
      actor.visits.update(DAY_USER, value -> value + "b");
      actor.visits.update(USER_DAY, value -> value + "c");
      return actor.visits.get(DAY_USER);
    })).isEqualTo("abc");
    assertThat(read((actor, turn) -> {
      actor.visits.put(USER_DAY, "d");
      actor.visits.put(DAY_USER, "e", Duration.ofHours(1));
      return actor.visits.page(9).map(page -> page.values().toString());
    })).isEqualTo("[e]");
    await(write((actor, turn) -> actor.visits.delete(USER_DAY)));
    assertThat(stored()).isEmpty();
  }

  @Test
  void equalJsonKeysAreOneEntryOfATypedTurn() {
    await(write((actor, turn) -> turn.as(Codec.json(), Codec.string()).put(USER_DAY, "a").put(DAY_USER, "b")));
    assertThat(read((actor, turn) -> {
      TypedTurn<JsonObject, String> data = turn.as(Codec.json(), Codec.string());
      data.update(USER_DAY, value -> value + "c");
      return data.get(DAY_USER);
    })).isEqualTo("bc");
    assertThat(stored()).hasSize(1);
    await(write((actor, turn) -> turn.as(Codec.json(), Codec.string()).delete(DAY_USER)));
    assertThat(stored()).isEmpty();
  }

  @Test
  void equalJsonKeysAreOneEntryOfATypedPartition() {
    long revision = await(typed.put(USER_DAY, "a"));
    assertThat(await(typed.getMany(List.of(new JsonObject(), DAY_USER)))).containsExactly(null, "a");
    assertThat(await(typed.getEntry(DAY_USER)).revision()).isEqualTo(revision);
    assertThat(failureCode(typed.compareAndPut(DAY_USER, "b", 0))).isEqualTo(ErrorCode.REVISION_MISMATCH);
    await(typed.compareAndPut(DAY_USER, "b", revision));
    assertThat(stored()).containsExactly("{\"day\":1.0,\"user\":\"ann\"}=b");
    await(typed.compareAndDelete(USER_DAY, Partition.PRESENT));
    await(typed.putAll(List.of("c", "d"), value -> value.equals("c") ? USER_DAY : DAY_USER));
    assertThat(stored()).containsExactly("{\"day\":1.0,\"user\":\"ann\"}=d");
    await(Future.all(IntStream.range(0, 10).mapToObj(i -> typed.put(i % 2 == 0 ? USER_DAY : DAY_USER, "e")).toList()));
    assertThat(stored()).hasSize(1);
    await(typed.delete(JsonObject.of("day", 1L, "user", "ann")));
    assertThat(stored()).isEmpty();
  }

  private static Tagged tagged(List<String> tags, List<String> counted, List<String> path, JsonObject more) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    counted.forEach(each -> counts.put(each, 1));
    return new Tagged("änn", new LinkedHashSet<>(tags), counts, path, more);
  }

  @Test
  void theOrderOfAMapOrSetInAKeyDoesNotCountAndThatOfAListDoes() {
    List<String> order = List.of("a", "b/~");
    for (Codec<Tagged> codec : List.of(Codec.of(Tagged.class), Codec.generic(new TypeReference<Tagged>() {}))) {
      TypedPartition<Tagged, String> entries = partition.as(codec, Codec.string());
      await(entries.put(tagged(order, order, order, USER_DAY), "a"));
      assertThat(await(entries.get(tagged(order.reversed(), order.reversed(), order, DAY_USER)))).isEqualTo("a");
      assertThat(await(entries.get(tagged(order, order, order.reversed(), USER_DAY)))).isNull();
    }
    TypedPartition<JsonArray, String> arrays = partition.as(Codec.jsonArray(), Codec.string());
    await(arrays.put(JsonArray.of(1, USER_DAY, 9_007_199_254_740_993L), "b"));
    assertThat(await(arrays.get(JsonArray.of(1.0, DAY_USER, 9_007_199_254_740_993L)))).isEqualTo("b");
    assertThat(await(arrays.get(JsonArray.of(1, USER_DAY, 9_007_199_254_740_992L)))).isNull();
  }

  @Test
  void anEntryWithTheDigitsOfJava17IsFoundAndReplaced() {
    store("{\"size\":1.9999999999999998E23,\"at\":2.14748365E9}", "a");
    JsonObject key = JsonObject.of("size", 2e23, "at", 0x1p31f);
    assertThat(await(typed.get(key))).isEqualTo("a");
    assertThat(await(typed.get(await(typed.list(new ScanOptions())).getFirst().key()))).isEqualTo("a");
    await(typed.put(JsonObject.of("at", 0x1p31f, "size", 2e23), "b"));
    assertThat(stored()).hasSize(1);
    await(typed.put(JsonObject.of("at", 2_147_483_650L), "unequal"));
    assertThat(await(typed.get(JsonObject.of("at", 0x1p31f)))).isNull();

    store("{\"large\":1.9999999999999998E23,\"small\":2.14748365E9,\"exact\":1.0}", "c");
    TypedPartition<Measured, String> records = partition.as(Codec.of(Measured.class), Codec.string());
    assertThat(await(records.get(new Measured(2e23, 0x1p31f, new BigDecimal("1.0"))))).isEqualTo("c");
    assertThat(await(records.get(new Measured(2e23, 0x1p31f, new BigDecimal("1.00"))))).isNull();
  }

  @Test
  void aKeyWithTooManySpellingsIsWrittenOnlySortedAndIsStillReadAsItWasStored() {
    JsonObject unsorted = new JsonObject();
    "lkjihgfedcba".chars().forEach(letter -> unsorted.put(Character.toString(letter), letter));
    store(unsorted.encode(), "a");
    assertThat(await(typed.get(unsorted))).isEqualTo("a");
    assertThat(failure(typed.put(unsorted, "b"))).hasMessageContaining("sort");
    await(typed.delete(unsorted));
    await(typed.put(new JsonObject(new TreeMap<>(unsorted.getMap())), "c"));
    assertThat(await(typed.get(unsorted))).isEqualTo("c");
    assertThat(stored()).hasSize(1);
  }

  @Test
  void aDecimalThatAJsonKeyWouldNotKeepIsRefusedAndIsStillRead() {
    JsonObject key = JsonObject.of("price", new BigDecimal("12.30"));
    store(key.encode(), "a");
    assertThat(await(typed.get(key))).isEqualTo("a");
    assertThat(failure(typed.put(key, "b"))).hasMessageContaining("as text");
  }

  @Test
  void aJsonKeyOfTheLargestSizeWorksThoughAnotherSpellingIsTooLong() {
    JsonObject key = JsonObject.of("n", 1, "s", "x".repeat(1_024 - 14));
    await(typed.put(key, "a"));
    assertThat(await(typed.get(key))).isEqualTo("a");
    assertThat(read((actor, turn) -> turn.as(Codec.json(), Codec.string()).put(key, "b").get(key))).isEqualTo("b");
  }

  @Test
  void aKeyThatItsConstructorChangesIsRefusedAndItsFormerRowIsStillFound() {
    store(":prefixed/p1\0\0", "a");
    assertThat(read((actor, turn) -> actor.prefixed.get(new Prefixed("1")))).isEqualTo("a");
    await(write((actor, turn) -> assertThatThrownBy(() -> actor.prefixed.put(new Prefixed("2"), "b"))
        .hasMessageContainingAll("Prefixed", "constructor")));
    await(write((actor, turn) -> actor.prefixed.delete(new Prefixed("1"))));
    assertThat(stored()).isEmpty();
  }

  @Test
  void writesOfJsonKeysKeepTheirOrderAmongAllWritesOfTheirCaller() {
    JsonObject id = JsonObject.of("id", 5);
    Supplier<Future<List<Long>>> writes = () -> Future.all(typed.compareAndPut(id, "a", 0), typed.delete(id),
        typed.put(USER_DAY, "1"), typed.put(DAY_USER, "2"), partition.put(Buffer.buffer("raw"), Buffer.buffer("r")),
        typed.compareAndPut(USER_DAY, "3", Partition.PRESENT), partition.delete(USER_DAY.toBuffer()),
        typed.compareAndPut(DAY_USER, "4", 0)).map(all -> all.list());
    for (boolean onContext : List.of(false, true)) {
      await(typed.put(DAY_USER, "0"));
      Future<List<Long>> revisions = onContext ? partition.get(Buffer.buffer("raw")).compose(_ -> writes.get())
          : writes.get();
      assertThat(await(revisions)).isSorted();
      assertThat(stored()).containsExactly("raw=r", DAY_USER + "=4");
    }
  }

  @Test
  void manyKeysLeaveNoFalseDeletesAndTooManyAreRefusedWithTheirStep() {
    List<JsonObject> keys = IntStream.range(0, 834)
        .mapToObj(i -> JsonObject.of("a", "" + i, "b", "", "c", "", "d", "", "e", "")).toList();
    assertThat(failure(typed.getMany(keys))).hasMessageContainingAll("spellings", "fewer keys");
    assertThat(failure(typed.putAll(List.of("0", "1", "2", "3", "4", "5", "6", "7", "8"),
        value -> keys.get(Integer.parseInt(value))))).hasMessageContainingAll("spellings", "fewer keys");

    long before = await(typed.put(DAY_USER, "a"));
    List<String> changes = new CopyOnWriteArrayList<>();
    Promise<Void> seen = Promise.promise();
    TypedChangeStream<JsonObject, String> feed = typed.changes(new ChangeOptions().setSnapshot(true));
    Promise<Void> open = Promise.promise();
    feed.handler(change -> {
      open.tryComplete();
      if (change.key() != null && !"a".equals(change.value())) {
        changes.add(change.key() + "=" + change.value());
      }
      if ("b".equals(change.value())) {
        seen.tryComplete();
      }
    });
    await(open.future());
    assertThat(await(typed.put(USER_DAY, "b"))).isGreaterThan(before);
    await(seen.future());
    await(feed.close());
    assertThat(changes).containsExactly(DAY_USER + "=null", USER_DAY + "=b");
  }

  @Test
  void aKeyWhoseFormerPlaceIsThatOfAnotherKeyIsRefused() {
    TypedPartition<User, String> users = partition.as(Codec.of(User.class), Codec.string());
    await(users.put(new User("ada"), "a"));
    for (Future<?> call : List.of(users.get(new User("ADA")), users.put(new User("ADA"), "b"),
        users.delete(new User("ADA")))) {
      assertThat(failure(call)).hasMessageContainingAll("User", "rename");
    }
    assertThat(stored()).containsExactly("{\"name\":\"ada\"}=a");
  }

  @Test
  void aJsonKeyThatTheCheckRefusesIsStillReadAndDeleted() {
    store("{\"id\":\"p1\"}", "a");
    store("{\"parts\":{\"n\":5}}", "b");
    TypedPartition<Prefixed, String> prefixed = partition.as(Codec.of(Prefixed.class), Codec.string());
    TypedPartition<Loose, String> loose = partition.as(Codec.generic(new TypeReference<Loose>() {}), Codec.string());
    Loose key = new Loose(Map.of("n", 5L));
    assertThat(await(prefixed.get(new Prefixed("1")))).isEqualTo("a");
    assertThat(await(loose.get(key))).isEqualTo("b");
    assertThat(failureCode(loose.put(key, "c"))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    await(prefixed.delete(new Prefixed("1")));
    await(loose.delete(key));
    assertThat(stored()).isEmpty();
  }

  @Test
  void anUpdateDoesNotMergeTwoEntriesOfEqualKeysAndAPutDoes() {
    for (String prefix : List.of("", ":visits/")) {
      store(prefix + USER_DAY, "3");
      store(prefix + DAY_USER, "4");
    }
    assertThat(failure(turn((actor, turn) -> actor.visits.update(USER_DAY, value -> value + "!"))))
        .hasMessageContaining("merge");
    assertThat(failure(typed.compareAndPut(USER_DAY, "5", await(typed.getEntry(USER_DAY)).revision())))
        .hasMessageContaining("merge");
    assertThat(stored()).hasSize(4);
    await(write((actor, turn) -> actor.visits.put(USER_DAY, "7")));
    await(typed.put(USER_DAY, "7"));
    assertThat(stored()).containsExactly(":visits/" + USER_DAY + "=7", USER_DAY + "=7");
  }

  @Test
  void aMigrationRewritesEachRowWhereItLies() {
    Partition old = NODE.borough().partition("migrated/1");
    List<Buffer> rows = Stream.of("{\"n\":1.9999999999999998E23}", "{\"n\":2.0E23}", "{\"n\":2.14748365E9}")
        .map(key -> Buffer.buffer(":sizes/" + key)).toList();
    rows.forEach(row -> await(old.put(row, Buffer.buffer("a"))));
    await(NODE.borough().deployActor("migrated/*", Migrated::new, new ActorOptions().setVersion(1)));
    await(NODE.borough().request("migrated/1", Payload.of(null)));
    assertThat(await(old.getMany(rows))).map(String::valueOf).containsExactly("a!", "a!", "a!");
  }
}
