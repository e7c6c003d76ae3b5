package io.borough.impl.codec.sealed;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.impl.MethodProperty;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.AnnotationMap;
import com.fasterxml.jackson.databind.introspect.TypeResolutionContext;
import com.fasterxml.jackson.databind.util.SimpleBeanPropertyDefinition;
import java.io.IOException;
import java.util.Set;

/**
 * Lets a variant be read as its own class with or without its name, and refuses the name of a sibling. Any other
 * content of that field is skipped, since a stored value may have had a field of that name.
 *
 * <p>The check is a property, so that the deserializer stays Jackson's own. Thread: any.
 */
final class OwnName extends BeanDeserializerModifier {
  private static final long serialVersionUID = 1L;
  private static final PropertyName FIELD = PropertyName.construct(SealedTypes.NAME_FIELD);

  private final transient Unions unions;

  OwnName(Unions unions) {
    this.unions = unions;
  }

  @Override
  public BeanDeserializerBuilder updateBuilder(DeserializationConfig config, BeanDescription description,
      BeanDeserializerBuilder builder) {
    Class<?> variant = description.getBeanClass();
    if (unions.isVariant(variant) && !builder.hasProperty(FIELD) && description.findAnySetterAccessor() == null
        && description.findExpectedFormat().getShape() != JsonFormat.Shape.ARRAY) {
      AnnotatedMethod setter = setterFor(config);
      builder.addProperty(new MethodProperty(SimpleBeanPropertyDefinition.construct(config, setter, FIELD),
          config.constructType(String.class), null, description.getClassAnnotations(), setter)
          .withValueDeserializer(new Check(variant, unions.siblingsOf(variant))));
    }
    return builder;
  }

  /** Beside the components of a record, Jackson reads only properties that have a setter. */
  private static AnnotatedMethod setterFor(DeserializationConfig config) {
    try {
      return new AnnotatedMethod(new TypeResolutionContext.Empty(config.getTypeFactory()),
          OwnName.class.getMethod("discard", String.class), new AnnotationMap(), null);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
  }

  public static void discard(String name) {
    // The class of the value says all that its name does.
  }

  private static final class Check extends JsonDeserializer<String> {
    private final Class<?> variant;
    private final Set<String> siblings;

    Check(Class<?> variant, Set<String> siblings) {
      this.variant = variant;
      this.siblings = siblings;
    }

    @Override
    public String deserialize(JsonParser parser, DeserializationContext context) throws IOException {
      if (parser.hasToken(JsonToken.VALUE_STRING) && siblings.contains(parser.getText())) {
        return context.reportInputMismatch(variant, "the value is the variant %s, and not %s", parser.getText(),
            variant.getSimpleName());
      }
      parser.skipChildren();
      return null;
    }
  }
}
