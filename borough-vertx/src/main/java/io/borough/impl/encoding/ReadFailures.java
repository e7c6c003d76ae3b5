package io.borough.impl.encoding;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.InvalidNullException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import io.borough.impl.error.Failures;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Says why Jackson has refused a value, for a caller who knows neither Jackson nor Java. Jackson tells some cases apart
 * only by its messages; one that is not recognized is passed on.
 */
final class ReadFailures {
  private static final Pattern CHOICES = Pattern.compile("(?:Enum class:|known type ids =) (\\[[^\\[\\]]+])[^\\[]*$");
  private static final int MAX_SHOWN_CHARS = 100;

  private ReadFailures() {}

  /**
   * Returns the place and the reason, such as {@code field items[0].count: 1.5 is no int}. The parser must be open.
   *
   * @param value names the whole value; empty when there is no other
   */
  static String describe(JsonMappingException failure, String value) throws IOException {
    String field = failure.getPath().stream()
        .map(step -> step.getFieldName() == null ? "[" + step.getIndex() + "]" : "." + step.getFieldName())
        .collect(Collectors.joining()).replaceFirst("^\\.", "");
    String place = field.isEmpty() ? value : (value.isEmpty() ? "" : value + ", ") + "field " + field;
    return (place.isEmpty() ? "" : place + ": ") + reason(failure);
  }

  private static String reason(JsonMappingException failure) throws IOException {
    String message = String.valueOf(failure.getOriginalMessage());
    if (failure instanceof ValueInstantiationException && failure.getCause() != null) {
      return Failures.messageOf(failure.getCause()); // the constructor's own words
    } else if (failure instanceof InvalidNullException) {
      return "must not be null";
    } else if (message.startsWith("Missing required creator property")) {
      return "is missing";
    } else if (failure instanceof InvalidTypeIdException invalid) {
      return (invalid.getTypeId() == null ? "the object names no" : quoted(invalid.getTypeId()) + " is no")
          + " type of " + invalid.getBaseType().getRawClass().getSimpleName() + choices(message);
    } else if (failure instanceof MismatchedInputException mismatch && message.startsWith("Cannot ")
        && mismatch.getTargetType() != null && failure.getProcessor() instanceof JsonParser parser
        && parser.hasCurrentToken()) {
      return found(parser) + " is no " + nameOf(mismatch.getTargetType()) + choices(message);
    }
    return message;
  }

  private static String found(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case START_OBJECT, END_OBJECT -> "an object";
      case START_ARRAY, END_ARRAY -> "an array";
      default -> parser.hasToken(JsonToken.VALUE_STRING) || parser.hasToken(JsonToken.FIELD_NAME)
          ? quoted(parser.getText()) : parser.getText();
    };
  }

  private static String quoted(String text) {
    return text.length() > MAX_SHOWN_CHARS ? "a text of " + text.length() + " characters" : "\"" + text + "\"";
  }

  private static String nameOf(Class<?> type) {
    return type.isArray() || Collection.class.isAssignableFrom(type) ? "array"
        : Map.class.isAssignableFrom(type) ? "object" : type.getSimpleName();
  }

  private static String choices(String message) {
    Matcher listed = CHOICES.matcher(message);
    return listed.find() ? "; there are " + listed.group(1) : "";
  }
}
