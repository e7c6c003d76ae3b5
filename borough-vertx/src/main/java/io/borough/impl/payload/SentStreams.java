package io.borough.impl.payload;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.impl.flow.Reading;
import io.borough.impl.flow.Sources;
import io.vertx.core.Future;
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

  /**
   * Refuses a payload, which may be null, with a {@linkplain Reading spent} stream.
   *
   * @return null when the payload may be sent. Otherwise it must be checked again once the future has succeeded
   */
  static Future<Void> requireUnspent(Payload payload) {
    if (payload != null) {
      for (String name : payload.streamNames()) {
        Reading reading = Reading.of(payload.stream(name), "the stream " + name);
        if (reading.isDoubtfulFile()) {
          return reading.examine("the stream " + name);
        }
      }
    }
    return null;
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
