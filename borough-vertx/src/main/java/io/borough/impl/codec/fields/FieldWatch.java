package io.borough.impl.codec.fields;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import io.borough.impl.codec.fields.ExpectedFields.Expected;
import java.io.IOException;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;

/**
 * Notes the fields of objects as their tokens pass, so that the check needs no second pass. An object is judged at its
 * last token, before a constructor can stumble over what is missing. Nested objects share one watch. Thread: one.
 */
public final class FieldWatch extends JsonParserDelegate {
  private static final int MAX_SHOWN_CHARS = 100;

  private int depth; // how many objects and arrays have begun since the watch has, less those that have ended
  private Frame frame; // the innermost watched object or value

  /** What has passed of one object, or of one whole value. */
  private static final class Frame {
    private final ExpectedFields fields; // null for a whole value
    private final int depth; // of its fields
    private final boolean complete;
    private boolean[] seen; // null while the fields come in their order, so that the count says which have
    private int seenCount;
    private int position = -1; // of the field that is being read, or -1 if that is none of the class's
    private NullRule whole = NullRule.NONE; // of a whole value
    private String unknown; // the first such name
    private Set<String> echoes; // null while there are none

    Frame(ExpectedFields fields, int depth, boolean complete) {
      this.fields = fields;
      this.depth = depth;
      this.complete = complete;
    }

    NullRule nulls() {
      return complete && position >= 0 ? fields.get(position).nulls() : whole;
    }

    boolean[] seen() {
      if (seen == null) {
        seen = new boolean[fields.size()];
        Arrays.fill(seen, 0, seenCount, true);
      }
      return seen;
    }
  }

  private FieldWatch(JsonParser parser) {
    super(parser);
  }

  /** Returns a parser for the value that begins at a parser's token, which refuses the nulls that a rule forbids. */
  public static JsonParser ofValue(JsonParser parser, NullRule nulls) throws IOException {
    if (!nulls.forbidsAny()) {
      return parser;
    }
    FieldWatch watch = new FieldWatch(parser);
    watch.frame = new Frame(null, 0, true);
    watch.frame.whole = nulls;
    watch.note(parser.currentToken());
    return watch;
  }

  /** Reads the object at, or within which, a parser stands. */
  static Object readObject(JsonParser parser, ExpectedFields fields, boolean complete, JsonDeserializer<?> reader,
      DeserializationContext context) throws IOException {
    FieldWatch watch = parser instanceof FieldWatch outer ? outer : new FieldWatch(parser);
    Frame own = new Frame(fields, watch.depth, complete);
    if (parser.hasToken(JsonToken.END_OBJECT)) {
      judge(own);
      return reader.deserialize(parser, context);
    }
    Frame enclosing = watch.frame;
    watch.frame = own;
    try {
      if (parser.hasToken(JsonToken.FIELD_NAME)) {
        watch.noteField(parser.currentName());
      }
      return reader.deserialize(watch, context);
    } finally {
      watch.frame = enclosing;
    }
  }

  @Override
  public JsonToken nextToken() throws IOException {
    return note(delegate.nextToken());
  }

  @Override
  public JsonToken nextValue() throws IOException {
    JsonToken token = nextToken();
    return token == JsonToken.FIELD_NAME ? nextToken() : token;
  }

  @Override
  public String nextFieldName() throws IOException {
    String name = delegate.nextFieldName();
    note(delegate.currentToken());
    return name;
  }

  @Override
  public boolean nextFieldName(SerializableString name) throws IOException {
    return name.getValue().equals(nextFieldName());
  }

  @Override
  public String nextTextValue() throws IOException {
    String text = delegate.nextTextValue();
    note(delegate.currentToken());
    return text;
  }

  @Override
  public JsonParser skipChildren() throws IOException {
    if (hasToken(JsonToken.START_OBJECT) || hasToken(JsonToken.START_ARRAY)) {
      delegate.skipChildren();
      depth--;
    }
    return this;
  }

  /** Stays short, and leaves all that is rare to other methods, so that the compiler inlines it. */
  private JsonToken note(JsonToken token) throws IOException {
    if (token == JsonToken.FIELD_NAME) {
      if (depth == frame.depth) {
        noteField(delegate.currentName());
      }
    } else if (token != null && (!token.isScalarValue() || token == JsonToken.VALUE_NULL)) {
      noteStructure(token);
    }
    return token;
  }

  private void noteStructure(JsonToken token) throws JsonMappingException {
    if (token.isStructStart()) {
      depth++;
    } else if (token.isStructEnd()) {
      if (depth-- == frame.depth && frame.seenCount < frame.fields.size()) {
        judge(frame);
      }
    } else if (frame.nulls().forbids(depth - frame.depth)) {
      String place = frame.fields == null ? "it"
          : "the field " + frame.fields.get(frame.position).name() + " of " + frame.fields.typeName();
      throw refusal(place + (depth == frame.depth ? " must not be null" : " must have no null among its items"));
    }
  }

  private void noteField(String name) {
    Frame object = frame;
    if (object.seen == null && object.fields.hasAt(object.seenCount, name)) {
      object.position = object.seenCount++;
    } else {
      noteOutOfOrder(object, name);
    }
  }

  private static void noteOutOfOrder(Frame object, String name) {
    object.position = object.fields.positionOf(name);
    if (object.position < 0) {
      if (object.unknown == null && object.fields.isUnknown(name)) {
        object.unknown = name;
      } else if (object.fields.isEcho(name)) {
        object.echoes = object.echoes == null ? new TreeSet<>() : object.echoes;
        object.echoes.add(name);
      }
    } else if (!object.seen()[object.position]) {
      object.seen[object.position] = true;
      object.seenCount++;
    }
  }

  /** Judges an object that lacks a field. */
  private static void judge(Frame object) throws JsonMappingException {
    ExpectedFields fields = object.fields;
    String unknown = object.unknown != null || object.echoes == null ? object.unknown
        : fields.firstLostEcho(object.echoes, object.seen());
    if (unknown != null) {
      String name = unknown.substring(0, Math.min(unknown.length(), MAX_SHOWN_CHARS));
      throw refusal(("%s has no field %s, and the JSON lacks its %s. If the name is not misspelt, mark a renamed"
          + " field @JsonProperty(\"%2$s\") or @JsonAlias(\"%2$s\"), or confirm a removal by"
          + " @JsonIgnoreProperties(\"%2$s\") on the class")
          .formatted(fields.typeName(), name, String.join(" and ", fields.missing(object.seen()))));
    }
    Expected lacking = object.complete ? fields.firstRequired(object.seen()) : null;
    if (lacking != null) {
      throw refusal("the required field " + lacking.name() + " of " + fields.typeName() + " is missing");
    }
  }

  /** Without a place in the text, which tells a caller less than the field does. */
  private static JsonMappingException refusal(String message) {
    return MismatchedInputException.from((JsonParser) null, (Class<?>) null, message);
  }
}
