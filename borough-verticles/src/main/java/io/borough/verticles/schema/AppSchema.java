package io.borough.verticles.schema;

import io.borough.impl.schema.ActorSchema;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The schema of all that a node deploys.
 *
 * @param actors by their patterns
 * @param tasks the stored names
 * @param taskTypes has the tasks of interfaces as its methods
 */
public record AppSchema(Map<String, ActorSchema> actors, Set<String> tasks, ActorSchema taskTypes) {
  /** Copies and sorts. */
  public AppSchema {
    actors = Collections.unmodifiableMap(new TreeMap<>(actors));
    tasks = Collections.unmodifiableSet(new TreeSet<>(tasks));
  }
}
