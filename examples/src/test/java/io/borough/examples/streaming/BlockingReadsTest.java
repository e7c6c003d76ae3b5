package io.borough.examples.streaming;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.Exchange;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.error.ErrorCode;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.options.RequestOptions;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Naive blocking code around streams gets its items, or a failure that says what to write instead. */
@NodeTest
@BoroughTest(callSeconds = 60)
class BlockingReadsTest {
  private static final List<Integer> NUMBERS = IntStream.range(0, 5_000).boxed().toList();
  private static final String KIB = "x".repeat(1_024);

  private final List<Thread> threads = new ArrayList<>();

  record Report(Iterable<String> lines) {}

  interface Texts {
    Iterable<String> repeat(long count);

    Report report(long count);

    void take(Iterable<String> texts);

    void append(List<String> texts);
  }

  static final class TextsActor extends ServiceActor implements Texts {
    @Override
    public Iterable<String> repeat(long count) {
      return texts(count);
    }

    @Override
    public Report report(long count) {
      return new Report(texts(count));
    }

    @Override
    public void take(Iterable<String> texts) {}

    @Override
    public void append(List<String> texts) {}
  }

  static final class Echo extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      return request.answerBatches(Integer.class, Integer.class, Future::succeededFuture);
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return Future.all(node.deployService("texts", Texts.class, TextsActor::new),
        node.deploy("echo", Echo::new, new DeploymentOptions()));
  }

  @AfterEach
  void endThreads() {
    threads.forEach(Thread::interrupt);
  }

  private static Iterable<String> texts(long count) {
    return Stream.generate(() -> KIB).limit(count)::iterator;
  }

  private <T> Future<T> onThread(Callable<T> code) {
    Promise<T> result = Promise.promise();
    threads.add(Thread.ofPlatform().start(() -> {
      try {
        result.complete(code.call());
      } catch (Throwable e) {
        result.fail(e);
      }
    }));
    return result.future();
  }

  @Test
  void aPausedStreamIsRead() {
    Channel<Integer> channel = Channel.create();
    channel.end(7);
    ReadStream<Integer> paused = channel.reader().pause();
    Future<List<Integer>> read = onThread(() -> paused.blockingStream().toList());
    Awaitility.await().until(read::isComplete);
    assertThat(await(read)).containsExactly(7);
  }

  @Test
  void aReaderLearnsThatAnotherThreadHasClosedItsExchange(Borough borough) {
    Exchange<Integer, Integer> echo = borough.exchange("echo", Integer.class, Integer.class);
    Stream<Integer> answers = echo.blockingStream();
    Future<List<Integer>> read = onThread(answers::toList);
    await(echo.write(1));
    await(echo.close());
    assertThat(failure(read).code()).isEqualTo(ErrorCode.STREAM_RESET);
  }

  @Test
  void aThreadThatAwaitsItsWritesBeforeItReadsIsToldSo(Borough borough) {
    Exchange<Integer, Integer> echo =
        borough.exchange("echo", Integer.class, Integer.class, new RequestOptions().setTimeoutMs(2_000));
    try (Stream<Integer> _ = echo.blockingStream()) {
      assertThat(failure(echo.writeAll(new ListStream<>(NUMBERS, null))))
          .hasMessageContaining("before you await the writes");
    }
  }

  @Test
  void aLoopOfWritesThatIsRefusedLearnsOfWriteAll(Borough borough) {
    Exchange<Integer, Integer> echo = borough.exchange("echo", Integer.class, Integer.class).pause();
    WriteStream<String> sink = borough.sink(Texts.class, "texts", Texts::append).exceptionHandler(_ -> { });
    Channel<Integer> channel = Channel.create();
    String large = KIB.repeat(2_048);
    for (Stream<Future<Void>> writes : List.of(Stream.generate(() -> echo.write(1)),
        Stream.generate(() -> channel.write(1)), Stream.generate(() -> sink.write(large)))) {
      Future<Void> refused = writes.filter(Future::failed).findFirst().orElseThrow();
      assertThat(failure(refused).code()).isEqualTo(ErrorCode.OVERLOADED);
      assertThat(failure(refused)).hasMessageContaining("writeAll");
    }
    await(echo.close());
  }

  @Test
  void aDeclaredIterableIsAnArrayAndAnEndlessOneIsRefusedAsALargeOneIs(Borough borough) {
    Texts texts = borough.service(Texts.class, "texts");
    assertThat(texts.repeat(3)).containsExactly(KIB, KIB, KIB);
    assertThat(texts.report(1).lines()).containsExactly(KIB);
    ErrorCode tooLarge = failure(onThread(() -> texts.repeat(5_000))).code();
    for (LongFunction<?> method : List.<LongFunction<?>>of(texts::repeat, texts::report)) {
      assertThat(failure(onThread(() -> method.apply(Long.MAX_VALUE)))).hasMessageContaining("ItemStream.of(items)")
          .matches(refusal -> refusal.code() == tooLarge, "has the code " + tooLarge);
    }
    assertThat(failure(borough.run(Texts.class, "texts", called -> called.take(texts(Long.MAX_VALUE)))))
        .hasMessageContaining("writeAll").matches(refusal -> refusal.code() == ErrorCode.PAYLOAD_TOO_LARGE);
    assertThat(failure(borough.request("echo", Payload.of(new Report(texts(Long.MAX_VALUE))))).code())
        .isEqualTo(ErrorCode.PAYLOAD_TOO_LARGE);
  }
}
