package io.borough.impl.client.exchange;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Channel;
import io.borough.Exchange;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.async.Ticker;
import io.borough.impl.stream.StreamRoom;
import io.borough.impl.topology.NodeId;
import io.borough.testing.ListStream;
import io.borough.testing.TestSource;
import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** An exchange as a stream, with a handler in memory and timers that the test runs. */
@UnitTest
@ExtendWith(VertxExtension.class)
class ExchangeStreamTest {
  private static final long TIMEOUT_MS = 1_000;
  private static final HandlerException FAILURE = new HandlerException(409, "ON_PURPOSE", "on purpose");

  private final Queue<Runnable> timers = new ConcurrentLinkedQueue<>();
  private final StreamRoom room = new StreamRoom(100, 100, (limit, refusal) -> { });
  private volatile Function<Payload, Future<Payload>> handler =
      request -> Future.succeededFuture(Payload.of(null).stream("body", request.stream("body")));
  private Context context;
  private Exchange<Integer, Integer> exchange;

  @BeforeEach
  void open(Vertx vertx) {
    context = TestSource.context(vertx);
    exchange = new ExchangeStream<>(context, (delayMs, task) -> timers.add(task), Ticker.SYSTEM.environment(), null,
        new ExchangeStream.Target() {
          @Override
          public String partition() {
            return "log";
          }

          @Override
          public long timeoutMs() {
            return TIMEOUT_MS;
          }

          @Override
          public Future<Payload> request(Payload payload) {
            return handler.apply(payload);
          }

          @Override
          public void resends(ErrorCode cause) {
            // the console's test reads the counts
          }

          @Override
          public NodeId leader() {
            return null;
          }

          @Override
          public boolean isLocal() {
            return false;
          }

          @Override
          public StreamRoom room() {
            return room;
          }
        }, Integer.class, Integer.class);
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  private void passTheTimeout() {
    for (long ms = 0; ms <= 2 * TIMEOUT_MS; ms += ExchangeStream.CHECK_MS) {
      await(Future.<Void>future(ran -> context.runOnContext(now -> {
        Runnable timer = timers.poll();
        if (timer != null) {
          timer.run();
        }
        ran.complete();
      })));
    }
  }

  @Test
  void aPipeLongerThanTheQueueGetsEveryAnswerInOrder() {
    Future<List<Integer>> answers = exchange.collect(Collectors.toList());
    await(new ListStream<>(numbers(5_000), null).pipeTo(exchange));
    assertThat(await(answers)).isEqualTo(numbers(5_000));
  }

  @Test
  void answersWaitForAReaderThatComesAfterTheEnd() {
    await(exchange.write(0));
    await(exchange.end(1));
    assertThat(await(exchange.collect(Collectors.toList()))).isEqualTo(numbers(2));
  }

  @Test
  void answersThatNobodyReadsFailTheExchangeByName() {
    Promise<Void> failed = Promise.promise();
    await(exchange.exceptionHandler(failed::fail).write(0));
    passTheTimeout();
    assertThat(failure(failed.future())).hasMessageContaining("nobody has read the answers");
    assertThat(failureCode(exchange.write(1))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void aFailedSourceFailsTheExchangeAfterTheEarlierAnswers() {
    Queue<Integer> answers = new ConcurrentLinkedQueue<>();
    Promise<Void> read = Promise.promise();
    exchange.exceptionHandler(read::fail).endHandler(read::complete).handler(answers::add);
    assertThat(failure(new ListStream<>(numbers(3), FAILURE).pipeTo(exchange))).hasMessageContaining("on purpose");
    assertThat(failure(read.future())).hasMessageContaining("on purpose");
    assertThat(answers).containsExactlyElementsOf(numbers(3));
  }

  @Test
  void bothThePipeOfASilentSourceAndTheReaderLearnOfAFailure() {
    handler = request -> Future.failedFuture(FAILURE);
    Channel<Integer> source = Channel.create();
    source.write(0);
    Future<Void> piped = source.reader().pipe().to(exchange); // Vert.x's own
    assertThat(failure(exchange.collect(Collectors.toList()))).hasMessageContaining("on purpose");
    assertThat(failure(piped)).hasMessageContaining("on purpose");
  }

  @Test
  void aWriterThatIgnoresAFullQueueIsRefused() {
    handler = request -> Promise.<Payload>promise().future();
    exchange.setWriteQueueMaxSize(1);
    List<Future<Void>> writes = numbers(16_386).stream().map(exchange::write).toList();
    assertThat(failureCode(writes.get(16_385))).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(writes.get(16_384).isComplete()).isFalse();

    await(exchange.close());
    assertThat(failureCode(writes.get(0))).isEqualTo(ErrorCode.STREAM_RESET);
  }

  @Test
  void anAnswerThatCannotBeReadFailsItsWrite() {
    Channel<Buffer> reply = Channel.create();
    handler = request -> {
      request.stream("body").handler(lines -> reply.write(Buffer.buffer("{}\n"))).resume();
      return Future.succeededFuture(Payload.of(null).stream("body", reply.reader()));
    };
    assertThat(failureCode(exchange.exceptionHandler(cause -> { }).write(0))).isEqualTo(ErrorCode.UNREADABLE_REPLY);
  }
}
