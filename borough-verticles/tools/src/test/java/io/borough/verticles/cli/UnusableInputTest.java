package io.borough.verticles.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The command names the flags that have no effect, and the files that are too large to be what a flag asks for. */
@UnitTest
class UnusableInputTest {
  @TempDir
  private Path folder;

  /** Each line also has a mistake, which ends the command before it connects or starts a node. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "bench --url http://127.0.0.1:1 --shards 4 --transport bus --keys 0 | --shards, --transport: not used",
    "bench --embedded 1 --token-file t --keys 0 | --token-file: not used",
    "bench --embedded 1 --op put,batch --batch 5 --rate 9 --keys 0 | --rate: not used",
    "ring --url http://127.0.0.1:1 --ca ca.pem --token-file /no/such | --ca: not used",
    "scan p --gt a --gte b | --gt: not used",
    "watch p --lt a --lte b | --lt: not used",
    "watch p --snapshot --after c | --snapshot: not used",
    "rewind p --from /no/such --dry-run --undo u --force | --undo, --force: not used",
    "request p -H X-Tenant:1 -H Tenant:1 -H idempotency-key:k | --header Tenant: not used",
    "backup --no-wait verify --from /no/such | --no-wait: not used",
    "node --actor a/*=First --actor a/*=Second | --actor a/*=First: not used",
    "node --expose a=b*c --expose a=d*e | --expose a=b*c: not used",
    "node --task t=First --task u=Other --task t=Second | --task t=First: not used"
  })
  void aFlagWithoutEffectIsNamed(String line, String warning) {
    assertThat(Run.of(line.split(" ")).err()).contains("warning: " + warning).containsOnlyOnce("not used");
  }

  @ParameterizedTest
  @ValueSource(strings = {"drop a/*", "export a/*", "import a/*", "scan a/*/b", "timers a/*", "tasks a/*", "outbox a/*",
    "watch a/*", "request a/*", "erasures b a/*", "del p a*", "partitions --prefix a/*", "scan p --prefix a*",
    "watch p --key-prefix a*", "schedules --prefix a/*"})
  void aStarThatIsNoPatternIsNamed(String line) {
    assertThat(Run.of(line.split(" ")).err()).containsOnlyOnce("not as a pattern");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pending a/*", "migrate a/*", "put p k * --if-match *"})
  void aStarInItsPlaceIsNotNamed(String line) {
    assertThat(Run.of(line.split(" ")).err()).doesNotContain("warning");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Digest", "Repr-Digest", "Content-MD5", "Expect", "Host", "Origin"})
  void aHeaderThatTheGatewayHeedsIsNotNamed(String name) {
    assertThat(Run.of("request", "p", "-H", name + ":1").err()).doesNotContain("warning");
  }

  @Test
  void aLimitOfTheJsonParserIsNamedInFiles() throws IOException {
    Path deep = Files.writeString(folder.resolve("deep"), "{\"a\":" + "[".repeat(1_001) + "]".repeat(1_001) + "}\n");

    for (Run run : List.of(Run.of("node", "--config", deep.toString()),
        Run.of("import", "p", deep.toString(), "--url", "http://127.0.0.1:1"))) {
      assertThat(run.err()).contains("a limit of the JSON parser", "nesting depth", "1000").doesNotContain("`");
    }
  }

  @Test
  void aVariableMayBeMeantForAnotherCommand() {
    assertThat(Run.with().variable("BOROUGH_RATE", "4").run("bench", "--embedded", "1", "--keys", "0").err())
        .contains("--keys: 0").doesNotContain("warning");
  }

  @ParameterizedTest
  @ValueSource(strings = {"node --config", "ring --url http://127.0.0.1:1 --token-file",
    "ring --url https://127.0.0.1:1 --ca", "token new --name n --role reader --file"})
  void aHugeFileIsRefusedWithItsNameAndTheLimit(String line) throws IOException {
    Path file = Files.write(folder.resolve("huge"), new byte[(4 << 20) + 1]);

    Run run = Run.of(Stream.concat(Stream.of(line.split(" ")), Stream.of(file.toString())).toArray(String[]::new));

    assertThat(run.err()).contains(file.toString(), "longer than 4194304 bytes").hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"BOROUGH_DATA | restore --from /no/such | --data",
    "BOROUGH_SCRATCH | backup verify --from /no/such | --scratch", "BOROUGH_CONFIG | node | --config"})
  void aPathThatAnEnvFileHasLeftQuotedIsNamed(String variable, String line, String flag) {
    assertThat(Run.with().variable(variable, "'/no/such'").run(line.split(" ")).err())
        .containsOnlyOnce("warning: " + flag + ": '/no/such' begins with a quotation mark");
    assertThat(Run.with().variable(variable, "/no/ada's").run(line.split(" ")).err()).doesNotContain("warning");
  }
}
