package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi.Answer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A value arrives as it was sent, or the call is refused. */
@NodeTest
public class ServiceValuesTest {
  private static final String JSON = "application/json";
  private static final BigDecimal LONG_DECIMAL = new BigDecimal("99999999999999.99");
  private static final Buffer KEY = Buffer.buffer("key");

  @RegisterExtension
  private static ServiceNode node = new ServiceNode();

  private static Desk desk;

  record Fields(BigDecimal amount, int count, long cents, Integer boxed, BigInteger big, byte small, float ratio,
      double weight, boolean paid, char letter, byte[] bytes, int[] counts, List<Long> ids, Map<Byte, String> byByte,
      Object any, JsonNode tree, JsonObject json, Number number, Event event) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
  @JsonSubTypes(@JsonSubTypes.Type(value = Sale.class, name = "sale"))
  interface Event {}

  record Sale(BigDecimal amount, int count) implements Event {}

  @JsonDeserialize(as = Box.class)
  interface Sized {
    int width();
  }

  record Box(int width, int height) implements Sized {}

  interface Desk {
    /** Returns a field as the service has it. */
    Future<String> show(Fields fields);

    Future<Sized> sized(Sized sized);

    Future<List<Sized>> allSized(List<Sized> all);

    Future<Collection<Event>> values(Iterable<Event> events);

    Future<Map<String, Object>> untyped(Map<String, Object> map);

    Future<Integer> size(Map<BigDecimal, String> byPrice);

    /** Writes, and returns a number with so many digits. */
    Future<BigInteger> digits(int count);

    Future<BigDecimal> refuse(BigDecimal balance);

    Future<String> ping();
  }

  static final class DeskActor extends ServiceActor implements Desk {
    @Override
    public Future<String> show(Fields fields) {
      return Future.succeededFuture(fields + (fields.bytes() == null ? "" : " " + new BigInteger(1, fields.bytes())));
    }

    @Override
    public Future<Sized> sized(Sized sized) {
      return Future.succeededFuture(sized);
    }

    @Override
    public Future<List<Sized>> allSized(List<Sized> all) {
      return Future.succeededFuture(all);
    }

    @Override
    public Future<Collection<Event>> values(Iterable<Event> events) {
      Map<Integer, Event> byPlace = new TreeMap<>();
      events.forEach(event -> byPlace.put(byPlace.size(), event));
      return Future.succeededFuture(byPlace.values());
    }

    @Override
    public Future<Map<String, Object>> untyped(Map<String, Object> map) {
      return Future.succeededFuture(map);
    }

    @Override
    public Future<Integer> size(Map<BigDecimal, String> byPrice) {
      return Future.succeededFuture(byPrice.size());
    }

    @Override
    public Future<BigInteger> digits(int count) {
      turn().put(KEY, KEY);
      return Future.succeededFuture(BigInteger.TEN.pow(count - 1));
    }

    @Override
    public Future<BigDecimal> refuse(BigDecimal balance) {
      throw new HandlerException(402, "NO_FUNDS", "too little", new JsonObject().put("balance", balance));
    }

    @Override
    public Future<String> ping() {
      return Future.succeededFuture("pong");
    }
  }

  @BeforeAll
  static void deploy() {
    desk = node.deploy(Desk.class, Desk.class, DeskActor::new);
    node.borough().turns("echo", turn -> Future.succeededFuture(Payload.of(turn.payload().body())));
    node.borough().turns("sale", turn -> {
      assertThat(turn.payload().<JsonObject>body().getValue("amount")).isInstanceOf(Number.class);
      return Future.succeededFuture(Payload.of(turn.payload().body(Sale.class).toString()));
    });
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {"amount":99999999999999.99}                               | amount=99999999999999.99,
      {"amount":12.30}                                           | amount=12.30,
      {"amount":"12.30"}                                         | amount=12.30,
      {"event":{"amount":99999999999999.990,"count":0,"type":"sale"}} | amount=99999999999999.990,
      {"event":{"type":"sale","count":2,"type":"sale"}}          | count=2]
      {"big":1e30}                                               | big=1000000000000000000000000000000,
      {"cents":1e18}                                             | cents=1000000000000000000,
      {"count":2.0,"cents":"9007199254740993"}                   | count=2, cents=9007199254740993,
      {"boxed":null}                                             | count=0, cents=0, boxed=null,
      {"ratio":"NaN","weight":-0.0}                              | ratio=NaN, weight=-0.0,
      {"ratio":1.00000017881393421514957253748434595763683319091796875001} | ratio=1.0000001,
      {"bytes":"-_8"}                                            | ] 64511
      {"bytes":"+/8="}                                           | ] 64511
      {"any":[0.1,99999999999999.99]}                            | any=[0.1, 99999999999999.99],
      {"tree":[99999999999999.99],"number":99999999999999.99}    | .99], json=null, number=99999999999999.99,
      {"json":{"a":99999999999999.99}}                           | :99999999999999.99}
      """)
  void whatHttpClientsSendArrivesExactly(String json, String shown) {
    Answer answer = node.call(Desk.class, "show", completed(json));
    assertThat(answer.body()).contains(shown);
    assertThat(answer.status()).isEqualTo(200);
  }

  /** Appends the primitives of {@link Fields} that an object lacks, and leaves its text as it is. */
  private static String completed(String json) {
    JsonObject lacking =
        JsonObject.of("count", 0, "cents", 0, "small", 0, "ratio", 0, "weight", 0, "paid", false, "letter", "a");
    new JsonObject(json).fieldNames().forEach(lacking::remove);
    return json.substring(0, json.length() - 1) + "," + lacking.encode().substring(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"count\":1.9}", "{\"cents\":12.99}", "{\"cents\":null}", "{\"count\":\"\"}",
      "{\"count\":\"null\"}", "{\"count\":\"1.9\"}", "{\"count\":2147483648}", "{\"count\":1e10}",
      "{\"cents\":9007199254740993.0}", "{\"boxed\":0.5}", "{\"boxed\":\"\"}", "{\"big\":1.5}", "{\"amount\":\"\"}",
      "{\"small\":200}", "{\"small\":\"200\"}", "{\"ratio\":1e39}", "{\"weight\":1e400}", "{\"weight\":1e-400}",
      "{\"weight\":null}", "{\"paid\":2}", "{\"paid\":null}", "{\"letter\":\"\"}", "{\"letter\":\"ab\"}",
      "{\"bytes\":1234}", "{\"counts\":[1.9]}", "{\"counts\":[null]}", "{\"ids\":[1.9]}",
      "{\"byByte\":{\"200\":\"a\"}}", "{\"event\":{\"count\":1.9,\"type\":\"sale\"}}",
      "{\"cents\":9223372036854775808.0}"})
  void aValueThatItsTypeCannotHoldIsRefusedAsAnArgument(String json) {
    Answer answer = node.call(Desk.class, "show", completed(json));
    assertThat(answer.body()).contains("UNREADABLE_ARGUMENTS", "Desk.show");
    assertThat(answer.status()).isEqualTo(400);
  }

  /** A refusal would lock an application out of its data, for example after it has made an int of an Integer. */
  @ParameterizedTest
  @ValueSource(strings = {"{\"cents\":null,\"weight\":null,\"paid\":null,\"letter\":null}", "{\"counts\":[null]}",
      "{\"count\":\"\",\"boxed\":\"\",\"amount\":\"\"}", "{\"small\":200,\"paid\":2,\"ratio\":1e39}",
      "{\"cents\":9007199254740993.0}", "{\"bytes\":1234}", "{\"byByte\":{\"200\":\"a\"}}",
      "{\"event\":{\"count\":null,\"type\":\"sale\"}}"})
  void aStoredValueIsReadAsJacksonReadsIt(String json) {
    assertThat(await(stored(json))).usingRecursiveComparison().isEqualTo(Json.decodeValue(json, Fields.class));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"count\":1.9}", "{\"big\":1.5}", "{\"small\":1.5}", "{\"counts\":[1.9]}"})
  void aStoredFractionIsNoInteger(String json) {
    assertThat(failure(stored(json)).code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  private static Future<Fields> stored(String json) {
    Partition partition = node.borough().partition("stored");
    return partition.put(KEY, Buffer.buffer(json))
        .compose(written -> partition.as(Codec.buffer(), Codec.of(Fields.class)).get(KEY));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"count\":1,\"count\":2}", "{\"any\":{\"a\":[1],\"a\":[2]}}", "{\"count\":1} {}",
      "{\"count\":1}]", "{\"weight\":NaN}", "{\"any\":1e99999999999}"})
  void jsonWithoutOneMeaningIsRefused(String json) {
    assertThat(node.call(Desk.class, "show", json).status()).isEqualTo(400);
    assertThat(node.post("echo", json, "Content-Type", JSON).status()).isEqualTo(400);
  }

  @Test
  void anObjectIsWrittenAsItsOwnClass() {
    assertThat(await(desk.sized(new Box(2, 3)))).isEqualTo(new Box(2, 3));
    assertThat(await(desk.allSized(List.of(new Box(2, 3))))).containsExactly(new Box(2, 3));
  }

  /** The class of such a view does not tell the type of its elements. */
  @Test
  void theValuesOfAMapKeepTheirTypeIds() {
    Event sale = new Sale(LONG_DECIMAL, 1);
    assertThat(await(desk.values(List.of(sale)))).containsExactly(sale);
    assertThat(await(desk.values(new TreeMap<>(Map.of(1, sale)).values()))).containsExactly(sale);
  }

  @Test
  void aDecimalWithoutADeclaredTypeStaysANumber() {
    assertThat(await(desk.untyped(Map.of("short", 1.5, "long", LONG_DECIMAL))))
        .isEqualTo(Map.of("short", 1.5, "long", LONG_DECIMAL));
    assertThat(failure(desk.untyped(Map.of("short", new BigDecimal("1.50"))))).hasMessageContaining("Double");
  }

  @Test
  void keysThatCompareAsEqualAllArrive() {
    assertThat(await(desk.size(Map.of(new BigDecimal("1.0"), "a", new BigDecimal("1.00"), "b")))).isEqualTo(2);
  }

  @Test
  void untypedJsonKeepsItsNumbers() {
    String json = "{\"a\":99999999999999.99,\"b\":[0.1,-0.0,1E+400,123456789012345678901234567890],\"c\":\"\\uD800\"}";
    assertThat(node.post("echo", json, "Content-Type", JSON).body()).isEqualTo(json);
    JsonObject sent = new JsonObject().put("long", LONG_DECIMAL).put("double", 0.1);
    assertThat(await(node.borough().request("echo", Payload.of(sent))).<JsonObject>body().getMap())
        .isEqualTo(sent.getMap());
    assertThat(Codec.json().decode(Codec.json().encode(sent)).getMap()).isEqualTo(sent.getMap());
  }

  @Test
  void aBodyIsReadAsAClassFromItsText() {
    assertThat(node.post("sale", "{\"type\":\"sale\",\"amount\":12.30,\"count\":0}", "Content-Type", JSON).body())
        .isEqualTo("Sale[amount=12.30, count=0]");
  }

  @Test
  void theBodyOfARefusalKeepsItsNumbers() {
    assertThat(((HandlerException) failure(desk.refuse(LONG_DECIMAL))).body().getValue("balance"))
        .isEqualTo(LONG_DECIMAL);
    assertThat(node.call(Desk.class, "refuse", "[99999999999999.99]").body()).contains("99999999999999.99");
  }

  /** The turn would take effect, and its caller would get an unknown outcome. */
  @Test
  void aResultThatNoCallerCanReadFailsItsTurn() {
    assertThat(failure(desk.digits(2_000)).code()).isEqualTo(ErrorCode.TURN_FAILED);
    assertThat(await(node.borough().partition("Desk").get(KEY))).isNull();
    assertThatIllegalArgumentException().isThrownBy(() -> Codec.of(BigInteger.class).encode(BigInteger.TEN.pow(2_000)));
  }

  /** curl -d sends the content type of a form. */
  @Test
  void aServiceIsCalledByPlainCurl() {
    String form = "application/x-www-form-urlencoded";
    assertThat(node.post("Desk", completed("{\"count\":7}"), "Borough-Method", "show", "Content-Type", form).body())
        .contains("count=7");
    for (String nothing : List.of("", "{}")) {
      assertThat(node.post("Desk", nothing, "Borough-Method", "ping", "Content-Type", form).body()).contains("pong");
    }
    assertThat(node.post("Desk", "{\"count\":7}", "Borough-Method", "show", "Content-Type", "text/plain").body())
        .contains("UNREADABLE_ARGUMENTS", "text/plain", JSON);
  }

  @Test
  void aMisspeltPartitionIsNamedWithThePatternsThatExist() {
    assertThat(failure(node.borough().service(Desk.class, "Dsk").ping()))
        .hasMessageContainingAll("\"Dsk\"", "Desk", "echo")
        .satisfies(e -> assertThat(e.toString()).contains("NO_HANDLER"));
  }
}
