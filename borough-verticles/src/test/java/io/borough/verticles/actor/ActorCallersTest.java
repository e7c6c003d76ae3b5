package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Call;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Turn;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.StoredReplyRequest;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What turns and reads are told about their callers. */
@UnitTest
@ExtendWith(VertxExtension.class)
class ActorCallersTest {
  private final Queue<Future<Void>> cancellations = new ConcurrentLinkedQueue<>();
  private volatile Call last;
  private volatile Call activation;
  private ActorNode node;

  private final class Curious extends PartitionActor {
    @Override
    public Future<Void> activate(ReadTurn state) {
      activation = state;
      return Future.succeededFuture();
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return read(turn);
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      last = read;
      cancellations.add(read.cancelled());
      return "wait".equals(read.payload().body()) ? read.cancelled().mapEmpty()
          : Future.succeededFuture(Payload.of(read.id()));
    }
  }

  @BeforeEach
  void start(Vertx vertx) {
    node = new ActorNode(vertx, Curious::new);
    await(node.client.messenger().handle(new MessageDispatcher(Service.STORAGE)
        .on(StoredReplyRequest.class, asked -> asked.reply(new ReadReply(List.of(new ReadResult(null, 0)))))));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anActorKnowsWhoAsksAndUntilWhen(boolean read) {
    Instant before = Instant.now();
    node.answered(node.client.request("actor-a", Payload.of(null),
        new RequestOptions().setRead(read).setRequestId("order-1").setTimeoutMs(300_000)));
    assertThat(last.id()).isEqualTo("order-1");
    assertThat(last.caller()).isEqualTo("n1");
    assertThat(last.deadline()).isBetween(before.plusSeconds(240), Instant.now().plusSeconds(301));
    assertThat(cancellations).noneMatch(Future::isComplete);
    assertThat(new Object[] {activation.id(), activation.caller(), activation.deadline()}).containsOnlyNulls();
  }

  @Test
  void anIdThatTheNodeHasChosenCanNameAnotherRequest() {
    String first = node.answered(node.turn("")).body();
    assertThat(first).matches("[0-9a-f]{1,64}").isNotEqualTo(node.answered(node.turn("")).body());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anActorIsToldWhenItsCallerWaitsNoLonger(boolean read) {
    node.impatient("wait", read, cancellations);
    await(cancellations.remove());
  }
}
