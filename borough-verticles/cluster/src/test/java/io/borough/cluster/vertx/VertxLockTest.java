package io.borough.cluster.vertx;

import io.borough.testing.NodeTest;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.shareddata.ClusteredAsynchronousLockTest;
import org.junit.ClassRule;
import org.junit.Rule;
import org.junit.Test;

/** Vert.x's {@link ClusteredAsynchronousLockTest} on Borough. */
@NodeTest
public class VertxLockTest extends ClusteredAsynchronousLockTest {
  @ClassRule
  @Rule
  public static final Managers MANAGERS = new Managers(3);

  @Override
  protected ClusterManager getClusterManager() {
    return MANAGERS.create();
  }

  /** Vert.x ignores this case, which its fake manager fails. */
  @Test
  @Override
  public void testLockReleasedForClosedNode() throws Exception {
    super.testLockReleasedForClosedNode();
  }

  /** Vert.x ignores this case, which its fake manager fails. */
  @Test
  @Override
  public void testLockReleasedForKilledNode() throws Exception {
    super.testLockReleasedForKilledNode();
  }
}
