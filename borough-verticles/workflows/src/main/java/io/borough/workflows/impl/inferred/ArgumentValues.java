package io.borough.workflows.impl.inferred;

import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.impl.Arguments;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The texts and numbers in a step's {@link Arguments}. Thread: any. */
final class ArgumentValues {
  private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.+-]+");

  private ArgumentValues() {}

  /** Returns the {@link Scalars} of the arguments, and the last part of the receiver's name. */
  static Set<Integer> of(Arguments arguments) {
    String partition = arguments.partition();
    Set<Integer> values = new LinkedHashSet<>();
    if (partition != null) {
      values.add(Scalars.hashOf(partition.substring(partition.lastIndexOf('/') + 1)));
    }
    values.addAll(Scalars.in(arguments.json()));
    return values;
  }

  /** Returns a hash that also ignores the order of lists, or null when the arguments have no list. */
  static String content(Arguments arguments) {
    if (arguments.json().toString().indexOf('[', 1) < 0) {
      return null;
    }
    byte[] bytes = arguments.json().getBytes();
    Arrays.sort(bytes);
    return HexFormat.of().toHexDigits(Arrays.hashCode(bytes)) + HexFormat.of().toHexDigits(of(arguments).hashCode());
  }

  /** Returns the receiver's name and the texts in the arguments, without times, which differ after a restore. */
  static Set<String> texts(Arguments arguments) {
    Set<String> texts = new HashSet<>();
    Scalars.textsIn(arguments.json()).forEach(text -> texts.add(TIME.matcher(text).replaceAll(" ")));
    if (arguments.partition() != null) {
      texts.add(arguments.partition());
    }
    return texts;
  }

  /** Returns all that may name an item: the {@link #texts}, the numbers that stand alone, and the keys of maps. */
  static Set<String> names(Arguments arguments, DescribedCall<?> call) {
    Set<String> names = texts(arguments);
    Scalars.namesIn(arguments.json()).stream().filter(Scalars::isNumber).forEach(names::add);
    names.addAll(arguments.json().toString().contains("{") ? mapKeysOfCall(call::asCalled) : Set.of());
    return names;
  }

  /** Returns the keys of the maps in a value, or none if the value cannot be decoded or encoded. */
  static Set<String> mapKeysOf(Supplier<?> decoder) {
    return mapKeysOfCall(() -> Arguments.callWith(decoder.get()));
  }

  private static Set<String> mapKeysOfCall(Supplier<DescribedCall<?>> call) {
    try {
      return call.get().argumentMapKeys();
    } catch (RuntimeException e) { // whatever Jackson or a getter throws; the method itself need not encode the value
      return Set.of();
    }
  }
}
