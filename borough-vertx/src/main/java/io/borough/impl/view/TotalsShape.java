package io.borough.impl.view;

import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.ViewTotals;
import io.borough.codec.Codec;
import io.borough.impl.spi.RangedViewFunction;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The components of the key, and the names of the sums, of a view with totals. */
record TotalsShape(List<KeyPart> parts, List<String> sums) {
  private static final int MAX_SUMS = 16;

  /** Returns null for a function without totals. Throws {@code INVALID_ARGUMENT} for totals that cannot be kept. */
  static TotalsShape of(String view, ViewFunction function) {
    if (!(function instanceof RangedViewFunction declared) || declared.totalsKey() == null) {
      return null;
    }
    List<String> sums = declared.sums();
    if (sums.size() > MAX_SUMS || !sums.stream().allMatch(ViewDeclaration::isName)) {
      throw ViewDeclaration.invalid("the view " + view + " has at most " + MAX_SUMS + " sums, whose names are"
          + " formed as those of views, and not " + sums);
    }
    try {
      Codec.ordered(declared.totalsKey());
    } catch (IllegalArgumentException e) {
      throw ViewDeclaration.invalid("the view " + view + " cannot have totals: " + e.getMessage());
    }
    return new TotalsShape(Stream.of(declared.totalsKey().getRecordComponents()).map(KeyPart::of).toList(), sums);
  }

  /** Throws {@link IllegalArgumentException} unless a row has the declared key. */
  void check(ViewRow row) {
    try {
      if (depthOf(row.key()) < parts.size()) {
        throw new IllegalArgumentException("it has too few components");
      }
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("a row's key is no record of " + parts + ": " + e.getMessage(), e);
    }
  }

  /** Returns how many components a prefix has. Throws {@link IllegalArgumentException} unless they are the key's. */
  int depthOf(Buffer prefix) {
    List<Buffer> components = ViewLayout.components(prefix);
    requireAtMostAll(components.size());
    for (int i = 0; i < components.size(); i++) {
      parts.get(i).check(components.get(i));
    }
    return components.size();
  }

  /** Returns the prefix of some texts. Throws {@link IllegalArgumentException} unless they are the key's. */
  Buffer prefixOf(List<String> texts) {
    requireAtMostAll(texts.size());
    Buffer prefix = Buffer.buffer();
    for (int i = 0; i < texts.size(); i++) {
      prefix.appendBuffer(ViewLayout.component(parts.get(i).bytesOf(texts.get(i))));
    }
    return prefix;
  }

  private void requireAtMostAll(int components) {
    if (components > parts.size()) {
      throw new IllegalArgumentException("it has " + components + " components");
    }
  }

  /** Returns a group's totals from their stored value, which is null for a group without rows. */
  ViewTotals totalsOf(Buffer prefix, Buffer stored) {
    Total total = stored == null ? Total.zero(sums.size()) : Total.decode(stored);
    Map<String, BigInteger> named = new LinkedHashMap<>();
    for (int i = 0; i < sums.size(); i++) {
      named.put(sums.get(i), total.sums().get(i));
    }
    List<Buffer> components = ViewLayout.components(prefix);
    return new ViewTotals(prefix,
        IntStream.range(0, components.size()).mapToObj(i -> parts.get(i).textOf(components.get(i))).toList(),
        total.count(), named);
  }

  List<String> partNames() {
    return parts.stream().map(KeyPart::name).toList();
  }

  JsonObject toJson() {
    return new JsonObject().put("parts", new JsonArray(partNames()))
        .put("types", new JsonArray(parts.stream().map(KeyPart::type).toList())).put("sums", new JsonArray(sums));
  }

  /** Returns null for null. */
  static TotalsShape fromJson(JsonObject json) {
    if (json == null) {
      return null;
    }
    JsonArray names = json.getJsonArray("parts");
    JsonArray types = json.getJsonArray("types");
    return new TotalsShape(
        IntStream.range(0, names.size()).mapToObj(i -> new KeyPart(names.getString(i), types.getString(i))).toList(),
        json.getJsonArray("sums").stream().map(String.class::cast).toList());
  }
}
