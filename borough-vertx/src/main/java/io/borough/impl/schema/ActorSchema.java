package io.borough.impl.schema;

import io.borough.impl.schema.Shape.MapOf;
import io.borough.impl.schema.Shape.Ref;
import java.util.List;
import java.util.Map;

/**
 * What the actors of one deployment store and are called with. The same code has an equal schema in every process.
 *
 * @param migrates whether the actor has a migration of its own
 * @param methods by their stored names, with the overloads in the order of their numbers of arguments
 * @param types what each {@link Shape.Ref} stands for; a type is named after the place of its first use
 */
public record ActorSchema(int version, boolean migrates, Map<String, Shape> values, Map<String, MapOf> tables,
    Map<String, List<Signature>> methods, Map<String, Shape> types) {
  /** Of code that declares nothing, such as a function of turns. */
  public static final ActorSchema EMPTY = new ActorSchema(0, false, Map.of(), Map.of(), Map.of(), Map.of());

  /** What a declared timer has in place of a method's overloads. No class has the name of its result. */
  static final List<Signature> TIMER = List.of(new Signature(List.of(), new Shape.Simple("named timer")));

  /**
   * One overload of a method.
   *
   * @param internal whether no request reaches it. Only running code knows that: it is not stored or compared
   */
  public record Signature(List<Shape> arguments, Shape result, boolean internal) {
    /** Creates the signature of a method whose code is not at hand. */
    public Signature(List<Shape> arguments, Shape result) {
      this(arguments, result, false);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Signature that && arguments.equals(that.arguments) && result.equals(that.result);
    }

    @Override
    public int hashCode() {
      return arguments.hashCode();
    }
  }

  /** Returns whether a name among the methods is that of a declared timer. */
  public boolean isTimer(String name) {
    return TIMER.equals(methods.get(name));
  }

  /** Returns the type that a reference stands for, and any other shape as it is. */
  public Shape resolve(Shape shape) {
    return shape instanceof Ref ref ? types.get(ref.name()) : shape;
  }
}
