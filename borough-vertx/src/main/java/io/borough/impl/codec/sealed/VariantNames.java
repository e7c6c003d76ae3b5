package io.borough.impl.codec.sealed;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DatabindContext;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.jsontype.impl.TypeIdResolverBase;
import com.fasterxml.jackson.databind.util.EnumResolver;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** The names of one union's variants, in both directions. Thread: any. */
final class VariantNames extends TypeIdResolverBase {
  private static final long serialVersionUID = 1L;

  private final transient Map<String, Class<?>> variants;
  private final transient Map<Class<?>, String> written = new HashMap<>();

  VariantNames(JavaType union, Map<String, Class<?>> byName, MapperConfig<?> config) {
    super(union, config.getTypeFactory());
    variants = Collections.unmodifiableMap(byName);
    variants.forEach((name, variant) -> written.putIfAbsent(variant, name));
  }

  Map<String, Class<?>> variants() {
    return variants;
  }

  @Override
  public JsonTypeInfo.Id getMechanism() {
    return JsonTypeInfo.Id.NAME;
  }

  @Override
  public String idFromValue(Object value) {
    return idFromValueAndType(value, value.getClass());
  }

  @Override
  public String idFromValueAndType(Object value, Class<?> type) {
    String name = written.get(value instanceof Enum<?> constant ? constant.getDeclaringClass() : type);
    if (name == null) {
      throw new IllegalArgumentException(type.getName() + " is no variant of " + _baseType.getRawClass().getName()
          + ", and would be read as another class: make its superclass sealed");
    }
    return name;
  }

  /** Throws for an unknown name, of which a setting of the mapper would otherwise make null. */
  @Override
  public JavaType typeFromId(DatabindContext context, String name) throws IOException {
    Class<?> variant = variants.get(name);
    if (variant == null) {
      throw refusal(context instanceof DeserializationContext reading ? reading.getParser() : null, name);
    }
    return context.constructType(variant);
  }

  @Override
  public String getDescForKnownTypeIds() {
    return new TreeSet<>(variants.keySet()).toString();
  }

  /** Returns the only enum among the variants that has a constant of a stored name, or null. */
  Class<?> enumOf(String constant, DeserializationContext context) {
    DeserializationConfig config = context.getConfig();
    List<Class<?>> found = written.keySet().stream().filter(each -> each.isEnum()
        && EnumResolver.constructFor(config, config.introspectClassAnnotations(each).getClassInfo()).getEnumIds()
            .contains(constant)).toList();
    return found.size() == 1 ? found.getFirst() : null;
  }

  /** Returns the failure of an unknown name, or for null that of a missing one. It ends in Jackson's words. */
  InvalidTypeIdException refusal(JsonParser parser, String name) {
    return InvalidTypeIdException.from(parser, (name == null ? "the field type is missing, which names a"
        : "the field type names no") + " variant of " + _baseType.getRawClass().getName() + ": known type ids = "
        + getDescForKnownTypeIds(), _baseType, name);
  }
}
