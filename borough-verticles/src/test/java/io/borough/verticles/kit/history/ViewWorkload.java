package io.borough.verticles.kit.history;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.error.UnavailableException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Random writes to a few partitions, a view of them, and the comparison of that view with a scan. */
public final class ViewWorkload {
  private static final Duration LIMIT = Duration.ofSeconds(80);

  private final Borough writer;
  private final String name;
  private final long seed;
  private final RandomWrites writes;

  /** Makes a workload whose view and partitions are named after a text. */
  public ViewWorkload(Borough writer, String name, long seed) {
    this.writer = writer;
    this.name = name;
    this.seed = seed;
    this.writes = new RandomWrites(name, new Random(seed));
    System.out.println("the seed of the view " + name + " is " + seed);
  }

  /** Declares the view on a node. */
  public View declare(Borough node) {
    return node.view(name, 1, name + "/*", ViewWorkload::rows);
  }

  /** Gives an entry up to three rows, whose keys repeat within the entry and between entries. */
  public static List<ViewRow> rows(String partition, Entry entry) {
    int number = entry.value().getInt(0);
    return IntStream.range(0, number % 4).mapToObj(i -> new ViewRow(
        Buffer.buffer().appendByte((byte) (number % 5 - 2)).appendBytes(new byte[number / 4 % 2 * i]),
        Buffer.buffer(entry.revision() + " " + i))).toList();
  }

  /** Makes writes, eight at a time. A write may fail, since only the scan says what the view must hold. */
  public void write(int count) {
    for (int done = 0; done < count; done += 8) {
      await(Future.join(Stream.generate(() -> writes.write(writer)).limit(8).toList()).otherwiseEmpty());
    }
  }

  /** Waits until the last entry has expired, and then compares the view with its function over a scan, once. */
  public void verify() {
    Awaitility.await().pollInSameThread().pollDelay(Duration.ZERO).atMost(LIMIT)
        .ignoreExceptionsInstanceOf(UnavailableException.class)
        .until(() -> RandomWrites.areLasting(await(writes.scan(writer))));
    View view = writer.view(name);
    await(view.awaitCurrent(LIMIT));
    assertRows("seed " + seed, all(view, new ScanOptions().setLimit(50)), await(writes.scan(writer)));
  }

  /** Checks that a view's rows are those that {@link #rows} gives the entries of a scan, in their order. */
  public static void assertRows(String what, List<ViewPage.Row> found, Map<String, Map<Buffer, Entry>> scanned) {
    List<ViewPage.Row> expected = new ArrayList<>();
    scanned.forEach((partition, entries) -> entries.values().forEach(entry -> rows(partition, entry)
        .forEach(row -> expected.add(new ViewPage.Row(row.key(), row.value(), partition, entry.key())))));
    assertThat(found).as(what).containsExactlyInAnyOrderElementsOf(expected)
        .isSortedAccordingTo(Comparator.comparing(row -> row.key().getBytes(), Arrays::compareUnsigned));
  }

  /** Returns the rows of all pages. */
  public static List<ViewPage.Row> all(View view, ScanOptions options) {
    return await(list(view, options));
  }

  /** Completes with the rows of all pages. */
  public static Future<List<ViewPage.Row>> list(View view, ScanOptions options) {
    return view.list(options).compose(first -> from(first, view, options));
  }

  private static Future<List<ViewPage.Row>> from(ViewPage page, View view, ScanOptions options) {
    return !page.more() ? Future.succeededFuture(page.rows())
        : view.list(options, page.cursor()).compose(next -> from(next, view, options))
            .map(rest -> Stream.concat(page.rows().stream(), rest.stream()).toList());
  }
}
