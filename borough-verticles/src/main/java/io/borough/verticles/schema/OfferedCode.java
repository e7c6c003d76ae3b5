package io.borough.verticles.schema;

import io.borough.impl.schema.ActorSchema;
import io.borough.impl.service.ActorCalls.DeclaredState;
import io.borough.impl.stream.Digests;
import io.borough.verticles.handler.Deployment.Actors;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The code that is accepted or refused as a whole: everything that a node starts with, or one later deployment.
 *
 * @param actors by their patterns
 * @param outline null when the candidate is not all that its node starts with
 * @param parts the stored forms of both
 * @param state what the actors declare, by their patterns
 */
record OfferedCode(Map<String, ActorSchema> actors, Outline outline, List<Part> parts,
    Map<String, List<DeclaredState>> state) {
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

  static OfferedCode of(Map<String, ActorSchema> actors, Outline outline) {
    List<Part> parts = new ArrayList<>();
    actors.forEach((pattern, schema) -> parts.add(Part.of(pattern, SchemaJson.write(schema))));
    if (outline != null) {
      parts.add(Part.of(OUTLINE, outline.toJson()));
    }
    return new OfferedCode(actors, outline, parts, Map.of());
  }

  /** Adds the codecs with which the check reads stored entries. */
  OfferedCode withStateOf(Set<Actors> deployments) {
    return new OfferedCode(actors, outline, parts, deployments.stream().filter(each -> each.schema() != null)
        .collect(Collectors.toMap(Actors::pattern, Actors::state, (first, same) -> first)));
  }

  static String digestOf(String subject, JsonObject json) {
    byte[] named = (subject + "\n" + json.encode()).getBytes(StandardCharsets.UTF_8);
    return HexFormat.of().formatHex(Digests.sha256().digest(named), 0, 16);
  }
}
