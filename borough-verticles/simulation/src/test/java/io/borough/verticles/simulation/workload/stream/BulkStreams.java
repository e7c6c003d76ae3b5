package io.borough.verticles.simulation.workload.stream;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.testing.ListStream;
import io.borough.testing.PacedReader;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;

/**
 * Handlers echo streams that are long enough for their windows to grow, and the readers slow down at some point. A
 * stream that ends is whole, and the calm phase finds no growth that is still reserved.
 */
public final class BulkStreams implements Workload {
  private static final int PIECE_BYTES = 600_000;
  private static final int BYTES = 3 * PIECE_BYTES;

  private final byte[] film = new byte[BYTES];
  private final CRC32C checksum = new CRC32C();
  private Handlers handlers;
  private Users users;
  private int whole;

  @Override
  public void prepare(Users given) {
    users = given;
    new Random(BYTES).nextBytes(film);
    checksum.update(film);
    handlers = new Handlers(users, "bulk/*", (node, request) ->
        Future.succeededFuture(Payload.of(null).stream("body", request.payload().stream("body"))));
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return handlers.deploy(node);
  }

  @Override
  public void start(Users same) {
    Buffer all = Buffer.buffer(film);
    List<Buffer> pieces = List.of(all.slice(0, PIECE_BYTES), all.slice(PIECE_BYTES, BYTES));
    handlers.startRedeployments();
    users.repeat("bulk stream", 2_000, (node, id) -> node.request("bulk/" + id,
        Payload.of(null).stream("body", new ListStream<>(pieces, null)), users.deadline()).compose(this::read),
        ErrorCode.NO_HANDLER, ErrorCode.STREAM_RESET, ErrorCode.STREAM_BROKEN);
  }

  private Future<Void> read(Payload reply) {
    int fastBytes = users.random().nextInt(BYTES);
    PacedReader reader =
        new PacedReader(reply.stream("body"), bytes -> bytes < fastBytes ? 0 : users.random().nextInt(100));
    return reader.ended().onSuccess(ended -> {
      Callers.require(users, reader.bytes() == BYTES && reader.checksum() == checksum.getValue(),
          "an echo has other bytes than its upload");
      whole++;
    });
  }

  @Override
  public String verify(Users same) {
    return whole + " whole echoes";
  }
}
