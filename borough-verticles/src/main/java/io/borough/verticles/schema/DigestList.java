package io.borough.verticles.schema;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The digests of schemas, the most recently deployed last. Stored format: a line {@code 1}, and a line for each digest.
 */
record DigestList(List<String> digests) {
  static final DigestList EMPTY = new DigestList(List.of());
  private static final String FORMAT = "1\n";
  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{32}");

  /** Reads a stored list. Damaged lines and other formats name no schema. */
  static DigestList read(Buffer stored) {
    String text = stored.toString();
    return text.startsWith(FORMAT) ? new DigestList(text.lines().filter(DIGEST.asMatchPredicate()).toList()) : EMPTY;
  }

  Buffer toBuffer() {
    return Buffer.buffer(FORMAT + String.join("\n", digests) + "\n");
  }

  boolean has(String digest) {
    return digests.contains(digest);
  }

  /** Returns the list with a digest at its end, and without the oldest ones beyond {@code max}. */
  DigestList with(String digest, int max) {
    List<String> next = new ArrayList<>(digests);
    next.remove(digest);
    next.add(digest);
    return new DigestList(List.copyOf(next.subList(Math.max(0, next.size() - max), next.size())));
  }
}
