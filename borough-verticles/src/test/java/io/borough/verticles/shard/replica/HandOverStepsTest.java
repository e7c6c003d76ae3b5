package io.borough.verticles.shard.replica;

import static io.borough.testing.Futures.failureCode;
import static io.borough.testing.Ids.nodeId;
import static io.borough.verticles.raft.group.FakeReplica.ELECTION_MS;
import static io.borough.verticles.raft.group.FakeReplica.INDEX;
import static io.borough.verticles.raft.group.FakeReplica.TERM;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.message.Ack;
import io.borough.impl.message.HandlerMessages.PauseRequests;
import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftRole;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import io.borough.verticles.raft.ManualLoop;
import io.borough.verticles.raft.ManualMessenger;
import io.borough.verticles.raft.ManualMessenger.Call;
import io.borough.verticles.raft.group.FakeReplica;
import io.borough.verticles.shard.monitor.StepDownOnStop;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The steps of a transfer of leadership: requests are paused, writes end, and the voter is elected. */
@UnitTest
class HandOverStepsTest {
  private static final long TRANSFER_MS = 30_000; // of real time, and never waited for

  private final ManualLoop loop = new ManualLoop();
  private final ManualMessenger bus = new ManualMessenger(loop);
  private final FakeReplica a = new FakeReplica(loop, "abc");
  private final List<Long> pausesAtChange = new ArrayList<>();
  private final LeadershipTransfer transfers =
      new LeadershipTransfer(loop.vertx(), bus, ELECTION_MS, group -> pausesAtChange.addAll(pausesMs()));

  @BeforeEach
  void start() {
    a.electAllBut("");
    bus.onCall(this::answer);
  }

  /** Answers as a node without open requests, and as voters that have applied everything. */
  private void answer(Call call) {
    long applied = call.to().equals("c") ? INDEX + 1 : INDEX;
    call.reply(call.message() instanceof PauseRequests ? new Ack() : new GroupState(ShardId.of(1), a.group().groupId(),
        RaftRole.FOLLOWER, false, TERM, nodeId("a"), List.of(), true, applied, INDEX));
  }

  private Future<Void> transferTo(String voter) {
    Future<Void> transfer = transfers.to(a.replica(), voter, TRANSFER_MS);
    loop.run();
    return transfer;
  }

  /** Begins a transfer whose pause the test answers, as if requests were open. */
  private Future<Void> transferWithOpenRequests(String voter) {
    bus.onCall(call -> { });
    Future<Void> transfer = transferTo(voter);
    bus.onCall(this::answer);
    return transfer;
  }

  private Call lastPause() {
    List<Call> pauses = bus.calls(PauseRequests.class);
    return pauses.get(pauses.size() - 1);
  }

  private List<Long> pausesMs() {
    return bus.calls(PauseRequests.class).stream().map(call -> ((PauseRequests) call.message()).forMs()).toList();
  }

  private void assertSucceeds(Future<Void> transfer) {
    loop.runUntil(transfer::isComplete);
    assertThat(transfer.cause()).isNull();
  }

  private void assertResumed() {
    assertThat(pausesMs()).last().isEqualTo(0L);
    assertThat(a.replica().mayPropose()).isTrue();
  }

  private void beginWrite() {
    a.setDiskHangs(true);
    a.replica().propose(timeMs -> new byte[0], () -> { });
  }

  /** A request that began before the change was noted would run in a term that has passed. */
  @Test
  void thePauseEndsAfterTheChangeOfLeaderIsNoted() {
    assertSucceeds(transferTo("b"));
    assertThat(pausesAtChange).isNotEmpty().doesNotContain(0L);
    assertThat(pausesMs()).last().isEqualTo(0L);
  }

  /** The end of the one would end the pause of the other, and their voters would stand against each other. */
  @Test
  void aSecondTransferIsRefusedWhileTheFirstWaitsForRequests() {
    Future<Void> first = transferWithOpenRequests("b");
    assertThat(transferTo("c").cause()).hasMessageContaining("is being handed over");
    assertThat(pausesMs()).hasSize(1);
    lastPause().reply(new Ack());
    assertSucceeds(first);
    assertThat(a.asked()).containsExactly("b");
  }

  /** A shard takes no writes while it is handed over, and the ring may prefer a leader that Raft does not reach. */
  @Test
  void aFollowerThatDoesNotReplyIsNotGivenTheLeadership() {
    a.setSilentMs("b", ELECTION_MS + 1);
    assertThat(transferTo("b").cause()).hasMessageContaining("does not reply to the leader");
    assertThat(pausesMs()).isEmpty();
    assertThat(a.replica().mayPropose()).isTrue();
    a.setSilentMs("b", ELECTION_MS);
    assertSucceeds(transferTo("b"));
  }

  @Test
  void openRequestsThatPreventATransferGetTwiceAsLongBeforeTheNext() {
    Future<Void> prevented = transferWithOpenRequests("b");
    lastPause().fail(ErrorCode.UNAVAILABLE);
    assertThat(prevented.failed()).isTrue();
    assertThat(a.asked()).isEmpty();
    assertResumed();
    transferWithOpenRequests("b");
    assertThat(pausesMs()).last().isEqualTo(2 * pausesMs().get(0));
  }

  @Test
  void aNodeWithoutHandlersHasNoRequestsToWaitFor() {
    bus.onCall(call -> call.fail(ErrorCode.NODE_UNREACHABLE));
    assertSucceeds(transferTo("b"));
  }

  @Test
  void theVoterIsAskedWhenTheOpenWritesHaveEnded() {
    beginWrite();
    Future<Void> transfer = transferTo("b");
    loop.advanceMs(1_990);
    assertThat(a.replica().mayPropose()).isFalse();
    assertThat(a.asked()).isEmpty();
    assertThat(a.isHurried()).as("no follower's entries wait for a batch").isTrue();
    a.setDiskHangs(false);
    loop.advanceMs(5);
    assertSucceeds(transfer);
  }

  @Test
  void aWriteThatStaysOpenForTwoSecondsPreventsTheTransfer() {
    beginWrite();
    Future<Void> transfer = transferTo("b");
    loop.advanceMs(1_999);
    assertThat(transfer.isComplete()).isFalse();
    loop.advanceMs(1);
    assertThat(transfer.cause()).hasMessageContaining("have not ended yet");
    assertThat(a.asked()).isEmpty();
    assertResumed();
  }

  @Test
  void aLeaderWhoseVoterIsNotElectedServesAgain() {
    a.electAllBut("b");
    Future<Void> transfer = transferTo("b");
    loop.runUntil(transfer::isComplete);
    assertThat(failureCode(transfer)).isEqualTo(ErrorCode.UNAVAILABLE);
    assertResumed();
    assertSucceeds(transferTo("c"));
  }

  /** A node that stopped as the leader would leave its shard to an election. */
  @Test
  void aStopHandsOverAfterAnOpenTransferHasFailed() {
    a.electAllBut("b");
    transferWithOpenRequests("b");
    Future<Void> stop = new StepDownOnStop(loop.vertx(), bus, BusId::new, transfers).of(List.of(a.replica()), 20_000);
    lastPause().reply(new Ack());
    assertSucceeds(stop);
    assertThat(a.asked()).containsExactly("b", "c");
    assertThat(a.replica().role().leader()).hasToString("c");
  }
}
