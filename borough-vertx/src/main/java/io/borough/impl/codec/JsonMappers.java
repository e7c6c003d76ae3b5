package io.borough.impl.codec;

import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.DefaultSerializerProvider;
import com.fasterxml.jackson.databind.ser.SerializerFactory;
import io.borough.impl.codec.sealed.SealedTypes;
import io.vertx.core.json.jackson.DatabindCodec;
import java.util.function.Supplier;

/**
 * Derives Borough's mapper from that of Vert.x, which belongs to the application and is never changed. The derived
 * mapper has the application's modules and settings, and follows when they change.
 *
 * <p>Thread: any.
 */
public final class JsonMappers {
  private static final ScopedValue<Boolean> AS_RELEASE_14 = ScopedValue.newInstance();
  private static volatile Derived latest;
  private static volatile Derived latestOfRelease14;

  /** A mapper with the parts of its source that Jackson replaces when a module is registered or a setting changes. */
  private record Derived(SerializationConfig writing, DeserializationConfig reading, SerializerFactory serializers,
      DeserializationContext deserializers, ObjectMapper mapper) {
    boolean isOf(ObjectMapper source) {
      return writing == source.getSerializationConfig() && reading == source.getDeserializationConfig()
          && serializers == source.getSerializerFactory() && deserializers == source.getDeserializationContext();
    }
  }

  private JsonMappers() {}

  /** Returns the mapper for the present settings of Vert.x's. */
  public static ObjectMapper current() {
    if (isAsRelease14()) {
      Derived derived = updated(latestOfRelease14);
      latestOfRelease14 = derived;
      return derived.mapper();
    }
    Derived known = latest;
    Derived derived = updated(known);
    if (derived != known) {
      latest = derived;
    }
    return derived.mapper();
  }

  private static Derived updated(Derived known) {
    ObjectMapper source = DatabindCodec.mapper();
    return known != null && known.isOf(source) ? known
        : new Derived(source.getSerializationConfig(), source.getDeserializationConfig(),
            source.getSerializerFactory(), source.getDeserializationContext(), derive(source));
  }

  /** Makes an encoding with the bytes of release 14, which stored digests and fingerprints of requests may have. */
  public static <T> T asRelease14(Supplier<T> encoding) {
    return ScopedValue.where(AS_RELEASE_14, true).call(encoding::get);
  }

  /** Returns whether the caller runs within {@link #asRelease14}. */
  public static boolean isAsRelease14() {
    return AS_RELEASE_14.isBound();
  }

  /**
   * Returns a mapper for inspecting types, since a mapper that has seen a class ignores mix-ins that are added later.
   *
   * @return a new mapper with the present settings
   */
  public static ObjectMapper forInspection() {
    return derive(DatabindCodec.mapper());
  }

  /** Returns a mapper for inspection in which a record's getter of a collection is a field, as stored schemas say. */
  public static ObjectMapper forSchemas() {
    return derive(DatabindCodec.mapper(), false);
  }

  /** Returns a new mapper. Unlike a copy, it shares its source's mix-ins and subtypes, also later ones. */
  public static ObjectMapper derive(ObjectMapper given) {
    return derive(given, true);
  }

  private static ObjectMapper derive(ObjectMapper given, boolean refills) {
    ObjectMapper source = ExportedForms.removeFrom(given);
    ObjectMapper mapper = new ObjectMapper(JsonLimits.withRoomForReplies(source.getFactory().copy()),
        ((DefaultSerializerProvider) source.getSerializerProvider()).copy(),
        new DefaultDeserializationContext.Impl(source.getDeserializationContext().getFactory()));
    mapper.setTypeFactory(source.getTypeFactory())
        .setConfig(source.getSerializationConfig().withInsertedAnnotationIntrospector(new StoredForms()))
        .setConfig(source.getDeserializationConfig().withInsertedAnnotationIntrospector(new StoredForms()))
        .setSerializerFactory(source.getSerializerFactory())
        .setInjectableValues(source.getInjectableValues())
        .disable(SerializationFeature.WRAP_ROOT_VALUE)
        .disable(DeserializationFeature.UNWRAP_ROOT_VALUE, DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
            DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    SimpleModule module = new SimpleModule(JsonMappers.class.getName()).setSerializerModifier(new DecimalsAsText());
    ApplicationModules application = new ApplicationModules(source);
    StrictScalars.addTo(module, application);
    TimeTypes.addTo(module, application);
    LinkedCollections.addTo(module);
    mapper.registerModule(new SealedTypes(JsonMappers::isAsRelease14));
    if (!isAsRelease14()) { // the last modifier runs first, and that of sealed types wraps its serializers
      mapper.setSerializerFactory(mapper.getSerializerFactory().withSerializerModifier(new OrderedMaps()));
    }
    return mapper.registerModule(module).registerModule(new OptionalTypes(application))
        .registerModule(new HelperGetters(refills));
  }
}
