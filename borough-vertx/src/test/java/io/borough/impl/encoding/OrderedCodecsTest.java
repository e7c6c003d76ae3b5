package io.borough.impl.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.type.TypeReference;
import io.borough.codec.Codec;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.YearMonth;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The codecs of declared state. */
@UnitTest
class OrderedCodecsTest {
  enum Status { PAID, OPEN }

  record Key(String user, int number) {}

  private static <T> void assertAscending(Class<T> type, List<T> keys) {
    Codec<T> codec = Codec.ordered(type);
    assertThat(keys).map(key -> codec.decode(codec.encode(key))).isEqualTo(keys);
    for (int i = 1; i < keys.size(); i++) {
      assertThat(Arrays.compareUnsigned(codec.encode(keys.get(i - 1)).getBytes(), codec.encode(keys.get(i)).getBytes()))
          .as("%s before %s", keys.get(i - 1), keys.get(i)).isNegative();
    }
  }

  private static <T> String hex(Class<T> type, T key) {
    return HexFormat.of().formatHex(Codec.ordered(type).encode(key).getBytes());
  }

  @Test
  void bytesSortAsTheirKeysDo() {
    assertAscending(String.class, List.of("", "a", "a\0", "ab", "b", "é"));
    assertAscending(long.class, List.of(Long.MIN_VALUE, -1L, 0L, 255L, 256L, Long.MAX_VALUE));
    assertAscending(Integer.class, List.of(Integer.MIN_VALUE, -1, 0, Integer.MAX_VALUE));
    assertAscending(Short.class, List.of(Short.MIN_VALUE, (short) 0, Short.MAX_VALUE));
    assertAscending(Byte.class, List.of(Byte.MIN_VALUE, (byte) 0, Byte.MAX_VALUE));
    assertAscending(Boolean.class, List.of(false, true));
    assertAscending(Double.class, List.of(Double.NEGATIVE_INFINITY, -2.0, -1.5, -0.0, 0.0, 1e-300, 2.0, Double.NaN));
    assertAscending(Float.class, List.of(-1.1f, -0.1f, 0f, Float.MAX_VALUE));
    assertAscending(Instant.class,
        List.of(Instant.MIN, Instant.EPOCH.minusNanos(1), Instant.EPOCH, Instant.EPOCH.plusNanos(1), Instant.MAX));
    assertAscending(Duration.class, List.of(Duration.ofNanos(-1), Duration.ZERO, Duration.ofDays(1)));
    assertAscending(LocalDate.class, List.of(LocalDate.MIN, LocalDate.EPOCH, LocalDate.MAX));
    assertAscending(LocalTime.class, List.of(LocalTime.MIN, LocalTime.NOON, LocalTime.MAX));
    assertAscending(LocalDateTime.class, List.of(LocalDateTime.MIN, LocalDate.EPOCH.atStartOfDay(), LocalDateTime.MAX));
    assertAscending(UUID.class, List.of(new UUID(0, 1), new UUID(0, -1), new UUID(1, 0), new UUID(-1, 0)));
    assertAscending(Status.class, List.of(Status.OPEN, Status.PAID));
    assertAscending(Key.class,
        List.of(new Key("", 9), new Key("a", -1), new Key("a", 0), new Key("a\0", -5), new Key("ab", -9)));
  }

  @Test
  void keysAreTheseBytes() {
    assertThat(hex(String.class, "é")).isEqualTo("c3a9");
    assertThat(List.of(hex(Long.class, -2L), hex(Integer.class, -2), hex(Short.class, (short) -2),
        hex(Byte.class, (byte) -2), hex(LocalDate.class, LocalDate.of(1969, 12, 30)))).containsOnly("7ffffffffffffffe");
    assertThat(List.of(hex(Boolean.class, true), hex(LocalTime.class, LocalTime.ofNanoOfDay(1))))
        .containsOnly("8000000000000001");
    assertThat(List.of(hex(Double.class, 1.0), hex(Float.class, -1f)))
        .containsExactly("bff0000000000000", "400fffffffffffff");
    assertThat(List.of(hex(Instant.class, Instant.ofEpochSecond(1, 2)), hex(Duration.class, Duration.ofSeconds(1, 2)),
        hex(LocalDateTime.class, LocalDateTime.of(1970, 1, 1, 0, 0, 1, 2))))
        .containsOnly("80000000000000018000000000000002");
    assertThat(hex(UUID.class, new UUID(1, -2))).isEqualTo("0000000000000001fffffffffffffffe");
    assertThat(hex(Status.class, Status.PAID)).isEqualTo("50414944");
    assertThat(hex(Key.class, new Key("a", 1))).isEqualTo("610000" + "80" + "00ff".repeat(6) + "010000");
  }

  record Priced(BigDecimal price, char grade) {}

  record Folded(String user) {
    @Override
    public String user() {
      return user.toLowerCase(Locale.ROOT);
    }
  }

  @Test
  void decimalsSortByTheirNumbersAndKeepTheirScales() {
    List<BigDecimal> decimals = Stream.of("-1E+2147483647", "-100", "-10.5", "-10", "-10.00", "-9.99", "-1E-999999999",
        "0E+3", "0", "0.00", "1E-2147483647", "0.001", "1", "1.0", "1.00", "1.01", "9", "1E+1", "10", "1E+999999999")
        .map(BigDecimal::new).toList();
    assertAscending(BigDecimal.class, decimals);
    assertAscending(Priced.class, decimals.stream().map(price -> new Priced(price, 'a')).toList());
    assertAscending(BigInteger.class, Stream.of("-100", "-11", "-10", "-9", "0", "9", "10", "11", "9".repeat(1_000))
        .map(BigInteger::new).toList());
    assertThat(hex(BigDecimal.class, new BigDecimal("12.30"))).isEqualTo("03800000000000000231323301" + "80000002");
    assertThat(hex(BigInteger.class, BigInteger.valueOf(-120))).isEqualTo("017ffffffffffffffccecdfe");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.ordered(BigInteger.class).encode(BigInteger.ONE.shiftLeft(100_000_000)))
        .withMessageContaining("1000 digits");
    assertThatIllegalArgumentException().isThrownBy(() -> Codec.ordered(BigDecimal.class)
        .decode(Buffer.buffer(HexFormat.of().parseHex("03800000007fffffff3101" + "80000000"))));
  }

  @Test
  void monthsYearsAndCharactersSortAsTheyCompare() {
    assertAscending(YearMonth.class, List.of(YearMonth.of(Year.MIN_VALUE, 1), YearMonth.of(-1, 12), YearMonth.of(0, 1),
        YearMonth.of(2026, 12), YearMonth.of(2027, 1), YearMonth.of(Year.MAX_VALUE, 12)));
    assertAscending(Year.class, List.of(Year.of(-1), Year.of(999), Year.of(2027)));
    assertAscending(MonthDay.class, List.of(MonthDay.of(1, 31), MonthDay.of(2, 29), MonthDay.of(12, 1)));
    assertAscending(char.class, List.of(Character.MIN_VALUE, 'a', Character.MAX_VALUE));
    assertThat(List.of(hex(YearMonth.class, YearMonth.of(8, 6)), hex(Year.class, Year.of(101)),
        hex(MonthDay.class, MonthDay.of(1, 1)), hex(Character.class, 'e'))).containsOnly("8000000000000065");
  }

  @Test
  void aTimeWithAZoneIsRefusedInFavourOfAnInstant() {
    assertThatIllegalArgumentException().isThrownBy(() -> Codec.ordered(OffsetDateTime.class))
        .withMessageEndingWith("use an Instant");
  }

  @Test
  void everyKeyThatItsAccessorChangesIsRefused() {
    assertAscending(Folded.class, List.of(new Folded("ann")));
    assertThatIllegalArgumentException().isThrownBy(() -> Codec.ordered(Folded.class).encode(new Folded("Ann")))
        .withMessageContaining("Folded");
  }

  @Test
  void bytesOfNoKeyAreRefused() {
    for (Class<?> type : List.of(Integer.class, Boolean.class, Instant.class, LocalDate.class, Status.class, Key.class,
        UUID.class, BigDecimal.class, BigInteger.class, YearMonth.class, MonthDay.class, Year.class, char.class)) {
      for (Buffer bytes : List.of(Buffer.buffer(), Buffer.buffer("a\0"), Codec.int64().encode(Long.MAX_VALUE))) {
        assertThatIllegalArgumentException().as("%s", type).isThrownBy(() -> Codec.ordered(type).decode(bytes));
      }
    }
    assertThatIllegalArgumentException().isThrownBy(() -> Codec.ordered(Key.class).encode(new Key(null, 1)));
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(value = Circle.class, name = "circle"))
  interface Shape {}

  record Circle(int radius) implements Shape {}

  record Unlisted(int side) implements Shape {}

  @Test
  void aGenericValueKeepsTheClassesOfItsElementsAndAnUnreadableOneIsNotEncoded() {
    Codec<List<Shape>> shapes = Codec.generic(new TypeReference<List<Shape>>() {});
    assertThat(shapes.decode(shapes.encode(List.of(new Circle(1))))).containsExactly(new Circle(1));
    assertThatIllegalArgumentException().isThrownBy(() -> shapes.encode(List.of(new Unlisted(1))));
    assertThatIllegalArgumentException().isThrownBy(() -> StateCodecs.of(Shape.class).encode(new Unlisted(1)));
  }

  record Node(int id, Set<Node> of) {}

  record Counted(UUID id, Status status) {
    static final AtomicInteger READS = new AtomicInteger();

    @Override
    public UUID id() {
      READS.incrementAndGet();
      return id;
    }
  }

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // work that doubles with each level never ends
  void theSpellingsOfALongOrDeepKeyAreFoundAtOnce() {
    Node deep = IntStream.range(0, 40).boxed().reduce(new Node(0, Set.of()),
        (below, id) -> new Node(id, Set.of(below, new Node(-1, Set.of()))), (one, _) -> one);
    assertThat(KeyPlaces.toRead(Codec.of(Node.class), deep)).isNotEmpty();
    assertThat(KeyPlaces.toRead(Codec.jsonArray(), new JsonArray(Collections.nCopies(1_000_000, "a")))).hasSize(1);
  }

  @Test
  void aPlainJsonKeyIsWrittenOnceForARead() {
    assertThat(KeyPlaces.toRead(Codec.of(Counted.class), new Counted(new UUID(1, 2), Status.PAID))).hasSize(1);
    assertThat(Counted.READS).hasValue(1);
  }

  @Test
  void aCommentNeitherHidesNorAddsLevels() {
    String deep = "[".repeat(900) + "]".repeat(900);
    for (String comment : List.of("/*\"*/", "//\"\n", "/*" + "]".repeat(900) + "*/")) {
      assertThatThrownBy(() -> JsonDepth.require("it", Buffer.buffer(comment + deep), 0)).hasMessageContaining("200");
    }
    JsonDepth.require("it", Buffer.buffer("/*" + deep + "*/[]"), 0);
  }
}
