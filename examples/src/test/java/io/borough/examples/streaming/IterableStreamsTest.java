package io.borough.examples.streaming;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Exchange;
import io.borough.ItemStream;
import io.borough.Page.Row;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.testing.NodeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.streams.ReadStream;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Blocking code writes an iterable in one call, and a method or a request has one as its stream. */
@NodeTest
@BoroughTest(nodes = 3, callSeconds = 60)
class IterableStreamsTest {
  /** More than an exchange takes of a loop that ignores its full queue. */
  private static final int MANY = 30_000;
  private static final Map<String, Promise<Void>> EVENTS = new ConcurrentHashMap<>();

  interface Numbers {
    /** Refuses a number that is not the next one. */
    void append(List<Integer> batch);

    int count();

    void store(int count);

    ItemStream<Integer> doubled();

    ReadStream<Integer> endless();

    ItemStream<Integer> gated();

    ItemStream<Integer> counts();

    ItemStream<Integer> countsOfTurn();

    int exchange();

    int copyFrom(String other);
  }

  static final class NumbersActor extends ServiceActor implements Numbers {
    private final Value<Integer> count = declareValue("count", Integer.class, 0);
    private final Table<Integer, Integer> rows = declareTable("rows", Integer.class, Integer.class);
    private final Borough node;

    NumbersActor(Borough node) {
      this.node = node;
    }

    @Override
    public void append(List<Integer> batch) {
      int next = count.get();
      for (int number : batch) {
        if (number != next++) {
          throw new HandlerException(409, "GAP", "at " + number);
        }
      }
      count.set(next);
    }

    @Override
    public int count() {
      return count.get();
    }

    @Override
    public void store(int size) {
      numbers(size).forEach(number -> rows.put(number, number));
    }

    @Override
    public ItemStream<Integer> doubled() {
      return ItemStream.of(rows.scan().blockingStream().map(Row::value).map(number -> 2 * number));
    }

    @Override
    public ReadStream<Integer> endless() {
      return ItemStream.of(numbers(Integer.MAX_VALUE).onClose(event(turn().partition())::complete));
    }

    @Override
    public ItemStream<Integer> gated() {
      return ItemStream.of(numbers(2).peek(number -> {
        if (number == 1) {
          event("gate").future().await();
        }
      }));
    }

    @Override
    public ItemStream<Integer> counts() {
      return ItemStream.of(Stream.generate(count::get));
    }

    @Override
    public ItemStream<Integer> countsOfTurn() {
      return ItemStream.of(Stream.generate(count.in(turn())::get));
    }

    @Override
    public int exchange() {
      return echo(node, "echo/service", numbers(MANY));
    }

    @Override
    public int copyFrom(String other) {
      try (Stream<Integer> items = node.service(Numbers.class, other).endless().blockingStream()) {
        append(items.limit(5_000).toList());
      }
      return count.get();
    }
  }

  static final class Echo extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      return request.answerBatches(Integer.class, Integer.class, Future::succeededFuture);
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return Future.all(node.deployService("numbers/*", Numbers.class, () -> new NumbersActor(node)),
        node.deploy("echo/*", Echo::new, new DeploymentOptions()));
  }

  private static Promise<Void> event(String name) {
    return EVENTS.computeIfAbsent(name, _ -> Promise.promise());
  }

  private static Stream<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed();
  }

  /** Writes and reads on one thread, and returns the number of answers, which must be in order. */
  private static int echo(Borough borough, String partition, Stream<Integer> items) {
    Exchange<Integer, Integer> echo = borough.exchange(partition, Integer.class, Integer.class);
    Future<Void> written = echo.writeAll(items);
    int count = 0;
    for (Iterator<Integer> answers = echo.blockingStream().iterator(); answers.hasNext(); count++) {
      assertThat(answers.next()).isEqualTo(count);
    }
    written.await();
    return count;
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_LOOP", "VIRTUAL_THREAD"})
  void aVerticleWritesAnIterableToAnExchangeNoFasterThanItIsAnswered(ThreadingModel model, BoroughCluster cluster) {
    AtomicInteger answered = new AtomicInteger();
    Iterable<Integer> items = () -> numbers(MANY).peek(number -> {
      assertThat(Vertx.currentContext()).isNull();
      assertThat(number - answered.get()).isLessThan(3_000);
    }).iterator();
    Vertx vertx = cluster.node(0).vertx();
    await(vertx.deployVerticle(_ -> cluster.borough().exchange("echo/" + model, Integer.class, Integer.class)
        .handler(_ -> answered.incrementAndGet()).writeAll(items), new DeploymentOptions().setThreadingModel(model))
        .compose(vertx::undeploy));
  }

  @Test
  void oneThreadWritesAndReadsAnExchangeAlsoWithinAService(Borough borough) {
    assertThat(echo(borough, "echo/main", numbers(MANY))).isEqualTo(MANY);
    assertThat(borough.service(Numbers.class, "numbers/exchange").exchange()).isEqualTo(MANY);
  }

  @Test
  void anExchangeAndASinkGetEachItemInOrderThroughAMove(BoroughCluster cluster) {
    Borough borough = cluster.borough();
    assertThat(echo(borough, "echo/moved", moving(cluster, "echo/moved"))).isEqualTo(MANY);
    await(borough.sink(Numbers.class, "numbers/moved", Numbers::append).writeAll(moving(cluster, "numbers/moved")));
    assertThat(borough.service(Numbers.class, "numbers/moved").count()).isEqualTo(MANY);
  }

  private static Stream<Integer> moving(BoroughCluster cluster, String partition) {
    return numbers(MANY).peek(number -> {
      if (number == MANY / 2) {
        cluster.deposeLeaderOf(partition);
      }
    });
  }

  @Test
  void whatAnIteratorThrowsFailsTheWriteAfterTheItemsBeforeIt(Borough borough) {
    RuntimeException thrown = new IllegalStateException("on purpose");
    Iterable<Integer> items = () -> numbers(10).peek(number -> {
      if (number == 7) {
        throw thrown;
      }
    }).iterator();
    assertThatThrownBy(() -> await(borough.sink(Numbers.class, "numbers/thrown", Numbers::append).writeAll(items)))
        .isSameAs(thrown);
    assertThat(borough.service(Numbers.class, "numbers/thrown").count()).isEqualTo(7);

    Exchange<Integer, Integer> echo = borough.exchange("echo/thrown", Integer.class, Integer.class);
    Future<Void> written = echo.writeAll(items);
    AtomicInteger answered = new AtomicInteger();
    assertThatThrownBy(() -> echo.blockingStream().forEach(_ -> answered.incrementAndGet())).hasRootCause(thrown);
    assertThat(answered).hasValue(7);
    assertThatThrownBy(() -> await(written)).isSameAs(thrown);
  }

  @Test
  void aSinkOrAnExchangeThatFailsClosesItsEndlessSource(Borough borough) {
    assertThat(failure(borough.sink(Numbers.class, "numbers/gap", Numbers::append)
        .writeAll(Stream.generate(() -> 0).onClose(event("sink")::complete)))).hasMessageContaining("at 0");
    failure(borough.exchange("nobody", Integer.class, Integer.class).handler(_ -> { }).exceptionHandler(_ -> { })
        .writeAll(Stream.generate(() -> 0).onClose(event("exchange")::complete)));
    await(Future.all(event("sink").future(), event("exchange").future()));
  }

  @Test
  void aMethodsEndlessStreamIsClosedWhenItsReaderLeavesOrNeverComes(Borough borough) {
    assertThat(borough.service(Numbers.class, "numbers/copy").copyFrom("numbers/read")).isEqualTo(5_000);
    await(borough.run(Numbers.class, "numbers/unread", Numbers::endless));
    await(Future.all(event("numbers/read").future(), event("numbers/unread").future()));
  }

  @Test
  void anIteratorThatWaitsHoldsUpNeitherItsItemsNorItsPartition(Borough borough) {
    Numbers numbers = borough.service(Numbers.class, "numbers/gated");
    Iterator<Integer> items = numbers.gated().blockingStream().iterator();
    assertThat(items.next()).isZero();
    numbers.append(List.of(0));
    event("gate").complete();
    assertThat(items).toIterable().containsExactly(1);
  }

  @Test
  void anIteratorMayReadAScanOfItsTurnButNoOtherState(Borough borough) {
    Numbers numbers = borough.service(Numbers.class, "numbers/state");
    numbers.store(3_000);
    assertThat(numbers.doubled().blockingStream().toList()).isEqualTo(numbers(3_000).map(each -> 2 * each).toList());
    assertThatThrownBy(() -> numbers.counts().blockingStream().findFirst())
        .hasMessageContaining("The iterator of a stream belongs to no call");
    assertThatThrownBy(() -> numbers.countsOfTurn().blockingStream().findFirst()).hasMessageContaining("has ended");
  }

  @Test
  void aRequestHasAnIterableAsItsStream(Borough borough) {
    Payload request = Payload.of(null).items("body", Integer.class, ItemStream.of(List.of(1, 2, 3)));
    assertThat(await(borough.request("echo/request", request)).items("body", Integer.class).blockingStream().toList())
        .containsExactly(1, 2, 3);
  }
}
