package io.borough.verticles.s3;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * The bytes of an object. When its connection breaks, it asks for the rest of the same object, so that one lost
 * connection does not end a long restore.
 *
 * <p>Thread: one at a time.
 */
final class S3Download extends ArrayReadingStream {
  private final S3Requests requests;
  private final GetObjectRequest request;
  private final GetObjectResponse object;
  private ResponseInputStream<GetObjectResponse> body; // null after a failure
  private long position;
  private boolean closed;

  private S3Download(S3Requests requests, GetObjectRequest request, ResponseInputStream<GetObjectResponse> body) {
    this.requests = requests;
    this.request = request;
    this.object = body.response();
    this.body = body;
  }

  static InputStream open(S3Requests requests, String bucket, String key) throws IOException {
    GetObjectRequest request = GetObjectRequest.builder().bucket(bucket).key(key).build();
    return new S3Download(requests, request, requests.send(s3 -> s3.getObject(request)));
  }

  @Override
  int readSome(byte[] buffer, int offset, int length) throws IOException {
    if (closed) {
      throw new IOException("the stream is closed");
    }
    int count = requests.send(s3 -> {
      if (body == null) {
        resume(s3);
      }
      return readBody(buffer, offset, length);
    });
    position += Math.max(0, count);
    return count;
  }

  private int readBody(byte[] buffer, int offset, int length) {
    try {
      int count = body.read(buffer, offset, length);
      // Java takes a closed connection for the end of the body, and an intact object would be reported as damaged
      if (count < 0 && object.contentLength() != null && position < object.contentLength()) {
        throw new EOFException("the server has closed the connection");
      }
      return count;
    } catch (IOException e) {
      dropBody();
      throw new UncheckedIOException(
          new IOException("the download has broken off after " + position + " bytes: " + e.getMessage(), e));
    }
  }

  private void resume(S3Client s3) throws IOException {
    body = s3.getObject(request.toBuilder().range("bytes=" + position + "-").ifMatch(object.eTag()).build());
    String range = body.response().contentRange();
    if (range == null || !range.startsWith("bytes " + position + "-")) {
      dropBody();
      throw new IOException("the download has broken off after " + position + " bytes, and the server cannot resume");
    }
  }

  private void dropBody() {
    if (body != null) {
      body.abort();
      body = null;
    }
  }

  @Override
  public void close() {
    closed = true;
    dropBody();
  }
}
