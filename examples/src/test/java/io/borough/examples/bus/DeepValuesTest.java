package io.borough.examples.bus;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.Exchange;
import io.borough.Page;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.TableDeclaration;
import io.borough.Value;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.Deploy;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.web.BoroughWeb;
import io.borough.workflows.Flow;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A value of 200 levels works by every way, a deeper one is refused, and one that is stored already is still read. */
@NodeTest
@BoroughTest(callSeconds = 60)
class DeepValuesTest {
  private static final int LIMIT = 200;
  private static final String[] JSON = {"Content-Type", "application/json"};
  private static final TableDeclaration<String, JsonObject> ROWS =
      TableDeclaration.of("rows", String.class, JsonObject.class);

  private Borough node;
  private Vertx vertx;
  private HttpApi gateway;
  private HttpApi web;
  private HttpServer server;

  interface Shelf {
    void put(String key, JsonObject value);

    void grow(String where, int levels);

    @Shared
    Future<Page<String, JsonObject>> page();
  }

  static final class ShelfActor extends ServiceActor implements Shelf {
    private final Table<String, JsonObject> rows = declareTable(ROWS);
    private final Value<JsonObject> one = declareValue("one", JsonObject.class, null);

    @Override
    public void put(String key, JsonObject value) {
      rows.put(key, value);
    }

    @Override
    public void grow(String where, int levels) {
      switch (where) {
        case "row" -> rows.put("a", nested(levels));
        case "value" -> one.set(nested(levels));
        case "entry" -> turn().as(Codec.string(), Codec.json()).put("a", nested(levels));
        default -> turn().send("shelf/other", Payload.of(nested(levels)));
      }
    }

    @Override
    public Future<Page<String, JsonObject>> page() {
      return rows.page(9);
    }
  }

  interface Copier {
    Future<JsonObject> copy(int number, JsonObject value);
  }

  interface Copying extends Workflow<JsonObject, JsonObject> {}

  static final class CopyingActor extends WorkflowActor<JsonObject, JsonObject> implements Copying {
    CopyingActor() {
      super(WorkflowDeclaration.named(JsonObject.class, JsonObject.class, CopyingActor::run));
    }

    static JsonObject run(Flow flow, JsonObject input) {
      flow.callVoid("put", Shelf.class, "shelf/run", shelf -> shelf.put("a", input)).await();
      return flow.callTask("copy", Copier.class, copier -> copier.copy(1, input)).await();
    }
  }

  @Configure
  static void configure(BoroughOptions options) {
    options.setHttpPort(0);
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    node.tasks(Copier.class, task -> (number, value) -> Future.succeededFuture(value), new TaskOptions());
    node.view("deep", 1, "shelf/*", ViewFunction.ofTable(ROWS, (partition, row) -> List.of(ViewRow.of(partition,
        row.value()))));
    return Future.all(node.deployService("shelf/*", Shelf.class, ShelfActor::new, new ActorOptions()),
        node.deployService("copying/*", Copying.class, CopyingActor::new, new ActorOptions()),
        FunctionHandler.deploy(node,
            request -> request.answerEach(JsonObject.class, JsonObject.class, Future::succeededFuture)));
  }

  @BeforeEach
  void serve(BoroughCluster cluster) {
    node = cluster.node(0).borough();
    vertx = cluster.node(0).vertx();
    Router router = Router.router(vertx);
    router.get("/socket").handler(BoroughWeb.exchangeHandler(node, "echo"));
    router.get("/:name/rows").handler(
        BoroughWeb.changesHandler(node, "shelf/:name", ROWS, new ChangeOptions().setSnapshot(true)));
    router.post("/:name/:method").handler(BoroughWeb.serviceHandler(node, Shelf.class, "shelf/:name"));
    server = await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1"));
    gateway = new HttpApi("http://127.0.0.1:" + cluster.node(0).httpPort());
    web = new HttpApi("http://127.0.0.1:" + server.actualPort());
  }

  @AfterEach
  void close() {
    await(server.close());
  }

  private static String text(int levels) {
    return "{\"a\":".repeat(levels) + "\"[{\\\"[\"" + "}".repeat(levels);
  }

  private static JsonObject nested(int levels) {
    JsonObject deep = new JsonObject(text(1));
    for (int level = 1; level < levels; level++) {
      deep = JsonObject.of("a", deep.getMap());
    }
    return deep;
  }

  private HttpApi.Answer call(String shelf, String method, String arguments) {
    return gateway.send("POST", "/partitions/shelf%2F" + shelf + "/requests/" + method, arguments, JSON);
  }

  private static void assertRefused(HttpApi.Answer answer) {
    assertThat(answer.body()).contains("INVALID_ARGUMENT", "200 levels");
    assertThat(answer.status()).isEqualTo(400);
  }

  private void assertIsShownEverywhere(String shelf, int levels) {
    assertThat(await(node.service(Shelf.class, "shelf/" + shelf).page()).values().getFirst().encode())
        .isEqualTo(text(levels));
    assertThat(call(shelf, "page", "[]").body()).contains(text(levels));
    assertThat(web.send("POST", "/" + shelf + "/page", "[]", JSON).body()).contains(text(levels));
    assertThat(feed("/" + shelf + "/rows", seen -> seen.contains("}".repeat(levels)) || seen.contains("unreadable")))
        .contains(text(levels));
    await(node.view("deep").awaitCurrent(Duration.ofSeconds(30)));
    for (String path : List.of("/views/deep/rows?encoding=utf8", "/partitions/shelf%2F" + shelf + "/export")) {
      assertThat(gateway.send("GET", path, null).body()).contains("}".repeat(levels));
    }
  }

  private String feed(String path, Predicate<String> isEnough) {
    HttpClient client = vertx.createHttpClient();
    Promise<String> enough = Promise.promise();
    Buffer seen = Buffer.buffer();
    client.request(HttpMethod.GET, server.actualPort(), "127.0.0.1", path).compose(request -> listen(request, chunk -> {
      if (isEnough.test(seen.appendBuffer(chunk).toString())) {
        enough.tryComplete(seen.toString());
      }
    })).onFailure(enough::tryFail);
    return await(enough.future().eventually(() -> client.close()));
  }

  private static Future<?> listen(HttpClientRequest request, Handler<Buffer> chunks) {
    request.response().onSuccess(response -> response.exceptionHandler(closed -> { }).handler(chunks));
    return request.end();
  }

  @Test
  void aValueAtTheLimitIsStoredAndShown() {
    node.service(Shelf.class, "shelf/1").put("a", nested(LIMIT));
    assertThat(call("1", "put", "[\"b\"," + text(LIMIT) + "]").status()).isEqualTo(204);
    assertThat(web.send("POST", "/1/put", "[\"c\"," + text(LIMIT) + "]", JSON).status()).isEqualTo(204);
    assertIsShownEverywhere("1", LIMIT);
  }

  @Test
  void aValueAtTheLimitPassesAWorkflow() {
    await(node.service(Copying.class, "copying/1").start(nested(LIMIT)));
    assertThat(await(Workflows.result(node, Copying.class, "copying/1")).encode()).isEqualTo(text(LIMIT));
    assertThat(gateway.send("GET", "/partitions/copying%2F1/run/result", null).body()).contains(text(LIMIT));
  }

  @Test
  void aRowThatAReleaseHasStoredDeeperIsShown() {
    await(node.partition("shelf/old").put(Buffer.buffer(":rows/a"), Buffer.buffer(text(999))));
    assertIsShownEverywhere("old", 999);
  }

  @Test
  void deeperInputIsRefusedInJavaAndOverHttp() {
    for (int levels : List.of(LIMIT + 1, 997)) {
      String arguments = "[\"a\"," + text(levels) + "]";
      assertRefused(call("2", "put", arguments));
      assertRefused(web.send("POST", "/2/put", arguments, JSON));
      assertRefused(gateway.send("POST", "/partitions/echo/requests", "[".repeat(levels) + "]".repeat(levels), JSON));
      assertThat(List.of(node.request("echo", Payload.of(nested(levels))),
          node.partition("plain").as(Codec.string(), Codec.json()).put("a", nested(levels))))
          .map(call -> failureCode(call)).containsOnly(ErrorCode.INVALID_ARGUMENT);
    }
  }

  @Test
  void aValueThatGrowsTooDeepInATurnIsRefused() {
    for (String where : List.of("row", "value", "entry", "message")) {
      assertRefused(call("3", "grow", "[\"" + where + "\"," + (LIMIT + 1) + "]"));
      assertThat(call("3", "grow", "[\"" + where + "\",5000]").status()).as(where).isEqualTo(400);
    }
  }

  @Test
  void theBusTakesAValueAtTheLimitAndNoDeeperOne() {
    await(node.expose("deep", "shelf/4"));
    DeliveryOptions put = new DeliveryOptions().addHeader("action", "put");
    await(vertx.eventBus().request("deep", JsonObject.of("key", "a", "value", nested(LIMIT)), put));
    Future<?> deeper = vertx.eventBus().request("deep", JsonObject.of("key", "a", "value", nested(LIMIT + 1)), put);
    assertThat(await(deeper.map(200).otherwise(cause -> ((ReplyException) cause).failureCode()))).isEqualTo(400);
  }

  @Test
  void aStreamAndASocketTakeALineAtTheLimitAndNoDeeperOne() {
    Exchange<JsonObject, JsonObject> lines =
        node.exchange("echo", JsonObject.class, JsonObject.class).exceptionHandler(cause -> { }).handler(line -> { });
    await(lines.write(nested(LIMIT)));
    assertThat(failure(lines.write(nested(LIMIT + 1)))).hasMessageContaining("200 levels");

    WebSocketClient client = vertx.createWebSocketClient();
    WebSocket socket = await(client.connect(server.actualPort(), "127.0.0.1", "/socket"));
    Promise<String> answer = Promise.promise();
    Promise<Short> closed = Promise.promise();
    socket.textMessageHandler(answer::tryComplete).closeHandler(end -> closed.complete(socket.closeStatusCode()));
    socket.writeTextMessage(text(LIMIT));
    assertThat(await(answer.future())).contains(text(LIMIT));
    socket.writeTextMessage(text(LIMIT + 1));
    assertThat(await(closed.future())).isEqualTo((short) 4400);
    await(client.close());
  }
}
