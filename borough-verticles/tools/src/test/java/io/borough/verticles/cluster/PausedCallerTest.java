package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.codec.Codec;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A leader whose process is paused in the middle of a turn. {@code TurnCallsTest} is the small version. */
@ProcessTest
@LongTest
class PausedCallerTest {
  @TempDir
  private Path folder;

  /** The payer thinks for two seconds and then credits the payee, which counts its credits. */
  public static final class Bank extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      if (turn.partition().equals("bank/payee")) {
        return turn.as(Codec.string(), Codec.int64()).update("credits", count -> count == null ? 1 : count + 1)
            .map(count -> Payload.of(count.toString()));
      }
      System.err.println("the payment has begun");
      return Vertx.currentContext().owner().timer(2_000)
          .compose(thought -> turn.request("bank/payee", Payload.of(null), new RequestOptions().setTimeoutMs(30_000)))
          .onComplete(credited -> System.err.println("the credit has ended"));
    }
  }

  @Test
  @Timeout(value = 8, unit = TimeUnit.MINUTES)
  void theTurnOfALeaderThatResumesAfterAnElectionCreditsNobody() {
    try (ForkedCluster cluster = new ForkedCluster(folder, "--actor", "bank/*=" + Bank.class.getName()).start(3)) {
      Borough client = cluster.client(new BoroughOptions());
      RequestOptions patient = new RequestOptions().setTimeoutMs(60_000);
      ForkedNode leader = cluster.leaderOf(await(client.partition("bank/payer").info()).shard());
      Future<Payload> payment = client.request("bank/payer", Payload.of(null), patient);
      Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> leader.errors().contains("the payment has begun"));
      leader.pause();
      assertThat(await(payment).<String>body()).isEqualTo("1"); // by the next leader
      leader.resume();
      Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> leader.errors().contains("the credit has ended"));
      assertThat(await(client.request("bank/payee", Payload.of(null), patient)).<String>body()).isEqualTo("2");
    }
  }
}
