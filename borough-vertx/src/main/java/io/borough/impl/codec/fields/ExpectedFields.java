package io.borough.impl.codec.fields;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BuilderBasedDeserializer;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.ThrowableDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.util.NameTransformer;
import io.borough.impl.codec.sealed.SealedTypes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The names that the JSON object of a class may have, and those that it must have. Immutable once it is made. */
public final class ExpectedFields {
  private static final int MAX_UNWRAPPED = 10; // a class may unwrap itself
  private static final int PASSED_OVER = -1;

  private final ObjectMapper mapper;
  private final String typeName;
  private final List<Expected> fields = new ArrayList<>();
  private final Map<String, Integer> positions; // by all known names; PASSED_OVER for those that no field reads
  private final Map<String, Integer> echoes = new HashMap<>(); // names that are only written, of the field they repeat
  private final String[] ordered; // the names of the fields, for the comparison that each token makes
  private boolean open; // whether the class takes, or may write, any name

  /**
   * A field that is read.
   *
   * @param group null, or the unwrapped object that has the field, and that is absent when it has none of its fields
   */
  record Expected(String name, boolean required, NullRule nulls, Object group) {}

  /** Inspects a resolved deserializer. The field that holds the object may be null. */
  public ExpectedFields(ObjectMapper mapper, DeserializationContext context, JsonDeserializer<?> reader,
      BeanProperty holder) throws JsonMappingException {
    BeanDeserializerBase bean = beanWithin(reader);
    this.mapper = mapper;
    this.typeName = reader.handledType() == null ? "" : reader.handledType().getSimpleName();
    this.positions = bean != null && bean.isCaseInsensitive() ? new TreeMap<>(String.CASE_INSENSITIVE_ORDER)
        : new HashMap<>();
    if (bean != null) {
      add(context, bean, holder == null ? null : holder.getMember(), NameTransformer.NOP, null, 0);
    }
    this.ordered = fields.stream().map(each -> each.name.intern()).toArray(String[]::new); // as Jackson's parsers do
  }

  /** Returns the deserializer that reads a class of the application field by field, or null. */
  static BeanDeserializerBase beanWithin(JsonDeserializer<?> reader) {
    if (reader instanceof DelegatingDeserializer wrapper) {
      return beanWithin(wrapper.getDelegatee());
    }
    return reader instanceof BeanDeserializerBase bean && !(bean instanceof ThrowableDeserializer)
        && (bean instanceof BeanDeserializer || bean instanceof BuilderBasedDeserializer)
        && !bean.getValueInstantiator().canCreateUsingDelegate() && !bean.handledType().getName().startsWith("java.")
        && (bean.getObjectIdReader() == null || !bean.getObjectIdReader().maySerializeAsObject()) ? bean : null;
  }

  private void add(DeserializationContext context, BeanDeserializerBase bean, AnnotatedMember holder,
      NameTransformer names, Object group, int depth) throws JsonMappingException {
    DeserializationConfig config = context.getConfig();
    AnnotationIntrospector annotations = config.getAnnotationIntrospector();
    BeanDescription read = config.introspect(bean.getValueType());
    OwnForm own = new OwnForm(mapper, context, bean, read);
    JsonIgnoreProperties.Value ignored = JsonIgnoreProperties.Value.mergeAll(JsonIgnoreProperties.Value.empty(),
        config.getDefaultPropertyIgnorals(read.getBeanClass(), read.getClassInfo()),
        config.getDefaultPropertyIgnorals(own.type().getRawClass(), own.classInfo()),
        holder == null ? null : annotations.findPropertyIgnoralByName(config, holder));
    JsonIncludeProperties.Value included = JsonIncludeProperties.Value.all()
        .withOverrides(config.getDefaultPropertyInclusions(read.getBeanClass(), read.getClassInfo()))
        .withOverrides(holder == null ? null : annotations.findPropertyInclusionByName(config, holder));
    open |= ignored.getIgnoreUnknown() || included.getIncluded() != null || read.findAnySetterAccessor() != null
        || own.hasAnyNames();

    Map<String, SettableBeanProperty> properties = new LinkedHashMap<>();
    bean.creatorProperties().forEachRemaining(each -> properties.put(each.getName(), each));
    bean.properties().forEachRemaining(each -> properties.putIfAbsent(each.getName(), each));
    for (SettableBeanProperty each : properties.values()) {
      AnnotatedMember member = each.getMember();
      open |= member != null && Boolean.TRUE.equals(annotations.hasAnySetter(member));
      if (!each.isIgnorable() && each.getInjectableValueId() == null && !SealedTypes.isName(each)
          && !ignored.getIgnored().contains(each.getName()) && unwrapperOf(config, member) == null
          && (included.getIncluded() == null || included.getIncluded().contains(each.getName()))) {
        NullRule nulls = own.nullsOf(each);
        positions.put(names.transform(each.getName()), fields.size());
        each.findAliases(config)
            .forEach(alias -> positions.putIfAbsent(names.transform(alias.getSimpleName()), fields.size()));
        own.echoesOf(each).stream().filter(echo -> !ignored.getIgnored().contains(echo))
            .forEach(echo -> echoes.put(names.transform(echo), fields.size()));
        fields.add(new Expected(names.transform(each.getName()), own.requires(each, nulls), nulls, group));
      }
    }

    Set<String> others = new HashSet<>(properties.keySet());
    for (BeanPropertyDefinition each : read.findProperties()) { // a deserializer does not show all of them
      NameTransformer unwrapper = unwrapperOf(config, each.getPrimaryMember());
      if (unwrapper == null) {
        others.add(each.getName());
        addTypeId(each.getPrimaryMember(), JsonTypeInfo.As.EXTERNAL_PROPERTY, others);
        continue;
      }
      BeanDeserializerBase inner = beanWithin(context.findNonContextualValueDeserializer(each.getPrimaryType()));
      if (inner == null || depth == MAX_UNWRAPPED) {
        open = true;
      } else {
        add(context, inner, each.getPrimaryMember(), NameTransformer.chainedTransformer(names, unwrapper),
            FieldNulls.of(each).forbids(0) ? group : new Object(), depth + 1);
      }
    }
    others.addAll(ignored.getIgnored());
    others.addAll(read.getIgnoredPropertyNames());
    others.addAll(own.names());
    addIds(config, bean, own.type(), others);
    addTypeId(holder, null, others);
    others.forEach(name -> positions.putIfAbsent(names.transform(name), PASSED_OVER));
  }

  private static NameTransformer unwrapperOf(DeserializationConfig config, AnnotatedMember member) {
    return member == null ? null : config.getAnnotationIntrospector().findUnwrappingNameTransformer(member);
  }

  /** A variant may be read as its own class, and then meets the name of its type. */
  private static void addIds(DeserializationConfig config, BeanDeserializerBase bean, JavaType type, Set<String> into)
      throws JsonMappingException {
    if (bean.getObjectIdReader() != null) {
      into.add(bean.getObjectIdReader().propertyName.getSimpleName());
    }
    TypeDeserializer typeIds = config.findTypeDeserializer(type);
    if (typeIds != null && typeIds.getPropertyName() != null) {
      into.add(typeIds.getPropertyName());
    }
  }

  /** Adds the name of the type id that a field's annotation puts at a place, or at any place for null. */
  private static void addTypeId(AnnotatedMember field, JsonTypeInfo.As place, Set<String> into) {
    JsonTypeInfo typeIds = field == null ? null : field.getAnnotation(JsonTypeInfo.class);
    if (typeIds != null && (place == null || typeIds.include() == place)) {
      String name = typeIds.property().isEmpty() ? typeIds.use().getDefaultPropertyName() : typeIds.property();
      if (name != null) {
        into.add(name);
      }
    }
  }

  /** Returns the names without which every request is refused. */
  public List<String> required() {
    return fields.stream().filter(each -> each.required && each.group == null).map(Expected::name).toList();
  }

  String typeName() {
    return typeName;
  }

  int size() {
    return ordered.length;
  }

  Expected get(int position) {
    return fields.get(position);
  }

  boolean hasAt(int position, String name) {
    return position < ordered.length && ordered[position].equals(name);
  }

  /** Returns the position of the field that reads a name, or -1. */
  int positionOf(String name) {
    return positions.getOrDefault(name, PASSED_OVER);
  }

  /** Returns whether the class neither reads a name, nor writes it, nor ignores it on purpose. */
  boolean isUnknown(String name) {
    return !open && !positions.containsKey(name);
  }

  boolean isEcho(String name) {
    return !open && echoes.containsKey(name);
  }

  /** Returns a name whose value would be lost, because the field that its getter repeats was not seen; or null. */
  String firstLostEcho(Collection<String> names, boolean[] seen) {
    return names.stream().filter(name -> !seen[echoes.get(name)]).findFirst().orElse(null);
  }

  List<String> missing(boolean[] seen) {
    return IntStream.range(0, seen.length).filter(i -> !seen[i]).mapToObj(i -> fields.get(i).name).toList();
  }

  /** Returns a required field that was not seen, or null. */
  Expected firstRequired(boolean[] seen) {
    for (int i = 0; i < seen.length; i++) {
      Expected field = fields.get(i);
      if (!seen[i] && field.required && (field.group == null
          || IntStream.range(0, seen.length).anyMatch(peer -> seen[peer] && fields.get(peer).group == field.group))) {
        return field;
      }
    }
    return null;
  }
}
