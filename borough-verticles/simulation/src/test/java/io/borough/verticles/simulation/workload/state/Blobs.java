package io.borough.verticles.simulation.workload.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.BlobStream;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.testing.ListStream;
import io.borough.verticles.kit.history.History;
import io.borough.verticles.kit.history.Linearizability;
import io.borough.verticles.kit.history.Operation.Kind;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collector;
import java.util.stream.IntStream;

/**
 * Blobs of two chunks replace one another. A reader gets a whole blob, and their history is linearizable. A blob with a
 * time to live expires with all its parts, and with no other key.
 */
public final class Blobs implements Workload {

  private static final int BYTES = 66_000;
  private static final int USES = 20; // of one blob
  private static final Buffer KEY = Buffer.buffer("blob");
  private static final Buffer NEXT_KEY = Buffer.buffer("blob\1"); // the first key after the parts

  private final History history = new History();
  private final Set<Long> expiring = new TreeSet<>(); // the acknowledged ones
  private int calls;

  @Override
  public void start(Users users) {
    users.repeat("upload", 800, (node, id) -> {
      Partition partition = node.partition("blob/" + calls++ / USES);
      return history.write(partition.name(), Kind.PUT, null, Long.toString(id),
          () -> partition.putBlob(KEY, new ListStream<>(List.of(content(id)), null)).map(true)).map(partition.name());
    });
    users.repeat("download", 500, (node, id) -> download(node.partition("blob/" + calls++ / USES)));
    users.repeat("range", 1_000, (node, id) ->
        downloadFrom(node.partition("blob/" + calls++ / USES), users.random().nextInt(BYTES - 1_000, BYTES)));
    users.repeat("expiring blob", 1_000, (node, id) -> {
      Partition partition = node.partition("blob/brief/" + id);
      Duration ttl = Duration.ofMillis(users.random().nextInt(1, 2_000));
      return partition.put(NEXT_KEY, KEY)
          .compose(revision -> partition.putBlob(KEY, new ListStream<>(List.of(KEY), null), ttl))
          .onSuccess(bytes -> expiring.add(id));
    });
  }

  private static Buffer content(long id) {
    return Buffer.buffer().appendLong(id).appendBytes(new byte[BYTES]).appendLong(id);
  }

  private Future<String> download(Partition partition) {
    return history.read(partition.name(),
        () -> partition.getBlob(KEY).compose(blob -> blob == null ? Future.succeededFuture() : idOf(blob, 0)),
        id -> id);
  }

  /** Reads a range, which begins shortly before or after the end of the first chunk. */
  private Future<String> downloadFrom(Partition partition, int offset) {
    return history.read(partition.name(), () -> partition.getBlob(KEY, offset, BYTES)
        .compose(blob -> blob == null ? Future.succeededFuture() : idOf(blob, offset)), id -> id);
  }

  private static Future<String> idOf(BlobStream blob, int offset) {
    return blob.collect(Collector.<Buffer, Buffer>of(Buffer::buffer, Buffer::appendBuffer, Buffer::appendBuffer))
        .map(bytes -> {
          long id = bytes.getLong(bytes.length() - Long.BYTES);
          Buffer whole = content(id);
          assertThat(bytes.equals(whole.getBuffer(offset, whole.length()))).as("blob %d is whole", id).isTrue();
          return Long.toString(id);
        });
  }

  @Override
  public String verify(Users users) {
    IntStream.rangeClosed(0, calls / USES)
        .forEach(number -> users.await(node -> download(node.partition("blob/" + number))));
    Linearizability.require(history.operations());
    expiring.forEach(id -> users.eventually(() ->
        assertThat(users.await(node -> node.partition("blob/brief/" + id).list(new ScanOptions())).stream()
            .map(Entry::key)).as("what is left of expiring blob %d", id).containsExactly(NEXT_KEY)));
    return history.operations().size() + " operations on blobs";
  }
}
