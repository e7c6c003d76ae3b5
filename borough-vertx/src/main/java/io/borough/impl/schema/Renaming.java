package io.borough.impl.schema;

import java.util.Locale;
import java.util.Set;

/** A field that went when others came. Data that has the lost field and none of its heirs has the previous form. */
record Renaming(String lost, Set<String> heirs) {
  /** Returns whether one name contains the other, as {@code priceCents} does {@code cents}. */
  static boolean areAlike(String one, String other) {
    String first = one.toLowerCase(Locale.ROOT).replace("_", "");
    String second = other.toLowerCase(Locale.ROOT).replace("_", "");
    return Math.min(first.length(), second.length()) > 2 && (first.contains(second) || second.contains(first));
  }
}
