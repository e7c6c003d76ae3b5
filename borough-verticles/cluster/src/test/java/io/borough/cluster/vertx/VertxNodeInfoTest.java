package io.borough.cluster.vertx;

import io.borough.testing.NodeTest;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.NodeInfoTest;
import org.junit.ClassRule;
import org.junit.Rule;

/** Vert.x's {@link NodeInfoTest} on Borough. */
@NodeTest
public class VertxNodeInfoTest extends NodeInfoTest {
  @ClassRule
  @Rule
  public static final Managers MANAGERS = new Managers(1);

  @Override
  protected ClusterManager getClusterManager() {
    return MANAGERS.create();
  }

  @Override
  protected void startNodes(int count) {
    super.startNodes(count);
    MANAGERS.awaitMembers();
  }
}
