package io.borough.impl.client;

import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.message.Service;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.Ring;
import io.borough.impl.transport.Inbound;
import io.borough.options.BoroughOptions;
import io.borough.testing.ListStream;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

/** The feature level that a value or a blob with a time to live needs. */
@UnitTest
class ExpiryLevelsTest {
  private static Future<Long> putExpiring(AloneNode node, int level) {
    Ring ring = node.client.routes().ring();
    node.client.routes().setRing(
        ring.withFeatureLevel(level, ring.nodes().stream().map(each -> each.withFeatureLevel(level)).toList()));
    return node.client.partition("films")
        .putBlob(Buffer.buffer("film"), ListStream.ofNumbers(1, "", null), Duration.ofDays(1));
  }

  @Test
  void aLeaderThatKnowsNoLevelsRefusesATimeToLiveAsEveryOtherLeaderDoes() {
    try (AloneNode node = new AloneNode(new BoroughOptions())) {
      node.serve(Service.RAFT,
          request -> request.fail(ErrorCode.INVALID_ARGUMENT.failure("the write cannot be read: unknown mutation 4")));
      assertThat(node.client.routes().featureLevel()).isEqualTo(FeatureLevel.BASE);
      Buffer key = Buffer.buffer("k");

      Future<Long> expiring = node.client.partition("films").put(key, key, Duration.ofDays(1));
      assertThat(failureCode(expiring)).isEqualTo(ErrorCode.UNSUPPORTED);
      assertThat(failure(expiring)).hasMessageContaining("needs feature level 1, and the cluster has level 0");
      assertThat(failureCode(node.client.partition("films").put(key, key))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }
  }

  @Test
  void aBlobWithATimeToLiveIsRefusedBeforeAnythingIsSentUntilTheClusterHasAnchors() {
    Queue<Inbound<?>> sent = new ConcurrentLinkedQueue<>();
    try (AloneNode node = new AloneNode(new BoroughOptions())) {
      node.serve(Service.RAFT, request -> {
        sent.add(request);
        request.fail(ErrorCode.DISK_FULL.failure("refused on purpose"));
      });
      Future<Long> early = putExpiring(node, FeatureLevel.ANCHORS - 1);
      assertThat(failureCode(early)).isEqualTo(ErrorCode.UNSUPPORTED);
      assertThat(failure(early)).hasMessageContaining("a blob with a time to live needs feature level 9");
      assertThat(sent).isEmpty();

      assertThat(failureCode(putExpiring(node, FeatureLevel.ANCHORS))).isEqualTo(ErrorCode.DISK_FULL);
    }
  }
}
