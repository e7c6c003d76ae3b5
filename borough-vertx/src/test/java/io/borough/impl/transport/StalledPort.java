package io.borough.impl.transport;

import io.vertx.core.eventbus.EventBusOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Semaphore;

/** The public port of an event bus: passes one connection on to the real port, and stops reading when told so. */
public final class StalledPort implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final ServerSocket server = new ServerSocket();
  private final Semaphore reading = new Semaphore(1, true);
  private final int realPort;
  private boolean stalled;

  public StalledPort() throws IOException {
    server.setReceiveBufferSize(16 << 10);
    server.bind(new InetSocketAddress(LOOPBACK, 0));
    try (ServerSocket free = new ServerSocket(0, 1, LOOPBACK)) {
      realPort = free.getLocalPort();
    }
    Thread relay = new Thread(this::relay, "stalled-port");
    relay.setDaemon(true);
    relay.start();
  }

  /** Returns the options of the event bus behind this port. */
  public EventBusOptions options() {
    return new EventBusOptions().setPort(realPort)
        .setClusterPublicHost("127.0.0.1").setClusterPublicPort(server.getLocalPort());
  }

  public void stall() {
    reading.acquireUninterruptibly();
    stalled = true;
  }

  public void resume() {
    if (stalled) {
      stalled = false;
      reading.release();
    }
  }

  private void relay() {
    try (Socket from = server.accept(); Socket to = new Socket(LOOPBACK, realPort)) {
      byte[] bytes = new byte[64 << 10];
      for (int count; (count = from.getInputStream().read(bytes)) > 0;) {
        reading.acquireUninterruptibly();
        reading.release();
        to.getOutputStream().write(bytes, 0, count);
      }
    } catch (IOException closed) {
      return; // the test has ended
    }
  }

  @Override
  public void close() throws IOException {
    resume();
    server.close();
  }
}
