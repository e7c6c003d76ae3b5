package io.borough.verticles.cli.data;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.PatientCalls;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code borough tasks}, its routes and the metrics of tasks. */
@NodeTest
class TasksCommandTest {
  @TempDir
  private Path folder;
  private String url;

  private Run tasks(String... arguments) {
    return Run.patient()
        .run(Stream.concat(Stream.of("tasks", "p", "--url", url), Stream.of(arguments)).toArray(String[]::new));
  }

  private void awaitMetric(String name, double expected) {
    Awaitility.await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(50)).untilAsserted(() ->
        assertThat(new HttpApi(url).send("GET", "/metrics", null).body().lines()
            .filter(line -> line.matches("borough_tasks_" + name + "[ {].*"))
            .map(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))).containsExactly(expected));
  }

  @Test
  void anOperatorSeesWhyTasksWaitAndCancelsOne() {
    try (LocalCluster cluster = new LocalCluster(folder.resolve("cluster"))) {
      Borough node = cluster.add(cluster.options(0).setShards(1).setHttpPort(0));
      cluster.awaitSettled();
      url = "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort();
      node.task("slow", new TaskOptions().setMaxRunning(1).setTimeoutMs(600_000),
          task -> Promise.<Payload>promise().future());
      node.task("down", new TaskOptions().setFirstPauseMs(1).setTimeoutMs(600_000),
          task -> task.attempt() <= 10 ? Future.failedFuture("no route") : Promise.<Payload>promise().future());
      node.task("quick", new TaskOptions(), task -> Future.succeededFuture());
      node.turns("p", turn -> Future.succeededFuture(turn.taskResult() != null ? turn : turn
          .startTask("a", "slow", null).startTask("b/1", "slow", null).startTask("c", "down", null)
          .startTask("d", "quick", null)).mapEmpty());
      await(PatientCalls.of(node).request("p", Payload.of(null)));
      Map.of("stuck", 1, "running", 2, "waiting", 1, "ended_total", 1, "failures_total", 10).forEach(this::awaitMetric);

      assertThat(tasks().out()).hasLineCount(4).containsPattern("a +slow +RUNNING")
          .containsPattern("b/1 +slow +WAITING").containsPattern("c +down .* 10 \\(stuck\\) .* no route");
      assertThat(tasks("--limit", "1").err()).contains("more tasks follow");
      assertThat(tasks("--after", "a", "--limit", "2").err()).isEmpty();
      assertThat(tasks("--cancel", "b/1", "--limit", "1").exitCode()).isEqualTo(ExitCodes.FAILED);
      assertThat(tasks("--cancel", "b/1").exitCode()).isEqualTo(ExitCodes.DONE);
      assertThat(tasks().out()).hasLineCount(3).doesNotContain("b/1");
      assertThat(new HttpApi(url).send("DELETE", "/partitions/p/tasks/%FF", null).status()).isEqualTo(400);
    }
  }
}
