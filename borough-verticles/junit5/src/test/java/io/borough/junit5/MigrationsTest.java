package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Migration;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Table;
import io.borough.Turn;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystem;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Versions on one node. The partitions of other versions are written directly, as an import writes them. */
@NodeTest
@BoroughTest(strict = true, callSeconds = 60)
class MigrationsTest {
  private static final String SECOND = "{\"boroughVersion\":2}";
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static volatile Promise<Payload> task;

  private final BoroughCluster cluster;
  private final Borough borough;

  MigrationsTest(BoroughCluster cluster, Borough borough) {
    this.cluster = cluster;
    this.borough = borough;
  }

  @Configure
  static void configure(BoroughOptions options) {
    options.setHttpPort(0);
    options.getRaft().setPollMs(50); // each jump of the clock waits for a poll
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    node.task("held", new TaskOptions(), started -> task.future());
    node.turns("function/*", turn -> Future.succeededFuture(Payload.of("called")));
    return Future.all(Hall.deploy(node, "hall/*", 2), Hall.deploy(node, "plain/*", 0),
        node.deployActor("flaky/*", Flaky::new, new ActorOptions().setMaxMessageAttempts(3)));
  }

  @Test
  void aReadSeesEveryVersionAppliedOnceToATableOfSeveralSteps() {
    Hall.fill(borough, "hall/read", 2_500);

    assertThat(read("hall/read")).isEqualTo("old v1 v2");

    assertThat(Hall.seatsOf(borough, "hall/read")).hasSize(2_500).containsOnly("old v1 v2");
    assertThat(Hall.versionOf(borough, "hall/read")).isEqualTo(SECOND);
    assertThat(get("/metrics")).containsPattern("\nborough_migrations_total\\S* [1-9]");
  }

  @Test
  void rowsThatExceedOneWriteTogetherAreMigrated() {
    Buffer large = Buffer.buffer("x".repeat(500_000));
    List<Buffer> keys = IntStream.range(0, 12).mapToObj(i -> Buffer.buffer(":seats/" + i)).toList();
    keys.forEach(key -> borough.partition("hall/large").put(key, large).await());

    read("hall/large");

    assertThat(keys).allMatch(key -> borough.partition("hall/large").get(key).await().toString().endsWith("x v1 v2"));
  }

  @Test
  void turnsWaitForTheMigrationAndImportedOldDataIsMigratedAgain(@TempDir Path folder) {
    Hall.fill(borough, "hall/turns", 1_001);
    Future.all(IntStream.range(0, 20).mapToObj(i -> send("hall/turns", "a")).toList()).await();
    assertThat(read("hall/turns")).isEqualTo("old v1 v2" + " a".repeat(20));

    Hall.fill(borough, "hall/exported", 1);
    FileSystem files = cluster.node(0).vertx().fileSystem();
    String export = folder.resolve("export").toString();
    files.open(export, new OpenOptions()).compose(borough.partition("hall/exported")::exportTo).await();
    files.open(export, new OpenOptions())
        .compose(file -> borough.partition("hall/turns").importFrom(file).eventually(file::close)).await();

    assertThat(read("hall/turns")).isEqualTo("old v1 v2");
  }

  /** The rows that are still to come would keep their old form under the new version. */
  @Test
  void aPartitionIsNotMigratedBeforeItsImportHasEnded(@TempDir Path folder) throws IOException {
    Buffer large = Buffer.buffer("x".repeat(500_000));
    IntStream.range(0, 12).forEach(i -> borough.partition("source").put(Buffer.buffer(":seats/" + i), large).await());
    FileSystem files = cluster.node(0).vertx().fileSystem();
    Path export = folder.resolve("export");
    files.open(export.toString(), new OpenOptions()).compose(borough.partition("source")::exportTo).await();
    Files.write(export, Files.readAllLines(export).subList(0, 12));
    assertFails(files.open(export.toString(), new OpenOptions())
        .compose(file -> borough.partition("hall/importing").importFrom(file).eventually(file::close)),
        ErrorCode.IMPORT_INCOMPLETE, "import");

    await(() -> {
      String answer = borough.request("hall/importing", Payload.of(""),
          new RequestOptions().setRead(true).setTimeoutMs(300)).map("served").otherwise(Throwable::getMessage).await();
      return answer.contains("the import into partition hall/importing has not ended");
    });
    borough.partition("hall/importing").cancelTimer("borough.import").await();
    assertThat(Hall.versionOf(borough, "hall/importing")).isEqualTo("null");
    repair("hall/importing");
  }

  @Test
  void aPartitionHasItsVersionWheneverItHasEntries() {
    String name = "hall/new";
    read(name);
    assertThat(borough.partition(name).list(new ScanOptions()).await()).isEmpty();

    for (String word : List.of("a", "delete version", "clear declared")) {
      send(name, word).await();
      assertThat(Hall.versionOf(borough, name)).as(word).isEqualTo(SECOND);
    }
    assertFails(send(name, "put version"), ErrorCode.TURN_FAILED, "holds the version");

    send(name, "clear").await();
    assertThat(borough.partition(name).list(new ScanOptions()).await()).isEmpty();
    send(name, "b").await();
    assertThat(Hall.versionOf(borough, name)).isEqualTo(SECOND);

    borough.partition(name).drop().await();
    assertThat(send(name, "c").await()).isEqualTo(" c");
    assertThat(Hall.versionOf(borough, name)).isEqualTo(SECOND);
  }

  /** Each looks whether it is empty, which must not exhaust the node's scans. */
  @Test
  void manyNewPartitionsBeginAtOnce() {
    List<Future<String>> calls = IntStream.range(0, 600).mapToObj(i -> send("hall/many/" + i, "a")).toList();

    assertThat(calls).allMatch(call -> call.await().equals(" a"));
  }

  @Test
  void olderCodeRefusesANewerPartitionAndOneThatIsHalfMigrated() {
    Map.of("plain/newer", SECOND, "function/newer", SECOND, "hall/half", "{\"boroughVersion\":2,\"migrating\":{}}")
        .forEach((name, version) -> {
          send(name, "a").await();
          setVersion(name, version);

          for (boolean read : new boolean[] {true, false}) {
            await(() -> borough.request(name, Payload.of("b"), new RequestOptions().setRead(read).setTimeoutMs(300))
                .map("served").otherwise(Throwable::getMessage).await().contains(name + " has version"));
          }
          assertThat(Hall.logOf(borough, name)).doesNotContain("b");
          await(() -> isShown("VERSION", name));
          repair(name);
        });
  }

  @Test
  void anotherValueUnderTheKeyBelongsToTheApplication() {
    for (String value : List.of("", "7", "null", "[1]", "{\"version\":7}", "{\"boroughVersion\":\"7\"}")) {
      setVersion("plain/own", value);
      assertThat(read("plain/own")).isEmpty();
    }
    setVersion("hall/own", "7");
    assertFails(send("hall/own", "a"), ErrorCode.ACTIVATION_FAILED, "something else than a version");
    repair("hall/own");
  }

  @Test
  void timersMessagesAndResultsWaitForNewerCode() {
    assertWorkWaits("hall/waits", 3, "VERSION", () -> setVersion("hall/waits", SECOND));
  }

  @Test
  void timersMessagesAndResultsWaitForAMigrationThatRefuses() {
    Hall.MIGRATIONS.put("hall/fails", step -> Future.failedFuture(new HandlerException(409, "NO", "no")));

    assertWorkWaits("hall/fails", 1, "MIGRATION", () -> Hall.MIGRATIONS.remove("hall/fails"));

    assertThat(Hall.logOf(borough, "hall/fails")).startsWith(" a v2 ");
  }

  private void assertWorkWaits(String name, int version, String concern, Runnable repair) {
    task = Promise.promise();
    send(name, "a").compose(written -> send(name, "later")).await();
    setVersion(name, "{\"boroughVersion\":" + version + "}");
    task.complete(Payload.of("task"));
    cluster.clock().advance(Duration.ofHours(2));
    await(() -> borough.partition(name).outbox(null, 1).await().get(0).failures() > 1);
    await(() -> isShown(concern, name));
    assertThat(Hall.logOf(borough, name)).isEqualTo(" a");

    repair.run();

    await(() -> {
      cluster.clock().advance(Duration.ofMinutes(10));
      return List.of(Hall.logOf(borough, name).split(" ")).containsAll(List.of("timer", "message", "task"));
    });
    await(() -> !isShown(concern, name));
  }

  @Test
  void aFaultyMigrationWritesNothingAndSaysWhy() {
    assertFaulty("before it had converted [:seats/]", step -> Hall.append(step).map(true));
    assertFaulty("twice", step -> Hall.append(step).compose(first -> Hall.append(step)));
    assertFaulty("had changed nothing", step -> Future.succeededFuture(false));
    assertFaulty("completed with null", step -> Hall.append(step).mapEmpty());
    assertFaulty("null future", step -> null);
    assertFaulty("cannot be decoded", step -> step.takeValue("log", Codec.int64(), old -> { }));
  }

  /** A later step would convert the row again, which no test with a small table shows. */
  @Test
  void aRowCannotGetAnotherKeyInItsTable() {
    assertFaulty("a table of another name", step -> step.forEachRow(table(step, "seats"),
        (seat, old) -> table(step, "seats").put("row " + seat.replace("row ", ""), old + " again")));
  }

  @Test
  void theStrictModeFindsAFaultOfStepsWithTwoRows() {
    String name = "hall/counted";
    Hall.MIGRATIONS.put(name, step -> {
      List<String> seats = new ArrayList<>();
      return step.forEachRow(table(step, "seats"), (seat, old) -> seats.add(seat))
          .onSuccess(done -> step.setValue("log", Codec.string(), seats.toString()));
    });
    Hall.fill(borough, name, 2);

    assertFails(send(name, "a"), ErrorCode.ACTIVATION_FAILED, ":log");
    repair(name);
  }

  @Test
  void onlyTheLastStepSendsAMessageThatItSupersedes() {
    String name = "hall/repeating";
    Hall.MIGRATIONS.put(name, step -> step.from() > 0 ? Future.succeededFuture(true)
        : step.forEachRow(table(step, "seats"), (seat, old) -> { }).onSuccess(done ->
            step.turn().sendAfter(Duration.ofDays(300), "plain/told", Payload.of("ended " + done))));
    Hall.fill(borough, name, 2);

    send(name, "a").await();

    assertThat(borough.partition(name).outbox(null, 9).await()).hasSize(1);
  }

  @Test
  void theStrictModeAcceptsAConstantMessageAfterEachStep() {
    String name = "hall/constant";
    Hall.MIGRATIONS.put(name, step -> step.from() > 0 ? Future.succeededFuture(true)
        : step.forEachRow(table(step, "seats"), (seat, old) -> { })
            .onSuccess(done -> step.turn().sendAfter(Duration.ofDays(300), "plain/once", Payload.of("migrated"))));
    Hall.fill(borough, name, 3);

    send(name, "a").await();

    assertThat(borough.admin().pending("plain/once").await().rows()).map(row -> row.count()).containsExactly(1L);
  }

  @Test
  void theStrictModeAcceptsAMessageToARandomPartitionForEachRow() {
    String name = "hall/random";
    Hall.MIGRATIONS.put(name, step -> step.from() > 0 ? Future.succeededFuture(true)
        : step.forEachRow(table(step, "seats"), (seat, old) -> step.turn()
            .sendAfter(Duration.ofDays(300), "plain/random/" + UUID.randomUUID(), Payload.of(seat))));
    Hall.fill(borough, name, 5);

    send(name, "a").await();

    assertThat(borough.admin().pending("plain/random/*").await().rows()).map(row -> row.count()).containsExactly(5L);
  }

  private static Table<String, String> table(Migration step, String name) {
    return step.table(name, Codec.string(), Codec.string());
  }

  private void assertFaulty(String message, Function<Migration, Future<Boolean>> migration) {
    Hall.MIGRATIONS.put("hall/faulty", migration);
    Hall.fill(borough, "hall/faulty", 1_001);

    assertFails(send("hall/faulty", "a"), ErrorCode.ACTIVATION_FAILED, message);

    assertThat(Hall.logOf(borough, "hall/faulty")).isEqualTo("old");
    assertThat(Hall.versionOf(borough, "hall/faulty")).isEqualTo("null");
    repair("hall/faulty");
  }

  /** Takes a partition out of the status, which names one of each kind. */
  private void repair(String name) {
    borough.partition(name).drop().compose(dropped -> send(name, "a")).compose(sent -> send(name, "clear")).await();
  }

  @Test
  void aConvertedRowStillExpires() {
    Hall.fill(borough, "hall/expiring", 1);
    borough.partition("hall/expiring").put(Buffer.buffer(":seats/held"), Buffer.buffer("held"), Duration.ofHours(2))
        .await();
    cluster.clock().advance(Duration.ofHours(1));
    read("hall/expiring");
    cluster.clock().advance(Duration.ofMinutes(30));
    assertThat(Hall.seatsOf(borough, "hall/expiring")).containsExactly("old v1 v2", "held v1 v2");

    cluster.clock().advance(Duration.ofHours(1));

    assertThat(Hall.seatsOf(borough, "hall/expiring")).containsExactly("old v1 v2");
  }

  @Test
  void aRowThatMovesToAnotherTableDoesNotLoseItsExpiryUnnoticed() {
    String name = "hall/moved";
    Hall.MIGRATIONS.put(name, step -> step.forEachRow(table(step, "holds"), table(step, "seats")::put));
    borough.partition(name).put(Buffer.buffer(":holds/1"), Buffer.buffer("held"), Duration.ofHours(2)).await();
    assertFails(send(name, "a"), ErrorCode.ACTIVATION_FAILED, "timeToLive()");

    Hall.MIGRATIONS.put(name, step -> step.forEachRow(table(step, "holds"),
        (seat, old) -> table(step, "seats").put(seat, old, step.timeToLive())));
    setVersion(name, "{\"boroughVersion\":1}"); // a direct write ends the pause after a failure
    read(name);
    cluster.clock().advance(Duration.ofHours(1));
    assertThat(Hall.seatsOf(borough, name)).containsExactly("held");
    cluster.clock().advance(Duration.ofMinutes(90));
    assertThat(Hall.seatsOf(borough, name)).isEmpty();
  }

  @Test
  void aMigrationMayGiveARowAnotherExpiry() {
    String name = "hall/prolonged";
    Hall.MIGRATIONS.put(name, step -> step.forEachRow(table(step, "seats"),
        (seat, old) -> table(step, "seats").put(seat, old, Duration.ofDays(1))));
    borough.partition(name).put(Buffer.buffer(":seats/1"), Buffer.buffer("held"), Duration.ofHours(1)).await();
    read(name);

    cluster.clock().advance(Duration.ofHours(2));

    assertThat(Hall.seatsOf(borough, name)).containsExactly("held");
  }

  @Test
  void aMessageThatHasWaitedStillHasAllItsAttempts() {
    String name = "flaky/a";
    send(name, "send").await();
    setVersion(name, SECOND);
    await(() -> {
      cluster.clock().advance(Duration.ofHours(1));
      return borough.partition(name).outbox(null, 1).await().get(0).failures() > 3;
    });

    borough.partition(name).delete(Hall.VERSION).await();

    await(() -> {
      cluster.clock().advance(Duration.ofMinutes(10));
      return !borough.partition(name).deadLetters(0, 1).await().isEmpty();
    });
    assertThat(Flaky.ATTEMPTS).hasSize(3);
    borough.partition(name).drop().await();
  }

  /** Sends itself a message that always fails. */
  private static final class Flaky extends PartitionActor {
    static final Set<Instant> ATTEMPTS = ConcurrentHashMap.newKeySet(); // a rehearsal has the time of its turn

    @Override
    public Future<Payload> turn(Turn turn) {
      if (turn.payload().body(String.class).equals("send")) {
        turn.sendAfter(Duration.ofHours(1), turn.partition(), Payload.of("fail"));
        return Future.succeededFuture(Payload.of("sent"));
      }
      ATTEMPTS.add(turn.now());
      return Future.failedFuture("no luck");
    }
  }

  @Test
  void aVersionOutOfItsRangeIsRefused() {
    assertThatThrownBy(() -> new ActorOptions().setVersion(-1)).hasMessageContaining("0 to 1000");
    assertThatThrownBy(() -> new ActorOptions().setVersion(1_001)).hasMessageContaining("0 to 1000");
  }

  private Future<String> send(String name, String word) {
    return borough.request(name, Payload.of(word)).map(reply -> reply.body(String.class));
  }

  private String read(String name) {
    return borough.request(name, Payload.of(""), new RequestOptions().setRead(true).setTimeoutMs(60_000)).await()
        .body(String.class);
  }

  private void setVersion(String name, String stored) {
    borough.partition(name).put(Hall.VERSION, Buffer.buffer(stored)).await();
  }

  private boolean isShown(String kind, String name) {
    return new JsonObject(get("/status")).getJsonArray("attention").stream().map(JsonObject.class::cast)
        .anyMatch(each -> each.getString("kind").equals(kind) && name.equals(each.getString("partition")));
  }

  private String get(String path) {
    URI uri = URI.create("http://127.0.0.1:" + cluster.node(0).httpPort() + path);
    return HTTP.sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString()).join().body();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofSeconds(60)).until(condition);
  }

  private static void assertFails(Future<?> call, ErrorCode code, String message) {
    assertThatThrownBy(call::await).hasMessageContaining(message)
        .isInstanceOfSatisfying(BoroughException.class, failure -> assertThat(failure.code()).isEqualTo(code));
  }
}
