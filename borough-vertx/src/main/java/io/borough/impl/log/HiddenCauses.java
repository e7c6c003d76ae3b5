package io.borough.impl.log;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.UUID;

/**
 * Logs the texts that a client must not see, each under an id that the client gets in its place.
 *
 * <p>Every id is in the log. Equal texts share an id, whose line is repeated once a minute at most. An id follows from
 * its text and a secret of the process, so a client cannot test a guess of the text.
 *
 * <p>Thread: any. Bound: {@link #MAX_IDS}, and no text is kept.
 */
public final class HiddenCauses {
  private static final int MAX_IDS = 1_000;
  private static final EscapingLog LOG = new EscapingLog(HiddenCauses.class);
  private static final String SECRET = UUID.randomUUID().toString();
  private static final SequencedMap<String, LogLimiter> LINES = new LinkedHashMap<>(); // guarded by the class

  private HiddenCauses() {}

  /** Logs a text, and returns the sentence that a client gets in its place. */
  public static String hide(String text) {
    UUID digest = UUID.nameUUIDFromBytes((SECRET + text).getBytes(StandardCharsets.UTF_8));
    String id = HexFormat.of().toHexDigits(digest.getMostSignificantBits());
    if (linesOf(id).allows()) {
      LOG.warn("A client has got the id " + id + " in place of this cause: " + text);
    }
    return "the server's log has the cause under the id " + id;
  }

  private static synchronized LogLimiter linesOf(String id) {
    LogLimiter lines = LINES.computeIfAbsent(id, first -> new LogLimiter(1, Duration.ofMinutes(1)));
    if (LINES.size() > MAX_IDS) {
      LINES.pollFirstEntry();
    }
    return lines;
  }
}
