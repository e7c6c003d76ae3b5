package io.borough.verticles.access;

import com.sun.management.UnixOperatingSystemMXBean;
import io.borough.impl.async.Ticker;
import io.borough.impl.log.LogLimiter;
import io.vertx.core.json.JsonObject;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the connections to one port of which the other end has not shown yet who it is: those in a TLS handshake, and
 * without TLS those that have sent nothing. Each costs a file descriptor, and anybody can open them.
 *
 * <p>Past the bound the address with the most such connections loses its oldest one, so that an unauthenticated peer
 * who opens thousands keeps no node and no other client out. Refused connections are counted, and audited once a minute
 * for each reason.
 *
 * <p>Thread: any.
 */
public final class HandshakeGuard {
  /** 10,000 ms: a handshake takes milliseconds, and a second or two when thousands begin at once. */
  public static final long TIMEOUT_MS = 10_000;

  private static final int MAX_OPENING = 1_024;
  private static final int MIN_OPENING = 32;
  private static final int FILES_SHARE = 16;

  private final String option;
  private final int maxOpening;
  private final AuditLog audit;
  private final Ticker ticker;
  private final AtomicLong refusals = new AtomicLong();
  private final Map<HandshakeFailure, LogLimiter> limiters = new EnumMap<>(HandshakeFailure.class);
  private final Set<Opening> opening = new LinkedHashSet<>(); // oldest first; guarded by this, as all below
  private final Map<String, Integer> byHost = new HashMap<>();

  /** A connection whose other end has not shown yet who it is. */
  public static final class Opening {
    private final String host;
    private final String address;
    private final Runnable close;
    private volatile Future<?> timeout; // null without one

    private Opening(SocketAddress address, Runnable close) {
      this.host = address instanceof InetSocketAddress ip ? ip.getAddress().getHostAddress() : "";
      this.address = String.valueOf(address).replaceFirst("^/", "");
      this.close = close;
    }
  }

  /**
   * Creates the guard of a port.
   *
   * @param option the option that names the port, for the audit log
   */
  public HandshakeGuard(String option, Ticker ticker) {
    this(option, openingShare(), new AuditLog(ticker), ticker);
  }

  /** Creates a guard with a bound and an audit log of its own. */
  public HandshakeGuard(String option, int maxOpening, AuditLog audit, Ticker ticker) {
    this.option = option;
    this.maxOpening = maxOpening;
    this.audit = audit;
    this.ticker = ticker;
    for (HandshakeFailure reason : HandshakeFailure.values()) {
      limiters.put(reason, new LogLimiter(1, Duration.ofMinutes(1)));
    }
  }

  /** Returns 1,024, or a sixteenth of the files that this process may open, and at least 32. */
  private static int openingShare() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? (int) Math.max(MIN_OPENING, Math.min(MAX_OPENING, system.getMaxFileDescriptorCount() / FILES_SHARE))
        : MAX_OPENING;
  }

  /**
   * Adds a connection that was accepted. Refuses and closes it after {@link #TIMEOUT_MS}, unless it was ended before.
   *
   * @param close closes the connection; called on any thread, perhaps twice
   * @param loop the connection's event loop
   */
  public Opening begin(SocketAddress address, Runnable close, ScheduledExecutorService loop) {
    Opening next = begin(address, close);
    next.timeout = loop.schedule(() -> {
      refused(next, HandshakeFailure.SILENT);
      close.run();
    }, TIMEOUT_MS, TimeUnit.MILLISECONDS);
    return next;
  }

  /**
   * Adds a connection that was accepted. It must be ended by {@link #opened} or {@link #refused}.
   *
   * @param close closes the connection; called on any thread, at most once
   */
  public Opening begin(SocketAddress address, Runnable close) {
    Opening next = new Opening(address, close);
    Opening evicted;
    synchronized (this) {
      evicted = opening.size() < maxOpening ? null : oldestOfTheBusiestHost();
      opening.add(next);
      byHost.merge(next.host, 1, Integer::sum);
    }
    if (evicted != null) {
      refused(evicted, HandshakeFailure.TOO_MANY);
      evicted.close.run();
    }
    return next;
  }

  private Opening oldestOfTheBusiestHost() {
    int most = byHost.values().stream().mapToInt(Integer::intValue).max().orElseThrow();
    return opening.stream().filter(each -> byHost.get(each.host) == most).findFirst().orElseThrow();
  }

  /** Removes a connection whose other end has shown who it is, or that was closed. Does nothing the second time. */
  public synchronized boolean opened(Opening connection) {
    if (!opening.remove(connection)) {
      return false;
    }
    if (connection.timeout != null) {
      connection.timeout.cancel(false);
    }
    byHost.merge(connection.host, -1, (before, less) -> before + less == 0 ? null : Integer.valueOf(before + less));
    return true;
  }

  /** Removes a connection, and counts it as refused. Does nothing when the connection was removed before. */
  public void refused(Opening connection, HandshakeFailure why) {
    if (!opened(connection) || why == HandshakeFailure.CLOSED) {
      return;
    }
    refusals.incrementAndGet();
    long omitted = limiters.get(why).tryAcquire(ticker.nanos());
    if (omitted != LogLimiter.NO_LINE) {
      audit.record(AuditLog.Event.REFUSED, new JsonObject().put("port", option).put("reason", why.name())
          .put("from", connection.address).put("count", omitted + 1));
    }
  }

  /** Returns the bound of {@link #opening}. */
  public int maxOpening() {
    return maxOpening;
  }

  /** Returns how many connections were refused. */
  public long refusals() {
    return refusals.get();
  }

  /** Returns how many connections have not shown yet who is at their other end. */
  public synchronized int opening() {
    return opening.size();
  }
}
