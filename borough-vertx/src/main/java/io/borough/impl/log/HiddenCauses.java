package io.borough.impl.log;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Logs the texts that a client must not see, each under an id that the client gets in its place.
 *
 * <p>Every id is in the log. Equal texts share an id, whose line is repeated once a minute at most. An id follows from
 * its text and a secret of the process, so a client cannot test a guess of the text.
 *
 * <p>Callers choose parts of a text, so the lines of a minute are bounded. The first texts of each kind have their own
 * share, which a flood of another kind does not use. Beyond the bound, texts share the id of a line that says so.
 *
 * <p>Thread: any. Bound: 401 lines and ids a minute, and no text is kept.
 */
public final class HiddenCauses {
  private static final int MAX_KINDS = 100;
  private static final int LINES_OF_KIND = 3;
  private static final int FURTHER_LINES = 100;
  private static final String OMITTED = "it is not logged, because there were too many causes in this minute. Earlier"
      + " lines have the first ones of each kind";

  /** What tells kinds apart: the classes of exceptions, frames and error codes. */
  private static final Pattern OF_KIND =
      Pattern.compile("\\b\\w++(?<=Exception|Error)|\\b\\w++\\.java:\\d++|\\b[A-Z_]++ \\(\\d++\\)");

  private static final EscapingLog LOG = new EscapingLog(HiddenCauses.class);
  private static final String SECRET = UUID.randomUUID().toString();
  private static final String OMITTED_ID = idOf(OMITTED);
  private static final LogLimiter MINUTES = new LogLimiter(1, Duration.ofMinutes(1));
  private static final Set<String> LOGGED = new HashSet<>(); // in this minute; guarded by the class, as the next two
  private static final Map<Integer, Integer> LINES_BY_KIND = new HashMap<>();
  private static int furtherLines;

  private HiddenCauses() {}

  /** Logs a text, and returns the sentence that a client gets in its place. */
  public static String hide(String text) {
    return "the server's log has the cause under the id " + log(idOf(text), kindOf(text), text);
  }

  private static String idOf(String text) {
    UUID digest = UUID.nameUUIDFromBytes((SECRET + text).getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().toHexDigits(digest.getMostSignificantBits());
  }

  private static int kindOf(String text) {
    int call = text.lastIndexOf(" (in "); // it names the partition
    return OF_KIND.matcher(call < 0 ? text : text.substring(0, call)).results().map(MatchResult::group).toList()
        .hashCode();
  }

  /** Returns the id under which the log has the text, or says that it is omitted. */
  private static synchronized String log(String id, int kind, String text) {
    if (MINUTES.allows()) {
      LOGGED.clear();
      LINES_BY_KIND.clear();
      furtherLines = 0;
    }
    boolean fits = LOGGED.contains(id) || takeLine(kind);
    String shown = fits ? id : OMITTED_ID;
    if (LOGGED.add(shown)) {
      LOG.warn("A client has got the id " + shown + " in place of this cause: " + (fits ? text : OMITTED));
    }
    return shown;
  }

  private static boolean takeLine(int kind) {
    int lines = LINES_BY_KIND.getOrDefault(kind, 0);
    if (lines == 0 ? LINES_BY_KIND.size() < MAX_KINDS : lines < LINES_OF_KIND) {
      LINES_BY_KIND.put(kind, lines + 1);
      return true;
    } else if (furtherLines < FURTHER_LINES) {
      furtherLines++;
      return true;
    }
    return false;
  }
}
