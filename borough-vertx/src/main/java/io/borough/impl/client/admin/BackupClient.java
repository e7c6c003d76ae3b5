package io.borough.impl.client.admin;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.call.ClientState;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.message.backup.BackupMessages.BackupList;
import io.borough.impl.message.backup.BackupMessages.BackupListRequest;
import io.borough.impl.message.backup.BackupMessages.BackupRequest;
import io.borough.impl.message.backup.BackupMessages.BackupState;
import io.borough.impl.message.backup.BackupMessages.BackupStateRequest;
import io.borough.impl.message.backup.BackupMessages.MomentMade;
import io.borough.impl.message.backup.BackupMessages.MomentRequest;
import io.borough.impl.message.backup.BackupMessages.ResumeRequest;
import io.borough.impl.topology.RingBackups;
import io.borough.impl.topology.RingMoments;
import io.borough.impl.wire.WireMessage;
import io.borough.info.BackupInfo;
import io.borough.info.BackupSpan;
import io.borough.info.BackupStatus;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Instant;
import java.util.List;

/** Sends the calls for backups to the node that leads the system shard. Thread: any. */
public final class BackupClient {
  /** The deadline of a call that waits for the target, and of each question while a backup is awaited. */
  public static final long PATIENCE_MS = 60_000;

  private static final Backoff POLLS = new Backoff(20, 500);

  private final ClientState state;
  private final long timeoutMs;

  public BackupClient(ClientState state, long timeoutMs) {
    this.state = state;
    this.timeoutMs = timeoutMs;
  }

  private BackupClient patient() {
    return new BackupClient(state, Math.max(timeoutMs, PATIENCE_MS));
  }

  Future<BackupInfo> backup() {
    BackupClient patient = patient();
    return patient.startBackup().compose(started -> {
      Promise<BackupInfo> ended = CallerContext.promise(state.parts().vertx());
      patient.poll(started.wanted(), 0, ended);
      return ended.future();
    });
  }

  private void poll(long wanted, int polls, Promise<BackupInfo> ended) {
    Future.<Void>succeededFuture().compose(next -> state.parts().vertx().timer(POLLS.delayMs(polls)))
        .compose(due -> backupStatus())
        .onFailure(cause -> ended.fail(Failures.of(cause)))
        .onSuccess(status -> {
          BackupStatus.Failure failure = status.failure();
          if (status.complete() >= wanted) {
            backups().map(all -> firstFrom(status.complete(), all)).onComplete(ended);
          } else if (failure != null && failure.number() >= wanted) {
            ended.fail(Failures.received(failure.code().failure(failure.message())));
          } else {
            poll(wanted, polls + 1, ended);
          }
        });
  }

  /** A number that is only wanted may be that of an earlier backup, which a recovered ring has forgotten. */
  private static BackupInfo firstFrom(long number, List<BackupInfo> all) {
    return all.stream().filter(each -> each.number() >= number).findFirst().orElseThrow(() ->
        ErrorCode.BACKUP_FAILED.failure("backup " + number + " was completed, and is missing from the target"));
  }

  Future<BackupStatus> startBackup() {
    return this.<BackupState>call(new BackupRequest(), RetryPolicy.WRITE).map(BackupClient::statusOf);
  }

  Future<Instant> backupLog() {
    return patient().<MomentMade>call(new MomentRequest(), RetryPolicy.WRITE)
        .map(made -> Instant.ofEpochMilli(made.timeMs()));
  }

  Future<BackupStatus> backupStatus() {
    return this.<BackupState>call(new BackupStateRequest(), RetryPolicy.READ).map(BackupClient::statusOf);
  }

  private static BackupStatus statusOf(BackupState reply) {
    RingBackups backups = reply.backups();
    RingBackups.Outcome ended = backups.ended();
    RingBackups.Outcome complete = backups.complete();
    long running = !backups.isWanted() ? 0 : Math.max(backups.begun(), ended.number() + 1);
    return new BackupStatus(backups.wanted(), running, reply.doneBytes(), reply.totalBytes(), complete.number(),
        complete.number() == 0 ? null : Instant.ofEpochMilli(complete.timeMs()),
        failureOf(ended), backups.cleanupFailure().isEmpty() ? null : backups.cleanupFailure(),
        reply.moments() == null ? null : logOf(reply.moments(), backups));
  }

  private static BackupStatus.Log logOf(RingMoments moments, RingBackups backups) {
    return new BackupStatus.Log(moments.hasBase(backups) ? Instant.ofEpochMilli(moments.complete().timeMs()) : null,
        failureOf(moments.ended()));
  }

  private static BackupStatus.Failure failureOf(RingBackups.Outcome ended) {
    return !ended.hasFailed() ? null : new BackupStatus.Failure(ended.number(), Instant.ofEpochMilli(ended.timeMs()),
        ErrorCode.of(ended.code()), ended.failure());
  }

  Future<List<BackupInfo>> backups() {
    return patient().<BackupList>call(new BackupListRequest(false), RetryPolicy.LONG_READ).map(BackupList::backups);
  }

  Future<List<BackupSpan>> backupSpans() {
    return patient().<BackupList>call(new BackupListRequest(true), RetryPolicy.LONG_READ).map(BackupList::spans);
  }

  Future<Void> resume() {
    return this.<RingReply>call(new ResumeRequest(), RetryPolicy.WRITE).mapEmpty();
  }

  private <R extends WireMessage> Future<R> call(WireMessage request, RetryPolicy kind) {
    try {
      ClientState.Parts parts = state.parts();
      return parts.router().callCoordinator(request, kind, timeoutMs);
    } catch (BoroughException e) {
      return state.failed(e);
    }
  }
}
