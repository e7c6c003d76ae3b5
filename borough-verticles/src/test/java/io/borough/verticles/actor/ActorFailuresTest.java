package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Turn;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What callers are told when an actor fails. */
@UnitTest
@ExtendWith(VertxExtension.class)
class ActorFailuresTest {
  private ActorNode node;

  private static final class Asking extends PartitionActor {
    private int refusals;

    @Override
    public Future<Payload> turn(Turn turn) {
      String asked = turn.payload().body();
      return switch (asked) {
        case "refuse" -> Future.failedFuture(new HandlerException(409, "FULL", "no room " + ++refusals));
        case "ask" -> turn.request("actor-b", Payload.of("refuse"), new RequestOptions());
        case "ask and say" -> turn.request("actor-b", Payload.of("refuse"), new RequestOptions())
            .recover(cause -> Future.failedFuture(
                new HandlerException(409, ((HandlerException) cause).reason(), "the other one has no room")));
        default -> Promise.<Payload>promise().future().timeout(1, TimeUnit.MILLISECONDS);
      };
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return read.request("actor-b", Payload.of("refuse"), new RequestOptions());
    }
  }

  @BeforeEach
  void start(Vertx vertx) {
    node = new ActorNode(vertx, Asking::new);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private BoroughException failure(Future<Payload> request) {
    return (BoroughException) catchThrowable(() -> node.answered(request));
  }

  /** The caller knows nothing of the other service, and would take its codes for those of this one. */
  @Test
  void theRefusalOfAnotherActorIsNoAnswer() {
    BoroughException failure = failure(node.turn("ask"));
    assertThat(failure.code()).isEqualTo(ErrorCode.TURN_FAILED);
    assertThat(failure).hasMessageContaining("no room");
    assertThat(failure(node.turn("ask and say"))).isInstanceOf(HandlerException.class).hasMessageContaining("other");
  }

  /** A limit that the actor keeps in its fields would be lifted by the refusal that it causes. */
  @Test
  void anActorThatRefusesKeepsItsMemory() {
    assertThat(failure(node.turn("refuse"))).hasMessage("no room 1");
    assertThat(failure(node.turn("refuse"))).hasMessage("no room 2");
  }

  @Test
  void aTimeLimitOfTheActorsIsNotTheRequestsDeadline() {
    assertThat(failure(node.turn("wait"))).hasMessageNotContaining("deadline");
  }
}
