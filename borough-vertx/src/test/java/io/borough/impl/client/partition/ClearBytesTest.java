package io.borough.impl.client.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.KeyRange;
import io.borough.error.ErrorCode;
import io.borough.impl.client.AloneNode;
import io.borough.impl.client.write.BatchClient;
import io.borough.impl.client.write.Overlay;
import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

/** The bounds of a cleared range count as keys do: otherwise a batch or a turn holds many times its limit. */
@UnitTest
class ClearBytesTest {
  private static final int BOUND_BYTES = 1_000;
  private static final KeyRange RANGE =
      KeyRange.all().gte(Buffer.buffer("a".repeat(BOUND_BYTES))).lt(Buffer.buffer("b".repeat(BOUND_BYTES)));

  @Test
  void aBatchOfClearsWithLongBoundsIsRefused() {
    BoroughOptions options = new BoroughOptions();
    try (AloneNode node = new AloneNode(options)) {
      BatchClient batch = new BatchClient(node.client.cluster().callsOf("orders"));
      for (int i = 0; i <= options.getMaxBatchBytes() / (2 * BOUND_BYTES); i++) {
        batch.clear(RANGE);
      }
      assertThat(batch.refusal()).isNotNull();
      assertThat(batch.refusal().code()).isEqualTo(ErrorCode.BATCH_TOO_LARGE);
    }
  }

  @Test
  void theClearsOfFormerTurnsCountWithTheirBounds() {
    Overlay turn = new Overlay();
    turn.clear(RANGE);
    Overlay pipeline = new Overlay();
    pipeline.add(turn);
    assertThat(pipeline.bytes()).isEqualTo(2 * BOUND_BYTES);
  }

  /** A batch counts no bounds for such a range. */
  @Test
  void anEmptyRangeIsNotKept() {
    Overlay turn = new Overlay();
    turn.clear(RANGE.lt(Buffer.buffer("a")));
    assertThat(turn.isEmpty()).isTrue();
  }
}
