package io.borough.impl.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.MapSerializer;
import com.fasterxml.jackson.databind.type.MapType;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.Spliterator;

/**
 * Exempts the maps that have an order of their own from the sorting of a call's arguments. Jackson's setting sorts
 * either all maps or none.
 *
 * <p>Thread: any.
 */
public final class OrderedMaps extends BeanSerializerModifier {
  private static final long serialVersionUID = 1L;

  /** A generator that wants the exemption. Any other gets what Jackson writes. */
  public interface Listener {
    /** Learns of each map that sorting might have changed. */
    void keptOrder();
  }

  OrderedMaps() {}

  @Override
  public JsonSerializer<?> modifyMapSerializer(SerializationConfig config, MapType type, BeanDescription description,
      JsonSerializer<?> standard) {
    return standard.getClass() == MapSerializer.class ? Serializer.like((MapSerializer) standard) : standard;
  }

  /** A wrapper such as {@code Collections.unmodifiableMap} shows the order of its map only by its spliterator. */
  private static boolean hasOwnOrder(Map<?, ?> map) {
    return map.size() > 1 && !(map instanceof SortedMap<?, ?> || map instanceof EnumMap<?, ?>) // sorting keeps those
        && (map instanceof SequencedMap<?, ?> || map.keySet().spliterator().hasCharacteristics(Spliterator.ORDERED));
  }

  /** Jackson makes its subclasses override each method that copies a serializer. */
  private static final class Serializer extends MapSerializer {
    private static final long serialVersionUID = 1L;

    private Serializer(MapSerializer source, Object filterId, boolean sortsKeys) {
      super(source, filterId, sortsKeys);
    }

    private Serializer(MapSerializer source, TypeSerializer typeIds, Object suppressed, boolean suppressesNulls) {
      super(source, typeIds, suppressed, suppressesNulls);
    }

    private Serializer(MapSerializer source, BeanProperty property, JsonSerializer<?> keys, JsonSerializer<?> values,
        Set<String> ignored, Set<String> included) {
      super(source, property, keys, values, ignored, included);
    }

    /** No constructor copies all fields, so a first copy reveals those that the second one needs. */
    static Serializer like(MapSerializer standard) {
      Serializer first = new Serializer(standard, null, false);
      return new Serializer(standard, first._valueTypeSerializer, first._suppressableValue, first._suppressNulls);
    }

    @Override
    protected Map<?, ?> _orderEntries(Map<?, ?> map, JsonGenerator json, SerializerProvider provider)
        throws IOException {
      if (json instanceof Listener listener && !_sortKeys && hasOwnOrder(map)) {
        listener.keptOrder();
        return map;
      }
      return super._orderEntries(map, json, provider);
    }

    @Override
    public MapSerializer withResolved(BeanProperty property, JsonSerializer<?> keys, JsonSerializer<?> values,
        Set<String> ignored, Set<String> included, boolean sortsKeys) {
      return new Serializer(new Serializer(this, property, keys, values, ignored, included), _filterId, sortsKeys);
    }

    @Override
    public MapSerializer withFilterId(Object filterId) {
      return new Serializer(this, filterId, _sortKeys);
    }

    @Override
    public MapSerializer withContentInclusion(Object suppressed, boolean suppressesNulls) {
      return new Serializer(this, _valueTypeSerializer, suppressed, suppressesNulls);
    }

    @Override
    public MapSerializer _withValueTypeSerializer(TypeSerializer typeIds) {
      return new Serializer(this, typeIds, _suppressableValue, _suppressNulls);
    }
  }
}
