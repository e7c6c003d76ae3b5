package io.borough.junit5;

import io.borough.impl.invariant.Invariants;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Fails a test, or a class after its cluster has stopped, if a node has broken one of the {@link Invariants}. */
final class InvariantCheck implements BeforeAllCallback, AfterEachCallback {
  @Override
  public void beforeAll(ExtensionContext context) {
    AutoCloseable check = Invariants::throwIfBroken;
    context.getStore(ExtensionContext.Namespace.GLOBAL).put(InvariantCheck.class, check);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Invariants.throwIfBroken();
  }
}
