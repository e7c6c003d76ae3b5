package io.borough.impl.view;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.erasure.CompleteErasure;
import io.borough.info.ViewInfo;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes what one view has from before some erasures, in a store that no cluster uses. It needs only the hashes of the
 * partitions' names, since the keys of the view's sources begin with those. One thread.
 */
public final class ErasedRows {
  private final Map<String, Long> erased;
  private final BiConsumer<KeyRange, Consumer<Entry>> scan;
  private final Consumer<Mutation> writes;
  private long skipped; // the removed unreadable entries of the generation that the head counts

  /**
   * Prepares the removal from a view's partition.
   *
   * @param erased the revision of each partition's last erasure, by its {@link CompleteErasure#hashOf hash}
   * @param scan passes on the entries of the view's partition in a range
   * @param writes takes the changes of the view's partition
   */
  public ErasedRows(Map<String, Long> erased, BiConsumer<KeyRange, Consumer<Entry>> scan, Consumer<Mutation> writes) {
    this.erased = erased;
    this.scan = scan;
    this.writes = writes;
  }

  /** Removes the rows, their sources, their amounts and what the head quotes, if the partition is a view's. */
  public void remove() {
    Entry stored = get(ViewLayout.HEAD);
    ViewHead head = stored == null ? null : ViewHead.decode(stored);
    if (head == null) {
      return;
    }
    for (long generation : List.of(head.builds().served(), head.builds().building())) {
      TotalChanges totals = new TotalChanges(generation);
      erased.keySet().forEach(hash ->
          scan.accept(ViewLayout.sourcesOf(generation, hash), source -> remove(head, generation, source, totals)));
      for (Buffer key : totals.keys()) {
        Entry total = get(key);
        Buffer value = totals.corrected(key, total == null ? null : total.value());
        writes.accept(value == null ? new Mutation.Delete(key) : new Mutation.Put(key, value));
      }
    }
    ViewHead next = head.skipping(-skipped, null).without(Stream.of(head.failure(), head.builds().lastSkipped())
        .filter(Objects::nonNull).map(ViewInfo.Failure::partition).filter(partition -> lacksErasure(head, partition))
        .collect(Collectors.toSet())).withProgress(null); // which may name an erased entry
    if (!next.equals(head)) {
      writes.accept(new Mutation.Put(ViewLayout.HEAD, next.encode()));
    }
  }

  /** Only a row tells its partition's name, so the source of an unreadable entry goes even if it is a later one. */
  private void remove(ViewHead head, long generation, Entry source, TotalChanges totals) {
    ViewLayout.Source decoded = ViewLayout.Source.decode(source.value());
    List<Buffer> rows = decoded.positions().stream().map(position -> ViewLayout.rowKey(generation, position)).toList();
    Entry first = rows.isEmpty() ? null : get(rows.get(0));
    if (first == null || lacksErasure(head, ViewLayout.row(first).partition())) {
      skipped += rows.isEmpty() && generation == head.written() ? 1 : 0;
      rows.forEach(row -> writes.accept(new Mutation.Delete(row)));
      writes.accept(new Mutation.Delete(source.key()));
      totals.remove(decoded);
    }
  }

  /** Returns whether a partition was erased, and the view has not followed it that far. */
  private boolean lacksErasure(ViewHead head, String partition) {
    Long revision = erased.get(CompleteErasure.hashOf(partition));
    return revision != null && (head.isBuilding() || !head.cursor().includes(partition, revision));
  }

  private Entry get(Buffer key) {
    List<Entry> found = new ArrayList<>(1);
    scan.accept(KeyRange.all().gte(key).lte(key), found::add);
    return found.isEmpty() ? null : found.get(0);
  }
}
