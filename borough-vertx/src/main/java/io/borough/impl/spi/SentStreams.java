package io.borough.impl.spi;

import io.borough.Payload;
import io.borough.error.BoroughException;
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

  /** Has a payload get the reports of the copy that is sent in its place. */
  static void forward(Payload copy, Payload original) {
    if (copy instanceof SentStreams streams) {
      for (String name : original.streamNames()) {
        streams.outcomeOf(name).whenComplete((ended, failure) -> report(original, name, failure));
      }
    }
  }
}
