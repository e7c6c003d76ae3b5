package io.borough.cluster.vertx;

import io.borough.testing.NodeTest;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.shareddata.ClusteredAsyncMapTest;
import org.junit.ClassRule;
import org.junit.Rule;

/** Vert.x's {@link ClusteredAsyncMapTest} on Borough. */
@NodeTest
public class VertxAsyncMapTest extends ClusteredAsyncMapTest {
  @ClassRule
  @Rule
  public static final Managers MANAGERS = new Managers(1);

  @Override
  protected ClusterManager getClusterManager() {
    return MANAGERS.create();
  }
}
