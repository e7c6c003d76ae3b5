package io.borough.cluster.vertx;

import io.borough.testing.NodeTest;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.ReplyFailureErrorTest;
import org.junit.ClassRule;
import org.junit.Rule;

/** Vert.x's {@link ReplyFailureErrorTest} on Borough. */
@NodeTest
public class VertxReplyFailureTest extends ReplyFailureErrorTest {
  @ClassRule
  @Rule
  public static final Managers MANAGERS = new Managers(1);

  @Override
  protected ClusterManager getClusterManager() {
    return MANAGERS.create();
  }
}
