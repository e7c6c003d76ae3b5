package io.borough;

import io.borough.codec.Codec;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.error.Failures;
import io.borough.impl.service.ActorCalls;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The values and tables that one actor has declared.
 *
 * <p>Stored format: a value has the key {@code :NAME}, and a table's row {@code :NAME/} with its encoded key. A name
 * has no slash, so the keys of one declaration never are among those of another.
 */
final class Declarations {
  /** Of an actor that was activated without declarations. */
  static final Declarations NONE = new Declarations(null).close();

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,64}");

  private final PartitionActor actor;
  private final List<ActorCalls.DeclaredState> state = new ArrayList<>(4);
  private final List<Buffer> valueKeys = new ArrayList<>(4);
  private boolean closed;

  Declarations(PartitionActor actor) {
    this.actor = actor;
  }

  <T> Value<T> value(ValueDeclaration<T> value) {
    Declaration declared = declare(value);
    valueKeys.add(declared.key());
    return new Value<>(declared, value.values, value.initial);
  }

  <K, V> Table<K, V> table(TableDeclaration<K, V> table) {
    return new Table<>(declare(table), table.keys, table.values);
  }

  private Declaration declare(StateDeclaration<?, ?> declaration) {
    if (declaration == null) {
      throw Declaration.invalid("the declaration is null", null);
    } else if (closed) {
      throw new IllegalStateException(declaration + " is declared after its actor's activation has"
          + " begun: declare it in a field's initializer or in the constructor");
    } else if (state.stream().anyMatch(each -> each.name().equals(declaration.name()))) {
      throw Declaration.invalid(
          actor.getClass().getName() + " declares the name " + declaration.name() + " twice", null);
    }
    state.add(ActorCalls.stateOf(declaration));
    return declaration.in(actor);
  }

  static String describe(String kind, String name) {
    return "the " + kind + " " + name;
  }

  /** Checks a name, and returns the key of its value or the prefix of its table. */
  static Buffer keyOf(String kind, String name, String separator) {
    if (name == null || !NAME.matcher(name).matches()) {
      throw Declaration.invalid(
          "the name of a " + kind + " has 1 to 64 ASCII letters, digits, '_', '.' or '-', and is not " + name, null);
    }
    return Buffer.buffer(":" + name + separator);
  }

  static void requireCodec(String name, Codec<?> codec) {
    if (codec == null) {
      throw Declaration.invalid("the declaration of " + name + " has null for a class or a codec", null);
    }
  }

  /** Refuses a codec, which may be null, whose class JSON does not keep. */
  static void requireKept(String name, Codec<?> codec) {
    try {
      StateCodecs.checkDeclared(codec);
    } catch (IllegalArgumentException e) {
      throw undeclarable(name, e);
    }
  }

  /** Returns the codec of keys of a class; null for null. */
  static <K> Codec<K> keysOf(String name, Class<K> type) {
    return codecOf(name, type, Codec::ordered);
  }

  /** Returns the codec of values of a class; null for null. */
  static <V> Codec<V> valuesOf(String name, Class<V> type) {
    return codecOf(name, type, StateCodecs::of);
  }

  private static <T> Codec<T> codecOf(String name, Class<T> type, Function<Class<T>, Codec<T>> codecs) {
    try {
      return type == null ? null : codecs.apply(type);
    } catch (IllegalArgumentException e) {
      throw undeclarable(name, e);
    }
  }

  private static RuntimeException undeclarable(String name, IllegalArgumentException cause) {
    return Declaration.invalid(name + " cannot be declared: " + Failures.messageOf(cause), cause);
  }

  /** Refuses further declarations. */
  Declarations close() {
    closed = true;
    return this;
  }

  List<Buffer> valueKeys() {
    return List.copyOf(valueKeys);
  }

  List<String> descriptions() {
    return state.stream().map(ActorCalls.DeclaredState::toString).toList();
  }

  List<ActorCalls.DeclaredState> stateByName() {
    return state.stream().sorted(Comparator.comparing(ActorCalls.DeclaredState::name)).toList();
  }
}
