package io.borough.impl.transport.socket;

import static io.borough.testing.Ids.busId;

import io.borough.impl.topology.BusId;
import io.borough.impl.transport.ClusterIdentity;
import io.borough.impl.transport.frame.FrameWriter;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;

/** Plain sockets to a node's port in the name of one bus id. They read only when the test says so. */
public final class RawPeer implements AutoCloseable {
  private static final int TIMEOUT_MS = 20_000;

  private final int port;
  private final BusId id;
  private final List<Socket> sockets = new ArrayList<>();
  private long seq;

  public RawPeer(FrameMessenger node, String name) {
    this(node, busId(name + ".0000000000000001"));
  }

  public RawPeer(FrameMessenger node, BusId id) {
    port = ((SocketCarrier) node.carrier()).port();
    this.id = id;
  }

  public BusId id() {
    return id;
  }

  /** Opens one more connection and says hello; returns whether the node says hello, too. */
  public boolean connect(int lane, boolean isNode) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(16 << 10);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MS);
    socket.connect(new InetSocketAddress("127.0.0.1", port), TIMEOUT_MS);
    hello(lane, isNode);
    return read(sockets.size() - 1) == SocketConnection.HELLO;
  }

  /** Connects each lane as a client; returns whether the node has taken all of them. */
  public boolean connectAll() throws IOException {
    return connect(0, false) && connect(1, false) && connect(2, false);
  }

  /** Says hello on the newest connection. */
  public void hello(int lane, boolean isNode) {
    WireWriter hello = new WireWriter().int8(SocketConnection.HELLO);
    new SocketHello("test", id, isNode, lane, "").writeTo(hello);
    write(sockets.get(sockets.size() - 1), hello.toBuffer());
  }

  /** Reads a packet from a connection and returns its kind, or -1 when the node has closed the connection. */
  public int read(int connection) throws IOException {
    DataInputStream in = new DataInputStream(sockets.get(connection).getInputStream());
    try {
      return in.readNBytes(in.readInt())[0];
    } catch (EOFException | SocketException closed) {
      return -1;
    }
  }

  /** Returns the next frame, for {@link #send}. */
  public FrameWriter frame() {
    return new FrameWriter(id, 1, seq++, 0);
  }

  /** Sends a frame on a connection. */
  public void send(int connection, FrameWriter frame) {
    Buffer packet = Buffer.buffer().appendByte((byte) SocketConnection.FRAME);
    frame.toFrame(ClusterIdentity.keyOf("c1")).appendTo(packet);
    write(sockets.get(connection), packet);
  }

  /** Sends a sign of life on each connection, so that the node closes none for its silence. */
  public void alive() {
    sockets.forEach(socket -> write(socket, Buffer.buffer().appendByte((byte) SocketConnection.ALIVE)));
  }

  private static void write(Socket socket, Buffer packet) {
    try {
      socket.getOutputStream().write(Buffer.buffer().appendInt(packet.length()).appendBuffer(packet).getBytes());
    } catch (IOException closed) {
      return; // by the node, which the test sees in another way
    }
  }

  @Override
  public void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
