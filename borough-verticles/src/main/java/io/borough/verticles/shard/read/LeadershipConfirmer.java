package io.borough.verticles.shard.read;

import io.borough.impl.message.RaftMessages.ConfirmTerms;
import io.borough.impl.message.RaftMessages.LeadershipClaim;
import io.borough.impl.message.RaftMessages.TermsConfirmed;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Messenger;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Asks one node about the terms of all shards, with few messages at a time: questions that arise while messages are
 * unanswered share the next message. Thread: the event loop. Bound: each shard has few rounds at a time.
 */
final class LeadershipConfirmer {
  private static final int MAX_CALLS = 2;

  private final Messenger messenger;
  private final BusId busId;
  private final long timeoutMs;
  private final Consumer<ReadIndexRound> answered;
  private final SlowPeers slow;
  private List<Question> waiting = new ArrayList<>();
  private int calls;

  /**
   * A confirmer without questions.
   *
   * @param slow learns whether the node replied
   * @param answered called for each round after the node's answer to it is noted there
   */
  LeadershipConfirmer(
      Messenger messenger, BusId busId, long timeoutMs, SlowPeers slow, Consumer<ReadIndexRound> answered) {
    this.messenger = messenger;
    this.busId = busId;
    this.timeoutMs = timeoutMs;
    this.slow = slow;
    this.answered = answered;
  }

  void ask(ReadIndexRound round, String peer) {
    waiting.add(new Question(round, peer));
  }

  boolean isIdle() {
    return calls == 0 && waiting.isEmpty();
  }

  /** Sends the questions that wait, unless enough messages are unanswered. */
  void flush() {
    if (calls >= MAX_CALLS) {
      return;
    }
    List<Question> questions = waiting;
    waiting = new ArrayList<>();
    questions.removeIf(question -> question.round.isOver()); // other nodes answered sooner
    if (questions.isEmpty()) {
      return;
    }
    List<LeadershipClaim> claims = new ArrayList<>(questions.size());
    questions.forEach(question -> claims.add(
        new LeadershipClaim(question.round.queue().replica().groupId(), question.round.term())));
    calls++;
    messenger.<TermsConfirmed>request(busId, new ConfirmTerms(claims), timeoutMs)
        .onComplete(reply -> {
          slow.note(busId, reply.failed());
          answered(questions, reply.succeeded() ? reply.result().confirmed() : List.of());
        });
  }

  private void answered(List<Question> questions, List<Boolean> answers) {
    calls--;
    for (int i = 0; i < questions.size(); i++) {
      Question question = questions.get(i);
      question.round.answered(question.peer, i < answers.size() && answers.get(i)); // no reply confirms nothing
      answered.accept(question.round);
    }
    flush();
  }

  private record Question(ReadIndexRound round, String peer) {}

  /**
   * The nodes whose last reply was late or missing: others are asked before them. Thread: one. Bound: past 256 nodes a
   * new one replaces the oldest.
   */
  static final class SlowPeers {
    private static final int MAX = 256;

    private final Set<BusId> busIds = new LinkedHashSet<>();

    boolean contains(BusId busId) {
      return busIds.contains(busId);
    }

    /** Notes whether a node was slow. */
    void note(BusId busId, boolean slow) {
      if (!slow) {
        busIds.remove(busId);
      } else if (busIds.add(busId) && busIds.size() > MAX) {
        busIds.remove(busIds.iterator().next());
      }
    }
  }
}
