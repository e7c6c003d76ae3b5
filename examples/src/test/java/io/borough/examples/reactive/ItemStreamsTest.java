package io.borough.examples.reactive;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.summingLong;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.borough.Channel;
import io.borough.EntryStream;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.examples.reactive.StreamsNode.Kind;
import io.borough.testing.NodeTest;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.schedulers.Schedulers;
import io.smallrye.mutiny.Multi;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.AsyncFile;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.streams.ReadStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.reactivestreams.FlowAdapters;

/** Streams of items between a caller and a handler, and the ways to give a stream up. Nothing stays open. */
@NodeTest
class ItemStreamsTest {
  @RegisterExtension
  static final StreamsNode NODE = new StreamsNode();

  private static final String TOO_LONG = "1".repeat((1 << 20) + 1);

  enum Way { RXJAVA, MUTINY, FLOWABLE_HELPER, OBSERVABLE_HELPER, BLOCKING_STREAM, FAILED_PIPE, UNREAD }

  @BeforeAll
  static void deploy() {
    NODE.serve("sum", request -> request.payload().items("body", Integer.class).collect(summingLong(number -> number))
        .map(sum -> Payload.of(sum.toString())));
    NODE.serve("echo", request -> {
      Channel<Integer> echo = Channel.create();
      request.payload().items("body", Integer.class).pipeTo(echo);
      return Future.succeededFuture(Payload.of(null).items("body", Integer.class, echo.reader()));
    });
  }

  @AfterEach
  void nothingStaysOpen() {
    Awaitility.await().untilAsserted(() -> assertThat(NODE.openCounts()).containsExactly(0.0, 0.0, 0.0));
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void everyKindOfStreamIsReleasedByAReaderThatGivesUp(Way way) {
    for (Kind kind : Kind.values()) {
      giveUp(NODE.open(kind, Integer.MAX_VALUE), way);
    }
  }

  private static <T> void giveUp(ItemStream<T> stream, Way way) {
    switch (way) {
      case RXJAVA -> assertThat(Flowable.fromPublisher(FlowAdapters.toPublisher(stream.toPublisher())).take(3).count()
          .blockingGet()).isEqualTo(3);
      case MUTINY -> assertThat(Multi.createFrom().publisher(stream.toPublisher()).select().first(3).subscribe()
          .asStream()).hasSize(3);
      case FLOWABLE_HELPER, OBSERVABLE_HELPER -> await(takeThree(stream, way == Way.FLOWABLE_HELPER));
      case BLOCKING_STREAM -> {
        try (Stream<T> items = stream.blockingStream()) {
          assertThat(items.limit(3).toList()).hasSize(3);
        }
      }
      case FAILED_PIPE -> {
        Channel<T> destination = Channel.<T>create().setWriteQueueMaxSize(1);
        Promise<Void> piped = Promise.promise();
        NODE.vertx().runOnContext(now -> {
          destination.reader().handler(first -> destination.reader().close());
          stream.pipe().to(destination).onComplete(piped);
        });
        assertThat(failureCode(piped.future())).isEqualTo(ErrorCode.STREAM_RESET);
      }
      default -> await(stream.close());
    }
  }

  /** Makes the calls of vertx-rx-java3's helpers. Mutiny's bindings make those of the one with backpressure. */
  private static Future<Void> takeThree(ReadStream<?> stream, boolean backpressure) {
    Promise<Void> taken = Promise.promise();
    AtomicInteger count = new AtomicInteger();
    if (backpressure) {
      stream.pause();
    }
    stream.endHandler(end -> taken.fail("ended")).exceptionHandler(taken::fail).handler(item -> {
      if (count.incrementAndGet() == 3) {
        stream.exceptionHandler(null).endHandler(null).handler(null);
        if (backpressure) {
          stream.resume();
        }
        taken.complete();
      }
    });
    if (backpressure) {
      stream.fetch(3);
    }
    return taken.future();
  }

  @Test
  void moreScansAreGivenUpThanMayBeOpen() {
    for (int i = 0; i < 1_025; i++) {
      await(takeThree(NODE.scan(), true));
    }
  }

  @Test
  void aScanThatWasGivenUpDoesNotCountAsOpenAndKeepsTheRestForALaterReader() {
    EntryStream scan = NODE.scan();
    await(takeThree(scan, true));
    nothingStaysOpen();
    assertThat(await(scan.collect(counting()))).isEqualTo(await(NODE.scan().collect(counting())) - 3);
  }

  private static <T> Future<Payload> request(String partition, Class<T> type, ReadStream<T> items) {
    return NODE.borough().request(partition, Payload.of(null).items("body", type, items));
  }

  private static Future<Payload> request(String partition, String lines) {
    return request(partition, Buffer.class, ItemStream.of(Multi.createFrom().item(Buffer.buffer(lines))));
  }

  @Test
  void eachItemIsAnsweredBeforeTheNextIsWritten() {
    Channel<Integer> questions = Channel.create();
    Payload reply = await(request("echo", Integer.class, questions.reader()));
    Promise<Void> ended = Promise.promise();
    reply.items("body", Integer.class).handler(number -> {
      (number < 50 ? questions.write(number + 1) : questions.end()).onFailure(ended::fail);
    });
    reply.items("body", Integer.class).endHandler(ended::complete).exceptionHandler(ended::fail);
    await(questions.write(0));
    await(ended.future());
    assertThatIllegalStateException().isThrownBy(() -> reply.items("body", String.class));
  }

  @Test
  void anEndlessPublisherOfAnotherThreadKeepsToTheReaderAndIsCancelledWithIt() {
    AtomicInteger made = new AtomicInteger();
    Promise<Void> cancelled = Promise.promise();
    Flowable<Integer> numbers = Flowable.range(0, Integer.MAX_VALUE).doOnNext(made::set)
        .doOnCancel(cancelled::tryComplete).subscribeOn(Schedulers.single());
    Payload reply = await(request("echo", Integer.class, ItemStream.of(FlowAdapters.toFlowPublisher(numbers))));
    try (Stream<Integer> echo = reply.items("body", Integer.class).blockingStream()) {
      assertThat(echo.limit(20_000).toList()).isEqualTo(Flowable.range(0, 20_000).toList().blockingGet());
    }
    await(cancelled.future());
    assertThat(made).hasValueLessThan(1_000_000);
  }

  @Test
  void aWritersFailureReachesTheCallerAfterItsItems() {
    NODE.serve("failing", request -> {
      Channel<Integer> numbers = Channel.create();
      numbers.write(7);
      numbers.fail(new HandlerException(409, "ON_PURPOSE", "on purpose"));
      return Future.succeededFuture(Payload.of(null).items("body", Integer.class, numbers.reader()));
    });
    Flow.Publisher<Integer> numbers = await(request("failing", "")).items("body", Integer.class).toPublisher();
    assertThat(Multi.createFrom().publisher(numbers).onFailure()
        .recoverWithItem(cause -> ((HandlerException) cause).status()).subscribe().asStream()).containsExactly(7, 409);
    Flowable.fromPublisher(FlowAdapters.toPublisher(numbers)).test().assertFailure(IllegalStateException.class);
  }

  private static void assertRefusal(Future<?> call, String reason, String words) {
    assertThat(failure(call)).hasMessageContaining(words)
        .isInstanceOfSatisfying(HandlerException.class, refusal -> assertThat(refusal.reason()).isEqualTo(reason));
  }

  @Test
  void aBadItemOfARequestFailsItsCallByName() {
    assertRefusal(request("sum", "1\n2\n{\n4\n"), "UNREADABLE_ITEM", "item 3 of the stream body");
    assertRefusal(request("sum", "1\n" + TOO_LONG + "\n"), "ITEM_TOO_LARGE", "item 2 of the stream body");
    assertRefusal(NODE.borough().request("sum", Payload.of(null)), "MISSING_STREAM", "no stream body");
    assertRefusal(await(request("echo", "1\nnull\n")).items("body", Integer.class).collect(toList()),
        "UNREADABLE_ITEM", "item 2 of the stream body");
  }

  @Test
  void anEndlessLineOfAReplyFailsItsStream() {
    Payload zeros = await(NODE.borough().request("bytes", Payload.of(String.valueOf(Integer.MAX_VALUE))));
    BoroughException failure = failure(zeros.items("body", String.class).collect(toList()));
    assertThat(failure).hasMessageContaining("item 1 of the stream body");
    assertThat(failure.code()).isEqualTo(ErrorCode.UNREADABLE_REPLY);
  }

  @Test
  void anItemAboveTheLimitFailsItsWriteAndItsCall() {
    Channel<String> texts = Channel.create();
    Future<Payload> call = request("sum", String.class, texts.reader());
    assertRefusal(texts.write(TOO_LONG), "UNSENDABLE_ITEM", "at most 1048576");
    assertThat(failure(call)).hasMessageContaining("at most 1048576");
  }

  @Test
  void theWriterOfARequestThatNobodyServesIsTold() {
    Channel<Integer> numbers = Channel.create();
    Future<Void> written = numbers.write(1);
    assertThat(failureCode(request("nobody", Integer.class, numbers.reader()))).isEqualTo(ErrorCode.NO_HANDLER);
    failure(written);
  }

  @Test
  void theLinesOfAnHttpBodyAreItems() throws IOException, InterruptedException {
    assertThat(post("sum", "12\r\n\r\n".repeat(20_000) + "1").body()).isEqualTo("240001");
    assertThat(post("sum", "").body()).isEqualTo("0");
    HttpResponse<String> echo = post("echo", "1\n2");
    assertThat(echo.body()).isEqualTo("1\n2\n");
    assertThat(echo.headers().firstValue("content-type")).contains("application/x-ndjson");
    HttpResponse<String> malformed = post("sum", "1\nx\n");
    assertThat(malformed.statusCode()).isEqualTo(400);
    assertThat(malformed.body()).contains("UNREADABLE_ITEM", "item 2");
    assertThat(post("sum", TOO_LONG).statusCode()).isEqualTo(413);
  }

  private static HttpResponse<String> post(String partition, String lines) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + NODE.httpPort() + "/partitions/" + partition + "/requests");
    return HttpClient.newHttpClient().send(HttpRequest.newBuilder(uri).version(HttpClient.Version.HTTP_1_1)
        .header("content-type", "application/x-ndjson").POST(HttpRequest.BodyPublishers.ofString(lines)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void theLinesOfAFileAreItems(@TempDir Path folder) throws IOException {
    Path path = Files.writeString(folder.resolve("lines"), "\"grün\"\n".repeat(100));
    AsyncFile file = await(NODE.vertx().fileSystem().open(path.toString(), new OpenOptions())).setReadBufferSize(3);
    List<String> read = await(Payload.of(null).stream("file", file).items("file", String.class).collect(toList())
        .eventually(file::close));
    assertThat(read).hasSize(100).containsOnly("grün");
  }
}
