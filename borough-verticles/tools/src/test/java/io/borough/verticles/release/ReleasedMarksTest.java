package io.borough.verticles.release;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.outbox.OutboxMessages.StoredMark;
import io.borough.impl.message.outbox.OutboxMessages.StoredMarks;
import io.borough.impl.message.outbox.OutboxMessages.StoredMarksRequest;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.testing.NodeTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The folder of the last release without floors has marks, stuck queues, delayed messages and dead letters. */
@NodeTest
class ReleasedMarksTest {
  @Test
  void theMarksOfAReleaseAreSwept(@TempDir Path folder) throws Exception {
    Release release = Release.all().stream().filter(each -> each.file("data.zip").getParent().endsWith("level-12"))
        .findFirst().orElseThrow();
    try (ReleasedProgram program = new ReleasedProgram(release)) {
      program.start(release.unpack(folder));
      release.facts("data.txt").assertAmong(program.read("read"));
      Awaitility.await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> assertThat(marksOf(program)).isEmpty());
    }
  }

  private static List<StoredMark> marksOf(ReleasedProgram program) {
    Messenger messenger = program.messenger();
    return await(program.node().ring()).shards().stream()
        .map(shard -> new StoredMarksRequest(ShardId.of(shard.shard()), null, 100))
        .flatMap(request -> await(messenger.<StoredMarks>request(messenger.busId(), request, 60_000)).marks().stream())
        .toList();
  }
}
