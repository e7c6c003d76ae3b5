package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.SharedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What {@link SimulatedFirstWritesTest} cannot show, because every thread of the simulation has a context. */
@NodeTest
class FirstWritesTest {
  @RegisterExtension
  static final SharedNode NODE = new SharedNode();

  /** Vert.x makes a new context for each call of such a thread, as of {@code main}. */
  @RepeatedTest(3)
  void theFirstWritesOfAThreadWithoutAContextKeepTheirOrder() {
    Borough client = NODE.client(60_000);
    Partition partition = client.partition("first-writes");

    List<Future<Long>> writes = IntStream.range(0, 1_000)
        .mapToObj(number -> partition.put(Buffer.buffer("key"), Buffer.buffer("" + number))).toList();

    assertThat(await(Future.all(writes)).<Long>list()).isSorted();
    await(client.stop());
  }
}
