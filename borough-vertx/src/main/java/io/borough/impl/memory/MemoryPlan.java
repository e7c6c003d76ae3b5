package io.borough.impl.memory;

import io.borough.impl.async.Ticker;

/**
 * Divides a node's heap, and the {@link ByteBudget} within it: each fraction stands here with its reason. The instance
 * methods are fractions of the heap; the static members are fractions of the budget.
 *
 * <p>The fractions are upper limits, not reservations, so they add up to more than the whole. The owner of a limit adds
 * the bounds that do not depend on memory, such as an option or the largest frame. RocksDB's cache and write buffers
 * are outside the heap, and {@code StorageOptions} has their defaults.
 *
 * @param heapBytes the most bytes that the heap may have
 */
public record MemoryPlan(long heapBytes) {
  /** So many requests may wait for one partition's actor on any heap, unless {@code maxQueued} fixes a number. */
  public static final int LEAST_ACTOR_QUEUE = 1_000;

  /** The open calls of this node, which leave capacity for the calls of other nodes. */
  public static final double OWN_CALLS_SHARE = 0.5;

  /** The calls, replies and frames of one peer: a peer that does not read leaves capacity for three others. */
  public static final double PEER_SHARE = 0.25;

  /** The unwritten replies to plain event-bus requests, which Vert.x would queue without a bound. */
  public static final double PLAIN_REPLIES_SHARE = 0.25;

  /** The unfinished sends from the event bus, which has no backpressure. They leave capacity for their own calls. */
  public static final double BUS_SENDS_SHARE = 0.25;

  /** The unread bytes of streams. Past this share every window has the least base, so that calls find capacity. */
  public static final double UNREAD_STREAMS_SHARE = 0.25;

  /** What the windows of streams have grown by. A stream that stalls keeps its part, so the share is small. */
  public static final double WINDOW_GROWTH_SHARE = 0.125;

  /** The batches of items that handlers answer. Their objects and their writes take several times the lines' bytes. */
  public static final double ANSWERED_BATCHES_SHARE = 0.125;

  /** What channels, exchanges and sinks hold beyond their allowances. An item exists about three times. */
  public static final double WRITE_QUEUES_SHARE = 0.125;

  /** The writes of open turns, which leave capacity for the calls that commit them. */
  public static final double TURN_WRITES_SHARE = 0.25;

  /** The HTTP bodies that are read into memory, which leave capacity for the calls that they become. */
  public static final double HTTP_BODIES_SHARE = 0.5;

  /** The unread HTTP responses: clients that do not read leave capacity for everything else. */
  public static final double HTTP_RESPONSES_SHARE = 0.25;

  /** The unread files of the console, which clients get without credentials: a few pages' worth. */
  public static final double HTTP_CONSOLE_SHARE = 0.0625;

  /** The uploads of blobs: slow uploads leave capacity for other bodies. */
  public static final double HTTP_UPLOADS_SHARE = 0.25;

  /** What Vert.x reads ahead of streamed bodies: bodies that nobody reads leave capacity for puts and batches. */
  public static final double HTTP_READ_AHEAD_SHARE = 0.375;

  /** The items of HTTP batches and reads, which take more memory than their text. */
  public static final double HTTP_ITEMS_SHARE = 0.25;

  /** The large pages of blobs, and the pages that are fetched ahead. They only add speed, so they get little. */
  public static final double BLOB_PAGES_SHARE = 0.125;

  /** The parts that uploads have in flight besides their first ones. They too only add speed. */
  public static final double BLOB_PARTS_SHARE = 0.0625;

  /** Returns the plan for the heap of a node's environment, so that a simulated run is the same in any JVM. */
  public static MemoryPlan of(Ticker ticker) {
    return new MemoryPlan(ticker.environment().heapBytes());
  }

  /** Returns the plan for the heap of this JVM, for the parts that the simulation does not run. */
  public static MemoryPlan ofJvm() {
    return new MemoryPlan(Runtime.getRuntime().maxMemory());
  }

  /** Returns the budget, a quarter: a counted byte exists up to twice while it is copied, and the log has copies. */
  public long budgetBytes() {
    return heapBytes / 4;
  }

  /** Returns the bytes of clients' unfinished frames, an eighth: a growing buffer is up to twice as large as these. */
  public long unfinishedFrameBytes() {
    return heapBytes / 8;
  }

  /**
   * Returns the number of clients' connections whose uncounted bytes take a quarter of the heap.
   *
   * @param uncountedBytes of an unfinished frame, which each connection may hold outside every budget
   */
  public long clientConnections(int uncountedBytes) {
    return heapBytes / 4 / uncountedBytes;
  }

  /** Returns what the clients of an application's routes borrow for unread and unwritten bytes, a sixteenth. */
  public long routeBufferBytes() {
    return heapBytes / 16;
  }

  /** Returns the bytes of the replies that wait for the ends of those clients' uploads, a sixteenth. */
  public long heldReplyBytes() {
    return heapBytes / 16;
  }

  /** Returns what those clients take in all when sockets are closed, three eighths: nobody can refuse their frames. */
  public long busyClientBytes() {
    return heapBytes / 8 * 3;
  }

  /**
   * Returns the bytes of the large items of all sockets' exchanges, a twelfth: each exists about three times. That is
   * more than the share of the write queues, so a few stuck exchanges cannot take all of it.
   */
  public long largeItemBytes() {
    return heapBytes / 12;
  }

  /** Returns how many messages may wait for one service: the budget does not count them, and they take an eighth. */
  public long waitingMessages() {
    return heapBytes / 8 / ByteBudget.COUNTED_BYTES;
  }

  /** Returns the weight of all idle actors, an eighth: they live long, as the caches of the log and of feeds do. */
  public long idleActorBytes() {
    return heapBytes / 8;
  }

  /** Returns the state of actors with requests at which activations wait, an eighth: turns decode copies of it. */
  public long activeActorBytes() {
    return heapBytes / 8;
  }

  /** Returns the state of actors with open streams, a quarter: such an actor can neither wait nor be evicted. */
  public long streamingActorBytes() {
    return heapBytes / 4;
  }

  /** Returns the stored payloads of the open turns of timers and tasks' results, a sixteenth: 64 KiB each at most. */
  public long triggerPayloadBytes() {
    return heapBytes / 16;
  }

  /** Returns the published bytes that wait for slow subscribers, a sixteenth: an item may exist decoded too. */
  public long unreadItemBytes() {
    return heapBytes / 16;
  }

  /**
   * Returns how many requests one instance has open at once. Without a fixed bound that is 1,024: at 5 ms a request,
   * 200,000 requests a second.
   */
  public static int openRequests(int maxRequestsInFlight) {
    return maxRequestsInFlight == 0 ? 1_024 : maxRequestsInFlight;
  }

  /**
   * Returns how many requests may wait for a node's actors and handlers, beyond {@code maxRequestsInFlight} for each
   * instance. They take an eighth: 4 KiB each, for a body that the budget does not count and for a partition's queue.
   */
  public long waitingRequests() {
    return heapBytes / 8 / 4_096;
  }

  /** Returns the bytes of the values that all actors cache, a thirty-second: the store has a cache behind them. */
  public long actorCacheBytes() {
    return heapBytes / 32;
  }

  /** Returns the bytes of recent writes that all replicas keep for change feeds, a thirty-second. */
  public long feedWindowBytes() {
    return heapBytes / 32;
  }

  /** Returns the most that an option may give to these writes, half: the budget and the log need the rest. */
  public long maxFeedWindowBytes() {
    return heapBytes / 2;
  }

  /** Returns the bytes of the overlays of all replicas' stores, a thirty-second: they only add speed. */
  public long overlayBytes() {
    return heapBytes / 32;
  }

  /** Returns how many polls of feeds may be open: the budget does not count them, and they take a thirty-second. */
  public long feedPolls() {
    return heapBytes / 32 / ByteBudget.COUNTED_BYTES;
  }

  /** Returns the bytes of writes that wait for one shard, a thirty-second: a longer queue is also a longer wait. */
  public long queuedWriteBytes() {
    return heapBytes / 32;
  }

  /** Returns the bytes of the names of due timers that a node's shards share, a sixteenth: the rest is on the disk. */
  public long dueTimerBytes() {
    return heapBytes / 16;
  }

  /** Returns the most bytes of messages that the leader of one shard delivers at a time. */
  public long deliveryBytes() {
    return heapBytes / 64;
  }

  /**
   * Returns the bytes of its log that a replica may keep in memory twice: as the open segment, and as closed segments
   * for followers. That is a sixty-fourth, or less so that all replicas together keep an eighth of the heap.
   */
  public long cachedLogBytes(long replicas) {
    return heapBytes / Math.max(64, 16 * replicas);
  }

  /** Returns the bytes on their way to one follower, a sixteenth: each append may have an entry of the largest size. */
  public long appendBytes() {
    return heapBytes / 16;
  }

  /** Returns the log entries between snapshots: Ratis keeps some 170 bytes for each, a fiftieth of the heap in all. */
  public long entriesBetweenSnapshots() {
    return heapBytes / 8_192;
  }

  /** Returns how far bytes that cannot be refused may exceed the budget before replies are dropped: by an eighth. */
  static long overdraftBytes(long budgetBytes) {
    return budgetBytes / 8;
  }

  /** Returns the reserved bytes from which a stalled peer is disconnected, because others may need its bytes: half. */
  static long scarceBytes(long budgetBytes) {
    return budgetBytes / 2;
  }

  /** Returns the unwritten bytes of all clients on the event bus: three quarters, so that data nodes keep a quarter. */
  public static long clientBacklogBytes(long budgetBytes) {
    return budgetBytes / 4 * 3;
  }

  /**
   * Returns the unread answers of all peers together: three shares of a peer, because one client may have many bus ids.
   *
   * @param peerBytes the bytes of {@link #PEER_SHARE}
   */
  public static long unreadAnswerBytes(long peerBytes) {
    return 3 * peerBytes;
  }

  /** Returns the unwritten bytes of one lane, one and a half budgets: the heap has no capacity for more. */
  public static long laneBytes(long budgetBytes) {
    return budgetBytes / 2 * 3;
  }

  /**
   * Returns the bytes of requests that wait for one partition's actor, a tenth: with the writes that wait for the turn,
   * that is less than a calling node may take.
   */
  public static long actorQueueBytes(long budgetBytes) {
    return budgetBytes / 10;
  }

  /** Returns the bytes of the heads of open HTTP requests, which the budget does not count: half as much as it. */
  public static long httpHeadBytes(long budgetBytes) {
    return budgetBytes / 2;
  }

  /** Returns the bytes that lasting HTTP connections keep of their longest lines: a quarter of the budget's size. */
  public static long httpLineBufferBytes(long budgetBytes) {
    return budgetBytes / 4;
  }

  /** Returns the bytes of the expected replies to open requests: half, so that they find capacity when they come. */
  public static long expectedReplyBytes(long budgetBytes) {
    return budgetBytes / 2;
  }

  /** Returns the bytes that one storage worker reads before they are counted: a thirty-second, as several read. */
  public static long uncountedReadBytes(long budgetBytes) {
    return budgetBytes / 32;
  }

  /** Returns the same for a worker that has expected small values, an eighth: it reads so much once, by surprise. */
  public static long unexpectedReadBytes(long budgetBytes) {
    return budgetBytes / 8;
  }
}
