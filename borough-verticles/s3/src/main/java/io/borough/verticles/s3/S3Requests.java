package io.borough.verticles.s3;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.locks.LockSupport;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.ProfileFileSupplier;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Sends requests, repeats those that may succeed later, and turns the SDK's failures into {@link IOException}s. The SDK
 * itself repeats nothing: it cannot tell a failure of the content from one of the network, nor limit the stalls.
 *
 * <p>Any thread. The first request creates the client, since that reads files and may ask the instance for its region.
 */
final class S3Requests implements AutoCloseable {
  private static final int MAX_ATTEMPTS = 5;
  private static final int MAX_STALLS = 2;
  private static final long EXPECT_CONTINUE_BYTES = 32 << 10; // fewer are sent without waiting for the server to read

  private final S3Location location;
  private final S3Limits limits;
  private DefaultCredentialsProvider credentials; // null until the first request
  private S3Client client; // likewise
  private boolean closed;

  /** One attempt. An {@link IOException} is final; an unchecked one is judged by {@link S3Failures}. */
  interface Request<T> {
    T send(S3Client s3) throws IOException;
  }

  S3Requests(S3Location location, S3Limits limits) {
    this.location = location;
    this.limits = limits;
  }

  /**
   * Returns the result of the first attempt that succeeds.
   *
   * @throws InterruptedIOException when the thread is interrupted, which it remains
   */
  <T> T send(Request<T> request) throws IOException {
    int stalls = 0;
    for (int attempts = 1; ; attempts++) {
      checkInterrupt();
      S3Client s3 = client();
      try {
        return request.send(s3);
      } catch (RuntimeException e) {
        checkInterrupt();
        stalls += S3Failures.isStall(e) ? 1 : 0;
        if (!S3Failures.isTransient(e) || attempts == MAX_ATTEMPTS || stalls == MAX_STALLS) {
          throw S3Failures.explain(e, location);
        }
        LockSupport.parkNanos(limits.backoff().delayNanos(attempts - 1));
      }
    }
  }

  private static void checkInterrupt() throws InterruptedIOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("the request was interrupted");
    }
  }

  private synchronized S3Client client() throws IOException {
    if (closed) {
      throw new IOException("the store is closed");
    } else if (client == null) {
      try {
        create();
      } catch (RuntimeException e) {
        throw new IOException("the AWS SDK's settings are not valid: " + e.getMessage(), e);
      }
    }
    try {
      credentials.resolveCredentials(); // the request finds them cached
    } catch (RuntimeException e) { // no cause: its message may have the output of a program that prints credentials
      throw new IOException(CredentialFailures.explain(e));
    }
    return client;
  }

  private void create() throws IOException {
    Region region = region();
    credentials = DefaultCredentialsProvider.builder()
        .profileFile(ProfileFileSupplier.defaultSupplier()) // reads the files again when they have changed
        .build();
    client = S3Client.builder()
        .region(region)
        .endpointOverride(location.endpoint())
        .forcePathStyle(location.pathStyle())
        .credentialsProvider(credentials)
        .httpClient(new WatchedHttpClient(limits.stallMs()))
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED) // other servers fail on the default
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
        .serviceConfiguration(s3 -> s3.expectContinueThresholdInBytes(EXPECT_CONTINUE_BYTES))
        .overrideConfiguration(all -> all.retryStrategy(AwsRetryStrategy.doNotRetry()))
        .build();
  }

  private Region region() throws IOException {
    try {
      return location.region() != null ? Region.of(location.region()) : new DefaultAwsRegionProviderChain().getRegion();
    } catch (SdkClientException e) {
      throw new IOException("no region is set: add the parameter region to the URI, or set AWS_REGION", e);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (client != null) {
      client.close();
      credentials.close();
    }
  }
}
