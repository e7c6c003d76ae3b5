package io.borough.impl.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.topology.RingBackups.Outcome;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
import java.util.UUID;
import org.junit.jupiter.api.Test;

@UnitTest
class FormerKeysTest {
  private static final Ring RESTING =
      founded(13, 15).withBackups(RingBackups.RESTORED).withFormerKeys(FormerKeys.KEPT);
  private static final Ring RESUMED = RESTING.withBackups(RESTING.backups().resume());

  private static Ring founded(int foundingLevel, int level) {
    RingNode node = new RingNode(new NodeId("n"), "i", "h", 1, 2, 3, 4, "", 1, NodeState.UP, level);
    return Ring.founded("c", ClusterIds.of(new UUID(1, 2), foundingLevel), node, new UUID(3, 4), 1, UUID::randomUUID);
  }

  private static Ring begin(Ring ring, boolean isRequested) {
    return RingMoments.beginBackup(FormerKeys.wantBackup(ring, isRequested), ring.lastAttempt() + 1);
  }

  private static Ring complete(Ring ring) {
    return FormerKeys.endBackup(ring, Outcome.complete(ring.lastAttempt(), 0));
  }

  private static Ring fail(Ring ring) {
    return FormerKeys.endBackup(ring, Outcome.failed(ring.lastAttempt(), 0, ErrorCode.BACKUP_FAILED.failure("full")));
  }

  @Test
  void aRequestedBackupEndsThemFromItsBeginningUnlessItFailsOrTheClusterRests() {
    assertThat(begin(RESUMED, true)).returns(false, FormerKeys::areGiven);
    assertThat(complete(begin(RESUMED, true)).formerKeys()).isEqualTo(FormerKeys.NONE);
    assertThat(fail(begin(RESUMED, true))).returns(true, FormerKeys::areGiven);
    assertThat(complete(begin(complete(begin(RESTING, true)), true))).returns(true, FormerKeys::areGiven);
  }

  @Test
  void onlyTheSecondScheduledBackupOfTheResumedClusterEndsThem() {
    Ring first = complete(begin(RESUMED, false));

    assertThat(first).returns(true, FormerKeys::areGiven);
    assertThat(complete(begin(first, false)).formerKeys()).isEqualTo(FormerKeys.NONE);
  }

  @Test
  void aBackupThatHasBegunBeforeTheRequestDoesNotCountForIt() {
    Ring requested = complete(FormerKeys.wantBackup(begin(RESUMED, false), true));

    assertThat(fail(RingMoments.beginBackup(requested, 2))).returns(true, FormerKeys::areGiven);
  }

  @Test
  void onlyAClusterThatWasFoundedBelowLevel14AndIsJustRestoredKeepsThemAtTheRise() {
    assertThat(FormerKeys.atRise(founded(13, 14), true)).isEqualTo(FormerKeys.NONE);
    assertThat(FormerKeys.atRise(founded(13, 14).withBackups(RingBackups.RESTORED), false)).isEqualTo(FormerKeys.KEPT);
    assertThat(FormerKeys.atRise(founded(13, 14).withEpoch(Ring.EPOCH_LEAP), true)).isEqualTo(FormerKeys.KEPT);
    assertThat(FormerKeys.atRise(founded(14, 14).withBackups(RingBackups.RESTORED), true)).isEqualTo(FormerKeys.NONE);
  }

  @Test
  void theStateEndsAStoredRingWithTheseBytes() {
    int stored = 1;
    for (FormerKeys keys : new FormerKeys[] {FormerKeys.KEPT, FormerKeys.KEPT_UNTIL_NEXT_BACKUP, FormerKeys.ENDING}) {
      Ring ring = RESTING.withFormerKeys(keys).withRedundancy(2);
      byte[] bytes = WireWriter.bytesOf(ring);

      assertThat(bytes).endsWith(0, stored++);
      assertThat(Ring.readStored(new WireReader(bytes))).isEqualTo(ring).returns(keys, Ring::formerKeys);
    }
  }
}
