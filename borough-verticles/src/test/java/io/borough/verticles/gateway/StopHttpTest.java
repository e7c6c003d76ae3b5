package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Payload;
import io.borough.testing.SilentSource;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A gateway that stops answers the requests that it has taken. */
@UnitTest
class StopHttpTest {
  @RegisterExtension
  final GatewayExtension gateway = new GatewayExtension();

  private Future<Void> stop() {
    return gateway.vertx().undeploy(gateway.vertx().deploymentIDs().iterator().next());
  }

  private void send(RawHttp http, Future<Payload> reply) {
    CompletableFuture<Void> taken = new CompletableFuture<>();
    gateway.node().handler = request -> {
      taken.complete(null);
      return gateway.node().gate().compose(open -> reply);
    };
    http.request("POST", "/partitions/p/requests?timeoutMs=60000", new byte[0]);
    taken.join();
  }

  @Test
  void anOpenRequestOutlastsTheStreamsOfHandlers() throws IOException {
    try (RawHttp subscriber = new RawHttp(gateway.port()); RawHttp caller = new RawHttp(gateway.port())) {
      send(subscriber, Future.succeededFuture(Payload.of(null).stream("body", new SilentSource())));
      RawHttp.Answer head = subscriber.readHead();
      Promise<Void> gate = Promise.promise();
      gateway.node().gate = gate.future();
      send(caller, Future.succeededFuture(Payload.of("done")));

      Future<Void> stopped = stop();
      assertThat(subscriber.readBody(head.status(), head.headers()).whole()).isFalse();
      gate.complete();
      assertThat(caller.read().text()).isEqualTo("done");
      await(stopped);
    }
  }

  @Test
  void aRequestThatOutlastsTheStopIsToldThatItsOutcomeIsUnknown() {
    try (RawHttp caller = new RawHttp(gateway.port())) {
      send(caller, Promise.<Payload>promise().future());
      await(stop());
      assertThat(caller.read().code()).isEqualTo("TIMEOUT");
    }
  }
}
