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
import java.util.function.BiConsumer;

/** A message that each step of a migration sends after its walk is sent once, beside any of the last step alone. */
public final class Program {
  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    Borough borough = Borough.create(options(folder));
    try {
      deploy(borough);
      for (String name : List.of("each-step", "also-last-step")) {
        report.accept(name, migrate(borough, "shop/" + name));
      }
    } finally {
      borough.stop().await();
    }
  }

  static final class Shop extends PartitionActor {
    final Table<String, Long> orders = declareTable("orders", Codec.string(), Codec.int64());
    final Value<Long> total = declareValue("total", Codec.int64(), 0L);

    @Override
    protected Future<Boolean> migrateState(Migration step) {
      String office = "office/" + step.turn().partition();
      return step.forEachRow(orders, (id, cents) -> total.update(was -> was + cents)).onSuccess(done -> {
        step.turn().send(office, Payload.of("1"));
        if (done && office.endsWith("also-last-step")) {
          step.turn().send(office, Payload.of(total.get().toString()));
        }
      });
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
