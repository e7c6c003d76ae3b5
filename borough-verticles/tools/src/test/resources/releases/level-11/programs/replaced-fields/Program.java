import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.TypedChangeStream;
import io.borough.ValueDeclaration;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.cluster.BoroughSharedData;
import io.borough.cluster.SharedDataOptions;
import io.borough.codec.Codec;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.AsyncMap;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/** Classes that have dropped one field and added an unrelated one read what their earlier forms have stored. */
public final class Program {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  public record OldCart(String user, String coupon) implements Serializable {}

  public record NewCart(String user, String locale) implements Serializable {}

  public record Offer(String user, String couponIssuer) {}

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    Vertx vertx = Vertx.vertx();
    try {
      Borough first = Borough.create(vertx, options(folder));
      View before = first.view("carts", 1, "cart/*",
          ViewFunction.ofValue("cart", OldCart.class, (partition, cart) -> List.of(ViewRow.of(partition, cart))));
      first.start().await();
      store(first, "ada");
      before.awaitCurrent(MINUTE).await();
      first.stop().await();

      Borough second = Borough.create(vertx, options(folder));
      View after = second.view("carts", 1, "cart/*",
          ViewFunction.ofValue("cart", NewCart.class, (partition, cart) -> List.of(ViewRow.of(partition, cart))));
      second.start().await();
      store(second, "bob");
      report.accept("a view", outcome(after.awaitCurrent(MINUTE).map("is current")));
      report.accept("valueAs", outcome(after.list(new ScanOptions())
          .map(page -> page.rows().stream().map(row -> row.valueAs(NewCart.class)).toList())));
      report.accept("a typed feed", outcome(firstOffer(second)));
      readSharedMap(vertx, second, report);
    } finally {
      vertx.close().await();
    }
  }

  private static void store(Borough borough, String user) {
    borough.partition("cart/" + user).put(Buffer.buffer(":cart"),
        Codec.of(OldCart.class).encode(new OldCart(user, "SPRING"))).await();
  }

  private static Future<Offer> firstOffer(Borough borough) {
    Promise<Offer> offer = Promise.promise();
    TypedChangeStream<?, Offer> feed = borough.partition("cart/ada")
        .changes(ValueDeclaration.of("cart", Offer.class, null), new ChangeOptions().setSnapshot(true));
    feed.exceptionHandler(offer::tryFail).handler(change -> {
      if (change.value() != null) {
        offer.tryComplete(change.value());
      }
    });
    return offer.future().eventually(feed::close);
  }

  private static void readSharedMap(Vertx vertx, Borough borough, BiConsumer<String, String> report) {
    BoroughSharedData shared = BoroughSharedData.create(vertx, borough,
        new SharedDataOptions().allowClass(OldCart.class).allowClass(NewCart.class));
    AsyncMap<String, Serializable> carts = shared.<String, Serializable>getAsyncMap("carts").await();
    carts.put("ada", new OldCart("ada", "SPRING")).await();
    Partition stored = borough.partition(".shared/default/map/carts");
    for (Entry entry : stored.list(new ScanOptions()).await()) { // as if the class had changed under one name
      String bytes = entry.value().toString("ISO-8859-1").replace("OldCart", "NewCart");
      stored.put(entry.key(), Buffer.buffer(bytes, "ISO-8859-1")).await();
    }
    report.accept("get of a shared map", outcome(carts.get("ada")));
    report.accept("entries of a shared map", outcome(carts.entries()));
    shared.close().await();
  }

  private static String outcome(Future<?> call) {
    return call.map(result -> "" + result).otherwise(Throwable::toString).await();
  }

  private static BoroughOptions options(String folder) {
    return new BoroughOptions().setDataDir(folder).setShards(1).setTransport(Transport.SOCKETS)
        .setRequestTimeoutMs(60_000);
  }
}
