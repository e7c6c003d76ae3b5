package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.borough.Listing;
import io.borough.ServiceActor;
import io.borough.Subscribers;
import io.borough.codec.Codec;
import io.borough.testing.NodeTest;
import io.borough.testing.Trials;
import io.borough.verticles.kit.HttpApi.Answer;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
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
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Generated values arrive as a round trip by a plain {@link ObjectMapper} gives them: as arguments, results and stream
 * items, from Java and over HTTP, and as stored values. Those that plain Jackson does not know arrive as they were.
 */
@NodeTest
public class RoundTripsTest {
  private static final int TRIES = Integer.getInteger("borough.valueTries", 12); // for each type
  private static final ObjectMapper PLAIN = new ObjectMapper();

  @RegisterExtension
  private static ServiceNode node = new ServiceNode();

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({@JsonSubTypes.Type(Circle.class), @JsonSubTypes.Type(Label.class)})
  sealed interface Shape {}

  record Circle(BigDecimal radius, float angle) implements Shape {}

  record Label(String text, long id) implements Shape {}

  @JsonDeserialize(as = Box.class)
  sealed interface Sized {}

  record Box(int width, double height) implements Sized {}

  record Scalars(boolean flag, byte tiny, short small, int count, long id, char letter, float ratio, double weight,
      Boolean maybe, Byte boxedTiny, Integer boxedCount, Long boxedId, Character boxedLetter, Float boxedRatio,
      String text, BigInteger big, BigDecimal amount, UUID uuid, Date date, TimeUnit unit, Object any) {}

  record Nested(List<List<Scalars>> rows, Set<Short> set, Map<TimeUnit, Shape> byEnum, Map<UUID, Sized> byUuid,
      Map<BigDecimal, Double> byDecimal, Map<Double, Byte> byDouble, Map<Integer, Map<Boolean, Object>> deep) {}

  record Times(Instant instant, Duration duration, Period period, LocalDate date, LocalTime time, LocalDateTime both,
      OffsetDateTime offset, OffsetTime offsetTime, ZonedDateTime zoned, Year year, YearMonth month, MonthDay day,
      ZoneId zone, ZoneOffset zoneOffset, Map<LocalDate, Optional<BigDecimal>> byDate, Optional<List<Shape>> shapes,
      OptionalInt count, OptionalLong id, OptionalDouble weight) {}

  interface Echo<T> {
    Future<T> echo(T value);

    Future<ReadStream<T>> items(List<T> values);
  }

  abstract static class EchoActor<T> extends ServiceActor implements Echo<T> {
    @Override
    public Future<T> echo(T value) {
      return Future.succeededFuture(value);
    }

    @Override
    public Future<ReadStream<T>> items(List<T> values) {
      Subscribers<T> readers = new Subscribers<>();
      ReadStream<T> items = readers.add(new Listing<>(values, false), values.size() + 1);
      readers.end();
      return Future.succeededFuture(items);
    }
  }

  interface Longs extends Echo<Long> {}

  static final class LongsActor extends EchoActor<Long> implements Longs {}

  interface Floats extends Echo<Float> {}

  static final class FloatsActor extends EchoActor<Float> implements Floats {}

  interface Doubles extends Echo<Double> {}

  static final class DoublesActor extends EchoActor<Double> implements Doubles {}

  interface Chars extends Echo<Character> {}

  static final class CharsActor extends EchoActor<Character> implements Chars {}

  interface Texts extends Echo<String> {}

  static final class TextsActor extends EchoActor<String> implements Texts {}

  interface Decimals extends Echo<BigDecimal> {}

  static final class DecimalsActor extends EchoActor<BigDecimal> implements Decimals {}

  interface Bytes extends Echo<byte[]> {}

  static final class BytesActor extends EchoActor<byte[]> implements Bytes {}

  interface Grids extends Echo<float[][]> {}

  static final class GridsActor extends EchoActor<float[][]> implements Grids {}

  interface Enums extends Echo<TimeUnit> {}

  static final class EnumsActor extends EchoActor<TimeUnit> implements Enums {}

  interface Shapes extends Echo<Shape> {}

  static final class ShapesActor extends EchoActor<Shape> implements Shapes {}

  interface ShapeLists extends Echo<List<Shape>> {}

  static final class ShapeListsActor extends EchoActor<List<Shape>> implements ShapeLists {}

  interface ShapeArrays extends Echo<Shape[]> {}

  static final class ShapeArraysActor extends EchoActor<Shape[]> implements ShapeArrays {}

  interface Prices extends Echo<Map<Long, List<BigDecimal>>> {}

  static final class PricesActor extends EchoActor<Map<Long, List<BigDecimal>>> implements Prices {}

  interface ScalarRecords extends Echo<Scalars> {}

  static final class ScalarRecordsActor extends EchoActor<Scalars> implements ScalarRecords {}

  interface NestedRecords extends Echo<Nested> {}

  static final class NestedRecordsActor extends EchoActor<Nested> implements NestedRecords {}

  interface TimeRecords extends Echo<Times> {}

  static final class TimeRecordsActor extends EchoActor<Times> implements TimeRecords {}

  interface Optionals extends Echo<Optional<Shape>> {}

  static final class OptionalsActor extends EchoActor<Optional<Shape>> implements Optionals {}

  @TestFactory
  Stream<DynamicTest> aValueArrivesAsPlainJacksonGivesIt() {
    Stream<Supplier<ServiceActor>> actors = Stream.of(
        LongsActor::new, FloatsActor::new, DoublesActor::new, CharsActor::new, TextsActor::new, DecimalsActor::new,
        BytesActor::new, GridsActor::new, EnumsActor::new, ShapesActor::new, ShapeListsActor::new,
        ShapeArraysActor::new, PricesActor::new, ScalarRecordsActor::new, NestedRecordsActor::new,
        TimeRecordsActor::new, OptionalsActor::new);
    return actors.map(actor -> {
      Class<?> service = actor.get().getClass().getInterfaces()[0];
      return DynamicTest.dynamicTest(service.getSimpleName(), () -> check(service, actor));
    });
  }

  @SuppressWarnings("unchecked") // the actor serves the interface, whose values are drawn by its type argument
  private static void check(Class<?> service, Supplier<ServiceActor> actor) {
    String partition = service.getSimpleName();
    await(node.borough().deployService(partition, (Class<ServiceActor>) service, actor, new DeploymentOptions()));
    Echo<Object> echo = (Echo<Object>) node.borough().service(service, partition);
    Type type = ((ParameterizedType) service.getGenericInterfaces()[0]).getActualTypeArguments()[0];
    JavaType declared = PLAIN.constructType(type);
    boolean plain = !declared.hasRawClass(Times.class) && !declared.hasRawClass(Optional.class);
    Trials.run(TRIES, values -> {
      Object sent = new RandomValues(values).of(type);
      byte[] json = plain ? plainJson(sent, declared) : null;
      Object expected = plain ? PLAIN.readValue(json, declared) : sent;
      assertEqual(await(echo.echo(sent)), expected);
      assertEqual(await(echo.items(List.of(sent)).compose(items -> items.collect(Collectors.toList()))).get(0),
          expected);
      if (type instanceof Class<?> stored) {
        Codec<Object> codec = Codec.of((Class<Object>) stored);
        assertEqual(codec.decode(codec.encode(sent)), expected);
      }
      if (plain) {
        assertEqual(overHttp(service, json, declared), expected);
      }
    });
  }

  /** Only a writer for the declared type marks the classes of a list's elements. */
  private static byte[] plainJson(Object value, JavaType type) throws IOException {
    return (type.isContainerType() ? PLAIN.writerFor(type) : PLAIN.writer()).writeValueAsBytes(value);
  }

  private static Object overHttp(Class<?> service, byte[] json, JavaType type) throws IOException {
    Answer answer = node.call(service, "echo", "[" + new String(json, StandardCharsets.UTF_8) + "]");
    assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    String body = answer.body();
    String result = body.startsWith("[") ? body.substring(1, body.length() - 1) : body;
    return type.hasRawClass(byte[].class) ? Base64.getUrlDecoder().decode(PLAIN.readValue(result, String.class))
        : PLAIN.readValue(result, type);
  }

  /** Records and boxed numbers tell -0.0 from 0.0 and 1.0 from 1.00, and take NaN for itself. */
  private static void assertEqual(Object actual, Object expected) {
    assertThat(new Object[] {actual}).isEqualTo(new Object[] {expected});
  }
}
