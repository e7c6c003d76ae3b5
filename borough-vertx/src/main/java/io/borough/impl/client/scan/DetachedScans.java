package io.borough.impl.client.scan;

import io.borough.impl.async.Scheduler;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The scans of a node whose readers have removed their handlers and left them flowing. Pipes, RxJava and Mutiny give a
 * stream up in that way, and so does a program that passes the rest to another reader next. Such a scan therefore keeps
 * its snapshot for a moment, and only a few scans do. Thread: any.
 */
public final class DetachedScans {
  static final long GRACE_MS = 1_000;
  static final int MAX_SCANS = 16;

  private final Scheduler scheduler;
  private final Queue<Runnable> expiries = new ArrayDeque<>(); // guarded by this

  /** Makes an empty set. The scheduler must outlast the readers' verticles. */
  public DetachedScans(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Runs a scan's expiry once: after the grace period, or when too many later scans wait. */
  void add(Runnable expiry) {
    Runnable displaced;
    synchronized (this) {
      expiries.add(expiry);
      displaced = expiries.size() > MAX_SCANS ? expiries.poll() : null;
    }
    if (displaced != null) {
      displaced.run();
    }
    scheduler.after(GRACE_MS, () -> {
      if (remove(expiry)) {
        expiry.run();
      }
    });
  }

  /** Forgets an expiry, and returns whether it was waiting. */
  synchronized boolean remove(Runnable expiry) {
    return expiries.remove(expiry);
  }
}
