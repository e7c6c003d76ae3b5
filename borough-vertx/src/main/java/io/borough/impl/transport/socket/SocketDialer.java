package io.borough.impl.transport.socket;

import io.borough.impl.async.Ticker;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Makes connections, one at a time for each lane of an address, and at most one a second after a failure.
 *
 * <p>Thread: the messenger's.
 */
final class SocketDialer {
  /** After this time a connection that is not made yet has failed. */
  static final int CONNECT_MS = 1_000;

  private static final long PAUSE_NANOS = 1_000_000_000;

  private final NetClient client; // held here, because Vert.x closes a client that nobody refers to
  private final Listener listener;
  private final Ticker ticker;
  private final Set<Way> dialing = new HashSet<>();
  private final Map<Way, Long> next = new HashMap<>(); // when to try again, by the ticker

  private record Way(String address, int lane) {}

  /** Receives the outcome of each attempt. */
  interface Listener {
    /** Called with a connection, which is the caller's from then on; {@link #ended} must be called for it. */
    void connected(String address, int lane, NetSocket socket);

    /** Called when no connection was made. */
    void failed(String address, int lane, Throwable cause);
  }

  SocketDialer(Vertx vertx, NetClientOptions options, Listener listener, Ticker ticker) {
    this.ticker = ticker;
    client = vertx.createNetClient(options.setConnectTimeout(CONNECT_MS));
    this.listener = listener;
  }

  /** Connects to an address, unless an attempt is under way or the last one has just failed. */
  void dial(String address, int lane) {
    Way way = new Way(address, lane);
    Long notBefore = next.get(way);
    if (notBefore != null && ticker.nanos() - notBefore < 0 || !dialing.add(way)) {
      return;
    }
    next.put(way, ticker.nanos() + PAUSE_NANOS);
    int colon = address.lastIndexOf(':');
    Future.<NetSocket>future(connected -> client // what it throws fails the future
        .connect(Integer.parseInt(address.substring(colon + 1)), address.substring(0, colon)).onComplete(connected))
        .onSuccess(socket -> listener.connected(address, lane, socket))
        .onFailure(cause -> {
          dialing.remove(way);
          listener.failed(address, lane, cause);
        });
  }

  /** Notes that a connection was accepted by the other end, or closed before that. */
  void ended(String address, int lane) {
    dialing.remove(new Way(address, lane));
  }

  /** Lets the next attempt begin at once: the last one succeeded. */
  void hurry(String address, int lane) {
    next.remove(new Way(address, lane));
  }

  /** Forgets when other addresses were tried. */
  void retain(Set<String> addresses) {
    next.keySet().removeIf(way -> !addresses.contains(way.address));
  }

  void close() {
    client.close();
  }
}
