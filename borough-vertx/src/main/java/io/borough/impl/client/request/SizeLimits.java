package io.borough.impl.client.request;

import io.borough.KeyRange;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.topology.PartitionHash;
import io.borough.options.BoroughOptions;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Checks the sizes of arguments at the caller, before anything is sent. */
public record SizeLimits(int maxKeyBytes, int maxValueBytes, int maxBatchBytes) {
  /** The most items in one page of a listing. */
  public static final int MAX_LISTED = 1_000;

  private static final int MAX_READ_KEYS = 100_000; // within the longest list on the wire
  private static final Duration FOR_EVER = Duration.ofDays(365_000);

  public static SizeLimits of(BoroughOptions options) {
    return new SizeLimits(options.getMaxKeyBytes(), options.getMaxValueBytes(), options.getMaxBatchBytes());
  }

  /** Returns the name of a partition; throws when it is not valid. */
  public static String name(String partition) {
    if (partition == null || partition.isEmpty()) {
      throw new IllegalArgumentException("a partition's name has at least 1 byte");
    }
    byte[] bytes = partition.getBytes(StandardCharsets.UTF_8); // half of a surrogate pair becomes a question mark
    if (!partition.equals(new String(bytes, StandardCharsets.UTF_8)) || bytes.length > PartitionHash.MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "a partition's name is UTF-8 of at most " + PartitionHash.MAX_NAME_BYTES + " bytes");
    }
    return partition;
  }

  /** Returns the failure of an invalid key, or null. */
  public BoroughException ofKey(Buffer key) {
    if (key == null) {
      return ErrorCode.INVALID_ARGUMENT.failure("the key is null");
    }
    return key.length() <= maxKeyBytes ? null
        : ErrorCode.KEY_TOO_LARGE.failure("a key of " + key.length() + " bytes; at most " + maxKeyBytes);
  }

  /** Returns a key's own place, which is the first, and those of its other places that are not too long for a key. */
  public List<Buffer> possible(List<Buffer> places) {
    return places.size() == 1 ? places
        : Stream.concat(Stream.of(places.getFirst()), places.stream().skip(1).filter(each -> ofKey(each) == null))
            .toList();
  }

  /** Returns the failure of an invalid value, or null. */
  public BoroughException ofValue(Buffer value) {
    if (value == null) {
      return ErrorCode.INVALID_ARGUMENT.failure("the value is null");
    }
    return value.length() <= maxValueBytes ? null
        : ErrorCode.VALUE_TOO_LARGE.failure("a value of " + value.length() + " bytes; at most " + maxValueBytes);
  }

  /** Returns the failure of an invalid time to live, or null. */
  public static BoroughException ofTtl(Duration ttl) {
    return ttl != null && !ttl.isZero() && !ttl.isNegative() ? null
        : ErrorCode.INVALID_ARGUMENT.failure("ttl: " + ttl + " is not more than zero");
  }

  /** Returns a time to live in whole milliseconds, rounded up, so that no entry expires early. */
  public static long ttlMs(Duration ttl) {
    return ttl.compareTo(FOR_EVER) > 0 ? FOR_EVER.toMillis() : ttl.plusNanos(999_999).toMillis();
  }

  /** Returns the failure of a batch that is too large, or null. */
  public BoroughException ofBatch(long bytes) {
    return bytes <= maxBatchBytes ? null
        : ErrorCode.BATCH_TOO_LARGE.failure("a batch of " + bytes + " bytes; at most " + maxBatchBytes);
  }

  /** Returns the failure of a read of too many keys, or null. */
  public static BoroughException ofReadKeys(int count) {
    return count <= MAX_READ_KEYS ? null
        : ErrorCode.BATCH_TOO_LARGE.failure("a read of " + count + " keys; at most " + MAX_READ_KEYS);
  }

  /** Returns the failure of a range with an invalid bound, or null. */
  public BoroughException ofRange(KeyRange range) {
    if (range == null) {
      return ErrorCode.INVALID_ARGUMENT.failure("the range is null");
    }
    for (Buffer bound : Arrays.asList(range.gt(), range.gte(), range.lt(), range.lte(), range.prefix())) {
      BoroughException bad = bound == null ? null : ofKey(bound);
      if (bad != null) {
        return bad;
      }
    }
    return null;
  }

  /** Returns the failure of a listing's invalid limit, or null. */
  public static BoroughException ofLimit(int limit) {
    return limit >= 1 && limit <= MAX_LISTED ? null
        : ErrorCode.INVALID_ARGUMENT.failure("limit: " + limit + " is not 1 to " + MAX_LISTED);
  }
}
