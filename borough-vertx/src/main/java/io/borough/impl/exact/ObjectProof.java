package io.borough.impl.exact;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.introspect.AnnotatedWithParams;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import io.borough.impl.reflect.JdkClasses;
import io.borough.impl.reflect.MemberCode;
import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The proof for a record or a bean. Each property needs a proof, and the class's own code must pass the properties on
 * unchanged. Plain code does. Any other is tried: it makes a shallow copy, as it would of the JSON.
 */
final class ObjectProof implements Proof {
  private static final Set<Class<?>> UNMODIFIABLE = new HashSet<>(List.of(List.of().getClass(), List.of(1).getClass(),
      Set.of().getClass(), Set.of(1).getClass(), Map.of().getClass(), Map.of(1, 1).getClass()));

  private final Class<?> type;
  private final AnnotatedWithParams creator;
  private final List<Property> properties;
  private final List<StateField> fields; // null if the class's code is plain

  /** A property that is both written and read. */
  record Property(BeanPropertyWriter writer, SettableBeanProperty reader, Proof proof) {
    int parameter() {
      return reader instanceof CreatorProperty ? reader.getCreatorIndex() : -1;
    }
  }

  private ObjectProof(Class<?> type, AnnotatedWithParams creator, List<Property> properties, List<StateField> fields) {
    this.type = type;
    this.creator = creator;
    this.properties = properties;
    this.fields = fields;
  }

  /** Takes the properties in the order of the JSON, and one for each parameter of the creator. */
  static Proof of(Class<?> type, AnnotatedWithParams creator, List<Property> properties) {
    List<StateField> fields = StateField.of(type);
    if (!isPlain(type, creator, properties, fields)) {
      boolean isHarmless = properties.stream().map(each -> each.reader().getType())
          .allMatch(each -> isImmutable(each) || each.isContainerType() && isImmutable(each.getContentType()));
      return isHarmless ? new ObjectProof(type, creator, properties, fields) : NEVER; // the copy shares the parts
    }
    List<Property> open = properties.stream().filter(each -> each.proof() != ALWAYS).toList();
    return open.isEmpty() && Modifier.isFinal(type.getModifiers()) ? ALWAYS
        : new ObjectProof(type, creator, open, null);
  }

  /** A record's constructor may also check simple values, since each of its objects has passed that check. */
  private static boolean isPlain(Class<?> type, AnnotatedWithParams creator, List<Property> properties,
      List<StateField> fields) {
    MemberCode constructor = MemberCode.of(creator.getMember());
    Set<String> kept = new HashSet<>();
    for (Property each : properties) {
      String returned = MemberCode.of(each.writer().getMember().getMember()).returned();
      boolean isParameter = each.parameter() >= 0;
      MemberCode setter = isParameter ? constructor : MemberCode.of(each.reader().getMember().getMember());
      boolean onlyChecks = type.isRecord() && isImmutable(each.reader().getType());
      if (returned == null || !returned.equals(setter.assigned().get(Math.max(0, each.parameter())))
          || !setter.isPlain() && !onlyChecks || !isParameter && each.writer().willSuppressNulls()) {
        return false;
      }
      kept.add(returned);
    }
    return fields.stream().allMatch(each -> kept.contains(each.field().getName()));
  }

  private static boolean isImmutable(JavaType type) {
    return type.isReferenceType() ? isImmutable(type.getContentType())
        : Proofs.isScalar(type.getRawClass()) || type.isEnumType() || type.isRecordType()
            || type.isInterface() && type.getRawClass().isSealed();
  }

  boolean hasPlainCode() {
    return fields == null;
  }

  @Override
  public boolean holdsFor(Object value) throws Exception {
    if (value.getClass() != type) {
      return false;
    }
    Object[] parts = new Object[properties.size()];
    for (int i = 0; i < parts.length; i++) {
      parts[i] = properties.get(i).writer().get(value);
      if (!properties.get(i).proof().holdsUnlessNull(parts[i])) {
        return false;
      }
    }
    if (fields != null) {
      Object copy = build(parts);
      for (StateField field : fields) {
        if (!isSame(field.in(value), field.in(copy))) {
          return false;
        }
      }
    }
    return true;
  }

  private Object build(Object[] parts) throws Exception {
    Object[] arguments = new Object[creator.getParameterCount()];
    for (int i = 0; i < parts.length; i++) {
      if (properties.get(i).parameter() >= 0) {
        arguments[properties.get(i).parameter()] = guarded(parts[i]);
      }
    }
    Object copy = creator.call(arguments);
    for (int i = 0; i < parts.length; i++) {
      Property each = properties.get(i);
      if (each.parameter() < 0 && (parts[i] != null || !each.writer().willSuppressNulls())) {
        each.reader().set(copy, guarded(parts[i]));
      }
    }
    return copy;
  }

  /** Copies a collection, to which a constructor may add. A parameter that takes no such copy ends the proof. */
  private static Object guarded(Object part) {
    return switch (part) {
      case null -> null;
      case Object fixed when UNMODIFIABLE.contains(fixed.getClass()) -> part;
      case Set<?> set -> new LinkedHashSet<>(set);
      case Collection<?> all -> new ArrayList<>(all);
      case Map<?, ?> map -> new LinkedHashMap<>(map);
      default -> part.getClass().isArray() ? copyOfArray(part) : part;
    };
  }

  private static Object copyOfArray(Object array) {
    Object copy = Array.newInstance(array.getClass().getComponentType(), Array.getLength(array));
    System.arraycopy(array, 0, copy, 0, Array.getLength(array));
    return copy;
  }

  /** Trusts only the JDK's {@code equals}: that of an application may compare only an id. */
  private static boolean isSame(Object given, Object copied) {
    return given == copied || given != null && (JdkClasses.isOfJdk(given.getClass()) || given instanceof Object[])
        && Objects.deepEquals(given, copied);
  }
}
