package io.borough.examples.bridges;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ChangeCursor;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.TableDeclaration;
import io.borough.cluster.BoroughSharedData;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.borough.verticles.cli.BoroughCommand;
import io.borough.verticles.cli.shell.Console;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.pgclient.PgConnectOptions;
import io.vertx.pgclient.PgConnection;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.Tuple;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The copy, with a real node and a real PostgreSQL. Each test begins with no row in either. */
class SqlCopyTest {
  private static final TableDeclaration<Long, Long> PAYMENTS = TableDeclaration.of("payments", Long.class, Long.class);
  private static final ConditionFactory AWAIT =
      Awaitility.await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofMinutes(2));
  private static final long SEED = Long.getLong("borough.seed", Long.getLong("borough.test.seed", 1));
  private static final Duration NEVER = Duration.ofHours(1);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);
  private static final int WINDOW_BYTES = 1 << 20;
  private static final List<String> LEDGERS = List.of("ledger/a", "ledger/b", "ledger/c", "ledger/d");

  @TempDir
  private static Path folder;
  private static Vertx vertx;
  private static Postgres postgres;
  private static Borough borough;
  private static volatile PgConnection connection; // the test's own; null while it has none

  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final List<String> copies = new ArrayList<>();

  /** A table that the tests change in every way. A range of numbers ends before {@code to}. */
  public interface Ledger {
    void put(long from, long to, long cents);

    void putBriefly(long number);

    void putUnreadable(long number);

    void delete(long number);

    void clear(long from, long to);

    @Shared
    Future<List<String>> scan();
  }

  static final class LedgerActor extends ServiceActor implements Ledger {
    private final Table<Long, Long> payments = declareTable(PAYMENTS);

    @Override
    public void put(long from, long to, long cents) {
      LongStream.range(from, to).forEach(number -> payments.put(number, cents));
    }

    @Override
    public void putBriefly(long number) {
      payments.put(number, 1L, Duration.ofSeconds(1));
    }

    @Override
    public void putUnreadable(long number) {
      payments.asBytes().put(Codec.ordered(Long.class).encode(number), Buffer.buffer("?"));
    }

    @Override
    public void delete(long number) {
      payments.delete(number);
    }

    @Override
    public void clear(long from, long to) {
      payments.from(from).before(to).clear();
    }

    @Override
    public Future<List<String>> scan() {
      return payments.page(Table.MAX_PAGE_ROWS)
          .map(page -> page.rows().stream().map(row -> row.key() + " " + row.value()).toList());
    }
  }

  @BeforeAll
  static void start() throws IOException {
    vertx = Vertx.vertx();
    postgres = Postgres.create();
    startNode("first");
  }

  private static void startNode(String data) {
    BoroughOptions options = new BoroughOptions().setDataDir(folder.resolve(data).toString()).setShards(2)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000);
    options.getFeed().setWindowBytes(WINDOW_BYTES);
    options.getRaft().setReclaimMs(200); // so that one purge soon follows another
    options.getBackup().setTo(folder.resolve("backups-" + data).toString());
    borough = Borough.create(vertx, options);
    borough.start(() -> borough.deployService("ledger/*", Ledger.class, LedgerActor::new, new DeploymentOptions()))
        .await();
  }

  @AfterAll
  static void stop() {
    borough.stop().await();
    vertx.close().await();
    postgres.close();
  }

  /** The trigger records each put that takes effect, with its transaction. */
  @BeforeEach
  void createTables() {
    sql("SET client_min_messages = warning; DROP SCHEMA public CASCADE; CREATE SCHEMA public; " + SqlCopy.SCHEMA);
    sql("CREATE TABLE payments (" + SqlTable.KEY_COLUMNS + ", number bigint, cents bigint)");
    sql("""
        CREATE TABLE puts (cents bigint, transaction bigint);
        CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql
          AS 'BEGIN INSERT INTO puts VALUES (NEW.cents, txid_current()); RETURN NULL; END';
        CREATE TRIGGER noted AFTER INSERT OR UPDATE ON payments FOR EACH ROW EXECUTE FUNCTION note()""");
  }

  @AfterEach
  void empty() {
    stopCopies();
    LEDGERS.forEach(ledger -> borough.partition(ledger).drop().await());
  }

  @Test
  void aSingletonFollowsEveryKindOfChangeAfterASnapshotOfSeveralBatches() {
    LEDGERS.forEach(ledger -> put(ledger, -400, 400, 1));
    BoroughSharedData shared = BoroughSharedData.create(vertx, borough);
    PgConnectOptions database = postgres.options();
    // snippet: bridge-sql
    SqlTable<Long, Long> table = new SqlTable<>("ledger/", PAYMENTS, "payments", List.of("number", "cents"),
        (number, cents) -> Tuple.of(number, cents));
    Future<String> deployed = shared.singleton("payments-copy",
        () -> new SqlCopy<>(borough, database, table, Duration.ofSeconds(5), failures::add));
    // end
    copies.add(deployed.await());
    awaitEqual(3_200);

    put("ledger/a", 0, 10, 2);
    write("ledger/a", ledger -> ledger.putBriefly(1_000));
    write("ledger/a", ledger -> ledger.delete(5));
    write("ledger/b", ledger -> ledger.clear(-100, 100));
    borough.partition("ledger/c").drop().await();
    borough.admin().startErasure("ledger/d").await();

    awaitEqual(799 + 600);
    assertThat(sql("SELECT count(*) FROM puts")).containsExactly("3211");
    assertThat(failures).isEmpty();
    stopCopies();
    shared.close().await();
  }

  @Test
  void eachWriteTakesEffectOnceAndWholeThoughConnectionsAreCut() {
    startCopy();
    awaitSnapshot();

    for (int write = 1; write <= 20; write++) {
      put("ledger/a", 0, 30, write);
      if (write % 4 == 0) {
        AWAIT.until(() -> sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity "
            + "WHERE application_name = 'vertx-pg-client'").contains("true"));
      }
    }

    awaitEqual(30);
    assertThat(sql("SELECT count(*), count(DISTINCT transaction) FROM puts GROUP BY cents"))
        .hasSize(20).containsOnly("30 1");
  }

  @Test
  void anErasureThatCompletesWhileTheDatabaseIsDownArrivesWithoutASnapshot() throws IOException {
    startWithTenRowsEach();

    stopPostgres();
    put("ledger/a", 10, 11, 2);
    borough.admin().erase("ledger/a").await();
    postgres.start();

    awaitEqual(30);
    assertThat(sql("SELECT count(*) FROM puts")).as("the erased put is not delivered").containsExactly("40");
  }

  @Test
  void whatIsDeletedOrErasedWhileTheCursorIsCompactedLeavesTheCopy() throws IOException {
    startWithTenRowsEach();

    stopPostgres();
    write("ledger/a", ledger -> ledger.delete(3));
    put("ledger/b", 9, 12, 2);
    borough.admin().erase("ledger/c").await();
    for (int i = 0; i < 8; i++) {
      borough.partition("ledger/a").put(Buffer.buffer("filler"), Buffer.buffer(new byte[WINDOW_BYTES / 4])).await();
    }
    postgres.start();

    awaitEqual(9 + 12 + 10);
    assertThat(codes()).contains(ErrorCode.COMPACTED);
  }

  @Test
  void afterARestoreTheCopyHasTheRowsOfTheBackup() {
    startWithTenRowsEach();
    String backup = borough.admin().backup().await().id();
    put("ledger/a", 5, 20, 2);
    borough.partition("ledger/b").drop().await();
    awaitEqual(40);

    stopCopies();
    borough.stop().await();
    assertThat(BoroughCommand.run(new Console(InputStream.nullInputStream(), System.out, System.err, Map.of(), false,
        false),
        "restore", "--from", folder.resolve("backups-first").toString(), "--backup", backup, "--copies", "1",
        "--data", folder.resolve("restored").toString())).isZero();
    startNode("restored");
    borough.admin().resume().await();
    put("ledger/c", 10, 11, 3);
    startCopy();

    awaitEqual(41);
    assertThat(sql("SELECT sum(cents)::bigint FROM payments")).containsExactly("43");
    assertThat(codes()).contains(ErrorCode.COMPACTED);
  }

  @Test
  void theCursorOfAnotherPrefixBeginsASnapshot() {
    startWithTenRowsEach();
    stopCopies();

    deploy("ledger/b", PAUSE, Tuple::of);

    AWAIT.untilAsserted(() -> assertThat(sql("SELECT partition FROM payments")).hasSize(10).containsOnly("ledger/b"));
    assertThat(codes()).contains(ErrorCode.INVALID_CURSOR);
  }

  /** The previous holder runs on, as one does whose process was paused. It would write amounts of -1. */
  @Test
  void aPreviousHolderIsRefused() {
    deploy("ledger/", Duration.ofHours(1), (number, cents) -> Tuple.of(number, -1L));
    awaitSnapshot();
    String claimed = sql("SELECT generation FROM feed_copies").get(0);
    startCopy();
    AWAIT.until(() -> !sql("SELECT generation FROM feed_copies").contains(claimed));

    put("ledger/a", 0, 10, 1);

    awaitFailure("another holder has claimed the copy payments");
    awaitEqual(10);
    assertThat(sql("SELECT cents FROM puts")).hasSize(10).containsOnly("1");
  }

  @Test
  void aRowThatSqlRefusesIsNamedAndStopsTheCopyUntilSqlTakesIt() {
    sql("ALTER TABLE payments ADD CONSTRAINT small CHECK (number <> 12)");
    startWithTenRowsEach();

    put("ledger/a", 10, 15, 2);
    put("ledger/a", 20, 21, 3);

    assertThat(awaitFailure("payments did not take the PUT of the row \"12\" in the partition \"ledger/a\""))
        .cause().hasMessageContaining("small");
    assertThat(copied()).as("no part of the write, and nothing after it").hasSize(40);
    sql("ALTER TABLE payments DROP CONSTRAINT small");
    awaitEqual(46);
  }

  @Test
  void aMissingValueIsNamedInsteadOfStoredAsNull() {
    put("ledger/a", 0, 1, 1);

    deploy("ledger/", Duration.ofHours(1), (number, cents) -> Tuple.of(number));

    assertThat(awaitFailure("the PUT of the row \"0\"")).cause().hasMessageContaining("[number, cents]");
    assertThat(copied()).isEmpty();
  }

  @Test
  void anUnreadableRowIsNamedAndStopsTheCopyUntilItIsRepairedAndTheCursorIsReset() {
    startWithTenRowsEach();

    write("ledger/a", ledger -> ledger.putUnreadable(77));
    put("ledger/a", 77, 79, 2);

    assertThat(awaitFailure("cannot be decoded")).hasMessageContainingAll("ledger/a", "77");
    assertThat(copied()).hasSize(40);
    sql("UPDATE feed_copies SET cursor = NULL, generation = generation + 1 WHERE name = 'payments'");
    awaitEqual(42);
  }

  @Test
  void rowsThatWaitBeforeAnUnreadableOneArriveWhenNewerCodeTakesOver() {
    put("ledger/a", 1, 2, 1);
    startCopy();
    awaitSnapshot();
    stopCopies();
    LongStream.rangeClosed(2, 4).forEach(number -> put("ledger/a", number, number + 1, number));
    write("ledger/a", ledger -> ledger.putUnreadable(5));
    startCopy();
    AWAIT.until(() -> failures.size() >= 5);
    stopCopies();

    TableDeclaration<Long, Buffer> anyRow = TableDeclaration.of("payments", Long.class, Codec.buffer());
    SqlTable<Long, Buffer> newer =
        new SqlTable<>("ledger/", anyRow, "payments", List.of("number", "cents"), (key, row) -> Tuple.of(key, 0L));
    deploy(postgres.options(), newer, PAUSE);

    AWAIT.until(() -> sql("SELECT number FROM payments").contains("5"));
    assertThat(sql("SELECT number FROM payments ORDER BY 1")).containsExactly("1", "2", "3", "4", "5");
  }

  /**
   * A copy acts only when PostgreSQL answers, so it is ended before its first answer, then before its second, and so
   * on. Each point gets a failing feed, and one other ending. The seed chooses that ending and the writes.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCopyThatEndsAtAnyPointLosesAndRepeatsNothing(boolean inSnapshot) {
    System.out.println("-Dborough.seed=" + SEED);
    Random random = new Random(SEED);
    startCopy();
    awaitSnapshot();
    stopCopies();

    int point = 0;
    while (endAt(point, Ending.FAILED_FEED, inSnapshot, random)
        | endAt(point, Ending.values()[random.nextInt(3)], inSnapshot, random)) {
      point++;
    }

    assertThat(point).as("points").isGreaterThan(10);
  }

  private enum Ending { STOP, CUT, TAKEOVER, FAILED_FEED }

  /** Reads all amounts but one, and notes that its feed is open. */
  private record OlderCodec(long unknown, AtomicBoolean used) implements Codec<Long> {
    @Override
    public Buffer encode(Long cents) {
      return Codec.of(Long.class).encode(cents);
    }

    @Override
    public Long decode(Buffer bytes) {
      used.set(true);
      long cents = Codec.of(Long.class).decode(bytes);
      if (cents == unknown) {
        throw new IllegalArgumentException("only newer code reads " + cents);
      }
      return cents;
    }
  }

  /** Ends a copy for which writes wait, lets another one go on, and returns whether the first has reached the point. */
  private boolean endAt(int point, Ending ending, boolean inSnapshot, Random random) {
    sql("DELETE FROM puts" + (inSnapshot ? "; UPDATE feed_copies SET cursor = NULL" : ""));
    long cents = random.nextLong();
    long key = random.nextInt(3);
    put("ledger/a", key, key + 2, cents);
    switch (random.nextInt(3)) {
      case 0 -> write("ledger/a", ledger -> ledger.delete(key));
      case 1 -> write("ledger/a", ledger -> ledger.clear(0, 3));
      default -> borough.partition("ledger/a").drop().await();
    }
    put("ledger/a", 8, 10, cents + 1);
    List<String> expected = scanned();
    Breakpoint breakpoint = new Breakpoint(postgres.options(), point);
    String proxy = vertx.deployVerticle(breakpoint).await();
    OlderCodec older = new OlderCodec(cents + 2, new AtomicBoolean());
    String copy = deploy(breakpoint.options(), table("payments",
        ending == Ending.FAILED_FEED ? TableDeclaration.of("payments", Long.class, older) : PAYMENTS), NEVER);
    AWAIT.until(() -> breakpoint.isReached() || copied().equals(expected));
    put("ledger/a", 10, 12, cents + 2);
    List<String> all = scanned();

    if (ending == Ending.FAILED_FEED) {
      if (older.used().get()) { // otherwise the feed fails after the release
        awaitFailure("only newer code reads " + older.unknown());
      }
    } else if (ending == Ending.CUT) {
      breakpoint.cut();
    } else if (ending == Ending.STOP) {
      copies.remove(copy);
      vertx.undeploy(copy).await();
    } else {
      startCopy();
      AWAIT.until(() -> copied().equals(all) || !sql("SELECT 1 FROM pg_locks WHERE NOT granted").isEmpty());
    }
    breakpoint.release();
    if (ending != Ending.TAKEOVER) {
      AWAIT.until(breakpoint::isClosed);
      startCopy();
    }

    String name = ending + " at point " + point + " with -Dborough.seed=" + SEED;
    AWAIT.untilAsserted(() -> assertThat(copied()).as(name).isEqualTo(all));
    if (!inSnapshot) { // a snapshot that was ended begins again
      assertThat(sql("SELECT count(*), count(DISTINCT transaction) FROM puts GROUP BY cents")).as(name)
          .containsExactly("2 1", "2 1", "2 1");
    }
    stopCopies();
    vertx.undeploy(proxy).await();
    return breakpoint.isReached();
  }

  @Test
  void whatWasDroppedLeavesATableThatWasRenamed() {
    startWithTenRowsEach();
    stopCopies();
    borough.partition("ledger/a").drop().await();
    sql("ALTER TABLE payments RENAME TO renamed");

    deploy(postgres.options(), table("renamed", PAYMENTS), PAUSE);

    AWAIT.untilAsserted(() -> assertThat(sql("SELECT partition FROM renamed")).hasSize(30).doesNotContain("ledger/a"));
  }

  @Test
  void aTableThatIsCreatedAgainIsFilledAgain() {
    startWithTenRowsEach();

    sql("DROP TABLE payments; CREATE TABLE payments (" + SqlTable.KEY_COLUMNS + ", number bigint, cents bigint)");
    put("ledger/a", 10, 11, 2);

    awaitEqual(41);
  }

  @Test
  void aNewColumnIsFilledInEveryRow() {
    put("ledger/a", 0, 3, 1);
    deploy(postgres.options(),
        new SqlTable<>("ledger/", PAYMENTS, "payments", List.of("number"), (number, cents) -> Tuple.of(number)), PAUSE);
    awaitSnapshot();
    stopCopies();

    startCopy();

    awaitEqual(3);
  }

  /** Behind a pooler, the copy's connection outlasts a failover to a replica that lacks the last commits. */
  @Test
  void commitsThatTheDatabaseHasLostAreCopiedAgain() {
    startWithTenRowsEach();
    String cursor = sql("SELECT cursor FROM feed_copies").get(0);
    put("ledger/a", 10, 11, 2);
    awaitEqual(41);

    sql("UPDATE feed_copies SET cursor = '" + cursor + "'; DELETE FROM payments WHERE cents = 2");
    put("ledger/a", 11, 12, 3);

    awaitEqual(42);
  }

  @Test
  void aCursorWithoutADefinitionContinuesWithoutASnapshot() {
    sql("DROP TABLE feed_copies; "
        + "CREATE TABLE feed_copies (name text PRIMARY KEY, generation bigint NOT NULL, cursor text)");
    startWithTenRowsEach();
    stopCopies();
    put("ledger/a", 10, 11, 2);
    startCopy();
    awaitEqual(41);
    stopCopies();

    sql("ALTER TABLE feed_copies ADD definition text");
    put("ledger/a", 11, 12, 3);
    startCopy();

    awaitEqual(42);
    assertThat(sql("SELECT count(*) FROM puts")).containsExactly("42");
  }

  @Test
  void aPartitionWhoseNameHasAZeroIsCopiedApartFromAllOthers() {
    List<String> names = List.of("ledger/\0", "ledger/\\0", "ledger/\0 ", "ledger/\0\\0", "ledger/\\0\0",
        "ledger/" + "\0".repeat(505));
    String counts = "SELECT count(*) FROM payments GROUP BY partition";
    startCopy();
    awaitSnapshot();
    try {
      names.forEach(name -> put(name, 0, 4, 1));
      write(names.get(0), ledger -> ledger.delete(0));
      write(names.get(2), ledger -> ledger.clear(0, 2));
      borough.partition(names.get(3)).drop().await();

      AWAIT.untilAsserted(() -> assertThat(sql(counts)).containsExactlyInAnyOrder("3", "4", "2", "4", "4"));
      assertThat(sql("SELECT partition FROM payments")).contains("ledger/\\0", "ledger/\\0" + " ".repeat(512));
    } finally {
      names.forEach(name -> borough.partition(name).drop().await());
    }
    awaitEqual(0);
  }

  @Test
  void aNumberThatIsTooLargeForItsColumnIsNamedInsteadOfCut() {
    sql("ALTER TABLE payments ALTER cents TYPE integer");
    put("ledger/a", 0, 1, Integer.MIN_VALUE);
    startCopy();
    awaitEqual(1);

    put("ledger/a", 1, 2, 1L << 31);

    assertThat(awaitFailure("the PUT of the row \"1\"")).cause().hasMessageContaining("32 bits of the column cents");
    sql("ALTER TABLE payments ALTER cents TYPE bigint");
    awaitEqual(2);
  }

  @Test
  void aTableMayHaveAQuotedNameAndNoColumnsOfItsOwn() {
    String name = "public.\"Only Keys\"";
    sql("CREATE TABLE " + name + " (" + SqlTable.KEY_COLUMNS + ")");
    put("ledger/a", 0, 3, 1);

    deploy(postgres.options(), new SqlTable<>("ledger/", PAYMENTS, name, List.of(), (key, row) -> Tuple.tuple()),
        PAUSE);

    AWAIT.untilAsserted(() -> assertThat(sql("SELECT 1 FROM " + name)).as("after %s", failures).hasSize(3));
  }

  /** The second copy has the options that Vert.x recommends for a pooler. */
  @ParameterizedTest
  @ValueSource(strings = {"session", "transaction"})
  void aCopyWorksThroughPgBouncer(String poolMode, @TempDir Path files) throws IOException {
    try (PgBouncer pooler = new PgBouncer(postgres.options(), poolMode, files)) {
      int rows = 0;
      for (PgConnectOptions options :
          List.of(pooler.options(), pooler.options().setPipeliningLimit(1).setUseLayer7Proxy(true))) {
        deploy(options, table("payments", PAYMENTS), PAUSE);
        for (int write = 0; write < 3; write++) {
          put("ledger/a", rows, rows + 100, 1);
          rows += 100;
          awaitEqual(rows);
        }
        stopCopies();
      }
      assertThat(failures).isEmpty();
    }
  }

  private void startWithTenRowsEach() {
    LEDGERS.forEach(ledger -> put(ledger, 0, 10, 1));
    startCopy();
    awaitSnapshot();
    awaitEqual(40);
  }

  private void startCopy() {
    deploy("ledger/", PAUSE, Tuple::of);
  }

  private void deploy(String prefix, Duration pause, BiFunction<Long, Long, Tuple> values) {
    SqlTable<Long, Long> table = new SqlTable<>(prefix, PAYMENTS, "payments", List.of("number", "cents"), values);
    deploy(postgres.options(), table, pause);
  }

  private String deploy(PgConnectOptions database, SqlTable<Long, ?> table, Duration pause) {
    String copy = vertx.deployVerticle(new SqlCopy<>(borough, database, table, pause, failures::add)).await();
    copies.add(copy);
    return copy;
  }

  private static SqlTable<Long, Long> table(String name, TableDeclaration<Long, Long> declaration) {
    return new SqlTable<>("ledger/", declaration, name, List.of("number", "cents"), Tuple::of);
  }

  private static void stopPostgres() throws IOException {
    connection.close().await();
    connection = null;
    postgres.stop();
  }

  private void stopCopies() {
    copies.forEach(copy -> vertx.undeploy(copy).await());
    copies.clear();
  }

  private static void put(String partition, long from, long to, long cents) {
    write(partition, ledger -> ledger.put(from, to, cents));
  }

  /** Without an id of the caller, an erasure would wait until the request's timeout has passed. */
  private static void write(String partition, Consumer<Ledger> call) {
    borough.run(Ledger.class, partition, new RequestOptions(PATIENT).setRequestId(UUID.randomUUID().toString()), call)
        .await();
  }

  /** Only a cursor within a snapshot does not include itself. */
  private static void awaitSnapshot() {
    AWAIT.until(() -> sql("SELECT cursor FROM feed_copies WHERE cursor IS NOT NULL").stream()
        .map(ChangeCursor::parse).anyMatch(cursor -> cursor.includes(cursor)));
  }

  private void awaitEqual(int rows) {
    AWAIT.untilAsserted(() -> assertThat(copied()).as("after %s", failures).hasSize(rows).isEqualTo(scanned()));
  }

  private Throwable awaitFailure(String words) {
    return AWAIT.until(() -> failures.stream().filter(each -> each.toString().contains(words)).toList(),
        found -> !found.isEmpty()).get(0);
  }

  private List<ErrorCode> codes() {
    return failures.stream().filter(BoroughException.class::isInstance)
        .map(failure -> ((BoroughException) failure).code()).toList();
  }

  private static List<String> copied() {
    return sql("SELECT partition, number, cents FROM payments ORDER BY partition, number");
  }

  private static List<String> scanned() {
    return LEDGERS.stream().flatMap(ledger ->
        borough.service(Ledger.class, ledger, PATIENT).scan().await().stream()
            .map(row -> ledger + " " + row)).toList();
  }

  /** Returns each row as its columns with blanks between them. */
  private static List<String> sql(String statement) {
    if (connection == null) {
      connection = PgConnection.connect(vertx, postgres.options().addProperty("application_name", "test")).await();
    }
    List<String> rows = new ArrayList<>();
    for (Row row : connection.query(statement).execute().await()) {
      rows.add(row.deepToString().replaceAll("[\\[\\]]", "").replace(',', ' '));
    }
    return rows;
  }
}
