package io.borough.impl.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.type.TypeReference;
import io.borough.Payload;
import io.borough.codec.Codec;
import io.borough.impl.codec.fields.JsonReading;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Values whose classes have changed where no schema check has seen it. */
@UnitTest
class ChangedFieldsTest {
  record Price(long cents) {}

  record NewPrice(long priceCents) {}

  record Aliased(@JsonAlias("cents") long priceCents, String note) {}

  @JsonIgnoreProperties("cents")
  record Confirmed(long points) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Part(String note) {}

  record Wider(long cents, long tax) {}

  record Cart(Map<String, List<NewPrice>> lines, String owner) {}

  static class Bean {
    public long priceCents;
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type", visible = true)
  @JsonSubTypes(@JsonSubTypes.Type(value = Paid.class, name = "paid"))
  interface Charge {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Paid(NewPrice price, Long priceCents) implements Charge {}

  @JsonInclude(JsonInclude.Include.NON_DEFAULT)
  static class Helped {
    public long cents;
    public String note;
    @JsonUnwrapped(prefix = "net_")
    public Bean net = new Bean();

    @JsonInclude
    public String getLabel() {
      return cents + " cents";
    }
  }

  static class Open {
    public String note;
    private final Map<String, Object> rest = new HashMap<>();

    @JsonAnySetter
    void put(String name, Object value) {
      rest.put(name, value);
    }

    @JsonAnyGetter
    Map<String, Object> rest() {
      return rest;
    }
  }

  @JsonFormat(with = JsonFormat.Feature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
  record AnyCase(long cents, String note) {}

  enum Plan { FREE, PAID }

  record Subscription(Plan plan) {}

  @Test
  void aRenamedFieldIsRefusedWithBothRemedies() {
    Buffer stored = Codec.of(Price.class).encode(new Price(500));

    assertRefused(() -> Codec.of(NewPrice.class).decode(stored));
    assertRefused(() -> Codec.of(Bean.class).decode(stored));
    assertRefused(() -> Payload.of(new Price(500)).body(NewPrice.class));
    assertRefused(() -> Codec.generic(new TypeReference<List<NewPrice>>() {}).decode(json("[{'cents':500}]")));
  }

  @Test
  void aGetterOfTheFormerNameHidesNoRename() {
    record Shimmed(long priceCents, String note) {
      public long getCents() {
        return priceCents;
      }
    }

    assertRefused(() -> read(Shimmed.class, "{'cents':500,'note':'a'}"));
    assertThat(read(Shimmed.class, "{'cents':500,'priceCents':500}")).isEqualTo(new Shimmed(500, null));
  }

  @Test
  void aRenamedFieldIsRefusedAtAnyDepthAndWithinVariants() {
    assertRefused(() -> read(Cart.class, "{'lines':{'a':[{'priceCents':1},{'cents':500}]},'owner':'ann'}"));
    assertRefused(() -> read(Charge.class, "{'type':'paid','cents':500}"));
    assertRefused(() -> read(Charge.class, "{'cents':500,'type':'paid'}"));
    assertRefused(() -> read(Charge.class, "{'price':{'cents':500},'type':'paid','priceCents':1}"));
  }

  @Test
  void aFieldThatOnlyComesOrOnlyGoesIsRead() {
    assertThat(read(Wider.class, "{'cents':500}")).isEqualTo(new Wider(500, 0));
    assertThat(read(Price.class, "{'tax':{'a':[{'b':1}]},'cents':500,'more':[{}]}")).isEqualTo(new Price(500));
    assertThat(read(Cart.class, "{'lines':{'a':[{'priceCents':1,'more':{'owner':[]}}]}}").owner()).isNull();
  }

  @Test
  void anAnnotationSaysWhatWasMeant() {
    assertThat(read(Aliased.class, "{'cents':500}")).isEqualTo(new Aliased(500, null));
    assertThat(read(Confirmed.class, "{'cents':500}")).isEqualTo(new Confirmed(0));
    assertThat(read(Part.class, "{'cents':500}")).isEqualTo(new Part(null));
    assertThat(read(Open.class, "{'cents':500}").rest).containsEntry("cents", 500);
    assertThat(read(AnyCase.class, "{'CENTS':500}").cents()).isEqualTo(500);
  }

  @Test
  void aClassReadsWhatItWrites() {
    Helped helped = new Helped();
    helped.net.priceCents = 5;
    Buffer stored = Codec.of(Helped.class).encode(helped);
    Codec<Charge> charges = Codec.of(Charge.class);

    assertThat(stored.toJsonObject().fieldNames()).containsExactlyInAnyOrder("label", "net_priceCents");
    assertThat(Codec.of(Helped.class).decode(stored).net.priceCents).isEqualTo(5);
    assertThat(charges.decode(charges.encode(new Paid(null, null)))).isEqualTo(new Paid(null, null));
  }

  static final class Job {
    public final String name;
    public int retries = 3;

    @JsonCreator
    Job(@JsonProperty("name") String name) {
      this.name = Objects.requireNonNull(name);
    }
  }

  @Test
  void anInitializerCountsBesideACreatorThatRefusesNull() {
    assertThat(JsonValues.fromLine(json("{'name':'x'}"), Job.class, JsonReading.REQUEST))
        .hasFieldOrPropertyWithValue("retries", 3);
  }

  @Test
  void aNumberForAnEnumIsReadOnlyWhereItIsStored() {
    assertThat(read(Subscription.class, "{'plan':1}").plan()).isEqualTo(Plan.PAID);
    assertThatIllegalArgumentException().isThrownBy(() -> Payload.of(JsonObject.of("plan", 1)).body(Subscription.class))
        .withMessageContaining("plan");
  }

  private static void assertRefused(ThrowingCallable reading) {
    assertThatIllegalArgumentException().isThrownBy(reading)
        .withMessageContainingAll("priceCents", "@JsonProperty(\"cents\")", "@JsonIgnoreProperties(\"cents\")");
  }

  private static <T> T read(Class<T> type, String text) {
    return Codec.of(type).decode(json(text));
  }

  private static Buffer json(String text) {
    return Buffer.buffer(text.replace('\'', '"'));
  }
}
