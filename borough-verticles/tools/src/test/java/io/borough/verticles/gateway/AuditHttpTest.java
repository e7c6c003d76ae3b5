package io.borough.verticles.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.access.AccessRole;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Tokens;
import io.borough.verticles.kit.ForkedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the gateway of a node's process writes into the audit log. */
@ProcessTest
@LongTest
class AuditHttpTest {
  @Test
  void refusalsAndOperatorsCallsAreAuditedWithoutTheirTokens(@TempDir Path folder) throws IOException {
    Path tokens = folder.resolve("tokens");
    String token = Tokens.create();
    Tokens.append(tokens, Tokens.line(token, new Grant("night shift", EnumSet.of(AccessRole.OPERATOR), List.of())));
    List<String> jvmFlags = List.of("-Xmx256m", "-Dorg.slf4j.simpleLogger.log.borough.audit=info");
    try (ForkedNode node = new ForkedNode(folder, jvmFlags, List.of("--http-port", "0", "--tokens", "" + tokens))) {
      int port = node.launch().awaitReady().httpPort();
      for (String each : List.of("borough_guessed", token)) {
        RawHttp.ask(port, "POST", "/nodes/n1/leave", new byte[0], "Authorization: Bearer " + each,
            "Content-Type: application/json");
      }
      Awaitility.await().untilAsserted(() -> assertThat(node.errors().lines().filter(line -> line.contains("POST")))
          .satisfiesExactly(line -> assertThat(line).contains("borough.audit", "UNAUTHORIZED"),
              line -> assertThat(line).contains("borough.audit", "night shift")));
      RawHttp.ask(port, "PUT", "/task-limits/charge/max-running", "{\"attempts\":5}".getBytes(UTF_8),
          "Authorization: Bearer " + token, "Content-Type: application/json");
      Awaitility.await().untilAsserted(() -> assertThat(node.errors()).contains(
          "\"limit\":{\"attempts\":5},\"path\":\"/task-limits/charge/max-running\""));
      assertThat(node.errors()).doesNotContain(token, "borough_guessed");
    }
  }
}
