package io.borough.verticles.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.cli.shell.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The reference of the commands says what their help says. */
@UnitTest
class CommandsDocTest {
  private static final Path PAGE = Path.of("../../docs/reference/commands.md");
  private static final String REWRITE = "borough.rewriteDocs";

  @Test
  void thePageIsThatOfTheCommands() throws IOException {
    Console console = new Console(System.in, System.out, System.err, Map.of(), false, false);
    String page = CommandsPage.of(BoroughCommand.parser(console).getCommandSpec());
    if (Boolean.getBoolean(REWRITE)) {
      Files.writeString(PAGE, page);
    }
    assertThat(PAGE).as("the page, which this test rewrites with -D%s=true", REWRITE).hasContent(page);
  }
}
