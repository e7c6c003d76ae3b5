package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.TaskInfo;
import io.borough.ViewFunction;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every route with everything that a client may add to a request: it is heeded, refused, or harmless to ignore. */
@NodeTest
class HeededHeadersTest {
  private static final String P = "/partitions/p";
  private static final String ENTRY = "/partitions/{p}/entries/{key}";
  private static final String BLOB = "/partitions/{p}/blobs/{key}";
  private static final String EXPORT = "{\"type\":\"header\",\"format\":\"borough-export\",\"version\":1,"
      + "\"partition\":\"q\",\"omittedMessages\":0,\"omittedTasks\":0}\n"
      + "{\"type\":\"entry\",\"key\":\"k\",\"value\":\"v\"}\n{\"type\":\"end\",\"count\":1}\n";
  private static final int SERVED = 0; // as the request without the addition is

  private static final List<Sample> SAMPLES = List.of(
      read("GET", ENTRY), read("HEAD", ENTRY), write("PUT", ENTRY, "value", 204), write("DELETE", ENTRY, null, 204),
      read("GET", BLOB), read("HEAD", BLOB), write("PUT", BLOB, "bytes", 204), write("DELETE", BLOB, null, 204),
      read("GET", "/partitions/{p}/entries"), write("DELETE", "/partitions/{p}/entries", null, 204),
      write("POST", "/partitions/{p}/batch", "[{\"type\":\"clear\"}]", 200),
      new Sample("POST", "/partitions/{p}/reads", "[\"aw==\"]", 200, false),
      read("GET", "/partitions"), read("HEAD", "/partitions"),
      read("GET", "/partitions/{p}"), read("HEAD", "/partitions/{p}"), write("DELETE", "/partitions/{p}", null, 204),
      read("GET", "/partitions/{p}/service"), read("HEAD", "/partitions/{p}/service"),
      new Sample("GET", "/partitions/{p}/openapi", null, 404, false), // of an actor that is no service
      new Sample("HEAD", "/partitions/{p}/openapi", null, 404, false),
      read("GET", "/access"), read("HEAD", "/access"), read("GET", "/console/{file}"), read("HEAD", "/console/{file}"),
      new Sample("GET", "/console", null, 302, false), new Sample("HEAD", "/console", null, 302, false),
      read("GET", "/partitions/{p}/timers"), read("HEAD", "/partitions/{p}/timers"),
      read("GET", "/partitions/{p}/history"), read("GET", "/partitions/{p}/changes"), read("GET", "/changes"),
      read("GET", "/views"), read("HEAD", "/views"), read("GET", "/views/{name}"), read("HEAD", "/views/{name}"),
      read("GET", "/views/{name}/rows"), read("GET", "/views/{name}/totals"), read("GET", "/views/{name}/groups"),
      read("GET", "/patterns/{pattern}/pending"), read("GET", "/patterns/{pattern}/versions"),
      write("POST", "/patterns/{pattern}/migrate", null, 200),
      read("GET", "/schedules"), write("DELETE", "/schedules/{name}", null, 404),
      read("GET", "/task-limits"), read("HEAD", "/task-limits"),
      write("DELETE", "/task-limits/{name}", null, 404), // of a name that no task has
      write("POST", "/task-limits/{name}/pause", null, 404), write("POST", "/task-limits/{name}/resume", null, 404),
      write("PUT", "/task-limits/{name}/rate", "{\"attempts\":1,\"perMs\":1}", 404),
      write("PUT", "/task-limits/{name}/max-running", "{\"attempts\":1}", 404),
      write("POST", "/partitions/{p}/import", EXPORT, 200), // before the erasure, after which it needs force
      read("GET", "/erasures"), read("HEAD", "/erasures"), write("POST", "/partitions/{p}/erasures", null, 202),
      read("GET", "/partitions/{p}/erasures"), read("HEAD", "/partitions/{p}/erasures"),
      read("GET", "/outboxes"), read("HEAD", "/outboxes"),
      read("GET", "/partitions/{p}/outbox"), read("HEAD", "/partitions/{p}/outbox"),
      read("GET", "/partitions/{p}/dead-letters"), read("HEAD", "/partitions/{p}/dead-letters"),
      write("DELETE", "/partitions/{p}/dead-letters/{number}", null, 404), // of a letter that does not exist
      write("POST", "/partitions/{p}/dead-letters/{number}/retry", null, 404),
      read("GET", "/partitions/{p}/tasks"), read("HEAD", "/partitions/{p}/tasks"),
      write("DELETE", "/partitions/{p}/tasks/{key}", null, 204),
      write("POST", "/partitions/{p}/steps/{number}/settle", "{\"result\":null}", 404), // without a run
      write("POST", "/partitions/{p}/run/retry", null, 404), write("POST", "/partitions/{p}/run/restart", null, 404),
      write("POST", "/partitions/{p}/run/terminate", null, 404),
      new Sample("GET", "/partitions/{p}/run/result", null, 501, false), // the actor answers no reads
      read("GET", "/runs"), write("POST", "/runs/retry", null, 200), write("POST", "/runs/restart", null, 200),
      read("GET", "/partitions/{p}/export"),
      write("POST", "/partitions/{p}/requests", "{\"n\":1}", 200),
      write("POST", "/partitions/{p}/requests/{method}", "{\"n\":1}", 204),
      read("GET", "/ring"), read("HEAD", "/ring"), read("GET", "/nodes"), read("HEAD", "/nodes"),
      read("GET", "/status"), read("HEAD", "/status"), read("GET", "/events"),
      read("GET", "/shards"), read("HEAD", "/shards"), read("GET", "/nodes/{node}"), read("HEAD", "/nodes/{node}"),
      write("POST", "/nodes/{node}/leave", null, 404), // of a node that does not exist
      write("POST", "/shards/{shard}/split", null, 400), // of no number
      read("GET", "/hot"), read("HEAD", "/hot"),
      read("GET", "/calls"), read("HEAD", "/calls"), read("GET", "/calls/failures"), read("HEAD", "/calls/failures"),
      read("GET", "/backups/status"), read("HEAD", "/backups/status"), write("POST", "/resume", null, 200),
      new Sample("GET", "/backups", null, 400, false), new Sample("HEAD", "/backups", null, 400, false), // no target
      write("POST", "/backups", null, 400), write("POST", "/backups/log", null, 400),
      read("GET", "/health/live"), read("HEAD", "/health/live"), read("GET", "/health/ready"),
      read("HEAD", "/health/ready"), read("GET", "/metrics"), read("HEAD", "/metrics"));

  private static final List<Addition> ADDITIONS = List.of(
      header("If-Match: \"999999\"", s -> s.isEntry() || s.hasTag() ? 412 : 400),
      header("If-Match: *", s -> s.isEntry() ? SERVED : s.refusedIfWrites()),
      header("If-None-Match: *", s -> s.hasTag() || s.isFile() ? 304
          : s.is("PUT", ENTRY) ? 412 : s.refusedIfWrites()),
      header("If-None-Match: \"999999\"", Sample::refusedIfWrites),
      header("If-Unmodified-Since: Thu, 01 Jan 1970 00:00:00 GMT", Sample::refusedIfWrites),
      header("If-Unmodified-Since: Thu, 01 Jan 1970 00:00:00 GMT\r\nIf-Match: *",
          s -> s.isEntry() ? SERVED : s.refusedIfWrites()),
      header("If-Modified-Since: Fri, 01 Jan 2100 00:00:00 GMT", s -> SERVED),
      header("Range: bytes=1-2", s -> s.is("GET", BLOB) ? 206 : s.refusedIfWrites()),
      header("If-Range: \"999999\"", Sample::refusedIfWrites),
      header("Content-Range: bytes 6-9/10", s -> s.body != null ? 400 : s.refusedIfWrites()),
      header("the range of the whole body",
          s -> "Content-Range: bytes 0-" + (s.bytes().length - 1) + "/" + s.bytes().length,
          s -> s.body != null ? SERVED : s.refusedIfWrites()),
      header("Content-Encoding: gzip", s -> s.body != null ? 415 : SERVED),
      header("Content-Encoding: identity\r\nContent-Encoding: br", s -> s.body != null ? 415 : SERVED),
      header("Content-Encoding: identity", s -> SERVED),
      header("Transfer-Encoding: gzip, chunked", s -> s.body != null ? 400 : 501), // a body has its length too
      header("right digests", s -> "Content-Digest: sha-512=:" + digest("SHA-512", s.bytes()) + ":, unknown=:AA==:"
          + "\r\nRepr-Digest: sha-256=:" + digest("SHA-256", s.bytes()) + ":\r\nDigest: SHA=" + digest("SHA-1",
          s.bytes()) + "\r\nContent-MD5: " + digest("MD5", s.bytes()), s -> SERVED),
      header("Content-Digest: sha-256=:" + digest("SHA-256", new byte[1]) + ":", s -> 400),
      header("Repr-Digest: sha-256=:" + digest("SHA-256", new byte[1]) + ":", s -> 400),
      header("Digest: SHA-256=" + digest("SHA-256", new byte[1]), s -> 400),
      header("Content-MD5: " + digest("MD5", new byte[1]), s -> 400),
      header("Content-MD5: not base64!", s -> 400),
      header("Content-Digest: unknown=:AA==:", s -> 400),
      header("Trailer: X-Timing", s -> SERVED),
      header("Trailer: X-Timing, Content-Digest", s -> 400),
      header("a key", s -> "Idempotency-Key: " + s.pattern, Sample::refusedUnlessPassedOn),
      header("one key twice", s -> "Idempotency-Key: " + s.target() + "\r\nIdempotency-Key: " + s.target(),
          Sample::refusedUnlessPassedOn),
      header("Idempotency-Key: order-3\r\nIdempotency-Key: order-4", Sample::refusedIfWrites),
      header("Idempotency-Key:", Sample::refusedIfWrites),
      header("Expect: 100-continue", s -> SERVED),
      header("Expect: 202-accepted", s -> 400),
      header("X-HTTP-Method-Override: PATCH", s -> s.isCall() ? SERVED : 400),
      header("X-HTTP-Method: PATCH", s -> s.isCall() ? SERVED : 400),
      header("X-Method-Override: PATCH", s -> s.isCall() ? SERVED : 400),
      header("an override by the same method", s -> "X-HTTP-Method-Override: " + s.method, s -> SERVED),
      header("Borough-Read: true", s -> s.isCall() ? 501 : s.refusedIfWrites()), // the actor answers no reads
      header("Borough-Read: false", s -> SERVED),
      header("Borough-Read: false\r\nBorough-Read: true", Sample::refusedIfWrites),
      header("Borough-Method: add", s -> s.isCall() ? SERVED : 400),
      header("Borough-Method: add\r\nBorough-Method: remove", s -> 400),
      header("Borough-Expires: 2100-01-01T00:00:00Z", s -> s.isCall() ? SERVED : 400),
      header("borough-revision: 999999", s -> s.isCall() ? SERVED : 400),
      header("Content-Type: application/json\r\nContent-Type: text/plain", s -> s.isCall() ? 400 : SERVED),
      header("Accept: text/html\r\nAccept-Encoding: gzip, br\r\nAccept-Language: de\r\nCache-Control: max-age=0\r\n"
          + "Cookie: a=b\r\nTE: trailers\r\nPrefer: respond-async\r\nPriority: u=0\r\nVia: 1.1 proxy\r\n"
          + "X-Forwarded-For: 127.0.0.2\r\nX-Forwarded-For: 127.0.0.3\r\nX-Request-Id: 7", s -> SERVED),
      new Addition("a query", s -> s.send("?dryRun=true", s.body),
          s -> s.pattern.matches("/(partitions|changes|views|outboxes|backups|patterns|erasures|schedules|runs).*")
              || s.pattern.startsWith("/task-limits") ? 400 : s.refusedIfWrites()),
      new Addition("a deadline", s -> s.send("?timeoutMs=30000", s.body), s -> SERVED),
      new Addition("a body", s -> s.send("", s.body != null ? s.body : "{\"prefix\":\"YQ==\"}"),
          s -> s.body != null ? SERVED : 400),
      new Addition("a chunked body", s -> s.sendChunked(s.body != null ? s.body : "[]"),
          s -> s.body != null ? SERVED : 400),
      new Addition("an empty chunked body", s -> s.sendChunked(s.body != null ? s.body : ""), s -> SERVED),
      new Addition("an empty object", s -> s.send("", s.body != null ? s.body : "{}"), s -> SERVED));

  @TempDir
  private static Path folder;

  private static LocalCluster cluster;
  private static Borough node;
  private static int port;

  /** A request that a route serves with a status. */
  private record Sample(String method, String pattern, String body, int status, boolean writes) {
    boolean is(String otherMethod, String otherPattern) {
      return method.equals(otherMethod) && pattern.equals(otherPattern);
    }

    boolean isEntry() {
      return pattern.equals(ENTRY);
    }

    boolean hasTag() {
      return !writes && (isEntry() || pattern.equals(BLOB));
    }

    boolean isFile() {
      return pattern.endsWith("{file}");
    }

    boolean isCall() {
      return pattern.contains("/requests");
    }

    int refusedIfWrites() {
      return writes ? 400 : SERVED;
    }

    int refusedUnlessPassedOn() {
      return isCall() ? SERVED : refusedIfWrites();
    }

    byte[] bytes() {
      return body == null ? new byte[0] : body.getBytes(UTF_8);
    }

    String target() {
      return pattern.replace("{p}", "p").replace("{key}", isEntry() ? "k" : "b").replace("{number}", "7")
          .replace("{file}", "main.js").replace("{name}", "v").replace("{pattern}", "p").replace("{shard}", "x")
          .replace("{method}", "add").replace("{node}", writes ? "nobody" : node.nodeId())
          + (pattern.startsWith("/runs") ? "?pattern=p*" : "");
    }

    RawHttp.Answer send(String query, String content, String... headers) {
      byte[] bytes = content == null ? null : content.getBytes(UTF_8);
      try (RawHttp http = new RawHttp(port)) {
        String added = target().contains("?") ? query.replace('?', '&') : query;
        return answer(http.request(method, target() + added, bytes, headers));
      }
    }

    /** Returns only the head of a feed, whose body has no end. */
    RawHttp.Answer answer(RawHttp http) {
      if (!pattern.endsWith("/changes") && !pattern.equals("/events")) {
        return http.read();
      }
      try {
        RawHttp.Answer head = http.readHead();
        return head.status() == 100 ? http.readHead() : head;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    RawHttp.Answer sendChunked(String content) {
      try (RawHttp http = new RawHttp(port)) {
        String chunk = content.isEmpty() ? "" : Integer.toHexString(content.length()) + "\r\n" + content + "\r\n";
        return answer(http.request(method, target(), null, "Transfer-Encoding: chunked").send(chunk + "0\r\n\r\n"));
      }
    }

    @Override
    public String toString() {
      return method + " " + pattern;
    }
  }

  /** Something that is added to a request, and the status that the request then gets. */
  private record Addition(String name, Function<Sample, RawHttp.Answer> send, ToIntFunction<Sample> status) {}

  private static Sample read(String method, String pattern) {
    return new Sample(method, pattern, null, 200, false);
  }

  private static Sample write(String method, String pattern, String body, int status) {
    return new Sample(method, pattern, body, status, true);
  }

  private static Addition header(String lines, ToIntFunction<Sample> status) {
    return header(lines, sample -> lines, status);
  }

  private static Addition header(String name, Function<Sample, String> lines, ToIntFunction<Sample> status) {
    return new Addition(name, sample -> sample.send("", sample.body, lines.apply(sample)), status);
  }

  private static String digest(String algorithm, byte[] bytes) {
    try {
      return Base64.getEncoder().encodeToString(MessageDigest.getInstance(algorithm).digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  record RowKey(String name) {
  }

  @BeforeAll
  static void start() {
    cluster = new LocalCluster(folder);
    node = cluster.add(cluster.options(0).setHttpPort(0));
    node.task("hangs", new TaskOptions().setMaxRunning(1), task -> Promise.<Payload>promise().future());
    node.turns("p", turn -> {
      if (turn.payload().headers().contains("task")) {
        return Future.succeededFuture(turn.startTask("b", "hangs", null)).mapEmpty();
      }
      turn.put(Buffer.buffer("turn"), Buffer.buffer("done"));
      return Future.succeededFuture(Payload.of(null));
    });
    cluster.awaitSettled();
    ViewFunction noRows = (partition, entry) -> List.of();
    await(node.view("v", 1, "unused", noRows.withTotals(RowKey.class)).awaitCurrent(Duration.ofSeconds(60)));
    port = await(node.ring()).nodes().get(0).httpPort();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  static List<Sample> samples() {
    return SAMPLES;
  }

  private static void fill() {
    assertThat(RawHttp.ask(port, "PUT", P + "/entries/k", "0123456789".getBytes(UTF_8)).status()).isEqualTo(204);
    assertThat(RawHttp.ask(port, "PUT", P + "/blobs/b", "0123456789".getBytes(UTF_8)).status()).isEqualTo(204);
    if (tasks().isEmpty()) {
      Payload start = Payload.of(null);
      start.headers().add("task", "start");
      await(node.request("p", start));
    }
  }

  private static List<String> stored() {
    return Stream.concat(tasks().stream(),
        await(node.partition("p").scan(new ScanOptions()).collect(Collectors.toList())).stream()
            .map(entry -> entry.key() + "@" + entry.revision())).toList();
  }

  private static List<String> tasks() {
    return await(node.partition("p").tasks(null, 1)).stream().map(TaskInfo::id).toList();
  }

  /** A new route fails here until it has a sample, and with it the answers to all additions. */
  @Test
  void everyRouteHasASample() {
    GatewayVerticle gateway = Gateways.of(new MemoryNode(), new BoroughOptions().setHttpPort(0));
    Vertx vertx = Vertx.vertx();
    try {
      await(vertx.deployVerticle(gateway));
      assertThat(SAMPLES).map(Sample::toString).containsExactlyInAnyOrderElementsOf(gateway.routes());
    } finally {
      await(vertx.close());
    }
  }

  @ParameterizedTest
  @MethodSource("samples")
  void whatARouteDoesNotHeedIsRefusedOrHarmless(Sample sample) {
    SoftAssertions all = new SoftAssertions();
    fill();
    List<String> before = stored();
    for (Addition addition : ADDITIONS) {
      String what = sample + " with " + addition.name();
      int expected = addition.status().applyAsInt(sample);
      RawHttp.Answer answer = addition.send().apply(sample);
      all.assertThat(answer.status()).as(what + ": " + answer.text())
          .isEqualTo(expected == SERVED ? sample.status() : expected);
      if (sample.writes() && !sample.pattern().matches("/resume|.*/migrate|/runs/.*")) { // which find nothing to do
        boolean changed = !stored().equals(before);
        all.assertThat(changed).as(what + " has written").isEqualTo(answer.status() < 300);
        if (changed) {
          fill();
          before = stored();
        }
      }
    }
    all.assertThat(stored()).isEqualTo(before);
    all.assertAll();
  }

  @Test
  void aRefusalNamesTheHeader() {
    assertThat(RawHttp.ask(port, "DELETE", P, "If-Match: \"999999\"").json().getString("message"))
        .startsWith("If-Match: DELETE /partitions/{p} ");
    assertThat(RawHttp.ask(port, "PUT", P + "/entries/k", new byte[1], "Content-Encoding: gzip")
        .header("Accept-Encoding")).isEqualTo("identity");
  }

  /** Parts of such a blob are stored before its digest is known. */
  @Test
  void aLongBlobWithAWrongDigestChangesNothing() {
    fill();
    byte[] bytes = new byte[1_500_000];
    String digest = "Content-Digest: sha-256=:" + digest("SHA-256", bytes) + ":";
    bytes[7] = 1;
    assertThat(RawHttp.ask(port, "PUT", P + "/blobs/b", bytes, digest).code()).isEqualTo("INVALID_ARGUMENT");
    assertThat(RawHttp.ask(port, "GET", P + "/blobs/b").text()).isEqualTo("0123456789");
    bytes[7] = 0;
    assertThat(RawHttp.ask(port, "PUT", "/partitions/long/blobs/b", bytes, digest).status()).isEqualTo(204);
  }

  /** A cache may otherwise keep a 200 or a 404 for as long as it likes. */
  @Test
  void noReadIsAnsweredByACacheAlone() {
    fill();
    for (Sample sample : SAMPLES) {
      if (!sample.writes() && sample.body() == null) {
        assertThat(sample.send("", null).header("Cache-Control")).as("%s", sample).isEqualTo("no-cache");
      }
    }
    assertThat(RawHttp.ask(port, "GET", P + "/entries/none").header("Cache-Control")).isEqualTo("no-cache");
    assertThat(RawHttp.ask(port, "GET", P + "/entries/k", "If-None-Match: *").header("Cache-Control"))
        .isEqualTo("no-cache");
  }

  /** As {@code curl -d} sends them, and with the comments that the JSON of Vert.x may have. */
  @Test
  void batchesAndReadsAreBoundedAsInJava() {
    String form = "Content-Type: application/x-www-form-urlencoded";
    List<String> puts = new ArrayList<>();
    JsonArray keys = new JsonArray();
    for (int i = 0; i < 100_000; i++) {
      keys.add(Integer.toString(i));
      if (i < 20_000) {
        puts.add("{\"type\":\"put\",\"key\":\"" + i + "\",\"value\":\"v\"}");
      }
    }
    RawHttp.Answer written = RawHttp.ask(port, "POST", "/partitions/many/batch?encoding=utf8&timeoutMs=30000",
        ("/* many */" + puts).getBytes(UTF_8), form);
    assertThat(written.status()).as(written.text()).isEqualTo(200);

    String reads = "/partitions/many/reads?encoding=utf8&timeoutMs=30000";
    JsonArray read = RawHttp.ask(port, "POST", reads, keys.toBuffer().getBytes(), form).array();
    assertThat(read.size()).isEqualTo(100_000);
    assertThat(read.stream().filter(entry -> entry != null).count()).isEqualTo(20_000);
    assertThat(RawHttp.ask(port, "POST", reads, keys.add("more").toBuffer().getBytes(), form).status()).isEqualTo(413);
  }
}
