package io.borough.impl.service;

/** A supplier of actors that knows their typed service without creating one. */
public interface DescribedActors {
  /** Returns the interface of the service; null when the actors have none. */
  Class<?> service();
}
