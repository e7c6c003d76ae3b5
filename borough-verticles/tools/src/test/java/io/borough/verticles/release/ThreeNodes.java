package io.borough.verticles.release;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.info.RingInfo;
import io.borough.options.BoroughOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * What the record {@code three-nodes} of a release holds, and how it is written and read. Uses only the API that every
 * release has, because {@link RecordThreeNodes} runs it on a release's jars.
 */
final class ThreeNodes {
  /** The record's folder within that of its release. */
  static final String FOLDER = "three-nodes";

  static final String CLUSTER_NAME = "three-nodes";

  /**
   * The names of the data folders, by the length of their logs. The first lacks acknowledged writes, the second has
   * all of them, and the third also has writes that no other node has received.
   */
  static final List<String> NODES = List.of("behind", "level", "ahead");

  /** So many that every shard has some. */
  static final List<String> PARTITIONS = IntStream.range(0, 8).mapToObj(number -> "p" + number).toList();

  /** The key, and the value, of the writes that were never acknowledged. */
  static final String UNACKNOWLEDGED = "unacknowledged";

  private ThreeNodes() {}

  static BoroughOptions options(String dataDir, int port, List<String> base) {
    return new BoroughOptions().setClusterName(CLUSTER_NAME).setHost("127.0.0.1").setDataDir(dataDir).setShards(2)
        .setPort(port).setBase(base).setRequestTimeoutMs(30_000);
  }

  /** Adds entries to every partition, and replaces and removes some of the round before. */
  static void write(Borough node, int round) {
    String before = (round - 1) + "/";
    for (String name : PARTITIONS) {
      Partition partition = node.partition(name);
      for (int i = 0; i < 5; i++) {
        await(partition.put(bytes(round + "/" + i), bytes(name + " in round " + round)));
      }
      await(partition.batch().put(bytes(before + 0), bytes("replaced")).delete(bytes(before + 1)).write());
      await(partition.clear(KeyRange.prefix(bytes(before + 2))));
      Entry first = await(partition.getEntry(bytes(round + "/4")));
      await(partition.compareAndPut(first.key(), bytes("swapped"), first.revision()));
    }
  }

  /** Returns the cluster's id, and every acknowledged entry with its revision. */
  static Facts read(Borough node) {
    Facts facts = new Facts();
    RingInfo ring = await(node.ring());
    facts.add("cluster", ring.clusterId() + ", " + ring.nodes().size() + " nodes, " + ring.shards().size() + " shards");
    for (String name : PARTITIONS) {
      int count = 0;
      EntryIterator entries = node.partition(name).iterator(new ScanOptions());
      for (Entry entry = await(entries.next()); entry != null; entry = await(entries.next())) {
        if (!entry.key().equals(bytes(UNACKNOWLEDGED))) {
          facts.add("partition " + name, entry.key() + " = " + entry.value() + ", revision " + entry.revision());
          count++;
        }
      }
      facts.add("partition " + name, "(" + count + " entries)");
    }
    return facts;
  }

  static Buffer bytes(String text) {
    return Buffer.buffer(text);
  }

  static <T> T await(Future<T> future) {
    return future.toCompletionStage().toCompletableFuture().orTimeout(2, TimeUnit.MINUTES).join();
  }
}
