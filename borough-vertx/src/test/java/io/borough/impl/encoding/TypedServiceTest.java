package io.borough.impl.encoding;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.borough.Borough;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Turn;
import io.borough.codec.Codec;
import io.borough.error.HandlerException;
import io.borough.impl.encoding.BodyCodec.Encoded;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Services as applications have them: in a package of their own, called over the wire, in two versions at a time. */
@UnitTest
@ExtendWith(VertxExtension.class)
class TypedServiceTest {
  private final List<Buffer> requests = new ArrayList<>();
  private Vertx vertx;

  @BeforeEach
  void start(Vertx vertx) {
    this.vertx = vertx;
  }

  private static Payload overTheWire(Payload payload) {
    Encoded body = BodyCodec.encode(payload.body());
    return Payload.received(BodyCodec.decode(body.kind(), body.typeName(), body.bytes()), payload.headers(), Map.of());
  }

  private static <T extends ReadTurn> T turn(Class<T> type, Payload request) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) ->
        switch (method.getName()) {
          case "payload" -> request;
          case "sender", "timer", "taskResult", "principal" -> null;
          case "toString" -> "the turn of " + request.headers().get(ServiceActor.METHOD);
          default -> throw new UnsupportedOperationException(method.getName());
        }));
  }

  /** Returns the service by which callers reach an actor. */
  private <S> S service(Class<S> type, ServiceActor actor) {
    var context = vertx.getOrCreateContext();
    Borough node = (Borough) Proxy.newProxyInstance(Borough.class.getClassLoader(), new Class<?>[] {Borough.class},
        (proxy, method, arguments) -> {
          if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
          }
          Promise<Payload> reply = Promise.promise();
          requests.add(BodyCodec.encode(((Payload) arguments[1]).body()).bytes());
          Payload request = overTheWire((Payload) arguments[1]);
          context.runOnContext(now -> Future.succeededFuture()
              .compose(begun -> ((RequestOptions) arguments[2]).isRead()
                  ? actor.read(turn(ReadTurn.class, request)) : actor.turn(turn(Turn.class, request)))
              .map(TypedServiceTest::overTheWire).onComplete(reply));
          return reply.future();
        });
    return node.service(type, "p");
  }

  record Item(String product) {}

  interface Cart {
    Future<Item> add(Item item);

    @Shared
    Future<Item> first();

    Future<Item> last();
  }

  record NewItem(String product, String colour) {}

  interface NewCart {
    Future<NewItem> add(NewItem item);

    Future<NewItem> first();

    @Shared
    Future<NewItem> last();
  }

  static final class CartActor extends ServiceActor implements Cart {
    @Override
    public Future<Item> add(Item item) {
      return Future.succeededFuture(item);
    }

    @Override
    public Future<Item> first() {
      return Future.succeededFuture(new Item("tea"));
    }

    @Override
    public Future<Item> last() {
      return Future.succeededFuture(new Item("milk"));
    }
  }

  static final class NewCartActor extends ServiceActor implements NewCart {
    @Override
    public Future<NewItem> add(NewItem item) {
      return Future.succeededFuture(new NewItem(item.product(), "green"));
    }

    @Override
    public Future<NewItem> first() {
      return Future.succeededFuture(new NewItem("tea", "green"));
    }

    @Override
    public Future<NewItem> last() {
      return Future.succeededFuture(new NewItem("milk", "white"));
    }
  }

  /** The call would have taken effect, and its caller would hear of a failure. */
  @Test
  void nodesWhoseRecordsHaveNewFieldsAndOthersCallEachOther() {
    assertThat(await(service(Cart.class, new NewCartActor()).add(new Item("tea")))).isEqualTo(new Item("tea"));
    assertThat(await(service(NewCart.class, new CartActor()).add(new NewItem("tea", "red"))))
        .isEqualTo(new NewItem("tea", null));
    Buffer stored = Codec.of(NewItem.class).encode(new NewItem("tea", "red"));
    assertThat(Codec.of(Item.class).decode(stored)).isEqualTo(new Item("tea"));
    assertThat(Payload.of(new NewItem("tea", "red")).body(NewItem.class).colour()).isEqualTo("red");
    assertThat(overTheWire(Payload.of(new NewItem("tea", "red"))).body(Item.class)).isEqualTo(new Item("tea"));
  }

  @Test
  void aMethodMayBecomeSharedAndBeSharedNoMore() {
    assertThat(await(service(NewCart.class, new CartActor()).last()).product()).isEqualTo("milk");
    assertThat(await(service(Cart.class, new NewCartActor()).first()).product()).isEqualTo("tea");
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({@JsonSubTypes.Type(Said.class), @JsonSubTypes.Type(Left.class)})
  interface Event {}

  record Said(String text) implements Event {}

  record Left(int atSecond) implements Event {}

  record Price(BigDecimal euros, double weight) {}

  interface Ledger {
    Future<List<Event>> echo(List<Event> events);

    Future<Price> price(Price price);

    Future<BigDecimal> half(BigDecimal amount);

    Future<Map<String, Integer>> counts(Map<String, Integer> counts);

    Future<JsonObject> json(JsonObject json);

    default Future<Price> free() {
      return price(new Price(new BigDecimal("0.00"), 0));
    }

    default int countOf(int first, String... others) {
      return first + others.length;
    }
  }

  /** Also closes something, as actors may. */
  static final class LedgerActor extends ServiceActor implements Ledger, AutoCloseable {
    @Override
    public Future<List<Event>> echo(List<Event> events) {
      return Future.succeededFuture(events);
    }

    @Override
    public Future<Price> price(Price price) {
      return Future.succeededFuture(price);
    }

    @Override
    public Future<BigDecimal> half(BigDecimal amount) {
      return Future.succeededFuture(amount.divide(BigDecimal.valueOf(2)));
    }

    @Override
    public Future<Map<String, Integer>> counts(Map<String, Integer> counts) {
      Map<String, Integer> ranked = new LinkedHashMap<>();
      counts.entrySet().stream().sorted((one, two) -> two.getValue() - one.getValue())
          .forEach(each -> ranked.put(each.getKey(), each.getValue()));
      return Future.succeededFuture(ranked);
    }

    @Override
    public Future<JsonObject> json(JsonObject json) {
      return Future.succeededFuture(json);
    }

    @Override
    public void close() {
      // nothing to close
    }
  }

  @Test
  void theClassesOfAListsElementsArrive() {
    List<Event> events = List.of(new Said("hello"), new Left(7));
    assertThat(await(service(Ledger.class, new LedgerActor()).echo(events))).isEqualTo(events);
  }

  /** Money must not lose a cent, nor its zeros. */
  @Test
  void decimalsArriveAsTheyAre() {
    Ledger ledger = service(Ledger.class, new LedgerActor());
    Price price = new Price(new BigDecimal("12345678901234567890.10"), 0.1);
    assertThat(await(ledger.price(price))).isEqualTo(price);
    assertThat(await(ledger.half(new BigDecimal("0.20000000000000000002")))).isEqualTo("0.10000000000000000001");
    JsonObject json = new JsonObject().put("decimal", new BigDecimal("1.5"));
    assertThat(await(ledger.json(json)).getDouble("decimal")).isEqualTo(1.5);
  }

  /** The default method of an interface that only its package sees. */
  @Test
  void defaultMethodsRunWhereTheyAreCalled() {
    assertThat(await(service(Ledger.class, new LedgerActor()).free()).euros()).isEqualTo("0.00");
    assertThat(service(Ledger.class, new LedgerActor()).countOf(1, "a", "b")).isEqualTo(3);
    assertThat(service(Ledger.class, new LedgerActor()).countOf(5)).isEqualTo(5);
  }

  /** Map.of has another order in each process, and a request that is sent again must have the same bytes. */
  @Test
  void theEntriesOfAMapWithoutAnOrderAreSentInOneOrder() {
    Map<String, Integer> one = new HashMap<>();
    one.put("a", 1);
    one.put("q", 2); // shares the bucket of "a", so the two maps iterate differently
    Map<String, Integer> other = new HashMap<>();
    other.put("q", 2);
    other.put("a", 1);
    Ledger ledger = service(Ledger.class, new LedgerActor());
    assertThat(await(ledger.counts(one))).containsExactly(Map.entry("q", 2), Map.entry("a", 1)); // as it was returned
    await(ledger.counts(other));
    assertThat(requests.get(0)).isEqualTo(requests.get(1));
  }

  interface Waiting {
    Future<String> strand();

    Future<String> wait(String what);

    @Shared
    Future<String> read();
  }

  /** Starts something that it does not wait for, which goes on while another method is called. */
  static final class WaitingActor extends ServiceActor implements Waiting {
    private final CountDownLatch later = new CountDownLatch(1);
    private final Promise<Void> told = Promise.promise();
    private String seen;

    @Override
    public Future<String> strand() {
      Vertx.currentContext().executeBlocking(() -> later.await(1, TimeUnit.MINUTES)).onComplete(done -> {
        seen = turn().toString();
        told.complete();
      });
      return Future.succeededFuture(turn().toString());
    }

    @Override
    public Future<String> wait(String what) {
      Turn own = turn();
      later.countDown();
      return told.future().map(done -> seen + " beside " + own);
    }

    @Override
    public Future<String> read() {
      assertThatThrownBy(this::turn).isInstanceOf(IllegalStateException.class).hasMessageContaining("@Shared");
      return Future.succeededFuture(state().toString());
    }
  }

  /** What it wrote would be part of a stranger's turn. */
  @Test
  void whatAMethodHasLeftBehindKeepsItsOwnTurn() {
    Waiting waiting = service(Waiting.class, new WaitingActor());
    assertThat(await(waiting.strand())).isEqualTo("the turn of strand");
    assertThat(await(waiting.wait("x"))).isEqualTo("the turn of strand beside the turn of wait");
    assertThat(await(waiting.read())).isEqualTo("the turn of read");
  }

  static final class TwoActor extends ServiceActor implements Cart, Runnable {
    @Override
    public Future<Item> add(Item item) {
      throw new HandlerException(409, "FULL", "no room");
    }

    @Override
    public Future<Item> first() {
      return null;
    }

    @Override
    public Future<Item> last() {
      return Future.failedFuture("empty");
    }

    @Override
    public void run() {
      // another interface
    }
  }

  @Test
  void whatAMethodThrowsOrForgetsIsTheCallsFailure() {
    Cart cart = service(Cart.class, new TwoActor());
    assertThatThrownBy(() -> await(cart.add(new Item("tea")))).isInstanceOf(HandlerException.class);
    assertThatThrownBy(() -> await(cart.first())).hasMessageContaining("null future");
    assertThatThrownBy(() -> await(cart.last())).hasMessageContaining("empty");
  }
}
