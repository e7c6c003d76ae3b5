package io.borough.verticles.backup;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Deadline;
import io.borough.impl.error.Failures;
import io.borough.impl.message.Ack;
import io.borough.impl.message.backup.BackupMessages.AbandonUpload;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.message.backup.BackupMessages.CheckpointRequest;
import io.borough.impl.message.backup.BackupMessages.Checkpointed;
import io.borough.impl.message.backup.BackupMessages.CutShard;
import io.borough.impl.message.backup.BackupMessages.UploadRequest;
import io.borough.impl.probe.Probes;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;

/**
 * Makes and uploads the checkpoints that the coordinator wants of this node. It serves one attempt at a time, and
 * abandons it when a later one begins or the coordinator falls silent, since linked files take up disk space.
 * A second uploader does the same for the entries of log backups, so that these do not wait for a backup.
 *
 * <p>Thread: the event loop. Checkpoints are uploaded by one thread, and deleted by another that no target can block.
 */
final class Uploader {
  private static final Logger LOG = EscapingLogger.of(Uploader.class);
  private static final long SILENCE_MS = 30_000;
  private static final long DELETE_AGAIN_MS = 5_000;

  private final Messenger messenger;
  private final BackupTarget target;
  private final BackupVerticle.Setup setup;
  private final boolean ofLog;
  private final Path root;
  private final BackupWorker uploads;
  private final BackupWorker disk;
  private final LongAdder uploaded;
  private final Map<String, String> hashes = new HashMap<>(); // of files; only the uploading thread uses it
  private Attempt current; // null for none
  private volatile Deadline deleteAgain; // null unless the last deletion has failed
  private boolean closed;

  /** This node's part of an attempt. */
  private static final class Attempt {
    private final BackupId id;
    private final Path folder;
    private final CheckpointUpload upload;
    private final Future<?> created; // completes when the folder exists
    private final List<CutShard> cuts = new ArrayList<>(); // the requests whose files are linked
    private Future<?> checkpoints; // completes when no more files are being linked
    private Future<List<BackupFile>> files; // null until the upload has begun
    private Deadline silence;

    Attempt(BackupId id, Path folder, Future<?> created, CheckpointUpload upload) {
      this.id = id;
      this.folder = folder;
      this.upload = upload;
      this.created = created;
      this.checkpoints = created;
    }
  }

  Uploader(Vertx vertx, Messenger messenger, BackupTarget target, BackupVerticle.Setup setup, boolean ofLog,
      LongAdder uploaded) {
    this.messenger = messenger;
    this.target = target;
    this.setup = setup;
    this.ofLog = ofLog;
    this.root = ofLog ? setup.logFolder() : setup.folder();
    this.uploaded = uploaded;
    this.uploads = new BackupWorker(vertx, messenger.ticker(), "backup-upload");
    this.disk = new BackupWorker(vertx, messenger.ticker(), "backup-disk");
  }

  /** Has the replica make its checkpoint, or link its log files, in the attempt's folder. */
  void linkFiles(Inbound<CutShard> inbound) {
    CutShard cut = inbound.message();
    BackupId id = BackupId.parse(cut.backup());
    if (id == null || current != null && (id.number() < current.id.number()
        || id.equals(current.id) && current.files != null)) {
      inbound.fail(ErrorCode.UNAVAILABLE.failure("the node takes no more checkpoints of backup " + cut.backup()));
      return;
    }
    if (current == null || !current.id.equals(id)) {
      begin(id);
    }
    Attempt attempt = current;
    attempt.silence = nextSilence();
    CheckpointRequest request = new CheckpointRequest(cut, attempt.folder.resolve(cut.shard().toString()).toString());
    Future<Checkpointed> made = attempt.created
        .compose(folder -> messenger.request(messenger.busId(), request, Math.max(1, inbound.remainingMs())));
    attempt.checkpoints = Future.join(attempt.checkpoints, made);
    made.onSuccess(applied -> attempt.cuts.add(cut)).onSuccess(inbound::reply)
        .onFailure(cause -> inbound.fail(failureOf(cause)));
  }

  private Deadline nextSilence() {
    return Deadline.after(messenger.ticker(), Probes.limit("the milliseconds of a silent backup", SILENCE_MS, 2_000));
  }

  private void begin(BackupId id) {
    abandon();
    Path folder = root.resolve(id.toString());
    ReadPace pace = new ReadPace(setup.options().getBytesPerSecond(), messenger.ticker());
    current = new Attempt(id, folder, disk.call(() -> Files.createDirectories(folder)),
        new CheckpointUpload(id, folder, target, pace, setup.verifier(), uploaded));
  }

  void upload(Inbound<UploadRequest> inbound) {
    Attempt attempt = current;
    if (attempt == null || !attempt.id.toString().equals(inbound.message().backup())) {
      inbound.fail(ErrorCode.UNAVAILABLE.failure("the node has no checkpoints of the backup any more"));
      return;
    }
    attempt.silence = nextSilence();
    if (attempt.files == null) {
      LogUpload logs = new LogUpload(attempt.folder, List.copyOf(attempt.cuts), setup.logs(), attempt.upload);
      attempt.files = uploads.call(() -> ofLog ? logs.run() : attempt.upload.run(hashes))
          .eventually(() -> delete(attempt.folder));
    }
    if (attempt.files.failed()) {
      inbound.fail(failureOf(attempt.files.cause()));
    } else {
      inbound.reply(attempt.upload.state(attempt.files.result()));
    }
  }

  private BoroughException failureOf(Throwable cause) {
    return cause instanceof IOException
        ? ErrorCode.STORAGE_FAILED.failure((ofLog ? "a copy of the log" : "a checkpoint") + " failed: " + cause, cause)
        : Failures.of(cause);
  }

  void abandon(Inbound<AbandonUpload> inbound) {
    if (current != null && current.id.toString().equals(inbound.message().backup())) {
      abandon();
    }
    inbound.reply(new Ack());
  }

  private void abandon() {
    Attempt former = current;
    current = null;
    if (former != null) {
      former.upload.cancel();
      former.checkpoints.onComplete(made -> delete(former.folder));
    }
  }

  /** Abandons an attempt whose coordinator is silent, and repeats a deletion that has failed. */
  void poll() {
    if (current != null && current.silence.hasPassed()) {
      abandon();
    } else if (deleteAgain != null && deleteAgain.hasPassed()) {
      deleteAgain = Deadline.after(messenger.ticker(), DELETE_AGAIN_MS);
      clean();
    }
  }

  /** Returns whether the last deletion of checkpoints has failed. Any thread. */
  boolean hasUndeletedCheckpoints() {
    return deleteAgain != null;
  }

  /**
   * Deletes an attempt's folder, and all others but that of the current attempt. A replica may finish a checkpoint
   * after its request has timed out and its folder was deleted, and so leave a folder behind. Never fails.
   */
  private Future<Void> delete(Path folder) {
    Path running = current == null || current.folder.equals(folder) ? null : current.folder;
    return disk.<Void>call(() -> {
      for (Path each : DurableFiles.listIfPresent(root)) {
        if (!each.equals(running)) {
          DurableFiles.delete(each);
        }
      }
      return null;
    }).andThen(done -> {
      if (done.failed() && deleteAgain == null && !closed) {
        LOG.warn("The checkpoints in {} are not deleted yet: {}", folder, done.cause().toString());
      }
      deleteAgain = done.succeeded() ? null : Deadline.after(messenger.ticker(), DELETE_AGAIN_MS);
    }).otherwiseEmpty();
  }

  /** Deletes the checkpoints of all attempts but the current one. */
  Future<Void> clean() {
    return delete(root);
  }

  /** Ends the upload, and deletes its checkpoints. */
  Future<Void> close() {
    closed = true;
    if (current != null) {
      current.upload.cancel();
      current = null;
    }
    uploads.close();
    return clean().onComplete(done -> disk.close());
  }
}
