package io.borough.impl.http.route;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.error.ErrorCode;
import io.borough.impl.async.NettyChannels;
import io.borough.impl.client.partition.PartitionClient;
import io.borough.impl.error.Failures;
import io.borough.impl.http.blob.BlobDownload;
import io.borough.impl.http.blob.BlobUpload;
import io.borough.impl.http.blob.EntityTags;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.streams.ReadStream;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads, stores and deletes blobs for requests to an application's own server. */
public final class BlobRoute {
  private static final String METHODS = "GET, HEAD, PUT, DELETE";
  private static final Pattern NO_CODING = Pattern.compile("(?i)|identity *(;.*)?|[^;]*; *q=0(\\.0*)?");

  private final Borough borough;
  private final NameTemplate partitions;
  private final NameTemplate keys;

  public BlobRoute(Borough borough, String partition, String key) {
    this.borough = Objects.requireNonNull(borough, "borough");
    this.partitions = new NameTemplate(partition);
    this.keys = new NameTemplate(key);
  }

  /**
   * Answers a request. Fails, or throws, with what the exchange has to answer.
   *
   * @param tagging is given the cluster's id before a failure that has an entity tag
   */
  public Future<Void> serve(RouteExchange exchange, Consumer<String> tagging) {
    Partition partition = borough.partition(partitions.partition(exchange.parameters()));
    Buffer key = Buffer.buffer(keys.fill(exchange.parameters()));
    Future<Supplier<String>> clusterId = partition instanceof PartitionClient own
        ? Future.succeededFuture(own::clusterId) : borough.ring().map(ring -> ring::clusterId);
    return clusterId.compose(id -> serve(exchange, partition, key, id).recover(cause -> {
      if (Failures.of(cause).code() == ErrorCode.REVISION_MISMATCH) {
        tagging.accept(id.get());
      }
      return Future.failedFuture(cause);
    }));
  }

  private static Future<Void> serve(RouteExchange exchange, Partition partition, Buffer key,
      Supplier<String> clusterId) {
    return switch (exchange.request().method().name()) {
      case "GET", "HEAD" -> read(exchange, partition, key, clusterId);
      case "PUT" -> change(exchange, partition, key, exchange.body(), clusterId);
      case "DELETE" -> change(exchange, partition, key, null, clusterId);
      default -> {
        exchange.request().response().putHeader(HttpHeaders.ALLOW, METHODS);
        throw ErrorCode.METHOD_NOT_ALLOWED.failure("this path allows " + METHODS);
      }
    };
  }

  private static Future<Void> read(RouteExchange exchange, Partition partition, Buffer key,
      Supplier<String> clusterId) {
    HttpServerResponse response = exchange.request().response();
    String type = Objects.requireNonNullElse(response.headers().get(HttpHeaders.CONTENT_TYPE),
        BrowserRules.harmlessTypeOf(key.toString()));
    BrowserRules.confine(response, type);
    if (!response.headers().contains(HttpHeaders.CACHE_CONTROL)) {
      response.putHeader(HttpHeaders.CACHE_CONTROL, "no-cache");
    }
    BlobDownload download = new BlobDownload(exchange.request(), clusterId, ifMatchOf(exchange.request()));
    return download.open(partition, key).compose(body -> {
      if (exchange.isOpen()) {
        download.answer(type, isCompressed(exchange.request()));
      }
      return body == null ? Future.succeededFuture() : exchange.stream(body, Future.succeededFuture());
    });
  }

  /** Returns whether the server compresses a response. It does not tell its codings, so any coding counts. */
  private static boolean isCompressed(HttpServerRequest request) {
    return request.version() != HttpVersion.HTTP_1_0
        && !request.response().headers().contains(HttpHeaders.CONTENT_ENCODING)
        && request.headers().getAll(HttpHeaders.ACCEPT_ENCODING).stream().flatMap(list -> Stream.of(list.split(",")))
            .anyMatch(coding -> !NO_CODING.matcher(coding.strip()).matches())
        && NettyChannels.compresses(request.connection());
  }

  /** The weak tag of a compressed blob names its revision as exactly as the strong tag does. */
  private static EntityTags ifMatchOf(HttpServerRequest request) {
    EntityTags tags = EntityTags.parse("If-Match", request.headers().getAll(HttpHeaders.IF_MATCH));
    return tags != null && NettyChannels.compresses(request.connection()) ? tags.strengthened() : tags;
  }

  /** Stores a body, or deletes for null. The first read spares a vain upload, and protects a value that is no blob. */
  private static Future<Void> change(RouteExchange exchange, Partition partition, Buffer key, ReadStream<Buffer> body,
      Supplier<String> clusterId) {
    LongPredicate condition = conditionOf(exchange.request(), clusterId);
    return partition.blobInfo(key).<Long>compose(present -> {
      long revision = present == null ? 0 : present.revision();
      if (condition != null && !condition.test(revision)) {
        throw ErrorCode.mismatch(revision, "the key has revision " + revision);
      } else if (body != null) {
        return BlobUpload.store(partition, key, body, null, condition);
      } else if (condition == null) {
        return partition.deleteBlob(key).mapEmpty();
      } else if (partition instanceof PartitionClient own) {
        return own.deleteBlobIf(key, condition).mapEmpty();
      }
      throw ErrorCode.UNSUPPORTED.failure("this implementation of Partition changes no blob on a condition");
    }).compose(stored -> BlobUpload.tag(exchange.finalResponse(), clusterId.get(), stored).setStatusCode(204).end());
  }

  /** Returns the revisions that a change may replace, with 0 for an absent blob; null without a condition. */
  private static LongPredicate conditionOf(HttpServerRequest request, Supplier<String> clusterId) {
    MultiMap headers = request.headers();
    EntityTags match = ifMatchOf(request);
    EntityTags noneMatch = EntityTags.parse("If-None-Match", headers.getAll(HttpHeaders.IF_NONE_MATCH));
    if (match == null && headers.contains("If-Unmodified-Since")) {
      throw ErrorCode.INVALID_ARGUMENT.failure("If-Unmodified-Since: a blob has no date; use If-Match");
    }
    return match == null && noneMatch == null ? null : revision -> revision == 0 ? match == null
        : (match == null || match.hasRevision(clusterId.get(), revision))
            && (noneMatch == null || !noneMatch.strengthened().hasRevision(clusterId.get(), revision));
  }
}
