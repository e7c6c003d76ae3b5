package io.borough.impl.codec;

import io.borough.impl.error.Failures;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Map;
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
            .flatMap(writer -> readerOf(type, writer.getReturnType()).map(reader -> new Form(writer, reader)));
      } catch (LinkageError e) { // a method that is never called may name a missing class
        return Optional.empty();
      }
    }
  };

  private static final class Form {
    private final Method writer;
    private final Executable reader;
    private volatile boolean isArgument;
    private volatile boolean isResult;

    Form(Method writer, Executable reader) {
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
