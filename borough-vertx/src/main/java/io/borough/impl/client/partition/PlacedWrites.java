package io.borough.impl.client.partition;

import io.borough.Entry;
import io.borough.Partition;
import io.borough.WriteBatch;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.write.BatchClient;
import io.borough.impl.command.Command;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One atomic write of typed keys, each given as its {@linkplain io.borough.impl.encoding.KeyPlaces places}. It leaves
 * no entry at any place of a key but the first. Thread: one at a time.
 */
final class PlacedWrites {
  private final Partition partition;
  private final PartitionCalls calls;
  private final List<Write> writes = new ArrayList<>(1);

  private record Write(List<Buffer> places, Consumer<WriteBatch> mutation) {
    List<Buffer> others() {
      return places.subList(1, places.size());
    }
  }

  PlacedWrites(Partition partition, PartitionCalls calls) {
    this.partition = partition;
    this.calls = calls;
  }

  /** Returns the first of what was read at a key's places, or null. */
  static <T> T first(List<T> found) {
    for (T each : found) {
      if (each != null) {
        return each;
      }
    }
    return null;
  }

  PlacedWrites put(List<Buffer> places, Buffer value) {
    Buffer kept = keep(places, value);
    writes.add(new Write(places, batch -> batch.put(places.getFirst(), kept)));
    return this;
  }

  PlacedWrites put(List<Buffer> places, Buffer value, Duration ttl) {
    Buffer kept = keep(places, value);
    writes.add(new Write(places, batch -> batch.put(places.getFirst(), kept, ttl)));
    return this;
  }

  /** Puts buffers that the caller may change before it has given all others. */
  void putCopy(List<Buffer> places, Buffer value) {
    put(places.stream().map(Buffer::copy).toList(), value.copy());
  }

  /** The write of a key with several places may be sent after its caller has changed the buffer. */
  private static Buffer keep(List<Buffer> places, Buffer value) {
    return places.size() == 1 ? value : value.copy();
  }

  PlacedWrites delete(List<Buffer> places) {
    writes.add(new Write(places, batch -> batch.delete(places.getFirst())));
    return this;
  }

  /** First expects the other places to be empty, since the delete of an absent key would be an item of every feed. */
  Future<Long> write() {
    Set<Buffer> others = new LinkedHashSet<>();
    writes.forEach(write -> others.addAll(write.others()));
    if (others.isEmpty() || others.size() > Command.MAX_CONDITIONS
        || writes.stream().anyMatch(write -> others.contains(write.places().getFirst()))) {
      return writeDeleting();
    }
    WriteBatch batch = new BatchClient(calls);
    others.forEach(other -> batch.expect(other, 0));
    writes.forEach(write -> write.mutation().accept(batch));
    return batch.write().recover(cause -> cause instanceof BoroughException known
        && known.code() == ErrorCode.REVISION_MISMATCH ? writeDeleting() : Future.failedFuture(cause));
  }

  private Future<Long> writeDeleting() {
    WriteBatch batch = new BatchClient(calls);
    for (Write write : writes) {
      write.others().forEach(batch::delete);
      write.mutation().accept(batch);
    }
    return batch.write();
  }

  /** Makes the only write if its key's entry has a revision, as {@link WriteBatch#expect} takes it. */
  Future<Long> writeIf(long revision) {
    Write write = writes.getFirst();
    Buffer own = write.places().getFirst();
    WriteBatch batch = new BatchClient(calls);
    if (write.others().isEmpty()) {
      write.mutation().accept(batch.expect(own, revision));
      return batch.write();
    }
    return partition.getEntries(write.places()).compose(entries -> {
      Entry found = first(entries);
      Buffer compared = found == null ? own : found.key();
      batch.expect(compared, revision);
      for (int i = 0; i < entries.size(); i++) {
        Buffer place = write.places().get(i);
        if (!place.equals(compared)) {
          batch.expect(place, entries.get(i) == null ? 0 : entries.get(i).revision());
        }
        if (i > 0 && entries.get(i) != null) {
          batch.delete(place);
        }
      }
      write.mutation().accept(batch);
      return batch.write();
    });
  }
}
