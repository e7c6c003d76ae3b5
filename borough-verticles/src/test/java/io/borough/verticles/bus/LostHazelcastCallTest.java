package io.borough.verticles.bus;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.NodeTest;
import io.borough.testing.WatchedVertx;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A connection between two members of Hazelcast breaks with a call in it, and both stay members. While that call is
 * open, vertx-hazelcast may look up no other address, so that the node does not reach a node that has started again.
 */
@NodeTest
class LostHazelcastCallTest {
  private static final String HOST = "127.0.0.1";
  private static final String LOST = "address-of-a-lost-call-";

  private final Vertx vertx = new WatchedVertx().get();
  private final NetClient client = vertx.createNetClient();
  private final List<RejoiningClusterManager> managers = new ArrayList<>();
  private final AtomicBoolean isLost = new AtomicBoolean();

  @AfterEach
  void stop() {
    managers.forEach(RejoiningClusterManager::terminate);
    await(vertx.close());
  }

  @Test
  void aLookUpWhoseCallWasLostIsAnswered() {
    int bound = freePort();
    int relay = relayTo(bound);
    join(new BusEndpoint(BusEndpoint.of(HOST, bound).bound(), BusEndpoint.of(HOST, relay).reached()), List.of());
    RejoiningClusterManager second = join(BusEndpoint.of(HOST, freePort()), List.of(HOST + ":" + relay));
    assertThat(second.getNodes()).hasSize(2);

    Future<?> all = Future.all(IntStream.range(0, 40).mapToObj(i -> { // the first member has about half of them
      Promise<List<RegistrationInfo>> found = Promise.promise();
      second.getRegistrations(LOST + i, found);
      return found.future();
    }).toList());

    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(all::isComplete); // Hazelcast by itself waits for 120
    assertThat(all.cause()).isNull();
    assertThat(isLost).isTrue();
  }

  private static int freePort() {
    return new FreePorts(HOST).choose("port", 0, 0);
  }

  /** Returns a port that leads to another one, and closes the first connection that carries one of the addresses. */
  private int relayTo(int port) {
    return await(vertx.createNetServer().connectHandler(outer -> {
      outer.pause();
      client.connect(port, HOST).onFailure(cause -> outer.close()).onSuccess(inner -> {
        inner.pipeTo(outer);
        outer.closeHandler(end -> inner.close()).handler(bytes -> {
          if (bytes.toString(StandardCharsets.ISO_8859_1).contains(LOST) && !isLost.getAndSet(true)) {
            outer.handler(null).close();
          } else {
            inner.write(bytes);
          }
        }).resume();
      });
    }).listen(0, HOST)).actualPort();
  }

  private RejoiningClusterManager join(BusEndpoint endpoint, List<String> peers) {
    RejoiningClusterManager manager = HazelcastSettings.manager("lost-call", endpoint, () -> peers);
    managers.add(manager);
    manager.init(vertx);
    manager.registrationListener(new RegistrationListener() {
      @Override
      public void registrationsUpdated(RegistrationUpdateEvent event) {}
    });
    Promise<Void> joined = Promise.promise();
    manager.join(joined);
    await(joined.future());
    return manager;
  }
}
