package io.borough.verticles.raft;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.impl.command.WriteId;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.command.outbox.MessageHold;
import io.borough.impl.message.RaftMessages.Digest;
import io.borough.impl.topology.Arc;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.ShardStore.Reclaimed;
import io.borough.verticles.statemachine.Untrimmed;
import io.borough.verticles.statemachine.outbox.NewMessage;
import io.borough.verticles.statemachine.outbox.OutboxTotals;
import io.borough.verticles.statemachine.task.QueueChanges;
import io.borough.verticles.statemachine.task.TaskTotals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** A store whose disk fails, or that applies something else than the log says, when the test says so. */
public record FaultyStore(ShardStore store, BooleanSupplier failing, UnaryOperator<byte[]> reading)
    implements ShardStore {
  @Override
  public List<CommandResult> apply(long term, long index, byte[] entry) {
    check();
    return store.apply(term, index, reading.apply(entry));
  }

  @Override
  public void passOver(long term, long index) {
    store.passOver(term, index);
  }

  @Override
  public void onReadFailure(Predicate<StorageException> stopsReplica) {
    store.onReadFailure(stopsReplica);
  }

  @Override
  public void onWriteFailure(Consumer<BoroughException> listener) {
    store.onWriteFailure(listener);
  }

  @Override
  public List<OpenErasure> erasures() {
    return store.erasures();
  }

  @Override
  public boolean isImporting(String partition) {
    return store.isImporting(partition);
  }

  @Override
  public boolean isSettled(WriteId id) {
    return store.isSettled(id);
  }

  @Override
  public Purge purge(Collection<String> partitions) throws IOException {
    return store.purge(partitions);
  }

  @Override
  public Untrimmed untrimmed() {
    return store.untrimmed();
  }

  @Override
  public void seed() {
    store.seed();
  }

  @Override
  public long nextMessageMs() {
    return store.nextMessageMs();
  }

  @Override
  public OutboxTotals outboxTotals() {
    return store.outboxTotals();
  }

  @Override
  public long markRevision() {
    return store.markRevision();
  }

  @Override
  public Map<String, TaskTotals> taskTotals() {
    return store.taskTotals();
  }

  @Override
  public void onTasks(Consumer<QueueChanges> listener) {
    store.onTasks(listener);
  }

  @Override
  public void onMessages(Consumer<List<NewMessage>> listener) {
    store.onMessages(listener);
  }

  @Override
  public long appliedIndex() {
    return store.appliedIndex();
  }

  @Override
  public long appliedTerm() {
    return store.appliedTerm();
  }

  @Override
  public long revision() {
    return store.revision();
  }

  @Override
  public long timeMs() {
    return store.timeMs();
  }

  @Override
  public long clockLagMs() {
    return store.clockLagMs();
  }

  @Override
  public MessageHold.Position heldAt() {
    return store.heldAt();
  }

  @Override
  public MessageHold.State hold() {
    return store.hold();
  }

  @Override
  public Arc arc() {
    return store.arc();
  }

  @Override
  public long nextExpiryMs() {
    return store.nextExpiryMs();
  }

  @Override
  public long nextTimerMs() {
    return store.nextTimerMs();
  }

  @Override
  public List<Digest> digests() {
    return store.digests();
  }

  @Override
  public void checkpoint(Path folder) {
    check();
    store.checkpoint(folder);
  }

  @Override
  public void install(Path checkpoint) {
    check();
    store.install(checkpoint);
  }

  @Override
  public Reclaimed reclaim(long roomBytes, boolean urgent) {
    return store.reclaim(roomBytes, urgent);
  }

  @Override
  public long approximateBytes() {
    return store.approximateBytes();
  }

  @Override
  public Map<String, Long> tableBytes() {
    return store.tableBytes();
  }

  @Override
  public void close() {
    store.close();
  }

  private void check() {
    if (failing.getAsBoolean()) {
      throw ErrorCode.STORAGE_FAILED.failure("the test's disk fails");
    }
  }
}
