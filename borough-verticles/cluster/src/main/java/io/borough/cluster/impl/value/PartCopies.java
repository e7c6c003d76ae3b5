package io.borough.cluster.impl.value;

import io.borough.cluster.impl.FieldWarnings;
import java.io.IOException;
import java.io.InvalidObjectException;
import java.io.Serializable;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;

/** Copies an object so that no two references within the copy lead to one object, which serialization cannot do. */
final class PartCopies {
  /** Bounds the work for one key, in which a few bytes can refer to a part any number of times. */
  static final int MAX_PARTS = 4_096;

  private final AllowedClasses allowed;
  private int parts;

  private PartCopies(AllowedClasses allowed) {
    this.allowed = allowed;
  }

  /** Returns the copy. Throws if the object has too many parts, or contains itself. */
  static Object apart(Object object, AllowedClasses allowed) throws IOException, ReflectiveOperationException {
    return new PartCopies(allowed).copy(object, 0);
  }

  private Object copy(Object part, int depth) throws IOException, ReflectiveOperationException {
    if (!(part instanceof Serializable) || KeyIdentity.isAtom(part)) {
      return part;
    }
    if (++parts > MAX_PARTS || depth > GuardedInput.MAX_DEPTH) {
      throw new InvalidObjectException("it has too many parts, or contains itself");
    }
    if (part instanceof Record record) {
      return copyRecord(record, field -> copy(field.get(record), depth + 1));
    }
    Object copy = GuardedInput.read(ValueCodec.serialize(part), allowed);
    if (copy instanceof Object[] array) {
      for (int i = 0; i < array.length; i++) {
        array[i] = copy(array[i], depth + 1);
      }
    } else if (copy != part && !KeyIdentity.isJdkValue(copy)) { // readResolve may return an object that others use
      copyFields(copy, depth);
    }
    return copy;
  }

  /** Includes transient fields, which the class's own {@code writeObject} may write. Closed fields stay as read. */
  private void copyFields(Object owner, int depth) throws IOException, ReflectiveOperationException {
    for (Class<?> type = owner.getClass(); Serializable.class.isAssignableFrom(type); type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive() && open(field)) {
          Object part = field.get(owner);
          Object copy = copy(part, depth + 1);
          if (copy != part) {
            set(field, owner, copy);
          }
        }
      }
    }
  }

  /** Opens a field of a key. Warns and returns false if its module keeps it closed. */
  static boolean open(Field field) {
    boolean isOpen = field.trySetAccessible();
    if (!isOpen) {
      warn(field);
    }
    return isOpen;
  }

  /** Sets an open field of a key's copy. Warns and throws if the JVM lets no final field be set. */
  static void set(Field field, Object owner, Object value) throws IllegalAccessException {
    try {
      field.set(owner, value);
    } catch (IllegalAccessException e) {
      warn(field);
      throw e;
    }
  }

  private static void warn(Field field) {
    FieldWarnings.warn(field.getDeclaringClass(), field.getName(),
        "equal keys that have it may get two entries of a shared map unnoticed");
  }

  /** Gives a component of a record's copy. */
  interface Component {
    Object of(Field field) throws IOException, ReflectiveOperationException;
  }

  /** Makes a record of the same class by its canonical constructor. */
  static Object copyRecord(Record record, Component component) throws IOException, ReflectiveOperationException {
    RecordComponent[] components = record.getClass().getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    Object[] values = new Object[components.length];
    for (int i = 0; i < components.length; i++) {
      Field field = record.getClass().getDeclaredField(components[i].getName());
      open(field);
      types[i] = field.getType();
      values[i] = component.of(field);
    }
    Constructor<?> constructor = record.getClass().getDeclaredConstructor(types);
    constructor.trySetAccessible();
    return constructor.newInstance(values);
  }
}
