package io.borough.impl.stream;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.error.ErrorCode;
import io.borough.impl.flow.PullStream;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.peer.Messengers;
import io.borough.impl.wire.NettyBuffers;
import io.borough.testing.ListStream;
import io.borough.testing.TestSource;
import io.borough.testing.UnitTest;
import io.vertx.core.Closeable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.streams.ReadStream;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Streams within a node. */
@UnitTest
@Order(1) // a slow class that began last would leave a core idle
@ExtendWith(VertxExtension.class)
class SameNodeStreamsTest extends StreamTransportContract {
  private MessageStreams streams;
  private End node;

  @BeforeEach
  void open(Vertx vertx) {
    FrameMessenger messenger = await(Messengers.open(vertx, "test", "c1", options()));
    streams = await(MessageStreams.open(vertx, messenger, options()));
    node = new End(vertx, streams, messenger.busId());
  }

  @Override
  End writer() {
    return node;
  }

  @Override
  End reader() {
    return node;
  }

  @Test
  void aLargeBufferIsNotCopiedUnlessItIsASmallPartOfItsArray() {
    Buffer whole = Buffer.buffer(new byte[8 * FRAME]);
    byte[] array = NettyBuffers.view(whole).array();
    InboundStream stream = receive(send(new ListStream<>(List.of(whole, whole.slice(0, FRAME)), null)));

    List<Buffer> frames = await(on(TestSource.context(node.vertx()), () -> stream.collect(Collectors.toList())));

    assertThat(frames).map(frame -> NettyBuffers.view(frame).array() == array)
        .containsExactly(true, true, true, true, true, true, true, true, false);
  }

  /** A close hook would keep the stream, and so the stopped node, in memory for as long as the verticle lives. */
  @Test
  void aVerticleKeepsNoHookOfAStoppedNodesUnreadStreams() {
    Promise<Context> deployed = Promise.promise();
    await(node.vertx().deployVerticle(new Verticle(() -> deployed.complete(Vertx.currentContext()))));
    ContextInternal context = (ContextInternal) await(deployed.future());
    OutboundStream withdrawn = send(source(Long.MAX_VALUE, 1_000));
    InboundStream broken = receive(withdrawn.streamId(), context);
    await().until(() -> streams.unreadBytes() > 0);
    withdrawn.withdraw();
    await(broken.ended());
    long ofBroken = on(context, streams::unreadBytes);
    InboundStream open = receive(send(source(Long.MAX_VALUE, 1_000)).streamId(), context);
    await().until(() -> streams.unreadBytes() > ofBroken);

    await(streams.close());

    for (InboundStream stream : List.of(broken, open)) {
      assertThat(on(context, () -> context.closeFuture().remove((Closeable) stream))).isFalse();
    }
  }

  /** A stream is abandoned only in a later task than that of its reader, so a failure may come between the two. */
  @Test
  void aFailureWithoutAHandlerIsReportedOnlyIfTheReaderHasNotLeft() {
    assertThat(reportedAfter(stream -> stream.handler(bytes -> { }))).hasSize(1);
    assertThat(reportedAfter(stream -> stream.pause().handler(null))).hasSize(1);
    assertThat(reportedAfter(stream -> stream.handler(null).resume())).isEmpty();
  }

  /** Returns what the context is told when a stream breaks right after its reader has done something. */
  private List<Throwable> reportedAfter(Consumer<InboundStream> action) {
    List<Throwable> reported = new CopyOnWriteArrayList<>();
    Context context = TestSource.context(node.vertx()).exceptionHandler(reported::add);
    MessageInboundStream stream = (MessageInboundStream) receive(send(new SilentSource()).streamId(), context);
    on(context, () -> stream.handler(bytes -> { }));
    on(context, () -> {
      context.runOnContext(next -> stream.peerEnded(ErrorCode.STREAM_RESET.failure("on purpose")));
      action.accept(stream);
      return stream;
    });
    return on(context, () -> List.copyOf(reported));
  }

  /** Gives nothing, and never ends. */
  private static final class SilentSource extends PullStream<Buffer, ReadStream<Buffer>> {
    SilentSource() {
      super(null);
    }

    @Override
    protected Buffer poll() {
      return null;
    }

    @Override
    protected void advance() {
      // there is nothing to ask for
    }
  }

  /** Gives its first part on another thread, and the rest on the thread that has resumed it. */
  private static final class TwoThreadSource extends PullStream<Buffer, ReadStream<Buffer>> {
    private final Queue<Buffer> parts = new ArrayDeque<>();

    TwoThreadSource() {
      super(null);
    }

    @Override
    protected void scheduleDelivery() {
      if (isWanted() && !isDone()) {
        parts.add(Buffer.buffer("first, "));
        CompletableFuture.runAsync(this::deliver).join();
        parts.add(Buffer.buffer("second"));
        deliver();
        emitEnd();
      }
    }

    @Override
    protected Buffer poll() {
      return parts.poll();
    }

    @Override
    protected void advance() {}
  }

  @Test
  void whatASourceGivesOnTheSendersThreadStaysBehindWhatItGaveOnAnother() {
    InboundStream reader = receive(send(new TwoThreadSource()));
    Future<String> read = reader.collect(Collectors.mapping(Buffer::toString, Collectors.joining()));
    reader.resume();
    assertThat(await(read)).isEqualTo("first, second");
  }

  @Test
  void aReaderThatAppendsToItsBuffersFreesOnlyWhatHasCome() {
    OutboundStream stream = send(new ListStream<>(List.of(Buffer.buffer("line")), null));
    receive(stream).handler(line -> line.appendString("\n")).resume();
    await(stream.ended());
    assertThat(streams.stats()).isEqualTo(new StreamTransport.Stats(0, 0, 4, 0));
  }

  /** Gives one buffer before its end, and one after it. */
  private static final class OverrunningSource implements ReadStream<Buffer> {
    private Handler<Buffer> handler;
    private Handler<Void> endHandler;

    @Override
    public ReadStream<Buffer> handler(Handler<Buffer> next) {
      handler = next;
      return this;
    }

    @Override
    public ReadStream<Buffer> endHandler(Handler<Void> next) {
      endHandler = next;
      return this;
    }

    @Override
    public ReadStream<Buffer> exceptionHandler(Handler<Throwable> next) {
      return this;
    }

    @Override
    public ReadStream<Buffer> pause() {
      return this;
    }

    @Override
    public ReadStream<Buffer> resume() {
      handler.handle(Buffer.buffer("whole"));
      endHandler.handle(null);
      handler.handle(Buffer.buffer("late"));
      return this;
    }

    @Override
    public ReadStream<Buffer> fetch(long amount) {
      return resume();
    }
  }

  @Test
  void whatASourceGivesAfterItsEndIsNotSent() {
    OutboundStream stream = send(new OverrunningSource());
    InboundStream reader = receive(stream);
    Future<String> read = reader.collect(Collectors.mapping(Buffer::toString, Collectors.joining()));
    reader.resume();
    assertThat(await(read)).isEqualTo("whole");
    await(stream.ended());
    assertThat(streams.stats()).isEqualTo(new StreamTransport.Stats(0, 0, 5, 0));
  }

  /** A node that stops leaves neither sources nor readers hanging. */
  @Test
  void closingEndsEveryStream() {
    OutboundStream stream = send(source(Long.MAX_VALUE, 1_000));
    TestReader reader = read(stream);
    await(streams.close());
    assertThat(failure(stream.ended()).code()).isEqualTo(ErrorCode.STOPPED);
    assertFailed(reader, ErrorCode.STOPPED);
    assertThat(failure(send(source(1, 1)).ended()).code()).isEqualTo(ErrorCode.STOPPED);
  }
}
