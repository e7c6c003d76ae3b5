import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.streams.ReadStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The stream of a refused request can be sent again, and a handler may answer after the beginning of a stream. */
public final class Program {
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);
  private static final Buffer KEY = Buffer.buffer("film");

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    List<Throwable> unhandled = new CopyOnWriteArrayList<>();
    Vertx vertx = Vertx.vertx().exceptionHandler(unhandled::add);
    try {
      Path film = Files.write(Files.createDirectories(Path.of(folder)).resolve("film"), new byte[3_000_000]);
      Supplier<ReadStream<Buffer>> file = () -> vertx.fileSystem().openBlocking(film.toString(), new OpenOptions());
      Borough borough = Borough.create(vertx, new BoroughOptions().setDataDir(folder + "/data").setShards(1)
          .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000)).requestHandler(Program::handle);
      borough.start().await();
      borough.partition("films").putBlob(KEY, file.get()).await();
      report.accept("a file", sendTwice(borough, file.get()));
      report.accept("a blob", sendTwice(borough, borough.partition("films").getBlob(KEY).await()));
      report.accept("a reply's stream", sendTwice(borough, send(borough, "echo", file.get()).await().stream("body")));
      report.accept("an early answer", send(borough, "peek", file.get()).await().body(String.class));
      borough.stop().await();
      report.accept("unhandled failures", unhandled.toString());
    } finally {
      vertx.close().await();
    }
  }

  private static Future<Payload> handle(Request request) {
    ReadStream<Buffer> body = request.payload().stream("body");
    return switch (request.partition().name()) {
      case "echo" -> Future.succeededFuture(Payload.of(null).stream("body", body));
      case "peek" -> Future.future(reply -> body.handler(bytes -> reply.tryComplete(Payload.of("seen"))));
      default -> body.collect(Collectors.summingInt(Buffer::length)).map(length -> Payload.of(length + " bytes"));
    };
  }

  private static String sendTwice(Borough borough, ReadStream<Buffer> stream) {
    return send(borough, "", stream).recover(refused -> send(borough, "count", stream)).await().body(String.class);
  }

  private static Future<Payload> send(Borough borough, String partition, ReadStream<Buffer> stream) {
    return borough.request(partition, Payload.of(null).stream("body", stream), PATIENT);
  }
}
