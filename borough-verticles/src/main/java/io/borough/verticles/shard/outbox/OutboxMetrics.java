package io.borough.verticles.shard.outbox;

import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.outbox.OutboxListMessages.QueueAges;
import io.borough.impl.message.outbox.OutboxMessages.Delivered;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.statemachine.outbox.OutboxTotals;
import java.util.List;
import java.util.stream.IntStream;

/** What is known of the messages of the shards that a node leads. Thread: the event loop writes; any may read. */
final class OutboxMetrics implements MetricSource {
  private volatile OutboxTotals totals = OutboxTotals.NONE;
  private volatile QueueAges ages = QueueAges.NONE;
  private volatile long arrived;
  private volatile long failures;

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.messages.queued", "Messages that wait in outboxes", () -> totals.queued());
    metrics.register("borough.messages.delayed", "Messages whose delay has not passed", () -> totals.delayed());
    metrics.register("borough.messages.dead", "Dead letters, which wait for an operator", () -> totals.dead());
    metrics.register("borough.messages.stuck", "Queues whose first message is stuck", () -> ages.stuck());
    metrics.register("borough.messages.oldest.seconds", "Age of the oldest queued message",
        () -> ages.oldestAgeMs() / 1_000);
    metrics.register("borough.messages.arrived.total", "Messages that their receivers have taken", () -> arrived);
    metrics.register("borough.messages.failures.total", "Turns of messages that have failed", () -> failures);
  }

  void set(OutboxTotals now) {
    totals = now;
  }

  void setAges(List<QueueAges> ofShards) {
    ages = ofShards.stream().filter(each -> !each.equals(QueueAges.NONE)).reduce(QueueAges.NONE, QueueAges::plus);
  }

  QueueAges ages() {
    return ages;
  }

  Affected stuckQueues() {
    QueueAges now = ages;
    return Affected.of(now.stuck(), now.withStuck().stream());
  }

  Affected deadLetters() {
    return Affected.of(totals.dead(), ages.withDeadLetters().stream());
  }

  void delivered(Delivered outcome) {
    arrived = arrived + IntStream.range(0, outcome.arrived().size())
        .filter(i -> outcome.arrived().get(i) && !outcome.isBelowFloor(i)).count();
    failures = failures + outcome.failures().size();
  }
}
