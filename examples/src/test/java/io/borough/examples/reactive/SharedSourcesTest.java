package io.borough.examples.reactive;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.Exchange;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.error.HandlerException;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.AsyncFile;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.streams.ReadStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Of two calls that would read one source at once, one gets all of it, and the other fails by name. */
@NodeTest
class SharedSourcesTest {
  @RegisterExtension
  static final StreamsNode NODE = new StreamsNode();

  private static final int BYTES = 3_000_000;
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(5_000);
  private static final Buffer KEY = Buffer.buffer("key");
  private static final String REFUSAL = "(?s).*(is read by another call|was sent before).*";
  private static final AtomicReference<Runnable> DURING_DELAY = new AtomicReference<>(() -> { });

  private static volatile ReadStream<Buffer> replied;
  private static volatile Promise<Payload> held;
  private static Borough client;

  private final List<AsyncFile> files = new ArrayList<>();

  @TempDir
  Path folder;

  @BeforeAll
  static void deploy() {
    client = NODE.client(options -> options.setRequestTimeoutMs(PATIENT.getTimeoutMs()));
    NODE.serve("store", request -> NODE.borough().partition("stored").putBlob(KEY, request.payload().stream("body"))
        .map(bytes -> Payload.of("" + bytes)));
    NODE.serve("reply", request -> Future.succeededFuture(Payload.of(null).stream("body", replied)));
    NODE.serve("ignoring", request -> Future.succeededFuture(Payload.of("ignored")));
    NODE.serve("refusing", request -> Future.failedFuture(new HandlerException(403, "NO", "not allowed")));
    NODE.serve("holding", request -> held.future());
    NODE.serve("echo", request -> request.answerEach(Integer.class, Integer.class, Future::succeededFuture));
  }

  @AfterEach
  void closeFiles() {
    files.forEach(file -> await(file.close()));
  }

  /** Makes calls in one task of the context on which the files are opened. */
  private static <T> T inOneTask(Supplier<Future<T>> action) {
    Promise<T> result = Promise.promise();
    NODE.vertx().runOnContext(now -> action.get().onComplete(result));
    return await(result.future());
  }

  /** Returns the result of each call, or the message of its failure. */
  private static List<String> atOnce(Supplier<Future<?>> first, Supplier<Future<?>> second) {
    return inOneTask(() -> Future.all(outcome(first.get()), outcome(second.get())).map(both -> both.<String>list()));
  }

  private static Future<String> outcome(Future<?> call) {
    return call.map(result -> "" + result).otherwise(Throwable::getMessage);
  }

  private static void assertOneReader(List<String> outcomes, Object whole) {
    assertThat(outcomes).containsOnlyOnce("" + whole).anyMatch(outcome -> outcome.matches(REFUSAL));
  }

  private AsyncFile file(int bytes) throws IOException {
    Path path = Files.write(folder.resolve("file" + files.size()), new byte[bytes]);
    files.add(inOneTask(() -> NODE.vertx().fileSystem().open(path.toString(), new OpenOptions())));
    return files.get(files.size() - 1);
  }

  private static Payload with(ReadStream<Buffer> source) {
    return Payload.of(null).stream("body", source);
  }

  private static Future<String> send(Borough from, String partition, Payload payload) {
    return from.request(partition, payload, PATIENT).map(Payload::body);
  }

  private static Future<Long> count(ReadStream<Buffer> stream) {
    Future<Long> bytes = stream.collect(Collectors.summingLong(Buffer::length));
    stream.resume();
    return bytes;
  }

  private static Future<?> read(String way, ReadStream<Buffer> source) {
    return switch (way) {
      case "request" -> send(NODE.borough(), "store", with(source));
      case "client" -> send(client, "store", with(source));
      case "wrapped" -> send(NODE.borough(), "store", with(ItemStream.of(source)));
      case "blob" -> NODE.borough().partition("blobs").putBlob(KEY, source);
      case "channel" -> {
        Channel<Buffer> channel = Channel.create();
        ItemStream.of(source).pipeTo(channel);
        yield count(channel.reader());
      }
      default -> {
        replied = source;
        yield NODE.borough().request("reply", Payload.of(null), PATIENT).compose(reply -> count(reply.stream("body")));
      }
    };
  }

  @ParameterizedTest
  @ValueSource(ints = {BYTES, 100, 0})
  void onePayloadInTwoRequestsIsStoredWholeByOne(int bytes) throws IOException {
    Payload payload = with(file(bytes));
    Supplier<Future<?>> request = () -> send(NODE.borough(), "store", payload);
    assertOneReader(atOnce(request, request), bytes);
  }

  @ParameterizedTest
  @CsvSource({"request,request", "client,client", "wrapped,wrapped", "blob,blob", "request,blob", "blob,request",
      "blob,wrapped", "reply,reply"})
  void aFileHasOneReaderAlsoAfterItWasMovedBack(String first, String second) throws IOException {
    AsyncFile file = file(BYTES);
    assertOneReader(atOnce(() -> read(first, file), () -> read(second, file)), BYTES);
    file.setReadPos(0);
    assertOneReader(atOnce(() -> read(first, file), () -> read(second, file)), BYTES);
  }

  @ParameterizedTest
  @CsvSource({"request,request", "blob,blob", "request,blob", "blob,channel"})
  void aChannelHasOneReader(String first, String second) throws IOException {
    ReadStream<Buffer> source = channelOf(file(BYTES));
    assertOneReader(atOnce(() -> read(first, source), () -> read(second, source)), BYTES);
  }

  @ParameterizedTest
  @ValueSource(strings = {"channel", "blob", "request"})
  void aFileThatIsPipedIntoAChannelHasNoOtherReader(String second) throws IOException {
    AsyncFile file = file(BYTES);
    assertOneReader(atOnce(() -> read("channel", file), () -> read(second, file)), BYTES);
  }

  @Test
  void aFileThatWasWrappedAndMovedBackGivesTheSameBytesAgain() throws IOException {
    byte[] noise = new byte[100_000];
    new Random(1).nextBytes(noise);
    AsyncFile file = file(0);
    await(file.write(Buffer.buffer(noise), 0));
    for (int round = 0; round < 3; round++) {
      List<Buffer> read = inOneTask(() -> ItemStream.of(file.setReadPos(0)).collect(Collectors.toList()));
      assertThat(Arrays.mismatch(read.stream().reduce(Buffer.buffer(), Buffer::appendBuffer).getBytes(), noise))
          .as("the first wrong byte of round %d", round).isEqualTo(-1);
    }
  }

  /** A body whose encoding stands for whatever delays a request, such as the search for a leader. */
  public record DelayingBody(String text) {
    @Override
    public String text() {
      DURING_DELAY.getAndSet(() -> { }).run();
      return text;
    }
  }

  @Test
  void aRequestThatLostItsSourceBeforeItWasSentStoresNoEmptyRest() {
    ItemStream<Buffer> source = inOneTask(() -> {
      Channel<Buffer> filled = Channel.create();
      filled.end(Buffer.buffer("all"));
      return Future.succeededFuture(filled.reader());
    });
    Payload payload = Payload.of(new DelayingBody("")).stream("body", source);
    Channel<Buffer> winner = Channel.create();
    AtomicBoolean endedDuringDelay = new AtomicBoolean();
    DURING_DELAY.set(() -> {
      source.pipeTo(winner);
      endedDuringDelay.set(winner.writeQueueFull());
    });
    assertOneReader(atOnce(() -> send(NODE.borough(), "store", payload), () -> count(winner.reader())), 3);
    assertThat(endedDuringDelay).isTrue();
  }

  @Test
  void aPayloadOfAnotherThreadDoesNotPauseTheReaderThatBeginsMeanwhile() throws IOException {
    AsyncFile file = file(BYTES);
    Thread loop = inOneTask(() -> Future.succeededFuture(Thread.currentThread()));
    Thread own = Thread.currentThread();
    Promise<Long> stored = Promise.promise();
    AtomicBoolean resumed = new AtomicBoolean();
    with((AsyncFile) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {AsyncFile.class},
        (proxy, method, arguments) -> {
          if (Thread.currentThread() == own && method.getName().equals("pause")) {
            NODE.vertx().runOnContext(now ->
                NODE.borough().partition("blobs").putBlob(KEY, (AsyncFile) proxy).onComplete(stored));
            Awaitility.await().pollInSameThread().pollInterval(Duration.ofMillis(1))
                .until(() -> resumed.get() || loop.getState() == Thread.State.BLOCKED);
          }
          Object result = method.invoke(file, arguments);
          resumed.compareAndSet(false, method.getName().equals("resume"));
          return result == file ? proxy : result;
        }));
    assertThat(await(stored.future())).isEqualTo(BYTES);
  }

  private static ReadStream<Buffer> channelOf(AsyncFile file) {
    return inOneTask(() -> {
      Channel<Buffer> channel = Channel.create();
      ItemStream.of(file).pipeTo(channel);
      return Future.succeededFuture(channel.reader());
    });
  }

  @ParameterizedTest
  @CsvSource({"nobody,nobody", "ignoring,ignored", "refusing,not allowed"})
  void aRequestThatReadsNothingLeavesTheSourceToAnother(String partition, String answer) throws IOException {
    for (Borough from : List.of(NODE.borough(), client)) {
      AsyncFile file = file(BYTES);
      List<String> outcomes = atOnce(() -> send(from, partition, with(file)), () -> read("request", file));
      assertThat(outcomes.get(0)).containsIgnoringCase(answer);
      assertThat(outcomes).endsWith("" + BYTES);
      ReadStream<Buffer> channel = channelOf(file(BYTES));
      assertThat(atOnce(() -> read("request", channel), () -> send(from, partition, with(channel))))
          .startsWith("" + BYTES);
    }
    AsyncFile file = file(BYTES);
    assertThat(atOnce(() -> read("blob", file), () -> send(client, partition, with(file)))).startsWith("" + BYTES);
  }

  @Test
  void aHandlerThatNeitherReadsNorAnswersHoldsNoReaderUp() throws IOException {
    held = Promise.promise();
    Payload payload = with(file(BYTES));
    assertThat(atOnce(() -> send(NODE.borough(), "holding", payload),
        () -> send(NODE.borough(), "store", payload).andThen(stored -> held.complete(Payload.of("held")))))
        .containsExactly("held", "" + BYTES);
  }

  @Test
  void oneOfTwoExchangesWritesAllItems() {
    ItemStream<Integer> numbers = StreamsNode.numbers(5_000);
    Supplier<Future<?>> answers = () -> {
      Exchange<Integer, Integer> exchange = NODE.borough().exchange("echo", Integer.class, Integer.class);
      Future<Long> answered = exchange.collect(Collectors.counting());
      return exchange.writeAll(numbers).compose(written -> answered);
    };
    assertOneReader(atOnce(answers, answers), 5_000);
  }

  @Test
  void oneOfTwoFollowersGetsAllItems() {
    ItemStream<Integer> numbers = StreamsNode.numbers(5_000);
    Supplier<Future<?>> items = () -> NODE.borough()
        .<Integer, Integer>follow(-1, after -> Future.succeededFuture(numbers), item -> item)
        .collect(Collectors.counting());
    assertOneReader(atOnce(items, items), 5_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"request", "blob"})
  void anApplicationsSourceHasOneReader(String way) {
    Broadcast source = new Broadcast();
    assertOneReader(atOnce(() -> read(way, source), () -> read(way, source)), 3);
  }

  @Test
  void anApplicationsSourceHasOneReaderAsAnItemStream() {
    ItemStream<Buffer> source = ItemStream.of(new Broadcast());
    assertOneReader(atOnce(() -> read("request", source), () -> read("request", source)), 3);
  }

  /** Gives one buffer and the end to all of its handlers, once it has one. */
  private static final class Broadcast implements ReadStream<Buffer> {
    private final List<Handler<Buffer>> handlers = new ArrayList<>();
    private final List<Handler<Void>> ends = new ArrayList<>();

    @Override
    public Broadcast handler(Handler<Buffer> next) {
      if (next != null && handlers.add(next) && handlers.size() == 1) {
        NODE.vertx().runOnContext(now -> {
          List.copyOf(handlers).forEach(each -> each.handle(Buffer.buffer("all")));
          List.copyOf(ends).forEach(each -> each.handle(null));
        });
      }
      return this;
    }

    @Override
    public Broadcast endHandler(Handler<Void> next) {
      if (next != null) {
        ends.add(next);
      }
      return this;
    }

    @Override
    public Broadcast exceptionHandler(Handler<Throwable> next) {
      return this;
    }

    @Override
    public Broadcast pause() {
      return this;
    }

    @Override
    public Broadcast resume() {
      return this;
    }

    @Override
    public Broadcast fetch(long amount) {
      return this;
    }
  }
}
