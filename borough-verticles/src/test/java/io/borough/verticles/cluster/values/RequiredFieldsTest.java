package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.borough.Exchange;
import io.borough.ExposedAddress;
import io.borough.Internal;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.codec.Codec;
import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.ActorSchemas;
import io.borough.impl.schema.Difference;
import io.borough.impl.schema.OpenApiDocument;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.schema.SchemaComparison;
import io.borough.verticles.schema.SchemaJson;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a device, a page or a plain verticle sends is complete, or gets a 400 that names the field. */
@NodeTest
public class RequiredFieldsTest {
  @RegisterExtension
  static final ServiceNode NODE = new ServiceNode();
  private static final Queue<Object> TAKEN = new ConcurrentLinkedQueue<>();

  record Storage(long megabytes) {}

  record Note(String text, @NonNull String author) {}

  enum Plan { FREE, PAID }

  enum Level {
    LOW, HIGH;

    @JsonValue
    int code() {
      return ordinal() + 10;
    }
  }

  record Choice(Plan plan, Map<Plan, String> names, Level level,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) Plan indexed) {}

  static class Settings {
    public long limit;
    public int retries = 3;
  }

  static class Account {
    public final String id;
    public long cents;
    public int retries = 3;

    @JsonCreator
    Account(@JsonProperty("id") String id) {
      this.id = id;
    }
  }

  @JsonDeserialize(builder = Quota.Builder.class)
  record Quota(long bytes, int days) {
    static class Builder {
      private long bytes;
      private int days = 30;

      Builder withBytes(long given) {
        bytes = given;
        return this;
      }

      Builder withDays(int given) {
        days = given;
        return this;
      }

      Quota build() {
        return new Quota(bytes, days);
      }
    }
  }

  /** Jackson cannot read it. */
  public static final class Volume {
    private final long liters;

    public Volume(JsonObject json) {
      liters = json.getLong("liters", 0L);
    }

    public JsonObject toJson() {
      return JsonObject.of("liters", liters);
    }
  }

  @JsonInclude(JsonInclude.Include.NON_DEFAULT)
  record Sparse(long count) {}

  record Flat(@JsonUnwrapped(prefix = "disk_") Storage disk, String name) {}

  @NullMarked
  interface Meter {
    record Order(String item, @Nullable String coupon, Optional<String> gift, List<String> tags,
        @Nullable Map<String, List<@Nullable Storage>> uses) {}

    @NullUnmarked
    record Loose(String text) {}

    void use(Storage storage);

    void note(Note note);

    void order(Order order);

    void loose(Loose loose);

    void choose(Choice choice);

    void configure(Settings settings);

    void open(Account account);

    void grant(Quota quota);

    void fill(Volume volume);

    void count(Sparse sparse);

    void flatten(Flat flat);

    void tag(String name, List<String> tags, @Nullable String remark);

    void later();

    long stored();
  }

  private static final class MeterActor extends ServiceActor implements Meter {
    private final Value<Storage> byCodec = declareValue("byCodec", Codec.of(Storage.class), null);

    @Override
    public void use(Storage storage) {
      TAKEN.add(storage);
    }

    @Override
    public void note(Note note) {
      TAKEN.add(note);
    }

    @Override
    public void order(Order order) {}

    @Override
    public void loose(Loose loose) {}

    @Override
    public void choose(Choice choice) {}

    @Override
    public void configure(Settings settings) {}

    @Override
    public void open(Account account) {}

    @Override
    public void grant(Quota quota) {}

    @Override
    public void fill(Volume volume) {}

    @Override
    public void count(Sparse sparse) {}

    @Override
    public void flatten(Flat flat) {}

    @Override
    public void tag(String name, List<String> tags, String remark) {}

    @Override
    public void later() {
      Payload old = Payload.of(JsonObject.of("size", 500));
      old.headers().set(METHOD, "use");
      turn().send("Meter", old);
      turn().setTimer("note", Duration.ZERO, Meter.class, later -> later.note(new Note("timer", null)));
    }

    @Override
    public long stored() {
      return byCodec.get().megabytes();
    }
  }

  private static final class Device extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      return request.payload().rawBody() != null
          ? Future.succeededFuture(Payload.of(request.payload().body(Storage.class)))
          : request.answerEach(Storage.class, Storage.class, Future::succeededFuture);
    }
  }

  @BeforeAll
  static void deploy() {
    NODE.deploy(Meter.class, Meter.class, MeterActor::new);
    await(NODE.borough().deploy("device", Device::new, new DeploymentOptions()));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      use       | {'size':500}                                     | megabytes
      use       | {}                                               | megabytes
      use       | [null]                                           | null
      note      | {'text':'a'}                                     | author
      note      | {'txt':'a','author':'ann'}                       | txt
      order     | {'tags':[]}                                      | item
      order     | {'item':null,'tags':[]}                          | item
      order     | {'item':'tea','tags':['a',null]}                 | tags
      order     | {'item':'tea','tags':[],'uses':{'a':null}}       | uses
      order     | {'item':'tea','tags':[],'uses':{'a':[null,{}]}}  | megabytes
      choose    | {'plan':1}                                       | plan
      choose    | {'plan':'1'}                                     | plan
      choose    | {'names':{'1':'a'}}                              | names
      choose    | {'level':1}                                      | level
      configure | {'retries':1}                                    | limit
      open      | {'id':'a'}                                       | cents
      grant     | {}                                               | bytes
      fill      | {'litres':5}                                     | liters
      flatten   | {'disk_size':1,'name':'a'}                       | disk_megabytes
      tag       | [null,[],null]                                   | value 1
      tag       | ['a',[null],null]                                | value 2
      """)
  void anIncompleteArgumentIsRefusedByName(String method, String json, String named) {
    HttpApi.Answer answer = NODE.call(Meter.class, method, json.replace('\'', '"'));

    assertThat(answer.status()).as(answer.body()).isEqualTo(400);
    assertThat(answer.body()).contains("UNREADABLE_ARGUMENTS", named);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      use       | {'megabytes':1,'sender':{'name':null}}
      note      | {'author':'ann'}
      order     | {'item':'tea','tags':[]}
      order     | {'item':'tea','coupon':null,'gift':null,'tags':['a'],'uses':{'a':[null]}}
      loose     | {}
      choose    | {'plan':'PAID','names':{'FREE':null},'level':11,'indexed':1}
      configure | {'limit':1}
      open      | {'id':'a','cents':1}
      grant     | {'bytes':1}
      fill      | {'liters':0}
      count     | {}
      flatten   | {'disk_megabytes':1}
      flatten   | {'name':'a'}
      tag       | ['a',['b'],null]
      """)
  void whatIsOptionalMayBeOmitted(String method, String json) {
    HttpApi.Answer answer = NODE.call(Meter.class, method, json.replace('\'', '"'));

    assertThat(answer.status()).as(answer.body()).isBetween(200, 204);
  }

  @Test
  void aPlainVerticleIsToldTheField() {
    ExposedAddress address = await(NODE.borough().expose("meters", "Meter"));
    DeliveryOptions use = new DeliveryOptions().addHeader("partition", "Meter").addHeader("action", "use");
    try {
      for (JsonObject body : List.of(JsonObject.of("size", 500), JsonObject.of(),
          JsonObject.of("storage", JsonObject.of()))) {
        assertThatThrownBy(() -> await(NODE.vertx().eventBus().request("meters", body, use)))
            .isInstanceOfSatisfying(ReplyException.class, refusal -> assertThat(refusal.failureCode()).isEqualTo(400))
            .hasMessageContaining("megabytes");
      }
    } finally {
      await(address.close());
    }
  }

  @Test
  void aHandlerRefusesAnIncompleteBodyOrLine() {
    HttpApi.Answer answer = NODE.post("device", "{}", "Content-Type", "application/json");
    Exchange<JsonObject, Storage> exchange = NODE.borough().exchange("device", JsonObject.class, Storage.class);
    Promise<Void> ended = Promise.promise();
    exchange.exceptionHandler(ended::tryFail).handler(taken -> ended.tryComplete());
    exchange.write(JsonObject.of());

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.body()).contains("UNREADABLE_BODY", "megabytes");
    assertThatThrownBy(() -> await(ended.future())).hasMessageContaining("megabytes");
  }

  @Test
  void messagesTimersAndDeclaredStateAreReadAsTheyWereStored() {
    await(NODE.borough().partition("Meter").put(Buffer.buffer(":byCodec"), Buffer.buffer("{\"size\":500}")));

    assertThat(NODE.call(Meter.class, "stored", "{}").body()).isEqualTo("[0]");
    NODE.call(Meter.class, "later", "{}");
    Awaitility.await().untilAsserted(() -> assertThat(TAKEN).contains(new Storage(0), new Note("timer", null)));
  }

  @Test
  void theOpenApiDocumentSaysWhatIsRequiredAndWhatMayBeNull() {
    JsonObject document = OpenApiDocument.of(Meter.class, warning -> { });
    JsonObject schemas = document.getJsonObject("components").getJsonObject("schemas");
    JsonObject order = schemas.getJsonObject("Order").getJsonObject("properties");

    assertThat(schemas.getJsonObject("Storage").getJsonArray("required")).containsExactly("megabytes");
    assertThat(schemas.getJsonObject("Settings").getJsonArray("required")).containsExactly("limit");
    assertThat(schemas.getJsonObject("Order").getJsonArray("required")).containsExactly("item", "tags");
    assertThat(order.getJsonObject("item").encode()).isEqualTo("{\"type\":\"string\"}");
    assertThat(order.getJsonObject("tags").encode()).doesNotContain("null");
    assertThat(order.getJsonObject("coupon").encode()).contains("null");
    assertThat(document.getJsonObject("paths").getJsonObject("/partitions/{partition}/requests/tag").encode())
        .contains("{\"type\":\"array\",\"items\":{\"type\":\"string\"}},{\"type\":[\"string\",\"null\"]}");
  }

  record Wider(long megabytes, long hours) {}

  record Boxed(long megabytes, Long hours) {}

  interface Takes<T> {
    void use(T value);
  }

  interface TakesStorage extends Takes<Storage> {}

  interface TakesWider extends Takes<Wider> {}

  interface TakesBoxed extends Takes<Boxed> {}

  private abstract static class Taker<T> extends ServiceActor {
    public void use(T value) {}
  }

  @Test
  void theSchemaCheckCallsANewRequiredFieldOfAnArgumentUnsafe() {
    class First extends Taker<Storage> implements TakesStorage {}

    class Required extends Taker<Wider> implements TakesWider {}

    class Omittable extends Taker<Boxed> implements TakesBoxed {}

    assertThat(unsafe(new First(), new Required())).singleElement().asString().contains("hours", "@Nullable");
    assertThat(unsafe(new Omittable(), new Required())).singleElement().asString().contains("hours");
    assertThat(unsafe(new First(), new Omittable())).isEmpty();
    assertThat(unsafe(new Required(), new Required())).isEmpty();
    ActorSchema schema = ActorSchemas.of(new Required(), new DeploymentOptions());
    assertThat(SchemaJson.write(schema).encode()).as("the form of release 14").doesNotContain("required");
    assertThat(SchemaJson.readActor(SchemaJson.write(schema))).isEqualTo(schema);
  }

  @JsonIgnoreProperties("hours")
  record Narrower(long megabytes) {}

  interface TakesNarrower extends Takes<Narrower> {}

  @Test
  void aPrimitiveFieldOfAnArgumentIsBoxedBeforeItIsRemoved() {
    class Required extends Taker<Wider> implements TakesWider {}

    class Omittable extends Taker<Boxed> implements TakesBoxed {}

    class Removed extends Taker<Narrower> implements TakesNarrower {}

    assertThat(unsafe(new Required(), new Removed())).singleElement().asString().contains("hours", "Box it in one");
    assertThat(unsafe(new Required(), new Omittable())).isEmpty();
    assertThat(SchemaComparison.ofActor("meter", List.of(ActorSchemas.of(new Required(), new DeploymentOptions()),
        ActorSchemas.of(new Omittable(), new DeploymentOptions())),
        ActorSchemas.of(new Removed(), new DeploymentOptions()))).isEmpty();
  }

  interface Hidden<T> {
    @Internal
    void use(T value);
  }

  interface HidesStorage extends Hidden<Storage> {}

  interface HidesWider extends Hidden<Wider> {}

  @Test
  void anInternalMethodGetsNoRequestsThatCouldLackAField() {
    class First extends Taker<Storage> implements HidesStorage {}

    class Second extends Taker<Wider> implements HidesWider {}

    assertThat(unsafe(new First(), new Second())).isEmpty();
  }

  private static List<Difference> unsafe(ServiceActor before, ServiceActor now) {
    ActorSchema stored = SchemaJson.readActor(SchemaJson.write(ActorSchemas.of(before, new DeploymentOptions())));
    return SchemaComparison.ofActor("meter", List.of(stored), ActorSchemas.of(now, new DeploymentOptions())).stream()
        .filter(each -> each.kind() != Difference.Kind.WARNING).toList();
  }
}
