package io.borough.verticles.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.BlobStream;
import io.borough.Partition;
import io.borough.testing.ListStream;
import io.borough.verticles.kit.history.History;
import io.borough.verticles.kit.history.Linearizability;
import io.borough.verticles.kit.history.Operation.Kind;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.stream.Collector;
import java.util.stream.IntStream;

/** Blobs of two chunks replace one another. A reader gets a whole blob, and their history is linearizable. */
final class Blobs implements Workload {

  private static final int BYTES = 66_000;
  private static final int USES = 20; // of one blob
  private static final Buffer KEY = Buffer.buffer("blob");

  private final History history = new History();
  private int calls;

  @Override
  public void start(Users users) {
    users.repeat("upload", 800, (node, id) -> {
      Partition partition = node.partition("blob/" + calls++ / USES);
      return history.write(partition.name(), Kind.PUT, null, Long.toString(id),
          () -> partition.putBlob(KEY, new ListStream<>(List.of(content(id)), null)).map(true)).map(partition.name());
    });
    users.repeat("download", 500, (node, id) -> download(node.partition("blob/" + calls++ / USES)));
  }

  private static Buffer content(long id) {
    return Buffer.buffer().appendLong(id).appendBytes(new byte[BYTES]).appendLong(id);
  }

  private Future<String> download(Partition partition) {
    return history.read(partition.name(),
        () -> partition.getBlob(KEY).compose(blob -> blob == null ? Future.succeededFuture() : idOf(blob)), id -> id);
  }

  private static Future<String> idOf(BlobStream blob) {
    return blob.collect(Collector.<Buffer, Buffer>of(Buffer::buffer, Buffer::appendBuffer, Buffer::appendBuffer))
        .map(bytes -> {
          assertThat(bytes.equals(content(bytes.getLong(0)))).as("blob %d is whole", bytes.getLong(0)).isTrue();
          return Long.toString(bytes.getLong(0));
        });
  }

  @Override
  public String verify(Users users) {
    IntStream.rangeClosed(0, calls / USES)
        .forEach(number -> users.await(node -> download(node.partition("blob/" + number))));
    Linearizability.require(history.operations());
    return history.operations().size() + " operations on blobs";
  }
}
