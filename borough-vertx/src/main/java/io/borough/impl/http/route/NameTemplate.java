package io.borough.impl.http.route;

import io.borough.error.ErrorCode;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.topology.OwnPartitions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A partition's name or a key with path parameters, such as {@code media/:camera}. A parameter fills only its own
 * place, so that two paths never give one name.
 */
public final class NameTemplate {
  private static final Pattern PARAMETER = Pattern.compile(":([A-Za-z_]\\w*)");

  private final String template;
  private final List<MatchResult> places;

  /** Throws {@link IllegalArgumentException} when the template is empty, or nothing separates two parameters. */
  public NameTemplate(String template) {
    this.template = template;
    this.places = PARAMETER.matcher(template).results().toList();
    if (template.isEmpty()
        || IntStream.range(1, places.size()).anyMatch(i -> places.get(i - 1).end() == places.get(i).start())) {
      throw new IllegalArgumentException("\"" + template + "\" is empty, or nothing separates two of its parameters");
    }
  }

  /** Returns whether no name begins with the name of other parameters, as {@code user/12} does with {@code user/1}. */
  boolean isPrefixFree() {
    return places.isEmpty() || template.endsWith("/");
  }

  /** Returns the name, or throws {@code NAME_INVALID}. */
  String fill(Map<String, String> parameters) {
    StringBuilder name = new StringBuilder();
    int copied = 0;
    for (int i = 0; i < places.size(); i++) {
      MatchResult place = places.get(i);
      String value = parameters.get(place.group(1));
      if (value == null) {
        throw new IllegalStateException("the route has no path parameter " + place.group() + " for " + template);
      }
      char separator = i + 1 < places.size() ? template.charAt(place.end()) : '/';
      // A zero byte would lead to the parts of another blob.
      if (value.isEmpty() || value.chars().anyMatch(c -> c == '/' || c == separator || Character.isISOControl(c))) {
        throw ErrorCode.NAME_INVALID.failure(
            "the path parameter " + place.group() + " is empty, or has a slash, a separator or a control character");
      }
      name.append(template, copied, place.start()).append(value);
      copied = place.end();
    }
    return name.append(template, copied, template.length()).toString();
  }

  /** Returns the name of one of the application's partitions, or throws {@code NAME_INVALID}. */
  public String partition(Map<String, String> parameters) {
    String name = fill(parameters);
    if (Arrays.stream(OwnPartitions.values()).anyMatch(kind -> kind.covers(name))) {
      throw ErrorCode.NAME_INVALID.failure("the path names a partition of Borough's own");
    }
    try {
      return SizeLimits.name(name);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.NAME_INVALID.failure(e.getMessage());
    }
  }
}
