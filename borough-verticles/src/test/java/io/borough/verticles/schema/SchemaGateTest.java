package io.borough.verticles.schema;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Task;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.NodeClock;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.schema.ActorSchema;
import io.borough.info.ViewInfo;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.Consistency;
import io.borough.options.RequestOptions;
import io.borough.options.Role;
import io.borough.options.SchemaCheck;
import io.borough.options.TaskOptions;
import io.borough.options.Transport;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.testing.RunningTime;
import io.borough.verticles.NodeProvider;
import io.borough.verticles.kit.CapturedLog;
import io.borough.verticles.schema.Tills.ExpiringActor;
import io.borough.verticles.schema.Tills.Hold;
import io.borough.verticles.schema.Tills.HoldActor;
import io.borough.verticles.schema.Tills.Noted;
import io.borough.verticles.schema.Tills.Price;
import io.borough.verticles.schema.Tills.Renamed;
import io.borough.verticles.schema.Tills.RenamedAndNoted;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes start with other versions of an application. */
@NodeTest
class SchemaGateTest {
  private static final Function<Borough, Future<?>> NOTHING = node -> Future.succeededFuture();

  private final AtomicInteger unsafeCalls = new AtomicInteger();
  private final Function<Borough, Future<?>> first = priced("till/*");
  private final Function<Borough, Future<?>> noted =
      Tills.storing("till/*", 1, Noted.class, new Noted(5, "x"), new AtomicInteger());
  private final Function<Borough, Future<?>> renamed = renamed("till/*");
  private final BoroughOptions options = new BoroughOptions().setTransport(Transport.SOCKETS).setShards(1)
      .setRequestTimeoutMs(Futures.PATIENCE.toMillis());
  private final Map<Integer, Borough> nodes = new HashMap<>();
  @TempDir
  Path folder;

  @AfterEach
  void stop() {
    await(Future.join(nodes.values().stream().map(Borough::stop).toList()));
  }

  private static Function<Borough, Future<?>> priced(String pattern) {
    return Tills.storing(pattern, Price.class, new Price(500), new AtomicInteger());
  }

  private Function<Borough, Future<?>> renamed(String pattern) {
    return Tills.storing(pattern, Renamed.class, new Renamed(0), unsafeCalls);
  }

  private static Function<Borough, Future<?>> both(Function<Borough, Future<?>> one,
      Function<Borough, Future<?>> other) {
    return node -> Future.all(one.apply(node), other.apply(node));
  }

  private Future<Borough> start(int index, Function<Borough, Future<?>> version) {
    Borough node = create(index);
    return node.start(() -> version.apply(node)).map(node);
  }

  private Borough create(int index) {
    if (nodes.containsKey(index)) {
      await(nodes.get(index).stop());
    }
    BoroughOptions own = new BoroughOptions(options).setDataDir(folder.resolve("node-" + index).toString());
    own.getRaft().setFsync(false);
    own.getPlacement().setTickMs(100);
    Borough node = NodeProvider.dataNode(null, own, RunningTime.TICKER, NodeClock.SYSTEM);
    nodes.put(index, node);
    return node;
  }

  private Borough run(Function<Borough, Future<?>> version) {
    return await(start(0, version));
  }

  private void letOthersJoin() {
    options.setBase(await(nodes.get(0).ring()).nodes().stream().map(each -> each.host() + ":" + each.port()).toList());
  }

  private static String refusal(Future<?> deployment) {
    BoroughException refused = failure(deployment);
    assertThat(refused.code()).as(refused.toString()).isEqualTo(ErrorCode.INCOMPATIBLE_SCHEMA);
    return refused.getMessage();
  }

  private static String ask(Borough node, String partition) {
    return await(node.request(partition, Payload.of(""))).body().toString();
  }

  private static List<Entry> remembered(Borough node) {
    return await(node.partition(FeedScope.SCHEMA_PARTITION).list(new ScanOptions().setPrefix(Buffer.buffer("sch"))));
  }

  private static void eventually(Callable<Boolean> condition) {
    Awaitility.await().atMost(Futures.PATIENCE).until(condition);
  }

  @Test
  void aRefusedStartRunsNoTimerOrTaskAndNoneOfItIsRemembered() {
    Borough node = run(both(first, Tills.charging("charge", new AtomicInteger())));
    ask(node, "pay/1");
    await(node.partition("till/1").setPeriodic("tick", Duration.ofMillis(100), Payload.of("")));
    int schemas = remembered(node).size();

    assertThat(refusal(start(0, both(both(renamed, priced("new/*")), Tills.charging("charge", unsafeCalls)))))
        .contains("till/*", "cents", "priceCents", "schemaCheck");

    assertThat(unsafeCalls).hasValue(0);
    AtomicInteger attempts = new AtomicInteger();
    node = run(both(noted, Tills.charging("charge", attempts)));
    assertThat(remembered(node)).hasSize(schemas + 1);
    assertThat(ask(node, "till/1")).isEqualTo("Noted");
    eventually(() -> attempts.get() > 0);
  }

  @Test
  void aLaterDeploymentFailsAloneAndFreesItsPattern() {
    await(first.apply(run(NOTHING)));
    Borough node = run(NOTHING);

    Future<?> deployment = renamed.apply(node);
    Future<Payload> meanwhile = node.request("till/1", Payload.of(""));
    assertThat(refusal(deployment)).contains("priceCents");

    await(noted.apply(node));
    await(meanwhile.otherwiseEmpty());
    assertThat(ask(node, "till/1")).isEqualTo("Noted");
    assertThat(unsafeCalls).hasValue(0);
  }

  @Test
  void aChangeThatWasOnlyWarnedOfBlocksNeitherTheNextOneNorTheWayBack() throws IOException {
    int schemas = remembered(run(first)).size();
    options.setSchemaCheck(SchemaCheck.WARN);
    Borough node = run(renamed);
    eventually(() -> remembered(node).size() > schemas);

    options.setSchemaCheck(SchemaCheck.REFUSE);
    run(Tills.storing("till/*", 1, RenamedAndNoted.class, new RenamedAndNoted(1, ""), unsafeCalls));
    stop();
    Files.write(folder.resolve("node-0/schemas"), new byte[] {'1', '\n', -1, 0}); // so only the cluster knows

    assertThat(ask(run(first), "till/1")).isEqualTo("Price");
  }

  // A build without the check has run the first code, as OFF does here.
  @Test
  void aRefusalLeadsWithTheWayBackWhenTheFirstSchemaHasMetData() {
    options.setSchemaCheck(SchemaCheck.OFF);
    ask(run(first), "till/1");
    options.setSchemaCheck(SchemaCheck.REFUSE);
    run(both(renamed, priced("desk/*")));

    assertThat(refusal(start(0, both(first, priced("desk/*")))))
        .containsSubsequence("till/* met existing data", "schemaCheck", "WARN", "@JsonProperty");
    assertThat(refusal(start(0, both(renamed, renamed("desk/*"))))).doesNotContain("existing data");
  }

  @Test
  void aMethodAndATaskMayGoOnlyWhenNothingNamesThem() {
    Function<Borough, Future<?>> before = both(HoldActor::deploy, Tills.charging("charge", new AtomicInteger()));
    Function<Borough, Future<?>> after = both(ExpiringActor::deploy, Tills.charging("debit", unsafeCalls));
    Borough node = run(before);
    await(node.service(Hold.class, "hold/1").hold());
    ask(node, "pay/1");

    assertThat(refusal(start(0, after))).contains("lapse", "TIMER", "hold/1", "charge", "TASK", "pay/1");
    assertThat(refusal(start(0, Tills.charging("charge", unsafeCalls)))).contains("hold/* is gone", "hold/1");

    node = run(before);
    await(node.partition("hold/1").cancelTimer("end"));
    await(node.partition("pay/1").cancelTask("payment"));
    run(after);
  }

  @Test
  void tasksThatAreRegisteredAfterTheStartAreNotMissed() {
    Borough node = run(first);
    Tills.charging("charge", new AtomicInteger()).apply(node);
    ask(node, "pay/1");

    assertThat(ask(run(both(noted, priced("new/*"))), "till/1")).isEqualTo("Noted");
  }

  @Test
  void whatRacesWithAStartIsNotMissedAtTheNextOne() {
    Borough node = create(0).turns("echo", turn -> Future.succeededFuture());
    Future<Void> started = node.start();
    Tills.charging("charge", new AtomicInteger()).apply(node);
    await(started);
    ask(node, "pay/1");

    await(create(0).turns("echo", turn -> Future.succeededFuture()).start());
  }

  @Test
  void aRenamedTaskIsRefusedBeforeAPlainStartAndReportedAfterIt() {
    Function<Task, Future<Payload>> endless = task -> Promise.<Payload>promise().future();
    Borough node = run(Tills.charging("charge", new AtomicInteger()));
    ask(node, "pay/1");

    assertThat(refusal(create(0).task("debit", new TaskOptions(), endless).start()))
        .contains("setStoredName(\"charge\")").doesNotContain("pay/* is gone");

    try (CapturedLog log = new CapturedLog()) {
      run(NOTHING).task("debit", new TaskOptions(), endless);
      log.awaitLine("WARN", "setStoredName(\"charge\")");
    }
  }

  @Test
  void aViewThatIsDeclaredWithARefusedLaterDeploymentIsNotBuilt() {
    ask(run(first), "till/1");
    Borough node = run(NOTHING);

    try (CapturedLog log = new CapturedLog()) {
      refusal(renamed.apply(node));
      node.view("prices", 2, "till/*", ViewFunction.ofValue("price", Renamed.class, (till, price) -> {
        unsafeCalls.incrementAndGet();
        return List.of();
      }));
      eventually(() -> unsafeCalls.get() > 0 || log.text().contains("does not keep the view prices"));
    }
    assertThat(unsafeCalls).hasValue(0);

    await(first.apply(node));
    await(node.view("prices", 3, "till/*", ViewFunction.ofValue("price", Price.class, (till, price) -> List.of()))
        .awaitCurrent(Futures.PATIENCE));
  }

  @Test
  void aViewThatAClientKeepsMakesNoRowOfAnEntryThatItWouldMisread() {
    Borough node = run(first);
    ask(node, "till/1");
    letOthersJoin();
    Borough client = Borough.create(new BoroughOptions().setRole(Role.CLIENT).setTransport(Transport.SOCKETS)
        .setBase(options.getBase()));
    nodes.put(1, client);
    await(client.start());

    View view = client.view("prices", 1, "till/*", ViewFunction.ofValue("price", Renamed.class,
        (till, price) -> List.of(ViewRow.of(till, price.priceCents()))));
    ViewInfo info = Awaitility.await().atMost(Futures.PATIENCE).ignoreExceptions()
        .until(() -> await(view.info()), each -> each.failure() != null || each.state() == ViewInfo.State.CURRENT);
    assertThat(info.failure()).extracting(ViewInfo.Failure::message).asString().contains("cents", "priceCents");

    await(node.partition("till/1").put(Buffer.buffer(":price"), Buffer.buffer("{\"priceCents\":500}")));
    await(view.awaitCurrent(Futures.PATIENCE));
    assertThat(await(view.list(new ScanOptions())).rows().getFirst().valueAs(Long.class)).isEqualTo(500);
  }

  // The running node could store the flat form at any moment.
  @Test
  void aSearchThatFindsNothingExcusesNoMovedFieldBesideTheRunningCode() {
    record Blank() {}
    record Flat(long cents, Blank price) {}
    record Nested(Price price) {}
    run(Tills.storing("till/*", Flat.class, new Flat(1, null), new AtomicInteger()));
    letOthersJoin();

    assertThat(refusal(start(1, Tills.storing("till/*", 1, Nested.class, new Nested(null), unsafeCalls))))
        .contains("price.cents", "migrateState", "Other nodes are running");
  }

  @Test
  void aConfigurationWithTheStrictCheckIsToldToRemoveIt() {
    assertThatThrownBy(() -> new BoroughOptions(JsonObject.of("schemaCheck", "STRICT")))
        .hasMessageContainingAll("schemaCheck", "deleted", "Remove the option");
  }

  @Test
  void aFullDiskStopsOnlyAnUnsafeChange() {
    ask(run(first), "till/1");
    options.getStorage().setMinFreeBytes(1L << 40);

    refusal(start(0, renamed));
    run(noted);
  }

  @Test
  void aPatternMustFitThePartitionsThatItTakesOverAndCannotBeRenamed() {
    ask(run(first), "till/big/1");

    assertThat(refusal(start(0, both(first, renamed("till/big/*"))))).contains("takes over", "priceCents");
    assertThat(refusal(start(0, renamed("till*")))).contains("takes over", "priceCents");
    assertThat(refusal(start(0, priced("desk/*")))).contains("till/* is gone", "desk/*");
    run(both(both(first, priced("till/big/*")), renamed("till/empty/*")));
  }

  // The running node could set such a timer at any moment. A second voter that is gone would stop the founder.
  @Test
  void aRenamedMethodIsRefusedBesideTheRunningCodeAndTheNewNodeGetsNoReplica() {
    Borough founder = run(HoldActor::deploy);
    letOthersJoin();

    assertThat(refusal(start(1, ExpiringActor::deploy))).contains("lapse", "Other nodes are running");

    await(founder.service(Hold.class, "hold/1").hold());
    await(start(2, first)); // a node with other patterns has removed nothing
  }

  @Test
  void listsAndFeedsOfAllPartitionsLeaveTheSchemasOut() {
    Borough node = run(first);
    List<String> changed = new CopyOnWriteArrayList<>();
    ChangeStream feed = node.changes("", new ChangeOptions().setSnapshot(true));
    feed.handler(change -> changed.add(change.partition()));
    ask(node, "till/1");
    eventually(() -> changed.contains("till/1"));
    await(priced("late/*").apply(node));
    ask(node, "late/1");
    eventually(() -> changed.contains("late/1"));
    feed.close();

    assertThat(changed).doesNotContain(".schema/");
    assertThat(await(node.partitions("").collect(Collectors.toList()))).containsOnly("till/1", "late/1");
    assertThat(await(node.partitions(".schema/").collect(Collectors.toList()))).containsOnly(".schema/");
  }

  @Test
  void aFailedConstructorFailsTheDeploymentOrTheStartWithItsCause() {
    Function<Borough, Future<?>> undeclarable = Tills.storing("list/*", List.class, List.of(), unsafeCalls);
    for (SchemaCheck check : SchemaCheck.values()) {
      options.setSchemaCheck(check);
      assertThat(failure(start(0, both(first, undeclarable)))).hasMessageContainingAll("list/*", "cannot be declared");
    }
    assertThat(failure(start(0, node -> Future.succeededFuture(undeclarable.apply(node)))))
        .as("a start that does not wait for the deployment").hasMessageContaining("cannot be declared");

    Borough node = run(first);
    assertThat(failure(node.deployActor("list/*", () -> {
      throw new ExceptionInInitializerError(new IllegalStateException("not set up"));
    }, new ActorOptions()))).hasMessageContainingAll("list/*", "not set up");
    assertThat(failure(node.deployActor("list/*", () -> null, new ActorOptions()))).hasMessageContaining("null");
    assertThat(failure(node.deployActor("list/*", Unreadable::new, new ActorOptions()))).hasMessageContaining("take");
    await(priced("list/*").apply(node));
    assertThat(ask(node, "list/1")).isEqualTo("Price");
  }

  interface Taking {
    Future<Void> take(Runnable work);
  }

  static final class Unreadable extends ServiceActor implements Taking {
    @Override
    public Future<Void> take(Runnable work) {
      return Future.succeededFuture();
    }
  }

  @Test
  void aNodeWithARefusedDeclarationDoesNotStartAndTheOthersGoOn() {
    Borough founder = run(first);
    letOthersJoin();

    assertThat(failure(start(1, Tills.storing("till/*", List.class, List.of(), unsafeCalls))))
        .hasMessageContaining("cannot be declared");
    assertThat(ask(founder, "till/1")).isEqualTo("Price");
  }

  @Test
  void aSchemaThatCannotBeRememberedIsRefused() {
    options.setMaxValueBytes(32);

    assertThat(refusal(start(0, first))).contains("till/*", "maxValueBytes");
  }

  @Test
  void aNewStoredFieldNeedsAVersionWhichKeepsTheOlderCodeFromItsPartitions() {
    ask(run(first), "till/old");
    assertThat(refusal(start(0, Tills.storing("till/*", Noted.class, new Noted(5, "x"), unsafeCalls))))
        .contains("the value price", "note", "setVersion(1)");

    Borough node = run(noted);
    List<String> partitions = List.of("till/old", "till/empty");
    partitions.forEach(each -> ask(node, each));
    Borough rolledBack = run(first);
    for (String each : partitions) {
      Awaitility.await().atMost(Futures.PATIENCE).untilAsserted(() -> assertThat(failure(rolledBack.request(each,
          Payload.of(""), new RequestOptions().setTimeoutMs(300))).code()).isEqualTo(ErrorCode.NO_HANDLER));
      assertThat(await(rolledBack.partition(each).get(Buffer.buffer(":price"))).toString()).contains("note");
    }
  }

  // The previous release has accepted a new field without a version, as WARN does here.
  @Test
  void aFieldThatWasAddedWithoutAVersionBlocksNoLaterDeployment() {
    int schemas = remembered(run(first)).size();
    options.setSchemaCheck(SchemaCheck.WARN);
    Borough node = run(Tills.storing("till/*", Noted.class, new Noted(5, "x"), unsafeCalls));
    eventually(() -> remembered(node).size() > schemas);

    options.setSchemaCheck(SchemaCheck.REFUSE);
    record Wider(BigInteger cents, String note) {}
    run(Tills.storing("till/*", Wider.class, new Wider(BigInteger.ONE, "x"), unsafeCalls));
  }

  @Test
  void aHistoryHasTheseBytesSkipsDamageAndIsBounded() {
    Borough node = run(NOTHING);
    Partition partition = node.partition(FeedScope.SCHEMA_PARTITION);
    SchemaStore store = new SchemaStore(partition);
    IntConsumer remember = number -> {
      OfferedCode next = OfferedCode.of(Map.of(), new Outline(List.of("p" + number), List.of("t"), ActorSchema.EMPTY));
      await(store.histories(next, Consistency.LINEARIZABLE).compose(read -> store.remember(next, read, Map.of())));
    };
    remember.accept(0);
    Buffer key = Buffer.buffer("schema/1e90f43f8884173a4de42d31ac5d2bc0");
    assertThat(await(partition.get(Buffer.buffer("history/")))).hasToString("1\n1e90f43f8884173a4de42d31ac5d2bc0\n");
    assertThat(await(partition.get(key))).hasToString("{\"format\":1,\"patterns\":[\"p0\"],\"tasks\":[\"t\"]}");

    await(partition.put(key, Buffer.buffer("{")));
    assertThat(await(store.read(OfferedCode.OUTLINE, Outline::of))).isEmpty();

    IntStream.rangeClosed(1, SchemaStore.MAX_HISTORY).forEach(remember);
    assertThat(remembered(node)).hasSize(SchemaStore.MAX_HISTORY).extracting(Entry::key).doesNotContain(key);
  }
}
