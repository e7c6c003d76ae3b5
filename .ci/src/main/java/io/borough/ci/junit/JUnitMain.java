package io.borough.ci.junit;

import java.io.PrintWriter;
import java.lang.reflect.Method;
import java.util.List;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs the classes and methods that its arguments name. It exits with 1 if a test fails, or if none has run. */
public final class JUnitMain {
  private static final int STACK_LINES = 25;

  private JUnitMain() {
  }

  /** Takes qualified names of classes, each of which may end with {@code #method}. */
  public static void main(String[] names) throws ClassNotFoundException {
    PrintWriter console = new PrintWriter(System.out, true); // the tests replace System.out
    Launcher launcher = LauncherFactory.create();
    for (String name : names) {
      if (!launcher.discover(request(name)).containsTests()) {
        console.println(name + " has no test with these tags. Long tests need -Dtests.tags=long.");
        System.exit(1);
      }
    }
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    launcher.execute(request(names), listener);

    TestExecutionSummary summary = listener.getSummary();
    summary.printFailuresTo(console, STACK_LINES);
    console.printf("%d passed, %d failed, %d skipped%n", summary.getTestsSucceededCount(),
        summary.getTotalFailureCount(), summary.getTestsSkippedCount() + summary.getTestsAbortedCount());
    System.exit(summary.getTotalFailureCount() == 0 && summary.getTestsSucceededCount() > 0 ? 0 : 1);
  }

  private static LauncherDiscoveryRequest request(String... names) throws ClassNotFoundException {
    LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request()
        .configurationParameter("junit.jupiter.execution.timeout.testable.method.default", "5 m")
        .filters(TagFilter.includeTags(System.getProperty("tests.tags", "!long")));
    for (String name : names) {
      select(request, name.split("#", 2));
    }
    return request.build();
  }

  private static void select(LauncherDiscoveryRequestBuilder request, String[] classAndMethod)
      throws ClassNotFoundException {
    Class<?> type = Class.forName(classAndMethod[0], false, JUnitMain.class.getClassLoader());
    if (classAndMethod.length == 1) {
      request.selectors(DiscoverySelectors.selectClass(type));
      return;
    }
    List<Method> methods = ReflectionSupport.findMethods(type, method -> method.getName().equals(classAndMethod[1]),
        HierarchyTraversalMode.TOP_DOWN);
    if (methods.isEmpty()) {
      throw new IllegalArgumentException(type.getName() + " has no method " + classAndMethod[1]);
    }
    methods.forEach(method -> request.selectors(DiscoverySelectors.selectMethod(type, method)));
  }
}
