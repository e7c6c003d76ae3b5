package io.borough.cluster.impl.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Entry;
import io.borough.cluster.SharedDataOptions;
import io.borough.cluster.impl.Sha256;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** What a map stores, and what it refuses to store or to read. */
@UnitTest
class EntryFormatTest {
  private static final AtomicInteger TRAPS_MADE = new AtomicInteger();

  private final EntryFormat format = allowing(Box.class, Pair.class, Point.class, Colour.class, Handler.class,
      WithoutConstructor.class);

  enum Colour { RED }

  record Box(Object content) implements Serializable {}

  record Trap() implements Serializable {
    Trap {
      TRAPS_MADE.incrementAndGet();
    }
  }

  record Handler() implements InvocationHandler, Serializable {
    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) {
      return null;
    }
  }

  static class Base implements Serializable {
    private static final long serialVersionUID = 1;
  }

  static final class Pair extends Base {
    private static final long serialVersionUID = 1;
    private final Serializable left;
    private final Serializable right;

    Pair(Serializable left, Serializable right) {
      this.left = left;
      this.right = right;
    }
  }

  static class Point implements ClusterSerializable {
    int x;

    @Override
    public void writeToBuffer(Buffer buffer) {
      buffer.appendInt(x);
    }

    @Override
    public int readFromBuffer(int position, Buffer buffer) {
      x = buffer.getInt(position);
      return position + 4;
    }
  }

  static final class TrapPoint extends Point {
    TrapPoint() {
      TRAPS_MADE.incrementAndGet();
    }
  }

  static final class WithoutConstructor extends Point {
    WithoutConstructor(int x) {
      this.x = x;
    }
  }

  @Test
  void aJsonKeyWithAFloatIsAlsoSoughtWithTheDigitsOfJava17() {
    assertThat(format.key(JsonObject.of("at", JsonArray.of(0x1p31f))).places())
        .contains(format.key(new JsonObject("{\"at\":[2.14748365E9]}")).stored());
  }

  @Test
  void objectsAreTheseBytes() {
    assertBytes("é", "54c3a9");
    assertBytes(true, "5a01");
    assertBytes((byte) -2, "42fe");
    assertBytes((short) 258, "530102");
    assertBytes('€', "4320ac");
    assertBytes(7, "4900000007");
    assertBytes(7L, "4a0000000000000007");
    assertBytes(1f, "463f800000");
    assertBytes(1d, "443ff0000000000000");
    assertBytes(new byte[] {1, 2}, "590102");
    assertBytes(Buffer.buffer("a"), "5561");
    assertBytes(new JsonObject().put("a", 1), "4f7b2261223a317d");
    assertBytes(new JsonArray().add(1), "415b315d");
    assertBytes("\ud800", "4caced0005740003eda080");
    Point point = new Point();
    point.x = 9;
    assertThat(hex(format.value(point).bytes())).isEqualTo("560033" + hex(Point.class.getName()) + "00000009");
    assertThat(((Point) format.value(point).readBack()).x).isEqualTo(9);
  }

  @Test
  void entriesAreTheseBytes() {
    assertThat(hex(format.key("k").stored())).isEqualTo("01546b");
    assertThat(hex(format.key("k").with(format.value("v")))).isEqualTo("01000000005476");
    assertThat(hex(format.key(new JsonArray()).with(format.value("v")))).isEqualTo("0100000003415b5d5476");
    assertThat(format.key("k".repeat(255)).stored().length()).isEqualTo(257);
    assertIdentity("k".repeat(256), "54" + "6b".repeat(256));
    assertIdentity(new JsonObject().put("a", 1), "6a6d00000014" + "6c000000025461000000094a0000000000000001");
    assertIdentity(Arrays.asList(null, true), "6c000000016e000000025a01");
    assertIdentity(Set.of("b", "a"), "73000000025461000000025462");
    assertIdentity(DayOfWeek.MONDAY, "650000001454" + hex("java.time.DayOfWeek") + "0000000754" + hex("MONDAY"));
    assertIdentity(new Box("a"), "720000003254" + hex(Box.class.getName()) + "000000025461");
    assertIdentity(LocalDate.of(2000, 1, 2),
        "4caced00057372000d" + hex("java.time.Ser") + "955d84ba1b2248b20c00007870770703000007d0010278");
  }

  @Test
  void theValuesOfTheJdkAndOfAllowedClassesComeBack() {
    for (Object value : List.of("", new BigDecimal("1.50"), UUID.randomUUID(), Instant.EPOCH, new Date(5),
        ZonedDateTime.parse("2030-01-01T00:00+01:00[Europe/Berlin]"), List.of(1, 2L), Map.of("a", Set.of('b')),
        new TreeMap<>(Map.of(1, 2)), new HashMap<>(Map.of(1, new HashSet<>())), Collections.emptyList(),
        Collections.unmodifiableList(new ArrayList<>(List.of(1))), new int[][] {{1}}, new String[] {"a"},
        new Box[] {new Box(Colour.RED)}, new ArrayList<>(Collections.nCopies(50_000, null)), "x".repeat(5_000))) {
      EntryFormat.Key key = format.key(value);
      Entry entry = new Entry(key.stored(), key.with(format.value(value)), 1);
      assertThat(format.readKey(entry)).isEqualTo(value);
      assertThat(format.readValue(entry.value())).isEqualTo(value);
    }
  }

  @Test
  void equalKeysHaveEqualBytes() {
    assertSameKey(new JsonObject().put("a", 1).put("b", new JsonObject().put("c", 2.0).put("d", null)),
        new JsonObject().put("b", new JsonObject().put("d", null).put("c", 2L)).put("a", 1.0));
    assertSameKey(List.of("a", "b"), new ArrayList<>(List.of("a", "b")));
    assertSameKey(new Box(new LinkedHashSet<>(List.of(1, 2))), new Box(new LinkedHashSet<>(List.of(2, 1))));
    assertSameKey(new Pair("a", "a"), new Pair("a", new String("a")));
    assertSameKey(Double.NaN, Double.longBitsToDouble(0x7ff8000000000001L));
  }

  /** A call reads every place, and a few bytes can describe a key with very many forms. */
  @Test
  void aKeyHasFewPlaces() {
    int[][] partlyShared = new int[8][8];
    partlyShared[1] = partlyShared[0];
    EntryFormat.Key board = format.key(new int[8][8]);
    assertThat(board.places()).hasSize(2);
    assertThat(format.key(partlyShared).places()).hasSize(3).containsAll(board.places());
    assertThat(format.key(new int[4][1]).places()).hasSize(15);
    assertThat(format.key(new Pair(LocalDate.EPOCH, LocalDate.MAX)).places()).hasSize(1);

    Object[] shared = {LocalDate.EPOCH, LocalDate.EPOCH, null};
    Object[] apart = {LocalDate.EPOCH, LocalDate.of(1970, 1, 1), null};
    shared[2] = shared;
    apart[2] = apart;
    assertThat(format.key(apart).places()).hasSize(2).contains(format.key(shared).stored());

    Pair doubling = new Pair(1, 2);
    for (int i = 0; i < 50; i++) {
      doubling = new Pair(doubling, doubling);
    }
    assertThat(format.key(doubling).places()).hasSize(1);
  }

  @Test
  void differentKeysHaveDifferentBytes() {
    List<Object> keys = List.of(1, 1L, (short) 1, 1.0, "1", '1', Buffer.buffer("1"), new byte[] {'1'}, "?", "\ud800",
        List.of(1), List.of(1L), Set.of(1), new JsonArray().add(1), new JsonArray().add(1.5), new JsonArray().add("1"),
        List.of("a", "b"), List.of("b", "a"), List.of("ab"), new Box(1), new Pair(1, 2), new Pair(2, 1),
        "x".repeat(300), "x".repeat(301));
    assertThat(keys.stream().map(key -> format.key(key).stored())).doesNotHaveDuplicates();
  }

  @Test
  void valuesAreComparedByEqualsOrByTheirBytes() throws IOException {
    JsonObject json = new JsonObject().put("a", 1).put("b", Instant.EPOCH);
    assertThat(format.holds(planted(json), format.value(new JsonObject().put("b", Instant.EPOCH).put("a", 1))))
        .isTrue();
    assertThat(format.holds(planted(new Pair(1, 2)), format.value(new Pair(1, 2)))).isTrue();
    assertThat(format.holds(planted(1), format.value(1L))).isFalse();
    assertThat(format.holds(null, format.value(1))).isFalse();
  }

  @Test
  void whatCouldNotBeReadBackIsRefusedByItsClass() {
    assertRefused(() -> format.value(null), "value is null");
    assertRefused(() -> format.value(new Object()), "java.lang.Object is not Serializable");
    assertRefused(() -> format.value(new Box(Optional.empty())), "$Box", "java.util.Optional is not Serializable");
    assertRefused(() -> format.value(new Box(new AtomicInteger())), "$Box", "AtomicInteger is not allowed");
    assertRefused(() -> format.value(new WithoutConstructor(1)), "$WithoutConstructor", "lacks the constructor");
    assertRefused(() -> format.value(new JsonObject().put("a", List.of(Double.NaN))), "JsonObject", "NaN");
    assertRefused(() -> format.key(new Pair(1, new HashSet<>())), "$Pair", "use a record");
    assertRefused(() -> format.key(new Pair(1, (Serializable) List.of())), "$Pair", "use a record");
    JsonArray loop = new JsonArray();
    assertRefused(() -> format.value(loop.add(loop)), "JsonArray", "contains itself");
  }

  @Test
  void plantedBytesMakeNoInstanceOfAClassThatIsNotAllowed() throws IOException {
    Trap trap = new Trap();
    for (Object value : List.of(trap, new Box(trap), List.of(trap), new Trap[] {trap}, new TrapPoint())) {
      Buffer stored = planted(value);
      int made = TRAPS_MADE.get();
      assertRefused(() -> format.readValue(stored), "$Trap", "is not allowed");
      assertThat(TRAPS_MADE).hasValue(made);
      new EntryFormat(new AllowedClasses(Set.of(), Set.of("io.borough.cluster"))).readValue(stored);
      assertThat(TRAPS_MADE).hasValue(made + 1);
      EntryFormat ofAnotherPackage = new EntryFormat(new AllowedClasses(Set.of(), Set.of("io.borough.clu")));
      assertRefused(() -> ofAnotherPackage.readValue(stored), "is not allowed");
    }
    Buffer proxy =
        planted(Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Runnable.class}, new Handler()));
    assertRefused(() -> format.readValue(proxy), "a proxy is never allowed");
    assertRefused(() -> format.readValue(bytes("0100000000560010" + hex("java.lang.Object"))), "ClassCastException");
  }

  @Test
  void plantedBytesAreBoundedInDepthAndSize() throws IOException {
    Object deep = "core";
    for (int i = 0; i <= GuardedInput.MAX_DEPTH; i++) {
      deep = new Box(deep);
    }
    Buffer nested = planted(deep);
    assertRefused(() -> format.readValue(nested), "nested more than 64 deep");

    Buffer array = planted(new long[0]);
    array.setInt(array.length() - 4, Integer.MAX_VALUE - 8);
    assertRefused(() -> format.readValue(array), "arrays are longer");

    List<Object> level = new ArrayList<>();
    Set<Object> root = new HashSet<>(Set.of(level));
    for (int i = 0; i < 24; i++) {
      List<Object> next = new ArrayList<>();
      level.addAll(List.of(next, next));
      level = next;
    }
    Buffer doubling = planted(root);
    assertRefused(() -> format.readValue(doubling), "the same collections too often");
  }

  @Test
  void damagedAndNewerEntriesAreRefused() {
    for (String damaged : List.of("", "01", "0100000000", "01ffffffff5476", "017fffffff5476", "01000000003f",
        "01000000004900", "01000000004f7b", "01000000004caced000570")) {
      assertRefused(() -> format.readValue(bytes(damaged)), "a stored value cannot be read");
    }
    assertThatThrownBy(() -> format.readValue(bytes("02000000005476"))).isInstanceOfSatisfying(
        RejectedException.class, refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.FORMAT_TOO_NEW));
  }

  private void assertBytes(Object value, String expected) {
    assertThat(hex(format.value(value).bytes())).isEqualTo(expected);
    assertThat(format.readValue(bytes("0100000000" + expected))).isEqualTo(value);
  }

  private void assertIdentity(Object key, String identity) {
    assertThat(hex(format.key(key).stored())).as("%s", key)
        .isEqualTo("0123" + HexFormat.of().formatHex(Sha256.of(bytes(identity).getBytes())));
  }

  private void assertSameKey(Object one, Object other) {
    assertThat(format.key(one).stored()).isEqualTo(format.key(other).stored());
  }

  private static void assertRefused(ThrowingCallable call, String... words) {
    assertThatThrownBy(call).hasMessageContainingAll(words).isInstanceOfSatisfying(RejectedException.class,
        refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
  }

  record Before(long cents) implements Serializable {}

  record Priced(long priceCents) implements Serializable {}

  record Points(long points) implements Serializable {
    static final String cents = "removed";
  }

  @Test
  void aRenamedFieldIsNotReadAsZero() throws IOException, ReflectiveOperationException {
    String stored = hex(ValueCodec.encode(new Before(500)));
    AllowedClasses allowed = new AllowedClasses(Set.of(Priced.class, Points.class), Set.of());

    assertThatThrownBy(() -> ValueCodec.decode(bytes(stored.replace(hex("Before"), hex("Priced"))), allowed))
        .hasMessageContainingAll("cents", "priceCents");
    assertThat(ValueCodec.decode(bytes(stored.replace(hex("Before"), hex("Points"))), allowed))
        .isEqualTo(new Points(0));
  }

  static final class First implements Serializable {
    private static final long serialVersionUID = 1L;
    long cents = 500;
  }

  static final class Other implements Serializable {
    private static final long serialVersionUID = 1L;
    long points;
  }

  static final class Alike implements Serializable {
    private static final long serialVersionUID = 1L;
    long priceCents;
  }

  @Test
  void aReplacedFieldIsRefusedWhateverItsName() throws IOException, ReflectiveOperationException {
    String stored = hex(ValueCodec.encode(new First()));
    AllowedClasses allowed = new AllowedClasses(Set.of(Other.class, Alike.class), Set.of());

    assertThatThrownBy(() -> ValueCodec.decode(bytes(stored.replace(hex("First"), hex("Other"))), allowed))
        .hasMessageContainingAll("cents", "points");
    assertThatThrownBy(() -> ValueCodec.decode(bytes(stored.replace(hex("First"), hex("Alike"))), allowed))
        .hasMessageContainingAll("cents", "priceCents");
  }

  static final class Canon implements Serializable {
    private static final long serialVersionUID = 1L;
    long priceCents;

    private Object readResolve() {
      return this;
    }
  }

  @SuppressWarnings("serial") // that Java never calls the method is the point
  record Unread(long priceCents) implements Serializable {
    void readObject() {}
  }

  @Test
  void onlyAMethodThatSeesTheOldFieldExcusesARename() throws IOException {
    AllowedClasses allowed = new AllowedClasses(Set.of(Canon.class, Unread.class), Set.of());
    for (String stored : List.of(hex(ValueCodec.encode(new First())).replace(hex("First"), hex("Canon")),
        hex(ValueCodec.encode(new Before(500))).replace(hex("Before"), hex("Unread")))) {
      assertThatThrownBy(() -> ValueCodec.decode(bytes(stored), allowed)).hasMessageContainingAll("has no field cents");
    }
  }

  @Test
  void theOptionsConfirmARemovalFromAClassThatCannotBeChanged() throws IOException, ReflectiveOperationException {
    String stored = hex(ValueCodec.encode(new First()));
    AllowedClasses allowed = new AllowedClasses(Set.of(Other.class, Alike.class), Set.of(),
        new SharedDataOptions().confirmRemovedField(Other.class.getName() + ".cents").getRemovedFields());

    assertThat(ValueCodec.decode(bytes(stored.replace(hex("First"), hex("Other"))), allowed)).isInstanceOf(Other.class);
    assertThatThrownBy(() -> ValueCodec.decode(bytes(stored.replace(hex("First"), hex("Alike"))), allowed))
        .hasMessageContaining("confirmRemovedField(\"" + Alike.class.getName() + ".cents\")");
  }

  private static EntryFormat allowing(Class<?>... classes) {
    return new EntryFormat(new AllowedClasses(Set.of(classes), Set.of()));
  }

  /** Returns what a writer without any check would store. */
  private static Buffer planted(Object value) throws IOException {
    return bytes("0100000000").appendBuffer(ValueCodec.encode(value));
  }

  private static Buffer bytes(String hex) {
    return Buffer.buffer(HexFormat.of().parseHex(hex));
  }

  private static String hex(String text) {
    return hex(Buffer.buffer(text));
  }

  private static String hex(Buffer bytes) {
    return HexFormat.of().formatHex(bytes.getBytes());
  }
}
