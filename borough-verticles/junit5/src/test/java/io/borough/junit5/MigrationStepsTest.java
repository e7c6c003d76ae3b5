package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.borough.Borough;
import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Migration;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Table;
import io.borough.TaskResult;
import io.borough.Turn;
import io.borough.Value;
import io.borough.WriteBatch;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.actor.data.ReadableData;
import io.borough.verticles.actor.version.StepRows;
import io.vertx.core.CompositeFuture;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Migrations of more rows than one step has. Each order is 1 before its migration. */
@NodeTest
@BoroughTest(callSeconds = 60)
class MigrationStepsTest {
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final Map<String, Code> MIGRATIONS = new ConcurrentHashMap<>();
  private static final Queue<String> RECEIVED = new ConcurrentLinkedQueue<>();
  private static final Queue<String> ARCHIVED = new ConcurrentLinkedQueue<>();
  private static final Promise<Payload> NEVER = Promise.promise();

  private final BoroughCluster cluster;
  private final Borough borough;
  private String name;

  private interface Code extends BiFunction<Migration, Shop, Future<Boolean>> {}

  private static final class Shop extends PartitionActor {
    final Table<String, Long> orders = declareTable("orders", Codec.string(), Codec.int64());
    final Table<String, Long> drafts = declareTable("drafts", Codec.string(), Codec.int64());
    final Value<Long> total = declareValue("total", Codec.int64(), 0L);
    long sum;

    @Override
    protected Future<Boolean> migrateState(Migration step) {
      return MIGRATIONS.get(step.turn().partition()).apply(step, this);
    }

    Future<Boolean> toCents(Migration step) {
      return step.forEachRow(orders, (id, euros) -> orders.put(id, 100 * euros));
    }

    Future<Boolean> sumUp(Migration step) {
      return step.forEachRow(orders, (id, euros) -> sum += euros);
    }

    Future<Boolean> acceptDrafts(Migration step) {
      return step.forEachRow(drafts, (id, euros) -> orders.put("draft " + id, 100 * euros));
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return Future.succeededFuture(Payload.of(total.get().toString()));
    }

    @Override
    public Future<Void> taskEnded(Turn turn, TaskResult result) {
      total.update(was -> was + 1);
      turn.startTask(result.key(), "endless", null);
      return Future.succeededFuture();
    }
  }

  /** Declares no state. */
  private static final class Stall extends PartitionActor {
    @Override
    protected Future<Boolean> migrateState(Migration step) {
      return MIGRATIONS.get(step.turn().partition()).apply(step, null);
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return Future.succeededFuture(Payload.of(""));
    }
  }

  MigrationStepsTest(BoroughCluster cluster, Borough borough) {
    this.cluster = cluster;
    this.borough = borough;
  }

  @Configure
  static void configure(BoroughOptions options) {
    options.setHttpPort(0);
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    node.task("quick", new TaskOptions(), task -> Future.succeededFuture());
    node.task("endless", new TaskOptions(), task -> NEVER.future());
    node.turns("office", turn -> {
      turn.onCommit(revision -> RECEIVED.add(turn.sender()));
      return Future.succeededFuture();
    });
    node.turns("archive", turn -> {
      String total = turn.payload().body();
      turn.onCommit(revision -> ARCHIVED.add(total));
      return Future.succeededFuture();
    });
    return Future.all(
        node.deployActor("shop/*", Shop::new, new ActorOptions().setVersion(1).setMaxTasks(1_500).setMaxOutbox(1_500)),
        node.deployActor("stall/*", Stall::new, new ActorOptions().setVersion(1)),
        node.deployActor("small/*", Shop::new, new ActorOptions().setVersion(1).setMaxTasks(2)),
        node.deployActor("hasty/*", Shop::new, new ActorOptions().setVersion(1).setTurnTimeoutMs(1_000)));
  }

  @BeforeEach
  void choosePartition(TestInfo test) {
    name = "shop/" + test.getTestMethod().orElseThrow().getName();
  }

  /** Takes the partition out of the status, which names one of each kind. */
  @AfterEach
  void empty() {
    borough.partition(name).drop().await();
    call();
  }

  @Test
  void aRowThatALaterWalkPutsIsNotConvertedAgain() {
    for (int orders : new int[] {999, 1_001}) {
      fill(orders, (step, shop) -> shop.toCents(step)
          .compose(first -> shop.acceptDrafts(step).map(second -> first && second)));
      call();

      assertThat(rows("orders")).hasSize(orders + 1).containsOnly(100L, 700L);
    }
  }

  @Test
  void aRowThatAnEarlierWalkPutsIsConverted() {
    fill(1_001, (step, shop) -> step.forEachRow(shop.orders, (id, euros) -> shop.drafts.put("last", euros))
        .compose(first -> step.forEachRow(shop.drafts, (id, euros) -> shop.drafts.put(id, 100 * euros))
            .map(second -> first && second)));
    call();
    assertThat(rows("drafts")).containsExactly(700L, 100L);
  }

  @Test
  void aValueIsTakenWhenTheWalkBeforeItHasEnded() {
    fill(1_001, (step, shop) -> step.forEachRow(shop.orders, (id, euros) -> shop.total.update(was -> was + euros))
        .compose(done -> step.takeValue("rate", Codec.int64(), rate -> shop.total.update(was -> was * rate))
            .map(done)));

    assertThat(call()).isEqualTo("3003");
  }

  @Test
  void walksSideBySideMustNotWriteAheadOfEachOther() {
    for (int orders : new int[] {1_001, 3_001}) {
      assertFails(orders, ":orders/draft a",
          (step, shop) -> Future.all(shop.toCents(step), shop.acceptDrafts(step)).map(MigrationStepsTest::allEnded));
    }
  }

  @Test
  void anActionMustNotWriteAheadOfItsWalk() {
    assertFails(3_001, ":orders/", (step, shop) -> step.forEachRow(shop.orders, (id, euros) -> {
      shop.orders.delete("03000");
      shop.total.update(was -> was + euros);
    }));
    assertFails(1_001, ":orders/", (step, shop) -> step.forEachRow(shop.orders,
        (id, euros) -> step.turn().put(Buffer.buffer(":orders/new " + id), Codec.int64().encode(100 * euros))
            .delete(Buffer.buffer(":orders/" + id))));
  }

  @Test
  void codeThatEveryStepRepeatsMustNotChangeTheResult() {
    assertFails(1_001, ":total", (step, shop) -> {
      shop.total.update(was -> was + 1);
      return shop.toCents(step);
    });
    assertFails(1_001, ":drafts/", (step, shop) -> {
      shop.drafts.clear();
      return step.forEachRow(shop.orders, shop.drafts::put);
    });
    assertFails(3_001, ":orders/",
        (step, shop) -> step.forEachRow(shop.orders, shop.drafts::put).onSuccess(done -> shop.orders.clear()));
  }

  @Test
  void whatAStepKeepsInMemoryMustNotChangeTheResult() {
    assertFails(1_001, ":total", (step, shop) -> shop.sumUp(step).onSuccess(done -> shop.total.set(shop.sum)));
    assertFails(1_001, ":drafts/", (step, shop) ->
        step.forEachRow(shop.orders, (id, euros) -> shop.drafts.put("number " + shop.sum++, euros)));
    assertFails(1_001, ":orders/01000", (step, shop) -> step.takeValue("rate", Codec.int64(), rate -> shop.sum = rate)
        .compose(taken -> step.forEachRow(shop.orders, (id, euros) -> shop.orders.put(id, euros * shop.sum))));
    assertFails(1_001, "a later step would fail", (step, shop) -> {
      List<Long> rates = new ArrayList<>();
      return step.takeValue("rate", Codec.int64(), rates::add)
          .compose(taken -> step.forEachRow(shop.orders, (id, euros) -> shop.orders.put(id, euros * rates.get(0))));
    });
    assertFails(1_001, "the messages to office", (step, shop) ->
        shop.sumUp(step).onSuccess(done -> step.turn().send("office", Payload.of("sum " + shop.sum))));
    assertFails(1_001, "the timer sum", (step, shop) -> shop.sumUp(step)
        .onSuccess(done -> step.turn().setTimer("sum", Duration.ofDays(1), Payload.of("sum " + shop.sum))));
  }

  @ParameterizedTest
  @ValueSource(ints = {999, 1_000, 1_001, 1_500, 2_000, 2_001})
  void aSumInALocalVariableIsRightOrChangesNothing(int orders) {
    Code summing = (step, shop) -> {
      long[] sum = {0};
      return step.forEachRow(shop.orders, (id, euros) -> sum[0] += euros)
          .onSuccess(done -> shop.total.set(done ? sum[0] : 0));
    };
    if (orders > 1_000) {
      assertFails(orders, ":total", summing);
    } else {
      fill(orders, summing);
      assertThat(call()).isEqualTo("" + orders);
    }
  }

  @Test
  void aSumThatACallCarriesAwayIsRefused() {
    String log = "log of " + name;
    assertFails(1_500, "in a field or a local variable", (step, shop) -> shop.sumUp(step).compose(done ->
        !done ? Future.succeededFuture(false)
            : step.turn().otherPartition(log).put(Buffer.buffer("" + shop.sum), Buffer.buffer()).map(true)));

    assertThat(borough.partition(log).list(new ScanOptions()).await()).isEmpty();
  }

  @Test
  void aSumBesideSomethingRandomIsRefused() {
    assertFails(1_500, "in a field or a local variable", (step, shop) -> {
      List<Long> seen = new ArrayList<>();
      return step.forEachRow(shop.orders, (id, euros) -> seen.add(euros))
          .onSuccess(done -> step.setValue("report", Codec.string(), seen.size() + " as of " + System.nanoTime()));
    });
  }

  @Test
  void aSumThatOutlastsItsStepInMemoryIsRefused() {
    AtomicLong sum = new AtomicLong(); // which another leader would lack
    assertFails(1_500, "in a field or a local variable", (step, shop) ->
        step.forEachRow(shop.orders, (id, euros) -> sum.addAndGet(euros)).onSuccess(done -> shop.total.set(sum.get())));
  }

  @Test
  void aSumBeforeStepsOfTheMigrationsOwnIsRefused() {
    assertFails(1_500, "in a field or a local variable", (step, shop) -> shop.sumUp(step).map(done -> {
      boolean summed = shop.total.get() > 0;
      shop.total.set(done && !summed ? shop.sum : shop.total.get());
      return summed;
    }));
  }

  @Test
  void aMessageOfEveryStepBesideACallIsRefused() {
    assertFails(1_500, "each step would repeat the messages to", (step, shop) ->
        step.forEachRow(shop.orders, (id, euros) -> { }).compose(done -> {
          tell(step, "migrated");
          return step.turn().otherPartition("log of " + name).put(Buffer.buffer("busy"), Buffer.buffer()).map(done);
        }));
  }

  @Test
  void aRequestOfTheNodeAtTheEndLeavesOnlyAtTheEnd() {
    fill(2_001, (step, shop) -> step.forEachRow(shop.orders, (id, euros) -> shop.total.update(was -> was + 1))
        .compose(done -> !done ? Future.succeededFuture(false)
            : borough.request("archive", Payload.of("" + shop.total.get())).map(true)));
    call();

    assertThat(ARCHIVED).containsExactly("2001");
  }

  @ParameterizedTest
  @ValueSource(strings = {"shop/direct", "stall/direct"})
  void aWriteThroughAPartitionAtTheEndLeavesOnlyAtTheEnd(String partition) {
    name = partition;
    Partition stats = borough.partition("stats of " + name);
    Buffer count = Buffer.buffer("count");
    fill(1_500, (step, shop) -> step.forEachRow(step.table("orders", Codec.string(), Codec.int64()), (id, euros) -> { })
        .compose(done -> !done ? Future.succeededFuture(false) : Future.join(
            stats.transact(work -> work.get(count).onSuccess(was ->
                work.put(count, Buffer.buffer(was == null ? "I" : was + "I")))),
            borough.partition(stats.name()).put(Buffer.buffer("end " + UUID.randomUUID()), Buffer.buffer()))
            .map(true)));
    call();

    assertThat(stats.list(new ScanOptions()).await()).map(entry -> entry.value().toString()).containsExactly("I", "");
  }

  @Test
  void aRepeatedWriteWithSomethingRandomIsRefused() {
    Code credit = (step, shop) -> {
      shop.total.update(was -> (was / 1_000_000 + 500) * 1_000_000 + System.nanoTime() / 1_000 % 1_000_000);
      return Future.succeededFuture(true);
    };
    assertFails(2_500, "each step would repeat writes",
        (step, shop) -> credit.apply(step, shop).compose(credited -> shop.toCents(step)));
    assertFails(2_500, "each step would repeat writes", (step, shop) -> {
      Future<Boolean> walk = shop.toCents(step);
      return credit.apply(step, shop).compose(credited -> walk);
    });
  }

  @Test
  void aSumThatACommitHandlerCarriesAwayIsRefused() {
    AtomicLong reported = new AtomicLong();
    assertFails(1_500, "in a field or a local variable", (step, shop) ->
        shop.sumUp(step).onSuccess(done -> step.turn().onCommit(revision -> reported.set(shop.sum))));
  }

  @Test
  void memoryThatOnlyAThirdStepWouldMissIsRefused() {
    assertFails(2_500, "in a field or a local variable", (step, shop) -> {
      Set<Integer> seen = new HashSet<>();
      return step.forEachRow(shop.orders, (id, euros) -> {
        if (seen.add(Integer.parseInt(id) % 2_000)) {
          shop.total.update(was -> was + 1);
        }
      });
    });
    assertFails(3_000, "in a field or a local variable",
        (step, shop) -> shop.sumUp(step).onSuccess(done -> shop.total.set(done && shop.sum > 2_000 ? 1L : 0L)));
  }

  /** Converts the orders, and sums those from an id on in a field. */
  private static Code summingFrom(String first) {
    return (step, shop) -> step.forEachRow(shop.orders, (id, euros) -> {
      shop.orders.put(id, 100 * euros);
      shop.sum += id.compareTo(first) >= 0 ? euros : 0;
    }).onSuccess(done -> {
      if (done) {
        shop.total.set(shop.sum);
      }
    });
  }

  @Test
  void aSumThatBeginsInTheSecondStepChangesNothingUnlessThatStepIsTheLast() {
    assertFails(2_500, "in a field or a local variable", summingFrom("01000"));

    fill(2_000, summingFrom("01000"));
    assertThat(call()).isEqualTo("1000");
  }

  @Test
  void correctedCodeFinishesAMigrationThatHasFailedInALaterStep() {
    fill(3_500, summingFrom("02000"));
    assertThatThrownBy(this::call).hasMessageContaining("Its earlier steps are written");

    MIGRATIONS.put(name, (step, shop) -> step.forEachRow(shop.orders, (id, euros) -> {
      shop.orders.put(id, 100 * euros);
      shop.total.update(was -> was + (id.compareTo("02000") >= 0 ? euros : 0));
    }));
    put(":rate", 4); // a write ends the pause after a failure

    assertThat(call()).isEqualTo("1500");
    assertThat(rows("orders")).hasSize(3_500).containsOnly(100L);
  }

  @Test
  void aSharedCounterAndAMapperOfTheStepAreAccepted() {
    AtomicLong metric = new AtomicLong();
    fill(2_001, (step, shop) -> {
      ObjectMapper mapper = new ObjectMapper();
      return step.forEachRow(shop.orders, (id, euros) -> {
        shop.orders.put(id, mapper.convertValue(euros + "00", Long.class));
        metric.incrementAndGet();
      });
    });
    call();

    assertThat(rows("orders")).hasSize(2_001).containsOnly(100L);
  }

  @Test
  void aValueMayBeTakenBeforeACallAndAWalk() {
    fill(1_001, (step, shop) -> step.takeValue("rate", Codec.int64(), rate -> {
      shop.total.set(rate);
      tell(step, "taken");
    }).compose(taken -> step.turn().otherPartition("log of " + name).put(Buffer.buffer("busy"), Buffer.buffer()))
        .compose(noted -> shop.toCents(step)));

    assertThat(call()).isEqualTo("3");
    assertThat(rows("orders")).hasSize(1_001).containsOnly(100L);
    assertSends(1);
  }

  @Test
  void aWriteOfEveryStepBeforeACallAndAWalkIsRefused() {
    assertFails(1_001, "each step would repeat writes", (step, shop) -> step.takeValue("rate", Codec.int64(), _ -> { })
        .onSuccess(taken -> shop.total.update(was -> was + 1))
        .compose(taken -> step.turn().otherPartition("log of " + name).put(Buffer.buffer("busy"), Buffer.buffer()))
        .compose(noted -> shop.toCents(step)));
  }

  @Test
  void codeThatIsRightInStepsIsAccepted() {
    fill(2_001, (step, shop) -> {
      step.setValue("currency", Codec.string(), "EUR");
      step.turn().setTimer("audit", Duration.ofDays(1), null);
      return step.forEachRow(shop.orders, (id, euros) -> {
        shop.orders.put(id, 100 * euros);
        shop.total.update(was -> was + euros);
      }).onSuccess(done -> {
        shop.orders.put("zero", 0L);
        if (done) {
          shop.drafts.clear();
        }
      });
    });

    assertThat(call()).isEqualTo("2001");
    assertThat(rows("orders")).hasSize(2_002).containsOnly(100L, 0L);
    assertThat(rows("drafts")).isEmpty();
  }

  @Test
  void aTableIsNotClearedBeforeItsWalkHasEnded() {
    assertFails(1_001, "clears from the key :orders/",
        (step, shop) -> step.forEachRow(shop.orders, shop.drafts::put).onSuccess(done -> shop.orders.clear()));

    assertThat(rows("orders")).hasSize(1_001);
  }

  @Test
  void aTableIsNotClearedWhileItsRowsWaitForAnotherWalk() {
    assertFails(1_001, "clears from the key :drafts/", (step, shop) ->
        shop.toCents(step).compose(first -> shop.acceptDrafts(step)).onSuccess(done -> shop.drafts.clear()));
    assertThat(rows("drafts")).containsExactly(7L);

    borough.partition(name).delete(Buffer.buffer(":drafts/a")).await();
    call();
    assertThat(rows("orders")).hasSize(1_001).containsOnly(100L);
  }

  @Test
  void aMigrationThatSendsFirstNeedNotExpectItsWalkToFail() {
    fill(1_001, (step, shop) -> {
      step.turn().sendAfter(Duration.ofDays(1), name, Payload.of("migrated"));
      return Future.future(ended -> shop.toCents(step).onSuccess(ended::complete));
    });

    // The deadline is shorter than the time of a turn, which a run that never ends would take.
    borough.request(name, Payload.of(""), new RequestOptions().setTimeoutMs(25_000)).await();

    assertThat(borough.admin().pending(name).await().rows()).map(row -> row.count()).containsExactly(1L);
  }

  @Test
  void aRehearsalLeavesAMessageBehindTheWalkToTheLastStep() {
    fill(2_001, (step, shop) -> shop.toCents(step)
        .onSuccess(done -> step.turn().sendAfter(Duration.ofDays(1), name, Payload.of("migrated"))));
    call();

    assertThat(borough.admin().pending(name).await().rows()).map(row -> row.count()).containsExactly(1L);
  }

  @Test
  void aMessageThatOnlyUnfinishedStepsRepeatIsRefused() {
    assertFails(2_001, "the messages to", (step, shop) -> shop.toCents(step).onSuccess(done -> {
      if (!done) {
        step.turn().sendAfter(Duration.ofDays(1), name, Payload.of("under way"));
      }
    }));
  }

  @Test
  void constantMessagesBeforeAndAfterAWalkReachOneReceiverOnce() {
    fill(2_001, (step, shop) -> {
      tell(step, "started");
      return shop.toCents(step).onSuccess(done -> tell(step, "migrated"));
    });

    assertSends(2);
  }

  @Test
  void aConstantMessageWhileAWalkReadsIsSentOnce() {
    fill(2_001, (step, shop) -> {
      Future<Boolean> walk = shop.toCents(step);
      tell(step, "migrated");
      return walk;
    });

    assertSends(1);
  }

  @Test
  void aMessageOfTheFirstStepIsNotLeftToAnEqualOneAtTheEnd() {
    fill(1_001, (step, shop) -> step.takeValue("rate", Codec.int64(), rate -> tell(step, "toggle"))
        .compose(taken -> shop.toCents(step)).onSuccess(done -> {
          if (done) {
            tell(step, "toggle");
          }
        }));

    assertSends(2);
  }

  @Test
  void randomKeysAreAcceptedAndHideNoFault() {
    Code copy = (step, shop) -> step.forEachRow(shop.orders, (id, euros) -> {
      shop.drafts.put(UUID.randomUUID().toString(), euros);
      shop.sum++;
    });
    assertFails(1_001, ":total", (step, shop) -> copy.apply(step, shop).onSuccess(done -> shop.total.set(shop.sum)));

    fill(1_001, (step, shop) ->
        step.forEachRow(shop.orders, (id, euros) -> shop.drafts.put(UUID.randomUUID().toString(), euros)));
    call();
    assertThat(rows("drafts")).hasSize(1_002);
  }

  @Test
  void eachRowStartsATaskWithARandomKey() {
    fill(1_001, (step, shop) -> step.forEachRow(shop.orders,
        (id, euros) -> step.turn().startTask(UUID.randomUUID().toString(), "endless", null)));
    call();

    assertThat(borough.admin().pending(name).await().rows()).map(row -> row.count()).containsExactly(1_001L);
  }

  /** As by chance, only the first run picks an order. */
  @Test
  void aMessageThatDependsOnChanceIsSentWithItsRow() {
    AtomicLong runs = new AtomicLong();
    fill(1_001, (step, shop) -> {
      boolean picks = runs.incrementAndGet() == 1;
      return step.forEachRow(shop.orders, (id, euros) -> {
        if (picks && id.equals("00007")) {
          step.turn().sendAfter(Duration.ofDays(1), name, Payload.of(id));
        }
      });
    });
    call();

    assertThat(borough.admin().pending(name).await().rows()).map(row -> row.count()).containsExactly(1L);
  }

  /** The coin shows 1 in one run alone, so a single repetition of the steps does not show that it is random. */
  @Test
  void aRandomValueThatRepeatsItselfIsAccepted() {
    AtomicLong tosses = new AtomicLong();
    fill(1_001, (step, shop) -> step.takeValue("rate", Codec.int64(),
        rate -> shop.total.set(tosses.incrementAndGet() == 2 ? 1L : 0L))
        .compose(taken -> step.forEachRow(shop.orders, (id, euros) -> shop.orders.put(id, 100 * euros))));

    assertThat(call()).isEqualTo("0");
  }

  @Test
  void aTimeACounterARowElsewhereAndACommitHandlerForEachRowAreAccepted() {
    AtomicLong committed = new AtomicLong();
    fill(2_001, (step, shop) -> step.forEachRow(shop.orders, (id, euros) -> {
      shop.orders.delete(id);
      shop.drafts.put(id, step.turn().now().toEpochMilli());
      shop.drafts.update("a", was -> was + 1);
      shop.total.update(was -> was + euros);
      step.turn().onCommit(revision -> committed.incrementAndGet());
    }));

    assertThat(call()).isEqualTo("2001");
    assertThat(rows("orders")).isEmpty();
    assertThat(rows("drafts")).hasSize(2_002).endsWith(2_008L);
    assertThat(committed).hasValue(2_001);
  }

  @Test
  void aMessageAndATaskOfEveryStepBeginOnce() {
    AtomicLong earlyTasks = new AtomicLong();
    fill(2_001, (step, shop) -> {
      step.turn().startTask("report", "endless", null).send("office", Payload.of("migrated"));
      return borough.partition(name).tasks(null, 1).compose(tasks -> {
        earlyTasks.addAndGet(tasks.size());
        return Future.<Void>succeededFuture();
      }).compose(seen -> step.forEachRow(step.table("orders", Codec.string(), Codec.int64()), (id, euros) -> { }));
    });
    call();

    await(() -> borough.partition(name).outbox(null, 1).await().isEmpty() && RECEIVED.contains(name));
    assertThat(RECEIVED).containsOnlyOnce(name);
    assertThat(earlyTasks).hasValue(0);
    assertThat(borough.partition(name).tasks(null, 9).await()).hasSize(1);
  }

  @Test
  void aCallAtTheEndLeavesOnlyAtTheEnd() {
    String log = "log of " + name;
    fill(2_001, (step, shop) -> step.forEachRow(shop.orders, (id, euros) -> shop.total.update(was -> was + 1))
        .compose(done -> !done ? Future.succeededFuture(false) : step.turn().otherPartition(log)
            .put(Buffer.buffer(shop.total.get().toString()), Buffer.buffer()).map(true)));
    call();

    assertThat(borough.partition(log).list(new ScanOptions()).await()).map(entry -> entry.key().toString())
        .containsExactly("2001");
  }

  @Test
  void aRowThatTheSameStepHasPutKeepsItsExpiry() {
    for (int orders : new int[] {1, 1_001}) {
      fill(orders, (step, shop) -> step
          .forEachRow(shop.orders, (id, euros) -> shop.drafts.put(id, euros, Duration.ofDays(1)))
          .compose(first -> step.forEachRow(shop.drafts, (id, euros) -> shop.drafts.put(id, 100 * euros))));
      call();

      assertThat(entries("drafts")).filteredOn(row -> row.expiresAt() != null).hasSize(orders);
    }
  }

  /** The walks of the release of level 11 went on side by side. */
  @Test
  void twoWalksThatAreHalfDoneGoOn() {
    fill(1_500, (step, shop) -> shop.toCents(step).compose(first ->
        step.forEachRow(shop.drafts, (id, euros) -> shop.drafts.put(id, 100 * euros)).map(second -> first && second)));
    put(":orders/00000", 100);
    put(":drafts/a", 700);
    put(":drafts/b", 7);
    borough.partition(name).put(Hall.VERSION, Buffer.buffer(
        "{\"boroughVersion\":0,\"migrating\":{\":drafts/\":\"OmRyYWZ0cy9h\",\":orders/\":\"Om9yZGVycy8wMDAwMA\"}}"))
        .await();
    call();

    assertThat(rows("orders")).hasSize(1_500).containsOnly(100L);
    assertThat(rows("drafts")).containsExactly(700L, 700L);
  }

  @Test
  void aMigrationEndsWithMoreTasksAndMessagesThanATurnMayLeave() {
    fill(2_500, (step, shop) -> step.forEachRow(shop.orders, (id, euros) -> step.turn().startTask(id, "endless", null)
        .sendAfter(Duration.ofDays(1), name, Payload.of(id))));

    call();

    assertThat(Hall.versionOf(borough, name)).isEqualTo("{\"boroughVersion\":1}");
    assertThat(borough.admin().pending(name).await().rows()).map(row -> row.count()).containsOnly(2_500L);
  }

  @Test
  void aResultStartsTheNextTaskAlthoughAMigrationHasLeftTooMany() {
    name = "small/tasks";
    fill(5, (step, shop) -> step.forEachRow(shop.orders, (id, euros) -> step.turn().startTask(id, "quick", null)));

    await(() -> call().equals("5"));
  }

  @Test
  void aStepThatExceedsOneWriteTakesFewerRows() {
    Buffer large = Buffer.buffer("x".repeat(10_000));
    fill(600, (step, shop) -> step.forEachRow(shop.orders, (id, euros) -> {
      step.turn().put(Buffer.buffer("scan " + id), large);
      shop.total.update(was -> was + 1);
    }));

    assertThat(call()).isEqualTo("600");
  }

  @Test
  void aStepThatExceedsItsTimeTakesFewerRows() {
    name = "hasty/slow";
    fill(40, (step, shop) -> shop.toCents(step).compose(done ->
        ((StepRows) ((ReadableData) step.turn()).origin()).mostRows() > 30 ? NEVER.future().map(done)
            : Future.succeededFuture(done)));

    await(() -> borough.request(name, Payload.of("")).map(true).otherwise(false).await());

    assertThat(rows("orders")).hasSize(40).containsOnly(100L);
  }

  @Test
  void aRehearsalThatExceedsItsTimeIsNoEvidenceOfAWrongWrite() {
    name = "hasty/rehearsal";
    AtomicLong runs = new AtomicLong();
    fill(2, (step, shop) -> {
      ((StepRows) ((ReadableData) step.turn()).origin()).useFewRows(); // so the step cannot shrink
      return runs.incrementAndGet() == 2 ? NEVER.future().map(true)
          : shop.toCents(step).onSuccess(done -> shop.orders.put("zero", 0L));
    });

    await(() -> {
      String outcome = borough.request(name, Payload.of("")).map("done").otherwise(Throwable::getMessage).await();
      assertThat(outcome).doesNotContain("ahead of a forEachRow");
      return outcome.equals("done");
    });

    assertThat(rows("orders")).containsExactly(100L, 100L, 0L);
  }

  /** The second run is a trial of the next step, the third one of both, and the fourth a repetition of the first. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4})
  void aTrialThatExceedsItsTimeOnceDoublesNoMessage(int stalledRun) {
    name = "hasty/run-" + stalledRun;
    AtomicLong runs = new AtomicLong();
    fill(2, (step, shop) -> {
      ((StepRows) ((ReadableData) step.turn()).origin()).useFewRows(); // so the step cannot shrink
      step.turn().send("office", Payload.of("migrated"));
      return runs.incrementAndGet() == stalledRun ? NEVER.future().map(true) : shop.toCents(step);
    });
    call();

    await(() -> borough.partition(name).outbox(null, 1).await().isEmpty() && RECEIVED.contains(name));
    assertThat(RECEIVED).containsOnlyOnce(name);
    assertThat(rows("orders")).containsExactly(100L, 100L);
  }

  @Test
  void aMigrationEndsAlthoughItsRehearsalNeverFinishes() {
    name = "hasty/always";
    AtomicLong runs = new AtomicLong();
    fill(2, (step, shop) -> {
      ((StepRows) ((ReadableData) step.turn()).origin()).useFewRows();
      step.turn().send("office", Payload.of("migrated"));
      return runs.incrementAndGet() % 4 == 0 ? NEVER.future().map(true) : shop.toCents(step);
    });
    call();

    assertThat(rows("orders")).containsExactly(100L, 100L);
  }

  @Test
  void theStatusNamesAMigrationThatOutlastsItsCaller() {
    fill(1, (step, shop) -> {
      shop.total.update(was -> was + 1);
      return Future.succeededFuture(false);
    });

    await(() -> {
      borough.request(name, Payload.of(""), new RequestOptions().setTimeoutMs(300)).otherwiseEmpty().await();
      return isInStatus();
    });

    MIGRATIONS.put(name, (step, shop) -> Future.succeededFuture(true));
    call();
    await(() -> !isInStatus());
  }

  private static boolean allEnded(CompositeFuture walks) {
    return !walks.list().contains(false);
  }

  private void tell(Migration step, String text) {
    step.turn().sendAfter(Duration.ofDays(1), name, Payload.of(text));
  }

  /** Migrates, and counts the messages of {@link #tell}. */
  private void assertSends(long messages) {
    call();
    assertThat(borough.admin().pending(name).await().rows()).map(row -> row.count()).containsExactly(messages);
  }

  private void assertFails(int orders, String cause, Code migration) {
    fill(orders, migration);

    assertThatThrownBy(this::call).hasMessageContaining(cause).isInstanceOfSatisfying(BoroughException.class,
        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.ACTIVATION_FAILED));

    assertThat(Hall.versionOf(borough, name)).as("nothing is written").isEqualTo("null");
    await(this::isInStatus);
  }

  /** Writes a partition of version 0, with a draft of 7 and a rate of 3. */
  private void fill(int orders, Code migration) {
    MIGRATIONS.put(name, migration);
    WriteBatch batch = borough.partition(name).batch().clear(KeyRange.all());
    for (int i = 0; i < orders; i++) {
      batch.put(Buffer.buffer(":orders/%05d".formatted(i)), Codec.int64().encode(1L));
    }
    batch.put(Buffer.buffer(":drafts/a"), Codec.int64().encode(7L))
        .put(Buffer.buffer(":rate"), Codec.int64().encode(3L)).write().await();
  }

  private void put(String key, long value) {
    borough.partition(name).put(Buffer.buffer(key), Codec.int64().encode(value)).await();
  }

  /** Returns the total. */
  private String call() {
    return borough.request(name, Payload.of(""), new RequestOptions().setTimeoutMs(60_000)).await().body(String.class);
  }

  private List<Entry> entries(String table) {
    return borough.partition(name).list(new ScanOptions().setPrefix(Buffer.buffer(":" + table + "/"))).await();
  }

  private List<Long> rows(String table) {
    return entries(table).stream().map(row -> Codec.int64().decode(row.value())).toList();
  }

  private boolean isInStatus() {
    URI uri = URI.create("http://127.0.0.1:" + cluster.node(0).httpPort() + "/status");
    HttpRequest request = HttpRequest.newBuilder(uri).build();
    String body = HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join().body();
    return new JsonObject(body).getJsonArray("attention").stream().map(JsonObject.class::cast)
        .anyMatch(each -> each.getString("kind").equals("MIGRATION") && name.equals(each.getString("partition")));
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofSeconds(60)).until(condition);
  }
}
