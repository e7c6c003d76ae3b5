package io.borough.verticles.kit.browser;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Marks a test class that starts a {@link Browser}. Without Chromium and its driver the class is skipped, and one line
 * says so. With {@code -Dborough.requireBrowser=true} the class fails instead.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsBrowser.Condition.class)
public @interface NeedsBrowser {
  /** Looks for the two programs. */
  final class Condition implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      List<String> missing = Stream.of(BrowserProgram.values()).filter(program -> program.find().isEmpty())
          .map(BrowserProgram::toString).toList();
      if (missing.isEmpty()) {
        return ConditionEvaluationResult.enabled("Chromium and its driver are installed");
      }
      String reason = "found no " + String.join(" and no ", missing);
      if (Boolean.getBoolean("borough.requireBrowser")) {
        throw new IllegalStateException("borough.requireBrowser is set, but the test " + reason);
      }
      System.out.println("Skipped the browser test " + context.getRequiredTestClass().getSimpleName() + ": " + reason);
      return ConditionEvaluationResult.disabled(reason);
    }
  }
}
