import io.borough.Borough;
import io.borough.Channel;
import io.borough.ItemStream;
import io.borough.Partition;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** A range of a blob is read within its parts, across them, and at its end. */
public final class Program {
  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setDataDir(Path.of(folder, "node").toString()).setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000);
    Vertx vertx = Vertx.vertx();
    Borough borough = Borough.create(vertx, options);
    try {
      await(borough.start());
      Partition films = borough.partition("films");
      Buffer key = Buffer.buffer("film");
      report.accept("no blob", outcome(films.blobInfo(key)) + ", " + outcome(films.getBlob(key, 0, 1)));
      await(films.putBlob(key, streamOf(List.of(Buffer.buffer("0123456789".repeat(60_000))))));
      report.accept("info", outcome(films.blobInfo(key).map(info -> info.length() + ", expires " + info.expiresAt())));
      long[][] ranges = {{0, 3}, {7, 0}, {65_534, 5}, {1, 599_998}, {599_997, 10}, {600_000, 1}, {700_000, 1}, {-1, 1}};
      for (long[] range : ranges) {
        report.accept(range[1] + " bytes from " + range[0], outcome(films.getBlob(key, range[0], range[1])
            .compose(blob -> blob.collect(Collectors.mapping(Buffer::toString, Collectors.joining())))
            .map(text -> text.length() > 10 ? text.length() + " with the hash " + text.hashCode() : "[" + text + "]")));
      }
    } finally {
      await(borough.stop().eventually(vertx::close));
    }
  }

  private static <T> ItemStream<T> streamOf(List<T> items) {
    Channel<T> channel = Channel.create();
    items.forEach(channel::write);
    channel.end();
    return channel.reader();
  }

  /** Returns a result as text, or what a program can tell of a failure. */
  private static String outcome(Future<?> call) throws Exception {
    try {
      return "" + await(call);
    } catch (HandlerException refusal) {
      return refusal.status() + " " + refusal.reason();
    } catch (BoroughException failure) {
      return failure.code().name();
    }
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.await(2, TimeUnit.MINUTES);
  }
}
