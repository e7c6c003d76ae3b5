package io.borough.verticles.s3;

import io.borough.verticles.backup.store.BackupStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Keeps objects under a prefix of a bucket, which must exist. Any thread. */
final class S3Store implements BackupStore {
  private final S3Location location;
  private final S3Limits limits;
  private final S3Requests requests;

  S3Store(S3Location location, S3Limits limits) {
    this.location = location;
    this.limits = limits;
    this.requests = new S3Requests(location, limits);
  }

  @Override
  public void put(String name, long bytes, Content content) throws IOException {
    try (ContentReader reader = new ContentReader(content, bytes);
        ContentReader preview = content.preview() == null ? null : new ContentReader(content.preview(), bytes)) {
      new S3Upload(requests, location.bucket(), location.key(name), reader, preview).run(limits.partBytes());
    }
  }

  @Override
  public InputStream get(String name) throws IOException {
    return S3Download.open(requests, location.bucket(), location.key(name));
  }

  @Override
  public SortedMap<String, Long> list(String prefix) throws IOException {
    SortedMap<String, Long> sizes = new TreeMap<>();
    String token = null;
    while (true) {
      ListObjectsV2Request request = ListObjectsV2Request.builder().bucket(location.bucket())
          .prefix(location.key(prefix)).maxKeys(limits.pageKeys()).continuationToken(token).build();
      ListObjectsV2Response page = requests.send(s3 -> s3.listObjectsV2(request));
      for (S3Object object : page.contents()) {
        if (!object.key().endsWith("/")) { // consoles and some servers show a folder as such an object
          sizes.put(object.key().substring(location.prefix().length()), object.size());
        }
      }
      if (Boolean.FALSE.equals(page.isTruncated())) {
        return sizes;
      } else if (page.nextContinuationToken() == null || page.nextContinuationToken().equals(token)) {
        // a part of the list must not pass for all of it: pruning would delete the files of the other backups
        throw new IOException("the server has not sent the whole list; it must support S3's ListObjectsV2");
      }
      token = page.nextContinuationToken();
    }
  }

  @Override
  public void delete(String name) throws IOException {
    try {
      requests.send(s3 -> s3.deleteObject(request -> request.bucket(location.bucket()).key(location.key(name))));
    } catch (NoSuchFileException e) {
      return; // S3 reports success, and some other servers report this
    }
  }

  /** Aborts multipart uploads: those of the list's first page, and the next call further ones. */
  @Override
  public void deleteUnfinished(String prefix, Predicate<String> hasEnded) throws IOException {
    String start = location.key(prefix);
    for (MultipartUpload upload : requests.send(s3 -> unfinished(s3, start))) {
      if (upload.key().startsWith(start) && hasEnded.test(upload.key().substring(start.length()).split("/", 2)[0])) {
        requests.send(s3 -> {
          try {
            return s3.abortMultipartUpload(request ->
                request.bucket(location.bucket()).key(upload.key()).uploadId(upload.uploadId()));
          } catch (NoSuchUploadException e) {
            return null; // its node has aborted it
          }
        });
      }
    }
  }

  private List<MultipartUpload> unfinished(S3Client s3, String start) {
    try {
      return s3.listMultipartUploads(request -> request.bucket(location.bucket()).prefix(start)).uploads();
    } catch (S3Exception e) {
      if (S3Failures.isTransient(e)) {
        throw e;
      }
      return List.of(); // the permission is optional, since a rule of the bucket can abort uploads instead
    }
  }

  @Override
  public void close() {
    requests.close();
  }

  @Override
  public String toString() {
    return location.toString();
  }
}
