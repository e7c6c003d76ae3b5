package io.borough.verticles.actor;

import static io.borough.verticles.actor.ActorNode.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.options.ActorOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The cache of an actor above a store that counts its reads, and whose writes and terms the test decides. */
@UnitTest
@ExtendWith(VertxExtension.class)
class ActorCacheFaultsTest {
  private static final Buffer KEY = Buffer.buffer("key");

  private final Queue<Promise<Payload>> open = new ConcurrentLinkedQueue<>();
  private ActorNode node;

  /** A body whose encoding throws an error. */
  public record Unsendable(int number) {
    @Override
    public int number() {
      throw new NoClassDefFoundError("a class of the reply");
    }
  }

  /** Replies with the value that it finds. Its request says what else to do. */
  private final class Actor extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return read(turn).compose(found -> {
        String asked = turn.payload().body();
        if (asked != null && asked.startsWith("put")) {
          turn.put(KEY, Buffer.buffer(asked));
        }
        return "put slowly".equals(asked) ? Future.future(open::add)
            : Future.succeededFuture("put unsendable".equals(asked) ? Payload.of(new Unsendable(1)) : found);
      });
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return read.get(KEY).map(value -> Payload.of(String.valueOf(value)));
    }
  }

  @BeforeEach
  void start(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new, new ActorOptions().setReadWaitMs(1));
    node.stored = "first";
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private String turn(String asked) {
    return node.answered(node.turn(asked)).body();
  }

  private String read() {
    return node.answered(node.read("get")).body();
  }

  @Test
  void theStoreIsAskedOnceForAKeyThatTurnsAndReadsUse() {
    assertThat(List.of(turn("get"), turn("put 1"), read(), turn("put 2"), turn("get")))
        .containsExactly("first", "first", "put 1", "put 1", "put 2");
    assertThat(node.storeReads).hasValue(1);
  }

  @Test
  void aTurnAfterALostWriteReadsTheStore() {
    Future<Payload> retried = node.turn("put lost");
    take(node.writes).fail(ErrorCode.NO_QUORUM.failure("the write was not proposed"));

    assertThat(node.answered(retried).<String>body()).isEqualTo("first");
  }

  @Test
  void aTurnAfterOneWhoseReplyHasThrownAnErrorReadsTheStore() {
    assertThat(ActorNode.failureOf(node.turn("put unsendable"))).isEqualTo(ErrorCode.INTERNAL);
    assertThat(node.writes).isEmpty();

    assertThat(turn("get")).isEqualTo("first");
  }

  @Test
  void aTurnAndAReadOfANewTermReadTheStore() {
    turn("get");
    node.stored = "second"; // by another leader
    node.lead(9);
    assertThat(turn("get")).isEqualTo("second");

    node.stored = "third";
    node.lead(11);
    assertThat(read()).isEqualTo("third");
  }

  @Test
  void aReadBesideALongTurnDoesNotSeeItsWrite() {
    Future<Payload> slow = node.turn("put slowly");
    Promise<Payload> end = take(open);
    assertThat(read()).isEqualTo("first");

    end.complete();
    node.answered(slow);
    assertThat(read()).isEqualTo("put slowly");
  }

  /** Its write would be no direct one, so the cache of the new deployment would keep the former value. */
  @Test
  void aRequestThatWaitsWhileAnotherDeploymentGetsItsPartitionHasNoTurn() {
    node.freezeTime();
    Future<Payload> slow = node.turn("put slowly");
    Promise<Payload> end = take(open);
    Future<?> waiting = node.sendOnce("actor-a", false, 30_000);
    Awaitility.await().until(() -> node.metric("turns.waiting") == 1);
    node.turns.addFunctions("actor-a", turn -> Future.succeededFuture(), null);
    Awaitility.await().until(() -> node.metric("actors.undeployed.total") == 1);

    end.complete();
    node.answered(slow);

    assertThat(ActorNode.failureOf(waiting)).isEqualTo(ErrorCode.UNAVAILABLE);
    Awaitility.await().untilAsserted(() -> assertThat(node.closedGates).hasValue(0));
  }

  @Test
  void anActorThatEndsFreesItsCache() {
    turn("put 1");
    assertThat(node.metric("actors.cache.bytes")).isPositive();
    node.undeploy();
    assertThat(node.metric("actors.cache.bytes")).isZero();
  }
}
