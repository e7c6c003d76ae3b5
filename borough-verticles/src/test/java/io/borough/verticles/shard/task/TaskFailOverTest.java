package io.borough.verticles.shard.task;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Task;
import io.borough.TaskInfo;
import io.borough.error.HandlerException;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tasks on three nodes whose leaders change while attempts run. */
@NodeTest
class TaskFailOverTest {
  private static final Buffer RESULTS = Buffer.buffer("results");
  private static final List<String> PARTITIONS = IntStream.range(0, 24).mapToObj(i -> "order/" + i).toList();

  private final Map<String, List<Task>> calls = new ConcurrentHashMap<>(); // by partition and key
  private volatile Borough failing; // the node on which the turns of results fail

  @TempDir
  private Path folder;

  /** Starts the task that a request names, and appends each result to an entry. */
  private void deploy(Borough node) {
    node.turns("order/*", turn -> {
      if (turn.taskResult() == null) {
        return Future.succeededFuture(turn.startTask(turn.payload().body(), turn.payload().body(), null)).mapEmpty();
      } else if (node == failing) {
        return Future.failedFuture(new HandlerException(500, "BUG", "this node has a bug"));
      }
      return turn.get(RESULTS).map(former -> turn.put(RESULTS,
          Buffer.buffer((former == null ? "" : former + " ") + turn.payload().<String>body()))).mapEmpty();
    });
  }

  private void register(Borough node, String name, Future<Payload> result) {
    node.task(name, new TaskOptions().setTimeoutMs(600_000), task -> {
      calls.computeIfAbsent(task.partition() + " " + name, any -> new CopyOnWriteArrayList<>()).add(task);
      return result;
    });
  }

  private static void startAll(Borough node, String name) {
    await(Future.all(PARTITIONS.stream()
        .map(each -> node.request(each, Payload.of(name), new RequestOptions().setTimeoutMs(30_000))).toList()));
  }

  private static List<TaskInfo.State> states(Borough node, String partition) {
    return await(node.partition(partition).tasks(null, 10)).stream().map(TaskInfo::state).toList();
  }

  private static List<String> having(Borough node, TaskInfo.State... states) {
    return PARTITIONS.stream().filter(each -> states(node, each).equals(List.of(states))).toList();
  }

  private static List<String> results(Borough node, String partition) {
    return List.of(await(node.partition(partition).get(RESULTS)).toString().split(" "));
  }

  private static void awaitTrue(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(50)).ignoreExceptions()
        .until(condition);
  }

  @Test
  void eachResultTakesEffectOnceWhileLeadersAreDeposedAndStopped() {
    try (LocalCluster cluster = new LocalCluster(folder.resolve("cluster"))) {
      cluster.add(cluster.options(0).setShards(3));
      cluster.awaitSettled();
      depose(cluster);
      stop(cluster);
      calls.values().forEach(attempts -> assertThat(attempts).extracting(Task::id).containsOnly(attempts.get(0).id()));
    }
  }

  /** Nodes that lack the function join and take leaderships from a node whose attempts go on. */
  private void depose(LocalCluster cluster) {
    Borough first = cluster.node(0);
    Promise<Payload> late = Promise.promise();
    register(first, "pay", late.future());
    deploy(first);
    startAll(first, "pay");
    awaitTrue(() -> calls.size() == PARTITIONS.size());
    List<Borough> joined = cluster.start(3).nodes().subList(1, 3);
    joined.forEach(this::deploy);
    awaitTrue(() -> !having(first, TaskInfo.State.NO_FUNCTION).isEmpty());
    List<String> moved = having(first, TaskInfo.State.NO_FUNCTION);
    Promise<Payload> second = Promise.promise();
    joined.forEach(node -> register(node, "pay", second.future()));
    awaitTrue(() -> moved.stream().allMatch(each -> calls.get(each + " pay").size() > 1));
    late.complete(Payload.of("paid"));
    second.complete(Payload.of("paid"));
    awaitTrue(() -> having(first).equals(PARTITIONS));
    PARTITIONS.forEach(each -> assertThat(results(first, each)).containsExactly("paid"));
  }

  /** A leader stops with attempts that hang, and with results whose turns have failed. */
  private void stop(LocalCluster cluster) {
    Borough stopped = cluster.node(0);
    Borough other = cluster.node(1);
    failing = stopped;
    for (Borough node : cluster.nodes()) {
      register(node, "mail", Future.succeededFuture(Payload.of("mailed")));
      register(node, "ship",
          node == stopped ? Promise.<Payload>promise().future() : Future.succeededFuture(Payload.of("shipped")));
    }
    startAll(other, "mail");
    startAll(other, "ship");
    awaitTrue(() -> PARTITIONS.stream().map(each -> states(other, each))
        .allMatch(each -> each.isEmpty() || each.equals(List.of(TaskInfo.State.ENDED, TaskInfo.State.RUNNING))));
    List<String> led = having(other, TaskInfo.State.ENDED, TaskInfo.State.RUNNING);
    assertThat(led).isNotEmpty();
    List<Integer> mails = led.stream().map(each -> calls.get(each + " mail").size()).toList();
    await(stopped.stop());
    awaitTrue(() -> having(other).equals(PARTITIONS));
    PARTITIONS.forEach(each -> assertThat(results(other, each)).containsExactlyInAnyOrder("paid", "mailed", "shipped"));
    assertThat(led.stream().map(each -> calls.get(each + " mail").size())).isEqualTo(mails);
  }
}
