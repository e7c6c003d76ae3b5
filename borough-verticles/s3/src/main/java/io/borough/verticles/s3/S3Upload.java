package io.borough.verticles.s3;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/**
 * Uploads one object while its content is read, in one request or in parts. S3 shows an object only when it is whole.
 *
 * <p>Thread: the one that puts.
 */
final class S3Upload {
  private static final String MEDIA_TYPE = "application/octet-stream";

  private final S3Requests requests;
  private final String bucket;
  private final String key;
  private final ContentReader content;

  S3Upload(S3Requests requests, String bucket, String key, ContentReader content) {
    this.requests = requests;
    this.bucket = bucket;
    this.key = key;
    this.content = content;
  }

  void run(long partBytes) throws IOException {
    if (content.bytes() <= partBytes) {
      send(0, content.bytes(), (s3, body) -> s3.putObject(request -> request.bucket(bucket).key(key), body));
      return;
    }
    String id = requests.send(s3 -> s3.createMultipartUpload(request -> request.bucket(bucket).key(key))).uploadId();
    try {
      sendParts(id, partBytes);
    } catch (IOException e) {
      abort(id, e);
      throw e;
    }
  }

  private void sendParts(String id, long partBytes) throws IOException {
    List<CompletedPart> parts = new ArrayList<>();
    for (long from = 0; from < content.bytes(); from += partBytes) {
      int number = parts.size() + 1;
      String tag = send(from, Math.min(from + partBytes, content.bytes()), (s3, body) ->
          s3.uploadPart(request -> request.bucket(bucket).key(key).uploadId(id).partNumber(number), body)).eTag();
      parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
    }
    requests.send(s3 -> s3.completeMultipartUpload(request ->
        request.bucket(bucket).key(key).uploadId(id).multipartUpload(upload -> upload.parts(parts))));
  }

  /** Deletes the parts, unless the server has stalled or the thread is interrupted: then a rule of the bucket must. */
  private void abort(String id, IOException failure) {
    try {
      if (!S3Failures.isStall(failure)) {
        requests.send(s3 -> s3.abortMultipartUpload(request -> request.bucket(bucket).key(key).uploadId(id)));
      }
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  private <T> T send(long from, long to, BiFunction<S3Client, RequestBody, T> request) throws IOException {
    // with its length, neither the SDK nor Java's connection buffers a body
    RequestBody body = RequestBody.fromContentProvider(() -> content.range(from, to), to - from, MEDIA_TYPE);
    return requests.send(s3 -> {
      content.seek(from); // before a connection waits for it
      try {
        return request.apply(s3, body);
      } catch (RuntimeException e) {
        content.rethrowFailure();
        if (S3Failures.lacksReason(e)) {
          // Java drops an answer that comes before the whole body is sent. Most reasons fail a list too.
          s3.listObjectsV2(list -> list.bucket(bucket).prefix(key).maxKeys(1));
        }
        throw e;
      }
    });
  }
}
