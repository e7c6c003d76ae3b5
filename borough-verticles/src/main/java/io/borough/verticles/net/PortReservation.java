package io.borough.verticles.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/**
 * Keeps other processes from binding a port between its choice and its use. It does not listen, so connections to the
 * port are still refused.
 *
 * <p>Thread: any.
 */
public final class PortReservation implements AutoCloseable {
  private final Socket socket = new Socket();

  /** Reserves a port if it can. A port whose last connections are in TIME_WAIT stays open to others. */
  public PortReservation(InetSocketAddress address) {
    try {
      socket.setReuseAddress(false);
      socket.bind(address);
    } catch (IOException e) {
      close(); // the server's own bind reports a port that is really taken
    }
  }

  /** Frees the port. May be called again. */
  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
