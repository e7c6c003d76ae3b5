package io.borough.impl.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@UnitTest
class UploadPaceTest {
  /** The rows are: three parts in flight at 20 MiB a second, a slow source, and a slow shard. */
  @ParameterizedTest
  @CsvSource({"50, 150, true", "1000, 20, true", "200, 200, false"})
  void anUploadMayYieldWhileItsWritesKeepTheMinimumRate(long everyMs, long takesMs, boolean mayYield) {
    UploadPace pace = new UploadPace(null);

    for (int part = 0; part < 100; part++) {
      long beginNanos = TimeUnit.MILLISECONDS.toNanos(part * everyMs);
      pace.written(1 << 20, beginNanos, beginNanos + TimeUnit.MILLISECONDS.toNanos(takesMs));
    }

    assertThat(UploadPace.mayYield(pace)).isEqualTo(mayYield);
  }
}
