package io.borough.verticles.erasure;

import io.borough.impl.async.Chore;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.ErasureStep;
import io.borough.impl.command.OpenErasure;
import io.borough.impl.message.Ack;
import io.borough.impl.message.ErasureMessages.LogErasureStep;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.backup.ErasureLedger;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;

/**
 * Advances the open erasures of one shard that this node leads. The target of backups, the views and the replicas each
 * have a {@link Chore}, so that one which hangs keeps no bytes in the others.
 *
 * <p>Thread: the event loop. Bound: the shard's open erasures.
 */
final class ShardErasures {
  private static final long SWEEP_PAUSE_MS = 10; // about as long as a step holds up the shard's writes
  private static final long MOMENT_PAUSE_MS = 2_000;
  private static final long WALK_PAUSE_MS = 2_000; // a walk asks every shard

  private final Vertx vertx;
  private final ErasureHost host;
  private final ErasureLedger ledger;
  private final ShardId shard;
  private final ViewPurges views;
  private final Chore recording;
  private final Chore sweeping;
  private final Chore surveying;
  private final Chore backingUp;
  private final Chore completing;
  private long recorded; // the last revision that the target has
  private ReplicaSurvey survey; // null before the first
  private List<String> inOtherHalves = List.of(); // what the last attempt at a completion has found
  private Deadline nextWalk;

  ShardErasures(Vertx vertx, ErasureHost host, ErasureLedger ledger, ShardId shard) {
    this.vertx = vertx;
    this.host = host;
    this.ledger = ledger;
    this.shard = shard;
    this.views = new ViewPurges(host);
    Ticker ticker = host.messenger().ticker();
    this.recording = new Chore(ticker, 0);
    this.sweeping = new Chore(ticker, 0);
    this.surveying = new Chore(ticker, 0);
    this.backingUp = new Chore(ticker, MOMENT_PAUSE_MS);
    this.completing = new Chore(ticker, 0);
    this.nextWalk = Deadline.after(ticker, 0);
  }

  /** Takes the steps that are due. */
  void poll() {
    List<OpenErasure> open = host.open().apply(shard);
    List<OpenErasure> unrecorded = dropping(open).stream().filter(each -> each.revision() > recorded).toList();
    if (!unrecorded.isEmpty()) {
      recording.run(() -> ledger.begun(host.routes().ring(), unrecorded)
          .onSuccess(done -> recorded = unrecorded.get(unrecorded.size() - 1).revision()));
    }
    views.poll(dropping(open), each -> inReplicas(each).isEmpty());
    sweep();
    if (open.stream().anyMatch(OpenErasure::isSwept)) {
      surveying.run(() -> ReplicaSurvey.of(host, shard).onSuccess(this::surveyed));
    }
  }

  private static List<OpenErasure> dropping(List<OpenErasure> erasures) {
    return erasures.stream().filter(OpenErasure::drops).toList();
  }

  private void sweep() {
    if (host.sweepDue().test(shard)
        && host.open().apply(shard).stream().anyMatch(each -> !each.isSwept() && views.hasTried(each))) {
      sweeping.run(() -> log(ErasureStep.SWEEP).onSuccess(done -> vertx.setTimer(SWEEP_PAUSE_MS, timer -> sweep())));
    }
  }

  private void surveyed(ReplicaSurvey answers) {
    survey = answers;
    if (answers.waitsForBackup()) {
      backingUp.run(() -> host.cluster().admin().backupLog());
    }
    List<OpenErasure> purged = host.open().apply(shard).stream().filter(each -> remaining(each).isEmpty()).toList();
    List<OpenErasure> ofSplit = purged.stream().filter(OpenErasure::isOfSplit).toList();
    if (!ofSplit.isEmpty()) {
      completing.run(() -> complete(ofSplit));
    } else if (!purged.isEmpty() && nextWalk.hasPassed()) {
      completing.run(() -> completeUnlessSplit(purged));
    }
  }

  /**
   * Any shard may stem from one that had the partition. Asking them must follow the survey, before which this
   * shard may have given the bytes to a child.
   */
  private Future<?> completeUnlessSplit(List<OpenErasure> purged) {
    return host.cluster().erasures(ErasureHost.CALL_MS).unpurgedSplits(shard)
        .onComplete(left -> {
          inOtherHalves = left.failed() ? List.of() : left.result();
          Probes.reached("an erasure waits for the purge of a split", !inOtherHalves.isEmpty());
          boolean waits = left.failed() || !inOtherHalves.isEmpty();
          nextWalk = Deadline.after(host.messenger().ticker(), waits ? WALK_PAUSE_MS : 0);
        })
        .compose(left -> left.isEmpty() && host.open().apply(shard).containsAll(purged) ? complete(purged)
            : Future.succeededFuture());
  }

  private Future<Ack> complete(List<OpenErasure> purged) {
    return ledger.purged(host.routes().ring(), dropping(purged)).compose(lastAttempt ->
        log(new ErasureStep(purged.stream().map(OpenErasure::revision).toList(), lastAttempt)));
  }

  private Future<Ack> log(ErasureStep step) {
    return host.messenger().request(host.messenger().busId(), new LogErasureStep(shard, step), ErasureHost.CALL_MS);
  }

  /** Returns what an open erasure waits for: at least one sentence. */
  List<String> describe(OpenErasure erasure) {
    List<String> left = remaining(erasure);
    if (left.isEmpty() && !erasure.isOfSplit()) {
      left = inOtherHalves;
    }
    return left.isEmpty() ? List.of(completing.explain("the completion is not recorded")) : left;
  }

  private List<String> remaining(OpenErasure erasure) {
    List<String> left = new ArrayList<>(inReplicas(erasure));
    if (erasure.drops()) {
      left.addAll(views.remaining(erasure));
      if (erasure.revision() > recorded) {
        left.add(recording.explain("the erasure is not recorded for restores"));
      }
    }
    return left;
  }

  private List<String> inReplicas(OpenErasure erasure) {
    if (!erasure.isSwept()) {
      return List.of(sweeping.explain("the replicas purge when recent replies have expired and the indexes are swept"));
    }
    return survey == null ? List.of("the replicas have not answered yet")
        : survey.remaining(erasure, host.routes().ring());
  }
}
