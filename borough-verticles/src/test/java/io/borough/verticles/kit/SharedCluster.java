package io.borough.verticles.kit;

import static io.borough.testing.Futures.await;

import io.borough.Borough;
import io.borough.testing.FunctionHandler;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Three nodes that several test classes use one after the other. A class has them in a static field with
 * {@code @RegisterExtension}, and uses partition names and patterns of its own. Each {@link FunctionHandler} is
 * undeployed after its last test.
 *
 * <p>The nodes belong to the outermost test class: to {@code SharedClusterTest} in a build, and to the class itself
 * when it runs alone. They do not last as long as the JVM, because tests of Raft inject faults into all of a JVM's
 * Ratis servers, and because idle nodes take processor time. Thread: the test's.
 */
public final class SharedCluster implements BeforeAllCallback, AfterAllCallback {
  private LocalCluster cluster;

  @Override
  public void beforeAll(ExtensionContext context) {
    cluster = outermostStore(context).computeIfAbsent(LocalCluster.class,
        type -> LocalCluster.inTemporaryFolder().withoutFailOver(), LocalCluster.class).start(3);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    nodes().forEach(node -> await(FunctionHandler.undeployAll(node)));
  }

  /** Returns the store of the outermost test class, which closes its values when that class ends. */
  static ExtensionContext.Store outermostStore(ExtensionContext context) {
    ExtensionContext parent = context.getParent().orElseThrow();
    return parent.getTestClass().isPresent() ? outermostStore(parent)
        : context.getStore(ExtensionContext.Namespace.create(SharedCluster.class));
  }

  public Borough node(int index) {
    return cluster.node(index);
  }

  public List<Borough> nodes() {
    return cluster.nodes();
  }

  /** Waits as {@link LocalCluster#awaitSettled} does. */
  public void awaitSettled() {
    cluster.awaitSettled();
  }
}
