package io.borough.verticles.ring;

import io.borough.impl.message.StatusMessages.SplitFigures;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingSplit;
import io.borough.options.PlacementOptions;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.planner.SplitPlan;
import io.borough.verticles.planner.SplitPlan.Step;
import io.borough.verticles.planner.SplitPlan.Wait;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;

/**
 * Begins the splits that {@link SplitPlan} wants, and reports on splits. Every node follows the plan, and not only the
 * coordinator: the system shard's leader often changes while a cluster grows, and the next one need not wait anew.
 *
 * <p>Thread: the ring verticle's event loop, except for the two methods that say otherwise.
 */
final class AutomaticSplits {
  private static final Logger LOG = EscapingLogger.of(AutomaticSplits.class);

  private final LocalNode node;
  private final BiConsumer<String, UnaryOperator<Ring>> changeRing;
  private final int maxShards;
  private final SplitPlan plan;
  private Step step; // null while no split is open or wanted
  private long stepEpoch; // of the ring that the step was planned for
  private Wait logged;
  private volatile SplitFigures figures = SplitFigures.NONE;
  private volatile long abandonedCount;

  /**
   * Creates the splits of a node that has seen no ring.
   *
   * @param changeRing makes a named change as the coordinator
   */
  AutomaticSplits(LocalNode node, BiConsumer<String, UnaryOperator<Ring>> changeRing) {
    PlacementOptions options = node.options().getPlacement();
    this.node = node;
    this.changeRing = changeRing;
    this.maxShards = options.getMaxShards();
    this.plan = new SplitPlan(maxShards, options.getSplitAfterMs());
  }

  /** Plans for this node's copy of the ring. */
  void observe() {
    Ring ring = node.ring();
    if (ring == null) {
      return;
    }
    long nowNanos = node.ticker().nanos();
    if (plan.observe(ring, nowNanos)) {
      ended(ring.split());
    }
    step = plan.next(ring, node.live(), nowNanos).orElse(null);
    stepEpoch = ring.epoch();
    RingSplit abandoned = plan.warnsOfAbandoned(ring, nowNanos) ? ring.split() : null;
    figures = step == null ? new SplitFigures(null, "", "", abandoned)
        : new SplitFigures(step.shard(), step.waitsFor().name(), step.message(), abandoned);
    Wait waitsFor = step == null ? null : step.waitsFor();
    if (waitsFor != logged && waitsFor != null && waitsFor != Wait.NOTHING && node.coordinates()) {
      LOG.info("{}", step.message());
    }
    logged = waitsFor;
  }

  private void ended(RingSplit split) {
    boolean abandoned = split.state() == RingSplit.State.ABANDONED;
    if (abandoned) {
      abandonedCount++;
    }
    if (abandoned && node.coordinates()) {
      LOG.warn("The split of shard {} was abandoned: {}", split.parent(), split.failure());
    } else if (node.coordinates()) {
      LOG.info("Shard {} was split, and its upper half is shard {}", split.parent(), split.child());
    }
  }

  /** Begins the next split if it waits for nothing. To be called when the coordinator has no other step for a ring. */
  void beginIfDue(Ring ring, Set<NodeId> live) {
    Step due = step;
    if (due != null && due.waitsFor() == Wait.NOTHING && stepEpoch == ring.epoch()) {
      UUID groupId = node.ticker().environment().uuid();
      changeRing.accept("splitting shard " + due.shard(), known ->
          known.epoch() == ring.epoch() ? SplitTransitions.begun(known, due.shard(), groupId, live, maxShards) : known);
    }
  }

  /** Returns what the status says about splits. Any thread. */
  SplitFigures figures() {
    return figures;
  }

  /** Returns how many splits this node has seen abandoned. Any thread. */
  long abandonedCount() {
    return abandonedCount;
  }
}
