package io.borough.verticles.net;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * Chooses ports for a node: the configured one, else the one of the last start, else a free port.
 *
 * <p>A free port is chosen below the ports that operating systems give to outgoing connections and to a bind of port 0.
 * Other nodes look for a restarted node at its former ports, and any connection could otherwise have taken one of them.
 */
public final class FreePorts {
  private static final int FIRST_PORT = 12_000;
  private static final int PORTS = 18_000; // Kubernetes' node ports begin at 30,000, Linux's ephemeral ones at 32,768
  private static final int CANDIDATES = 8; // then the operating system chooses
  // Counts up from a random port, so that a process does not give the port of one of its stopped nodes to another.
  private static final AtomicInteger NEXT = new AtomicInteger(ThreadLocalRandom.current().nextInt(PORTS));

  private final InetAddress host;

  /**
   * Creates a chooser for a host. Blocks on DNS.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION} when the host is not a name or address of this
   *     machine
   */
  public FreePorts(String host) {
    this(HostAddress.bound(host, HostResolver.OF_MACHINE));
  }

  /** Creates a chooser for an address of this machine. */
  public FreePorts(InetAddress host) {
    this.host = host;
  }

  /**
   * Refuses a port that is in use; does nothing for 0 and negative numbers.
   *
   * @param option the option's name, for the message
   * @throws io.borough.error.RejectedException {@code ADDRESS_IN_USE}
   */
  public void check(String option, int wanted) {
    if (wanted > 0) {
      choose(option, wanted, 0);
    }
  }

  /**
   * Returns a port that is free now.
   *
   * @param option the option's name, for the message
   * @param wanted the configured port, or 0 for any
   * @param before the port of the last start, preferred when {@code wanted} is 0; 0 for none
   * @throws io.borough.error.RejectedException {@code ADDRESS_IN_USE} when the configured port is in use
   */
  public int choose(String option, int wanted, int before) {
    if (wanted > 0) {
      if (!isFree(wanted)) {
        throw ErrorCode.ADDRESS_IN_USE.failure(
            option + ": port " + wanted + " of " + HostAddress.textOf(host) + " is in use");
      }
      return wanted;
    }
    if (before > 0 && isFree(before)) {
      return before;
    }
    for (int tried = 0; tried < CANDIDATES; tried++) {
      int candidate = nextCandidate();
      if (isFree(candidate)) {
        return candidate;
      }
    }
    try (ServerSocket socket = new ServerSocket(0, 1, host)) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw ErrorCode.ADDRESS_IN_USE.failure(
          option + ": no free port on " + HostAddress.textOf(host) + ": " + e.getMessage(), e);
    }
  }

  /**
   * Binds the configured port. Without one, binds the port of the last start if it is free, otherwise a free port.
   *
   * @param attempt binds a port, 0 for any, and fails with {@code ADDRESS_IN_USE} when it is not free; may be
   *     called on another thread
   */
  public <T> Future<T> bind(int wanted, int before, IntFunction<Future<T>> attempt) {
    if (wanted > 0) {
      return attempt.apply(wanted);
    }
    // Probes first: the servers of a Vert.x share ports, and each system names a failed bind differently.
    return DedicatedThread.run("ports", () -> choose("port", 0, before)).compose(port -> attempt.apply(port)
        .recover(cause -> Failures.of(cause).code() == ErrorCode.ADDRESS_IN_USE
            ? attempt.apply(0)
            : Future.failedFuture(cause)));
  }

  private static int nextCandidate() {
    return FIRST_PORT + NEXT.getAndUpdate(offset -> (offset + 1) % PORTS);
  }

  private boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true); // a port in TIME_WAIT can be bound again
      socket.bind(new InetSocketAddress(host, port), 1);
      return true;
    } catch (IOException e) {
      return false; // any failure means that the port cannot be bound
    }
  }
}
