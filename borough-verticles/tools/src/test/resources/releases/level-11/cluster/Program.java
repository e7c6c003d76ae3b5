import io.borough.Borough;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.cluster.BoroughSharedData;
import io.borough.cluster.FencedLock;
import io.borough.cluster.Fences;
import io.borough.cluster.SharedDataOptions;
import io.borough.codec.Codec;
import io.borough.error.HandlerException;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.ClusterSerializable;
import io.vertx.core.shareddata.Counter;
import java.io.Serializable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

/** An application of borough-cluster in the release with feature level 11. ReleasedProgram says what it must have. */
public final class Program {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final long CENTURY_MS = Duration.ofDays(36_500).toMillis();
  private static final String LONG_NAME = "größe/".repeat(50);

  enum Size { SMALL, LARGE }

  record Session(String user, List<String> roles, Size size) implements Serializable {}

  /** Is stored by its serialized form. */
  static final class Pair implements Serializable {
    private static final long serialVersionUID = 1;

    private final Serializable first;
    private final Serializable second;

    Pair(Serializable first, Serializable second) {
      this.first = first;
      this.second = second;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Pair pair && first.equals(pair.first) && second.equals(pair.second);
    }

    @Override
    public int hashCode() {
      return Objects.hash(first, second);
    }

    @Override
    public String toString() {
      return "Pair[" + first + ", " + second + "]";
    }
  }

  /** Is stored by the bytes that it writes. */
  public static final class Seat implements ClusterSerializable {
    private String name;

    public Seat() {}

    Seat(String name) {
      this.name = name;
    }

    @Override
    public void writeToBuffer(Buffer buffer) {
      buffer.appendInt(name.length()).appendString(name);
    }

    @Override
    public int readFromBuffer(int position, Buffer buffer) {
      int end = position + 4 + buffer.getInt(position);
      name = buffer.getString(position + 4, end);
      return end;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Seat seat && name.equals(seat.name);
    }

    @Override
    public int hashCode() {
      return name.hashCode();
    }

    @Override
    public String toString() {
      return "Seat[" + name + "]";
    }
  }

  /** A part of the program that has shared data. */
  private interface Use {
    void with(BoroughSharedData shared) throws Exception;
  }

  private Program() {}

  public static Borough start(String dataDir) throws Exception {
    Borough borough = Borough.create(new BoroughOptions().setClusterName("shared-11").setDataDir(dataDir).setShards(2)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000));
    await(borough.start());
    return borough;
  }

  /** Returns an object of each kind, by the kind's name. Each is a key in one map, and a value in another. */
  private static Map<String, Object> kinds() {
    Map<String, Object> kinds = new LinkedHashMap<>();
    kinds.put("text", "größe €");
    kinds.put("empty text", "");
    kinds.put("long text", "x".repeat(300));
    kinds.put("half a surrogate pair", "a\ud800");
    kinds.put("boolean", true);
    kinds.put("byte", (byte) 1);
    kinds.put("short", (short) 1);
    kinds.put("char", '€');
    kinds.put("int", 1);
    kinds.put("long", 1L);
    kinds.put("float", 1.5f);
    kinds.put("double", -1.5);
    kinds.put("bytes", new byte[] {0, -1});
    kinds.put("array", new int[] {1, 2});
    kinds.put("buffer", Buffer.buffer(new byte[] {0, -1}));
    kinds.put("JSON object", new JsonObject("{\"b\":[1,2.5,null],\"a\":{\"c\":\"€\",\"d\":true}}"));
    kinds.put("JSON array", new JsonArray("[1,\"two\",{\"three\":3}]"));
    kinds.put("BigDecimal", new BigDecimal("12.30"));
    kinds.put("BigInteger", BigInteger.TEN.pow(30));
    kinds.put("UUID", new UUID(1, 2));
    kinds.put("Date", new Date(86_400_000));
    kinds.put("Instant", Instant.ofEpochSecond(1, 2));
    kinds.put("LocalDate", day());
    kinds.put("ZonedDateTime", ZonedDateTime.parse("2024-02-29T12:00+01:00[Europe/Berlin]"));
    kinds.put("list", new ArrayList<>(List.of("a", 1, day(), day())));
    kinds.put("immutable list", List.of("b", 2L));
    kinds.put("set", new TreeSet<>(Set.of("a", "b")));
    kinds.put("map", new TreeMap<>(Map.of("a", 1, "b", 2)));
    kinds.put("enum", Size.LARGE);
    kinds.put("record", new Session("ada", List.of("buyer"), Size.SMALL));
    kinds.put("Serializable", new Pair("a", 7));
    kinds.put("Serializable of equal texts", new Pair("a", new String("a")));
    kinds.put("ClusterSerializable", new Seat("12A"));
    kinds.put("long ClusterSerializable", new Seat("y".repeat(300)));
    return kinds;
  }

  /** Returns equal keys that the release stores under different bytes. Each has a map of its own. */
  private static Map<String, Pair> pairs() {
    LocalDate day = day();
    return Map.of("one day twice", new Pair(day, day), "two equal days", new Pair(day, day()));
  }

  private static LocalDate day() {
    return LocalDate.of(2024, 2, 29);
  }

  public static void writeFirst(Borough borough) throws Exception {
    use(borough, "default", shared -> {
      for (Map.Entry<String, Object> kind : kinds().entrySet()) {
        await(map(shared, "keys").put(kind.getValue(), kind.getKey()));
      }
      for (Map.Entry<String, Pair> pair : pairs().entrySet()) {
        await(map(shared, pair.getKey()).put(pair.getValue(), pair.getKey()));
      }
      await(map(shared, LONG_NAME).put("k", "of the long name"));
      await(counter(shared, "invoices").addAndGet(40));
      await(counter(shared, LONG_NAME).addAndGet(Long.MIN_VALUE));
      FencedLock lock = await(shared.fencedLock("released", MINUTE));
      pass(borough, "released", lock.token());
      await(lock.unlock());
    });
    use(borough, "shop", shared -> {
      await(map(shared, "keys").put("größe €", "of the shop"));
      await(counter(shared, "invoices").decrementAndGet());
    });
  }

  /** Leaves a lock and a singleton held. */
  public static void writeLast(Borough borough) throws Exception {
    BoroughSharedData shared = BoroughSharedData.create(Vertx.vertx(), borough,
        options("default").setLease(Duration.ofSeconds(2)));
    for (Map.Entry<String, Object> kind : kinds().entrySet()) {
      await(map(shared, "values").put(kind.getKey(), kind.getValue()));
    }
    await(counter(shared, "invoices").addAndGet(2));
    await(map(shared, "lifetimes").put("century", "stays", CENTURY_MS));
    await(map(shared, "lifetimes").put("moment", "expires", 2_000));
    pass(borough, "held", await(shared.fencedLock("held", MINUTE)).token());
    pass(borough, "singleton", runSingleton(shared));
  }

  public static void read(Borough borough, BiConsumer<String, String> report) throws Exception {
    use(borough, "default", shared -> {
      readKeys(map(shared, "keys"), report);
      readValues(map(shared, "values"), report);
      for (Map.Entry<String, Pair> pair : pairs().entrySet()) {
        AsyncMap<Object, Object> map = map(shared, pair.getKey());
        report.accept("key of " + pair.getKey(), await(map.get(pair.getValue())) + " in " + await(map.entries()));
      }
      report.accept("map of a long name", await(map(shared, LONG_NAME).entries()).toString());
      readLifetimes(borough, map(shared, "lifetimes"), report);
      report.accept("counters", "invoices has " + await(counter(shared, "invoices").get()) + ", and goes on with "
          + await(counter(shared, "invoices").incrementAndGet()));
      report.accept("counters", "the long name has " + await(counter(shared, LONG_NAME).get()));
      for (String name : List.of("released", "held")) {
        readFence(borough, name, "lock/" + name, await(shared.fencedLock(name, MINUTE)).token(), report);
      }
      readFence(borough, "singleton", "singleton/job", runSingleton(shared), report);
    });
    use(borough, "shop", shared -> report.accept("another namespace",
        await(map(shared, "keys").entries()) + ", " + await(counter(shared, "invoices").get())));
  }

  /** Each key must find its entry, in reads and in writes. */
  private static void readKeys(AsyncMap<Object, Object> map, BiConsumer<String, String> report) throws Exception {
    await(map.entries()).forEach((key, kind) -> report.accept("key of " + kind, "listed as " + shown(key)));
    report.accept("keys", "(" + await(map.size()) + " entries)");
    report.accept("keys", "JSON in another order finds "
        + await(map.get(new JsonObject("{\"a\":{\"d\":true,\"c\":\"€\"},\"b\":[1.0,2.5,null]}"))));
    report.accept("keys", "a set of another class finds " + await(map.get(Set.of("b", "a"))));
    for (Map.Entry<String, Object> kind : kinds().entrySet()) {
      Object key = kind.getValue();
      String subject = "key of " + kind.getKey();
      report.accept(subject, "get finds " + await(map.get(key)));
      report.accept(subject, "putIfAbsent finds " + await(map.putIfAbsent(key, "second")));
      await(map.put(key, "replaced"));
    }
    report.accept("keys", "(after a put of each: " + await(map.size()) + " entries with the values "
        + Set.copyOf(await(map.values())) + ")");
    for (Object key : kinds().values()) {
      await(map.remove(key));
    }
    report.accept("keys", "(after a removal of each: " + await(map.size()) + " entries)");
  }

  private static void readValues(AsyncMap<Object, Object> map, BiConsumer<String, String> report) throws Exception {
    for (Map.Entry<String, Object> kind : kinds().entrySet()) {
      report.accept("values", kind.getKey() + ": " + shown(await(map.get(kind.getKey()))) + ", matches: "
          + await(map.removeIfPresent(kind.getKey(), kind.getValue())));
    }
  }

  private static void readLifetimes(Borough borough, AsyncMap<Object, Object> map, BiConsumer<String, String> report)
      throws Exception {
    long deadline = System.nanoTime() + MINUTE.toNanos();
    while (await(map.get("moment")) != null && System.nanoTime() - deadline < 0) {
      Thread.sleep(50);
    }
    report.accept("lifetimes", await(map.entries()).toString());
    await(borough.partition(".shared/default/map/lifetimes").list(new ScanOptions())).forEach(entry ->
        report.accept("lifetimes", "expires on " + LocalDate.ofInstant(entry.expiresAt(), ZoneOffset.UTC)));
  }

  /** The holder's entry must lie where a node of the release looks for it, or both would hold the lock. */
  private static void readFence(Borough borough, String name, String partition, long token,
      BiConsumer<String, String> report) throws Exception {
    String subject = "the token of " + name;
    long before = await(borough.partition("tokens").as(Codec.string(), Codec.int64()).get(name));
    report.accept(subject, "was " + before + ", and has grown: " + (token > before));
    report.accept(subject, "has its holder in " + partition + ": "
        + (await(borough.partition(".shared/default/" + partition).get(Buffer.buffer("holder"))) != null));
    report.accept(subject, "at the fence, an earlier one gets " + check(borough, name, before - 1) + ", the stored one "
        + check(borough, name, before) + ", the new one " + check(borough, name, token) + ", and then the stored one "
        + check(borough, name, before));
  }

  /** Raises a fence to a token, and notes the token. */
  private static void pass(Borough borough, String name, long token) throws TimeoutException {
    check(borough, name, token);
    await(borough.partition("tokens").as(Codec.string(), Codec.int64()).put(name, token));
  }

  private static String check(Borough borough, String name, long token) throws TimeoutException {
    Partition guarded = borough.partition("guarded");
    return await(guarded.transact(transaction -> Fences.check(transaction, name, token)).map("through")
        .otherwise(failure -> failure instanceof HandlerException refusal ? refusal.reason() : failure.toString()));
  }

  /** Returns the singleton's token when it runs. */
  private static long runSingleton(BoroughSharedData shared) throws TimeoutException {
    Promise<Long> started = Promise.promise();
    await(shared.singleton("job", token -> context -> Future.succeededFuture(started.tryComplete(token)),
        new DeploymentOptions()));
    return await(started.future());
  }

  private static void use(Borough borough, String namespace, Use use) throws Exception {
    Vertx vertx = Vertx.vertx();
    BoroughSharedData shared = BoroughSharedData.create(vertx, borough, options(namespace));
    try {
      use.with(shared);
    } finally {
      await(shared.close());
      await(vertx.close());
    }
  }

  private static SharedDataOptions options(String namespace) {
    return new SharedDataOptions().setNamespace(namespace).setLease(Duration.ofHours(1)).allowClass(Size.class)
        .allowClass(Session.class).allowClass(Pair.class).allowClass(Seat.class);
  }

  private static AsyncMap<Object, Object> map(BoroughSharedData shared, String name) throws TimeoutException {
    return await(shared.getAsyncMap(name));
  }

  private static Counter counter(BoroughSharedData shared, String name) throws TimeoutException {
    return await(shared.getCounter(name));
  }

  /** Returns an object's type and content, in printable characters. */
  private static String shown(Object object) {
    Object content = object instanceof Date date ? date.toInstant()
        : object instanceof Buffer buffer ? buffer.getBytes() : object;
    String type = object instanceof Buffer ? "Buffer" : object instanceof List ? "List"
        : object == null ? "nothing" : object.getClass().getSimpleName();
    return type + " " + Arrays.deepToString(new Object[] {content}).replace("\ud800", "(D800)")
        .replace("x".repeat(300), "(300 x)").replace("y".repeat(300), "(300 y)");
  }

  private static <T> T await(Future<T> future) throws TimeoutException {
    return future.await(90, TimeUnit.SECONDS);
  }
}
