package io.borough.verticles.schema;

import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.SchemaJson;
import io.borough.impl.stream.Digests;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * The code that is accepted or refused as a whole: everything that a node starts with, or one later deployment.
 *
 * @param actors by their patterns
 * @param outline null when the candidate is not all that its node starts with
 * @param parts the stored forms of both
 */
record Candidate(Map<String, ActorSchema> actors, Outline outline, List<Part> parts) {
  /** The subject of outlines, which is no valid pattern. */
  static final String OUTLINE = "";

  /**
   * A schema or an outline as it is stored.
   *
   * @param subject a pattern, or {@link #OUTLINE}
   * @param digest identifies the subject and the JSON
   */
  record Part(String subject, Buffer json, String digest) {
    static Part of(String subject, JsonObject json) {
      return new Part(subject, json.toBuffer(), digestOf(subject, json));
    }
  }

  static Candidate of(Map<String, ActorSchema> actors, Outline outline) {
    List<Part> parts = new ArrayList<>();
    actors.forEach((pattern, schema) -> parts.add(Part.of(pattern, SchemaJson.write(schema))));
    if (outline != null) {
      parts.add(Part.of(OUTLINE, outline.toJson()));
    }
    return new Candidate(actors, outline, parts);
  }

  static String digestOf(String subject, JsonObject json) {
    byte[] named = (subject + "\n" + json.encode()).getBytes(StandardCharsets.UTF_8);
    return HexFormat.of().formatHex(Digests.sha256().digest(named), 0, 16);
  }
}
