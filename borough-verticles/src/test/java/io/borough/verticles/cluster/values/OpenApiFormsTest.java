package io.borough.verticles.cluster.values;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.web.OpenApi;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import io.vertx.json.schema.Draft;
import io.vertx.json.schema.JsonSchema;
import io.vertx.json.schema.JsonSchemaOptions;
import io.vertx.json.schema.Validator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A document allows the gateway's replies also where Jackson's annotations change their form. */
@NodeTest
public class OpenApiFormsTest {
  private static final String FIELDS = "/components/schemas/Fields/properties/";

  @RegisterExtension
  private static ServiceNode node = new ServiceNode();

  private static JsonObject document;

  @BeforeAll
  static void deploy() {
    // Some of the forms can only be written, so a deployment would refuse the service.
    node.borough().turns("Forms", turn -> new Forms.Actor().turn(turn));
    document = OpenApi.of(Forms.class);
  }

  private static String call(String method, String arguments) {
    HttpApi.Answer answer = node.call(Forms.class, method, arguments);
    assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    return answer.body();
  }

  private static JsonObject at(String pointer) {
    return (JsonObject) JsonPointer.from(pointer).queryJson(document);
  }

  private static JsonObject resultOf(String method, String type) {
    return at("/paths/~1partitions~1{partition}~1requests~1" + method + "/post/responses/200/content/application~1"
        + type + "/schema");
  }

  private static boolean allows(JsonObject schema, Object value) {
    String whole = schema.copy().put("$defs", at("/components/schemas")).encode();
    return Validator.create(JsonSchema.of(new JsonObject(whole.replace("#/components/schemas/", "#/$defs/"))),
        new JsonSchemaOptions().setDraft(Draft.DRAFT202012).setBaseUri("app://forms")).validate(value).getValid();
  }

  @Test
  void theDocumentAllowsEachFieldOfTheReply() {
    JsonObject reply = new JsonObject(call("fields", "[]"));

    assertThat(reply.fieldNames()).isEqualTo(at("/components/schemas/Fields/properties").fieldNames());
    assertThat(reply.fieldNames().stream().filter(name -> !allows(at(FIELDS + name), reply.getValue(name)))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      digits        | 1
      count         | "1"
      countAsText   | 1
      size          | {"width":1}
      sizeAsText    | {"width":1,"height":2}
      itemsAsText   | [1]
      narrowedItems | [{}]
      single        | 1
      including     | {}
      built         | {"count":1}
      subtype       | {"radius":1}
      """)
  void aFormThatIsKnownAllowsNoOther(String field, String value) {
    assertThat(allows(at(FIELDS + field), Json.decodeValue(value))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\n  \"a\": 1\n}", "[1]", "1", "\"a\"", "true"})
  void aRawValueIsAnyValue(String json) {
    String arguments = JsonArray.of(json).encode();
    Object value = Json.decodeValue(json);

    assertThat(at(FIELDS + "raw")).isEmpty();
    assertThat(Json.decodeValue(call("raw", arguments)))
        .isEqualTo(value instanceof JsonObject ? value : JsonArray.of(value))
        .matches(reply -> allows(resultOf("raw", "json"), reply));
    assertThat(call("rawLines", arguments).lines()).map(Json::decodeValue).containsExactly(value);
    assertThat(allows(resultOf("rawLines", "x-ndjson"), value)).isTrue();
  }

  /** A generator of types would otherwise forbid all fields that are not listed. */
  @Test
  void aClassThatTakesAnyFieldSaysSo() {
    assertThat(call("extensible", "{\"a\":1}")).isEqualTo("{\"a\":1}");
    assertThat(at("/components/schemas/Extensible").getValue("additionalProperties")).isEqualTo(true);
    assertThat(at("/components/schemas").fieldNames()).doesNotContain("ExtensibleInput");
  }
}
