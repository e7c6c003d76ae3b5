package io.borough.verticles.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.Ticker;
import io.borough.options.SecurityOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.access.AccessControl;
import io.borough.verticles.access.Permission;
import io.borough.verticles.cli.Run;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@UnitTest
class TokenCommandTest {
  @TempDir
  private Path folder;

  @Test
  void theTokenIsPrintedAndItsHashIsWritten() throws IOException {
    Path file = folder.resolve("tokens");
    Run run = Run.of("token", "new", "--file", file.toString(), "--name", "shop", "--role", "reader,caller",
        "--prefix", "cart/", "--prefix", "order/");
    assertThat(run.err()).isEmpty();
    assertThat(run.exitCode()).isZero();
    String token = run.out().strip();
    assertThat(token).matches("borough_[A-Za-z0-9_-]{43}");
    assertThat(Files.readString(file)).doesNotContain(token).contains("\"shop\"").hasLineCount(1);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo("rw-------");
    AccessControl access =
        new AccessControl(null, new SecurityOptions().setTokensPath(file.toString()), false, Ticker.SYSTEM);
    assertThat(access.grantOf("Bearer " + token, null).result()).satisfies(grant -> {
      assertThat(grant.allows(Permission.CALL, "order/1")).isTrue();
      assertThat(grant.allows(Permission.WRITE, "order/1")).isFalse();
      assertThat(grant.allows(Permission.READ, "orders")).isFalse();
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aFileAsEditorsSaveItIsReadAndExtended(String encoding) throws IOException {
    String hashOfTest = "9F86D081884C7D659A2FEAA0C55AD015A3BF4F1B2B0B822CD15D6C15B0F00A08";
    Path file = Files.writeString(folder.resolve("tokens"), "\ufeff  # all tokens\r\n\t\r\n// the shop\r\n"
        + " {\"name\":\"é\",\"roles\":[\"Reader\",],\"sha256\":\"" + hashOfTest + "\"}  # until May",
        Charset.forName(encoding));
    Run run = Run.of("token", "new", "--file", file.toString(), "--name", "ü", "--role", "reader, caller");
    assertThat(run.err()).isEmpty();
    AccessControl access =
        new AccessControl(null, new SecurityOptions().setTokensPath(file.toString()), false, Ticker.SYSTEM);
    assertThat(access.grantOf("Bearer test", null).result().name()).isEqualTo("é");
    assertThat(access.grantOf("Bearer " + run.out().strip(), null).result().name()).isEqualTo("ü");
  }

  @Test
  void aNodeThatCannotReadTheFileLeavesNothingBehind() {
    Run run = Run.of("node", "--data", folder.resolve("data").toString(), "--tokens", folder + "/none");
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).startsWith("borough node: --tokens (security.tokensPath): ").hasLineCount(1);
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void whatCannotBeATokenIsRefused() {
    String file = folder.resolve("tokens").toString();
    Run limited = Run.of("token", "new", "--file", file, "--name", "a", "--role", "operator", "--prefix", "p");
    assertThat(limited.exitCode()).isEqualTo(2);
    assertThat(limited.err()).contains("operator").hasLineCount(1);
    assertThat(Run.of("token", "new", "--file", file, "--name", "a", "--role", "king").exitCode()).isEqualTo(2);
    assertThat(Run.of("token", "new", "--file", folder + "/no/file", "--name", "a", "--role", "reader").err())
        .contains("--file: ");
    assertThat(Run.of("token").exitCode()).isEqualTo(2);
    assertThat(folder).isEmptyDirectory();
  }
}
