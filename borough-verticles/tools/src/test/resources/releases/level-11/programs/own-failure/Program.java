import io.borough.Borough;
import io.borough.Partition;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.BiConsumer;

/** An application knows a failure by its identity. */
public final class Program {
  private static final HandlerException SOLD_OUT = new HandlerException(409, "SOLD_OUT", "sold out", null);
  private static final Buffer KEY = Buffer.buffer("seats");

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    Borough borough = Borough.create(options(folder));
    try {
      borough.start().await();
      Partition hall = borough.partition("hall");
      report.accept("await throws the failure of a transaction's function",
          "" + (thrownBy(hall.transact(transaction -> Future.failedFuture(SOLD_OUT))) == SOLD_OUT));
      report.accept("await throws the failure of a function of compose",
          "" + (thrownBy(hall.get(KEY).compose(seats -> Future.failedFuture(SOLD_OUT))) == SOLD_OUT));
      Future<Long> refused = hall.compareAndPut(KEY, KEY, 7);
      report.accept("await throws the cause of its future", "" + (thrownBy(refused) == refused.cause()));
    } finally {
      borough.stop().await();
    }
  }

  private static BoroughException thrownBy(Future<?> call) {
    try {
      throw new IllegalStateException("the call has returned " + call.await());
    } catch (BoroughException e) {
      return e;
    }
  }

  private static BoroughOptions options(String folder) {
    return new BoroughOptions().setDataDir(folder).setShards(1).setTransport(Transport.SOCKETS)
        .setRequestTimeoutMs(60_000);
  }
}
