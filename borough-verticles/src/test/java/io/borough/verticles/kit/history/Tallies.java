package io.borough.verticles.kit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.ViewTotals;
import io.borough.impl.view.Views;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Gives any view totals that follow from its rows, and compares the totals with the rows. */
public final class Tallies {
  private static final Buffer HEAD = Buffer.buffer("h");
  private static final int OPENED_GROUPS = 6; // whose own groups are listed too

  private record Key(Buffer key, boolean odd) {}

  private record First(Buffer key) {}

  private Tallies() {}

  /** Returns a function with the same rows, whose keys have a second component. One of the sums often overflows. */
  public static ViewFunction of(ViewFunction plain) {
    ViewFunction counting = (partition, entry) -> plain.rows(partition, entry).stream()
        .map(row -> ViewRow.of(new Key(row.key(), isOdd(partition)), row.value())).toList();
    return counting.withTotals(Key.class, Buffer.class, Map.of("bytes", Buffer::length, "large", Tallies::large));
  }

  /** Returns the second component of the keys of a partition's rows. */
  public static boolean isOdd(String partition) {
    return partition.hashCode() % 2 != 0;
  }

  private static long large(Buffer value) {
    return Arrays.hashCode(value.getBytes()) * 0x9e3779b97f4a7c15L;
  }

  /** Returns rows with the keys that the plain function has given them. */
  public static List<ViewPage.Row> plain(List<ViewPage.Row> rows) {
    return rows.stream()
        .map(row -> new ViewPage.Row(row.keyAs(Key.class).key(), row.value(), row.partition(), row.sourceKey()))
        .toList();
  }

  /**
   * Checks that totals and groups equal the rows, unless the view is written between the reads. Each write changes the
   * head, but for that of an erasure during a build, which lowers the count of all rows.
   *
   * @return whether they were compared
   */
  public static Future<Boolean> compare(Borough node, String name) {
    return compare(node, node.view(name));
  }

  /** Compares likewise, through a view that may be the argument of a dated read. */
  public static Future<Boolean> compare(Borough node, View view) {
    return stamp(node, view).compose(before -> ViewWorkload.list(view, new ScanOptions()).compose(rows -> {
      List<ViewTotals> expected = new ArrayList<>();
      List<Future<List<ViewTotals>>> reads = new ArrayList<>();
      expected.add(totalsOf(Buffer.buffer(), List.of(), rows));
      reads.add(view.totals(Buffer.buffer()).map(List::of));
      List<ViewTotals> firsts = groupsOf(rows, 1);
      expected.addAll(firsts);
      reads.add(groups(view, Buffer.buffer(), null, new ArrayList<>()));
      List<ViewTotals> seconds = groupsOf(rows, 2);
      Future<List<ViewTotals>> last = reads.get(1);
      for (ViewTotals first : firsts.subList(0, Math.min(OPENED_GROUPS, firsts.size()))) {
        seconds.stream().filter(each -> each.parts().get(0).equals(first.parts().get(0))).forEach(expected::add);
        last = last.compose(previous -> groups(view, first.key(), null, new ArrayList<>()));
        reads.add(last);
      }
      return Future.all(reads).compose(all -> stamp(node, view)).map(after -> {
        if (after.equals(before)) {
          assertThat(reads.stream().flatMap(read -> read.result().stream())).as("the totals of %s", view)
              .containsExactlyElementsOf(expected);
        }
        return after.equals(before);
      });
    }));
  }

  private static Future<List<Long>> stamp(Borough node, View view) {
    return view.totals(List.of()).compose(all -> node.partition(Views.partitionOf(view.name())).getEntry(HEAD)
        .map(Entry::revision).map(revision -> List.of(revision, all.count())));
  }

  private static Future<List<ViewTotals>> groups(View view, Buffer prefix, String cursor, List<ViewTotals> found) {
    return view.groups(prefix, new ScanOptions().setLimit(4 + 8 * found.size() % 900), cursor).compose(page -> {
      found.addAll(page.groups());
      return page.more() ? groups(view, prefix, page.cursor(), found) : Future.succeededFuture(found);
    });
  }

  private static List<ViewTotals> groupsOf(List<ViewPage.Row> rows, int depth) {
    Map<Buffer, List<ViewPage.Row>> groups = rows.stream().collect(Collectors.groupingBy(
        row -> depth == 2 ? row.key() : ViewRow.keyOf(new First(row.keyAs(Key.class).key())), LinkedHashMap::new,
        Collectors.toList()));
    return groups.entrySet().stream().map(group -> {
      Key key = group.getValue().get(0).keyAs(Key.class);
      List<String> parts = List.of(HexFormat.of().formatHex(key.key().getBytes()), String.valueOf(key.odd()));
      return totalsOf(group.getKey(), parts.subList(0, depth), group.getValue());
    }).toList();
  }

  private static ViewTotals totalsOf(Buffer key, List<String> parts, List<ViewPage.Row> rows) {
    Map<String, BigInteger> sums = new LinkedHashMap<>();
    sums.put("bytes", sum(rows, value -> (long) value.length()));
    sums.put("large", sum(rows, Tallies::large));
    return new ViewTotals(key, parts, rows.size(), sums);
  }

  private static BigInteger sum(List<ViewPage.Row> rows, Function<Buffer, Long> amount) {
    return rows.stream().map(row -> BigInteger.valueOf(amount.apply(row.value())))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }
}
