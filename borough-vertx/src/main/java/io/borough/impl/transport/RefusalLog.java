package io.borough.impl.transport;

import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.FeatureLevel;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * Counts frames, messages, hellos and connections that are refused, and logs them at a limited rate.
 *
 * <p>Thread: the messenger's, except for {@link #count}, {@link #onRefusal} and {@link #byOtherCluster}.
 */
public final class RefusalLog {
  /** What the reason begins with when another node has refused this one's connection. */
  public static final String BY_PEER = "it refuses this node: ";
  /** What a node of any release begins its reason with when the cluster names differ. */
  public static final String OTHER_NAME = "the cluster of ";

  private static final EscapingLog LOG = new EscapingLog(RefusalLog.class);
  private static final Duration LOG_PERIOD = Duration.ofMinutes(1);
  private static final int MAX_NAME = 100;

  private final AtomicLong count = new AtomicLong();
  private final LogLimiter otherVersions = LogLimiter.inTotal(64);
  private final LogLimiter foreign = new LogLimiter(1, LOG_PERIOD);
  private final LogLimiter unreadable = new LogLimiter(1, LOG_PERIOD);
  private final LogLimiter messages = new LogLimiter(1, LOG_PERIOD);
  private final LogLimiter connections = new LogLimiter(1, LOG_PERIOD);
  private final Promise<String> byOtherCluster = Promise.promise();
  private volatile BiConsumer<String, String> listener = (sender, why) -> { };

  /**
   * Sets who is told of what others have sent and must not. Connections that failed and other versions are not told.
   *
   * @param next takes the sender, or null when it is not known, and the reason
   */
  public void onRefusal(BiConsumer<String, String> next) {
    listener = next;
  }

  /** Returns how many frames, messages, hellos and connections were refused. */
  public long count() {
    return count.get();
  }

  /** Completes with the address and the reason when a node of another cluster name first refuses this one. */
  public Future<String> byOtherCluster() {
    return byOtherCluster.future();
  }

  /** Counts a frame of another cluster. */
  public void foreign(String sender, UUID theirs, UUID own) {
    count.incrementAndGet();
    listener.accept(sender, "it belongs to cluster " + theirs);
    if (foreign.allows()) {
      LOG.warn("Frames of another cluster are not read: " + shown(sender) + " belongs to cluster " + theirs
          + ", this node to " + own + " (" + count + " refused so far)");
    }
  }

  /** Counts a frame or hello of another version. */
  public void otherVersion(String what, String sender, int version, int own) {
    count.incrementAndGet();
    String name = shown(sender);
    if (otherVersions.allowsDistinct(name)) {
      LOG.warn("Node " + name + " runs another version of Borough: its " + what + "s have format " + version
          + ", those of this node " + own + "; nothing of it is read, and nothing is sent to it");
    }
  }

  /** Counts a node or client whose release is below {@link FeatureLevel#OLDEST}. */
  public void tooOld(String sender, int level) {
    count.incrementAndGet();
    String name = shown(sender);
    if (otherVersions.allowsDistinct(name)) {
      LOG.warn("The release of " + name + " is too old: it announces feature level " + level + ", and this version"
          + " needs " + FeatureLevel.OLDEST + ". Its calls are refused until it is upgraded");
    }
  }

  /** Returns the beginning of a text from an unknown sender, for the log. */
  private static String shown(String sender) {
    return sender.length() <= MAX_NAME ? sender : sender.substring(0, MAX_NAME);
  }

  /** Counts bytes that cannot be read. */
  public void unreadable(String what, RuntimeException why) {
    count.incrementAndGet();
    listener.accept(null, "a " + what + " was dropped: " + why.getMessage());
    if (unreadable.allows()) {
      LOG.warn("Bytes that are not a " + what + " were dropped: " + why + " (" + count + " refused so far)");
    }
  }

  /** Counts a one-way message that is not accepted from its sender. */
  public void message(BusId sender, RuntimeException why) {
    count.incrementAndGet();
    listener.accept(sender.text(), why.getMessage());
    if (messages.allows()) {
      LOG.warn(
          "A message from " + shown(sender.text()) + " is not read: " + why.getMessage() + " (" + count
              + " refused so far)");
    }
  }

  /** Counts what a carrier has refused from a connected peer. */
  public void forbidden(String sender, String why) {
    listener.accept(sender, why);
    connection(sender, why);
  }

  /** Counts a connection that is refused, by this node or by the other one. */
  public void connection(String address, String why) {
    count.incrementAndGet();
    if (!address.isEmpty() && why != null && why.startsWith(BY_PEER + OTHER_NAME)) { // this node has dialled it
      byOtherCluster.tryComplete(address + ": " + why);
    }
    if (connections.allows()) {
      LOG.warn("There is no connection with " + shown(address) + ": " + shown(why) + " (" + count
          + " refused so far)");
    }
  }
}
