package io.borough.impl.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.ChangeCursor;
import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.erasure.CompleteErasure;
import io.borough.info.ViewInfo;
import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a restore removes from a view. The partition "order/1" is erased, and "order/2" is not. */
@UnitTest
class ErasedRowsTest {
  private static final ChangeCursor AT_300 = ChangeCursor.parse("AQCoa6RDy_QhYXMQhNiKIwg0BwEArAIaooAL");
  private static final Buffer SECRET = Buffer.buffer("secret");

  private final Map<Buffer, Buffer> stored = new HashMap<>();

  private record Sale(String day, String customer) {}

  private void addRow(long generation, String partition, String text) {
    Buffer bytes = Buffer.buffer(text);
    List<ViewRow> rows = List.of(new ViewRow(bytes, bytes));
    add(generation, EntryRows.of(generation, partition, bytes, rows, null, null, new BoroughOptions()));
  }

  private void add(long generation, EntryRows rows) {
    stored.put(rows.sourceKey(), rows.source().encode());
    for (int i = 0; i < rows.values().size(); i++) {
      stored.put(ViewLayout.rowKey(generation, rows.source().positions().get(i)), rows.values().get(i));
    }
  }

  /** Returns the head after the removal. */
  private ViewHead remove(ViewHead.Builds builds, ChangeCursor cursor, ViewInfo.Failure failure, long erasedAt) {
    stored.put(ViewLayout.HEAD,
        new ViewHead("id", 1, new ViewScope("order/*", KeyRange.all(), null), "n1", builds, cursor, 0, failure, 0)
            .encode());
    new ErasedRows(Map.of(CompleteErasure.hashOf("order/1"), erasedAt),
        (keys, entries) -> stored.keySet().stream().filter(keys::contains).toList()
            .forEach(key -> entries.accept(new Entry(key, stored.get(key), 1))),
        change -> {
          if (change instanceof Mutation.Put put) {
            stored.put(put.key(), put.value());
          } else {
            stored.remove(((Mutation.Delete) change).key());
          }
        }).remove();
    return ViewHead.decode(new Entry(ViewLayout.HEAD, stored.get(ViewLayout.HEAD), 1));
  }

  @Test
  void bothGenerationsOfABuildAndTheHeadLoseThePartition() {
    ViewInfo.Failure failure = new ViewInfo.Failure("order/1", SECRET, "secret", 1);
    for (long generation : List.of(5L, 6L)) {
      addRow(generation, "order/1", "secret row");
      addRow(generation, "order/2", "kept");
      add(generation, EntryRows.skipped(generation, failure, new BoroughOptions()));
    }

    ViewHead head = remove(new ViewHead.Builds(5, 1, 6, 2, failure, null), null, failure, 1);

    assertThat(stored.toString()).contains("kept").doesNotContain("secret");
    assertThat(stored).as("the head, and two sources with their rows").hasSize(5);
    assertThat(head.failure()).isNull();
    assertThat(head.builds().skipped()).isOne();
  }

  @Test
  void totalsLoseTheAmountsAndTheGroupsOfThePartition() {
    ViewFunction none = (partition, entry) -> List.of();
    TotalsShape shape = TotalsShape.of("sales", none.withTotals(Sale.class, String.class, Map.of("n", String::length)));
    TotalChanges totals = new TotalChanges(5);
    Map.of("order/1", "secret", "order/2", "kept").forEach((partition, customer) -> {
      ViewRow row = ViewRow.of(new Sale("monday", customer), customer);
      EntryRows rows = EntryRows.of(5, partition, Buffer.buffer(), List.of(row), shape,
          value -> List.of((long) value.length()), new BoroughOptions());
      add(5, rows);
      totals.add(rows.source());
    });
    totals.keys().forEach(key -> stored.put(key, totals.corrected(key, null)));

    remove(new ViewHead.Builds(5, 1, ViewHead.NONE), AT_300, null, 301);

    assertThat(stored.toString()).doesNotContain("secret");
    assertThat(ViewLayout.totalKeys(5, ViewRow.keyOf(new Sale("monday", "kept"))))
        .map(key -> Total.decode(stored.get(key))).hasSize(3).containsOnly(Total.ofRow(List.of(4L), 1));
  }

  @Test
  void rowsStayOnlyIfTheViewHasFollowedTheErasure() {
    addRow(5, "order/1", "row");

    remove(new ViewHead.Builds(5, 1, ViewHead.NONE), AT_300, null, 300);
    assertThat(stored).hasSize(3);
    remove(new ViewHead.Builds(5, 1, ViewHead.NONE), AT_300, null, 301);
    assertThat(stored).containsOnlyKeys(ViewLayout.HEAD);
  }
}
