package io.borough.examples.web;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.testing.ProcessTest;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Java's client asks for an upgrade to HTTP/2 with its first request, whose body Vert.x reads without backpressure. */
@ProcessTest
class UploadMemoryTest {
  private static final int MIB = 1 << 20;
  private static final int HEAP_MIB = 96;
  private static final int LARGE_MIB = 160;
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
  private static final String UPGRADE_OF_CURL = "User-Agent: curl/7.88.1\r\n"
      + "Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABk\r\n\r\n";

  @TempDir
  private static Path folder;

  private static Process server;
  private static String address;

  @BeforeAll
  static void startServer() throws IOException {
    server = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx" + HEAP_MIB + "m", "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
        "-Dvertx.disableDnsResolver=true", "-Djava.io.tmpdir=" + folder, "-cp", System.getProperty("java.class.path"),
        UploadServer.class.getName())
        .directory(folder.toFile()).redirectErrorStream(true).redirectOutput(folder.resolve("log").toFile()).start();
    Pattern listening = Pattern.compile(UploadServer.LISTENING + "(\\d+)\\.");
    Awaitility.await().atMost(Duration.ofSeconds(90)).until(() -> !server.isAlive() || listening.matcher(log()).find());
    Matcher port = listening.matcher(log());
    assertThat(port.find()).as(log()).isTrue();
    address = "http://127.0.0.1:" + port.group(1);
  }

  @AfterAll
  static void killServer() throws InterruptedException {
    server.destroyForcibly().waitFor();
  }

  private static String log() throws IOException {
    return Files.readString(folder.resolve("log"));
  }

  private static HttpRequest put(String path, int mebibytes) {
    return HttpRequest.newBuilder(URI.create(address + path)).PUT(BodyPublishers.fromPublisher(
        BodyPublishers.ofByteArrays(Collections.nCopies(mebibytes, new byte[MIB])), (long) mebibytes * MIB)).build();
  }

  private static HttpResponse<String> send(HttpClient client, HttpRequest request)
      throws InterruptedException, ExecutionException, TimeoutException {
    return client.sendAsync(request, BodyHandlers.ofString()).get(3, TimeUnit.MINUTES);
  }

  @Test
  void aBlobMayBeLargerThanTheHeapAndItsConnectionGoesOnServing() throws Exception {
    HttpClient client = HttpClient.newHttpClient();
    HttpResponse<String> stored = send(client, put("/blobs/film", LARGE_MIB));
    assertThat(stored.statusCode()).as(log()).isEqualTo(204);
    assertThat(stored.version()).isEqualTo(HttpClient.Version.HTTP_2);
    HttpResponse<String> last = send(client,
        HttpRequest.newBuilder(URI.create(address + "/blobs/film")).header("Range", "bytes=-1").build());
    assertThat(last.headers().firstValue("Content-Range").orElseThrow()).endsWith("/" + LARGE_MIB * MIB);
  }

  @Test
  void aBodyLargerThanTheHeapWaitsForItsHandler() throws Exception {
    assertThat(send(HttpClient.newHttpClient(), put("/calls/late", LARGE_MIB)).body()).contains("" + LARGE_MIB * MIB);
  }

  @Test
  void aRefusedBodyLargerThanTheHeapIsDiscarded() throws Exception {
    HttpRequest conditional = HttpRequest.newBuilder(put("/blobs/absent", LARGE_MIB), (name, value) -> true)
        .header("If-Match", "*").build();
    assertThat(send(HttpClient.newHttpClient(), conditional).statusCode()).isEqualTo(412);
  }

  // As curl does when Vert.x confirms the upgrade.
  @Test
  void aClientThatGivesItsBodyUpForHttp2IsToldTheOption() throws IOException {
    try (Socket client = new Socket("127.0.0.1", URI.create(address).getPort())) {
      client.setSoTimeout(60_000);
      client.getOutputStream().write(("PUT /blobs/half HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100000\r\n"
          + UPGRADE_OF_CURL + "a part" + PREFACE).getBytes(ISO_8859_1));
      assertThat(new String(client.getInputStream().readAllBytes(), ISO_8859_1))
          .contains("INVALID_ARGUMENT", "setHttp2ClearTextEnabled(false)");
    }
  }

  // As curl -T does with a file that is no longer than what it sends first in HTTP/2.
  @ParameterizedTest
  @ValueSource(ints = {5, 24})
  void thePrefaceOfAClientThatAwaitedContinueIsNotStoredAsItsBody(int length) throws Exception {
    try (Socket client = new Socket("127.0.0.1", URI.create(address).getPort())) {
      client.setSoTimeout(60_000);
      client.getOutputStream().write(("PUT /blobs/short HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
          + length + "\r\nExpect: 100-continue\r\n" + UPGRADE_OF_CURL).getBytes(ISO_8859_1));
      readUntil(client, "100"); // the status, in a frame of HTTP/2
      client.getOutputStream().write(PREFACE.getBytes(ISO_8859_1), 0, length);
      assertThat(readUntil(client, "setHttp2ClearTextEnabled(false)")).contains("INVALID_ARGUMENT");
    }
    HttpRequest get = HttpRequest.newBuilder(URI.create(address + "/blobs/short")).build();
    assertThat(send(HttpClient.newHttpClient(), get).statusCode()).isEqualTo(404);
  }

  private static String readUntil(Socket client, String end) throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.indexOf(end) < 0) {
      int next = client.getInputStream().read();
      assertThat(next).as(text.toString()).isNotNegative();
      text.append((char) next);
    }
    return text.toString();
  }

  @Test
  void aBodyMayBeThePrefaceOfHttp2() throws Exception {
    HttpRequest put = HttpRequest.newBuilder(URI.create(address + "/blobs/capture"))
        .PUT(BodyPublishers.ofString(PREFACE)).build();
    assertThat(send(HttpClient.newHttpClient(), put).statusCode()).isEqualTo(204);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anotherClientThanCurlMayPauseAfterThePrefaceInItsBody(boolean awaitsContinue) throws Exception {
    String path = "/blobs/paused-" + awaitsContinue;
    try (Socket client = new Socket("127.0.0.1", URI.create(address).getPort())) {
      client.setSoTimeout(60_000);
      client.getOutputStream().write(("PUT " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 28\r\n"
          + (awaitsContinue ? "Expect: 100-continue\r\n" : "") + UPGRADE_OF_CURL.replace("curl", "Java-http-client"))
          .getBytes(ISO_8859_1));
      readUntil(client, "101");
      client.getOutputStream().write(PREFACE.getBytes(ISO_8859_1));
      Thread.sleep(awaitsContinue ? 0 : 2_000); // longer than the silence for which curl is refused
      client.getOutputStream().write("rest".getBytes(ISO_8859_1));

      HttpClient reader = HttpClient.newHttpClient();
      HttpRequest get = HttpRequest.newBuilder(URI.create(address + path)).build();
      Awaitility.await().atMost(Duration.ofSeconds(30))
          .untilAsserted(() -> assertThat(send(reader, get).body()).isEqualTo(PREFACE + "rest"));
    }
  }

  // The client cannot widen the reply's window before it has sent its body, so holding that body back would deadlock.
  @Test
  void aBodyThatIsEchoedIsRefusedOnlyIfItDoesNotFitTheHeap() throws Exception {
    assertThatThrownBy(() -> send(HttpClient.newHttpClient(), put("/calls/echo", LARGE_MIB)))
        .hasCauseInstanceOf(IOException.class);
    assertThat(log()).contains("while its response streams", "setHttp2ClearTextEnabled(false)");

    int fitting = HEAP_MIB * 2 / 5;
    assertThat(send(HttpClient.newHttpClient(), put("/calls/echo", fitting)).body().length()).isEqualTo(fitting * MIB);
  }
}
