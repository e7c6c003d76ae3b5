package io.borough.testing;

import static io.borough.impl.invariant.Invariants.broken;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.borough.impl.invariant.Invariants;
import io.borough.impl.invariant.OwnerThread;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs alone, because the invariants that it breaks would fail the tests beside it. */
@UnitTest
@Isolated
class BrokenInvariantsTest {
  private static Phase faulty; // null outside the run of the sample

  private enum Phase { BEFORE_ALL, TEST, AFTER_EACH, AFTER_ALL, CLOSE_OF_CLASS, CLOSE_OF_RUN }

  @ParameterizedTest
  @EnumSource
  void theFirstInvariantThatAFutureSwallowsFailsTheRun(Phase phase) {
    SummaryGeneratingListener results = new SummaryGeneratingListener();
    faulty = phase;
    LauncherFactory.create(LauncherConfig.builder().enableLauncherSessionListenerAutoRegistration(false)
        .enableTestExecutionListenerAutoRegistration(false).build())
        .execute(LauncherDiscoveryRequestBuilder.request().selectors(selectClass(Sample.class)).build(), results);
    faulty = null;

    assertThat(results.getSummary().getFailures()).singleElement().satisfies(failure ->
        assertThat(failure.getException()).hasStackTraceContaining("the cause (BrokenInvariantsTest.java:"));
  }

  @Test
  void outsideStrictModeABrokenInvariantIsOnlyLoggedAtABoundedRate() {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    PrintStream stderr = System.err;
    System.setErr(new PrintStream(log));
    System.clearProperty(Invariants.STRICT_PROPERTY);
    try {
      for (int i = 0; i < 1_000; i++) {
        assert broken("a sample");
      }
    } finally {
      System.setProperty(Invariants.STRICT_PROPERTY, "true");
      System.setErr(stderr);
    }
    assertThat(log.toString().lines().filter(line -> line.contains(Invariants.PREFIX))).hasSizeBetween(1, 20);
  }

  @Test
  void anObjectBelongsToTheFirstThreadThatUsesIt() {
    OwnerThread own = new OwnerThread();
    OwnerThread foreign = new OwnerThread();
    runInAnotherThreadsFuture(foreign::isCurrent);

    assertThat(BrokenInvariants.during(own::isCurrent)).isEmpty();
    assertThat(BrokenInvariants.during(foreign::isCurrent)).singleElement().asString().contains("uses what belongs");
  }

  private static void runInAnotherThreadsFuture(Runnable code) {
    CompletableFuture.runAsync(code, task -> new Thread(task).start()).exceptionally(swallowed -> null).join();
  }

  @UnitTest
  static class Sample {
    @RegisterExtension
    static final BeforeAllCallback SHARED = context -> {
      reachAtClose(context, Phase.CLOSE_OF_CLASS);
      reachAtClose(context.getRoot(), Phase.CLOSE_OF_RUN);
    };

    @BeforeAll
    static void beforeAll() {
      reach(Phase.BEFORE_ALL);
    }

    @Test
    void throwsNothing() {
      reach(Phase.TEST);
    }

    @AfterEach
    void afterEach() {
      reach(Phase.AFTER_EACH);
    }

    @AfterAll
    static void afterAll() {
      reach(Phase.AFTER_ALL);
    }

    private static void reachAtClose(ExtensionContext scope, Phase phase) {
      scope.getStore(ExtensionContext.Namespace.GLOBAL).put(phase, (AutoCloseable) () -> reach(phase));
    }

    private static void reach(Phase phase) {
      for (String what : List.of("the cause", "a consequence")) {
        runInAnotherThreadsFuture(() -> {
          assert phase != faulty || broken(what);
        });
      }
    }
  }
}
