package io.borough.verticles.cli.operator;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.info.TaskLimits;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits of tasks, by the command and over HTTP. Each test has a name of its own. */
@NodeTest
class TaskLimitsCommandTest {
  private static final AtomicInteger CHARGES = new AtomicInteger();

  @AutoClose
  private static LocalCluster cluster;
  private static Borough node;
  private static String url;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new LocalCluster(folder).withShards(1).withRequestTimeoutMs(60_000);
    node = cluster.add(cluster.options(0).setHttpPort(0));
    node.task("charge", new TaskOptions(), task -> Future.succeededFuture(CHARGES.incrementAndGet()).mapEmpty());
    node.task("limited", new TaskOptions().setClusterRate(100, Duration.ofMinutes(1)).setClusterRunning(20),
        task -> Future.succeededFuture());
    List.of("rated", "untouched")
        .forEach(name -> node.task(name, new TaskOptions(), task -> Future.succeededFuture()));
    node.turns("shop", turn -> order(turn, "charge"));
    cluster.awaitSettled();
    url = "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort();
  }

  private static Future<Payload> order(Turn turn, String task) {
    if ("order".equals(turn.payload().body())) {
      turn.startTask("card", task, null);
    }
    return Future.succeededFuture(Payload.of(null));
  }

  private static Run run(String... arguments) {
    return Run.patient().variable("BOROUGH_URL", url)
        .run(Stream.concat(Stream.of("task-limits"), Stream.of(arguments)).toArray(String[]::new));
  }

  private static TaskLimits stored(String name) {
    return await(node.admin().taskLimits()).stream().filter(each -> each.name().equals(name)).findAny().orElseThrow();
  }

  private static void assertUntouched() {
    assertThat(stored("untouched")).returns(false, TaskLimits::paused)
        .returns(TaskLimits.Limits.NONE, TaskLimits::ofOperator);
  }

  @Test
  void aPausedNamesTaskWaitsUntilItIsResumed() {
    assertThat(run("charge", "--pause").out()).startsWith("charge is paused");
    await(node.request("shop", Payload.of("order")));

    Awaitility.await().atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(run().out()).containsPattern("\ncharge +PAUSED +- +- +0 +1 +\\d+ s\n"));
    assertThat(CHARGES).hasValue(0);
    Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() ->
        assertThat(new HttpApi(url).send("GET", "/status", null).body()).contains("TASK_LIMIT", "charge are paused"));

    assertThat(run("charge", "--resume", "-o", "json").out())
        .startsWith("{\"name\":\"charge\",\"paused\":false,\"unconfirmed\":[");
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> CHARGES.get() > 0);
  }

  @Test
  void anOperatorsLimitsReplaceThoseOfTheCodeUntilAReset() {
    String ofCode = "limited +ACTIVE +100/m \\(code\\) +20 \\(code\\) +0 +0 +0 s";
    assertThat(run("limited").out()).containsPattern(ofCode).hasLineCount(2);

    assertThat(run("limited", "--running", "5").out()).isEqualTo("limited is limited to 5 at once\n");
    assertThat(run("limited").out()).containsPattern("100/m \\(code\\) +5 \\(operator\\)");
    run("limited", "--rate", "10/s");
    assertThat(new JsonArray(run("limited", "-o", "json").out())).isEqualTo(new JsonArray("""
        [{"name":"limited","registered":true,"paused":false,"rate":{"attempts":10,"perMs":1000,"source":"operator"},
          "maxRunning":{"attempts":5,"source":"operator"},"running":0,"waiting":0,"lateMs":0}]"""));

    assertThat(run("limited", "--reset").exitCode()).isEqualTo(ExitCodes.DONE);
    assertThat(run("limited").out()).containsPattern(ofCode);
  }

  @ParameterizedTest
  @CsvSource({"3/10s, 3, 10000, 3/10s", "7/60m, 7, 3600000, 7/h", "1/d, 1, 86400000, 1/d", "2/1.5s, 2, 1500, 2/1500ms"})
  void aRateIsReadAndPrintedWithItsUnit(String given, int attempts, long perMs, String printed) {
    assertThat(run("rated", "--rate", given).out()).isEqualTo("rated is limited to " + printed + "\n");
    assertThat(stored("rated").ofOperator()).isEqualTo(new TaskLimits.Limits(attempts, Duration.ofMillis(perMs), 0));
  }

  /** {@code BOROUGH_RATE} may be meant for a migration or a benchmark. */
  @Test
  void noVariableTurnsTheListIntoAChange() {
    Run run = Run.patient().variable("BOROUGH_RATE", "1/s").variable("BOROUGH_RUNNING", "1")
        .variable("BOROUGH_PAUSE", "true").run("task-limits", "untouched", "--url", url);

    assertThat(run.out()).containsPattern("untouched +ACTIVE +- +- ");
    assertUntouched();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      chrage                           | 1 | chrage
      chrage --pause                   | 1 | chrage
      chrage --rate 1/s                | 1 | chrage
      untouched/pause? --reset         | 2 | "untouched/pause?" cannot be
      --pause                          | 2 | --pause needs the NAME
      untouched --pause --resume       | 2 | --pause and --resume
      untouched --reset --rate 1/s     | 2 | --rate and --reset
      untouched --running 0            | 2 | --running: 0 is below 1
      untouched --rate 0/s             | 2 | 0/s is below 1
      untouched --rate 10              | 2 | "10" is no rate
      untouched --rate 10/5            | 2 | "10/5" is no rate
      untouched --rate 1.5/s           | 2 | "1.5/s" is no rate
      untouched --rate 99999999999/s   | 2 | "99999999999/s" is no rate
      untouched --rate 1/0s            | 2 | the period of 1/0s
      untouched --rate 1/2d            | 2 | the period of 1/2d
      """)
  void aMistakeInACommandIsNamed(String line, int exitCode, String message) {
    Run run = run(line.split(" "));

    assertThat(run.err()).contains(message);
    assertThat(run.exitCode()).isEqualTo(exitCode);
    assertThat(run.bytes()).isEmpty();
    assertUntouched();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      chrage/max-running    | {"attempts":1}                       | 404 | chrage
      %ff/max-running       | {"attempts":1}                       | 400 | UTF-8
      untouched/max-running | {"attempts":0}                       | 400 | attempts: must be
      untouched/max-running | {"attempts":1.5}                     | 400 | attempts: must be
      untouched/max-running | {"attempts":"1"}                     | 400 | attempts: must be
      untouched/max-running | {"attempts":4294967297}              | 400 | attempts: must be
      untouched/max-running | {"attempts":1,"perMs":1}             | 400 | unknown field "perMs"
      untouched/rate        | {"attempts":1,"per":1}               | 400 | unknown field "per"
      untouched/rate        | {"attempts":1}                       | 400 | perMs is missing
      untouched/rate        | {"attempts":1,"perMs":86400001}      | 400 | per
      untouched/rate        | 10/s                                 | 400 | no JSON object
      untouched/rate        | null                                 | 400 | no JSON object
      untouched/rate        | ''                                   | 400 | no JSON object
      """)
  void aMistakeInARequestIsNamed(String path, String body, int status, String message) {
    HttpApi.Answer answer = new HttpApi(url).send("PUT", "/task-limits/" + path, body);

    assertThat(answer.status()).as(answer.body()).isEqualTo(status);
    assertThat(new JsonObject(answer.body()).getString("message")).contains(message);
    assertUntouched();
  }
}
