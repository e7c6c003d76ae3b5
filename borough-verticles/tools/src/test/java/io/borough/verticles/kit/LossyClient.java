package io.borough.verticles.kit;

import static io.borough.testing.Futures.await;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.verticles.bus.OwnVertx;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;

/** A client of a cluster that loses frames which the nodes send to it, when the test says so. Thread: the test's. */
public final class LossyClient implements AutoCloseable {
  private final OwnVertx own = new OwnVertx(new BoroughOptions());
  private final AtomicBoolean losing = new AtomicBoolean();
  private final Borough borough;

  /** Starts the client. */
  public LossyClient(ForkedCluster cluster) {
    Vertx vertx = await(own.open(0, 0, cluster.nodes().stream().map(ForkedNode::address).toList()));
    vertx.eventBus().addInboundInterceptor(delivery -> {
      if (!delivery.message().address().contains(".n.") || !losing.getAndSet(false)) {
        delivery.next();
      }
    });
    borough = Borough.create(vertx, new BoroughOptions().setRole(Role.CLIENT));
    await(borough.start());
  }

  public Borough borough() {
    return borough;
  }

  /** Loses the next frame, with the replies in it, and returns when that has happened. */
  public void loseFrame() {
    losing.set(true);
    Awaitility.await().atMost(60, TimeUnit.SECONDS).untilFalse(losing);
  }

  @Override
  public void close() {
    await(borough.stop().transform(stopped -> own.close()));
  }
}
