package io.borough.verticles.simulation.workload.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.impl.probe.Probes;
import io.borough.options.BoroughOptions;
import io.borough.testing.ListStream;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.fault.Splits;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.feed.FeedWrites.Write;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Readers with random scopes and options follow {@link FeedWrites}. They stall, move between the nodes, begin anew and
 * return to old cursors. {@link FeedReader} checks what each gets, and a copy ends with what a scan finds.
 *
 * <p>Before the faults, readers are told of a write at once, waiting polls are held and released, a reader that has
 * caught up survives an overflow of the window, and a split loses no history.
 */
public final class Feeds implements Workload {

  private static final String UNMODELLED = "feed/12"; // only copies are checked
  private static final String FIRST = FeedWrites.PARTITIONS.get(0);
  private static final int READERS = 4;
  private static final int CROWD = 40;
  private static final int PROMPT_MS = 1_000; // a third of a poll's wait

  private final List<FeedReader> readers = new ArrayList<>(); // the first one stays with its client
  private final List<FeedReader> closed = new ArrayList<>();
  private Users users;
  private FeedWrites writes;
  private long windowBytes; // negative for the default, which no run fills

  @Override
  public void prepare(Users users) {
    this.users = users;
    writes = new FeedWrites(users);
  }

  @Override
  public void configure(BoroughOptions options) {
    windowBytes = options.getFeed().getWindowBytes();
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return Future.succeededFuture(node.turns(FeedWrites.PREFIX + "*", writes::turn));
  }

  @Override
  public void startAlone(Users users) {
    Splits.awaitAutomatic(users.cluster());
    readers.add(reader(FeedWrites.PREFIX, true, new ChangeOptions().setSnapshot(true).setStartOver(true)));
    Stream.generate(this::randomReader).limit(READERS - 1).forEach(readers::add);
    open(readers);
    checkWaitingPolls();
    if (windowBytes > 0) {
      checkOverflow();
    }
    writeImportAndBlob();
    if (users.cluster().world().choices().isOn("a split under feeds alone", 0.3)) {
      checkSplit();
    }
  }

  private FeedReader reader(String name, boolean byPrefix, ChangeOptions options) {
    return new FeedReader(users, writes, name, byPrefix, options);
  }

  private FeedReader randomReader() {
    Random random = users.random();
    boolean snapshot = random.nextBoolean();
    ChangeOptions options = new ChangeOptions().setSnapshot(snapshot).setStartOver(snapshot && random.nextBoolean())
        .setRange(random.nextBoolean() ? KeyRange.all() : writes.range()).setValues(random.nextInt(4) > 0)
        .setProgress(random.nextBoolean()).setInterleaved(random.nextBoolean());
    int scope = random.nextInt(3);
    return scope == 0 ? reader(users.recent(FeedWrites.PARTITIONS), false, options)
        : reader(scope == 1 ? FeedWrites.PREFIX : FIRST, true, options);
  }

  /** Opens feeds on a client, and waits until each has a position. */
  private void open(List<FeedReader> some) {
    users.await(node -> Future.all(some.stream().map(each -> each.open(node, Long.MAX_VALUE)).toList()));
    users.cluster().runUntil("the start of feeds", () -> some.stream().allMatch(FeedReader::hasStarted));
  }

  private void close(List<FeedReader> some) {
    some.forEach(FeedReader::close);
    closed.addAll(some);
  }

  private Write put(String partition, String key, String value) {
    users.await(node -> writes.put(node, partition, key, value));
    return writes.all().get(writes.all().size() - 1);
  }

  private void assertTold(List<FeedReader> some, Write write, long withinMs) {
    users.cluster().world().runUntil(() -> some.stream().allMatch(each -> each.isToldOf(write)),
        Duration.ofMillis(withinMs));
    assertThat(some).as("the feeds that have a write within %d ms", withinMs).allMatch(each -> each.isToldOf(write));
  }

  /** A poll waits for three seconds, and a node looks for those that want progress five times a second. */
  private void checkWaitingPolls() {
    long maxPolls = Probes.limit("the open polls of feeds", Long.MAX_VALUE, 128);
    boolean overloads = maxPolls == 128;
    List<FeedReader> crowd = Stream.generate(() -> reader(FIRST, false, new ChangeOptions()))
        .limit(overloads ? maxPolls + 8 : CROWD).toList();
    open(crowd);
    users.cluster().runFor(Duration.ofMillis(300));
    long waiting = openPolls();
    assertThat(waiting).as("the polls that wait").isGreaterThan(CROWD * 3 / 4);
    users.cluster().running().forEach(node -> assertThat(gauge(node, "polls.open")).isBetween(0L, maxPolls));
    assertTold(crowd, put(FIRST, "k0", "to a crowd"), overloads ? 10_000 : PROMPT_MS);
    users.cluster().runFor(Duration.ofMillis(100));
    close(crowd);
    assertThat(deepestFallOfPolls(3_700)).as("the polls that were released").isGreaterThanOrEqualTo(CROWD / 2);
    if (!overloads) {
      FeedWrites.PARTITIONS.forEach(partition -> assertTold(readers, put(partition, "k3", "to all"), PROMPT_MS));
    }
  }

  /** Lets time pass. The polls of other workloads come and go meanwhile: each look at a view's lag leaves some. */
  private long deepestFallOfPolls(int duringMs) {
    long most = openPolls();
    long fall = 0;
    for (int passedMs = 0; passedMs < duringMs; passedMs += 100) {
      users.cluster().runFor(Duration.ofMillis(100));
      most = Math.max(most, openPolls());
      fall = Math.max(fall, most - openPolls());
    }
    return fall;
  }

  /** A waiting poll is answered after each quarter of the window, so that its reader's cursor stays within it. */
  private void checkOverflow() {
    FeedReader idle = reader(FIRST, false, new ChangeOptions().setRange(KeyRange.prefix(Buffer.buffer("idle"))));
    open(List.of(idle));
    List<Write> filling = new ArrayList<>();
    while (filling.size() < 10) {
      filling.add(put(FIRST, "k7", "-".repeat((int) windowBytes / 8)));
      assertThat(users.cluster().world().runUntil(
          () -> filling.size() < 3 || idle.hasPassed(filling.get(filling.size() - 3)), Duration.ofMillis(PROMPT_MS)))
          .as("an idle reader's cursor stays within the window").isTrue();
    }
    assertThat(idle.compactions()).as("the losses of an idle reader").isZero();
    // The newest record stays however large it is, so only the nodes that have got these writes are within the bound.
    assertThat(users.cluster().ring().shardOf(FIRST).replicas().stream().map(users.cluster()::node)
        .mapToLong(node -> gauge(node, "window.bytes")).max().orElseThrow())
        .as("the bytes of a full window").isBetween(windowBytes / 2, windowBytes);
    close(List.of(idle));
  }

  /** Only imports write entries that have expired already, and only blobs have keys that expire together. */
  private void writeImportAndBlob() {
    String export = """
        {"type":"header","format":"borough-export","version":1,"partition":"a","omittedMessages":0,"omittedTasks":0}
        {"type":"entry","key":"k2","value":"past","expires":"2000-01-01T00:00:00Z"}
        {"type":"entry","key":"k4","value":"future","expires":"2100-01-01T00:00:00Z"}
        {"type":"end","count":2}
        """;
    users.await(node -> {
      Partition partition = node.partition(UNMODELLED);
      return partition.importFrom(new ListStream<>(List.of(Buffer.buffer(export)), null)).compose(imported ->
          partition.putBlob(Buffer.buffer("k5"), new ListStream<>(List.of(Buffer.buffer("blob")), null),
              Duration.ofSeconds(5)));
    });
  }

  /** Both halves are written before the old cursors return, so that their revisions overlap. */
  private void checkSplit() {
    Future<?> split = users.cluster().split(users.cluster().shardOf(FIRST));
    for (int left = 6; left > 0; left -= split.isComplete() ? 1 : 0) {
      users.await(writes::write);
      users.cluster().runFor(Duration.ofMillis(split.isComplete() ? 0 : 100));
    }
    List<FeedReader> replays = readers.stream().map(FeedReader::replay).toList();
    open(replays);
    FeedWrites.PARTITIONS.forEach(partition -> assertTold(replays, put(partition, "k3", "after a split"), 20_000));
    if (windowBytes < 0) {
      assertThat(replays).as("the feeds through a split").allMatch(each -> each.compactions() == 0);
    }
    close(replays);
    users.cluster().awaitSettled();
  }

  private long openPolls() {
    return users.cluster().running().stream().mapToLong(node -> gauge(node, "polls.open")).sum();
  }

  private static long gauge(SimulatedNode node, String name) {
    return metric(node.stores(), "borough.feed." + name);
  }

  private static long metric(MetricSource source, String name) {
    Map<String, LongSupplier> metrics = new HashMap<>();
    source.registerMetrics((each, description, value) -> metrics.put(each, value));
    return metrics.get(name).getAsLong();
  }

  @Override
  public void start(Users users) {
    Random random = users.random();
    users.repeat("change", 120, (node, id) -> writes.write(node));
    users.repeat("reader's move", 1_000, (node, id) -> {
      FeedReader reader = readers.get(random.nextInt(1, READERS));
      if (random.nextInt(5) == 0) {
        reader.forget();
      }
      return reader.open(node, random.nextInt(3) == 0 ? random.nextInt(1, 20) : Long.MAX_VALUE).map(reader);
    });
  }

  @Override
  public String verify(Users users) {
    users.awaitIdle(FeedWrites.PREFIX + "*");
    List<FeedReader> all = Stream.concat(readers.stream(), readers.stream().limit(2).map(FeedReader::replay)).toList();
    open(all.subList(1, all.size()));
    for (String partition : Stream.concat(FeedWrites.PARTITIONS.stream(), Stream.of(UNMODELLED)).toList()) {
      users.eventually(() -> {
        List<Entry> scanned = users.await(node -> node.partition(partition).list(new ScanOptions()));
        Instant soon = Instant.ofEpochMilli(users.cluster().clients().get(0).life().clock().wallMs())
            .plus(FeedWrites.LONG_LIFE.dividedBy(2));
        assertThat(scanned).allMatch(entry -> entry.expiresAt() == null || entry.expiresAt().isAfter(soon), "lasts");
        readers.forEach(each -> each.checkCopy(partition, scanned));
      });
    }
    for (String partition : FeedWrites.PARTITIONS) {
      users.await(node -> writes.drop(node, partition));
      assertTold(all, writes.all().get(writes.all().size() - 1), 60_000);
    }
    close(all);
    for (SimulatedNode node : users.cluster().running()) {
      boolean hasReopened = node.wasStopped() || metric(node.shards(), "borough.replicas.failed.total") > 0;
      long resumed = hasReopened ? gauge(node, "window.max.bytes") : 0; // from saved windows, which are not recorded
      assertThat(gauge(node, "window.bytes")).isBetween(0L, resumed + gauge(node, "recorded.bytes.total"));
    }
    // The polls of closed readers end within seconds. Each reader of another workload keeps one for each shard.
    long mostPolls = Math.max(100, 20L * users.cluster().ring().shards().size());
    users.eventually(() -> users.cluster().running().forEach(node ->
        assertThat(gauge(node, "polls.open")).as("the polls that stay open").isBetween(0L, mostPolls)));
    Map<String, Instant> times = new HashMap<>();
    return closed.stream().mapToInt(each -> each.check(times)).sum() + " writes in " + closed.size() + " feeds";
  }
}
