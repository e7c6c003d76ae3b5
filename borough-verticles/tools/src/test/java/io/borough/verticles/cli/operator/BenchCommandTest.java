package io.borough.verticles.cli.operator;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.testing.FunctionHandler;
import io.borough.testing.ProcessTest;
import io.borough.verticles.bench.Operation;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.TextTable;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@ProcessTest
class BenchCommandTest {
  @TempDir
  private Path folder;

  @Test
  void everyOperationIsMeasuredOnNodesOfItsOwnWhichAreGoneAfterwards() {
    Run run = Run.of("bench", "--embedded", "1", "--data", folder.toString(), "-o", "json",
        "--op", "put,putttl,get,mixed,batch,request,turn,readturn,cas,timer,send,fanin,task,stream,scan,localget,"
            + "catchup,watch,viewturn,totalturn,total,cart,readcart,row,count,countid,httpcount,httpcountid,million,"
            + "loopcart,transfer,workflow,idle", "--rate", "200",
        "--inflight", "4", "--keys", "1001",
        "--partitions", "3", "--batch", "20", "--stream-bytes", "200000", "--seconds", "0.3", "--warmup", "0.1",
        "--min-operations", "1");

    assertThat(run.exitCode()).as(run.err()).isZero();
    JsonObject report = new JsonObject(run.out());
    List<JsonObject> results = TextTable.objects(report.getJsonArray("results"));
    assertThat(results).hasSize(Operation.values().length - 1).allSatisfy(result -> {
      assertThat(result.getInteger("operations")).as(result.encode()).isPositive();
      assertThat(result.getJsonObject("errors")).as(result.encode()).isEmpty();
      assertThat(result.getDouble("serverCpuSeconds")).isNotNegative();
      assertThat(result.getLong("rssBytesPerNode")).isGreaterThan(1_000_000);
    });
    assertThat(report.getJsonObject("target").getInteger("shards")).isEqualTo(3);
    assertThat(report.getJsonObject("target").getDouble("firstPutSeconds")).isPositive();
    assertThat(folder).isEmptyDirectory();
    assertThat(BenchTables.of(report)).contains("1 nodes, 3 shards").contains("localget").contains("idle:")
        .contains("the total was of 1,001 rows")
        .contains("the view lagged by at most").containsPattern("beside 4 feeds: .* heaps from \\[[1-9]");
  }

  @Test
  void everyWorkIsComparedWithPlainVertxOnTheBus() {
    String text = assertCompared("bus", List.of(),
        "stream", "request", "requests", "busyrequest", "items", "getblob", "putblob", "busyput", "exchange", "log",
        "logs");

    assertThat(text).contains("copies of the data: 1; TLS: none", "exchange is a hand-written duplex stream",
        "stores one item at a time", "its other side is each alone");
  }

  @Test
  void oneWorkIsComparedOnSocketsWithTls() {
    String text = assertCompared("sockets", List.of("--tls"), "stream");

    assertThat(text).contains("TLS: Borough and HTTP/2").doesNotContain("duplex");
  }

  /** Returns the report as a text. */
  private String assertCompared(String transport, List<String> flags, String... works) {
    Run run = Run.of(Stream.concat(Stream.of("bench", "--beside-vertx", String.join(",", works), "--transport",
        transport, "--rounds", "1", "--stream-bytes", "1200001", "--seconds", "0.1", "--warmup", "0", "--data",
        folder.toString(), "-o", "json"), flags.stream()).toArray(String[]::new));

    assertThat(run.exitCode()).as(run.err()).isZero();
    JsonObject report = new JsonObject(run.out());
    assertThat(TextTable.objects(report.getJsonArray("results"))).hasSameSizeAs(works).allSatisfy(result -> {
      JsonObject borough = result.getJsonObject("borough");
      JsonObject other = result.getJsonObject(switch (result.getString("work")) {
        case "exchange" -> "duplex";
        case "busyput" -> "alone";
        case "log", "logs" -> "single";
        default -> "vertx";
      });
      assertThat(result.getDouble("ratio")).isPositive()
          .isEqualTo(borough.getDouble("perSecond") / other.getDouble("perSecond"));
      assertThat(borough.getDouble("p50Ms")).isPositive().isLessThanOrEqualTo(borough.getDouble("p99Ms"));
    });
    assertThat(run.err()).doesNotContain("not used");
    assertThat(BenchTables.ofComparison(report)).contains("transport " + transport).contains(works);
    assertThat(folder).isEmptyDirectory();
    return BenchTables.ofComparison(report);
  }

  @Test
  void countsTellWhatAnOperationAndAnIdleSecondCostTheNodes() {
    Run run = Run.of("bench", "--embedded", "1", "--data", folder.toString(), "-o", "json", "--counts",
        "--op", "turn,localget,watch,idle", "--arrivals", "50", "--rate", "50", "--inflight", "1", "--keys", "1",
        "--seconds", "0.5", "--warmup", "0.2", "--min-operations", "5", "--transport", "sockets", "--shards", "1");

    assertThat(run.exitCode()).as(run.err()).isZero();
    JsonObject report = new JsonObject(run.out());
    List<JsonObject> results = TextTable.objects(report.getJsonArray("results"));
    assertThat(results).hasSize(3).allMatch(result -> result.getJsonObject("counts").getDouble("allocatedBytes") > 0);
    assertThat(results.get(0).getJsonObject("counts").getDouble("appliedEntries")).isGreaterThanOrEqualTo(1);
    assertThat(results.get(0).getJsonObject("counts").getDouble("commandsPerEntry")).isPositive();
    assertThat(results.get(0).getJsonObject("counts").getDouble("writtenRecords")).isGreaterThanOrEqualTo(2);
    assertThat(BenchTables.of(report)).contains("one turn of 1 in flight", "one idle second").containsPattern(
        OS.LINUX.isCurrentOs() ? "(?s)the busiest thread: .*\napplier +[1-9]" : "need /proc");
  }

  @Test
  void roundsRepeatEachMeasurementAndEndWithTheirMedians() {
    Run run = Run.of("bench", "--embedded", "1", "--data", folder.toString(), "-o", "json", "--counts", "--rounds", "2",
        "--op", "turn,cart,idle", "--inflight", "2", "--seconds", "0.1", "--warmup", "0.1", "--min-operations", "1",
        "--transport", "sockets", "--shards", "1");

    assertThat(run.exitCode()).as(run.err()).isZero();
    JsonObject report = new JsonObject(run.out());
    List<JsonObject> results = TextTable.objects(report.getJsonArray("results"));
    assertThat(results).extracting(result -> result.getString("operation") + result.getInteger("round"))
        .containsExactly("turn1", "cart1", "turn2", "cart2");
    List<JsonObject> medians = TextTable.objects(report.getJsonArray("medians"));
    assertThat(medians).extracting(median -> median.getString("operation")).containsExactly("turn", "cart");
    assertThat(medians.get(1).getDouble("perSecond"))
        .isEqualTo((results.get(1).getDouble("perSecond") + results.get(3).getDouble("perSecond")) / 2);
    if (OS.LINUX.isCurrentOs()) {
      assertThat(medians.get(0).getDouble("cpuOverFirst")).isEqualTo(1);
      assertThat(medians.get(1).getDouble("cpuMicros")).isEqualTo((cpu(results.get(1)) + cpu(results.get(3))) / 2);
    }
    assertThat(BenchTables.of(report)).contains("one cart of 2 in flight in round 2", "the medians of the rounds");
  }

  private static double cpu(JsonObject result) {
    return result.getJsonObject("counts").getDouble("cpuMicros");
  }

  @Test
  void aClusterThatRunsIsMeasuredOverHttp() {
    try (LocalCluster cluster = new LocalCluster(folder)) {
      Borough node = cluster.add(cluster.options(0).setHttpPort(0));
      await(FunctionHandler.deploy(node, request -> Future.succeededFuture(request.payload())));
      int port = await(node.ring()).nodes().get(0).httpPort();

      Run run = Run.of("bench", "--url", "http://127.0.0.1:" + port, "-o", "json", "--op",
          "put,get,mixed,batch,request", "--inflight", "3", "--keys", "50", "--seconds", "0.3", "--warmup", "0.1",
          "--min-operations", "1");

      assertThat(run.exitCode()).as(run.err()).isZero();
      assertThat(TextTable.objects(new JsonObject(run.out()).getJsonArray("results"))).hasSize(5).allSatisfy(result -> {
        assertThat(result.getInteger("operations")).as(result.encode()).isPositive();
        assertThat(result.getJsonObject("errors")).as(result.encode()).isEmpty();
      });

      Run large = Run.of("bench", "--url", "http://127.0.0.1:" + port, "--op", "get", "--inflight", "1",
          "--keys", "50", "--value-bytes", "90000", "--seconds", "0.1", "--warmup", "0"); // 50 do not fit a batch

      assertThat(large.exitCode()).as(large.err()).isZero();
    }
  }

  @Test
  void progressIsDrawnOnlyOnATerminal() {
    try (LocalCluster cluster = new LocalCluster(folder)) {
      int port = await(cluster.add(cluster.options(0).setHttpPort(0)).ring()).nodes().get(0).httpPort();
      String[] words = {"bench", "--url", "http://127.0.0.1:" + port, "--inflight", "1", "--keys", "1",
          "--seconds", "1.5", "--warmup", "0"};

      Run piped = Run.of(words);
      Run watched = Run.with().terminal().run(words);

      assertThat(piped.exitCode()).as(piped.err()).isZero();
      assertThat(piped.err()).isEmpty();
      assertThat(watched.err()).contains("\rput, 1 in flight").endsWith(" \r");
    }
  }

  @Test
  void whatCannotBeMeasuredIsRefusedByItsFlag() {
    assertRefused("--inflight: 0 is not within 1 to 10000", "--embedded", "1", "--inflight", "0");
    assertRefused("--partitions: 20 is not within 1 to 10", "--embedded", "1", "--keys", "10", "--partitions", "20");
    assertRefused("--op: scan is measured with --embedded only", "--url", "http://127.0.0.1:1", "--op", "scan");
    assertRefused("--seconds: 0.01 is not within 0.1 to 3600", "--embedded", "1", "--seconds", "0.01");
    assertRefused("--min-operations: -1 is not within 0 to", "--embedded", "1", "--min-operations=-1");
    assertRefused("--rate: 0 is not within 1 to 1000000", "--embedded", "1", "--rate", "0");
    assertRefused("--arrivals: -1 is not within 0 to", "--embedded", "1", "--arrivals=-1");
    assertRefused("--counts needs --embedded", "--url", "http://127.0.0.1:1", "--counts");
    assertRefused("--virtual-threads needs --embedded", "--url", "http://127.0.0.1:1", "--virtual-threads");
    assertRefused("--rounds needs --embedded or --beside-vertx", "--url", "http://127.0.0.1:1", "--rounds", "2");
    assertRefused("--rounds: 0 is not within", "--embedded", "1", "--rounds", "0");
    assertRefused("--op: cart is measured with --embedded only", "--url", "http://127.0.0.1:1", "--op", "cart");
    assertRefused("--profiler needs --counts", "--embedded", "1", "--profiler", "lib.so");
    assertRefused("--profiler: lib.so is not a file", "--embedded", "1", "--counts", "--profiler", "lib.so");
    assertRefused("--profiles needs --profiler", "--embedded", "1", "--profiles", "here");
    assertRefused("--rounds: 0 is not within", "--beside-vertx", "stream", "--rounds", "0");
    assertRefused("--shards does not apply to --beside-vertx", "--beside-vertx", "stream", "--shards", "2");
    assertRefused("--beside-vertx takes one count", "--beside-vertx", "requests", "--inflight", "1,2");
    assertRefused("--inflight does not apply to exchange", "--beside-vertx", "exchange", "--inflight", "2");
    assertRefused("--copies: 4 is not within 1 to 3", "--beside-vertx", "stream", "--copies", "4");
    assertRefused("--tls needs --transport sockets", "--beside-vertx", "stream", "--tls");
    assertRefused("--profiles needs --profiler", "--beside-vertx", "stream", "--profiles", "here");
    assertRefused("--tls needs --beside-vertx", "--embedded", "1", "--tls");
    assertRefused("--copies needs --beside-vertx", "--embedded", "1", "--copies", "1");
    assertRefused("--url", "--op", "put");
    assertRefused("mutually exclusive", "--embedded", "1", "--url", "http://127.0.0.1:1");
    assertRefused("--op", "--embedded", "1", "--op", "increment");
  }

  private static void assertRefused(String why, String... flags) {
    String[] words = new String[flags.length + 1];
    words[0] = "bench";
    System.arraycopy(flags, 0, words, 1, flags.length);
    Run run = Run.of(words);
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err()).contains(why);
    assertThat(run.out()).isEmpty();
  }
}
