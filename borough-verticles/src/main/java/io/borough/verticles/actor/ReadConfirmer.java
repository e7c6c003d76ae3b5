package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.broken;
import static io.borough.impl.invariant.Invariants.onThreadOf;

import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.ConfirmReads;
import io.borough.impl.message.RaftMessages.ReadsConfirmed;
import io.borough.verticles.actor.data.LocalReplicas;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Asks the shards' Raft groups whether what actors have read is current. Reads that end at about the same time share a
 * question.
 *
 * <p>Thread: the runner's context. Bound: the open requests of the runner.
 */
final class ReadConfirmer {
  private final LocalReplicas replicas;
  private final Context context;
  private Map<LeaderHint, Question> next = new HashMap<>(); // asked when the context has done what it has now

  ReadConfirmer(LocalReplicas replicas, Context context) {
    this.replicas = replicas;
    this.context = context;
  }

  /** Reads of one shard that wait for the same answer. */
  private static final class Question {
    private final List<String> partitions = new ArrayList<>();
    private final List<Promise<Long>> answers = new ArrayList<>();
    private long timeoutMs = 1;
  }

  /**
   * Completes when this node is found to lead the shard still, with the number of the last direct write to the
   * partition.
   *
   * @param leader the leadership in which the partition was read
   */
  Future<Long> confirm(LeaderHint leader, String partition, long timeoutMs) {
    assert onThreadOf(context);
    if (next.isEmpty()) {
      CallerContext.runLater(context, this::ask);
    }
    Question question = next.computeIfAbsent(leader, each -> new Question());
    Promise<Long> answer = Contexts.promise(context);
    question.partitions.add(partition);
    question.answers.add(answer);
    question.timeoutMs = Math.max(question.timeoutMs, timeoutMs);
    return answer.future();
  }

  private void ask() {
    Map<LeaderHint, Question> asked = next;
    next = new HashMap<>();
    asked.forEach((leader, question) -> replicas
        .<ReadsConfirmed>request(new ConfirmReads(leader.shard(), leader.term(), question.partitions),
            question.timeoutMs)
        .onSuccess(reply -> {
          assert reply.directWrites().size() == question.answers.size()
              || broken("a read has joined a question that was asked before the read ended");
          for (int i = 0; i < question.answers.size(); i++) {
            question.answers.get(i).complete(reply.directWrites().get(i));
          }
        })
        .onFailure(cause -> question.answers.forEach(answer -> answer.fail(cause))));
  }
}
