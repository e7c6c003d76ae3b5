import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Sources are sent again after a refusal, and writers that heed a full queue reach the end of a failed sink. */
public final class Program {
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);

  private final Vertx vertx = Vertx.vertx();
  private final Context context = vertx.getOrCreateContext();
  private final Borough borough;
  private final BiConsumer<String, String> report;

  private Program(String folder, BiConsumer<String, String> report) {
    this.report = report;
    borough = Borough.create(vertx, new BoroughOptions().setDataDir(Path.of(folder, "node").toString()).setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000));
  }

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    Program program = new Program(folder, report);
    Borough borough = program.borough;
    try {
      await(borough.start(() -> Future.all(borough.deploy("busy", Busy::new, new DeploymentOptions()),
          borough.deploy("count", Count::new, new DeploymentOptions()),
          borough.deployService("log/*", Log.class, LogActor::new, new ActorOptions()))));
      program.sendRewindingSource();
      program.sendSocket();
      program.writeToSinks();
    } finally {
      await(borough.stop().eventually(program.vertx::close));
    }
  }

  private void sendRewindingSource() throws Exception {
    Rewinding source = new Rewinding(context, 3_000);
    report.accept("a rewinding source, refused", send("busy", source));
    report.accept("a rewinding source, retried", send("count", source));
    report.accept("a rewinding source, refused again", send("busy", source));
    report.accept("a rewinding source, as a blob",
        outcome(call(() -> borough.partition("blobs").putBlob(Buffer.buffer("key"), source))));
  }

  private void sendSocket() throws Exception {
    Promise<NetSocket> accepted = Promise.promise();
    NetServer server = await(vertx.createNetServer().connectHandler(accepted::complete).listen(0, "127.0.0.1"));
    NetClient client = vertx.createNetClient();
    NetSocket socket = await(call(() -> client.connect(server.actualPort(), "127.0.0.1").map(NetSocket::pause)));
    NetSocket peer = await(accepted.future());
    await(peer.write("?"));
    report.accept("a socket, refused", send("busy", socket));
    await(peer.end(Buffer.buffer("the rest")));
    report.accept("a socket, continued", send("count", socket));
    await(client.close().eventually(server::close));
  }

  private void writeToSinks() throws Exception {
    List<String> lines = Arrays.asList("one", "two", null, "three", "four", "five");
    report.accept("a drain loop with a refused item", outcome(call(() -> pump(sink("log/a"), lines.iterator()))));
    report.accept("the lines before that item", outcome(borough.service(Log.class, "log/a", PATIENT).count()));

    WriteStream<String> failed = sink("log/b");
    report.accept("a refused batch", outcome(failed.write("")));
    report.accept("a drain loop after that batch", outcome(call(() -> pump(failed, List.of("a", "b").iterator()))));
    report.accept("a polling loop after that batch", outcome(call(() -> poll(failed, List.of("a", "b").iterator()))));
  }

  private WriteStream<String> sink(String partition) {
    return borough.<Log, String>sink(Log.class, partition, PATIENT, Log::append);
  }

  private static Future<Void> pump(WriteStream<String> sink, Iterator<String> lines) {
    while (lines.hasNext() && !sink.writeQueueFull()) {
      sink.write(lines.next());
    }
    return !lines.hasNext() ? sink.end()
        : Future.<Void>future(drained -> sink.drainHandler(drained::tryComplete)).compose(now -> pump(sink, lines));
  }

  private Future<Void> poll(WriteStream<String> sink, Iterator<String> lines) {
    while (lines.hasNext() && !sink.writeQueueFull()) {
      sink.write(lines.next());
    }
    return !lines.hasNext() ? sink.end() : vertx.timer(10).compose(now -> poll(sink, lines));
  }

  /** Refuses a request after its first buffer. */
  public static final class Busy extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      ReadStream<Buffer> body = request.payload().stream("body");
      return Future.future(refused -> body.exceptionHandler(reset -> { }).handler(first -> {
        body.pause();
        refused.tryFail(new HandlerException(503, "BUSY", "try again"));
      }).resume());
    }
  }

  public static final class Count extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      ReadStream<Buffer> body = request.payload().stream("body");
      Future<Long> bytes = body.collect(Collectors.summingLong(Buffer::length));
      body.resume();
      return bytes.map(count -> Payload.of(count + " bytes"));
    }
  }

  public interface Log {
    void append(List<String> batch);

    Future<Integer> count();
  }

  public static final class LogActor extends ServiceActor implements Log {
    private final Value<Integer> count = declareValue("count", Integer.class, 0);

    @Override
    public void append(List<String> batch) {
      if (batch.contains("")) {
        throw new HandlerException(422, "EMPTY", "a line is empty");
      }
      count.update(last -> last + batch.size());
    }

    @Override
    public Future<Integer> count() {
      return Future.succeededFuture(count.get());
    }
  }

  /** Gives buffers of 1,000 bytes, and begins again for each handler, as the adapter of a cold publisher does. */
  private static final class Rewinding implements ReadStream<Buffer> {
    private final Context context;
    private final int buffers;
    private Handler<Buffer> handler;
    private Handler<Void> endHandler;
    private int left;
    private long demand;

    Rewinding(Context context, int buffers) {
      this.context = context;
      this.buffers = buffers;
    }

    private void emit(Void now) {
      while (handler != null && demand > 0 && left > 0) {
        demand--;
        left--;
        handler.handle(Buffer.buffer(new byte[1_000]));
      }
      if (handler != null && demand > 0) {
        handler = null;
        endHandler.handle(null);
      }
    }

    @Override
    public Rewinding handler(Handler<Buffer> next) {
      handler = next;
      left = buffers;
      return fetch(0);
    }

    @Override
    public Rewinding endHandler(Handler<Void> next) {
      endHandler = next;
      return this;
    }

    @Override
    public Rewinding exceptionHandler(Handler<Throwable> next) {
      return this;
    }

    @Override
    public Rewinding pause() {
      demand = 0;
      return this;
    }

    @Override
    public Rewinding resume() {
      return fetch(Long.MAX_VALUE);
    }

    @Override
    public Rewinding fetch(long amount) {
      demand += Math.min(amount, Long.MAX_VALUE - demand);
      context.runOnContext(this::emit);
      return this;
    }
  }

  /** Sends a source in a new payload, and waits until Borough has let go of the source. */
  private String send(String partition, ReadStream<Buffer> source) throws Exception {
    Payload payload = Payload.of("").stream("body", source);
    String outcome = outcome(call(() -> borough.request(partition, payload, PATIENT)).map(Payload::body));
    await(payload.sent("body").otherwiseEmpty());
    return outcome;
  }

  private <T> Future<T> call(Supplier<Future<T>> action) {
    return Future.future(result -> context.runOnContext(now -> action.get().onComplete(result)));
  }

  /** Returns a result as text, or what a program can tell of a failure. */
  private static String outcome(Future<?> call) throws Exception {
    try {
      return "" + await(call);
    } catch (HandlerException refusal) {
      return refusal.status() + " " + refusal.reason();
    } catch (BoroughException failure) {
      return failure.code().name();
    } catch (TimeoutException hang) {
      return "no outcome";
    }
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.await(2, TimeUnit.MINUTES);
  }
}
