package io.borough.verticles.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What users have stored or named cannot move the cursor of whoever looks at it, and reaches programs unchanged. */
@UnitTest
class TerminalTextTest {
  private static final String TEXT = "é\n\u001b[2J\u009b\u202e\u2028z";
  private static final String ESCAPED = "é\\n\\u001b[2J\\u009b\\u202e\\u2028z";

  @RegisterExtension
  final GatewayStub gateway = new GatewayStub();

  private Run.Builder piped() {
    return Run.with().variable("BOROUGH_URL", gateway.url());
  }

  @Test
  void cellsOfTablesAreEscaped() {
    gateway.answering(200, JsonArray.of(JsonObject.of("id", TEXT, "lastFailure", TEXT)).encode());
    assertThat(piped().run("timers", "p", "--limit", "1").out()).hasLineCount(2).contains(ESCAPED + "  -")
        .endsWith(ESCAPED + "\n");

    gateway.answering(200, JsonArray.of(JsonObject.of("nodeId", "n", "zone", TEXT)).encode());
    assertThat(piped().run("nodes").out()).hasLineCount(2).contains(ESCAPED);

    gateway.answering(200, JsonObject.of("name", TEXT).encode());
    assertThat(piped().run("info", "p").out()).startsWith("partition " + ESCAPED + "\nshard");
  }

  @Test
  void failuresAreEscapedWithTheirStackTraces() {
    gateway.answering(402, JsonObject.of("code", "NO_FUNDS", "number", 500, "message", TEXT).encode());
    String line = "é \\u001b[2J\\u009b\\u202e z";

    assertThat(piped().run("request", "p").err()).contains(line).hasLineCount(1);
    assertThat(piped().variable("BOROUGH_DEBUG", "1").run("request", "p").err()).contains("\tat ")
        .doesNotContain("\u001b", "\u202e");
    assertThat(piped().run("nodes", TEXT).err()).contains(line).hasLineCount(2);
  }

  @Test
  void aValueIsEscapedForATerminalAndNotForAPipe() {
    Buffer value = Buffer.buffer("\t" + TEXT).appendByte((byte) 0x9b).appendByte((byte) 0xe2); // these are no UTF-8
    gateway.answering(response -> response.end(value));

    for (String[] command : List.of(new String[] {"get", "p", "k"}, new String[] {"request", "p"})) {
      assertThat(piped().run(command).bytes()).isEqualTo(value.getBytes());
      assertThat(piped().terminal().run(command).out())
          .isEqualTo("\té\n\\u001b[2J\\u009b\\u202e\\u2028z\ufffd\ufffd");
    }
  }

  /** As when Vert.x logs what a handler has thrown outside of a request. */
  @Test
  void aStackTraceThatALibraryLogsIsEscaped() {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    new IllegalStateException("outer", new IllegalStateException(TEXT)).printStackTrace(new LogOutput(log));

    assertThat(log.toString(UTF_8)).contains("\n\tat ", "\nCaused by: java.lang.IllegalStateException: " + ESCAPED);
  }

  /** A character is split between two buffers of the response. */
  @Test
  void aLongValueKeepsItsCharacters() {
    gateway.answering(200, "€😀\u202e".repeat(30_000));

    assertThat(piped().terminal().run("get", "p", "k").out()).isEqualTo("€😀\\u202e".repeat(30_000));
  }

  @Test
  void scansAndListsAreEscapedForATerminalAndTheirJsonKeepsItsValue() {
    JsonObject entry = JsonObject.of("key", TEXT, "value", "v");
    gateway.answering(200, entry.encode() + "\n");
    assertThat(piped().terminal().run("scan", "p").out()).isEqualTo(ESCAPED + "\tv\n");
    assertThat(piped().run("scan", "p").out()).isEqualTo("é\\n\\u001b[2J\\u009b\u202e\u2028z\tv\n");
    assertThat(piped().run("scan", "p", "-o", "json").out()).isEqualTo(entry.encode() + "\n");
    String shown = piped().terminal().run("scan", "p", "-o", "json").out();
    assertThat(shown).doesNotContain("\u009b", "\u202e");
    assertThat(new JsonObject(shown)).isEqualTo(entry);

    gateway.answering(200, JsonArray.of(TEXT).encode());
    assertThat(piped().terminal().run("partitions").out()).isEqualTo(ESCAPED + "\n");
  }
}
