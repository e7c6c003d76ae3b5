package io.borough.verticles.cli.data;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.WriteBatch;
import io.borough.testing.NodeTest;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.TextTable;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The totals, groups and rows of views, by the command and by the gateway's routes. */
@NodeTest
class ViewCommandTest {
  private static final int MANY = 1_005; // more than a page

  @AutoClose
  private static LocalCluster cluster;
  private static Borough node;
  private static int port;

  private record Sale(String restaurant, LocalDate day) {}

  private record Numbered(int number) {}

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new LocalCluster(folder).withShards(1).withRequestTimeoutMs(60_000);
    node = cluster.add(cluster.options(0).setHttpPort(0));
    port = await(node.ring()).nodes().get(0).httpPort();
    List<String> sales = List.of("still,2026-12-30," + Long.MAX_VALUE, "still,2026-12-30,2", "still,2026-12-31,-4",
        "a/b\n,2026-12-30,450");
    IntStream.range(0, sales.size())
        .forEach(i -> await(node.partition("sale/" + i).put(Buffer.buffer("k"), Buffer.buffer(sales.get(i)))));
    ViewFunction revenue = (partition, entry) -> {
      String[] sale = entry.value().toString().split(",");
      return List.of(ViewRow.of(new Sale(sale[0], LocalDate.parse(sale[1])), sale[2]));
    };
    await(node.view("revenue", 1, "sale/*",
        revenue.withTotals(Sale.class, String.class, Map.of("cents", Long::parseLong)))
        .awaitCurrent(Duration.ofMinutes(1)));
  }

  private static Run run(String... arguments) {
    return Run.patient().variable("BOROUGH_URL", "http://127.0.0.1:" + port)
        .run(Stream.concat(Stream.of("view"), Stream.of(arguments)).toArray(String[]::new));
  }

  private static List<String> lines(String... arguments) {
    Run run = run(arguments);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out().lines().map(line -> line.replaceAll(" +", " ")).toList();
  }

  private static HttpApi.Answer get(String path) {
    return new HttpApi("http://127.0.0.1:" + port).send("GET", "/views/" + path + "&timeoutMs=60000", null);
  }

  @Test
  void aGroupIsNamedAndShownByItsParts() {
    assertThat(lines("revenue")).containsExactly("GROUP COUNT cents", "(all) 4 9223372036854776255",
        "a/b\\n 1 450", "still 3 9223372036854775805");
    assertThat(lines("revenue", "still")).containsExactly("GROUP COUNT cents", "still 3 9223372036854775805",
        "still / 2026-12-30 2 9223372036854775809", "still / 2026-12-31 1 -4");
    assertThat(lines("revenue", "still", "2026-12-31")).containsExactly("GROUP COUNT cents", "still / 2026-12-31 1 -4");
    assertThat(lines("revenue", "a/b\n", "--rows"))
        .containsExactly("KEY VALUE PARTITION ENTRY", "a/b\\n / 2026-12-30 450 sale/3 k");
    assertThat(lines("revenue", "stil")).containsExactly("GROUP COUNT cents", "stil 0 0");
  }

  /** JavaScript would round a number of JSON above 2^53. */
  @Test
  void theGatewaySendsSumsAsText() {
    assertThat(get("revenue/totals?wait&group=still/2026-12-30").body())
        .isEqualTo("{\"parts\":[\"still\",\"2026-12-30\"],\"count\":2,\"sums\":{\"cents\":\"9223372036854775809\"}}");
    JsonObject last = new JsonObject(get("revenue/groups?group=still&limit=1&reverse").body());
    assertThat(last.getJsonArray("partNames")).containsExactly("restaurant", "day");
    assertThat(last.getBoolean("more")).isTrue();
    assertThat(last.getJsonArray("groups").encode())
        .isEqualTo("[{\"parts\":[\"still\",\"2026-12-31\"],\"count\":1,\"sums\":{\"cents\":\"-4\"}}]");
  }

  @Test
  void groupsAndRowsAreReadInPagesUpToTheLimit() {
    ViewFunction numbered = (partition, entry) -> List.of(ViewRow.of(new Numbered(entry.key().getInt(0)), ""));
    node.view("many", 1, "many/*", numbered.withTotals(Numbered.class));
    WriteBatch batch = node.partition("many/1").batch();
    IntStream.range(0, MANY).forEach(i -> batch.put(Buffer.buffer().appendInt(i), Buffer.buffer()));
    await(batch.write());
    List<String> all = IntStream.range(0, MANY).mapToObj(String::valueOf).toList();

    JsonObject totals = new JsonObject(run("many", "--wait", "--limit", "2000", "-o", "json").out());
    assertThat(totals.getInteger("count")).isEqualTo(MANY);
    assertThat(TextTable.objects(totals.getJsonArray("groups"))).map(ViewCommandTest::firstPart).isEqualTo(all);

    Run cut = run("many", "--rows", "--limit", "1002", "-o", "json");
    assertThat(TextTable.objects(new JsonArray(cut.out()))).map(ViewCommandTest::firstPart)
        .isEqualTo(all.subList(0, 1_002));
    assertThat(cut.err()).contains("more rows than --limit 1002");
  }

  private static String firstPart(JsonObject item) {
    return item.getJsonArray("parts").getString(0);
  }

  @Test
  void aStuckViewIsReadOnlyWithItsAge() {
    ViewFunction numbered = (partition, entry) -> List.of(ViewRow.of(new Numbered(entry.value().getInt(0)), ""));
    View view = node.view("stuck", 1, "stuck/*", numbered.withTotals(Numbered.class));
    await(node.partition("stuck/1").put(Buffer.buffer("k"), Buffer.buffer().appendInt(7)));
    await(view.awaitCurrent(Duration.ofMinutes(1)));
    await(node.partition("stuck/2").put(Buffer.buffer("k"), Buffer.buffer()));
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> await(view.info()).failure() != null);

    for (String route : List.of("totals?group=7", "groups?limit=1", "groups?group=7", "rows?limit=1", "rows?group=7")) {
      assertThat(get("stuck/" + route).body()).as(route).contains("VIEW_BEHIND", "stuck at an entry of stuck/2");
      JsonObject stale = new JsonObject(get("stuck/" + route + "&dated").body()).getJsonObject("stale");
      assertThat(stale.getString("state")).as(route).isEqualTo("STUCK");
      assertThat(stale.getLong("lagMs")).as(route).isNotNegative();
    }
    assertThat(List.of(run("stuck"), run("stuck", "--rows"))).allSatisfy(run -> {
      assertThat(run).returns("", Run::out).returns(ExitCodes.FAILED, Run::exitCode);
      assertThat(run.err()).contains("stuck at an entry of stuck/2", "dated");
    });
    assertThat(run("stuck", "--dated").err()).contains("warning: this is old: the view is STUCK");
    assertThat(run("stuck", "--dated", "--rows").err()).contains("the view is STUCK");
    assertThat(new JsonObject(run("stuck", "--dated", "-o", "json").out()).getJsonObject("stale")).isNotNull();

    await(node.partition("stuck/2").drop());
    assertThat(run("stuck", "--rows", "--wait")).returns("", Run::err).returns(ExitCodes.DONE, Run::exitCode);
  }

  @Test
  void aViewWithoutTotalsHasOnlyRows() {
    node.view("plain", 1, "sale/*", (partition, entry) -> List.of(ViewRow.of(partition, "")));
    assertThat(lines("plain", "--rows", "--prefix", "sale/2", "--wait")).endsWith("sale/2 - sale/2 k").hasSize(2);
    assertThat(run("plain")).matches(run -> run.exitCode() == ExitCodes.FAILED && run.err().contains("NO_TOTALS"));
    assertThat(run("plain").err()).contains("list its rows");
  }

  @Test
  void badRequestsAreRefused() {
    assertThat(run("revenue", "still", "2026-13-01").err()).contains("INVALID_ARGUMENT", "day is no LocalDate");
    assertThat(run("revenue", "--prefix", "s").err()).contains("needs --rows");
    assertThat(run("revenue", "--limit", "0").err()).contains("--limit");
    assertThat(run("absent").err()).contains("NO_SUCH_VIEW");
    Map.of("absent/groups?limit=1", 404, "revenue/totals?prefix=eA", 400, "revenue/totals?revision=1", 400,
        "revenue/groups?cursor=!", 400, "revenue/groups?limit=1001", 400, "revenue/groups?group=%5B1%5D", 400,
        "revenue/rows?group=still&prefix=eA", 400, "revenue/rows?group=%5B", 400,
        "revenue/totals?group=still/2026-12-30/x", 400)
        .forEach((path, status) -> assertThat(get(path).status()).as(path).isEqualTo(status));
  }
}
