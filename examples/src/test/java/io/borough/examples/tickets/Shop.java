package io.borough.examples.tickets;

import io.borough.Borough;
import io.vertx.core.Future;

/** A release of the ticket shop. */
public interface Shop {
  /** Gives a data node the shop's task, view and services. */
  Future<?> deploy(Borough node);
}
