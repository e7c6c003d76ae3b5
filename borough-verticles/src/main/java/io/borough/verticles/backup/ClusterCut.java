package io.borough.verticles.backup;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.command.MessageHold;
import io.borough.impl.command.MessageHold.Position;
import io.borough.impl.message.BackupMessages.HoldMessages;
import io.borough.impl.message.BackupMessages.MessagesHeld;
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
 * One cut through all shards, for a backup or a moment.
 *
 * <p>The cut has four steps, each for all shards before the next: hold the messages; renew the hold, whose entry is the
 * least that a checkpoint must have; make the checkpoints; release the hold, which proves that it has not lapsed. A
 * message that has taken effect in a checkpoint did so before the first step ended, so its sender's checkpoint has the
 * turn that sent it. And one that its sender's checkpoint has removed had taken effect by then too.
 *
 * <p>A moment's logs end with the entries of the second step, for which the same is true.
 *
 * <p>No attempt begins while a split is open, and a step fails if a later split has narrowed its shard. So the release
 * also proves that each store has the whole arc that the attempt's ring gives it. An untrimmed store may have more.
 *
 * <p>Thread: the event loop.
 */
final class ClusterCut {
  private static final long HOLD_MS = 5_000; // the time for one step
  static final long CHECKPOINT_MS = 8_000; // within one step of the hold
  private static final long RENEWAL_MS = MessageHold.MAX_MS - CHECKPOINT_MS; // a hold that is older is renewed
  private static final int CHECKPOINTS_AT_ONCE = 24; // few enough for one node within CHECKPOINT_MS

  private final RequestRouter router;
  private final Ticker ticker;
  private final Ring ring;
  private final Map<ShardId, Integer> steps = new HashMap<>(); // of the hold: the last that each shard has logged
  private final Map<ShardId, MessagesHeld> cuts = new HashMap<>();
  private final Map<ShardId, MessagesHeld> latest = new HashMap<>();

  /** Makes a checkpoint of a shard that has at least an entry. */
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

  /** An arc of the same ring or an older one may differ, until the shard has logged how an earlier split has ended. */
  static boolean isSplitSince(Arc expected, Arc stored) {
    return stored != null && stored.epoch() > expected.epoch() && !stored.spans(expected.first(), expected.last());
  }
}
