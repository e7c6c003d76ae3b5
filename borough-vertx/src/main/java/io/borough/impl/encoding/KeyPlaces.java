package io.borough.impl.encoding;

import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.impl.codec.Java17Digits;
import io.borough.impl.codec.JsonMappers;
import io.vertx.core.buffer.Buffer;
import java.lang.invoke.MethodType;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The stored keys at which the entry of a typed key may lie, with the key's own bytes first.
 *
 * <p>Equal keys that are JSON have several {@linkplain Spelling spellings}. An entry lies at the spelling of the key
 * that has last written it, which is where earlier releases and raw operations look for it. So a read takes the first
 * place that has an entry, and a write removes the entries at the other places. Thread: any.
 */
public final class KeyPlaces {
  /** Five fields have 120 spellings, and each whole number doubles them. Each costs a read in every call. */
  private static final int MAX_SPELLINGS = 256;
  /** The highest {@code maxKeyBytes}. A longer key is refused for its own bytes, so it needs no other place. */
  private static final int MAX_KEY_BYTES = 64 * 1_024;
  private static final Set<Class<?>> SCALARS = Set.of(String.class, Boolean.class, Character.class, Byte.class,
      Short.class, Integer.class, Long.class, UUID.class, Instant.class, LocalDate.class, YearMonth.class);
  private static final ClassValue<Boolean> HAS_ONE_PLACE = new ClassValue<>() {
    @Override
    protected Boolean computeValue(Class<?> type) {
      return hasOnePlace(type, new HashSet<>());
    }
  };

  private KeyPlaces() {}

  /** Returns the places to read or to delete. A release may have stored a key that {@link #toWrite} refuses. */
  public static <K> List<Buffer> toRead(Codec<K> codec, K key) {
    return Codecs.isJson(codec) ? ofJson((Codecs.Typed<K>) codec, key, false)
        : List.of(OrderedCodecs.toFind(codec, key));
  }

  /** Returns the places for a write. Throws {@link IllegalArgumentException} if an equal key would miss the first. */
  public static <K> List<Buffer> toWrite(Codec<K> codec, K key) {
    return Codecs.isJson(codec) ? ofJson((Codecs.Typed<K>) codec, key, true) : List.of(codec.encode(key));
  }

  /**
   * Returns what was read at a key's places, or null, for a write that depends on it.
   *
   * @throws io.borough.error.RejectedException if a release has stored two entries, of which the write would lose one
   */
  public static <T> T only(List<Buffer> places, List<T> found) {
    int[] occupied = IntStream.range(0, places.size()).filter(i -> found.get(i) != null).toArray();
    if (occupied.length > 1) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the equal keys " + places.get(occupied[0]) + " and "
          + places.get(occupied[1]) + " each have an entry: merge them by a put, which replaces both");
    }
    return occupied.length == 0 ? null : found.get(occupied[0]);
  }

  private static <K> List<Buffer> ofJson(Codecs.Typed<K> codec, K key, boolean writes) {
    Buffer own = writes ? codec.encode(key) : codec.encodeUnchecked(key);
    if (own.length() > MAX_KEY_BYTES || key instanceof String || key instanceof Long || key instanceof Integer
        || codec.type() instanceof Class<?> declared && HAS_ONE_PLACE.get(declared)) {
      return List.of(own);
    }
    Set<Buffer> places = new LinkedHashSet<>();
    boolean isTree = codec == Codecs.JSON || codec == Codecs.JSON_ARRAY;
    KeyTraits traits = isTree ? KeyTraits.ofTree(key) : WatchingGenerator.traitsOf(key, codec.type());
    Spelling spelling = addSpellings(own, traits, places);
    if (writes) {
      requireFindable(spelling);
    }
    if (!isTree) {
      addFormer(codec, key, places);
    }
    return List.copyOf(places);
  }

  /** Returns whether equal objects of a class have the same JSON, in this release and the former ones. */
  private static boolean hasOnePlace(Class<?> type, Set<Class<?>> seen) {
    if (!type.isRecord()) {
      return type.isEnum() || SCALARS.contains(MethodType.methodType(type).wrap().returnType());
    }
    return !seen.add(type) || type.getInterfaces().length == 0 // release 14 wrote variants and getters in another way
        && Stream.of(type.getDeclaredMethods()).noneMatch(each -> each.getName().matches("(get|is).+"))
        && Stream.of(type.getRecordComponents()).allMatch(each -> hasOnePlace(each.getType(), seen));
  }

  /** Adds the places of the form that release 14 gives to the key's class, if that is another. */
  private static <K> void addFormer(Codecs.Typed<K> codec, K key, Set<Buffer> places) {
    Buffer former = orNull(() -> JsonMappers.asRelease14(() -> codec.encodeUnchecked(key)));
    if (former == null || places.contains(former)) {
      return;
    }
    Set<Buffer> added = new LinkedHashSet<>();
    addSpellings(former, JsonMappers.asRelease14(() -> WatchingGenerator.traitsOf(key, codec.type())), added);
    Buffer ofOwner = orNull(() -> codec.encodeUnchecked(codec.decode(former)));
    if (ofOwner != null && !places.contains(ofOwner)) {
      throw new IllegalArgumentException("release 14.0 stored this key of " + codec.type().getTypeName() + " as "
          + former + ", which is another key, because a method such as getName() replaced a component: rename that"
          + " method, and ask for the stored entries by the keys that a listing shows");
    }
    places.addAll(added);
  }

  /** Returns null if the key has no such form. */
  private static Buffer orNull(Supplier<Buffer> encoding) {
    try {
      return encoding.get();
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private static Spelling addSpellings(Buffer json, KeyTraits traits, Set<Buffer> places) {
    Spelling spelling = Spelling.of(json.toString(), traits);
    places.add(json);
    addEqual(spelling, places);
    if (Java17Digits.mayDifferIn(json)) {
      String onJava17 = spelling.text(Spelling.Scalar::onJava17, false);
      places.add(Buffer.buffer(onJava17));
      addEqual(Spelling.of(onJava17, traits), places);
    }
    return spelling;
  }

  private static void addEqual(Spelling spelling, Set<Buffer> places) {
    (spelling.count() <= MAX_SPELLINGS ? spelling.all() : List.of(spelling.sorted()))
        .forEach(text -> places.add(Buffer.buffer(text)));
  }

  private static void requireFindable(Spelling spelling) {
    String own = spelling.text(Spelling.Scalar::own, false);
    if (!own.equals(spelling.text(each -> each.equal().contains(each.own()) ? each.own() : "", false))) {
      throw new IllegalArgumentException("a BigDecimal in a JSON key would be read as another number, as 12.30 is"
          + " read as 12.3: put it as text");
    } else if (spelling.count() > MAX_SPELLINGS && !own.equals(spelling.sorted())) {
      throw new IllegalArgumentException("keys that equal this JSON key have more than " + MAX_SPELLINGS + " spellings,"
          + " and find only the sorted one: sort its fields and sets, give whole numbers without a fraction, and"
          + " move the stored entries to those keys");
    }
  }
}
