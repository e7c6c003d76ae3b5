package io.borough.impl.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import io.borough.AddedParameter;
import io.borough.testing.UnitTest;
import io.borough.web.OpenApi;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

@UnitTest
class OpenApiDocumentTest {
  private static final String PREFIX = OpenApiDocumentTest.class.getName();

  enum Size { S, M }

  record Item(Integer count) {}

  record Strict(@JsonProperty(required = true) Size size) {}

  record Holder(@JsonProperty(required = true) Item item) {}

  record Page<T>(List<T> rows) {}

  interface Directions {
    Future<Holder> holder(Holder holder);

    Future<Strict> strict(Strict strict);

    Future<Page<Item>> page(@AddedParameter Long after);
  }

  interface Namesakes {
    record Item(String name) {}

    record BoroughError(int mine) {}

    Future<BoroughError> both(Item one, OpenApiDocumentTest.Item other);
  }

  static final class Stars extends JsonSerializer<Object> {
    @Override
    public void serialize(Object value, JsonGenerator json, SerializerProvider provider) throws IOException {
      json.writeString("***");
    }
  }

  @JsonSerialize(using = Stars.class)
  record Pin(int digits) {}

  record Card(Pin pin, @JsonSerialize(using = Stars.class) long number,
      @JsonSerialize(contentUsing = Stars.class) List<Integer> codes) {}

  interface Cards {
    Future<Card> card(Card card);
  }

  record Growing<T>(Chain<List<T>> next) implements Chain<T> {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
  sealed interface Chain<T> {}

  interface Endless {
    Future<Chain<String>> grow();
  }

  private static JsonObject at(JsonObject document, String pointer) {
    return (JsonObject) JsonPointer.from(pointer).queryJson(document);
  }

  private static JsonObject schemasOf(Class<?> service) {
    return at(OpenApi.of(service), "/components/schemas");
  }

  @Test
  void aTypeHasTwoSchemasOnlyWhereItsDirectionsDiffer() {
    assertThat(schemasOf(Directions.class).fieldNames())
        .containsExactly("BoroughError", "Holder", "HolderInput", "Item", "ItemInput", "PageOfItem", "Size", "Strict");
    assertThat(schemasOf(Directions.class).getJsonObject("HolderInput").encode()).contains("schemas/ItemInput");
  }

  sealed interface Standing {}

  record Trial() implements Standing {}

  record Late(Standing before) implements Standing {}

  interface Standings {
    Future<Standing> standing();

    Future<Late> late();
  }

  @Test
  void aSealedTypeIsOneOfItsVariantsWithADiscriminator() {
    JsonObject schemas = schemasOf(Standings.class);

    assertThat(schemas.getJsonObject("Standing")).isEqualTo(new JsonObject("""
        {"oneOf": [{"$ref": "~StandingLate"}, {"$ref": "~StandingTrial"}], "discriminator": {"propertyName": "type",
          "mapping": {"Late": "~StandingLate", "Trial": "~StandingTrial"}}}""".replace("~", SchemaComponents.PATH)));
    assertThat(schemas.getJsonObject("StandingTrial")).isEqualTo(new JsonObject("""
        {"type": "object", "properties": {"type": {"type": "string", "const": "Trial"}}, "required": ["type"]}"""));
    assertThat(at(schemas, "/Late/properties").fieldNames()).containsExactly("before");
  }

  @Test
  void aBodyIsOptionalWhenAllParametersWereAdded() {
    assertThat(at(OpenApi.of(Directions.class), "/paths/~1partitions~1{partition}~1requests~1page/post/requestBody"))
        .isEqualTo(new JsonObject("""
            {"required": false, "content": {"application/json": {"schema": {"type": "array", "minItems": 1,
              "maxItems": 1,
              "prefixItems": [{"anyOf": [{"type": "integer", "format": "int64"}, {"type": "null"}]}]}}}}"""));
  }

  @Test
  void typesOfOneSimpleNameHaveTheirFullNames() {
    assertThat(schemasOf(Namesakes.class).fieldNames()).containsExactly("BoroughError", PREFIX + ".Item",
        PREFIX + ".Namesakes.BoroughError", PREFIX + ".Namesakes.Item");
  }

  @Test
  void aCustomSerializerGivesAnOpenSchemaAndAWarning() {
    List<String> warnings = new ArrayList<>();
    JsonObject schemas = at(OpenApiDocument.of(Cards.class, warnings::add), "/components/schemas");
    assertThat(warnings).map(line -> line.substring(PREFIX.length(), line.indexOf(' ')))
        .containsExactly("$Card.codes", "$Card.number", "$Card.pin");
    assertThat(List.of("pin", "number", "codes/items"))
        .allSatisfy(field -> assertThat(at(schemas, "/Card/properties/" + field).fieldNames())
            .containsExactly("description"));
    assertThat(at(schemas, "/CardInput/properties/number").getString("format")).isEqualTo("int64");
  }

  @Test
  void aTypeThatContainsEverLargerFormsOfItselfEnds() {
    List<String> warnings = new ArrayList<>();
    assertThat(at(OpenApiDocument.of(Endless.class, warnings::add), "/components/schemas").size()).isLessThan(100);
    assertThat(warnings).hasSize(1);
  }

  @Test
  void aClassThatIsNoServiceIsRefused() {
    assertThatThrownBy(() -> OpenApi.of(String.class)).hasMessageContaining("is not an interface");
  }
}
