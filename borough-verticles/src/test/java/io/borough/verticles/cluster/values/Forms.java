package io.borough.verticles.cluster.values;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIdentityReference;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.borough.Listing;
import io.borough.ServiceActor;
import io.borough.Subscribers;
import io.borough.verticles.cluster.values.Mirror.Circle;
import io.borough.verticles.cluster.values.Mirror.Figure;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** A service whose results are written in another form than their Java types suggest. */
interface Forms {
  Future<Fields> fields();

  Future<RawText> raw(String json);

  Future<ReadStream<RawText>> rawLines(String json);

  Future<Extensible> extensible(Extensible same);

  /** Has a field for each form. */
  final class Fields {
    private static final Size SIZE = new Size(1, 2);

    @JsonRawValue
    public String raw = "{\"a\":1}";
    public RawText rawValue = new RawText("[1]");
    public Digits digits = new Digits(1);
    public Count count = new Count(1);
    @JsonFormat(shape = JsonFormat.Shape.STRING)
    public Count countAsText = new Count(1);
    public Joined joined = new Joined();
    public Size size = SIZE;
    @JsonSerialize(using = ToStringSerializer.class)
    public Size sizeAsText = SIZE;
    @JsonSerialize(using = ToStringSerializer.class)
    public List<Integer> listAsText = List.of(1);
    @JsonSerialize(using = ToStringSerializer.class)
    public JsonObject objectAsText = new JsonObject();
    @JsonSerialize(using = ToStringSerializer.class)
    public Optional<Long> optionalAsText = Optional.of(1L);
    @JsonSerialize(contentUsing = ToStringSerializer.class)
    public List<Size> itemsAsText = List.of(SIZE);
    @JsonSerialize(as = Wide.class)
    public Panel narrowed = new Panel();
    @JsonSerialize(contentAs = Wide.class)
    public List<Panel> narrowedItems = List.of(new Panel());
    @JsonSerialize(nullsUsing = Dash.class)
    public Integer dash;
    @JsonFormat(with = JsonFormat.Feature.WRITE_SINGLE_ELEM_ARRAYS_UNWRAPPED)
    public List<String> single = List.of("a");
    @JsonFormat(shape = JsonFormat.Shape.STRING)
    public long[] longs = {1};
    @JsonFormat(shape = JsonFormat.Shape.BINARY)
    public UUID binary = new UUID(1, 2);
    @JsonIgnoreProperties(value = "width", allowSetters = true)
    public Size ignoring = SIZE;
    @JsonIncludeProperties("width")
    public Size including = SIZE;
    @JsonIdentityInfo(generator = ObjectIdGenerators.PropertyGenerator.class, property = "width")
    @JsonIdentityReference(alwaysAsId = true)
    public Size identity = SIZE;
    public Defaults defaults = new Defaults();
    public Filtered filtered = new Filtered(0);
    public Built built = new Built();
    public Accessors accessors = new Accessors();
    public Circle subtype = new Circle(1);
    @JsonTypeInfo(use = JsonTypeInfo.Id.NONE)
    public Figure unmarked = new Circle(1);
    public Existing existing = new Bare(1);
    public Marked markedList = new Marked();

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS, include = JsonTypeInfo.As.WRAPPER_ARRAY)
    public Size getMarkedByGetter() {
      return SIZE;
    }
  }

  record Size(int width, int height) {}

  record RawText(@JsonValue @JsonRawValue String json) {}

  record Digits(@JsonValue @JsonSerialize(using = ToStringSerializer.class) long value) {}

  record Count(@JsonValue long value) {}

  /** A list that is written as a text. */
  @SuppressWarnings("serial")
  final class Joined extends ArrayList<String> {
    @JsonValue
    String text() {
      return String.join(",", this);
    }
  }

  /** A list that is written with the name of its class. */
  @SuppressWarnings("serial")
  @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
  final class Marked extends ArrayList<Integer> {}

  class Wide {
    public int width;
  }

  final class Panel extends Wide {
    public int height;
  }

  final class Dash extends JsonSerializer<Object> {
    @Override
    public void serialize(Object value, JsonGenerator json, SerializerProvider provider) throws IOException {
      json.writeString("-");
    }
  }

  @JsonInclude(JsonInclude.Include.NON_DEFAULT)
  final class Defaults {
    public int count = 3;
  }

  record Filtered(@JsonInclude(value = JsonInclude.Include.CUSTOM, valueFilter = Zero.class) Integer count) {}

  record Zero() {
    @Override
    public boolean equals(Object other) {
      return Integer.valueOf(0).equals(other);
    }

    @Override
    public int hashCode() {
      return 0;
    }
  }

  /** Has other getters than its builder. */
  @JsonDeserialize(builder = Builder.class)
  final class Built {
    @JsonFormat(shape = JsonFormat.Shape.STRING)
    public int getCount() {
      return 1;
    }
  }

  final class Builder {
    public Builder withCount(int count) {
      return this;
    }

    public boolean isComplete() {
      return true;
    }

    public Built build() {
      return new Built();
    }
  }

  final class Accessors {
    @JsonFormat(shape = JsonFormat.Shape.STRING)
    public long getCount() {
      return 1;
    }

    @JsonFormat(shape = JsonFormat.Shape.NUMBER)
    public void setCount(long count) {}
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXISTING_PROPERTY, property = "kind")
  @JsonSubTypes(@JsonSubTypes.Type(name = "bare", value = Bare.class))
  interface Existing {}

  record Bare(int count) implements Existing {}

  /** Has the fields that it was given. */
  final class Extensible {
    private final JsonObject more = new JsonObject();

    @JsonAnyGetter
    Map<String, Object> more() {
      return more.getMap();
    }

    @JsonAnySetter
    void add(String name, Object value) {
      more.put(name, value);
    }
  }

  /** The service's actor. */
  final class Actor extends ServiceActor implements Forms {
    @Override
    public Future<Fields> fields() {
      return Future.succeededFuture(new Fields());
    }

    @Override
    public Future<RawText> raw(String json) {
      return Future.succeededFuture(new RawText(json));
    }

    @Override
    public Future<ReadStream<RawText>> rawLines(String json) {
      Subscribers<RawText> readers = new Subscribers<>();
      ReadStream<RawText> stream = readers.add(new Listing<>(List.of(new RawText(json)), false), 1);
      readers.end();
      return Future.succeededFuture(stream);
    }

    @Override
    public Future<Extensible> extensible(Extensible same) {
      return Future.succeededFuture(same);
    }
  }
}
