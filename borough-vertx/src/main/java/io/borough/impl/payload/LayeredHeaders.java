package io.borough.impl.payload;

import io.vertx.core.MultiMap;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The headers of a request whose options, or whose message on the event bus, repeat a name. The last value overrides
 * the earlier ones, which may be untrusted. Only {@code getAll} returns those, so that the last value also wins in a
 * map into which the application copies the entries.
 *
 * <p>Thread: one at a time.
 */
public final class LayeredHeaders implements MultiMap {
  /** Precedes the name of an overridden value on the wire. To an earlier version that is an unrelated header. */
  private static final String OVERRIDDEN = "borough.overridden.";

  private final MultiMap current;
  private final MultiMap overridden;

  private LayeredHeaders(MultiMap current, MultiMap overridden) {
    this.current = current;
    this.overridden = overridden;
  }

  private static LayeredHeaders of(MultiMap headers) {
    return headers instanceof LayeredHeaders layered ? layered
        : new LayeredHeaders(headers, MultiMap.caseInsensitiveMultiMap());
  }

  /** Returns a mutable copy of any headers, with their overridden values. */
  public static MultiMap copyOf(MultiMap headers) {
    return headers instanceof LayeredHeaders layered
        ? new LayeredHeaders(copyOf(layered.current), copyOf(layered.overridden))
        : MultiMap.caseInsensitiveMultiMap().addAll(headers);
  }

  /** Returns a copy of a payload's headers in which the given ones replace those of the same names. */
  public static MultiMap merge(MultiMap own, MultiMap given) {
    LayeredHeaders merged = of(copyOf(own));
    given.names().forEach(merged::remove);
    for (Map.Entry<String, String> header : given) {
      String earlier = merged.get(header.getKey());
      if (earlier != null) {
        merged.overridden.add(header.getKey(), earlier);
      }
      merged.current.set(header.getKey(), header.getValue());
    }
    return merged.overridden.isEmpty() ? merged.current : merged;
  }

  /** Passes on the names and values of any headers as they are sent. */
  public static void encode(MultiMap headers, BiConsumer<String, String> wire) {
    for (Map.Entry<String, String> header : headers) {
      if (!header.getKey().startsWith(OVERRIDDEN)) { // it would restore a value that the application has removed
        wire.accept(header.getKey(), header.getValue());
      }
    }
    if (headers instanceof LayeredHeaders layered) {
      layered.overridden.forEach((name, value) -> wire.accept(OVERRIDDEN + name, value));
    }
  }

  /** Adds a header that {@link #encode} has passed on, and returns the map to use from now on. */
  public static MultiMap addEncoded(MultiMap headers, String name, String value) {
    if (!name.startsWith(OVERRIDDEN)) {
      return headers.add(name, value);
    }
    String overriding = name.substring(OVERRIDDEN.length());
    if (!headers.contains(overriding)) { // a guard on a node of an earlier version may have removed it
      return headers;
    }
    LayeredHeaders layered = of(headers);
    layered.overridden.add(overriding, value);
    return layered;
  }

  /** Returns the headers without their overridden values. */
  public MultiMap withoutOverridden() {
    return current;
  }

  @Override
  public String get(String name) {
    return current.get(name);
  }

  @Override
  public String get(CharSequence name) {
    return current.get(name);
  }

  @Override
  public List<String> getAll(String name) {
    List<String> all = new ArrayList<>(overridden.getAll(name));
    all.addAll(current.getAll(name));
    return all;
  }

  @Override
  public List<String> getAll(CharSequence name) {
    return getAll(name.toString());
  }

  @Override
  public boolean contains(String name) {
    return current.contains(name);
  }

  @Override
  public boolean contains(CharSequence name) {
    return current.contains(name);
  }

  @Override
  public boolean contains(String name, String value, boolean caseInsensitive) {
    return current.contains(name, value, caseInsensitive);
  }

  @Override
  public boolean contains(CharSequence name, CharSequence value, boolean caseInsensitive) {
    return current.contains(name, value, caseInsensitive);
  }

  @Override
  public boolean isEmpty() {
    return current.isEmpty();
  }

  @Override
  public int size() {
    return current.size();
  }

  @Override
  public Set<String> names() {
    return current.names();
  }

  @Override
  public Iterator<Map.Entry<String, String>> iterator() {
    return current.iterator();
  }

  @Override
  public MultiMap add(String name, String value) {
    current.add(name, value);
    return this;
  }

  @Override
  public MultiMap add(CharSequence name, CharSequence value) {
    current.add(name, value);
    return this;
  }

  @Override
  public MultiMap add(String name, Iterable<String> values) {
    current.add(name, values);
    return this;
  }

  @Override
  public MultiMap add(CharSequence name, Iterable<CharSequence> values) {
    current.add(name, values);
    return this;
  }

  @Override
  public MultiMap addAll(MultiMap headers) {
    current.addAll(headers);
    return this;
  }

  @Override
  public MultiMap addAll(Map<String, String> headers) {
    current.addAll(headers);
    return this;
  }

  @Override
  public MultiMap set(String name, String value) {
    current.set(name, value);
    overridden.remove(name);
    return this;
  }

  @Override
  public MultiMap set(CharSequence name, CharSequence value) {
    current.set(name, value);
    overridden.remove(name);
    return this;
  }

  @Override
  public MultiMap set(String name, Iterable<String> values) {
    current.set(name, values);
    overridden.remove(name);
    return this;
  }

  @Override
  public MultiMap set(CharSequence name, Iterable<CharSequence> values) {
    current.set(name, values);
    overridden.remove(name);
    return this;
  }

  @Override
  public MultiMap setAll(MultiMap headers) {
    current.setAll(headers);
    overridden.clear();
    return this;
  }

  @Override
  public MultiMap setAll(Map<String, String> headers) {
    current.setAll(headers);
    overridden.clear();
    return this;
  }

  @Override
  public MultiMap remove(String name) {
    current.remove(name);
    overridden.remove(name);
    return this;
  }

  @Override
  public MultiMap remove(CharSequence name) {
    current.remove(name);
    overridden.remove(name);
    return this;
  }

  @Override
  public MultiMap clear() {
    current.clear();
    overridden.clear();
    return this;
  }

  @Override
  public boolean isMutable() {
    return current.isMutable();
  }

  @Override
  public MultiMap copy(boolean mutable) {
    return new LayeredHeaders(current.copy(mutable), overridden.copy(mutable));
  }

  @Override
  public String toString() {
    return current.toString();
  }
}
