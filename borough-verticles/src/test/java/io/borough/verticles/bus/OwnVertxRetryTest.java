package io.borough.verticles.bus;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.core.HazelcastException;
import com.hazelcast.spi.exception.RetryableHazelcastException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.options.BoroughOptions;
import io.borough.options.SecurityOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.access.PortGuards;
import io.borough.verticles.net.FreePorts;
import io.borough.verticles.net.HostResolver;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whether the opening of a node's own Vert.x is tried again after it failed. */
@NodeTest
class OwnVertxRetryTest {
  @TempDir
  private Path folder;

  private static Throwable failure(Future<Vertx> opening) {
    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(opening::isComplete);
    assertThat(opening.failed()).isTrue();
    return opening.cause();
  }

  /** Each try of Hazelcast's takes seconds and prints a stack trace. */
  @Test
  void whatOtherPortsWouldNotMendIsTriedOnce() {
    AtomicInteger tries = new AtomicInteger();
    HostResolver names = name -> {
      tries.incrementAndGet();
      return HostResolver.OF_MACHINE.find(name);
    };
    String missing = folder.resolve("missing.pem").toString();
    OwnVertx vertx = new OwnVertx(new BoroughOptions().setSecurity(
        new SecurityOptions().setCertPath(missing).setKeyPath(missing).setTrustPath(missing)), names,
        new PortGuards(Ticker.SYSTEM));
    assertThat(failure(vertx.open(0, 0, List.of()))).hasStackTraceContaining("missing.pem");
    assertThat(tries).hasValue(1);
  }

  /** Between the choice of a port and its binding another process may take it: then other ports help. */
  @Test
  void aPortThatWasTakenMeanwhileIsKnownAsThat() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      int free = new FreePorts(InetAddress.getByName("127.0.0.1")).choose("port", 0, 0);
      assertThat(code(start(taken.getLocalPort(), free))).isEqualTo(ErrorCode.ADDRESS_IN_USE);
      assertThat(code(start(free, taken.getLocalPort()))).isEqualTo(ErrorCode.ADDRESS_IN_USE);
    }
  }

  /** The node would join, fail to bind and end, and a node that joins at that moment could fail too. */
  @Test
  void nobodyTakesThePortOfTheEventBusWhileHazelcastJoins() throws Exception {
    InetAddress host = InetAddress.getByName("127.0.0.1");
    FreePorts free = new FreePorts(host);
    int port = free.choose("port", 0, 0);
    int busPort = free.choose("busPort", 0, 0);
    List<String> binds = new CopyOnWriteArrayList<>();
    HostResolver names = name -> {
      if (name.equals("peer.test")) { // Hazelcast searches for members
        try (ServerSocket other = new ServerSocket(busPort, 1, host)) {
          binds.add("took " + other.getLocalPort());
        } catch (IOException e) {
          binds.add("refused");
        }
      }
      return HostResolver.OF_MACHINE.find("127.0.0.1");
    };
    OwnVertx vertx = new OwnVertx(new BoroughOptions().setClusterName("reserved").setHost("127.0.0.1").setPort(port)
        .setBusPort(busPort), names, new PortGuards(Ticker.SYSTEM));
    try {
      await(vertx.open(0, 0, List.of("peer.test:" + port)));
      assertThat(binds).first().isEqualTo("refused");
    } finally {
      await(vertx.close());
    }
  }

  private static ErrorCode code(Future<Vertx> opening) {
    return ClusteredStart.startFailure(failure(opening), List.of()).code();
  }

  private static Future<Vertx> start(int port, int busPort) {
    return OwnVertxTest.build(HazelcastSettings.manager("taken", BusEndpoint.of("127.0.0.1", port), List::of), busPort);
  }

  /** Of two nodes that join at the same time one may not know the other yet: it would have to be started again. */
  @Test
  void aMemberThatIsNotKnownYetIsAFailureOfTheMoment() {
    Throwable moment = new VertxException("not a member", new RetryableHazelcastException("Not Member!"));
    assertThat(maySucceedAfter(moment)).isTrue();
    Throwable unstable = new HazelcastException(
        "Cluster topology was not stable for 100 retries, invoke on stable cluster failed");
    assertThat(maySucceedAfter(unstable)).isTrue();
    assertThat(maySucceedAfter(new BindException("in use"))).isTrue();
    assertThat(maySucceedAfter(new VertxException("no certificate"))).isFalse();
  }

  private static boolean maySucceedAfter(Throwable cause) {
    return ClusteredStart.maySucceedLater(ClusteredStart.startFailure(cause, List.of()));
  }
}
