package io.borough.testing;

import io.borough.impl.invariant.Invariants;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test if any thread has broken one of the {@link Invariants} meanwhile, and a class if that has happened in
 * its tear-down. Of classes that run side by side the first to end a test fails; the stack shows the real origin.
 *
 * <p>{@link UnitTest}, {@link NodeTest} and {@link ProcessTest} register this extension. Thread: any.
 */
public final class BrokenInvariants implements BeforeAllCallback, AfterEachCallback {
  /** Runs code that is meant to break invariants on the calling thread, and returns their messages. No test fails. */
  public static List<String> during(Runnable code) {
    List<AssertionError> errors = new ArrayList<>();
    Invariants.Observer former = Invariants.observer();
    Invariants.observe(errors::add);
    try {
      code.run();
    } catch (AssertionError error) {
      if (!errors.contains(error)) {
        throw error;
      }
    } finally {
      Invariants.observe(former);
    }
    return errors.stream().map(AssertionError::getMessage).toList();
  }

  /** A store closes its values in reverse order, so these checks follow the stop of the nodes that tests share. */
  @Override
  public void beforeAll(ExtensionContext context) {
    for (ExtensionContext scope : List.of(context.getRoot(), context)) {
      scope.getStore(ExtensionContext.Namespace.create(BrokenInvariants.class))
          .computeIfAbsent(scope.getUniqueId(), id -> Invariants::throwIfBroken, AutoCloseable.class);
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Invariants.throwIfBroken();
  }
}
