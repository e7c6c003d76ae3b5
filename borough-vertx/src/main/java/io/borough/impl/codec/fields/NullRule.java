package io.borough.impl.codec.fields;

import java.lang.reflect.AnnotatedArrayType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.AnnotatedTypeVariable;
import java.lang.reflect.AnnotatedWildcardType;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.NullUnmarked;

/**
 * What JSpecify says of null in a value. Bit 0 stands for the value itself, bit 1 for the items of a collection, an
 * array or a map, bit 2 for the items of these, and so on.
 *
 * @param forbidden the levels that a declaration calls non-null
 * @param allowed the levels that a declaration calls nullable, which outranks the other
 * @see <a href="https://jspecify.dev/docs/spec/">The JSpecify specification</a>
 */
public record NullRule(int forbidden, int allowed) {
  /** Of a declaration that says nothing. */
  public static final NullRule NONE = new NullRule(0, 0);
  /** Lets the value itself be null. */
  public static final NullRule NULLABLE = new NullRule(0, 1);

  /** By name, since an application may lack jackson-databind. An object of these may have null as its JSON. */
  private static final Set<String> WRITTEN_AS_NULL = Set.of(Void.class.getName(), Optional.class.getName(),
      "java.util.OptionalInt", "java.util.OptionalLong", "java.util.OptionalDouble",
      "java.util.concurrent.atomic.AtomicReference", "com.fasterxml.jackson.databind.JsonNode");

  /** Returns the rule of a parameter, whose type variables are resolved in the given type. */
  public static NullRule of(Parameter parameter, Type resolved) {
    return of(parameter, parameter.getAnnotatedType(), parameter.getDeclaringExecutable()).within(rawOf(resolved));
  }

  /** Returns the rule of a field, a getter or a setter, and {@link #NONE} for anything else. */
  static NullRule of(Member member) {
    return switch (member) {
      case Field field -> of(field, field.getAnnotatedType(), field.getDeclaringClass());
      case Method getter when getter.getParameterCount() == 0 -> of(getter, getter.getAnnotatedReturnType(), getter);
      case Method setter -> of(setter.getParameters()[0], setter.getGenericParameterTypes()[0]);
      case null, default -> NONE;
    };
  }

  private static NullRule of(AnnotatedElement declaration, AnnotatedType type, AnnotatedElement scope) {
    return ofType(type, isMarked(scope), 1).and(isNullable(declaration) ? NULLABLE : NONE);
  }

  /** Returns the rule of a value that two declarations describe. */
  public NullRule and(NullRule other) {
    return new NullRule(forbidden | other.forbidden, allowed | other.allowed);
  }

  /** Returns the rule of a value of a class, which its declaration may only know as a type variable. */
  NullRule within(Class<?> type) {
    return WRITTEN_AS_NULL.contains(type.getName()) ? and(NULLABLE) : this;
  }

  /** Returns whether null is refused at a level. */
  public boolean forbids(int level) {
    return level < Integer.SIZE && ((forbidden & ~allowed) >>> level & 1) != 0;
  }

  /** Returns whether null is refused at any level. */
  public boolean forbidsAny() {
    return (forbidden & ~allowed) != 0;
  }

  /** Returns whether the value itself is declared nullable. */
  public boolean isNullable() {
    return (allowed & 1) != 0;
  }

  private static NullRule ofType(AnnotatedType type, boolean marked, int bit) {
    Class<?> raw = rawOf(type.getType());
    if (raw.isPrimitive()) {
      return NONE; // its deserializer refuses null
    } else if (type instanceof AnnotatedWildcardType wildcard) {
      AnnotatedType bound = wildcard.getAnnotatedUpperBounds()[0];
      return bound.getType() == Object.class ? NONE : ofType(bound, marked, bit);
    }
    NullRule own = isNullable(type) || WRITTEN_AS_NULL.contains(raw.getName()) ? new NullRule(0, bit)
        : isNonNull(type, marked) ? new NullRule(bit, 0) : NONE;
    if (type instanceof AnnotatedArrayType array) {
      return own.and(ofType(array.getAnnotatedGenericComponentType(), marked, bit << 1));
    } else if (type instanceof AnnotatedParameterizedType generic && raw.getName().startsWith("java.util.")) {
      AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
      boolean hasItems = Iterable.class.isAssignableFrom(raw) || Map.class.isAssignableFrom(raw);
      return hasItems || raw == Optional.class
          ? own.and(ofType(arguments[arguments.length - 1], marked, hasItems ? bit << 1 : bit)) : own;
    }
    return own;
  }

  private static boolean isNonNull(AnnotatedType type, boolean marked) {
    if (type.isAnnotationPresent(NonNull.class)) {
      return true;
    } else if (type instanceof AnnotatedTypeVariable variable) {
      boolean boundsMarked = isMarked(((TypeVariable<?>) type.getType()).getGenericDeclaration());
      return marked && Arrays.stream(variable.getAnnotatedBounds())
          .anyMatch(bound -> !isNullable(bound) && isNonNull(bound, boundsMarked));
    }
    return marked;
  }

  /** The annotation of any library counts, since a user who wrote it does not want null refused. */
  private static boolean isNullable(AnnotatedElement element) {
    return Arrays.stream(element.getAnnotations())
        .anyMatch(each -> each.annotationType().getSimpleName().equals("Nullable"));
  }

  /** The innermost method, class, package or module that has one of the two annotations decides. */
  private static boolean isMarked(AnnotatedElement scope) {
    if (marks(scope)) {
      return scope.isAnnotationPresent(NullMarked.class);
    }
    return switch (scope) {
      case Executable method -> isMarked(method.getDeclaringClass());
      case Class<?> type when type.getEnclosingMethod() != null -> isMarked(type.getEnclosingMethod());
      case Class<?> type when type.getEnclosingClass() != null -> isMarked(type.getEnclosingClass());
      case Class<?> type -> isMarked(marks(type.getPackage()) ? type.getPackage() : type.getModule());
      default -> false;
    };
  }

  private static boolean marks(AnnotatedElement scope) {
    return scope.isAnnotationPresent(NullMarked.class) != scope.isAnnotationPresent(NullUnmarked.class);
  }

  private static Class<?> rawOf(Type type) {
    return type instanceof ParameterizedType generic ? rawOf(generic.getRawType())
        : type instanceof Class<?> plain ? plain : Object.class;
  }
}
