package io.borough.impl.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.borough.Payload;
import io.borough.ViewRow;
import io.borough.codec.Codec;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.codec.sealed.SealedTypes;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The bytes of sealed types, through the codecs, payloads and rows that applications use. */
@UnitTest
class SealedValuesTest {
  private static final String NAMED = "{\"type\":\"Active\",\"cents\":5}";
  private static final String BARE = "{\"cents\":5}";
  private static final Active ACTIVE = new Active(5);

  sealed interface Standing {}

  sealed interface Paying extends Standing {}

  sealed interface Billed {}

  private record Trial() implements Standing {}

  record Active(long cents) implements Paying, Billed {}

  @JsonTypeName("Late")
  record Overdue(BigDecimal owed, Standing before) implements Paying {}

  enum Ended implements Standing { LEFT, BANNED { } }

  sealed interface Result<T> {}

  record Ok<T>(T value) implements Result<T> {}

  record Failed<T>(String why) implements Result<T> {}

  record Box<T>(T content) {}

  private static <T> void stores(Codec<T> codec, T value, String json) {
    assertThat(codec.encode(value)).hasToString(json.replace('\'', '"'));
    assertThat(read(codec, json)).isEqualTo(value);
  }

  private static <T> T read(Codec<T> codec, String json) {
    return codec.decode(Buffer.buffer(json.replace('\'', '"')));
  }

  private static String sent(Object body) {
    return BodyCodec.encode(Payload.of(body).body()).bytes().toString();
  }

  @Test
  void aValueOfASealedTypeHasItsName() {
    for (Codec<Standing> codec : List.of(Codec.of(Standing.class), StateCodecs.of(Standing.class))) {
      stores(codec, ACTIVE, NAMED);
      stores(codec, new Trial(), "{'type':'Trial'}");
      stores(codec, Ended.BANNED, "['Ended','BANNED']");
      stores(codec, new Overdue(new BigDecimal("12.30"), ACTIVE),
          "{'type':'Late','owed':12.30,'before':" + NAMED + "}");
    }
    stores(Codec.of(Paying.class), ACTIVE, NAMED);
    stores(Codec.of(Billed.class), ACTIVE, NAMED);
  }

  @Test
  void aSealedTypeMayBeGenericAndLieWithinOtherTypes() {
    record All(Optional<Standing> one, Map<String, List<Standing>> many, Map<String, Standing> byName,
        Box<Standing> boxed, Result<Standing> result) {}

    stores(Codec.generic(new TypeReference<List<Result<Active>>>() {}), List.of(new Ok<>(ACTIVE), new Failed<>("no")),
        "[{'type':'Ok','value':{'cents':5}},{'type':'Failed','why':'no'}]");
    stores(Codec.of(All.class), new All(Optional.of(ACTIVE), Map.of("a", List.of(ACTIVE)), Map.of("a", ACTIVE),
        new Box<>(ACTIVE), new Ok<>(ACTIVE)), ("{'one':%,'many':{'a':[%]},'byName':{'a':%},'boxed':{'content':%},"
            + "'result':{'type':'Ok','value':%}}").replace("%", NAMED));
  }

  @Test
  void theNameMayComeLastButMustBeKnown() {
    Codec<Standing> codec = Codec.of(Standing.class);

    assertThat(read(codec, "{'owed':12.30,'before':{'cents':5,'type':'Active'},'type':'Late'}"))
        .isEqualTo(new Overdue(new BigDecimal("12.30"), ACTIVE));
    assertThatIllegalArgumentException().isThrownBy(() -> read(codec, "{'cents':1.5,'type':'Active'}"));
    for (String json : List.of(BARE, "{}", "{'type':null}", "{'type':'Gone'}", "'Trial'", "5")) {
      assertThatIllegalArgumentException().isThrownBy(() -> read(codec, json))
          .withMessageContaining("[Active, Ended, Late, Trial]");
    }
  }

  @Test
  void aVariantHasNoNameWhereItsOwnClassIsDeclared() {
    record Own(Active one, List<List<Active>> many, Optional<Active> maybe, Box<Active> boxed,
        @JsonUnwrapped Active flat) {}

    stores(Codec.of(Active.class), ACTIVE, BARE);
    stores(StateCodecs.of(Active.class), ACTIVE, BARE);
    stores(Codec.generic(new TypeReference<Map<String, List<Active>>>() {}), Map.of("a", List.of(ACTIVE)),
        "{'a':[" + BARE + "]}");
    stores(Codec.of(Own.class), new Own(ACTIVE, List.of(List.of(ACTIVE)), Optional.of(ACTIVE), new Box<>(ACTIVE),
        ACTIVE), "{'one':%,'many':[[%]],'maybe':%,'boxed':{'content':%},'cents':5}".replace("%", BARE));
    assertThat(JacksonObjects.partsReader(Active.class).hasShape()).isTrue();
  }

  @Test
  void aVariantIsReadWithItsNameButNotWithThatOfASibling() {
    assertThat(read(Codec.of(Active.class), NAMED)).isEqualTo(ACTIVE);
    assertThat(read(Codec.of(Active.class), "{'type':{'a':1},'cents':5}")).isEqualTo(ACTIVE);
    for (String json : List.of("{'type':'Trial'}", "{'cents':5,'type':'Trial'}")) {
      assertThatIllegalArgumentException().isThrownBy(() -> read(Codec.of(Active.class), json))
          .withMessageContaining("the variant Trial, and not Active");
    }
    assertThatIllegalArgumentException().isThrownBy(() -> read(Codec.of(Trial.class), NAMED));
  }

  @Test
  void aVariantHasItsNameWhereNothingIsDeclared() {
    Map<Object, String> bodies = Map.of(ACTIVE, "%", List.of(ACTIVE), "[%]", Map.of("a", ACTIVE), "{\"a\":%}",
        JsonObject.of("b", JsonArray.of(ACTIVE)), "{\"b\":[%]}", new Box<>(ACTIVE), "{\"content\":%}");
    bodies.forEach((body, json) -> {
      assertThat(sent(body)).isEqualTo(json.replace("%", NAMED));
      assertThat(JsonMappers.asRelease14(() -> sent(body))).isEqualTo(json.replace("%", BARE));
    });
    assertThat(Payload.of(ACTIVE).body(Standing.class)).isEqualTo(ACTIVE);
    assertThat(Payload.of(new JsonArray(sent(List.of(ACTIVE, new Trial(), Ended.LEFT)))).body(Standing[].class))
        .containsExactly(ACTIVE, new Trial(), Ended.LEFT);
    assertThat(ViewRow.of("a", ACTIVE).value()).hasToString(NAMED);
    assertThat(ViewRow.of("a", List.of(ACTIVE)).value()).hasToString("[" + NAMED + "]");
  }

  abstract static sealed class Shape {}

  static final class Dot extends Shape {}

  static non-sealed class Circle extends Shape {
    public int radius = 2;
  }

  @Test
  void aSealedClassHasVariantsTooButNoUnknownSubclass() {
    Codec<Shape> codec = StateCodecs.of(Shape.class);

    assertThat(codec.decode(codec.encode(new Dot()))).isInstanceOf(Dot.class);
    assertThat(codec.encode(new Circle())).hasToString("{\"type\":\"Circle\",\"radius\":2}");
    assertThatIllegalArgumentException().isThrownBy(() -> codec.encode(new Circle() { }))
        .withMessageContaining("make its superclass sealed");
  }

  sealed interface Twins {
    record Same() implements Twins {}
  }

  record Same() implements Twins {}

  sealed interface Typed {}

  record Card(String type) implements Typed {}

  sealed interface Open {}

  non-sealed interface Branch extends Open {}

  @Test
  void theNameOfAVariantIsNeitherAMissingFieldNorAnUnknownOne() {
    assertThat(read(Codec.of(Active.class), "{'cents':5,'added':1}")).isEqualTo(ACTIVE);
    assertThat(read(Codec.of(Active.class), "{'type':'Active'}")).isEqualTo(new Active(0));
    assertThatIllegalArgumentException().isThrownBy(() -> read(Codec.of(Standing.class), "{'type':'Active','cnts':5}"))
        .withMessageContainingAll("cnts", "cents");
  }

  @Test
  void aClashIsRefusedOnlyWhereTheSealedTypeIsDeclared() {
    Map.of(Twins.class, "@JsonTypeName", Typed.class, "@JsonProperty(\"kind\")", Open.class, "make it sealed")
        .forEach((type, remedy) ->
            assertThatIllegalArgumentException().isThrownBy(() -> StateCodecs.of(type)).withMessageContaining(remedy));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.generic(new TypeReference<Map<Standing, Long>>() {})).withMessageContaining("Standing");
    stores(StateCodecs.of(Card.class), new Card("visa"), "{'type':'visa'}");
    assertThat(sent(new Card("visa"))).isEqualTo("{\"type\":\"visa\"}");
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  @JsonSubTypes(@JsonSubTypes.Type(value = Listed.class, name = "listed"))
  sealed interface Marked {}

  record Listed() implements Marked {}

  record Forgotten(int count) implements Marked {}

  @Test
  void aVariantThatIsNotListedIsReadByTheNameThatJacksonWrites() {
    stores(Codec.of(Marked.class), new Listed(), "{'kind':'listed'}");
    stores(Codec.of(Marked.class), new Forgotten(1), "{'kind':'SealedValuesTest$Forgotten','count':1}");
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
  interface Wrapped {}

  record Refund(int cents) implements Wrapped {}

  @Test
  void anAnnotatedClassHasItsNameWhereNothingIsDeclared() {
    List<Object> both = List.of(new Listed(), new Refund(5));

    assertThat(sent(both)).isEqualTo("[{\"kind\":\"listed\"},{\"Refund\":{\"cents\":5}}]");
    assertThat(JsonMappers.asRelease14(() -> sent(both))).isEqualTo("[{},{\"cents\":5}]");
    assertThat(sent(new Listed())).isEqualTo("{\"kind\":\"listed\"}");
  }

  static final class Computed {
    public Standing getOne() {
      return ACTIVE;
    }

    public List<Standing> getMany() {
      return List.of(ACTIVE);
    }
  }

  /** Release 14 could send a sealed type only in a property that is not read, and its digests have those bytes. */
  @Test
  void asRelease14OnlyAPropertyThatIsReadHasTheName() {
    record Holder(Computed computed, Standing read) {}

    JsonObject bare = new JsonObject(BARE);
    assertThat(new JsonObject(JsonMappers.asRelease14(() -> sent(new Holder(new Computed(), ACTIVE)))))
        .isEqualTo(JsonObject.of("computed", JsonObject.of("one", bare, "many", JsonArray.of(bare)),
            "read", new JsonObject(NAMED)));
  }

  sealed interface Contact {}

  record Phone(@JsonValue String digits) implements Contact {}

  record Letter(@JsonProperty("kind") String type) implements Contact {}

  @Test
  void aVariantKeepsItsOwnAnnotations() {
    stores(Codec.of(Contact.class), new Phone("12"), "['Phone','12']");
    assertThat(Codec.of(Contact.class).encode(new Letter("a")).toJsonObject())
        .isEqualTo(JsonObject.of("type", "Letter", "kind", "a"));
  }

  @Test
  void theModuleMayBeRegisteredWithTheApplicationsMapperToo() throws IOException {
    ObjectMapper mapper = JsonMappers.derive(new ObjectMapper().registerModule(new SealedTypes(() -> false)));

    assertThat(mapper.writeValueAsString(List.of(ACTIVE))).isEqualTo("[" + NAMED + "]");
    assertThat(mapper.readValue(NAMED, Active.class)).isEqualTo(mapper.readValue(NAMED, Standing.class));
    assertThat(mapper.readValue("{\"kind\":\"SealedValuesTest$Forgotten\"}", Marked.class)).isEqualTo(new Forgotten(0));
  }

  @JsonSubTypes(@JsonSubTypes.Type(value = Renamed.class, names = {"New", "Old"}))
  sealed interface Aliased {}

  record Renamed() implements Aliased {}

  @Test
  void aVariantMayBeReadByAFormerName() {
    stores(Codec.of(Aliased.class), new Renamed(), "{'type':'New'}");
    assertThat(read(Codec.of(Aliased.class), "{'type':'Old'}")).isEqualTo(new Renamed());
  }

  @JsonDeserialize(as = Only.class)
  sealed interface Single {}

  record Only(int count) implements Single {}

  sealed interface Code {
    @JsonValue
    String text();

    @JsonCreator
    static Code of(String text) {
      return new Plain(text);
    }
  }

  record Plain(String text) implements Code {}

  static final class AsCents extends JsonSerializer<Standing> {
    @Override
    public void serialize(Standing value, JsonGenerator json, SerializerProvider provider) throws IOException {
      json.writeNumber(((Active) value).cents());
    }
  }

  static final class OfCents extends JsonDeserializer<Standing> {
    @Override
    public Standing deserialize(JsonParser parser, DeserializationContext context) throws IOException {
      return new Active(parser.getLongValue());
    }
  }

  @Test
  void aTypeOrAFieldWithAFormOfItsOwnKeepsIt() {
    record Fields(@JsonDeserialize(as = Active.class) Standing as,
        @JsonSerialize(using = AsCents.class) @JsonDeserialize(using = OfCents.class) Standing one,
        @JsonSerialize(contentUsing = AsCents.class) @JsonDeserialize(contentUsing = OfCents.class) List<Standing> list,
        @JsonSerialize(contentUsing = AsCents.class) @JsonDeserialize(contentUsing = OfCents.class)
        Map<String, Standing> map) {}

    stores(Codec.of(Single.class), new Only(1), "{'count':1}");
    stores(Codec.of(Code.class), new Plain("a"), "'a'");
    stores(Codec.of(Fields.class), new Fields(ACTIVE, ACTIVE, List.of(ACTIVE), Map.of("a", ACTIVE)),
        "{'as':{'cents':5},'one':5,'list':[5],'map':{'a':5}}");
  }

  @Test
  void aModuleOfTheApplicationKeepsItsForm() throws IOException {
    ObjectMapper mapper = JsonMappers.derive(new ObjectMapper().registerModule(new SimpleModule()
        .addSerializer(Standing.class, new AsCents()).addDeserializer(Standing.class, new OfCents())));

    assertThat(mapper.writerFor(Standing[].class).writeValueAsString(new Standing[] {ACTIVE})).isEqualTo("[5]");
    assertThat(mapper.readValue("[5]", Standing[].class)).containsExactly(ACTIVE);
  }
}
