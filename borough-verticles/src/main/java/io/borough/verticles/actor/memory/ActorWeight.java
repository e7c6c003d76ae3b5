package io.borough.verticles.actor.memory;

import io.borough.verticles.actor.memory.ActiveMemory.Load;

/**
 * The memory of one actor, as far as the node knows it: its <em>state</em> is its declared values, and the fields that
 * it reports, as a workflow does. The state counts in the {@link ActiveMemory} unless the actor is idle or has ended.
 *
 * <p>What an activation reads stands for unreported fields until the first call has ended, so that many activations do
 * not fill the heap at once. It does not count later, because the actor may have kept nothing of it.
 *
 * <p>Thread: any, because an actor may write on another thread than its context's.
 */
public final class ActorWeight {
  /** What an idle actor takes besides its state and its name. */
  static final int BASE_BYTES = 2_048;

  /** From this size G1 gives an array whole regions of a small heap, of which up to half stays unused. */
  private static final int HUGE_BYTES = 500 << 10;
  private static final int MAX_READ_BYTES = 4 << 20; // an activation that reads more is unlikely to keep it all
  private static final long MAX_FIELD_BYTES = 1L << 40; // above any limit, and sums of it do not overflow

  private enum Use { REQUESTS, STREAMS, IDLE, ENDED }

  private final ActiveMemory memory;
  private Use use = Use.REQUESTS;
  private Load load; // null unless the actor is being loaded
  private boolean readsValues; // the load's reads are those of the declared values
  private boolean worthKeeping = true;
  private long reservedBytes;
  private long valueBytes;
  private long fieldBytes;
  private long readBytes;
  private long countedBytes; // in the memory, under the present use

  /** Creates the weight of an actor without state, which the caller {@link #end ends}. */
  public ActorWeight(ActiveMemory memory) {
    this.memory = memory;
  }

  /** Returns what an array of this length takes. */
  public static long ofArray(long length) {
    return length < HUGE_BYTES ? length : 2 * length;
  }

  /** Takes over the reservation of a load, before the actor reads anything. */
  public synchronized void beginLoad(Load begun) {
    load = begun;
    reservedBytes = begun.take();
    countedBytes = reservedBytes;
  }

  public synchronized boolean isLoading() {
    return load != null;
  }

  /** Notes that the reads until {@link #setValueBytes} are those of the declared values. */
  public synchronized void beginValues() {
    readsValues = true;
  }

  /** Counts a read of the store if the actor is being loaded. Returns false when the load must fail. */
  public synchronized boolean tryRead(long bytes) {
    if (load == null) {
      return true;
    }
    readBytes = Math.min(readBytes + ofArray(bytes), readsValues ? Long.MAX_VALUE : MAX_READ_BYTES);
    load.found(stateBytes());
    long more = toCount() - countedBytes;
    if (more > 0 && !memory.tryGrow(countedBytes, more)) {
      load.stop();
      return false;
    }
    countedBytes += Math.max(0, more);
    return true;
  }

  /** Notes that the store had no memory for a read. Returns whether that fails a load. */
  public synchronized boolean stopLoad() {
    if (load != null) {
      load.stop();
    }
    return load != null;
  }

  /** Frees what was reserved and not needed. Does nothing unless the actor is being loaded. */
  public synchronized void endLoad() {
    if (load != null) {
      load.found(stateBytes());
      load = null;
      reservedBytes = 0;
      recount();
    }
  }

  /** Stops counting what the activation has read. */
  public synchronized void forgetReads() {
    readBytes = 0;
    recount();
  }

  /** Sets the bytes of the declared values when they are loaded. */
  public synchronized void setValueBytes(long bytes) {
    readsValues = false;
    valueBytes = bytes;
    forgetReads();
  }

  public synchronized void addValueBytes(long more) {
    valueBytes += more;
    recount();
  }

  /** Takes what an actor says of itself. */
  public synchronized void setFields(long bytes, boolean keep) {
    fieldBytes = Math.min(bytes, MAX_FIELD_BYTES);
    worthKeeping = keep;
    recount();
  }

  public synchronized boolean isWorthKeeping() {
    return worthKeeping;
  }

  /** Returns what the actor of a partition weighs while it is idle. */
  public synchronized long idleBytes(String partition) {
    return BASE_BYTES + 2L * partition.length() + valueBytes + fieldBytes;
  }

  /** Notes the actor's first stream, or returns false when the actors with streams have too much state. */
  public synchronized boolean tryStream() {
    if (use == Use.REQUESTS) {
      forgetReads();
      if (countedBytes > 0 && !memory.tryStream(countedBytes)) {
        return false;
      }
      use = Use.STREAMS;
    }
    return true;
  }

  /** Notes that an idle actor has a request, or that an actor's last stream has ended. */
  public void work() {
    moveTo(Use.REQUESTS);
  }

  public void rest() {
    moveTo(Use.IDLE);
  }

  public synchronized void end() {
    endLoad();
    moveTo(Use.ENDED);
  }

  private synchronized void moveTo(Use next) {
    if (use != Use.ENDED) {
      readBytes = 0;
      recount(next);
    }
  }

  private void recount() {
    recount(use);
  }

  private void recount(Use next) {
    long streamingBefore = use == Use.STREAMS ? countedBytes : 0;
    long before = countedBytes - streamingBefore;
    use = next;
    countedBytes = toCount();
    long streaming = use == Use.STREAMS ? countedBytes : 0;
    if (streaming != streamingBefore || countedBytes - streaming != before) {
      memory.count(countedBytes - streaming - before, streaming - streamingBefore);
    }
  }

  private long toCount() {
    return use == Use.IDLE || use == Use.ENDED ? 0 : Math.max(reservedBytes, memory.counted(stateBytes()));
  }

  private long stateBytes() {
    return valueBytes + Math.max(fieldBytes, readBytes);
  }
}
