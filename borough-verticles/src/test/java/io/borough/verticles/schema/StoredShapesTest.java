package io.borough.verticles.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.borough.PartitionActor;
import io.borough.codec.Codec;
import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.ActorSchemas;
import io.borough.impl.schema.Difference;
import io.borough.impl.schema.Difference.Kind;
import io.borough.options.ActorOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Each verdict is compared with what the real codecs make of a value. */
@UnitTest
class StoredShapesTest {
  record Price(long cents) {}

  record Renamed(long priceCents) {}

  record Kept(@JsonProperty("cents") long priceCents) {}

  @Test
  void aRenamedFieldIsRefusedUnlessItsStoredNameIsRead() {
    record Aliased(@JsonAlias("cents") long priceCents) {}

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    record Snake(long priceCents) {}

    assertThat(refused(new Price(5), new Renamed(5))).isEqualTo("p/*, the value v: the field cents is gone, and the new"
        + " priceCents would be read as null or 0. Mark a renamed field @JsonProperty(\"cents\"), or confirm a removal"
        + " by @JsonIgnoreProperties(\"cents\") on the class. Or raise ActorOptions.setVersion and override"
        + " migrateState.");
    assertThat(passes(new Price(5), new Kept(5))).isEmpty();
    assertThat(Declaring.valueOf(Kept.class)).isEqualTo(Declaring.valueOf(Price.class));
    assertThat(passes(new Price(5), new Aliased(5))).contains("older code reads it as null or 0");
    assertThat(refused(new Renamed(5), new Snake(5))).contains("price_cents");
    assertThat(SchemaComparison.ofActor("p", List.of(Declaring.valueOf(Aliased.class)),
        Declaring.valueOf(Renamed.class))).extracting(Difference::kind).containsExactly(Kind.MISREADS_STATE);
  }

  @Test
  void aFieldMayBeAddedOrRemoved() {
    record More(long cents, String note) {}

    record Required(long cents, @JsonProperty(required = true) String note) {}

    @JsonIgnoreProperties("note")
    record Replaced(long cents, String tax) {}

    assertThat(passes(new Price(5), new More(5, null))).contains("older code drops the new field note");
    assertThat(passes(new More(5, "a"), new Price(5))).contains("note is gone", "@JsonIgnoreProperties(\"note\")");
    assertThat(passes(new More(5, "a"), new Replaced(5, null))).doesNotContain("note");
    assertThat(refused(new Price(5), new Required(5, null))).contains("required");
  }

  static final class Basket {
    private final List<String> skus = new ArrayList<>();

    public List<String> getSkus() {
      return skus;
    }
  }

  /** Release 14 has the shapes of the twins, whose components are all that its mapper reads. */
  @Test
  void gettersLeaveTheSchemaOfRelease14AsItIs() {
    record Order(String name, Set<Long> lines) {
      public String getName() {
        return "Dr. " + name;
      }

      public List<String> getSkus() {
        return List.of();
      }
    }

    record Plain(String name, Set<Long> lines) {}

    record Twin(String name, Set<Long> lines, List<String> skus) {}

    record Skus(List<String> skus) {}

    assertThat(Declaring.valueOf(Order.class)).isEqualTo(Declaring.valueOf(Twin.class));
    assertThat(Declaring.valueOf(Basket.class)).isEqualTo(Declaring.valueOf(Skus.class));
    assertThat(verdicts(Plain.class, Order.class, 0)).as("a new getter stores nothing").isEmpty();
  }

  @Test
  void aGetterOfTheFormerNameHidesNoRename() {
    record Items(List<String> items) {}

    record Lines(List<String> lines) {
      public List<String> getItems() {
        return lines;
      }
    }

    assertThat(verdicts(Items.class, Lines.class, 1)).singleElement().asString().contains("MISREADS_STATE");
  }

  enum Lenient { @JsonEnumDefaultValue HELD, PAID }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type", defaultImpl = Card.class)
  @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
  interface OnlyCards {}

  @Test
  void whatOlderCodeWouldLoseNeedsAHigherVersion() {
    record More(long cents, long points) {}
    record Aliased(@JsonAlias("cents") long priceCents) {}
    record Deep(Map<String, List<Optional<Price>>> all) {}
    record Deeper(Map<String, List<Optional<More>>> all) {}
    record Unique(Set<Long> all) {}
    record Listed(List<Long> all) {}
    record Boxed(Long cents) {}
    record Fraction(BigDecimal cents) {}
    @JsonIgnoreProperties("points")
    record Confirmed(long cents) {}
    record Wider(BigInteger cents) {}

    for (List<Class<?>> change : List.<List<Class<?>>>of(List.of(Price.class, More.class),
        List.of(More.class, Price.class), List.of(Price.class, Aliased.class), List.of(Deep.class, Deeper.class),
        List.of(Unique.class, Listed.class), List.of(Price.class, Boxed.class), List.of(Price.class, Fraction.class),
        List.of(Float.class, Double.class), List.of(Price.class, JsonObject.class), List.of(Price.class, Payment.class),
        List.of(OnlyCards.class, Payment.class), List.of(Fewer.class, Lenient.class))) {
      assertThat(verdicts(change.get(0), change.get(1), 0)).as("%s", change).contains("NEEDS_VERSION");
      assertThat(verdicts(change.get(0), change.get(1), 1)).as("%s", change).isEmpty();
    }
    assertThat(verdicts(More.class, Confirmed.class, 0)).isEmpty();
    assertThat(verdicts(Price.class, Wider.class, 0)).isEmpty();
    assertThat(verdicts(Fewer.class, State.class, 0)).as("older code fails to read it").containsOnly("WARNING");
  }

  /** Returns the kinds of the differences of a table whose rows get another type. */
  private static List<String> verdicts(Class<?> before, Class<?> after, int version) {
    ActorSchema now = ActorSchemas.of(new Declaring().table("t", Long.class, after),
        new ActorOptions().setVersion(version));
    return SchemaComparison.ofActor("p", List.of(new Declaring().table("t", Long.class, before).schema()), now)
        .stream().map(each -> each.kind().name()).toList();
  }

  @Test
  void aTypeMayOnlyWiden() {
    record Maybe(Optional<Long> cents) {}

    passes(5, 5L);
    passes(5, 5.0);
    passes(5L, new BigDecimal(5));
    passes(new Price(5), JsonObject.of("cents", 5));
    passes(new Price(5), new Maybe(Optional.of(5L)));
    assertThat(passes(new Maybe(Optional.of(5L)), new Price(5))).contains("has no null");
    refused(1L << 40, 0);
    refused(1.5, 1L);
    refused(5L, new Price(5));
    assertThat(refused(Instant.EPOCH, LocalDate.EPOCH)).contains("from Instant to LocalDate");
  }

  @Test
  void aChangeIsFoundWithinGenericAndRecursiveTypes() {
    record Tree<T>(Map<String, List<Tree<T>>> children, Optional<T> leaf) {}

    record Old(Tree<Price> tree) {}

    record New(Tree<Renamed> tree) {}

    record Listed(List<Long> all) {}

    record Unique(Set<Long> all) {}

    assertThat(refused(new Old(new Tree<>(Map.of(), Optional.of(new Price(5)))),
        new New(new Tree<>(Map.of(), Optional.of(new Renamed(5)))))).contains("v.tree.leaf:").hasLineCount(1);
    passes(new Unique(Set.of(1L)), new Listed(List.of(1L)));
    assertThat(SchemaComparison.ofActor("p", List.of(Declaring.valueOf(Listed.class)), Declaring.valueOf(Unique.class)))
        .extracting(Difference::problem).containsExactly("the type has changed from a list to a set");
  }

  enum State { HELD, PAID }

  enum Fewer { PAID }

  enum Merged { @JsonAlias("HELD") PAID }

  enum Named { PAID, @JsonProperty("HELD") RESERVED }

  @Test
  void everyStoredConstantMustBeRead() {
    record Counts(Map<State, Long> all) {}

    record FewerCounts(Map<Fewer, Long> all) {}

    record Index(@JsonFormat(shape = JsonFormat.Shape.NUMBER) State state) {}

    record Reordered(@JsonFormat(shape = JsonFormat.Shape.NUMBER) Named state) {}

    assertThat(refused(State.HELD, Fewer.PAID)).contains("the constant HELD is gone");
    assertThat(passes(Fewer.PAID, State.PAID)).contains("older code cannot read the new constant HELD");
    passes(State.HELD, Merged.PAID);
    passes(State.HELD, Named.RESERVED);
    passes(State.HELD, "HELD");
    refused(new Counts(Map.of(State.HELD, 1L)), new FewerCounts(Map.of()));
    refused(new Index(State.PAID), new Reordered(Named.PAID));
  }

  enum Respelled { @JsonAlias("HELD") RESERVED, PAID }

  @Test
  void anAliasMayRenameAKeyOrAFieldButNotMergeTwo() {
    record Counts<K>(State last, List<Map<K, Long>> all) {}

    record Old(Counts<State> counts) {}

    record Joined(Counts<Merged> counts) {}

    record Spelled(Counts<Respelled> counts) {}

    record Taxed(long cents, long tax) {}

    record Gross(@JsonAlias("tax") long cents) {}

    record Aliased(@JsonAlias("cents") long priceCents) {}

    record Reused(long priceCents, long cents) {}

    Old old = new Old(new Counts<>(null, List.of(Map.of(State.HELD, 3L, State.PAID, 4L))));
    assertThat(refused(old, new Joined(new Counts<>(null, List.of(Map.of(Merged.PAID, 7L))))))
        .contains("all[][key]: the constant HELD");
    passes(old, new Spelled(new Counts<>(null, List.of(Map.of(Respelled.RESERVED, 3L, Respelled.PAID, 4L)))));
    assertThat(refused(new Taxed(5, 1), new Gross(6))).contains("one value is lost");
    assertThat(SchemaComparison.ofActor("p", List.of(Declaring.valueOf(Aliased.class)),
        Declaring.valueOf(Reused.class))).extracting(Difference::kind).contains(Kind.MERGES);

    ActorSchema remembered = SchemaJson.readActor(SchemaJson.write(Declaring.valueOf(Joined.class)));
    assertThat(SchemaComparison.ofActor("p", List.of(Declaring.valueOf(Old.class), remembered),
        Declaring.valueOf(Joined.class))).as("accepted before").isEmpty();
  }

  @Test
  void keysAreJudgedByTheirOwnEncoding() {
    record Seat(int row, int number) {}

    record Place(long line, long number) {}

    record Swapped(int number, int row) {}

    record Longer(int row, int number, int floor) {}

    assertKey(true, 7, 7L);
    assertKey(true, new Seat(1, 2), new Place(1, 2));
    assertKey(true, State.HELD, "HELD");
    assertKey(false, 7L, 7.0);
    assertKey(false, 7, 7.0);
    assertKey(false, new UUID(1, 2), new UUID(1, 2).toString());
    assertKey(false, new Seat(1, 2), new Swapped(2, 1));
    assertKey(false, new Seat(1, 2), new Longer(1, 2, 0));
    assertKey(false, State.HELD, Named.RESERVED);
    check(false, Codec.int64(), 7L, Codec.of(Long.class), 7L);
    check(false, Codec.of(String.class), "a", Codec.string(), "a");
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type", defaultImpl = Card.class)
  @JsonSubTypes({@JsonSubTypes.Type(value = Card.class, name = "card"), @JsonSubTypes.Type(Cash.class)})
  interface Payment {}

  record Card(long cents) implements Payment, OnlyCards {}

  record Cash(Payment change) implements Payment {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
  @JsonSubTypes(@JsonSubTypes.Type(value = Credit.class, names = {"credit", "card"}))
  interface Later {}

  record Credit(long amount) implements Later {}

  @Test
  void subtypesAreComparedByTheirStoredNames() {
    record Old(List<Payment> all) {}

    record New(List<Later> all) {}

    assertThat(refused(new Old(List.of(new Card(5))), new New(List.of(new Credit(5)))))
        .contains("v.all[]<card>: the field cents is gone", "the subtype StoredShapesTest$Cash is gone");
    assertThat(Codec.of(Payment.class).encode(new Cash(null)).toString()).contains("\"StoredShapesTest$Cash\"");
    check(true, Codec.of(Price.class), new Price(5), Codec.of(Payment.class), new Card(5));
    check(false, Codec.of(Price.class), new Price(5), Codec.of(Later.class), new Credit(5));
  }

  static final class Bean {
    @JsonUnwrapped(prefix = "net_")
    public Price net;
    @JsonIgnore
    public String cache;

    public void setNote(String note) {
      cache = note;
    }

    public long getComputed() {
      return 1;
    }
  }

  @Test
  void wrappersAndBeansHaveTheShapeOfTheirJson() {
    record Id(@JsonValue String text) {}

    record Flat(@JsonProperty("net_cents") long net, String note) {}

    record Unwrapped(@JsonUnwrapped(prefix = "net_") Price net, String note) {}

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Point(int x, int y) {}

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Mirrored(int y, int x) {}

    assertThat(passes("a", new Id("a"))).isEmpty();
    assertThat(Declaring.valueOf(Bean.class)).isEqualTo(Declaring.valueOf(Flat.class))
        .isEqualTo(Declaring.valueOf(Unwrapped.class));
    refused(new Point(1, 2), new Mirrored(2, 1));
  }

  static final class Cents extends JsonDeserializer<Price> {
    @Override
    public Price deserialize(JsonParser parser, DeserializationContext context) throws IOException {
      return new Price(parser.getLongValue());
    }
  }

  @Test
  void customCodeIsTrustedWithAWarning() {
    record Custom(@JsonDeserialize(using = Cents.class) Price cents) {}

    Codec<Long> own = new Codec<>() {
      @Override
      public Buffer encode(Long value) {
        return Buffer.buffer(value.toString());
      }

      @Override
      public Long decode(Buffer bytes) {
        return Long.valueOf(bytes.toString());
      }
    };
    assertThat(passes(new Price(5), new Custom(new Price(5)))).contains("cannot be checked");
    assertThat(check(true, Codec.of(Long.class), 5L, own, 5L)).contains("cannot be checked");
    assertThat(check(true, own, 5L, own, 5L)).isEmpty();
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
  record Growing<T>(T value, Endless<List<T>> next) implements Endless<T> {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
  sealed interface Endless<T> {}

  @Test
  void aTypeWithoutAnEndHasASchemaAndOneWithoutAReaderIsRefused() {
    assertThat(Declaring.valueOf(Endless.class).types()).hasSizeBetween(100, 300);
    assertThatThrownBy(() -> Declaring.valueOf(PartitionActor.class)).hasMessageContaining("is abstract");
  }

  private static <A, B> String passes(A written, B meant) {
    return check(true, Codec.of(classOf(written)), written, Codec.of(classOf(meant)), meant);
  }

  private static <A, B> String refused(A written, B meant) {
    return check(false, Codec.of(classOf(written)), written, Codec.of(classOf(meant)), meant);
  }

  private static <A, B> void assertKey(boolean safe, A written, B meant) {
    check(safe, Codec.ordered(classOf(written)), written, Codec.ordered(classOf(meant)), meant);
  }

  @SuppressWarnings("unchecked") // the class of a T
  private static <T> Class<T> classOf(T value) {
    return (Class<T>) value.getClass();
  }

  /** Asserts that the codecs and the comparison agree on whether old data is read. Returns the differences. */
  private static <A, B> String check(boolean safe, Codec<A> writer, A written, Codec<B> reader, B meant) {
    Buffer bytes = writer.encode(written);
    B read;
    try {
      read = reader.decode(bytes);
    } catch (IllegalArgumentException e) {
      read = null;
    }
    assertThat(meant.equals(read)).as("%s is read as %s", written, read).isEqualTo(safe);
    ActorSchema now = new Declaring().value("v", reader).schema();
    assertThat(SchemaComparison.ofActor("p/*", List.of(now), now)).isEmpty();
    List<Difference> found = SchemaComparison.ofActor("p/*", List.of(new Declaring().value("v", writer).schema()), now);
    assertThat(found.stream().allMatch(each -> each.kind() == Kind.WARNING || each.kind() == Kind.NEEDS_VERSION))
        .as("%s: %s", now, found).isEqualTo(safe);
    return found.stream().map(Difference::toString).collect(Collectors.joining("\n"));
  }
}
