import io.borough.Borough;
import io.borough.Channel;
import io.borough.ConfiguredBoroughVerticle;
import io.borough.ItemStream;
import io.borough.Partition;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** A verticle starts a node only with a configuration, which has it refuse every spent source. */
public final class Program {
  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    JsonObject options = JsonObject.of("dataDir", Path.of(folder, "node").toString(), "shards", 1,
        "transport", "SOCKETS", "requestTimeoutMs", "1m", "stream", JsonObject.of("refuseSpentSources", true));
    Vertx vertx = Vertx.vertx();
    try {
      report.accept("no configuration", outcome(vertx.deployVerticle(new ConfiguredBoroughVerticle())));
      report.accept("options outside their object", deploy(vertx, options));
      report.accept("a window above its limit", deploy(vertx,
          JsonObject.of("borough", options.copy().put("stream", JsonObject.of("maxWindowBytes", "4KiB")))));
      report.accept("a configuration", deploy(vertx, JsonObject.of("borough", options)));
      report.accept("a configuration", "has its folder: " + Files.isDirectory(Path.of(folder, "node")));
      Partition films = Borough.shared(vertx).partition("films");
      Source source = new Source();
      report.accept("a new source", outcome(films.putBlob(Buffer.buffer("a"), source).map("stored")));
      report.accept("a spent source", outcome(films.putBlob(Buffer.buffer("b"), source).map("stored")));
    } finally {
      await(vertx.close());
    }
  }

  private static String deploy(Vertx vertx, JsonObject config) throws Exception {
    return outcome(vertx.deployVerticle(new ConfiguredBoroughVerticle(), new DeploymentOptions().setConfig(config))
        .map("deployed"));
  }

  /** A stream of the application's own, which only the option makes Borough refuse. */
  private static final class Source implements ReadStream<Buffer> {
    private final ReadStream<Buffer> bytes = streamOf(List.of(Buffer.buffer("frames")));

    @Override
    public Source exceptionHandler(Handler<Throwable> handler) {
      bytes.exceptionHandler(handler);
      return this;
    }

    @Override
    public Source handler(Handler<Buffer> handler) {
      bytes.handler(handler);
      return this;
    }

    @Override
    public Source endHandler(Handler<Void> handler) {
      bytes.endHandler(handler);
      return this;
    }

    @Override
    public Source pause() {
      bytes.pause();
      return this;
    }

    @Override
    public Source resume() {
      bytes.resume();
      return this;
    }

    @Override
    public Source fetch(long amount) {
      bytes.fetch(amount);
      return this;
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
