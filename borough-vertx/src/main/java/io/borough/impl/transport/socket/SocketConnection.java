package io.borough.impl.transport.socket;

import io.borough.impl.async.ForcedClose;
import io.borough.impl.async.NettyChannels;
import io.borough.impl.async.Ticker;
import io.borough.impl.transport.frame.Frame;
import io.borough.impl.transport.frame.Lane;
import io.borough.impl.transport.frame.UnfinishedFrames;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.nio.channels.ClosedChannelException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * One connection between two {@link SocketCarrier}s. It carries packets: a kind, then what the kind says.
 *
 * <p>Thread: the messenger's.
 */
final class SocketConnection {
  /** A {@link SocketHello}. */
  static final int HELLO = 1;
  /** The reason for which the sender of this packet refuses a hello: a text. The last packet. */
  static final int REFUSAL = 2;
  /** A frame of the messenger. */
  static final int FRAME = 3;
  /** What a node announces about itself: bytes that {@code Membership} reads. */
  static final int ANNOUNCEMENT = 4;
  /** Nothing more: the sender is alive. */
  static final int ALIVE = 5;
  /** Nothing more: the sender stops, and closes its connections. */
  static final int LEAVING = 6;

  private static final int MAX_HELLO_BYTES = 4_096;
  private static final int MAX_WAITING_BYTES = 256 * 1_024; // of packets without a frame, which no budget counts
  /** One frame of a bulk stream. The requests of the other lanes wait for these reads, of which Netty would make 16. */
  private static final int STREAM_READS_IN_A_ROW = 4;

  private final NetSocket socket;
  private final PacketReader reader;
  private final String dialed;
  private final Ticker ticker;
  private int lane;
  private SocketPeer peer; // null before the hello
  private final long bornNanos;
  private long heardNanos;
  private long spokeNanos;
  private long waitingBytes; // of packets without a frame
  private boolean givenUp;

  /**
   * Begins to read.
   *
   * @param dialed the address that this node has connected to; empty when the other one has connected
   * @param packets receives the packets; when it throws, the connection is abandoned by {@code failed}
   * @param ended called once when the connection is closed
   */
  SocketConnection(NetSocket socket, String dialed, int lane, UnfinishedFrames.Connection unfinished,
      BiConsumer<SocketConnection, WireReader> packets, BiConsumer<SocketConnection, RuntimeException> failed,
      Consumer<SocketConnection> ended, SpareArrays spares, Ticker ticker) {
    this.socket = socket;
    this.dialed = dialed;
    this.lane = lane;
    this.ticker = ticker;
    this.bornNanos = ticker.nanos();
    this.heardNanos = bornNanos;
    this.spokeNanos = bornNanos;
    reader = new PacketReader(MAX_HELLO_BYTES, spares, packet -> {
      if (!givenUp) {
        packets.accept(this, packet);
      }
    });
    socket.exceptionHandler(failure -> close()); // a connection that fails is closed anyhow
    socket.closeHandler(end -> {
      reader.clear();
      unfinished.hold(0);
      ended.accept(this);
    });
    NettyChannels.readInPlace(socket, buffer -> {
      if (givenUp) {
        return;
      }
      heardNanos = ticker.nanos();
      try {
        reader.received(buffer);
        if (!givenUp && peer != null && !peer.identity().isNode() && !unfinished.hold(reader.heldBytes())) {
          throw new WireFormatException(UnfinishedFrames.REFUSAL);
        }
      } catch (RuntimeException e) { // whoever reaches the port may send anything
        reader.clear();
        unfinished.hold(0);
        failed.accept(this, e);
      }
    });
  }

  NetSocket socket() {
    return socket;
  }

  /** Returns the address that this node has connected to, or an empty text. */
  String dialed() {
    return dialed;
  }

  int lane() {
    return lane;
  }

  /** Returns who is at the other end; null before its hello was accepted. */
  SocketPeer peer() {
    return peer;
  }

  void setLane(int number) {
    lane = number;
  }

  /** Sets who is at the other end, and accepts frames from then on. */
  void identified(SocketPeer other) {
    peer = other;
    reader.setMaxBytes(Frame.MAX_BYTES + 1);
    if (lane == Lane.STREAMS.ordinal()) {
      NettyChannels.limitReadsInARow(socket, STREAM_READS_IN_A_ROW);
    }
  }

  Future<Void> frame(Frame frame) {
    return write(frame.after(Buffer.buffer(5).appendInt(frame.length() + 1).appendByte((byte) FRAME)));
  }

  /** Sends a packet without a frame, or closes the connection when too many such packets wait in it. */
  Future<Void> packet(int kind, Consumer<WireWriter> contents) {
    if (waitingBytes > MAX_WAITING_BYTES) {
      close();
      return Future.failedFuture(new ClosedChannelException());
    }
    WireWriter wire = new WireWriter().int32(0).int8(kind);
    contents.accept(wire);
    wire.patchInt32(0, wire.length() - 4);
    int bytes = wire.length() + Frame.WRITE_OVERHEAD_BYTES;
    waitingBytes += bytes;
    return write(wire.toBuffer()).onComplete(written -> waitingBytes -= bytes);
  }

  private Future<Void> write(Buffer packet) {
    spokeNanos = ticker.nanos();
    return socket.write(packet);
  }

  long ageMs(long nowNanos) {
    return (nowNanos - bornNanos) / 1_000_000;
  }

  /** Returns the milliseconds since anything was received. */
  long silentMs(long nowNanos) {
    return (nowNanos - heardNanos) / 1_000_000;
  }

  /** Returns the milliseconds since anything was sent. */
  long quietMs(long nowNanos) {
    return (nowNanos - spokeNanos) / 1_000_000;
  }

  /** Ignores a time during which this process was paused. */
  void forgive(long nowNanos) {
    heardNanos = nowNanos;
  }

  /** Returns whether this node has closed the connection. */
  boolean isGivenUp() {
    return givenUp;
  }

  /** Closes the connection without waiting for the other end to read. */
  void close() {
    if (!givenUp) {
      givenUp = true; // nothing that still arrives is read
      ForcedClose.now(socket);
    }
  }
}
