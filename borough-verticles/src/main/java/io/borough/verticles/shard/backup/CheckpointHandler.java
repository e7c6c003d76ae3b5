package io.borough.verticles.shard.backup;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Deadline;
import io.borough.impl.command.outbox.MessageHold;
import io.borough.impl.message.backup.BackupMessages.CheckpointRequest;
import io.borough.impl.message.backup.BackupMessages.Checkpointed;
import io.borough.impl.message.backup.BackupMessages.CutShard;
import io.borough.impl.message.backup.BackupMessages.HoldMessages;
import io.borough.impl.message.backup.BackupMessages.MessagesHeld;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.shard.read.RaftReplica;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.Replicas;
import io.borough.verticles.shard.replica.Workers;
import io.borough.verticles.shard.term.ShardFeature;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Vertx;
import java.nio.file.Path;

/**
 * Does a shard's part of a cut. Its leader logs the steps of the hold of messages. One replica then makes a checkpoint
 * for a backup, or links its log files for a log backup.
 *
 * <p>Thread: the event loop; checkpoints are made by the workers.
 */
public final class CheckpointHandler implements ShardFeature {
  private static final long POLL_MS = 5;

  private final Vertx vertx;
  private final Replicas replicas;
  private final FeatureLevel features;
  private final Workers workers;

  public CheckpointHandler(Vertx vertx, Replicas replicas, FeatureLevel features, Workers workers) {
    this.vertx = vertx;
    this.replicas = replicas;
    this.features = features;
    this.workers = workers;
  }

  @Override
  public void addHandlers(MessageDispatcher table, Replicas same) {
    table.on(HoldMessages.class, this::hold).on(CheckpointRequest.class, this::checkpoint);
  }

  /**
   * Logs a step of a hold. The first step waits for the open turns of messages, for up to half of the request's time:
   * the hold would refuse their writes, which deactivates their actors.
   */
  private void hold(Inbound<HoldMessages> inbound) {
    hold(inbound, Deadline.after(inbound.ticker(), inbound.remainingMs() / 2));
  }

  private void hold(Inbound<HoldMessages> inbound, Deadline drain) {
    Replica replica = replicas.led(inbound, inbound.message().shard());
    if (replica == null) {
      return;
    }
    int level = features.level();
    if (!replica.mayPropose()) {
      inbound.fail(notYet(replica));
      return;
    }
    if (replica.awaitsTime()) { // a restore chooses a log backup by the time of the hold's entries
      inbound.fail(notYet(replica));
      return;
    }
    MessageHold hold = inbound.message().hold();
    if (hold.step() == 0) {
      replica.batcher().pauseMessages(inbound.remainingMs());
      if (replica.batcher().hasMessageTurns() && !drain.hasPassed()) {
        vertx.setTimer(POLL_MS, timer -> hold(inbound, drain));
        return;
      }
    }
    replica.propose(timeMs -> LogEntry.hold(level, timeMs, hold), () -> {
      replica.batcher().pauseMessages(0); // the store's hold keeps turns of messages from beginning
      ShardStore store = replica.store();
      MessageHold.State state = store.hold();
      if (state.isOf(hold)) {
        MessageHold.Position at = store.heldAt();
        inbound.reply(new MessagesHeld(state.index(), at != null && at.index() == state.index() ? at : null,
            store.arc()));
      } else if (state.admits(hold, store.timeMs())) { // the step would count, so its entry was not applied
        inbound.fail(notYet(replica));
      } else { // the hold has lapsed, or a later attempt has replaced it
        inbound.reply(new MessagesHeld(-1, null, store.arc()));
      }
    });
  }

  private static BoroughException notYet(Replica replica) {
    return ErrorCode.NOT_LEADER.failure("shard " + replica.shard() + " has not logged the hold of its messages");
  }

  /** Makes a checkpoint, or links the log, as soon as this node's replica has applied the entry of the cut. */
  private void checkpoint(Inbound<CheckpointRequest> inbound) {
    CutShard cut = inbound.message().cut();
    Replica replica = replicas.of(cut.groupId());
    if (replica == null || replica.isClosed()) {
      inbound.fail(ErrorCode.UNAVAILABLE.failure("the node has no running replica of shard " + cut.shard()));
      return;
    }
    ShardStore store = replica.store();
    if (store.appliedIndex() >= cut.index()) {
      workers.call(vertx, () -> {
        Checkpointed applied = new Checkpointed(store.appliedTerm(), store.appliedIndex(), store.revision());
        Path folder = Path.of(inbound.message().folder());
        if (cut.first() == 0) {
          store.checkpoint(folder);
        } else if (!replica.log().linkEntries(cut.first(), cut.index(), folder)) {
          throw ErrorCode.COMPACTED.failure("the replica of shard " + cut.shard() + " lacks entries of its log");
        }
        return applied;
      }).onSuccess(inbound::reply).onFailure(cause -> inbound.fail(replica.failureOfTask(cause)));
    } else if (inbound.expiresWithin(RaftReplica.REPLY_MARGIN_MS + POLL_MS)) {
      inbound.fail(ErrorCode.UNAVAILABLE.failure("the replica of shard " + cut.shard() + " is behind its leader"));
    } else {
      vertx.setTimer(POLL_MS, timer -> checkpoint(inbound));
    }
  }
}
