package io.borough.verticles.actor.data;

import io.borough.impl.schema.OldForms;
import io.vertx.core.Context;
import io.vertx.core.Future;

/** Compares the actors of a partition with the schemas that the cluster remembers. Thread: any. */
@FunctionalInterface
public interface OldFormsSource {
  /**
   * Returns the forms that the actors would misread, or fails with {@code UNAVAILABLE}.
   *
   * @param origin the version at which the partition's migrations began
   * @param context on which the future completes
   */
  Future<OldForms> of(String partition, int origin, Context context);
}
