package io.borough.verticles.floods;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node with {@code -Xmx256m} whose turns touch more partitions than it could keep actors of. */
@ProcessTest
@LongTest
class ManyActorsTest {
  @TempDir
  private Path folder;

  /** Writes a value of as many bytes as the request says, and keeps nothing. */
  public static final class Writer extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turn.put(Buffer.buffer("k"), Buffer.buffer(new byte[Integer.parseInt(turn.payload().body())]));
      return Future.succeededFuture(Payload.of(null));
    }
  }

  @Test
  void anIdleActorHoldsNothingOfWhatItHasWritten() {
    touch(1_200, 4, 256 * 1_024);
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aMillionPartitionsLeaveHalfOfTheHeapFree() {
    touch(1_000_000, 1_000, 8);
  }

  private void touch(int partitions, int atOnce, int valueBytes) {
    try (ForkedCluster cluster = new ForkedCluster(folder, "--actor", "p*=" + Writer.class.getName())
        .measured().start(1)) {
      Borough client = cluster.client(new BoroughOptions());
      RequestOptions patient = new RequestOptions().setTimeoutMs(20_000);
      for (int done = atOnce; done <= partitions; done += atOnce) {
        await(Future.all(IntStream.range(done - atOnce, done)
            .mapToObj(i -> client.request("p" + i, Payload.of(Integer.toString(valueBytes)), patient)).toList()));
        if (done % (partitions / 5) == 0) {
          // A reading includes what the node has allocated since the collection, so the least is the truest.
          long mib = LongStream.generate(() -> FloodTest.heapOf(cluster.node(0))).limit(3).min().orElseThrow();
          System.out.printf("%,d partitions: %d MiB of heap%n", done, mib);
          assertThat(mib).isLessThan(128);
        }
      }
    }
  }
}
