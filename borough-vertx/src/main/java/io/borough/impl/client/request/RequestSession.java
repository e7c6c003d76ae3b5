package io.borough.impl.client.request;

import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.GeneratedId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Numbers the requests whose replies shards keep in a session, and knows the lowest number that is still open. Shards
 * release the replies below that number.
 *
 * <p>A session serves all shards, and is not registered: a shard that does not know it has no reply that an open
 * request needs. Thread: any. Bound: one item for each open request.
 *
 * @see "docs/internals/decisions/0014-replies-in-sessions.md"
 */
public final class RequestSession {
  private static final long OVERDUE_MS = 1_000; // after its deadline; a caller's context may never end a request

  private final UUID id;
  private final Ticker ticker;
  private final Map<Long, Deadline> open = new LinkedHashMap<>(); // by ascending number; guarded by this
  private long last;

  /**
   * An open request.
   *
   * @param firstOpen the lowest number that was open when the request began, which may be its own
   */
  public record Numbered(GeneratedId id, long firstOpen) {}

  public RequestSession(Ticker ticker) {
    this.ticker = ticker;
    this.id = ticker.environment().uuid();
  }

  /** Numbers a request, which is open until {@link #end} and at most a second longer than its timeout. */
  public synchronized Numbered begin(long timeoutMs) {
    Deadline overdue = Deadline.after(ticker, timeoutMs + OVERDUE_MS);
    long sequence = ++last;
    long firstOpen = firstOpen();
    open.put(sequence, overdue);
    return new Numbered(new GeneratedId(id, sequence), firstOpen);
  }

  private long firstOpen() {
    for (Iterator<Map.Entry<Long, Deadline>> oldestFirst = open.entrySet().iterator(); oldestFirst.hasNext();) {
      Map.Entry<Long, Deadline> request = oldestFirst.next();
      if (!request.getValue().hasPassed()) {
        return request.getKey();
      }
      oldestFirst.remove();
    }
    return last;
  }

  /** Notes that a request is not sent again, and that nobody waits for its reply. */
  public synchronized void end(Numbered request) {
    open.remove(request.id().sequence());
  }
}
