package io.borough.testing;

import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.codec.Codec;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;

/**
 * The stored row of a workflow's run that an earlier release has begun under {@code WorkflowDeclaration.of} or with
 * the keys of level 13, and that has no step yet. This build continues such a run. The run has the version 1.
 */
public enum InferredRow {
  OF_LEVEL_12("", "deadline"),
  IDS_BY_POSITION(",\"level\":13,\"idsByPosition\":true", "deadline"),
  IDS_BY_ARGUMENTS(",\"level\":13", "run:deadline"),
  NAMED_WITH_FORMER_KEYS(",\"level\":1000,\"idsByPosition\":true", "deadline");

  private final String rules;
  private final String deadlineTimer;

  InferredRow(String rules, String deadlineTimer) {
    this.rules = rules;
    this.deadlineTimer = deadlineTimer;
  }

  /** Returns the value of the key {@code :run}. */
  public Buffer of(String id, Instant started) {
    return Buffer.buffer("""
        {"format":1,"id":"%s","version":1,"state":"RUNNING","number":0,"started":"%s"%s}"""
        .formatted(id, started, rules));
  }

  /** Does as the other form, for a run without a deadline. */
  public Future<Void> start(ServiceActor workflow, Turn turn, Object input) {
    return start(workflow, turn, input, null);
  }

  /**
   * Stores such a run in a partition that has none, and has the workflow's actor load and continue it. Call this from
   * the actor's {@code start}, for a request or a message.
   *
   * @param deadline null for none
   */
  public Future<Void> start(ServiceActor workflow, Turn turn, Object input, Duration deadline) {
    Instant now = turn.now().truncatedTo(ChronoUnit.MILLIS);
    JsonObject row = of(idOfRun(turn), now).toJsonObject();
    if (deadline != null) {
      row.put("deadline", now.plus(deadline).toString());
      turn.setTimer(deadlineTimer, now.plus(deadline), null);
    }
    turn.put(Buffer.buffer(":input"), encode(input.getClass(), input));
    turn.put(Buffer.buffer(":run"), row.toBuffer());
    Timer checkup = new Timer("version-1", now, null, Payload.of(""), 0, null, null);
    return workflow.activate(turn).compose(_ -> workflow.timer(turn, checkup));
  }

  private static <T> Buffer encode(Class<T> type, Object value) {
    return Codec.of(type).encode(type.cast(value));
  }

  /** Returns the id that those releases give a run which this turn starts. */
  private static String idOfRun(Turn turn) {
    String cause = turn.sender() != null ? "message " + turn.id()
        : "request " + turn.now() + " " + turn.revision() + " " + turn.id();
    try {
      byte[] text = (cause + "\n" + turn.partition()).getBytes(StandardCharsets.UTF_8);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text), 0, 16);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
