import io.borough.Borough;
import io.borough.Migration;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Table;
import io.borough.Turn;
import io.borough.Value;
import io.borough.WriteBatch;
import io.borough.codec.Codec;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** Migrations that know that they run in steps. */
public final class Program {
  private static final Map<String, Long> OUTSIDE = new ConcurrentHashMap<>(); // by idempotency key

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    Borough borough = Borough.create(options(folder));
    try {
      deploy(borough);
      for (String name : List.of("sums", "late-sums", "outside", "deletes-ahead", "counts-steps")) {
        report.accept(name, migrate(borough, "shop/" + name));
      }
      report.accept("the outside service", OUTSIDE.toString());
    } finally {
      borough.stop().await();
    }
  }

  static final class Shop extends PartitionActor {
    final Table<String, Long> orders = declareTable("orders", Codec.string(), Codec.int64());
    final Value<Long> total = declareValue("total", Codec.int64(), 0L);
    long sum;

    @Override
    protected Future<Boolean> migrateState(Migration step) {
      return switch (step.turn().partition()) {
        case "shop/sums" -> step.forEachRow(orders, (id, cents) -> sum += cents).onSuccess(done -> send(step, sum));
        case "shop/late-sums" -> { // each step begins by sending the sum of the step before
          send(step, total.get());
          total.set(0L);
          yield addUp(step).onSuccess(done -> send(step, done ? total.get() : 0));
        }
        case "shop/outside" -> addUp(step).onSuccess(done -> {
          if (done) {
            OUTSIDE.putIfAbsent("total", total.get());
          }
        });
        case "shop/deletes-ahead" -> addUp(step).onSuccess(done -> orders.delete("12499"));
        default -> step.forEachRow(orders, (id, cents) -> { }).onSuccess(done -> total.update(steps -> steps + 1));
      };
    }

    private Future<Boolean> addUp(Migration step) {
      return step.forEachRow(orders, (id, cents) -> total.update(was -> was + cents));
    }

    private static void send(Migration step, long cents) {
      step.turn().send("office/" + step.turn().partition(), Payload.of(Long.toString(cents)));
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return Future.succeededFuture(Payload.of("migrated, total " + total.get()));
    }
  }

  private static void deploy(Borough borough) {
    borough.turns("office/*", turn -> turn.as(Codec.string(), Codec.int64())
        .update("sum", sum -> (sum == null ? 0 : sum) + Long.parseLong(turn.payload().body(String.class))).mapEmpty());
    borough.start(() -> borough.deployActor("shop/*", Shop::new,
        new ActorOptions().setVersion(1).setTurnTimeoutMs(30_000))).await();
  }

  /** Migrates 2,500 orders of 700, and returns the outcome when the messages have arrived. */
  private static String migrate(Borough borough, String name) throws InterruptedException {
    WriteBatch batch = borough.partition(name).batch();
    for (int i = 0; i < 2_500; i++) {
      batch.put(Buffer.buffer(":orders/" + (10_000 + i)), Codec.int64().encode(700L));
    }
    batch.write().await();
    String outcome = borough.request(name, Payload.of(""), new RequestOptions().setTimeoutMs(60_000))
        .map(reply -> reply.body(String.class)).otherwise(Throwable::getMessage).await();
    while (!borough.partition(name).outbox(null, 1).await().isEmpty()) {
      Thread.sleep(20);
    }
    return outcome + ", the office has "
        + borough.partition("office/" + name).as(Codec.string(), Codec.int64()).get("sum").await();
  }

  private static BoroughOptions options(String folder) {
    return new BoroughOptions().setDataDir(folder).setShards(1).setTransport(Transport.SOCKETS)
        .setRequestTimeoutMs(60_000);
  }
}
