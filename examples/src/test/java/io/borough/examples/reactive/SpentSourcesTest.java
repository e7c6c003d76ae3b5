package io.borough.examples.reactive;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Channel;
import io.borough.ItemStream;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.AsyncFile;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.streams.ReadStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A source of which Borough has read a part is not taken for a new one, whichever call gets it. */
@NodeTest
class SpentSourcesTest {
  @RegisterExtension
  static final StreamsNode NODE = new StreamsNode();

  private static final int BYTES = 3_000_000;
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(20_000);
  private static final Buffer KEY = Buffer.buffer("key");

  private static volatile ReadStream<Buffer> replied;

  private final List<AsyncFile> files = new ArrayList<>();

  @TempDir
  Path folder;

  @BeforeAll
  static void deploy() {
    NODE.serve("busy", request -> Future.future(refused -> request.payload().stream("body").exceptionHandler(e -> { })
        .handler(first -> {
          request.payload().stream("body").pause();
          refused.tryFail(new HandlerException(503, "BUSY", "try again"));
        }).resume()));
    NODE.serve("hasty", request -> {
      request.payload().stream("body").exceptionHandler(e -> { }).handler(buffer -> { }).resume();
      return Future.future(refused -> NODE.vertx().runOnContext(
          now -> refused.fail(new HandlerException(503, "BUSY", "try again"))));
    });
    NODE.serve("late", request -> Future.future(refused -> {
      AtomicLong bytes = new AtomicLong();
      request.payload().items("body", Buffer.class).exceptionHandler(e -> { }).handler(buffer -> {
        if (bytes.addAndGet(buffer.length()) > 50_000) {
          refused.tryFail(new HandlerException(503, "BUSY", "try again"));
        }
      });
    }));
    NODE.serve("count", request -> count(request.payload().stream("body")).map(bytes -> Payload.of("" + bytes)));
    NODE.serve("reply", request -> Future.succeededFuture(Payload.of(null).stream("body", replied)));
  }

  @AfterEach
  void closeFiles() {
    files.forEach(file -> await(file.close()));
  }

  private static Future<Long> count(ReadStream<Buffer> stream) {
    Future<Long> bytes = stream.collect(Collectors.summingLong(Buffer::length));
    stream.resume();
    return bytes;
  }

  /** Makes a call on one context, as the files are opened. */
  private static <T> Future<T> call(Supplier<Future<T>> action) {
    Promise<T> result = Promise.promise();
    NODE.vertx().runOnContext(now -> action.get().onComplete(result));
    return result.future();
  }

  private AsyncFile file(int bytes) throws IOException {
    Path path = Files.write(folder.resolve("file" + files.size()), new byte[bytes]);
    files.add(await(call(() -> NODE.vertx().fileSystem().open(path.toString(), new OpenOptions()))));
    return files.get(files.size() - 1);
  }

  private static Payload with(ReadStream<Buffer> source) {
    return Payload.of(null).stream("body", source);
  }

  private static Future<String> send(String partition, Payload payload) {
    return call(() -> NODE.borough().request(partition, payload, PATIENT)).map(Payload::body);
  }

  private static Payload refused(Payload payload) {
    assertThat(failure(send("busy", payload))).hasMessageContaining("try again");
    await(payload.sent("body").otherwiseEmpty());
    return payload;
  }

  private static Partition partition() {
    return NODE.borough().partition("spent");
  }

  private static void assertSpent(Future<?> call, String name) {
    BoroughException refusal = failure(call);
    assertThat(refusal).hasMessageContaining(name + " was sent before");
    assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @ParameterizedTest
  @ValueSource(ints = {BYTES, 100})
  void aFileThatWasReadIsRefusedByEveryCall(int bytes) throws IOException {
    AsyncFile file = file(bytes);
    assertSpent(send("count", refused(with(file))), "the stream body");
    assertSpent(send("count", with(file)), "the stream body");
    assertSpent(send("count", with(ItemStream.of(file))), "the stream body");
    assertSpent(call(() -> partition().putBlob(KEY, file)), "the stream");
    assertSpent(call(() -> partition().importFrom(file)), "the stream");
    assertThat(await(partition().blobInfo(KEY))).isNull();
  }

  /** The reader's reset follows its refusal, so the refused request lets go of the file after the retry has begun. */
  @Test
  void aRetryFromTheRefusalsCallbackIsRefusedUnlessItMovesTheFileBack() throws IOException {
    Path path = Files.write(folder.resolve("retried"), new byte[BYTES]);
    for (int round = 0; round < 10; round++) { // the reset races with the callback
      assertSpent(retriedAtOnce(path, file -> file), "the stream body");
      assertThat(await(retriedAtOnce(path, file -> file.setReadPos(0)))).isEqualTo("" + BYTES);
    }
  }

  /** Calls from a worker, for which the refusal and the reset both wait in a queue. */
  private static Future<String> retriedAtOnce(Path path, UnaryOperator<AsyncFile> prepare) {
    Promise<Payload> reply = Promise.promise();
    Deployable caller = context -> NODE.vertx().fileSystem().open(path.toString(), new OpenOptions())
        .onSuccess(file -> NODE.borough().request("late", with(file), PATIENT)
            .recover(refused -> NODE.borough().request("count", with(prepare.apply(file)), PATIENT))
            .eventually(file::close).onComplete(reply));
    return NODE.vertx().deployVerticle(caller, new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER))
        .compose(id -> reply.future().eventually(() -> NODE.vertx().undeploy(id))).map(Payload::body);
  }

  @Test
  void aFileThatAnotherRequestStillSendsIsRefused() throws IOException {
    AsyncFile file = file(BYTES);
    Promise<Void> held = Promise.promise();
    Promise<Payload> answer = Promise.promise();
    NODE.serve("holding", request -> {
      ReadStream<Buffer> body = request.payload().stream("body");
      body.exceptionHandler(e -> { }).handler(first -> {
        body.pause();
        held.tryComplete();
      }).resume();
      return answer.future();
    });
    Future<String> first = send("holding", with(file));
    await(held.future());

    assertSpent(send("count", with(file)), "the stream body");

    answer.fail(new HandlerException(503, "BUSY", "try again"));
    assertThat(failure(first)).hasMessageContaining("try again");
  }

  @Test
  void aFileThatWasMovedBackIsSentFromThere() throws IOException {
    AsyncFile file = file(BYTES);
    refused(with(file));
    Future<Payload> again = call(() -> NODE.borough().request("count", with(file.setReadPos(0)), PATIENT));
    assertThat(await(again).<String>body()).isEqualTo("" + BYTES);
    assertThat(await(send("count", with(file.setReadPos(10))))).isEqualTo("" + (BYTES - 10));
    assertThat(await(call(() -> partition().putBlob(Buffer.buffer("moved"), file.setReadPos(0))))).isEqualTo(BYTES);
    for (int part = 0; part < 2; part++) {
      assertThat(await(send("count", with(file.setReadPos(part * 70).setReadLength(70))))).isEqualTo("70");
    }
  }

  @Test
  void aShortRangeIsSentAfterOneThatReachedBeyondTheEnd() throws IOException {
    AsyncFile file = file(1_000);
    assertThat(await(send("count", with(file.setReadPos(900).setReadLength(1_000))))).isEqualTo("100");
    assertThat(await(send("count", with(file.setReadPos(0).setReadLength(70))))).isEqualTo("70");
    assertSpent(send("count", with(file)), "the stream body");
  }

  @ParameterizedTest
  @ValueSource(strings = {"busy", "hasty"})
  void aRangeThatIsSetAgainIsSentWholeAfterARefusal(String refuser) throws IOException {
    for (int round = 0; round < 12; round++) { // the refusal races with the reads
      AsyncFile file = file(900_000);
      Payload payload = with(file.setReadPos(70).setReadLength(800_000));
      assertThat(failure(send(refuser, payload))).hasMessageContaining("try again");
      await(payload.sent("body").otherwiseEmpty());
      await(file.read(Buffer.buffer(), 0, 0, 1)); // after the read that is open
      Future<Payload> again = call(
          () -> NODE.borough().request("count", with(file.setReadPos(70).setReadLength(800_000)), PATIENT));
      assertThat(await(again).<String>body()).isEqualTo("800000");
    }
  }

  @Test
  void aSourceOfWhichNothingWasReadIsSentAgain() throws IOException {
    AsyncFile file = file(BYTES);
    Payload payload = with(file);
    assertThat(failure(send("nobody", payload)).code()).isEqualTo(ErrorCode.NO_HANDLER);
    failure(call(() -> partition().putBlob(Buffer.buffer(new byte[100_000]), file)));
    assertThat(await(send("count", payload))).isEqualTo("" + BYTES);
  }

  @Test
  void whatAFailedBlobOrImportHasReadIsNotSent() throws IOException {
    AsyncFile imported = file(BYTES);
    failure(call(() -> partition().importFrom(imported)));
    assertSpent(send("count", with(imported)), "the stream body");

    Ticks ticks = new Ticks(true);
    Future<Long> stored = call(() -> partition().putBlob(KEY, ticks));
    assertThat(failure(stored.recover(cause -> Future.failedFuture(ErrorCode.INTERNAL.failure("" + cause)))))
        .hasMessageContaining("hiccup");
    assertSpent(call(() -> partition().putBlob(KEY, ticks)), "the stream");
    assertSpent(call(() -> partition().importFrom(ticks)), "the stream");
    assertSpent(call(() -> NODE.borough()
        .<Buffer, Integer>follow(0, after -> Future.succeededFuture(ticks), Buffer::length)
        .collect(Collectors.toList())), "the stream");
  }

  @Test
  void anApplicationsOwnSourceIsRefusedAlsoAsItems() {
    Ticks ticks = new Ticks(false);
    refused(Payload.of(null).items("body", Object.class, ticks));
    assertSpent(send("count", Payload.of(null).items("body", Object.class, ticks)), "the stream body");
    assertSpent(send("count", with(ticks)), "the stream body");
  }

  @Test
  void aSourceThatHasEndedIsRefused() {
    Ticks ticks = new Ticks(false);
    ticks.left = 3;
    assertThat(await(send("count", with(ticks)))).isEqualTo("3000");
    assertSpent(send("count", with(ticks)), "the stream body");
  }

  @Test
  void theBodiesOfHttpAreRefused() {
    Promise<String> upload = Promise.promise();
    HttpServer server = await(NODE.vertx().createHttpServer().requestHandler(request -> {
      request.response().setChunked(true).write("a part");
      retried(request.pause()).onComplete(upload);
    }).listen(0, "127.0.0.1"));
    HttpClientAgent client = NODE.vertx().createHttpClient();
    try {
      HttpClientRequest request =
          await(call(() -> client.request(HttpMethod.PUT, server.actualPort(), "127.0.0.1", "/")));
      Future<HttpClientResponse> download = request.response().map(HttpClientResponse::pause);
      request.setChunked(true).write("a part");
      assertSpent(upload.future(), "the stream body");
      assertSpent(call(() -> download.compose(SpentSourcesTest::retried)), "the stream body");
    } finally {
      await(client.close().eventually(server::close));
    }
  }

  private static Future<String> retried(ReadStream<Buffer> source) {
    return NODE.borough().request("busy", with(source), PATIENT)
        .recover(refused -> NODE.borough().request("count", with(source), PATIENT)).map(Payload::body);
  }

  @Test
  void aChannelThatAFailedCallHasClosedIsRefused() {
    Channel<Buffer> channel = Channel.create();
    failure(send("nobody", with(channel.reader())));
    assertSpent(send("count", with(channel.reader())), "the stream body");
    assertSpent(call(() -> partition().putBlob(KEY, channel.reader())), "the stream");
  }

  @Test
  void aReplyWithASpentFileFailsUntilThatIsMovedBack() throws IOException {
    AsyncFile file = file(BYTES);
    replied = file;
    refused(with(file));
    Supplier<Future<Long>> download = () -> NODE.borough().request("reply", Payload.of(null), PATIENT)
        .compose(reply -> count(reply.stream("body")));
    assertThat(failure(call(download))).hasMessageContaining("was sent before");
    file.setReadPos(0);
    assertThat(await(call(download))).isEqualTo(BYTES);
  }

  @Test
  void aSubscriptionRefusesTheSourceThatHasBroken() {
    Channel<Integer> channel = Channel.create();
    channel.write(1);
    channel.fail(ErrorCode.UNAVAILABLE.failure("on purpose"));
    assertSpent(call(() -> NODE.borough().<Integer, Integer>follow(0,
        after -> Future.succeededFuture(channel.reader()), item -> item).collect(Collectors.toList())), "the stream");
  }

  /** An application's source, which gives a buffer in each task while it flows. */
  private static final class Ticks implements ReadStream<Buffer> {
    private final boolean fails; // after each buffer
    private volatile int left = Integer.MAX_VALUE;
    private volatile Handler<Buffer> handler;
    private volatile Handler<Void> end;
    private volatile Handler<Throwable> failure;
    private volatile boolean flowing;

    Ticks(boolean fails) {
      this.fails = fails;
    }

    private void tick(Void now) {
      if (!flowing || handler == null) {
        return;
      }
      if (left == 0) {
        flowing = false;
        end.handle(null);
        return;
      }
      left--;
      handler.handle(Buffer.buffer(new byte[1_000]));
      if (fails) {
        failure.handle(new IOException("hiccup"));
      }
      NODE.vertx().runOnContext(this::tick);
    }

    @Override
    public Ticks exceptionHandler(Handler<Throwable> next) {
      failure = next;
      return this;
    }

    @Override
    public Ticks handler(Handler<Buffer> next) {
      handler = next;
      return this;
    }

    @Override
    public Ticks endHandler(Handler<Void> next) {
      end = next;
      return this;
    }

    @Override
    public Ticks pause() {
      flowing = false;
      return this;
    }

    @Override
    public Ticks resume() {
      flowing = true;
      NODE.vertx().runOnContext(this::tick);
      return this;
    }

    @Override
    public Ticks fetch(long amount) {
      return resume();
    }
  }
}
