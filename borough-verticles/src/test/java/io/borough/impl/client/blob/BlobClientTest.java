package io.borough.impl.client.blob;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.WriteBatch;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Environment;
import io.borough.impl.async.NodeClock;
import io.borough.impl.client.partition.PartitionClient;
import io.borough.impl.client.request.SizeLimits;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.ByteSource;
import io.borough.verticles.kit.SharedNode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.streams.ReadStream;
import io.vertx.junit5.VertxExtension;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

@NodeTest
@ExtendWith(VertxExtension.class)
public class BlobClientTest {
  private static final Buffer KEY = Buffer.buffer("photo");

  private static Vertx vertx;
  @RegisterExtension
  private static SharedNode shared = new SharedNode();

  @BeforeAll
  static void start(Vertx given) {
    vertx = given;
  }

  private static BlobClient blobOf(Partition partition, Context context) {
    PartitionClient real = ((PartitionClient) shared.borough().partition(partition.name())).ofUpload();
    return new BlobClient(partition, real::parts, (ContextInternal) context, SizeLimits.of(new BoroughOptions()), KEY,
        NodeClock.SYSTEM, Environment.SYSTEM);
  }

  /** Stores 100,000 bytes with a partition that loses replies, and returns the code of the failure. */
  private static ErrorCode put(Partition partition) {
    Future<Long> put =
        blobOf(partition, vertx.getOrCreateContext()).put(new ByteSource(vertx, 100_000, 10_000), null);
    Awaitility.await().until(put::isComplete);
    assertThat(put.failed()).isTrue();
    return ((BoroughException) put.cause()).code();
  }

  /** Its writer must not take away what others read by now. */
  @Test
  void aBlobWhoseWriterDoesNotHearThatItIsThereStays() {
    Partition partition = shared.borough().partition("published");
    assertThat(put(losing(Partition.class, partition, "transact"))).isEqualTo(ErrorCode.TIMEOUT);
    ReadStream<Buffer> stored = await(partition.getBlob(KEY));
    AtomicBoolean whole = new AtomicBoolean();
    Buffer bytes = Buffer.buffer();
    stored.endHandler(end -> whole.set(true)).handler(bytes::appendBuffer);
    Awaitility.await().untilTrue(whole);
    assertThat(bytes.length()).isEqualTo(100_000);
  }

  /** Whoever heard of an unknown outcome would have to read a film again to know that it is not there. */
  @Test
  void aPartWhoseWriterDoesNotHearThatItIsThereHasChangedNothing() {
    Partition partition = shared.borough().partition("parts");
    assertThat(put(losing(Partition.class, partition, "write"))).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(await(partition.list(new ScanOptions()))).isEmpty();
  }

  /** An upload may wait for its client for minutes, and only what it gathers is counted. */
  @Test
  void aPartThatWasWrittenIsNotKeptWhileTheStreamGoesOn() {
    Partition partition = shared.borough().partition("kept");
    AtomicReference<WeakReference<Object>> batch = new AtomicReference<>();
    Partition watched = (Partition) Proxy.newProxyInstance(Partition.class.getClassLoader(),
        new Class<?>[] {Partition.class}, (proxy, method, arguments) -> {
          Object result = method.invoke(partition, arguments);
          batch.compareAndSet(null, result instanceof WriteBatch ? new WeakReference<>(result) : null);
          return result;
        });
    Context context = vertx.getOrCreateContext();
    OnePart upload = new OnePart();
    context.runOnContext(now -> blobOf(watched, context).put(upload, null));

    Awaitility.await().until(() -> await(partition.list(new ScanOptions().setValues(false))).size() > 1);
    Awaitility.await().until(() -> {
      System.gc();
      return batch.get().get() == null;
    });
    Reference.reachabilityFence(upload);
  }

  /** Gives a mebibyte, and then nothing without ending. */
  private static final class OnePart implements ReadStream<Buffer> {
    private Handler<Buffer> handler;
    private boolean given;

    @Override
    public OnePart handler(Handler<Buffer> newHandler) {
      handler = newHandler;
      return this;
    }

    @Override
    public OnePart resume() {
      if (!given) {
        given = true;
        handler.handle(Buffer.buffer(new byte[1 << 20]));
      }
      return this;
    }

    @Override
    public OnePart fetch(long amount) {
      return resume();
    }

    @Override
    public OnePart pause() {
      return this;
    }

    @Override
    public OnePart endHandler(Handler<Void> end) {
      return this;
    }

    @Override
    public OnePart exceptionHandler(Handler<Throwable> failure) {
      return this;
    }
  }

  /** Returns an object that fails the first call of a method, or of its batches' method, after it has taken effect. */
  private static <T> T losing(Class<T> type, T target, String name) {
    AtomicBoolean lost = new AtomicBoolean();
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type},
        (proxy, method, arguments) -> {
          try {
            Object result = method.invoke(target, arguments);
            if (result instanceof WriteBatch batch) {
              return result == target ? proxy : losing(WriteBatch.class, batch, name);
            }
            return method.getName().equals(name) && lost.compareAndSet(false, true)
                ? ((Future<?>) result).compose(done ->
                    Future.failedFuture(ErrorCode.TIMEOUT.failure("the reply was lost")))
                : result;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        }));
  }
}
