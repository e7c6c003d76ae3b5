package io.borough.impl.codec;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.JsonNodeDeserializer;
import com.fasterxml.jackson.databind.deser.std.NumberDeserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.util.AccessPattern;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.jackson.VertxModule;
import java.io.IOException;
import java.util.Base64;
import java.util.List;

/**
 * Makes the deserializers of Jackson and Vert.x refuse a simple value that they would change: {@link ScalarRule} says
 * which. Deserializers of the application stay as they are.
 *
 * <p>Jackson's own switches are too coarse: they also refuse a missing field, which a record of an older version lacks,
 * and the text that decimals are sent as.
 */
public final class StrictScalars extends BeanDeserializerModifier {
  private static final long serialVersionUID = 1L;

  /** Adds the checks to a module. */
  static void addTo(SimpleModule module, ApplicationModules application) {
    module.setDeserializerModifier(new StrictScalars());
    List.of(JsonNode.class, ObjectNode.class, ArrayNode.class).forEach(type -> addTree(module, application, type));
  }

  /**
   * Returns a reader that refuses only a fraction for an integer. The sender of a refused value can correct it; the
   * refusal of a stored one locks an application out of its data.
   */
  public static ObjectReader forStored(ObjectReader reader) {
    return reader.withAttribute(StrictScalars.class, true);
  }

  private static boolean isStored(DeserializationContext context) {
    return context.getAttribute(StrictScalars.class) != null;
  }

  /** Jackson passes the deserializers of its trees to no modifier. */
  @SuppressWarnings("unchecked") // it returns what the deserializer of that type returns
  private static <T> void addTree(SimpleModule module, ApplicationModules application, Class<T> type) {
    if (!application.reads(type)) {
      JsonDeserializer<?> checked = new Checked(JsonNodeDeserializer.getDeserializer(type), type);
      module.addDeserializer(type, (JsonDeserializer<T>) checked);
    }
  }

  @Override
  public JsonDeserializer<?> modifyDeserializer(DeserializationConfig config, BeanDescription description,
      JsonDeserializer<?> standard) {
    Class<?> handled = standard.handledType(); // an Integer has the description of an int
    Class<?> type = description.getBeanClass().isPrimitive() && handled != null ? handled : description.getBeanClass();
    boolean changes = ScalarRule.of(type) != null || type == Buffer.class || type == Number.class;
    return changes && isStandard(standard) ? new Checked(standard, type) : standard;
  }

  @Override
  public JsonDeserializer<?> modifyArrayDeserializer(DeserializationConfig config, ArrayType type,
      BeanDescription description, JsonDeserializer<?> standard) {
    return type.getContentType().isPrimitive() && isStandard(standard) ? new Checked(standard, type.getRawClass())
        : standard;
  }

  @Override
  public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type, KeyDeserializer standard) {
    ScalarRule rule = ScalarRule.of(type.getRawClass());
    return rule == null || !isStandard(standard) ? standard : new KeyDeserializer() {
      @Override
      public Object deserializeKey(String key, DeserializationContext context) throws IOException {
        return isStored(context) || rule.keeps(JsonToken.VALUE_STRING, key) ? standard.deserializeKey(key, context)
            : context.reportInputMismatch(type, "the key %s is no %s", key, type.getRawClass().getSimpleName());
      }
    };
  }

  /** Jackson reads the numbers within an {@code Object}, a map or a list by the deserializer of {@link Number}. */
  private static boolean isUntyped(Class<?> type) {
    return type == Number.class || JsonNode.class.isAssignableFrom(type);
  }

  private static boolean isStandard(Object deserializer) {
    String home = deserializer.getClass().getPackageName();
    return home.equals(NumberDeserializers.class.getPackageName()) || home.equals(VertxModule.class.getPackageName());
  }

  private static void check(JsonParser parser, DeserializationContext context, Class<?> type) throws IOException {
    JsonToken token = parser.currentToken();
    boolean kept = isStored(context) ? !ScalarRule.of(type).truncates(token, parser.getText())
        : token == JsonToken.VALUE_NULL ? !type.isPrimitive()
        : !token.isScalarValue() || ScalarRule.of(type).keeps(token, parser.getText());
    if (!kept) {
      String quote = token == JsonToken.VALUE_STRING ? "\"" : "";
      context.reportInputMismatch(type, "%s is no %s", quote + parser.getText() + quote, type.getSimpleName());
    }
  }

  /** Checks a value, and leaves its conversion to the standard deserializer. */
  private static final class Checked extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    private final Class<?> type;

    Checked(JsonDeserializer<?> standard, Class<?> type) {
      super(standard);
      this.type = type;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
      return new Checked(standard, type);
    }

    @Override
    public JsonDeserializer<?> createContextual(DeserializationContext context, BeanProperty property)
        throws JsonMappingException {
      JsonDeserializer<?> standard =
          context.handleSecondaryContextualization(_delegatee, property, context.constructType(type));
      return replaceDelegatee(standard);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
      if (type == byte[].class || type == Buffer.class) {
        return bytes(parser, context);
      } else if (type.isArray()) {
        return super.deserialize(new Elements(parser, context, type.getComponentType()), context);
      } else if (isUntyped(type)) {
        return super.deserialize(new ExactNumbers(parser), context);
      }
      check(parser, context, type);
      return super.deserialize(parser, context);
    }

    /** Vert.x decodes the text of any token, and knows only the URL alphabet; plain Jackson writes the other one. */
    private Object bytes(JsonParser parser, DeserializationContext context) throws IOException {
      String text = parser.getText();
      if (!parser.hasToken(JsonToken.VALUE_STRING)) {
        return isStored(context) ? super.deserialize(parser, context)
            : context.reportInputMismatch(type, "bytes are sent as text in base64");
      } else if (text.indexOf('+') < 0 && text.indexOf('/') < 0) {
        return super.deserialize(parser, context);
      }
      byte[] bytes = Base64.getDecoder().decode(text);
      return type == Buffer.class ? Buffer.buffer(bytes) : bytes;
    }

    @Override
    public Object getNullValue(DeserializationContext context) throws JsonMappingException {
      return type.isPrimitive() && !isStored(context) ? context.reportInputMismatch(type, "null is no %s", type)
          : super.getNullValue(context);
    }

    @Override
    public AccessPattern getNullAccessPattern() {
      return type.isPrimitive() ? AccessPattern.DYNAMIC : super.getNullAccessPattern();
    }
  }

  /** Checks the elements of an array of primitives, which Jackson reads without a deserializer for each. */
  private static final class Elements extends JsonParserDelegate {
    private final DeserializationContext context;
    private final Class<?> type;

    Elements(JsonParser parser, DeserializationContext context, Class<?> type) {
      super(parser);
      this.context = context;
      this.type = type;
    }

    @Override
    public JsonToken nextToken() throws IOException {
      JsonToken next = super.nextToken();
      check(delegate, context, type);
      return next;
    }
  }
}
