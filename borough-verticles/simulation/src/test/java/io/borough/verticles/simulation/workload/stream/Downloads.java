package io.borough.verticles.simulation.workload.stream;

import io.borough.BlobStream;
import io.borough.Borough;
import io.borough.Partition;
import io.borough.options.BoroughOptions;
import io.borough.testing.ListStream;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Slow and fast readers download blobs of several pages, of which some are replaced meanwhile. A download gives exactly
 * the bytes of the version that it has opened. It fails only if its blob has changed, if its reader has waited for a
 * whole deadline, or with its caller's node.
 */
public final class Downloads implements Workload {
  private static final int SLOW_BYTES = 400_000;
  private static final int FAST_BYTES = 1_400_000; // two parts, and a large page where a seed shrinks the limit
  private static final int LAST_BACKOFF_MS = 1_000; // a download does not begin a wait that would end too late
  private static final Buffer KEY = Buffer.buffer("film");

  private long deadlineMs = Long.MAX_VALUE; // the shortest of any node
  private int whole;
  private Users users;

  @Override
  public void configure(BoroughOptions options) {
    deadlineMs = Math.min(deadlineMs, options.getRequestTimeoutMs());
  }

  @Override
  public void start(Users given) {
    users = given;
    users.repeat("slow download", 1_500, (node, id) -> download(node, id, SLOW_BYTES, 1));
    users.repeat("fast download", 4_000, (node, id) -> download(node, id, FAST_BYTES, 16));
  }

  private Future<Void> download(Borough node, long id, int length, int chunksPerPause) {
    Partition partition = node.partition("download/" + length + "/" + id);
    int offset = users.random().nextBoolean() ? 0 : users.random().nextInt(SLOW_BYTES / 2);
    Buffer film = content(id, length);
    return upload(partition, film).compose(stored -> partition.getBlob(KEY, offset, length))
        .compose(blob -> new Download(node, partition, blob, film.getBuffer(offset, length), chunksPerPause).run());
  }

  private static Future<?> upload(Partition partition, Buffer bytes) {
    return partition.putBlob(KEY, new ListStream<>(List.of(bytes), null));
  }

  private static Buffer content(long id, int length) {
    Buffer bytes = Buffer.buffer(length);
    IntStream.range(0, length / Long.BYTES).forEach(index -> bytes.appendLong(id * length + index));
    return bytes;
  }

  @Override
  public String verify(Users same) {
    return whole + " whole downloads";
  }

  /** Asks for some chunks at a time, and pauses after them. */
  private final class Download {
    private final Borough node;
    private final Partition partition;
    private final BlobStream blob;
    private final Buffer expected;
    private final Buffer received = Buffer.buffer();
    private final boolean replaced = users.random().nextInt(3) == 0;
    private final int chunksPerPause;
    private int chunks;
    private long askedMs;

    Download(Borough node, Partition partition, BlobStream blob, Buffer expected, int chunksPerPause) {
      this.chunksPerPause = chunksPerPause;
      this.node = node;
      this.partition = partition;
      this.blob = blob;
      this.expected = expected;
    }

    Future<Void> run() {
      Promise<Void> ended = Promise.promise();
      blob.pause().exceptionHandler(ended::fail).endHandler(ended::complete).handler(chunk -> {
        received.appendBuffer(chunk);
        askedMs = users.nowMs();
        if (++chunks % chunksPerPause == 0) {
          Vertx.currentContext().owner().setTimer(1 + users.random().nextInt(1_500), timer -> ask());
        }
      });
      ask();
      Future<?> change = replaced ? upload(partition, Buffer.buffer("another film")) : Future.succeededFuture();
      return ended.future().transform(end -> end.succeeded() ? checkWhole() : explain(end.cause()))
          .compose(checked -> change.mapEmpty());
    }

    private void ask() {
      askedMs = users.nowMs();
      blob.fetch(chunksPerPause);
    }

    private Future<Void> checkWhole() {
      Callers.require(users, received.equals(expected), "the download of " + partition.name() + " has other bytes");
      whole++;
      return Future.succeededFuture();
    }

    /** {@link Users} checks the code of an explained failure. */
    private Future<Void> explain(Throwable cause) {
      return replaced || users.nowMs() - askedMs >= deadlineMs - LAST_BACKOFF_MS ? Future.failedFuture(cause)
          : Callers.unexplained(users, node, "the download of " + partition.name(), cause);
    }
  }
}
