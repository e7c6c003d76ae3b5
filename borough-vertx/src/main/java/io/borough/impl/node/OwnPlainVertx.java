package io.borough.impl.node;

import io.borough.impl.node.ClientNode.VertxSource;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.tracing.TracingOptions;
import io.vertx.core.transport.Transport;

/**
 * A Vert.x without a cluster manager that a node opens when it starts and closes when it stops.
 *
 * <p>Thread: any. {@code open} must not be called while another call is in progress.
 */
public final class OwnPlainVertx implements VertxSource {
  // For the node's parts, half of the processors: Raft, the stores and the workers use the rest. With one loop per
  // verticle, each step of a single request would wake another thread. The transport may add loops for the handlers.
  private static final int EVENT_LOOPS = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

  private final Transport transport;
  private boolean tracing;
  private volatile Vertx opened;

  /** Creates a closed Vert.x with Vert.x's own transport. */
  public OwnPlainVertx() {
    this(Transport.NIO);
  }

  /** Creates a closed Vert.x with a transport, which makes its event loops. */
  public OwnPlainVertx(Transport transport) {
    this.transport = transport;
  }

  /** Sets, before the Vert.x is opened, whether it gets the tracer of the class path. */
  public OwnPlainVertx withTracing(boolean wanted) {
    tracing = wanted;
    return this;
  }

  /** Returns the options of each Vert.x that a node opens. */
  public static VertxOptions options() {
    FileSystemOptions files = new FileSystemOptions() // otherwise Vert.x creates a folder for files of the class path
        .setClassPathResolvingEnabled(false).setFileCachingEnabled(false);
    return new VertxOptions().setEventLoopPoolSize(EVENT_LOOPS).setFileSystemOptions(files);
  }

  @Override
  public Future<Vertx> open() {
    opened = Vertx.builder()
        .with(options().setTracingOptions(tracing ? new TracingOptions() : null))
        .withTransport(transport)
        .build();
    return Future.succeededFuture(opened);
  }

  @Override
  public boolean isOwn() {
    return true;
  }

  @Override
  public Future<Void> close() {
    Vertx closing = opened;
    opened = null;
    return closing == null ? Future.succeededFuture() : closing.close();
  }
}
