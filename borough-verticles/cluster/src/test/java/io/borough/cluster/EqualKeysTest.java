package io.borough.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.cluster.impl.Sha256;
import io.borough.junit5.BoroughTest;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Keys and values that are equal, although their bytes differ. Two shared data stand for two nodes. */
@NodeTest
@BoroughTest(callSeconds = 60)
class EqualKeysTest {
  private static final LocalDate DAY = day();

  private final Vertx vertx = Vertx.vertx();
  private Partition stored;
  private AsyncMap<Object, Object> one;
  private AsyncMap<Object, Object> other;

  static class Plain implements Serializable {
    private static final long serialVersionUID = 1;
    final Serializable left;
    final Serializable right;

    Plain(Serializable left, Serializable right) {
      this.left = left;
      this.right = right;
    }
  }

  static final class Pair extends Plain {
    private static final long serialVersionUID = 1;

    Pair(Serializable left, Serializable right) {
      super(left, right);
    }

    @Override
    public boolean equals(Object object) {
      return object instanceof Pair pair && Objects.deepEquals(left, pair.left)
          && Objects.deepEquals(right, pair.right);
    }

    @Override
    public int hashCode() {
      return Arrays.deepHashCode(new Object[] {left, right});
    }
  }

  record Range(Serializable from, Serializable to) implements Serializable {}

  record Labelled(int id, String label) implements Serializable {
    @Override
    public boolean equals(Object object) {
      return object instanceof Labelled labelled && id == labelled.id;
    }

    @Override
    public int hashCode() {
      return id;
    }
  }

  /** All of its copies equal each other. */
  static final class Derived implements Serializable {
    private static final long serialVersionUID = 1;
    private final int id;
    private final transient String text;

    Derived(int id) {
      this.id = id;
      this.text = "#" + id;
    }

    @Override
    public boolean equals(Object object) {
      return object instanceof Derived derived && Objects.equals(text, derived.text);
    }

    @Override
    public int hashCode() {
      return Objects.hashCode(text);
    }
  }

  static final class Host implements ClusterSerializable {
    private String name;

    static Host of(String name) {
      Host host = new Host();
      host.name = name;
      return host;
    }

    @Override
    public void writeToBuffer(Buffer buffer) {
      buffer.appendString(name);
    }

    @Override
    public int readFromBuffer(int position, Buffer buffer) {
      name = buffer.getString(position, buffer.length());
      return buffer.length();
    }

    @Override
    public boolean equals(Object object) {
      return object instanceof Host host && name.equalsIgnoreCase(host.name);
    }

    @Override
    public int hashCode() {
      return name.toLowerCase(Locale.ROOT).hashCode();
    }
  }

  @BeforeEach
  void create(Borough borough) {
    String name = UUID.randomUUID().toString();
    SharedDataOptions options = new SharedDataOptions().allowPackage("io.borough.cluster").allowClass(URI.class);
    one = await(BoroughSharedData.create(vertx, borough, options).getAsyncMap(name));
    other = await(BoroughSharedData.create(vertx, borough, options).getAsyncMap(name));
    stored = borough.partition(".shared/default/map/" + name);
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @Test
  void aKeyIsTheSameWhetherItsEqualPartsAreOneObjectOrSeveral() {
    byte[] bytes = {1};
    Plain inner = new Plain(1, 2);
    assertOneEntry(new Pair(DAY, DAY), new Pair(DAY, day()));
    assertOneEntry(new Pair(bytes, bytes), new Pair(bytes, bytes.clone()));
    assertOneEntry(new Plain(inner, inner), new Plain(inner, new Plain(1, 2)));
    assertOneEntry(new Instant[] {Instant.EPOCH, Instant.EPOCH},
        new Instant[] {Instant.EPOCH, Instant.EPOCH.plusNanos(1).minusNanos(1)});
    assertOneEntry(Set.of(new Range(new Pair(DAY, DAY), 1)), Set.of(new Range(new Pair(DAY, day()), 1)));
    assertOneEntry(new Pair(new Range(DAY, DAY), DAY), new Pair(new Range(DAY, day()), DAY),
        new Pair(new Range(DAY, DAY), day()), new Pair(new Range(day(), day()), day()));
    int[] row = new int[8];
    assertOneEntry(new int[8][8], Stream.generate(() -> row).limit(8).toArray(int[][]::new));
  }

  @Test
  void aPartWhoseFieldsAreClosedHidesNoEqualPartsBesideIt() {
    URI page = URI.create("/prices");
    assertOneEntry(new Pair(page, new Pair(DAY, DAY)), new Pair(page, new Pair(DAY, day())));
  }

  @Test
  void numbersTextsAndJsonAreOneKeyAndUnequalKeysAreTwo() {
    BigDecimal price = new BigDecimal("1.50");
    assertOneEntry(new Pair(price, price), new Pair(price, BigDecimal.valueOf(150, 2)));
    assertOneEntry(new Pair("a", "a"), new Pair("a", new String("a")));
    assertOneEntry(JsonObject.of("a", 1, "b", 2.0), JsonObject.of("b", 2, "a", 1L));
    List.of(price, new BigDecimal("1.5"), new Pair(DAY, DAY), new Pair(DAY, DAY.plusDays(1)), new Pair(1, 1),
        new Pair(1, 1L), new Derived(1), new Derived(2))
        .forEach(key -> assertThat(await(one.putIfAbsent(key, 1))).isNull());
  }

  @Test
  void ofConcurrentCallsWithEqualKeysOneWins() {
    List<Future<Object>> puts = IntStream.range(0, 10)
        .mapToObj(i -> i % 2 == 0 ? one.putIfAbsent(new Pair(DAY, DAY), i) : other.putIfAbsent(new Pair(DAY, day()), i))
        .toList();
    assertThat(puts.stream().map(put -> await(put)).filter(Objects::isNull)).hasSize(1);
    assertThat(await(one.size())).isOne();
  }

  /** The release with level 11 looks for an entry only at the hash of the key as it is given. */
  @Test
  void anEntryLiesWhereTheReleaseLooksForIt() throws IOException {
    for (Pair key : List.of(new Pair(DAY, DAY), new Pair(DAY, day()), new Pair(new Range(DAY, day()), DAY))) {
      await(one.put(key, "v"));
      assertThat(await(stored.get(releasedKey(key)))).isEqualTo(releasedValue(key, "v"));
      await(one.clear());
    }
  }

  @Test
  void twoEntriesThatTheReleaseStoredForEqualKeysAreReadUntilAWriteJoinsThem() throws IOException {
    Pair shared = new Pair(DAY, DAY);
    Pair apart = new Pair(DAY, day());
    await(stored.put(releasedKey(shared), releasedValue(shared, "shared")));
    await(stored.put(releasedKey(apart), releasedValue(apart, "apart")));
    assertThat(List.of(await(one.get(shared)), await(one.get(apart)))).containsExactly("shared", "apart");

    assertThat(await(one.replace(apart, "joined"))).isEqualTo("apart");
    assertThat(await(other.values())).containsExactly("joined");
    assertThat(await(other.get(shared))).isEqualTo("joined");
  }

  @Test
  void aKeyThatOnlyItsClassTakesForAStoredOneHasItsOwnEntry() {
    Map.of(new Labelled(1, "a"), new Labelled(1, "b"), Host.of("ada"), Host.of("ADA")).forEach((key, equal) -> {
      assertThat(await(one.putIfAbsent(key, 1))).isNull();
      assertThat(await(one.get(equal))).isNull();
      assertThat(await(one.remove(equal))).isNull();
      assertThat(await(one.putIfAbsent(equal, 2))).isNull();
      await(one.put(equal, 3));
      assertThat(List.of(await(other.get(key)), await(other.get(equal)))).containsExactly(1, 3);
    });
  }

  /** Such keys get two entries, and no node need meet both, so the first key of the class must tell. */
  @Test
  void theFirstKeyOfAClassWhoseEqualsIgnoresContentsIsNamedInTheLog() {
    List<String> lines = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger("io.borough.cluster.impl.CallWarnings");
    log.setFilter(line -> lines.add(line.getMessage()));
    try {
      Stream.of(new Range("a", 1), new Pair("a", 1L), new Plain("a", 1), new Derived(1), DAY, new Labelled(1, "a"),
          new Labelled(2, "b"), Host.of("example.org")).forEach(key -> await(one.put(key, "value")));
      assertThat(lines).satisfiesExactly(line -> assertThat(line).contains("Labelled", "field label"),
          line -> assertThat(line).contains("Host", "field name"));
    } finally {
      log.setFilter(null);
    }
  }

  @Test
  void aValueWithoutEqualsMatchesByItsContents() {
    await(one.put("k", new Plain(DAY, DAY)));
    assertThat(await(other.replaceIfPresent("k", new Plain(DAY, DAY.plusDays(1)), 1))).isFalse();
    assertThat(await(other.replaceIfPresent("k", new Plain(DAY, day()), new Plain("a", "a")))).isTrue();
    assertThat(await(other.removeIfPresent("k", new Plain("a", new String("a"))))).isTrue();
  }

  /** Otherwise a loop that compares and sets would never end. A hash table's bytes show how large it has once been. */
  @Test
  void aValueMatchesWhatWasReadOfIt() {
    HashMap<String, Integer> table = new HashMap<>(1_000);
    table.put("a", 1);
    await(one.put("k", new Plain(table, 1)));
    assertThat(await(other.replaceIfPresent("k", await(other.get("k")), 2))).isTrue();
  }

  /** Lets each key be the one that is stored, and each be the one that meets it. */
  private void assertOneEntry(Object... keys) {
    for (int i = 0; i < keys.length; i++) {
      Object equal = keys[(i + 1) % keys.length];
      assertThat(await(one.putIfAbsent(keys[i], 1))).isNull();
      assertThat(Stream.of(keys).map(key -> await(other.putIfAbsent(key, 2)))).containsOnly(1);
      await(other.put(equal, 3));
      assertThat(await(one.get(keys[i]))).isEqualTo(3);
      assertThat(await(one.size())).isOne();
      assertThat(await(other.removeIfPresent(equal, 3))).isTrue();
      assertThat(await(one.size())).isZero();
    }
  }

  private static LocalDate day() {
    return LocalDate.of(2030, 1, 2);
  }

  private static Buffer releasedKey(Pair key) throws IOException {
    return Buffer.buffer("\1#").appendBytes(Sha256.of(serialized(key).getBytes()));
  }

  private static Buffer releasedValue(Pair key, String text) throws IOException {
    Buffer kept = serialized(key);
    return Buffer.buffer("\1").appendInt(kept.length()).appendBuffer(kept).appendString("T" + text);
  }

  private static Buffer serialized(Pair key) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(key);
    }
    return Buffer.buffer("L").appendBytes(bytes.toByteArray());
  }
}
