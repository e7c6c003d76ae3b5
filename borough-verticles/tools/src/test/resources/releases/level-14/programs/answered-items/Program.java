import io.borough.Borough;
import io.borough.Channel;
import io.borough.Exchange;
import io.borough.ItemStream;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.TypedPartition;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Handlers answer items by functions and store them by putAll. The status shows their trouble. */
public final class Program {
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public record Line(String text) {}

  public record Ack(String text) {}

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setDataDir(Path.of(folder, "node").toString()).setShards(1)
        .setTransport(Transport.SOCKETS).setHttpPort(0).setRequestTimeoutMs(60_000);
    Vertx vertx = Vertx.vertx();
    Borough borough = Borough.create(vertx, options);
    try {
      await(borough.start());
      putAll(borough, report);
      answerBatches(borough, report);
      answerEach(borough, report);
      resend(vertx, borough, report);
      shareSource(borough, report);
      leaveTimeoutOut(borough, report);
    } finally {
      await(borough.stop().eventually(vertx::close));
    }
  }

  private static void putAll(Borough borough, BiConsumer<String, String> report) throws Exception {
    Partition partition = borough.partition("words");
    TypedPartition<String, String> words = partition.as(Codec.string(), Codec.string());
    long revision = await(words.putAll(List.of("apple", "banana", "avocado"), word -> word.substring(0, 1)));
    report.accept("putAll of values", await(words.get("a")) + " and " + await(words.get("b")));
    report.accept("putAll of values", "have its revision: " + List.of(
        await(partition.getEntry(Buffer.buffer("a"))).revision() == revision,
        await(partition.getEntry(Buffer.buffer("b"))).revision() == revision));
    await(words.putAll(Map.of("b", "berry", "c", "cherry")));
    report.accept("putAll of a map", await(words.get("b")) + " and " + await(words.get("c")));
    report.accept("putAll of nothing", outcome(words.putAll(Map.of()).map("written")));
    report.accept("putAll whose function throws", outcome(words.putAll(List.of("date", ""),
        word -> word.substring(0, 1))) + ", and stores " + await(words.get("d")));
    List<String> many = IntStream.range(0, 100).mapToObj(number -> "k" + number + "x".repeat(100_000)).toList();
    report.accept("putAll of too much", outcome(words.putAll(many, word -> word.substring(0, 3))) + ", and stores "
        + await(words.get("k10")));
  }

  private static void answerBatches(Borough borough, BiConsumer<String, String> report) throws Exception {
    List<Integer> sizes = new CopyOnWriteArrayList<>();
    deploy(borough, "log/*", request -> request.answerBatches(Line.class, Ack.class, lines -> {
      sizes.add(lines.size());
      return request.partition().as(Codec.string(), Codec.of(Line.class)).putAll(lines, Line::text)
          .map(stored -> lines.stream().map(line -> new Ack(line.text())).toList());
    }));
    List<Line> lines = IntStream.range(0, 1_000).mapToObj(number -> new Line("line " + number)).toList();
    Exchange<Line, Ack> log = borough.exchange("log/a", Line.class, Ack.class, patient());
    Future<List<Ack>> acks = log.collect(Collectors.toList());
    await(log.writeAll(streamOf(lines)));
    report.accept("batches", "answer each item in order: "
        + await(acks).equals(lines.stream().map(line -> new Ack(line.text())).toList()));
    report.accept("batches",
        "have 1 to 512 items: " + (Collections.min(sizes) >= 1 && Collections.max(sizes) <= 512));
    report.accept("batches",
        "have stored " + await(borough.partition("log/a").as(Codec.string(), Codec.of(Line.class)).get("line 999")));
    report.accept("a request that is no exchange", outcome(borough.request("log/b",
        Payload.of("").items("body", Line.class, streamOf(lines.subList(0, 2))), patient())
        .compose(reply -> reply.items("body", Ack.class).collect(Collectors.toList()))));
    report.accept("a request without items", outcome(borough.request("log/b", Payload.of(""), patient())));

    deploy(borough, "wrong/*", request -> request.answerBatches(Line.class, Ack.class,
        batch -> switch (batch.get(0).text()) {
          case "too few" -> Future.succeededFuture(List.of());
          case "too many" -> Future.succeededFuture(List.of(new Ack("one"), new Ack("two")));
          case "a null list" -> Future.succeededFuture(null);
          default -> null;
        }));
    for (String text : List.of("too few", "too many", "a null list", "no future")) {
      report.accept("a function of batches that gives", text + ": " + answers(borough, "wrong/a", text));
    }
  }

  private static void answerEach(Borough borough, BiConsumer<String, String> report) throws Exception {
    deploy(borough, "each/*", request -> request.answerEach(Line.class, Ack.class, line -> switch (line.text()) {
      case "refused" -> Future.failedFuture(new HandlerException(422, "REFUSED", "not this line"));
      case "faulty" -> throw new IllegalStateException("a fault");
      case "null" -> Future.succeededFuture(null);
      default -> Future.succeededFuture(new Ack(line.text()));
    }));
    for (String second : List.of("two", "refused", "faulty", "null")) {
      report.accept("a function of one item", second + ": " + answers(borough, "each/a", "one", second, "three"));
    }
    deploy(borough, "buffers/*", request -> Future.succeededFuture(
        Payload.of(thrown(() -> request.answerEach(Buffer.class, Ack.class, bytes -> null)))));
    report.accept("buffers as items", outcome(borough.request("buffers/a",
        Payload.of("").items("body", Line.class, streamOf(List.of())), patient()).map(Payload::body)));

    deploy(borough, "faulty/*", request -> Future.failedFuture(new IllegalStateException("a fault")));
    report.accept("a handler that fails", outcome(borough.request("faulty/a", Payload.of(""), patient())));
    report.accept("a handler that fails", "in the status: "
        + shown(borough, "/status", "/nodes/0/handlerFailures", "faulty/*", "code", "count", "#ageMs"));
    report.accept("a handler that fails", "among the calls: "
        + shown(borough, "/calls/failures", "/handlerFailures", "faulty/*", "kind", "method",
            "partition", "exception", "message", "#at", "#node", "#time"));
  }

  /** The first handler leaves an item unanswered, and is replaced. */
  private static void resend(Vertx vertx, Borough borough, BiConsumer<String, String> report) throws Exception {
    Promise<Void> held = Promise.promise();
    String first = deploy(borough, "moved/*", request -> request.answerEach(Line.class, Ack.class, line -> {
      if (line.text().equals("held")) {
        held.tryComplete();
        return Promise.<Ack>promise().future();
      }
      return Future.succeededFuture(new Ack(line.text()));
    }));
    Exchange<Line, Ack> exchange = borough.exchange("moved/a", Line.class, Ack.class, patient());
    Future<List<Ack>> acks = exchange.collect(Collectors.toList());
    await(exchange.write(new Line("before")));
    exchange.write(new Line("held"));
    await(held.future());
    await(vertx.undeploy(first));
    deploy(borough, "moved/*", request -> request.answerEach(Line.class, Ack.class,
        line -> Future.succeededFuture(new Ack(line.text() + ", from item " + request.exchange().firstItem()))));
    await(exchange.end());
    report.accept("a break", outcome(acks));
    report.accept("a break", "in the status: " // the pattern is empty if the item was sent again between the handlers
        + shown(borough, "/status", "/nodes/0/resends", "", "#pattern", "#code", "#count", "#ageMs"));
  }

  private static void shareSource(Borough borough, BiConsumer<String, String> report) throws Exception {
    Channel<Buffer> source = Channel.create();
    Promise<Void> reading = Promise.promise();
    deploy(borough, "reader/*", request -> {
      Promise<Payload> reply = Promise.promise();
      Buffer bytes = Buffer.buffer();
      request.payload().stream("body").exceptionHandler(reply::tryFail)
          .endHandler(end -> reply.tryComplete(Payload.of(bytes.toString()))).handler(part -> {
            bytes.appendBuffer(part);
            reading.tryComplete();
          });
      return reply.future();
    });
    source.write(Buffer.buffer("all "));
    Future<Payload> first = borough.request("reader/a", Payload.of("").stream("body", source.reader()), patient());
    await(reading.future());
    report.accept("a source with two calls",
        "the second gets " + outcome(borough.partition("films").putBlob(Buffer.buffer("a"), source.reader())));
    source.end(Buffer.buffer("of it"));
    report.accept("a source with two calls", "the first gets " + outcome(first.map(Payload::body)));
    report.accept("an upload that may yield", outcome(borough.partition("films")
        .putBlob(Buffer.buffer("b"), streamOf(List.of(Buffer.buffer(new byte[300_000]))))));
  }

  private static void leaveTimeoutOut(Borough borough, BiConsumer<String, String> report) throws Exception {
    Promise<Duration> left = Promise.promise();
    deploy(borough, "timed/*", request -> {
      left.tryComplete(Duration.between(Instant.now(), request.deadline()));
      return Future.succeededFuture(Payload.of(""));
    });
    await(borough.sender("timed/a", new RequestOptions().setIdempotent(true)).write("text"));
    report.accept("a sender whose options have no timeout",
        "has more than a request's five seconds: " + (await(left.future()).toSeconds() > 5));
  }

  private static String deploy(Borough borough, String pattern, Function<Request, Future<Payload>> work)
      throws Exception {
    return await(borough.deploy(pattern, () -> new Handler(work), new DeploymentOptions()));
  }

  private static final class Handler extends RequestVerticle {
    private final Function<Request, Future<Payload>> work;

    Handler(Function<Request, Future<Payload>> work) {
      this.work = work;
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return work.apply(request);
    }
  }

  /** Returns the answers of an exchange, and how it has ended. */
  private static String answers(Borough borough, String partition, String... texts) throws Exception {
    List<String> answers = new CopyOnWriteArrayList<>();
    Promise<String> end = Promise.promise();
    Exchange<Line, Ack> exchange = borough.exchange(partition, Line.class, Ack.class, patient());
    exchange.exceptionHandler(end::tryFail).endHandler(ended -> end.tryComplete("the end"))
        .handler(ack -> answers.add(ack.text()));
    exchange.writeAll(streamOf(Stream.of(texts).map(Line::new).toList()));
    String outcome = outcome(end.future());
    return answers + ", then " + outcome;
  }

  /** Awaits an item whose pattern begins with a text. Returns its fields, and whether those with # are present. */
  private static String shown(Borough borough, String path, String list, String pattern, String... fields)
      throws Exception {
    URI url = URI.create("http://127.0.0.1:" + await(borough.ring()).nodes().get(0).httpPort() + path);
    for (int attempt = 0; attempt < 1_200; attempt++) {
      JsonObject answer = new JsonObject(HTTP.send(HttpRequest.newBuilder(url).timeout(Duration.ofMinutes(2)).build(),
          HttpResponse.BodyHandlers.ofString()).body());
      for (Object each : (JsonArray) JsonPointer.from(list).queryJsonOrDefault(answer, new JsonArray())) {
        if (each instanceof JsonObject item && item.getString("pattern").startsWith(pattern)) {
          return Stream.of(fields).map(field -> field + " " + (field.startsWith("#")
              ? item.getValue(field.substring(1)) != null : item.getValue(field))).toList().toString();
        }
      }
      Thread.sleep(50);
    }
    throw new IllegalStateException(path + " has no " + pattern + " in " + list);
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

  private static String thrown(Runnable call) {
    try {
      call.run();
      return "nothing";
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
