package io.borough.cluster.impl.value;

import io.borough.cluster.impl.value.EntryFormat.Key;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Locale;

/**
 * Finds a field by which two equal keys would get two entries. It changes each field in a copy of a key, and asks the
 * key's {@code equals}. It does not look into the objects that the fields refer to.
 */
public final class IgnoredFields {
  private IgnoredFields() {}

  /** Returns the name of such a field, or null. The key must have a {@link Key#comparable}. */
  public static String find(Key key, EntryFormat format) {
    try {
      for (Class<?> type = key.comparable().getClass(); type.getClassLoader() != null; type = type.getSuperclass()) {
        for (Field field : type.getDeclaredFields()) {
          if (!Modifier.isStatic(field.getModifiers()) && PartCopies.open(field) && isIgnored(field, key, format)) {
            return field.getName();
          }
        }
      }
      return null;
    } catch (LinkageError | StackOverflowError e) {
      return null; // a field's class may be missing, for example, and a warning must not fail the call
    }
  }

  private static boolean isIgnored(Field field, Key key, EntryFormat format) {
    Object original = key.comparable();
    try {
      Object copy = format.value(original).readBack();
      if (copy == original) {
        return false; // readResolve returns an object that others use
      }
      Object other = otherThan(field.get(copy));
      if (copy instanceof Record record) {
        copy = PartCopies.copyRecord(record, each -> each.equals(field) ? other : each.get(record));
      } else {
        PartCopies.set(field, copy, other);
      }
      return original.equals(copy) && !format.key(copy).places().contains(key.stored());
    } catch (IOException | ReflectiveOperationException | RuntimeException | AssertionError e) {
      return false; // the class has no key with that value
    }
  }

  /** A text changes only its case if it can, so that {@code equalsIgnoreCase} is found too. */
  private static Object otherThan(Object value) {
    if (value instanceof String text) {
      String upper = text.toUpperCase(Locale.ROOT);
      String lower = text.toLowerCase(Locale.ROOT);
      return !upper.equals(text) ? upper : !lower.equals(text) ? lower : text + "0";
    } else if (value instanceof Integer number) {
      return number + 1;
    } else if (value instanceof Long number) {
      return number + 1;
    } else if (value instanceof Boolean flag) {
      return !flag;
    }
    return null;
  }
}
