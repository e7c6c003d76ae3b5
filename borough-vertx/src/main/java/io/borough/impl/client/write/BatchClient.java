package io.borough.impl.client.write;

import io.borough.Cron;
import io.borough.KeyRange;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.WriteBatch;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.client.timer.StoredTimer.CronText;
import io.borough.impl.command.Cause;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.RangeCondition;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.function.LongSupplier;

/**
 * Collects one atomic write. After an operation was refused, {@link #write} fails with the refusal and sends nothing.
 */
public final class BatchClient implements WriteBatch {
  private static final int MUTATION_OVERHEAD_BYTES = 16;

  private final PartitionCalls partition;
  private final Command.Builder command;
  private final Principal principal;
  private Cause turn; // null outside a turn
  private boolean copies; // otherwise no buffer changes before the write is encoded
  private long bytes;
  private int mutations;
  private int timers;
  private int conditions;
  private BoroughException bad;

  public BatchClient(PartitionCalls partition) {
    this(partition, null);
  }

  /** Makes the batch of a turn, whose timers get its principal, which may be null. */
  public BatchClient(PartitionCalls partition, Principal principal) {
    this.principal = principal;
    this.partition = partition;
    this.command = new Command.Builder(partition.name());
  }

  /** Returns the batch of an application, which may change its buffers after each call. */
  public static BatchClient copying(PartitionCalls partition) {
    BatchClient batch = new BatchClient(partition);
    batch.copies = true;
    return batch;
  }

  /** Returns a partition's batch for buffers of Borough's own, which do not change before the write is encoded. */
  public static WriteBatch withoutCopies(WriteBatch batch) {
    if (batch instanceof BatchClient own) {
      own.copies = false;
    }
    return batch;
  }

  private Buffer kept(Buffer given) {
    return copies ? given.copy() : given;
  }

  @Override
  public WriteBatch put(Buffer key, Buffer value) {
    refuse(partition.limits().ofKey(key));
    refuse(bad == null ? partition.limits().ofValue(value) : null);
    return add(bad != null ? null : new Mutation.Put(kept(key), kept(value)),
        bad != null ? 0 : key.length() + value.length());
  }

  @Override
  public WriteBatch put(Buffer key, Buffer value, Duration ttl) {
    refuse(partition.limits().ofKey(key));
    refuse(bad == null ? partition.limits().ofValue(value) : null);
    refuse(SizeLimits.ofTtl(ttl));
    return add(bad != null ? null : new Mutation.PutExpiring(kept(key), kept(value), SizeLimits.ttlMs(ttl)),
        bad != null ? 0 : key.length() + value.length());
  }

  /** Writes an anchor on the keys that begin with a prefix: see {@link Mutation.PutAnchor}. */
  public WriteBatch putAnchor(Buffer prefix, long ttlMs) {
    return add(new Mutation.PutAnchor(prefix, Buffer.buffer(), ttlMs), prefix.length());
  }

  @Override
  public WriteBatch delete(Buffer key) {
    refuse(partition.limits().ofKey(key));
    return add(bad != null ? null : new Mutation.Delete(kept(key)), bad != null ? 0 : key.length());
  }

  @Override
  public WriteBatch clear(KeyRange range) {
    refuse(partition.limits().ofRange(range));
    if (bad != null) {
      return this;
    }
    boolean isEmpty = range.isEmpty();
    Buffer from = isEmpty ? Buffer.buffer() : range.startInclusive();
    Buffer to = isEmpty ? Buffer.buffer() : range.endExclusive(); // nothing is below the empty key
    return add(new Mutation.Clear(from, to),
        2L * MUTATION_OVERHEAD_BYTES + from.length() + (to == null ? 0 : to.length()));
  }

  /** Sets the cause of the turn whose timers follow. Other timers get random causes. */
  public BatchClient causedBy(Cause ofTurn) {
    turn = ofTurn;
    return this;
  }

  private void addTimer(String id, StoredTimer given, long atMs) {
    StoredTimer timer = given.onBehalfOf(principal);
    Buffer counted = timer.toBuffer();
    Buffer stored = ++timers > StoredTimer.MAX_ORIGINS ? counted
        : timer.causedBy(() -> turn == null ? Cause.random(partition.environment().random()) : turn.then("timer", id),
            partition.clusterWithCauses()).toBuffer();
    add(new Mutation.SetTimer(Buffer.buffer(id), stored, atMs, timer.cron() != null), id.length() + counted.length());
  }

  /**
   * Sets a timer.
   *
   * @param atMs as {@link Mutation.SetTimer} has it
   * @param everyMs 0 for a timer that runs once
   */
  public BatchClient setTimer(String id, LongSupplier atMs, LongSupplier everyMs, Payload payload) {
    refuse(StoredTimer.refusalOf(id));
    if (bad == null) {
      try {
        addTimer(id, StoredTimer.of(payload, everyMs.getAsLong()), atMs.getAsLong());
      } catch (BoroughException e) {
        refuse(e);
      }
    }
    return this;
  }

  public BatchClient setPeriodic(String id, Duration every, Payload payload) {
    return setTimer(id, () -> -StoredTimer.every(every), () -> StoredTimer.every(every), payload);
  }

  /** Sets a timer by cron, whose first time is the next one after {@code now}. */
  public BatchClient setCron(String id, Cron cron, Instant now, Payload payload) {
    refuse(StoredTimer.refusalOf(id));
    refuse(cron == null ? ErrorCode.INVALID_ARGUMENT.failure("the timer's cron is null") : null);
    if (bad == null) {
      try {
        addTimer(id, StoredTimer.of(payload, 0).by(CronText.of(cron)), StoredTimer.at(cron.next(now)));
      } catch (BoroughException e) {
        refuse(e);
      }
    }
    return this;
  }

  public BatchClient cancelTimer(String id) {
    refuse(StoredTimer.refusalOf(id));
    if (bad == null) {
      add(new Mutation.RemoveTimer(Buffer.buffer(id), 0), id.length());
    }
    return this;
  }

  public BatchClient drop() {
    add(new Mutation.Drop(), 0);
    return this;
  }

  public boolean isEmpty() {
    return mutations == 0;
  }

  @Override
  public BatchClient expect(Buffer key, long revision) {
    refuse(partition.limits().ofKey(key));
    if (revision < Condition.PRESENT) {
      refuse(ErrorCode.INVALID_ARGUMENT.failure("expectedRevision: " + revision + " is negative"));
    }
    if (bad == null) {
      expect(new Condition(kept(key), revision), conditions > 0);
    }
    return this;
  }

  /** Makes the write depend on a range of keys being as a scan has found it. */
  void expect(RangeCondition range) {
    Condition condition = range.toCondition();
    if (bad == null) {
      expect(condition, true);
    }
  }

  private void expect(Condition condition, boolean isBatch) {
    count(condition.key().length(), isBatch);
    refuse(conditions < Command.MAX_CONDITIONS ? null : EncodedCommand.tooManyConditions());
    if (bad == null) {
      conditions++;
      command.expect(condition.key(), condition.revision());
    }
  }

  private WriteBatch add(Mutation mutation, long size) {
    count(size, mutations > 0 || conditions > 1); // a lone put of the largest value is no batch
    if (bad == null) {
      mutations++;
      command.add(mutation);
    }
    return this;
  }

  private void count(long size, boolean isBatch) {
    bytes += size + MUTATION_OVERHEAD_BYTES;
    if (isBatch) {
      refuse(partition.limits().ofBatch(bytes));
    }
  }

  /** Returns why an operation was refused, or null. */
  public BoroughException refusal() {
    return bad;
  }

  /** Returns the collected write, or throws the refusal. */
  public Command command() {
    if (bad != null) {
      throw bad;
    }
    return command.build();
  }

  /** Counts a mutation of so many bytes that the caller adds to the {@link #command} itself. */
  public void countOther(long size) {
    count(size, mutations > 0);
    mutations++;
  }

  /** Returns the size of the collected write. */
  public long bytes() {
    return bytes;
  }

  /** Refuses the whole write, unless the reason is null. The first reason counts. */
  public void refuse(BoroughException reason) {
    if (bad == null) {
      bad = reason;
    }
  }

  @Override
  public Future<Long> write() {
    return bad != null ? partition.failed(bad) : partition.write(command.build());
  }
}
