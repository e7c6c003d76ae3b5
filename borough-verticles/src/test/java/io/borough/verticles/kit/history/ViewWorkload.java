package io.borough.verticles.kit.history;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.WriteBatch;
import io.borough.error.UnavailableException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Random writes to a few partitions, a view of them, and the comparison of that view with a scan. */
public final class ViewWorkload {
  private static final int PARTITIONS = 6;
  private static final Duration LIMIT = Duration.ofSeconds(80);

  private final Borough writer;
  private final String name;
  private final long seed;
  private final Random random;

  /** Makes a workload whose view and partitions are named after a text. */
  public ViewWorkload(Borough writer, String name, long seed) {
    this.writer = writer;
    this.name = name;
    this.seed = seed;
    this.random = new Random(seed);
    System.out.println("the seed of the view " + name + " is " + seed);
  }

  /** Declares the view on a node. */
  public View declare(Borough node) {
    return node.view(name, 1, name + "/*", ViewWorkload::rows);
  }

  /** Gives an entry up to three rows, whose keys repeat within the entry and between entries. */
  private static List<ViewRow> rows(String partition, Entry entry) {
    int number = entry.value().getInt(0);
    return IntStream.range(0, number % 4).mapToObj(i -> new ViewRow(
        Buffer.buffer().appendByte((byte) (number % 5 - 2)).appendBytes(new byte[number / 4 % 2 * i]),
        Buffer.buffer(entry.revision() + " " + i))).toList();
  }

  /** Makes writes, eight at a time. A write may fail, since only the scan says what the view must hold. */
  public void write(int count) {
    for (int done = 0; done < count; done += 8) {
      await(Future.join(Stream.generate(this::writeOne).limit(8).toList()).otherwiseEmpty());
    }
  }

  private Future<?> writeOne() {
    Partition partition = writer.partition(name + "/" + random.nextInt(PARTITIONS));
    int choice = random.nextInt(100);
    if (choice < 50) {
      return partition.put(key(), value());
    } else if (choice < 65) {
      return partition.put(key(), value(), Duration.ofMillis(1 + random.nextInt(100)));
    } else if (choice < 80) {
      return partition.delete(key());
    } else if (choice < 85) {
      return partition.batch().clear(KeyRange.all().gte(key()).lte(key())).write();
    } else if (choice < 87) {
      return partition.drop();
    }
    WriteBatch batch = partition.batch();
    for (int left = random.nextInt(40); left > 0; left--) {
      int kind = random.nextInt(30);
      batch = kind == 0 ? batch.clear(KeyRange.all().gt(key()).lt(key()))
          : kind < 5 ? batch.delete(key()) : batch.put(key(), value());
    }
    return batch.write();
  }

  /** Half of the keys are so long that the view cuts them, and differ only behind the cut. */
  private Buffer key() {
    return Buffer.buffer((random.nextBoolean() ? "5" : "5".repeat(300)) + random.nextInt(30));
  }

  private Buffer value() {
    return Buffer.buffer().appendInt(random.nextInt(1_000));
  }

  /** Waits until the last entry has expired, and then compares the view with its function over a scan, once. */
  public void verify() {
    Awaitility.await().pollInSameThread().pollDelay(Duration.ZERO).atMost(LIMIT)
        .ignoreExceptionsInstanceOf(UnavailableException.class)
        .until(() -> IntStream.range(0, PARTITIONS).boxed().flatMap(i -> scan(name + "/" + i).stream())
            .allMatch(entry -> entry.expiresAt() == null));
    View view = writer.view(name);
    await(view.awaitCurrent(LIMIT));
    List<ViewPage.Row> expected = new ArrayList<>();
    for (int i = 0; i < PARTITIONS; i++) {
      String partition = name + "/" + i;
      scan(partition).forEach(entry -> rows(partition, entry)
          .forEach(row -> expected.add(new ViewPage.Row(row.key(), row.value(), partition, entry.key()))));
    }
    assertThat(all(view, new ScanOptions().setLimit(50))).as("seed " + seed)
        .containsExactlyInAnyOrderElementsOf(expected)
        .isSortedAccordingTo(Comparator.comparing(row -> row.key().getBytes(), Arrays::compareUnsigned));
  }

  private List<Entry> scan(String partition) {
    return await(writer.partition(partition).list(new ScanOptions()));
  }

  /** Returns the rows of all pages. */
  public static List<ViewPage.Row> all(View view, ScanOptions options) {
    ViewPage page = await(view.list(options));
    List<ViewPage.Row> rows = new ArrayList<>(page.rows());
    while (page.more()) {
      page = await(view.list(options, page.cursor()));
      rows.addAll(page.rows());
    }
    return rows;
  }
}
