package io.borough.impl.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.borough.Entry;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.codec.Codec;
import io.borough.impl.client.sweep.StoredVersion;
import io.borough.impl.service.ActorCalls;
import io.borough.testing.UnitTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which stored bytes a migration must not leave, and which ones right programs have. */
@UnitTest
class OldFormsTest {
  private static final String PRICE = "{\"cents\":500}";

  record Price(long cents) {}

  record Renamed(long priceCents) {}

  record Empty() {}

  record Points(long points) {}

  /** Returns the forms of the last type, where each type is the next version and has a migration. */
  private static OldForms formsOf(Class<?>... types) {
    List<ActorSchema> history = IntStream.range(0, types.length).mapToObj(version -> {
      ActorSchema schema = new Holder().value(types[version]).schema();
      return new ActorSchema(version, version > 0, schema.values(), Map.of(), Map.of(), schema.types());
    }).toList();
    return new OldForms(history, history.get(types.length - 1),
        ActorCalls.stateOf(new Holder().value(types[types.length - 1])));
  }

  private static Entry entry(String json) {
    return new Entry(Buffer.buffer(":v"), Buffer.buffer(json), 1);
  }

  private static String problem(String json, Class<?>... types) {
    OldForms forms = formsOf(types);
    return forms.changed().stream().map(state -> forms.problemOf(state, entry(json))).filter(Objects::nonNull)
        .findFirst().orElse(null);
  }

  @Test
  void aRenamingIsFoundAlsoAfterLaterVersionsAndAnEarlierAddition() {
    record More(long cents, long points) {}

    record Last(long price, long points) {}

    assertThat(problem(PRICE, Price.class, Renamed.class, Renamed.class)).contains("cents", "priceCents");
    assertThat(problem("{\"cents\":500,\"points\":1}", Price.class, More.class, Last.class)).contains("price");
    assertThat(problem("{\"cents\":500,\"priceCents\":500}", Price.class, Renamed.class)).isNull();
  }

  static final class Lazy {
    public long priceCents;

    @JsonAnySetter
    void other(String name, long value) {
      priceCents = value;
    }
  }

  @Test
  void aClassMayReadTheOldNameByItself() {
    assertThat(problem(PRICE, Price.class, Lazy.class)).isNull();
  }

  @Test
  void aRemovalIsNoRenaming() {
    @JsonIgnoreProperties("cents")
    record Confirmed(long points) {}

    record Noted(String note) {}

    assertThat(problem(PRICE, Price.class, Empty.class, Points.class)).isNull();
    assertThat(problem(PRICE, Price.class, Confirmed.class, Points.class)).isNull();
    assertThat(problem(PRICE, Price.class, Noted.class)).isNull();
    assertThat(problem("{\"note\":\"a\"}", Noted.class, Points.class)).isNull();
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
  @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
  interface Payment {}

  record Card(long cents) implements Payment {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
  @JsonSubTypes(@JsonSubTypes.Type(value = Credit.class, name = "card"))
  interface Later {}

  record Credit(long amount) implements Later {}

  @Test
  void anOldFormIsFoundAtAnyDepth() {
    record Old(Map<String, List<Payment>> all) {}

    record New(Map<String, List<Later>> all) {}

    assertThat(problem("{\"all\":{\"a\":[{\"type\":\"card\",\"cents\":5}]}}", Old.class, New.class)).contains("amount");
  }

  @Test
  void anotherTypeMustDecodeOrBeRewritten() {
    assertThat(problem("5", Long.class, Integer.class)).isNull();
    assertThat(formsOf(Long.class, Integer.class).rewrites(0)).isEmpty();
    assertThat(problem("5", Long.class, Price.class)).contains("cannot be decoded");
    assertThat(formsOf(Long.class, Instant.class).rewrites(0)).hasSize(1);
    assertThat(formsOf(Long.class, Instant.class, Instant.class).rewrites(1)).isEmpty();
  }

  @Test
  void aKeyThatKeepsItsBytesNeedsNoRewrite() {
    ActorSchema was = new Holder().table(Long.class, Price.class).schema();
    Function<Class<?>, List<WaivedChanges.Rewrite>> rewrites = keys -> {
      ActorSchema now = new Holder().table(keys, Price.class).schema();
      return new WaivedChanges(List.of(was), new ActorSchema(1, true, Map.of(), now.tables(), Map.of(), now.types()),
          List.of()).rewrites(0);
    };

    assertThat(Codec.ordered(Integer.class).encode(7)).isEqualTo(Codec.ordered(Long.class).encode(7L));
    assertThat(rewrites.apply(Integer.class)).isEmpty();
    assertThat(rewrites.apply(Double.class)).hasSize(1);
  }

  @JsonFormat(shape = JsonFormat.Shape.NUMBER)
  enum State { HELD, PAID }

  @JsonFormat(shape = JsonFormat.Shape.NUMBER)
  enum Respelled { RESERVED, PAID }

  @JsonFormat(shape = JsonFormat.Shape.NUMBER)
  enum Reordered { PAID, HELD }

  @Test
  void aConstantThatIsStoredByItsIndexMayBeRenamedButNotMoved() {
    assertThat(formsOf(State.class, Respelled.class).rewrites(0)).isEmpty();
    assertThat(formsOf(State.class, Reordered.class).rewrites(0)).isNotEmpty();
    assertThat(formsOf(State.class, String.class).rewrites(0)).isNotEmpty();
  }

  @Test
  void aFunctionThatReadsBothFormsMisreadsNothing() {
    OldForms forms = formsOf(Price.class, Renamed.class);
    Function<Buffer, Long> naive = value -> value.toJsonObject().getLong("priceCents", 0L);
    Function<Buffer, Long> both =
        value -> value.toJsonObject().getLong("priceCents", value.toJsonObject().getLong("cents", 0L) * 2);

    assertThat(forms.lossFor(entry(PRICE), 0L, naive)).isNotNull();
    assertThat(forms.lossFor(entry(PRICE), 1_000L, both)).isNull();
  }

  @Test
  void aRowMayLackFieldsOrHaveMoreOfThem() {
    record Aliased(@JsonAlias("cents") long priceCents) {}

    record Computed(long points) {
      public long getCents() {
        return 500;
      }
    }

    Buffer row = Buffer.buffer(PRICE);
    assertThat(RowShapes.lossOf(Points.class, row)).isNotNull();
    assertThat(RowShapes.lossOf(Points.class, Buffer.buffer("{}"))).isNull();
    assertThat(RowShapes.lossOf(Empty.class, row)).isNull();
    assertThat(RowShapes.lossOf(Aliased.class, row)).isNull();
    assertThat(RowShapes.lossOf(Computed.class, row)).isNull();
  }

  @Test
  void anOriginHasTheseBytes() {
    String stored = "{\"boroughVersion\":1,\"origin\":{\"version\":0,\"touched\":[\":rows/\"]}}";
    StoredVersion version = new StoredVersion(1, null, new StoredVersion.Origin(0, Set.of(":rows/")));

    assertThat(version.toBuffer()).hasToString(stored);
    assertThat(StoredVersion.of(Buffer.buffer(stored))).isEqualTo(version);
  }

  /** An actor with the value "v" or the table "t". */
  private static final class Holder extends PartitionActor {
    Holder value(Class<?> type) {
      declareValue("v", Codec.of(type), null);
      return this;
    }

    Holder table(Class<?> keys, Class<?> values) {
      declareTable("t", keys, values);
      return this;
    }

    ActorSchema schema() {
      return ActorSchemas.of(this, new DeploymentOptions());
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      throw new AssertionError("a schema calls no actor");
    }
  }
}
