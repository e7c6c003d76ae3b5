package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.history.Diary;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Blobs and the streams of services over HTTP, on a real node: what is kept of a body shows in its partition. */
@NodeTest
class BlobsHttpTest {
  private static final String FILES = "/partitions/files/blobs/";
  private static final int MIB = 1 << 20;

  private static Borough node;
  private static int port;

  @BeforeAll
  static void start(@TempDir Path folder) {
    node = Borough.create(new BoroughOptions().setShards(1).setHttpPort(0).setDataDir(folder.toString())
        .setTransport(Transport.SOCKETS));
    await(node.start());
    port = await(node.ring()).nodes().get(0).httpPort();
  }

  @AfterAll
  static void stop() {
    await(node.stop());
  }

  private static byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    new Random(count).nextBytes(bytes);
    return bytes;
  }

  private static RawHttp.Answer ask(String method, String target, String... headers) {
    return RawHttp.ask(port, method, target, headers);
  }

  private static RawHttp.Answer put(String target, byte[] body, String... headers) {
    return RawHttp.ask(port, "PUT", target, body, headers);
  }

  /** Returns how many entries a partition has: a blob's head and its chunks. */
  private static int entries(String partition) {
    return await(node.partition(partition).list(new ScanOptions().setValues(false))).size();
  }

  /** The diary gives five pages at a time, and cuts the stream when there may be more. */
  @Test
  void theStreamOfAServiceIsLinesOfJson() {
    await(node.deployService(Diary.PATTERN, Diary.class, Diary.Keeper::new, new DeploymentOptions()));
    for (int i = 0; i < 5; i++) {
      await(node.service(Diary.class, "diary-1").write("dear diary"));
    }
    RawHttp.Answer pages = RawHttp.ask(port, "POST", "/partitions/diary-1/requests", "[0]".getBytes(UTF_8),
        "Borough-Method: after", "Borough-Read: true", "Content-Type: application/json");
    assertThat(pages.header("Content-Type")).isEqualTo("application/x-ndjson");
    assertThat(new String(pages.body(), UTF_8)).startsWith("{\"number\":1,\"text\":\"dear diary\"}\n").hasLineCount(5);
    assertThat(pages.whole()).isFalse();
  }

  @Test
  void anUploadAnswersWithTheTagOfItsBlob() {
    for (String query : List.of("", "?ttlMs=600000")) {
      assertThat(put(FILES + "tagged" + query, bytes(10)).header("ETag"))
          .isEqualTo(ask("GET", FILES + "tagged", "Accept-Encoding: gzip").header("ETag"));
    }
  }

  @Test
  void aKeyIsAnyBytesAndANameThatIsNotUtf8IsRefused() {
    put(FILES + "M%FCller", bytes(1));
    put(FILES + "M%F6ller", bytes(2));
    assertThat(ask("GET", FILES + "M%FCller").body()).isEqualTo(bytes(1));

    assertThat(Stream.of("GET /partitions/%FC/blobs/a", "POST /partitions/a/requests/%FC", "GET /views/%FC",
        "DELETE /partitions/a/tasks/%FC", "DELETE /partitions/a/dead-letters/%FC", "GET /patterns/%FC/pending",
        "POST /partitions/a/steps/%FC/settle", "DELETE /schedules/%FC", "GET /nodes/%FC", "POST /nodes/%FC/leave",
        "POST /shards/%FC/split", "GET /partitions?prefix=%FC")
        .map(line -> line + " " + ask(line.split(" ")[0], line.split(" ")[1]).status()))
        .allMatch(answer -> answer.endsWith(" 400"));
    assertThat(ask("GET", "/partitions/a/%FC/b").status()).isEqualTo(404);
  }

  @Test
  void aBodyLargerThanEveryLimitComesBackAsItWas() {
    byte[] video = bytes(9 * MIB + 17); // a batch has at most 4 MiB
    assertThat(put(FILES + "video", video).status()).isEqualTo(204);
    RawHttp.Answer found = ask("GET", FILES + "video");
    assertThat(found.whole()).isTrue();
    assertThat(found.body()).isEqualTo(video);
    assertThat(found.header("Content-Length")).isEqualTo(Integer.toString(video.length));

    RawHttp.Answer head = ask("HEAD", FILES + "video");
    assertThat(head.status()).isEqualTo(200);
    assertThat(head.headers()).isEqualTo(found.headers());
    String tag = found.header("ETag");
    assertThat(ask("GET", FILES + "video", "If-None-Match: " + tag).status()).isEqualTo(304);
    assertThat(put(FILES + "video", bytes(10)).status()).isEqualTo(204);
    assertThat(ask("GET", FILES + "video", "If-None-Match: " + tag).body()).isEqualTo(bytes(10));
    assertThat(ask("GET", FILES + "video", "If-Match: " + tag).code()).isEqualTo("REVISION_MISMATCH");

    assertThat(ask("DELETE", FILES + "video").status()).isEqualTo(204);
    assertThat(ask("DELETE", FILES + "video").status()).isEqualTo(204);
    assertThat(ask("GET", FILES + "video").code()).isEqualTo("NOT_FOUND");
    assertThat(ask("HEAD", FILES + "video").status()).isEqualTo(404);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"bytes=0-0|0|0", "bytes=65535-65536|65535|65536", "bytes=0-|0|299999",
      "bytes=270000-|270000|299999", "bytes=-10|299990|299999", "bytes=-999999|0|299999", "BYTES=5-6, |5|6",
      "bytes=7-99999999999999999999999|7|299999"})
  void aRangeIsServed(String range, int first, int last) {
    byte[] song = bytes(300_000);
    put(FILES + "song", song);

    RawHttp.Answer part = ask("GET", FILES + "song", "Range: " + range);

    assertThat(part.status()).isEqualTo(206);
    assertThat(part.header("Content-Range")).isEqualTo("bytes " + first + "-" + last + "/300000");
    assertThat(part.body()).isEqualTo(Arrays.copyOfRange(song, first, last + 1));
  }

  @Test
  void aRangeYieldsToConditionsAndIsRefusedBeyondTheEnd() {
    String target = FILES + "ranged";
    put(target, bytes(100));
    RawHttp.Answer head = ask("HEAD", target, "Range: bytes=1-2");
    String tag = head.header("ETag");

    assertThat(head.status()).isEqualTo(200);
    assertThat(head.header("Accept-Ranges")).isEqualTo("bytes");
    assertThat(ask("GET", target, "Range: bytes=1-2", "If-Range: " + tag).status()).isEqualTo(206);
    for (String other : List.of("\"0\"", "W/" + tag, "Fri, 01 Jan 2100 00:00:00 GMT")) {
      assertThat(ask("GET", target, "Range: bytes=500-", "If-Range: " + other).body()).isEqualTo(bytes(100));
    }
    for (String ignored : List.of("bytes=5-2", "bytes=-", "bytes=", "bytes=a-b", "lines=1-2", "bytes=1-2,5-6")) {
      assertThat(ask("GET", target, "Range: " + ignored).status()).as(ignored).isEqualTo(200);
    }
    for (String beyond : List.of("bytes=100-", "bytes=-0", "bytes=200-300,400-", "bytes=99999999999999999999-")) {
      RawHttp.Answer refused = ask("GET", target, "Range: " + beyond);
      assertThat(refused.status()).as(beyond).isEqualTo(416);
      assertThat(refused.header("Content-Range")).isEqualTo("bytes */100");
    }
    assertThat(ask("GET", target, "Range: bytes=500-", "If-None-Match: " + tag).status()).isEqualTo(304);
    assertThat(ask("GET", target, "Range: bytes=500-", "If-Match: \"0\"").status()).isEqualTo(412);
    put(target, bytes(0));
    assertThat(ask("GET", target, "Range: bytes=0-").status()).isEqualTo(416);
    assertThat(ask("GET", target, "Range: bytes=-5").status()).isEqualTo(200);
  }

  /** Each would otherwise hold a connection for minutes, until there were none left for others. */
  @Test
  void strangersWhoSayNothingLoseTheirConnections() throws IOException {
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < 1_100; i++) { // 1,024 may wait at a port
        silent.add(new Socket("127.0.0.1", port));
      }
      Awaitility.await().until(() -> ask("GET", "/metrics").text().lines()
          .anyMatch(line -> line.matches("borough_http_port_refusals_total [1-9].*")));
    } finally {
      for (Socket each : silent) {
        each.close();
      }
    }
  }

  @Test
  void anEmptyBodyIsAnEmptyBlob() {
    for (String way : new String[] {"none", "length", "chunked"}) {
      String target = FILES + "empty-" + way;
      try (RawHttp http = new RawHttp(port)) {
        RawHttp.Answer stored = switch (way) {
          case "none" -> http.request("PUT", target, null).read();
          case "length" -> http.request("PUT", target, new byte[0]).read();
          default -> http.request("PUT", target, null, "Transfer-Encoding: chunked").chunk(new byte[0]).read();
        };
        assertThat(stored.status()).isEqualTo(204);
        RawHttp.Answer found = http.request("GET", target, null).read(); // the connection goes on
        assertThat(found.status()).isEqualTo(200);
        assertThat(found.header("Content-Length")).isEqualTo("0");
      }
    }
  }

  @Test
  void aBodyThatBreaksOffChangesNothing() {
    String target = "/partitions/broken/blobs/photo";
    put(target, bytes(100_000));
    int before = entries("broken");
    for (String framing : new String[] {"Transfer-Encoding: chunked", "Content-Length: 9000000"}) {
      try (RawHttp http = new RawHttp(port)) {
        http.request("PUT", target, null, framing);
        byte[] half = bytes(2 * MIB);
        if (framing.startsWith("Transfer")) {
          http.chunk(half);
        } else {
          http.send(half);
        }
        Awaitility.await().until(() -> entries("broken") > before); // a part is stored, and nobody sees it
        assertThat(ask("GET", target).body()).isEqualTo(bytes(100_000));
      }
      Awaitility.await().until(() -> entries("broken") == before);
      assertThat(ask("GET", target).body()).isEqualTo(bytes(100_000));
    }
  }

  /** It would keep its snapshot, and with it what is deleted, for ten minutes. */
  @Test
  void aReaderThatGoesAwayFreesWhatItHasRead() throws IOException {
    put(FILES + "large", bytes(12 * MIB));
    try (RawHttp http = new RawHttp(port, 16_384)) {
      assertThat(http.request("GET", FILES + "large", null).readHead().status()).isEqualTo(200);
      Awaitility.await().until(() -> metrics().contains("borough_storage_scans_open 1.0"));
    }
    Awaitility.await().until(() -> metrics().contains("borough_storage_scans_open 0.0")
        && metrics().contains("borough_http_held_bytes 0.0"));
  }

  private static String metrics() {
    return ask("GET", "/metrics").text();
  }

  @Test
  void keysAreAnyBytesAndNotTooLong() {
    String[] keys = {"", "%00%ff", "a%2Fb", "a+b", "a%20b", ".."};
    for (String key : keys) {
      assertThat(put("/partitions/keys/blobs/" + key, key.getBytes(UTF_8)).status()).as(key).isEqualTo(204);
    }
    for (String key : keys) {
      assertThat(ask("GET", "/partitions/keys/blobs/" + key).text()).as(key).isEqualTo(key);
    }
    assertThat(ask("GET", "/partitions/keys/blobs/a/b").code()).isEqualTo("INVALID_ARGUMENT");
    assertThat(ask("GET", "/partitions/keys/blobs").code()).isEqualTo("NO_SUCH_ROUTE");
    try (RawHttp http = new RawHttp(port)) { // who waits for the gateway's word need not send the body
      http.request("PUT", FILES + "k".repeat(2_000), null, "Expect: 100-continue", "Content-Length: 1000000");
      RawHttp.Answer refused = http.read();
      assertThat(refused.status()).isEqualTo(400);
      assertThat(refused.code()).isEqualTo("KEY_TOO_LARGE");
    }
  }

  @Test
  void whatABlobDoesNotHaveIsRefusedAndNotOverlooked() {
    assertThat(put(FILES + "x", bytes(1), "If-None-Match: *").code()).isEqualTo("INVALID_ARGUMENT");
    assertThat(ask("DELETE", FILES + "x", "If-Match: \"1\"").code()).isEqualTo("INVALID_ARGUMENT");
    assertThat(put(FILES + "x?ttl=5", bytes(1)).code()).isEqualTo("INVALID_ARGUMENT");
    assertThat(ask("GET", FILES + "x").status()).isEqualTo(404);
    Partition partition = node.partition("values");
    await(partition.put(Buffer.buffer("k"), Buffer.buffer("no blob")));
    assertThat(ask("GET", "/partitions/values/blobs/k").code()).isEqualTo("INVALID_ARGUMENT");
    assertThat(ask("POST", FILES + "x").header("Allow")).isEqualTo("GET, HEAD, PUT, DELETE");
  }
}
