package io.borough.workflows.impl;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.borough.codec.Codec;
import io.borough.workflows.WorkflowFailure;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;

/**
 * The JSON object of a run, a step or a settlement. Its fields are written by name, so that the settings of an
 * application's mapper cannot change the format.
 *
 * @param fields all but the result
 * @param result the text of the field {@code result}, or null when it is absent. It is never decoded here, so a replay
 *     reads the same bytes before and after an eviction
 */
public record RecordJson(JsonObject fields, Buffer result) {
  /** A result may be nested as deeply as Jackson allows, and here it lies one level deeper. */
  private static final JsonFactory PARSERS = JsonFactory.builder().streamReadConstraints(
      StreamReadConstraints.builder().maxNestingDepth(StreamReadConstraints.DEFAULT_MAX_DEPTH + 1).build()).build();

  public RecordJson(Buffer result) {
    this(new JsonObject(), result);
  }

  /** Reads an object, or throws {@link IllegalArgumentException}. */
  public static RecordJson read(Buffer json) {
    try (JsonParser parser = PARSERS.createParser(json.getBytes())) {
      parser.nextToken();
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        boolean isResult = parser.currentName().equals("result");
        parser.nextToken();
        int start = (int) parser.currentTokenLocation().getByteOffset();
        parser.skipChildren().finishToken();
        if (isResult) {
          int end = (int) parser.currentLocation().getByteOffset();
          Buffer others = json.getBuffer(0, start).appendString("null").appendBuffer(json, end, json.length() - end);
          return new RecordJson(Codec.json().decode(others), json.getBuffer(start, end));
        }
      }
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    return new RecordJson(Codec.json().decode(json), null);
  }

  public Buffer toBuffer() {
    Buffer json = fields.toBuffer();
    return result == null ? json
        : json.getBuffer(0, json.length() - 1).appendString(",\"result\":").appendBuffer(result).appendString("}");
  }

  /** Adds a number, a flag, a text, a time, a constant or a failure, unless it is null, 0 or false. */
  public <T> RecordJson with(String name, T value) {
    if (value instanceof WorkflowFailure failure) {
      fields.put(name, new RecordJson(null).with("step", failure.step()).with("status", failure.status())
          .with("reason", failure.reason()).with("message", failure.message()).with("body", failure.body()).fields);
    } else if (value instanceof Instant || value instanceof Enum<?>) {
      fields.put(name, value.toString());
    } else if (value != null && !value.equals(0) && !value.equals(false)) {
      fields.put(name, value);
    }
    return this;
  }

  public String required(String name) {
    return Objects.requireNonNull(fields.getString(name), () -> "the field " + name + " is missing");
  }

  public Instant time(String name) {
    String text = fields.getString(name);
    return text == null ? null : Instant.parse(text);
  }

  public WorkflowFailure failure(String name) {
    JsonObject json = fields.getJsonObject(name);
    return json == null ? null : new WorkflowFailure(json.getString("step"), json.getInteger("status", 0),
        json.getString("reason"), json.getString("message", ""), json.getJsonObject("body"));
  }
}
