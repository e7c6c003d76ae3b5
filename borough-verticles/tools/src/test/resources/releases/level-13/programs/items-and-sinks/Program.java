import io.borough.Borough;
import io.borough.Channel;
import io.borough.ItemStream;
import io.borough.Page.Row;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.Value;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Streams of objects pass through channels, a handler, a sink and the scan of a table. */
public final class Program {
  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setDataDir(Path.of(folder, "node").toString()).setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000);
    Vertx vertx = Vertx.vertx();
    Borough borough = Borough.create(vertx, options);
    try {
      await(borough.start(() -> Future.all(borough.deploy("join/*", Joiner::new, new DeploymentOptions()),
          borough.deployService("log/*", Log.class, LogActor::new, new ActorOptions()))));
      List<Line> lines = List.of(new Line("one"), new Line("two"), new Line("three"));
      report.accept("items", join(borough, Payload.of("").items("lines", Line.class, streamOf(lines))));
      report.accept("lines of JSON", join(borough,
          Payload.of("").stream("lines", streamOf(List.of(Buffer.buffer("{\"text\":\"a\"}\r\n\n{\"text\":\"b\"}"))))));
      report.accept("no JSON", join(borough, Payload.of("").stream("lines", streamOf(List.of(Buffer.buffer("{\n"))))));
      report.accept("no stream", join(borough, Payload.of("")));
      report.accept("a publisher", outcome(ItemStream.of(streamOf(lines).toPublisher()).collect(Collectors.toList())));

      Channel<Line> channel = Channel.<Line>create().setWriteQueueMaxSize(lines.size());
      lines.forEach(channel::write);
      report.accept("an unread channel", "is full: " + channel.writeQueueFull());
      channel.fail(new HandlerException(410, "GONE", "the source is gone"));
      report.accept("a failed channel", outcome(channel.reader().collect(Collectors.toList())));

      await(streamOf(lines).pipeTo(borough.<Log, Line>sink(Log.class, "log/a", patient(), Log::append)));
      WriteStream<Line> refused = borough.sink(Log.class, "log/a", patient(), Log::append);
      report.accept("a refused batch", outcome(refused.write(new Line(""))));
      report.accept("a later write", outcome(refused.write(new Line("four"))));
      report.accept("a scan", outcome(borough.service(Log.class, "log/a", patient()).since(1).compose(rows ->
          rows.collect(Collectors.mapping(row -> row.key() + " " + row.value().text(), Collectors.toList())))));
    } finally {
      await(borough.stop().eventually(vertx::close));
    }
  }

  public record Line(String text) {}

  public static final class Joiner extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      return request.payload().items("lines", Line.class)
          .collect(Collectors.mapping(Line::text, Collectors.joining("+"))).map(text -> Payload.of(text));
    }
  }

  public interface Log {
    void append(List<Line> batch);

    @Shared
    Future<ReadStream<Row<Long, Line>>> since(long number);
  }

  public static final class LogActor extends ServiceActor implements Log {
    private final Value<Long> count = declareValue("count", Long.class, 0L);
    private final Table<Long, Line> lines = declareTable("lines", Long.class, Line.class);

    @Override
    public void append(List<Line> batch) {
      if (batch.contains(new Line(""))) {
        throw new HandlerException(422, "EMPTY", "a line is empty");
      }
      batch.forEach(line -> lines.put(count.update(last -> last + 1), line));
    }

    @Override
    public Future<ReadStream<Row<Long, Line>>> since(long number) {
      return Future.succeededFuture(lines.after(number).scan());
    }
  }

  private static String join(Borough borough, Payload payload) throws Exception {
    return outcome(borough.request("join/a", payload, patient().setIdleTimeoutMs(60_000)).map(Payload::body));
  }

  private static <T> ItemStream<T> streamOf(List<T> items) {
    Channel<T> channel = Channel.create();
    items.forEach(channel::write);
    channel.end();
    return channel.reader();
  }

  private static RequestOptions patient() {
    return new RequestOptions().setTimeoutMs(60_000);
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
