package io.borough.verticles.metrics;

import io.borough.impl.log.EscapingLog;
import io.borough.impl.reflect.PrivateFields;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.micrometer.impl.MicrometerMetrics;

/** Finds the registry in which the application's Vert.x has its metrics. */
public final class ApplicationRegistry {
  private ApplicationRegistry() {}

  /**
   * Returns the Micrometer registry of a Vert.x.
   *
   * @param vertx the application's, or null
   * @return null when the Vert.x has no metrics, or others, or when vertx-micrometer-metrics is not on the class path
   */
  public static MeterRegistry of(Vertx vertx) {
    try {
      return vertx == null ? null : Found.in(vertx);
    } catch (IllegalAccessError e) {
      new EscapingLog(ApplicationRegistry.class).warn("The node's metrics are not in the registry of Vert.x. Start Java"
          + " with --add-exports=io.vertx.metrics.micrometer/io.vertx.micrometer.impl="
          + PrivateFields.nameOf(ApplicationRegistry.class.getModule()));
      return null;
    } catch (LinkageError e) { // the library is optional, and is not there
      return null;
    }
  }

  /** Alone knows the library, so that {@link ApplicationRegistry} loads without it. */
  private static final class Found {
    /** The public {@code BackendRegistries} finds a registry by a name, and no Vert.x tells which name it has. */
    static MeterRegistry in(Vertx vertx) {
      return ((VertxInternal) vertx).metrics() instanceof MicrometerMetrics metrics ? metrics.registry() : null;
    }
  }
}
