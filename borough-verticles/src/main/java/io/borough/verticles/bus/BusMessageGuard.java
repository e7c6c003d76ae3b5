package io.borough.verticles.bus;

import io.borough.impl.transport.bus.BusCarrier;
import io.borough.impl.transport.frame.Frame;
import io.borough.impl.transport.frame.UnfinishedFrames;
import io.borough.verticles.access.MessageRefusals;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Closes an event-bus connection at the first message with an impossible length field. Vert.x allocates the announced
 * length before the bytes are received, so a message of a few bytes could exhaust the memory of the process.
 *
 * <p>Complete messages of nodes are passed on unchanged. Those of a client get a header that says whose certificate the
 * connection has shown ({@link BusCarrier#CLIENT_HEADER}), since Vert.x does not tell a receiver which connection a
 * message came on. For the same reason clients have replies sent to their requests only: the node that answers would
 * send them without that header to any other address. A connection with a certificate of another cluster is closed.
 *
 * <p>Thread: the connection's event loop.
 */
final class BusMessageGuard extends ByteToMessageDecoder {
  /** Borough's largest frame plus 64 KiB for a message's address and headers. */
  static final int MAX_MESSAGE_BYTES = Frame.MAX_BYTES + (64 << 10);

  private static final int TLS_HANDSHAKE = 0x1603; // the first two bytes of its record

  private final PeerCertificate certificate;
  private final MessageRefusals refusals;
  private final UnfinishedFrames.Connection unfinished;
  private long identifiedAt = -1; // a version of the certificate
  private byte[] clientHeader; // null for a node, and without certificates
  private boolean refused;

  /** Finds out whose certificate a connection has shown. */
  @FunctionalInterface
  interface PeerCertificate {
    /**
     * Returns the URI of the client at the other end; null for a node, and without certificates.
     *
     * @throws SSLPeerUnverifiedException when the certificate is of another cluster, or may use only the gateway
     */
    String client(ChannelHandlerContext context) throws SSLPeerUnverifiedException;

    /** Returns a number that changes when {@link #client} may refuse a certificate that it has accepted. */
    default long version() {
      return 0;
    }
  }

  BusMessageGuard(MessageRefusals refusals, UnfinishedFrames frames, PeerCertificate certificate) {
    this.unfinished = frames.connection();
    this.refusals = refusals;
    this.certificate = certificate;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (!refused && identifiedAt != certificate.version()) { // TLS is established before the first byte
      identify(context, in);
    }
    if (refused) { // discards input until the connection is closed
      in.skipBytes(in.readableBytes());
      return;
    }
    int start = in.readerIndex();
    int whole = start;
    while (in.writerIndex() - whole >= 4) {
      int length = in.getInt(whole);
      int body = whole + 4;
      if (length <= 0 || length > MAX_MESSAGE_BYTES) {
        refuse(context, in, length >>> 16 == TLS_HANDSHAKE ? "the peer uses TLS, and this member has no certificates"
            : "a message length of " + length + " bytes is not within 1 to " + MAX_MESSAGE_BYTES);
        return;
      }
      if (in.writerIndex() - body < length) {
        break;
      }
      MessageLengths lengths = new MessageLengths(in, body, length);
      if (!lengths.areValid()) {
        refuse(context, in, "a part of a message of " + length + " bytes is longer than the message");
        return;
      }
      if (clientHeader != null && !lengths.isAnsweredToARequest()) {
        refuse(context, in, "a client wants the reply to its message sent to an address that is not a request's");
        return;
      }
      whole = body + length;
      if (clientHeader != null) {
        out.add(withClientHeader(context, in, lengths.headersAt));
        start = in.readerIndex();
        if (whole > start) { // otherwise the message has no body
          out.add(in.readRetainedSlice(whole - start));
          start = whole;
        }
      }
    }
    if (whole > start) {
      out.add(in.readRetainedSlice(whole - start));
    }
    if (clientHeader != null && !unfinished.hold(in.readableBytes())) {
      refuse(context, in, UnfinishedFrames.REFUSAL);
    }
  }

  /** Closes a connection whose peer does not read: Vert.x writes only the answers to pings there, without a bound. */
  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (!refused && !context.channel().isWritable()) {
      refuse(context, Unpooled.EMPTY_BUFFER, "it does not read the answers to its pings");
    }
    context.fireChannelWritabilityChanged();
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    unfinished.hold(0);
  }

  private void identify(ChannelHandlerContext context, ByteBuf in) {
    identifiedAt = certificate.version();
    try {
      String client = certificate.client(context);
      if (client != null) {
        byte[] name = BusCarrier.CLIENT_HEADER.getBytes(StandardCharsets.UTF_8);
        byte[] value = client.getBytes(StandardCharsets.UTF_8);
        clientHeader = ByteBuffer.allocate(8 + name.length + value.length)
            .putInt(name.length).put(name).putInt(value.length).put(value).array();
      }
    } catch (SSLPeerUnverifiedException e) {
      refuse(context, in, "its certificate is refused: " + e.getMessage());
    }
  }

  /**
   * Reads a message up to its first header, and returns that part with the client's header added. The client's header
   * is the first one, whatever others the client has sent.
   */
  private ByteBuf withClientHeader(ChannelHandlerContext context, ByteBuf in, int headersAt) {
    int headersLength = in.getInt(headersAt); // 4, which are its own, when there are no headers
    boolean hasHeaders = headersLength > 4;
    int added = clientHeader.length + (hasHeaders ? 0 : 4);
    int length = in.readInt();
    int head = headersAt - in.readerIndex();
    ByteBuf message = context.alloc().heapBuffer(4 + head + 8 + clientHeader.length)
        .writeInt(length + added)
        .writeBytes(in, head)
        .writeInt(headersLength + added);
    in.skipBytes(4);
    return message.writeInt(hasHeaders ? in.readInt() + 1 : 1).writeBytes(clientHeader);
  }

  private void refuse(ChannelHandlerContext context, ByteBuf in, String why) {
    refused = true;
    in.skipBytes(in.readableBytes());
    refusals.record("busPort", String.valueOf(context.channel().remoteAddress()), why);
    context.close();
  }

  /**
   * Checks the length fields of one event-bus message in the format that {@code ClusteredMessage} and the codecs of
   * Vert.x 5.1 write. Allocates nothing.
   *
   * <p>Bodies of codecs other than Vert.x's own are not checked here; those codecs check them.
   */
  private static final class MessageLengths {
    private static final int USER_CODEC = -1; // the codec's name follows
    private static final int LAST_CODEC = 17;

    /** With this the addresses begin that Vert.x makes for requests. */
    private static final ByteBuf REQUEST =
        Unpooled.unreleasableBuffer(Unpooled.copiedBuffer("__vertx.reply.", StandardCharsets.US_ASCII)).asReadOnly();

    private final ByteBuf bytes;
    private final int end;
    private int at;
    private int replyAt; // the reply address; this and the next are set by areValid
    private int headersAt;

    /** Checks {@code length} bytes from {@code start}, all of which have been received. */
    MessageLengths(ByteBuf bytes, int start, int length) {
      this.bytes = bytes;
      this.at = start;
      this.end = start + length;
    }

    /** Returns whether every part fits into the message. */
    boolean areValid() {
      if (!skip(1) || left() < 1) { // the protocol's version
        return false;
      }
      int codec = bytes.getByte(at++);
      boolean head = codec >= USER_CODEC && codec <= LAST_CODEC
          && (codec != USER_CODEC || text())
          && skip(1) // sent or published
          && text() // the address
          && replyAddress()
          && text() // the sender
          && headers();
      return head && body(codec);
    }

    /** Returns whether a reply would go to a request of Vert.x, or none is wanted. */
    boolean isAnsweredToARequest() {
      int length = bytes.getInt(replyAt);
      int prefix = REQUEST.readableBytes();
      return length == 0 || length > prefix && ByteBufUtil.equals(bytes, replyAt + 4, REQUEST, 0, prefix);
    }

    private boolean replyAddress() { // empty for none
      replyAt = at;
      return text();
    }

    private boolean headers() {
      headersAt = at;
      if (left() < 4) {
        return false;
      }
      int length = bytes.getInt(at); // includes these 4 bytes
      if (length < 4 || length > left()) {
        return false;
      }
      int next = at + length;
      at += 4;
      if (length > 4) {
        if (left() < 4) {
          return false;
        }
        int count = bytes.getInt(at);
        at += 4;
        if (count < 1) { // Vert.x writes none as a length of 4, and would not read a client's header after this count
          return false;
        }
        for (int i = 0; i < count; i++) {
          if (!text() || !text()) {
            return false;
          }
        }
      }
      return at == next;
    }

    private boolean body(int codec) {
      return switch (codec) {
        // string, buffer, byte array, JSON object, JSON array, the two object codecs
        case 9, 11, 12, 13, 14, 16, 17 -> text();
        case 15 -> replyException();
        default -> true; // of a fixed size, or of another codec
      };
    }

    private boolean replyException() {
      if (!skip(5) || left() < 1) { // the failure type and the failure code
        return false;
      }
      boolean message = bytes.getByte(at++) != 0;
      return !message || text();
    }

    /** Skips a length field and the bytes that it counts. */
    private boolean text() {
      if (left() < 4) {
        return false;
      }
      int length = bytes.getInt(at);
      at += 4;
      return length >= 0 && skip(length);
    }

    private boolean skip(int count) {
      if (count > left()) {
        return false;
      }
      at += count;
      return true;
    }

    private int left() {
      return end - at;
    }
  }
}
