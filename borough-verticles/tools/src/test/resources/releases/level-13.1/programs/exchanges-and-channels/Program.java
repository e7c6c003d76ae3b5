import io.borough.Borough;
import io.borough.Channel;
import io.borough.Exchange;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Exchanges get their answers through a break, or fail. The channel of a request ends with its handler. */
public final class Program {
  private static final Set<String> EXCHANGES = ConcurrentHashMap.newKeySet();

  /** True while the handler leaves the item "held" unanswered. */
  private static volatile boolean holding;

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setDataDir(Path.of(folder, "node").toString()).setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000);
    Vertx vertx = Vertx.vertx();
    Borough borough = Borough.create(vertx, options);
    try {
      await(borough.start(() -> borough.deployService("actor/*", Idle.class, IdleActor::new, new ActorOptions())));
      exchange(borough, vertx, report);
      refuse(borough, report);
      readChannels(borough, vertx, report);
    } finally {
      await(borough.stop().eventually(vertx::close));
    }
  }

  private static void exchange(Borough borough, Vertx vertx, BiConsumer<String, String> report) throws Exception {
    String handler = await(vertx.deployVerticle(new Numberer()));
    report.accept("answers", answers(borough, "one", "two", "three"));
    report.accept("a handler's refusal", answers(borough, "refused"));
    report.accept("a handler's fault", answers(borough, "faulty"));
    report.accept("a missing answer", answers(borough, "skipped"));
    report.accept("a plain request", outcome(borough.request("lines/a", Payload.of("")).map(Payload::body)));

    EXCHANGES.clear();
    holding = true;
    Exchange<Line, Ack> exchange = borough.exchange("lines/a", Line.class, Ack.class, patient());
    Future<List<Ack>> acks = exchange.collect(Collectors.toList());
    await(exchange.write(new Line("before")));
    exchange.setWriteQueueMaxSize(1).write(new Line("held"));
    report.accept("an unanswered item", "fills the queue: " + exchange.writeQueueFull());
    await(vertx.undeploy(handler));
    holding = false;
    await(vertx.deployVerticle(new Numberer()));
    exchange.write(new Line("after"));
    report.accept("a redeployment", "the end: " + outcome(exchange.end()));
    report.accept("a redeployment", outcome(acks) + ", with " + EXCHANGES.size() + " id");
    report.accept("a write after the end", outcome(exchange.write(new Line("late"))));
    report.accept("a second end", outcome(exchange.end()));
  }

  private static void refuse(Borough borough, BiConsumer<String, String> report) throws Exception {
    holding = true;
    Exchange<Line, Ack> closed = open(borough, "lines/a");
    Future<Void> unanswered = closed.write(new Line("held"));
    await(closed.close());
    report.accept("a write that is open at the close", outcome(unanswered));
    report.accept("no answer in time", outcome(borough.exchange("lines/a", Line.class, Ack.class,
        new RequestOptions().setTimeoutMs(200)).exceptionHandler(failure -> {}).handler(ack -> {})
        .write(new Line("held"))));
    report.accept("a null item", outcome(open(borough, "lines/a").write(null)));
    report.accept("no handler", outcome(open(borough, "none").write(new Line("one"))));
    Channel<Line> source = Channel.create();
    source.write(new Line("one"));
    source.fail(new HandlerException(410, "GONE", "the source is gone"));
    report.accept("a failed source", outcome(open(borough, "lines/a").writeAll(source.reader())));
    report.accept("actors", thrown(() -> open(borough, "actor/a")));
    report.accept("buffers", thrown(() -> borough.exchange("lines/a", Buffer.class, Ack.class)));
    report.accept("a request id",
        thrown(() -> borough.exchange("lines/a", Line.class, Ack.class, patient().setRequestId("one"))));
  }

  private static void readChannels(Borough borough, Vertx vertx, BiConsumer<String, String> report) throws Exception {
    Ticker ticker = new Ticker();
    String handler = await(vertx.deployVerticle(ticker));
    report.accept("an ended channel",
        outcome(ticks(borough, "ended").compose(all -> all.collect(Collectors.toList()))));
    report.accept("the 65th channel", outcome(borough.request("ticks/many", Payload.of("")).map(Payload::body)));
    Promise<Line> first = Promise.promise();
    Promise<Void> end = Promise.promise();
    await(ticks(borough, "open")).exceptionHandler(end::tryFail).endHandler(end::tryComplete)
        .handler(first::tryComplete);
    report.accept("an open channel", outcome(first.future()));
    await(vertx.undeploy(handler));
    report.accept("an undeployment", "the reader gets " + outcome(end.future()));
    report.accept("an undeployment", "the writer gets " + outcome(ticker.failure.future()));
  }

  public record Line(String text) {}

  public record Ack(long number, String text) {}

  public static final class Numberer extends RequestVerticle {
    public Numberer() {
      super("lines/*");
    }

    @Override
    protected Future<Payload> handle(Request request) {
      if (request.exchange() == null) {
        return Future.succeededFuture(Payload.of("no exchange"));
      }
      EXCHANGES.add(request.exchange().id());
      long[] next = {request.exchange().firstItem()};
      Channel<Ack> acks = request.channel();
      request.payload().items("body", Line.class).exceptionHandler(acks::fail).endHandler(end -> acks.end())
          .handler(line -> {
            if (line.text().equals("refused")) {
              acks.fail(new HandlerException(422, "REFUSED", "not this line"));
            } else if (line.text().equals("faulty")) {
              acks.fail(new IllegalStateException("a fault"));
            } else if (!line.text().equals("skipped") && !(holding && line.text().equals("held"))) {
              acks.write(new Ack(next[0]++, line.text()));
            }
          });
      return Future.succeededFuture(Payload.of("").items("body", Ack.class, acks.reader()));
    }
  }

  public static final class Ticker extends RequestVerticle {
    private final Promise<Void> failure = Promise.promise();

    public Ticker() {
      super("ticks/*");
    }

    @Override
    protected Future<Payload> handle(Request request) {
      if (request.partition().name().equals("ticks/many")) {
        IntStream.range(0, 64).forEach(each -> request.channel());
        return Future.succeededFuture(Payload.of(thrown(request::channel)));
      }
      Channel<Line> ticks = request.channel();
      ticks.write(new Line("tick"));
      if (request.partition().name().equals("ticks/ended")) {
        ticks.end();
      } else {
        ticks.exceptionHandler(failure::tryFail);
      }
      return Future.succeededFuture(Payload.of("").items("ticks", Line.class, ticks.reader()));
    }
  }

  public interface Idle {
    void rest();
  }

  public static final class IdleActor extends ServiceActor implements Idle {
    @Override
    public void rest() {}
  }

  private static Exchange<Line, Ack> open(Borough borough, String partition) {
    return borough.exchange(partition, Line.class, Ack.class, patient()).exceptionHandler(failure -> {})
        .handler(ack -> {});
  }

  private static String answers(Borough borough, String... texts) throws Exception {
    Exchange<Line, Ack> exchange = borough.exchange("lines/a", Line.class, Ack.class, patient());
    Future<List<Ack>> acks = exchange.collect(Collectors.toList());
    Future<Void> written = exchange.writeAll(streamOf(Stream.of(texts).map(Line::new).toList()));
    return outcome(acks) + ", and the writer gets " + outcome(written);
  }

  private static Future<ItemStream<Line>> ticks(Borough borough, String name) {
    return borough.request("ticks/" + name, Payload.of("")).map(reply -> reply.items("ticks", Line.class));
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

  /** Returns what a program can tell of the exception that a call throws. */
  private static String thrown(Runnable call) {
    try {
      call.run();
      return "nothing";
    } catch (BoroughException failure) {
      return failure.code().name();
    } catch (RuntimeException failure) {
      return failure.getClass().getSimpleName();
    }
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
