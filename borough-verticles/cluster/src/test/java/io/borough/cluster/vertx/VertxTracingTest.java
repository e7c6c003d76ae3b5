package io.borough.cluster.vertx;

import io.borough.testing.NodeTest;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.tests.eventbus.WrappedClusterManager;
import io.vertx.tests.tracing.ClusteredEventBusTracingTest;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.ClassRule;
import org.junit.Rule;

/** Vert.x's {@link ClusteredEventBusTracingTest} on Borough. */
@NodeTest
public class VertxTracingTest extends ClusteredEventBusTracingTest {
  @ClassRule
  @Rule
  public static final Managers MANAGERS = new Managers(1);

  private final List<Future<Void>> registrations = new CopyOnWriteArrayList<>();

  /**
   * The cases send without awaiting their consumers' registrations, which only Vert.x's fake manager completes at once.
   * So a look-up waits for them here.
   */
  @Override
  protected ClusterManager getClusterManager() {
    return new WrappedClusterManager(MANAGERS.create()) {
      @Override
      public void addRegistration(String address, RegistrationInfo registration, Completable<Void> promise) {
        registrations.add(
            Future.<Void>future(added -> super.addRegistration(address, registration, added)).onComplete(promise));
      }

      @Override
      public void getRegistrations(String address, Completable<List<RegistrationInfo>> promise) {
        Future.join(List.copyOf(registrations)).onComplete(added -> super.getRegistrations(address, promise));
      }
    };
  }
}
