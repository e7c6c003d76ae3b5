package io.borough.junit5;

import static io.borough.junit5.Orders.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.borough.Borough;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.codec.JsonMappers;
import io.borough.junit5.Orders.Code;
import io.borough.junit5.Orders.Price;
import io.borough.junit5.Orders.Renamed;
import io.borough.options.BoroughOptions;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The types of a view's rows, and of the entries that it reads, change. */
@NodeTest
@BoroughTest(perTest = true, callSeconds = 60, timeoutSeconds = 180)
class ViewChangesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(40);
  private static final Code<Price, Long> FIRST = Orders.of(0, Price.class);
  private static final Code<Renamed, Long> SECOND = Orders.of(1, Renamed.class).migrating((actor, step) ->
      step.takeValue("order", Price.class, price -> actor.order.set(new Renamed(price.cents(), null))));

  @Configure
  static void configure(BoroughOptions options) {
    options.setShards(1);
  }

  private static <T> Function<Borough, Future<?>> withView(Code<T, Long> code, int version, Function<T, ViewRow> row) {
    return node -> {
      node.view("prices", version, "order/*",
          ViewFunction.ofValue("order", code.type(), (partition, order) -> List.of(row.apply(order))));
      return code.apply(node);
    };
  }

  private static ViewPage.Row row(Borough borough) {
    return borough.view("prices").dated(view -> view.list(new ScanOptions())).await().value().rows().get(0);
  }

  private static void build(BoroughCluster cluster, Function<Price, ViewRow> row) {
    cluster.roll(withView(FIRST, 1, row));
    store(cluster.borough(), "order/1", "{\"cents\":500}");
    cluster.awaitDrained(PATIENCE);
  }

  private static String stuck(Borough borough) {
    return Awaitility.await().atMost(PATIENCE)
        .until(() -> borough.view("prices").info().await().failure(), Objects::nonNull).message();
  }

  @Test
  void aRenamedFieldNeedsTheViewsNextVersionAndMigratedPartitions(Borough borough, BoroughCluster cluster) {
    build(cluster, price -> ViewRow.of("all", price));

    assertThatThrownBy(() -> cluster.roll(withView(SECOND, 1, order -> ViewRow.of("all", order))))
        .hasMessageContainingAll("the view prices", "cents", "priceCents", "version above 1")
        .isInstanceOfSatisfying(BoroughException.class,
            refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.INCOMPATIBLE_SCHEMA));

    cluster.node(0).restart(withView(SECOND, 2, order -> ViewRow.of("all", order)));
    assertThat(stuck(borough)).contains("cents", "priceCents", "borough migrate");
    borough.admin().migrate("order/*").await();
    cluster.awaitDrained(PATIENCE);
    assertThat(row(borough).valueAs(Renamed.class).priceCents()).isEqualTo(500);
  }

  @Test
  void rowsOfATypeThatNoActorStoresAreNotMisread(Borough borough, BoroughCluster cluster) {
    build(cluster, price -> ViewRow.of("all", price));

    cluster.roll(withView(FIRST, 1, price -> ViewRow.of("all", new Renamed(price.cents(), null))));

    assertThat(stuck(borough)).contains("cents", "priceCents", "version above 1");
    assertThatThrownBy(() -> row(borough).valueAs(Renamed.class)).isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("cents", "priceCents", "view's version");
    cluster.roll(withView(FIRST, 2, price -> ViewRow.of("all", new Renamed(price.cents(), null))));
    cluster.awaitDrained(PATIENCE);
    assertThat(row(borough).valueAs(Renamed.class).priceCents()).isEqualTo(500);
  }

  sealed interface Charge {}

  record Paid(long cents) implements Charge {}

  @Test
  void rowsWithoutTheNamesOfTheirVariantsNeedNoVersion(Borough borough, BoroughCluster cluster) {
    build(cluster, price -> JsonMappers.asRelease14(() -> ViewRow.of("all", new Paid(price.cents()))));
    assertThat(row(borough).value()).hasToString("{\"cents\":500}");

    cluster.node(0).restart(withView(FIRST, 1, price -> ViewRow.of("all", new Paid(price.cents()))));

    Borough node = cluster.node(0).borough();
    node.view("prices").awaitCurrent(PATIENCE).await();
    assertThat(row(node).valueAs(Paid.class)).isEqualTo(new Paid(500));
    store(node, "order/1", "{\"cents\":600}");
    node.view("prices").awaitCurrent(PATIENCE).await();
    assertThat(row(node).valueAs(Charge.class)).isEqualTo(new Paid(600));
    assertThat(node.view("prices").info().await().failure()).isNull();
  }

  /** The new class also has a field that its function leaves at 0. */
  @Test
  void theFirstReadAfterARestartRefusesARowWhoseFieldWasRenamed(Borough borough, BoroughCluster cluster) {
    record Line(long sum) {}

    record NewLine(long total, long discount) {}

    build(cluster, price -> ViewRow.of("all", new Line(price.cents())));

    cluster.node(0).restart(withView(FIRST, 1, price -> ViewRow.of("all", new NewLine(price.cents(), 0))));

    Borough node = cluster.node(0).borough();
    node.view("prices").awaitCurrent(PATIENCE).await();
    assertThatThrownBy(() -> row(node).valueAs(NewLine.class)).isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("sum", "total", "view's version");
    assertThat(row(node).valueAs(Line.class)).isEqualTo(new Line(500));
    assertThat(stuck(borough)).contains("sum", "total", "version above 1");
  }

  /** Its JSON has a field that it does not read, and lacks one that another item has. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  static final class Item {
    public String note;
    private transient String hidden;

    public String getTag() {
      return hidden;
    }
  }

  @Test
  void aFunctionThatStillMakesTheStoredRowProvesNoLoss(BoroughCluster cluster) {
    record Items(List<Item> items) {}

    Item tagged = new Item();
    tagged.hidden = "new";
    Item noted = new Item();
    noted.note = "fragile";

    build(cluster, price -> ViewRow.of("all", new Items(List.of(tagged, noted))));
    assertThat(row(cluster.node(0).borough()).valueAs(Items.class).items().get(1).note).isEqualTo("fragile");
  }

  @Test
  void aRowThatLosesAFieldAndGainsAnotherNeedsTheViewsNextVersion(Borough borough, BoroughCluster cluster) {
    record Buyer(String coupon) {}
    record Sale(String name, Buyer buyer) {}
    record NewBuyer(String name, String locale) {}
    record NewSale(String name, NewBuyer buyer) {}
    Function<Price, ViewRow> changed = price -> ViewRow.of("all", new NewSale("fig", new NewBuyer(null, null)));
    build(cluster, price -> ViewRow.of("all", new Sale("fig", new Buyer("SPRING"))));

    cluster.roll(withView(FIRST, 1, changed));
    assertThat(stuck(borough)).contains("coupon", "version above 1");

    cluster.roll(withView(FIRST, 2, changed));
    cluster.awaitDrained(PATIENCE);
    assertThat(row(borough).valueAs(NewSale.class).name()).isEqualTo("fig");
  }

  static final class Lazy {
    public long priceCents;

    @JsonAnySetter
    void other(String name, Object value) {
      priceCents = name.equals("cents") ? ((Number) value).longValue() : priceCents;
    }
  }

  @Test
  void aReaderMayTakeAPartOfARowOrReadAnotherNameByItself(Borough borough, BoroughCluster cluster) {
    record Row(long cents, String buyer) {}

    record Part(long cents) {}

    record Amount(long amount, String buyer) {}

    record Written(long cents, String customer) {}

    build(cluster, price -> ViewRow.of("all", new Row(price.cents(), "Ann")));
    ViewPage.Row row = row(borough);

    assertThat(row.valueAs(Part.class)).isEqualTo(new Part(500));
    assertThat(row.valueAs(Lazy.class).priceCents).isEqualTo(500);
    assertThatThrownBy(() -> row.valueAs(Amount.class)).hasMessageContainingAll("cents", "amount");
    cluster.roll(withView(FIRST, 1, price -> ViewRow.of("all", new Written(price.cents(), "Ann"))));
    assertThat(stuck(borough)).contains("buyer", "customer");
    assertThatThrownBy(() -> row.valueAs(Written.class)).hasMessageContainingAll("buyer", "customer");
  }

  @Test
  void keysWhoseComponentsHaveMovedMakeTheViewStuck(Borough borough, BoroughCluster cluster) {
    record Key(long day, long cents) {}

    record Swapped(long cents, long day) {}

    build(cluster, price -> ViewRow.of(new Key(1, price.cents()), ""));

    cluster.roll(withView(FIRST, 1, price -> ViewRow.of(new Swapped(price.cents(), 1), "")));

    assertThat(stuck(borough)).contains("key", "version above 1");
  }

  @Test
  void aViewThatIgnoresTheRenamedFieldGoesOn(Borough borough, BoroughCluster cluster) {
    build(cluster, price -> ViewRow.of("all", "a"));

    cluster.roll(withView(SECOND, 1, order -> ViewRow.of("all", "a")));
    store(borough, "order/2", "{\"cents\":700}");

    cluster.awaitDrained(PATIENCE);
    assertThat(borough.view("prices").list(new ScanOptions()).await().rows()).hasSize(2);
  }

  @Test
  void aViewThatNoNodeKeepsIsReadUntilItHasLackedAChangeForAMinute(Borough borough, BoroughCluster cluster) {
    build(cluster, price -> ViewRow.of("all", "a"));
    cluster.roll(FIRST);
    cluster.clock().advance(Duration.ofMinutes(2));
    assertThat(borough.view("prices").list(new ScanOptions()).await().rows()).as("while it lacks nothing").hasSize(1);

    store(borough, "order/2", "{\"cents\":700}");
    cluster.clock().advance(Duration.ofMinutes(2));

    Awaitility.await().atMost(PATIENCE).untilAsserted(() ->
        assertThatThrownBy(() -> borough.view("prices").list(new ScanOptions()).await())
            .hasMessageContainingAll("no node keeps", "dated"));
    assertThat(row(borough).partition()).isEqualTo("order/1");
  }

  @Test
  void aNodeThatDeclaresOtherPartitionsInTheSameVersionGetsNoRows(BoroughCluster cluster) {
    build(cluster, price -> ViewRow.of("all", "a"));
    cluster.roll(FIRST);

    View view = cluster.node(0).borough().view("prices", 1, "cart/*", (partition, entry) -> List.of());

    assertThatThrownBy(() -> view.list(new ScanOptions()).await()).hasMessageContaining("raise the version");
  }

  // A node of the previous code may keep the view while newer nodes migrate partitions.
  @Test
  void thePreviousCodeMakesNoRowOfAMigratedEntry(Borough borough, BoroughCluster cluster) {
    build(cluster, price -> ViewRow.of("all", price.cents()));
    cluster.roll(SECOND);
    Orders.read(borough, "order/1");

    cluster.roll(withView(FIRST, 1, price -> ViewRow.of("all", price.cents())));

    assertThat(stuck(borough)).contains("priceCents");
    assertThat(row(borough).valueAs(Long.class)).isEqualTo(500);
  }
}
