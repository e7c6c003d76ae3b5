package io.borough.verticles.gateway.route;

import io.borough.BlobStream;
import io.borough.ItemStream;
import io.borough.Partition;
import io.borough.impl.http.blob.BlobDownload;
import io.borough.impl.http.blob.BlobUpload;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.connection.HttpResponses;
import io.borough.verticles.gateway.flow.BodyReader;
import io.borough.verticles.gateway.flow.RequestBodyStream;
import io.borough.verticles.gateway.flow.StreamMemory;
import io.borough.verticles.gateway.flow.StreamedResponse;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;

/**
 * The routes of blobs: bodies of any length under a key, of which neither direction has more than a part in memory.
 *
 * <p>The deadline of an upload restarts with each part of its body, since the upload takes as long as its client does.
 */
public final class BlobRoutes {
  /** What a partition gathers of a stream before it writes it, one more chunk, and what Vert.x reads meanwhile. */
  public static final long UPLOAD_BYTES = (1_024 + 64) * 1_024 + HttpExchange.READ_AHEAD_BYTES;

  private static final String OCTET_STREAM = "application/octet-stream";
  private static final int CHUNK_BYTES = 64 * 1_024; // as blobs are stored

  private final Vertx vertx;
  private final GatewayNode node;
  private final BodyReader bodies;
  private final StreamMemory uploads;
  private final StreamMemory responses;

  /**
   * Creates the routes.
   *
   * @param uploads have capacity for {@link #UPLOAD_BYTES} each
   */
  public BlobRoutes(Vertx vertx, GatewayNode node, BodyReader bodies, StreamMemory uploads, StreamMemory responses) {
    this.vertx = vertx;
    this.node = node;
    this.bodies = bodies;
    this.uploads = uploads;
    this.responses = responses;
  }

  void get(HttpExchange exchange, PartitionRoutes.Target target) {
    target.parameters().end();
    BlobDownload download = new BlobDownload(exchange.request(), exchange::clusterId);
    StreamMemory.Room room = responses.of(exchange, CHUNK_BYTES);
    room.begin(() -> download.open(partition(exchange, target), target.key())
        .onSuccess(body -> found(exchange, download, body, room))
        .onFailure(exchange::fail));
  }

  private void found(HttpExchange exchange, BlobDownload download, BlobStream body, StreamMemory.Room room) {
    exchange.onEnd(() -> { // also when the client has disconnected
      if (body != null) {
        ItemStream.of(body).close();
      }
      room.release();
    });
    if (exchange.isOpen()) {
      download.answer(OCTET_STREAM);
      if (body != null) {
        new StreamedResponse(context(), exchange, body).begin(room::read);
      }
    }
  }

  public void put(HttpExchange exchange, PartitionRoutes.Target target) {
    Duration ttl = target.parameters().ttl();
    target.parameters().end();
    HttpServerRequest request = exchange.request();
    RequestBodyStream body = bodies.stream(context(), exchange, Buffer.buffer());
    StreamMemory.Room room = uploads.of(exchange, 0);
    room.receives(body);
    room.begin(() -> {
      exchange.releaseReadAhead(); // the reservation counts from now on
      exchange.renewDeadline();
      body.onProgress(() -> {
        exchange.renewDeadline();
        if (request.isEnded()) {
          exchange.mayWrite();
        }
      });
      Future<Long> stored = BlobUpload.store(partition(exchange, target), target.key(), body, ttl, null);
      exchange.onEnd(() -> {
        body.abandon(); // a body that has not ended by now changes nothing
        stored.onComplete(ended -> room.release()); // a part may still be on its way to the log
      });
      if (!stored.failed()) { // otherwise the client need not send the body
        BodyReader.sendContinue(request);
      }
      answer(exchange, stored);
    });
  }

  void delete(HttpExchange exchange, PartitionRoutes.Target target) {
    target.parameters().end();
    exchange.mayWrite();
    answer(exchange, partition(exchange, target).deleteBlob(target.key()).mapEmpty());
  }

  private static void answer(HttpExchange exchange, Future<Long> written) {
    written
        .onSuccess(revision -> {
          if (exchange.isOpen()) {
            BlobUpload.tag(exchange.response(), exchange.clusterId(), revision);
            HttpResponses.empty(exchange.request(), 204);
          }
        })
        .onFailure(exchange::fail);
  }

  private Partition partition(HttpExchange exchange, PartitionRoutes.Target target) {
    return node.partition(target.partition(), exchange.remainingMs());
  }

  private Context context() {
    return vertx.getOrCreateContext();
  }
}
