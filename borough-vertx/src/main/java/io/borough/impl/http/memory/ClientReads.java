package io.borough.impl.http.memory;

import io.borough.impl.async.NettyChannels;
import io.borough.impl.memory.BufferLoan;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufHolder;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.http.HttpConnection;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds what Vert.x reads ahead of a paused WebSocket, or of a paused body in HTTP/1. On its own that is 24 messages
 * and a further megabyte for each client, most of it in direct memory. This handler counts the messages until the route
 * has passed them on, and stops the connection's reads while its {@link BufferLoan} is short.
 *
 * <p>A frame can only be passed on whole, and each client that is held keeps its other buffers full too. So the handler
 * also estimates what all clients take, and drops a WebSocket that adds to too much.
 *
 * <p>Thread: any; the fields belong to the connection's event loop.
 */
public final class ClientReads extends ChannelDuplexHandler {
  /** For all routes of the process, in both directions: some routes have no node, and direct memory has none. */
  static final ByteBudget.Account BUFFERS = new ByteBudget(MemoryPlan.ofJvm().routeBufferBytes()).account(1);

  /** What a client that is held takes besides: its objects, a full write queue, and the copies up to its handler. */
  private static final int HELD_BYTES = 7 * BufferLoan.ALLOWANCE_BYTES;
  private static final long MAX_WEIGHT = MemoryPlan.ofJvm().busyClientBytes();
  private static final AtomicLong WEIGHT = new AtomicLong(); // of all clients

  private final HttpConnection connection;
  private final Channel channel;
  private final BufferLoan loan = new BufferLoan(BUFFERS);
  private final Queue<Integer> unread = new ArrayDeque<>(0); // the costs of the messages
  private Runnable droppedHandler; // null unless the connection is a WebSocket
  private long unreadBytes;
  private long begunBytes; // that have arrived since the last whole frame
  private long weight;
  private boolean dropped;
  private boolean holding;
  private boolean interrupted; // the present round of reads, by turning autoRead off

  private ClientReads(HttpConnection connection) {
    this.connection = connection;
    this.channel = NettyChannels.of(connection);
    if (!(channel.alloc() instanceof ClientAllocator)) {
      channel.config().setAllocator(new ClientAllocator(channel.alloc()));
    }
  }

  /** Begins to count the frames or the parts of the body that a connection receives. */
  public static ClientReads of(HttpConnection connection) {
    ClientReads reads = new ClientReads(connection);
    NettyChannels.addBeforeVertx(connection, reads);
    return reads;
  }

  /**
   * Lets this WebSocket be dropped: all that it sends from then on is discarded.
   *
   * @param handler must close the socket; runs on the event loop
   */
  public void droppedHandler(Runnable handler) {
    channel.eventLoop().execute(() -> {
      if (channel.pipeline().context(this) != null) {
        droppedHandler = handler;
        ChannelHandlerContext decoder = channel.pipeline().context(WebSocketFrameDecoder.class);
        BegunFrame begun = new BegunFrame();
        ((ByteToMessageDecoder) decoder.handler()).setCumulator(begun);
        channel.pipeline().addBefore(decoder.name(), null, begun);
      }
    });
  }

  /** Notes that the oldest messages have left the route. Those that came before this handler were not counted. */
  public void taken(int count) {
    if (channel.eventLoop().inEventLoop()) {
      remove(count);
    } else {
      channel.eventLoop().execute(() -> remove(count));
    }
  }

  /** Notes a whole frame that an earlier handler has kept. Thread: the event loop. */
  public void frameKept() {
    begunBytes = 0;
    weigh();
  }

  /** Leaves the connection to Vert.x. */
  public void stop() {
    channel.eventLoop().execute(() -> {
      if (!dropped) {
        NettyChannels.remove(connection, this);
      }
    });
  }

  private void remove(int count) {
    for (int i = 0; i < count && !unread.isEmpty(); i++) {
      int cost = unread.remove();
      loan.remove(cost);
      unreadBytes -= cost;
    }
    if (holding && !loan.isShort()) {
      holding = false;
      endInterruption();
      if (channel.config().isAutoRead()) {
        channel.read();
      }
    }
    weigh();
  }

  /** Returns whether all clients together take too much. A buffer that grows has up to twice the size of its bytes. */
  private boolean weigh() {
    long before = weight;
    weight = unreadBytes + 2 * begunBytes + (holding ? HELD_BYTES : 0);
    return (weight == before ? WEIGHT.get() : WEIGHT.addAndGet(weight - before)) > MAX_WEIGHT;
  }

  private void dropIfTooMuch() {
    if (weigh() && droppedHandler != null && !dropped && (holding || begunBytes > BufferLoan.ALLOWANCE_BYTES)) {
      dropped = true;
      begunBytes = 0;
      remove(unread.size());
      droppedHandler.run();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext position, Object message) {
    if (dropped) {
      ReferenceCountUtil.release(message);
      return;
    }
    boolean counts = message instanceof WebSocketFrame
        || message instanceof HttpContent part && part.content().isReadable();
    if (counts) {
      int cost = ((ByteBufHolder) message).content().readableBytes() + BufferLoan.ITEM_BYTES;
      unread.add(cost);
      loan.add(cost);
      unreadBytes += cost;
      begunBytes = 0;
    }
    position.fireChannelRead(message);
    if (loan.isShort()) {
      holding = true;
      interrupted |= channel.config().isAutoRead();
      channel.config().setAutoRead(false);
    }
    dropIfTooMuch();
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext position) {
    endInterruption();
    position.fireChannelReadComplete();
  }

  /** Vert.x remembers how it has set autoRead, so the flag is restored, and {@link #read} alone holds the reads. */
  private void endInterruption() {
    if (interrupted) {
      interrupted = false;
      channel.config().setAutoRead(true);
    }
  }

  @Override
  public void read(ChannelHandlerContext position) {
    if (!holding) {
      position.read();
    }
  }

  /** Also called when the connection has closed. */
  @Override
  public void handlerRemoved(ChannelHandlerContext position) {
    droppedHandler = null;
    begunBytes = 0;
    remove(unread.size());
  }

  /**
   * Counts the bytes that the decoder collects. The decoder would keep the whole buffer of its past frames for a few
   * bytes of the next one, so an empty read has it take a small buffer, or none after a drop.
   */
  private final class BegunFrame extends ChannelInboundHandlerAdapter implements ByteToMessageDecoder.Cumulator {
    private int bufferBytes; // the capacity of the decoder's last buffer

    @Override
    public void channelRead(ChannelHandlerContext position, Object message) {
      if (dropped) {
        ReferenceCountUtil.release(message);
        return;
      }
      if (droppedHandler != null && message instanceof ByteBuf bytes) {
        begunBytes += bytes.readableBytes();
      }
      position.fireChannelRead(message);
      dropIfTooMuch();
      boolean oversized = droppedHandler != null && begunBytes == 0 && bufferBytes > BufferLoan.ALLOWANCE_BYTES;
      if (dropped || oversized && (holding || BUFFERS.isScarce())) {
        position.fireChannelRead(Unpooled.EMPTY_BUFFER);
      }
    }

    @Override
    public ByteBuf cumulate(ByteBufAllocator allocator, ByteBuf kept, ByteBuf further) {
      if (further != Unpooled.EMPTY_BUFFER) {
        ByteBuf all = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(allocator, kept, further);
        bufferBytes = all.capacity();
        return all;
      }
      ByteBuf rest = dropped ? Unpooled.EMPTY_BUFFER : Unpooled.copiedBuffer(kept);
      kept.release();
      return rest;
    }
  }
}
