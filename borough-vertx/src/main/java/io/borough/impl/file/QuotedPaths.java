package io.borough.impl.file;

import java.util.Optional;
import java.util.regex.Pattern;

/** Recognizes a path whose quotes no shell has removed, as in an env file. Thread: any. */
public final class QuotedPaths {
  private static final Pattern QUOTE = Pattern.compile("['\"`\\p{Pi}\\p{Pf}]");

  private QuotedPaths() {}

  /** Returns whether a path begins with a quotation mark. */
  public static boolean isQuoted(String path) {
    return QUOTE.matcher(path).lookingAt();
  }

  /** Returns the warning for a quoted path. It is neither refused nor changed, because its folder may have data. */
  public static Optional<String> warning(String option, String path) {
    return !isQuoted(path) ? Optional.empty() : Optional.of(option + ": " + path + " begins with a quotation mark, so"
        + " it is a path below the working folder. Remove the quotes, and first move any data that is stored there");
  }
}
