package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.KeyRange;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Turn;
import io.borough.TypedTurn;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.error.Failures;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadHeader;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.HandlerMessages.RepeatedRequest;
import io.borough.impl.node.AbstractNode;
import io.borough.options.RequestOptions;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.cluster.TurnsTest.Shelf.Book;
import io.borough.verticles.kit.BlockedThreads;
import io.borough.verticles.kit.SharedCluster;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Requests that are answered by turns: one after the other, whole or not at all, and once. */
@NodeTest
@ExtendWith(BlockedThreads.class)
class TurnsTest {
  private static final Buffer KEY = Buffer.buffer("key");
  private static final AtomicInteger NAMES = new AtomicInteger();

  @RegisterExtension
  private static SharedCluster cluster = new SharedCluster();

  private static volatile Promise<Void> held = Promise.promise();
  private static volatile Promise<Void> holding = Promise.promise(); // completed by the turn that waits for held
  private static volatile EntryIterator forgotten;
  private static final AtomicInteger ID_TURNS = new AtomicInteger();

  /** Counts without a compare-and-put, in a field as well: a turn would show when the two differ. */
  static final class Counter extends PartitionActor {
    private long value;

    @Override
    public Future<Void> activate(ReadTurn state) {
      return state.get(KEY).map(stored -> {
        value = stored == null ? 0 : stored.getLong(0);
        return null;
      });
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return turn.get(KEY).map(stored -> {
        assertThat(stored == null ? 0 : stored.getLong(0)).isEqualTo(value);
        turn.put(KEY, Buffer.buffer().appendLong(++value));
        return Payload.of(Long.toString(value));
      });
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return Future.succeededFuture(Payload.of(Long.toString(value)));
    }
  }

  interface Shelf {
    record Book(String title, int copies) {}

    Future<Integer> add(Book book);

    Future<Integer> remove(Book book);

    @Shared
    Future<Integer> copies(String title);
  }

  static final class ShelfActor extends ServiceActor implements Shelf {
    @Override
    public Future<Integer> add(Book book) {
      return change(book.title(), book.copies());
    }

    @Override
    public Future<Integer> remove(Book book) {
      return change(book.title(), -book.copies());
    }

    @Override
    public Future<Integer> copies(String title) {
      assertThatThrownBy(this::turn).hasMessageContaining("@Shared");
      return otherShelf().compose(found -> state().as(Codec.string(), Codec.int64()).get(title))
          .map(copies -> copies == null ? 0 : copies.intValue());
    }

    private Future<Buffer> otherShelf() {
      return state().otherPartition("shelf").get(KEY); // of another node, perhaps
    }

    private Future<Integer> change(String title, int by) {
      return turn().as(Codec.string(), Codec.int64()).update(title, copies -> (copies == null ? 0 : copies) + by)
          .map(copies -> {
            if (copies < 0) {
              throw new HandlerException(409, "SOLD_OUT", title);
            }
            return copies.intValue();
          });
    }
  }

  private static Future<Payload> serve(Turn turn) {
    String what = turn.payload().headers().get("do");
    return switch (what) {
      case "fail" -> {
        turn.put(KEY, Buffer.buffer("half"));
        yield Future.failedFuture("no luck");
      }
      case "refuse" -> {
        turn.put(KEY, Buffer.buffer("half"));
        yield Future.failedFuture(new HandlerException(409, "FULL", "no room"));
      }
      case "list all" -> turn.list(new ScanOptions()).map("listed")
          .otherwise(cause -> Failures.of(cause).code().name()).map(Payload::of);
      case "id" -> {
        ID_TURNS.incrementAndGet();
        yield Future.succeededFuture(Payload.of(turn.put(KEY, Buffer.buffer(turn.id())).id()));
      }
      case "misuse" -> Future.failedFuture(ErrorCode.KEY_TOO_LARGE.failure("a key of the turn"));
      case "hold" -> {
        turn.put(KEY, Buffer.buffer("turn"));
        holding.tryComplete();
        yield held.future().map(done -> Payload.of("held"));
      }
      case "circle" -> { // asks another partition to ask this one
        String next = turn.payload().headers().get("next");
        RequestOptions back = new RequestOptions().addHeader("do", "circle").addHeader("next", turn.partition());
        yield turn.request(next, Payload.of(null), back)
            .otherwise(cause -> Payload.of(((BoroughException) cause).code().name()));
      }
      case "elsewhere" -> {
        Promise<Payload> ended = Promise.promise();
        turn.get(KEY).onSuccess(stored -> CompletableFuture.runAsync(() -> {
          turn.put(KEY, Buffer.buffer().appendLong(stored == null ? 1 : stored.getLong(0) + 1));
          ended.complete();
        }));
        yield ended.future();
      }
      case "forget" -> {
        forgotten = turn.iterator(new ScanOptions());
        yield forgotten.next().mapEmpty();
      }
      case "see" -> {
        TypedTurn<String, String> typed = turn.as(Codec.string(), Codec.string());
        typed.put("b", "2").delete("a");
        turn.clear(KeyRange.prefix(Buffer.buffer("x")));
        typed.put("x2", "new");
        yield turn.list(new ScanOptions()).map(entries -> Payload.of(text(entries)));
      }
      default -> turn.get(KEY).map(value -> Payload.of(value == null ? "nothing" : value.toString()));
    };
  }

  private static String text(List<Entry> entries) {
    return entries.stream().map(entry -> entry.key() + "=" + entry.value()).toList().toString();
  }

  @BeforeAll
  static void start() {
    for (Borough node : cluster.nodes()) {
      node.turns("turns-*", TurnsTest::serve);
      deployActors(node);
    }
  }

  private static void deployActors(Borough node) {
    await(node.deployActor("counter-*", Counter::new, new DeploymentOptions().setInstances(2)));
    await(node.deployActor("scan-*", ScanningActor::new, new DeploymentOptions()));
    await(node.deployService("shelf-*", Shelf.class, ShelfActor::new, new DeploymentOptions()));
  }

  private static String name(String kind) {
    return kind + NAMES.incrementAndGet();
  }

  private static Future<Payload> ask(String partition, String what) {
    RequestOptions options = new RequestOptions().addHeader("do", what);
    return cluster.node(NAMES.get() % 3).request(partition, Payload.of("body"), options);
  }

  private static ErrorCode codeOf(Future<?> failing) {
    return await(failing.transform(done -> Future.succeededFuture(((BoroughException) done.cause()).code())));
  }

  @Test
  void everyRequestCountsOnceThoughNobodyCompares() {
    String partition = name("counter-");
    List<Future<Payload>> replies = IntStream.range(0, 300)
        .mapToObj(i -> cluster.node(i % 3).request(partition, Payload.of("count"))).toList();
    await(Future.all(replies));
    assertThat(replies.stream().map(reply -> reply.result().<String>body()).map(Integer::valueOf).sorted().toList())
        .isEqualTo(IntStream.rangeClosed(1, 300).boxed().toList());
    assertThat(await(cluster.node(0).partition(partition).get(KEY)).getLong(0)).isEqualTo(300);
  }

  /** The actor has a field with the former value. */
  @Test
  void anActorKnowsWhatWasWrittenDirectly() {
    String partition = name("counter-");
    await(cluster.node(0).request(partition, Payload.of(null)));
    await(cluster.node(0).partition(partition).put(KEY, Buffer.buffer().appendLong(41)));
    assertThat(await(cluster.node(0).request(partition, Payload.of(null))).<String>body()).isEqualTo("42");
  }

  /** By the actor's memory, from any node, however the value has come there. */
  @Test
  void aReadKnowsWhatWasAcknowledgedBefore() {
    String partition = name("counter-");
    for (int i = 0; i < 30; i += 2) {
      await(cluster.node(i % 3).request(partition, Payload.of(null)));
      assertThat(read(i + 1, partition)).isEqualTo(Integer.toString(i + 1));
      await(cluster.node(i % 3).partition(partition).put(KEY, Buffer.buffer().appendLong(i + 2)));
      assertThat(read(i, partition)).isEqualTo(Integer.toString(i + 2));
    }
  }

  private static String read(int node, String partition) {
    RequestOptions options = new RequestOptions().setRead(true);
    return await(cluster.node(node % 3).request(partition, Payload.of(null), options)).body();
  }

  @Test
  void onlyWhatAnswersReadsIsReadFrom() {
    RequestOptions read = new RequestOptions().setRead(true);
    assertThatThrownBy(() -> await(cluster.node(0).request(name("turns-"), Payload.of(null), read)))
        .isInstanceOfSatisfying(HandlerException.class, told -> assertThat(told.reason()).isEqualTo("UNSUPPORTED"));
    assertThat(codeOf(cluster.node(0).request("without-actors", Payload.of(null), read)))
        .isEqualTo(ErrorCode.NO_HANDLER);
  }

  /** The next turn would otherwise run on another thread than the actor's. */
  @Test
  void aTurnMayEndOnAnyThread() {
    String partition = name("turns-");
    List<Future<Payload>> replies = IntStream.range(0, 100).mapToObj(i -> ask(partition, "elsewhere")).toList();
    await(Future.all(replies));
    assertThat(await(cluster.node(0).partition(partition).get(KEY)).getLong(0)).isEqualTo(100);
  }

  @Test
  void aTurnThatFailsHasWrittenNothing() {
    String partition = name("turns-");
    assertThat(codeOf(ask(partition, "fail"))).isEqualTo(ErrorCode.TURN_FAILED);
    assertThat(codeOf(ask(partition, "refuse"))).isEqualTo(ErrorCode.HANDLER_REFUSED);
    assertThat(codeOf(ask(partition, "misuse"))).isEqualTo(ErrorCode.TURN_FAILED); // the turn's error, not the caller's
    assertThat(await(cluster.node(0).partition(partition).get(KEY))).isNull();
    assertThat(await(ask(partition, "get")).<String>body()).isEqualTo("nothing");
  }

  @Test
  void aDirectWriteWaitsForAnOpenTurn() {
    String partition = name("turns-");
    held = Promise.promise();
    holding = Promise.promise();
    Future<Payload> turn = ask(partition, "hold");
    await(holding.future());
    Future<Payload> next = ask(partition, "get");
    await(cluster.node(0).partition(partition + "-other").put(KEY, KEY)); // other partitions do not wait
    Future<Long> write = cluster.node(1).partition(partition).put(KEY, Buffer.buffer("direct"));
    await(cluster.node(0).partition(partition + "-other").put(KEY, KEY));
    assertThat(write.isComplete() || turn.isComplete() || next.isComplete()).isFalse();
    held.complete();
    assertThat(Long.parseLong(await(turn).headers().get("borough-revision"))).isLessThan(await(write));
    await(next);
    assertThat(await(cluster.node(0).partition(partition).get(KEY))).hasToString("direct");
  }

  /** Both would wait for the other until their deadlines. */
  @Test
  void turnsThatAskInACircleAreToldAtOnce() {
    String partition = name("turns-");
    RequestOptions circle = new RequestOptions().addHeader("do", "circle").addHeader("next", partition + "-other");
    assertThat(await(cluster.node(0).request(partition, Payload.of(null), circle)).<String>body())
        .isEqualTo("WOULD_DEADLOCK");
  }

  @Test
  void aTurnSeesItsOwnWrites() {
    String partition = name("turns-");
    await(cluster.node(0).partition(partition).batch().put(Buffer.buffer("a"), KEY).put(Buffer.buffer("c"), KEY)
        .put(Buffer.buffer("x1"), KEY).write());
    assertThat(await(ask(partition, "see")).<String>body()).isEqualTo("[b=2, c=key, x2=new]");
    assertThat(await(ask(partition, "see")).<String>body()).isEqualTo("[b=2, c=key, x2=new]");
  }

  /** Four turns at a time, so that some read what former ones have on the way to the log. */
  @Test
  void scansAndIteratorsOfTurnsReadAsASortedMapDoes() {
    String partition = name("scan-");
    for (int first = 0; first < 60; first += 4) {
      await(Future.all(IntStream.range(first, first + 4)
          .mapToObj(i -> cluster.node(0).request(partition, Payload.of(Long.toString(i * 7_919L)))).toList()));
    }
  }

  @Test
  void anIteratorEndsWithItsTurn() {
    await(ask(name("turns-"), "forget"));
    assertThat(codeOf(forgotten.seek(KEY).next())).isEqualTo(ErrorCode.TURN_OVER);
  }

  @Test
  void aRequestWithAnIdOfItsOwnTakesEffectOnce() {
    String partition = name("counter-");
    RequestOptions options = new RequestOptions().setRequestId("order-1");
    Instant before = Instant.now();
    Payload first = await(cluster.node(0).request(partition, Payload.of("one"), options));
    Payload again = await(cluster.node(1).request(partition, Payload.of("one"), options));
    assertThat(again.<String>body()).isEqualTo(first.body()).isEqualTo("1");
    assertThat(again.headers().get("borough-replayed")).isEqualTo("true");
    assertThat(again.headers().get("borough-revision")).isEqualTo(first.headers().get("borough-revision"));
    assertThat(Instant.parse(again.headers().get("borough-kept-until")))
        .isEqualTo(first.headers().get("borough-kept-until"))
        .isBetween(before.plusSeconds(590), Instant.now().plusSeconds(600));
    assertThat(codeOf(cluster.node(2).request(partition, Payload.of("two"), options)))
        .isEqualTo(ErrorCode.REQUEST_ID_REUSED);
  }

  @Test
  void aCopyThatComesAfterItsCallerHasReleasedTheReplyIsRefused() {
    String partition = name("turns-");
    AbstractNode node = (AbstractNode) cluster.node(0);
    RequestOptions patient = new RequestOptions().addHeader("do", "id").setTimeoutMs(600_000); // so no deadline helps
    Supplier<String> turn = () -> await(node.request(partition, Payload.of("body"), patient)).body();
    Buffer id = Buffer.buffer(HexFormat.of().parseHex(turn.get()));
    PayloadParts payload = new PayloadParts(
        BodyCodec.KIND_STRING, null, Buffer.buffer("body"), List.of(new PayloadHeader("do", "id")), List.of());
    Supplier<Future<?>> copy = () -> node.router().call(partition, (shard, busId) -> new RepeatedRequest(
        new HandlerRequest(shard, partition, payload, id, false, true, List.of(), 0, List.of(), 1)),
        RetryPolicy.ONCE, null, 30_000);
    await(copy.get()); // the stored reply

    Awaitility.await().untilAsserted(() -> { // a request of another test may hold the release back
      turn.get();
      int turns = ID_TURNS.get();
      assertThatThrownBy(() -> await(copy.get())).hasMessageContaining("its caller had stopped waiting");
      assertThat(ID_TURNS).hasValue(turns);
    });
    assertThat(await(ask(partition, "get")).<String>body()).isNotEqualTo(HexFormat.of().formatHex(id.getBytes()));
  }

  @Test
  void aServiceIsCalledFromEveryNode() {
    String partition = name("shelf-");
    Book book = new Book("Emma", 2);
    for (Borough node : cluster.nodes()) {
      await(node.service(Shelf.class, partition).add(book));
    }
    assertThat(codeOf(cluster.node(0).service(Shelf.class, partition).remove(new Book("Emma", 7))))
        .isEqualTo(ErrorCode.HANDLER_REFUSED);
    assertThat(await(cluster.node(1).service(Shelf.class, partition).remove(book))).isEqualTo(4);
    assertThat(await(cluster.node(2).service(Shelf.class, partition).copies("Emma"))).isEqualTo(4);
  }

  /** The stored reply belongs to the method, and not only to its arguments. */
  @Test
  void aMethodWithTheIdOfAnotherIsRefused() {
    Shelf once = cluster.node(0).service(Shelf.class, name("shelf-"), new RequestOptions().setRequestId("click"));
    assertThat(await(once.add(new Book("Emma", 2)))).isEqualTo(2);
    assertThat(await(once.add(new Book("Emma", 2)))).isEqualTo(2);
    assertThat(codeOf(once.remove(new Book("Emma", 2)))).isEqualTo(ErrorCode.REQUEST_ID_REUSED);
  }

  @Test
  @LongTest
  void turnsGoOnWhenTheirNodeHasStartedAgain() {
    String partition = name("counter-");
    await(cluster.node(0).request(partition, Payload.of(null)));
    Borough leader = leaderOf(partition);
    Borough other = cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
    Future<Payload> during = other.request(partition, Payload.of(null));
    await(leader.stop());
    await(leader.start());
    deployActors(leader); // they have ended with the node's Vert.x
    cluster.awaitSettled();
    await(during);
    assertThat(await(leader.request(partition, Payload.of(null))).<String>body()).isEqualTo("3");
  }

  private static Borough leaderOf(String partition) {
    String leader = await(cluster.node(0).partition(partition).info()).leader();
    return cluster.nodes().stream().filter(node -> node.nodeId().equals(leader)).findFirst().orElseThrow();
  }

  @Test
  void aPatternIsTakenOnce() {
    assertThatThrownBy(() -> cluster.node(0).turns("turns-*", TurnsTest::serve)).hasMessageContaining("turns-*");
    assertThatThrownBy(() -> cluster.node(0).turns("a*b", TurnsTest::serve)).hasMessageContaining("a*b");
  }

  @Test
  void handlersTakeALongerPatternFromActors() {
    for (int i = 0; i < 3; i++) {
      await(cluster.node(i).deploy("counter-plain*", RequestsTest.Handler::new, new DeploymentOptions()));
    }
    assertThat(await(cluster.node(0).request("counter-plain", Payload.of("echo"))).<String>body()).isEqualTo("echo");
    assertThat(await(cluster.node(0).request(name("counter-"), Payload.of("echo"))).<String>body()).isEqualTo("1");
  }

  @Test
  void aTurnsListThatIsLargerThanABatchIsRefused() {
    String partition = name("turns-");
    for (int i = 0; i < 5; i++) {
      await(cluster.node(0).partition(partition).put(Buffer.buffer("k" + i), Buffer.buffer(new byte[1 << 20])));
    }
    assertThat(await(ask(partition, "list all")).<String>body()).isEqualTo("BATCH_TOO_LARGE");
  }
}
