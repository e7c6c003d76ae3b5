package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Turn;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.web.OpenApi;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.openapi.contract.OpenAPIContract;
import io.vertx.openapi.mediatype.ContentAnalyserFactory;
import io.vertx.openapi.mediatype.MediaTypePredicate;
import io.vertx.openapi.mediatype.MediaTypeRegistry;
import io.vertx.openapi.mediatype.impl.DefaultMediaTypeRegistration;
import io.vertx.openapi.validation.ResponseValidator;
import io.vertx.openapi.validation.SchemaValidationException;
import io.vertx.openapi.validation.ValidatableResponse;
import io.vertx.openapi.validation.ValidatedResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The validator of vertx-openapi accepts a gateway's document, and the calls and replies of that gateway. */
@NodeTest
public class OpenApiTest {
  private static final String JSON = "application/json";
  private static final String LINES = "application/x-ndjson";
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @RegisterExtension
  private static ServiceNode node = new ServiceNode();

  private static OpenAPIContract contract;
  private static ResponseValidator validator;

  @BeforeAll
  static void deploy() {
    node.deploy(Mirror.class, Mirror.class, Mirror.Actor::new);
    contract = await(OpenAPIContract.builder(node.vertx()).setContract(new JsonObject(document("Mirror").body()))
        .mediaTypeRegistry(MediaTypeRegistry.createDefault().register(
            new DefaultMediaTypeRegistration(MediaTypePredicate.ofExactTypes(LINES), ContentAnalyserFactory.json())))
        .build());
    validator = ResponseValidator.create(node.vertx(), contract);
  }

  private static HttpApi.Answer document(String partition) {
    return node.http().send("GET", "/partitions/" + partition + "/openapi", null);
  }

  private static HttpResponse<String> post(String path, String body, String... headers) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + path))
        .POST(body == null ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofString(body));
    if (body != null) {
      request.header("Content-Type", JSON);
    }
    for (int i = 0; i < headers.length; i += 2) {
      request.setHeader(headers[i], headers[i + 1]);
    }
    return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
  }

  private static HttpResponse<String> call(String method, String body, String... headers) {
    return post("/partitions/Mirror/requests/" + method, body, headers);
  }

  private static Future<ValidatedResponse> validate(String method, int status, String type, String body) {
    return validator.validate(body.isEmpty() ? ValidatableResponse.create(status)
        : ValidatableResponse.create(status, Buffer.buffer(body), type), method);
  }

  private static void assertValid(String method, HttpResponse<String> reply) {
    await(validate(method, reply.statusCode(), reply.headers().firstValue("Content-Type").orElse(null), reply.body()));
  }

  private static void assertInvalid(String method, int status, String type, String body) {
    assertThat(await(validate(method, status, type, body).<Throwable>map(valid -> null).otherwise(cause -> cause)))
        .isInstanceOf(SchemaValidationException.class);
  }

  private static boolean allows(String method, String arguments) {
    return contract.getSchemaRepository()
        .validator(contract.operation(method).getRequestBody().getContent().get(JSON).getSchema())
        .validate(Json.decodeValue(arguments)).getValid();
  }

  @Test
  void theGatewayHasTheDocumentThatJavaMakes() {
    assertThat(document("Mirror").body()).isEqualTo(OpenApi.of(Mirror.class).encode())
        .doesNotContain("settle", "Secret", "welcome", "a form of its own");
    assertThat(document("without-a-service")).matches(answer -> answer.status() == 404)
        .extracting(HttpApi.Answer::body).asString().contains("no typed service for partition without-a-service");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      numbers   | 200 | {"count":0,"cents":0,"small":0,"weight":0}
      numbers   | 200 | {"count":-1,"cents":9007199254740993,"boxed":2,"small":3,"big":123456789012345678901234567890,\
      "amount":"12.30","weight":0.5,"ratio":1.5,"maybeInt":1,"maybeLong":2,"maybeDouble":2.5,"counts":[1]}
      numbers   | 200 | {"count":0,"cents":0,"small":0,\
      "weight":"NaN","ratio":"-Infinity","maybeDouble":"Infinity","boxed":null,"maybeInt":null}
      times     | 200 | {}
      times     | 200 | {"instant":"2030-01-01T00:00:00.5Z","date":"2030-01-01","dateTime":"2030-01-01T00:00",\
      "time":"12:00","offset":"2030-01-01T00:00+01:00","offsetTime":"12:00Z","duration":"PT1.5S","period":"P1D",\
      "zoned":"2030-01-01T00:00+01:00[Europe/Berlin]","year":"2030","month":"2030-01","day":"--01-01","zone":"UTC",\
      "zoneOffset":"Z","old":1900000000000}
      others    | 200 | {"paid":false,"letter":"a"}
      others    | 200 | {"paid":true,"letter":"a","text":"b","bytes":"-_8","buffer":"-_8","link":"a/b","colour":"blue",\
      "id":"123e4567-e89b-12d3-a456-426614174000","maybe":"c","colours":["RED"],"any":0.1234567890123456789012,\
      "byNumber":{"1":[{"width":1},null],"2":null},"node":[1],"object":{"a":null},"array":[{}],"sized":{"width":2},\
      "figures":[{"kind":"circle","radius":1},null]}
      annotated | 200 | {"first_name":"Ada","id":"0","count":"0"}
      annotated | 200 | {"first_name":"Ada","note":"n","id":"7","count":"8","code":"c","level":1,"point":[1,2],\
      "wrapped":{"gift":{"price":3}}}
      unwrapped | 200 | {"box_width":1}
      figure    | 200 | {"kind":"group","members":[{"kind":"circle","radius":1},{"kind":"group"}]}
      tree      | 200 | {"value":"RED","children":[{"value":"blue","children":[{}]}]}
      optional  | 200 | {"width":1}
      optional  | 204 | [null]
      any       | 200 | {"a":[1]}
      any       | 200 | ["text"]
      any       | 204 | [null]
      decimal   | 200 | ["12.30"]
      list      | 200 | [[{"width":1},null]]
      map       | 200 | {"a":1,"b":null}
      add       | 200 | [0]
      add       | 200 | [0,2]
      greet     | 200 | ["Ada"]
      greet     | 200 | ["Ada",null]
      greet     | 200 | ["Ada","Dr"]
      refuse    | 204 | [false]
      refuse    | 409 | [true]
      bytes     | 200 | ["abc"]
      """)
  void aCallThatTheDocumentAllowsGetsAReplyThatItAllows(String method, int status, String arguments) {
    assertThat(allows(method, arguments)).isTrue();
    HttpResponse<String> reply = call(method, arguments);
    assertThat(reply.statusCode()).as(reply.body()).isEqualTo(status);
    assertValid(method, reply);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      numbers   | {"count":null,"cents":0,"small":0,"weight":0}
      numbers   | {"count":1.5,"cents":0,"small":0,"weight":0}
      numbers   | {"cents":0,"small":0,"weight":0}
      others    | {"colour":"BLUE","paid":false,"letter":"a"}
      annotated | {"id":"0","count":"0"}
      annotated | {"first_name":null,"id":"0","count":"0"}
      figure    | {"radius":1}
      figure    | {"kind":"square"}
      add       | []
      add       | [1,2,3]
      greet     | [{}]
      """)
  void theDocumentAndTheServiceRefuseAWrongCall(String method, String arguments) {
    assertThat(allows(method, arguments)).isFalse();
    HttpResponse<String> reply = call(method, arguments);
    assertThat(reply.body()).contains("UNREADABLE_ARGUMENTS");
    assertValid(method, reply);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      optional | 200 | {}
      optional | 200 | {"width":null}
      optional | 200 | {"width":"1"}
      decimal  | 200 | [12.3]
      add      | 200 | 1
      add      | 200 | [1,2]
      figure   | 200 | {"kind":"circle","members":[]}
      tree     | 200 | {"value":null,"children":[{"value":"GREEN","children":null}]}
      refuse   | 409 | {"code":"SOLD_OUT"}
      """)
  void aWrongReplyFailsTheValidator(String method, int status, String body) {
    assertInvalid(method, status, JSON, body);
  }

  @Test
  void eachLineOfAStreamIsAnItem() {
    HttpResponse<String> reply = call("boxes", "[[{\"width\":1},{\"width\":2}]]");
    assertThat(reply.headers().firstValue("Content-Type")).hasValue(LINES);
    assertThat(reply.body().lines()).hasSize(2).allSatisfy(line -> await(validate("boxes", 200, LINES, line)));
    assertInvalid("boxes", 200, LINES, "{\"width\":[]}");
  }

  @Test
  void anErrorOfTheGatewayIsTheDefaultResponse() {
    HttpResponse<String> reply = call("add", "[1");
    assertThat(reply.body()).contains("INVALID_ARGUMENT");
    assertValid("add", reply);
  }

  @Test
  void callsWithOneKeyTakeEffectOnceOnBothRoutes() {
    String sum = call("add", "[5]", "Idempotency-Key", "once").body();
    assertThat(call("add", "[5]", "Idempotency-Key", "once").body()).isEqualTo(sum);
    assertThat(node.post("Mirror", "[5]", "Borough-Method", "add", "Content-Type", JSON, "Idempotency-Key", "once")
        .body()).isEqualTo(sum);
    assertThat(call("total", null).body()).isEqualTo(sum);
  }

  @Test
  void aPathThatNamesNoOpenMethodIsRefused() {
    assertThat(call("nothing", null).body()).contains("UNKNOWN_METHOD").doesNotContain("settle");
    assertThat(call("settle", "{}").body()).contains("UNKNOWN_METHOD");
    assertThat(call("a%0Ab", null).body()).contains("the path does not end in the name of a method");
    assertThat(call("", null).body()).contains("the path does not end in the name of a method");
    assertThat(call("total", null, "Borough-Method", "add").body()).contains("another method than the path");
  }

  @Test
  void theContentTypeOfAFormIsJsonOnlyForPrograms() {
    String form = "application/x-www-form-urlencoded";
    assertThat(call("greet", "[\"Ada\"]", "Content-Type", form).body()).isEqualTo("[\"Ada\"]");
    assertThat(call("greet", "[\"Ada\"]", "Content-Type", form, "Sec-Fetch-Site", "same-origin").body())
        .contains("UNREADABLE_ARGUMENTS");
  }

  interface Modes {
    @Shared
    Future<Boolean> shared();

    Future<Boolean> plain();
  }

  /** Returns whether a call is a turn. */
  static final class ModesActor extends ServiceActor implements Modes {
    @Override
    public Future<Boolean> shared() {
      return plain();
    }

    @Override
    public Future<Boolean> plain() {
      return Future.succeededFuture(state() instanceof Turn);
    }
  }

  @Test
  void aSharedMethodIsARead() {
    node.deploy(Modes.class, Modes.class, ModesActor::new);
    String path = "/partitions/Modes/requests/";
    assertThat(post(path + "shared", null, "Idempotency-Key", "k").body()).isEqualTo("[false]");
    assertThat(post(path + "shared", null, "Borough-Read", "false").body()).isEqualTo("[true]");
    assertThat(post(path + "plain", null).body()).isEqualTo("[true]");
  }
}
