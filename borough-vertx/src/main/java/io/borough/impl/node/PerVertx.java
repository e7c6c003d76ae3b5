package io.borough.impl.node;

import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Shareable;
import java.util.function.Supplier;

/** Keeps one object of a class for each Vert.x, for as long as that Vert.x is reachable. Thread: any. */
final class PerVertx {
  private static final String MAP = "borough.perVertx";

  private PerVertx() {}

  /** Returns the object of a class that belongs to a Vert.x; the first call creates it. */
  static <T extends Shareable> T get(Vertx vertx, Class<T> type, Supplier<T> create) {
    return type.cast(vertx.sharedData().<String, Shareable>getLocalMap(MAP)
        .computeIfAbsent(type.getName(), name -> create.get()));
  }
}
