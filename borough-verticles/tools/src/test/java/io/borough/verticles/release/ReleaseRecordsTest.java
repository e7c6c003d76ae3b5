package io.borough.verticles.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** What the records of releases prove without a node. */
@UnitTest
class ReleaseRecordsTest {
  @Test
  void noReleaseHasLostItsRecord() throws IOException {
    assertThat(Release.all()).map(Release::toString).containsSubsequence(
        "level-0", "level-8", "level-10", "level-11", "level-12", "level-13", "level-13.1", "level-14");
  }

  /** Stored replies, dead letters and runs have these numbers. The newest release has those of all earlier ones. */
  @Test
  void everyErrorCodeHasItsNumberAndItsException() throws IOException {
    Release.all().getLast().facts("errors.txt").assertAmong(Facts.ofErrorCodes());
  }
}
