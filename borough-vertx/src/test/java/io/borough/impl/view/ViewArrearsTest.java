package io.borough.impl.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.StatusMessages.KeeperLag;
import io.borough.impl.view.LocalFollower.Status;
import io.borough.testing.UnitTest;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@UnitTest
class ViewArrearsTest {
  private static final long DAY_MS = 86_400_000;

  private final ViewArrears arrears = new ViewArrears("v");
  private long second;

  private static Status building(long generation) {
    return new Status(true, true, false, DAY_MS, 0, generation);
  }

  private static Status following(long generation, long lagMs) {
    return new Status(true, false, false, lagMs, 0, generation);
  }

  private KeeperLag after(int seconds, Status status) {
    for (int i = 0; i < seconds; i++) {
      arrears.note(status, TimeUnit.SECONDS.toNanos(++second));
    }
    return arrears.verdict();
  }

  @Test
  void aViewLagsWhileItStaysAMinuteBehindUnlessItIsStuck() {
    assertThat(after(600, following(1, 59_000))).isNull();
    assertThat(after(30, following(1, 70_000))).isNull();
    assertThat(after(1, following(1, 65_000))).isEqualTo(new KeeperLag("v", 0, 0, 65_000));
    assertThat(after(1, following(1, 0))).isNull();
    assertThat(after(3_600, new Status(true, false, true, DAY_MS, 0, 1))).isNull();
  }

  @Test
  void oneBuildIsNoLagForTenMinutesHoweverOldItsRowsAre() {
    assertThat(after(1, building(ViewHead.NONE))).isNull();
    assertThat(after(599, building(1))).isNull();
    assertThat(after(1, building(1))).isEqualTo(new KeeperLag("v", 0, 600_000, 0));
    assertThat(after(1, following(1, 0))).isNull();
  }

  @Test
  void threeBuildsInARowAreALagUntilTheViewHasBeenCurrentForAMinute() {
    after(5, following(1, 0));
    after(20, building(2));
    after(2, Status.NOT_FOLLOWING);
    assertThat(after(59, following(3, 0))).as("a build between two ticks").isNull();
    assertThat(after(1, building(4))).isEqualTo(new KeeperLag("v", 3, 0, 0));
    assertThat(after(59, following(4, 0))).isNotNull();
    assertThat(after(1, following(4, 0))).isNull();
    assertThat(after(1, building(5))).isNull();
  }

  @Test
  void aNodeThatNoLongerFollowsReportsNothing() {
    after(60, following(1, DAY_MS));

    assertThat(after(10, Status.NOT_FOLLOWING)).as("its next follower may still start").isNotNull();
    assertThat(after(5, Status.NOT_FOLLOWING)).isNull();
    assertThat(after(1, following(1, DAY_MS))).isNull();
  }
}
