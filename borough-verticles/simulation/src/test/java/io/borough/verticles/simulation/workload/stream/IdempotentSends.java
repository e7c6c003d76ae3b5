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
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.internal.ContextInternal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Callers send ascending numbers to an idempotent address, whose handler puts each under one key and may have several
 * instances. The handler may see the numbers go back, but never skip. The timeout outlasts every fault, so no send is
 * lost: when the request behind the sends is answered, each was stored, and the key keeps the last number.
 *
 * <p>Some partitions are idle for seconds. Others share a small queue with a partition that fills it, because it has no
 * handler or because its first send is slow. They must lose nothing by that.
 */
public final class IdempotentSends implements Workload {
  private static final Buffer KEY = Buffer.buffer("last");
  private static final int QUESTION = 0;
  private static final long SMALL_QUEUE_BYTES = 256 << 10;
  private static final int FLOOD = 300; // more sends than a small queue holds
  private static final int FEW = 20; // less than the part of a small queue that open sends leave
  private static final long SLOW_MS = 3_000;

  private final Map<String, Series> series = new HashMap<>(); // by partition
  private final List<Series> finished = new ArrayList<>();
  private Users users;
  private Handlers handlers;

  /** The sends to one partition. */
  private final class Series {
    private final String address;
    private final String partition;
    private final int count;
    private final boolean isSlow;
    private final Map<Borough, Set<Integer>> seenByNode = new HashMap<>();
    private final Set<Integer> seen = new TreeSet<>();
    private final Set<Integer> stored = new TreeSet<>();
    private final long begunMs = users.nowMs();
    private int sent; // of a slow series, which its caller may end early
    private boolean repeated;

    Series(String address, String partition, int count, boolean isSlow) {
      this.address = address;
      this.partition = partition;
      this.count = count;
      this.isSlow = isSlow;
    }
  }

  @Override
  public void prepare(Users given) {
    users = given;
    handlers = new Handlers(users, "meter/*", users.random().nextInt(4) == 0 ? 1 : 4, this::serve);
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
    Set<Integer> seen = its.seenByNode.computeIfAbsent(node, first -> new HashSet<>());
    Callers.require(users, its.isSlow || number == 1 || seen.contains(number - 1) || its.stored.contains(number - 1),
        "the sends to " + its.partition + " skip number " + (number - 1));
    seen.add(number);
    boolean isNew = its.seen.add(number);
    its.repeated |= !isNew;
    Future<Payload> stored = request.partition().put(KEY, Buffer.buffer().appendInt(number))
        .onSuccess(revision -> its.stored.add(number)).map(Payload.of(null));
    return its.isSlow && number == 1 && isNew ? stored.compose(IdempotentSends::slowly) : stored;
  }

  /** Uses no timer of the verticle, which an undeployment would cancel. */
  private static Future<Payload> slowly(Payload reply) {
    ContextInternal context = ContextInternal.current();
    return Future.future(later -> context.nettyEventLoop()
        .schedule(() -> context.emit(now -> later.complete(reply)), SLOW_MS, TimeUnit.MILLISECONDS));
  }

  @Override
  public void start(Users same) {
    handlers.startRedeployments();
    users.repeat("idempotent sends", 1_000, this::callAlone);
    users.repeat("idempotent sends beside a stuck partition", 5_000, this::callBesideStuck);
    users.repeat("idempotent sends beside a slow one", 5_000, this::callBesideSlow);
  }

  private Future<Integer> callAlone(Borough node, long id) {
    Series its = newSeries("meter/" + id, "", users.random().nextInt(1, 80), false);
    return atAddress(node, its, BusOptions.DEFAULT_MAX_QUEUED_BYTES, vertx -> sendFrom(1, its))
        .onSuccess(count -> Callers.require(users, its.stored.size() == count,
            "only " + its.stored + " of the " + count + " sends to " + its.partition + " are stored"));
  }

  private Future<Integer> callBesideStuck(Borough node, long id) {
    Series its = newSeries("meter/beside-stuck" + id, "", users.random().nextInt(1, FEW), false);
    return atAddress(node, its, SMALL_QUEUE_BYTES, vertx -> {
      for (int number = 1; number <= FLOOD; number++) {
        vertx.eventBus().send(its.address, number, to("meter-without-handler/" + id));
      }
      return sendFrom(1, its);
    });
  }

  private Future<Integer> callBesideSlow(Borough node, long id) {
    Series its = newSeries("meter/beside-slow" + id, "", users.random().nextInt(1, FEW), false);
    Series slow = newSeries(its.address, "/slow", FLOOD, true);
    return atAddress(node, its, SMALL_QUEUE_BYTES,
        vertx -> Future.<Void>future(sent -> sendPaced(node, slow, sent)).compose(sent -> sendFrom(1, its))
            .compose(answered -> ask(slow)))
        .onSuccess(count -> { // the sends that a break repeats may fill the queue, at their own partition's cost
          Callers.require(users, slow.repeated || slow.seen.size() == slow.sent,
              "only " + slow.seen.size() + " of the sends to " + slow.partition + " have arrived");
        });
  }

  private Series newSeries(String address, String suffix, int count, boolean isSlow) {
    Series its = new Series(address, address + suffix, count, isSlow);
    series.put(its.partition, its);
    return its;
  }

  /** Exposes the address of a series while {@code sends} runs, and checks that the handler has got the whole series. */
  private Future<Integer> atAddress(Borough node, Series its, long maxBytes, Function<Vertx, Future<Void>> sends) {
    BusOptions options =
        new BusOptions().setIdempotent(true).setTimeoutMs(Callers.PATIENT_MS).setMaxQueuedBytes(maxBytes);
    return node.expose(its.address, "meter*", options)
        .compose(address -> sends.apply(Vertx.currentContext().owner()).eventually(address::close))
        .recover(cause -> Callers.unexplained(users, node, "the address " + its.address, cause))
        .map(answered -> {
          assertThat(its.seen).as("the sends to %s that have arrived", its.partition).hasSize(its.count);
          finished.add(its);
          return its.count;
        });
  }

  /** Sends the remaining numbers in bursts, and then the request. */
  private Future<Void> sendFrom(int number, Series its) {
    if (number > its.count) {
      return ask(its);
    }
    Vertx vertx = Vertx.currentContext().owner();
    vertx.eventBus().send(its.address, number, to(its.partition));
    if (users.random().nextInt(3) > 0) {
      return sendFrom(number + 1, its);
    }
    int maxMs = users.random().nextInt(50) == 0 ? 8_000 : 1 << users.random().nextInt(9);
    return vertx.timer(1 + users.random().nextInt(maxMs)).compose(waited -> sendFrom(number + 1, its));
  }

  /** Sends the remaining numbers a few ahead of the handler, until a break. Only the succeeded ones can pile up. */
  private void sendPaced(Borough node, Series its, Promise<Void> sent) {
    Vertx vertx = Vertx.currentContext().owner();
    while (its.sent < Math.min(its.count, its.stored.size() + FEW)) {
      vertx.eventBus().send(its.address, ++its.sent, to(its.partition));
    }
    boolean stalled = users.nowMs() - its.begunMs > Callers.PATIENT_MS; // by sends that were dropped
    if (its.sent == its.count || its.repeated || stalled || !Callers.isUp(users, node)) {
      sent.complete();
    } else {
      vertx.timer(20).onComplete(waited -> sendPaced(node, its, sent), sent::fail);
    }
  }

  /** Completes when the sends of a series have ended. */
  private Future<Void> ask(Series its) {
    Vertx vertx = Vertx.currentContext().owner();
    return vertx.eventBus().request(its.address, QUESTION, to(its.partition)).<Void>mapEmpty()
        .recover(cause -> !mayAskAgain(its, cause) ? Future.failedFuture(cause)
            : vertx.timer(100).compose(waited -> ask(its)));
  }

  /**
   * A request awaits no deployment, and then fails with the unknown outcome of an earlier attempt if it has one. It is
   * not repeated when its leader is overloaded. It gives way like a send when its partition holds most of a full queue.
   */
  private static boolean mayAskAgain(Series its, Throwable cause) {
    return cause instanceof ReplyException reply && (reply.failureCode() == ErrorCode.NO_HANDLER.httpStatus()
        || reply.getMessage().matches("\\{\"code\":\"(CONNECTION|LEADERSHIP)_LOST\".*")
        || reply.failureCode() == ErrorCode.OVERLOADED.httpStatus()
            && (its.isSlow || !reply.getMessage().contains("maxQueuedBytes")));
  }

  private static DeliveryOptions to(String partition) {
    return new DeliveryOptions().addHeader("partition", partition).setSendTimeout(Callers.PATIENT_MS);
  }

  @Override
  public String verify(Users same) {
    for (Series each : finished) {
      assertThat(users.await(node -> node.partition(each.partition).get(KEY)).getInt(0))
          .as("the last value of %s", each.partition).isEqualTo(each.count);
    }
    return finished.stream().mapToInt(each -> each.count).sum() + " idempotent sends";
  }
}
