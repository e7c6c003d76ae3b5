package io.borough.junit5;

import static io.borough.junit5.Orders.read;
import static io.borough.junit5.Orders.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Turn;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.WriteBatch;
import io.borough.codec.Codec;
import io.borough.error.RetryLater;
import io.borough.impl.recording.DescribedCall;
import io.borough.junit5.Orders.Price;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Stored bytes decide on the changes that harm only some data. A guess is refused too. */
@NodeTest
@NullUnmarked // as its records are in an application without JSpecify
@BoroughTest(perTest = true, strict = true, lenient = "*", callSeconds = 60, timeoutSeconds = 180)
class StoredBytesTest {
  private static final Buffer PRICE = Buffer.buffer("{\"cents\":500}");

  private Borough borough;
  private BoroughCluster cluster;

  @Configure
  static void configure(BoroughOptions options) {
    options.setShards(1);
  }

  @BeforeEach
  void take(Borough client, BoroughCluster nodes) {
    borough = client;
    cluster = nodes;
  }

  /** Returns code with the state of {@link Orders}, and without a migration. */
  private static Function<Borough, Future<?>> storing(int version, Class<?> type, Codec<?> keys) {
    return node -> node.deployActor("order/*", () -> new PartitionActor() {
      {
        declareValue("order", type, null);
        declareTable("rows", keys, type);
      }

      @Override
      public Future<Payload> turn(Turn turn) {
        return Future.succeededFuture();
      }
    }, new ActorOptions().setVersion(version));
  }

  private void assertRefused(Function<Borough, Future<?>> code, String... texts) {
    assertThatThrownBy(() -> cluster.roll(code)).hasMessageContaining("does not fit").hasMessageContainingAll(texts);
  }

  @Test
  void aFloatKeyBecomesADoubleOnlyIfEveryRowIsStillFound() {
    cluster.roll(Orders.of(0, Price.class, Float.class));
    for (int i = 0; i < 40; i++) { // more than one page of the search
      borough.partition("order/" + i).put(Orders.rowKey(Float.class, 0.5f), PRICE).await();
    }
    borough.partition("order/tea").put(Orders.rowKey(Float.class, 19.99f), PRICE).await();

    assertRefused(Orders.of(0, Price.class, Double.class), "the key of the table rows", "order/tea");

    cluster.roll(Orders.of(1, Price.class, Double.class));
    assertThatThrownBy(() -> read(borough, "order/tea")).hasMessageContaining("a Float has become a Double");
    read(borough, "order/1");
  }

  @Test
  void aKeyOfJsonMustKeepItsBytes() {
    record Seat(int row) {}

    record Wider(long row) {}

    record Placed(long row, String hall) {}

    cluster.roll(storing(0, Price.class, Codec.of(Seat.class)));
    borough.partition("order/1").put(Buffer.buffer(":rows/{\"row\":7}"), PRICE).await();

    assertRefused(storing(1, Price.class, Codec.of(Placed.class)), "the key of the table rows", "order/1");
    cluster.roll(storing(0, Price.class, Codec.of(Wider.class)));
  }

  @Test
  void aNewFieldThatIsNonNullNeedsAMigrationThatFillsIt() {
    record Tagged(long cents, @NonNull List<String> tags) {
      Tagged {
        tags = List.copyOf(tags);
      }
    }

    cluster.roll(storing(0, Price.class, Codec.int64()));
    store(borough, "order/1", PRICE.toString());
    store(borough, "order/2", PRICE.toString());

    assertRefused(storing(1, Tagged.class, Codec.int64()), "the new field tags is non-null", "migrateState");

    cluster.roll(Orders.of(1, Tagged.class).migrating((actor, step) -> step.turn().partition().equals("order/2")
        ? Future.succeededFuture(true)
        : step.takeValue("order", Price.class, old -> actor.order.set(new Tagged(old.cents(), List.of())))));
    assertThat(read(borough, "order/1")).contains("cents=500");
    assertThatThrownBy(() -> read(borough, "order/2")).hasMessageContaining("Convert it in migrateState");
  }

  record Street(String street) {}

  record Flat(String city, Street address) {}

  record Address(String street, String city) {}

  record Nested(Address address) {}

  @Test
  void aFieldThatMovesIntoANestedRecordNeedsAMigrationThatMovesIt() {
    Function<Borough, Future<?>> flat = storing(0, Flat.class, Codec.int64());
    Function<Borough, Future<?>> nested = storing(1, Nested.class, Codec.int64());
    cluster.roll(flat);
    store(borough, "order/1", "{\"city\":\"Oslo\",\"address\":{\"street\":\"Storgata\"}}");
    store(borough, "order/2", "{\"city\":\"Rome\",\"address\":null}");

    assertRefused(nested, "the field city is gone", "address.city", "in partition order/");
    assertThatThrownBy(() -> BoroughSchema.of(nested).assertCompatibleWith(BoroughSchema.of(flat)))
        .hasMessageContaining("address.city");

    cluster.roll(Orders.of(1, Nested.class).migrating((actor, step) -> step.turn().partition().equals("order/2")
        ? Future.succeededFuture(true) : step.takeValue("order", Flat.class,
            old -> actor.order.set(new Nested(new Address(old.address().street(), old.city()))))));
    assertThat(read(borough, "order/1")).contains("city=Oslo");
    assertThatThrownBy(() -> read(borough, "order/2")).hasMessageContaining("address.city");
    assertThat(cluster.takeFindings()).isEmpty();

    cluster.roll(Orders.of(1, Nested.class).migrating((actor, step) ->
        step.takeValue("order", Nested.class, actor.order::set)));
    assertThatThrownBy(() -> read(borough, "order/2")).hasMessageContainingAll("address.city", "previous type");
  }

  /** Returns code with a view for each row. The actors' version makes the start check these views. */
  private static Function<Borough, Future<?>> viewing(int version, Map<String, Supplier<ViewRow>> rows) {
    return node -> {
      rows.forEach((name, row) ->
          node.view(name, 1, "order/*", ViewFunction.ofValue("order", Price.class, (id, any) -> List.of(row.get()))));
      return Orders.of(version, Price.class).apply(node);
    };
  }

  @Test
  void aViewWhoseKeysGetOtherBytesNeedsItsNextVersion() {
    record Whole(String shop, long price) {}

    record Fraction(String shop, double price) {}

    cluster.roll(viewing(0, Map.of("floats", () -> ViewRow.of(19.99f, ""), "days", () -> ViewRow.of(7L, ""),
        "parts", () -> ViewRow.of(new Whole("a", 7), ""),
        "cities", () -> ViewRow.of("a", new Flat("Oslo", new Street("b"))))));
    store(borough, "order/1", PRICE.toString());
    cluster.awaitDrained();

    assertRefused(viewing(1, Map.of("floats", () -> ViewRow.of(19.99, ""),
        "days", () -> ViewRow.of(LocalDate.of(2030, 1, 7), ""), "parts", () -> ViewRow.of(new Fraction("a", 7), ""),
        "cities", () -> ViewRow.of("a", new Nested(new Address("b", "Oslo"))))), "the view floats", "the view parts",
        "the view days", "the view cities");
  }

  record Both(Long cents, @Nullable Long priceCents) {}

  record Renamed(@Nullable Long priceCents) {}

  interface Till<P> {
    Future<Void> pay(P price);
  }

  interface FirstTill extends Till<Price> {}

  interface SecondTill extends Till<Both> {}

  interface ThirdTill extends Till<Renamed> {}

  abstract static class TillActor<P> extends ServiceActor implements Till<P> {
    @Override
    public Future<Void> pay(P price) {
      turn().sendAfter(Duration.ofDays(30), turn().partition(), payment());
      return Future.succeededFuture();
    }
  }

  static final class First extends TillActor<Price> implements FirstTill {}

  static final class Second extends TillActor<Both> implements SecondTill {}

  static final class Third extends TillActor<Renamed> implements ThirdTill {}

  private static Payload payment() {
    Payload call = Payload.of(new JsonObject(PRICE));
    call.headers().set(ServiceActor.METHOD, "pay");
    return call;
  }

  @Test
  void aRenamingInTwoReleasesIsRefusedWhileATimerOrAMessageHasTheFirstForm() {
    Function<Borough, Future<?>> third =
        node -> node.deployService("till/*", ThirdTill.class, Third::new, new ActorOptions());
    cluster.roll(node -> node.deployService("till/*", FirstTill.class, First::new, new ActorOptions()));
    borough.partition("till/1").setTimer("due", Instant.now().plus(Duration.ofDays(30)), payment()).await();
    cluster.roll(node -> node.deployService("till/*", SecondTill.class, Second::new, new ActorOptions()));

    assertRefused(third, "argument 1 of the method pay", "priceCents", "the timer due in partition till/1");

    cluster.node(0).restart();
    borough.partition("till/1").cancelTimer("due").await();
    borough.service(SecondTill.class, "till/2").pay(new Both(1L, 1L)).await();
    assertRefused(third, "a message in partition till/2");
  }

  @Test
  void aMigrationMustSayThatItDropsAFieldOrAValueWhenAnUnrelatedOneComes() {
    record Cart(String user, String coupon) {}
    record Local(String user, String locale) {}
    @JsonIgnoreProperties("coupon")
    record Confirmed(String user, String locale) {}
    cluster.roll(Orders.of(0, Cart.class));
    store(borough, "order/1", "{\"user\":\"ada\",\"coupon\":\"X\"}");

    cluster.roll(Orders.of(1, Local.class));
    assertThatThrownBy(() -> read(borough, "order/1")).hasMessageContaining("@JsonIgnoreProperties(\"coupon\")");
    cluster.roll(Orders.of(1, Confirmed.class));
    assertThat(read(borough, "order/1")).isEqualTo("Confirmed[user=ada, locale=null]");

    cluster.roll(Orders.of(2, Confirmed.class).named("draft"));
    assertThatThrownBy(() -> read(borough, "order/1")).hasMessageContaining("draft would begin empty");
    cluster.roll(Orders.of(2, Confirmed.class).named("draft")
        .migrating((actor, step) -> step.takeValue("order", Confirmed.class, dropped -> { })));
    assertThat(read(borough, "order/1")).isEqualTo("null");
  }

  @Test
  void aGuessedMoveIsRefusedByBothChecksUntilItsRemovalIsConfirmed() {
    record Trip(String city, List<Street> stops) {}
    record Stops(List<Address> stops) {}
    @JsonIgnoreProperties("city")
    record Confirmed(List<Address> stops) {}
    Function<Borough, Future<?>> before = storing(0, Trip.class, Codec.int64());
    Function<Borough, Future<?>> after = storing(1, Stops.class, Codec.int64());
    cluster.roll(before);
    store(borough, "order/1", "{\"city\":\"Oslo\",\"stops\":[{}]}");

    assertRefused(after, "the field city is gone", "@JsonIgnoreProperties(\"city\")");
    assertThatThrownBy(() -> BoroughSchema.of(after).assertCompatibleWith(BoroughSchema.of(before)))
        .hasMessageContaining("the field city is gone");
    cluster.roll(storing(1, Confirmed.class, Codec.int64()));
  }

  @Test
  void anIncompleteSearchAsksForAMigrationWhoseCheckReadsEveryRow() {
    cluster.roll(storing(0, Flat.class, Codec.ordered(Long.class)));
    WriteBatch rows = borough.partition("order/1").batch();
    for (long row = 0; row <= 2_500; row++) {
      rows.put(Orders.rowKey(Long.class, row), Buffer.buffer(row < 2_500 ? "{}" : "{\"city\":\"Oslo\"}"));
    }
    rows.write().await();

    assertRefused(storing(1, Nested.class, Codec.ordered(Long.class)), "Only a part of the data", "migrateState");
    cluster.roll(Orders.of(1, Nested.class));
    assertThatThrownBy(() -> read(borough, "order/1")).hasMessageContaining("address.city");
    borough.partition("order/1").delete(Orders.rowKey(Long.class, 2_500L)).await();
    assertThat(read(borough, "order/1")).isEqualTo("null");
  }

  enum State { HELD, RESERVED }

  enum Merged { @JsonAlias("RESERVED") HELD }

  @Test
  void anAliasMayMergeNamesThatNoEntryHasBothOf() {
    record Counts(Map<State, Long> all, long cents, long priceCents) {}

    record MergedCounts(Map<Merged, Long> all, @JsonAlias("cents") long priceCents) {}

    cluster.roll(Orders.of(0, Counts.class));
    store(borough, "order/1", "{\"all\":{\"RESERVED\":4},\"cents\":5,\"priceCents\":5}");
    assertRefused(Orders.of(0, MergedCounts.class), "the field cents is read as priceCents", "order/1");

    cluster.node(0).restart();
    store(borough, "order/1", "{\"all\":{\"RESERVED\":4},\"cents\":5}");
    cluster.roll(Orders.of(0, MergedCounts.class));

    assertThat(read(borough, "order/1")).isEqualTo("MergedCounts[all={HELD=4}, priceCents=5]");
  }

  record Stock(Map<State, Long> all) {}

  record MergedStock(Map<Merged, Long> all) {}

  @Test
  void anAliasMayNotMergeNamesInMoreRowsThanTheSearchReads() {
    cluster.roll(Orders.of(0, Stock.class, Long.class));
    for (long first = 0; first < 2_500; first += 100) {
      Future.all(LongStream.range(first, first + 100).mapToObj(row -> borough.partition("order/1")
          .put(Orders.rowKey(Long.class, row), Buffer.buffer("{\"all\":{}}"))).toList()).await();
    }
    borough.partition("order/1")
        .put(Orders.rowKey(Long.class, 2_500L), Buffer.buffer("{\"all\":{\"HELD\":1,\"RESERVED\":4}}")).await();

    assertRefused(Orders.of(0, MergedStock.class, Long.class), "RESERVED", "Only a part of the data was searched");
  }

  interface Depot {
    Future<Void> count(Stock stock);
  }

  interface MergedDepot {
    Future<Void> count(MergedStock stock);
  }

  /** Returns code whose turns start a task of {@link Depot}. */
  private static <S> Function<Borough, Future<?>> counting(Class<S> tasks, S depot) {
    return node -> node.tasks(tasks, task -> depot, new TaskOptions().setStoredName("depot"))
        .deployActor("order/*", () -> new PartitionActor() {
          @Override
          public Future<Payload> turn(Turn turn) {
            Stock stock = new Stock(Map.of(State.HELD, 1L, State.RESERVED, 4L));
            DescribedCall.of(Depot.class, called -> called.count(stock)).startTask(turn, "count");
            return Future.succeededFuture(Payload.of("started"));
          }
        }, new ActorOptions());
  }

  @Test
  void anAliasMayNotMergeNamesWhileATaskIsPending() {
    cluster.roll(counting(Depot.class, stock -> Future.failedFuture(new RetryLater(Duration.ofHours(1), "closed"))));
    read(borough, "order/1");

    assertRefused(counting(MergedDepot.class, stock -> Future.succeededFuture()), "RESERVED", "1 of kind TASK");
  }
}
