package io.borough.impl.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import io.borough.Listing;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Subscribers;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.io.Closeable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a service's methods send and answer. */
@UnitTest
class ServiceInterfaceTest {
  record Point(int x, long y) {}

  interface Plane {
    Future<Point> move(Point from, int byX, Long byY);

    Future<List<Point>> sorted(List<Point> points);

    Future<Map<String, Point>> named(Point point);

    Future<Void> clear();

    Future<String> text(String text);

    Future<ReadStream<Buffer>> news(int from);

    Future<ReadStream<Point>> path(List<Point> points);

    default Future<Point> right(Point from) {
      return move(from, 1, 0L);
    }
  }

  /** Answers like an actor. */
  static final class PlaneService implements Plane {
    @Override
    public Future<Point> move(Point from, int byX, Long byY) {
      return Future.succeededFuture(new Point(from.x() + byX, from.y() + (byY == null ? 0 : byY)));
    }

    @Override
    public Future<List<Point>> sorted(List<Point> points) {
      return Future.succeededFuture(points.stream().sorted((one, two) -> one.x() - two.x()).toList());
    }

    @Override
    public Future<Map<String, Point>> named(Point point) {
      return Future.succeededFuture(Map.of("it", point));
    }

    @Override
    public Future<Void> clear() {
      return Future.succeededFuture();
    }

    @Override
    public Future<String> text(String text) {
      if (text == null) {
        throw new HandlerException(400, "NO_TEXT", "there is no text");
      }
      return Future.succeededFuture(text);
    }

    @Override
    public Future<ReadStream<Buffer>> news(int from) {
      return Future.succeededFuture(from == 0 ? null : NEWS);
    }

    @Override
    public Future<ReadStream<Point>> path(List<Point> points) {
      return Future.succeededFuture(points.isEmpty() ? null : POINTS.add(new Listing<>(points, false), 10));
    }
  }

  private static final Subscribers<Point> POINTS = new Subscribers<>();
  private static final ReadStream<Buffer> NEWS = new Subscribers<Buffer>().add();

  private final ServiceInterface service = ServiceInterface.of(Plane.class);

  private Future<Payload> serve(Payload request) {
    return ServiceInvoker.call(service, new PlaneService(), request, false, false);
  }

  /** A node whose requests are answered at once. */
  private Plane plane() {
    return (Plane) ServiceProxies.sending(service, (partition, request, options) -> serve(request), "p",
        new RequestOptions());
  }

  @Test
  void argumentsAndResultsArriveAsTheirTypes() {
    Plane plane = plane();
    assertThat(plane.move(new Point(1, 1L << 40), 2, null).result()).isEqualTo(new Point(3, 1L << 40));
    assertThat(plane.right(new Point(1, 2)).result()).isEqualTo(new Point(2, 2));
    assertThat(plane.sorted(List.of(new Point(2, 0), new Point(1, 0))).result())
        .containsExactly(new Point(1, 0), new Point(2, 0));
    assertThat(plane.sorted(List.of()).result()).isEmpty();
    assertThat(plane.named(new Point(1, 2)).result()).isEqualTo(Map.of("it", new Point(1, 2)));
    assertThat(plane.clear().result()).isNull();
    assertThat(plane.text("a").result()).isEqualTo("a");
    assertThat(plane.text(null).cause()).isInstanceOf(HandlerException.class).hasMessage("there is no text");
    assertThat(plane).hasToString("Plane of partition p").isEqualTo(plane).isNotEqualTo(plane());
  }

  @Test
  void aStreamIsTheReplysStream() {
    assertThat(plane().news(1).result()).isSameAs(NEWS);
    assertThat(plane().news(0).result()).isNull();
    Payload request = Payload.of(new JsonArray().add(1));
    request.headers().set(ServiceActor.METHOD, "news");
    assertThat(serve(request).result().stream("body")).as("that of the HTTP response").isSameAs(NEWS);
  }

  @Test
  void theItemsOfAStreamArriveAsTheirType() {
    List<Point> heard = new ArrayList<>();
    plane().path(List.of(new Point(1, 2))).result().handler(heard::add);
    POINTS.publish(new Point(3, 4));
    assertThat(heard).containsExactly(new Point(1, 2), new Point(3, 4));
    assertThat(plane().path(List.of()).result()).isNull();
    Payload request = Payload.of(JsonArray.of(JsonArray.of(JsonObject.of("x", 0, "y", 0))));
    request.headers().set(ServiceActor.METHOD, "path");
    assertThat(serve(request).result().headers().get("content-type")).isEqualTo("application/x-ndjson");
  }

  private HandlerException refusal(String method, Object body) {
    Payload request = Payload.of(body);
    if (method != null) {
      request.headers().set(ServiceActor.METHOD, method);
    }
    return (HandlerException) serve(request).cause();
  }

  /** By callers of another version, or without the interface. */
  @Test
  void whatCannotBeCalledIsRefusedAndNamed() {
    assertThat(refusal("fly", null).reason()).isEqualTo("UNKNOWN_METHOD");
    assertThat(refusal(null, null)).hasMessageContaining("borough-method").hasMessageContaining("sorted");
    assertThat(refusal("move", new JsonArray().add(1)).reason()).isEqualTo("UNREADABLE_ARGUMENTS");
    assertThat(refusal("move", JsonArray.of(JsonObject.of("x", 0, "y", 0)).addNull().add(1)))
        .hasMessageContaining("Plane.move").hasMessageContaining("null is no int");
    assertThat(refusal("named", new JsonObject().put("x", "one"))).hasMessageContaining("one");
    assertThat(refusal("named", "text").status()).isEqualTo(400);
  }

  enum Colour { RED, BLUE }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
  @JsonSubTypes(@JsonSubTypes.Type(value = Dot.class, name = "dot"))
  interface Shape {}

  record Dot(@JsonProperty(required = true) int size, @JsonSetter(nulls = Nulls.FAIL) String name) implements Shape {}

  record Line(List<Point> points, Colour colour, Shape end, int width) {
    Line {
      if (width < 0) {
        throw new IllegalArgumentException("a width is not negative");
      }
    }
  }

  interface Pen {
    Future<Void> draw(int page, Line line);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
      {"width":-1}                                | value 2: a width is not negative
      {"width":"wide"}                            | value 2, field width: "wide" is no int
      {"width":{}}                                | value 2, field width: an object is no int
      {"points":[{"x":0,"y":0},{"x":1.5}]}        | value 2, field points[1].x: 1.5 is no int
      {"points":[7]}                              | value 2, field points[0]: 7 is no Point
      {"points":true}                             | value 2, field points: true is no array
      {"colour":"GREY"}                           | value 2, field colour: "GREY" is no Colour; there are [RED, BLUE]
      {"end":{"type":"star"}}                     | value 2, field end: "star" is no type of Shape; there are [dot]
      {"end":{}}                                  | value 2, field end: the object names no type of Shape
      {"end":{"type":"dot","name":"a"}}           | value 2, field end: the required field size of Dot is missing
      {"end":{"type":"dot","size":1,"name":null}} | value 2, field end.name: must not be null
      []                                          | value 2: an array is no Line
      """)
  void aRefusedArgumentIsDescribedInTheTermsOfItsCaller(String line, String message) {
    Payload request = Payload.of(new JsonArray("[1," + line + "]"));
    request.headers().set(ServiceActor.METHOD, "draw");
    Pen pen = (page, drawn) -> Future.succeededFuture();

    assertThat(ServiceInvoker.call(ServiceInterface.of(Pen.class), pen, request, false, false).cause())
        .hasMessage("Pen.draw: " + message);
  }

  interface Generic<T> {
    Future<T> get();
  }

  interface Blocking {
    String get();
  }

  interface Staged {
    CompletableFuture<String> get();
  }

  interface Overloaded {
    Future<String> get(int number);

    Future<String> get(String text);
  }

  interface Unknown {
    <T> Future<T> get();
  }

  interface Empty {}

  interface Upload {
    Future<String> store(ReadStream<Buffer> file);
  }

  interface Streams {
    @SuppressWarnings("rawtypes")
    Future<ReadStream> all();
  }

  @ParameterizedTest
  @ValueSource(classes = {Generic.class, Staged.class, Overloaded.class, Unknown.class, Empty.class, Point.class,
      Upload.class, Streams.class})
  void anInterfaceThatCannotBeServedIsRefused(Class<?> type) {
    assertThatThrownBy(() -> ServiceInterface.of(type)).isInstanceOfSatisfying(BoroughException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT)).hasMessageContaining(type.getName());
  }

  private abstract static class PlaneActor extends ServiceActor implements Plane {}

  private abstract static class TwoActor extends PlaneActor implements Second, Closeable {}

  private abstract static class NoActor extends ServiceActor implements Staged, Runnable, Closeable {}

  private abstract static class HelpedActor extends ServiceActor implements Blocking, Plane, Runnable {}

  private abstract static class BlockingActor extends ServiceActor implements Runnable, Blocking, Closeable {}

  interface Second {
    Future<String> get();
  }

  /** The command deploys actors by their class alone. */
  @Test
  void anActorServesItsOnlyInterface() {
    assertThat(ActorClasses.serviceOf(PlaneActor.class)).isSameAs(service);
    assertThatThrownBy(() -> ActorClasses.serviceOf(TwoActor.class)).hasMessageContaining("implements 2 interfaces");
    assertThatThrownBy(() -> ActorClasses.serviceOf(NoActor.class))
        .hasMessageContaining("implements 0").hasMessageContaining("Staged").hasMessageContaining("get");
  }

  @Test
  void anInterfaceWithoutFuturesCountsOnlyWhenNoOtherDoes() {
    assertThat(ServiceActor.serviceOf(HelpedActor.class)).isEqualTo(Plane.class);
    assertThat(ServiceActor.threadingModelOf(HelpedActor.class)).isEqualTo(ThreadingModel.EVENT_LOOP);
    assertThat(ServiceActor.serviceOf(BlockingActor.class)).isEqualTo(Blocking.class);
  }

  /** Of a class that is not registered with a codec. */
  @Test
  void aRecordIsAJsonBody() {
    Payload payload = Payload.of(new Point(1, 2));
    assertThat(payload.headers().get("content-type")).isEqualTo("application/json");
    assertThat(Payload.of(new JsonObject().put("x", 1).put("y", 2)).body(Point.class)).isEqualTo(new Point(1, 2));
    assertThat(payload.body(Point.class)).isEqualTo(new Point(1, 2));
    assertThat(Payload.of(null).body(Point.class)).isNull();
  }
}
