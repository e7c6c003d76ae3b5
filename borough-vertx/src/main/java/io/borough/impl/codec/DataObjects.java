package io.borough.impl.codec;

import io.borough.impl.error.Failures;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The JSON that Vert.x's data objects give themselves: {@code toJson()}, and a constructor or a static {@code fromJson}
 * that takes its result. These members count and not the annotation, which an application need not have at run time.
 *
 * <p>Thread: any.
 */
public final class DataObjects {
  private static final ClassValue<Optional<Form>> FORMS = new ClassValue<>() {
    @Override
    protected Optional<Form> computeValue(Class<?> type) {
      try {
        return Arrays.stream(type.getMethods()).filter(DataObjects::isWriter).findAny()
            .flatMap(writer -> readerOf(type, writer.getReturnType())
                .map(reader -> new Form(type, writer, reader)));
      } catch (LinkageError e) { // a method that is never called may name a missing class
        return Optional.empty();
      }
    }
  };

  private static final class Form {
    private final Method writer;
    private final Executable reader;
    private final List<Field> fields;
    private volatile boolean isArgument;
    private volatile boolean isResult;

    Form(Class<?> type, Method writer, Executable reader) {
      this.fields = Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
          .flatMap(each -> Arrays.stream(each.getDeclaredFields()))
          .filter(each -> !Modifier.isStatic(each.getModifiers()) && !Modifier.isTransient(each.getModifiers()))
          .toList();
      this.writer = writer;
      this.reader = reader;
      writer.trySetAccessible();
      reader.trySetAccessible();
    }
  }

  private DataObjects() {}

  private static boolean isWriter(Method method) {
    return method.getName().equals("toJson") && method.getParameterCount() == 0
        && !Modifier.isStatic(method.getModifiers())
        && (method.getReturnType() == JsonObject.class || method.getReturnType() == String.class);
  }

  private static Optional<Executable> readerOf(Class<?> type, Class<?> json) {
    Stream<Method> factories = Arrays.stream(type.getMethods()).filter(method -> method.getName().equals("fromJson")
        && Modifier.isStatic(method.getModifiers()) && type.isAssignableFrom(method.getReturnType()));
    return Stream.<Executable>concat(Arrays.stream(type.getConstructors()), factories)
        .filter(each -> each.getParameterCount() == 1 && each.getParameterTypes()[0] == json).findFirst();
  }

  private static Form formOf(Type type) {
    Class<?> element = Elements.classOf(type);
    return element == null ? null : FORMS.get(element).orElse(null);
  }

  /** Returns whether a type is a data object, or has them as its {@link Elements}. */
  public static boolean includes(Type type) {
    return formOf(type) != null;
  }

  /** Notes that a service's method takes or returns a type. */
  public static void declare(Type type, boolean asResult) {
    Form form = formOf(type);
    if (form != null && asResult) {
      form.isResult = true;
    } else if (form != null) {
      form.isArgument = true;
    }
  }

  /** Returns whether a service's method takes or returns the data objects of a type. */
  public static boolean isDeclared(Type type) {
    Form form = formOf(type);
    return form != null && (form.isArgument || form.isResult);
  }

  /** Returns whether a service's method returns the data objects of a type, and their JSON is text. */
  public static boolean isTextResult(Type type) {
    Form form = formOf(type);
    return form != null && form.isResult && form.writer.getReturnType() == String.class;
  }

  /** Returns the JSON of a value whose type {@link #includes} data objects; not of null. */
  public static Object toJson(Object value, Type type) {
    Method writer = formOf(type).writer;
    return type instanceof Class<?> ? call(writer, value)
        : Elements.convert(value, value instanceof Map<?, ?> ? JsonObject.class : JsonArray.class,
            element -> call(writer, element));
  }

  /** Reads what {@link #toJson} has written, or null. Refuses by {@link IllegalArgumentException}. */
  public static Object fromJson(Object json, Type type) {
    Executable reader = formOf(type).reader;
    try {
      return json == null ? null : type instanceof Class<?> ? call(reader, json)
          : Elements.convert(json, type, element -> call(reader, element));
    } catch (ClassCastException e) {
      throw new IllegalArgumentException("the JSON is of another kind than " + type.getTypeName(), e);
    }
  }

  /**
   * Returns the name of a primitive field that JSON lacks and that would be read as 0 or false, at any depth; or null.
   * Only a name that {@code toJson()} writes for that value counts, so what a proxy sends is complete.
   */
  public static String lackIn(Object json, Type type) {
    Form form = formOf(type);
    if (form == null || json == null) {
      return null;
    } else if (type instanceof Class<?> plain) {
      return json instanceof JsonObject object ? lackIn(object, plain, form) : null;
    }
    Stream<?> elements = json instanceof JsonArray array ? array.stream()
        : json instanceof JsonObject map ? map.fieldNames().stream().map(map::getValue) : Stream.empty();
    return elements.map(each -> lackIn(each, Elements.classOf(type))).filter(Objects::nonNull).findFirst().orElse(null);
  }

  private static String lackIn(JsonObject json, Class<?> type, Form form) {
    for (Field field : form.fields) {
      Object given = json.fieldNames().stream().filter(name -> names(name, field)).findFirst().map(json::getValue)
          .orElse(null);
      String lack = given != null ? lackIn(given, field.getGenericType())
          : field.getType().isPrimitive() ? zeroIn(json, type, field) : null;
      if (lack != null) {
        return lack;
      }
    }
    return null;
  }

  /** Returns the name under which the object of some JSON writes 0 or false for a field, or null. */
  private static String zeroIn(JsonObject json, Class<?> type, Field field) {
    try {
      JsonObject own = (JsonObject) toJson(fromJson(json.copy(), type), type);
      return own.fieldNames().stream().filter(name -> names(name, field) && (Boolean.FALSE.equals(own.getValue(name))
          || own.getValue(name) instanceof Number number && number.doubleValue() == 0)).findFirst().orElse(null);
    } catch (RuntimeException e) { // an argument's own JSON need not work, or it is no object
      return null;
    }
  }

  /** The generated converters may write a name in snake case. */
  private static boolean names(String name, Field field) {
    return name.replace("_", "").equalsIgnoreCase(field.getName().replace("_", ""));
  }

  private static Object call(Executable member, Object value) {
    try {
      return member instanceof Constructor<?> constructor ? constructor.newInstance(value)
          : member.getParameterCount() == 0 ? ((Method) member).invoke(value) : ((Method) member).invoke(null, value);
    } catch (ReflectiveOperationException | IllegalArgumentException e) {
      Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
      throw new IllegalArgumentException(
          "the JSON of " + member.getDeclaringClass().getName() + ": " + Failures.messageOf(cause), cause);
    }
  }
}
