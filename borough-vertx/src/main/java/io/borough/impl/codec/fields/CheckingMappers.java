package io.borough.impl.codec.fields;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BasicDeserializerFactory;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.borough.impl.codec.JsonMappers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Gives each {@link JsonReading} that checks fields a mapper of its own. So the other readings pay nothing, code that
 * inspects deserializers meets no wrappers, and an application's deserializer passes the checks on with its parser.
 */
public final class CheckingMappers {
  private static final AtomicReferenceArray<Made> LATEST = new AtomicReferenceArray<>(JsonReading.values().length);

  /** A mapper, and the plain one that had the same settings. */
  private record Made(ObjectMapper plain, ObjectMapper checking) {}

  private CheckingMappers() {}

  /** Returns the mapper of a reading, with the present settings of {@link JsonMappers#current}. */
  public static ObjectMapper of(JsonReading reading) {
    ObjectMapper plain = JsonMappers.current();
    if (reading == JsonReading.STORED || reading == JsonReading.SENT || JsonMappers.isAsRelease14()) {
      return plain;
    }
    Made known = LATEST.get(reading.ordinal());
    if (known == null || known.plain != plain) {
      known = new Made(plain, make(reading));
      LATEST.set(reading.ordinal(), known);
    }
    return known.checking;
  }

  private static ObjectMapper make(JsonReading reading) {
    ObjectMapper mapper = JsonMappers.forInspection();
    boolean guardsEnums = !reading.isStored() && !mapper.isEnabled(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS);
    if (guardsEnums) {
      mapper.enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS);
    }
    List<BeanDeserializerModifier> modifiers = new ArrayList<>();
    ((BasicDeserializerFactory) mapper.getDeserializationContext().getFactory()).getFactoryConfig()
        .deserializerModifiers().forEach(modifiers::add);
    modifiers.add(new Checks(mapper, reading, guardsEnums)); // last, since the others expect Jackson's own classes
    return mapper.registerModule(new SimpleModule(CheckingMappers.class.getName()) {
      private static final long serialVersionUID = 1L;

      @Override
      public void setupModule(SetupContext context) {
        modifiers.reversed().forEach(context::addBeanDeserializerModifier); // each moves to the front
      }
    });
  }

  private static final class Checks extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    private final ObjectMapper mapper;
    private final JsonReading reading;
    private final boolean guardsEnums;

    Checks(ObjectMapper mapper, JsonReading reading, boolean guardsEnums) {
      this.mapper = mapper;
      this.reading = reading;
      this.guardsEnums = guardsEnums;
    }

    @Override
    public JsonDeserializer<?> modifyDeserializer(DeserializationConfig config, BeanDescription description,
        JsonDeserializer<?> standard) {
      // Jackson gives an inner class its outer object only if it meets that class's own deserializer.
      return ExpectedFields.beanWithin(standard) == null || description.isNonStaticInnerClass() ? standard
          : new CheckedObject(standard, mapper, reading == JsonReading.REQUEST, null);
    }

    @Override
    public JsonDeserializer<?> modifyEnumDeserializer(DeserializationConfig config, JavaType type,
        BeanDescription description, JsonDeserializer<?> standard) {
      return guardsEnums ? IndexedEnum.around(standard, mapper.getSerializationConfig(), description) : standard;
    }
  }
}
