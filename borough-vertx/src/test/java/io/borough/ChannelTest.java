package io.borough;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.testing.TestSource;
import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The writing end of a channel. Without a context everything happens within the test's calls. */
@UnitTest
@ExtendWith(VertxExtension.class)
class ChannelTest {
  private static final BoroughException FAILURE = new HandlerException(409, "ON_PURPOSE", "on purpose");

  private final Channel<Integer> channel = Channel.create();
  private final List<Object> heard = new ArrayList<>();

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  @Test
  void aWriteCompletesWhenItsItemIsTakenAndTheEndWhenAllAre() {
    channel.reader().pause().handler(heard::add);
    List<Future<Void>> calls = List.of(channel.write(1), channel.end(2));
    assertThat(calls).noneMatch(Future::isComplete);
    channel.reader().fetch(1);
    assertThat(calls).map(Future::succeeded).containsExactly(true, false);
    assertThat(failureCode(channel.write(3))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    channel.reader().fetch(1);
    assertThat(calls).allMatch(Future::succeeded);
    assertThat(heard).containsExactly(1, 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theWriterLearnsThatTheReaderHasGivenUp(boolean byClosing) {
    Future<Void> taken = channel.exceptionHandler(heard::add).write(1);
    Future<Void> dropped = channel.write(2);
    channel.reader().handler(first -> {
      if (byClosing) {
        channel.reader().close();
      } else {
        channel.reader().exceptionHandler(null).handler(null);
      }
    });
    await(taken);
    assertThat(List.of(dropped, channel.write(3), channel.end()))
        .allMatch(call -> failureCode(call) == ErrorCode.STREAM_RESET);
    assertThat(heard).containsExactly(dropped.cause());
    assertThat(channel.writeQueueFull()).as("so that a loop of writes stops").isTrue();
  }

  @Test
  void theWriteOfAnItemAtWhichTheReaderThrowsFails() {
    channel.reader().exceptionHandler(heard::add).handler(item -> {
      throw FAILURE;
    });
    assertThat(failure(channel.write(1))).isSameAs(FAILURE);
    channel.exceptionHandler(heard::add);
    assertThat(heard).containsExactly(FAILURE, FAILURE);
  }

  @Test
  void aWriterThatIgnoresAFullQueueFailsTheChannelAndLeavesNoHole() {
    numbers(20_000).forEach(channel::write);
    List<Integer> read = new ArrayList<>();
    channel.reader().exceptionHandler(heard::add).handler(read::add);
    assertThat(failureCode(channel.write(-1))).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(read).isEqualTo(numbers(256 + 16_384));
    assertThat(heard).containsExactly(failure(channel.end()));
  }

  @Test
  void buffersCountByTheirBytes() {
    Channel<Buffer> bytes = Channel.create();
    Buffer mebibyte = Buffer.buffer(new byte[1 << 20]);
    bytes.write(mebibyte);
    assertThat(bytes.writeQueueFull()).isTrue();
    numbers(63).forEach(i -> assertThat(bytes.write(mebibyte).failed()).isFalse());
    assertThat(failureCode(bytes.write(mebibyte))).isEqualTo(ErrorCode.OVERLOADED);
  }

  /** A handler that ends its acknowledgements with the request's items would lose the last one. */
  @Test
  void theEndWaitsForAReaderThatHasPausedAtTheLastItem() {
    Channel<Buffer> bytes = Channel.create();
    bytes.end(Buffer.buffer("1"));
    channel.end(1);
    Payload lines = Payload.of(null).stream("body", bytes.reader());
    for (ItemStream<Integer> items : List.of(channel.reader(), lines.items("body", Integer.class))) {
      heard.clear();
      items.endHandler(end -> heard.add("end")).handler(item -> items.pause());
      assertThat(heard).isEmpty();
      items.resume();
      assertThat(heard).containsExactly("end");
    }
  }

  @Test
  void aNullFailsBothEnds() {
    assertThat(failureCode(channel.write(null))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(failureCode(channel.reader().collect(toList()))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  /** A pipe pauses its source after the check, so it would wait for ever if another thread drained in between. */
  @Test
  void aDrainBetweenTheCheckAndTheNextHandlerReachesThatHandler() {
    channel.setWriteQueueMaxSize(2).drainHandler(drained -> heard.add("former"));
    numbers(2).forEach(channel::write);
    assertThat(channel.writeQueueFull()).isTrue();
    channel.reader().handler(heard::add);
    channel.drainHandler(drained -> heard.add("next")).drainHandler(drained -> heard.add("without a check"));
    assertThat(heard).containsExactly(0, "former", 1, "next");
  }

  @Test
  void aWriterThatWaitsForADrainIsWokenByAFailureAndDoesNotSpin() {
    pump(channel.setWriteQueueMaxSize(1));
    channel.reader().handler(only -> channel.reader().close());
    assertThat(heard).hasSizeBetween(2, 3);
  }

  private void pump(Channel<Integer> into) {
    heard.add("pump");
    while (!into.writeQueueFull()) {
      into.write(1);
    }
    into.drainHandler(drained -> pump(into));
  }

  @Test
  void aPipedStreamThatFailsDoesNotLookComplete() {
    Channel<Integer> source = Channel.create();
    Future<Void> piped = source.reader().pipeTo(channel);
    source.write(1);
    source.fail(FAILURE);
    channel.reader().endHandler(heard::add).exceptionHandler(heard::add).handler(heard::add);
    assertThat(heard).containsExactly(1, FAILURE);
    assertThat(failure(piped)).isSameAs(FAILURE);
  }

  @Test
  void anIdlePipedStreamIsClosedWhenTheReaderGivesUp() {
    Channel<Integer> source = Channel.<Integer>create().exceptionHandler(heard::add);
    Future<Void> piped = source.reader().pipeTo(channel);
    channel.reader().close();
    assertThat(heard).containsExactly(failure(piped));
  }

  /** A request does this to its streams before it goes to another node. */
  @Test
  void anEmptyChannelKeepsItsEndWhenAReaderWithdraws() {
    channel.end();
    channel.reader().pause().endHandler(heard::add).exceptionHandler(heard::add).endHandler(null)
        .exceptionHandler(null);
    assertThat(await(channel.reader().resume().collect(toList()))).isEmpty();
    assertThat(heard).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theItemsOfEachOfSeveralThreadsArriveInOrder(boolean onContext, Vertx vertx) throws InterruptedException {
    Promise<List<Integer>> read = Promise.promise();
    if (onContext) {
      TestSource.context(vertx).runOnContext(now -> channel.reader().collect(toList()).onComplete(read));
    } else {
      channel.reader().collect(toList()).onComplete(read);
    }
    List<Thread> writers = numbers(4).stream()
        .map(writer -> new Thread(() -> numbers(500).forEach(i -> await(channel.write(4 * i + writer))))).toList();
    writers.forEach(Thread::start);
    for (Thread writer : writers) {
      writer.join();
    }
    await(channel.end());
    numbers(4).forEach(writer -> assertThat(await(read.future())).filteredOn(item -> item % 4 == writer)
        .hasSize(500).isSorted());
  }

  @Test
  void theWriterIsCalledOnItsOwnContext(Vertx vertx) {
    Context writer = TestSource.context(vertx);
    Promise<Context> drained = Promise.promise();
    Promise<Context> written = Promise.promise();
    writer.runOnContext(now -> {
      channel.setWriteQueueMaxSize(1).drainHandler(empty -> drained.complete(Vertx.currentContext()));
      channel.write(1).map(taken -> Vertx.currentContext()).onComplete(written);
      TestSource.context(vertx).runOnContext(later -> channel.reader().handler(heard::add));
    });
    assertThat(List.of(await(drained.future()), await(written.future()))).containsOnly(writer);
  }

  @Test
  void aFailureThatTheReaderDoesNotHandleGoesToItsContext(Vertx vertx) {
    Promise<Throwable> reported = Promise.promise();
    channel.fail(FAILURE);
    TestSource.context(vertx).exceptionHandler(reported::complete)
        .runOnContext(now -> channel.reader().handler(heard::add));
    assertThat(await(reported.future())).isSameAs(FAILURE);
  }

  @Test
  void virtualThreadsOfOneContextAwaitBothEnds(Vertx vertx) {
    await(vertx.deployVerticle(context -> {
      context.runOnContext(now -> {
        numbers(500).forEach(i -> channel.write(i).await());
        channel.end().await();
      });
      channel.reader().blockingStream().forEach(heard::add);
      return channel.end();
    }, new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD)));
    assertThat(heard).isEqualTo(numbers(500));
  }
}
