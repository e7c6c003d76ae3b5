package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Channel;
import io.borough.Payload;
import io.borough.Request;
import io.borough.options.RequestOptions;
import io.borough.options.StreamOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.testing.PacedReader;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A window follows its reader. Its size shows in the bytes that wait for a reader which has stalled. */
@NodeTest
class SimulatedStreamWindowsTest {
  private static final int MIB = 1 << 20;
  private static final int BASE = StreamOptions.DEFAULT_WINDOW_BYTES;
  private static final List<Buffer> FILM = Collections.nCopies(32, Buffer.buffer(new byte[MIB]));
  private static final RequestOptions IDLE = new RequestOptions().setIdleTimeoutMs(11_000);
  private static final LongUnaryOperator FAST_START = bytes -> bytes < 4 * MIB ? 0 : PacedReader.STALL;

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private SimulatedCluster cluster;
  private SimulatedNode client;

  private void start(Consumer<StreamOptions> options) {
    cluster = scenario.cluster().options(all -> options.accept(all.setShards(1).getStream()))
        .onStart(node -> FunctionHandler.deploy(node.borough(), this::serve)).start(1);
    client = cluster.addClient();
    scenario.await(scenario.borough(client).partition("any").get(Buffer.buffer("key")));
  }

  /** Replies with a film, which the partition "relay" gets by a request of its own. */
  private Future<Payload> serve(Request request) {
    if (!request.partition().name().equals("relay")) {
      return Future.succeededFuture(Payload.of(null).stream("body", new ListStream<>(FILM, null)));
    }
    return cluster.node(0).borough().request("film", Payload.of(null), IDLE).map(film -> {
      Channel<Buffer> relay = Channel.create();
      film.stream("body").pipeTo(relay);
      return Payload.of(null).stream("body", relay.reader());
    });
  }

  private PacedReader download(SimulatedNode caller, LongUnaryOperator pauses) {
    return scenario.await(caller.call(node -> node.request("film", Payload.of(null))
        .map(reply -> new PacedReader(reply.stream("body"), pauses))));
  }

  private long unreadLater(SimulatedNode node) {
    cluster.world().runFor(Duration.ofSeconds(5));
    return node.streams().stats().unreadBytes();
  }

  @Test
  void aWindowGrowsForAFastReaderAndItsBytesReturnWhenTheReaderCloses() {
    start(options -> { });
    PacedReader reader = download(client, FAST_START);

    long unread = unreadLater(client);
    assertThat(unread).isBetween((long) MIB, 2L * MIB);
    assertThat(client.messenger().budget().reserved() - unread).as("the growth").isEqualTo(2 * MIB - BASE);
    scenario.await(client.call(node -> reader.close()));
    assertThat(client.messenger().budget().reserved()).isZero();
  }

  @Test
  void aWindowShrinksWhenItsReaderSlowsDown() {
    start(options -> { });
    PacedReader reader = download(client, bytes -> bytes < 4 * MIB ? 0 : bytes < 24 * MIB ? 8 : PacedReader.STALL);

    assertThat(unreadLater(client)).isBetween(1L, (long) BASE).isEqualTo(client.messenger().budget().reserved());
    assertThat(reader.bytes()).isGreaterThanOrEqualTo(24 * MIB);
  }

  /** With a fixed window the relay's channel drains every eight seconds, and a grown window lasts for thirty. */
  @Test
  void aShrinkingWindowLetsNoStreamBehindItsWriterTimeOut() {
    start(options -> { });
    PacedReader reader = scenario.await(client.call(node -> node.request("relay", Payload.of(null)).map(reply ->
        new PacedReader(reply.stream("body"), bytes -> bytes > 4 * MIB && bytes < 7 * MIB ? 1_000 : 0))));

    scenario.await(reader.ended());
    assertThat(reader.bytes()).isEqualTo(32 * MIB);
  }

  @Test
  void aWindowOfAnotherSizeThanTheDefaultStaysAsItIs() {
    start(options -> options.setWindowBytes(BASE / 2));
    download(client, FAST_START);

    assertThat(unreadLater(client)).isBetween(1L, BASE / 2L);
  }

  @Test
  void aWindowGrowsAsFarAsItsOptionSays() {
    start(options -> options.setWindowBytes(BASE / 2).setMaxWindowBytes(MIB));
    download(client, FAST_START);

    assertThat(unreadLater(client)).isBetween(MIB / 2L, (long) MIB);
  }

  @Test
  void aWindowWithinOneNodeDoesNotGrow() {
    start(options -> { });
    download(cluster.node(0), FAST_START);

    assertThat(unreadLater(cluster.node(0))).isBetween(1L, (long) BASE);
  }

  @Test
  void theGrowthReturnsWhenTheWritersNodeDies() {
    start(options -> { });
    download(client, FAST_START);
    long unread = unreadLater(client);
    cluster.node(0).crash();

    scenario.until(Duration.ofSeconds(30), () -> client.messenger().budget().reserved() == unread);
  }
}
