package io.borough.verticles.shard.read;

import static io.borough.testing.Futures.failureCode;
import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.message.Ack;
import io.borough.impl.message.RaftMessages.ConfirmTerms;
import io.borough.impl.message.RaftMessages.TermsConfirmed;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.UnitTest;
import io.borough.verticles.TestInbound;
import io.borough.verticles.raft.ManualLoop;
import io.borough.verticles.raft.ManualMessenger;
import io.borough.verticles.raft.ManualMessenger.Call;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whom a leader asks before it answers a read, and what it makes of the answers. */
@UnitTest
class ReadIndexRoundsTest {
  private static final long CALL_MS = 1_000;
  private static final long SLOW_MS = 20;
  private static final int MAX_READS = 1_000;

  private final ManualLoop loop = new ManualLoop();
  private final ManualMessenger bus = new ManualMessenger(loop);
  private final Replica a = new Replica("abc");
  private final ReadIndexBarrier barrier =
      new ReadIndexBarrier(bus, BusId::new, MAX_READS, CALL_MS, reads -> reads.forEach(read -> read.reply(new Ack())));

  /** The replica of the first voter, which leads. */
  private static final class Replica implements RaftReplica {
    private final UUID groupId = UUID.randomUUID();
    private final List<String> voters;
    private long term = 3;
    private long applied = 10;

    Replica(String peerIds) {
      voters = List.of(peerIds.split(""));
    }

    @Override
    public UUID groupId() {
      return groupId;
    }

    @Override
    public String self() {
      return voters.get(0);
    }

    @Override
    public boolean isClosed() {
      return false;
    }

    @Override
    public long servingTerm() {
      return term;
    }

    @Override
    public long commitIndex() {
      return 10;
    }

    @Override
    public long appliedIndex() {
      return applied;
    }

    @Override
    public void awaitApplied(long index) {} // the test calls the barrier

    @Override
    public Quorum quorum() {
      return new Quorum(voters, List.of(), 0);
    }

    @Override
    public void refuse(Inbound<?> read) {
      read.fail(ErrorCode.NOT_LEADER.failure("by the test"));
    }
  }

  private Future<WireMessage> add(Replica replica) {
    Promise<WireMessage> answer = Promise.promise();
    long deadlineNanos = loop.ticker().nanos() + TimeUnit.SECONDS.toNanos(5);
    barrier.add(replica, new TestInbound<>(new Ack(), busId("caller"), deadlineNanos, answer, loop.ticker()));
    return answer.future();
  }

  private Future<WireMessage> read(Replica replica) {
    Future<WireMessage> read = add(replica);
    barrier.flush();
    return read;
  }

  private List<Call> questions() {
    return bus.calls(ConfirmTerms.class);
  }

  private static void answer(Call question, boolean sameTerm) {
    question.reply(
        new TermsConfirmed(Collections.nCopies(((ConfirmTerms) question.message()).claims().size(), sameTerm), 0));
  }

  /** Has these voters confirm each question, and the others stay silent. */
  private void confirmedBy(String voters) {
    bus.onCall(question -> {
      if (voters.contains(question.to())) {
        loop.execute(() -> answer(question, true));
      }
    });
  }

  private void waitMs(long ms) {
    loop.pollFor(ms, barrier::expire);
  }

  @Test
  void theWaitingReadsAreCountedForEachReplicaAndTogether() {
    Replica other = new Replica("abc");
    read(a);
    add(a);
    add(other);
    assertThat(List.of(barrier.waiting(a), barrier.waiting(other), barrier.waiting())).containsExactly(2, 1, 3);
    waitMs(5_000);
    assertThat(barrier.waiting()).isZero();
  }

  /** Of three, one that agrees with the leader is a majority with it: to ask both would cost twice as much. */
  @ParameterizedTest
  @CsvSource({"a, ''", "ab, b", "abc, b", "bca, c", "cab, a", "abcde, bc"})
  void aReadAsksAsManyVotersAsAMajorityTakes(String voters, String asked) {
    confirmedBy(voters);
    Future<WireMessage> read = read(new Replica(voters));
    loop.run();
    assertThat(read.succeeded()).isTrue();
    assertThat(questions().stream().map(Call::to).sorted().collect(Collectors.joining())).isEqualTo(asked);
    assertThat(barrier.isIdle()).isTrue();
  }

  /** Silence is no confirmation: a leader that hears nobody must not answer, though nothing says it was deposed. */
  @Test
  void aLeaderThatHearsNobodyAnswersNoRead() {
    Future<WireMessage> read = read(a);
    waitMs(4_900);
    assertThat(read.isComplete()).isFalse();
    waitMs(100 - RaftReplica.REPLY_MARGIN_MS + 1);
    assertThat(failureCode(read)).isEqualTo(ErrorCode.NO_QUORUM);
  }

  @Test
  void aReadIsServedWhenAVoterIsBackBeforeItsDeadline() {
    Future<WireMessage> read = read(a);
    waitMs(2 * CALL_MS);
    confirmedBy("c");
    waitMs(2 * CALL_MS);
    assertThat(read.succeeded()).isTrue();
  }

  @Test
  void votersInAnotherTermConfirmNothingAndAreAskedAgainAfterAPause() {
    bus.onCall(question -> loop.execute(() -> answer(question, false)));
    Future<WireMessage> read = read(a);
    waitMs(19);
    assertThat(questions()).map(Call::to).containsExactly("b", "c");
    waitMs(1);
    assertThat(questions()).hasSize(4);
    barrier.leaderLost(a);
    assertThat(failureCode(read)).isEqualTo(ErrorCode.NOT_LEADER);
  }

  /** One slow or dead voter of three must not slow reads down: the other one is enough. */
  @Test
  void oneSilentVoterDoesNotMatter() {
    confirmedBy("c");
    Future<WireMessage> read = read(a);
    waitMs(SLOW_MS - 1);
    assertThat(questions()).map(Call::to).containsExactly("b");
    waitMs(1);
    assertThat(read.succeeded()).isTrue();
  }

  /** Who kept the leader waiting once would keep it waiting in every round. */
  @Test
  void aSilentVoterIsAskedAfterTheOthersUntilItReplies() {
    confirmedBy("c");
    read(a);
    waitMs(SLOW_MS);
    for (int i = 0; i < 3; i++) {
      read(a);
      loop.run();
    }
    answer(questions().get(0), true);
    read(a);
    assertThat(questions()).map(Call::to).containsExactly("b", "c", "c", "c", "c", "b");
  }

  /** The failure comes while the questions are being sent off. */
  @Test
  void whoCannotEvenBeAskedIsPassedOver() {
    bus.onCall(question -> {
      if (question.to().equals("b")) {
        question.fail(ErrorCode.OVERLOADED);
      }
    });
    Future<WireMessage> read = read(a);
    assertThat(questions()).map(Call::to).containsExactly("b", "c");
    assertThat(read.isComplete()).isFalse();
    answer(questions().get(1), true);
    assertThat(read.succeeded()).isTrue();
  }

  @Test
  void theReadsOfAllShardsShareAMessage() {
    Replica other = new Replica("abc");
    List<Future<WireMessage>> reads = IntStream.range(0, 100).mapToObj(i -> add(i % 2 == 0 ? a : other)).toList();
    barrier.flush();
    assertThat(questions()).hasSize(1);
    answer(questions().get(0), true);
    assertThat(reads).allMatch(Future::succeeded);
  }

  /** Another leader may have been elected between that question and the read. */
  @Test
  void aQuestionConfirmsNoReadThatCameAfterIt() {
    Future<WireMessage> first = read(a);
    Future<WireMessage> second = read(a);
    answer(questions().get(0), true);
    assertThat(first.succeeded()).isTrue();
    assertThat(second.isComplete()).isFalse();
  }

  @Test
  void aLeaderWhoseTermHasEndedDuringTheRoundRefusesTheRead() {
    Future<WireMessage> read = read(a);
    a.term++;
    answer(questions().get(0), true);
    assertThat(failureCode(read)).isEqualTo(ErrorCode.NOT_LEADER);
  }

  @Test
  void aConfirmedReadWaitsUntilTheStoreHasWhatWasCommitted() {
    a.applied = 8;
    Future<WireMessage> read = read(a);
    answer(questions().get(0), true);
    a.applied = 9;
    barrier.applied(a);
    assertThat(read.isComplete()).isFalse();
    a.applied = 10;
    barrier.applied(a);
    assertThat(read.succeeded()).isTrue();
  }

  @Test
  void readsBeyondTheBoundAreRefused() {
    assertThat(IntStream.range(0, MAX_READS).mapToObj(i -> read(a))).noneMatch(Future::isComplete);
    assertThat(failureCode(read(a))).isEqualTo(ErrorCode.OVERLOADED);
  }
}
