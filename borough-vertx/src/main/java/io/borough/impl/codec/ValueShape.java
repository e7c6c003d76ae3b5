package io.borough.impl.codec;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedWithParams;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Does in two steps what Jackson does in one: parses JSON into <em>parts</em>, which never change and which no
 * application sees, and builds objects of the parts. Only the second step creates anything mutable or calls the
 * application's constructors, so it can be repeated in place of decoding.
 *
 * <p>A shape parses only JSON whose meaning no setting of Jackson changes. Thread: any.
 */
sealed interface ValueShape {
  /** Returns the parts of the value at the parser's token, or null when the value is left to Jackson. */
  Object parse(JsonParser json, DeserializationContext context) throws IOException;

  /** Returns a new object, or throws what the application's code throws. */
  Object build(Object parts) throws Exception;

  /** An immutable value, which is its own part. */
  record Scalar(JsonDeserializer<?> reader) implements ValueShape {
    @Override
    public Object parse(JsonParser json, DeserializationContext context) throws IOException {
      JsonToken token = json.currentToken();
      return token.isScalarValue() && token != JsonToken.VALUE_NULL ? reader.deserialize(json, context) : null;
    }

    @Override
    public Object build(Object parts) {
      return parts;
    }
  }

  /** A list or a set without nulls. */
  record Elements(Supplier<Collection<Object>> empty, ValueShape element) implements ValueShape {
    @Override
    public Object parse(JsonParser json, DeserializationContext context) throws IOException {
      if (!json.hasToken(JsonToken.START_ARRAY)) {
        return null;
      }
      List<Object> parts = new ArrayList<>();
      while (json.nextToken() != JsonToken.END_ARRAY) {
        Object part = element.parse(json, context);
        if (part == null) {
          return null;
        }
        parts.add(part);
      }
      return parts.toArray();
    }

    @Override
    public Object build(Object parts) throws Exception {
      Collection<Object> all = empty.get();
      for (Object part : (Object[]) parts) {
        all.add(element.build(part));
      }
      return all;
    }
  }

  /** A map from text, without nulls. Its parts are keys and values in turn. */
  record Entries(Supplier<Map<Object, Object>> empty, ValueShape value) implements ValueShape {
    @Override
    public Object parse(JsonParser json, DeserializationContext context) throws IOException {
      if (!json.hasToken(JsonToken.START_OBJECT)) {
        return null;
      }
      List<Object> parts = new ArrayList<>();
      for (String key = json.nextFieldName(); key != null; key = json.nextFieldName()) {
        json.nextToken();
        Object part = value.parse(json, context);
        if (part == null) {
          return null;
        }
        parts.add(key);
        parts.add(part);
      }
      return parts.toArray();
    }

    @Override
    public Object build(Object parts) throws Exception {
      Map<Object, Object> all = empty.get();
      Object[] pairs = (Object[]) parts;
      for (int i = 0; i < pairs.length; i += 2) {
        all.put(pairs[i], value.build(pairs[i + 1]));
      }
      return all;
    }
  }

  /** A record's component, which is nullable when Jackson passes JSON's null on as it is. */
  record Component(String name, ValueShape shape, boolean nullable) {}

  /** A record whose JSON has all components in their order, and nothing else. */
  record Components(AnnotatedWithParams constructor, List<Component> components) implements ValueShape {
    @Override
    public Object parse(JsonParser json, DeserializationContext context) throws IOException {
      if (!json.hasToken(JsonToken.START_OBJECT)) {
        return null;
      }
      Object[] parts = new Object[components.size()];
      for (int i = 0; i < parts.length; i++) {
        Component component = components.get(i);
        if (!component.name().equals(json.nextFieldName())) {
          return null;
        } else if (json.nextToken() != JsonToken.VALUE_NULL || !component.nullable()) {
          parts[i] = component.shape().parse(json, context);
          if (parts[i] == null) {
            return null;
          }
        }
      }
      return json.nextToken() == JsonToken.END_OBJECT ? parts : null;
    }

    @Override
    public Object build(Object parts) throws Exception {
      Object[] arguments = ((Object[]) parts).clone();
      for (int i = 0; i < arguments.length; i++) {
        arguments[i] = arguments[i] == null ? null : components.get(i).shape().build(arguments[i]);
      }
      return constructor.call(arguments);
    }
  }
}
