import io.borough.Borough;
import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.codec.Codec;
import io.borough.error.RejectedException;
import io.borough.info.NodeInfo;
import io.borough.info.NodeState;
import io.borough.info.RingInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.RaftOptions;
import io.borough.options.Role;
import io.borough.options.StorageOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.zip.CRC32;

/** An application of the release with feature level 0. ReleasedProgram says what it must have. */
public final class Program {
  private static final List<String> PARTITIONS = List.of("flushed", "logged", "both", "größe/€");

  private Program() {}

  public static Borough start(String dataDir) throws Exception {
    BoroughOptions options = new BoroughOptions().setClusterName("release-0").setDataDir(dataDir).setShards(2)
        .setHttpPort(0).setRequestTimeoutMs(30_000);
    Borough borough = Borough.create(options);
    await(borough.start());
    await(borough.deploy(Echo::new, new DeploymentOptions()));
    return borough;
  }

  public static void writeFirst(Borough borough) throws Exception {
    fill(borough.partition("flushed"));
    fill(borough.partition("both"));
    await(borough.partition("größe/€").put(key("schlüssel"), key("wert")));
  }

  public static void writeLast(Borough borough) throws Exception {
    fill(borough.partition("logged"));
    Partition both = borough.partition("both");
    await(both.batch().put(key("k01"), key("replaced")).delete(key("k02")).clear(KeyRange.prefix(key("k1"))).write());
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

  public static void read(Borough borough, BiConsumer<String, String> report) throws Exception {
    RingInfo ring = await(borough.ring());
    report.accept("cluster", ring.clusterId() + ", node " + borough.nodeId() + ", " + ring.shards().size() + " shards");
    for (String name : PARTITIONS) {
      List<Entry> entries = new ArrayList<>();
      EntryIterator iterator = borough.partition(name).iterator(new ScanOptions());
      for (Entry entry = await(iterator.next()); entry != null; entry = await(iterator.next())) {
        entries.add(entry);
        report.accept("partition " + name, shown(entry.key()) + " = " + shown(entry.value()) + ", revision "
            + entry.revision());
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
  }

  public static void values(BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setBase(List.of("127.0.0.1:7001")).setRole(Role.CLIENT)
        .setHost("localhost").setPort(1).setBusPort(2).setRaftPort(3).setHttpPort(4).setDataDir("folder").setZone("z")
        .setWeight(5).setRequestTimeoutMs(600).setMaxRequestsInFlight(7).setStartTimeoutMs(800)
        .setRaft(new RaftOptions().setFsync(false)).validate();
    BoroughOptions copy = new BoroughOptions(options.toJson());
    report.accept("options", List.of(copy.getBase(), copy.getRole(), copy.getHost(), copy.getPort(), copy.getBusPort(),
        copy.getRaftPort(), copy.getHttpPort(), copy.getDataDir(), copy.getZone(), copy.getWeight(),
        copy.getRequestTimeoutMs(), copy.getMaxRequestsInFlight(), copy.getStartTimeoutMs()).toString());
    for (var part : List.of(new RaftOptions(), new StorageOptions())) { // the compiler infers a common supertype
      report.accept("options", part.getClass().getSimpleName());
    }
    NodeInfo node = new NodeInfo("n1", "localhost", 1, 2, 3, 4, NodeState.UP, "z", 5, 0);
    RingInfo ring = new RingInfo("name", "id", 6, 2, 0, List.of(node), List.of());
    report.accept("ring", ring.clusterName() + " " + ring.epoch() + " " + ring.nodes().get(0).weight());
    report.accept("a handler's unit test", await(new Echo().answer(new FakeRequest(Payload.of("alone")))).body());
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
  }
}
