package io.borough.impl.stream;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.error.ErrorCode;
import io.borough.impl.transport.FrameLoss;
import io.borough.impl.transport.VertxCluster;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.peer.Messengers;
import io.borough.testing.NodeTest;
import io.borough.testing.TestSource;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Streams between two nodes. */
@NodeTest
class WireStreamsTest extends StreamTransportContract {
  @RegisterExtension
  private static VertxCluster cluster = new VertxCluster();

  private static Vertx vertxA;
  private static Vertx vertxB;

  private FrameMessenger a;
  private FrameMessenger b;
  private End writer;
  private End reader;

  @BeforeAll
  static void startCluster() {
    vertxA = cluster.start();
    vertxB = cluster.start();
  }

  @BeforeEach
  void open() {
    a = await(Messengers.open(vertxA, "test", "c1", options()));
    b = await(Messengers.open(vertxB, "test", "c1", options()));
    writer = end(vertxA, a);
    reader = end(vertxB, b);
  }

  @AfterEach
  void close() {
    await(a.close());
    await(b.close());
  }

  @Override
  End writer() {
    return writer;
  }

  @Override
  End reader() {
    return reader;
  }

  /** The node with the source dies: the reader must not wait for the rest. */
  @Test
  void aReaderHearsThatTheWritersProcessHasEnded() {
    Vertx vertxC = cluster.start();
    FrameMessenger c = await(Messengers.open(vertxC, "test", "c1", options()));
    writer = end(vertxC, c);
    TestReader reading = read(send(source(Long.MAX_VALUE, 1_000)));
    await().until(() -> reading.bytes() > 100_000);
    new FrameLoss(vertxC); // it says no goodbye
    cluster.stop(vertxC);
    assertFailed(reading, ErrorCode.STREAM_BROKEN);
    assertThat(reader.transport().stats().receiving()).isZero();
  }

  /** The node with the reader dies: the source must be let go. */
  @Test
  void aWriterHearsThatTheReadersProcessHasEnded() {
    Vertx vertxC = cluster.start();
    FrameMessenger c = await(Messengers.open(vertxC, "test", "c1", options()));
    reader = end(vertxC, c);
    TestSource source = source(Long.MAX_VALUE, 1_000);
    OutboundStream stream = send(source);
    TestReader reading = read(stream);
    await().until(() -> reading.bytes() > 100_000);
    new FrameLoss(vertxC);
    cluster.stop(vertxC);
    assertThat(failure(stream.ended()).code()).isEqualTo(ErrorCode.STREAM_BROKEN);
    await().until(source::isLetGo);
    assertThat(writer.transport().stats().sending()).isZero();
  }

  /** A node that stops says goodbye, so that nobody has to find out. */
  @Test
  void bothEndsHearThatANodeHasStopped() {
    OutboundStream stream = send(source(Long.MAX_VALUE, 1_000));
    TestReader reading = read(stream);
    await().until(() -> reading.bytes() > 100_000);
    await(a.close());
    assertFailed(reading, ErrorCode.STREAM_BROKEN);
  }

  /** A gap in a stream must never go unnoticed, nor leave an end waiting for what was lost. */
  @Test
  void aLostFrameBreaksTheStreamAtBothEnds() {
    for (Vertx loser : new Vertx[] {vertxA, vertxB}) {
      TestSource source = source(Long.MAX_VALUE, 1_000);
      OutboundStream stream = send(source);
      TestReader reading = read(stream);
      await().until(() -> reading.bytes() > 100_000);
      FrameLoss loss = new FrameLoss(loser);
      await().until(() -> loss.count() > 0); // a few frames are lost, then others come
      loss.end();
      assertFailed(reading, ErrorCode.STREAM_BROKEN);
      assertThat(failure(stream.ended()).code()).isEqualTo(ErrorCode.STREAM_BROKEN);
      await().until(source::isLetGo);
    }
    assertNothingIsOpen();
  }

  /** A reader's process that hangs looks like a slow reader; only its node's silence tells them apart. */
  @Test
  void aStreamToASilentNodeBreaks() {
    TestSource source = source(Long.MAX_VALUE, 1_000);
    OutboundStream stream = send(source);
    InboundStream inbound = receive(stream);
    inbound.pause();
    FrameLoss hung = new FrameLoss(vertxB);
    assertThat(failure(stream.ended()).code()).isEqualTo(ErrorCode.STREAM_BROKEN);
    hung.end();
    await().until(source::isLetGo);
    assertNothingIsOpen();
  }
}
