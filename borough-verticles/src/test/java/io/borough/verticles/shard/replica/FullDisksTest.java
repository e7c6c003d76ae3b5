package io.borough.verticles.shard.replica;

import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.RaftMessages.DiskFull;
import io.borough.impl.message.RaftMessages.FullReplica;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.borough.verticles.TestInbound;
import io.borough.verticles.raft.log.LogFiles;
import io.borough.verticles.raft.server.ReplicaFootprint;
import io.borough.verticles.shard.read.Quorum;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a leader refuses writes because of the disks of others. */
@UnitTest
class FullDisksTest {
  private final ManualTicker ticker = new ManualTicker();
  private final FullDisks disks =
      new FullDisks(null, peerId -> peerId.equals("gone") ? null : busId(peerId), ticker);

  private final Set<String> dead = new HashSet<>();

  private static Quorum voters(String... names) {
    return new Quorum(List.of(names), List.of(), 0);
  }

  private boolean isLive(String voter) {
    return !dead.contains(voter);
  }

  private boolean blocks(Quorum voters) {
    return disks.blocks(voters, this::isLive);
  }

  private void full(String... names) {
    for (String name : names) {
      disks.note(new TestInbound<>(new DiskFull(0, List.of()), busId(name), 0, Promise.promise()));
    }
  }

  @Test
  void writesGoOnWhileAMajorityHasRoom() {
    assertThat(blocks(voters("a", "b", "c"))).isFalse();
    full("b", "elsewhere");
    assertThat(blocks(voters("a", "b", "c"))).isFalse();
    assertThat(blocks(voters("a", "gone"))).isFalse();
    assertThat(blocks(voters("a", "b"))).isTrue();
    full("c");
    assertThat(blocks(voters("a", "b", "c"))).isTrue();
    assertThat(blocks(voters("a", "b", "c", "d", "e"))).isFalse();
  }

  @Test
  void aNodeThatSaysItNoMoreHasRoom() {
    full("b");
    ticker.advanceNanos(FullDisks.VALID_NANOS);
    assertThat(blocks(voters("a", "b"))).isTrue();
    ticker.advanceNanos(1);
    assertThat(blocks(voters("a", "b"))).isFalse();
  }

  /** Without a majority the entries in flight must still come to an end, and no new ones begin. */
  @Test
  void followersWithoutRoomAreHeldBackWhileTheOthersAreAMajority() {
    UUID group = new UUID(0, 1);
    full("b");
    disks.poll(group, voters("a", "b", "c"), this::isLive, ReplicaFootprint.UNKNOWN);
    assertThat(disks.isHeldBack(group, "b")).isTrue();
    assertThat(disks.isHeldBack(group, "c")).isFalse();
    assertThat(disks.isHeldBack(new UUID(0, 2), "b")).isFalse();
    full("c");
    disks.poll(group, voters("a", "b", "c"), this::isLive, ReplicaFootprint.UNKNOWN);
    assertThat(disks.isHeldBack(group, "b")).isFalse();
    ticker.advanceNanos(FullDisks.VALID_NANOS);
    full("b");
    ticker.advanceNanos(1);
    disks.poll(group, voters("a", "b", "c"), this::isLive, ReplicaFootprint.UNKNOWN);
    assertThat(disks.isHeldBack(group, "b")).isTrue();
  }

  @Test
  void aGroupThatIsClosedIsForgotten() {
    UUID group = new UUID(0, 1);
    full("b");
    disks.poll(group, voters("a", "b", "c"), this::isLive, ReplicaFootprint.UNKNOWN);
    disks.retain(Stream.of(group));
    assertThat(disks.isHeldBack(group, "b")).isTrue();
    disks.retain(Stream.of(new UUID(0, 2)));
    assertThat(disks.isHeldBack(group, "b")).isFalse();
  }

  /** Otherwise the leader could not commit even its first entry, and two whole replicas would not serve. */
  @Test
  void aFollowerWithoutRoomIsNotHeldBackWhenTheMajorityNeedsItBecauseAnotherIsDead() {
    UUID group = new UUID(0, 1);
    full("b");
    dead.add("c");
    disks.poll(group, voters("a", "b", "c"), this::isLive, ReplicaFootprint.UNKNOWN);
    assertThat(disks.isHeldBack(group, "b")).isFalse();
    assertThat(blocks(voters("a", "b", "c"))).as("new writes would take the last room").isTrue();
    disks.poll(group, voters("a", "b", "c", "d", "e"), this::isLive, ReplicaFootprint.UNKNOWN);
    assertThat(disks.isHeldBack(group, "b")).isTrue();
    assertThat(blocks(voters("a", "b", "c", "d", "e"))).isFalse();
  }

  /** Between two configurations a majority of each must log an entry. */
  @Test
  void inTransitionTheFormerVotersNeedRoomToo() {
    UUID group = new UUID(0, 1);
    full("b");
    dead.add("c");
    Quorum voters = new Quorum(List.of("a", "b", "d"), List.of("a", "b", "c"), 0);
    disks.poll(group, voters, this::isLive, ReplicaFootprint.UNKNOWN);
    assertThat(disks.isHeldBack(group, "b")).isFalse();
    assertThat(blocks(voters)).isTrue();
  }

  /** The leader has 100 MiB, and a log of 10 MiB that begins with entry 50. */
  @ParameterizedTest
  @CsvSource({
      "60, 200, 21, false", // the log fits
      "60, 200, 20, true",
      "10, 200, 121, false", // the snapshot and the log fit
      "10, 200, 120, true",
      "60, 100, 999, true"}) // nothing would be freed
  void aFullFollowerGetsEntriesWhenItShrinksByThemAndTheyFit(long applied, long ownMib, long freeMib, boolean held) {
    UUID group = new UUID(0, 1);
    DiskFull report = new DiskFull(freeMib << 20, List.of(new FullReplica(group, applied, ownMib << 20)));
    disks.note(new TestInbound<>(report, busId("b"), 0, Promise.promise()));
    LogFiles log = new LogFiles(List.of(new LogFiles.Segment(50, Long.MAX_VALUE, 10 << 20)));
    disks.poll(group, voters("a", "b", "c"), this::isLive, new ReplicaFootprint(100 << 20, 100 << 20, log));
    assertThat(disks.isHeldBack(group, "b")).isEqualTo(held);
  }

  /** The follower would stop when its log cannot grow, and the shard would serve no reads either. */
  @Test
  void aRemovalIsBlockedWhileAFollowerThatItNeedsHasNoSpaceToLogIt() {
    List<FullReplica> replicas = List.of(new FullReplica(new UUID(0, 1), 0, 0));
    assertThat(blocksRemovals(new DiskFull(DiskSpaceGuard.MIN_REMOVAL_BYTES - 1, replicas))).isTrue();
    assertThat(disks.blocksRemovals(voters("a", "b", "c"), this::isLive)).as("b is not needed").isFalse();
    assertThat(blocksRemovals(new DiskFull(DiskSpaceGuard.MIN_REMOVAL_BYTES, replicas))).isFalse();
    assertThat(blocksRemovals(new DiskFull(0, List.of()))).as("an older version reports no free space").isFalse();
  }

  private boolean blocksRemovals(DiskFull ofB) {
    disks.note(new TestInbound<>(ofB, busId("b"), 0, Promise.promise()));
    return disks.blocksRemovals(voters("a", "b"), this::isLive);
  }
}
