package io.borough.verticles;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.impl.async.NodeClock;
import io.borough.impl.node.ClientNode;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.borough.testing.FunctionHandler;
import io.borough.testing.ManualTicker;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A data node and a client whose tickers are years ahead of the system's and behind it. */
@NodeTest
@ExtendWith(VertxExtension.class)
class GivenTimeTest {
  private static final Buffer KEY = Buffer.buffer("key");
  private static final long YEARS_NANOS = Duration.ofDays(1_000).toNanos();

  private final ManualTicker skipped = new ManualTicker();
  private final NodeClock clock = new NodeClock() {
    @Override
    public long wallMs() {
      return System.currentTimeMillis() + skipped.nanos() / 1_000_000;
    }

    @Override
    public long nanos() {
      return System.nanoTime() + skipped.nanos();
    }
  };
  private Borough node;
  private Borough client;

  @BeforeEach
  void start(Vertx vertx, @TempDir Path folder) {
    node = NodeProvider.dataNode(vertx, options().setShards(1).setPort(0).setDataDir(folder.toString()),
        () -> System.nanoTime() + YEARS_NANOS, clock);
    await(node.start());
    List<String> base = List.of("127.0.0.1:" + await(node.ring()).nodes().get(0).port());
    client = new ClientNode(ClientNode.VertxSource.given(vertx), options().setRole(Role.CLIENT).setBase(base),
        () -> System.nanoTime() - YEARS_NANOS, clock);
    await(client.start());
  }

  private static BoroughOptions options() {
    return new BoroughOptions().setClusterName("given-time").setHost("127.0.0.1").setTransport(Transport.SOCKETS);
  }

  @AfterEach
  void stop() {
    await(client.stop());
    await(node.stop());
  }

  @Test
  void aDayOfTheLogExpiresValuesAndFiresTimersButEndsNoRequest() {
    Promise<Instant> fired = Promise.promise();
    node.turns("cart", turn -> {
      if (turn.timer() == null) {
        turn.setTimer("abandon", Duration.ofHours(1), Payload.of("cart"));
      } else {
        fired.tryComplete(turn.now());
      }
      return Future.succeededFuture();
    });
    Promise<Void> handling = Promise.promise();
    Promise<Payload> reply = Promise.promise();
    await(FunctionHandler.deploy(node, request -> {
      handling.tryComplete();
      return reply.future();
    }));
    Partition values = client.partition("values");
    await(values.put(KEY, KEY, Duration.ofHours(1)));
    assertThat(await(values.get(KEY))).isEqualTo(KEY);
    await(client.request("cart", Payload.of("add")));
    Future<Payload> open = client.request("slow", Payload.of("question"));
    await(handling.future());

    skipped.advance(Duration.ofDays(1));

    assertThat(await(fired.future())).isAfter(Instant.now().plus(Duration.ofHours(23)));
    Awaitility.await().until(() -> await(values.get(KEY)) == null);
    reply.complete(Payload.of("answer"));
    assertThat(await(open).<String>body()).isEqualTo("answer");
  }
}
