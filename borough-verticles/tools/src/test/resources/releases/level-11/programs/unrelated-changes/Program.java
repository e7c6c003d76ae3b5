import com.fasterxml.jackson.annotation.JsonAlias;
import io.borough.Borough;
import io.borough.Migration;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.Value;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import java.util.Map;
import java.util.function.BiConsumer;

/** Changes that look like mistakes, and harm none of the stored data, are deployed and served. */
public final class Program {
  enum State { HELD, RESERVED }

  enum Merged { @JsonAlias("RESERVED") HELD }

  record Counts(Map<State, Long> all) {}

  record MergedCounts(Map<Merged, Long> all) {}

  record Cart(String user, String coupon) {}

  record LocalCart(String user, String locale) {}

  /** Stores a value unless it has one, and answers with what it has. */
  record Code<T>(int version, String name, Class<T> type, T first) {}

  public static void run(String folder, BiConsumer<String, String> report) {
    serve(folder, Map.of(
        "field", new Code<>(0, "cart", Cart.class, new Cart("ada", "SPRING")),
        "value", new Code<>(0, "coupon", String.class, "SPRING"),
        "alias", new Code<>(0, "counts", Counts.class, new Counts(Map.of(State.RESERVED, 4L)))), (name, value) -> { });
    serve(folder, Map.of(
        "field", new Code<>(1, "cart", LocalCart.class, null),
        "value", new Code<>(1, "locale", String.class, "en"),
        "alias", new Code<>(0, "counts", MergedCounts.class, null)), report);
  }

  private static void serve(String folder, Map<String, Code<?>> release, BiConsumer<String, String> report) {
    Borough borough = Borough.create(new BoroughOptions().setDataDir(folder).setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000));
    try {
      borough.start(() -> Future.all(release.entrySet().stream().map(each -> borough.deployActor(each.getKey(),
          () -> new Keeper<>(each.getValue()), new ActorOptions().setVersion(each.getValue().version()))).toList()))
          .await();
      release.keySet().stream().sorted().forEach(name ->
          report.accept(name, borough.request(name, Payload.of("")).await().body(String.class)));
    } finally {
      borough.stop().await();
    }
  }

  static final class Keeper<T> extends PartitionActor {
    private final Value<T> value;
    private final T first;

    Keeper(Code<T> code) {
      value = declareValue(code.name(), code.type(), null);
      first = code.first();
    }

    @Override
    protected Future<Boolean> migrateState(Migration step) {
      return Future.succeededFuture(true);
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      if (value.get() == null) {
        value.set(first);
      }
      return Future.succeededFuture(Payload.of(value.get().toString()));
    }
  }
}
