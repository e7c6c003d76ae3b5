package io.borough.impl.exact;

import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.JsonValueSerializer;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.reflect.JdkClasses;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.net.URL;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;

/**
 * Compares an object with what was read from its JSON, field by field: an application's {@code equals} may be missing
 * or compare only an id. The first difference refuses the value.
 */
final class ValueComparison {
  private static final String COMPUTED = ", because a constructor, a getter, a setter, an annotation or a setting of"
      + " the mapper changes it: let them keep it, and compute in another method";
  private static final String SHIFTED = ", because of its format: declare an Instant, or disable the mapper's"
      + " WRITE_DATES_AS_TIMESTAMPS and ADJUST_DATES_TO_CONTEXT_TIME_ZONE";
  private static final Set<String> WITHOUT_DATA = Set.of("java.util.concurrent.locks", "java.util.logging");
  private static final Set<Object> EMPTY =
      Set.of(Optional.empty(), OptionalInt.empty(), OptionalLong.empty(), OptionalDouble.empty());

  private static final ClassValue<Boolean> HAS_EQUALS = new ClassValue<>() {
    @Override
    protected Boolean computeValue(Class<?> type) {
      return Arrays.stream(type.getMethods())
          .noneMatch(method -> method.getName().equals("equals") && method.getDeclaringClass() == Object.class);
    }
  };

  private static final ClassValue<Boolean> HAS_OWN_FORM = new ClassValue<>() {
    @Override
    protected Boolean computeValue(Class<?> type) {
      try {
        JsonSerializer<?> writer = JsonMappers.current().getSerializerProviderInstance().findValueSerializer(type);
        return !type.isRecord() && !(writer instanceof BeanSerializerBase || writer instanceof JsonValueSerializer);
      } catch (JsonMappingException e) { // it is not in the JSON
        return false;
      }
    }
  };

  private final String typeName;
  private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>(4));
  private StateField field; // the innermost one, or the first on the path that is not in the JSON; null at the root

  private ValueComparison(String typeName) {
    this.typeName = typeName;
  }

  /** Throws a {@link ChangedValue} that names the field of a difference, and the remedy. */
  static void check(String typeName, Object written, Object read) {
    ValueComparison comparison = new ValueComparison(typeName);
    try {
      comparison.compare(written, read);
    } catch (ChangedValue e) {
      throw e;
    } catch (RuntimeException | StackOverflowError e) { // from a user's hashCode or collection, which writing lacks
      comparison.refuse("cannot be compared with its JSON, because of a " + e.getClass().getName());
    }
  }

  /** Checks the fields of a generic class that have no type parameter in their type. The others are read as JSON. */
  static void checkFixedFields(Object written, Object read) {
    for (StateField each : StateField.of(written.getClass())) {
      if (each.field().getGenericType() instanceof Class<?>) {
        check(each.name(), each.in(written), each.in(read));
      }
    }
  }

  private void compare(Object written, Object read) {
    if (written == read || written instanceof String && written.equals(read)) {
      return;
    }
    if (written == null) {
      expect(read instanceof JsonNode || EMPTY.contains(read), "is null, and is read with a value" + COMPUTED);
    } else if (read == null) {
      expect(written instanceof JsonNode node && (node.isNull() || node.isMissingNode()),
          EMPTY.contains(written) ? "has an empty Optional that is read as null: declare one Optional"
              : "is read as null" + COMPUTED);
    } else if (written instanceof Map<?, ?> map && read instanceof Map<?, ?> other) {
      compareMaps(map, other);
    } else if (written instanceof Collection<?> all && read instanceof Collection<?> other) {
      compareCollections(all, other);
    } else if (written instanceof Object[] all && read instanceof Object[] other) {
      compareCollections(Arrays.asList(all), Arrays.asList(other));
    } else if (written instanceof Map.Entry<?, ?> entry && read instanceof Map.Entry<?, ?> other) {
      compareKeys(entry.getKey(), other.getKey());
      compare(entry.getValue(), other.getValue());
    } else if (isJson(written) && isJson(read)) { // whose numbers have no classes to keep
      expect(treeOf(written).equals(treeOf(read)), "is read with another value" + COMPUTED);
    } else if (!isLazy(written) || !(read instanceof List<?>)) {
      compareObjects(written, read);
    }
  }

  /** Such an iterable has nothing but its items, and may give them only once or compute them anew. */
  private static boolean isLazy(Object value) {
    return value instanceof Iterable<?> && !isJson(value);
  }

  private static boolean isJson(Object value) {
    return value instanceof JsonObject || value instanceof JsonArray || value instanceof JsonNode;
  }

  private static JsonNode treeOf(Object json) {
    try {
      return JsonMappers.current().readValue(JsonMappers.current().writeValueAsBytes(json), JsonNode.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String textOf(Object value) {
    try {
      return JsonMappers.current().writeValueAsString(value);
    } catch (JsonProcessingException e) { // a key needs no other form than its text
      return value.toString();
    }
  }

  private void compareObjects(Object written, Object read) {
    Class<?> type = written.getClass();
    if (type != read.getClass()) {
      refuse("has a " + type.getName() + ", which is read as a " + read.getClass().getName()
          + (written instanceof BigDecimal ? ": declare its class"
              : written instanceof Number ? ": declare its class, or use a JsonObject"
              : ": declare its class, or a sealed interface"));
    } else if (written instanceof Optional<?> optional) {
      compare(optional.orElse(null), ((Optional<?>) read).orElse(null));
    } else if (written instanceof AtomicReference<?> reference) {
      compare(reference.get(), ((AtomicReference<?>) read).get());
    } else if (JdkClasses.isOfJdk(type) || written instanceof Enum<?> || written instanceof Buffer) {
      boolean isZoned = written instanceof ZonedDateTime || written instanceof OffsetDateTime;
      expect(isSameScalar(written, read), "is read with another value" + (isZoned ? SHIFTED : COMPUTED));
    } else if (!isEqualInOwnForm(written, read) && (written instanceof Record || isFirstVisit(written, read))) {
      compareFields(written, read);
    }
  }

  /** A library's class with a serializer may have caches that nobody can mark, so its {@code equals} decides. */
  private static boolean isEqualInOwnForm(Object written, Object read) {
    return HAS_OWN_FORM.get(written.getClass()) && written.equals(read);
  }

  private static boolean isSameScalar(Object written, Object read) {
    if (written instanceof Calendar one && read instanceof Calendar other) {
      return one.compareTo(other) == 0 && one.getTimeZone().hasSameRules(other.getTimeZone());
    } else if (written instanceof URL) { // its equals resolves the host
      return written.toString().equals(read.toString());
    } else if (HAS_EQUALS.get(written.getClass()) || written.getClass().isArray()) {
      return Objects.deepEquals(written, read);
    }
    boolean holdsNothing = written.getClass() == Object.class
        || WITHOUT_DATA.contains(written.getClass().getPackageName());
    return holdsNothing || written.toString().equals(read.toString());
  }

  private void compareFields(Object written, Object read) {
    StateField outer = field;
    boolean inJson = isInJson();
    for (StateField each : StateField.of(written.getClass())) {
      field = inJson ? each : outer;
      compare(each.in(written), each.in(read));
    }
    field = outer;
  }

  private void compareMaps(Map<?, ?> written, Map<?, ?> read) {
    if (isFirstVisit(written, read)) {
      compareContainers(written, read);
      expect(written.size() == read.size(), "is read with another number of entries" + COMPUTED);
      pair(written.keySet(), read.keySet(), (key, other) -> {
        compareKeys(key, other);
        compare(written.get(key), read.get(other));
      });
    }
  }

  private void compareKeys(Object written, Object read) {
    if (written != null && !JdkClasses.isOfJdk(written.getClass()) && written.getClass().isInstance(read)
        && HAS_EQUALS.get(written.getClass()) && !written.equals(read) && isInJson()) {
      refuse("has a key of " + written.getClass().getName() + " that is read as another key: give that class a"
          + " @JsonValue text and a @JsonCreator that reads it, or use a list");
    } else {
      compare(written, read);
    }
  }

  private void compareCollections(Collection<?> written, Collection<?> read) {
    if (!isFirstVisit(written, read)) {
      return;
    }
    compareContainers(written, read);
    if (written.size() != read.size()) {
      refuse("is read with another number of elements" + COMPUTED);
    } else if (read instanceof Set<?>) {
      pair(written, read, this::compare);
    } else {
      expect(field == null || !(written instanceof Set<?>), "has a set, which is read as a list: declare a Set");
      Iterator<?> others = read.iterator();
      written.forEach(element -> compare(element, others.next()));
    }
  }

  /** Compares what a map or a collection has besides its content. */
  private void compareContainers(Object written, Object read) {
    boolean keepsOrder = Comparator.reverseOrder().equals(comparatorOf(written)) // which tells no other keys apart
        && (read instanceof LinkedHashSet<?> || read instanceof LinkedHashMap<?, ?> || read instanceof List<?>);
    expect(comparatorOf(written) == null || comparatorOf(read) != null || keepsOrder,
        "is read without its comparator: copy it into a list, a LinkedHashSet or a LinkedHashMap");
    if (written.getClass() == read.getClass()) {
      compareFields(written, read);
    } else {
      expect(!(written instanceof PriorityQueue<?>), "is read without its priorities: declare a PriorityQueue");
    }
  }

  private static Comparator<?> comparatorOf(Object container) {
    Comparator<?> comparator = container instanceof SortedMap<?, ?> map ? map.comparator()
        : container instanceof SortedSet<?> set ? set.comparator()
        : container instanceof PriorityQueue<?> queue ? queue.comparator() : null;
    return Comparator.naturalOrder().equals(comparator) ? null : comparator;
  }

  /** Pairs equal elements, and the rest in the order of their JSON, which needs no {@code equals}. */
  private static void pair(Collection<?> written, Collection<?> read, BiConsumer<Object, Object> pairs) {
    Map<Object, Object> unpaired = new HashMap<>();
    read.forEach(element -> unpaired.put(element, element));
    List<Object> missing = new ArrayList<>();
    for (Object element : written.toArray()) { // a copy, since a lookup reorders a map that is in the order of access
      if (unpaired.containsKey(element)) {
        pairs.accept(element, unpaired.remove(element));
      } else {
        missing.add(element);
      }
    }
    if (!missing.isEmpty() && !unpaired.isEmpty()) {
      Iterator<Object> others = sortedByJson(unpaired.keySet()).iterator();
      sortedByJson(missing).stream().limit(unpaired.size()).forEach(element -> pairs.accept(element, others.next()));
    }
  }

  private static List<Object> sortedByJson(Collection<Object> elements) {
    Map<Object, String> texts = new IdentityHashMap<>();
    elements.forEach(element -> texts.put(element, textOf(element)));
    return elements.stream().sorted(Comparator.comparing(texts::get)).toList();
  }

  /** Ends a cycle, which the fields that are not in the JSON may form. */
  private boolean isFirstVisit(Object written, Object read) {
    return Collections.addAll(visited, written, read); // either may be shared, as an empty list is
  }

  private boolean isInJson() {
    return field == null || field.inJson();
  }

  private String place() {
    return field == null ? typeName : field.name();
  }

  private void expect(boolean same, String difference) {
    if (!same) {
      refuse(difference);
    }
  }

  private void refuse(String difference) {
    throw new ChangedValue(place() + " "
        + (isInJson() ? difference : field.loss()),
        field != null && field.field().isAnnotationPresent(JsonRawValue.class));
  }
}
