import io.borough.Borough;
import io.borough.Exchange;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.options.BoroughOptions;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.borough.options.StreamOptions;
import io.borough.options.Transport;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Exchanges at a limit on streams, sends that stay with one instance, and conflicts, as the gateway shows them. */
public final class Program {
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final Buffer KEY = Buffer.buffer("count");

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setDataDir(Path.of(folder, "node").toString()).setShards(1)
        .setTransport(Transport.SOCKETS).setHttpPort(0).setRequestTimeoutMs(60_000)
        .setStream(new StreamOptions().setMaxStreams(8));
    Vertx vertx = Vertx.vertx();
    Borough borough = Borough.create(vertx, options);
    try {
      await(borough.start());
      crowd(borough, report);
      report.accept("idempotent sends", "to workers with sameInstance: "
          + send(vertx, borough, "workers", ThreadingModel.WORKER, new BusOptions()));
      report.accept("idempotent sends", "to event loops: "
          + send(vertx, borough, "loops", ThreadingModel.EVENT_LOOP, new BusOptions()));
      conflict(borough, report);
    } finally {
      await(borough.stop().eventually(vertx::close));
    }
  }

  /** Two exchanges take all streams, since both their ends are on this node. */
  private static void crowd(Borough borough, BiConsumer<String, String> report) throws Exception {
    BlockingQueue<Long> arrived = new LinkedBlockingQueue<>();
    Promise<Void> answer = Promise.promise();
    await(borough.deploy("log/*", () -> new Handler(request -> request.answerEach(Long.class, Long.class, item -> {
      arrived.add(item);
      return answer.future().map(item);
    })), new DeploymentOptions()));
    List<Exchange<Long, Long>> busy = List.of(open(borough), open(borough));
    List<Future<Void>> writes = new CopyOnWriteArrayList<>();
    for (Exchange<Long, Long> exchange : busy) {
      writes.add(exchange.write(1L));
      arrived.poll(2, TimeUnit.MINUTES);
    }
    JsonObject clients = awaitItem(borough, "/status", "/nodes/0/clients", item -> true);
    report.accept("two busy exchanges", "in the status: "
        + List.of(clients.getString("pattern"), clients.getLong("exchanges"), clients.getLong("sockets")));
    report.accept("a further exchange", "beside busy ones: " + outcome(open(borough, 500).write(2L)));
    JsonObject refusal = awaitItem(borough, "/status", "/nodes/0/refusals", item -> true);
    report.accept("a further exchange", "in the status: "
        + List.of(refusal.getString("limit"), Math.min(1, refusal.getLong("count")),
            refusal.getLong("ageMs") >= 0));
    answer.complete();
    await(Future.all(writes));
    report.accept("a further exchange", "beside idle ones is answered: " + isAnswered(() -> open(borough).end(3L)));
  }

  /** An exchange counts as idle only a moment after its answer. */
  private static boolean isAnswered(Callable<Future<Void>> write) throws Exception {
    for (int attempt = 0; attempt < 1_200; attempt++) {
      String outcome = outcome(write.call().map("answered"));
      if (!outcome.equals("OVERLOADED")) {
        return outcome.equals("answered");
      }
      Thread.sleep(50);
    }
    return false;
  }

  private static Exchange<Long, Long> open(Borough borough) {
    return open(borough, 3_600_000);
  }

  /** An exchange that is refused asks again until its timeout. */
  private static Exchange<Long, Long> open(Borough borough, long timeoutMs) {
    return borough.exchange("log/a", Long.class, Long.class, new RequestOptions().setTimeoutMs(timeoutMs))
        .exceptionHandler(failure -> {}).handler(answer -> {});
  }

  /** No send is answered before all have arrived, so all are in flight together. */
  private static String send(Vertx vertx, Borough borough, String name, ThreadingModel threads, BusOptions options)
      throws Exception {
    Set<String> instances = ConcurrentHashMap.newKeySet();
    List<Object> bodies = new CopyOnWriteArrayList<>();
    CountDownLatch arrived = new CountDownLatch(8);
    Promise<Void> answer = Promise.promise();
    await(borough.deploy(name + "/*", () -> {
      String instance = UUID.randomUUID().toString();
      return new Handler(request -> {
        instances.add(instance);
        bodies.add(request.payload().body());
        arrived.countDown();
        return answer.future().map(all -> Payload.of(null));
      });
    }, new DeploymentOptions().setThreadingModel(threads).setInstances(4)));
    await(borough.expose(name, name + "/*", options.setIdempotent(true).setTimeoutMs(60_000)));
    for (int i = 0; i < 8; i++) {
      vertx.eventBus().send(name, i, new DeliveryOptions().addHeader("partition", name + "/1"));
    }
    arrived.await(50, TimeUnit.SECONDS);
    String result = bodies + " at " + instances.size() + " instance";
    answer.complete();
    return result;
  }

  private static void conflict(Borough borough, BiConsumer<String, String> report) throws Exception {
    Partition counter = borough.partition("counter");
    await(Future.all(IntStream.range(0, 20).mapToObj(writer -> counter.transact(transaction -> transaction.get(KEY)
        .map(old -> transaction.put(KEY, Buffer.buffer("" + (old == null ? 1 : Long.parseLong("" + old) + 1))))))
        .toList()));
    report.accept("transactions of one key", "count to " + await(counter.get(KEY)));
    Partition taken = borough.partition("taken");
    await(taken.put(KEY, KEY));
    JsonObject load = null;
    for (int attempt = 0; attempt < 1_200 && load == null; attempt++) { // a rate lasts only for seconds
      await(Future.all(IntStream.range(0, 20)
          .mapToObj(writer -> taken.compareAndPut(KEY, KEY, 0).otherwiseEmpty()).toList()));
      load = item(borough, "/hot", "/hot",
          item -> item.getString("partition").equals("taken") && item.getDouble("refusedWritesPerSecond") > 0);
      Thread.sleep(load == null ? 50 : 0);
    }
    report.accept("refused writes", "are conflicts: "
        + load.getDouble("conflictsPerSecond").equals(load.getDouble("refusedWritesPerSecond")));
    report.accept("refused writes", "are among the writes in the status: " + (awaitItem(borough, "/status", "/nodes",
        node -> node.getLong("refusedWrites", 0L) >= 20 && node.getLong("writes") > node.getLong("refusedWrites"))
        != null));
  }

  private static JsonObject awaitItem(Borough borough, String path, String list, Predicate<JsonObject> wanted)
      throws Exception {
    for (int attempt = 0; attempt < 1_200; attempt++) {
      JsonObject item = item(borough, path, list, wanted);
      if (item != null) {
        return item;
      }
      Thread.sleep(50);
    }
    throw new IllegalStateException(path + " lacks the awaited item in " + list);
  }

  /** Returns the first wanted item of a list in the gateway's answer, or null. */
  private static JsonObject item(Borough borough, String path, String list, Predicate<JsonObject> wanted)
      throws Exception {
    URI url = URI.create("http://127.0.0.1:" + await(borough.ring()).nodes().get(0).httpPort() + path);
    JsonObject answer = new JsonObject(HTTP.send(HttpRequest.newBuilder(url).timeout(Duration.ofMinutes(2)).build(),
        HttpResponse.BodyHandlers.ofString()).body());
    return ((JsonArray) JsonPointer.from(list).queryJsonOrDefault(answer, new JsonArray())).stream()
        .map(JsonObject.class::cast).filter(wanted).findFirst().orElse(null);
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
