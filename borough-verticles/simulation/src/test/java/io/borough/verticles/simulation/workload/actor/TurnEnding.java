package io.borough.verticles.simulation.workload.actor;

import static io.borough.verticles.simulation.workload.actor.WatchedActors.GET;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.SUBSCRIBE;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.slow;

import io.borough.Payload;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.verticles.simulation.workload.actor.WatchedActors.Script;
import io.vertx.core.Future;
import io.vertx.core.VertxException;
import io.vertx.core.buffer.Buffer;

/** The ways in which a turn can end, with what its caller gets. A refusal's message is the value that it has found. */
enum TurnEnding {
  WRITE(null, true),
  LARGE_REPLY(null, true),
  STREAM(null, true),
  NO_WRITE(null, true),
  REFUSAL(ErrorCode.HANDLER_REFUSED, true),
  REFUSAL_AFTER_WRITE(ErrorCode.HANDLER_REFUSED, false),
  ABORT(ErrorCode.HANDLER_REFUSED, false),
  THROW(ErrorCode.TURN_FAILED, false),
  REFUSAL_OF_ANOTHER(ErrorCode.TURN_FAILED, false),
  NULL_FUTURE(ErrorCode.TURN_FAILED, false),
  LATE_REPLY(ErrorCode.TURN_FAILED, false),
  UNSENDABLE_REPLY(ErrorCode.PAYLOAD_TOO_LARGE, false),
  UNSTORABLE_REPLY(ErrorCode.PAYLOAD_TOO_LARGE, false);

  /** The {@code turnTimeoutMs} that a late reply exceeds. */
  static final long TIMEOUT_MS = 500;
  static final String REASON = "REFUSED";

  final ErrorCode failure; // null for a reply
  final boolean keepsActor;

  TurnEnding(ErrorCode failure, boolean keepsActor) {
    this.failure = failure;
    this.keepsActor = keepsActor;
  }

  boolean takesEffect() {
    return failure == null && this != NO_WRITE;
  }

  /** Returns the turn, which sets the value if it writes at all. */
  Script script(String value) {
    return (actor, call) -> {
      String found = actor.value();
      if (!keepsActor) {
        actor.spoil();
      }
      if (this != NO_WRITE && this != REFUSAL && this != THROW && this != ABORT) {
        actor.write(call, value);
      }
      return switch (this) {
        case WRITE, NO_WRITE -> Future.succeededFuture(Payload.of(found));
        case LARGE_REPLY -> Future.succeededFuture(padded(Payload.of(found), 2_000)); // too large for a session
        case STREAM -> SUBSCRIBE.run(actor, call).map(reply -> withBody(found, reply));
        case REFUSAL, REFUSAL_AFTER_WRITE -> Future.failedFuture(new HandlerException(409, REASON, found));
        case ABORT -> SUBSCRIBE.run(actor, call)
            .andThen(ignored -> ((Turn) call).abort(new HandlerException(409, REASON, found)));
        case THROW -> throw new VertxException("the turn throws", true);
        case REFUSAL_OF_ANOTHER -> Future.failedFuture(HandlerException.received(409, REASON, found, null));
        case NULL_FUTURE -> null;
        case LATE_REPLY -> slow(TIMEOUT_MS + 2 * ActorDrill.PROMPT_MS, GET).run(actor, call)
            .compose(late -> SUBSCRIBE.run(actor, call));
        case UNSENDABLE_REPLY -> SUBSCRIBE.run(actor, call).map(reply -> padded(reply, 65 << 10));
        case UNSTORABLE_REPLY -> Future.succeededFuture(Payload.of(Buffer.buffer(new byte[257 << 10])));
      };
    };
  }

  private static Payload withBody(String body, Payload reply) {
    return Payload.of(body).stream(WatchedActors.STREAM, reply.stream(WatchedActors.STREAM));
  }

  static Payload padded(Payload reply, int bytes) {
    reply.headers().set("padding", "x".repeat(bytes));
    return reply;
  }
}
