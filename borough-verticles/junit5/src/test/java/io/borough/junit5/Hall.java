package io.borough.junit5;

import io.borough.Borough;
import io.borough.KeyRange;
import io.borough.Migration;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.Table;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.Value;
import io.borough.WriteBatch;
import io.borough.codec.Codec;
import io.borough.options.ActorOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** An actor whose log, and each of whose seats, shows which migrations and turns have taken effect. */
final class Hall extends PartitionActor {
  /** What runs in the place of a partition's migration. */
  static final Map<String, Function<Migration, Future<Boolean>>> MIGRATIONS = new ConcurrentHashMap<>();

  static final Buffer VERSION = Buffer.buffer(":/version");
  private static final Buffer LOG = Buffer.buffer(":log");

  private final Value<String> log = declareValue("log", Codec.string(), "");

  static Future<?> deploy(Borough node, String pattern, int version) {
    return node.deployActor(pattern, Hall::new, new ActorOptions().setVersion(version).setMaxMessageAttempts(1));
  }

  /** Writes a partition of version 0. */
  static void fill(Borough borough, String name, int seats) {
    WriteBatch batch = borough.partition(name).batch().put(LOG, Buffer.buffer("old"));
    for (int i = 0; i < seats; i++) {
      batch.put(Buffer.buffer(":seats/" + i), Buffer.buffer("old"));
    }
    batch.write().await();
  }

  static String logOf(Borough borough, String name) {
    return String.valueOf(borough.partition(name).get(LOG).await());
  }

  static String versionOf(Borough borough, String name) {
    return String.valueOf(borough.partition(name).get(VERSION).await());
  }

  static List<String> seatsOf(Borough borough, String name) {
    return borough.partition(name).list(new ScanOptions().setRange(KeyRange.prefix(Buffer.buffer(":seats/")))).await()
        .stream().map(seat -> seat.value().toString()).toList();
  }

  /** Appends the next version to the log and to each seat. */
  static Future<Boolean> append(Migration step) {
    String mark = " v" + (step.from() + 1);
    Table<String, String> seats = step.table("seats", Codec.string(), Codec.string());
    return step.takeValue("log", Codec.string(), old -> step.setValue("log", Codec.string(), old + mark))
        .compose(taken -> step.forEachRow(seats, (seat, old) -> seats.put(seat, old + mark)));
  }

  @Override
  protected Future<Boolean> migrateState(Migration step) {
    log.get(); // throws unless the declared values are loaded
    return MIGRATIONS.getOrDefault(step.turn().partition(), Hall::append).apply(step);
  }

  @Override
  public Future<Payload> turn(Turn turn) {
    String word = turn.payload().body(String.class);
    switch (word) {
      case "clear" -> turn.clear(KeyRange.all());
      case "clear declared" -> turn.clear(KeyRange.prefix(Buffer.buffer(":")));
      case "delete version" -> turn.delete(VERSION);
      case "put version" -> turn.put(VERSION, Buffer.buffer("1"));
      case "later" -> turn.setTimer("t", Duration.ofHours(1), Payload.of("timer"))
          .startTask("t", "held", Payload.of("task"))
          .sendAfter(Duration.ofHours(1), turn.partition(), Payload.of("message"));
      default -> log.set(log.get() + " " + word);
    }
    return read(turn);
  }

  @Override
  public Future<Payload> read(ReadTurn read) {
    return Future.succeededFuture(Payload.of(log.get()));
  }

  @Override
  public Future<Void> timer(Turn turn, Timer timer) {
    return turn(turn).mapEmpty();
  }

  @Override
  public Future<Void> taskEnded(Turn turn, TaskResult result) {
    return turn(turn).mapEmpty();
  }
}
