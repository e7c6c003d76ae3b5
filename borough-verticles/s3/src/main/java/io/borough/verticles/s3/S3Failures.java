package io.borough.verticles.s3;

import io.borough.verticles.backup.store.BackupStore;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Decides whether a request that has failed is repeated, and says in an operator's words why it has failed. */
final class S3Failures {
  private static final int MAX_CAUSES = 16;
  private static final int MAX_QUOTED_CHARS = 400;
  private static final Set<Integer> TRANSIENT_STATUSES = Set.of(408, 429, 500, 502, 503, 504);
  /** After the last of these, the SDK signs with the server's time. */
  private static final Set<String> TRANSIENT_CODES =
      Set.of("BadDigest", "InternalError", "SlowDown", "RequestTimeout", "RequestTimeTooSkewed");

  private S3Failures() {}

  static boolean isTransient(RuntimeException failure) {
    return failure instanceof S3Exception refusal
        ? TRANSIENT_STATUSES.contains(refusal.statusCode()) || TRANSIENT_CODES.contains(codeOf(refusal))
        : networkFailureOf(failure) != null;
  }

  static boolean isStall(Throwable failure) {
    return causes(failure).anyMatch(SocketTimeoutException.class::isInstance);
  }

  /** Returns whether the server may have refused a request for good, by a reason that has not arrived. */
  static boolean lacksReason(RuntimeException failure) {
    return failure instanceof S3Exception refusal
        ? codeOf(refusal).isEmpty() && refusal.statusCode() < 500 && !isTransient(refusal)
        : networkFailureOf(failure) != null && !isStall(failure);
  }

  /** Returns a {@link NoSuchFileException} when the bucket has no such object. */
  static IOException explain(RuntimeException failure, S3Location location) {
    if (failure instanceof S3Exception refusal) {
      return codeOf(refusal).equals("NoSuchKey") ? new NoSuchFileException(location.toString(), null, "no such object")
          : new IOException(reason(refusal, location) + " (" + answer(refusal) + ")", refusal);
    }
    IOException network = networkFailureOf(failure);
    if (network != null) {
      return new IOException(network.getMessage(), network);
    } else if (failure instanceof SdkException) {
      return new IOException("the request has failed: " + failure.getMessage(), failure);
    }
    // neither message nor cause: Java quotes a header that it cannot send, and headers carry the session token
    return new IOException("the request has failed with " + failure.getClass().getName()
        + "; check the credentials for line breaks, and the endpoint");
  }

  private static String reason(S3Exception refusal, S3Location location) {
    return switch (codeOf(refusal)) {
      case "SignatureDoesNotMatch" -> "the secret access key is wrong";
      case "InvalidAccessKeyId" -> "the server does not know the access key id";
      case "ExpiredToken", "InvalidToken", "TokenRefreshRequired" -> "the session token has expired, or is wrong";
      case "NoSuchBucket" -> "there is no bucket " + location.bucket();
      case "PermanentRedirect", "IllegalLocationConstraintException", "InvalidRegion" -> wrongRegion(refusal);
      case "AuthorizationHeaderMalformed" -> messageOf(refusal).contains("region")
          ? wrongRegion(refusal) : "the access key id or the region is malformed";
      case "RequestTimeTooSkewed" -> "the clocks of this machine and of the server differ too much";
      case "QuotaExceeded" -> "the bucket is full";
      case "InvalidObjectState" -> "the object is archived, and must first be restored in S3";
      default -> switch (refusal.statusCode()) {
        case 301 -> wrongRegion(refusal);
        case 401, 403 -> "access is denied: the credentials lack a permission for the bucket " + location.bucket();
        case 412 -> "the object was replaced while it was read";
        case 429, 503 -> "the server is overloaded or unavailable";
        case 507 -> BackupStore.SERVER_IS_FULL;
        default -> refusal.statusCode() >= 500 ? "the server has failed" : "the server has refused the request";
      };
    };
  }

  private static String wrongRegion(S3Exception refusal) {
    return "the region is wrong" + refusal.awsErrorDetails().sdkHttpResponse()
        .firstMatchingHeader("x-amz-bucket-region").map(region -> ": the bucket is in " + quoted(region)).orElse("");
  }

  private static String answer(S3Exception refusal) {
    return ("HTTP " + refusal.statusCode() + " " + quoted(codeOf(refusal))).strip()
        + (messageOf(refusal).isEmpty() ? "" : ": " + quoted(messageOf(refusal)));
  }

  private static String quoted(String text) {
    return text.length() <= MAX_QUOTED_CHARS ? text : text.substring(0, MAX_QUOTED_CHARS) + "...";
  }

  private static String codeOf(S3Exception refusal) {
    AwsErrorDetails details = refusal.awsErrorDetails();
    return details == null ? "" : Objects.requireNonNullElse(details.errorCode(), "");
  }

  private static String messageOf(S3Exception refusal) {
    AwsErrorDetails details = refusal.awsErrorDetails();
    return details == null ? "" : Objects.requireNonNullElse(details.errorMessage(), "");
  }

  private static IOException networkFailureOf(Throwable failure) {
    return causes(failure).filter(IOException.class::isInstance).map(IOException.class::cast).findFirst().orElse(null);
  }

  private static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
  }
}
