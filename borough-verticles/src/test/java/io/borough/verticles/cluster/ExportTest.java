package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.command.ImportFlag;
import io.borough.impl.flow.PullStream;
import io.borough.impl.node.AbstractNode;
import io.borough.impl.stream.Digests;
import io.borough.info.ExportInfo;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Role;
import io.borough.options.TaskOptions;
import io.borough.testing.BufferSink;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import io.borough.verticles.gateway.RawHttp;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exports and imports by the Java API and by HTTP. The node's batches are small, so that little data needs many. */
@NodeTest
class ExportTest {
  private static final int BATCH_BYTES = 128 * 1_024;
  private static final Buffer KEY = Buffer.buffer("k");
  private static final Duration DAY = Duration.ofDays(1);
  private static final String HEADER = "{\"type\":\"header\",\"format\":\"borough-export\",\"version\":1,"
      + "\"partition\":\"p\",\"omittedMessages\":0,\"omittedTasks\":0}\n";

  @TempDir
  private static Path folder;

  private static Vertx vertx;
  private static LocalCluster cluster;
  private static Borough node;
  private static Borough client;
  private static int port;

  /** A service whose timer calls a method. */
  public interface Notes {
    Future<Void> addLater(String note);

    Future<Void> add(String note);

    Future<String> all();
  }

  /** Keeps its state in a field, which an import must not leave stale. */
  private static final class NotesActor extends ServiceActor implements Notes {
    private String notes;

    @Override
    public Future<Void> activate(ReadTurn state) {
      return state.get(KEY).map(stored -> {
        notes = stored == null ? "" : stored.toString();
        return null;
      });
    }

    @Override
    public Future<Void> addLater(String note) {
      turn().setTimer("add", Instant.parse("2100-01-01T00:00:00Z"), Notes.class, me -> me.add(note));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> add(String note) {
      notes += note;
      turn().put(KEY, Buffer.buffer(notes));
      return Future.succeededFuture();
    }

    @Override
    public Future<String> all() {
      return Future.succeededFuture(notes);
    }
  }

  /** A stream that gives what the test adds. */
  private static final class Feed extends PullStream<Buffer, ReadStream<Buffer>> {
    private final Queue<Buffer> parts = new ConcurrentLinkedQueue<>();
    private volatile boolean complete;

    Feed(String text) {
      super(vertx.getOrCreateContext());
      parts.add(Buffer.buffer(text));
    }

    void end(String text) {
      parts.add(Buffer.buffer(text));
      complete = true;
      scheduleDelivery();
    }

    @Override
    protected Buffer poll() {
      return parts.poll();
    }

    @Override
    protected void advance() {
      if (complete && parts.isEmpty()) {
        emitEnd();
      }
    }
  }

  /** Is due at once, and notes that it has run. */
  private static final class Alarm extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turn.send("nobody", Payload.of(null));
      turn.send("nobody", Payload.of(null));
      turn.startTask("t", "hangs", null);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      turn.put(KEY, Buffer.buffer(timer.id()));
      return Future.succeededFuture();
    }
  }

  @BeforeAll
  static void start() {
    vertx = Vertx.vertx();
    cluster = new LocalCluster(folder).withShards(2);
    node = cluster.add(small(cluster.options(0)).setHttpPort(0));
    cluster.awaitSettled();
    client = cluster.add(small(cluster.options(1)).setRole(Role.CLIENT));
    port = await(node.ring()).nodes().get(0).httpPort();
    node.task("hangs", new TaskOptions(), task -> Promise.<Payload>promise().future());
    node.turns("nobody", turn -> Future.failedFuture("later"));
    node.turns("sender", turn -> {
      turn.send(Notes.class, turn.payload().body().toString(), notes -> notes.add(", mail"));
      return Future.succeededFuture();
    });
    await(node.deployActor("alarm/*", Alarm::new, new ActorOptions()));
    await(node.deployActor("notes/*", NotesActor::new, new ActorOptions()));
  }

  private static BoroughOptions small(BoroughOptions options) {
    options.getStorage().setScanPageBytes(32 * 1_024);
    return options.setMaxValueBytes(BATCH_BYTES).setMaxBatchBytes(BATCH_BYTES).setRequestTimeoutMs(30_000);
  }

  @AfterAll
  static void stop() {
    cluster.close();
    await(vertx.close());
  }

  private static String export(String partition) {
    BufferSink out = new BufferSink();
    await(client.partition(partition).exportTo(out));
    assertThat(out.isEnded()).isTrue();
    return out.text();
  }

  private static String withoutHeader(String export) {
    return export.substring(export.indexOf('\n') + 1);
  }

  private static Future<ExportInfo> importInto(String partition, String text) {
    return client.partition(partition).importFrom(new ListStream<>(List.of(Buffer.buffer(text)), null));
  }

  /** Returns lines of entries of a kibibyte each. */
  private static String entries(int count) {
    return IntStream.range(0, count).mapToObj(i -> "{\"type\":\"entry\",\"key\":\"%04d\",\"value\":\"%s\"}\n"
        .formatted(i, "x".repeat(1_024 - 4 - 18))).collect(Collectors.joining());
  }

  /** Returns lines of timers that are overdue, of a kibibyte and a little each. */
  private static String timers(int count) {
    return IntStream.range(0, count).mapToObj(i -> ("{\"type\":\"timer\",\"id\":\"%04d\","
        + "\"due\":\"2020-01-01T00:00:00Z\",\"kind\":\"text\",\"body\":\"%s\"}\n").formatted(i, "x".repeat(1_024)))
        .collect(Collectors.joining());
  }

  private static String end(int count) {
    return "{\"type\":\"end\",\"count\":" + count + "}\n";
  }

  private static List<Entry> scan(String partition) {
    return await(node.partition(partition).scan(new ScanOptions()).collect(Collectors.toList()));
  }

  private static List<String> timerIds(String partition) {
    return await(node.partition(partition).timers(null, 1_000)).stream().map(Timer::id).toList();
  }

  private static Buffer bytes(Random random, int most) {
    byte[] bytes = new byte[random.nextInt(most + 1)];
    random.nextBytes(bytes);
    return random.nextBoolean() ? Buffer.buffer(bytes)
        : Buffer.buffer(random.ints(bytes.length / 4, 0, 8).mapToObj(List.of("a", "\"", "\\", "\n", "ü", "😀",
            "\ufeff", "\u2028")::get).collect(Collectors.joining()));
  }

  private static Future<Long> writeAnything(Partition partition, Random random) {
    Buffer key = bytes(random, 12);
    Duration time = DAY.plusMillis(random.nextInt(1_000_000));
    String id = random.nextInt(10) == 0 ? ImportFlag.ID : "ü" + random.nextInt(100);
    Payload payload = Payload.of(Arrays.asList(null, bytes(random, 9_000), "text", new JsonObject().put("n", 1.5),
        new JsonArray().add("ü")).get(random.nextInt(5)));
    random.ints(random.nextInt(3), 0, 2).forEach(name -> payload.headers().add("h" + name, "v" + random.nextInt()));
    ReadStream<Buffer> blob = new ListStream<>(List.of(bytes(random, 200_000)), null);
    return switch (random.nextInt(12)) {
      case 0 -> partition.putBlob(key, blob);
      case 1 -> partition.putBlob(key, blob, time);
      case 2, 3 -> partition.setTimer(id, Instant.now().plus(time), payload);
      case 4 -> partition.setPeriodic(id, time, payload);
      case 5, 6 -> partition.put(key, bytes(random, random.nextInt(2) * 100), time);
      default -> partition.put(key, bytes(random, random.nextInt(10) == 0 ? BATCH_BYTES : 100));
    };
  }

  @Test
  void anExportOfAnImportOfAnExportIsTheSame() {
    long seed = Seeds.forTest();
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    for (int writes : new int[] {1, 3, 10, 30, 120}) {
      String source = "source/" + writes;
      String target = "target/" + writes + "ü".repeat(random.nextInt(250));
      for (int i = 0; i < writes; i++) {
        await(writeAnything(node.partition(source), random));
      }
      String export = export(source);

      ExportInfo info = await(importInto(target, export));

      assertThat(withoutHeader(export(target))).as("seed %d", seed).isEqualTo(withoutHeader(export));
      assertThat(export).as("seed %d", seed).isASCII();
      assertThat(scan(target)).as("seed %d", seed).usingRecursiveFieldByFieldElementComparatorOnFields("expiresAt")
          .isEqualTo(scan(source));
      assertThat(described(target)).as("seed %d", seed).isEqualTo(described(source));
      assertThat(info).isEqualTo(new ExportInfo(source, scan(source).size(), timerIds(source).size(), 0, 0));
    }
  }

  /** Describes a partition by the calls that know nothing of exports. */
  private static List<List<?>> described(String partition) {
    return Stream.<List<?>>concat(scan(partition).stream().map(entry -> List.of(entry.key(), entry.value())),
        await(node.partition(partition).timers(null, 1_000)).stream().map(timer -> Arrays.<Object>asList(timer.id(),
            timer.due(), timer.every(), timer.payload().body(), timer.payload().headers().toString()))).toList();
  }

  @Test
  void aBlobIsWholeAfterAnImportAndExpiresWhole() {
    Buffer film = Buffer.buffer("0123456789".repeat(50_000));
    await(node.partition("film").putBlob(KEY, new ListStream<>(List.of(film), null), DAY));
    String export = export("film");
    Function<Instant, String> expiring =
        at -> export.replaceAll("\"expires\":\"[^\"]*\"", "\"expires\":\"" + at + "\"");

    await(importInto("film/whole", export));
    await(importInto("film/expired", expiring.apply(Instant.now().minus(DAY))));
    assertThat(scan("film/expired")).isEmpty();
    await(importInto("film/soon", expiring.apply(Instant.now().plusMillis(700))));

    String read = await(node.partition("film/whole").getBlob(KEY)
        .compose(blob -> blob.collect(Collectors.mapping(Buffer::toString, Collectors.joining()))));
    assertThat(read).isEqualTo(film.toString());
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> scan("film/soon").isEmpty());
  }

  @Test
  void anActorSeesTheImportedStateAndATimerCallsItsMethod() {
    Notes source = node.service(Notes.class, "notes/source");
    Notes target = node.service(Notes.class, "notes/target");
    await(source.add("tea").compose(added -> source.addLater(", milk")));
    await(target.add("stale"));
    String export = export("notes/source");

    await(importInto("notes/target", export));
    assertThat(await(target.all())).isEqualTo("tea");

    await(importInto("notes/target", export.replace("2100-01-01", "2020-01-01")));
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> await(target.all()).equals("tea, milk"));
  }

  @Test
  void anExportCountsTheMessagesAndTasksThatItLacks() {
    await(node.request("alarm/busy", Payload.of(null)));
    BufferSink out = new BufferSink();

    assertThat(await(client.partition("alarm/busy").exportTo(out))).isEqualTo(new ExportInfo("alarm/busy", 0, 0, 2, 1));

    assertThat(out.text()).contains("\"omittedMessages\":2,\"omittedTasks\":1");
    assertThat(failureCode(importInto("alarm/busy", HEADER + entries(129) + end(129))))
        .isEqualTo(ErrorCode.PARTITION_NOT_EMPTY);
  }

  @Test
  void upToABatchReplacesThePartitionInOneWriteOrNotAtAll() {
    Partition partition = node.partition("replaced");
    await(partition.put(KEY, KEY).compose(put -> partition.setPeriodic("old", DAY, null)));
    String before = export("replaced");
    RuntimeException broken = new IllegalStateException("the disk is gone");

    assertThat(failure(importInto("replaced", HEADER + entries(128)))).hasMessageContaining("cut off after line 129");
    assertThat(failure(importInto("replaced", HEADER + entries(1) + end(1) + "?"))).hasMessageStartingWith("line 4");
    assertThat(failureCode(importInto("replaced", HEADER + entries(129) + end(129))))
        .isEqualTo(ErrorCode.PARTITION_NOT_EMPTY);
    assertThatThrownBy(() -> await(partition.importFrom(
        new ListStream<>(List.of(Buffer.buffer(HEADER + end(0))), broken)))).isSameAs(broken);
    assertThat(export("replaced")).isEqualTo(before);

    await(importInto("replaced", HEADER + entries(128) + end(128)));
    assertThat(withoutHeader(export("replaced"))).isEqualTo(entries(128) + end(128));
    assertThat(scan("replaced").stream().map(Entry::revision).distinct()).hasSize(1);
  }

  @Test
  void noTimerRunsBeforeALargeImportHasEndedOrAfterItHasFailed() {
    Feed feed = new Feed(HEADER + timers(200));
    Future<ExportInfo> imported = client.partition("alarm/slow").importFrom(feed);
    BoroughException failure = failure(importInto("alarm/cut", HEADER + entries(128) + timers(200)));
    Awaitility.await().until(() -> timerIds("alarm/slow").contains("0000"));

    assertThat(failure.code()).isEqualTo(ErrorCode.IMPORT_INCOMPLETE);
    assertThat(failure).hasMessageContainingAll("cut off after line 329",
        "lines 1 to " + (1 + 128 + timerIds("alarm/cut").size() - 1) + " written");
    await(node.partition("alarm/witness").setTimer("t", Instant.now().plusMillis(500), null));
    Awaitility.await().until(() -> !scan("alarm/witness").isEmpty()); // later timers have run meanwhile
    assertThat(timerIds("alarm/slow")).contains("0000", ImportFlag.ID);
    assertThat(timerIds("alarm/cut")).contains("0000", ImportFlag.ID);

    feed.end(end(200));
    await(imported);
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> timerIds("alarm/slow").isEmpty());
    assertThat(await(node.partition("alarm/slow").get(KEY))).hasToString("0199");
    assertThat(timerIds("alarm/cut")).contains("0000", ImportFlag.ID);
    await(node.partition("alarm/cut").drop().compose(dropped -> importInto("alarm/cut", HEADER + entries(200)
        + end(200))));
  }

  @Test
  void aLargeImportNoticesThatOthersHaveFilledOrDroppedItsPartition() {
    Feed late = new Feed(HEADER);
    Feed first = new Feed(HEADER + entries(200));
    Future<ExportInfo> refused = node.partition("contested").importFrom(late);
    Future<ExportInfo> dropped = node.partition("contested").importFrom(first);
    Awaitility.await().until(() -> !timerIds("contested").isEmpty());

    late.end(entries(200) + end(200));
    assertThat(failureCode(refused)).isEqualTo(ErrorCode.PARTITION_NOT_EMPTY);
    await(node.partition("contested").drop());
    failure(importInto("contested", HEADER + entries(200))); // leaves a flag of its own
    first.end(end(200));

    assertThat(failure(dropped)).hasMessageContaining("dropped or replaced meanwhile");
    await(node.partition("contested").cancelTimer(ImportFlag.ID));
    assertThat(scan("contested")).hasSize(128);
  }

  @Test
  void callsDuringALargeImportWaitAndSeeAllOfIt() {
    String name = "notes/large";
    Partition partition = client.partition(name);
    Notes notes = client.service(Notes.class, name);
    assertThat(await(notes.all())).isEmpty(); // the actor is active before the import
    Feed feed = new Feed(HEADER + entries(200));
    Future<ExportInfo> imported = node.partition(name).importFrom(feed);
    Awaitility.await().until(() -> !timerIds(name).isEmpty());

    BufferSink out = new BufferSink();
    Future<Buffer> got = partition.get(Buffer.buffer("0199"));
    Future<List<Entry>> listed = partition.list(new ScanOptions().setPrefix(Buffer.buffer("0")).setValues(false));
    Future<Long> put = partition.put(Buffer.buffer("0198"), KEY);
    Future<ExportInfo> exported = partition.exportTo(out);
    Future<Void> added = notes.add(", milk");
    await(node.request("sender", Payload.of(name)));
    await(client.partition("notes/beside").put(KEY, KEY));
    Partition impatient = ((AbstractNode) client).cluster().partition(name, 300);
    assertThat(failure(impatient.get(KEY))).hasMessageContaining("has not ended");
    assertThat(List.of(got, listed, put, exported, added)).noneMatch(Future::isComplete);
    feed.end("{\"type\":\"entry\",\"key\":\"k\",\"value\":\"tea\"}\n" + end(201));
    await(imported);

    assertThat(await(got)).isNotNull();
    assertThat(await(listed)).hasSize(200);
    assertThat(await(exported).entries()).isEqualTo(201);
    await(put);
    assertThat(await(partition.get(Buffer.buffer("0198")))).isEqualTo(KEY);
    await(added);
    Awaitility.await().atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> assertThat(await(notes.all())).startsWith("tea").contains(", milk", ", mail"));
  }

  /** The import and its remedies begin on the context whose calls wait, as they do in a gateway. */
  @ParameterizedTest
  @ValueSource(strings = {"import", "drop", "cancel"})
  void callsThatWaitForAnImportKeepTheirOrder(String ending) {
    String name = "notes/order-" + ending;
    Partition partition = client.partition(name);
    Partition impatient = ((AbstractNode) client).cluster().partition(name, 500);
    Notes notes = client.service(Notes.class, name);
    Buffer counter = Buffer.buffer("counter");
    Context loop = vertx.getOrCreateContext();
    Feed feed = new Feed(HEADER + entries(200));
    Future<ExportInfo> imported = on(loop, () -> partition.importFrom(feed));
    Awaitility.await().until(() -> !timerIds(name).isEmpty());

    Future<List<Long>> puts = on(loop, () -> Future.all(IntStream.range(0, 20)
        .mapToObj(i -> partition.put(counter, Buffer.buffer("" + i))).toList()).map(all -> all.<Long>list()));
    Future<?> added = on(loop, () -> Future.all(IntStream.range(0, 10).mapToObj(i -> notes.add("" + i)).toList()));
    assertThat(failure(on(loop, () -> impatient.get(KEY)))).hasMessageContaining("has not ended");
    assertThat(failure(on(loop, () -> impatient.put(KEY, KEY)))).hasMessageContaining("has not ended");
    if (ending.equals("import")) {
      feed.end(end(200));
    }
    Future<?> ended = switch (ending) {
      case "drop" -> on(loop, partition::drop);
      case "cancel" -> on(loop, () -> partition.cancelTimer(ImportFlag.ID));
      default -> imported;
    };
    await(ended);
    await(on(loop, () -> partition.put(counter, Buffer.buffer("last"))));

    assertThat(await(puts)).isSorted();
    assertThat(await(partition.get(counter))).hasToString("last");
    await(added);
    assertThat(await(notes.all())).isEqualTo("0123456789");
    if (!imported.isComplete()) {
      feed.end(end(200));
      failure(imported);
    }
  }

  private static <T> Future<T> on(Context context, Supplier<Future<T>> call) {
    return Future.future(result -> context.runOnContext(_ -> call.get().onComplete(result)));
  }

  @Test
  void whatAFailedImportHasLeftIsRefusedUntilItIsMended() {
    List<Function<Partition, Future<?>>> remedies = List.of(Partition::drop,
        partition -> importInto(partition.name(), HEADER + entries(1) + end(1)),
        partition -> importInto(partition.name(), HEADER.replace("\"version\":1", "\"version\":2") + entries(300)
            + end(300)),
        partition -> partition.cancelTimer(ImportFlag.ID));
    for (int i = 0; i < remedies.size(); i++) {
      String name = "notes/half" + i;
      assertThat(failureCode(importInto(name, HEADER + entries(200)))).isEqualTo(ErrorCode.IMPORT_INCOMPLETE);
      Partition impatient = ((AbstractNode) client).cluster().partition(name, 500);

      List<Future<?>> calls = List.of(impatient.get(KEY), impatient.getEntries(List.of(KEY, Buffer.buffer("0000"))),
          impatient.list(new ScanOptions()), impatient.put(KEY, KEY), impatient.exportTo(new BufferSink()),
          client.request(name, Payload.of(null), new RequestOptions().setTimeoutMs(500)));
      assertThat(calls).allSatisfy(call -> assertThat(failure(call)).hasMessageContainingAll(name, "has not ended",
          "drop the partition"));

      await(remedies.get(i).apply(node.partition(name)));
      assertThat(scan(name)).hasSize(List.of(0, 1, 300, 128).get(i));
    }
  }

  @Test
  void aMistypedPartitionIsNotExportedAndAnExportOfNothingEmptiesNoPartition() {
    BufferSink out = new BufferSink();
    assertThat(failureCode(client.partition("mistyped").exportTo(out))).isEqualTo(ErrorCode.NOT_FOUND);
    assertThat(out.text()).isEmpty();
    try (RawHttp http = new RawHttp(port)) {
      assertThat(http.request("GET", "/partitions/mistyped/export", null).read().code()).isEqualTo("NOT_FOUND");
    }

    await(node.partition("kept").put(KEY, KEY));
    assertThat(failureCode(importInto("kept", HEADER + end(0)))).isEqualTo(ErrorCode.PARTITION_NOT_EMPTY);
    assertThat(scan("kept")).hasSize(1);
    assertThat(await(importInto("mistyped", HEADER + end(0))).entries()).isZero();
  }

  @Test
  void anImportOverAnErasureMustBeForced() {
    String export = HEADER + entries(1) + end(1);
    await(importInto("erased", export).compose(imported -> node.admin().startErasure("erased")));

    assertThat(failureCode(importInto("erased", export))).isEqualTo(ErrorCode.ERASED);
    assertThat(scan("erased")).isEmpty();
    assertThat(Stream.of("", "?force").map(query -> {
      try (RawHttp http = new RawHttp(port)) {
        return http.request("POST", "/partitions/erased/import" + query, export.getBytes(StandardCharsets.UTF_8))
            .read().status();
      }
    })).containsExactly(410, 200);
    assertThat(scan("erased")).hasSize(1);
    await(client.partition("erased")
        .importOverErasure(new ListStream<>(List.of(Buffer.buffer(HEADER + entries(2) + end(2))), null)));
    assertThat(scan("erased")).hasSize(2);
  }

  @Test
  void anExportWaitsForItsStreamAndIsOfOneMoment() {
    await(importInto("moment", HEADER + entries(500) + end(500)));
    await(node.partition("moment").setPeriodic("t", DAY, null));
    String before = export("moment");
    BufferSink out = new BufferSink().stalling();

    Future<ExportInfo> exported = client.partition("moment").exportTo(out);
    Awaitility.await().until(() -> !out.text().isEmpty());
    await(node.partition("moment").drop());

    assertThat(out.text().length()).isLessThan(before.length() / 5);
    out.drain();
    await(exported);
    assertThat(out.text()).isEqualTo(before);
  }

  @Test
  void anExportFailsWithItsLastWriteAndDoesNotEndItsStream() {
    await(node.partition("full disk").put(KEY, KEY));
    Promise<Void> write = Promise.promise();
    BufferSink out = new BufferSink().answering(chunk -> write.future());
    Future<ExportInfo> exported = node.partition("full disk").exportTo(out);
    Awaitility.await().until(() -> out.text().endsWith(end(1)));

    write.fail("no space left");

    assertThatThrownBy(() -> await(exported)).hasMessage("no space left");
    assertThat(out.isEnded()).isFalse();
  }

  @Test
  void anUploadThatStallsIsToldHowFarItCame() {
    try (RawHttp http = new RawHttp(port)) {
      RawHttp.Answer answer =
          http.request("POST", "/partitions/stalled/import?timeoutMs=1500", null, "Transfer-Encoding: chunked")
              .chunk((HEADER + entries(200)).getBytes(StandardCharsets.UTF_8)).read();

      assertThat(answer.code()).isEqualTo("IMPORT_INCOMPLETE");
      assertThat(answer.text()).contains("lines 1 to 129 written", "no part of the body");
    }
  }

  @Test
  void aBrowserMustNameTheContentTypeOfAnImport() {
    assertThat(Stream.of("text/plain", "application/x-ndjson; charset=utf-8").map(type -> {
      try (RawHttp http = new RawHttp(port)) {
        return http.request("POST", "/partitions/page/import", (HEADER + end(0)).getBytes(StandardCharsets.UTF_8),
            "Sec-Fetch-Site: same-origin", "Content-Type: " + type).read().status();
      }
    })).containsExactly(415, 200);
  }

  /** The import asks for its first part when it has compared the export, so only its condition sees this write. */
  @ParameterizedTest
  @ValueSource(ints = {1, 300})
  void aWriteAfterTheComparisonStopsAnImportThatReplacesAnExport(int count) {
    String name = "replaced/" + count;
    await(node.partition(name).put(KEY, Buffer.buffer("exported")));
    byte[] sha256 = Digests.sha256().digest(Buffer.buffer(export(name)).getBytes());
    Feed feed = new Feed(HEADER);
    Future<ExportInfo> imported = ((AbstractNode) client).cluster().replace(name, sha256, feed, 60_000);
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(feed.parts::isEmpty);

    await(node.partition(name).put(KEY, Buffer.buffer("later")));
    feed.end(entries(count) + end(count));

    assertThat(failure(imported)).hasMessageContaining("has changed since the export");
    assertThat(scan(name)).extracting(entry -> entry.value().toString()).containsExactly("later");
  }
}
