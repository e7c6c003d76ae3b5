package io.borough.verticles.bench;

import io.borough.Borough;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Supplier;

/** The measured cluster. Thread: see each method. */
interface BenchTarget extends AutoCloseable {
  /** Returns a step that runs an operation; steps run on {@link #context()}. */
  LoadGenerator.Step step(Operation operation);

  /**
   * Writes entries of one partition as one batch; on {@link #context()}.
   *
   * @param entry the first entry; after the last entry of the partition the batch continues with its first
   */
  Future<?> write(int entry, int count);

  /** Runs a closed loop of gets on the node that leads a partition; any thread. */
  Future<Measurement> localGets(int inFlight, double seconds, int minOperations);

  /** Measures beside the operation's view, and adds its lag or its size to the result; blocks. */
  default JsonObject withView(Operation operation, Supplier<JsonObject> measure) {
    throw new UnsupportedOperationException("a view cannot be declared over HTTP");
  }

  /** Returns the client node that calls the cluster; null over HTTP. */
  default Borough client() {
    return null;
  }

  /** Returns the bytes on each node's heap that have survived a collection; none over HTTP. Blocks. */
  default List<Long> survivingHeapBytes() {
    return List.of();
  }

  /** Begins to count what the nodes use, and returns what ends it. Both block. */
  default Supplier<Counts> beginCounts() {
    throw new UnsupportedOperationException("threads cannot be counted over HTTP");
  }

  /** Returns the event loop of the driver. */
  Context context();

  /** Returns the resource usage of the nodes; 0 when they are not children of this process. */
  ProcessUsage usage();

  /** Returns the number of nodes that {@link #usage()} covers, or 0. */
  int nodes();

  /** Describes the cluster for the report. */
  JsonObject describe();

  @Override
  void close();
}
