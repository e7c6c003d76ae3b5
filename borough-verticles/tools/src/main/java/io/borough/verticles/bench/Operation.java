package io.borough.verticles.bench;

/** The operation to measure. */
public enum Operation {
  /** Puts one entry, durable on a majority of the replicas. */
  PUT("operations"),
  /** Puts one entry that expires after a minute. */
  PUTTTL("operations"),
  /** Gets one entry, linearizable. */
  GET("operations"),
  /** Randomly puts or gets one entry. */
  MIXED("operations"),
  /** Puts many entries of a partition in one atomic batch. */
  BATCH("entries"),
  /** Sends a request to a handler that echoes it. */
  REQUEST("operations"),
  /** Counts in a partition by a turn: a get, a put and the reply in one entry of the log. */
  TURN("operations"),
  /** Counts by a turn while a view follows the counters. */
  VIEWTURN("operations"),
  /** Counts by a turn while a view with totals follows the counters. */
  TOTALTURN("operations"),
  /** Reads the total of a view that has a row for every entry. */
  TOTAL("operations"),
  /** Reads such a counter by its actor's memory, linearizable. */
  READTURN("operations"),
  /** Counts in a partition by a get and a compare-and-put. Only the attempts that succeed are units. */
  CAS("operations"),
  /** Sets a timer for now by a turn, and waits until the timer's own turn has taken effect. */
  TIMER("operations"),
  /** Transfers between two accounts by a message, and waits until the receiver's turn has taken effect. */
  SEND("operations"),
  /** Transfers likewise, always to the same account. */
  FANIN("operations"),
  /** Starts a task whose function returns at once, and waits until the turn of its result has taken effect. */
  TASK("operations"),
  /** Streams bytes to a handler that reads them all. */
  STREAM("bytes"),
  /** Reads a whole partition in order. */
  SCAN("entries"),
  /** Gets one entry in the handler of its partition, on the node that leads it; linearizable. */
  LOCALGET("operations"),
  /** Reads a put of every entry from a feed, after a cursor from before these puts. */
  CATCHUP("changes"),
  /** Delivers puts of a steady rate to feeds, each of which counts as one operation in flight. */
  WATCH("changes"),
  /** Adds to a service's cart of ten products, a declared value in JSON, and gets its content back. */
  CART("operations"),
  /** Adds to such a cart on an event loop. */
  LOOPCART("operations"),
  /** Reads such a cart by a shared method. */
  READCART("operations"),
  /** Gets and puts a row of a service's table. */
  ROW("operations"),
  /** Counts in a service's declared value. */
  COUNT("operations"),
  /** Counts likewise, with a request id of the caller. */
  COUNTID("operations"),
  /** Counts likewise through a gateway, without a request id. */
  HTTPCOUNT("operations"),
  /** Counts likewise through a gateway, with a request id, as the TypeScript client does. */
  HTTPCOUNTID("operations"),
  /** Counts likewise in the next of a million partitions, which has no actor in memory. */
  MILLION("operations"),
  /** Transfers by a message that calls a service's method, and waits until the receiver's turn has taken effect. */
  TRANSFER("operations"),
  /** Starts a workflow of three blocking steps, and waits for its result. */
  WORKFLOW("operations"),
  /** Does nothing. The idle nodes, which every benchmark measures last, get the whole warm-up and length. */
  IDLE("seconds");

  private final String unit;

  Operation(String unit) {
    this.unit = unit;
  }

  /** Returns the unit that is counted. */
  public String unit() {
    return unit;
  }

  /** Returns whether the entries must exist before. */
  boolean reads() {
    return this == GET || this == MIXED || this == SCAN || this == LOCALGET || this == TOTAL;
  }

  /** Returns whether the operation is one of {@link ServiceOperations}. */
  boolean callsService() {
    return switch (this) {
      case CART, LOOPCART, READCART, ROW, COUNT, COUNTID, HTTPCOUNT, HTTPCOUNTID, MILLION, TRANSFER, WORKFLOW -> true;
      default -> false;
    };
  }

  /** Returns whether a view is kept during the measurement. */
  boolean hasView() {
    return this == VIEWTURN || this == TOTALTURN || this == TOTAL;
  }

  /** Returns whether the operation can run over HTTP. */
  public boolean overHttp() {
    return this == PUT || this == GET || this == MIXED || this == BATCH || this == REQUEST;
  }
}
