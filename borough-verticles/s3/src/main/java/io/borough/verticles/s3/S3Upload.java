package io.borough.verticles.s3;

import io.borough.impl.stream.Digests;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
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
  private final ContentReader preview; // null for none

  S3Upload(S3Requests requests, String bucket, String key, ContentReader content, ContentReader preview) {
    this.requests = requests;
    this.bucket = bucket;
    this.key = key;
    this.content = content;
    this.preview = preview;
  }

  void run(long partBytes) throws IOException {
    if (content.bytes() <= partBytes) {
      String md5 = md5(0, content.bytes());
      send(0, content.bytes(), (s3, body) ->
          s3.putObject(request -> request.bucket(bucket).key(key).contentMD5(md5), body));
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
      long to = Math.min(from + partBytes, content.bytes());
      String md5 = md5(from, to);
      String tag = send(from, to, (s3, body) -> s3.uploadPart(request ->
          request.bucket(bucket).key(key).uploadId(id).partNumber(number).contentMD5(md5), body)).eTag();
      parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
    }
    requests.send(s3 -> s3.completeMultipartUpload(request ->
        request.bucket(bucket).key(key).uploadId(id).multipartUpload(upload -> upload.parts(parts))));
  }

  /**
   * Returns the {@code Content-MD5} of a range, or null without a preview. Object Lock requires a checksum, and unlike
   * the SDK's trailing checksums this header is known to other servers.
   */
  private String md5(long from, long to) throws IOException {
    if (preview == null) {
      return null;
    }
    MessageDigest digest = Digests.of("MD5");
    preview.range(from, to).transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    return Base64.getEncoder().encodeToString(digest.digest());
  }

  /** Deletes the parts, unless the server has stalled or the thread is interrupted: then the next cleanup does. */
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
