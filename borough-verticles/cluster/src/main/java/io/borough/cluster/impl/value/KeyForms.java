package io.borough.cluster.impl.value;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.IntUnaryOperator;

/**
 * The identities of the keys that have the contents of one key. They differ in which {@linkplain PartWriter twins} are
 * one object. An entry lies at the identity of the key that has made it, where the release with level 11 looks for it,
 * so a call looks at all of them.
 */
final class KeyForms {
  /** Four twins have 15 forms. Each form costs a read in every call. */
  private static final int MAX_FORMS = 16;

  private KeyForms() {}

  /**
   * Returns the forms of a key that has been decoded, with its own first. Of more than {@value #MAX_FORMS}, the others
   * are only those in which all twins are joined or apart.
   */
  static List<Buffer> of(Object key, AllowedClasses allowed) throws IOException, ReflectiveOperationException {
    List<Object> serialized = new ArrayList<>();
    Buffer own = KeyIdentity.of(key, part -> {
      serialized.add(part);
      return PartWriter.write(part, PartWriter.APART);
    });
    Set<Buffer> forms = new LinkedHashSet<>(List.of(own));
    if (!serialized.stream().allMatch(KeyIdentity::isJdkValue)) {
      try {
        forms.add(joined(key));
        forms.addAll(each(key, allowed));
      } catch (IOException | ReflectiveOperationException | RuntimeException | StackOverflowError e) {
        return List.copyOf(forms); // a key that cannot be taken apart is still a key
      }
    }
    return List.copyOf(forms);
  }

  /** Returns the forms that a JSON key has on Java 17, whose digits for some floats are read as another double. */
  static List<Buffer> onJava17(Object key, AllowedClasses allowed) throws IOException, ReflectiveOperationException {
    return of(ValueCodec.decode(ValueCodec.encode(withFloatsOfJava17(key)), allowed), allowed);
  }

  private static Object withFloatsOfJava17(Object json) {
    return switch (json) {
      case Float number -> Java17Floats.asRead(number);
      case JsonObject object -> withFloatsOfJava17(object.getMap());
      case JsonArray array -> withFloatsOfJava17(array.getList());
      case List<?> list -> new JsonArray(list.stream().map(KeyForms::withFloatsOfJava17).toList());
      case Map<?, ?> map -> {
        JsonObject copy = new JsonObject();
        map.forEach((name, value) -> copy.put(String.valueOf(name), withFloatsOfJava17(value)));
        yield copy;
      }
      case null, default -> json;
    };
  }

  /** Returns the form in which all twins are one object. */
  static Buffer joined(Object key) throws IOException, ReflectiveOperationException {
    return KeyIdentity.of(key, part -> PartWriter.write(part, PartWriter.JOINED));
  }

  /** Returns every form; or, if there are too many, only the one in which all twins are apart. */
  private static List<Buffer> each(Object key, AllowedClasses allowed)
      throws IOException, ReflectiveOperationException {
    List<Buffer> forms = new ArrayList<>();
    Queue<List<Integer>> untried = new ArrayDeque<>(List.of(List.of()));
    while (!untried.isEmpty()) {
      IntUnaryOperator choice = following(untried.remove(), untried);
      forms.add(KeyIdentity.of(key, part -> PartWriter.write(PartCopies.apart(part, allowed), choice)));
      if (forms.size() + untried.size() > MAX_FORMS) {
        return forms.subList(0, 1);
      }
    }
    return forms;
  }

  /** Makes the given choices, and then leaves all twins apart, noting each other choice that it could have made. */
  private static IntUnaryOperator following(List<Integer> given, Queue<List<Integer>> untried) {
    List<Integer> made = new ArrayList<>();
    return twins -> {
      boolean free = made.size() >= given.size();
      for (int twin = 1; free && twin <= twins && untried.size() <= MAX_FORMS; twin++) {
        List<Integer> other = new ArrayList<>(made);
        other.add(twin);
        untried.add(other);
      }
      made.add(free ? 0 : given.get(made.size()));
      return made.get(made.size() - 1);
    };
  }
}
