package io.borough.verticles.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.borough.codec.Codec;
import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.ActorSchema.Signature;
import io.borough.impl.schema.Difference;
import io.borough.impl.schema.Hazard;
import io.borough.impl.schema.Hazard.Evidence;
import io.borough.impl.schema.Hazard.Holder;
import io.borough.impl.schema.Hazards;
import io.borough.impl.schema.Shape;
import io.borough.impl.service.ActorCalls;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which stored bytes a change harms, and how sure that is. */
@UnitTest
class HazardsTest {
  private static final String FLAT = "{'city':'Oslo','address':{'street':'a'}}";

  record Street(String street) {}

  record Address(String street, String city) {}

  record Flat(String city, Street address) {}

  record Nested(Address address) {}

  /** Returns the evidence of the hazards that harm JSON. Each type is that of a value, an argument and a result. */
  private static Stream<Evidence> harming(Holder holder, String json, Class<?>... releases) {
    List<ActorSchema> schemas = Stream.of(releases).map(Declaring::valueOf).map(each -> new ActorSchema(0, false,
        each.values(), Map.of(), Map.of("m", List.of(new Signature(List.of(Shape.ANY, each.values().get("v")),
            each.values().get("v")))), each.types())).toList();
    int last = releases.length - 1;
    return Hazards.of("p", schemas.subList(0, last), schemas.get(last),
            ActorCalls.stateOf(new Declaring().value("v", Codec.of(releases[last])))).stream()
        .filter(each -> each.holder() == holder && each.harms().test(Buffer.buffer(json.replace('\'', '"'))))
        .map(Hazard::evidence);
  }

  @Test
  void aMoveIsFoundInEitherDirectionAtAnyDepthAndOverTwoReleases() {
    record Both(String city, Address address) {}

    record Old(Map<String, List<Flat>> all, Old left, Old right) {}

    record New(Map<String, List<Nested>> all, New left, New right) {}

    assertThat(harming(Holder.VALUE, "{'address':{'city':'Oslo'}}", Nested.class, Flat.class))
        .containsExactly(Evidence.SCHEMAS);
    assertThat(harming(Holder.VALUE, FLAT, Flat.class, Both.class, Nested.class)).containsExactly(Evidence.SCHEMAS);
    assertThat(harming(Holder.VALUE, "{'left':{'all':{'a':[{}," + FLAT + "]}}}", Old.class, New.class))
        .containsExactly(Evidence.SCHEMAS);
    assertThat(harming(Holder.ARGUMENTS, "[1," + FLAT + "]", Flat.class, Nested.class))
        .containsExactly(Evidence.SCHEMAS);
    assertThat(harming(Holder.RESULT, FLAT, Flat.class, Nested.class)).containsExactly(Evidence.BYTES);
  }

  static final class Lazy {
    public Address address;

    @JsonAnySetter
    void other(String name, String city) {
      address = new Address(null, city);
    }
  }

  @Test
  void aMoveHarmsNothingThatIsEmptyCopiedConfirmedAcceptedOrReadByTheClass() {
    @JsonIgnoreProperties("city")
    record Confirmed(Address address) {}

    record Later(Address address, String note) {}

    assertThat(harming(Holder.VALUE, "{'city':null}", Flat.class, Nested.class)).isEmpty();
    assertThat(harming(Holder.VALUE, "{'city':'a','address':{'city':'a'}}", Flat.class, Nested.class)).isEmpty();
    assertThat(harming(Holder.VALUE, FLAT, Flat.class, Confirmed.class)).isEmpty();
    assertThat(harming(Holder.VALUE, FLAT, Flat.class, Nested.class, Later.class)).isEmpty();
    assertThat(harming(Holder.VALUE, "{'city':'a'}", Flat.class, Lazy.class)).isEmpty();
  }

  @Test
  void aMoveIntoAListAndAMapWithUntypedKeysAreGuesses() {
    record Old(String city, List<Street> stops, Map<Long, Long> counts) {}

    record New(List<Address> stops, Map<Object, Long> counts) {}

    assertThat(harming(Holder.VALUE, "{'city':'a','stops':[{}],'counts':{'7':1}}", Old.class, New.class))
        .containsExactly(Evidence.SCHEMAS, Evidence.SCHEMAS);
  }

  @Test
  void aNarrowerTypeHarmsTheValuesThatItCannotHold() {
    record Profile(String name) {}

    @JsonIgnoreProperties("points")
    record Confirmed(String name) {}

    record Boxed(List<Long> all, Long cents) {}

    record Primitive(List<Long> all, long cents) {}

    String points = "{'name':'a','points':70}";
    assertThat(harming(Holder.VALUE, points, JsonObject.class, Profile.class)).containsExactly(Evidence.SCHEMAS);
    assertThat(harming(Holder.VALUE, points, JsonObject.class, Confirmed.class)).isEmpty();
    assertThat(harming(Holder.VALUE, "{'name':'a','points':null}", JsonObject.class, Profile.class)).isEmpty();
    assertThat(harming(Holder.VALUE, "{'cents':null}", Boxed.class, Primitive.class)).containsExactly(Evidence.SCHEMAS);
    assertThat(harming(Holder.VALUE, "{'all':[]}", Boxed.class, Primitive.class)).containsExactly(Evidence.SCHEMAS);
    assertThat(harming(Holder.VALUE, "{'all':[null],'cents':5,'computed':1}", Boxed.class, Primitive.class)).isEmpty();
  }

  enum State { HELD, PAID }

  enum Fewer { PAID }

  @Test
  void aStoredResultIsHarmedIfItIsUnreadableReinterpretedOrWhollyLost() {
    record Price(long cents) {}

    record Both(long cents, long amount) {}

    record Amount(long amount) {}

    assertThat(harming(Holder.RESULT, "'HELD'", State.class, Fewer.class)).containsExactly(Evidence.BYTES);
    assertThat(harming(Holder.RESULT, "'PAID'", State.class, Fewer.class)).isEmpty();
    assertThat(harming(Holder.RESULT, "5", Long.class, Integer.class)).isEmpty();
    assertThat(harming(Holder.RESULT, "5", Long.class, Instant.class)).containsExactly(Evidence.BYTES);
    assertThat(harming(Holder.RESULT, "{'cents':5}", Price.class, Both.class, Amount.class))
        .containsExactly(Evidence.BYTES);
  }

  @Test
  void aStoredResultThatLosesAFieldAfterAnUnrelatedOneHasComeIsAGuess() {
    record Quote(String item, long cents) {}

    record Both(String item, long cents, String amount) {}

    record Amount(String item, String amount) {}

    @JsonIgnoreProperties("cents")
    record Confirmed(String item, String amount) {}

    assertThat(SchemaComparison.ofActor("p", List.of(Declaring.valueOf(Quote.class), Declaring.valueOf(Both.class)),
        Declaring.valueOf(Amount.class))).extracting(Difference::kind).contains(Difference.Kind.MISREADS_STATE);
    assertThat(harming(Holder.RESULT, "{'cents':5}", Quote.class, Both.class, Amount.class))
        .containsExactly(Evidence.BYTES);
    assertThat(harming(Holder.RESULT, "{'cents':5,'amount':'5'}", Quote.class, Both.class, Amount.class)).isEmpty();
    assertThat(harming(Holder.RESULT, "{'cents':5}", Quote.class, Both.class, Confirmed.class)).isEmpty();
  }

  @Test
  void aCompoundKeyIsHarmedExactlyIfItsFloatHasOtherBytesAsADouble() {
    record Old(String shop, int shelf, float price) {}

    record New(String shop, long shelf, double price) {}

    Hazard hazard = Hazards.of("p", List.of(new Declaring().table("t", Old.class, Long.class).schema()),
        new Declaring().table("t", New.class, Long.class).schema(), List.of()).get(0);

    for (String price : List.of("19.99", "0.5", "0", "-0.1", "100", "NaN")) {
      Buffer stored = Codec.ordered(Old.class).encode(new Old("a\0", 0, Float.parseFloat(price)));
      assertThat(hazard.harms().test(stored)).as(price)
          .isNotEqualTo(stored.equals(Codec.ordered(New.class).encode(new New("a\0", 0, Double.parseDouble(price)))));
    }
  }
}
