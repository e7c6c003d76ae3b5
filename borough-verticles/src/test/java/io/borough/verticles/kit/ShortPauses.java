package io.borough.verticles.kit;

import io.borough.impl.probe.Probes;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;

/** Gives real nodes the shortest value that the simulation gives a pause, where no option sets that pause. */
public final class ShortPauses implements Probes.Observer {
  /** The pause before a shard removes the marks of messages. */
  public static final String MARK_SWEEPS = "the milliseconds between sweeps of marks";

  /** The pause between two surveys of a shard's outboxes. */
  public static final String QUEUE_SURVEYS = "the milliseconds between surveys";

  private final String pause;

  private ShortPauses(String pause) {
    this.pause = pause;
  }

  /** Shortens one pause on all event loops of a Vert.x, for the nodes that start on it afterwards. */
  public static void on(Vertx vertx, String pause) {
    ((VertxInternal) vertx).nettyEventLoopGroup()
        .forEach(loop -> loop.execute(() -> Probes.observe(new ShortPauses(pause))));
  }

  @Override
  public void reached(String event) {}

  @Override
  public long limit(String name, long usual, long least) {
    return name.equals(pause) ? least : usual;
  }
}
