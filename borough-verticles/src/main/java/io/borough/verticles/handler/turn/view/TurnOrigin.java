package io.borough.verticles.handler.turn.view;

import io.borough.DeadLetter;
import io.borough.TaskResult;
import io.borough.Timer;

/** What an actor is told about a turn without a caller. Each method is that of {@link io.borough.Turn}. */
public interface TurnOrigin {
  /** The origin of a request's turn. */
  TurnOrigin REQUEST = new TurnOrigin() {};

  default String id() {
    return null;
  }

  default Timer timer() {
    return null;
  }

  default TaskResult taskResult() {
    return null;
  }

  default String sender() {
    return null;
  }

  default DeadLetter undelivered() {
    return null;
  }
}
