import com.fasterxml.jackson.core.type.TypeReference;
import io.borough.AddedParameter;
import io.borough.Admin;
import io.borough.Borough;
import io.borough.Change;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Cron;
import io.borough.DeadLetter;
import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.Internal;
import io.borough.KeyRange;
import io.borough.MessageFailure;
import io.borough.MethodName;
import io.borough.Migration;
import io.borough.OutboxMessage;
import io.borough.Page;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.ServiceCall;
import io.borough.Shared;
import io.borough.Table;
import io.borough.TableDeclaration;
import io.borough.Task;
import io.borough.TaskFailure;
import io.borough.TaskInfo;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.Value;
import io.borough.ValueDeclaration;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.error.RetryLater;
import io.borough.impl.recording.DescribedCall;
import io.borough.info.BackupSpan;
import io.borough.info.ErasureInfo;
import io.borough.info.ExportInfo;
import io.borough.info.NodeInfo;
import io.borough.info.NodeState;
import io.borough.info.RingInfo;
import io.borough.info.ScheduleInfo;
import io.borough.info.ViewInfo;
import io.borough.options.ActorOptions;
import io.borough.options.BackupOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.FeedOptions;
import io.borough.options.PlacementOptions;
import io.borough.options.RaftOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Role;
import io.borough.options.SchemaCheck;
import io.borough.options.StorageOptions;
import io.borough.options.SweepOptions;
import io.borough.options.TaskOptions;
import io.borough.workflows.Flow;
import io.borough.workflows.Settlement;
import io.borough.workflows.Signal;
import io.borough.workflows.Step;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.WorkflowStatus;
import io.borough.workflows.Workflows;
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
import java.security.MessageDigest;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** An application of the release with feature level 13. ReleasedProgram says what it must have. */
public final class Program {
  private static final List<String> PARTITIONS = List.of("flushed", "logged", "both", "größe/€");
  private static final Duration CENTURY = Duration.ofDays(36_500);
  private static final Duration SOON = Duration.ofSeconds(5);
  private static final Deposit DEPOSIT = new Deposit("ada", new BigDecimal("12.30"), 99_999_999_999L, List.of("a"));
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final List<String> LETTERS = List.of("one", "two", "three");
  private static final Cron EVERY_MINUTE = Cron.parse("* * * * *", "UTC");
  private static final Cron LEAP_DAYS = Cron.parse("30 2 29 FEB *", "Europe/Berlin");
  private static final ValueDeclaration<Balance> BALANCE = ValueDeclaration.of("balance", Balance.class, null);
  private static final TableDeclaration<Integer, Integer> ROWS =
      TableDeclaration.of("rows", Integer.class, Integer.class);
  private static final ValueDeclaration<Sale> SALE = ValueDeclaration.of("sale", Sale.class, null);

  /** The runs of the workflow that the scripts settle. Their last task has a name that is paused. */
  private static final List<String> PAUSED_TRIPS = List.of("paused-http", "paused-refused", "paused-command");

  /** The other runs, named by where the writing process leaves them. */
  private static final List<String> TRIPS = List.of("done", "declined", "cancelled", "booking", "taking", "signal",
      "declined-undoing", "declined-kept", "faulty");

  /** The runs that the scripts retry or restart, each once as blocked and once as failed. */
  private static final List<String> REPAIRS = List.of("java", "http", "command", "all-http", "all-command");

  /** Two sweeps, which replace the marks of delivered messages by floors. No call awaits them. */
  private static final Duration SWEEPS = Duration.ofSeconds(22);

  /** The first row that a migration leaves to its second step. */
  private static final int LATE_ROW = 1_000;

  /** True in the process that writes the data. Messages, tasks and timers fail there, and so remain stored. */
  private static volatile boolean writing;

  /** The folder that has the data folder and {@code files}. */
  private static volatile Path home;

  private Program() {}

  /** An empty folder gets the application's first version, and any other its second. */
  public static Borough start(String dataDir) throws Exception {
    boolean first = !Files.exists(Path.of(dataDir));
    BoroughOptions options = new BoroughOptions().setClusterName("release-13").setDataDir(dataDir).setShards(2)
        .setHttpPort(0).setRequestTimeoutMs(30_000);
    home = Path.of(dataDir).toAbsolutePath().getParent();
    Files.createDirectories(home.resolve("files"));
    options.setFeed(new FeedOptions().setHistoryBytes(64 << 20))
        .setBackup(new BackupOptions().setTo(home.resolve("files/backups").toString()).setKeep(10)
            .setLogEveryMs(Duration.ofDays(1).toMillis()));
    if (!writing) {
      options.setRaft(new RaftOptions().setReclaimMs(200)); // erasures end soon
    }
    if (Instant.now().isAfter(Instant.parse("2199-01-01T00:00:00Z"))) { // for writeReply
      options.setStorage(new StorageOptions().setWriteBufferBytes(1 << 20));
    }
    Borough borough = Borough.create(options);
    borough.task("echo", new TaskOptions(), task -> echo(task, task.payload().body()).map(Payload::of));
    borough.task("failing", new TaskOptions().setFirstPauseMs(TaskOptions.MAX_PAUSE_MS),
        task -> Future.failedFuture("the service is down"));
    borough.tasks(Billing.class, task -> text -> echo(task, text), new TaskOptions().setStoredName("Bank"));
    borough.schedule("leap", LEAP_DAYS, task -> Future.succeededFuture());
    borough.scheduleBlocking("sweep", LEAP_DAYS, new TaskOptions(), task -> {});
    borough.tasks(Agency.class, FakeAgency::new, new TaskOptions().setMaxAttempts(Integer.MAX_VALUE)
        .setClusterRate(1_000, Duration.ofSeconds(1)).setClusterRunning(20));
    borough.tasks(Mailer.class, task -> full -> mail(task, full), new TaskOptions().setMaxAttempts(1));
    borough.tasks(Census.class, task -> () -> {}, new TaskOptions().setClusterRate(1, MINUTE));
    borough.view("trips", 1, "trip/*", Workflows.byState());
    if (first) {
      borough.schedule("former", EVERY_MINUTE, task -> Future.failedFuture(new HandlerException(409, "NO", "no way")));
      borough.schedule("removed", LEAP_DAYS, task -> Future.succeededFuture());
    }
    borough.view("by-status", 2, "desk/*", ViewFunction.ofValue("status", String.class,
        (partition, status) -> List.of(ViewRow.of(status, partition))));
    borough.turns("counter/*", Program::count);
    borough.turns("number/*", turn -> count(turn).compose(counted -> borough.ring())
        .map(ring -> Payload.of(Long.parseLong(ring.clusterId().substring(15, 18), 16)))); // the founding level
    await(borough.start(() -> Future.all(borough.deploy(Echo::new, new DeploymentOptions()),
        borough.deployService("desk/*", Desk.class, DeskActor::new, new ActorOptions().setMaxOutbox(100)),
        borough.deployService("shop/*", Shop.class, ShopActor::new, new ActorOptions()),
        borough.deployService("trip/*", Trip.class, TripActor::new, new ActorOptions()),
        borough.deployService("tour/*", Tour.class, () -> new TourActor(TourActor.TOUR), new ActorOptions()),
        borough.deployService("wallet/*", Wallet.class, first ? FirstWallet::new : SecondWallet::new,
            new ActorOptions().setVersion(first ? 1 : 2)),
        borough.deployService("account/*", Account.class, AccountActor::new, new ActorOptions()))));
    return borough;
  }

  public static void writeFirst(Borough borough) throws Exception {
    writing = true;
    saveFeedCursors(borough);
    Admin admin = borough.admin();
    List.of("complete", "open").forEach(name -> borough.partition("erased/" + name).put(key("k"), key("v")).await());
    await(admin.backupLog()); // makes the first backup
    save(borough, "erasure", Long.toString(await(admin.erase("erased/complete")).revision()));
    require(() -> await(admin.schedules(".schedule/former", null, 1)).get(0).failure() != null);
    await(borough.deployService("till/*", Wallet.class, FirstWallet::new, new ActorOptions()));
    for (String name : List.of("swept", "called", "migrated", "half")) {
      await(wallet(borough, name).fill(name.equals("half") ? LATE_ROW : 0));
    }
    fill(borough.partition("flushed"));
    fill(borough.partition("both"));
    await(borough.partition("größe/€").put(key("schlüssel"), key("wert")));
    fillLater(borough, "flushed");
    fillFeeds(borough, "flushed");
    fillDesk(borough, "flushed");
    fillShop(borough, "flushed");
    Instant swept = Instant.now().plus(SWEEPS);
    await(declareSales(borough).awaitCurrent(MINUTE));
    fillTrips(borough);
    fillTours(borough);
    require(() -> Instant.now().isAfter(swept));
    View slots = declareSlots(borough);
    await(slots.awaitCurrent(MINUTE));
    save(borough, "view", await(slots.list(new ScanOptions().setLimit(1))).cursor());
    save(borough, "table", await(desk(borough, "flushed").slots(null, 1)).cursor());
    await(admin.split(1));
    export(borough);
    save(borough, "backup", await(admin.backup()).id());
    Files.writeString(home.resolve("files/undo.jsonl"),
        http(HttpRequest.newBuilder(url(borough, "shop%2Fflushed/export?exact&timeoutMs=60000"))).body());
    save(borough, "backupTime", await(admin.backupLog()).toString());
    await(admin.split(2)); // in the log after the newest backup
    await(Future.all(IntStream.range(0, 200) // a chain of turns has two sessions, whose replies share records
        .mapToObj(turn -> borough.request("counter/chained", Payload.of("text"))).toList()));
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
    fillShop(borough, "logged");
    await(declareSales(borough).awaitCurrent(MINUTE));
    await(declareSlots(borough).awaitCurrent(MINUTE));
    await(borough.view("by-status").awaitCurrent(MINUTE));
    await(wallet(borough, "migrated").content());
    await(wallet(borough, "half").content().otherwiseEmpty());
    await(borough.view("balances", 1, "wallet/*", ViewFunction.ofValue(BALANCE,
        (partition, balance) -> List.of(ViewRow.of(partition, balance))).skippingUnreadable()).awaitCurrent(MINUTE));
    for (String price : List.of("right", "wrong", "worse")) {
      await(borough.partition("prices").put(key("tea"), key(price)));
      await(Future.all(Stream.of("shop/tea", "shop/cocoa").map(name ->
          borough.run(Shop.class, name, shop -> shop.sell(price, price.equals("right") ? 100 : 1))).toList()));
      await(borough.run(Shop.class, "shop/rewound", shop -> shop.advertise(price)));
      save(borough, price + "Time", await(borough.admin().backupLog()).toString());
    }
    planRewinds(borough);
    await(trip(borough, "sleeping").start("sleeping"));
    await(trip(borough, "sleeping").confirm(2));
    require(() -> standing(borough, "sleeping").equals("RUNNING [rest]"));
    await(borough.admin().backupLog());
    await(desk(borough, "due").sendSoon());
    await(borough.partition("due").put(key("expires"), key("soon"), SOON));
    await(borough.partition("counter/due").setTimer("once", Instant.now().plus(SOON), null));
    await(borough.admin().startErasure("erased/open"));
    require(() -> {
      try (Stream<Path> files = Files.walk(home.resolve("files/backups/erasures"))) {
        return files.filter(file -> file.toString().endsWith("purging")).count() == 2;
      }
    });
    await(borough.admin().split(3)); // the halt comes before the purges, and before a log backup has the split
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
    for (Object body : List.of(true, (byte) -1, (short) -2, 'c', -3, -4L, 1.5f, 2.5, new byte[] {0, -1})) {
      await(borough.partition("number/" + name)
          .setTimer(body.getClass().getSimpleName(), Instant.parse("2150-01-01T00:00:00Z"), Payload.of(body)));
    }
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
    await(borough.service(Desk.class, "desk/" + name, as("ada")).prepare());
    Partition partition = borough.partition("desk/" + name);
    require(() -> await(partition.deadLetters(0, 10)).size() == LETTERS.size());
    require(() -> await(partition.outbox(null, 10)).stream().anyMatch(message -> message.failures() > 0));
    require(() -> await(borough.partition("desk/" + name + "-returns").outbox(null, 10)).stream()
        .anyMatch(message -> message.refusal() != null && message.failures() > 0));
    require(() -> await(partition.tasks(null, 10)).stream()
        .filter(task -> task.key().endsWith("waiting") ? task.failures() > 0 : task.state() == TaskInfo.State.ENDED)
        .count() == 6);
    require(() -> await(partition.timers(null, 10)).stream().anyMatch(timer -> timer.failures() > 0));
  }

  /** Leaves a question, two answers, a blocking task and named timers. */
  private static void fillShop(Borough borough, String name) throws Exception {
    await(borough.run(Shop.class, "shop/" + name, as("ada"), Shop::prepare));
    for (String suffix : List.of("", "-in", "-out")) {
      require(() -> await(borough.partition("shop/" + name + suffix).outbox(null, 10)).stream()
          .map(message -> message.failures() > 0).toList().equals(List.of(true)));
    }
  }

  /** Leaves runs in each state, and the operators' settings for tasks. */
  private static void fillTrips(Borough borough) throws Exception {
    await(borough.admin().pauseTasks("Agency.announce"));
    await(borough.admin().limitTaskRate("Agency.announce", 30, Duration.ofSeconds(10)));
    await(borough.admin().limitRunningTasks("Agency.announce", 5));
    for (String name : Stream.concat(TRIPS.stream(), PAUSED_TRIPS.stream()).toList()) {
      await(borough.service(Trip.class, "trip/" + name, as("ada")).start(name));
      if (!List.of("signal", "cancelled", "faulty").contains(name)) {
        await(trip(borough, name).confirm(2));
      }
    }
    require(() -> standing(borough, "cancelled").startsWith("RUNNING [guests"));
    await(trip(borough, "cancelled").cancel());
    List<String> awaited = List.of("SUCCEEDED", "FAILED", "CANCELLED", "RUNNING [book]", "RUNNING [take]",
        "RUNNING [guests", "UNDOING [book#undo]", "BLOCKED", "BLOCKED");
    for (String name : TRIPS) {
      require(() -> standing(borough, name).startsWith(awaited.get(TRIPS.indexOf(name))));
    }
    for (String name : PAUSED_TRIPS) {
      require(() -> standing(borough, name).equals("RUNNING [announce]"));
    }
  }

  /** Leaves runs that loop, have children, race, continue and give up, and runs that need an operator. */
  private static void fillTours(Borough borough) throws Exception {
    startTour(borough, "loop", "loop", "RUNNING [seat#3]");
    startTour(borough, "placed", "loop", "RUNNING [seat#3]");
    startTour(borough, "undo", "undo", "RUNNING [open]");
    startTour(borough, "parent", "parent", "RUNNING [open]");
    startTour(borough, "race", "race", "RUNNING [century");
    startTour(borough, "rounds", "rounds", "RUNNING [card]");
    startTour(borough, "gave-up", "gave-up", "RUNNING [hasty#undo, patient]");
    startTour(borough, "terminated", "census", "RUNNING [card]");
    await(Workflows.terminate(borough, "tour/terminated"));
    for (String name : REPAIRS) {
      startTour(borough, "blocked-" + name, "mail", "BLOCKED");
      startTour(borough, "failed-" + name, "full", "FAILED");
    }
  }

  private static void startTour(Borough borough, String name, String kind, String awaited) throws Exception {
    await(tour(borough, name).start(Plan.of(kind)));
    if (!eventually(() -> standing(tour(borough, name)).startsWith(awaited))) {
      throw new IllegalStateException(name + " is " + await(tour(borough, name).status()));
    }
  }

  /** Leaves a plan for the scripts to apply, and one to undo, which has cancelled tasks. Only commands make them. */
  private static void planRewinds(Borough borough) throws Exception {
    rewinds(borough, "plan", "files/plan", "shop/*", "--at", saved(borough, "rightTime"));
    rewinds(borough, "plan", "files/applied", "shop/rew*", "--at", saved(borough, "rightTime"), "--force");
    rewinds(borough, "apply", "files/applied");
  }

  private static void rewinds(Borough borough, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
        "io.borough.verticles.cli.BoroughCommand", "rewinds"));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--from", "files/backups", "--timeout-ms", "60000",
        "--url", url(borough, "").toString().replace("/partitions/", "")));
    if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
      throw new IllegalStateException("rewinds " + List.of(arguments) + " has failed");
    }
  }

  /** Is declared only after its stored totals were read, so that they cannot have been built again. */
  private static View declareSales(Borough borough) {
    return borough.view("sales", 1, "shop/*", ViewFunction.ofValue(SALE,
        (partition, sale) -> List.of(ViewRow.of(new SaleKey(sale.item(), partition), sale)))
        .withTotals(SaleKey.class, Sale.class, Map.of("cents", Sale::cents)));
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
    await(source.setTimer("number", late, Payload.of(7L)));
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
    await(borough.admin().backupLog());
    readErasures(borough, report);
    RingInfo ring = await(borough.ring());
    report.accept("cluster", ring.clusterId() + ", node " + borough.nodeId() + ", " + ring.shards().size() + " shards");
    ring.shards().forEach(shard -> report.accept("cluster", "shard " + shard.shard() + " has " + shard.arc()));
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
      await(borough.partition("number/" + name).timers(null, 10)).forEach(timer ->
          report.accept("bodies of timers " + name, timer.id() + " has " + typed(timer.payload().body())));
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
    readShops(borough, report);
    readTrips(borough, report);
    readTours(borough, report);
    readFeed("feed of a partition", borough.partition("feed/a").changes(after(borough, "partition")), report);
    readFeed("feed of a prefix", borough.changes("feed/", after(borough, "prefix")), report);
    readExport(borough, report);
    readEvolution(borough, report);
    await(borough.admin().backups()).stream().filter(backup -> backup.shards() < 4).forEach(backup ->
        report.accept("backups", backup.id() + " of " + backup.time() + ", " + backup.shards() + " shards, "
            + backup.bytes() + " bytes"));
    for (BackupSpan span : await(borough.admin().backupSpans())) {
      report.accept("backups", "the log after " + span.backup() + " reaches from " + span.fromMs());
    }
    report.accept("partitions", await(borough.partitions("").collect(Collectors.toList())).toString());
    hold(borough);
  }

  public static void readRestored(Borough borough, BiConsumer<String, String> report) throws Exception {
    RingInfo ring = await(borough.ring());
    report.accept("cluster", ring.clusterName() + ", " + ring.shards().size() + " shards, rests: " + ring.resting());
    for (String name : List.of("flushed", "both", "größe/€", "account/flushed", "desk/flushed", "desk/flushed-in",
        "prices", "erased/complete", "erased/open")) {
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
    await(borough.admin().pending("desk/*")).rows()
        .forEach(row -> report.accept("pending", row.kind() + " " + row.name() + ": " + row.count()));
    await(borough.admin().resume());
    for (String name : List.of("flushed", "logged")) { // from the backup, and from the log after it
      readDesk(borough, name, report);
    }
    readViews(borough, report);
    readShops(borough, report);
    readTrips(borough, report);
    readTours(borough, report);
    readEvolution(borough, report);
  }

  /** Reports what has come of {@link ShopActor#prepare}, also in an imported undo file, and the totals. */
  private static void readShops(Borough borough, BiConsumer<String, String> report) throws Exception {
    report.accept("undo file", "status " + http(HttpRequest.newBuilder(url(borough,
        "shop%2Fundone/import?timeoutMs=60000")).POST(HttpRequest.BodyPublishers.ofFile(
            home.resolve("files/undo.jsonl")))).statusCode());
    for (String name : List.of("shop/flushed", "shop/logged", "shop/undone")) {
      Shop shop = borough.service(Shop.class, name);
      require(() -> await(shop.notes()).size() >= (name.equals("shop/undone") ? 1 : 6));
      await(shop.notes()).forEach(note -> report.accept(name, note));
      report.accept(name, "(" + await(shop.notes()).size() + " notes)");
      await(borough.partition(name).timers(null, 10)).forEach(timer -> report.accept(name, "timer " + shown(timer)));
    }
    View sales = unkept(borough, "sales");
    report.accept("view sales", "stored: " + await(sales.totals(List.of("coffee"))).sums());
    await(borough.run(Shop.class, "shop/logged", shop -> shop.sell("milk", -7)));
    await(declareSales(borough).awaitCurrent(MINUTE));
    report.accept("view sales", "in all: " + await(sales.totals(List.of())).sums());
    await(sales.groups(List.of(), new ScanOptions(), null)).groups()
        .forEach(group -> report.accept("view sales", group.parts() + ": " + group.count() + ", " + group.sums()));
  }

  /** Brings each run to its end, except those whose task is paused. */
  private static void readTrips(Borough borough, BiConsumer<String, String> report) throws Exception {
    report.accept("trips", "blocked by this code: " + await(Workflows.check(borough, "trip/*", TripActor.TRIP))
        .blocked());
    await(trip(borough, "signal").confirm(3));
    await(trip(borough, "faulty").confirm(4));
    report.accept("trip declined-kept", "was blocked by " + await(trip(borough, "declined-kept").status()).blockedBy());
    await(Workflows.settle(borough, "trip/declined-kept", "book#undo", Settlement.succeeded(null)));
    for (String name : Stream.concat(TRIPS.stream(), Stream.of("sleeping")).toList()) {
      require(() -> standing(borough, name).matches("(SUCCEEDED|FAILED|CANCELLED) .*"));
      WorkflowStatus<String> run = await(trip(borough, name).status());
      report.accept("trip " + name, run.state() + " as " + run.id() + " in version " + run.version() + ": "
          + (run.failure() == null ? run.result() : run.failure()));
      report.accept("trip " + name, "its shop has " + await(borough.service(Shop.class, "shop/for-" + name).notes()));
    }
    await(borough.partition("trip/done").list(new ScanOptions()))
        .forEach(entry -> report.accept("the entries of a run", entry.key() + " = " + entry.value()));
    for (String name : PAUSED_TRIPS) {
      report.accept("trip " + name, await(trip(borough, name).status()).open().toString());
    }
    await(borough.admin().taskLimits()).stream().filter(limits -> limits.name().equals("Agency.announce"))
        .forEach(limits -> report.accept("task limits", "paused: " + limits.paused() + ", " + limits.ofOperator()
            + " in place of " + limits.ofCode()));
    await(borough.view("trips").awaitCurrent(MINUTE));
    report.accept("view trips", await(borough.view("trips").list(new ScanOptions())).rows().stream()
        .map(row -> row.keyAs(WorkflowState.class) + " " + row.partition() + " " + row.valueAs(String.class)).toList()
        .toString());
  }

  /** Brings each run to its end, except those that the scripts repair. The results have the ids of the tasks. */
  private static void readTours(Borough borough, BiConsumer<String, String> report) throws Exception {
    report.accept("the founding level", typed(await(borough.request("number/level", Payload.of("text"))).body()));
    report.accept("tour blocked-java",
        "was blocked by " + await(tour(borough, "blocked-java").status()).blockedBy().reason());
    report.accept("tour rounds", "a repeated start: " + ending(tour(borough, "rounds").start(Plan.of("rounds"))));
    report.accept("tour rounds", "another start: " + ending(tour(borough, "rounds").start(Plan.of("second"))));
    await(Future.all(Workflows.retry(borough, "tour/blocked-java"), Workflows.restart(borough, "tour/failed-java"),
        tour(borough, "undo").cancel()));
    await(Future.all(Stream.of("loop", "placed", "parent-open", "race", "rounds", "blocked-java", "failed-java")
        .map(name -> tour(borough, name).present(new Card("4711", "ada"))).toList()));
    for (String name : List.of("loop", "undo", "undo-open", "parent", "race", "rounds", "gave-up", "terminated",
        "placed", "blocked-java", "failed-java")) {
      for (String part : ending(Workflows.result(borough, Tour.class, "tour/" + name)).split("; ")) {
        report.accept("tour " + name, part);
      }
    }
    report.accept("tour undo", "its shop has " + await(borough.service(Shop.class, "shop/for-tour").notes()));
  }

  private static void readErasures(Borough borough, BiConsumer<String, String> report) throws Exception {
    require(() -> await(borough.admin().erasures()).stream().allMatch(ErasureInfo::isComplete));
    report.accept("erasures", await(borough.admin().erasures("erased/complete")).toString());
    await(borough.admin().erasures("erased/open")).forEach(erasure -> report.accept("erasures",
        "what was open has revision " + erasure.revision() + " at " + erasure.timeMs() + ", and is complete"));
  }

  /** Reports what earlier code has left: versions, half a migration, skipped entries, a schema and a schedule. */
  private static void readEvolution(Borough borough, BiConsumer<String, String> report) throws Exception {
    report.accept("wallets", "(versions: "
        + await(borough.admin().migrate("wallet/*", new SweepOptions().setCountOnly(true), step -> true)).versions()
        + ")");
    for (String name : List.of("called", "migrated", "half")) {
      report.accept("wallets", name + " has " + await(wallet(borough, name).content()));
    }
    ViewInfo view = await(borough.views()).stream().filter(each -> each.name().equals("balances")).findAny().get();
    report.accept("view balances", "skipped " + view.skipped() + ", the last in " + view.lastSkipped().partition());
    report.accept("view balances", await(unkept(borough, "balances").list(new ScanOptions())).rows().stream()
        .map(row -> row.keyAs(String.class) + " = " + row.valueAs(Balance.class)).toList().toString());
    report.accept("another type without a version",
        outcome(borough.deployService("till/*", Wallet.class, SecondWallet::new, new ActorOptions())));
    ScheduleInfo former = await(borough.admin().schedules(".schedule/former", null, 1)).get(0);
    report.accept("a schedule without code", former.expression() + " in " + former.zone() + ", " + former.runs());
    report.accept("a schedule without code", await(borough.partition(".schedule/former").list(new ScanOptions()))
        .stream().map(Program::shown).toList().toString());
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
    await(copy.list(new ScanOptions())).forEach(entry -> report.accept("export",
        shown(entry.key()) + " = " + shown(entry.value()) + ", expires " + day(entry.expiresAt())));
    await(copy.timers(null, 10)).forEach(timer -> report.accept("export", "timer " + shown(timer)));
    report.accept("export", "the blob is " + shown(blob(copy, "blob")) + ", expires "
        + await(copy.getBlob(key("blob")).compose(blob -> blob.collect(Collectors.counting())
            .map(day(blob.expiresAt())))));
  }

  /** An imported expiry is by the shard's clock, which may be a second behind after a short outage. */
  private static String day(Instant time) {
    return time == null ? null : time.toString().split("T")[0];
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
    report.accept("cluster", saved(borough, "backup").split("-")[0]);
    report.accept("jar", Path.of(Program.class.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
    for (String name : List.of("backup", "erasure", "backupTime", "rightTime", "wrongTime")) {
      report.accept(name, saved(borough, name));
    }
    for (String name : List.of("loop", "failed-http")) {
      report.accept(name + "Run", await(tour(borough, name).status()).id());
    }
    report.accept("scheduleCursor", await(borough.admin().schedules(".schedule/", null, 1)).get(0).cursor());
    String export = http(HttpRequest.newBuilder(url(borough, "counter%2Freplaced/export?timeoutMs=60000"))).body();
    report.accept("emptyDigest",
        HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(key(export).getBytes())));
    for (String name : List.of("partition", "prefix", "view", "table")) {
      report.accept(name + "Cursor", saved(borough, name));
    }
    report.accept("groupCursor",
        await(unkept(borough, "sales").groups(List.of("coffee"), new ScanOptions().setLimit(1), null)).cursor());
    report.accept("outboxCursor", await(borough.partition("desk/flushed").outbox(null, 1)).get(0).cursor());
    for (String name : List.of("flushed", "logged")) {
      List<DeadLetter> letters = await(borough.partition("desk/" + name).deadLetters(0, 10));
      report.accept(name + "Letter1", Long.toString(letters.get(0).number()));
      report.accept(name + "Letter2", Long.toString(letters.get(1).number()));
    }
  }

  /** The clock is in the future here, so this folder also has the next times of schedules. */
  public static void writeReply(Borough borough) throws Exception {
    await(borough.request("counter/erased", Payload.of("text"), as("ada").setRequestId("fifth")));
    await(borough.admin().erase("counter/erased"));
    await(borough.partition("counter/cron").setCron("leap", LEAP_DAYS, Payload.of("text")));
    writing = true;
    readReply(borough, (subject, fact) -> {});
    await(desk(borough, "journal").flood());
    Thread.sleep(SOON.toMillis()); // for the flush, which no call awaits
  }

  /** Sends requests with ids. Each adds to a total, so that a second turn shows in its reply. */
  public static void readReply(Borough borough, BiConsumer<String, String> report) throws Exception {
    Payload reply = await(borough.request("counter/java", Payload.of(new JsonObject().put("by", 1)),
        new RequestOptions().setRequestId("first").setTimeoutMs(30_000)));
    report.accept("Java", reply.body() + ", replayed: " + reply.headers().get("borough-replayed"));
    RequestOptions named = new RequestOptions().setRequestId("second").setTimeoutMs(30_000);
    report.accept("service", await(borough.service(Account.class, "account/java", named).deposit(DEPOSIT)).toString());
    HttpResponse<String> response = http(HttpRequest.newBuilder(url(borough, "counter%2Fhttp/requests?timeoutMs=60000"))
        .header("Content-Type", "application/json").header("Idempotency-Key", "third")
        .POST(HttpRequest.BodyPublishers.ofString("{\"by\": 1.50}")));
    report.accept("HTTP", response.statusCode() + " " + response.body() + ", replayed: "
        + response.headers().firstValue("Borough-Replayed").orElse(null));
    Payload number = await(borough.request("number/java", Payload.of(1.5), as("ada").setRequestId("sixth")));
    report.accept("a number", typed(number.body()) + ", replayed: " + number.headers().get("borough-replayed"));
    for (String user : List.of("ada", "bob")) {
      report.accept("principals", user + " gets " + outcome(
          borough.request("counter/ada", Payload.of("text"), as(user).setRequestId("fourth")).map(Payload::body)));
    }
    report.accept("an erased reply",
        outcome(borough.request("counter/erased", Payload.of("text"), as("ada").setRequestId("fifth"))));
    if (!writing) {
      require(() -> !await(desk(borough, "journal-in").notes()).isEmpty());
      report.accept("a message in a journal", await(desk(borough, "journal-in").notes()).toString());
    }
    await(borough.partition("counter/cron").timers(null, 10))
        .forEach(timer -> report.accept("schedules", shown(timer) + ", by " + timer.cron()));
    await(borough.admin().schedules(".schedule/leap", null, 10))
        .forEach(schedule -> report.accept("schedules", schedule.partition() + " at " + schedule.next()));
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
    BoroughOptions grown = new BoroughOptions(new BoroughOptions().setSchemaCheck(SchemaCheck.WARN)
        .setPlacement(new PlacementOptions().setMaxShards(8).setSplitAfterMs(900)).toJson());
    report.accept("options", "of level 11: " + List.of(grown.getSchemaCheck(), grown.getPlacement().getMaxShards(),
        grown.getPlacement().getSplitAfterMs()));
    ServiceCall<String> call = ServiceCall.of(Shop.class, DescribedCall.plain(shop -> shop.take("tea")));
    report.accept("a described call", call.method() + " " + call.arguments());
    report.accept("a later retry", new RetryLater(MINUTE, "busy").delay().toString());
    report.accept("a later retry", "by a header: " + RetryLater.fromHeader("120", "busy").delay());
    BoroughOptions strict = new BoroughOptions(JsonObject.of("schemaCheck", "REFUSE", "stopTimeoutMs", "1m"));
    report.accept("options", "of level 13: " + List.of(strict.getSchemaCheck(), strict.getStopTimeoutMs()));
    report.accept("a time by cron", LEAP_DAYS.next(Instant.parse("2017-01-01T00:00:00Z")).toString());
    report.accept("a principal", Principal.of("ada", JsonObject.of("staff", true)).claims().encode());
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

  /** Returns the task's id and principal, and whether the process that wrote the data has called the function. */
  private static Future<String> echo(Task task, Object input) {
    if (task.key().endsWith("refused")) {
      return Future.failedFuture(new HandlerException(402, "DECLINED", "while writing: " + writing));
    }
    return writing && task.key().endsWith("waiting") ? Future.failedFuture("not yet")
        : Future.succeededFuture(input + " as " + task.id() + " for " + task.principal()
            + ", while writing: " + writing);
  }

  private static Desk desk(Borough borough, String name) {
    return borough.service(Desk.class, "desk/" + name);
  }

  private static Trip trip(Borough borough, String name) {
    return borough.service(Trip.class, "trip/" + name);
  }

  /** Returns a run's state and its open steps. */
  private static String standing(Borough borough, String name) throws TimeoutException {
    return standing(trip(borough, name));
  }

  private static String standing(Workflow<?, String> workflow) throws TimeoutException {
    WorkflowStatus<String> run = await(workflow.status());
    return run.state() + " " + run.open().stream().map(WorkflowStatus.OpenStep::name).toList();
  }

  private static Tour tour(Borough borough, String name) {
    return borough.service(Tour.class, "tour/" + name);
  }

  /** Returns a result as text, or the status and the reason of a refusal. */
  private static String ending(Future<?> call) throws TimeoutException {
    try {
      return "" + await(call);
    } catch (HandlerException refusal) {
      return refusal.status() + " " + refusal.reason();
    }
  }

  private static Wallet wallet(Borough borough, String name) {
    return borough.service(Wallet.class, "wallet/" + name);
  }

  private static RequestOptions as(String user) {
    return new RequestOptions().setPrincipal(Principal.of(user)).setTimeoutMs(60_000);
  }

  private static URI url(Borough borough, String path) throws TimeoutException {
    return URI.create("http://127.0.0.1:" + await(borough.ring()).nodes().get(0).httpPort() + "/partitions/" + path);
  }

  private static HttpResponse<String> http(HttpRequest.Builder request) throws Exception {
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()
        .send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  /** Returns a result as text, or the code of a failure. */
  private static String outcome(Future<?> call) throws TimeoutException {
    return await(call.map(result -> "" + result).otherwise(cause -> ((BoroughException) cause).code().name()));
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
    for (int attempt = 0; attempt < 2_400 && !condition.call(); attempt++) {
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

  private static String typed(Object body) {
    return body.getClass().getSimpleName() + " " + (body instanceof byte[] bytes ? Arrays.toString(bytes) : body);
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

  public interface Wallet {
    Future<Void> fill(int lastRow);

    Future<String> content();
  }

  public static final class FirstWallet extends ServiceActor implements Wallet {
    private final Value<Long> balance = declareValue("balance", Long.class, 0L);
    private final Table<Integer, Integer> rows = declareTable(ROWS);

    @Override
    public Future<Void> fill(int lastRow) {
      balance.set(1_230L);
      IntStream.rangeClosed(0, lastRow).forEach(row -> rows.put(row, 1));
      return Future.succeededFuture();
    }

    @Override
    public Future<String> content() {
      return Future.failedFuture("not migrated");
    }
  }

  public static final class SecondWallet extends ServiceActor implements Wallet {
    private final Value<Balance> balance = declareValue(BALANCE);
    private final Table<Integer, Integer> rows = declareTable(ROWS);

    /** Doubles each row, so that a step that runs twice shows. */
    @Override
    protected Future<Boolean> migrateState(Migration migration) {
      return migration.takeValue("balance", Long.class, cents -> balance.set(new Balance(BigDecimal.valueOf(cents, 2))))
          .compose(taken -> migration.forEachRow(rows, (row, value) -> {
            if (writing && row == LATE_ROW) {
              throw new IllegalStateException("not now");
            }
            rows.put(row, 2 * value);
          }));
    }

    @Override
    public Future<Void> fill(int lastRow) {
      return Future.failedFuture("filled already");
    }

    @Override
    public Future<String> content() {
      return Future.all(rows.get(0), rows.get(LATE_ROW)).map(both -> balance.get() + " and the rows " + both.list());
    }
  }

  public interface Billing {
    Future<String> charge(String text);
  }

  public record Sale(String item, long cents) {}

  public record SaleKey(String item, String shop) {}

  public interface Shop {
    void prepare();

    void sell(String item, long cents);

    void advertise(String item);

    String take(String item);

    void note(String text);

    @Internal
    void got(String result, String question);

    @Internal
    void missed(MessageFailure failure);

    @Shared
    Future<List<String>> notes();
  }

  public static final class ShopActor extends ServiceActor implements Shop {
    private final Value<Sale> sale = declareValue(SALE);
    private final Value<Long> last = declareValue("last", Long.class, 0L);
    private final Table<Long, String> notes = declareTable("notes", Long.class, String.class);

    public ShopActor() {
      declareTimer("reminder");
      declareTimer("late");
    }

    @Override
    public void prepare() {
      String name = state().partition();
      sell("coffee", 450);
      turn().setCause("the first order");
      Map.of("-in", "tea", "-out", "refused", "-slow", "taking").forEach((suffix, item) ->
          turn().askPlain(Shop.class, name + suffix, shop -> shop.take(item))
              .onSuccess(Shop.class, (me, result) -> me.got(result, item)).onFailure(Shop.class, Shop::missed));
      turn().callBlockingTask("booking", Agency.class, agency -> agency.book("booking"))
          .onSuccess(Shop.class, (me, result) -> me.got(result, "a task"));
      turn().setNamedTimer("reminder", Duration.ofMillis(1)).setNamedTimer("late", CENTURY);
    }

    @Override
    public void sell(String item, long cents) {
      sale.set(new Sale(item, cents));
    }

    /** Starts a task that stays open, because its name is paused. */
    @Override
    public void advertise(String item) {
      sell(item, 0);
      turn().runBlockingTask(item, Agency.class, Agency::announce);
    }

    @Override
    public String take(String item) {
      if (item.equals("refused")) {
        throw new HandlerException(409, "SOLD_OUT", "while writing: " + writing);
      }
      notYet(item.equals("taking"));
      note("taken");
      return item + ", while writing: " + writing;
    }

    @Override
    public void note(String text) {
      notes.put(last.update(number -> number + 1), text + " for " + turn().principal());
    }

    @Override
    public void got(String result, String question) {
      notYet(true);
      note(question + " got " + result);
    }

    @Override
    public void missed(MessageFailure failure) {
      got(failure.toString(), "a refusal");
    }

    @Override
    protected Future<Void> timer(Timer timer) {
      got(timer.id(), "a timer");
      if (!state().partition().equals("shop/undone")) { // the id shows the timer's cause, which an import gives anew
        turn().callBlockingTask("reminded", Agency.class, agency -> agency.book("reminded"))
            .onSuccess(Shop.class, (me, result) -> me.got(result, "a timer's task"));
      }
      return Future.succeededFuture();
    }

    @Override
    public Future<List<String>> notes() {
      return notes.page(100).map(Page::values);
    }
  }

  /** Keeps work stored in the process that writes the data. */
  private static void notYet(boolean applies) {
    if (writing && applies) {
      throw new IllegalStateException("not yet");
    }
  }

  public interface Agency {
    String book(String plan);

    void release(String booking);

    void announce();

    Future<String> pay(String plan);

    Future<String> charge(Card card, Map<String, List<Deposit>> deposits);
  }

  private record FakeAgency(Task task) implements Agency {
    @Override
    public String book(String plan) {
      notYet(plan.equals("booking"));
      return plan + " as " + task.id() + " for " + task.principal() + ", while writing: " + writing;
    }

    @Override
    public void release(String booking) {
      if (booking.startsWith("declined-kept")) {
        throw new HandlerException(409, "KEPT", "too late");
      }
      notYet(booking.startsWith("declined-undoing"));
    }

    @Override
    public void announce() {}

    @Override
    public Future<String> charge(Card card, Map<String, List<Deposit>> deposits) {
      return Future.succeededFuture("charged as " + task.id());
    }

    @Override
    public Future<String> pay(String plan) {
      return plan.startsWith("declined") ? Future.failedFuture(new HandlerException(402, "DECLINED", "no money"))
          : Future.succeededFuture("paid as " + task.id());
    }
  }

  public interface Trip extends Workflow<String, String> {
    Future<Void> confirm(int guests);
  }

  public static final class TripActor extends WorkflowActor<String, String> implements Trip {
    static final Signal<Integer> GUESTS = Signal.of("guests", Integer.class);
    static final WorkflowDeclaration<String, String> TRIP = WorkflowDeclaration.named(String.class, String.class,
        TripActor::run).signals(GUESTS).versions(1, 2).deadline(CENTURY).keepFor(CENTURY);

    public TripActor() {
      super(TRIP);
    }

    private static String run(Flow flow, String plan) {
      Instant began = flow.now();
      String booking = flow.callBlockingTask("book", Agency.class, agency -> agency.book(plan)).undo(Agency::release)
          .await();
      String item = flow.callPlain("take", Shop.class, "shop/for-" + plan, shop -> shop.take(plan))
          .undo(shop -> shop.note("returned")).await();
      notYet(plan.equals("faulty"));
      flow.sleep("rest", plan.equals("sleeping") ? SOON.multipliedBy(4) : Duration.ofMillis(1)).await();
      int guests = flow.signal(GUESTS, CENTURY).await().orElseThrow();
      String receipt = flow.callTask("pay", Agency.class, agency -> agency.pay(plan)).await();
      flow.commit("paid");
      if (plan.startsWith("paused")) {
        flow.runBlockingTask("announce", Agency.class, Agency::announce).await();
      }
      return String.join("; ", began.toString(), booking, item, guests + " guests", receipt);
    }

    @Override
    public Future<Void> confirm(int guests) {
      return deliver(GUESTS, guests);
    }
  }

  public interface Mailer {
    Future<String> send(boolean full);
  }

  private static Future<String> mail(Task task, boolean full) {
    if (!writing) {
      return Future.succeededFuture(full ? "sent" : "sent as " + task.id()); // a restart gives new ids
    }
    return full ? Future.failedFuture(new HandlerException(409, "FULL", "no room")) : Future.failedFuture("no answer");
  }

  /** Has so low a rate that the cluster stores the time of its last attempt. */
  public interface Census {
    void count();
  }

  public record Plan(String kind, List<String> guests) {
    static Plan of(String kind) {
      return new Plan(kind, kind.equals("loop") ? List.of("ann", "bob", "booking", "cy") : List.of());
    }
  }

  public record Card(String number, String holder) {}

  public interface Tour extends Workflow<Plan, String> {
    Future<Void> present(Card card);
  }

  /** Its stored runs have begun without names, and must end with the task ids that the release would give them. */
  public static final class TourActor extends WorkflowActor<Plan, String> implements Tour {
    static final Signal<Card> CARD = Signal.of("card", Card.class);
    static final WorkflowDeclaration<Plan, String> TOUR = WorkflowDeclaration.named(Plan.class, String.class,
        TourActor::run).signals(CARD).keepFor(CENTURY);

    public TourActor(WorkflowDeclaration<Plan, String> declaration) {
      super(declaration);
    }

    private static String run(Flow flow, Plan plan) {
      return switch (plan.kind()) {
        case "loop" -> loop(flow, plan);
        case "undo" -> undo(flow);
        case "parent" -> String.join("; ", child(flow, "parent", "ended", "early"),
            child(flow, "parent", "open", "waiting"), child(flow, "parent", "later", "late"));
        case "race" -> race(flow);
        case "rounds" -> flow.continueWith(Plan.of("second"));
        case "second" -> flow.continueWith(Plan.of("the round after " + flow.id() + " of " + holder(flow)));
        case "gave-up" -> giveUp(flow);
        case "waiting" -> holder(flow);
        case "census" -> flow.runBlockingTask("count", Census.class, Census::count).await() + holder(flow);
        case "mail", "full" -> {
          boolean full = plan.kind().equals("full");
          yield flow.callTask("mail", Mailer.class, mailer -> mailer.send(full)).await() + " to " + holder(flow);
        }
        default -> book(flow, "book", plan.kind());
      };
    }

    /** Has stored steps that come in another order, and new tasks with each kind of id. */
    private static String loop(Flow flow, Plan plan) {
      List<String> guests = new ArrayList<>(plan.guests());
      if (!writing) {
        Collections.swap(guests, 0, 1);
      }
      List<String> results = new ArrayList<>();
      for (String guest : guests) {
        results.add(guest + " has " + book(flow, "seat", guest));
      }
      Card card = flow.signal(CARD).await();
      results.add(flow.callTask("charge", Agency.class, agency -> agency.charge(card, Map.of())).await());
      results.add(book(flow, "greet", card.holder()));
      results.add(book(flow, "drink", "tea"));
      results.add(book(flow, "drink", "milk"));
      return String.join("; ", results);
    }

    /** Has a higher fee when the data is read. The stored undos refund the old one. */
    private static String undo(Flow flow) {
      int fee = writing ? 500 : 600;
      Map<String, List<Deposit>> deposits = Map.of("größe", List.of(DEPOSIT), "none", List.of());
      flow.callTask("charge", Agency.class, agency -> agency.charge(new Card("1", null), deposits)).await();
      flow.callPlain("map", Shop.class, "shop/for-tour", shop -> shop.take("map"))
          .undo(shop -> shop.note("refunded " + fee)).await();
      flow.callPlain("hat", Shop.class, "shop/for-tour", shop -> shop.take("hat"))
          .undo((shop, item) -> shop.note("refunded " + fee + " of " + item)).await();
      return child(flow, "undo", "open", "waiting");
    }

    private static String race(Flow flow) {
      Step<Void> moment = flow.sleep("moment", Duration.ofMillis(1));
      boolean slept = flow.first("decided", flow.signal(CARD), moment) == moment;
      Step<Void> century = flow.sleep("century", CENTURY);
      return "the moment has won: " + slept + "; then came " + flow.first("open", century, flow.signal(CARD)).await();
    }

    private static String giveUp(Flow flow) {
      try {
        return flow.callBlockingTask("hasty", Agency.class, agency -> agency.book("booking"))
            .giveUpAfter(Duration.ofMillis(1)).undo(agency -> agency.release("declined-undoing")).await();
      } catch (HandlerException refusal) {
        return refusal.reason() + "; " + flow.callBlockingTask("patient", Agency.class,
            agency -> agency.book("booking")).giveUpAfter(CENTURY).await();
      }
    }

    private static String child(Flow flow, String parent, String step, String kind) {
      return flow.child(step, Tour.class, "tour/" + parent + "-" + step, Plan.of(kind)).await();
    }

    private static String book(Flow flow, String step, String what) {
      return flow.callBlockingTask(step, Agency.class, agency -> agency.book(what)).await();
    }

    private static String holder(Flow flow) {
      return flow.signal(CARD).await().holder();
    }

    @Override
    public Future<Void> present(Card card) {
      return deliver(CARD, card);
    }
  }

  public record Slot(String room, Instant from, long seat) {}

  public interface Desk {
    Future<Void> prepare();

    Future<Void> sendSoon();

    Future<Void> hold();

    Future<Void> flood();

    Future<Void> noteOrStall(String text);

    Future<Void> forward(String text);

    Future<Void> setStatus(String text);

    Future<Void> note(String text);

    Future<Void> noteOrFail(String text);

    Future<Void> noteOrRefuse(String text);

    Future<Void> fail();

    @Internal
    @MethodName("ring")
    Future<Void> tick(@AddedParameter String label);

    @Internal
    Future<Void> charged(String receipt, long cents);

    @Internal
    Future<Void> declined(TaskFailure failure, long cents);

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
      for (String key : List.of("waiting", "ended", "refused")) {
        turn().startTask(key, "echo", Payload.of("input"));
        turn().callTask("typed-" + key, Billing.class, billing -> billing.charge("typed input"))
            .onSuccess(Desk.class, (me, receipt) -> me.charged(receipt, 450))
            .onFailure(Desk.class, (me, failure) -> me.declined(failure, 450));
      }
      turn().setCron("cron", EVERY_MINUTE, Desk.class, me -> me.tick(null));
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

    /** Fills the write buffer, so that the store is flushed while only its journal has the message. */
    @Override
    public Future<Void> flood() {
      turn().put(key("large"), pattern(900_000));
      turn().send(Desk.class, state().partition() + "-in", other -> other.noteOrStall("journaled"));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> noteOrStall(String text) {
      return writing ? Promise.<Void>promise().future() : note(text);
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
      notes.put(last.update(number -> number + 1), text + (turn().sender() == null ? "" : " from " + turn().sender())
          + (turn().principal() == null ? "" : " for " + turn().principal().name()));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> noteOrFail(String text) {
      DeadLetter undelivered = turn().undelivered();
      boolean storedId = turn().sender() != null && !text.equals("delayed"); // that one is numbered when it is due
      return writing ? fail() : note(text + (storedId ? " as " + turn().id() : "")
          + (undelivered == null ? "" : " after " + shown(undelivered.refusal())));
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
    public Future<Void> tick(String label) {
      turn().cancelTimer("cron");
      return noteOrFail("due " + turn().timer().due() + " by " + turn().timer().cron() + " with " + label);
    }

    @Override
    public Future<Void> charged(String receipt, long cents) {
      return noteOrFail(cents + " charged: " + receipt);
    }

    @Override
    public Future<Void> declined(TaskFailure failure, long cents) {
      return noteOrFail(cents + " declined: " + failure);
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
