package io.borough.verticles.cluster.values;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.borough.AddedParameter;
import io.borough.Internal;
import io.borough.Listing;
import io.borough.MethodName;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Subscribers;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/** A service with every kind of value and of method. Most methods return their argument. */
interface Mirror {
  Future<Numbers> numbers(Numbers value);

  Future<Times> times(Times value);

  Future<Others> others(Others value);

  Future<Annotated> annotated(Annotated value);

  Future<Outer> unwrapped(Outer value);

  Future<Figure> figure(Figure value);

  Future<Tree<Colour>> tree(Tree<Colour> value);

  Future<Optional<Box>> optional(Optional<Box> value);

  Future<Object> any(Object value);

  Future<BigDecimal> decimal(BigDecimal value);

  Future<List<Box>> list(List<Box> value);

  Future<Map<String, Long>> map(Map<String, Long> value);

  Future<Long> add(long amount);

  Future<Long> add(long amount, int times);

  @Shared
  Future<Long> total();

  @MethodName("greet")
  Future<String> welcome(String name, @AddedParameter String title);

  Future<Void> refuse(boolean refused);

  Future<ReadStream<Box>> boxes(List<Box> all);

  Future<ReadStream<Buffer>> bytes(String text);

  @Internal
  Future<Void> settle(Secret secret);

  record Secret(String word) {}

  record Numbers(int count, long cents, Long boxed, byte small, BigInteger big, BigDecimal amount, double weight,
      Float ratio, OptionalInt maybeInt, OptionalLong maybeLong, OptionalDouble maybeDouble, int[] counts) {}

  record Times(Instant instant, LocalDate date, LocalDateTime dateTime, LocalTime time, OffsetDateTime offset,
      OffsetTime offsetTime, ZonedDateTime zoned, Duration duration, Period period, Year year, YearMonth month,
      MonthDay day, ZoneId zone, ZoneOffset zoneOffset, Date old) {}

  record Others(boolean paid, char letter, String text, byte[] bytes, Buffer buffer, UUID id, URI link, Colour colour,
      Optional<String> maybe, Set<Colour> colours, Map<Integer, List<Box>> byNumber, Object any, JsonNode node,
      JsonObject object, JsonArray array, Sized sized, List<Optional<Figure>> figures) {}

  record Annotated(@JsonProperty("first_name") @JsonSetter(nulls = Nulls.FAIL) String name,
      @JsonInclude(JsonInclude.Include.NON_NULL) String note, @JsonSerialize(using = ToStringSerializer.class) long id,
      @JsonFormat(shape = JsonFormat.Shape.STRING) int count, Code code, Level level, Point point, Wrapped wrapped) {
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public int length() {
      return name.length();
    }
  }

  /** Has the fields of a box as its own. */
  final class Outer {
    @JsonUnwrapped(prefix = "box_")
    public Box box;
  }

  enum Colour { RED, @JsonProperty("blue") BLUE }

  @JsonFormat(shape = JsonFormat.Shape.NUMBER)
  enum Level { LOW, HIGH }

  record Code(@JsonValue String text) {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public Code {}
  }

  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  record Point(int x, int y) {}

  @JsonDeserialize(as = Box.class)
  interface Sized {}

  record Box(int width) implements Sized {}

  record Tree<T>(T value, List<Tree<T>> children) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  @JsonSubTypes({@JsonSubTypes.Type(name = "circle", value = Circle.class),
      @JsonSubTypes.Type(name = "group", value = Group.class)})
  interface Figure {}

  record Circle(int radius) implements Figure {}

  record Group(List<Figure> members) implements Figure {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
  @JsonSubTypes(@JsonSubTypes.Type(name = "gift", value = Gift.class))
  interface Wrapped {}

  record Gift(int price) implements Wrapped {}

  /** The service's actor. */
  final class Actor extends ServiceActor implements Mirror {
    private final Value<Long> total = declareValue("total", Long.class, 0L);

    @Override
    public Future<Numbers> numbers(Numbers value) {
      return Future.succeededFuture(value);
    }

    @Override
    public Future<Times> times(Times value) {
      return Future.succeededFuture(value);
    }

    @Override
    public Future<Others> others(Others value) {
      return Future.succeededFuture(value);
    }

    @Override
    public Future<Annotated> annotated(Annotated value) {
      return Future.succeededFuture(value);
    }

    @Override
    public Future<Outer> unwrapped(Outer value) {
      return Future.succeededFuture(value);
    }

    @Override
    public Future<Figure> figure(Figure value) {
      return Future.succeededFuture(value);
    }

    @Override
    public Future<Tree<Colour>> tree(Tree<Colour> value) {
      return Future.succeededFuture(value);
    }

    @Override
    public Future<Optional<Box>> optional(Optional<Box> value) {
      return Future.succeededFuture(value);
    }

    @Override
    public Future<Object> any(Object value) {
      return Future.succeededFuture(value);
    }

    @Override
    public Future<BigDecimal> decimal(BigDecimal value) {
      return Future.succeededFuture(value);
    }

    @Override
    public Future<List<Box>> list(List<Box> value) {
      return Future.succeededFuture(value);
    }

    @Override
    public Future<Map<String, Long>> map(Map<String, Long> value) {
      return Future.succeededFuture(value);
    }

    @Override
    public Future<Long> add(long amount) {
      return add(amount, 1);
    }

    @Override
    public Future<Long> add(long amount, int times) {
      total.set(total.get() + amount * times);
      return total();
    }

    @Override
    public Future<Long> total() {
      return Future.succeededFuture(total.get());
    }

    @Override
    public Future<String> welcome(String name, String title) {
      return Future.succeededFuture(title == null ? name : title + " " + name);
    }

    @Override
    public Future<Void> refuse(boolean refused) {
      return refused ? Future.failedFuture(new HandlerException(409, "SOLD_OUT", "none left", JsonObject.of("left", 0)))
          : Future.succeededFuture();
    }

    @Override
    public Future<ReadStream<Box>> boxes(List<Box> all) {
      return Future.succeededFuture(streamOf(all));
    }

    @Override
    public Future<ReadStream<Buffer>> bytes(String text) {
      return Future.succeededFuture(streamOf(List.of(Buffer.buffer(text))));
    }

    @Override
    public Future<Void> settle(Secret secret) {
      return Future.succeededFuture();
    }

    private static <T> ReadStream<T> streamOf(List<T> items) {
      Subscribers<T> readers = new Subscribers<>();
      ReadStream<T> stream = readers.add(new Listing<>(items, false), items.size() + 1);
      readers.end();
      return stream;
    }
  }
}
