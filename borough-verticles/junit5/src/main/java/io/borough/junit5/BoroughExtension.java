package io.borough.junit5;

import io.borough.Borough;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;

/** Starts and closes the clusters of {@link BoroughTest}, and passes them as parameters. */
final class BoroughExtension implements ParameterResolver, BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  static final String SEED = "borough.test.seed";
  private static final ExtensionContext.Namespace CLUSTERS = ExtensionContext.Namespace.create(BoroughExtension.class);
  private static final Set<Class<?>> TYPES = Set.of(BoroughCluster.class, Borough.class, TestClock.class);

  /** The test or class that a cluster ends with, and the annotation that describes the cluster. */
  private record Scope(ExtensionContext owner, BoroughTest settings) {
    /** Returns the cluster, or null while nothing has needed it. */
    BoroughCluster cluster() {
      Started started = owner.getStore(CLUSTERS).get(owner.getUniqueId(), Started.class);
      return started == null ? null : started.cluster();
    }
  }

  /** JUnit closes it when no callback does: after a test that was skipped, or whose constructor has failed. */
  private record Started(BoroughCluster cluster) implements AutoCloseable {
    @Override
    public void close() {
      cluster.close();
    }
  }

  @Override
  public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
    return ExtensionContextScope.TEST_METHOD; // so that a constructor gets the cluster of its test
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return TYPES.contains(parameter.getParameter().getType());
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Scope scope = scopeOf(context);
    ExtensionContext owner = scope.owner();
    if (scope.settings().perTest() && owner.getTestMethod().isEmpty()) {
      throw new ExtensionConfigurationException("with perTest = true there is no cluster outside of a test");
    }
    if (scope.cluster() == null) {
      owner.getStore(CLUSTERS).put(owner.getUniqueId(), new Started(BoroughCluster.start(planOf(scope))));
    }
    BoroughCluster cluster = scope.cluster();
    Class<?> type = parameter.getParameter().getType();
    return type == Borough.class ? cluster.borough() : type == TestClock.class ? cluster.clock() : cluster;
  }

  private static Scope scopeOf(ExtensionContext context) {
    for (ExtensionContext each = context; each != null; each = each.getParent().orElse(null)) {
      BoroughTest settings = AnnotationSupport.findAnnotation(each.getElement(), BoroughTest.class).orElse(null);
      if (settings != null) {
        return settings.perTest() ? new Scope(context, settings) : sharedScope(each, settings);
      }
    }
    throw new ExtensionConfigurationException(context.getDisplayName() + " has no @BoroughTest");
  }

  /** The invocations of a parameterized class share the cluster that the class's own set-up has started, if any. */
  private static Scope sharedScope(ExtensionContext annotated, BoroughTest settings) {
    return annotated.getParent()
        .filter(parent -> parent.getTestMethod().isEmpty() && parent.getElement().equals(annotated.getElement()))
        .map(template -> new Scope(template, settings)).filter(scope -> scope.cluster() != null)
        .orElseGet(() -> new Scope(annotated, settings));
  }

  /** Returns the class of a context and the classes around it, the outermost first. */
  private static List<Class<?>> classesOf(ExtensionContext context) {
    List<Class<?>> classes = new ArrayList<>();
    for (ExtensionContext each = context; each != null; each = each.getParent().orElse(null)) {
      each.getTestClass().ifPresent(type -> classes.add(0, type));
    }
    return classes;
  }

  private static ClusterPlan planOf(Scope scope) {
    long seed = scope.owner().getConfigurationParameter(SEED, Long::valueOf)
        .orElseGet(() -> ThreadLocalRandom.current().nextLong(1_000_000_000));
    return ClusterPlan.of(scope.settings(), classesOf(scope.owner()), seed);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    ClusterPlan.refuseUnusedSetUp(context.getRequiredTestClass(), classesOf(scopeOf(context).owner()));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    String advice = ClusterPlan.unusedSetUp(classesOf(context), classesOf(scopeOf(context).owner()));
    if (advice != null) { // no refusal: the method may be meant only for the tests with clusters of their own
      context.getExecutionException().ifPresentOrElse(
          failure -> failure.addSuppressed(new ExtensionConfigurationException(advice)),
          () -> System.err.println(context.getDisplayName() + ": " + advice));
    }
    end(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    end(context);
  }

  /** Reports on a test or class that has ended, and closes its cluster or prepares it for the next test. */
  private static void end(ExtensionContext context) {
    Scope scope = scopeOf(context);
    BoroughCluster cluster = scope.cluster();
    if (cluster == null) {
      return;
    }
    List<String> findings = cluster.takeFindings();
    boolean failed = context.getExecutionException().filter(e -> !(e instanceof TestAbortedException)).isPresent();
    if (failed || !findings.isEmpty()) {
      System.err.println(context.getDisplayName() + " has failed. " + cluster.report());
    }
    if (scope.owner() == context) {
      close(scope, cluster);
    } else {
      boolean interrupted = Thread.interrupted(); // by the test, or by its timeout
      try {
        cluster.undoFaults();
      } catch (Throwable e) { // the next test gets a new cluster
        close(scope, cluster);
        throw e;
      } finally {
        if (interrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }
    if (!findings.isEmpty()) {
      throw new AssertionError("The strict mode has found:\n" + String.join("\n", findings));
    }
  }

  private static void close(Scope scope, BoroughCluster cluster) {
    scope.owner().getStore(CLUSTERS).remove(scope.owner().getUniqueId());
    cluster.close();
  }
}
