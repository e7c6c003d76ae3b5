import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.options.Transport;
import io.borough.workflows.Flow;
import io.borough.workflows.Step;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Runs have children, await several steps, race, give up and continue, and callers await their results. */
public final class Program {
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setDataDir(Path.of(folder, "node").toString()).setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000).setHttpPort(0);
    Vertx vertx = Vertx.vertx();
    Borough borough = Borough.create(vertx, options);
    try {
      borough.tasks(Agency.class, task -> () -> Future.failedFuture("down"), new TaskOptions().setMaxAttempts(1));
      await(borough.start(() -> borough.deployService("job/*", Job.class, JobActor::new, new ActorOptions())));
      for (String kind : List.of("children", "race", "give-up", "round", "refused", "nothing")) {
        await(job(borough, kind).start(kind));
        report.accept(kind, outcome(Workflows.result(borough, job(borough, kind))));
      }
      report.accept("no run", outcome(Workflows.result(borough, Job.class, "job/none")));
      report.accept("restarting a child", outcome(Workflows.restart(borough, "job/child-1")));
      report.accept("restarting all", "" + await(Workflows.restartAll(borough, "job/ref*")).done());
      await(job(borough, "sleep").start("sleep"));
      report.accept("HTTP", "an open run: " + resultStatus(borough, "sleep", "200"));
      report.accept("HTTP", "a result of null: " + resultStatus(borough, "nothing", "1m"));
      await(Workflows.terminate(borough, "job/sleep"));
      report.accept("terminated", outcome(Workflows.result(borough, job(borough, "sleep"))));
      pages(borough, "GET", "?pattern=job/child-*&state=FAILED", "runs").forEach(run -> report.accept("listed",
          run.getString("partition") + " " + run.getString("state") + " for " + run.getString("parent")));
      pages(borough, "POST", "/restart?pattern=job/sl*", "refused").forEach(run -> report.accept("not restarted",
          run.getString("partition") + " " + run.getString("reason") + ", explained: " + run.containsKey("message")));
    } finally {
      await(borough.stop().eventually(vertx::close));
    }
  }

  public interface Agency {
    Future<String> book();
  }

  public interface Job extends Workflow<String, String> {}

  public static final class JobActor extends WorkflowActor<String, String> implements Job {
    private static final Duration DAY = Duration.ofDays(1);
    private static final WorkflowDeclaration<String, String> JOB =
        WorkflowDeclaration.of(String.class, String.class, JobActor::run);

    public JobActor() {
      super(JOB);
    }

    private static String run(Flow flow, String kind) {
      return switch (kind) {
        case "children" -> children(flow);
        case "race" ->
            "" + flow.first("race", flow.sleep("day", DAY), flow.child("hare", Job.class, "job/hare", "hare")).await();
        case "give-up" -> flow.task("book", Agency.class, Agency::book).giveUpAfter(DAY).await();
        case "round", "round+" -> flow.continueWith(kind + "+");
        case "refused", "declined" -> throw new HandlerException(402, kind.equals("refused") ? "ONE" : "TWO", "no");
        case "sleep" -> "" + flow.sleep("day", DAY).await();
        case "nothing" -> null;
        default -> kind;
      };
    }

    private static String children(Flow flow) {
      List<Step<String>> steps = new ArrayList<>();
      for (String kind : List.of("round", "refused", "declined")) {
        steps.add(flow.child(kind, Job.class, "job/child-" + steps.size(), kind));
      }
      try {
        flow.awaitAll(steps);
        return "no refusal";
      } catch (HandlerException refusal) {
        return steps.get(0).await() + " and the refusal " + refusal.reason();
      }
    }
  }

  private static Job job(Borough borough, String name) {
    return borough.service(Job.class, "job/" + name, patient());
  }

  /** Asks again while the run's actor is too slow for the timeout. */
  private static int resultStatus(Borough borough, String name, String timeout) throws Exception {
    int status = 503;
    for (int attempt = 0; attempt < 300 && status >= 503; attempt++) {
      status = http(borough, "GET", "/partitions/job%2F" + name + "/run/result?timeoutMs=" + timeout).statusCode();
    }
    return status;
  }

  /** Returns the items of one field from all pages of a route below {@code /runs}. */
  private static List<JsonObject> pages(Borough borough, String method, String route, String field) throws Exception {
    List<JsonObject> items = new ArrayList<>();
    String after = "";
    while (after != null) {
      JsonObject page = new JsonObject(http(borough, method, "/runs" + route + "&limit=1&timeoutMs=1m" + after).body());
      page.getJsonArray(field).forEach(item -> items.add((JsonObject) item));
      after = page.containsKey("next") ? "&after=" + page.getString("next") : null;
    }
    return items;
  }

  private static HttpResponse<String> http(Borough borough, String method, String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + await(borough.ring()).nodes().get(0).httpPort() + path);
    return HTTP.send(HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.noBody()).build(),
        HttpResponse.BodyHandlers.ofString());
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
