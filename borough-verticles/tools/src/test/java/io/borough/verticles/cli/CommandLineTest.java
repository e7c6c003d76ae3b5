package io.borough.verticles.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.FeatureLevel;
import io.borough.testing.SecondTier;
import io.borough.testing.UnitTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What holds for every command that asks a node. */
@UnitTest
class CommandLineTest {
  private static final String[] COMMANDS =
      {"node", "get", "put", "del", "scan", "batch", "info", "request", "ring", "nodes", "shards", "status",
      "leave", "token", "bench", "verify", "recover", "ca", "archive"};

  @Test
  void theHelpListsTheCommandsThatThereAre() {
    Run run = Run.of("--help");

    assertThat(run.exitCode()).isZero();
    assertThat(run.out()).contains(COMMANDS);
  }

  @Test
  void everyCommandHasHelpOnStdout() {
    for (String command : COMMANDS) {
      Run run = Run.of(command, "--help");

      assertThat(run.exitCode()).as(command).isZero();
      assertThat(run.out()).as(command).contains("Usage: borough " + command);
      assertThat(run.err()).as(command).isEmpty();
    }
  }

  @Test
  void theVersionIsPrintedAboveTheFeatureLevel() {
    assertThat(Run.of("--version").out().lines()).satisfiesExactly(
        first -> assertThat(first).startsWith("borough "),
        second -> assertThat(second).isEqualTo("feature level " + FeatureLevel.NEWEST));
  }

  /** Exit code 1 means absent: a typo in a script must not read as that. */
  @ParameterizedTest
  @ValueSource(strings = {"", "get", "get p", "get p k --bogus", "get p k extra", "leave n", "scan p --limit many",
      "get p k -o xml", "get p k --timeout-ms 0", "get p k"})
  void whatCannotBeReadIsTwo(String line) {
    Run run = Run.of(line.isEmpty() ? new String[0] : line.split(" "));

    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.bytes()).isEmpty();
    assertThat(run.err()).startsWith("borough");
  }

  @ParameterizedTest
  @ValueSource(strings = {
      "localhost:80", "ftp://h:1", "http://h:1/path#f", "http://h:1?q", "http://", "http://h:99999", "::"})
  void aUrlThatIsNotOneIsNamed(String url) {
    Run run = Run.of("ring", "--url", url);

    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err()).contains("--url: \"" + url + "\" is not http://host:port").hasLineCount(1);
  }

  @Test
  void nobodyThereIsAFailureThatNamesTheAddress() throws IOException {
    int port;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }
    Run run = Run.of("ring", "--url", "http://127.0.0.1:" + port);

    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err()).startsWith("borough ring: http://127.0.0.1:" + port + " is unreachable").hasLineCount(1);
  }

  @Test
  void urlAndTokenMayComeFromTheEnvironment() {
    try (GatewayStub gateway = new GatewayStub().answering(200, "[]")) {
      Run run = Run.with().variable("BOROUGH_URL", gateway.url() + "/").variable("BOROUGH_TOKEN", "s3cret")
          .run("nodes");

      assertThat(run.err()).isEmpty();
      assertThat(run.exitCode()).isZero();
      assertThat(gateway.last().headers().get("Authorization")).isEqualTo("Bearer s3cret");
    }
  }

  @Test
  void variablesMayHaveUnitsAndLineEndsOrBeEmpty() {
    try (GatewayStub gateway = new GatewayStub()) {
      Run run = Run.with().variable("BOROUGH_URL", gateway.url() + " \r").variable("BOROUGH_TOKEN", "s3cret\n")
          .variable("BOROUGH_TOKEN_FILE", "").variable("BOROUGH_TIMEOUT_MS", "30s").variable("BOROUGH_DATA_DIR", "d")
          .variable("BOROUGH_YES", "true").run("get", "p", "k");

      assertThat(run.err()).startsWith("borough get: warning: BOROUGH_YES").hasLineCount(1);
      assertThat(gateway.last().headers().get("Authorization")).isEqualTo("Bearer s3cret");
      assertThat(gateway.last().uri()).endsWith("?timeoutMs=30000");
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      bench --embedded 1 --value-bytes 2MiB  | --value-bytes: 2097152 is not within
      bench --embedded 1 --stream-bytes 4GiB | --stream-bytes: 4294967296 is not within
      bench --embedded 1 --seconds 2h        | --seconds: 7200 is not within
      get p k --timeout-ms 2h                | --timeout-ms: 7200000 is not within
      get p k --timeout-ms 2MiB              | must be a time
      get p k --url http://::1:8001          | an IPv6 address needs brackets
      verify --data=~/data                   | begins with ~
      """)
  void aFlagThatCannotBeUsedIsRefusedWithItsCause(String line, String message) {
    assertThat(Run.of(line.split(" ")).err()).contains(message);
  }

  /** A node that accepts and says nothing must not hold a script for ever. */
  @Test
  @SecondTier
  void nobodyAnsweringIsAFailureAfterTheDeadline() {
    try (GatewayStub gateway = new GatewayStub().handling(request -> { })) {
      Run run = Run.of("nodes", "--timeout-ms", "1", "--url", gateway.url());

      assertThat(run.exitCode()).isEqualTo(2);
      assertThat(run.err()).contains("did not respond within").hasLineCount(1);
    }
  }

  @Test
  void aStackTraceIsShownToThoseWhoAskForIt() {
    assertThat(Run.with().variable("BOROUGH_DEBUG", "1").run("ring", "--url", "x").err()).contains("\tat ");
    assertThat(Run.of("ring", "--url", "x").err()).doesNotContain("\tat ");
  }
}
