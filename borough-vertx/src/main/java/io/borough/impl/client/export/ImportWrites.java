package io.borough.impl.client.export;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.client.scan.ScanPages;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.Cause;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.EncodedMutations;
import io.borough.impl.command.ImportFlag;
import io.borough.impl.command.RangeCondition;
import io.borough.impl.error.Failures;
import io.borough.impl.message.ExportItem;
import io.borough.impl.message.erasure.ErasureMessages.ErasureList;
import io.borough.impl.message.erasure.ErasureMessages.ErasuresRequest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;

/**
 * Turns the lines of one import into commands. It collects up to {@code maxBatchBytes}: if the export ends by then, one
 * command replaces the partition. Otherwise the commands follow each other under an {@link ImportFlag}.
 *
 * <p>Thread: the importer's context. One command is open at a time, and no line is added meanwhile.
 */
final class ImportWrites {
  private static final int LATER_BATCH_BYTES = 1 << 20; // the shard's other writes wait while a command is applied
  private static final int MUTATION_BYTES = 18; // the most that a command has besides a mutation's key and value
  private static final int STORED_CHANGE_BYTES = 32; // the leader counts this and the name twice, divided by eight

  private final PartitionCalls partition;
  private final Context context;
  private final long clockLagMs;
  private final boolean wasEmpty;
  private final int nameBytes;
  private final Deque<ExportLine.Anchor> openAnchors = new ArrayDeque<>(); // each key is a prefix of the one above it
  private final Queue<Waiting> waiting = new ArrayDeque<>(); // of the last line
  private EncodedMutations batch = new EncodedMutations();
  private long batchBytes;
  private long timers;
  private Command.Condition unchanged; // of an ImportGuard; null without one
  private ImportGuard guard; // of an exact export whose caller has named no state; null otherwise
  private Runnable permit; // null unless the export is exact, so that only its differences are added
  private Waiting timerWithFlagsId; // its change; null for none
  private long flagRevision; // 0 until the first of several commands is written
  private boolean several; // the export needs more than one command
  private boolean inDoubt; // the outcome of the last command is unknown
  private long batchLine; // the last line that is in a batch
  private long writtenLine;

  /** A mutation, the bytes of its key and value, and the number of the line that has brought it. */
  private record Waiting(Mutation mutation, int bytes, long line) {}

  private ImportWrites(PartitionCalls partition, Context context, long clockLagMs, boolean wasEmpty) {
    this.partition = partition;
    this.context = context;
    this.clockLagMs = clockLagMs;
    this.wasEmpty = wasEmpty;
    this.nameBytes = Buffer.buffer(partition.name()).length();
  }

  /** Asks whether the partition is empty, and for the lag of its shard's clock, which converts all times alike. */
  static Future<ImportWrites> open(PartitionCalls partition, Context context) {
    ScanPages pages = partition.exportPages(1);
    return pages.next(null).compose(page -> {
      if (!page.last()) {
        pages.close();
      }
      ExportItem.Summary summary = ExportItem.Summary.of(page.entries().get(0));
      return partition.safeClockLagMs()
          .recover(cause -> Failures.of(cause).code() == ErrorCode.FORMAT_TOO_NEW
              ? Future.succeededFuture(summary.clockLagMs()) : Future.failedFuture(cause))
          .map(lagMs -> new ImportWrites(partition, context, lagMs, page.last() && summary.tasks() == 0));
    });
  }

  /** Fails with {@code ERASED} if the partition has been erased, since an export does not say when it was made. */
  Future<ImportWrites> unlessErased() {
    return partition.<ErasureList>call((shard, _) -> new ErasuresRequest(shard, partition.name(), 0, true, 0),
        RetryPolicy.LONG_READ).map(erasures -> {
          if (erasures.open().isEmpty() && erasures.complete().isEmpty()) {
            return this;
          }
          throw ErrorCode.ERASED.failure("partition " + partition.name() + " has been erased, and the export may bring"
              + " the erased data back. If it does not, give --force, the parameter force, or call"
              + " importOverErasure. Nothing was written");
        });
  }

  /** Lets an import of any size replace the partition, if the partition's export has this SHA-256. */
  Future<ImportWrites> replacing(byte[] sha256) {
    return ImportGuard.check(partition, context, sha256).map(condition -> {
      unchanged = condition;
      return this;
    });
  }

  /**
   * Prepares for the differences of an exact export. They need a guard, or a concurrent write could survive in part.
   *
   * @param permit runs before a timer is set from its stored bytes, and throws to refuse it
   */
  Future<Void> exact(Runnable permit) {
    this.permit = permit;
    return unchanged != null ? Future.succeededFuture() : ImportGuard.ofAllEntries(partition, context).map(noted -> {
      guard = noted;
      unchanged = noted.condition();
      return null;
    });
  }

  /** Takes a mutation that removes something which the export lacks, and the bytes of its keys. */
  void remove(Mutation removal, int bytes) {
    Waiting next = new Waiting(removal, bytes, 0);
    if (removal instanceof Mutation.RemoveTimer timer && timer.id().toString().equals(ImportFlag.ID)) {
      timerWithFlagsId = next;
    } else {
      waiting.add(next);
    }
  }

  /** Takes a line. An anchor is written after its keys, so that its expiry finds all of them. */
  void add(ExportLine line, long number) {
    Buffer key = line instanceof ExportLine.Entry entry ? entry.key()
        : line instanceof ExportLine.Anchor anchor ? anchor.key() : null;
    while (!openAnchors.isEmpty() && !begins(key, openAnchors.peek().key())) {
      ExportLine.Anchor ended = openAnchors.pop();
      waiting.add(new Waiting(new Mutation.PutUntil(ended.key(), Buffer.buffer(), byLog(ended.expiresMs()), true),
          ended.key().length(), number - 1));
    }
    switch (line) {
      case ExportLine.Entry entry -> {
        Mutation put = entry.expiresMs() == 0 ? new Mutation.Put(key, entry.value())
            : new Mutation.PutUntil(key, entry.value(), byLog(entry.expiresMs()), false);
        waiting.add(new Waiting(put, key.length() + entry.value().length(), number));
      }
      case ExportLine.Anchor anchor -> openAnchors.push(anchor);
      case ExportLine.Timer timer -> addTimer(timer, number);
      case ExportLine.End _ -> {
        if (timerWithFlagsId != null) { // the last command alone may set it
          waiting.add(timerWithFlagsId);
        }
      }
      case ExportLine.Header _, ExportLine.Task _ -> { }
    }
  }

  private void addTimer(ExportLine.Timer timer, long number) {
    if (timer.stored() != null) {
      permit.run();
    }
    StoredTimer read = timer.stored() != null ? StoredTimer.of(timer.stored()).withoutOrigin()
        : new StoredTimer(0, timer.everyMs(), 0, null, timer.payload(), timer.cron());
    Buffer counted = read.toBuffer();
    Buffer stored = ++timers > StoredTimer.MAX_ORIGINS ? counted : read
        .causedBy(() -> Cause.random(partition.environment().random()), partition.clusterWithCauses()).toBuffer();
    boolean byCron = timer.cron() != null && permit == null; // which would continue the present timer
    Mutation.SetTimer set = new Mutation.SetTimer(timer.key(), stored, timer.nextMs(), byCron);
    Waiting next = new Waiting(set, set.id().length() + counted.length(), number);
    if (timer.id().equals(ImportFlag.ID)) {
      timerWithFlagsId = next;
    } else {
      waiting.add(next);
    }
  }

  private static boolean begins(Buffer key, Buffer prefix) {
    return key != null && key.length() >= prefix.length() && key.slice(0, prefix.length()).equals(prefix);
  }

  private long byLog(long timeOfDayMs) {
    return Math.max(1, timeOfDayMs - clockLagMs);
  }

  /** Moves what was added into the batch, and returns false when {@link #writeBatch} must make space for the rest. */
  boolean fits() {
    int maxBytes = flagRevision == 0 ? partition.limits().maxBatchBytes()
        : partition.pace().partBytes(Math.min(partition.limits().maxBatchBytes(), LATER_BATCH_BYTES));
    while (!waiting.isEmpty()) {
      long bytes = waiting.peek().bytes() + MUTATION_BYTES;
      bytes = Math.max(bytes, (bytes + 2L * (nameBytes + STORED_CHANGE_BYTES)) / 8 + 1);
      if (batch.count() > 0 && batchBytes + bytes > maxBytes) {
        return false;
      }
      batchBytes += bytes;
      batchLine = Math.max(batchLine, waiting.peek().line());
      batch.add(waiting.remove().mutation());
    }
    return true;
  }

  /** Writes a batch that is not the last. */
  Future<Void> writeBatch() {
    several = true;
    if (flagRevision != 0) {
      return write(List.of(ImportFlag.hasRevision(flagRevision)), List.of()).mapEmpty();
    } else if (!wasEmpty && unchanged == null) {
      return Future.failedFuture(notEmpty());
    }
    Mutation flag =
        new Mutation.SetTimer(Buffer.buffer(ImportFlag.ID), StoredTimer.of(null, 0).toBuffer(), ImportFlag.AT_MS);
    Future<Long> first = unchanged != null ? writeFirst(List.of(flag))
        : write(List.of(new RangeCondition(Buffer.buffer(), null, 0, 0).toCondition(), ImportFlag.hasRevision(0)),
            List.of(flag));
    return first.map(revision -> {
      flagRevision = revision;
      return null;
    });
  }

  /** Writes the last batch, when the whole export was read and checked. */
  Future<Void> writeLast() {
    if (unchanged == null && flagRevision == 0 && batch.count() == 0) { // a mistyped name may have made this export
      return wasEmpty ? Future.succeededFuture() : Future.failedFuture(ErrorCode.PARTITION_NOT_EMPTY.failure(
          "the export has no entries and no timers, and would empty " + partition.name()
              + "; drop the partition if you mean that. Nothing was written"));
    }
    return (flagRevision == 0 ? writeFirst(List.of())
        : write(List.of(ImportFlag.hasRevision(flagRevision)),
            List.of(new Mutation.RemoveTimer(Buffer.buffer(ImportFlag.ID), 0)))).mapEmpty();
  }

  /** Writes the first command of an import that replaces the partition. */
  private Future<Long> writeFirst(List<Mutation> flags) {
    List<Command.Condition> conditions = unchanged == null ? List.of()
        : isRewindOfEmpty() ? List.of(unchanged, ImportFlag.NO_OPEN_ERASURE) : List.of(unchanged);
    List<Mutation> first =
        permit != null ? flags : Stream.concat(Stream.of(new Mutation.Drop()), flags.stream()).toList();
    return guard == null ? write(conditions, first) : guard.checkRest().compose(same -> write(conditions, first));
  }

  /** Returns whether an exact export replaces a named state without entries, which an erasure would not change. */
  private boolean isRewindOfEmpty() {
    return permit != null && guard == null && RangeCondition.of(unchanged).entries() == 0;
  }

  private Future<Long> write(List<Command.Condition> conditions, List<Mutation> first) {
    Command command = new Command(partition.name(), 0, conditions, first)
        .with(permit == null ? null : ImportFlag.EXACT);
    return send(command, partition.deadlineAfter(partition.timeoutMs()), 1).transform(written -> {
      if (written.failed()) {
        inDoubt = several && written.cause() instanceof UnknownOutcomeException;
        return Future.failedFuture(Failures.of(written.cause()).code() != ErrorCode.REVISION_MISMATCH ? written.cause()
            : flagRevision != 0 ? ErrorCode.REVISION_MISMATCH.failure("the partition was dropped or replaced meanwhile")
            : unchanged == null ? notEmpty() : ImportGuard.changed(partition.name()));
      }
      writtenLine = batchLine;
      batch = new EncodedMutations();
      batchBytes = 0;
      return Future.succeededFuture(written.result());
    });
  }

  /** Waits for an overloaded node until the deadline, because the caller cannot send one batch again. */
  private Future<Long> send(Command command, Deadline deadline, int attempt) {
    return partition.until(deadline).write(command, batch).recover(cause -> {
      ErrorCode code = Failures.of(cause).code();
      long waitMs = RetryPolicy.waitMs(attempt, code, 1, partition.environment().random());
      return code != ErrorCode.OVERLOADED || 2 * waitMs >= deadline.remainingMs() ? Future.failedFuture(cause)
          : Contexts.timer(context, waitMs).compose(waited -> send(command, deadline, attempt + 1));
    });
  }

  private BoroughException notEmpty() {
    return ErrorCode.PARTITION_NOT_EMPTY.failure("the export has more than maxBatchBytes = "
        + partition.limits().maxBatchBytes() + " and needs an empty partition, but " + partition.name()
        + " has entries, timers or tasks; drop it first. Nothing was written");
  }

  /** Returns the failure of the import: its cause, unless the partition has a part of the import, or may have one. */
  Throwable failureOf(Throwable cause) {
    if (flagRevision == 0 && !inDoubt) {
      return cause;
    }
    String why = (cause instanceof BoroughException known ? known.code() + ": " : "") + Failures.messageOf(cause);
    return ErrorCode.IMPORT_INCOMPLETE.failure("the import into " + partition.name() + " has stopped with "
        + (writtenLine == 0 ? "no line" : "lines 1 to " + writtenLine) + " written"
        + (inDoubt ? ", and perhaps those up to " + batchLine : "")
        + (permit == null ? "; drop the partition and" : ";") + " import again. The cause: " + why, cause);
  }
}
