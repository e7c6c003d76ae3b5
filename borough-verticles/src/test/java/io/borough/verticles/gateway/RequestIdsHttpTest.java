package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.options.RequestOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.SharedNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An {@code Idempotency-Key} gets the stored reply for the same request alone, however the key is spelled. */
@NodeTest
public class RequestIdsHttpTest {
  private static final String JSON = "Content-Type: application/json";
  private static final AtomicInteger TURNS = new AtomicInteger();

  @RegisterExtension
  private static SharedNode shared = new SharedNode();
  private static Borough node;
  private static int port;

  private final String key = UUID.randomUUID().toString();

  @BeforeAll
  static void start() {
    node = shared.borough();
    node.turns("counts", turn -> Future.succeededFuture(count(turn)));
    node.turns("reads", turn -> {
      Promise<Void> read = Promise.promise();
      turn.payload().stream("body").exceptionHandler(read::tryFail).endHandler(read::tryComplete)
          .handler(bytes -> { }).resume();
      return read.future().map(ended -> count(turn));
    });
    node.turns("peeks", turn -> {
      Promise<Buffer> read = Promise.promise();
      turn.payload().stream("body").pause().handler(read::tryComplete).fetch(1);
      return read.future().map(first -> count(turn));
    });
    node.turns("echoes",
        turn -> Future.succeededFuture(Payload.of(null).stream("body", turn.payload().stream("body"))));
    await(FunctionHandler.deploy(node, request -> Future.succeededFuture(Payload.of(request.id()))));
    port = shared.httpPort();
  }

  private static Payload count(Turn turn) {
    String count = Integer.toString(TURNS.incrementAndGet());
    turn.put(Buffer.buffer("count"), Buffer.buffer(count));
    return Payload.of(count);
  }

  private static RawHttp.Answer post(String partition, String id, String body, String header) {
    return RawHttp.ask(port, "POST", "/partitions/" + partition + "/requests?timeoutMs=30000", body.getBytes(UTF_8),
        "Idempotency-Key: " + id, header);
  }

  private static void assertReplayed(RawHttp.Answer again, RawHttp.Answer first) {
    assertThat(first.status()).as(first.text()).isEqualTo(200);
    assertThat(again.text()).isEqualTo(first.text());
    assertThat(again.header("Borough-Replayed")).isEqualTo("true");
  }

  private static void assertReused(RawHttp.Answer answer) {
    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.code()).isEqualTo("REQUEST_ID_REUSED");
  }

  @ParameterizedTest
  @CsvSource({"application/json,5,500", "application/json,500,5", "application/json,true,false",
      "application/json,'',null", "application/json,[5],[500]", "text/plain,5,500",
      "application/x-www-form-urlencoded,n=5,n=6", "application/octet-stream,5,''"})
  void anotherBodyIsRefusedAlsoWhenTheTurnHasNotReadIt(String type, String body, String other) {
    for (String partition : new String[] {"counts", "reads"}) {
      RawHttp.Answer first = post(partition, key, body, "Content-Type: " + type);
      assertReused(post(partition, key, other, "Content-Type: " + type));
      assertReplayed(post(partition, key, body, "Content-Type: " + type), first);
    }
  }

  @Test
  void aStreamedBodyIsComparedToItsEnd() {
    String body = "x".repeat(1_200_000);
    RawHttp.Answer first = post("reads", key, body + "a", JSON);
    for (String other : new String[] {body + "b", body, body + "aa", "5"}) {
      assertReused(post("reads", key, other, JSON));
    }
    assertReplayed(post("reads", key, body + "a", JSON), first);
  }

  @Test
  void aBodyIsTheSameWithALengthAndInChunks() {
    RawHttp.Answer first = post("counts", key, "abc", "X-Trace: 1");
    assertReplayed(chunked(key, "a", "bc"), first);
    assertReused(chunked(key, "abc", "d"));

    RawHttp.Answer inChunks = chunked(key + "2", "a", "bc");
    assertReplayed(post("counts", key + "2", "abc", "X-Trace: 1"), inChunks);
    assertReused(post("counts", key + "2", "abd", "X-Trace: 1"));
  }

  /** Sends the request in one write, so that the gateway need not wait for its end. */
  private static RawHttp.Answer chunked(String id, String begin, String end) {
    try (RawHttp http = new RawHttp(port)) {
      return http.send("POST /partitions/counts/requests HTTP/1.1\r\nHost: localhost\r\nIdempotency-Key: " + id
          + "\r\nTransfer-Encoding: chunked\r\n\r\n" + begin.length() + "\r\n" + begin + "\r\n" + end.length() + "\r\n"
          + end + "\r\n0\r\n\r\n").read();
    }
  }

  @Test
  void aTurnRepliesToBytesThatHaveNotEnded() throws IOException {
    try (RawHttp http = new RawHttp(port)) {
      RawHttp.Answer head = http.request("POST", "/partitions/echoes/requests?timeoutMs=30000", null,
          "Idempotency-Key: " + key, "Transfer-Encoding: chunked").chunk("one ".getBytes(UTF_8)).readHead();
      http.chunk("two".getBytes(UTF_8)).chunk(new byte[0]);
      assertThat(http.readBody(head.status(), head.headers()).text()).isEqualTo("one two");
    }
  }

  @Test
  void aStreamIsComparedAsFarAsTheTurnHasReadIt() {
    String body = "x".repeat(1_200_000);
    RawHttp.Answer first = post("peeks", key, "a" + body + "a", JSON);
    assertReused(post("peeks", key, "b" + body + "a", JSON));
    assertReplayed(post("peeks", key, "a" + body + "b", JSON), first);
  }

  @Test
  void whereTheBodyEndsAndTheMethodBeginsCounts() {
    post("counts", key, "ab", "Content-Type: text/plain\r\nBorough-Method: c");
    assertReused(post("counts", key, "a", "Content-Type: text/plain\r\nBorough-Method: bc"));
  }

  @Test
  void aRequestIsTheSameFromJavaAndOverHttp() {
    Payload first = await(node.request("counts", Payload.of(new JsonObject().put("n", 5)),
        new RequestOptions().setRequestId(key)));
    assertThat(post("counts", key, "{\"n\":5}", JSON).text()).isEqualTo(first.body());

    Payload empty = await(node.request("counts", Payload.of(null), new RequestOptions().setRequestId(key + "2")));
    assertThat(post("counts", key + "2", "", JSON).text()).isEqualTo(empty.body());
    assertReused(post("counts", key + "2", "bytes", "X-Trace: 1"));
  }

  @Test
  void aQuotedKeyAndABareOneAreOneId() {
    RawHttp.Answer first = post("counts", "\"" + key + "\"", "{}", JSON);
    assertReplayed(post("counts", key, "{}", JSON), first);
    assertThat(post("handler", "\"a\\\"b\\\\\"", "", JSON).text()).isEqualTo("a\"b\\");
  }

  /** An earlier release keeps the quotes: in the replies that it has stored, and in the requests that it sends. */
  @Test
  void aReplyIsFoundUnderTheIdWithItsQuotes() {
    Payload first = await(node.request("counts", Payload.of(new JsonObject()),
        new RequestOptions().setRequestId("\"" + key + "\"")));
    assertThat(post("counts", "\"" + key + "\"", "{}", JSON).text()).isEqualTo(first.body());

    RawHttp.Answer bare = post("counts", "\"" + key + "2\"", "{}", JSON);
    assertThat(await(node.request("counts", Payload.of(new JsonObject()),
        new RequestOptions().setRequestId("\"" + key + "2\""))).<String>body()).isEqualTo(bare.text());
  }

  @Test
  void aKeyMayBeASha256OrLonger() {
    String sha256 = "0123456789abcdef".repeat(4);
    assertThat(post("handler", "\"" + sha256 + "\"", "", JSON).text()).isEqualTo(sha256);
    RawHttp.Answer first = post("counts", "\"sha256:" + sha256 + "\"", "{}", JSON);
    assertReplayed(post("counts", "sha256:" + sha256, "{}", JSON), first);
    assertThat(post("counts", "sha256:" + sha256 + "0", "{}", JSON).header("Borough-Replayed")).isNull();
  }
}
