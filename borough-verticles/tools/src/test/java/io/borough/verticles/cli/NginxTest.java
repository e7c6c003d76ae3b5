package io.borough.verticles.cli;

import static io.borough.testing.Futures.await;
import static io.vertx.core.buffer.Buffer.buffer;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.Nginx;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** The command and the console behind nginx: as docs/operating/proxy.md configures it, and with common mistakes. */
@ProcessTest
@ExtendWith(Nginx.Installed.class)
class NginxTest {
  /** Without the header, the node is as one of a release that ignores it. */
  private static final String MISTAKES = """
      proxy_set_header Host $http_host;
      location / { proxy_pass http://NODE/; }
      location /decoding/ { proxy_pass http://NODE/; }
      location ~ ^/unescaped(/.*) { proxy_pass http://NODE$1$is_args$args; proxy_set_header Intended-Path ""; }
      location /released/ { proxy_pass http://NODE/; proxy_set_header Intended-Path ""; }
      location /portless/ { proxy_pass http://NODE/; proxy_set_header Host $host; }
      location /partitions/moved/ { return 301 /elsewhere; }
      """;
  private static final String CHANGED = "a proxy changes the paths";

  @AutoClose
  private static LocalCluster cluster;
  @AutoClose
  private static Nginx nginx;
  private static Borough node;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    cluster = new LocalCluster(folder.resolve("nodes")).withShards(1).withRequestTimeoutMs(60_000);
    node = cluster.add(cluster.options(0).setHttpPort(0));
    cluster.awaitSettled();
    String address = "127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort();
    String documented = Files.readString(Path.of("../../docs/operating/proxy.md")).split("```(nginx)?")[1];
    assertThat(documented).containsOnlyOnce("proxy_pass").contains("proxy_pass http://127.0.0.1:8001$");
    nginx = new Nginx(folder.resolve("nginx"),
        documented.replace("127.0.0.1:8001", address) + MISTAKES.replace("NODE", address));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cart/ada", "a//b/", "a/../b", ".", "%41%2F%", "a?b#c&d=e;f\\g", "é +😀\r\n"})
  void namesKeysAndQueriesPassTheDocumentedConfiguration(String text) {
    assertThat(at("/borough").run("put", text, text, "found").err()).isEmpty();

    assertThat(await(node.partition(text).get(buffer(text)))).isEqualTo(buffer("found"));
    assertThat(at("/borough/").run("scan", text, "--prefix", text).out()).contains("found");
  }

  @Test
  void aLongKeyALargeBodyAndAnEndlessResponsePassTheDocumentedConfiguration() {
    String body = "0123456789".repeat(300_000);
    assertThat(at("/borough").stdin(body.getBytes(UTF_8)).run("put", "large/1", "k", "--blob").err()).isEmpty();
    assertThat(at("/borough").run("get", "large/1", "k", "--blob").out().equals(body)).isTrue();

    assertThat(at("/borough").run("put", "watched/1", "é".repeat(512), "seen").err()).isEmpty();
    assertThat(at("/borough").run("watch", "watched/1", "--snapshot", "--limit", "1").out()).contains("seen");
  }

  @ParameterizedTest
  @CsvSource({"'',x/../kept,k", "'',kept/,k", "'',x,../../kept/entries/k", "'',kept,.", "/decoding,./kept,k",
      "/unescaped,%6Bept,k", "/unescaped,kept,%6B", "/released,/kept,k", "/released,kept,.."})
  void theCommandNeitherReadsNorWritesByAChangedPath(String prefix, String partition, String key) {
    assertThat(at(prefix).run("put", "kept", "k", "v").err()).as("a path that arrives intact").isEmpty();

    for (String command : List.of("del", "get")) {
      Run run = at(prefix).run(command, partition, key);
      assertThat(await(node.partition("kept").get(buffer("k")))).isEqualTo(buffer("v"));
      assertThat(run.err()).contains(CHANGED);
      assertThat(run.exitCode()).isEqualTo(2);
    }
  }

  @Test
  void aRedirectIsNoValue() {
    Run run = at("").run("get", "moved", "k");

    assertThat(run.out()).isEmpty();
    assertThat(run.err()).contains("HTTP status 301");
  }

  @Test
  void benchRefusesAPrefix() {
    assertThat(Run.of("bench", "--url", nginx.url() + "/borough").err()).contains("bench takes no path");
  }

  private static Run.Builder at(String prefix) {
    return Run.patient().variable("BOROUGH_URL", nginx.url() + prefix);
  }

  @Nested
  @NeedsBrowser
  class InTheConsole {
    @AutoClose
    private static Browser browser;

    @BeforeAll
    static void startBrowser() {
      browser = Browser.start();
    }

    @Test
    void aDropReachesOnlyThePartitionThatWasNamed() {
      await(node.partition("orders").put(buffer("k"), buffer("v")));
      await(node.partition("orders/entries").put(buffer("own"), buffer("v")));

      open("/decoding", "orders/entries");
      drop("orders/entries");
      browser.awaitText("dialog [role=alert]", "proxy changes the paths");
      open("/borough", "orders/entries");
      browser.awaitText("tbody th", "own");
      drop("orders/entries");
      browser.awaitTexts("dialog", List.of());

      assertThat(await(node.partition("orders/entries").get(buffer("own")))).isNull();
      assertThat(await(node.partition("orders").get(buffer("k")))).isEqualTo(buffer("v"));
    }

    @Test
    void aHostWithoutItsPortIsShownWithTheOrigin() {
      browser.open(nginx.url() + "/portless/console/");

      browser.awaitText("[role=alert]", "Origin is \"" + nginx.url() + "\" and its Host \"127.0.0.1\"");
    }

    private void open(String prefix, String partition) {
      browser.open(nginx.url() + prefix + "/console/#/partitions/" + URLEncoder.encode(partition, UTF_8) + "/entries");
    }

    private void drop(String partition) {
      browser.click("#drop");
      browser.type("#confirmation", partition, Keys.ENTER);
    }
  }
}
