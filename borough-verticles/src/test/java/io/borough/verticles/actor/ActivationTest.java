package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.borough.Deactivation;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.options.RequestOptions;
import io.borough.testing.LongTest;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** How an actor begins and ends, also by a turn that misbehaves. */
@UnitTest
@ExtendWith(VertxExtension.class)
class ActivationTest {
  private static final Buffer KEY = Buffer.buffer("key");

  private final Queue<ReadTurn> activations = new ConcurrentLinkedQueue<>();
  private final Queue<Turn> open = new ConcurrentLinkedQueue<>();
  private final Queue<Deactivation> ends = new ConcurrentLinkedQueue<>();
  private volatile Future<Void> activated = Future.succeededFuture();
  private ActorNode node;

  private final class Mortal extends PartitionActor {
    @Override
    public Future<Void> activate(ReadTurn state) {
      Future<Void> result = activated;
      activations.add(state);
      return result;
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      String asked = turn.payload().body();
      if (asked.equals("hang")) {
        open.add(turn.put(KEY, KEY));
        return Promise.<Payload>promise().future();
      } else if (asked.equals("throw")) {
        turn.put(KEY, KEY);
        throw new IllegalStateException("on purpose");
      } else if (asked.equals("too much")) {
        for (int i = 0; i < 5; i++) {
          catchThrowable(() -> turn.put(KEY, Buffer.buffer(new byte[1 << 20]))); // as if the rest could be written
        }
      }
      return Future.succeededFuture();
    }

    @Override
    public void deactivate(Deactivation why) {
      ends.add(why);
    }
  }

  @BeforeEach
  void start(Vertx vertx) {
    node = new ActorNode(vertx, Mortal::new);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private ErrorCode failure(String asked) {
    return Failures.of(catchThrowable(() -> await(node.turn(asked)))).code();
  }

  @Test
  void aFailedActivationIsTriedOnceASecond() {
    activated = Future.failedFuture("no luck");
    long begun = System.nanoTime();
    for (int i = 0; i < 20; i++) {
      assertThat(failure("")).isEqualTo(ErrorCode.ACTIVATION_FAILED);
    }
    assertThat(activations).hasSizeBetween(1, 1 + (int) TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun));
    activated = Future.succeededFuture();
    await(node.client.request("actor-b", Payload.of(""), new RequestOptions()));
    Awaitility.await().ignoreExceptions().until(() -> await(node.turn("")) != null);
  }

  @Test
  void aPartitionThatWasMendedIsActivatedAtOnce() {
    activated = Future.failedFuture("no luck");
    assertThat(failure("")).isEqualTo(ErrorCode.ACTIVATION_FAILED);
    activated = Future.succeededFuture();
    node.directWrite++;
    await(node.turn(""));
  }

  @Test
  void neitherARefusalNorAReaderWithoutPatienceLocksOthersOut() {
    activated = Promise.<Void>promise().future();
    node.impatient("", true, activations);
    activated = Future.failedFuture(new HandlerException(404, "UNKNOWN", "no such thing"));
    assertThat(failure("")).isEqualTo(ErrorCode.HANDLER_REFUSED);
    activated = Future.succeededFuture();
    await(node.turn(""));
  }

  @ParameterizedTest
  @EnumSource(Deactivation.class)
  void anActorIsToldWhyItEnds(Deactivation why) {
    await(node.turn(""));
    switch (why) {
      case IDLE -> Awaitility.await().until(() -> {
        node.kind.runnerOf("actor-a").giveUpIdle(0);
        return !ends.isEmpty();
      });
      case LEADERSHIP_LOST -> node.loseLeadership();
      case FAILED -> failure("throw");
      case WRITTEN_DIRECTLY -> {
        node.directWrite++;
        await(node.turn(""));
      }
      default -> node.undeploy();
    }
    assertThat(ActorNode.take(ends)).isEqualTo(why);
  }

  @ParameterizedTest
  @CsvSource({"throw,TURN_FAILED", "too much,BATCH_TOO_LARGE"})
  void aTurnThatThrowsOrWritesTooMuchWritesNothingAndEndsItsActor(String asked, ErrorCode code) {
    assertThat(failure(asked)).isEqualTo(code);
    assertThat(ActorNode.take(ends)).isEqualTo(Deactivation.FAILED);
    assertThat(node.writes).isEmpty();
  }

  @Test
  @LongTest
  void aTurnThatNeverEndsWritesNothingAndMakesRoomForTheNext() {
    node.impatient("hang", false, open);
    await(node.client.request("actor-a", Payload.of(""), new RequestOptions().setTimeoutMs(60_000)));
    assertThat(ends).contains(Deactivation.FAILED);
    assertThat(node.writes).isEmpty();
    assertThat(Failures.of(catchThrowable(() -> open.peek().put(KEY, KEY))).code()).isEqualTo(ErrorCode.TURN_OVER);
  }
}
