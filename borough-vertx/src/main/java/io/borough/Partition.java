package io.borough;

import io.borough.codec.Codec;
import io.borough.info.BlobInfo;
import io.borough.info.ExportInfo;
import io.borough.info.PartitionInfo;
import io.borough.options.ReadOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A named, ordered, durable key space, held by one shard and replicated with it.
 *
 * <p>Made by {@link Borough#partition(String)} on any node, or given to a handler by {@link Request#partition()}.
 * Creating this object does no I/O, and a partition that was never written costs nothing.
 *
 * <h2>Keys, values, revisions</h2>
 *
 * Keys are 0 to {@code maxKeyBytes} (1,024) bytes, ordered as unsigned bytes, and the empty key is a key; values are 0
 * to {@code maxValueBytes} (1 MiB) bytes. The <em>revision</em> of a key is the number of the write that last changed
 * it: 1 or more, and it only grows within a partition, also over a delete and a new put. It is counted per shard, in
 * the order of the log. The log index is not used because many writes share a log entry.
 *
 * <h2>Order</h2>
 *
 * Reads and writes of one partition are linearizable, except for reads with {@link
 * io.borough.options.Consistency#LOCAL}: each appears to happen at one moment between its call and its completion. Two
 * calls that overlap in time may happen in either order, except that the writes which one context or thread begins
 * keep their order unless a fault or a move intervenes. For an order that holds even then, wait for the first write, or
 * put both in a {@link #batch()}.
 *
 * <h2>Completion and failure</h2>
 *
 * Every future completes on the caller's context, and by the deadline ({@code requestTimeoutMs}, 5,000 ms; a read's own
 * in {@link ReadOptions}). A write completes when a majority of the shard's replicas has logged it to disk and the
 * leader has applied it. Every failure is a {@link io.borough.error.BoroughException}; nothing is thrown. Its class
 * says what happened:
 *
 * <ul>
 *   <li>{@link io.borough.error.RejectedException}: nothing was written, and the same call will fail again. {@code
 *       INVALID_ARGUMENT} for a null, {@code KEY_TOO_LARGE}, {@code VALUE_TOO_LARGE}, {@code BATCH_TOO_LARGE}, {@code
 *       NOT_STARTED} before {@link Borough#start()}.
 *   <li>{@link io.borough.error.UnavailableException}: nothing was written, and the call may be made again. {@code
 *       NO_QUORUM} or {@code NO_RING} when no leader was found, {@code NODE_UNREACHABLE}, {@code OVERLOADED} when the
 * shard's queue is full, {@code DISK_FULL}, {@code READ_TIMEOUT} for a read, {@code STOPPED} after {@link
 * Borough#stop()}. Borough has already retried until the deadline where a retry could help.
 *   <li>{@link io.borough.error.UnknownOutcomeException}, for writes only: the write was sent and its reply was lost,
 *       so it may have been applied. {@code TIMEOUT}, {@code LEADERSHIP_LOST} or {@code CONNECTION_LOST}. Read before
 *       writing again; a compare-and-put is safe to make again.
 *   <li>{@link io.borough.error.StorageException}: the leader's disk failed for this shard.
 * </ul>
 *
 * The methods below name only what they add to this.
 *
 * <p>Thread: any. A buffer may be changed once the call that was given it has returned. Copy what was given out before
 * changing it.
 */
public interface Partition {
  /** As an expected revision: the key must exist, at any revision. */
  long PRESENT = -1;

  /**
   * Returns the partition's name.
   *
   * @return 1 to 512 bytes of UTF-8
   */
  String name();

  /**
   * Reads a value; linearizable.
   *
   * @param key 0 to {@code maxKeyBytes} bytes
   * @return the value, perhaps empty; null when the key is absent
   */
  Future<@Nullable Buffer> get(Buffer key);

  /**
   * Reads a value.
   *
   * <p>With {@link io.borough.options.Consistency#LOCAL} this node's replica answers from what it has applied, which
   * may be older than an acknowledged write by as much as that replica lags. When this node has no replica of the
   * shard, another node's answers. A replica answers also when the shard has no majority.
   *
   * @param key 0 to {@code maxKeyBytes} bytes
   * @param options the consistency and the deadline of the read
   * @return the value, perhaps empty; null when the key is absent
   */
  Future<@Nullable Buffer> get(Buffer key, ReadOptions options);

  /**
   * Reads a value with its revision; linearizable.
   *
   * @param key 0 to {@code maxKeyBytes} bytes
   * @return the entry; null when the key is absent
   */
  Future<@Nullable Entry> getEntry(Buffer key);

  /**
   * Reads a value with its revision.
   *
   * @param key 0 to {@code maxKeyBytes} bytes
   * @param options as for {@link #get(Buffer, ReadOptions)}
   * @return the entry; null when the key is absent
   */
  Future<@Nullable Entry> getEntry(Buffer key, ReadOptions options);

  /**
   * Reads many values as they were at one moment; linearizable.
   *
   * <p>Fails also with {@link io.borough.error.RejectedException} {@code BATCH_TOO_LARGE} when the keys, or the values
   * found, are larger together than {@code maxBatchBytes}: ask for fewer.
   *
   * @param keys at most 100,000 keys; a key may occur twice
   * @return as many values as keys, in their order, null where a key is absent
   */
  Future<List<@Nullable Buffer>> getMany(List<Buffer> keys);

  /**
   * Reads many values with their revisions, as they were at one moment; linearizable. Fails as {@link #getMany} does.
   *
   * @param keys at most 100,000 keys; a key may occur twice
   * @return as many entries as keys, in their order, null where a key is absent
   */
  Future<List<@Nullable Entry>> getEntries(List<Buffer> keys);

  /**
   * Reads a range into a list, as {@link #scan(ScanOptions)} does.
   *
   * <p>Fails also with {@link io.borough.error.RejectedException} {@code BATCH_TOO_LARGE} when the entries are larger
   * together than {@code maxBatchBytes}, or more than 10,000 are asked for and found: set a limit, or use the scan.
   *
   * @param options what to read; copied
   * @return the entries in key order. {@link Listing#isCut(List)} tells whether more follow the limit
   */
  Future<List<Entry>> list(ScanOptions options);

  /**
   * Writes a value, also when the key has one already.
   *
   * @param key 0 to {@code maxKeyBytes} bytes
   * @param value 0 to {@code maxValueBytes} bytes
   * @return the revision of the write, greater than every one before it in this partition
   */
  Future<Long> put(Buffer key, Buffer value);

  /**
   * Writes a value that is removed when its time to live has passed. Any later write of the key replaces the expiry:
   * {@link #put(Buffer, Buffer)} removes the time to live.
   *
   * <p>The removal is a write of the shard like any other, so every reader sees the value until then and none
   * afterwards. It happens within a quarter of a second in normal service, later when many entries expire at once, and
   * never early. A single wrong clock of a node changes nothing. A new leader, also after a restart, removes what has
   * expired before it serves; after two seconds it serves in any case.
   *
   * @param key 0 to {@code maxKeyBytes} bytes
   * @param value 0 to {@code maxValueBytes} bytes
   * @param ttl more than zero, counted from the moment of the write; fractions of a millisecond are rounded up
   * @return the revision of the write, greater than every one before it in this partition
   */
  Future<Long> put(Buffer key, Buffer value, Duration ttl);

  /**
   * Removes a key; a key that is absent is not an error.
   *
   * @param key 0 to {@code maxKeyBytes} bytes
   * @return the revision of the write, greater than every one before it in this partition
   */
  Future<Long> delete(Buffer key);

  /**
   * Writes a value if the key has not changed since it was read.
   *
   * <p>Fails also with {@link io.borough.error.RejectedException} {@code REVISION_MISMATCH} when another write came
   * first; nothing was written, and {@link io.borough.error.RejectedException#currentRevision()} has the key's
   * revision, 0 when it is absent. After an {@link io.borough.error.UnknownOutcomeException} it is safe to make the
   * same call again: a {@code REVISION_MISMATCH} then means that this write or another one was applied; {@link
   * #getEntry(Buffer)} shows which.
   *
   * @param key 0 to {@code maxKeyBytes} bytes
   * @param value 0 to {@code maxValueBytes} bytes
   * @param expectedRevision the revision last read, 0 when the key must be absent, or {@link #PRESENT} when the key
   *     must exist at any revision; a lower number is {@code INVALID_ARGUMENT}
   * @return the revision of the write, greater than every one before it in this partition
   * @see <a href="https://raft.github.io/raft.pdf">Ongaro and Ousterhout 2014, section 8</a>
   */
  Future<Long> compareAndPut(Buffer key, Buffer value, long expectedRevision);

  /**
   * Writes a value with a time to live if the key has not changed since it was read; otherwise as {@link
   * #compareAndPut(Buffer, Buffer, long)}.
   *
   * @param key 0 to {@code maxKeyBytes} bytes
   * @param value 0 to {@code maxValueBytes} bytes
   * @param expectedRevision the revision last read, 0 when the key must be absent, or {@link #PRESENT} when the key
   *     must exist at any revision
   * @param ttl as for {@link #put(Buffer, Buffer, Duration)}
   * @return the revision of the write, greater than every one before it in this partition
   */
  Future<Long> compareAndPut(Buffer key, Buffer value, long expectedRevision, Duration ttl);

  /**
   * Removes a key if it has not changed since it was read.
   *
   * <p>Fails also with {@link io.borough.error.RejectedException} {@code REVISION_MISMATCH}, as {@link
   * #compareAndPut(Buffer, Buffer, long)} does.
   *
   * @param key 0 to {@code maxKeyBytes} bytes
   * @param expectedRevision the revision last read; {@link #PRESENT} when the key must exist at any revision; 0 when it
   *     must be absent, and then nothing changes
   * @return the revision of the write, greater than every one before it in this partition
   */
  Future<Long> compareAndDelete(Buffer key, long expectedRevision);

  /**
   * Begins a batch of writes that happen together or not at all.
   *
   * @return a new, empty batch; nothing is sent before its {@link WriteBatch#write()}
   */
  WriteBatch batch();

  /**
   * Reads and writes several keys as if nothing else had happened meanwhile, from any node.
   *
   * <p>The function reads and writes by its argument. Its writes are kept in memory. When its future has completed,
   * they are applied together, if every key and every range that it has read is still as it was; this includes keys
   * that were absent. Otherwise nothing is written and the function runs again, also when it has failed, until it
   * succeeds or the call's deadline has passed. So it may run many times, and does nothing outside of the transaction.
   * All runs, their reads and the write share that one deadline.
   *
   * <pre>{@code
   * partition.transact(transaction -> transaction.get(from).compose(balance -> ...));
   * }</pre>
   *
   * <p>Transactions that conflict on one node take turns there, and their wait counts against the deadline. A slow
   * function loses its turn, so turns are no lock. Under contention on the same keys a {@link Turn} is much faster,
   * because it runs once, where the data is.
   *
   * <p>Fails with {@link io.borough.error.UnavailableException} {@code UNAVAILABLE} when the partition has changed
   * during each run or wait until the deadline, or the function has not ended by then; and with the function's failure
   * as it is. In all these cases nothing was written.
   *
   * @param work called on the caller's context, or on one of the node when the caller has none
   * @param <T> its result
   * @return the result of the run that has taken effect
   */
  <T extends @Nullable Object> Future<T> transact(Function<Transaction, Future<T>> work);

  /**
   * Stores a stream of any length under a key, in the place of what the key has.
   *
   * <p>Readers see the whole blob or what was there before. The blob takes the key and all keys that begin with the key
   * and a zero byte: scans show them, and {@link #delete} of the key alone leaves them. When the stream or a write
   * fails, or this node dies, nothing is changed. What was stored of the blob by then is removed at once where that can
   * be written, and otherwise by the shard when the upload expires: after 30 seconds by default, and 5 to 60 seconds
   * more than the deadline in general. A running upload keeps extending that time. One that could not do so for that
   * long, or whose verticle was undeployed that long ago, fails with {@code UNAVAILABLE}.
   *
   * <p>The stream may take any time, so the deadline holds for each write, and not for the call.
   *
   * @param key 0 to {@code maxKeyBytes} - 21 bytes
   * @param stream the bytes, read as fast as they are written; left paused after a failure, to be read on or closed.
   *     Only a channel or a publisher is closed then, and an HTTP request is drained once its response has ended.
   *     One of which a former call has read a part is refused with {@code INVALID_ARGUMENT}
   * @return the number of bytes. Fails as {@link #transact} does, and with the stream's failure as it is. The outcome
   *     is unknown only when that of the last write is, which shows the blob
   */
  Future<Long> putBlob(Buffer key, ReadStream<Buffer> stream);

  /**
   * Stores a blob that is removed with all its parts when its time to live has passed; otherwise as {@link
   * #putBlob(Buffer, ReadStream)}. A stream that is being read by then stays complete. Replacing or deleting the blob
   * ends its time to live.
   *
   * @param key 0 to {@code maxKeyBytes} - 21 bytes
   * @param stream the bytes
   * @param ttl as for {@link #put(Buffer, Buffer, Duration)}; counted from the end of the upload
   * @return the number of bytes
   */
  Future<Long> putBlob(Buffer key, ReadStream<Buffer> stream, Duration ttl);

  /**
   * Reads what {@link #putBlob} has stored. Changes that come later do not touch the stream.
   *
   * <p>The stream reads a snapshot, which is lost with its node, or after a pause of {@code scanIdleMs}. The stream
   * then continues on the shard's leader. It fails with the cause of the loss, such as {@code SCAN_EXPIRED}, if the
   * blob has been replaced or deleted by then, or if no leader continues it within the deadline of a read.
   *
   * <p>A stream that nobody reads does not count against {@code maxOpenScans}. A node keeps the snapshots of eight
   * times that many unread streams; an older stream fails with {@code SCAN_EXPIRED} if its blob has changed.
   *
   * @param key the key
   * @return the bytes, or null when the key is absent. The stream is paused until it has a handler. Fails with {@code
   *     INVALID_ARGUMENT} when the key has a value that is no blob
   */
  Future<@Nullable BlobStream> getBlob(Buffer key);

  /**
   * Reads a range of a blob, without reading what lies before it; otherwise as {@link #getBlob(Buffer)}.
   *
   * @param key the key
   * @param offset the number of bytes to skip; at or beyond the blob's end the stream is empty
   * @param length the most bytes to read; {@link Long#MAX_VALUE} for all that follow
   * @return the bytes, or null when the key is absent. Fails with {@code INVALID_ARGUMENT} for a negative number
   */
  Future<@Nullable BlobStream> getBlob(Buffer key, long offset, long length);

  /**
   * Describes a blob, at the cost of one {@link #get}.
   *
   * @param key the key
   * @return null when the key is absent. Fails with {@code INVALID_ARGUMENT} when the key has a value that is no blob
   */
  Future<@Nullable BlobInfo> blobInfo(Buffer key);

  /**
   * Deletes what {@link #putBlob} has stored.
   *
   * @param key the key
   * @return whether the key was there. Fails as {@link #transact} does
   */
  Future<Boolean> deleteBlob(Buffer key);

  /**
   * Removes every key of a range, as one write. The cost is bounded, however many keys the range has.
   *
   * @param range the keys to remove; an empty range removes nothing
   * @return the revision of the write, greater than every one before it in this partition
   */
  Future<Long> clear(KeyRange range);

  /**
   * Removes all that belongs to the partition, as one write: its entries, its timers and its tasks, which are
   * {@link #cancelTask cancelled}. The cost grows only with the tasks. The partition may be used again at once.
   *
   * <p>The stored replies of its turns stay until they expire, mostly after ten minutes: a request that is sent again
   * gets its reply, and does not bring the partition back. Its bytes also stay in files and feeds, from which {@link
   * Admin#erase} removes them.
   *
   * @return the revision of the write, greater than every one before it in this partition
   */
  Future<Long> drop();

  /**
   * Sets a timer of the partition, in place of the one with the same id. When it is due, it runs a turn of the
   * partition's actor: {@link PartitionActor#timer}.
   *
   * <p>Fails also with {@link io.borough.error.RejectedException} {@code PAYLOAD_TOO_LARGE}.
   *
   * @param id 1 to 64 bytes of UTF-8
   * @param due when the timer is to run, by the clock of the partition's shard; what is past runs at once
   * @param payload for the timer's turn: at most 64 KiB and no streams; null for none
   * @return the revision of the write, greater than every one before it in this partition
   */
  Future<Long> setTimer(String id, Instant due, @Nullable Payload payload);

  /**
   * Sets a timer that runs again and again until it is cancelled; otherwise as {@link #setTimer}.
   *
   * @param id 1 to 64 bytes of UTF-8
   * @param every the time until the first run and between two runs, 100 ms or more
   * @param payload for the timer's turns, or null
   * @return the revision of the write, greater than every one before it in this partition
   */
  Future<Long> setPeriodic(String id, Duration every, @Nullable Payload payload);

  /**
   * Sets a timer that runs at the times of a schedule, as {@link Turn#setCron(String, Cron, Payload)} does; otherwise
   * as {@link #setTimer}. The first time is the next one by this node's clock.
   *
   * @param id 1 to 64 bytes of UTF-8
   * @param cron the times
   * @param payload for the timer's turns, or null
   * @return the revision of the write, greater than every one before it in this partition
   */
  Future<Long> setCron(String id, Cron cron, @Nullable Payload payload);

  /**
   * Returns {@link Turn#startTask tasks} of the partition, in the order of their keys as bytes; linearizable.
   *
   * @param after the key behind which to begin; null for the first ones
   * @param limit how many at most, 1 to 1,000
   * @return the next tasks. {@link Listing#isCut(List)} tells whether more follow
   */
  Future<List<TaskInfo>> tasks(@Nullable String after, int limit);

  /**
   * Cancels a task of the partition, as {@link Turn#cancelTask} does; absent is no error. No turn tells the actor.
   *
   * @param key 1 to 64 bytes of UTF-8
   * @return the revision of the write, greater than every one before it in this partition
   */
  Future<Long> cancelTask(String key);

  /**
   * Cancels a timer; absent is no error. A turn of the timer that has begun ends first.
   *
   * @param id 1 to 64 bytes of UTF-8
   * @return the revision of the write, greater than every one before it in this partition
   */
  Future<Long> cancelTimer(String id);

  /**
   * Returns timers of the partition, in the order of their ids as bytes; linearizable.
   *
   * @param after the id behind which to begin; null for the first ones
   * @param limit how many at most, 1 to 1,000
   * @return the next timers. {@link Listing#isCut(List)} tells whether more follow
   */
  Future<List<Timer>> timers(@Nullable String after, int limit);

  /**
   * Returns {@link Turn#send(String, Payload) messages} that wait in the partition's outbox; linearizable. The queued
   * ones come before the delayed ones, and those for one receiver stand together, by their numbers.
   *
   * <p>A page is of one moment, so an empty first page means an empty outbox, apart from {@link #deadLetters}. A
   * message stays listed for a moment after it has taken effect.
   *
   * @param after the {@link OutboxMessage#cursor()} of the message behind which to begin; null for the first ones
   * @param limit how many at most, 1 to 1,000
   * @return the next messages. {@link Listing#isCut(List)} tells whether more follow
   */
  Future<List<OutboxMessage>> outbox(@Nullable String after, int limit);

  /**
   * Returns the refused messages that the partition keeps for an operator, by their numbers; linearizable. A body that
   * this node cannot decode is a {@link Buffer}.
   *
   * @param after the number behind which to begin; 0 for the first ones
   * @param limit how many at most, 1 to 1,000
   * @return the next letters. {@link Listing#isCut(List)} tells whether more follow
   */
  Future<List<DeadLetter>> deadLetters(long after, int limit);

  /**
   * Removes a dead letter and sends its message again, as one write. The message gets a new number, behind those that
   * wait for the same receiver. If it is refused again, the refusal comes back as the first one did.
   *
   * <p>Fails also with {@link io.borough.error.RejectedException} {@code NOT_FOUND} when the partition has no such
   * letter. So a letter is sent once, however many callers retry it.
   *
   * @param number the {@link DeadLetter#number()}
   * @return the revision of the write, greater than every one before it in this partition
   */
  Future<Long> retryDeadLetter(long number);

  /**
   * Removes a dead letter for good; no turn runs. Fails also with {@link io.borough.error.RejectedException} {@code
   * NOT_FOUND} when the partition has no such letter.
   *
   * @param number the {@link DeadLetter#number()}
   * @return the revision of the write, greater than every one before it in this partition
   */
  Future<Long> dropDeadLetter(long number);

  /**
   * Reads a range as a stream, in key order.
   *
   * <p>The scan begins when a handler is set. It sees the partition as it was then: every write acknowledged before,
   * and no write that began after its first entry arrived. Its failures come to the stream's exception handler.
   *
   * @param options what to read; copied
   * @return a stream, paused until a handler is set
   */
  EntryStream scan(ScanOptions options);

  /**
   * Reads a range one entry at a time and can jump to a key; otherwise as {@link #scan(ScanOptions)}.
   *
   * @param options what to read; copied
   * @return an iterator, to be closed; it begins with its first {@link EntryIterator#next()}
   */
  EntryIterator iterator(ScanOptions options);

  /**
   * Follows the changes of the partition's entries: from now, after a cursor, or from a snapshot. {@link ChangeStream}
   * says what is delivered and what ends the feed; the feed has no deadline.
   *
   * @param options where to begin and what to deliver; copied
   * @return a feed that has begun, to be closed
   */
  ChangeStream changes(ChangeOptions options);

  /**
   * Follows one value or table of the partition, with decoded keys and values, and no other entry. A drop of the
   * partition is delivered too. A value's changes have no key, and a clear that removes the value is a {@link
   * Change.Kind#DELETE}. For a table's clear, {@link TableDeclaration#isCleared} tells the keys.
   *
   * @param state the declaration that the partition's actor has
   * @param options where to begin and what to deliver, without a range; copied
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return a feed that has begun, to be closed
   */
  <K, V> TypedChangeStream<K, V> changes(StateDeclaration<K, V> state, ChangeOptions options);

  /**
   * Writes the partition's entries, blobs and timers as lines of JSON, all as they were at one moment; linearizable.
   * Every later release imports the lines. Revisions, stored replies, messages and tasks are left out; the first line
   * and the result count the omitted messages and tasks.
   *
   * <p>Reads only as fast as the stream takes bytes, so the deadline holds for each page, and not for the call. Fails
   * as a {@link #scan} does, and with the stream's failure as it is. The last line is written only when all others were
   * read, and an import refuses lines without it. A partition that has nothing, as one of a mistyped name, fails with
   * {@link io.borough.error.RejectedException} {@code NOT_FOUND} before any line.
   *
   * @param out ended after the last line; left open after a failure
   * @return completes when the stream has ended
   */
  Future<ExportInfo> exportTo(WriteStream<Buffer> out);

  /**
   * Stores what {@link #exportTo} has written, of any partition of any cluster. Expiries and timers keep their points
   * in time: an entry whose time has passed is not stored, and a timer whose time has passed runs at once. The
   * partition's actor is activated again from the imported state.
   *
   * <p><b>Up to {@code maxBatchBytes}</b> of keys, values and timers, counted as in a batch, are one write after the
   * stream's end. It replaces the partition as if by {@link #drop} first, and takes effect whole or not at all.
   *
   * <p><b>A larger import</b> takes several writes. It fails with {@code PARTITION_NOT_EMPTY} unless the partition has
   * no entries, timers or tasks. Until its last write the partition has a timer {@code borough.import}, and its reads,
   * writes, requests, messages and timers wait. Any failure after the first write is {@link
   * io.borough.error.UnknownOutcomeException} {@code IMPORT_INCOMPLETE}, whose message says how far the import came.
   * Calls then fail with {@code UNAVAILABLE} at their deadlines, until you drop the partition and import again.
   *
   * <p>An export without entries and timers fails with {@code PARTITION_NOT_EMPTY} instead of emptying the partition.
   * An import into a partition that has been {@linkplain Admin#erase erased} fails with {@code ERASED}: see {@link
   * #importOverErasure}.
   *
   * <p><b>A rewind's undo file</b> also sets the principals of timers, so import only files that you trust. It
   * writes only what differs, and needs no empty partition. It cancels only the tasks that began after the file was
   * made, and none if the rewind has kept all tasks. It fails with {@code REVISION_MISMATCH} if an entry changes
   * meanwhile; beyond the first 1,000 entries it misses a change that comes just before its write.
   *
   * <p>Fails also with {@link io.borough.error.RejectedException}: {@code INVALID_ARGUMENT}, {@code KEY_TOO_LARGE},
   * {@code VALUE_TOO_LARGE} or {@code PAYLOAD_TOO_LARGE} with the number of the line; {@code INVALID_ARGUMENT} when the
   * lines are cut off; and {@code FORMAT_TOO_NEW}. A failure of the stream is passed on as it is. The deadline holds
   * for each write, and not for the call.
   *
   * @param in UTF-8, or UTF-16 with a byte order mark, with any line ends; read as fast as it is written, and left
   *     paused after a failure
   * @return what the export holds, with the entries that have expired since
   */
  Future<ExportInfo> importFrom(ReadStream<Buffer> in);

  /**
   * Imports as {@link #importFrom} does, also into a partition that has been erased. An export does not say when it was
   * made, so the caller must know that it has none of the erased data.
   *
   * @param in as for {@link #importFrom}
   * @return what the export holds
   */
  Future<ExportInfo> importOverErasure(ReadStream<Buffer> in);

  /**
   * Estimates the disk space of a range, without reading the range.
   *
   * @param range the keys to measure
   * @return bytes of files on the leader, 0 or more, after compression. Entries that were just written may be missing,
   *     and removed entries may still count
   */
  Future<Long> approximateSize(KeyRange range);

  /**
   * Returns the shard that holds the partition and the state of its replicas, also for a partition that was never
   * written.
   *
   * @return what the ring and the shard's leader report; without a leader, what the ring says
   */
  Future<PartitionInfo> info();

  /**
   * Returns this partition with types other than buffers, such as {@code partition.as(Codec.string(),
   * Codec.json())}.
   *
   * @param keys turns keys into bytes, whose order is the order of scans
   * @param values turns values into bytes
   * @param <K> the type of keys
   * @param <V> the type of values
   * @return a wrapper of this partition; it keeps nothing
   */
  <K, V> TypedPartition<K, V> as(Codec<K> keys, Codec<V> values);
}
