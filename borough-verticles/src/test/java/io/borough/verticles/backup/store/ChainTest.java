package io.borough.verticles.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.info.BackupSpan;
import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which backup and moments reach a time, what the cleanup keeps of them, and what the verifier finds. */
@UnitTest
class ChainTest {
  @TempDir
  private Path folder;

  private StoredChain stored;
  private BackupTarget target;

  @BeforeEach
  void open() {
    stored = new StoredChain(new FolderStore(folder));
    target = stored.target();
  }

  private static String text(Chain.Route route) {
    return route.base().number() + " " + route.moments().stream().map(MomentId::number).toList();
  }

  private void assertUnreachable(long timeMs, String... words) {
    assertThatThrownBy(() -> stored.chain().toMoment(timeMs)).hasMessageContainingAll(words)
        .isInstanceOfSatisfying(BoroughException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND));
    assertThatThrownBy(() -> stored.chain().through(timeMs)).hasMessageContainingAll(words);
  }

  private Path logOf(Moment moment) {
    return folder.resolve(moment.files().get(0).object());
  }

  @Test
  void aTimeGetsNoMomentAndNoBackupThatMayHaveALaterWrite() throws IOException {
    stored.moments(5, 1, 3);
    new StoredChain(target, StoredChain.OTHER).moments(2, 2);
    Chain chain = stored.chain();

    assertThat(chain.spans()).containsExactly(new BackupSpan("0123abcd-1", 1_010, 5_000, 5));
    assertThat(text(chain.toMoment(3_009))).isEqualTo("1 [2]");
    assertThat(text(chain.toMoment(3_010))).isEqualTo("3 []");
    assertThat(text(chain.toMoment(chain.toMoment(4_999).timeMs()))).as("a printed time").isEqualTo("3 [4]");
    assertThat(text(chain.through(3_000))).isEqualTo("1 [2, 3, 4, 5]");
    assertThat(text(chain.through(3_010))).isEqualTo("3 [4, 5]");
    assertThat(text(chain.toNewest())).isEqualTo("3 [4, 5]");
    assertThat(target.highestNumber(stored.id(1))).isEqualTo(5);
  }

  @Test
  void aTimeOutsideTheChainIsRefusedWithItsCause() throws IOException {
    stored.backup(1);
    assertUnreachable(1_500, "has no log", "--backup-log-every");
    assertThat(text(stored.chain().toNewest())).isEqualTo("1 []");
    stored.moment(2, 0);
    stored.moment(3, 2);
    assertUnreachable(2_500, "no complete backup precedes");
    stored.backup(2);
    assertUnreachable(1_500, "before the oldest", "from 1970-01-01T00:00:02.010Z to 1970-01-01T00:00:03Z");
    assertUnreachable(3_011, "after the log's last moment");
    stored.moment(5, 0);
    assertThat(stored.chain().isWhole()).isFalse();
    assertUnreachable(5_010, "whose backup is not complete");
    stored.backup(5);
    assertThat(stored.chain().isWhole()).isTrue();
    assertUnreachable(4_000, "a gap", "anew with moment 0123abcd-5. ");
    assertThat(stored.verify(5, true).problems()).isEmpty();
  }

  @Test
  void aLostMomentIsNamedAndTheNextBackupEndsTheGap() throws IOException {
    Files.delete(folder.resolve(stored.moments(5, 1).get(2).id().manifest()));
    String lost = "moments/0123abcd/3-*.json is missing";

    assertUnreachable(4_500, lost);
    assertThatThrownBy(() -> stored.chain().toNewest()).hasMessageContaining(lost);
    stored.backup(4);
    assertThat(text(stored.chain().toNewest())).isEqualTo("4 [5]");
    assertThat(stored.verify(4, true).problems()).singleElement().asString().contains(lost);
    assertThat(stored.verify(4, false).problems()).isEmpty();
  }

  @Test
  void aDeposedCoordinatorsBackupIsPassedByAndCarriesTheChainOnceItIsTheOldest() throws IOException {
    stored.moments(3, 1, 3);
    stored.moment(4, 2);

    assertThat(text(stored.chain().toMoment(4_010))).isEqualTo("1 [2, 4]");
    assertThat(stored.verify(3, true).problems()).isEmpty();
    target.prune(stored.id(3), 1);
    assertThat(text(stored.chain().toMoment(4_010))).isEqualTo("3 [4]");
    assertThat(stored.verify(3, true).problems()).isEmpty();
  }

  @Test
  void numbersGiveTheOrderWhenAClockGoesBack() throws IOException {
    stored.moments(1, 1);
    stored.moment(2, 1, 9_000, stored.upload(2, 1));
    stored.moment(3, 2);

    assertThat(text(stored.chain().toMoment(2_500))).isEqualTo("1 []");
    assertThat(text(stored.chain().toMoment(3_010))).isEqualTo("1 [2, 3]");
  }

  @Test
  void aWeekOfMomentsIsChosenByItsNamesAlone() throws IOException {
    stored.moments(1, 1);
    List<MomentId> week = new ArrayList<>();
    for (long number = 1; number <= 10_080; number++) {
      week.add(new MomentId(stored.id(number), number - 1, number * 60_000, number * 60_000));
    }

    assertThat(new Chain(target, stored.id(1), target.ids(), week).toMoment(600_000_001).moments()).hasSize(9_999);
  }

  @Test
  void theCleanupKeepsTheLogFromTheOldestBackupOnAndWhatIsUnderWay() throws IOException {
    Moment pruned = stored.moments(4, 1, 3).get(2);
    stored.upload(5, 4);
    Files.createFile(folder.resolve("moments/0123abcd/5-4-5000-5010.json.1f-2e.part"));
    stored.moment(6, 4);
    stored.backup(6);
    stored.upload(7, 6);
    StoredChain other = new StoredChain(target, StoredChain.OTHER);
    other.moments(2, 1);

    target.prune(stored.id(6), 2);

    assertThat(folder.resolve("logs/0123abcd").toFile().list()).containsExactlyInAnyOrder("4", "6", "7");
    assertThat(target.list("moments/0123abcd/")).hasSize(3);
    assertThat(text(stored.chain().through(3_010))).isEqualTo("3 [4, 6]");
    assertThat(stored.verify(6, true).problems()).isEmpty();
    assertThat(other.verify(1, true).entries()).isOne();
    assertThatThrownBy(() -> target.log().open(pruned, pruned.cuts().get(0))).hasMessageContaining("was deleted from");
  }

  @Test
  void aMomentNeedsItsFilesAndOnlyThoseWithoutOneAreDiscarded() throws IOException {
    Moment complete = stored.moments(2).get(1);
    BackupFile failed = stored.upload(3, 2);
    target.log().discard(stored.id(2));
    target.log().discard(stored.id(3));

    assertThat(logOf(complete)).exists();
    assertThatThrownBy(() -> stored.moment(3, 2, 3_000, failed)).hasMessageContaining("must name the same place");
    assertThat(target.log().newest(stored.id(1))).isEqualTo(complete);
  }

  @Test
  void aMomentWhoseManifestArrivesAfterItsFilesWereDiscardedIsNotContinued() throws IOException {
    Moment ofBackup = stored.moments(2, 1, 2).get(1);
    target.prune(stored.id(2), 1);
    assertThat(target.log().newest(stored.id(1))).as("the oldest backup needs no log").isEqualTo(ofBackup);
    Moment late = stored.moment(3, 2);
    Files.delete(folder.resolve(late.id().manifest()));
    target.log().discard(stored.id(3));
    target.put(late.id().manifest(), late.toBytes());

    assertThat(target.log().newest(stored.id(1))).isNull();
  }

  @Test
  void noMomentIsContinuedPastABackupThatWasMadeWithoutTheLog() throws IOException {
    stored.moments(2, 1, 3);

    assertThat(target.log().newest(stored.id(1))).isNull();
  }

  @Test
  void theVerifierNamesEveryDamagedFileOnce() throws IOException {
    List<Moment> moments = stored.moments(5, 5);
    Path base = folder.resolve(stored.backup(1).object());
    Path manifest = folder.resolve(moments.get(3).id().manifest());
    Files.delete(base);
    Files.write(logOf(moments.get(2)), Files.readAllBytes(logOf(moments.get(1))));
    Files.delete(logOf(moments.get(1)));
    Files.writeString(manifest, "{}");
    stored.moment(8, 5, 8_000, stored.upload(8, 7));

    assertThat(stored.verify(5, true).problems()).satisfiesExactly(
        problem -> assertThat(problem).contains(base.toString(), "is missing"),
        problem -> assertThat(problem).contains(logOf(moments.get(1)) + " (log of shard 1) is missing"),
        problem -> assertThat(problem).contains(logOf(moments.get(2)).toString(), "SHA-256"),
        problem -> assertThat(problem).contains(manifest + " is damaged"),
        problem -> assertThat(problem).contains("8-5-8000-8010.json", "lacks the entries 6 to 7"));
  }
}
