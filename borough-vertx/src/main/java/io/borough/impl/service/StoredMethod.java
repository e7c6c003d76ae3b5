package io.borough.impl.service;

import io.borough.AddedParameter;
import io.borough.Internal;
import io.borough.MethodName;
import io.borough.impl.codec.fields.JsonReading;
import io.borough.impl.codec.fields.NullRule;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.encoding.JsonValues;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How the calls of a service's method are sent and stored, by its {@link MethodName} and {@link AddedParameter}s.
 *
 * @param required how many arguments every call has
 * @param internal whether a declaration is marked {@link Internal}
 */
public record StoredMethod(String name, int required, boolean internal) {
  static final Pattern NAME =
      Pattern.compile("\\p{javaJavaIdentifierStart}[\\p{javaJavaIdentifierPart}&&\\P{javaIdentifierIgnorable}]*");
  private static final List<Object> EMPTY =
      List.of(Optional.empty(), OptionalInt.empty(), OptionalLong.empty(), OptionalDouble.empty());

  /**
   * Reads the annotations of all declarations that a method has in a service and in its parents.
   *
   * @throws IllegalArgumentException whose message continues "a method with"
   */
  static StoredMethod of(Class<?> service, ServiceTypes types, Method method) {
    List<Method> marked = declarations(service).filter(each -> each.getName().equals(method.getName())
        && isMarked(each) && parameters(each, types).equals(parameters(method, types))).toList();
    List<String> names = marked.stream().map(each -> each.getAnnotation(MethodName.class)).filter(Objects::nonNull)
        .map(MethodName::value).distinct().sorted().toList();
    if (names.size() > 1) {
      throw new IllegalArgumentException("several stored names " + names);
    } else if (!names.stream().allMatch(NAME.asMatchPredicate())) {
      throw new IllegalArgumentException("a @MethodName that is no Java identifier");
    }
    return new StoredMethod(names.isEmpty() ? method.getName() : names.get(0),
        marked.stream().mapToInt(StoredMethod::requiredOf).min().orElse(method.getParameterCount()),
        marked.stream().anyMatch(each -> each.isAnnotationPresent(Internal.class)));
  }

  /** Returns whether a declaration has one of the three annotations. */
  static boolean isMarked(Method method) {
    return !method.isSynthetic() && (method.isAnnotationPresent(MethodName.class)
        || method.isAnnotationPresent(Internal.class)
        || Arrays.stream(method.getParameters()).anyMatch(each -> each.isAnnotationPresent(AddedParameter.class)));
  }

  private static Stream<Method> declarations(Class<?> type) {
    return Stream.concat(Arrays.stream(type.getMethods()),
        Arrays.stream(type.getInterfaces()).flatMap(StoredMethod::declarations));
  }

  private static List<Class<?>> parameters(Method method, ServiceTypes types) {
    return Arrays.stream(method.getGenericParameterTypes()).map(types::resolve).<Class<?>>map(ServiceTypes::raw)
        .toList();
  }

  private static int requiredOf(Method method) {
    int required = (int) Arrays.stream(method.getParameters())
        .takeWhile(each -> !each.isAnnotationPresent(AddedParameter.class)).count();
    Arrays.stream(method.getParameters()).skip(required).forEach(each -> {
      if (!each.isAnnotationPresent(AddedParameter.class)) {
        throw new IllegalArgumentException("an @AddedParameter before a parameter that is none");
      } else if (each.getType().isPrimitive()) {
        throw new IllegalArgumentException("a primitive @AddedParameter, which cannot be null");
      }
    });
    return required;
  }

  /**
   * Returns the body of a call, without the last added arguments that have no value.
   *
   * @param skipped how many of the first arguments to leave out too
   */
  JsonText write(Object[] arguments, Type[] types, int skipped) {
    if (required == types.length && skipped == 0) {
      return JsonValues.toText(arguments, types);
    }
    int count = types.length;
    while (count > Math.max(required, skipped)
        && (arguments[count - 1] == null || EMPTY.contains(arguments[count - 1]))) {
      count--;
    }
    JsonText body =
        JsonValues.toText(Arrays.copyOfRange(arguments, skipped, count), Arrays.copyOfRange(types, skipped, count));
    return meansNoArguments(body) ? JsonText.of(Buffer.buffer("[{}]")) : body;
  }

  /** Returns all arguments of a call. Throws when the body does not have them. */
  public Object[] read(Object body, Type[] types) {
    return read(body, types, JsonReading.SENT, null);
  }

  /** Returns them as a reading does, with the rule of each argument or with null for no rules. */
  Object[] read(Object body, Type[] types, JsonReading reading, NullRule[] nulls) {
    if (required == types.length) {
      return JsonValues.fromBody(body, types, reading, nulls);
    }
    int count = meansNoArguments(body) ? 0 : Math.min(Math.max(JsonValues.count(body), required), types.length);
    Object[] arguments =
        Arrays.copyOf(JsonValues.fromBody(body, Arrays.copyOf(types, count), reading, nulls), types.length);
    for (int i = count; i < types.length; i++) {
      Class<?> type = ServiceTypes.raw(types[i]);
      arguments[i] = EMPTY.stream().filter(empty -> empty.getClass() == type).findAny().orElse(null);
    }
    return arguments;
  }

  /** HTTP callers send an empty object to a method without parameters, and go on when it has gained one. */
  private boolean meansNoArguments(Object body) {
    return required == 0 && (body instanceof JsonText text ? text.isObject() && text.size() == 0
        : body instanceof JsonObject object && object.isEmpty());
  }
}
