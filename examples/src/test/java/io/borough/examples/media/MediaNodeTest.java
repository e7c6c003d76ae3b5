package io.borough.examples.media;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.Exchange;
import io.borough.Payload;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.borough.verticles.gateway.RawHttp;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The service on one node, through each of its ways in. */
@NodeTest
@ExtendWith(VertxExtension.class)
class MediaNodeTest {
  @TempDir
  private static Path folder;

  private static int port;
  private static MediaClient client;

  @BeforeAll
  static void deploy(Vertx vertx, VertxTestContext test) {
    port = new FreePorts(InetAddress.getLoopbackAddress()).choose("httpPort", 0, 0);
    client = new MediaClient(vertx, port);
    JsonObject config = JsonObject.of("http.port", port, "borough",
        JsonObject.of("dataDir", folder.toString(), "shards", 1, "requestTimeoutMs", Futures.PATIENCE.toMillis()));
    vertx.deployVerticle(new MediaNode(), new DeploymentOptions().setConfig(config))
        .onComplete(test.succeedingThenComplete());
  }

  @Test
  @SmokeTest
  void aRangeOfAnUploadIsServed() {
    String path = await(client.upload("door", Buffer.buffer("0123456789".repeat(50_000))));
    assertThat(await(client.download(path, 400_003, 400_007))).hasToString("3456");
  }

  @Test
  void aRecordingIsOnlyReadAndAnswersHead() {
    String path = await(client.upload("gate", Buffer.buffer("0123456789")));
    assertThat(RawHttp.ask(port, "HEAD", path).status()).isEqualTo(200);
    assertThat(RawHttp.ask(port, "DELETE", path).status()).isEqualTo(405);
  }

  @Test
  @SmokeTest
  void everyLineOfAStreamThatEndsIsAcknowledged(Vertx vertx) {
    Borough borough = Borough.shared(vertx);
    // snippet: logbook-call
    Exchange<Line, Ack> log = borough.exchange("log/door", Line.class, Ack.class);
    log.writeAll(List.of(new Line(1, "opened"), new Line(2, "closed"))); // any Iterable or Stream; does not block
    List<Ack> acks = log.blockingStream().toList(); // throws if the exchange fails
    // end
    assertThat(acks).containsExactly(new Ack(1), new Ack(2));
  }

  @Test
  void linesThatASecondSocketRepeatsAreStoredOnce() {
    List<Long> acknowledged = new CopyOnWriteArrayList<>();
    await(client.append("yard", 30, acknowledged::add));
    await(client.append("yard", 40, acknowledged::add));
    assertThat(acknowledged).hasSize(70);
    assertThat(await(client.read("yard")))
        .isEqualTo(LongStream.rangeClosed(1, 40).mapToObj(MediaClient::line).toList());
  }

  @Test
  void aMalformedLineFailsItsStreamByName(Vertx vertx) {
    Channel<Buffer> bytes = Channel.create();
    bytes.end(Buffer.buffer("no JSON\n"));
    assertThat(failure(Borough.shared(vertx).request("log/bad", Payload.of(null).stream("body", bytes.reader()))
        .compose(reply -> reply.items("body", Ack.class).collect(Collectors.toList()))).toJson().getString("code"))
        .isEqualTo("UNREADABLE_ITEM");
  }

  @Test
  void thePlainVerticlesMessagesAreStored() {
    assertThat(await(client.read("sensor"))).map(Line::text).startsWith("on");
  }

  @Test
  void anUnknownActionFailsItsMessageByName(Vertx vertx, VertxTestContext test) {
    DeliveryOptions options = new DeliveryOptions().addHeader("partition", "log/door").addHeader("action", "burn");
    vertx.eventBus().request("logs", null, options).onComplete(test.failing(cause -> test.verify(() -> {
      assertThat(((ReplyException) cause).failureCode()).isEqualTo(400);
      assertThat(cause).hasMessageContaining("burn");
      test.completeNow();
    })));
  }
}
