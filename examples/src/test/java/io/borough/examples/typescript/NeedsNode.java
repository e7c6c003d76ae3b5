package io.borough.examples.typescript;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Optional;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Marks a test class that uses a {@link NodeProject}. Without Node.js 26 and the packages the class is skipped, and one
 * line says so. With {@code -Dborough.requireNode=true} the class fails instead.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsNode.Condition.class)
public @interface NeedsNode {
  /** Looks for the program and the packages. */
  final class Condition implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      Optional<String> missing = context.getTestMethod().isPresent() ? Optional.empty() : NodeProject.missing();
      if (missing.isEmpty()) {
        return ConditionEvaluationResult.enabled("Node.js and the packages are installed");
      }
      String reason = "found no " + missing.get();
      if (Boolean.getBoolean("borough.requireNode")) {
        throw new IllegalStateException("borough.requireNode is set, but the test " + reason);
      }
      System.out.println("Skipped the test " + context.getRequiredTestClass().getSimpleName() + ": " + reason);
      return ConditionEvaluationResult.disabled(reason);
    }
  }
}
