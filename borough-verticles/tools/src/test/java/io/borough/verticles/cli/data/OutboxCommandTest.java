package io.borough.verticles.cli.data;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.options.SecurityOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.access.AccessRole;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Tokens;
import io.borough.verticles.cli.Run;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code borough outbox}, its routes and the metrics of messages, with a node that asks for tokens. */
@NodeTest
class OutboxCommandTest {
  private static final String READER = Tokens.create();
  private static final String OPERATOR = Tokens.create();
  private static final String ADMIN = Tokens.create();
  private static final Set<String> OPEN = ConcurrentHashMap.newKeySet(); // receivers that take messages

  @TempDir
  private static Path folder;
  private static LocalCluster cluster;
  private static Borough node;
  private static String url;

  @BeforeAll
  static void start() throws IOException {
    Path tokens = folder.resolve("tokens");
    Tokens.append(tokens, Tokens.line(READER, new Grant("reader", Set.of(AccessRole.READER), List.of())));
    Tokens.append(tokens, Tokens.line(OPERATOR, new Grant("operator", Set.of(AccessRole.OPERATOR), List.of())));
    Tokens.append(tokens, Tokens.line(ADMIN, Grant.ofEverything("admin")));
    cluster = new LocalCluster(folder.resolve("cluster"));
    node = cluster.add(cluster.options(0).setShards(1).setHttpPort(0)
        .setSecurity(new SecurityOptions().setTokensPath(tokens.toString())));
    cluster.awaitSettled();
    await(node.deployActor("*", Relay::new, new ActorOptions()));
    url = "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort();
  }

  /** Sends two messages to the partition that a request names. */
  private static final class Relay extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      if (turn.sender() == null && turn.partition().equals("bodiless")) {
        turn.send("broken", Payload.of((Object) null));
      } else if (turn.sender() == null) {
        turn.send(turn.payload().<String>body(), Payload.of("secret 1"));
        turn.send(turn.payload().<String>body(), Payload.of("secret 2"));
      } else if (turn.partition().equals("broken")) {
        throw new IllegalStateException("a secret bug");
      } else if (!OPEN.contains(turn.partition())) {
        throw new HandlerException(409, "CLOSED", "a secret reason");
      } else {
        turn.put(Buffer.buffer(turn.payload().<String>body()), Buffer.buffer());
      }
      return Future.succeededFuture();
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Run outbox(String token, String... arguments) {
    return Run.patient().variable("BOROUGH_URL", url).variable("BOROUGH_TOKEN", token)
        .run(Stream.concat(Stream.of("outbox"), Stream.of(arguments)).toArray(String[]::new));
  }

  private static ConditionFactory soon() {
    return Awaitility.await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20));
  }

  private static List<String> deadLetters(String sender, String receiver) {
    await(node.request(sender, Payload.of(receiver), new RequestOptions().setTimeoutMs(60_000)));
    soon().until(() -> await(node.partition(sender).outbox(null, 1)).isEmpty()); // a moment after the dead letters
    return soon().until(() -> await(node.partition(sender).deadLetters(0, 9)), letters -> letters.size() == 2).stream()
        .map(letter -> Long.toString(letter.number())).toList();
  }

  private static HttpApi.Answer ask(String method, String path) {
    return new HttpApi(url).send(method, path, null, "Authorization", "Bearer " + OPERATOR);
  }

  private static double metric(String name) {
    return ask("GET", "/metrics").body().lines().filter(line -> line.matches(name + "[ {].*"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ')))).findFirst().orElseThrow();
  }

  @Test
  void anOperatorFindsRetriesAndDropsDeadLettersWithoutSeeingTheirContent() {
    List<String> numbers = deadLetters("shop/1", "closed");

    assertThat(outbox(OPERATOR, "--prefix", "shop/").out()).isEqualTo("""
        PARTITION  SIZE  DEAD LETTERS  STUCK QUEUES  OLDEST MS
        shop/1     2     2             0             0
        """);
    assertThat(outbox(READER, "shop/1").out()).contains(numbers).contains("CLOSED", "secret 1", "a secret reason");
    assertThat(outbox(OPERATOR, "shop/1", "-o", "json").out()).doesNotContain("secret")
        .contains("{\"number\":\"" + numbers.get(0) + "\",\"receiver\":\"closed\",\"refusal\":{\"status\":409,");
    assertThat(outbox(READER, "shop/1", "--limit", "1").err()).contains("more dead letters");
    OPEN.add("closed");
    assertThat(outbox(OPERATOR, "shop/1", "--retry", numbers.get(0)).exitCode()).isZero();
    assertThat(outbox(OPERATOR, "shop/1", "--drop", numbers.get(1)).exitCode()).isZero();
    assertThat(outbox(OPERATOR, "shop/1", "--retry", numbers.get(1)).err()).contains("has no dead letter");
    soon().until(() -> outbox(OPERATOR, "--prefix", "shop/", "--all", "-o", "json").out().equals("[]\n"));
    assertThat(await(node.partition("closed").list(new ScanOptions()))).map(each -> each.key().toString())
        .containsExactly("secret 1");
  }

  @Test
  void aFailingMessageShowsItsFailureToOperatorsWhoMayReadAndItsAgeInTheMetrics() {
    await(node.request("patient", Payload.of("broken"), new RequestOptions().setTimeoutMs(60_000)));

    soon().until(() -> outbox(ADMIN, "patient").out().contains("a secret bug"));
    assertThat(outbox(READER, "patient", "-o", "json").out()).contains("under the id").doesNotContain("a secret bug");

    assertThat(outbox(OPERATOR, "patient", "-o", "json").out()).contains("\"failures\":").doesNotContain("secret");
    String cursor = new JsonArray(ask("GET", "/partitions/patient/outbox?limit=1").body()).getJsonObject(0)
        .getString("cursor");
    assertThat(new JsonArray(ask("GET", "/partitions/patient/outbox?after=" + cursor).body())).hasSize(1);
    soon().until(() -> metric("borough_messages_oldest_seconds") > 0);
    assertThat(metric("borough_messages_stuck")).isZero();
  }

  private static JsonObject firstMessage(String token, String path) {
    return new JsonArray(new HttpApi(url).send("GET", path, null, "Authorization", "Bearer " + token).body())
        .getJsonObject(0).getJsonObject("message");
  }

  @Test
  void valueBytesLimitsEachBodyAndAddsItsSize() {
    deadLetters("cut/dead", "never");
    await(node.request("cut/waiting", Payload.of("broken"), new RequestOptions().setTimeoutMs(60_000)));
    await(node.request("bodiless", Payload.of((Object) null), new RequestOptions().setTimeoutMs(60_000)));

    JsonObject headers = JsonObject.of("content-type", "text/plain;charset=utf-8");
    for (String list : List.of("/partitions/cut%2Fdead/dead-letters", "/partitions/cut%2Fwaiting/outbox")) {
      assertThat(firstMessage(READER, list)).isEqualTo(JsonObject.of("headers", headers, "text", "secret 1"));
      assertThat(firstMessage(READER, list + "?valueBytes=3"))
          .isEqualTo(JsonObject.of("headers", headers, "size", 8, "base64", "c2Vj"));
      assertThat(firstMessage(READER, list + "?valueBytes=9999999999").getString("base64")).isEqualTo("c2VjcmV0IDE=");
      assertThat(firstMessage(OPERATOR, list + "?valueBytes=3")).isNull();
      assertThat(ask("GET", list + "?valueBytes=-1").status()).isEqualTo(400);
    }
    assertThat(firstMessage(READER, "/partitions/bodiless/outbox?valueBytes=3").encode())
        .isEqualTo("{\"headers\":{},\"size\":0}");
  }

  @Test
  void noVariableAndNoMalformedRequestEndsADeadLetter() {
    String number = deadLetters("kept", "never").get(0);

    assertThat(Run.with().variable("BOROUGH_TOKEN", OPERATOR).variable("BOROUGH_DROP", number)
        .run("outbox", "kept", "--url", url).err()).contains("BOROUGH_DROP is ignored");
    assertThat(List.of(outbox(OPERATOR, "--drop", number), outbox(OPERATOR, "kept", "--drop", number, "--retry", "1"),
        outbox(OPERATOR, "kept", "--drop", number, "--all"), outbox(READER, "kept", "--drop", number)))
        .map(Run::exitCode).containsOnly(2);
    assertThat(List.of("", "+" + number, number + "x", "9999999999999999999", number + "?force"))
        .map(path -> ask("DELETE", "/partitions/kept/dead-letters/" + path).status()).containsOnly(400);
    assertThat(await(node.partition("kept").deadLetters(0, 9))).hasSize(2);
  }
}
