package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.error.HandlerException;
import io.borough.options.TaskOptions;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.KubernetesManifest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.PatientCalls;
import io.borough.verticles.kit.Prometheus;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** The alerts and the dashboard in {@code deploy}, against a Prometheus that scrapes a node. */
@ProcessTest
@ExtendWith(Prometheus.Installed.class)
class MonitoringFilesTest {
  private static final Path RULES = KubernetesManifest.FOLDER.resolve("prometheus");
  /** A word that no parenthesis follows is a metric, once groupings and operators are removed. */
  private static final Pattern SELECTOR = Pattern.compile("\\b([a-z]\\w*+)(?! *\\()(\\{[^}]*})?");
  private static final Pattern MATCHER = Pattern.compile("(\\w+)(?:=~?|![=~])\"([^\"]*)\"");
  private static final Pattern GROUPING = Pattern.compile("\\b(?:by|on|without|ignoring) \\(([^)]*)\\)");
  private static final Pattern SHOWN_LABEL = Pattern.compile("(?:\\{\\{|\\$labels\\.)(\\w+)");
  private static final Pattern THRESHOLD = Pattern.compile(" (?:>=?|==) -?[\\d.]+");

  @AutoClose
  private static LocalCluster cluster;
  @AutoClose
  private static Prometheus prometheus;
  private static Borough node;
  private static int port;

  /** A share or a percentile needs calls, so the node first has one of each outcome. */
  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    cluster = new LocalCluster(folder.resolve("nodes")).withShards(1).withRequestTimeoutMs(60_000);
    node = cluster.add(cluster.options(0).setHttpPort(0));
    cluster.awaitSettled();
    port = await(node.ring()).nodes().get(0).httpPort();
    prometheus = new Prometheus(folder.resolve("prometheus"),
        objects(yaml("prometheus.yml"), "scrape_configs").findFirst().orElseThrow(), port);
    node.task("charge", new TaskOptions().setFirstPauseMs(1),
        task -> task.attempt() == 1 ? Future.failedFuture("no route") : Future.succeededFuture());
    node.turns("paid/*", turn ->
        Future.succeededFuture(turn.taskResult() != null ? turn : turn.startTask("a", "charge", null)).mapEmpty());
    node.turns("refused/*", turn -> Future.failedFuture(new HandlerException(409, "SOLD_OUT", "none is left")));
    node.turns("failed/*", turn -> Future.failedFuture(new IllegalStateException("a bug")));
    await(PatientCalls.of(node).request("paid/1", Payload.of(null)));
    failure(PatientCalls.of(node).request("refused/1", Payload.of(null)));
    failure(PatientCalls.of(node).request("failed/1", Payload.of(null)));
    node.task("mail", new TaskOptions(), task -> Future.succeededFuture());
    Awaitility.await().atMost(Duration.ofMinutes(1)).ignoreExceptions()
        .untilAsserted(() -> await(node.admin().pauseTasks("mail"))); // a pause needs attention
    // A rate needs two samples of its series.
    for (String series : List.of("borough_attention{kind='TASK_LIMIT'} > 0", "rate(borough_shard_bytes[5m])",
        "rate(borough_http_requests_seconds_count[5m])", "rate(borough_tasks_duration_seconds_count{outcome='ok'}[5m])",
        "rate(borough_turns_duration_seconds_count{pattern='failed/*'}[5m])")) {
      Awaitility.await(series).atMost(Duration.ofMinutes(2)).until(() -> !prometheus.query(series).isEmpty());
    }
  }

  @Test
  void eachAlertStaysQuietAndThenFires() throws IOException {
    Prometheus.promtool("check", "config", RULES.resolve("prometheus.yml").toString());
    Prometheus.promtool("test", "rules", RULES.resolve("alerts-test.yml").toString());

    assertThat(Files.readString(RULES.resolve("alerts-test.yml")))
        .contains(alerts().map(alert -> "alertname=\"" + alert.getString("alert") + "\"").toList());
  }

  /** An alert on a metric, a label or a value that no node has would never fire. */
  @Test
  void theAlertsNameOnlyWhatANodeHas() throws IOException {
    assertThat(alerts()).isNotEmpty().allSatisfy(alert -> {
      String query = alert.getString("expr");
      prometheus.query(query);
      assertAnswered(query.split(" unless ")[0], alert.getJsonObject("annotations").encode());
      assertNamesExist(query);
    });
  }

  @Test
  void eachPanelAndVariableOfTheDashboardHasData() throws IOException {
    JsonObject dashboard = dashboard(".*");

    assertThat(objects(dashboard, "panels").filter(panel -> !panel.getString("type").equals("row"))).isNotEmpty()
        .allSatisfy(panel -> {
          assertThat(panel.getJsonObject("datasource").getString("uid")).isEqualTo("${datasource}");
          assertThat(objects(panel, "targets")).isNotEmpty().allSatisfy(target -> {
            prometheus.query(target.getString("expr"));
            assertAnswered(target.getString("expr"), target.getString("legendFormat", ""));
            assertNamesExist(target.getString("expr"));
          });
        });
    assertThat(objects(dashboard.getJsonObject("templating"), "list").filter(each -> each.containsKey("datasource")))
        .isNotEmpty().allSatisfy(variable -> assertNamesExist(
            variable.getString("query").replaceFirst("label_values\\((.*), (\\w+)\\)", "count by ($2) ($1)")));
  }

  @Test
  void theDashboardShowsTheFailureOfAFirstCall() throws IOException {
    node.turns("new/*", turn -> Future.failedFuture(new IllegalStateException("a bug")));
    String query = objects(dashboard("new/.*"), "panels")
        .filter(panel -> panel.getString("title").equals("Failed calls")).flatMap(panel -> objects(panel, "targets"))
        .findFirst().orElseThrow().getString("expr");
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !prometheus.query(query + " == 0").isEmpty());

    failure(PatientCalls.of(node).request("new/1", Payload.of(null)));
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !prometheus.query(query + " > 0").isEmpty());
  }

  @Test
  void theStatusIsOnlyGatheredOnRequest() {
    HttpApi api = new HttpApi("http://127.0.0.1:" + port);

    assertThat(api.send("GET", "/metrics?status=false", null).body()).contains("borough_shards_held")
        .doesNotContain("borough_ready", "borough_attention");
    Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() ->
        assertThat(api.send("GET", "/metrics?a&a&status=true", null).body())
            .contains("borough_shards_held", "borough_ready 1.0", "borough_nodes{state=\"UP\"} 1.0"));
  }

  /** Asserts that a query without its thresholds finds series, and that these have the labels that a text shows. */
  private static void assertAnswered(String query, String text) {
    List<String> shown = SHOWN_LABEL.matcher(text).results().map(label -> label.group(1)).toList();
    assertThat(prometheus.query(THRESHOLD.matcher(query).replaceAll(""))).as(query).isNotEmpty()
        .allSatisfy(series -> assertThat(series.fieldNames()).containsAll(shown));
  }

  /** Asserts that each metric of a query has series with each value that it is matched with, and with its groups. */
  private static void assertNamesExist(String query) {
    Set<String> groups = new HashSet<>();
    GROUPING.matcher(query).results().forEach(group -> groups.addAll(List.of(group.group(1).split(", "))));
    String operands = GROUPING.matcher(query).replaceAll("").replaceAll(" (and|or|unless) ", " ");
    List<MatchResult> selectors = SELECTOR.matcher(operands).results().toList();
    assertThat(selectors).as(query).isNotEmpty();
    for (MatchResult selector : selectors) {
      assertThat(prometheus.query(selector.group())).as(selector.group()).isNotEmpty()
          .allSatisfy(series -> assertThat(series.fieldNames()).containsAll(groups));
      MATCHER.matcher(selector.group()).results().forEach(matcher -> {
        for (String value : matcher.group(2).split("\\|")) {
          String series = "%s{%2$s=~'%3$s', %2$s!=''}".formatted(selector.group(1), matcher.group(1), value);
          assertThat(prometheus.query(series)).as(series).isNotEmpty();
        }
      });
    }
  }

  private static JsonObject dashboard(String pattern) throws IOException {
    return new JsonObject(Files.readString(KubernetesManifest.FOLDER.resolve("grafana/borough.json"))
        .replace("$job", "borough").replace("$pattern", pattern).replace("$__rate_interval", "5m"));
  }

  private static Stream<JsonObject> alerts() throws IOException {
    return objects(yaml("alerts.yml"), "groups").flatMap(group -> objects(group, "rules"));
  }

  private static JsonObject yaml(String file) throws IOException {
    return JsonObject.mapFrom(new Yaml().load(Files.readString(RULES.resolve(file))));
  }

  private static Stream<JsonObject> objects(JsonObject parent, String array) {
    return parent.getJsonArray(array).stream().map(JsonObject.class::cast);
  }
}
