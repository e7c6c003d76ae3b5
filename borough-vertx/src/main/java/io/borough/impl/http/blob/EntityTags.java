package io.borough.impl.http.blob;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The entity tags of an {@code If-Match} or {@code If-None-Match} header. A key's strong tag is its revision and
 * its cluster's lineage, as in {@code "17-5f0c2a9e41b7"}, because a cluster that is founded anew gives out the same
 * revisions again. A restore keeps the lineage, and repeats no revision.
 *
 * <p>A bare revision, such as {@code "17"}, is a program's condition on the revision. It never validates a copy.
 *
 * @param any whether the header is {@code *}
 * @param tags the tags with their quotes, and {@code W/} before weak ones
 * @see <a href="https://www.rfc-editor.org/rfc/rfc9110#section-8.8.3">RFC 9110, section 8.8.3</a>
 */
public record EntityTags(boolean any, List<String> tags) {
  private static final Pattern TAG = Pattern.compile("(?:W/)?\"[\\x21\\x23-\\x7e\\x80-\\xff]*\"");
  private static final Pattern SEPARATOR = Pattern.compile("[ \\t]*(?:,[ \\t]*)*");
  private static final Pattern REVISION = Pattern.compile("\"([1-9][0-9]{0,18})(-[^\"]*)?\"");

  /** Returns the strong tag of a revision in a cluster. The lineage is the last part of the cluster's id. */
  public static String of(String clusterId, long revision) {
    return "\"" + revision + "-" + clusterId.substring(clusterId.lastIndexOf('-') + 1) + "\"";
  }

  /** Returns the headers of a failure, with the whole tag of its revision unless the cluster's id is null. */
  public static Map<String, String> headersOf(BoroughException failure, String clusterId) {
    return clusterId != null && failure instanceof RejectedException refusal && refusal.currentRevision().orElse(0) > 0
        ? Map.of("etag", of(clusterId, refusal.currentRevision().getAsLong())) : failure.httpHeaders();
  }

  /**
   * Parses a header.
   *
   * @param name the header's name, for the message
   * @param values its values; each may be a list
   * @return null when the header is absent
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when it is neither {@code *} nor a list of
   *     tags
   */
  public static EntityTags parse(String name, List<String> values) {
    if (values.isEmpty()) {
      return null;
    }
    String header = String.join(",", values).trim();
    if (header.equals("*")) {
      return new EntityTags(true, List.of());
    }
    List<String> tags = new ArrayList<>();
    Matcher separator = SEPARATOR.matcher(header);
    Matcher tag = TAG.matcher(header);
    int at = 0;
    while (at < header.length()) {
      int begin = at;
      separator.region(at, header.length()).lookingAt();
      boolean separated = at == 0 || header.substring(at, separator.end()).contains(",");
      at = separator.end();
      if (at == header.length()) {
        break;
      }
      if (!separated || !tag.region(at, header.length()).lookingAt()) {
        throw malformed(name, header, begin);
      }
      tags.add(tag.group());
      at = tag.end();
    }
    if (tags.isEmpty()) {
      throw malformed(name, header, 0);
    }
    return new EntityTags(false, List.copyOf(tags));
  }

  private static BoroughException malformed(String name, String header, int at) {
    return ErrorCode.INVALID_ARGUMENT.failure(
        name + ": must be * or tags in quotes, such as \"17\"; at character " + at + ": " + shown(header));
  }

  private static String shown(String header) {
    return header.length() <= 100 ? header : header.substring(0, 100) + "...";
  }

  /** Returns whether a key's tag or its bare revision matches by strong comparison, as conditions require. */
  public boolean hasRevision(String clusterId, long revision) {
    return hasStrong(of(clusterId, revision)) || tags.contains("\"" + revision + "\"");
  }

  /** Returns whether a strong tag, with its quotes, matches by strong comparison. */
  public boolean hasStrong(String tag) {
    return any || tags.contains(tag);
  }

  /** Returns whether a strong tag, with its quotes, matches by weak comparison. */
  public boolean hasWeakOrStrong(String tag) {
    return any || tags.contains(tag) || tags.contains("W/" + tag);
  }

  /** Returns these tags in their strong forms. */
  public EntityTags strengthened() {
    return new EntityTags(any, tags.stream().map(tag -> tag.substring(tag.indexOf('"'))).toList());
  }

  /**
   * Returns the only revision that matches; empty when there are several tags, or one that is not of this cluster.
   *
   * @param clusterId null when it is not known
   */
  public OptionalLong onlyRevision(String clusterId) {
    Matcher tag = REVISION.matcher(tags.size() == 1 ? tags.get(0) : "");
    if (!tag.matches()) {
      return OptionalLong.empty();
    }
    try {
      long revision = Long.parseLong(tag.group(1));
      return tag.group(2) == null || clusterId != null && hasStrong(of(clusterId, revision))
          ? OptionalLong.of(revision) : OptionalLong.empty();
    } catch (NumberFormatException e) {
      return OptionalLong.empty(); // 19 digits, larger than any revision
    }
  }
}
