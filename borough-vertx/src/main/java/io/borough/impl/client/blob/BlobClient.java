package io.borough.impl.client.blob;

import io.borough.BlobStream;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.Transaction;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Environment;
import io.borough.impl.async.NodeClock;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.write.BatchClient;
import io.borough.impl.client.write.TransactionClient;
import io.borough.impl.command.Command.Mutation.Put;
import io.borough.impl.flow.Reading;
import io.borough.impl.flow.Releasable;
import io.borough.impl.flow.Sources;
import io.borough.impl.probe.Probes;
import io.borough.info.BlobInfo;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * A stream under a key of a partition.
 *
 * <p>The key's value is a {@link BlobHead}. The chunks are the values of the keys that follow it: the key, a zero byte,
 * the blob's id and the chunk's number (4 bytes).
 * Until the head is written, the chunks have an {@link UploadAnchor}, so that they go when their writer has died. An id
 * begins with the time at which it was made, so that chunks without an anchor are found and removed too: by the next
 * change of the same blob, a day later.
 *
 * <p>A blob with a time to live has a head that expires, and an anchor with the same time under the key, a zero byte
 * and the first 15 bytes of the id. Entries of one time expire in the order of their keys, so the head goes first. The
 * key differs from that of the upload's anchor, which a late renewal could shorten, and readers seek past it. {@code
 * AnchorKeys} relies on the form of both keys.
 *
 * <p>Thread: the one that uses the stream, and the caller's context after its end.
 */
public final class BlobClient {
  static final int CHUNK_BYTES = BlobHead.MAX_CHUNK_BYTES;
  static final int PAGE_CHUNKS = 3; // with their keys, four exceed a page of the default size

  private static final int PART_CHUNKS = 16; // they share an entry of the log
  private static final long ABANDONED_MS = TimeUnit.DAYS.toMillis(1);

  private final Partition partition;
  private final Function<Buffer, PartSender> senders; // by the prefix of the chunks
  private final Context context; // the caller's
  private final SizeLimits limits;
  private final Buffer key;
  private final NodeClock clock;
  private final Environment environment;
  private LongPredicate condition = revision -> true;
  private Transaction publishing; // the latest run of the transaction that ends a put

  public BlobClient(Partition partition, Function<Buffer, PartSender> senders, Context context, SizeLimits limits,
      Buffer key, NodeClock clock, Environment environment) {
    this.partition = partition;
    this.senders = senders;
    this.context = context;
    this.limits = limits;
    this.clock = clock;
    this.environment = environment;
    this.key = key.copy();
  }

  /** Returns why a key cannot have a blob, or null. */
  public static BoroughException refusal(SizeLimits limits, Buffer key) {
    BoroughException bad = limits.ofKey(key);
    return bad != null ? bad : limits.ofKey(key.copy().appendBytes(new byte[21])); // the longest key of a chunk
  }

  private Buffer chunks(long atMs) {
    return key.copy().appendByte((byte) 0).appendLong(atMs);
  }

  private Buffer chunksOf(Buffer id) {
    return BlobHead.chunksOf(key, id);
  }

  /** Returns the key of the anchor that removes the chunks of a blob with a time to live; a prefix of their keys. */
  private Buffer expiryOf(Buffer id) {
    return chunksOf(id.getBuffer(0, id.length() - 1));
  }

  /** Removes the chunks of the blob that the key has now, and those of all blobs that began before a time. */
  private void clearFormer(Transaction transaction, Buffer head, long beforeMs) {
    if (BlobHead.isHead(head)) {
      transaction.clear(KeyRange.prefix(expiryOf(BlobHead.of(head).id())));
    }
    transaction.clear(KeyRange.all().gte(chunks(0)).lt(chunks(beforeMs)));
  }

  /** Makes a put or a delete depend on the key's revision, which is 0 for an absent key. Returns this. */
  public BlobClient onlyIf(LongPredicate accepted) {
    condition = accepted;
    return this;
  }

  /** Reads the value that a change replaces, and fails with {@code REVISION_MISMATCH} unless the condition holds. */
  private Future<Buffer> replaced(Transaction transaction) {
    return transaction.get(key).map(value -> {
      long revision = ((TransactionClient) transaction).revisionOf(key);
      if (!condition.test(revision)) {
        throw ErrorCode.mismatch(revision, "the key has revision " + revision);
      }
      return value;
    });
  }

  public Future<Boolean> delete() {
    return partition.transact(transaction -> replaced(transaction).map(head -> {
      long nowMs = clock.wallMs();
      boolean isOverwritten = head != null && !BlobHead.isHead(head); // a put has left the chunks of a former head
      clearFormer(transaction, head, isOverwritten ? nowMs + 1 : nowMs - ABANDONED_MS);
      transaction.delete(key);
      return head != null;
    }));
  }

  public Future<BlobInfo> info() {
    return partition.getEntry(key).map(head ->
        head == null ? null : new BlobInfo(BlobHead.of(head.value()).length(), head.revision(), head.expiresAt()));
  }

  /** Returns a range of the blob as it is now, or null when there is none. */
  public Future<BlobStream> get(PartitionCalls calls, long offset, long length) {
    ScanOptions all = new ScanOptions().setRange(KeyRange.all().gte(key).lt(key.copy().appendByte((byte) 1)))
        .setPageSize((int) Math.min(PAGE_CHUNKS, length / CHUNK_BYTES + 2));
    int firstEntries = offset < CHUNK_BYTES && length > 0 ? 2 : 1; // a small blob comes with its head
    return BlobReader.open(context, () -> calls.pages(all, true).onStandby(firstEntries),
        () -> calls.deadlineAfter(calls.timeoutMs()), calls.blobMemory().pages(), key, offset, length);
  }

  /** Stores a stream, with a time to live unless that is null. */
  public Future<Long> put(ReadStream<Buffer> stream, Duration ttl) {
    return Reading.use(stream, context.owner(), reading -> new Writer(ttl, reading).write(stream));
  }

  /** Returns the revision of the blob, after {@link #put} has succeeded. */
  public long revision() {
    return ((TransactionClient) publishing).writtenRevision();
  }

  /** The application may read on after a failed upload, so only a writer that would wait for ever is let go. */
  public static void giveBack(ReadStream<Buffer> stream, Throwable cause) {
    if (stream instanceof HttpServerRequest || stream instanceof Releasable own && !own.isReusable()) {
      Sources.giveBack(stream, cause);
    }
  }

  /** Writes one stream. */
  private final class Writer {
    private final long beganMs = clock.wallMs();
    private final Buffer id = Buffer.buffer().appendLong(beganMs).appendLong(environment.random().nextLong());
    private final PartSender parts = senders.apply(chunksOf(id));
    private final UploadAnchor anchor = parts.anchor();
    private final int chunkBytes = Math.min(CHUNK_BYTES, limits.maxValueBytes());
    private final int batchBytes = Math.max(chunkBytes, Math.min(limits.maxBatchBytes() / 2,
        Probes.limit("the chunks of a blob's part", PART_CHUNKS, 1) * CHUNK_BYTES));
    private final List<Buffer> waiting = new ArrayList<>(); // the chunks of the next batch; the last may not be full
    private int chunks;
    private long bytes;
    private final Duration ttl; // null for none
    private final Reading reading;

    Writer(Duration ttl, Reading reading) {
      this.ttl = ttl;
      this.reading = reading;
    }

    Future<Long> write(ReadStream<Buffer> stream) {
      Promise<Void> read = Promise.promise();
      anchor.lost().onSuccess(code -> read.tryFail(code == ErrorCode.STOPPED
          ? code.failure("the node was stopped during the upload; nothing has changed") : PartSender.partsRemoved()));
      parts.failure().onSuccess(read::tryFail);
      call(read, () -> {
        Sources.take(stream);
        stream.exceptionHandler(read::tryFail);
        stream.endHandler(ended -> {
          reading.ended();
          read.tryComplete();
        });
        stream.handler(buffer -> call(read, () -> take(buffer, stream, read)));
        stream.resume();
      });
      return read.future()
          .compose(ended -> {
            if (!waiting.isEmpty()) {
              writeWaiting();
            }
            return parts.finish();
          })
          .andThen(ended -> anchor.stop()) // it outlasts the transaction, which a renewal would make run again
          .compose(written -> partition.transact(this::publish))
          .recover(cause -> {
            call(read, stream::pause);
            reading.leave();
            giveBack(stream, cause);
            waiting.clear();
            Future<Void> ended = parts.cancel();
            return chunks == 0 ? Future.failedFuture(cause) : ended
                .transform(done -> partition.transact(this::abandon)) // after the last chunk
                .transform(done -> Future.failedFuture(cause));
          });
    }

    private void take(Buffer buffer, ReadStream<Buffer> stream, Promise<Void> read) {
      reading.took(buffer.length());
      if (read.future().failed()) { // the stream could not be paused
        return;
      }
      int chunksBefore = chunks;
      for (int start = 0; start < buffer.length() && !read.future().failed();) { // a buffer may fill many batches
        start += fillChunk(buffer, start);
        if (waiting.size() == batchBytes / chunkBytes && bytes % chunkBytes == 0) {
          writeWaiting();
        }
      }
      Future<Void> room = chunks > chunksBefore && !read.future().failed() ? parts.room() : Future.succeededFuture();
      if (!room.isComplete()) { // a source that is resumed within its handler may give the same buffer again
        stream.pause();
        room.onSuccess(free -> {
          if (!read.future().failed()) {
            call(read, stream::resume);
          }
        });
      }
    }

    /** Copies as many bytes as fit into the last chunk, or into a new one, and returns their number. */
    private int fillChunk(Buffer buffer, int start) {
      int filled = (int) (bytes % chunkBytes);
      int count = Math.min(chunkBytes - filled, buffer.length() - start);
      if (filled == 0) {
        waiting.add(Buffer.buffer(bytes == 0 ? count : chunkBytes)); // a small blob takes no whole chunk
      }
      waiting.get(waiting.size() - 1).appendBuffer(buffer, start, count);
      bytes += count;
      return count;
    }

    /** Calls the application's stream. What it throws fails the upload, unless that has failed before. */
    private static void call(Promise<Void> read, Runnable use) {
      try {
        use.run();
      } catch (Throwable e) {
        read.tryFail(e);
      }
    }

    /** Passes the waiting chunks to the sender. */
    private void writeWaiting() {
      List<Put> puts = new ArrayList<>();
      waiting.forEach(chunk -> puts.add(new Put(chunksOf(id).appendInt(chunks++), chunk)));
      waiting.clear();
      parts.add(puts, batchBytes, () -> BatchClient.withoutCopies(partition.batch()));
    }

    /**
     * Removes the chunks, unless the blob was published after all: its writer may have missed the confirmation.
     */
    private Future<Void> abandon(Transaction transaction) {
      return transaction.get(key).map(head -> {
        if (!BlobHead.isHead(head) || !BlobHead.of(head).id().equals(id)) {
          transaction.clear(KeyRange.prefix(chunksOf(id)));
        }
        return null;
      });
    }

    private Future<Long> publish(Transaction transaction) {
      publishing = transaction;
      Buffer firstKey = anchor.isAcquired() ? chunksOf(id) : chunksOf(id).appendInt(0);
      return replaced(transaction).compose(former -> transaction.get(firstKey).map(first -> {
        if (first == null && chunks > 0) {
          throw PartSender.partsRemoved();
        }
        if (anchor.isAcquired()) {
          transaction.delete(firstKey);
        }
        clearFormer(transaction, former, beganMs - ABANDONED_MS);
        Buffer head = new BlobHead(id, bytes, chunks).toValue();
        if (ttl == null) {
          transaction.put(key, head);
        } else {
          transaction.put(key, head, ttl);
          ((TransactionClient) transaction).putAnchor(expiryOf(id), SizeLimits.ttlMs(ttl));
        }
        return bytes;
      }));
    }
  }
}
