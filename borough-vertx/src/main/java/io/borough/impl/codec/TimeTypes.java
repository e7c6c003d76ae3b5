package io.borough.impl.codec;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DatabindContext;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.std.StdScalarSerializer;
import java.io.IOException;
import java.io.Serializable;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;

/** The classes of {@code java.time} as their ISO 8601 text, where the application has no module for them. */
final class TimeTypes {
  /** Reads what {@code toString} returns. Serializable, as all of Jackson's deserializers are. */
  private interface Parser<T> extends Serializable {
    T parse(String text);
  }

  private record Form<T>(Class<T> type, Parser<T> parser) implements Serializable {
    T read(String text, DeserializationContext context) throws IOException {
      try {
        return parser.parse(text);
      } catch (DateTimeException | NumberFormatException e) {
        return context.reportInputMismatch(type, "\"%s\" is no %s: %s", text, type.getSimpleName(), e.getMessage());
      }
    }
  }

  private static final List<Form<?>> FORMS = List.of(
      new Form<>(Duration.class, Duration::parse),
      new Form<>(Instant.class, Instant::parse),
      new Form<>(LocalDate.class, LocalDate::parse),
      new Form<>(LocalDateTime.class, LocalDateTime::parse),
      new Form<>(LocalTime.class, LocalTime::parse),
      new Form<>(MonthDay.class, MonthDay::parse),
      new Form<>(OffsetDateTime.class, OffsetDateTime::parse),
      new Form<>(OffsetTime.class, OffsetTime::parse),
      new Form<>(Period.class, Period::parse),
      new Form<>(Year.class, text -> Year.of(Integer.parseInt(text))),
      new Form<>(YearMonth.class, text -> YearMonth.parse(text.matches("\\d{5,}-\\d\\d") ? "+" + text : text)),
      new Form<>(ZoneId.class, ZoneId::of),
      new Form<>(ZoneOffset.class, ZoneOffset::of),
      new Form<>(ZonedDateTime.class, ZonedDateTime::parse));

  private TimeTypes() {}

  static void addTo(SimpleModule module, ApplicationModules application) {
    FORMS.forEach(form -> add(module, application, form));
  }

  private static <T> void add(SimpleModule module, ApplicationModules application, Form<T> form) {
    if (!application.writes(form.type())) {
      module.addSerializer(form.type(), new Serializer<>(form.type()));
    }
    if (!application.reads(form.type())) {
      module.addDeserializer(form.type(), new Deserializer<>(form));
    }
    if (!application.readsKeys(form.type())) { // Jackson writes any key by toString
      module.addKeyDeserializer(form.type(), new KeyDeserializer() {
        @Override
        public Object deserializeKey(String key, DeserializationContext context) throws IOException {
          return form.read(key, context);
        }
      });
    }
  }

  private static void refuseFormat(JsonFormat.Value format, DatabindContext context, Class<?> type)
      throws JsonMappingException {
    if (format.hasPattern() || format.hasShape() && format.getShape() != JsonFormat.Shape.STRING) {
      context.reportBadDefinition(type, "@JsonFormat of a " + type.getName()
          + " needs the module of jackson-datatype-jsr310 at DatabindCodec.mapper()");
    }
  }

  private static final class Serializer<T> extends StdScalarSerializer<T> implements ContextualSerializer {
    private static final long serialVersionUID = 1L;

    Serializer(Class<T> type) {
      super(type);
    }

    @Override
    public JsonSerializer<?> createContextual(SerializerProvider provider, BeanProperty property)
        throws JsonMappingException {
      refuseFormat(findFormatOverrides(provider, property, handledType()), provider, handledType());
      return this;
    }

    @Override
    public void serialize(T value, JsonGenerator json, SerializerProvider provider) throws IOException {
      json.writeString(value.toString());
    }
  }

  private static final class Deserializer<T> extends StdScalarDeserializer<T> implements ContextualDeserializer {
    private static final long serialVersionUID = 1L;

    private final Form<T> form;

    Deserializer(Form<T> form) {
      super(form.type());
      this.form = form;
    }

    @Override
    public JsonDeserializer<?> createContextual(DeserializationContext context, BeanProperty property)
        throws JsonMappingException {
      refuseFormat(findFormatOverrides(context, property, handledType()), context, handledType());
      return this;
    }

    @Override
    public T deserialize(JsonParser parser, DeserializationContext context) throws IOException {
      return form.read(parser.getText(), context); // the first token of an array or an object is no time either
    }
  }
}
