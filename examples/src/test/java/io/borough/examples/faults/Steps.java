package io.borough.examples.faults;

import io.borough.Page;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.Task;
import io.borough.TaskResult;
import io.borough.Value;
import io.vertx.core.Future;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;

/** An order of three steps, each of which is a task that calls the {@link StepServer}. */
public interface Steps {
  int COUNT = 3;

  /** Starts the first step. */
  Future<Void> begin();

  /** Returns the server's receipt for each turn of a result that has taken effect. */
  @Shared
  Future<List<String>> receipts();

  /** The order's actor. It has no defence of its own against repeated results. */
  final class Actor extends ServiceActor implements Steps {
    private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Value<Long> ended = declareValue("ended", Long.class, 0L);
    private final Table<Long, String> receipts = declareTable("receipts", Long.class, String.class);

    static Future<Payload> charge(Task task) {
      return call("charge", task.partition(), task.key(), task.id()).map(Payload::of);
    }

    private static Future<String> call(String action, String order, String step, String id) {
      URI uri = URI.create("%s/%s?order=%s&step=%s&id=%s".formatted(System.getenv(SagaNode.STEPS), action, order, step,
          id));
      return Future.fromCompletionStage(HTTP.sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()))
          .map(HttpResponse::body);
    }

    @Override
    public Future<Void> begin() {
      turn().startTask("1", "step", null);
      return Future.succeededFuture();
    }

    @Override
    protected Future<Void> taskEnded(TaskResult result) {
      receipts.put(ended.update(count -> count + 1), result.payload().body());
      int step = Integer.parseInt(result.key());
      if (step < COUNT) {
        turn().startTask(Integer.toString(step + 1), "step", null);
      }
      return call("ended", turn().partition(), result.key(), result.id()).mapEmpty(); // which may keep the turn open
    }

    @Override
    public Future<List<String>> receipts() {
      return receipts.page(100).map(Page::values);
    }
  }
}
