package io.borough.impl.payload;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.flow.FedStream;
import io.borough.impl.flow.Sources;
import java.util.concurrent.CompletableFuture;

/** The side of a payload by which a node completes {@link Payload#sent}. Thread: any. */
public interface SentStreams {
  /** Returns the outcome of one of the payload's streams. */
  CompletableFuture<Void> outcomeOf(String name);

  /** Reports that a stream has ended with a failure, or null. Only the first report counts. */
  static void report(Payload payload, String name, Throwable failure) {
    if (payload instanceof SentStreams streams) {
      if (failure == null) {
        streams.outcomeOf(name).complete(null);
      } else {
        streams.outcomeOf(name).completeExceptionally(failure);
      }
    }
  }

  /** Ends the streams of a request, which may be null, that failed before its first attempt. Returns the failure. */
  static BoroughException unsent(Payload payload, BoroughException failure) {
    if (payload != null) {
      for (String name : payload.streamNames()) {
        Sources.giveBack(payload.stream(name), failure);
        report(payload, name, failure);
      }
    }
    return failure;
  }

  /** Refuses a payload, which may be null, whose items a former request has used up: they would never end again. */
  static void requireUnspent(Payload payload) {
    if (payload instanceof SentStreams streams) {
      for (String name : payload.streamNames()) {
        if (payload.stream(name) instanceof FedStream && streams.outcomeOf(name).isDone()) {
          throw ErrorCode.INVALID_ARGUMENT.failure(
              "the stream " + name + " was sent before: a retry needs a new payload with a new stream");
        }
      }
    }
  }

  /** Has a payload get the reports of the copy that is sent in its place. */
  static void forward(Payload copy, Payload original) {
    if (copy instanceof SentStreams streams) {
      for (String name : original.streamNames()) {
        streams.outcomeOf(name).whenComplete((ended, failure) -> report(original, name, failure));
      }
    }
  }
}
