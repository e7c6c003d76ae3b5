package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.Turn;
import io.borough.Value;
import io.borough.codec.Codec;
import io.borough.impl.recording.DescribedCall;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Planted mistakes, and honest code that looks like them. */
@NodeTest
@BoroughTest(strict = true, lenient = "shop/lenient*", callSeconds = 60)
class StrictModeTest {
  private static final AtomicLong OUTSIDE = new AtomicLong();
  private static final AtomicLong COMMITS = new AtomicLong();
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);

  private final Borough borough;
  private final BoroughCluster cluster;

  public interface Shop {
    Future<Long> ticketFromOutside();

    Future<Void> storeTicketFromOutside();

    Future<Long> callWithoutId();

    Future<Long> callWithId();

    Future<Void> visit(String name);

    Future<Long> sell();

    Future<Void> countTwice(boolean atomically);

    @Shared
    Future<Integer> visitors();

    @Shared
    Future<Void> look();

    @Shared
    Future<Long> sold();
  }

  static final class ShopActor extends ServiceActor implements Shop {
    private static final Buffer SOLD = Buffer.buffer("sold");

    private final Value<Long> ticket = declareValue("ticket", Long.class, 0L);
    private final Table<String, Long> counts = declareTable("counts", String.class, Long.class);
    private final AtomicLong commits;
    private final List<String> visitors = new ArrayList<>(); // not stored
    private final Map<String, Integer> looks = new HashMap<>(); // changed by a read
    private long sold; // stored, and loaded by activate
    private transient Long cached;

    ShopActor(AtomicLong commits) {
      this.commits = commits;
    }

    @Override
    public Future<Void> activate(ReadTurn state) {
      return state.get(SOLD).onSuccess(stored -> sold = stored == null ? 0 : stored.getLong(0)).mapEmpty();
    }

    @Override
    public Future<Long> ticketFromOutside() {
      return Future.succeededFuture(OUTSIDE.incrementAndGet());
    }

    @Override
    public Future<Void> storeTicketFromOutside() {
      ticket.set(OUTSIDE.incrementAndGet());
      return Future.succeededFuture();
    }

    @Override
    public Future<Long> callWithoutId() {
      return turn().service(Counter.class, "counter/without-id", PATIENT).add(1);
    }

    @Override
    public Future<Long> callWithId() {
      return turn().service(Counter.class, "counter/with-id", new RequestOptions(PATIENT).setRequestId(turn().id()))
          .add(1);
    }

    @Override
    public Future<Void> visit(String name) {
      visitors.add(name);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> countTwice(boolean atomically) {
      counts.get("other").onSuccess(absent -> counts.put("other", 0L)); // the order of two keys is no finding
      ticket.set(1L);
      for (int i = 0; i < 2; i++) {
        if (atomically) {
          counts.update("tea", count -> count == null ? 1 : count + 1);
        } else {
          counts.get("tea").onSuccess(count -> counts.put("tea", count == null ? 1 : count + 1));
        }
      }
      return Future.succeededFuture();
    }

    @Override
    public Future<Long> sell() {
      cached = null;
      turn().put(SOLD, Buffer.buffer().appendLong(++sold)).onCommit(revision -> commits.incrementAndGet());
      return Future.succeededFuture(sold);
    }

    @Override
    public Future<Integer> visitors() {
      return Future.succeededFuture(visitors.size());
    }

    @Override
    public Future<Void> look() {
      looks.merge("window", 1, Integer::sum);
      return Future.succeededFuture();
    }

    @Override
    public Future<Long> sold() {
      cached = cached == null ? sold : cached;
      return Future.succeededFuture(cached);
    }
  }

  StrictModeTest(Borough borough, BoroughCluster cluster) {
    this.borough = borough;
    this.cluster = cluster;
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return Future.all(Counter.deploy(node),
        node.deployService("shop/*", Shop.class, () -> new ShopActor(COMMITS), new DeploymentOptions()));
  }

  private Shop shop(String name) {
    return borough.service(Shop.class, "shop/" + name, PATIENT);
  }

  private void assertFound(String... parts) {
    assertThat(cluster.takeFindings()).singleElement().asString().contains(parts);
  }

  @Test
  void aCounterOutsideIsFoundInAReplyAndInAWrite() {
    shop("reply").ticketFromOutside().await();
    assertFound("The turn ticketFromOutside of shop/reply has a side effect", "the reply ", "onCommit");

    shop("write").storeTicketFromOutside().await();
    assertFound("has a side effect", "the write :ticket = ");
  }

  @Test
  void aDoubtfulRecordedCallIsFoundInAnActorAndInTheTest() {
    Runnable doubt = () -> DescribedCall.of(Shop.class, Shop::ticketFromOutside).warn("it is doubtful");
    borough.turns("doubts", turn -> Future.<Payload>succeededFuture().onSuccess(_ -> doubt.run()));
    borough.request("doubts", Payload.of("x")).await();
    assertFound("Shop.ticketFromOutside", "it is doubtful");

    doubt.run();
    assertFound("it is doubtful");
  }

  @Test
  void aCallIsFoundUnlessItHasAnId() {
    shop("calls").callWithoutId().await();
    assertFound("has a side effect", "the reply [1], against the reply [2]", "give calls an id");

    assertThat(shop("calls").callWithId().await()).isEqualTo(1);
  }

  @Test
  void aWriteThatDependsOnWhenAReadCompletesIsFound() {
    shop("atomic").countTwice(true).await();
    shop("racing").countTwice(false).await();
    assertFound("shop/racing depends on when its reads complete", ":counts/tea = 1", ":counts/tea = 2");
  }

  @Test
  void anUnstoredFieldIsNamed() {
    shop("field").visit("ada").await();
    shop("field").visitors().await();

    assertFound("depends on the field visitors of " + ShopActor.class.getName(), "the reply [0], against the reply [1]",
        "declareValue");
  }

  @Test
  void aFieldThatAReadChangesIsNamed() {
    shop("read").look().await();

    assertFound("The read look of shop/read changes the field looks of", "make the method a turn");
  }

  @Test
  void anActorThatCannotBeRebuiltIsFound() {
    borough.deployActor("brittle", () -> new PartitionActor() {
      @Override
      public Future<Void> activate(ReadTurn state) {
        return state.get(ShopActor.SOLD).map(stored -> stored == null ? 0 : stored.getLong(0)).mapEmpty();
      }

      @Override
      public Future<Payload> turn(Turn turn) {
        return Future.succeededFuture(turn.put(ShopActor.SOLD, Buffer.buffer().appendInt(1))).mapEmpty();
      }
    }, new ActorOptions()).await();

    borough.request("brittle", Payload.of(null), PATIENT).await();
    borough.request("brittle", Payload.of(null), PATIENT).await();

    assertFound("The turn of brittle would fail after a fail-over", "IndexOutOfBoundsException");
  }

  @Test
  void valuesThatTogetherExceedOneReadAreLoaded() {
    borough.deployActor("shelves", () -> new PartitionActor() {
      private final List<Value<Buffer>> shelves =
          Stream.of("a", "b", "c", "d", "e").map(name -> declareValue(name, Codec.buffer(), null)).toList();

      @Override
      public Future<Payload> turn(Turn turn) {
        return Future.succeededFuture(Payload.of("" + shelves.stream().mapToInt(each -> each.get().length()).sum()));
      }
    }, new ActorOptions()).await();
    Stream.of(":a", ":b", ":c", ":d", ":e").forEach(key ->
        borough.partition("shelves").put(Buffer.buffer(key), Buffer.buffer(new byte[1_000_000])).await());

    assertThat(borough.request("shelves", Payload.of(null), PATIENT).await().<String>body()).isEqualTo("5000000");
  }

  @Test
  void aLenientPartitionRunsOnce() {
    long before = OUTSIDE.get();

    assertThat(shop("lenient").ticketFromOutside().await()).isEqualTo(before + 1);
  }

  /** The rebuilt actor must see the writes of the pipelined turns before it, which are not in the store yet. */
  @Test
  void pipelinedTurnsWithStoredFieldsAndACachePass() {
    Shop shop = shop("honest");
    long before = COMMITS.get();

    Future.all(Stream.generate(() -> Future.all(shop.sell(), shop.sold())).limit(30).toList()).await();

    assertThat(shop.sold().await()).isEqualTo(30);
    assertThat(COMMITS.get() - before).isEqualTo(30);
  }

  /** The kept actor's field is outdated then, which is no mistake of the actor's. */
  @Test
  void aWriteFromOutsidePasses() {
    shop("direct").sell().await();
    borough.partition("shop/direct").put(ShopActor.SOLD, Buffer.buffer().appendLong(7)).await();

    assertThat(shop("direct").sold().await()).isEqualTo(7);
  }

  @Test
  void aTaskPassesAndRunsOnce() {
    AtomicLong calls = new AtomicLong();
    borough.task("count", new TaskOptions(), task -> Future.succeededFuture(Payload.of("" + calls.incrementAndGet())));
    borough.turns("worker", turn -> Future.succeededFuture(turn.taskResult() == null
        ? turn.startTask("one", "count", null) : turn.put(ShopActor.SOLD, Buffer.buffer(turn.payload().<String>body())))
        .mapEmpty());

    borough.request("worker", Payload.of(null), PATIENT).await();
    cluster.awaitDrained();

    assertThat(borough.partition("worker").get(ShopActor.SOLD).await()).hasToString("1");
    assertThat(calls).hasValue(1);
  }

  @Test
  void messagesRefusalsAndTimersPassAndTakeEffectOnce(TestClock clock) {
    Counter counter = Counter.of(borough, "sender");
    counter.addAfter(Duration.ofHours(1), 1).await();
    counter.sendAfter(Duration.ZERO, "counter/receiver", 5).await();
    counter.sendAfter(Duration.ofHours(1), "counter/receiver", -1).await();

    clock.advance(Duration.ofHours(1));

    assertThat(counter.count().await()).isEqualTo(1_001);
    assertThat(Counter.of(borough, "receiver").count().await()).isEqualTo(5);
  }

  /** The header is a part of the stored message, which both runs must write alike. */
  @Test
  void aHeaderThatInterceptorsPassOnPasses() {
    List<String> users = new CopyOnWriteArrayList<>();
    borough.interceptOutgoing((call, next) -> {
      if (call.partition().equals("counter/ada")) {
        call.headers().set("user", "ada");
      }
      return next.proceed();
    }).interceptIncoming((call, next) -> {
      if (call.passOn("user").partition().equals("counter/of-ada")) {
        users.add(call.headers().get("user"));
      }
      return next.proceed();
    });
    Counter.of(borough, "ada").sendAfter(Duration.ZERO, "counter/of-ada", 5).await();
    cluster.awaitDrained();

    assertThat(users).containsOnly("ada");
    assertThat(cluster.takeFindings()).isEmpty();
  }
}
