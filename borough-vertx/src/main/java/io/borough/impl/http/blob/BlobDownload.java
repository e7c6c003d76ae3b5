package io.borough.impl.http.blob;

import io.borough.BlobStream;
import io.borough.ItemStream;
import io.borough.Partition;
import io.borough.error.ErrorCode;
import io.borough.impl.http.ErrorResponse;
import io.borough.info.BlobInfo;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.util.Map;
import java.util.function.Supplier;

/** The response to a GET or HEAD of a blob, with its conditions and its range, for the gateway and for applications. */
public final class BlobDownload {
  private final HttpServerRequest request;
  private final Supplier<String> clusterIds; // is asked after a read, by which a node has learned its ring
  private final EntityTags ifMatch; // null when absent, as the next
  private final EntityTags ifNoneMatch;
  private BlobInfo blob;
  private String clusterId;
  private ByteRange range; // null for the whole blob

  /** Reads a request's conditions, and throws {@code INVALID_ARGUMENT} for a malformed one. */
  public BlobDownload(HttpServerRequest request, Supplier<String> clusterIds) {
    this(request, clusterIds, EntityTags.parse("If-Match", request.headers().getAll(HttpHeaders.IF_MATCH)));
  }

  public BlobDownload(HttpServerRequest request, Supplier<String> clusterIds, EntityTags ifMatch) {
    this.request = request;
    this.clusterIds = clusterIds;
    this.ifMatch = ifMatch;
    this.ifNoneMatch = EntityTags.parse("If-None-Match", request.headers().getAll(HttpHeaders.IF_NONE_MATCH));
  }

  /**
   * Looks the blob up.
   *
   * @return the body, which the caller closes; null when the response has no bytes of the blob. Fails with {@code
   *     NOT_FOUND}, with {@code REVISION_MISMATCH}, and as a read does
   */
  public Future<BlobStream> open(Partition partition, Buffer key) {
    if (request.method() == HttpMethod.GET && !request.headers().contains("Range")) {
      return read(partition, key);
    }
    return partition.blobInfo(key).compose(found -> {
      note(found);
      range = found == null || request.method() == HttpMethod.HEAD ? null : askedRange();
      return hasBody() ? read(partition, key) : withoutBody();
    });
  }

  private Future<BlobStream> read(Partition partition, Buffer key) {
    return (range == null ? partition.getBlob(key) : partition.getBlob(key, range.offset(), range.length()))
        .compose(body -> {
          note(body == null ? null : new BlobInfo(body.length(), body.revision(), body.expiresAt()));
          if (hasBody() && (range == null || range.equals(askedRange()))) {
            return Future.succeededFuture(body);
          }
          if (body != null) {
            ItemStream.of(body).close();
          }
          range = null; // of a blob that was replaced meanwhile; the whole blob is always a right answer
          return hasBody() ? read(partition, key) : withoutBody();
        });
  }

  private void note(BlobInfo found) {
    blob = found;
    clusterId = clusterIds.get();
  }

  private String tag() {
    return EntityTags.of(clusterId, blob.revision());
  }

  private ByteRange askedRange() {
    return ByteRange.of(request.headers(), blob, tag());
  }

  private boolean hasBody() {
    return blob != null && matches() && !isCached() && request.method() == HttpMethod.GET
        && !ByteRange.UNSATISFIABLE.equals(range);
  }

  /** A range continues a copy, which may be of another cluster. */
  private boolean matches() {
    return ifMatch == null || (request.headers().contains("Range") ? ifMatch.hasStrong(tag())
        : ifMatch.hasRevision(clusterId, blob.revision()));
  }

  private boolean isCached() {
    return ifNoneMatch != null && ifNoneMatch.hasWeakOrStrong(tag());
  }

  private Future<BlobStream> withoutBody() {
    if (blob == null) {
      return Future.failedFuture(ErrorCode.NOT_FOUND.failure("there is no such blob"));
    }
    return matches() ? Future.succeededFuture()
        : Future.failedFuture(ErrorCode.mismatch(blob.revision(), "the key has revision " + blob.revision()));
  }

  /** Sets the status and the headers after {@link #open} has succeeded, and ends a response that has no body. */
  public void answer(String contentType) {
    answer(contentType, false);
  }

  /** Answers on a server that compresses a whole blob for this request, or on one that does not. */
  public void answer(String contentType, boolean compresses) {
    // A cache finds the copy that a 304 confirms by the form of its tag.
    boolean weak = compresses && (isCached() ? !ifNoneMatch.hasStrong(tag()) : hasBody() && range == null);
    if (compresses && (hasBody() ? !weak : request.version() == HttpVersion.HTTP_2)) {
      // A range is one of the stored bytes, and HTTP/2 would call a bare head compressed. Vert.x removes this header.
      request.response().putHeader(HttpHeaders.CONTENT_ENCODING, HttpHeaders.IDENTITY);
    }
    HttpServerResponse response = request.response()
        .putHeader(HttpHeaders.ETAG, (weak ? "W/" : "") + tag())
        .putHeader(HttpHeaders.ACCEPT_RANGES, "bytes");
    if (blob.expiresAt() != null) {
      response.putHeader("Borough-Expires", blob.expiresAt().toString());
    }
    if (isCached()) {
      response.setStatusCode(304).end();
    } else if (ByteRange.UNSATISFIABLE.equals(range)) {
      ErrorResponse.send(response, ErrorCode.RANGE_NOT_SATISFIABLE.failure("the blob has " + blob.length() + " bytes"),
          Map.of("Content-Range", "bytes */" + blob.length()));
    } else {
      response.putHeader(HttpHeaders.CONTENT_TYPE, contentType)
          .putHeader(HttpHeaders.CONTENT_LENGTH, Long.toString(range == null ? blob.length() : range.length()));
      if (range != null) {
        response.setStatusCode(206).putHeader(HttpHeaders.CONTENT_RANGE,
            "bytes " + range.offset() + "-" + (range.offset() + range.length() - 1) + "/" + blob.length());
      } else if (!hasBody()) {
        response.end();
      }
    }
  }
}
