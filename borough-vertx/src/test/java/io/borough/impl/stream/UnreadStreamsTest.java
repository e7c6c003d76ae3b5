package io.borough.impl.stream;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.bus.BusCarrier;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.options.StreamOptions;
import io.borough.testing.ManualTicker;
import io.borough.testing.TestSource;
import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Streams whose readers have forgotten them are given up, and no others. */
@UnitTest
@ExtendWith(VertxExtension.class)
class UnreadStreamsTest {
  private static final long FOR_MS = 100;
  private static final long TEN_MINUTES = TimeUnit.MINUTES.toNanos(10);

  private Vertx vertx;
  private MessageStreams streams;
  private BusId busId;

  @BeforeEach
  void take(Vertx vertx) {
    this.vertx = vertx;
  }

  private void open(StreamOptions options) {
    open(options, Ticker.SYSTEM);
  }

  private void open(StreamOptions options, Ticker ticker) {
    FrameMessenger messenger =
        await(FrameMessenger.open(vertx, new BusCarrier(vertx, "test"), "c1", options, ByteBudget.ofHeap(), ticker));
    streams = await(MessageStreams.open(vertx, messenger, options));
    busId = messenger.busId();
  }

  private TestSource source() {
    return new TestSource(TestSource.context(vertx), 7, Long.MAX_VALUE, 1_000);
  }

  private OutboundStream send(TestSource source) {
    return StreamTransportContract.on(TestSource.context(vertx), () -> streams.send(busId, source));
  }

  private MessageInboundStream receive(OutboundStream stream) {
    return (MessageInboundStream) StreamTransportContract.on(
        TestSource.context(vertx), () -> streams.receive(busId, stream.streamId()));
  }

  private void assertEnded(TestSource source, OutboundStream stream) {
    assertThat(failure(stream.ended()).code()).isEqualTo(ErrorCode.STREAM_RESET);
    assertThat(stream.ended().cause()).hasMessageContaining("unreadTimeoutMs");
    await().until(source::isLetGo);
    await().untilAsserted(() -> {
      assertThat(streams.stats().sending()).isZero();
      assertThat(streams.stats().receiving()).isZero();
      assertThat(streams.stats().unreadBytes()).isZero();
    });
  }

  /** A reply whose caller looks at the body alone: its streams would be open for as long as both nodes live. */
  @Test
  void aStreamWithoutAHandlerIsGivenUpAtBothEnds() {
    open(new StreamOptions().setUnreadTimeoutMs(FOR_MS));
    TestSource source = source();
    OutboundStream stream = send(source);
    InboundStream unread = receive(stream);
    assertEnded(source, stream);
    Promise<Void> told = Promise.promise();
    unread.exceptionHandler(told::tryFail).handler(buffer -> told.tryFail("a buffer came"));
    assertThat(failure(told.future()).code()).isEqualTo(ErrorCode.STREAM_RESET); // who comes too late hears so
  }

  @Test
  void aStreamThatNobodyReceivedIsGivenUp() {
    open(new StreamOptions().setUnreadTimeoutMs(FOR_MS));
    TestSource source = source();
    assertEnded(source, send(source));
  }

  /** What came before a failure is still to be read, and is not open any more: its bytes would count for ever. */
  @Test
  void whatIsLeftOfABrokenStreamIsGivenUpToo() {
    ManualTicker ticker = new ManualTicker();
    open(new StreamOptions().setUnreadTimeoutMs(FOR_MS), ticker);
    MessageInboundStream left = receive(
        send(new TestSource(TestSource.context(vertx), 7, 10_000, 1_000, new IllegalStateException("disk on fire"))));
    await().until(() -> streams.stats().receivedBytes() == 10_000 && streams.stats().receiving() == 0);
    ticker.advanceMs(FOR_MS);
    await().until(() -> streams.stats().unreadBytes() == 0);
    Promise<Void> told = Promise.promise();
    left.exceptionHandler(told::tryFail).handler(buffer -> told.tryFail("a buffer came"));
    assertThat(failure(told.future())).hasMessageContaining("disk on fire");
  }

  /** Whoever gives up a stream that has broken meanwhile needs its bytes no more. */
  @Test
  void aBrokenStreamCanBeGivenUp() {
    open(new StreamOptions());
    MessageInboundStream left = receive(
        send(new TestSource(TestSource.context(vertx), 7, 10_000, 1_000, new IllegalStateException("disk on fire"))));
    await().until(() -> streams.stats().receivedBytes() == 10_000 && streams.stats().receiving() == 0);
    assertThat(streams.stats().unreadBytes()).isEqualTo(10_000);
    left.abandon(ErrorCode.STREAM_RESET.failure("enough"));
    await().until(() -> streams.stats().unreadBytes() == 0);
  }

  @Test
  void aReaderThatPausedForTooLongHearsWhy() {
    ManualTicker ticker = new ManualTicker();
    open(new StreamOptions().setUnreadTimeoutMs(FOR_MS), ticker);
    TestSource source = source();
    OutboundStream stream = send(source);
    InboundStream paused = receive(stream);
    AtomicInteger read = new AtomicInteger();
    Promise<Void> told = Promise.promise();
    paused.exceptionHandler(told::fail).handler(buffer -> {
      read.incrementAndGet();
      paused.pause();
    });
    await().until(() -> read.get() > 0);
    await().until(() -> { // the pause may begin after the count
      ticker.advanceMs(FOR_MS);
      return told.future().isComplete();
    });
    assertThat(failure(told.future())).hasMessageContaining("unreadTimeoutMs");
    assertThat(told.future().cause()).isInstanceOfSatisfying(BoroughException.class,
        cause -> assertThat(cause.code()).isEqualTo(ErrorCode.STREAM_RESET));
    assertThat(read).hasValue(1);
    assertEnded(source, stream);
  }

  /** By a clock of its own: whoever asks now and then is slow, and whoever waits for a silent source asks. */
  @Test
  void aReaderThatAsksNowAndThenIsNeverGivenUp() {
    open(new StreamOptions());
    MessageInboundStream slow = receive(send(source()));
    assertThat(slow.isUnread(System.nanoTime() + TEN_MINUTES, TEN_MINUTES)).isTrue();
    AtomicInteger read = new AtomicInteger();
    slow.pause();
    slow.handler(buffer -> read.incrementAndGet());
    for (int i = 1; i <= 5; i++) {
      long before = System.nanoTime();
      slow.fetch(1);
      int expected = i;
      await().until(() -> read.get() == expected);
      assertThat(slow.isUnread(before + TEN_MINUTES, TEN_MINUTES)).isFalse();
      assertThat(slow.isUnread(System.nanoTime() + TEN_MINUTES, TEN_MINUTES)).isTrue();
    }
    slow.resume();
    assertThat(slow.isUnread(System.nanoTime() + 100 * TEN_MINUTES, TEN_MINUTES)).isFalse();
    long before = System.nanoTime();
    slow.pause();
    assertThat(slow.isUnread(before + TEN_MINUTES, TEN_MINUTES)).isFalse();
  }

  /** It is paused for as long as the last reader has not taken half a window. */
  @Test
  void aStreamThatIsPassedOnIsItsLastReadersToGiveUp() {
    open(new StreamOptions());
    Context middle = TestSource.context(vertx);
    OutboundStream there = send(source());
    MessageInboundStream passed = (MessageInboundStream) StreamTransportContract.on(
        middle, () -> streams.receive(busId, there.streamId()));
    OutboundStream back = StreamTransportContract.on(middle, () -> streams.send(busId, passed));
    MessageInboundStream last = receive(back);
    assertThat(passed.isUnread(System.nanoTime() + TEN_MINUTES, TEN_MINUTES)).isFalse();
    assertThat(last.isUnread(System.nanoTime() + TEN_MINUTES, TEN_MINUTES)).isTrue();
    last.abandon(ErrorCode.STREAM_RESET.failure("enough"));
    assertThat(failure(back.ended())).hasMessage("enough");
    assertThat(failure(there.ended()).code()).isEqualTo(ErrorCode.STREAM_RESET);
  }

  /** Withdrawn to be sent elsewhere, it is its sender's again. */
  @Test
  void aStreamThatIsNoLongerPassedOnCountsAgain() {
    open(new StreamOptions());
    Context middle = TestSource.context(vertx);
    MessageInboundStream passed = receive(send(source()));
    OutboundStream back = StreamTransportContract.on(middle, () -> streams.send(busId, passed));
    StreamTransportContract.on(middle, back::withdraw);
    assertThat(passed.isUnread(System.nanoTime() + TEN_MINUTES, TEN_MINUTES)).isTrue();
  }
}
