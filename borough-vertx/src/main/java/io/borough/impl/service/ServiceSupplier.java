package io.borough.impl.service;

import io.borough.PartitionActor;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Creates the actors of a typed service, and tells its methods without creating one.
 *
 * @param methods the names of the interface's methods
 */
public record ServiceSupplier(Supplier<? extends PartitionActor> actors, Set<String> methods,
    Class<?> service) implements Supplier<PartitionActor>, DescribedActors {
  @Override
  public PartitionActor get() {
    return actors.get();
  }
}
