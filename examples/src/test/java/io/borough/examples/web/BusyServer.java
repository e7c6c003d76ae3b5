package io.borough.examples.web;

import io.borough.Borough;
import io.borough.BoroughVerticle;
import io.borough.Channel;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.examples.web.ServiceRouteTest.Board;
import io.borough.examples.web.ServiceRouteTest.BoardActor;
import io.borough.options.BoroughOptions;
import io.borough.web.BoroughWeb;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.ext.web.Router;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicInteger;

/** A process with a node, whose routes lead to handlers that answer each line. */
final class BusyServer {
  private BusyServer() {}

  /** Answers a line with its length after 200 ms; in the partitions "log/echo…" with the line itself, at once. */
  private static final class Log extends RequestVerticle {
    Log() {
      super("log/*");
    }

    @Override
    protected Future<Payload> handle(Request request) {
      boolean echoes = request.partition().name().startsWith("log/echo");
      Channel<String> answers = request.channel();
      ItemStream<String> lines = request.payload().items("body", String.class);
      lines.exceptionHandler(answers::fail).endHandler(end -> answers.end()).handler(line -> {
        lines.pause();
        (echoes ? answers.write(line) : vertx.timer(200).compose(passed -> answers.write("" + line.length())))
            .onSuccess(taken -> lines.resume());
      });
      return Future.succeededFuture(Payload.of(null).items("body", String.class, answers.reader()));
    }
  }

  public static void main(String[] args) {
    BoroughOptions options = new BoroughOptions().setShards(1);
    options.getRaft().setFsync(false);
    Vertx vertx = Vertx.vertx();
    vertx.deployVerticle(new BoroughVerticle(options)).compose(up -> vertx.deployVerticle(new Log()))
        .compose(deployed -> Borough.shared(vertx).deployService("board/*", Board.class,
            () -> new BoardActor(Future.succeededFuture(), new AtomicInteger()), new DeploymentOptions()))
        .compose(deployed -> vertx.createHttpServer(new HttpServerOptions().setSendBufferSize(16_384))
            .requestHandler(router(vertx)).listen(0, "127.0.0.1"))
        .onSuccess(server -> System.out.println(UploadServer.LISTENING + server.actualPort() + "."))
        .onFailure(cause -> {
          cause.printStackTrace();
          Runtime.getRuntime().halt(1);
        });
  }

  private static Router router(Vertx vertx) {
    Borough borough = Borough.shared(vertx);
    Router router = Router.router(vertx);
    router.get("/exchange/:name").handler(BoroughWeb.exchangeHandler(borough, "log/:name"));
    router.get("/socket/:name").handler(BoroughWeb.uploadSocketHandler(borough, "log/:name"));
    router.post("/stream/:name").handler(BoroughWeb.streamHandler(borough, "log/:name"));
    router.post("/board/:method").handler(BoroughWeb.serviceHandler(borough, Board.class, "board/a"));
    router.get("/memory").handler(routing -> routing.end(usedBytes()));
    router.route().failureHandler(BoroughWeb.failureHandler());
    return router;
  }

  /** Returns the bytes of the live heap and of direct memory. */
  private static String usedBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() + " " + ManagementFactory
        .getPlatformMXBeans(BufferPoolMXBean.class).stream().mapToLong(BufferPoolMXBean::getMemoryUsed).sum();
  }
}
