package io.borough.verticles.shard.write;

import io.borough.error.ErrorCode;
import io.borough.impl.message.RaftMessages.TurnOutcomeRequest;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.entry.CommandResult;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The outcomes of the turns' writes that have failed as unknown, because their deadline passed or their leader stepped
 * down. The replica learns them when it goes on with the log, and then the turns' commit handlers can be called.
 *
 * <p>Thread: the event loop; replies are sent from the thread that applies entries. Bound: the latest {@link
 * #MAX_WRITES}.
 */
final class TurnOutcomes {
  private static final int MAX_WRITES = 8_192; // two full entries

  private final Map<TurnOutcomeRequest, CompletableFuture<CommandResult>> outcomes = new LinkedHashMap<>();

  /**
   * Adds a write.
   *
   * @param outcome completes with null when the replica will not apply the write
   */
  void add(WriteRequest write, CompletableFuture<CommandResult> outcome) {
    outcomes.putIfAbsent(TurnOutcomeRequest.of(write.shard(), write.turn(), write.command()), outcome);
    if (outcomes.size() > MAX_WRITES) {
      outcomes.remove(outcomes.keySet().iterator().next());
    }
  }

  /** Returns whether a write was added, and not asked for yet. */
  boolean has(TurnOutcomeRequest write) {
    return outcomes.containsKey(write);
  }

  /** Replies when the write is applied, or fails the question. */
  void answer(Inbound<TurnOutcomeRequest> question) {
    CompletableFuture<CommandResult> outcome = outcomes.remove(question.message());
    (outcome == null ? CompletableFuture.<CommandResult>completedFuture(null) : outcome).thenAccept(result -> {
      if (result != null && result.status() == CommandResult.Status.APPLIED) {
        question.reply(new WriteReply(result.revision()));
      } else {
        question.fail(ErrorCode.LEADERSHIP_LOST.failure("this replica has not applied the turn's write"));
      }
    });
  }
}
