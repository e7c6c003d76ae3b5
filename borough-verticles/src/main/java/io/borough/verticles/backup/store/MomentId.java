package io.borough.verticles.backup.store;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a log backup's manifest. It has all that a {@link Chain} needs to choose a route without reading one.
 *
 * @param previous see {@link Moment}
 * @param timeMs the log backup has every write that was acknowledged by then
 * @param untilMs it has no write that is later
 */
public record MomentId(BackupId attempt, long previous, long timeMs, long untilMs) {
  private static final String NUMBER = "(0|[1-9][0-9]{0,17})";
  private static final Pattern NAME = Pattern.compile(
      "moments/([0-9a-f]{8})/" + String.join("-", NUMBER, NUMBER, NUMBER, NUMBER) + "\\.json");

  /** Returns the beginning of the names of a cluster's log backups. */
  static String prefixLike(BackupId any) {
    return "moments/" + any.cluster() + "/";
  }

  /** Returns the log backup whose manifest has this name, or null. */
  static MomentId ofManifest(String object) {
    Matcher name = NAME.matcher(object);
    return !name.matches() ? null : new MomentId(new BackupId(name.group(1), Long.parseLong(name.group(2))),
        Long.parseLong(name.group(3)), Long.parseLong(name.group(4)), Long.parseLong(name.group(5)));
  }

  public long number() {
    return attempt.number();
  }

  /** Returns the name of the log backup's manifest. */
  public String manifest() {
    return prefixLike(attempt) + number() + "-" + previous + "-" + timeMs + "-" + untilMs + ".json";
  }

  @Override
  public String toString() {
    return attempt.toString();
  }
}
