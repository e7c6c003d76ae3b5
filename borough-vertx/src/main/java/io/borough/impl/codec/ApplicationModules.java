package io.borough.impl.codec;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.DeserializerFactoryConfig;
import com.fasterxml.jackson.databind.deser.BasicDeserializerFactory;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.deser.KeyDeserializers;
import com.fasterxml.jackson.databind.ser.BasicSerializerFactory;
import com.fasterxml.jackson.databind.ser.Serializers;
import com.fasterxml.jackson.databind.type.ReferenceType;

/** Tells which types the modules of the application's mapper handle: Borough's own forms yield to theirs. */
final class ApplicationModules {
  private final ObjectMapper mapper;

  ApplicationModules(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  boolean writes(Class<?> raw) {
    JavaType type = mapper.constructType(raw);
    for (Serializers each : ((BasicSerializerFactory) mapper.getSerializerFactory()).getFactoryConfig().serializers()) {
      if (each.findSerializer(mapper.getSerializationConfig(), type, describe(type)) != null
          || type instanceof ReferenceType reference && each.findReferenceSerializer(mapper.getSerializationConfig(),
              reference, describe(type), null, null) != null) {
        return true;
      }
    }
    return isAdapted(type);
  }

  boolean reads(Class<?> raw) {
    JavaType type = mapper.constructType(raw);
    try {
      for (Deserializers each : reading().deserializers()) {
        if (each.findBeanDeserializer(type, mapper.getDeserializationConfig(), describe(type)) != null
            || type instanceof ReferenceType reference && each.findReferenceDeserializer(reference,
                mapper.getDeserializationConfig(), describe(type), null, null) != null) {
          return true;
        }
      }
      return isAdapted(type);
    } catch (JsonMappingException e) {
      return true; // the module knows the type, and reports this when the type is read
    }
  }

  boolean readsKeys(Class<?> raw) {
    JavaType type = mapper.constructType(raw);
    try {
      for (KeyDeserializers each : reading().keyDeserializers()) {
        if (each.findKeyDeserializer(type, mapper.getDeserializationConfig(), describe(type)) != null) {
          return true;
        }
      }
      return false;
    } catch (JsonMappingException e) {
      return true; // as above
    }
  }

  private boolean isAdapted(JavaType type) {
    return mapper.getDeserializationConfig().findMixInClassFor(type.getRawClass()) != null;
  }

  private DeserializerFactoryConfig reading() {
    return ((BasicDeserializerFactory) mapper.getDeserializationContext().getFactory()).getFactoryConfig();
  }

  private BeanDescription describe(JavaType type) {
    return mapper.getDeserializationConfig().introspectDirectClassAnnotations(type);
  }
}
