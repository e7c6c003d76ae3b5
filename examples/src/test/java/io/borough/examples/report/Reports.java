package io.borough.examples.report;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.options.TaskOptions;
import io.borough.web.BoroughWeb;
import io.borough.web.FeedResponses;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import java.util.function.IntFunction;

/** The task and the route of docs/guide/long-tasks.md. */
final class Reports {
  private Reports() {}

  // snippet: long-task
  interface Author {
    void write(int count);
  }

  static Author attempt(Report report, IntFunction<String> slowWork) {
    return count -> {
      for (int number = report.written(); number < count; number++) {
        if (!report.append(number, slowWork.apply(number))) {
          throw new IllegalStateException("another attempt is ahead"); // a HandlerException would end the task
        }
      }
    };
  }

  static Future<?> deploy(Borough node, IntFunction<String> slowWork) {
    node.tasks(Author.class, task -> attempt(node.service(Report.class, task.partition()), slowWork),
        new TaskOptions().setTimeoutMs(3_600_000).setMaxAttempts(20));
    return node.deployService("report/*", Report.class, ReportActor::new);
  }
  // end

  static void addRoute(Router router, Borough borough) {
    // snippet: long-task-route
    router.getWithRegex("/reports/(?<id>\\w{1,40})").handler(web ->
        FeedResponses.pipe(web.request(), borough.partition("report/" + web.pathParam("id")), ReportActor.LINES,
            new ChangeOptions().setSnapshot(true).setStartOver(true)));
    router.get("/borough.js").handler(BoroughWeb.clientHandler());
    // end
  }
}
