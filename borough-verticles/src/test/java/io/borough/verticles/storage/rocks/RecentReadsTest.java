package io.borough.verticles.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.testing.UnitTest;
import io.borough.verticles.storage.rocks.MultiGet.RecentReads;
import io.vertx.core.buffer.Buffer;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How a store's reads follow what they find. */
@UnitTest
class RecentReadsTest {
  private static final long MIB = 1 << 20;
  private static final ReadResult ABSENT = new ReadResult(null, 0);
  private static final ReadResult SMALL = new ReadResult(Buffer.buffer(new byte[RecentReads.SMALL_BYTES]), 1);
  private static final ReadResult LARGE = new ReadResult(Buffer.buffer(new byte[RecentReads.SMALL_BYTES + 1]), 1);

  private final RecentReads recent = new RecentReads();

  @Test
  void moreKeysShareACallAfterARunOfSmallValuesUntilOneIsLarge() {
    ReadBounds bounds = ReadBounds.of(4 * MIB, MIB, 64 * MIB);
    recent.note(Collections.nCopies(RecentReads.SMALL_RUN - 1, SMALL));
    assertThat(recent.valuesAtOnce(bounds)).isEqualTo(2);
    recent.note(List.of(SMALL));
    assertThat(recent.valuesAtOnce(bounds)).isEqualTo(8); // the largest values would take an eighth of the budget

    recent.note(List.of(LARGE, SMALL));
    recent.note(Collections.nCopies(RecentReads.SMALL_RUN - 1, SMALL));
    assertThat(recent.valuesAtOnce(bounds)).isEqualTo(2);
  }

  @Test
  void keysCountAsMostlyAbsentSoonAfterTheyAreAndSoonNoMore() {
    recent.note(Collections.nCopies(100_000, SMALL));
    IntStream.range(0, 100).forEach(call -> recent.note(List.of(ABSENT, ABSENT, SMALL)));
    assertThat(recent.wereMostlyAbsent()).isTrue();

    recent.note(Collections.nCopies(100_000, ABSENT));
    IntStream.range(0, 100).forEach(call -> recent.note(List.of(ABSENT, SMALL, SMALL)));
    assertThat(recent.wereMostlyAbsent()).isFalse();
  }
}
