package io.borough.cluster.impl.value;

import io.borough.cluster.impl.CallWarnings;
import java.io.InvalidObjectException;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamField;
import java.lang.reflect.Member;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds a field that seems renamed, which Java reads as null or 0. A class that has dropped one field and added another
 * looks the same, so the finding is a warning unless the options ask for a refusal. Thread: any.
 */
final class RenamedFields {
  private final CallWarnings log = new CallWarnings();
  private final boolean refuses;

  RenamedFields(boolean refuses) {
    this.refuses = refuses;
  }

  /**
   * Compares a stored class with the one that reads it. A class that reads its own form, or names the old field, knows
   * better. One that keeps its {@code serialVersionUID} has declared its change compatible, so only a similar name
   * counts there.
   */
  void check(ObjectStreamClass stored, Class<?> type) throws InvalidObjectException {
    ObjectStreamClass local = ObjectStreamClass.lookup(type);
    for (ObjectStreamField lost : stored.getFields()) {
      if (local != null && local.getField(lost.getName()) == null) {
        Optional<ObjectStreamField> heir = Stream.of(local.getFields())
            .filter(each -> stored.getField(each.getName()) == null && each.getTypeCode() == lost.getTypeCode()
                && Objects.equals(each.getTypeString(), lost.getTypeString()))
            .filter(each -> type.isRecord() || areAlike(each.getName(), lost.getName())).findFirst();
        if (heir.isPresent() && Stream.concat(Stream.of(type.getDeclaredFields()), Stream.of(type.getDeclaredMethods()))
            .map(Member::getName).noneMatch(List.of(lost.getName(), "readObject", "readResolve")::contains)) {
          report("has the field " + lost.getName() + ", and " + heir.get().getName() + " of " + type.getName()
              + " reads as null or 0; keep the name, or confirm a removal by a static field " + lost.getName());
        }
      }
    }
  }

  private void report(String finding) throws InvalidObjectException {
    if (refuses) {
      throw new InvalidObjectException("it " + finding);
    }
    log.warn("An entry of a shared map", finding);
  }

  private static boolean areAlike(String one, String other) {
    String first = one.toLowerCase(Locale.ROOT);
    String second = other.toLowerCase(Locale.ROOT);
    return Math.min(first.length(), second.length()) > 2 && (first.contains(second) || second.contains(first));
  }
}
