package io.borough.verticles.simulation.workload.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.error.ErrorCode;
import io.borough.options.BusOptions;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Callers send ascending numbers to an idempotent address, whose handler puts each under one key. The handler may see
 * the numbers go back, but never skip. The timeout outlasts every fault, so no send is lost: when the request behind
 * the sends is answered, each was stored, and the key keeps the last number.
 */
public final class IdempotentSends implements Workload {
  private static final Buffer KEY = Buffer.buffer("last");
  private static final int QUESTION = 0;

  private final Map<String, Series> series = new HashMap<>(); // by partition
  private final List<Series> finished = new ArrayList<>();
  private Users users;
  private Handlers handlers;

  private record Series(String partition, int count, Map<Borough, Set<Integer>> seen, Set<Integer> stored) {}

  @Override
  public void prepare(Users given) {
    users = given;
    handlers = new Handlers(users, "meter/*", this::serve);
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return handlers.deploy(node);
  }

  private Future<Payload> serve(Borough node, Request request) {
    Series its = series.get(request.partition().name());
    int number = request.payload().<Integer>body();
    if (number == QUESTION) {
      return Future.succeededFuture(Payload.of(null));
    }
    Set<Integer> seen = its.seen().computeIfAbsent(node, first -> new HashSet<>());
    Callers.require(users, number == 1 || seen.contains(number - 1) || its.stored().contains(number - 1),
        "the sends to " + its.partition() + " skip number " + (number - 1));
    seen.add(number);
    return request.partition().put(KEY, Buffer.buffer().appendInt(number))
        .onSuccess(revision -> its.stored().add(number)).map(Payload.of(null));
  }

  @Override
  public void start(Users same) {
    handlers.startRedeployments();
    users.repeat("idempotent sends", 1_000, this::call);
  }

  private Future<Integer> call(Borough node, long id) {
    Series its = new Series("meter/" + id, users.random().nextInt(1, 80), new HashMap<>(), new TreeSet<>());
    series.put(its.partition(), its);
    BusOptions options = new BusOptions().setIdempotent(true).setTimeoutMs(Callers.PATIENT_MS);
    return node.expose(its.partition(), "meter/*", options)
        .compose(address -> sendFrom(1, its).eventually(address::close))
        .recover(cause -> Callers.unexplained(users, node, "the address " + its.partition(), cause))
        .map(answered -> {
          assertThat(its.stored()).as("the stored sends to %s", its.partition()).hasSize(its.count());
          finished.add(its);
          return its.count();
        });
  }

  /** Sends the remaining numbers in bursts, and then the request. */
  private Future<Void> sendFrom(int number, Series its) {
    Vertx vertx = Vertx.currentContext().owner();
    DeliveryOptions options =
        new DeliveryOptions().addHeader("partition", its.partition()).setSendTimeout(Callers.PATIENT_MS);
    if (number > its.count()) {
      return vertx.eventBus().request(its.partition(), QUESTION, options).<Void>mapEmpty()
          .recover(cause -> !lacksHandler(cause) ? Future.failedFuture(cause)
              : vertx.timer(100).compose(waited -> sendFrom(number, its))); // a request awaits no deployment
    }
    vertx.eventBus().send(its.partition(), number, options);
    return users.random().nextInt(3) > 0 ? sendFrom(number + 1, its)
        : vertx.timer(1 + users.random().nextInt(1 << users.random().nextInt(9)))
            .compose(waited -> sendFrom(number + 1, its));
  }

  private static boolean lacksHandler(Throwable cause) {
    return cause instanceof ReplyException reply && reply.failureCode() == ErrorCode.NO_HANDLER.httpStatus();
  }

  @Override
  public String verify(Users same) {
    for (Series each : finished) {
      assertThat(users.await(node -> node.partition(each.partition()).get(KEY)).getInt(0))
          .as("the last value of %s", each.partition()).isEqualTo(each.count());
    }
    return finished.stream().mapToInt(Series::count).sum() + " idempotent sends";
  }
}
