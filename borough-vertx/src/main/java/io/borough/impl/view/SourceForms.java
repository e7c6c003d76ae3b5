package io.borough.impl.view;

import io.borough.impl.schema.OldForms;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Set;

/** Tells a view which entries of its partitions the node's code would misread. Thread: any. */
@FunctionalInterface
public interface SourceForms {
  /** Of a node without actors. */
  SourceForms NONE = (partitions, context) -> Future.succeededFuture(Map.of());

  /** Returns the forms by the partitions that have actors on this node, and completes on a context. */
  Future<Map<String, OldForms>> of(Set<String> partitions, Context context);
}
