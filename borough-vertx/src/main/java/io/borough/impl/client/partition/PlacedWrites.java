package io.borough.impl.client.partition;

import io.borough.Entry;
import io.borough.WriteBatch;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.call.PartitionCalls.Steps;
import io.borough.impl.client.write.BatchClient;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.encoding.KeyPlaces;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * One atomic write of typed keys, each given as its {@linkplain KeyPlaces places}. It leaves no entry at any place of a
 * key but the first. Thread: one at a time.
 */
final class PlacedWrites {
  private final PartitionCalls calls;
  private final List<Write> writes = new ArrayList<>(1);

  private record Write(List<Buffer> places, Consumer<WriteBatch> mutation) {
    List<Buffer> others() {
      return places.subList(1, places.size());
    }
  }

  PlacedWrites(PartitionCalls calls) {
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

  /** Returns the refusal of a call whose keys have more places than it can carry. */
  static BoroughException tooManyPlaces(int keys, int places, String limit) {
    return ErrorCode.BATCH_TOO_LARGE.failure(keys + " keys that are JSON have " + places + " spellings, which is "
        + limit + ": give fewer keys to each call");
  }

  /** First expects the other places to be empty, since the delete of an absent key would be an item of every feed. */
  Future<Long> write() {
    List<Buffer> others = writes.stream().flatMap(write -> write.others().stream()).distinct().toList();
    if (others.size() > Command.MAX_CONDITIONS) {
      throw tooManyPlaces(writes.size(), writes.size() + others.size(),
          "more than " + Command.MAX_CONDITIONS + " besides their own");
    }
    BatchClient hopeful = deleting(others, Set.of());
    return others.isEmpty() || hopeful.refusal() != null ? hopeful.write()
        : calls.writeInSteps(steps -> write(steps, hopeful, others));
  }

  private Future<Long> write(Steps steps, BatchClient batch, List<Buffer> others) {
    return steps.write(batch.command()).recover(cause -> !isMismatch(cause) ? Future.failedFuture(cause)
        : steps.read(others).compose(found -> write(steps, deleting(others,
            found.stream().filter(Objects::nonNull).map(Entry::key).collect(Collectors.toSet())), others)));
  }

  /** Returns the batch that deletes those of the other places that are occupied, and expects the rest to be empty. */
  private BatchClient deleting(List<Buffer> others, Set<Buffer> stored) {
    BatchClient batch = new BatchClient(calls);
    others.stream().filter(other -> !stored.contains(other)).forEach(other -> batch.expect(other, Condition.ABSENT));
    Set<Buffer> occupied = new HashSet<>(stored);
    for (Write write : writes) {
      write.others().stream().filter(occupied::remove).forEach(batch::delete);
      write.mutation().accept(batch);
      if (!others.isEmpty()) { // a later key of the batch may equal this one
        occupied.add(write.places().getFirst());
      }
    }
    return batch;
  }

  /** Makes the only write if its key's entry has a revision, as {@link WriteBatch#expect} takes it. */
  Future<Long> writeIf(long revision) {
    List<Buffer> places = writes.getFirst().places();
    BatchClient hopeful = expecting(places.getFirst(), revision);
    return places.size() == 1 || revision == Condition.ABSENT || hopeful.refusal() != null ? hopeful.write()
        : calls.writeInSteps(steps -> writeIf(steps, places.getFirst(), revision));
  }

  /** Reads only after a write, because a read could overtake the caller's earlier writes. */
  private Future<Long> writeIf(Steps steps, Buffer place, long revision) {
    List<Buffer> places = writes.getFirst().places();
    return steps.write(expecting(place, revision).command()).recover(cause -> !isMismatch(cause)
        ? Future.failedFuture(cause) : steps.read(places).compose(entries -> {
          Entry found = KeyPlaces.only(places, entries);
          boolean mayHold = found != null
              && (!found.key().equals(place) || new Condition(place, revision).isMetBy(found.revision()));
          return mayHold ? writeIf(steps, found.key(), revision) : Future.failedFuture(cause);
        }));
  }

  /** Returns the batch for a key whose only entry, if any, lies at a place. */
  private BatchClient expecting(Buffer place, long revision) {
    Write write = writes.getFirst();
    BatchClient batch = new BatchClient(calls).expect(place, revision);
    write.places().stream().filter(other -> !other.equals(place))
        .forEach(other -> batch.expect(other, Condition.ABSENT));
    if (!place.equals(write.places().getFirst())) {
      batch.delete(place);
    }
    write.mutation().accept(batch);
    return batch;
  }

  private static boolean isMismatch(Throwable cause) {
    return cause instanceof BoroughException known && known.code() == ErrorCode.REVISION_MISMATCH;
  }
}
