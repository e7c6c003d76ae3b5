package io.borough.impl.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which jobs wait for each other. */
@UnitTest
class JobTest {
  private static final Map<Job, Set<Activity>> ACTIVITIES = Map.of(
      Job.BACKUP, EnumSet.of(Activity.WANTED_BACKUP, Activity.BACKUP_CUT),
      Job.LOG_BACKUP, Set.of(Activity.RUNNING_LOG_BACKUP),
      Job.SPLIT, Set.of(Activity.OPEN_SPLIT),
      Job.MOVE, Set.of(Activity.MOVE),
      Job.ERASURE, Set.of());

  /** The columns are the other job, in the order of the rows. */
  @ParameterizedTest
  @CsvSource(textBlock = """
      BACKUP,                  , RUNNING_LOG_BACKUP, OPEN_SPLIT,     ,
      LOG_BACKUP, BACKUP_CUT   , RUNNING_LOG_BACKUP, OPEN_SPLIT,     ,
      SPLIT,      WANTED_BACKUP,                   , OPEN_SPLIT, MOVE,
      MOVE,                    ,                   , OPEN_SPLIT,     ,
      ERASURE,                 ,                   , OPEN_SPLIT, MOVE,
      """)
  void eachPairOfJobsHasItsRule(Job job, Activity backup, Activity log, Activity split, Activity move,
      Activity erasure) {
    assertThat(Job.values()).extracting(other -> job.obstacle(ACTIVITIES.get(other)))
        .containsExactly(backup, log, split, move, erasure);
  }

  @Test
  void thePageOfBackupsHasTheSameTable() throws IOException {
    String page = Files.readString(Path.of("../docs/internals/backups.md"));
    assertThat(page).contains("| job |" + cells(Stream.of(Job.values())));
    for (Job job : Job.values()) {
      assertThat(page).contains("\n|" + cells(Stream.of(job))
          + cells(Stream.of(Job.values()).map(other -> job.obstacle(ACTIVITIES.get(other)))) + "\n");
    }
  }

  private static String cells(Stream<? extends Enum<?>> values) {
    return values.map(value -> value == null ? " |" : " " + value.name().replace('_', ' ') + " |")
        .collect(Collectors.joining()).toLowerCase(Locale.ROOT);
  }

  @Test
  void aRingShowsAWantedBackupAnOpenSplitAndTheMovesOfTheGivenShards() {
    RingNode node = new RingNode(new NodeId("n"), "i", "h", 1, 2, 3, 4, "", 1, NodeState.UP, FeatureLevel.NEWEST);
    Ring idle = Ring.founded("c", "id", node, UUID.randomUUID(), 2, UUID::randomUUID);
    Ring moving = idle.withShard(idle.shard(ShardId.of(1)).withMove(new ShardMove(new NodeId("m"), null)));
    RingSplit split = new RingSplit(9, ShardId.of(1), 5, ShardId.of(3), new UUID(7, 9), RingSplit.State.OPEN, "");

    assertThat(Activity.in(idle)).isEmpty();
    assertThat(Activity.in(idle.withBackups(idle.backups().want()))).containsExactly(Activity.WANTED_BACKUP);
    assertThat(Activity.in(idle.withSplit(split))).containsExactly(Activity.OPEN_SPLIT);
    assertThat(Activity.in(moving)).containsExactly(Activity.MOVE);
    assertThat(Activity.in(moving, List.of(moving.shard(ShardId.of(2))))).isEmpty();
  }
}
