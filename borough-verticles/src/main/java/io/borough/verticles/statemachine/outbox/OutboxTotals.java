package io.borough.verticles.statemachine.outbox;

/**
 * What the outboxes of a shard's partitions hold together.
 *
 * @param queued messages that are to be delivered, or have arrived and are about to be removed
 * @param delayed messages that are not queued yet
 * @param dead dead letters
 */
public record OutboxTotals(long queued, long delayed, long dead) {
  /** The totals of a shard without messages. */
  public static final OutboxTotals NONE = new OutboxTotals(0, 0, 0);

  /** Returns the totals of this shard and another. */
  public OutboxTotals plus(OutboxTotals other) {
    return new OutboxTotals(queued + other.queued, delayed + other.delayed, dead + other.dead);
  }
}
