package io.borough.verticles.kit;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;

/**
 * Writes over HTTP through every node of a cluster, and remembers which writes were acknowledged. Each value is new, so
 * that a lost write shows. Thread: the test's.
 */
public final class AcknowledgedWrites {
  private static final int WRITERS = 4;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
  private static final AtomicInteger ROUNDS = new AtomicInteger(); // no two loads of a JVM write the same value

  private final List<ForkedNode> nodes;
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();

  /** Writes through these nodes, which need not be started yet. */
  public AcknowledgedWrites(List<ForkedNode> nodes) {
    this.nodes = nodes;
  }

  /** Begins to write, and goes on through failures until the load is closed. */
  public Load load() {
    return new Load(ROUNDS.incrementAndGet());
  }

  /** Returns the number of keys whose last write was acknowledged. */
  public int keys() {
    return acknowledged.size();
  }

  /** Looks for every acknowledged write through every node, in one read for each partition. */
  public void verify() {
    Map<String, Map<String, String>> partitions = new TreeMap<>();
    acknowledged.forEach((id, value) -> {
      String[] parts = id.split("/");
      partitions.computeIfAbsent(parts[0], name -> new TreeMap<>()).put(parts[1], value);
    });
    nodes.parallelStream().forEach(node -> partitions.forEach((partition, entries) ->
        assertThat(read(node, partition, entries.keySet())).as(partition + " through " + node.nodeId())
            .isEqualTo(entries)));
    assertThat(acknowledged).isNotEmpty();
  }

  /** Waits until one node's own copies have every acknowledged write; the node must hold a replica of each shard. */
  public void verifyCopiesOf(ForkedNode node) {
    acknowledged.forEach((id, value) -> {
      String path = "/partitions/" + id.replace("/", "/entries/") + "?consistency=local";
      Awaitility.await(id).pollInSameThread().pollDelay(Duration.ZERO).atMost(60, TimeUnit.SECONDS)
          .until(() -> node.api().send("GET", path, null).body().equals(value));
    });
  }

  private static Map<String, String> read(ForkedNode node, String partition, Set<String> keys) {
    HttpApi.Answer answer = Awaitility.await().pollInSameThread().pollDelay(Duration.ZERO)
        .atMost(60, TimeUnit.SECONDS).until(() -> node.api().read(partition, keys), last -> last.status() == 200);
    JsonArray found = new JsonArray(answer.body());
    Map<String, String> values = new TreeMap<>();
    int at = 0;
    for (String key : keys) {
      JsonObject entry = found.getJsonObject(at++);
      values.put(key, entry == null ? null : entry.getString("value"));
    }
    return values;
  }

  /** Writers at work. */
  public final class Load implements AutoCloseable {
    private final int round;
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicInteger written = new AtomicInteger();
    private volatile boolean over;

    private Load(int round) {
      this.round = round;
      for (int i = 0; i < WRITERS; i++) {
        int writer = i;
        Thread thread = new Thread(() -> write(writer), "writer-" + i);
        thread.start();
        threads.add(thread);
      }
    }

    private void write(int writer) {
      List<HttpApi> apis = nodes.stream().map(ForkedNode::api).toList();
      for (int n = 0; !over; n++) {
        String partition = "p" + n % 17;
        String key = "w" + writer + "-" + n % 200;
        String value = round + ":" + writer + ":" + n;
        String id = partition + "/" + key;
        acknowledged.remove(id); // while it is on its way either value may be there
        if (apis.get(n % apis.size()).put(partition, key, value).status() == 204) {
          acknowledged.put(id, value);
          written.incrementAndGet();
        }
        LockSupport.parkNanos(PAUSE_NANOS); // a writer that never waits takes the processors from the nodes
      }
    }

    /** Waits until so many more have been acknowledged. */
    public void awaitWritten(int more) {
      int target = written.get() + more;
      Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> written.get() >= target);
    }

    @Override
    public void close() {
      over = true;
      for (Thread thread : threads) {
        try {
          thread.join(60_000);
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
      }
    }
  }
}
