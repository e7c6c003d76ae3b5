package io.borough.verticles.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.invariant.Invariants;
import io.borough.testing.ProcessTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Random runs notice when a mechanism is taken out of the product. Only copies of the source are changed. */
@ProcessTest
@Tag("search")
class MutationTest {
  private static final Path SOURCES = Path.of("../src/main/java/io/borough/verticles");
  private static final Path WORKFLOWS = Path.of("../workflows/src/main/java/io/borough/workflows");
  private static final Path CLIENT = Path.of("../../borough-vertx/src/main/java/io/borough/impl/client");
  private static final int MAX_SEEDS = 40;

  @TempDir
  Path overlay;

  @Test
  void withoutTheReceiversMarkAMessageTakesEffectTwice() throws Exception {
    replace("actor/MessageTurn.java", "return formerMark >= message.number();", "return false;");
    assertThat(failure("Transfers", 1)).containsPattern("the effects of Payment.*(CREDITED, CREDITED|UNDONE, UNDONE)");
  }

  @Test
  void withoutTheOpenQueuesAFloorMakesDeadLetters() throws Exception {
    replace("storage/outbox/FloorQueries.java", "request.receivers().hasPoint(receiver)", "false");
    assertThat(failure("Transfers", 1)).contains("pending work", "kind=DEAD_LETTER");
  }

  @Test
  void withoutTheTermsFenceAWriteCountsInALaterTerm() throws Exception {
    replace("storage/apply/CommandApplier.java", "command.term() != 0 && command.term() != term", "false");
    assertThat(failure("LateWrites", 1)).contains("the leaders that wrote within one term");
  }

  @Test
  void withoutTheLookUpOfStoredRepliesARequestTakesEffectTwice() throws Exception {
    replace("actor/ActorTurns.java", "if (request.mayBeKnown())", "if (false)");
    assertThat(failure("Transfers", 1)).containsPattern("the effects of Payment.*SENT, SENT");
  }

  @Test
  void withoutTheHoldABackupIsNoConsistentCut() throws Exception {
    replace("storage/apply/CommandApplier.java", "held && command.setsMark()", "false");
    replace("storage/outbox/OutboxQueries.java", "store.holdsMessages()", "false");
    assertThat(failure("Backups", 1)).containsPattern("the effects of Payment.*saved/");
  }

  @Test
  void withoutTheOverlaysSealedArrayAReplicaReadsAStaleValue() throws Exception {
    replace("storage/rocks/WriteOverlay.java", "findIn(sealed, key)", "UNKNOWN");
    assertThat(failure("KeyValues", 1)).containsPattern("the replicas of shard \\d+ differ|linearizab");
  }

  @Test
  void withoutDrainingTheOverlayAnIteratorMissesRecords() throws Exception {
    replace("storage/rocks/OverlaidRocksDb.java", "(needsOverlay(options) ? drained() : db)", "db");
    assertThat(failure("Transfers", 1)).contains("the memory of a store");
  }

  @Test
  void withoutDrainingTheOverlayACheckpointLacksEntries() throws Exception {
    replace("storage/rocks/OverlaidRocksDb.java", "(options.waitForFlush() ? drained() : db)", "db");
    assertThat(failure("Backups", 1))
        .containsPattern("the effects of Payment.*saved/|the replicas of shard \\d+ differ");
  }

  @Test
  void withoutTheNewTermActorsOutliveASplit() throws Exception {
    replace("shard/split/SplitDriver.java", "replica.isUntrimmed() ? replica.log()", "false ? replica.log()");
    replace("shard/split/SplitStep.java", "term > untrimmed.term()", "true");
    assertThat(failure("Sleepers", 7)).contains("outlives its term or a split");
  }

  @Test
  void withoutTheTrimOfASplitAStoreKeepsTheOtherHalf() throws Exception {
    replace("storage/apply/ArcApplier.java", "byte[] rest = records", "byte[] rest = true ? null : records");
    assertThat(failure("Transfers", 3)).containsPattern("the problems of shard");
  }

  @Test
  void withoutTheOrderOfCommitsSubscribersGetMessagesOutOfOrder() throws Exception {
    replace("actor/CommitOrder.java", "fill(place, () -> reported.complete(applied))",
        "{ places.remove(place); reported.complete(applied); report(); }");
    assertThat(failure("Subscriptions", 2))
        .containsPattern("calls the commit handler of turn|a follower's next message");
  }

  @Test
  void withoutTheTokensOfItsPeersANodeExceedsTheClustersRate() throws Exception {
    replace("shard/task/SlotClaims.java", "peer.sequence > 0", "false");
    assertThat(failure("Quotas", 3)).contains("exceeds the cluster's rate");
  }

  /** With earlier seeds a wrong result leads into another branch, so the run fails before its effects are compared. */
  @Test
  void withoutTheDigestOfArgumentsARunHasOtherEffectsThanItsScript() throws Exception {
    replace(WORKFLOWS.resolve("impl/Arguments.java"), " + text)", ")");
    assertThat(failure("Scripts", 4))
        .containsPattern("(bookings|reversals|result|fees) of Script|OTHER_RECEIPT");
  }

  @Test
  void withIdsThatFollowItsArgumentsANamedRunGivesATaskASecondId() throws Exception {
    replace(WORKFLOWS.resolve("impl/engine/StepWork.java"), "\"step \" + cause", "\"step \" + cause + step.digest");
    assertThat(failure("Families", 1)).contains("has a second id");
  }

  @Test
  void withoutTheRewindAnExchangeForgetsItsUnansweredItems() throws Exception {
    replace(CLIENT.resolve("exchange/ExchangeStream.java"), "items.rewind();", "");
    assertThat(failure("Exchanges", 1))
        .containsPattern("exchange/?.* (gives item|as answer|has had no answer|without an answer to item)");
  }

  @Test
  void withoutDisplacingIdleExchangesANodeRefusesStreams() throws Exception {
    replace(CLIENT.resolve("../stream/StreamRoom.java"), "if (next && !closed) {", "if (false) {");
    assertThat(failure("Exchanges", 1)).contains("exchange");
  }

  @Test
  void withoutTheComparisonOfHeadsADownloadContinuesInAnotherBlob() throws Exception {
    replace(CLIENT.resolve("blob/BlobReader.java"), " && now.value().equals(stored.value())", "");
    assertThat(failure("Downloads", 5)).contains("a blob lacks chunk");
  }

  @Test
  void withoutTheOrderOfARunASendPassesARefusedOne() throws Exception {
    replace(CLIENT.resolve("bus/SendRun.java"), "last = last.next();", "last = newRun.get();");
    assertThat(failure("IdempotentSends", 2)).containsPattern("the sends to meter/.* skip number");
  }

  @Test
  void withoutOneInstanceForARunASendPassesAnother() throws Exception {
    replace("handler/SendRuns.java", "run != null && run.allows(each)", "true");
    assertThat(failure("IdempotentSends", 4)).containsPattern("the sends to meter/.* skip number");
  }

  @Test
  void withoutGivingWayAStuckPartitionKeepsOthersOut() throws Exception {
    replace(CLIENT.resolve("bus/SendMemory.java"), "} else if (byHeld.isEmpty()) {", "} else if (bytes > 0) {");
    assertThat(failure("IdempotentSends", 1)).contains("meter/beside-stuck");
  }

  @Test
  void withoutReleasingWhatHasSucceededASlowSendFillsItsQueue() throws Exception {
    replace(CLIENT.resolve("bus/SendRun.java"), "return endedBytes - bytesFromBreak;", "return 0;");
    assertThat(failure("IdempotentSends", 2)).contains("/slow have arrived");
  }

  @Test
  void withoutItsIdAPutOfAFailedBundleTakesEffectTwice() throws Exception {
    replace(CLIENT.resolve("call/NumberedWrite.java"), "return send(1, write, failure);",
        "write.end(); return send(1, null, null);");
    assertThat(failure("Bursts", 1)).containsPattern("puts of bursts that took effect|the caller of put");
  }

  @Test
  void withoutItsPlaceInARunARepeatedPutGetsAnotherRevision() throws Exception {
    replace("storage/apply/WriteSession.java", "sequence == first ? outcome", "sequence >= first ? outcome");
    assertThat(failure("Bursts", 4)).contains("the caller of put");
  }

  private void replace(String file, String mechanism, String instead) throws IOException {
    replace(SOURCES.resolve(file), mechanism, instead);
  }

  /** Compiles a changed copy of a file into the overlay. */
  private void replace(Path file, String mechanism, String instead) throws IOException {
    String source = Files.readString(file);
    assertThat(source.split(Pattern.quote(mechanism)).length - 1).as("how often %s has %s", file, mechanism).isOne();
    Path copy = Files.writeString(overlay.resolve(file.getFileName()), source.replace(mechanism, instead));
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-encoding", "UTF-8", "-cp",
        System.getProperty("java.class.path"), "-d", overlay.toString(), copy.toString())).as("javac").isZero();
  }

  /**
   * Returns the first failure of runs that have one workload.
   *
   * @param knownSeed finds the mutation; a change of the code can give it another run, so further seeds follow it
   */
  private String failure(String workload, long knownSeed) throws IOException, InterruptedException {
    List<Long> seeds = LongStream.range(knownSeed, knownSeed + MAX_SEEDS).boxed().toList();
    // The product's assertions must not end the run, because the workload's own check is under test.
    List<String> flags = List.of("-Dborough.workloads=" + workload, "-D" + Invariants.STRICT_PROPERTY + "=false");
    List<String> runs = ForkedRuns.of(List.of(overlay), flags, seeds);
    runs.forEach(System.out::println);
    assertThat(runs).last().asString().contains(ForkedRuns.FAILS);
    return runs.get(runs.size() - 1);
  }
}
