package io.borough.impl.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.deser.std.ReferenceTypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.Serializers;
import com.fasterxml.jackson.databind.ser.std.ReferenceTypeSerializer;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.type.TypeBindings;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.type.TypeModifier;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * {@link Optional} and its primitive kinds as their value, or as null when they are empty, where the application has no
 * module for them. Jackson's own module writes the same JSON.
 */
public final class OptionalTypes extends SimpleModule {
  private static final long serialVersionUID = 1L;

  private final boolean addsOptional;

  OptionalTypes(ApplicationModules application) {
    super(OptionalTypes.class.getName());
    addsOptional = !application.writes(Optional.class) && !application.reads(Optional.class);
    add(application, OptionalInt.class, Integer.class, OptionalInt.empty(), OptionalInt::of, OptionalInt::getAsInt);
    add(application, OptionalLong.class, Long.class, OptionalLong.empty(), OptionalLong::of, OptionalLong::getAsLong);
    add(application, OptionalDouble.class, Double.class, OptionalDouble.empty(), OptionalDouble::of,
        OptionalDouble::getAsDouble);
  }

  /** Returns whether null means an empty value of a class. */
  public static boolean includes(Class<?> type) {
    return type == Optional.class || type == OptionalInt.class || type == OptionalLong.class
        || type == OptionalDouble.class;
  }

  private <O, N> void add(ApplicationModules application, Class<O> type, Class<N> number, O empty, Function<N, O> wrap,
      Function<O, N> unwrap) {
    if (application.writes(type) || application.reads(type)) {
      return;
    }
    addSerializer(type, new JsonSerializer<>() {
      @Override
      public void serialize(O value, JsonGenerator json, SerializerProvider provider) throws IOException {
        provider.defaultSerializeValue(value.equals(empty) ? null : unwrap.apply(value), json);
      }

      @Override
      public boolean isEmpty(SerializerProvider provider, O value) {
        return value == null || value.equals(empty);
      }
    });
    addDeserializer(type, new JsonDeserializer<>() {
      @Override
      public O deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        return wrap.apply(context.readValue(parser, number));
      }

      @Override
      public O getNullValue(DeserializationContext context) {
        return empty;
      }
    });
  }

  @Override
  public void setupModule(SetupContext context) {
    super.setupModule(context);
    if (!addsOptional) {
      return;
    }
    context.addTypeModifier(new TypeModifier() {
      @Override
      public JavaType modifyType(JavaType type, Type declared, TypeBindings bindings, TypeFactory factory) {
        return type.hasRawClass(Optional.class) && !type.isReferenceType()
            ? ReferenceType.upgradeFrom(type, type.containedTypeOrUnknown(0)) : type;
      }
    });
    context.addSerializers(new Serializers.Base() {
      @Override
      public JsonSerializer<?> findReferenceSerializer(SerializationConfig config, ReferenceType type,
          BeanDescription description, TypeSerializer typeIds, JsonSerializer<Object> content) {
        return type.hasRawClass(Optional.class) ? new Serializer(type, typeIds, content) : null;
      }
    });
    context.addDeserializers(new Deserializers.Base() {
      @Override
      public JsonDeserializer<?> findReferenceDeserializer(ReferenceType type, DeserializationConfig config,
          BeanDescription description, TypeDeserializer typeIds, JsonDeserializer<?> content) {
        return type.hasRawClass(Optional.class) ? new Deserializer(type, typeIds, content) : null;
      }
    });
  }

  private static final class Serializer extends ReferenceTypeSerializer<Optional<?>> {
    private static final long serialVersionUID = 1L;

    Serializer(ReferenceType type, TypeSerializer typeIds, JsonSerializer<Object> content) {
      super(type, false, typeIds, content);
    }

    private Serializer(Serializer base, BeanProperty property, TypeSerializer typeIds, JsonSerializer<?> content,
        NameTransformer names, Object omitted, boolean omitsNulls) {
      super(base, property, typeIds, content, names, omitted, omitsNulls);
    }

    @Override
    protected Serializer withResolved(BeanProperty property, TypeSerializer typeIds, JsonSerializer<?> content,
        NameTransformer names) {
      return new Serializer(this, property, typeIds, content, names, _suppressableValue, _suppressNulls);
    }

    @Override
    public Serializer withContentInclusion(Object omitted, boolean omitsNulls) {
      return new Serializer(this, _property, _valueTypeSerializer, _valueSerializer, _unwrapper, omitted, omitsNulls);
    }

    @Override
    protected boolean _isValuePresent(Optional<?> value) {
      return value.isPresent();
    }

    @Override
    protected Object _getReferenced(Optional<?> value) {
      return value.orElseThrow();
    }

    @Override
    protected Object _getReferencedIfPresent(Optional<?> value) {
      return value.orElse(null);
    }
  }

  private static final class Deserializer extends ReferenceTypeDeserializer<Optional<?>> {
    private static final long serialVersionUID = 1L;

    Deserializer(JavaType type, TypeDeserializer typeIds, JsonDeserializer<?> content) {
      super(type, null, typeIds, content);
    }

    @Override
    protected Deserializer withResolved(TypeDeserializer typeIds, JsonDeserializer<?> content) {
      return new Deserializer(_fullType, typeIds, content);
    }

    @Override
    public Optional<?> getNullValue(DeserializationContext context) {
      return Optional.empty();
    }

    @Override
    public Optional<?> referenceValue(Object content) {
      return Optional.ofNullable(content);
    }

    @Override
    public Optional<?> updateReference(Optional<?> former, Object content) {
      return Optional.ofNullable(content);
    }

    @Override
    public Object getReferenced(Optional<?> value) {
      return value.orElse(null);
    }
  }
}
