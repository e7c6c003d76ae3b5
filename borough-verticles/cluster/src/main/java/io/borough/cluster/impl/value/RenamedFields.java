package io.borough.cluster.impl.value;

import java.io.InvalidObjectException;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamField;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Refuses a stored object that has an unknown field and lacks a declared one, which Java reads as null or 0. */
final class RenamedFields {
  private RenamedFields() {}

  /** Compares a stored class with the one that reads it. One that reads its own form, or names the old field, knows. */
  static void check(ObjectStreamClass stored, Class<?> type, Set<String> removed) throws InvalidObjectException {
    ObjectStreamClass local = ObjectStreamClass.lookup(type);
    List<String> missing = local == null ? List.of() : namesOnlyIn(local, stored);
    if (missing.isEmpty() || !type.isRecord() // Java calls no readObject of a record
        && Stream.of(type.getDeclaredMethods()).map(Method::getName).anyMatch("readObject"::equals)) {
      return;
    }
    for (String lost : namesOnlyIn(stored, local)) {
      String name = type.getName() + "." + lost;
      if (!removed.contains(name) && Stream.of(type.getDeclaredFields()).map(Field::getName).noneMatch(lost::equals)) {
        throw new InvalidObjectException(type.getName() + " has no field " + lost + ", and the entry lacks its "
            + String.join(" and ", missing) + ". Java's serialization has no annotation for a rename, so keep the"
            + " name, or confirm a removal by SharedDataOptions.confirmRemovedField(\"" + name + "\")");
      }
    }
  }

  private static List<String> namesOnlyIn(ObjectStreamClass one, ObjectStreamClass other) {
    return Stream.of(one.getFields()).map(ObjectStreamField::getName).filter(name -> other.getField(name) == null)
        .toList();
  }
}
