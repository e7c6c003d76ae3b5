import io.borough.Borough;
import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.codec.Codec;
import io.borough.error.RejectedException;
import io.borough.info.NodeInfo;
import io.borough.info.NodeState;
import io.borough.info.RingInfo;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RaftOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Role;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/** An application of the release with feature level 8. ReleasedProgram says what it must have. */
public final class Program {
  private static final List<String> PARTITIONS = List.of("flushed", "logged", "both", "größe/€");
  private static final Duration CENTURY = Duration.ofDays(36_500);
  private static final Duration SOON = Duration.ofSeconds(3);
  private static final Deposit DEPOSIT = new Deposit("ada", new BigDecimal("12.30"), 99_999_999_999L, List.of("a"));

  private Program() {}

  public static Borough start(String dataDir) throws Exception {
    BoroughOptions options = new BoroughOptions().setClusterName("release-8").setDataDir(dataDir).setShards(2)
        .setHttpPort(0).setRequestTimeoutMs(30_000);
    Borough borough = Borough.create(options);
    borough.turns("counter/*", Program::count);
    await(borough.start(() -> Future.all(borough.deploy(Echo::new, new DeploymentOptions()),
        borough.deployService("account/*", Account.class, AccountActor::new, new ActorOptions()))));
    return borough;
  }

  public static void writeFirst(Borough borough) throws Exception {
    fill(borough.partition("flushed"));
    fill(borough.partition("both"));
    await(borough.partition("größe/€").put(key("schlüssel"), key("wert")));
    fillLater(borough, "flushed");
  }

  public static void writeLast(Borough borough) throws Exception {
    fill(borough.partition("logged"));
    Partition both = borough.partition("both");
    await(both.batch().put(key("k01"), key("replaced")).delete(key("k02")).clear(KeyRange.prefix(key("k1"))).write());
    fillLater(borough, "logged");
    await(borough.partition("dropped").put(key("k"), key("v")));
    await(borough.partition("dropped").drop());
    await(both.transact(transaction -> transaction.list(new ScanOptions().setPrefix(key("k0")))
        .map(entries -> transaction.put(key("counted"), key(Integer.toString(entries.size()))))));
    await(borough.partition("due").put(key("expires"), key("soon"), SOON));
    await(borough.partition("counter/due").setTimer("once", Instant.now().plus(SOON), null));
  }

  private static void fill(Partition partition) throws TimeoutException {
    for (int i = 0; i < 20; i++) {
      await(partition.put(key(String.format("k%02d", i)), key("value " + i)));
    }
    await(partition.put(Buffer.buffer(new byte[] {0, -1}), Buffer.buffer()));
    await(partition.put(key("large"), pattern(200_000)));
    await(partition.compareAndPut(key("k03"), key("swapped"), await(partition.getEntry(key("k03"))).revision()));
    await(partition.delete(key("k04")));
    await(partition.clear(KeyRange.all().gte(key("k05")).lt(key("k08"))));
    await(partition.as(Codec.string(), Codec.int64()).put("number", -7L));
    await(partition.as(Codec.string(), Codec.json()).put("json", new JsonObject().put("a", 1.5)));
  }

  /** Writes what feature level 0 does not have. */
  private static void fillLater(Borough borough, String name) throws Exception {
    Partition partition = borough.partition(name);
    await(partition.put(key("expires"), key("in a century"), CENTURY));
    await(partition.as(Codec.string(), Codec.of(Deposit.class)).put("record", DEPOSIT));
    Path file = Files.write(Files.createTempFile("blob-", ""), pattern(300_000).getBytes());
    Vertx vertx = Vertx.vertx();
    await(vertx.fileSystem().open(file.toString(), new OpenOptions())
        .compose(stream -> borough.partition("blobs").putBlob(key(name), stream)));
    await(vertx.close());
    Files.delete(file);
    Partition timers = borough.partition("counter/" + name);
    await(timers.setTimer("late", Instant.parse("2150-01-01T00:00:00Z"), Payload.of(new JsonObject().put("n", 1))));
    await(timers.setPeriodic("periodic", CENTURY, Payload.of("text")));
    await(timers.setTimer("cancelled", Instant.parse("2150-01-01T00:00:00Z"), null));
    await(timers.cancelTimer("cancelled"));
    await(borough.service(Account.class, "account/" + name).deposit(DEPOSIT));
  }

  public static void read(Borough borough, BiConsumer<String, String> report) throws Exception {
    RingInfo ring = await(borough.ring());
    report.accept("cluster", ring.clusterId() + ", node " + borough.nodeId() + ", " + ring.shards().size() + " shards");
    for (String name : PARTITIONS) {
      List<Entry> entries = new ArrayList<>();
      EntryIterator iterator = borough.partition(name).iterator(new ScanOptions());
      for (Entry entry = await(iterator.next()); entry != null; entry = await(iterator.next())) {
        entries.add(entry);
        report.accept("partition " + name, shown(entry.key()) + " = " + shown(entry.value()) + ", revision "
            + entry.revision() + ", expires " + entry.expiresAt());
      }
      report.accept("partition " + name, "(" + entries.size() + " entries)");
      long newest = entries.stream().mapToLong(Entry::revision).max().orElseThrow();
      Entry first = entries.get(0);
      long next = await(borough.partition(name).compareAndPut(first.key(), key("x"), first.revision()));
      report.accept("partition " + name, "(revisions go on growing: " + (next > newest) + ")");
    }
    try {
      await(borough.partition("both").compareAndPut(key("k01"), key("x"), 0));
    } catch (RejectedException e) {
      report.accept("a refused write", e.code() + " at " + e.currentRevision());
    }
    report.accept("a request", await(borough.request("both", Payload.of("hello"))).body());
    for (String name : List.of("flushed", "logged")) {
      Buffer blob = await(borough.partition("blobs").getBlob(key(name))
          .compose(stream -> stream.collect(Collectors.reducing(Buffer.buffer(), Buffer::appendBuffer))));
      report.accept("blob " + name, shown(blob) + ", as written: " + blob.equals(pattern(300_000)));
      List<Timer> timers = await(borough.partition("counter/" + name).timers(null, 10));
      report.accept("timers " + name, "(" + timers.size() + " timers)");
      timers.forEach(timer -> report.accept("timers " + name,
          timer.id() + " at " + timer.due() + " every " + timer.every() + " with " + timer.payload().body()));
      report.accept("record " + name,
          await(borough.partition(name).as(Codec.string(), Codec.of(Deposit.class)).get("record")).toString());
      report.accept("service " + name, await(borough.service(Account.class, "account/" + name).balance()).toString());
    }
    Partition due = borough.partition("counter/due");
    report.accept("what became due", "the timer ended: " + eventually(() -> await(due.timers(null, 1)).isEmpty()));
    report.accept("what became due", "turns: " + await(due.as(Codec.string(), Codec.int64()).get("count")));
    report.accept("what became due",
        "the entry expired: " + eventually(() -> await(borough.partition("due").get(key("expires"))) == null));
    report.accept("partitions", await(borough.partitions("").collect(Collectors.toList())).toString());
  }

  public static void writeReply(Borough borough) throws Exception {
    readReply(borough, (subject, fact) -> {});
  }

  /** Sends requests with ids. Each adds to a total, so that a second turn shows in its reply. */
  public static void readReply(Borough borough, BiConsumer<String, String> report) throws Exception {
    Payload reply = await(borough.request("counter/java", Payload.of(new JsonObject().put("by", 1)),
        new RequestOptions().setRequestId("first").setTimeoutMs(30_000)));
    report.accept("Java", reply.body() + ", replayed: " + reply.headers().get("borough-replayed"));
    RequestOptions named = new RequestOptions().setRequestId("second").setTimeoutMs(30_000);
    report.accept("service", await(borough.service(Account.class, "account/java", named).deposit(DEPOSIT)).toString());
    int port = await(borough.ring()).nodes().get(0).httpPort();
    HttpResponse<String> response = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build().send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/partitions/counter%2Fhttp/requests"))
            .header("Content-Type", "application/json").header("Idempotency-Key", "third")
            .POST(HttpRequest.BodyPublishers.ofString("{\"by\": 1.50}")).build(), HttpResponse.BodyHandlers.ofString());
    report.accept("HTTP", response.statusCode() + " " + response.body() + ", replayed: "
        + response.headers().firstValue("Borough-Replayed").orElse(null));
  }

  public static void values(BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setBase(List.of("127.0.0.1:7001")).setRole(Role.CLIENT)
        .setHost("localhost").setPort(1).setBusPort(2).setRaftPort(3).setHttpPort(4).setDataDir("folder").setZone("z")
        .setWeight(5).setRequestTimeoutMs(600).setMaxRequestsInFlight(7).setStartTimeoutMs(800)
        .setAdvertisedHost("localhost").setAdvertisedPort(9).setAdvertisedBusPort(10).setAdvertisedRaftPort(11)
        .setAdvertisedHttpPort(12).setHttpHosts(List.of("localhost")).setHttpCors(List.of("http://localhost"))
        .setRaft(new RaftOptions().setFsync(false)).validate();
    BoroughOptions copy = new BoroughOptions(options.toJson());
    report.accept("options", List.of(copy.getBase(), copy.getRole(), copy.getHost(), copy.getPort(), copy.getBusPort(),
        copy.getRaftPort(), copy.getHttpPort(), copy.getDataDir(), copy.getZone(), copy.getWeight(),
        copy.getRequestTimeoutMs(), copy.getMaxRequestsInFlight(), copy.getStartTimeoutMs()).toString());
    NodeInfo node = new NodeInfo("n1", "localhost", 1, 2, 3, 4, NodeState.UP, "z", 5, 8);
    RingInfo ring = new RingInfo("name", "id", 6, 2, 8, List.of(node), List.of());
    report.accept("ring", ring.clusterName() + " " + ring.epoch() + " " + ring.nodes().get(0).weight());
    report.accept("a handler's unit test", await(new Echo().answer(new FakeRequest(Payload.of("alone")))).body());
  }

  private static Future<Payload> count(Turn turn) {
    return turn.as(Codec.string(), Codec.int64()).update("count", count -> count == null ? 1 : count + 1)
        .map(count -> Payload.of(new JsonObject().put("count", count)));
  }

  private static boolean eventually(Callable<Boolean> condition) throws Exception {
    for (int attempt = 0; attempt < 600 && !condition.call(); attempt++) {
      Thread.sleep(50);
    }
    return condition.call();
  }

  private static <T> T await(Future<T> future) throws TimeoutException {
    return future.await(60, TimeUnit.SECONDS);
  }

  private static Buffer key(String text) {
    return Buffer.buffer(text);
  }

  private static Buffer pattern(int length) {
    Buffer bytes = Buffer.buffer(length);
    for (int i = 0; i < length; i++) {
      bytes.appendByte((byte) (i / 1_000));
    }
    return bytes;
  }

  private static String shown(Buffer bytes) {
    if (bytes.length() > 100) {
      CRC32 sum = new CRC32();
      sum.update(bytes.getBytes());
      return bytes.length() + " bytes with CRC " + sum.getValue();
    }
    return bytes.toString().matches("[ -~]+") ? bytes.toString() : "0x" + HexFormat.of().formatHex(bytes.getBytes());
  }

  /** Replies with the body of the request. */
  public static final class Echo extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture(Payload.of(request.payload().body()));
    }
  }

  /** A request as the unit test of a handler makes it. */
  private record FakeRequest(Payload payload) implements Request {
    @Override
    public Partition partition() {
      return null;
    }

    @Override
    public Partition otherPartition(String name) {
      return null;
    }

    @Override
    public String id() {
      return null;
    }

    @Override
    public String caller() {
      return null;
    }

    @Override
    public Instant deadline() {
      return null;
    }

    @Override
    public Future<Void> cancelled() {
      return null;
    }
  }

  public record Deposit(String from, BigDecimal amount, long number, List<String> tags) {}

  public record Balance(BigDecimal total) {}

  public interface Account {
    Future<Balance> deposit(Deposit deposit);

    @Shared
    Future<Balance> balance();
  }

  public static final class AccountActor extends ServiceActor implements Account {
    @Override
    public Future<Balance> deposit(Deposit deposit) {
      return turn().as(Codec.string(), Codec.of(Balance.class))
          .update("balance", old -> new Balance(old == null ? deposit.amount() : old.total().add(deposit.amount())));
    }

    @Override
    public Future<Balance> balance() {
      return state().as(Codec.string(), Codec.of(Balance.class)).get("balance");
    }
  }
}
