package io.borough.impl.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.borough.Payload;
import io.borough.codec.Codec;
import io.borough.impl.codec.JsonMappers;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.DatabindCodec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The JSON of values is a format: nodes of earlier releases send, store and read these bytes. */
@UnitTest
class JsonFormatTest {
  record Order(BigDecimal price, List<BigDecimal> parts, float ratio, double weight, long id, Buffer bytes, Instant at,
      String text) {}

  private static final Order ORDER = new Order(new BigDecimal("12.30"), List.of(new BigDecimal("1E+3")), 0.1f,
      Double.NaN, Long.MAX_VALUE, Buffer.buffer("???"), Instant.ofEpochSecond(1, 5), "\u00e9\ud800");
  private static final String REST = "\"ratio\":0.1,\"weight\":\"NaN\",\"id\":9223372036854775807,\"bytes\":\"Pz8_\","
      + "\"at\":\"1970-01-01T00:00:01.000000005Z\",\"text\":\"\u00e9\\uD800\"}";
  private static final String SENT = "{\"price\":\"12.30\",\"parts\":[\"1E+3\"]," + REST;
  private static final String STORED = "{\"price\":12.30,\"parts\":[1E+3]," + REST;

  @Test
  void valuesAreSentAsTheseBytes() {
    assertThat(BodyCodec.encode(ORDER).bytes()).hasToString(SENT);
    assertThat(JsonValues.toLine(ORDER, Order.class)).hasToString(SENT + "\n");
    Type[] types = {Order.class, Long.class, int.class};
    JsonText arguments = JsonValues.toText(new Object[] {ORDER, null, 7}, types);
    assertThat(arguments.bytes()).hasToString("[" + SENT + ",null,7]");
    assertThat(JsonValues.fromBody(arguments, types)).containsExactly(ORDER, null, 7);
  }

  @Test
  void valuesAreStoredAsTheseBytes() {
    assertThat(Codec.of(Order.class).encode(ORDER)).hasToString(STORED);
    assertThat(Codec.of(Order.class).decode(Buffer.buffer(STORED))).isEqualTo(ORDER);
  }

  /** The checksum of a request with an id covers these bytes, whichever node's gateway has made them. */
  @Test
  void aClientsJsonIsCompactedAsVertxEncodesIt() {
    Buffer json = Buffer.buffer("{ \"a\" : [1, 0.5, true, null], /* why */ \"\\u0062\": \"\ud83d\ude00\\/\\n\" }");
    assertThat(JsonText.compact(json).bytes()).isEqualTo(new JsonObject(json).toBuffer());
  }

  @Test
  void halfASurrogatePairInAKeyIsRefusedAtItsSender() {
    assertThatIllegalArgumentException().isThrownBy(() -> JsonValues.toText(Map.of("\ud800", 1), Map.class));
    assertThatIllegalArgumentException().isThrownBy(() -> Codec.json().encode(JsonObject.of("\ud800", 1)));
  }

  @Test
  void whatAHandlerChangesInABodyCounts() {
    Payload payload = Payload.of(JsonText.of(Buffer.buffer(STORED)));
    payload.<JsonObject>body().put("id", 1);
    assertThat(payload.body(Order.class).id()).isOne();
    assertThat(BodyCodec.encode(payload.rawBody()).bytes().toString()).contains("\"id\":1,");
  }

  @Test
  void aModuleOfTheApplicationWinsOverBoroughsForm() throws IOException {
    SimpleModule days = new SimpleModule().addSerializer(LocalDate.class, new JsonSerializer<>() {
      @Override
      public void serialize(LocalDate date, JsonGenerator json, SerializerProvider provider) throws IOException {
        json.writeNumber(date.toEpochDay());
      }
    }).addDeserializer(LocalDate.class, new JsonDeserializer<>() {
      @Override
      public LocalDate deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        return LocalDate.ofEpochDay(parser.getLongValue());
      }
    });
    ObjectMapper mapper = JsonMappers.derive(new ObjectMapper().registerModule(days));
    assertThat(mapper.writeValueAsString(LocalDate.ofEpochDay(7))).isEqualTo("7");
    assertThat(mapper.readValue("7", LocalDate.class)).isEqualTo(LocalDate.ofEpochDay(7));
  }

  record Late(int count) {}

  record Renamed(int count) {}

  interface Renaming {
    @JsonProperty("n")
    int count();
  }

  @Test
  void vertxsMapperIsFollowedAndNeverChanged() {
    Buffer fraction = Buffer.buffer("{\"count\":1.9}");
    assertThatIllegalArgumentException().isThrownBy(() -> Codec.of(Late.class).decode(fraction));
    assertThat(Json.decodeValue(fraction, Late.class)).isEqualTo(new Late(1));
    JsonValues.requireKept(Renamed.class, true);
    DatabindCodec.mapper().addMixIn(Renamed.class, Renaming.class);
    assertThat(Codec.of(Renamed.class).encode(new Renamed(1))).hasToString("{\"n\":1}");
    assertThat(JsonValues.toText(new Late(1), Late.class).bytes()).hasToString("{\"count\":1}");
    DatabindCodec.mapper().registerModule(new SimpleModule().addSerializer(Late.class, ToStringSerializer.instance)
        .addDeserializer(Late.class, new JsonDeserializer<>() {
          @Override
          public Late deserialize(JsonParser parser, DeserializationContext context) {
            return new Late(1);
          }
        }));
    assertThat(Codec.of(Late.class).decode(Buffer.buffer("\"any\""))).isEqualTo(new Late(1));
    assertThat(JsonValues.toText(new Late(1), Late.class).bytes()).hasToString("[\"Late[count=1]\"]");
    assertThat(Codec.of(Late.class).encode(new Late(1))).hasToString("\"Late[count=1]\"");
  }
}
