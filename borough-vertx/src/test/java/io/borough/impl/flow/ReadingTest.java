package io.borough.impl.flow;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ListStream;
import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.AsyncFile;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.streams.ReadStream;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A second call gets a file that the first one has not released yet. */
@UnitTest
@ExtendWith(VertxExtension.class)
class ReadingTest {
  private static final int BYTES = 100_000;

  private Context context;
  private AsyncFile file;

  @BeforeEach
  void open(Vertx vertx, @TempDir Path folder) throws IOException {
    String path = Files.write(folder.resolve("file"), new byte[BYTES]).toString();
    context = vertx.getOrCreateContext();
    file = await(onContext(() -> vertx.fileSystem().open(path, new OpenOptions())));
  }

  @AfterEach
  void close() {
    await(file.close());
  }

  private <T> Future<T> onContext(Supplier<Future<T>> action) {
    return Future.future(result -> context.runOnContext(now -> action.get().onComplete(result)));
  }

  /** Moves the file as one of its own reads does. */
  private void read(Reading reading, int from, int bytes) {
    file.setReadPos(from + bytes).setReadLength(file.getReadLength() - bytes);
    reading.took(bytes);
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, BYTES - 1_000})
  void readsAfterTheRetrysStartDoNotMakeASpentFileLookMovedBack(int lateBytes) {
    Future<Void> examined = onContext(() -> {
      Promise<Void> released = Promise.promise();
      Reading first = Reading.of(file, "the stream");
      first.lastsUntil(released.future());
      read(first, 0, 1_000);
      first.stopped();
      Future<Void> retry = Reading.of(file, "the stream").examine("the stream");
      read(first, 1_000, lateBytes);
      if (1_000 + lateBytes == BYTES) {
        first.ended();
      }
      released.complete();
      return retry;
    });

    assertThat(failure(examined)).hasMessageContaining("was sent before");
  }

  /** A worker that reads ahead for the first call can be slower than those that read for the retry. */
  @Test
  void aLateReadOfTheFormerCallCostsAFileThatWasMovedBackNoByte(Vertx vertx) {
    Future<Long> sent = onContext(() -> {
      Reading first = Reading.of(file, "the stream");
      read(first, 0, 1_000);
      first.stopped();
      file.setReadPos(0);
      Future<Void> late = vertx.timer(150).onSuccess(now -> read(first, 0, 1_000));
      return Future.all(late, Reading.of(file, "the stream").examine("the stream"))
          .compose(both -> file.resume().collect(Collectors.summingLong(Buffer::length)));
    });

    assertThat(await(sent)).isEqualTo(BYTES);
  }

  /** An examination would take the file's handlers from the first call, which would then never end. */
  @Test
  void aFileThatACallStillReadsIsRefusedWhereverItStands(Vertx vertx) {
    Promise<Void> firstCall = Promise.promise();
    Future<String> second = onContext(() -> {
      Reading.use(file, vertx, first -> {
        read(first, 0, 1_000);
        return firstCall.future();
      });
      return Reading.use(file.setReadPos(0), vertx, reading -> Future.succeededFuture("read"));
    });

    assertThat(failure(second)).hasMessageContaining("was sent before");
    firstCall.complete();
  }

  /** A call is abandoned when its event loop stops. What waits for its end refers to the source, and to its node. */
  @Test
  void theSourceOfAnAbandonedCallIsCollected() {
    WeakReference<ReadStream<Buffer>> source = sourceOfAnAbandonedCall();

    Awaitility.await().untilAsserted(() -> {
      System.gc();
      assertThat(source.get()).isNull();
    });
  }

  private static WeakReference<ReadStream<Buffer>> sourceOfAnAbandonedCall() {
    ReadStream<Buffer> source = ListStream.ofNumbers(3, "", null);
    Reading reading = Reading.of(source, "the stream");
    reading.lastsUntil(Promise.<Void>promise().future().onComplete(released -> source.pause()));
    reading.took(1);
    return new WeakReference<>(source);
  }
}
