package io.borough.junit5;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.flow.FedStream;
import io.borough.impl.flow.Sources;
import io.borough.impl.payload.SentStreams;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The replies of one call's rehearsals. Nobody reads their streams, so a publisher, a channel's writer or a file would
 * wait for ever. Thread: any.
 */
final class RehearsedReplies {
  private final List<Payload> replies = new CopyOnWriteArrayList<>();

  /** Notes the reply of a rehearsal, and returns the outcome, which may be null. */
  <T> Future<T> watch(Future<T> outcome) {
    return outcome == null ? null : outcome.onSuccess(result -> {
      if (result instanceof Payload reply) {
        replies.add(reply);
      }
    });
  }

  /** Ends the streams that the result of the run that counts lacks: a test may give one stream to every run. */
  <T> void discardBeside(T counted) {
    for (Payload reply : replies) {
      for (String name : reply.streamNames()) {
        if (!(counted instanceof Payload sent && haveOneSource(reply.stream(name), sent.stream(name)))) {
          discard(reply, name);
        }
      }
    }
  }

  private static boolean haveOneSource(ReadStream<?> rehearsed, ReadStream<?> sent) {
    FedStream origin = FedStream.originOf(rehearsed);
    return rehearsed == sent || origin != null && origin == FedStream.originOf(sent);
  }

  private static void discard(Payload reply, String name) {
    BoroughException cause = ErrorCode.STREAM_RESET.failure("the strict mode has discarded the reply with this stream");
    if (FedStream.originOf(reply.stream(name)) != null) { // any other stream may wrap the source of the one that counts
      Sources.release(reply.stream(name), cause);
    }
    SentStreams.report(reply, name, cause);
  }
}
