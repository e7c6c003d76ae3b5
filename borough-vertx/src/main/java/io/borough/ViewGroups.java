package io.borough;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of the groups below a prefix of a {@link View}, as they were at one moment.
 *
 * @param partNames the names of all components of the view's key. A group that has as many parts has no groups below it
 * @param groups in the order of the range. Each has at least one row
 * @param more whether further groups followed when the page was read
 * @param cursor where the next page begins, as {@link ViewPage#cursor()} says
 */
public record ViewGroups(List<String> partNames, List<ViewTotals> groups, boolean more, @Nullable String cursor) {
  /** Copies the lists. */
  public ViewGroups {
    partNames = List.copyOf(partNames);
    groups = List.copyOf(groups);
  }
}
