package io.borough.verticles.cli.operator;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.ViewRow;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.command.erasure.CompleteErasure;
import io.borough.info.ErasureInfo;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.SecurityOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.access.AccessRole;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Tokens;
import io.borough.verticles.cli.Run;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.PatientCalls;
import io.borough.verticles.kit.RandomMarkers;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Erasures in a cluster of three nodes, by Java, by HTTP and by the commands. */
@NodeTest
class ErasureCommandsTest {
  private static final Buffer KEY = Buffer.buffer("k");
  private static final String ADMIN = Tokens.create();
  private static final String SHOP = Tokens.create();

  @TempDir
  static Path folder;
  private static LocalCluster cluster;
  private static Borough node;
  private static String url;

  private final RandomMarkers markers = new RandomMarkers();

  /** Stores each body, and replies with all that it has seen since its activation. */
  private static final class Customer extends PartitionActor {
    private String seen = "";

    @Override
    public Future<Payload> turn(Turn turn) {
      seen += turn.payload().body();
      turn.put(KEY, Buffer.buffer(seen));
      return Future.succeededFuture(Payload.of(seen));
    }
  }

  @BeforeAll
  static void start() throws IOException {
    Path tokens = folder.resolve("tokens");
    Tokens.append(tokens, Tokens.line(ADMIN, Grant.ofEverything("admin")));
    Tokens.append(tokens, Tokens.line(SHOP, new Grant("shop", Set.of(AccessRole.WRITER), List.of("cart/"))));
    Files.createDirectory(folder.resolve("backups"));
    cluster = new LocalCluster(folder.resolve("cluster")).withShards(2);
    for (int i = 0; i < 3; i++) {
      BoroughOptions options =
          cluster.options(i).setHttpPort(0).setSecurity(new SecurityOptions().setTokensPath(tokens.toString()));
      options.getRaft().setReclaimMs(100);
      options.getBackup().setTo(folder.resolve("backups").toString()).setLogEveryMs(3_600_000);
      await(cluster.add(options).deployActor("customer/*", Customer::new, new ActorOptions()));
    }
    cluster.awaitSettled();
    callThrough(cluster.node(0));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static void callThrough(Borough chosen) {
    node = PatientCalls.of(chosen);
    url = "http://127.0.0.1:" + await(node.ring()).nodes().stream()
        .filter(each -> each.nodeId().equals(chosen.nodeId())).findAny().orElseThrow().httpPort();
  }

  private static Run borough(String token, String... arguments) {
    return Run.patient().variable("BOROUGH_TOKEN", token).variable("BOROUGH_URL", url).run(arguments);
  }

  private static ConditionFactory patiently() {
    return Awaitility.await().atMost(Duration.ofSeconds(90));
  }

  private static String backUp() {
    return patiently().ignoreException(BoroughException.class)
        .until(() -> await(node.admin().backup()), Objects::nonNull).id();
  }

  private static HttpApi.Answer call(String key, String body) {
    return new HttpApi(url, ADMIN).send("POST", "/partitions/customer%2F17/requests?timeoutMs=14000", body,
        "Content-Type", "text/plain", "Idempotency-Key", key);
  }

  private static void awaitRemaining(String partition, String text) {
    patiently().untilAsserted(() -> assertThat(await(node.admin().erasures(partition)).get(0).remaining())
        .singleElement().asString().contains(text));
  }

  private static void awaitComplete(String partition) {
    patiently().untilAsserted(() ->
        assertThat(await(node.admin().erasures(partition))).singleElement().matches(ErasureInfo::isComplete));
  }

  @Test
  void theCommandLeavesNoByteInTheFoldersAndARepeatedRequestNeitherRunsNorReturnsTheData() {
    String name = markers.of("name");
    assertThat(call("1", name).body()).isEqualTo(name);
    await(node.view("names", 1, "customer/*", (partition, entry) -> List.of(new ViewRow(entry.value(), entry.value())))
        .awaitCurrent(Duration.ofSeconds(60)));
    String before = backUp();
    assertThat(markers.in(folder.resolve("cluster"))).containsKey("name");

    Run erased = borough(ADMIN, "erase", "customer/17");
    assertThat(erased.out()).as(erased.err()).contains("customer/17", "bytes in the backups", before);
    assertThat(markers.in(folder.resolve("cluster"))).isEmpty();
    assertThat(call("1", name)).returns(410, HttpApi.Answer::status).extracting(HttpApi.Answer::body).asString()
        .contains("ERASED").doesNotContain(name);
    assertThat(await(node.partition("customer/17").get(KEY))).isNull();
    assertThat(call("2", "anew").body()).as("the reply of a new actor").isEqualTo("anew");

    String after = backUp();
    assertThat(borough(ADMIN, "erasures", "customer/17").out()).contains(before).doesNotContain(after);
    assertThat(borough(ADMIN, "erasures").out()).doesNotContain("customer/17")
        .contains("sha256:" + CompleteErasure.hashOf("customer/17").substring(0, 12));
  }

  @Test
  void anErasureOutlivesItsCallerAndItsLeaderAndWaitsForTheTargetAndForEachReplica() throws IOException {
    await(node.partition("order/1").put(KEY, Buffer.buffer(markers.of("order"))));
    Path records = Files.createDirectories(folder.resolve("backups/erasures"));
    Files.move(records, folder.resolve("aside"));
    Files.createFile(records); // in place of their folder
    String leaderId = await(node.partition("order/1").info()).leader();
    Borough leader = cluster.nodes().stream().filter(each -> each.nodeId().equals(leaderId)).findAny().orElseThrow();
    callThrough(cluster.nodes().stream().filter(each -> each != leader).findAny().orElseThrow());

    Future<ErasureInfo> awaited = leader.admin().erase("order/1");
    patiently().until(() -> !await(node.admin().erasures("order/1")).isEmpty());
    awaitRemaining("order/1", "not recorded for restores: ");
    assertThat(markers.in(folder.resolve("cluster"))).as("the purge does not wait for the target").isEmpty();
    assertThat(borough(ADMIN, "erasures").out()).contains("order/1", "not recorded for restores");
    assertThat(new HttpApi(url, SHOP).send("GET", "/erasures?prefix=cart/&timeoutMs=14000", null))
        .returns(200, HttpApi.Answer::status).extracting(HttpApi.Answer::body).asString().doesNotContain("order/1");

    await(leader.stop());
    assertThat(failureCode(awaited)).isEqualTo(ErrorCode.STOPPED);
    Files.delete(records);
    awaitRemaining("order/1", "node " + leaderId + " has not purged its files");
    await(leader.start());
    awaitComplete("order/1");
    cluster.awaitSettled();
  }

  @Test
  void anErasureWarnsOfMessagesThatStayAndAnImportOverItNeedsForce() {
    for (Borough each : cluster.nodes()) {
      await(each.deployActor("sender/*", () -> new PartitionActor() {
        @Override
        public Future<Payload> turn(Turn turn) {
          turn.put(KEY, KEY);
          turn.sendAfter(Duration.ofDays(1), "sender/1", Payload.of("later"));
          return Future.succeededFuture(Payload.of(null));
        }
      }, new ActorOptions()));
    }
    // An erasure empties the stored reply of a request with an id. It would wait a minute for one without to expire.
    RequestOptions withId = new RequestOptions().setRequestId("first").setTimeoutMs(PatientCalls.TIMEOUT_MS);
    List.of("sender/1", "sender/2").forEach(name -> await(node.request(name, Payload.of(null), withId)));
    String export = folder.resolve("export").toString();
    borough(ADMIN, "export", "sender/1", export);
    assertThat(borough(ADMIN, "import", "sender/3", export).err()).doesNotContain("erased");

    assertThat(borough(ADMIN, "erase", "sender/1", "sender/2").err()).contains("sender/2 has sent messages")
        .doesNotContain("sender/1 has sent");
    assertThat(borough(ADMIN, "import", "sender/1", export).err()).contains("sender/1 has been erased", "--force");
    assertThat(borough(ADMIN, "import", "sender/1", export, "--force").exitCode()).isZero();
  }

  @Test
  void aWriterOrAnInvalidNameErasesNoneOfTheNames() {
    await(node.partition("cart/1").put(KEY, KEY));
    assertThat(borough(SHOP, "erase", "cart/1").err()).contains("FORBIDDEN");
    assertThat(borough(ADMIN, "erase", "cart/1", "x".repeat(513)).err()).contains("NAME_INVALID");
    for (String own : List.of(".view/", ".schema/")) {
      assertThat(failureCode(node.admin().startErasure(own))).isEqualTo(ErrorCode.NAME_INVALID);
      assertThat(borough(ADMIN, "erase", "cart/1", own).err()).contains("cannot be erased");
    }
    assertThat(borough(SHOP, "erasures").err()).contains("FORBIDDEN");
    assertThat(borough(SHOP, "erasures", "order/1").err()).contains("FORBIDDEN");
    assertThat(List.of(node.admin().erase(""), node.admin().erasures(null))).map(Futures::failureCode)
        .containsOnly(ErrorCode.NAME_INVALID);
    assertThat(borough(ADMIN, "erase", "--no-wait", "cart/*").err()).contains("not as a pattern");
    assertThat(await(node.partition("cart/1").get(KEY))).isEqualTo(KEY);

    assertThat(await(node.admin().erase("cart/1")).isComplete()).isTrue();
    assertThat(await(node.partition("cart/1").get(KEY))).isNull();
    awaitComplete("cart/*");
  }
}
