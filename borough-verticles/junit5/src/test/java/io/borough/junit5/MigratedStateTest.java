package io.borough.junit5;

import static io.borough.junit5.Orders.read;
import static io.borough.junit5.Orders.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.annotation.JsonAlias;
import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.KeyRange;
import io.borough.TypedChangeStream;
import io.borough.ValueDeclaration;
import io.borough.WriteBatch;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.junit5.Orders.Price;
import io.borough.junit5.Orders.Renamed;
import io.borough.options.BoroughOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A migration excuses only the changes that it converts. */
@NodeTest
@BoroughTest(perTest = true, callSeconds = 60, timeoutSeconds = 180)
class MigratedStateTest {
  private static final String PRICE = "{\"cents\":500}";

  @Configure
  static void configure(BoroughOptions options) {
    options.setShards(1);
  }

  private static String closed(Borough borough, String partition) {
    BoroughException failure = catchThrowableOfType(BoroughException.class, () -> read(borough, partition));
    assertThat(failure).as("the failure of %s", partition).isNotNull();
    assertThat(failure.code()).as(failure.getMessage()).isEqualTo(ErrorCode.ACTIVATION_FAILED);
    return failure.getMessage();
  }

  @Test
  void aRenamingThatNoMigrationConvertsClosesThePartitionsThatHaveTheField(Borough borough, BoroughCluster cluster) {
    record Kept(@JsonAlias("cents") long priceCents, String note) {}

    cluster.roll(Orders.of(0, Long.class));
    store(borough, "order/1", "500");
    store(borough, "order/free", "0");
    cluster.roll(Orders.of(1, Price.class).migrating((actor, step) ->
        step.takeValue("order", Long.class, cents -> actor.order.set(new Price(cents)))));
    assertThat(read(borough, "order/1")).isEqualTo("Price[cents=500]");
    read(borough, "order/free");
    store(borough, "order/behind", "500");

    cluster.roll(Orders.of(2, Renamed.class).migrating((actor, step) -> step.from() > 0 ? Future.succeededFuture(true)
        : step.takeValue("order", Long.class, cents -> actor.order.set(new Renamed(cents, null)))));

    assertThat(closed(borough, "order/1")).contains("the value order", "cents", "priceCents", "@JsonAlias");
    assertThat(read(borough, "order/behind")).contains("priceCents=500");
    assertThat(read(borough, "order/free")).contains("priceCents=0");
    cluster.roll(Orders.of(2, Kept.class));
    assertThat(read(borough, "order/1")).contains("priceCents=500");
  }

  @Test
  void aMigrationThatReadsOrSkipsRowsInTheNewTypeFails(Borough borough, BoroughCluster cluster) {
    cluster.roll(Orders.of(0, Price.class));
    store(borough, "order/rewritten", PRICE);
    store(borough, "order/converted", PRICE);
    for (String partition : new String[] {"order/partly", "order/converted"}) {
      WriteBatch rows = borough.partition(partition).batch();
      for (long i = 0; i < 300; i++) {
        rows.put(Orders.rowKey(Long.class, i), Buffer.buffer(PRICE));
      }
      rows.write().await();
    }

    cluster.roll(Orders.of(1, Renamed.class).migrating((actor, step) -> {
      String partition = step.turn().partition();
      if (partition.equals("order/rewritten")) {
        actor.order.update(order -> new Renamed(order.priceCents(), "new"));
        return Future.succeededFuture(true);
      }
      return step.takeValue("order", Price.class, price -> actor.order.set(new Renamed(price.cents(), null)))
          .compose(taken -> step.forEachRow(step.table("rows", Long.class, Price.class), (key, price) -> {
            if (key != 250 || partition.equals("order/converted")) {
              actor.rows.put(key, new Renamed(price.cents(), null));
            }
          }));
    }));

    assertThat(closed(borough, "order/rewritten")).contains("cents", "priceCents", "previous type");
    assertThat(closed(borough, "order/partly")).contains("the table rows", "the key 250", "cents");
    assertThat(read(borough, "order/converted")).contains("priceCents=500");
  }

  @Test
  void aRowInTheMiddleOfALargeTableIsFound(Borough borough, BoroughCluster cluster) {
    cluster.roll(Orders.of(0, Price.class));
    for (long first = 0; first < 21_000; first += 1_000) {
      WriteBatch rows = borough.partition("order/large").batch();
      for (long i = first; i < first + 1_000; i++) {
        rows.put(Orders.rowKey(Long.class, i), Buffer.buffer(i == 10_500 ? PRICE : "{\"cents\":0}"));
      }
      rows.write().await();
    }

    cluster.roll(Orders.of(1, Renamed.class));

    assertThat(closed(borough, "order/large")).contains("the key 10500", "cents");
    borough.partition("order/large").delete(Orders.rowKey(Long.class, 10_500L)).await();
    assertThat(read(borough, "order/large")).isEqualTo("null");
  }

  @Test
  void aTypedFeedRefusesAnUnmigratedEntryThatItWouldReadAsZero(Borough borough) {
    record Points(long points) {}

    store(borough, "order/1", PRICE);

    assertThatThrownBy(() -> first(borough, Renamed.class))
        .hasMessageContainingAll("order", "cents", "priceCents", "borough migrate");
    assertThat(first(borough, Price.class)).isEqualTo(new Price(500));
    assertThatThrownBy(() -> first(borough, Points.class)).hasMessageContainingAll("cents", "points");
  }

  private static <T> T first(Borough borough, Class<T> type) {
    Promise<T> value = Promise.promise();
    TypedChangeStream<?, T> feed = borough.partition("order/1")
        .changes(ValueDeclaration.of("order", type, null), new ChangeOptions().setSnapshot(true));
    feed.exceptionHandler(value::tryFail).handler(change -> {
      if (change.value() != null) {
        value.tryComplete(change.value());
      }
    });
    return value.future().eventually(feed::close).await();
  }

  @Test
  void keysAndNamesThatChangeNeedAWriteInOneOfTheMigrations(Borough borough, BoroughCluster cluster) {
    record Seat(int row, int number) {}

    record Swapped(int number, int row) {}

    cluster.roll(Orders.of(0, Price.class, Seat.class));
    Buffer seat = Orders.rowKey(Seat.class, new Seat(1, 2));
    borough.partition("order/keys").put(seat, Buffer.buffer(PRICE)).await();
    store(borough, "order/name", PRICE);
    borough.partition("order/right").put(seat, Buffer.buffer(PRICE)).await();
    store(borough, "order/right", PRICE);

    cluster.roll(Orders.of(2, Price.class, Swapped.class).named("total").migrating((actor, step) -> {
      if (step.from() > 0 || !step.turn().partition().equals("order/right")) {
        return Future.succeededFuture(true);
      }
      step.turn().delete(seat);
      actor.rows.put(new Swapped(2, 1), new Price(500));
      return step.turn().get(Buffer.buffer(":order")).map(old -> {
        step.turn().put(Buffer.buffer(":total"), old);
        return true;
      });
    }));

    assertThat(closed(borough, "order/keys")).contains("the key of the table rows", "stored by position");
    assertThat(closed(borough, "order/name")).contains("the value order", "the value total would begin empty");
    assertThat(read(borough, "order/right")).isEqualTo("Price[cents=500]");
  }

  /** No bytes tell a dropped field from a renamed one, and the release has let its author decide. */
  @Test
  void aMigrationThatTheReleaseHasAcceptedIsTrustedAndALaterOneIsChecked(Borough borough, BoroughCluster cluster) {
    record Points(long points) {}

    record Score(long score) {}

    cluster.roll(Orders.of(0, Price.class));
    store(borough, "order/1", PRICE);
    Orders.Code<Points, Long> dropping =
        Orders.of(1, Points.class).migrating((actor, step) -> Future.succeededFuture(true));
    cluster.roll(dropping);
    borough.partition(".schema/").clear(KeyRange.prefix(Buffer.buffer("checked/"))).await(); // as the release leaves it

    cluster.roll(dropping);
    assertThat(read(borough, "order/1")).isEqualTo("Points[points=0]");

    store(borough, "order/1", "{\"points\":5}");
    cluster.roll(Orders.of(2, Score.class).migrating((actor, step) -> Future.succeededFuture(true)));
    assertThat(closed(borough, "order/1")).contains("points", "score");
  }

  @Test
  void aPatternThatTakesOverPartitionsMustConvertThem(Borough borough, BoroughCluster cluster) {
    cluster.roll(Orders.of(0, Price.class));
    store(borough, "order/eu/1", PRICE);

    cluster.roll(node ->
        Future.all(Orders.of(0, Price.class).apply(node), Orders.of(1, Renamed.class).at("order/eu/*", node)));

    assertThat(closed(borough, "order/eu/1")).contains("cents", "priceCents");
  }

  enum State { HELD, RESERVED }

  enum Merged { @JsonAlias("RESERVED") HELD }

  @Test
  void anAliasThatMergesTwoKeysIsRefusedOrNeedsAMigration(Borough borough, BoroughCluster cluster) {
    record Counts(Map<State, Long> all) {}

    record MergedCounts(Map<Merged, Long> all) {}

    cluster.roll(Orders.of(0, Counts.class));
    store(borough, "order/both", "{\"all\":{\"HELD\":3,\"RESERVED\":4}}");
    store(borough, "order/one", "{\"all\":{\"RESERVED\":4}}");

    assertThat(catchThrowableOfType(BoroughException.class, () -> cluster.roll(Orders.of(0, MergedCounts.class))))
        .hasMessageContainingAll("RESERVED", "a map that has both").extracting(BoroughException::code)
        .isEqualTo(ErrorCode.INCOMPATIBLE_SCHEMA);

    cluster.node(0).restart(Orders.of(1, MergedCounts.class));
    assertThat(closed(borough, "order/both")).contains("HELD", "RESERVED");
    assertThat(read(borough, "order/one")).contains("HELD=4");
  }
}
