package io.borough.examples.report;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.junit5.VertxExtension;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the Java code of docs/guide/long-tasks.md. {@link LongTaskRecipeTest} adds the page and the faults. */
@NodeTest
@SmokeTest
@BoroughTest(strict = true, callSeconds = 60)
@ExtendWith(VertxExtension.class)
class ReportTest {
  @Deploy
  static Future<?> deploy(Borough node) {
    return Reports.deploy(node, number -> "line " + number);
  }

  @Test
  void theRouteSendsEachLineAndTheEnd(Borough borough, Vertx vertx) {
    Router router = Router.router(vertx);
    Reports.addRoute(router, borough);
    int port = await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort();
    HttpClientAgent http = vertx.createHttpClient();
    StringBuffer events = new StringBuffer();
    await(http.request(HttpMethod.GET, port, "127.0.0.1", "/reports/17").compose(request ->
        request.send().map(response -> response.handler(events::append))));

    borough.service(Report.class, "report/17").start(2);

    Awaitility.await().atMost(Futures.PATIENCE)
        .untilAsserted(() -> assertThat(events.toString()).containsSubsequence("line 0", "line 1", "done"));
    await(http.close());
  }
}
