package io.borough.examples.delivery;

import io.borough.workflows.Workflow;
import io.vertx.core.Future;
import java.util.List;

/** A workflow whose result tells for which user each of its steps has run. */
public interface Delivery extends Workflow<Delivery.Parcel, Delivery.Receipt> {
  /** The input. */
  record Parcel(String address, int grams) {}

  /** The result, with the principals of the steps in their order. */
  record Receipt(Parcel parcel, String signature, List<String> users) {}

  /** The tasks. */
  interface Courier {
    Future<String> user();
  }

  /** Gives the signal that the run waits for before its last step. */
  Future<Void> sign(String signature);

  /** Returns the caller's name. A run calls it as a step. */
  Future<String> user();

  /** Fails its turn, which evicts the actor. */
  Future<Void> jam();
}
