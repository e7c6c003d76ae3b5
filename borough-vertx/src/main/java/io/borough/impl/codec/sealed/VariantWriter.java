package io.borough.impl.codec.sealed;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import com.fasterxml.jackson.databind.ser.BeanSerializerBuilder;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.MapSerializer;
import com.fasterxml.jackson.databind.type.MapType;
import java.io.IOException;
import java.util.Iterator;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Writes a variant with its name where nothing is declared, as in a field of the type {@code Object}. Where its own
 * class is declared it has no name, and where a union is declared the {@link UnionWriter} writes the name.
 *
 * <p>Thread: any.
 */
final class VariantWriter extends BeanSerializer {
  private static final long serialVersionUID = 1L;

  private final BeanSerializer plain;
  private final String name;
  private final transient BooleanSupplier namesOnlyInUnions;
  private final boolean inField; // otherwise the type of the whole value decides

  private VariantWriter(BeanSerializer plain, String name, BooleanSupplier namesOnlyInUnions, boolean inField) {
    super(plain);
    this.plain = plain;
    this.name = name;
    this.namesOnlyInUnions = namesOnlyInUnions;
    this.inField = inField;
  }

  /** Returns the type of the items of a container, at any depth, and any other type as it is. */
  static JavaType slotOf(JavaType type) {
    if (type == null || type.getContentType() != null) {
      return type == null ? null : slotOf(type.getContentType());
    }
    return type.hasRawClass(Iterable.class) || type.hasRawClass(Iterator.class) ? slotOf(type.containedTypeOrUnknown(0))
        : type.hasRawClass(Map.Entry.class) ? slotOf(type.containedTypeOrUnknown(1)) : type;
  }

  private boolean isOpen(JavaType slot) {
    return slot.isTypeOrSuperTypeOf(handledType()) && Unions.isOfJdk(slot.getRawClass());
  }

  @Override
  public JsonSerializer<?> createContextual(SerializerProvider provider, BeanProperty field)
      throws JsonMappingException {
    JsonSerializer<?> own = plain.createContextual(provider, field);
    boolean mayName = field == null || isOpen(slotOf(field.getType())) && !SealedTypes.hasOwnForm(field);
    return mayName && own instanceof BeanSerializer bean
        ? new VariantWriter(bean, name, namesOnlyInUnions, field != null) : own;
  }

  @Override
  public void serializeWithType(Object value, JsonGenerator json, SerializerProvider provider, TypeSerializer names)
      throws IOException {
    plain.serializeWithType(value, json, provider, names);
  }

  @Override
  protected void serializeFields(Object value, JsonGenerator json, SerializerProvider provider) throws IOException {
    writeName(json, provider);
    super.serializeFields(value, json, provider);
  }

  @Override
  protected void serializeFieldsFiltered(Object value, JsonGenerator json, SerializerProvider provider)
      throws IOException {
    writeName(json, provider);
    super.serializeFieldsFiltered(value, json, provider);
  }

  private void writeName(JsonGenerator json, SerializerProvider provider) throws IOException {
    boolean undeclared = inField || !(provider.getAttribute(VariantWriter.class) instanceof JavaType slot)
        || isOpen(slot) || Undeclared.isEncoding() && slot.hasRawClass(handledType());
    if (undeclared && !namesOnlyInUnions.getAsBoolean()) {
      json.writeStringField(SealedTypes.NAME_FIELD, name);
    }
  }

  /** Puts a {@link VariantWriter} in the place of Jackson's serializer of a variant. */
  static final class Modifier extends BeanSerializerModifier {
    private static final long serialVersionUID = 1L;

    private final transient Unions unions;
    private final transient BooleanSupplier namesOnlyInUnions;

    Modifier(Unions unions, BooleanSupplier namesOnlyInUnions) {
      this.unions = unions;
      this.namesOnlyInUnions = namesOnlyInUnions;
    }

    @Override
    public JsonSerializer<?> modifySerializer(SerializationConfig config, BeanDescription description,
        JsonSerializer<?> standard) {
      boolean empty = standard instanceof UnknownSerializer && description.getClassInfo().getFieldCount() == 0;
      if (!empty && standard.getClass() != BeanSerializer.class || !unions.isVariant(description.getBeanClass())) {
        return standard;
      }
      BeanSerializer plain = empty ? new BeanSerializerBuilder(description).createDummy() : (BeanSerializer) standard;
      return description.findAnyGetter() != null ? plain // its fields may have any name
          : new VariantWriter(plain, unions.namesOf(description.getBeanClass()).getFirst(), namesOnlyInUnions, false);
    }

    @Override
    public JsonSerializer<?> modifyMapSerializer(SerializationConfig config, MapType type, BeanDescription description,
        JsonSerializer<?> standard) {
      return standard instanceof MapSerializer map && !(map instanceof UnionWriter.OfMap)
          && unions.isUnion(type.getContentType().getRawClass()) ? new UnionWriter.OfMap(map) : standard;
    }
  }
}
