package io.borough.verticles.access;

import io.vertx.core.json.JsonObject;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts and audits what a node refuses of those whom it has let connect: a message that is not the sender's to send,
 * one in another's name, or one that cannot be read. {@link HandshakeGuard} does so for those who were not let in.
 *
 * <p>Thread: any.
 */
public final class MessageRefusals {
  private final AuditLog audit;
  private final AtomicLong count = new AtomicLong();

  /** Creates a counter whose lines are bounded as {@link AuditLog} says. */
  public MessageRefusals(AuditLog audit) {
    this.audit = audit;
  }

  /**
   * Records a refusal.
   *
   * @param port the option that names the port
   * @param from the sender's address, certificate or bus id; null when it is not known
   */
  public void record(String port, String from, String why) {
    count.incrementAndGet();
    String sender = from != null && from.startsWith("/") ? from.substring(1) : from; // as Java writes addresses
    audit.record(AuditLog.Event.REFUSED,
        new JsonObject().put("port", port).put("reason", "MESSAGE").put("from", sender).put("why", why));
  }

  /** Counts a refusal without a line, for messages that honest peers send too, as after a node was replaced. */
  public void countOnly() {
    count.incrementAndGet();
  }

  /** Returns how many refusals were recorded. */
  public long count() {
    return count.get();
  }
}
