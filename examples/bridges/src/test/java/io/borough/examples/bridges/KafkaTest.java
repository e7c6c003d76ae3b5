package io.borough.examples.bridges;

import static java.util.function.Predicate.isEqual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.borough.Borough;
import io.borough.Internal;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.examples.bridges.Inlet.Credit;
import io.borough.examples.bridges.Inlet.Position;
import io.borough.examples.bridges.Inlet.Skipped;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.junit5.TestNode;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.cli.BoroughCommand;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Both Kafka bridges, with one real broker. */
@BoroughTest(strict = true, callSeconds = 60)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KafkaTest {
  private static final List<String> WARNINGS = new CopyOnWriteArrayList<>();

  @TempDir
  static Path folder;
  private static Broker broker;
  private static Topic events;

  private final Vertx readers = Vertx.vertx();

  @BeforeAll
  static void startBroker() throws IOException {
    broker = new Broker(folder.resolve("kafka"));
    broker.createTopic("events", 1, Map.of("max.message.bytes", "20000"));
    events = new Topic(broker, "events");
  }

  @AfterAll
  static void stopBroker() {
    broker.close();
  }

  @Configure
  static void configure(BoroughOptions options, TestNode node) {
    options.getBackup().setTo(folder.resolve("backups").toString());
  }

  @Deploy
  static Future<?> deploy(Borough node, Vertx vertx) {
    Map<String, String> impatient = new HashMap<>(broker.clientConfig());
    impatient.putAll(Map.of("max.block.ms", "2000", "request.timeout.ms", "2000", "delivery.timeout.ms", "2000"));
    return Future.all(AccountActor.deploy(node), InletActor.deploy(node),
        vertx.deployVerticle(new TopicWriter(node, impatient, "events", WARNINGS::add)));
  }

  @AfterEach
  void stopReaders() {
    readers.close().await();
    WARNINGS.clear();
  }

  /** Runs before the clock is advanced, so that the backup's time is not ahead of the restored node's. */
  @Test
  @Order(1)
  void creditsCountOnceAfterAKillADayAndARestore(Borough borough, BoroughCluster cluster) throws Exception {
    Topic topic = Topic.create(broker, "once", 1);
    List<String> accounts = List.of("ann", "bob", "cy");
    long sum = topic.credit(accounts, 30);
    String reader = read(borough, topic);
    await().until(() -> committed(topic) == 30);
    borough.admin().backup().await();
    readers.undeploy(reader).await();

    sum += topic.credit(accounts, 20);
    Promise<Long> taken = Promise.promise();
    reader = read(hangingAfter(30, borough, taken), topic);
    taken.future().await();
    readers.undeploy(reader).await();
    assertThat(committed(topic)).as("the reader has ended between its turn and its commit").isEqualTo(30);
    cluster.clock().advance(Duration.ofDays(1));
    sum += topic.credit(accounts, 10);
    reader = read(borough, topic);
    await().until(() -> committed(topic) == 60);
    cluster.awaitDrained();
    assertThat(balances(borough, accounts)).isEqualTo(sum);
    readers.undeploy(reader).await();

    Borough restored = Borough.create(restoreBackup("once"));
    try {
      restored.start().await();
      Future.all(AccountActor.deploy(restored), InletActor.deploy(restored)).await();
      Inlet inlet = topic.inlet(restored, 0);
      await().ignoreExceptions().until(() -> inlet.offset() == 30);
      restored.admin().resume().await();
      read(restored, topic);
      await().ignoreExceptions().until(() -> inlet.offset() == 60
          && restored.partition(topic.inletName(0)).outbox(null, 1).await().isEmpty());
      await().ignoreExceptions().until(() -> balances(restored, accounts), isEqual(sum));
    } finally {
      restored.stop().await();
    }
  }

  /** The equal records are first read one by one, and after the restore in one batch. */
  @Test
  @Order(0)
  void theTaskOfARecordKeepsItsIdAfterARestore(Borough borough, BoroughCluster cluster) throws Exception {
    Topic topic = Topic.create(broker, "paid", 1);
    Set<String> ids = deployPayee(borough);
    borough.admin().backup().await();
    String reader = read(borough, topic);
    for (int count = 1; count <= 3; count++) {
      topic.credit(List.of("payee"), 1);
      await().until(ids::size, isEqual(count));
    }
    readers.undeploy(reader).await();
    cluster.awaitDrained();

    Borough restored = Borough.create(restoreBackup("paid"));
    try {
      restored.start().await();
      InletActor.deploy(restored).await();
      Set<String> again = deployPayee(restored);
      restored.admin().resume().await();
      read(restored, topic);
      await().until(again::size, isEqual(3));
      assertThat(again).isEqualTo(ids);
    } finally {
      restored.stop().await();
    }
  }

  /** An account that pays each credit out. */
  public interface Payee {
    void credit(long cents);

    @Internal
    void paid(long cents);

    @Internal
    void failed();
  }

  /** The payee's task. */
  public interface Bank {
    Future<Long> pay(long cents);
  }

  static final class PayeeActor extends ServiceActor implements Payee {
    private final Value<Long> payments = declareValue("payments", Long.class, 0L);

    @Override
    public void credit(long cents) {
      payments.set(payments.get() + 1);
      turn().callTask("pay-" + payments.get(), Bank.class, bank -> bank.pay(cents))
          .onSuccess(Payee.class, Payee::paid).onFailure(Payee.class, Payee::failed);
    }

    @Override
    public void paid(long cents) {}

    @Override
    public void failed() {}
  }

  /** Returns the ids that the bank gets. */
  private static Set<String> deployPayee(Borough borough) {
    Set<String> ids = ConcurrentHashMap.newKeySet();
    borough.tasks(Bank.class, task -> cents -> {
      ids.add(task.id());
      return Future.succeededFuture(cents);
    }, new TaskOptions());
    borough.deployService("account/payee", Payee.class, PayeeActor::new, new ActorOptions()).await();
    return ids;
  }

  /** The obvious way: a consumer that has not committed reads the records again, and gives each its former id. */
  @Test
  void requestIdsFromOffsetsDoubleCreditsAfterADay(Borough borough, TestClock clock) {
    Topic topic = Topic.create(broker, "ids", 1);
    long sum = topic.credit(List.of("dee"), 3);
    Runnable consume = () -> topic.read().forEach(record -> borough.run(Account.class, "account/" + record.key(),
        new RequestOptions().setRequestId("ids-0-" + record.offset()).setTimeoutMs(60_000),
        account -> account.credit(Long.parseLong(record.value()))).await());

    consume.run();
    consume.run();
    assertThat(balances(borough, List.of("dee"))).isEqualTo(sum);

    clock.advance(Duration.ofDays(1));
    consume.run();
    assertThat(balances(borough, List.of("dee"))).isEqualTo(2 * sum);
  }

  @Test
  void twoReadersDoubleNothing(Borough borough, BoroughCluster cluster) {
    Topic topic = Topic.create(broker, "twice", 3);
    List<String> accounts = LongStream.range(0, 12).mapToObj(number -> "twice-" + number).toList();
    read(borough, topic);
    read(borough, topic);

    long sum = topic.credit(accounts, 600) + topic.credit(accounts, 600);

    List<Inlet> inlets = List.of(topic.inlet(borough, 0), topic.inlet(borough, 1), topic.inlet(borough, 2));
    await().until(() -> inlets.stream().mapToLong(Inlet::offset).sum() == 1_200);
    cluster.awaitDrained();
    assertThat(balances(borough, accounts)).isEqualTo(sum);
  }

  @Test
  void unreadableAndRefusedRecordsAreKeptAndStopNothing(Borough borough, BoroughCluster cluster) {
    Topic topic = Topic.create(broker, "bad", 1);
    try (KafkaProducer<String, String> producer = topic.producer(Map.of())) {
      List.of(topic.record(null, "1"), topic.record("x".repeat(600), "1"), topic.record("eve", null),
          topic.record("eve", "9".repeat(900_000)), topic.record("eve", "-5"), topic.record("eve", "7"))
          .forEach(producer::send);
    }

    read(borough, topic);

    Inlet inlet = topic.inlet(borough, 0);
    await().until(() -> inlet.offset() == 6);
    cluster.awaitDrained();
    assertThat(balances(borough, List.of("eve"))).isEqualTo(7);
    assertThat(inlet.skipped(null, 10).await().values()).extracting(Skipped::offset, Skipped::value).containsExactly(
        tuple(0L, Buffer.buffer("1")), tuple(1L, Buffer.buffer("1")), tuple(2L, null),
        tuple(3L, Buffer.buffer("9".repeat(1024))));
    assertThat(WARNINGS)
        .contains(topic.inletName(0) + " skips 3: the value of 900000 characters is no number of cents");
    assertThat(borough.partition(topic.inletName(0)).deadLetters(0, 10).await())
        .extracting(letter -> letter.refusal().reason()).containsExactly("BAD_AMOUNT");
  }

  @Test
  void anOutboxFullOfDeadLettersHoldsTheReaderUpLoudly(Borough borough, BoroughCluster cluster) {
    Topic topic = Topic.create(broker, "full", 1);
    String name = topic.inletName(0);
    borough.deployService(name, Inlet.class, InletActor::new, new ActorOptions().setMaxOutbox(1)).await();
    try (KafkaProducer<String, String> producer = topic.producer(Map.of())) {
      producer.send(topic.record("lu", "0"));
    }
    read(borough, topic);
    await().until(() -> !borough.partition(name).deadLetters(0, 1).await().isEmpty());

    long sum = topic.credit(List.of("lu"), 1);
    await().until(() -> WARNINGS.stream().anyMatch(warning -> warning.contains("OVERLOADED")));

    borough.partition(name).dropDeadLetter(borough.partition(name).deadLetters(0, 1).await().get(0).number()).await();
    await().until(() -> committed(topic) == 2);
    cluster.awaitDrained();
    assertThat(balances(borough, List.of("lu"))).isEqualTo(sum);
  }

  /** Each transaction has one record and a marker. The last one leaves a gap at the topic's end. */
  @Test
  void gapsOfTransactionsArePassed(Borough borough, BoroughCluster cluster) {
    Topic topic = Topic.create(broker, "gaps", 1);
    try (KafkaProducer<String, String> producer = topic.producer(Map.of("transactional.id", "gaps"))) {
      producer.initTransactions();
      for (int cents : List.of(1, 20, 300, 4_000)) {
        producer.beginTransaction();
        producer.send(topic.record("fay", String.valueOf(cents)));
        producer.flush();
        if (cents == 1 || cents == 300) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }

    read(borough, topic);

    Inlet inlet = topic.inlet(borough, 0);
    await().until(() -> inlet.offset() == 8);
    cluster.awaitDrained();
    assertThat(balances(borough, List.of("fay"))).isEqualTo(301);
  }

  @Test
  void deletedRecordsStopTheReaderUntilAPersonSkipsThem(Borough borough, BoroughCluster cluster) {
    Topic topic = Topic.create(broker, "lost", 1);
    String reader = read(borough, topic);
    await().until(() -> topic.inlet(borough, 0).position() != null);
    readers.undeploy(reader).await();
    topic.credit(List.of("gus"), 5);
    topic.admin(admin -> admin.deleteRecords(Map.of(topic.first(), RecordsToDelete.beforeOffset(3))).all());
    Inlet inlet = topic.inlet(borough, 0);
    String named = topic.inletName(0) + " needs 0";

    read(borough, topic);
    await().until(() -> WARNINGS.stream().anyMatch(warning -> warning.contains(named)));
    assertThat(inlet.offset()).isZero();

    inlet.skipTo(3);
    await().until(() -> inlet.offset() == 5);
    cluster.awaitDrained();
    assertThat(balances(borough, List.of("gus"))).isEqualTo(4 + 5);
    assertThat(inlet.skipped(null, 10).await().values())
        .containsExactly(new Skipped(0, "the records before 3 are lost", null, null));
  }

  @Test
  void aNewReaderBeginsAtTheOldestRecordThatKafkaHas(Borough borough, BoroughCluster cluster) {
    Topic topic = Topic.create(broker, "trimmed", 1);
    topic.credit(List.of("max"), 5);
    topic.admin(admin -> admin.deleteRecords(Map.of(topic.first(), RecordsToDelete.beforeOffset(3))).all());
    Inlet inlet = topic.inlet(borough, 0);

    read(borough, topic);
    await().until(() -> inlet.offset() == 5);
    topic.admin(admin -> admin.deleteRecords(Map.of(topic.first(), RecordsToDelete.beforeOffset(5))).all());
    topic.credit(List.of("max"), 1); // the deletion of the last record that was read is no loss

    await().until(() -> inlet.offset() == 6);
    cluster.awaitDrained();
    assertThat(balances(borough, List.of("max"))).isEqualTo(4 + 5 + 1);
    assertThat(WARNINGS).anyMatch(warning -> warning.contains("begins at 3"));
  }

  @Test
  void anInletThatHasOnlyAnOffsetContinuesThere(Borough borough, BoroughCluster cluster) {
    Topic topic = Topic.create(broker, "offset", 1);
    long sum = topic.credit(List.of("ned"), 3);
    Inlet inlet = topic.inlet(borough, 0);
    inlet.take(0, 2, List.of(new Credit("ned", 1), new Credit("ned", 2)), List.of());

    read(borough, topic);

    await().until(() -> inlet.offset() == 3);
    cluster.awaitDrained();
    assertThat(balances(borough, List.of("ned"))).isEqualTo(sum);
  }

  /** One reader is away while its log is cut, and one runs on. A third log stays whole through the new epoch. */
  @Test
  void aLogThatWasCutStopsItsReaderUntilAPersonGoesBack(Borough borough, BoroughCluster cluster) throws IOException {
    Topic away = Topic.create(broker, "away", 1);
    Topic running = Topic.create(broker, "running", 1);
    Topic whole = Topic.create(broker, "whole", 1);
    List<Topic> topics = List.of(away, running, whole);
    topics.forEach(topic -> topic.credit(List.of(topic.name()), 5));
    Map<Topic, byte[]> fiveRecords =
        Map.of(away, Files.readAllBytes(segment(away)), running, Files.readAllBytes(segment(running)));
    topics.forEach(topic -> topic.credit(List.of(topic.name()), 5));
    List<String> deployed = topics.stream().map(topic -> read(borough, topic)).toList();
    topics.forEach(topic -> await().until(topic.inlet(borough, 0)::offset, isEqual(10L)));
    readers.undeploy(deployed.get(0)).await();

    restartBrokerWith(fiveRecords);
    topics.forEach(topic -> topic.credit(List.of(topic.name()), 8));
    read(borough, away);

    for (Topic topic : List.of(away, running)) {
      awaitStop(borough, topic, "is at 10, but Kafka's log was cut to 5", 10);
      topic.inlet(borough, 0).goBack(10, 5);
      await().until(topic.inlet(borough, 0)::offset, isEqual(13L));
    }
    await().until(whole.inlet(borough, 0)::offset, isEqual(18L));
    cluster.awaitDrained();
    topics.forEach(topic -> assertThat(balances(borough, List.of(topic.name()))).isEqualTo(15 + 15 + 36));
  }

  /**
   * Restored disks give other records the same offsets and epochs, and compaction leaves gaps. Here the logs of two
   * topics are replaced by such files.
   */
  @Test
  void aReplacedRecordOfTheSameEpochStopsTheReaderButARemovedOneDoesNot(Borough borough) throws IOException {
    Topic replaced = Topic.create(broker, "replaced", 1);
    Topic compacted = Topic.create(broker, "compacted", 1);
    for (Topic topic : List.of(replaced, compacted)) {
      topic.credit(List.of(topic.name()), 2);
      String reader = read(borough, topic);
      await().until(topic.inlet(borough, 0)::offset, isEqual(2L));
      readers.undeploy(reader).await();
    }
    int readBytes = (int) Files.size(segment(compacted));
    compacted.credit(List.of("compacted"), 3);
    byte[] log = Files.readAllBytes(segment(compacted));

    restartBrokerWith(Map.of(replaced, log, compacted, Arrays.copyOfRange(log, readBytes, log.length)));
    read(borough, replaced);
    read(borough, compacted);

    awaitStop(borough, replaced, "is at 2, but Kafka's log was cut before that offset", 2);
    await().until(compacted.inlet(borough, 0)::offset, isEqual(5L));
  }

  @Test
  void goingBackKeepsWhatWasSkippedAndRefusesAWrongOffset(Borough borough) {
    Inlet inlet = borough.service(Inlet.class, "inlet/back/0");
    inlet.take(0, 2, List.of(), List.of(new Skipped(1, "first", null, null)));

    inlet.goBack(2, 1);
    inlet.take(1, 3, List.of(), List.of(new Skipped(1, "second", null, null), new Skipped(2, "third", null, null)));

    assertThat(inlet.skipped(null, 10).await().values()).extracting(Skipped::reason)
        .containsExactly("first", "Kafka's log was cut to 1", "second", "third");
    assertThatThrownBy(() -> inlet.goBack(2, 1)).hasMessageContaining("an inlet at 3 cannot go back");
    assertThatThrownBy(() -> inlet.goBack(3, 4)).hasMessageContaining("cannot go back");
    assertThatThrownBy(() -> inlet.goBack(3, -1)).hasMessageContaining("cannot go back");
  }

  @Test
  void aTopicThatIsCreatedAgainIsReadFromItsBeginning(Borough borough, BoroughCluster cluster) {
    Topic topic = Topic.create(broker, "again", 1);
    long sum = topic.credit(List.of("hal"), 2);
    read(borough, topic);
    await().until(() -> committed(topic) == 2);

    topic.admin(admin -> admin.deleteTopics(List.of("again")).all());
    await().until(() -> !topic.admin(admin -> admin.listTopics().names()).contains("again"));
    Topic.create(broker, "again", 1);
    sum += topic.credit(List.of("hal"), 5);

    await().until(() -> topic.inlet(borough, 0).offset() == 5);
    cluster.awaitDrained();
    assertThat(balances(borough, List.of("hal"))).isEqualTo(sum);
  }

  @Test
  void anEventThatIsTooLargeIsSetAside(Borough borough, BoroughCluster cluster) {
    Account account = borough.service(Account.class, "account/ida");
    account.credit(100);

    account.withdraw(1, "rent");
    account.withdraw(2, "x".repeat(30_000));
    account.withdraw(3, "tea");

    cluster.awaitDrained();
    assertThat(firstCopies("account/ida")).containsExactly(1L, 3L);
    assertThat(borough.service(Outlet.class, Outlet.of("account/ida")).tooLarge(null, 10).await().values())
        .extracting(event -> new JsonObject(event.json()).getLong("cents")).containsExactly(2L);
    assertThat(WARNINGS).anyMatch(warning -> warning.contains("of account/ida") && warning.contains("TooLarge"));
  }

  /** More events wait than one task publishes. A reader runs through the outage too. */
  @Test
  void bothBridgesOutlastAStoppedBroker(Borough borough, BoroughCluster cluster) {
    Topic topic = Topic.create(broker, "outage", 1);
    read(borough, topic);
    Account account = borough.service(Account.class, "account/jo");
    account.credit(10_000);
    account.withdraw(1, "before");
    cluster.awaitDrained();

    broker.close();
    try {
      LongStream.rangeClosed(2, 60).forEach(cents -> account.withdraw(cents, "meanwhile"));
      await().until(() -> borough.partition(Outlet.of("account/jo")).tasks(null, 1).await().stream()
          .anyMatch(task -> task.failures() > 0));
      cluster.clock().advance(Duration.ofDays(30));
    } finally {
      broker.start();
    }
    long sum = topic.credit(List.of("kim"), 3);
    Outlet outlet = borough.service(Outlet.class, Outlet.of("account/jo"));
    await().pollInSameThread().until(() -> { // on a slow machine the impatient producer fails once more
      cluster.clock().advance(Duration.ofMinutes(10)); // the longest pause between attempts
      return outlet.waiting().await().rows().isEmpty();
    });

    await().until(() -> balances(borough, List.of("kim")) == sum);
    cluster.awaitDrained();
    assertThat(firstCopies("account/jo")).isEqualTo(LongStream.rangeClosed(1, 60).boxed().toList());
    assertThat(outlet.waiting().await().rows()).isEmpty();
  }

  private String read(Borough borough, Topic topic) {
    return readers.deployVerticle(new TopicReader(borough, broker.clientConfig(), topic.name(), WARNINGS::add)).await();
  }

  private static void awaitStop(Borough borough, Topic topic, String words, long offset) {
    Inlet inlet = topic.inlet(borough, 0);
    String warning = topic.inletName(0) + " " + words;
    await().until(() -> inlet.offset() != offset || WARNINGS.stream().anyMatch(each -> each.contains(warning)));
    assertThat(inlet.offset()).isEqualTo(offset);
  }

  private static Path segment(Topic topic) {
    return folder.resolve("kafka/data/" + topic.first() + "/00000000000000000000.log");
  }

  /** Replaces the logs of topics while the broker is stopped. The broker builds their indexes again. */
  private static void restartBrokerWith(Map<Topic, byte[]> logs) throws IOException {
    broker.close();
    try {
      for (Map.Entry<Topic, byte[]> log : logs.entrySet()) {
        Path segment = Files.write(segment(log.getKey()), log.getValue());
        try (DirectoryStream<Path> derived = Files.newDirectoryStream(segment.getParent(), "*{index,snapshot}")) {
          for (Path file : derived) {
            Files.delete(file);
          }
        }
      }
    } finally {
      broker.start();
    }
  }

  /** Returns a client that never tells its caller of an inlet's offset above this one. */
  private static Borough hangingAfter(long offset, Borough borough, Promise<Long> taken) {
    return (Borough) Proxy.newProxyInstance(Borough.class.getClassLoader(), new Class<?>[] {Borough.class},
        (proxy, method, arguments) -> ((Future<?>) method.invoke(borough, arguments)).compose(result ->
            result instanceof Position at && at.offset() > offset
                ? Future.future(never -> taken.tryComplete(at.offset())) : Future.succeededFuture(result)));
  }

  private static BoroughOptions restoreBackup(String name) throws IOException, InterruptedException {
    Path log = folder.resolve("restore.log");
    String data = folder.resolve("restored-" + name).toString();
    int exitCode = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), BoroughCommand.class.getName(),
        "restore", "--from", folder.resolve("backups").toString(), "--data", data, "--copies", "1",
        "--cluster", "restored").redirectErrorStream(true).redirectOutput(log.toFile()).start().waitFor();
    assertThat(exitCode).as(Files.readString(log)).isZero();
    return new BoroughOptions().setDataDir(data).setClusterName("restored");
  }

  private static long committed(Topic topic) {
    return topic.admin(admin -> admin.listConsumerGroupOffsets("inlets-" + topic.name())
        .partitionsToOffsetAndMetadata()).values().stream().mapToLong(each -> each.offset()).sum();
  }

  private static long balances(Borough borough, List<String> accounts) {
    return accounts.stream().mapToLong(name -> borough.service(Account.class, "account/" + name).balance()).sum();
  }

  /** Returns the cents of a sender's events as a consumer sees them that leaves out repeated ids. */
  private static List<Long> firstCopies(String sender) {
    Set<Buffer> ids = new HashSet<>();
    return events.read().stream().filter(record -> record.key().equals(sender))
        .filter(record -> ids.add(Buffer.buffer(record.headers().lastHeader("id").value())))
        .map(ConsumerRecord::value).map(json -> new JsonObject(json).getLong("cents")).toList();
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofSeconds(90));
  }
}
