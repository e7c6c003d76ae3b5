package io.borough.impl.codec.sealed;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import com.fasterxml.jackson.databind.ser.BeanSerializerBuilder;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.impl.ObjectIdWriter;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.MapSerializer;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.util.NameTransformer;
import io.borough.impl.reflect.JdkClasses;
import java.io.IOException;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Writes a variant, or a class with {@code @JsonTypeInfo}, with its name where nothing is declared, as in a field of
 * the type {@code Object}. Elsewhere the declared type decides: a union adds the name, and a variant's class does not.
 *
 * <p>It is a bean's serializer for those who inspect it, and leaves the work to Jackson's. Thread: any.
 */
final class VariantWriter extends BeanSerializerBase {
  private static final long serialVersionUID = 1L;

  private final BeanSerializer plain;
  private final transient TypeSerializer names; // null for an annotated class, until its place is known
  private final transient BooleanSupplier namesOnlyInUnions;
  private final boolean inField; // otherwise the type of the whole value decides

  private VariantWriter(BeanSerializer plain, TypeSerializer names, BooleanSupplier namesOnlyInUnions,
      boolean inField) {
    super(plain);
    this.plain = plain;
    this.names = names;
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
    return slot.isTypeOrSuperTypeOf(handledType()) && JdkClasses.isOfJdk(slot.getRawClass());
  }

  @Override
  public void resolve(SerializerProvider provider) throws JsonMappingException {
    plain.resolve(provider); // whose properties this one shares
  }

  @Override
  public JsonSerializer<?> createContextual(SerializerProvider provider, BeanProperty field)
      throws JsonMappingException {
    JsonSerializer<?> own = plain.createContextual(provider, field);
    boolean mayName = field == null || isOpen(slotOf(field.getType())) && !SealedTypes.hasOwnForm(field);
    if (!mayName || !(own instanceof BeanSerializer bean)) {
      return own;
    }
    return new VariantWriter(bean, names != null ? names : provider.findTypeSerializer(_beanType), namesOnlyInUnions,
        field != null);
  }

  @Override
  public void serialize(Object value, JsonGenerator json, SerializerProvider provider) throws IOException {
    boolean undeclared = inField || !(provider.getAttribute(VariantWriter.class) instanceof JavaType slot)
        || isOpen(slot) || Undeclared.isEncoding() && slot.hasRawClass(handledType());
    if (undeclared && names != null && !namesOnlyInUnions.getAsBoolean()) {
      plain.serializeWithType(value, json, provider, names);
    } else {
      plain.serialize(value, json, provider);
    }
  }

  @Override
  public JsonSerializer<Object> unwrappingSerializer(NameTransformer fields) {
    return plain.unwrappingSerializer(fields);
  }

  @Override
  public BeanSerializerBase withObjectIdWriter(ObjectIdWriter ids) {
    return plain.withObjectIdWriter(ids);
  }

  @Override
  public BeanSerializerBase withFilterId(Object filter) {
    return plain.withFilterId(filter);
  }

  @Override
  protected BeanSerializerBase withByNameInclusion(Set<String> ignored, Set<String> included) {
    throw notAdapted();
  }

  @Override
  protected BeanSerializerBase withProperties(BeanPropertyWriter[] all, BeanPropertyWriter[] filtered) {
    throw notAdapted();
  }

  @Override
  protected BeanSerializerBase asArraySerializer() {
    throw notAdapted();
  }

  private static IllegalStateException notAdapted() {
    return new IllegalStateException("createContextual adapts Jackson's serializer to a field, and never this one");
  }

  /** Puts a {@link VariantWriter} in the place of Jackson's serializer of a variant. */
  static final class Modifier extends BeanSerializerModifier {
    private static final long serialVersionUID = 1L;

    private final transient Unions unions;
    private final transient Predicate<AnnotatedMember> unnamed;
    private final transient BooleanSupplier namesOnlyInUnions;

    Modifier(Unions unions, Predicate<AnnotatedMember> unnamed, BooleanSupplier namesOnlyInUnions) {
      this.unions = unions;
      this.unnamed = unnamed;
      this.namesOnlyInUnions = namesOnlyInUnions;
    }

    @Override
    public JsonSerializer<?> modifySerializer(SerializationConfig config, BeanDescription description,
        JsonSerializer<?> standard) {
      boolean empty = standard instanceof UnknownSerializer && description.getClassInfo().getFieldCount() == 0;
      if (!empty && standard.getClass() != BeanSerializer.class) {
        return standard;
      }
      Class<?> raw = description.getBeanClass();
      JsonTypeInfo marked = description.getClassAnnotations().get(JsonTypeInfo.class);
      if (marked != null && !empty && marked.include() != JsonTypeInfo.As.EXTERNAL_PROPERTY) {
        return new VariantWriter((BeanSerializer) standard, null, namesOnlyInUnions, false);
      } else if (!unions.isVariant(raw)) {
        return standard;
      }
      BeanSerializer plain = empty ? new BeanSerializerBuilder(description).createDummy() : (BeanSerializer) standard;
      VariantNames own = new VariantNames(description.getType(), Map.of(unions.namesOf(raw).getFirst(), raw), config);
      return description.findAnyGetter() != null ? plain // its fields may have any name
          : new VariantWriter(plain, new UnionWriter(own, unnamed), namesOnlyInUnions, false);
    }

    @Override
    public JsonSerializer<?> modifyMapSerializer(SerializationConfig config, MapType type, BeanDescription description,
        JsonSerializer<?> standard) {
      return standard instanceof MapSerializer map && !(map instanceof UnionWriter.OfMap)
          && unions.isUnion(type.getContentType().getRawClass()) ? new UnionWriter.OfMap(map, unnamed) : standard;
    }
  }
}
