package io.borough.impl.http.blob;

import io.borough.Partition;
import io.borough.error.ErrorCode;
import io.borough.impl.client.partition.PartitionClient;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.function.LongPredicate;

/** The PUT of a blob, for the gateway and for applications. */
public final class BlobUpload {
  private BlobUpload() {}

  /**
   * Stores a body.
   *
   * @param ttl null for none
   * @param condition accepts the revisions that the blob may replace, with 0 for an absent key; null for all
   * @return the blob's revision; null when the partition is an application's own implementation, which tells none
   */
  public static Future<Long> store(Partition partition, Buffer key, ReadStream<Buffer> body, Duration ttl,
      LongPredicate condition) {
    if (partition instanceof PartitionClient own) {
      return own.putBlobIf(key, body, ttl, condition == null ? revision -> true : condition);
    } else if (condition != null) {
      throw ErrorCode.UNSUPPORTED.failure("this implementation of Partition changes no blob on a condition");
    }
    return (ttl == null ? partition.putBlob(key, body) : partition.putBlob(key, body, ttl)).mapEmpty();
  }

  /** Gives a response the entity tag of a revision, unless that is null. Returns the response. */
  public static HttpServerResponse tag(HttpServerResponse response, String clusterId, Long revision) {
    return revision == null ? response : response.putHeader(HttpHeaders.ETAG, EntityTags.of(clusterId, revision));
  }
}
