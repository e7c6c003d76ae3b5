package io.borough.workflows;

import io.borough.ServiceCall;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * What a task or a call is asked to do, in the form in which two replays compare it.
 *
 * @param partition the receiver of a call, or null
 * @param json the {@link ServiceCall#normalizedArguments normalized} arguments
 * @param digest of the method's name, the receiver and the arguments
 * @param source null unless its objects are immutable and small
 */
record Arguments(String partition, Buffer json, String digest, Source source) {
  private static final int MAX_REUSED_BYTES = 512;
  private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.+-]+");

  /** All that the digest follows from. Comparing it is far cheaper than encoding each step in each replay. */
  private record Source(String method, String partition, List<?> objects, List<Instant> times) {}

  /**
   * Encodes the arguments, and throws what their encoding throws.
   *
   * @param times that the digest leaves out, because they differ after a restore and in another order of steps
   * @param former is returned if it has the same source; may be null
   */
  static Arguments of(ServiceCall<?> call, String partition, List<Instant> times, Arguments former) {
    Source source = new Source(call.method(), partition, call.argumentObjects(), times);
    if (former != null && source.equals(former.source)) {
      return former;
    }
    Buffer json = call.normalizedArguments();
    String text = json.toString();
    for (Instant time : times) {
      text = text.contains("Z") ? text.replace(time.toString(), "\n") : text;
      text = text.replace(Long.toString(time.toEpochMilli()), "\n");
    }
    boolean keeps = json.length() <= MAX_REUSED_BYTES && source.objects.stream().allMatch(DecodedResult::isImmutable);
    return new Arguments(partition, json, digestOf(call.method() + "\n" + partition + "\n" + text),
        keeps ? source : null);
  }

  /** Returns a hash that also ignores the order of lists, or null when the arguments have no list. */
  String content() {
    if (json.toString().indexOf('[', 1) < 0) {
      return null;
    }
    byte[] bytes = json.getBytes();
    Arrays.sort(bytes);
    return HexFormat.of().toHexDigits(Arrays.hashCode(bytes)) + HexFormat.of().toHexDigits(values().hashCode());
  }

  /** Returns the receiver's name and the texts in the arguments, without times, which differ after a restore. */
  Set<String> texts() {
    Set<String> texts = new HashSet<>();
    Scalars.textsIn(json).forEach(text -> texts.add(TIME.matcher(text).replaceAll(" ")));
    if (partition != null) {
      texts.add(partition);
    }
    return texts;
  }

  /** Returns all that may name an item: the {@link #texts}, the numbers that stand alone, and the keys of maps. */
  Set<String> names(ServiceCall<?> call) {
    Set<String> names = texts();
    Scalars.namesIn(json).stream().filter(Scalars::isNumber).forEach(names::add);
    names.addAll(json.toString().contains("{") ? mapKeysOfCall(call::asCalled) : Set.of());
    return names;
  }

  boolean isReusable() {
    return source != null;
  }

  /**
   * Has a value of an unknown type encoded as an argument, which is an object or an array of one value. A codec of
   * {@code Object} would warn that it cannot read the value back, and so fail a test in the strict mode.
   */
  private interface Encoder {
    Future<Void> encode(Object value);
  }

  static <T> ServiceCall<Void> callWith(T value) {
    return ServiceCall.of(Encoder.class, encoder -> encoder.encode(value)).asCalled();
  }

  /** Returns the keys of the maps in a value, or none if the value cannot be decoded or encoded. */
  static Set<String> mapKeysOf(Supplier<?> decoder) {
    return mapKeysOfCall(() -> callWith(decoder.get()));
  }

  private static Set<String> mapKeysOfCall(Supplier<ServiceCall<?>> call) {
    try {
      return call.get().argumentMapKeys();
    } catch (RuntimeException e) { // whatever Jackson or a getter throws; the method itself need not encode the value
      return Set.of();
    }
  }

  /** Returns a digest that ignores the order of maps and sets. */
  static <T> String digestOfValue(T value) {
    return digestOf(callWith(value).normalizedArguments().toString());
  }

  /** Returns 32 hexadecimal digits. */
  static String digestOf(String text) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest, 0, 16);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java has no SHA-256", e);
    }
  }

  /** Returns the {@link Scalars} of the arguments, and the last part of the receiver's name. */
  Set<Integer> values() {
    Set<Integer> values = new LinkedHashSet<>();
    if (partition != null) {
      values.add(Scalars.hashOf(partition.substring(partition.lastIndexOf('/') + 1)));
    }
    values.addAll(Scalars.in(json));
    return values;
  }
}
