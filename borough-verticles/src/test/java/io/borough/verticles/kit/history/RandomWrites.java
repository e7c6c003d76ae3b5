package io.borough.verticles.kit.history;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.WriteBatch;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Writes of every kind to a few partitions, whose names begin with a name and a slash. Each value is a number. */
public record RandomWrites(String name, Random random) {

  private static final int PARTITIONS = 6;

  /** Chooses one of the partitions. */
  public Partition partition(Borough node) {
    return node.partition(name + "/" + random.nextInt(PARTITIONS));
  }

  /** Makes one write. */
  public Future<Long> write(Borough writer) {
    Partition partition = partition(writer);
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

  /** Returns the entries of the partitions that have some. */
  public Future<Map<String, Map<Buffer, Entry>>> scan(Borough node) {
    Map<String, Map<Buffer, Entry>> found = new ConcurrentHashMap<>();
    return Future.all(IntStream.range(0, PARTITIONS).mapToObj(number -> name + "/" + number).map(partition ->
        node.partition(partition).list(new ScanOptions()).map(entries ->
            found.put(partition, entries.stream().collect(Collectors.toMap(Entry::key, entry -> entry))))).toList())
        .map(all -> Mirror.copy(found));
  }

  /** Tells whether no entry of a scan will expire. */
  public static boolean areLasting(Map<String, Map<Buffer, Entry>> scanned) {
    return scanned.values().stream().flatMap(each -> each.values().stream()).allMatch(each -> each.expiresAt() == null);
  }
}
