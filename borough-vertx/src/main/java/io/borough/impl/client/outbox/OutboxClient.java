package io.borough.impl.client.outbox;

import io.borough.DeadLetter;
import io.borough.Listing;
import io.borough.OutboxMessage;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.command.Command;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.OutboxCondition;
import io.borough.impl.error.Failures;
import io.borough.impl.message.outbox.OutboxListMessages.DeadLettersPage;
import io.borough.impl.message.outbox.OutboxListMessages.DeadLettersRequest;
import io.borough.impl.message.outbox.OutboxListMessages.ListedLetter;
import io.borough.impl.message.outbox.OutboxListMessages.ListedMessage;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxPage;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxPlace;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxRequest;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Lists the messages and dead letters of one partition, and ends its dead letters. Thread: any. */
public final class OutboxClient {
  private final PartitionCalls partition;

  public OutboxClient(PartitionCalls partition) {
    this.partition = partition;
  }

  public Future<List<OutboxMessage>> messages(String after, int limit) {
    OutboxPlace place = after == null ? null : OutboxPlace.ofCursor(after);
    BoroughException bad = after != null && place == null
        ? ErrorCode.INVALID_ARGUMENT.failure("after: not the cursor of a message") : null;
    return partition.<OutboxPage>list(bad, limit,
            shard -> new OutboxRequest(shard, partition.name(), place, limit))
        .map(page -> new Listing<>(page.messages().stream().map(this::shown).toList(), page.more()));
  }

  private OutboxMessage shown(ListedMessage listed) {
    OutboxPlace place = listed.place();
    StoredMessage stored = StoredMessage.of(listed.message());
    DeliveryFailure failure = listed.failure();
    long ageMs = Math.min(partition.longestWaitMs(), partition.clock().wallMs() - listed.timeMs());
    return new OutboxMessage(place.number(), place.receiver(), StoredMessage.decodeOrKeep(stored.payload()),
        stored.refusal() == null ? null : stored.refusal().toException(),
        place.delayed() ? Instant.ofEpochMilli(listed.timeMs()) : null,
        Duration.ofMillis(place.delayed() ? 0 : Math.max(0, ageMs)),
        failure == null ? 0 : failure.failures(), failure == null ? null : failure.text(),
        failure == null ? null : Instant.ofEpochMilli(listed.pausedUntilMs()));
  }

  public Future<List<DeadLetter>> deadLetters(long after, int limit) {
    BoroughException bad = after < 0 ? ErrorCode.INVALID_ARGUMENT.failure("after: " + after + " is negative") : null;
    return partition.<DeadLettersPage>list(bad, limit,
            shard -> new DeadLettersRequest(shard, partition.name(), after, limit))
        .map(page -> new Listing<>(page.letters().stream().map(this::shown).toList(), page.more()));
  }

  private DeadLetter shown(ListedLetter listed) {
    StoredMessage.Refusal refusal = StoredMessage.Refusal.of(listed.refusal());
    return new DeadLetter(refusal.number(), listed.receiver(),
        StoredMessage.decodeOrKeep(StoredMessage.of(listed.message()).payload()), refusal.toException(),
        refusal.undoFailure());
  }

  /** Removes a dead letter, and with {@code retry} queues its message again. */
  public Future<Long> endDeadLetter(long number, boolean retry) {
    if (number < 1 || number == Long.MAX_VALUE) {
      return partition.failed(ErrorCode.INVALID_ARGUMENT.failure("no message has the number " + number));
    }
    Command command = Command.of(partition.name(), new OutboxChange.EndDeadLetter(number, retry))
        .with(new OutboxCondition.HasDeadLetter(number).toCondition());
    return partition.write(command).recover(cause -> Future.failedFuture(
        cause instanceof BoroughException failure && failure.code() == ErrorCode.REVISION_MISMATCH
            ? Failures.received(ErrorCode.NOT_FOUND.failure("partition " + partition.name() + " has no dead letter "
                + number + "; it may have been retried or dropped"))
            : cause));
  }
}
