package io.borough.verticles.backup;

import static io.borough.impl.invariant.Invariants.MAX_ITEMS;
import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.command.outbox.MessageHold;
import io.borough.impl.command.outbox.MessageHold.Position;
import io.borough.impl.message.backup.BackupMessages.HoldMessages;
import io.borough.impl.message.backup.BackupMessages.MessagesHeld;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * One cut through all shards, for a backup or a log backup.
 *
 * <p>The coordinator takes four steps, and finishes each on all shards before it begins the next:
 *
 * <ol>
 *   <li>Each shard logs a hold, during which no message takes effect in it.
 *   <li>Each shard logs a renewal of the hold. This entry is the shard's position in the cut.
 *   <li>A replica of each shard makes a checkpoint that has at least that entry. A log backup skips this step.
 *   <li>Each shard logs the release. A shard refuses it if the hold has lapsed or was replaced, and the cut fails.
 * </ol>
 *
 * <p>Say that shard A sends a message to shard B. If B's checkpoint has the effect, then B applied it before step 1
 * ended. A had committed the sending turn before that, so A's checkpoint has the turn. If A's checkpoint has removed
 * the message as delivered, then B applied it before its hold, so B's checkpoint has the effect. The same is true of
 * a log backup, whose entries end at step 2.
 *
 * <p>No attempt begins while a split is open, and a step fails if a later split has narrowed its shard. So after the
 * release, each store is known to have had the whole arc that the attempt's ring gives it. A store that has not yet
 * removed the other half of an earlier split may have more.
 *
 * <p>Thread: the event loop.
 */
final class ClusterCut {
  private static final long HOLD_MS = 5_000; // the time for one step
  static final long CHECKPOINT_MS = 8_000; // must end before the hold lapses
  private static final long RENEWAL_MS = MessageHold.MAX_MS - CHECKPOINT_MS; // a hold that is older is renewed
  private static final int CHECKPOINTS_AT_ONCE = 24; // few enough for one node within CHECKPOINT_MS

  private final RequestRouter router;
  private final Ticker ticker;
  private final Ring ring;
  private final Map<ShardId, Integer> steps = new HashMap<>(); // the last step of the hold that each shard has logged
  private final Map<ShardId, MessagesHeld> cuts = new HashMap<>();
  private final Map<ShardId, MessagesHeld> latest = new HashMap<>();

  /** Makes a checkpoint of a shard that has at least the entry at an index. */
  interface Checkpoints {
    Checkpoints NONE = (shard, index) -> Future.succeededFuture();

    Future<?> make(RingShard shard, long index);
  }

  /** Prepares a cut, with the ring that has begun the attempt. */
  ClusterCut(RequestRouter router, Ticker ticker, Ring ring) {
    this.router = router;
    this.ticker = ticker;
    this.ring = ring;
  }

  Ring ring() {
    return ring;
  }

  List<RingShard> shards() {
    return ring.shards().stream().filter(shard -> !shard.shard().isSystem()).toList();
  }

  /** Returns where a shard was at the cut, or throws {@code UNAVAILABLE}. */
  Position atCut(ShardId shard) {
    return positionOf(shard, cuts.get(shard));
  }

  /** Returns where a shard was after its checkpoint, or throws {@code UNAVAILABLE}. */
  Position atRelease(ShardId shard) {
    return positionOf(shard, latest.get(shard));
  }

  private static Position positionOf(ShardId shard, MessagesHeld step) {
    if (step.position() == null) {
      throw ErrorCode.UNAVAILABLE.failure("the leader of shard " + shard + " has started during the cut");
    }
    return step.position();
  }

  /** Checks that a backup has a shard as it was between the cut and the release. */
  boolean checkHeldAt(ShardId shard, long index) {
    return steps.get(shard) >= 2 && cuts.get(shard).index() <= index && index < latest.get(shard).index()
        || broken("entry " + index + " of shard " + shard + " is not between its cut " + cuts.get(shard).index()
            + " and step " + steps.get(shard) + " of its hold at " + latest.get(shard).index());
  }

  Future<?> make(Checkpoints maker) {
    return forEachShard(shard -> hold(shard, MessageHold.MAX_MS))
        .compose(held -> forEachShard(shard ->
            hold(shard, MessageHold.MAX_MS).onSuccess(step -> cuts.put(shard.shard(), step))))
        .compose(renewed -> checkpoints(shards(), maker, nextRenewal()))
        .transform(made -> forEachShard(shard ->
                steps.containsKey(shard.shard()) ? hold(shard, 0) : Future.succeededFuture())
            .transform(released -> made.failed() ? Future.failedFuture(made.cause())
                : released.failed() ? Future.failedFuture(released.cause()) : Future.succeededFuture()));
  }

  /** Makes some checkpoints at a time, and renews the holds in between, since many shards take longer than one hold. */
  private Future<?> checkpoints(List<RingShard> rest, Checkpoints maker, Deadline renewal) {
    if (rest.isEmpty()) {
      return Future.succeededFuture();
    } else if (renewal.hasPassed()) {
      return forEachShard(shard -> hold(shard, MessageHold.MAX_MS))
          .compose(renewed -> checkpoints(rest, maker, nextRenewal()));
    }
    assert rest.stream().allMatch(shard -> cuts.containsKey(shard.shard()) && steps.get(shard.shard()) > 0)
        || broken("a checkpoint begins before the cut");
    int count = Math.min(Probes.limit("the checkpoints at once", CHECKPOINTS_AT_ONCE, 1), rest.size());
    return Future.join(rest.stream().limit(count)
            .map(shard -> maker.make(shard, cuts.get(shard.shard()).index())).toList())
        .compose(made -> checkpoints(rest.subList(count, rest.size()), maker, renewal));
  }

  private Deadline nextRenewal() {
    return Deadline.after(ticker, Probes.limit("the milliseconds until a hold is renewed", RENEWAL_MS, 50));
  }

  private Future<?> forEachShard(Function<RingShard, Future<?>> step) {
    return Future.join(shards().stream().map(step).toList());
  }

  /** Logs the next step of a shard's hold. */
  private Future<MessagesHeld> hold(RingShard shard, int forMs) {
    MessageHold hold = new MessageHold(ring.epoch(), steps.getOrDefault(shard.shard(), -1) + 1, forMs);
    assert forMs == 0 || shards().stream().limit(MAX_ITEMS)
        .allMatch(other -> steps.getOrDefault(other.shard(), -1) >= hold.step() - 1)
        || broken("step " + hold.step() + " of a hold begins before all shards have logged the one before it");
    return router.<MessagesHeld>callAt(shard.arcStart(), (at, busId) -> new HoldMessages(at, hold), RetryPolicy.WRITE,
        HOLD_MS).map(held -> {
          if (held.reply().index() < 0) {
            throw ErrorCode.UNAVAILABLE.failure("the checkpoints took longer than shard " + shard.shard()
                + " holds its messages");
          }
          steps.put(shard.shard(), hold.step());
          if (isSplitSince(ring.arcOf(shard.shard()), held.reply().arc())) {
            throw ErrorCode.UNAVAILABLE.failure("a split of shard " + shard.shard() + " has begun since the attempt");
          }
          latest.put(shard.shard(), held.reply());
          return held.reply();
        });
  }

  /**
   * Returns whether a split has narrowed a shard since the attempt began. A stored arc that is not newer than the
   * attempt's ring may differ too, but only because the shard has not yet logged the end of an earlier split.
   */
  static boolean isSplitSince(Arc expected, Arc stored) {
    return stored != null && stored.epoch() > expected.epoch() && !stored.spans(expected.first(), expected.last());
  }
}
