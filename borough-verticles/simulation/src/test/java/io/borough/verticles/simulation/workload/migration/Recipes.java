package io.borough.verticles.simulation.workload.migration;

import io.borough.KeyRange;
import io.borough.Migration;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Table;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.Value;
import io.borough.codec.Codec;
import io.borough.verticles.actor.data.ReadableData;
import io.borough.verticles.actor.version.StepRows;
import io.borough.verticles.simulation.workload.feed.FeedWrites;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Right and wrong migrations of a shop, for {@link MigrationSteps}. A state is the text of the entries' values by their
 * keys, with a tilde behind those that expire.
 */
final class Recipes {

  static final int ROWS = 5;
  static final String TASK = "shop";
  static final String LOG = "shop-log"; // a partition
  static final String RANDOM = "random"; // a value that no state has

  /** The orders 1 to 5 of as many euros, a draft and a rate. Their types do not change. */
  private static final Map<String, String> PLAIN = with(rows("orders", n -> "" + n), ":drafts/9", "7", ":rate", "3");
  /** What the new actor would misread. */
  private static final Map<String, String> TYPED = with(rows("prices", n -> "{\"cents\":" + n + "}"),
      ":price", "{\"cents\":9}", ":note", "8", ":tags/1", "1");

  private Recipes() {}

  /**
   * A migration.
   *
   * @param outcome the state after a right one
   * @param refusal a part of the failure of a wrong one
   */
  record Recipe(String name, Map<String, String> before, Map<String, String> outcome, String refusal, Code code) {
    boolean isTyped() {
      return before == TYPED;
    }
  }

  interface Code extends BiFunction<Migration, Shop, Future<Boolean>> {}

  record OldPrice(long cents) {}

  record Price(long priceCents) {}

  /** What all versions have. It counts its messages, timers and ended tasks. */
  abstract static class AnyShop extends PartitionActor {
    final Table<String, Long> orders = declareTable("orders", Codec.string(), Long.class);
    final Table<String, Long> drafts = declareTable("drafts", Codec.string(), Long.class);
    final Value<Long> total = declareValue("total", Long.class, 0L);
    final Value<Long> events = declareValue("events", Long.class, 0L);

    Future<Void> count() {
      events.update(was -> was + 1);
      return Future.succeededFuture();
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return (turn.sender() == null ? Future.succeededFuture() : count()).map(Payload.of(null));
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      return count();
    }

    @Override
    public Future<Void> taskEnded(Turn turn, TaskResult result) {
      return count();
    }
  }

  /** Version 0, which only leaves its schema. */
  static final class OldShop extends AnyShop {
    OldShop() {
      declareTable("prices", Codec.string(), OldPrice.class);
      declareValue("price", OldPrice.class, null);
      declareValue("note", Long.class, 0L);
      declareTable("tags", Codec.string(), Long.class);
    }
  }

  /** The present version. */
  abstract static class Shop extends AnyShop {
    final Table<String, Price> prices = declareTable("prices", Codec.string(), Price.class);
    final Value<Price> price = declareValue("price", Price.class, null);
    final Value<Long> notes = declareValue("notes", Long.class, 0L);
    final Table<String, Long> tagged = declareTable("tagsById", Codec.string(), Long.class);
    long sum; // of one run, as the next
    int passed;

    abstract long toss();

    Future<Boolean> summing(Migration step) {
      return step.forEachRow(orders, (id, euros) -> {
        orders.put(id, 100 * euros);
        sum += euros;
        passed++;
      });
    }

    Future<Boolean> toCents(Migration step) {
      return step.forEachRow(orders, (id, euros) -> orders.put(id, 100 * euros));
    }

    /** Converts the typed state, except for one row or name. */
    Future<Boolean> convert(Migration step, String except) {
      Future<Boolean> yes = Future.succeededFuture(true);
      return (except.equals("price") ? yes : step.takeValue("price", OldPrice.class, old -> price.set(priceOf(old))))
          .compose(done -> except.equals("note") ? yes : step.takeValue("note", Long.class, notes::set))
          .compose(done -> except.equals("tags") ? yes
              : step.forEachRow(step.table("tags", Codec.string(), Codec.of(Long.class)), tagged::put))
          .compose(done -> step.forEachRow(step.table("prices", Codec.string(), Codec.of(OldPrice.class)),
              (id, old) -> {
                if (!id.equals(except)) {
                  prices.put(id, priceOf(old));
                }
              }));
    }

    private static Price priceOf(OldPrice old) {
      return new Price(old.cents());
    }
  }

  /** Returns the migrations whose result is the same in any number of steps. */
  static List<Recipe> right() {
    Map<String, String> cents = with(PLAIN, rows("orders", n -> "" + 100 * n));
    return List.of(
        right("walks", with(cents, ":orders/9", "700", ":total", "45", ":rate", null), (step, shop) -> step
            .forEachRow(shop.orders, (id, euros) -> {
              shop.orders.put(id, 100 * euros);
              shop.total.update(was -> was + euros);
            })
            .compose(first -> step.forEachRow(shop.drafts, (id, euros) -> shop.orders.put(id, 100 * euros)))
            .compose(second -> step.takeValue("rate", Long.class, rate -> shop.total.update(was -> was * rate)))),
        right("ahead", with(cents, ":orders/8", "0", ":drafts/9", null), (step, shop) -> shop.toCents(step)
            .map(also(done -> {
              shop.orders.put("8", 0L);
              if (done) {
                shop.drafts.clear();
              }
            }))),
        right("repeats", with(cents, ":events", "3", ":drafts/9", null), (step, shop) -> {
          step.turn().setTimer("set", Duration.ZERO, Payload.of("")).cancelTimer("absent")
              .startTask("once", TASK, null).send(step.turn().partition(), Payload.of(""));
          shop.drafts.clear();
          step.turn().clear(KeyRange.all().gte(Buffer.buffer("z")));
          return shop.toCents(step);
        }),
        right("rewrites", cents, (step, shop) -> shop.toCents(step).map(also(done -> {
          if (!done) { // only several steps make these writes, which change nothing
            shop.drafts.put("9", 7L);
            shop.drafts.delete("absent");
          }
        }))),
        right("each-row", with(PLAIN, ":events", "" + 2 * ROWS), (step, shop) -> step.forEachRow(shop.orders,
            (id, euros) -> step.turn().startTask(id, TASK, null).send(step.turn().partition(), Payload.of(id)))),
        right("random", cents, (step, shop) -> step.forEachRow(shop.orders, (id, euros) -> {
          shop.orders.put(id, 100 * euros);
          step.setValue(RANDOM, Codec.of(Long.class), shop.toss());
        })),
        right("expiries", with(with(PLAIN, rows("drafts", n -> 100 * n + "~")), ":drafts/9", "700"), (step, shop) ->
            step.forEachRow(shop.orders, (id, euros) -> shop.drafts.put(id, euros, FeedWrites.LONG_LIFE))
                .compose(first -> step.forEachRow(shop.drafts, (id, euros) -> shop.drafts.put(id, 100 * euros)))),
        right("too-large", cents, (step, shop) -> shop.toCents(step).map(also(done -> IntStream
            .range(0, rowsOf(step) > 2 ? 1_025 : 0).forEach(task -> step.turn().startTask("" + task, TASK, null))))),
        right("too-slow", cents, (step, shop) -> shop.toCents(step)
            .compose(done -> rowsOf(step) > 2 ? Future.future(never -> { }) : Future.succeededFuture(done))),
        right("call", with(PLAIN, ":total", "" + ROWS), (step, shop) ->
            step.forEachRow(shop.orders, (id, euros) -> shop.total.update(was -> was + 1))
                .compose(done -> !done ? Future.succeededFuture(false) : step.turn().otherPartition(LOG)
                    .put(Codec.string().encode("" + shop.total.get()), Codec.string().encode("")).map(true))),
        right("own-steps", with(cents, ":total", "2"), (step, shop) -> shop.toCents(step)
            .map(done -> done && shop.total.update(was -> was + 1) == 2)),
        new Recipe("typed", TYPED, with(rows("prices", n -> "{\"priceCents\":" + n + "}"),
            ":price", "{\"priceCents\":9}", ":notes", "8", ":tags/1", "1", ":tagsById/1", "1"), null,
            (step, shop) -> shop.convert(step, "")));
  }

  /** Returns the migrations that fail in steps of few rows. Those of plain state fail at their first step. */
  static List<Recipe> wrong() {
    return List.of(
        wrong("adds", ":total", (step, shop) -> shop.summing(step).map(also(done -> shop.total.update(n -> n + 1)))),
        wrong("sums", ":total", (step, shop) -> shop.summing(step).map(also(done -> {
          shop.drafts.put("" + shop.toss(), 0L); // a random key hides no fault
          shop.total.set(shop.sum);
        }))),
        wrong("sums-raw", "the key %01", (step, shop) -> shop.summing(step)
            .map(also(done -> step.turn().put(Buffer.buffer(new byte[] {1}), Buffer.buffer("" + shop.sum))))),
        wrong("deletes-at-first", ":drafts/9", (step, shop) ->
            shop.summing(step).map(also(done -> shop.drafts.delete(done ? "absent" : "9")))),
        wrong("clears", ":drafts/", (step, shop) -> {
          shop.drafts.clear();
          return step.forEachRow(shop.orders, shop.drafts::put);
        }),
        wrong("numbers", ":drafts/", (step, shop) ->
            step.forEachRow(shop.orders, (id, euros) -> shop.drafts.put("n" + shop.passed++, euros))),
        wrong("remembers", "a later step would fail", (step, shop) ->
            step.takeValue("rate", Long.class, rate -> shop.sum = rate)
                .compose(taken -> step.forEachRow(shop.orders, (id, euros) -> shop.orders.put(id, euros / shop.sum)))),
        wrong("sends", "the messages to", (step, shop) ->
            shop.summing(step).map(also(done -> step.turn().send(LOG, Payload.of("" + shop.sum))))),
        wrong("sends-at-random", "the number of messages", (step, shop) ->
            shop.summing(step).map(also(done -> step.turn().send(LOG, Payload.of("" + shop.toss()))))),
        wrong("sets", "the timer", (step, shop) -> shop.summing(step)
            .map(also(done -> step.turn().setTimer("sum", Duration.ZERO, Payload.of("" + shop.sum))))),
        wrong("clears-at-first", "what is cleared", (step, shop) -> shop.summing(step).map(also(done -> {
          if (!done) {
            shop.tagged.clear();
          }
        }))),
        wrong("deletes-ahead", "ahead of a forEachRow", (step, shop) -> step.forEachRow(shop.orders, (id, euros) -> {
          shop.orders.delete("" + ROWS);
          shop.total.update(was -> was + euros);
        })),
        wrong("puts-ahead", "ahead of a forEachRow", (step, shop) -> // steps of its own cannot be compared with one
            shop.summing(step).map(also(done -> shop.orders.put("8", 0L))).map(false)),
        wrong("clears-ahead", "clears from", (step, shop) ->
            step.forEachRow(shop.orders, shop.drafts::put).map(also(done -> shop.orders.clear()))),
        wrong("side-by-side", "ahead of a forEachRow", (step, shop) -> Future.all(shop.summing(step),
            step.forEachRow(shop.drafts, shop.orders::put)).map(walks -> !walks.list().contains(false))),
        wrong("throws", "by zero", (step, shop) -> shop.summing(step).map(done -> 1 / (shop.passed / 9) > 0)),
        wrong("stands-still", "changed nothing", (step, shop) -> Future.succeededFuture(false)),
        wrong("hangs", "within its time", (step, shop) -> Future.future(never -> { })),
        wrong("ends-early", "before it had converted", (step, shop) -> shop.summing(step).map(true)),
        new Recipe("misreads", TYPED, null, "misread", (step, shop) ->
            step.takeValue("price", Price.class, shop.price::set)),
        new Recipe("miscopies", TYPED, null, "misread", (step, shop) ->
            step.takeValue("price", Price.class, old -> shop.prices.put("9", old, FeedWrites.LONG_LIFE))),
        omits("price", "the value price"), omits("note", "the value note"), omits("tags", "the table tags"),
        omits("3", "the table prices"));
  }

  /** Returns a function that runs some code, and passes a walk's result on. What the code throws fails the step. */
  static Function<Boolean, Boolean> also(Consumer<Boolean> code) {
    return done -> {
      code.accept(done);
      return done;
    };
  }

  private static int rowsOf(Migration step) {
    return ((StepRows) ((ReadableData) step.turn()).origin()).mostRows();
  }

  private static Recipe right(String name, Map<String, String> outcome, Code code) {
    return new Recipe(name, PLAIN, outcome, null, code);
  }

  private static Recipe wrong(String name, String refusal, Code code) {
    return new Recipe(name, PLAIN, null, refusal, code);
  }

  private static Recipe omits(String part, String refusal) {
    return new Recipe("omits-" + part, TYPED, null, refusal, (step, shop) -> shop.convert(step, part));
  }

  private static Map<String, String> rows(String table, LongFunction<String> value) {
    Map<String, String> state = new TreeMap<>();
    LongStream.rangeClosed(1, ROWS).forEach(id -> state.put(":" + table + "/" + id, value.apply(id)));
    return state;
  }

  private static Map<String, String> with(Map<String, String> state, Map<String, String> changes) {
    Map<String, String> changed = new TreeMap<>(state);
    changed.putAll(changes);
    return changed;
  }

  /** Returns a state with further keys and values in turn. A null removes its key. */
  private static Map<String, String> with(Map<String, String> state, String... changes) {
    Map<String, String> changed = new TreeMap<>(state);
    for (int at = 0; at < changes.length; at += 2) {
      String value = changes[at + 1];
      changed.compute(changes[at], (key, former) -> value);
    }
    return changed;
  }
}
