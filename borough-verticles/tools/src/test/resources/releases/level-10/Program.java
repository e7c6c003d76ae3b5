import com.fasterxml.jackson.core.type.TypeReference;
import io.borough.Borough;
import io.borough.Change;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.DeadLetter;
import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.KeyRange;
import io.borough.OutboxMessage;
import io.borough.Page;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.Task;
import io.borough.TaskInfo;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.Value;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.info.ExportInfo;
import io.borough.info.NodeInfo;
import io.borough.info.NodeState;
import io.borough.info.RingInfo;
import io.borough.options.ActorOptions;
import io.borough.options.BackupOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.FeedOptions;
import io.borough.options.RaftOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Role;
import io.borough.options.TaskOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/** An application of the release with feature level 10. ReleasedProgram says what it must have. */
public final class Program {
  private static final List<String> PARTITIONS = List.of("flushed", "logged", "both", "größe/€");
  private static final Duration CENTURY = Duration.ofDays(36_500);
  private static final Duration SOON = Duration.ofSeconds(3);
  private static final Deposit DEPOSIT = new Deposit("ada", new BigDecimal("12.30"), 99_999_999_999L, List.of("a"));
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final List<String> LETTERS = List.of("one", "two", "three");

  /** True in the process that writes the data. Messages, tasks and timers fail there, and so remain stored. */
  private static volatile boolean writing;

  /** The folder that has the data folder and {@code files}. */
  private static volatile Path home;

  private Program() {}

  public static Borough start(String dataDir) throws Exception {
    BoroughOptions options = new BoroughOptions().setClusterName("release-10").setDataDir(dataDir).setShards(2)
        .setHttpPort(0).setRequestTimeoutMs(30_000);
    home = Path.of(dataDir).toAbsolutePath().getParent();
    Files.createDirectories(home.resolve("files"));
    options.setFeed(new FeedOptions().setHistoryBytes(64 << 20))
        .setBackup(new BackupOptions().setTo(home.resolve("files/backups").toString()).setKeep(3));
    Borough borough = Borough.create(options);
    borough.task("echo", new TaskOptions(), Program::echo);
    borough.task("failing", new TaskOptions().setFirstPauseMs(TaskOptions.MAX_PAUSE_MS),
        task -> Future.failedFuture("the service is down"));
    borough.view("by-status", 2, "desk/*", ViewFunction.ofValue("status", String.class,
        (partition, status) -> List.of(ViewRow.of(status, partition))));
    borough.turns("counter/*", Program::count);
    await(borough.start(() -> Future.all(borough.deploy(Echo::new, new DeploymentOptions()),
        borough.deployService("desk/*", Desk.class, DeskActor::new, new ActorOptions().setMaxOutbox(100)),
        borough.deployService("account/*", Account.class, AccountActor::new, new ActorOptions()))));
    return borough;
  }

  public static void writeFirst(Borough borough) throws Exception {
    writing = true;
    saveFeedCursors(borough);
    fill(borough.partition("flushed"));
    fill(borough.partition("both"));
    await(borough.partition("größe/€").put(key("schlüssel"), key("wert")));
    fillLater(borough, "flushed");
    fillFeeds(borough, "flushed");
    fillDesk(borough, "flushed");
    View slots = declareSlots(borough);
    await(slots.awaitCurrent(MINUTE));
    save(borough, "view", await(slots.list(new ScanOptions().setLimit(1))).cursor());
    save(borough, "table", await(desk(borough, "flushed").slots(null, 1)).cursor());
    export(borough);
    await(borough.admin().backup());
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
    fillFeeds(borough, "logged");
    fillDesk(borough, "logged");
    await(declareSlots(borough).awaitCurrent(MINUTE));
    await(borough.view("by-status").awaitCurrent(MINUTE));
    await(desk(borough, "due").sendSoon());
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

  private static void saveFeedCursors(Borough borough) throws TimeoutException {
    ChangeStream partition = borough.partition("feed/a").changes(new ChangeOptions()).handler(change -> {});
    ChangeStream prefix = borough.changes("feed/", new ChangeOptions()).handler(change -> {});
    await(Future.all(partition.started(), prefix.started()));
    save(borough, "partition", partition.cursor().toString());
    save(borough, "prefix", prefix.cursor().toString());
    await(Future.all(partition.close(), prefix.close()));
  }

  /** Writes each kind of change. */
  private static void fillFeeds(Borough borough, String name) throws Exception {
    Partition a = borough.partition("feed/a");
    await(a.put(key(name), key("value")));
    await(a.batch().put(Buffer.buffer(new byte[] {0, -1}), pattern(10), CENTURY).delete(key("absent"))
        .clear(KeyRange.prefix(key("x"))).write());
    await(a.put(key("brief"), key("value"), Duration.ofMillis(1)));
    require(() -> await(a.get(key("brief"))) == null);
    await(borough.partition("feed/b").put(key(name), pattern(100_000)));
    await(borough.partition("feed/b").drop());
  }

  /** Leaves declared state, and messages, tasks and a timer in each of their states. */
  private static void fillDesk(Borough borough, String name) throws Exception {
    await(desk(borough, name).prepare());
    Partition partition = borough.partition("desk/" + name);
    require(() -> await(partition.deadLetters(0, 10)).size() == LETTERS.size());
    require(() -> await(partition.outbox(null, 10)).stream().anyMatch(message -> message.failures() > 0));
    require(() -> await(borough.partition("desk/" + name + "-returns").outbox(null, 10)).stream()
        .anyMatch(message -> message.refusal() != null && message.failures() > 0));
    require(() -> await(partition.tasks(null, 10)).stream()
        .filter(task -> task.key().equals("waiting") ? task.failures() > 0 : task.state() == TaskInfo.State.ENDED)
        .count() == 3);
    require(() -> await(partition.timers(null, 10)).stream().anyMatch(timer -> timer.failures() > 0));
  }

  /** Reads a view that no node keeps, and that may therefore be old. */
  private static View unkept(Borough borough, String name) throws TimeoutException {
    return await(borough.view(name).dated(Future::succeededFuture)).value();
  }

  /** Declares a view that no node declares when the data is read, so that its rows cannot be built again. */
  private static View declareSlots(Borough borough) {
    return borough.view("slots", 1, "desk/*", ViewFunction.ofTable("slots", Slot.class, String.class,
        (partition, row) -> List.of(ViewRow.of(row.key(), row.value()))));
  }

  private static void export(Borough borough) throws Exception {
    Partition source = borough.partition("counter/exported");
    await(source.batch().put(key("text"), key("größe"), CENTURY).put(Buffer.buffer(new byte[] {0, -1}), pattern(70_000))
        .write());
    Instant late = Instant.parse("2150-01-01T00:00:00Z");
    await(source.setTimer("array", late, Payload.of(new JsonArray().add(1))));
    await(source.setTimer("bytes", late, Payload.of(Buffer.buffer(new byte[] {0, -1}))));
    await(source.setTimer("empty", late, null));
    await(source.setTimer("object", late, Payload.of(new JsonObject().put("n", 1))));
    Payload text = Payload.of("text");
    text.headers().add("x-name", "value");
    await(source.setPeriodic("text", CENTURY, text));
    Path blob = Files.write(Files.createTempFile("blob-", ""), pattern(100_000).getBytes());
    Vertx vertx = Vertx.vertx();
    await(vertx.fileSystem().open(blob.toString(), new OpenOptions())
        .compose(stream -> source.putBlob(key("blob"), stream, CENTURY)));
    await(vertx.fileSystem().open(exportFile(), new OpenOptions()).compose(source::exportTo));
    await(vertx.close());
    Files.delete(blob);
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
    require(() -> !await(desk(borough, "due-in").notes()).isEmpty());
    report.accept("what became due", "the message: " + await(desk(borough, "due-in").notes()));
    for (String name : List.of("flushed", "logged")) {
      readDesk(borough, name, report);
    }
    readViews(borough, report);
    readFeed("feed of a partition", borough.partition("feed/a").changes(after(borough, "partition")), report);
    readFeed("feed of a prefix", borough.changes("feed/", after(borough, "prefix")), report);
    readExport(borough, report);
    await(borough.admin().backups()).forEach(backup -> report.accept("backups", backup.id() + " of " + backup.time()
        + ", " + backup.shards() + " shards, " + backup.bytes() + " bytes"));
    report.accept("partitions", await(borough.partitions("").collect(Collectors.toList())).toString());
    hold(borough);
  }

  public static void readRestored(Borough borough, BiConsumer<String, String> report) throws Exception {
    RingInfo ring = await(borough.ring());
    report.accept("cluster", ring.clusterName() + ", " + ring.shards().size() + " shards, rests: " + ring.resting());
    for (String name : List.of("flushed", "größe/€", "account/flushed", "desk/flushed", "desk/flushed-in")) {
      List<Entry> entries = await(borough.partition(name).list(new ScanOptions()));
      report.accept("partition " + name, "(" + entries.size() + " entries)");
      entries.forEach(entry -> report.accept("partition " + name, shown(entry) + ", revision " + entry.revision()));
    }
    report.accept("blob", shown(blob(borough.partition("blobs"), "flushed")));
    for (String name : List.of("desk/flushed", "desk/flushed-returns")) {
      for (OutboxMessage message : await(borough.partition(name).outbox(null, 10))) {
        report.accept("outbox of " + name, shown(message) + ", " + message.failures() + " failures, the last: "
            + message.lastFailure() + ", refused: " + shown(message.refusal()));
      }
    }
    for (TaskInfo task : await(borough.partition("desk/flushed").tasks(null, 10))) {
      report.accept("tasks", task.key() + " of " + task.name() + " as " + task.id() + " since " + task.started() + ": "
          + task.state() + ", " + task.failures() + " failures");
    }
    await(borough.admin().resume());
    readDesk(borough, "flushed", report);
    readViews(borough, report);
  }

  /** Reports what has taken effect of all that {@link DeskActor#prepare} has left, and what is still stored. */
  private static void readDesk(Borough borough, String name, BiConsumer<String, String> report) throws Exception {
    Partition partition = borough.partition("desk/" + name);
    String subject = "desk " + name;
    List<DeadLetter> letters = await(partition.deadLetters(0, 10));
    letters.forEach(letter -> report.accept(subject, "dead letter " + letter.number() + " to " + letter.receiver()
        + ": " + letter.message().body() + ", " + shown(letter.refusal())));
    await(partition.retryDeadLetter(letters.get(0).number()));
    await(desk(borough, name).forward("after the opening"));
    require(() -> await(partition.outbox(null, 10)).stream().allMatch(message -> message.due() != null)
        && await(borough.partition("desk/" + name + "-returns").outbox(null, 10)).isEmpty()
        && await(partition.tasks(null, 10)).isEmpty() && await(partition.timers(null, 10)).size() == 1);
    await(partition.outbox(null, 10)).forEach(message -> report.accept(subject, "delayed " + shown(message)));
    await(partition.timers(null, 10)).forEach(timer -> report.accept(subject, "timer " + shown(timer)));
    List<String> notes = await(desk(borough, name).notes());
    report.accept(subject, "(" + notes.size() + " notes)");
    notes.forEach(note -> report.accept(subject, "note: " + note));
    for (String receiver : List.of("-in", "-closed", "-returns")) {
      report.accept(subject, "notes of " + receiver + ": " + await(desk(borough, name + receiver).notes()));
    }
    Page<Slot, String> page = await(desk(borough, name).slots(saved(borough, "table"), 10));
    report.accept(subject, "slots after the cursor: " + page.toMap() + ", more: " + page.more());
  }

  private static void readViews(Borough borough, BiConsumer<String, String> report) throws Exception {
    ViewPage slots = await(unkept(borough, "slots").list(new ScanOptions(), saved(borough, "view")));
    report.accept("view slots", "after the cursor: " + slots.rows().stream().map(row -> row.keyAs(Slot.class) + " = "
        + row.valueAs(String.class) + " from " + row.partition() + " " + shown(row.sourceKey())).toList());
    View byStatus = borough.view("by-status");
    await(desk(borough, "later").setStatus("closed"));
    await(desk(borough, "flushed").setStatus("opened again"));
    await(byStatus.awaitCurrent(MINUTE));
    report.accept("view by-status", await(byStatus.list(new ScanOptions())).rows().stream()
        .map(row -> row.keyAs(String.class) + " = " + row.valueAs(String.class)).toList().toString());
    await(borough.views()).forEach(view -> report.accept("views",
        view.name() + " of " + view.partitions() + ", version " + view.version() + ", serves " + view.servedVersion()));
  }

  private static ChangeOptions after(Borough borough, String cursor) throws TimeoutException {
    return new ChangeOptions().setAfter(ChangeCursor.parse(saved(borough, cursor))).setProgress(true);
  }

  /** Reports each change with its position in its partition, up to the newest. */
  private static void readFeed(String subject, ChangeStream feed, BiConsumer<String, String> report) throws Exception {
    Promise<Void> caughtUp = Promise.promise();
    List<Change> changes = new CopyOnWriteArrayList<>();
    feed.exceptionHandler(caughtUp::tryFail).handler(change -> {
      if (change.kind() == Change.Kind.CAUGHT_UP) {
        caughtUp.tryComplete();
      } else if (!change.isMark()) {
        changes.add(change);
      }
    });
    await(caughtUp.future());
    await(feed.close());
    report.accept(subject, "(" + changes.size() + " changes)");
    Map<String, Integer> counts = new HashMap<>();
    for (Change change : changes) {
      report.accept(subject, String.format("%s %02d: ", change.partition(), counts.merge(change.partition(), 1,
          Integer::sum)) + change.kind() + " " + shown(change.key()) + " = " + shown(change.value()) + ", revision "
          + change.revision() + " at " + change.time() + ", expires " + change.expiresAt()
          + ", last: " + change.last());
    }
  }

  private static void readExport(Borough borough, BiConsumer<String, String> report) throws Exception {
    Partition copy = borough.partition("counter/imported");
    Vertx vertx = Vertx.vertx();
    ExportInfo info = await(vertx.fileSystem().open(exportFile(), new OpenOptions().setCreate(false).setWrite(false))
        .compose(file -> copy.importFrom(file).eventually(file::close)));
    await(vertx.close());
    report.accept("export", "(" + info.partition() + ": " + info.entries() + " entries, " + info.timers() + " timers)");
    await(copy.list(new ScanOptions())).forEach(entry -> report.accept("export", shown(entry)));
    await(copy.timers(null, 10)).forEach(timer -> report.accept("export", "timer " + shown(timer)));
    report.accept("export", "the blob is " + shown(blob(copy, "blob")) + ", expires "
        + await(copy.getBlob(key("blob")).compose(blob -> blob.collect(Collectors.counting()).map(blob.expiresAt()))));
  }

  /** Makes a failed message and failed tasks for the scripts. Stored ones would count as stuck as the record ages. */
  private static void hold(Borough borough) throws Exception {
    await(desk(borough, "held").hold());
    Partition held = borough.partition("desk/held");
    require(() -> await(held.outbox(null, 1)).get(0).failures() > 0
        && await(held.tasks(null, 10)).stream().allMatch(task -> task.failures() > 0));
  }

  public static void placeholders(Borough borough, BiConsumer<String, String> report) throws Exception {
    report.accept("home", home.toString());
    report.accept("backup", await(borough.admin().backups()).get(0).id());
    for (String name : List.of("partition", "prefix", "view", "table")) {
      report.accept(name + "Cursor", saved(borough, name));
    }
    report.accept("outboxCursor", await(borough.partition("desk/flushed").outbox(null, 1)).get(0).cursor());
    for (String name : List.of("flushed", "logged")) {
      List<DeadLetter> letters = await(borough.partition("desk/" + name).deadLetters(0, 10));
      report.accept(name + "Letter1", Long.toString(letters.get(0).number()));
      report.accept(name + "Letter2", Long.toString(letters.get(1).number()));
    }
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
    report.accept("ring", "rests: " + new RingInfo("name", "id", 6, 2, 10, List.of(), List.of(), true).resting());
    BoroughOptions units = new BoroughOptions(new JsonObject().put("requestTimeoutMs", "30s")
        .put("feed", new JsonObject().put("historyBytes", "64MiB")).put("backup", new JsonObject().put("keep", 2)));
    report.accept("options", "with units: " + List.of(units.getRequestTimeoutMs(), units.getFeed().getHistoryBytes(),
        units.getBackup().getKeep()));
    Instant time = Instant.parse("1969-12-31T23:59:58.5Z");
    for (Object key : List.of("größe", -2L, -2, (short) -2, (byte) -2, true, -1.5, -1.5f, time,
        Duration.ofMillis(1_500),
        LocalDate.of(2001, 2, 3), LocalTime.of(4, 5, 6), LocalDateTime.of(2001, 2, 3, 4, 5, 6), new UUID(1, -2),
        DayOfWeek.MONDAY, new Slot("a", time, 7))) {
      report.accept("ordered keys", key.getClass().getSimpleName() + " " + shown(ViewRow.keyOf(key)));
    }
    Codec<List<Balance>> generic = Codec.generic(new TypeReference<List<Balance>>() {});
    report.accept("a generic codec", generic.decode(key("[{\"total\":1.50}]")).toString());
    BoroughException failure = ErrorCode.COMPACTED.failure("lost");
    report.accept("a failure over HTTP", failure.httpStatus() + " " + failure.toJson().getString("code"));
    report.accept("a handler's unit test", await(new Echo().answer(new FakeRequest(Payload.of("alone")))).body());
  }

  private static Future<Payload> count(Turn turn) {
    return turn.as(Codec.string(), Codec.int64()).update("count", count -> count == null ? 1 : count + 1)
        .map(count -> Payload.of(new JsonObject().put("count", count)));
  }

  /** Returns the task's id, and whether the process that wrote the data has called the function. */
  private static Future<Payload> echo(Task task) {
    if (task.key().equals("refused")) {
      return Future.failedFuture(new HandlerException(402, "DECLINED", "while writing: " + writing));
    }
    return writing && task.key().equals("waiting") ? Future.failedFuture("not yet")
        : Future.succeededFuture(Payload.of(task.payload().body() + " as " + task.id()
            + ", while writing: " + writing));
  }

  private static Desk desk(Borough borough, String name) {
    return borough.service(Desk.class, "desk/" + name);
  }

  private static String exportFile() {
    return home.resolve("files/export.jsonl").toString();
  }

  private static void save(Borough borough, String name, String cursor) throws TimeoutException {
    await(borough.partition("cursors").put(key(name), key(cursor)));
  }

  private static String saved(Borough borough, String name) throws TimeoutException {
    return await(borough.partition("cursors").get(key(name))).toString();
  }

  private static Buffer blob(Partition partition, String name) throws TimeoutException {
    return await(partition.getBlob(key(name))
        .compose(stream -> stream.collect(Collectors.reducing(Buffer.buffer(), Buffer::appendBuffer))));
  }

  private static void require(Callable<Boolean> condition) throws Exception {
    if (!eventually(condition)) {
      throw new IllegalStateException("the awaited state has not come");
    }
  }

  private static boolean eventually(Callable<Boolean> condition) throws Exception {
    for (int attempt = 0; attempt < 1_200 && !condition.call(); attempt++) {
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

  private static String shown(Entry entry) {
    return shown(entry.key()) + " = " + shown(entry.value()) + ", expires " + entry.expiresAt();
  }

  private static String shown(Timer timer) {
    Object body = timer.payload() == null ? null : timer.payload().body();
    return timer.id() + " at " + timer.due() + " every " + timer.every() + " with "
        + (body instanceof Buffer bytes ? shown(bytes) : body)
        + (timer.payload() == null ? "" : ", x-name " + timer.payload().headers().get("x-name"));
  }

  private static String shown(OutboxMessage message) {
    Object body = message.message().body();
    return "message " + message.number() + " to " + message.receiver() + ": " + body + ", due " + message.due();
  }

  private static String shown(HandlerException refusal) {
    return refusal == null ? null : refusal.status() + " " + refusal.reason() + " " + refusal.getMessage();
  }

  private static String shown(Buffer bytes) {
    if (bytes == null) {
      return null;
    }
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

  public record Slot(String room, Instant from, long seat) {}

  public interface Desk {
    Future<Void> prepare();

    Future<Void> sendSoon();

    Future<Void> hold();

    Future<Void> forward(String text);

    Future<Void> setStatus(String text);

    Future<Void> note(String text);

    Future<Void> noteOrFail(String text);

    Future<Void> noteOrRefuse(String text);

    Future<Void> fail();

    @Shared
    Future<List<String>> notes();

    @Shared
    Future<Page<Slot, String>> slots(String cursor, int limit);
  }

  public static final class DeskActor extends ServiceActor implements Desk {
    private final Value<String> status = declareValue("status", String.class, null);
    private final Value<Long> last = declareValue("last", Long.class, 0L);
    private final Table<Long, String> notes = declareTable("notes", Long.class, String.class);
    private final Table<Slot, String> slots = declareTable("slots", Slot.class, String.class);

    @Override
    public Future<Void> prepare() {
      String name = state().partition();
      status.set("open");
      slots.put(new Slot("b", Instant.EPOCH, 1), "third", CENTURY);
      slots.put(new Slot("a", Instant.EPOCH, 1), "second");
      slots.put(new Slot("a", Instant.EPOCH, -1), "first");
      turn().send(Desk.class, name + "-in", other -> other.note("delivered"));
      turn().send(Desk.class, name + "-in", other -> other.noteOrFail("failed at first"));
      turn().send(Desk.class, name + "-in", other -> other.note("queued"));
      LETTERS.forEach(text -> turn().send(Desk.class, name + "-closed", other -> other.noteOrRefuse(text)));
      turn().send(Desk.class, name + "-returns", other -> other.noteOrRefuse("refused"))
          .onRefusal(Desk.class, me -> me.noteOrFail("undone"));
      turn().sendAfter(CENTURY, Desk.class, name + "-in", other -> other.note("late"));
      turn().sendAfter(CENTURY, "counter/late", Payload.of("text")).onRefusal(Desk.class, me -> me.note("undone"));
      List.of("waiting", "ended", "refused").forEach(key -> turn().startTask(key, "echo", Payload.of("input")));
      turn().setTimer("call", Duration.ofMillis(1), Desk.class, me -> me.noteOrFail("a timer's call"));
      turn().setPeriodic("periodic", CENTURY, Desk.class, me -> me.note("late"));
      return note("prepared");
    }

    @Override
    public Future<Void> sendSoon() {
      turn().sendAfter(SOON, Desk.class, state().partition() + "-in", other -> other.noteOrFail("delayed"));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> hold() {
      turn().send(Desk.class, state().partition() + "-in", Desk::fail);
      List.of("a", "b", "c").forEach(key -> turn().startTask(key, "failing", Payload.of("input")));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> forward(String text) {
      turn().send(Desk.class, state().partition() + "-in", other -> other.note(text));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> setStatus(String text) {
      status.set(text);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> note(String text) {
      notes.put(last.update(number -> number + 1), text + (turn().sender() == null ? "" : " from " + turn().sender()));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> noteOrFail(String text) {
      DeadLetter undelivered = turn().undelivered();
      return writing ? fail() : note(text + (undelivered == null ? "" : " after " + shown(undelivered.refusal())));
    }

    @Override
    public Future<Void> noteOrRefuse(String text) {
      return writing ? Future.failedFuture(new HandlerException(409, "CLOSED", "the desk is closed")) : note(text);
    }

    @Override
    public Future<Void> fail() {
      return Future.failedFuture("not now");
    }

    @Override
    protected Future<Void> taskEnded(TaskResult result) {
      return writing ? fail()
          : note("task " + result.key() + ": "
              + (result.succeeded() ? result.payload().body() : shown(result.failure())));
    }

    @Override
    public Future<List<String>> notes() {
      return notes.page(100).map(Page::values);
    }

    @Override
    public Future<Page<Slot, String>> slots(String cursor, int limit) {
      return slots.page(cursor, limit);
    }
  }
}
