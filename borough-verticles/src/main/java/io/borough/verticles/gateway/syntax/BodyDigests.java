package io.borough.verticles.gateway.syntax;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.stream.Digests;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compares the body of a request with the digests in its headers. Belongs to the event loop.
 *
 * <p>All these headers are about the same bytes, because a body with a content coding or a partial range is refused.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc9530">RFC 9530</a>
 */
public final class BodyDigests {
  /** For a request without digests. */
  public static final BodyDigests NONE = new BodyDigests(List.of());

  private static final String CONTENT_MD5 = "Content-MD5";
  private static final List<String> HEADERS = List.of("Content-Digest", "Repr-Digest", "Digest", CONTENT_MD5);
  private static final Map<String, String> ALGORITHMS =
      Map.of("sha-256", "SHA-256", "sha-512", "SHA-512", "sha", "SHA-1", "md5", "MD5");

  private final List<Expected> expected; // bounded by the size of the headers
  private final Map<String, MessageDigest> running = new HashMap<>(); // one for each algorithm

  private record Expected(String header, String algorithm, byte[] digest) {}

  private BodyDigests(List<Expected> expected) {
    this.expected = expected;
    expected.forEach(each -> running.computeIfAbsent(each.algorithm(), Digests::of));
  }

  /**
   * Reads the digests of a request.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when a header is malformed, or has no digest of
   *     a known algorithm
   */
  public static BodyDigests of(MultiMap headers) {
    List<Expected> all = new ArrayList<>(0);
    for (String header : HEADERS) {
      if (headers.contains(header)) {
        all.addAll(parse(header, String.join(",", headers.getAll(header))));
      }
    }
    return all.isEmpty() ? NONE : new BodyDigests(all);
  }

  private static List<Expected> parse(String header, String list) {
    List<Expected> known = new ArrayList<>();
    for (String member : list.split(",")) {
      String[] parts = header.equals(CONTENT_MD5) ? new String[] {"md5", member} : member.split("=", 2);
      String algorithm = ALGORITHMS.get(parts[0].trim().toLowerCase(Locale.ROOT));
      if (algorithm != null && parts.length == 2) {
        known.add(new Expected(header, algorithm, decode(header, parts[1])));
      }
    }
    if (known.isEmpty()) {
      throw ErrorCode.INVALID_ARGUMENT.failure(header + ": has no digest by sha-256, sha-512, sha or md5");
    }
    return known;
  }

  /** Decodes base64, also between the colons and before the parameters of a structured field. */
  private static byte[] decode(String header, String value) {
    try {
      return Base64.getDecoder().decode(value.split(";", 2)[0].replace(":", "").trim());
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_ARGUMENT.failure(header + ": the digest is not base64");
    }
  }

  /** Takes the next bytes of the body. */
  public void update(Buffer chunk) {
    for (MessageDigest digest : running.values()) {
      Digests.update(digest, chunk);
    }
  }

  /** Returns {@code INVALID_ARGUMENT} when the body, which has ended, has another digest; otherwise null. */
  public BoroughException mismatch() {
    if (expected.isEmpty()) {
      return null;
    }
    Map<String, byte[]> found = new HashMap<>();
    running.forEach((algorithm, digest) -> found.put(algorithm, digest.digest()));
    for (Expected each : expected) {
      if (!MessageDigest.isEqual(each.digest(), found.get(each.algorithm()))) {
        return ErrorCode.INVALID_ARGUMENT.failure(each.header() + ": the body's " + each.algorithm() + " is "
            + Base64.getEncoder().encodeToString(found.get(each.algorithm())) + ", not the digest of this header");
      }
    }
    return null;
  }
}
