package io.borough.impl.flow;

import io.borough.impl.memory.MemoryPlan;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the published items that wait for slow readers. Each reader has a bound, but thousands of them would fill the
 * heap together.
 *
 * <p>Thread: any.
 */
public final class UnreadItems {
  /** Of this process, because a publisher belongs to no node. */
  public static final UnreadItems OF_JVM = new UnreadItems(MemoryPlan.ofJvm().unreadItemBytes());

  /** What may wait for one reader while all together have too much. */
  private static final int SCARCE_BYTES = 4_096;

  private final long maxBytes;
  private final AtomicLong bytes = new AtomicLong();
  private final Set<Share> shares = ConcurrentHashMap.newKeySet();
  private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

  /** The items of one publisher. They are freed with it, because nothing closes a stream that was never sent. */
  public final class Share extends WeakReference<Object> {
    private final AtomicLong own = new AtomicLong();

    private Share(Object publisher) {
      super(publisher, collected);
    }

    /** Counts more bytes, or fewer for a negative number. */
    public void count(long more) {
      own.addAndGet(more);
      bytes.addAndGet(more);
    }
  }

  public UnreadItems(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns a new share for a publisher, to which each of its streams refers. */
  public Share shareOf(Object publisher) {
    freeCollected();
    Share share = new Share(publisher);
    shares.add(share);
    return share;
  }

  /** Returns where a publisher counts. One whose single reader may exceed the common bound is exempt from it. */
  public UnreadItems forBoundOf(int bytesOfReader) {
    return bytesOfReader > maxBytes ? new UnreadItems(Long.MAX_VALUE) : this;
  }

  /** Returns how many bytes may wait for a reader now. */
  public int allowedBytes(int usualBytes) {
    if (bytes.get() > maxBytes) {
      freeCollected();
    }
    return bytes.get() > maxBytes ? Math.min(usualBytes, SCARCE_BYTES) : usualBytes;
  }

  private void freeCollected() {
    for (Reference<?> next = collected.poll(); next != null; next = collected.poll()) {
      Share share = (Share) next;
      shares.remove(share);
      bytes.addAndGet(-share.own.get());
    }
  }
}
