package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.DeadLetter;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.impl.message.outbox.OutboxMessages.StoredMarks;
import io.borough.impl.message.outbox.OutboxMessages.StoredMarksRequest;
import io.borough.impl.node.AbstractNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.transport.Messenger;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.ShortPauses;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A senders' shard is put back to an older copy, and so gives numbers that lie below its receivers' floor. */
@NodeTest
@ExtendWith(VertxExtension.class)
class LostRevisionsTest {
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String RECEIVER = "box/receiver";
  private static final Buffer TAKEN = Buffer.buffer("taken");
  private static final int LOST_MESSAGES = 50;

  private Borough node;

  /** Passes a caller's text on to the receiver, which appends it to an entry. */
  private static final class Box extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      String text = turn.payload().body();
      if (turn.sender() == null) {
        turn.send(RECEIVER, Payload.of(text));
        return Future.succeededFuture();
      }
      return turn.get(TAKEN).map(taken -> {
        turn.put(TAKEN, Buffer.buffer((taken == null ? "" : taken.toString()) + text));
        return null;
      });
    }
  }

  @Test
  void aMessageBelowTheFloorBecomesADeadLetterAndLaterMessagesArrive(@TempDir Path folder, Vertx sweeping)
      throws IOException {
    ShortPauses.on(sweeping, ShortPauses.MARK_SWEEPS);
    try (LocalCluster cluster = new LocalCluster(folder).withShards(2)) {
      start(cluster, null);
      List<String> senders = IntStream.range(0, 99).mapToObj(i -> "box/" + i)
          .filter(name -> !shardOf(name).equals(shardOf(RECEIVER))).toList();
      Path replica = Path.of(cluster.options(0).getDataDir(), "shards", shardOf(senders.get(0)).groupId().toString());
      await(node.stop());
      copy(replica, folder.resolve("older"));

      start(cluster, sweeping);
      IntStream.range(0, LOST_MESSAGES).forEach(i -> send(senders.get(0), "."));
      String lost = ".".repeat(LOST_MESSAGES);
      awaitTaken(lost);
      Awaitility.await().atMost(PATIENCE).until(this::hasNoMarks);
      await(node.stop());
      LocalCluster.delete(replica);
      Files.move(folder.resolve("older"), replica);

      start(cluster, null);
      String sender = senders.get(1);
      send(sender, "first ");
      Awaitility.await().atMost(PATIENCE).until(() -> await(node.partition(sender).outbox(null, 1)).isEmpty());
      List<DeadLetter> letters = await(node.partition(sender).deadLetters(0, 9));
      assertThat(letters).singleElement()
          .extracting(DeadLetter::receiver, letter -> letter.message().body(), letter -> letter.refusal().reason())
          .containsExactly(RECEIVER, "first ", DeadLetter.UNKNOWN_ARRIVAL);

      send(senders.get(2), "second ");
      awaitTaken(lost + "second ");
      await(node.partition(sender).retryDeadLetter(letters.get(0).number()));
      awaitTaken(lost + "second first ");
      Awaitility.await().atMost(PATIENCE).until(() -> await(node.outboxes("box/", null, 9)).isEmpty());
    }
  }

  /** Starts the node on a Vert.x, or on one of its own for null. */
  private void start(LocalCluster cluster, Vertx vertx) {
    cluster.nodes().clear();
    node = cluster.add(vertx, cluster.options(0));
    await(node.deployActor("box/*", Box::new, new ActorOptions()));
    cluster.awaitSettled();
  }

  private RingShard shardOf(String partition) {
    return ((AbstractNode) node).router().routes().ring().shardOf(partition);
  }

  private void send(String sender, String text) {
    await(node.request(sender, Payload.of(text), PATIENT));
  }

  private void awaitTaken(String texts) {
    Awaitility.await().atMost(PATIENCE)
        .untilAsserted(() -> assertThat(String.valueOf(await(node.partition(RECEIVER).get(TAKEN)))).isEqualTo(texts));
  }

  private boolean hasNoMarks() {
    Messenger messenger = ((AbstractNode) node).messenger();
    StoredMarksRequest request = new StoredMarksRequest(shardOf(RECEIVER).shard(), null, 1);
    return await(messenger.<StoredMarks>request(messenger.busId(), request, 60_000)).marks().isEmpty();
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }
}
