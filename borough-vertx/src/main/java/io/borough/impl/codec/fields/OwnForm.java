package io.borough.impl.codec.fields;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BuilderBasedDeserializer;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import io.borough.impl.reflect.MemberCode;
import io.vertx.core.json.jackson.DatabindCodec;
import java.io.IOException;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** What a class writes and sets by itself. Its own JSON is never refused, so this limits what it can require. */
final class OwnForm {
  private final SerializationConfig writing;
  private final BeanDescription read; // of the builder, if the class has one
  private final BeanDescription written;
  private final Map<String, PropertyWriter> writers = new HashMap<>();
  private final boolean custom; // whether a serializer of the application decides on the fields
  private final Object fresh; // an object or a builder on which no setter was called, or null
  private final AnnotatedMember creator; // the one with parameters, or null

  OwnForm(ObjectMapper mapper, DeserializationContext context, BeanDeserializerBase bean, BeanDescription read) {
    this.writing = mapper.getSerializationConfig();
    this.read = read;
    this.written = writing.introspect(bean instanceof BuilderBasedDeserializer ? builtBy(read) : read.getType());
    JsonSerializer<?> writer = writerOf(mapper, type());
    if (writer instanceof BeanSerializerBase fields) {
      fields.properties().forEachRemaining(each -> writers.put(each.getName(), each));
    }
    this.custom = writer != null && !(writer instanceof BeanSerializerBase || writer instanceof UnknownSerializer);
    this.fresh = freshOf(context, bean);
    this.creator = bean.getValueInstantiator().getWithArgsCreator();
  }

  private JavaType builtBy(BeanDescription builder) {
    JsonPOJOBuilder.Value names = builder.findPOJOBuilderConfig();
    AnnotatedMethod build =
        builder.findMethod(names == null ? JsonPOJOBuilder.DEFAULT_BUILD_METHOD : names.buildMethodName, null);
    return build == null ? builder.getType() : build.getType();
  }

  /** Returns null for a class that can only be read. */
  private static JsonSerializer<?> writerOf(ObjectMapper mapper, JavaType type) {
    try {
      return mapper.getSerializerProviderInstance().findValueSerializer(mapper.getTypeFactory()
          .constructType(type.getRawClass()));
    } catch (JsonMappingException e) {
      return null;
    }
  }

  private static Object freshOf(DeserializationContext context, BeanDeserializerBase bean) {
    ValueInstantiator creators = bean.getValueInstantiator();
    List<SettableBeanProperty> properties = new ArrayList<>();
    bean.properties().forEachRemaining(properties::add);
    if (bean.getValueType().isRecordType() || properties.stream().allMatch(CreatorProperty.class::isInstance)) {
      return null;
    }
    try {
      return creators.canCreateFromObjectWith()
          ? creators.createFromObjectWith(context, Stream.of(creators.getFromObjectArguments(context.getConfig()))
              .map(OwnForm::zeroOf).toArray())
          : creators.canCreateUsingDefault() ? creators.createUsingDefault(context) : null;
    } catch (IOException | RuntimeException e) { // a constructor may refuse null and 0
      return null;
    }
  }

  private static Object zeroOf(SettableBeanProperty field) {
    return Array.get(Array.newInstance(field.getType().getRawClass(), 1), 0);
  }

  JavaType type() {
    return written.getType();
  }

  AnnotatedClass classInfo() {
    return written.getClassInfo();
  }

  /** Returns whether the names that the class writes are not known. */
  boolean hasAnyNames() {
    AnnotationIntrospector annotations = writing.getAnnotationIntrospector();
    return custom || writers.values().stream().map(PropertyWriter::getMember).filter(Objects::nonNull)
        .anyMatch(member -> Boolean.TRUE.equals(annotations.hasAnyGetter(member))
            || annotations.findUnwrappingNameTransformer(member) != null
                && read.findProperties().stream().noneMatch(each -> each.couldDeserialize()
                    && annotations.findUnwrappingNameTransformer(each.getPrimaryMember()) != null))
        || !writers.isEmpty() && written.findAnyGetter() != null;
  }

  /** Returns the names that the class writes, and those that plain Jackson, and so an earlier release, wrote. */
  Set<String> names() {
    Set<String> names = new HashSet<>(writers.keySet());
    if (!writers.isEmpty()) {
      DatabindCodec.mapper().getSerializationConfig().introspect(type()).findProperties()
          .forEach(each -> names.add(each.getName()));
    }
    return names;
  }

  /** Returns the further names under which a getter repeats a field that is always written. */
  List<String> echoesOf(SettableBeanProperty field) {
    String held = writers.get(field.getName()) instanceof BeanPropertyWriter own && !own.willSuppressNulls()
        ? returnedBy(own) : null;
    return writers.values().stream().filter(each -> held != null && held.equals(returnedBy(each)))
        .map(PropertyWriter::getName).filter(name -> !name.equals(field.getName())).toList();
  }

  private static String returnedBy(PropertyWriter getter) {
    return getter.getMember() == null ? null : MemberCode.of(getter.getMember().getMember()).returned();
  }

  NullRule nullsOf(SettableBeanProperty field) {
    PropertyWriter writer = writers.get(field.getName());
    return FieldNulls.of(read, field).and(writer == null ? NullRule.NONE : FieldNulls.of(writer.getMember()));
  }

  /** Returns whether a field is primitive or non-null, is always written, and has no value of its own. */
  boolean requires(SettableBeanProperty field, NullRule nulls) {
    return (field.getType().isPrimitive() ? !nulls.isNullable() : nulls.forbids(0)) && !mayOmit(field)
        && (field instanceof CreatorProperty || lacksInitialValue(field));
  }

  private boolean mayOmit(SettableBeanProperty field) {
    PropertyWriter writer = writers.get(field.getName());
    if (writer == null) {
      return custom || !writers.isEmpty(); // a class without any getter is only ever read
    }
    AnnotationIntrospector annotations = writing.getAnnotationIntrospector();
    JsonInclude.Include included = JsonInclude.Value.mergeAll(JsonInclude.Value.empty(),
        writing.getDefaultPropertyInclusion(field.getType().getRawClass()),
        written.findPropertyInclusion(writing.getConfigOverride(written.getBeanClass()).getInclude()),
        writing.getConfigOverride(field.getType().getRawClass()).getIncludeAsProperty(),
        writer.getMember() == null ? null : annotations.findPropertyInclusion(writer.getMember())).getValueInclusion();
    return annotations.findFilterId(classInfo()) != null || switch (included) {
      case NON_DEFAULT, CUSTOM -> true;
      case NON_EMPTY -> !field.getType().isPrimitive();
      default -> false;
    };
  }

  /**
   * An initializer such as {@code retries = 3} says what the absence of a field means. A primitive field that shows no
   * such value is taken to have none, because 0 would pass for a value that was sent.
   */
  private boolean lacksInitialValue(SettableBeanProperty field) {
    try {
      AnnotatedMember holder = fresh == null ? null : holderOf(field);
      if (holder != null) {
        holder.fixAccess(true);
        return Objects.equals(holder.getValue(fresh), zeroOf(field));
      }
      return field.getType().isPrimitive() && !isSetByCreator(field);
    } catch (RuntimeException e) { // a getter may refuse an object that is not filled yet
      return field.getType().isPrimitive();
    }
  }

  private boolean isSetByCreator(SettableBeanProperty field) {
    Set<String> reached = MemberCode.of(creator == null ? null : creator.getMember()).fields();
    return reached != null && holderOf(field) instanceof AnnotatedField holder && reached.contains(holder.getName());
  }

  /** Returns the getter or the field that shows a value, or null. The private field of a builder is no property. */
  private AnnotatedMember holderOf(SettableBeanProperty field) {
    String setter = field.getMember() == null ? "" : field.getMember().getName().replaceFirst("^(with|set)", "");
    return Stream.<AnnotatedMember>concat(
        read.findProperties().stream().filter(each -> each.getName().equals(field.getName()))
            .map(each -> each.hasField() ? each.getField() : each.getGetter()).filter(Objects::nonNull),
        StreamSupport.stream(read.getClassInfo().fields().spliterator(), false)
            .filter(each -> each.getName().equals(field.getName()) || each.getName().equalsIgnoreCase(setter)))
        .findFirst().orElse(null);
  }
}
