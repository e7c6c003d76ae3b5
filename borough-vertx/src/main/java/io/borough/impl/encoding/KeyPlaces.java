package io.borough.impl.encoding;

import io.borough.codec.Codec;
import io.borough.impl.codec.Java17Digits;
import io.borough.impl.codec.JsonMappers;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Type;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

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

  private KeyPlaces() {}

  /** Returns the places to read or to delete. A release may have stored a key that {@link #toWrite} refuses. */
  public static <K> List<Buffer> toRead(Codec<K> codec, K key) {
    return Codecs.isJson(codec) ? ofJson(codec, key, false) : List.of(OrderedCodecs.toFind(codec, key));
  }

  /** Returns the places for a write. Throws {@link IllegalArgumentException} if an equal key would miss the first. */
  public static <K> List<Buffer> toWrite(Codec<K> codec, K key) {
    return Codecs.isJson(codec) ? ofJson(codec, key, true) : List.of(codec.encode(key));
  }

  private static <K> List<Buffer> ofJson(Codec<K> codec, K key, boolean writes) {
    Buffer own = codec.encode(key);
    if (key instanceof String || key instanceof Long || key instanceof Integer) {
      return List.of(own);
    }
    Set<Buffer> places = new LinkedHashSet<>();
    Type type = StateCodecs.typeOf(codec);
    boolean isTree = codec == Codecs.JSON || codec == Codecs.JSON_ARRAY;
    KeyTraits traits = isTree ? KeyTraits.ofTree(key) : WatchingGenerator.traitsOf(key, type);
    Spelling spelling = addSpellings(own, traits, places);
    if (writes) {
      requireFindable(spelling);
    }
    if (!isTree) {
      JsonMappers.asRelease14(() -> addFormer(codec, key, type, places));
    }
    return List.copyOf(places);
  }

  /** Adds the places of the form that release 14 gives to the key's class, if that is another. */
  private static <K> Spelling addFormer(Codec<K> codec, K key, Type type, Set<Buffer> places) {
    try {
      Buffer former = codec.encode(key);
      return places.contains(former) ? null : addSpellings(former, WatchingGenerator.traitsOf(key, type), places);
    } catch (IllegalArgumentException e) { // the key has no such form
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
