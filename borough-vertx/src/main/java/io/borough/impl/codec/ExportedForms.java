package io.borough.impl.codec;

import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.DeserializerFactoryConfig;
import com.fasterxml.jackson.databind.cfg.SerializerFactoryConfig;
import com.fasterxml.jackson.databind.deser.BasicDeserializerFactory;
import com.fasterxml.jackson.databind.deser.BeanDeserializerFactory;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BasicSerializerFactory;
import com.fasterxml.jackson.databind.ser.DefaultSerializerProvider;
import io.borough.impl.codec.sealed.SealedTypes;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.BiFunction;
import java.util.stream.StreamSupport;

/**
 * Adds Borough's forms to a mapper of the application, and takes them out again where Borough derives its own mapper
 * from that one. Otherwise Borough would yield to them, and its bytes and schemas would depend on the registration.
 *
 * <p>Thread: any.
 */
public final class ExportedForms {
  /** The serializers, modifiers and so on that were added. None of them overrides {@code equals}. */
  private static final Set<Object> PARTS = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private ExportedForms() {}

  /** Adds the forms for which the mapper has no module yet. */
  public static void addTo(Module.SetupContext context) {
    ApplicationModules application = new ApplicationModules(context.getOwner());
    SimpleModule scalars = new SimpleModule().setSerializerModifier(DecimalsAsText.ofProperties());
    TimeTypes.addTo(scalars, application);
    Module.SetupContext noting = (Module.SetupContext) Proxy.newProxyInstance(Module.class.getClassLoader(),
        new Class<?>[] {Module.SetupContext.class}, (_, method, arguments) -> {
          if (method.getReturnType() == void.class) {
            PARTS.add(arguments[0]);
          }
          return method.invoke(context, arguments);
        });
    for (Module module : List.of(scalars, new OptionalTypes(application), new SealedTypes(() -> false))) {
      module.setupModule(noting);
    }
  }

  /** Returns a mapper without these forms, which shares all else with the given one; or that one if it has none. */
  public static ObjectMapper removeFrom(ObjectMapper source) {
    if (!(source.getSerializerFactory() instanceof BasicSerializerFactory writers)
        || !(source.getDeserializationContext().getFactory() instanceof BasicDeserializerFactory readers)
        || !hasPart(writers.getFactoryConfig().serializerModifiers())) {
      return source;
    }
    DeserializerFactoryConfig reading = without(readers.getFactoryConfig());
    AnnotationIntrospector ofWriting = without(source.getSerializationConfig().getAnnotationIntrospector());
    AnnotationIntrospector ofReading = without(source.getDeserializationConfig().getAnnotationIntrospector());
    return new ObjectMapper(source.getFactory().copy(),
        ((DefaultSerializerProvider) source.getSerializerProvider()).copy(),
        new DefaultDeserializationContext.Impl(new BeanDeserializerFactory(reading)))
        .setTypeFactory(source.getTypeFactory())
        .setConfig(source.getSerializationConfig().with(ofWriting))
        .setConfig(source.getDeserializationConfig().with(ofReading))
        .setSerializerFactory(writers.withConfig(without(writers.getFactoryConfig())))
        .setInjectableValues(source.getInjectableValues());
  }

  private static boolean hasPart(Iterable<?> parts) {
    return StreamSupport.stream(parts.spliterator(), false).anyMatch(PARTS::contains);
  }

  private static SerializerFactoryConfig without(SerializerFactoryConfig all) {
    SerializerFactoryConfig rest = new SerializerFactoryConfig();
    rest = addOthers(rest, all.serializers(), SerializerFactoryConfig::withAdditionalSerializers);
    rest = addOthers(rest, all.keySerializers(), SerializerFactoryConfig::withAdditionalKeySerializers);
    return addOthers(rest, all.serializerModifiers(), SerializerFactoryConfig::withSerializerModifier);
  }

  private static DeserializerFactoryConfig without(DeserializerFactoryConfig all) {
    DeserializerFactoryConfig rest = new DeserializerFactoryConfig();
    rest = addOthers(rest, all.deserializers(), DeserializerFactoryConfig::withAdditionalDeserializers);
    rest = addOthers(rest, all.keyDeserializers(), DeserializerFactoryConfig::withAdditionalKeyDeserializers);
    rest = addOthers(rest, all.deserializerModifiers(), DeserializerFactoryConfig::withDeserializerModifier);
    rest = addOthers(rest, all.abstractTypeResolvers(), DeserializerFactoryConfig::withAbstractTypeResolver);
    return addOthers(rest, all.valueInstantiators(), DeserializerFactoryConfig::withValueInstantiators);
  }

  private static AnnotationIntrospector without(AnnotationIntrospector all) {
    return addOthers(AnnotationIntrospector.nopInstance(), all.allIntrospectors(),
        (rest, each) -> rest == AnnotationIntrospector.nopInstance() ? each : AnnotationIntrospector.pair(each, rest));
  }

  /** Jackson puts what is added before the former parts, so they are added from the last to the first. */
  private static <C, P> C addOthers(C config, Iterable<P> parts, BiFunction<C, P, C> add) {
    List<P> others = new ArrayList<>();
    parts.forEach(others::add);
    others.removeIf(PARTS::contains);
    C grown = config;
    for (P part : others.reversed()) {
      grown = add.apply(grown, part);
    }
    return grown;
  }
}
