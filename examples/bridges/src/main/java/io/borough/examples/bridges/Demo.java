package io.borough.examples.bridges;

import io.borough.Borough;
import io.borough.cluster.BoroughSharedData;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.kafka.client.common.TopicPartition;
import io.vertx.kafka.client.consumer.KafkaConsumer;
import io.vertx.kafka.client.producer.KafkaProducer;
import io.vertx.kafka.client.producer.KafkaProducerRecord;
import io.vertx.pgclient.PgConnection;
import io.vertx.sqlclient.Tuple;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Starts a broker, a database and a node on 127.0.0.1, shows records that pass all three bridges, and removes
 * everything again. {@link #deployBridges} is the part that an application has too.
 *
 * <p>Thread: the main one, which waits for each step.
 */
public final class Demo {
  private static final long STEP_SECONDS = 120;
  private static volatile boolean cancelled;

  private final Vertx vertx;
  private final Borough borough;
  private final Broker broker;
  private final Postgres postgres;

  private Demo(Vertx vertx, Borough borough, Broker broker, Postgres postgres) {
    this.vertx = vertx;
    this.borough = borough;
    this.broker = broker;
    this.postgres = postgres;
  }

  /** Runs the demo, which takes no arguments. */
  public static void main(String[] arguments) throws IOException {
    CompletableFuture<Void> removed = new CompletableFuture<>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> { // after Ctrl-C the main thread still cleans up
      cancelled = true;
      removed.completeOnTimeout(null, STEP_SECONDS, TimeUnit.SECONDS).join();
    }));
    try {
      Path folder = Files.createTempDirectory("borough-bridges-");
      try {
        runIn(folder);
      } finally {
        Folders.delete(folder);
      }
      System.out.println("Everything is stopped and removed.");
    } finally {
      removed.complete(null);
    }
  }

  private static void runIn(Path folder) throws IOException {
    System.out.println("Starting PostgreSQL, Kafka and a node on 127.0.0.1.");
    try (Postgres postgres = Postgres.create(); Broker broker = new Broker(folder.resolve("kafka"))) {
      Vertx vertx = Vertx.vertx();
      try {
        Borough borough = Borough.create(vertx, new BoroughOptions().setDataDir(folder.resolve("node").toString())
            .setTransport(Transport.SOCKETS).setShards(1));
        new Demo(vertx, borough, broker, postgres).run();
      } finally {
        vertx.close().await(); // which stops the bridges and the node
      }
    }
  }

  private void run() {
    broker.createTopic("credits", 2, Map.of());
    broker.createTopic("withdrawals", 1, Map.of());
    PgConnection sql = PgConnection.connect(vertx, postgres.options()).await();
    sql.query(SqlCopy.SCHEMA + "; CREATE TABLE balances (" + SqlTable.KEY_COLUMNS + ", cents bigint)"
        + "; CREATE TABLE payouts (" + SqlTable.KEY_COLUMNS + ", number bigint, cents bigint)").execute().await();
    deployBridges();

    System.out.println("\n1. Credits go from Kafka to the accounts, whose balances are copied to PostgreSQL.");
    KafkaProducer<String, String> producer = KafkaProducer.create(vertx, broker.clientConfig(), String.class,
        String.class);
    for (String credit : List.of("ada 500", "bob 300", "ada 250")) {
      producer.write(KafkaProducerRecord.create("credits", credit.split(" ")[0], credit.split(" ")[1])).await();
      System.out.println("   topic credits: " + credit);
    }
    producer.close().await();
    showTable(sql, "balances", "account/ada 750", "account/bob 300");

    System.out.println("\n2. Ada withdraws 200 cents. The turn's event goes to Kafka, and its row to PostgreSQL.");
    borough.run(Account.class, "account/ada", new RequestOptions().setTimeoutMs(60_000).setRequestId("lunch-1"),
        ada -> ada.withdraw(200, "lunch")).await();
    showWithdrawal();
    showTable(sql, "payouts", "account/ada 200");
    showTable(sql, "balances", "account/ada 550", "account/bob 300");

    System.out.println("\n3. Ada's account is erased, and leaves both copies.");
    borough.admin().startErasure("account/ada").await();
    showTable(sql, "payouts");
    showTable(sql, "balances", "account/bob 300");
    System.out.println();
  }

  private void deployBridges() {
    Map<String, String> kafka = broker.clientConfig();
    borough.start(() -> Future.all(AccountActor.deploy(borough), InletActor.deploy(borough),
        vertx.deployVerticle(new TopicWriter(borough, kafka, "withdrawals", Demo::warn)))).await();
    BoroughSharedData shared = BoroughSharedData.create(vertx, borough);
    shared.singleton("credits-reader", () -> new TopicReader(borough, kafka, "credits", Demo::warn)).await();
    SqlTable<Void, Long> balances =
        new SqlTable<>("account/", AccountActor.BALANCE, "balances", List.of("cents"), (key, cents) -> Tuple.of(cents));
    SqlTable<Long, Long> payouts = new SqlTable<>("account/", AccountActor.PAYOUTS, "payouts",
        List.of("number", "cents"), (number, cents) -> Tuple.of(number, cents));
    for (SqlTable<?, Long> table : List.of(balances, payouts)) {
      shared.singleton(table.name() + "-copy", () -> new SqlCopy<>(borough, postgres.options(), table,
          Duration.ofSeconds(1), failure -> warn("the copy " + table.name() + " waits: " + failure
              + (failure.getCause() == null ? "" : ": " + failure.getCause())))).await();
    }
  }

  private void showWithdrawal() {
    KafkaConsumer<String, String> consumer =
        KafkaConsumer.create(vertx, broker.clientConfig(), String.class, String.class);
    TopicPartition only = new TopicPartition("withdrawals", 0);
    consumer.assign(only).compose(assigned -> consumer.seek(only, 0)).await();
    List<String> events = new ArrayList<>();
    await("the withdrawal in Kafka", () -> {
      consumer.poll(Duration.ofMillis(200)).await().records()
          .forEach(record -> events.add(record.key() + " " + record.value()));
      return !events.isEmpty();
    });
    consumer.close().await();
    events.forEach(event -> System.out.println("   topic withdrawals: " + event));
  }

  private void showTable(PgConnection sql, String table, String... expected) {
    await(List.of(expected) + " in " + table, () -> sql.query("SELECT * FROM " + table + " ORDER BY partition")
        .execute().await().stream().map(row -> row.getString("partition") + " " + row.getLong("cents")).toList()
        .equals(List.of(expected)));
    System.out.println("   table " + table + ": " + (expected.length == 0 ? "no rows" : String.join(", ", expected)));
  }

  private void await(String what, BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(STEP_SECONDS);
    while (!condition.getAsBoolean()) {
      if (cancelled) {
        throw new CancellationException("the demo was stopped");
      } else if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("waited " + STEP_SECONDS + " s for " + what);
      }
      vertx.timer(100).await();
    }
  }

  private static void warn(String text) {
    System.out.println("   warning: " + text);
  }
}
