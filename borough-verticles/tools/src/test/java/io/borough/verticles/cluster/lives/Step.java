package io.borough.verticles.cluster.lives;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * One step of a sequence.
 *
 * @param node the index of the node that it happens to; without meaning where it happens to all
 * @param detail decides what the kind leaves open, such as which byte of which file is changed
 */
record Step(StepKind kind, int node, int detail) {
  /** Reads a sequence as {@link #toString(List)} writes it. */
  static List<Step> parse(String text) {
    return Arrays.stream(text.split(",")).map(String::strip).filter(each -> !each.isEmpty()).map(each -> {
      String[] words = each.split(":");
      return new Step(StepKind.valueOf(words[0].toUpperCase(Locale.ROOT)), number(words, 1), number(words, 2));
    }).toList();
  }

  private static int number(String[] words, int index) {
    return words.length > index ? Integer.parseInt(words[index]) : 0;
  }

  static String toString(List<Step> steps) {
    return steps.stream().map(Step::toString).collect(Collectors.joining(","));
  }

  @Override
  public String toString() {
    return kind.name().toLowerCase(Locale.ROOT) + ":" + node + ":" + detail;
  }
}
