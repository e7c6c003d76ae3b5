package io.borough.impl.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.std.NumberSerializer;
import com.fasterxml.jackson.databind.ser.std.StdScalarSerializer;
import java.io.IOException;
import java.math.BigDecimal;

/**
 * Sends a value that is declared as a {@link BigDecimal} as text: browsers, the plain event bus and nodes of earlier
 * versions would round a number. A decimal that is declared as an {@code Object} stays a number, because its reader
 * would keep the text. Stored values have numbers.
 */
public final class DecimalsAsText extends BeanSerializerModifier {
  private static final long serialVersionUID = 1L;

  private final boolean needsWriter;

  DecimalsAsText() {
    this(true);
  }

  private DecimalsAsText(boolean needsWriter) {
    this.needsWriter = needsWriter;
  }

  /** Returns the modifier for a mapper of the application, with which each writer gives text for a field's decimals. */
  static DecimalsAsText ofProperties() {
    return new DecimalsAsText(false);
  }

  /** Returns a writer that sends the decimals within a value of this declared type as text. */
  public static ObjectWriter enable(ObjectWriter writer, JavaType declared) {
    return isUntyped(declared) ? writer : writer.withAttribute(DecimalsAsText.class, true);
  }

  private static boolean isUntyped(JavaType declared) {
    return declared.getContentType() != null ? isUntyped(declared.getContentType())
        : !declared.hasRawClass(BigDecimal.class) && declared.isTypeOrSuperTypeOf(BigDecimal.class);
  }

  @Override
  public JsonSerializer<?> modifySerializer(SerializationConfig config, BeanDescription description,
      JsonSerializer<?> standard) {
    return description.getBeanClass() == BigDecimal.class && standard instanceof NumberSerializer number
        ? new Serializer(number, needsWriter) : standard;
  }

  private static final class Serializer extends StdScalarSerializer<BigDecimal> implements ContextualSerializer {
    private static final long serialVersionUID = 1L;

    private final NumberSerializer standard;
    private final boolean needsWriter;

    Serializer(NumberSerializer standard, boolean needsWriter) {
      super(BigDecimal.class);
      this.needsWriter = needsWriter;
      this.standard = standard;
    }

    @Override
    public JsonSerializer<?> createContextual(SerializerProvider provider, BeanProperty property)
        throws JsonMappingException {
      boolean asJackson = findFormatOverrides(provider, property, BigDecimal.class).hasShape()
          || (property == null ? !needsWriter : isUntyped(property.getType()));
      return asJackson ? standard.createContextual(provider, property) : this;
    }

    @Override
    public void serialize(BigDecimal number, JsonGenerator json, SerializerProvider provider) throws IOException {
      if (needsWriter && provider.getAttribute(DecimalsAsText.class) == null) {
        json.writeNumber(number);
        return;
      }
      String text = number.toString();
      json.getCodec().getFactory().streamReadConstraints().validateFPLength(text.length()); // as its reader will
      json.writeString(text);
    }
  }
}
