package io.borough.verticles.erasure;

import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.erasure.ErasureStep;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.message.Ack;
import io.borough.impl.message.erasure.ErasureMessages.LogErasureStep;
import io.borough.impl.message.erasure.ErasureMessages.LogSearchArc;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.backup.ErasureLedger;
import io.borough.verticles.chore.Chore;
import io.borough.verticles.erasure.ErasurePlan.Step;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import org.slf4j.Logger;

/**
 * Takes the steps of an {@link ErasurePlan}, for one shard and one term in which this node leads it. The steps have
 * separate {@link Chore}s, so that a target of backups that hangs, for example, does not delay the replicas' purges.
 *
 * <p>Thread: the event loop. Bound: the shard's open erasures.
 */
final class ShardErasures {
  private static final Logger LOG = EscapingLogger.of(ShardErasures.class);
  private static final long OTHER_SHARDS_MS = 90_000; // longer than their nodes take to restart
  private static final long SWEEP_PAUSE_MS = 10; // about as long as a step holds up the shard's writes
  private static final long LOG_BACKUP_PAUSE_MS = 2_000;
  private static final long SEARCH_PAUSE_MS = 2_000;
  private static final long SHRINK_PAUSE_MS = 500; // for each shard that is asked, since all of them may search too

  private final Vertx vertx;
  private final ErasureHost host;
  private final ErasureLedger ledger;
  private final ShardId shard;
  private final ViewPurges views;
  private final Chore recording;
  private final Chore sweeping;
  private final Chore surveying;
  private final Chore backingUp;
  private final Chore leavingGap;
  private final Chore completing;
  private final Chore shrinking;
  private long recorded; // the last revision that the target has
  private ReplicaSurvey survey; // null before the first
  private List<String> leftBySplits = List.of(); // what the last search has found
  private Deadline nextSearch;
  private Deadline otherShards; // until when the purges wait for them; null unless they hold up the log backup
  private boolean ended;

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
    this.backingUp = new Chore(ticker, LOG_BACKUP_PAUSE_MS);
    this.leavingGap = new Chore(ticker, LOG_BACKUP_PAUSE_MS);
    this.completing = new Chore(ticker, 0);
    this.shrinking = new Chore(ticker, ended -> SHRINK_PAUSE_MS * host.searchArcOf(shard).shardCount());
    this.nextSearch = Deadline.after(ticker, 0);
  }

  /** Takes the steps that are due. */
  void poll() {
    views.retain(open());
    if (open().isEmpty()) { // no survey would notice that the other shards have returned
      otherShards = null;
    }
    plan().steps().forEach(this::take);
    if (mayShrink()) {
      shrinking.run(this::shrinkSearchArc);
    }
  }

  /** Lets no further step begin. Those that are under way do no harm, since every step may be repeated. */
  void end() {
    ended = true;
  }

  private List<OpenErasure> open() {
    return ended ? List.of() : host.open().apply(shard);
  }

  private ErasurePlan plan() {
    return new ErasurePlan(open(), host.sweepDue().test(shard), recorded, views::stageOf, survey,
        survey == null ? null : host.routes().ring().shard(shard));
  }

  private void take(Step step, List<OpenErasure> erasures) {
    switch (step) {
      case RECORD -> recording.run(() -> ledger.begun(host.routes().ring(), erasures)
          .onSuccess(done -> recorded = erasures.get(erasures.size() - 1).revision()));
      case REMOVE_ROWS -> views.removeRows(erasures, plan()::isPurged);
      case WATCH_VIEWS -> views.watch();
      case SWEEP -> sweeping.run(() ->
          log(ErasureStep.SWEEP).onSuccess(done -> vertx.setTimer(SWEEP_PAUSE_MS, timer -> sweepOn())));
      case SURVEY -> surveying.run(() -> ReplicaSurvey.of(host, shard, false).onSuccess(this::surveyed));
      case BACK_UP_LOG -> backingUp.run(() -> host.cluster().admin().backupLog());
      case COMPLETE_AFTER_SPLIT -> completing.run(() -> complete(erasures));
      case COMPLETE -> completing.run(() -> completeUnlessSplit(erasures));
      default -> throw new IllegalArgumentException(step.name());
    }
  }

  /** Continues a long sweep without waiting for the next poll. */
  private void sweepOn() {
    List<OpenErasure> unswept = plan().steps().get(Step.SWEEP);
    if (unswept != null) {
      take(Step.SWEEP, unswept);
    }
  }

  private void surveyed(ReplicaSurvey answers) {
    survey = answers;
    plan().stepsAfterSurvey(nextSearch.hasPassed()).forEach(this::take);
    if (!host.lacksMajority() || !survey.hasAllAnswers()) {
      otherShards = null;
    } else if (otherShards == null) {
      otherShards = Deadline.after(host.messenger().ticker(), OTHER_SHARDS_MS);
    } else if (mayLeaveGap()) {
      leavingGap.run(this::leaveGap);
    }
  }

  /** The purge after a split keeps waiting, since it is no user's erasure. */
  private boolean mayLeaveGap() {
    return otherShards != null && otherShards.hasPassed() && survey.waitsForBackup()
        && !open().stream().allMatch(OpenErasure::isOfSplit);
  }

  /**
   * Has the replicas purge without a log backup, which waits for nodes that never had the erased bytes. The target must
   * answer first: an erasure cannot be completed without it, so the gap would gain nothing.
   */
  private Future<?> leaveGap() {
    return ledger.holders(host.routes().ring()).compose(answered -> {
      if (!mayLeaveGap()) {
        return Future.succeededFuture();
      }
      LOG.warn("Shard {} purges its log for an erasure, which leaves a gap in the backup of the log: no log backup"
          + " can be made while another shard has no majority", shard);
      return ReplicaSurvey.of(host, shard, true);
    });
  }

  /**
   * Completes erasures unless a split has left bytes in a shard of the search arc, which may be erased ones.
   *
   * <p>The search must follow the survey. Otherwise the search finds nothing, this shard splits and gives the bytes to
   * its child, its own replicas purge, and the survey finds nothing either.
   */
  private Future<?> completeUnlessSplit(List<OpenErasure> purged) {
    return host.cluster().erasures(ErasureHost.CALL_MS).unpurgedSplits(host.searchArcOf(shard).arc())
        .onComplete(left -> {
          leftBySplits = left.failed() ? List.of() : left.result();
          Probes.reached("an erasure waits for the purge of a split", !leftBySplits.isEmpty());
          boolean waits = left.failed() || !leftBySplits.isEmpty();
          nextSearch = Deadline.after(host.messenger().ticker(), waits ? SEARCH_PAUSE_MS : 0);
        })
        .compose(left -> left.isEmpty() && open().containsAll(purged) ? complete(purged) : Future.succeededFuture());
  }

  /** While this shard's own purge after a split is open, a search would only find that. */
  private boolean mayShrink() {
    return !ended && host.searchArcOf(shard).mayShrink() && open().stream().noneMatch(OpenErasure::isOfSplit);
  }

  /**
   * Logs the shard's own arc as its search arc, if no shard has leftovers. Later erasures then need no other shard.
   *
   * <p>The arc must be the one from before the search. Otherwise the search finds nothing, this shard splits, and the
   * logged arc leaves out the child, which has the bytes.
   */
  private Future<?> shrinkSearchArc() {
    SearchArc before = host.searchArcOf(shard);
    return host.cluster().erasures(ErasureHost.CALL_MS).unpurgedSplits(before.arc())
        .compose(left -> !left.isEmpty() || !mayShrink() ? Future.succeededFuture() : host.messenger().<Ack>request(
            host.messenger().busId(), new LogSearchArc(shard, before.ring().arcOf(shard)), ErasureHost.CALL_MS));
  }

  private Future<Ack> complete(List<OpenErasure> purged) {
    return ledger.purged(host.routes().ring(), purged.stream().filter(OpenErasure::drops).toList())
        .compose(lastAttempt -> log(new ErasureStep(purged.stream().map(OpenErasure::revision).toList(), lastAttempt)));
  }

  private Future<Ack> log(ErasureStep step) {
    return host.messenger().request(host.messenger().busId(), new LogErasureStep(shard, step), ErasureHost.CALL_MS);
  }

  /** Returns what an open erasure waits for: at least one sentence. */
  List<String> describe(OpenErasure erasure) {
    ErasurePlan plan = plan();
    List<String> left = plan.waitsOf(erasure).stream().flatMap(wait -> describe(erasure, wait, plan).stream()).toList();
    if (left.isEmpty() && !erasure.isOfSplit()) {
      left = leftBySplits;
    }
    return left.isEmpty() ? List.of(completing.explain("the completion is not recorded")) : left;
  }

  private List<String> describe(OpenErasure erasure, ErasurePlan.Wait wait, ErasurePlan plan) {
    return switch (wait) {
      case SWEEP ->
          List.of(sweeping.explain("the replicas purge when recent replies have expired and the indexes are swept"));
      case SURVEY -> List.of("the replicas have not answered yet");
      case REPLICAS -> survey.remaining(erasure, plan.row());
      case VIEWS -> views.remaining(erasure);
      case TARGET -> List.of(recording.explain("the erasure is not recorded for restores"));
    };
  }
}
