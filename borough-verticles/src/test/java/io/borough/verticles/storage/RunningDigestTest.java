package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.put;
import static io.borough.verticles.storage.StoreFixture.putIf;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.Command;
import io.borough.impl.message.RaftMessages.Digest;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.storage.format.AppliedState;
import io.borough.verticles.storage.format.RunningDigest;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What replicas are compared by. */
@UnitTest
class RunningDigestTest {
  private static final long DIGEST = -2213648464082504145L;
  private static final long WITH_PAYLOAD = 8960209843837847327L;
  private static final byte[] ENTRY = {1, 2, 3};
  private static final List<CommandResult> DONE = List.of(new CommandResult(CommandResult.Status.APPLIED, 7));
  private static final List<CommandResult> REFUSED = List.of(new CommandResult(CommandResult.Status.REFUSED, 7));

  @TempDir
  Path root;

  private final RocksStores stores = new RocksStores(StoreFixture.options());

  @AfterEach
  void close() {
    stores.close();
  }

  private RocksStore open(ShardId shard) {
    stores.open(shard, root.resolve("shard-" + shard), null);
    return stores.find(shard);
  }

  private static byte[] entry(Command command) {
    return StoreFixture.entry(1, List.of(new CommandBatch.Item(null, command.toBytes())));
  }

  private static void fill(RocksStore store, long from, long to) {
    for (long index = from; index <= to; index++) {
      if (index % 7 == 0) {
        store.passOver(1, index); // another leader's first entry
      } else {
        store.apply(1, index, entry(put("p", "k" + index, "v")));
      }
    }
  }

  /** Part of the data format: a later version that came to another number would take its neighbours for broken. */
  @Test
  void theDigestIsThisOne() {
    assertThat(RunningDigest.next(RunningDigest.FIRST, 1, ENTRY, DONE)).isEqualTo(DIGEST);
    assertThat(RunningDigest.next(RunningDigest.FIRST, 2, ENTRY, DONE)).isNotEqualTo(DIGEST);
    assertThat(RunningDigest.next(RunningDigest.FIRST, 1, new byte[] {1, 2, 4}, DONE)).isNotEqualTo(DIGEST);
    assertThat(RunningDigest.next(RunningDigest.FIRST, 1, ENTRY, REFUSED)).isNotEqualTo(DIGEST);
    assertThat(RunningDigest.next(DIGEST, 1, ENTRY, DONE)).isNotEqualTo(DIGEST);
    List<CommandResult> withPayload =
        List.of(new CommandResult(CommandResult.Status.APPLIED, 7, Buffer.buffer("payload")));
    assertThat(RunningDigest.next(RunningDigest.FIRST, 1, ENTRY, withPayload)).isEqualTo(WITH_PAYLOAD);
  }

  /** Its beginning is not known, and two that began at different entries would differ though nothing is wrong. */
  @Test
  void aStateFromBeforeThereWasADigestIsNeverCompared() {
    assertThat(RunningDigest.next(RunningDigest.NONE, 1, ENTRY, DONE)).isEqualTo(RunningDigest.NONE);
    RunningDigest digests = new RunningDigest();
    digests.applied(new AppliedState(1, 1, 1, 0, RunningDigest.NONE),
        new AppliedState(1, 1_000, 1, 0, RunningDigest.NONE));
    assertThat(digests.latest()).isEmpty();
  }

  @Test
  void replicasAgreeHoweverTheirLivesWereCut() {
    RocksStore whole = open(ShardId.of(1));
    fill(whole, 0, 2_000);
    assertThat(whole.digests()).hasSizeGreaterThan(5)
        .allMatch(digest -> digest.index() % RunningDigest.EVERY == 0);

    RocksStore cut = open(ShardId.of(2));
    fill(cut, 0, 700);
    cut.close();
    cut = open(ShardId.of(2));
    fill(cut, 650, 1_200); // the log is applied again from a little before
    cut.checkpoint(root.resolve("snapshot"));
    fill(cut, 1_201, 2_000);
    assertThat(cut.digests()).isNotEmpty().isSubsetOf(whole.digests());

    RocksStore installed = open(ShardId.of(3));
    installed.install(root.resolve("snapshot"));
    fill(installed, 1_201, 2_000);
    assertThat(installed.digests()).isNotEmpty().isSubsetOf(whole.digests());
  }

  @Test
  void oneLostWriteShowsForEver() {
    RocksStore good = open(ShardId.of(1));
    RocksStore bad = open(ShardId.of(2));
    fill(good, 0, 100);
    fill(bad, 0, 100);
    good.apply(1, 101, entry(putIf("p", "k1", "w", 2)));
    bad.apply(1, 101, entry(putIf("p", "k1", "w", 3)));
    fill(good, 102, 2_000);
    fill(bad, 102, 2_000);
    List<Digest> differing = bad.digests();
    assertThat(differing).hasSameSizeAs(good.digests()).doesNotContainAnyElementsOf(good.digests());
  }

  @Test
  void onlyTheLatestAreKept() {
    RunningDigest digests = new RunningDigest();
    for (long index = 0; index < 100_000; index += RunningDigest.EVERY) {
      digests.applied(new AppliedState(1, index - 1, 1, 0, 5), new AppliedState(1, index, 1, 0, 5));
    }
    assertThat(digests.latest()).hasSize(64);
    assertThat(digests.latest().get(63).index()).isEqualTo(99_840);
  }
}
