package io.borough.impl.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.codec.KeptValue;
import io.borough.impl.codec.PartsReader;
import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** What is built from a kept value is what Jackson decodes from its bytes, and the same values are refused. */
@UnitTest
class KeptValuesTest {
  enum Colour { RED, GREEN }

  record Content(Map<String, Integer> items) {}

  /** Its constructor changes some objects anew, and refuses some that it has made. */
  record Line(String product, int count) {
    Line {
      if (count > 90) {
        throw new IllegalArgumentException("too many");
      }
      product = product.endsWith("!") ? product : product + "!";
      count += count > 85 ? 1 : 0;
    }
  }

  record Scalars(long id, Double ratio, float part, boolean paid, char mark, BigDecimal price, Colour colour, UUID key,
      Instant at, LocalDate day) {}

  record Order(String name, Content content, List<Line> lines, Set<String> tags, SortedMap<String, List<Long>> groups,
      Scalars scalars) {}

  record Annotated(@JsonSetter(contentNulls = Nulls.SKIP) List<String> names) {}

  record Mutable(Date at) {}

  record Binary(List<byte[]> chunks) {}

  record Days(LocalDate[] days) {}

  record Untyped(Map<String, Object> any) {}

  record Tree(List<Tree> children) {}

  private final Random random = new Random(Seeds.forTest());
  private final StateJson<Order> codec = (StateJson<Order>) StateCodecs.of(Order.class);

  @Test
  void aWriteHasTheBytesAndTheRefusalsOfThePlainCodec() {
    int keptCount = 0;
    int refusedCount = 0;
    for (int i = 0; i < 600; i++) {
      Order order = order();
      KeptValue[] kept = new KeptValue[1];
      String plain = outcome(() -> codec.encode(order));
      assertThat(outcome(() -> codec.encode(order, parsed -> kept[0] = parsed))).isEqualTo(plain);
      if (plain.startsWith("refused")) {
        refusedCount++;
      } else if (kept[0].parts() != null) {
        keptCount++;
        String decoded = describe(codec.decode(codec.encode(order)));
        spoil(order);
        for (int again = 0; again < 2; again++) {
          Order built = codec.build(kept[0]);
          assertThat(describe(built)).isEqualTo(decoded);
          spoil(built);
        }
      }
    }
    assertThat(keptCount).isGreaterThan(200);
    assertThat(refusedCount).isPositive();
  }

  @Test
  void changedBytesAreBuiltAsJacksonDecodesThemOrNotAtAll() {
    int builtCount = 0;
    for (int i = 0; i < 2_000; i++) {
      StringBuilder text = new StringBuilder(JacksonObjects.toStored(order()).toString());
      int at = random.nextInt(text.length());
      text.replace(at, at + random.nextInt(3), oneOf("", "null", "1.5", "\"", "0", " ", "[]", "{}", ",", "}", "e9"));
      Buffer bytes = Buffer.buffer(text.toString());
      Order built = codec.build(codec.parse(bytes));
      if (built != null) {
        builtCount++;
        assertThat(describe(built)).as("%s", text).isEqualTo(outcome(() -> describe(codec.decode(bytes))));
      }
    }
    assertThat(builtCount).isBetween(50, 1_900);
  }

  @Test
  void aTypeWithAnnotationsOrWithPartsThatCannotBeRebuiltIsNotKept() {
    assertThat(List.of(Annotated.class, Mutable.class, Binary.class, Days.class, Untyped.class, Tree.class, Long.class))
        .noneMatch(type -> JacksonObjects.partsReader(type).hasShape());
  }

  @Test
  void aLongValueIsNotKept() {
    assertThat(codec.parse(Buffer.buffer(new byte[KeptValue.MAX_BYTES + 1]))).isNull();
  }

  @JsonIgnoreProperties("secret")
  private interface Ignoring {}

  @Test
  void aTypeIsNotKeptWhenAModuleOrASettingHasASayInIt() {
    JsonDeserializer<Integer> numbers = new JsonDeserializer<>() {
      @Override
      public Integer deserialize(JsonParser parser, DeserializationContext context) {
        return 1;
      }
    };
    KeyDeserializer keys = new KeyDeserializer() {
      @Override
      public Object deserializeKey(String key, DeserializationContext context) {
        return key.trim();
      }
    };
    BeanDeserializerModifier modifier = new BeanDeserializerModifier() {
      private static final long serialVersionUID = 1L;
    };
    List<Consumer<ObjectMapper>> changes = List.of(
        mapper -> mapper.registerModule(new SimpleModule().addDeserializer(Integer.class, numbers)),
        mapper -> mapper.registerModule(new SimpleModule().addKeyDeserializer(String.class, keys)),
        mapper -> mapper.registerModule(new SimpleModule().setDeserializerModifier(modifier)),
        mapper -> mapper.registerModule(new SimpleModule().addAbstractTypeMapping(List.class, LinkedList.class)),
        mapper -> mapper.addMixIn(Map.class, Ignoring.class),
        mapper -> mapper.addMixIn(Content.class, Ignoring.class),
        mapper -> mapper.configOverride(Map.class).setIgnorals(JsonIgnoreProperties.Value.forIgnoredProperties("a")),
        mapper -> mapper.activateDefaultTyping(mapper.getPolymorphicTypeValidator()),
        mapper -> mapper.enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES));
    assertThat(hasShape(mapper -> { })).isTrue();
    for (int i = 0; i < changes.size(); i++) {
      assertThat(hasShape(changes.get(i))).as("change %d", i).isFalse();
    }
  }

  private static boolean hasShape(Consumer<ObjectMapper> change) {
    ObjectMapper source = new ObjectMapper();
    change.accept(source);
    ObjectMapper mapper = JsonMappers.derive(source);
    return new PartsReader(mapper, mapper.readerFor(Order.class), Order.class).hasShape();
  }

  private static String outcome(Supplier<Object> work) {
    try {
      return work.get().toString();
    } catch (IllegalArgumentException e) {
      return "refused: " + e.getMessage();
    }
  }

  /** Has the order and the classes of the collections too, which {@code equals} ignores. */
  private static String describe(Order order) {
    return order + " " + Arrays.asList(order.lines(), order.tags(), order.groups(),
        order.content() == null ? null : order.content().items()).stream()
        .map(each -> each == null ? null : each.getClass()).toList();
  }

  private static void spoil(Order order) {
    if (order.content() != null) {
      order.content().items().put("spoilt", 1);
    }
    if (order.lines() != null) {
      order.lines().clear();
    }
    order.tags().add("spoilt");
    order.groups().values().forEach(List::clear);
  }

  private Order order() {
    Map<String, Integer> items = new LinkedHashMap<>();
    SortedMap<String, List<Long>> groups = new TreeMap<>();
    some(() -> items.put(text(), orNull(random.nextInt())));
    some(() -> groups.put(text(), some(() -> orNull(random.nextLong()))));
    Scalars scalars = new Scalars(random.nextLong(), orNull(oneOf(Double.NaN, -0.0, 1e300, random.nextDouble())),
        oneOf(Float.NEGATIVE_INFINITY, random.nextFloat()), random.nextBoolean(), oneOf('a', '\0', '\ud800'),
        orNull(new BigDecimal(oneOf("12.30", "1E+3", "0", random.nextInt(8) == 0 ? "9".repeat(1_001) : "-1"))),
        orNull(oneOf(Colour.values())), orNull(new UUID(random.nextLong(), 1)),
        orNull(Instant.ofEpochMilli(random.nextInt())), orNull(LocalDate.ofEpochDay(random.nextInt(50_000))));
    return new Order(orNull(text()), orNull(new Content(items)),
        orNull(some(() -> orNull(new Line(text(), random.nextInt(91))))), new HashSet<>(some(this::text)), groups,
        orNull(scalars));
  }

  private String text() {
    return random.nextInt(60) == 0 ? "\ud800"
        : oneOf("", "tea", "null", "\u00e9\"\n", "\u20ac", "k") + oneOf("", "7");
  }

  private <T> List<T> some(Supplier<T> element) {
    List<T> all = new ArrayList<>();
    for (int count = random.nextInt(4); count > 0; count--) {
      all.add(element.get());
    }
    return all;
  }

  private <T> T orNull(T value) {
    return random.nextInt(25) == 0 ? null : value;
  }

  @SafeVarargs
  private <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
