package io.borough.verticles.simulation.workload.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.Entry;
import io.borough.Exchange;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.Request;
import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Exchanges send numbers to a handler that stores each one and then answers it. The answers come once and in order,
 * also to a reader that pauses, and each answered number is stored. An exchange outlasts every fault: it fails only
 * with its caller's node, or if it finds no handler before its first answer. That holds with several instances, beside
 * slow partitions, beside stuck ones whose exchanges must time out, and beside {@link IdleExchanges}.
 */
public final class Exchanges implements Workload {
  private static final long STUCK_TIMEOUT_MS = 5_000;

  private final List<Call> calls = new ArrayList<>();
  private Users users;
  private Handlers handlers;
  private IdleExchanges idle;

  /** How a partition's handler works. A stuck one never answers the last item. */
  private enum Pace { HEALTHY, SLOW, STUCK }

  @Override
  public void prepare(Users given) {
    users = given;
    idle = new IdleExchanges(users);
    handlers = new Handlers(users, "exchange/*", users.random().nextInt(1, 5), (node, request) ->
        request.partition().name().equals(IdleExchanges.PARTITION) ? IdleExchanges.serve(request)
            : Future.succeededFuture(serve(request)));
  }

  @Override
  public void configure(BoroughOptions options) {
    options.getStream().setMaxStreams(IdleExchanges.MAX_STREAMS);
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return handlers.deploy(node);
  }

  private Payload serve(Request request) {
    Call call = calls.get(Integer.parseInt(request.partition().name().substring("exchange/".length())));
    Exchange.Position position = request.exchange();
    call.ids.add(position.id());
    Callers.require(users, call.ids.size() == 1, call.partition + " has the ids " + call.ids);
    List<Integer> taken = new ArrayList<>();
    ItemStream<Integer> items = request.payload().items("body", Integer.class);
    Channel<Integer> answers = request.channel();
    items.exceptionHandler(answers::fail).endHandler(end -> answers.end()).handler(item -> {
      long number = position.firstItem() + taken.size();
      Callers.require(users, item == number, call.partition + " gives item " + item + " the number " + number);
      taken.add(item);
      items.pause();
      call.work(item).compose(worked -> request.partition().put(keyOf(item), keyOf(item)))
          .compose(revision -> answers.write(item))
          .onComplete(written -> items.resume(), answers::fail);
    });
    return Payload.of(null).items("body", Integer.class, answers.reader());
  }

  private static Buffer keyOf(int item) {
    return Buffer.buffer().appendInt(item);
  }

  @Override
  public void start(Users same) {
    handlers.startRedeployments();
    idle.start();
    repeat("exchange", 1_000, Pace.HEALTHY);
    repeat("slow exchange", 3_000, Pace.SLOW);
    repeat("stuck exchange", 3_000, Pace.STUCK);
  }

  private void repeat(String name, int meanPauseMs, Pace pace) {
    users.repeat(name, meanPauseMs, (node, id) -> {
      Call call = new Call(node, "exchange/" + calls.size(), pace);
      calls.add(call);
      return call.run();
    }, ErrorCode.NO_HANDLER);
  }

  @Override
  public void finish(Users same) {
    idle.end();
  }

  @Override
  public String verify(Users same) {
    for (Call each : calls) {
      List<Buffer> answered = IntStream.rangeClosed(1, each.acknowledged).mapToObj(Exchanges::keyOf).toList();
      List<Entry> stored = users.await(node -> node.partition(each.partition).list(new ScanOptions()));
      assertThat(stored.stream().map(Entry::key).limit(answered.size())).as("the stored items of %s", each.partition)
          .containsExactlyElementsOf(answered);
    }
    return calls.stream().mapToInt(each -> each.acknowledged).sum() + " answers in " + calls.size() + " exchanges, and "
        + idle.answers() + " in idle ones";
  }

  /** One exchange, whose items are the numbers from 1. */
  private final class Call {
    private final Borough node;
    private final String partition;
    private final Exchange<Integer, Integer> exchange;
    private final Pace pace;
    private final int count;
    private final Set<String> ids = new TreeSet<>();
    private int written;
    private int acknowledged;
    private int read;

    Call(Borough node, String partition, Pace pace) {
      this.pace = pace;
      this.count = users.random().nextInt(1, pace == Pace.HEALTHY ? 40 : 5);
      this.node = node;
      this.partition = partition;
      exchange = node.exchange(partition, Integer.class, Integer.class,
          new RequestOptions().setTimeoutMs(pace == Pace.STUCK ? STUCK_TIMEOUT_MS : Callers.PATIENT_MS));
    }

    /** Takes the handler's time for an item. An undeployment cancels the timer, and breaks the request by itself. */
    Future<Void> work(int item) {
      Promise<Void> worked = Promise.promise();
      if (pace == Pace.SLOW) {
        Vertx.currentContext().owner().setTimer(users.random().nextInt(200, 1_500), timer -> worked.complete());
      } else if (pace == Pace.HEALTHY || item < count) {
        worked.complete();
      }
      return worked.future();
    }

    Future<Integer> run() {
      Promise<Void> ended = Promise.promise();
      exchange.setWriteQueueMaxSize(1 << users.random().nextInt(6));
      exchange.exceptionHandler(ended::fail).endHandler(ended::complete).handler(this::take);
      write();
      return ended.future().transform(end -> {
        if (end.succeeded()) {
          Callers.require(users, read == count, partition + " ends after " + read + " of " + count + " answers");
          Callers.require(users, pace != Pace.STUCK, partition + " has an answer that its handler has not given");
          return Future.succeededFuture(count);
        }
        ErrorCode code = Failures.of(end.cause()).code();
        if (pace == Pace.STUCK && (code == ErrorCode.TIMEOUT || code == ErrorCode.OVERLOADED)) {
          return Future.succeededFuture(read);
        }
        return acknowledged == 0 && code == ErrorCode.NO_HANDLER
            ? Future.failedFuture(end.cause()) : Callers.unexplained(users, node, partition, end.cause());
      });
    }

    private void take(int answer) {
      Callers.require(users, answer == ++read, partition + " has " + answer + " as answer " + read);
      if (users.random().nextInt(8) == 0) {
        exchange.pause();
        Callers.later(users, exchange::resume);
      }
    }

    private void write() {
      if (written == count) {
        exchange.end().onSuccess(end ->
            Callers.require(users, acknowledged == count, partition + " ends with an unanswered item"));
      } else if (exchange.writeQueueFull()) {
        exchange.drainHandler(room -> {
          exchange.drainHandler(null);
          write();
        });
      } else {
        int item = ++written;
        exchange.write(item).onSuccess(answered -> acknowledged = Math.max(acknowledged, item));
        if (users.random().nextInt(3) == 0) {
          Callers.later(users, this::write);
        } else {
          write();
        }
      }
    }
  }
}
