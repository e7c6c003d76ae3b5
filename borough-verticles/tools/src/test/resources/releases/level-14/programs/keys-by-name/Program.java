import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.TaskResult;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.options.Transport;
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** The keys by name and the derived ids that every new cluster gives, and the signals that runs have not read. */
public final class Program {
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final BlockingQueue<String> KEYS = new LinkedBlockingQueue<>();
  private static final Signal<String> REPLY = Signal.of("reply", String.class);
  private static final Signal<String> NOTE = Signal.of("note", String.class);
  private static final Signal<String> CLOSE = Signal.of("close", String.class);

  public interface Order extends Workflow<String, Void> {
    Future<Void> tell(String signal);
  }

  public interface Bank {
    Future<Void> pay(String what);

    Future<Void> transfer(String what);
  }

  public interface Till {
    Future<Void> book(String what);

    Future<Void> startOrder(String partition);

    Future<Void> derive(String text, boolean other);
  }

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setDataDir(Path.of(folder, "node").toString()).setShards(1)
        .setTransport(Transport.SOCKETS).setHttpPort(0).setRequestTimeoutMs(60_000);
    Vertx vertx = Vertx.vertx();
    Borough borough = Borough.create(vertx, options);
    try {
      await(borough.start());
      borough.tasks(Bank.class, task -> new FakeBank(task.id()), new TaskOptions());
      await(borough.deployService("till/*", Till.class, TillActor::new, new ActorOptions()));
      await(borough.deployService("order/*", Order.class, OrderActor::new, new ActorOptions()));
      await(till(borough, "inlet").startOrder("order/1"));
      reportKeys("keys by name", 6, report);
      await(till(borough, "a").derive("invoice 17", false));
      reportKeys("derived ids", 3, report);
      await(till(borough, "b").derive("invoice 17", true));
      reportKeys("derived ids with other partitions, keys, methods and arguments", 3, report);
      report.accept("an empty text", outcome(till(borough, "a").derive("", false)));
      leaveUnread(borough, report);
    } finally {
      await(borough.stop().eventually(vertx::close));
    }
  }

  private static void reportKeys(String subject, int count, BiConsumer<String, String> report) throws Exception {
    for (int step = 0; step < count; step++) {
      report.accept(subject, "" + KEYS.poll(2, TimeUnit.MINUTES));
    }
  }

  private static void leaveUnread(Borough borough, BiConsumer<String, String> report) throws Exception {
    report.accept("the unread signals of no run", outcome(Workflows.unreadSignals(borough, "order/none")));
    for (String end : List.of("closed", "cancelled", "terminated")) {
      String partition = "order/" + end;
      Order order = borough.service(Order.class, partition, patient());
      await(order.start("listener"));
      for (String signal : List.of("reply", "note", "note")) {
        await(order.tell(signal));
      }
      report.accept("a run that is " + end, "while open: " + outcome(Workflows.unreadSignals(borough, partition)));
      await(end.equals("closed") ? order.tell("close")
          : end.equals("cancelled") ? order.cancel() : Workflows.terminate(borough, partition));
      report.accept("a run that is " + end,
          await(order.status()).state() + ": " + outcome(Workflows.unreadSignals(borough, partition)));
    }
    String url = "http://127.0.0.1:" + await(borough.ring()).nodes().get(0).httpPort()
        + "/runs?pattern=order/c*&timeoutMs=60000";
    for (String after = ""; after != null; ) {
      JsonObject page = new JsonObject(HTTP.send(HttpRequest.newBuilder(URI.create(url + after))
          .timeout(Duration.ofMinutes(2)).build(), HttpResponse.BodyHandlers.ofString()).body());
      page.getJsonArray("runs").stream().map(JsonObject.class::cast).forEach(run -> report.accept("GET /runs",
          run.getString("partition") + " from " + run.getString("home") + ": " + run.getJsonObject("unreadSignals")));
      String next = page.getString("next");
      after = next == null ? null : "&after=" + URLEncoder.encode(next, StandardCharsets.UTF_8);
    }
  }

  private record FakeBank(String key) implements Bank {
    @Override
    public Future<Void> pay(String what) {
      return enter(what, key);
    }

    @Override
    public Future<Void> transfer(String what) {
      return enter(what + " by transfer", key);
    }
  }

  public static final class TillActor extends ServiceActor implements Till {
    @Override
    public Future<Void> book(String what) {
      turn().callTask("fee", Bank.class, bank -> bank.pay("the fee of " + what));
      return enter(what, turn().id());
    }

    @Override
    protected Future<Void> taskEnded(TaskResult result) {
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> startOrder(String partition) {
      turn().setCause("record 17");
      turn().send(Order.class, partition, run -> run.start(partition));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> derive(String text, boolean other) {
      turn().deriveNextId(text).callTask(other ? "other" : "task", Bank.class,
          bank -> other ? bank.transfer("another task") : bank.pay("a task"));
      turn().deriveNextId(text + ", its message").send(Till.class, other ? "till/d" : "till/c",
          till -> till.book(other ? "another message" : "a message"));
      return Future.succeededFuture();
    }
  }

  public static final class OrderActor extends WorkflowActor<String, Void> implements Order {
    private static final WorkflowDeclaration<String, Void> ORDER =
        WorkflowDeclaration.named(String.class, Void.class, OrderActor::run).signals(REPLY, NOTE, CLOSE);

    public OrderActor() {
      super(ORDER);
    }

    private static Void run(Flow flow, String who) {
      if (who.equals("listener")) {
        flow.signal(REPLY);
        flow.signal(CLOSE).await();
      } else if (who.equals("child")) {
        flow.callTask("task", Bank.class, bank -> bank.pay("the task of the child")).await();
      } else {
        flow.callTask("task", Bank.class, bank -> bank.pay("a task")).undo(bank -> bank.pay("an undo")).await();
        flow.call("call", Till.class, "till/of-" + who, till -> till.book("a call")).await();
        flow.child("child", Order.class, "order/of-" + who, "child").await();
        flow.callTask("last", Bank.class, bank -> bank.transfer("a task")).await();
        throw new HandlerException(409, "CALLED_OFF", "nobody comes");
      }
      return null;
    }

    @Override
    public Future<Void> tell(String signal) {
      return deliver(signal.equals("reply") ? REPLY : signal.equals("note") ? NOTE : CLOSE, "text");
    }
  }

  private static Future<Void> enter(String what, String key) {
    KEYS.add(what + " " + key);
    return Future.succeededFuture();
  }

  private static Till till(Borough borough, String name) {
    return borough.service(Till.class, "till/" + name, patient());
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
