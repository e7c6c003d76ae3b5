package io.borough.verticles.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.cli.shell.Console;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A run of the command builds only the subcommands that it needs. */
@UnitTest
class SubcommandsTest {
  private static Set<String> built(Map<String, String> environment, String... arguments) {
    Console console = new Console(System.in, System.out, System.err, environment, false, false);
    return BoroughCommand.parser(console, arguments).getSubcommands().keySet();
  }

  @Test
  void eachCommandButTheArchiveIsBuiltAlone() {
    Set<String> all = built(Map.of(), "--help");

    assertThat(all).contains("node", "get", "archive").allSatisfy(name ->
        assertThat(built(Map.of(), name)).isEqualTo(name.equals("archive") ? all : Set.of(name)));
  }

  // The variable would otherwise be reported as one that no flag has.
  @Test
  void theVariableOfAnotherCommandHasThatCommandBuilt() {
    assertThat(built(Map.of("BOROUGH_DATA", "data"), "get")).contains("get", "node");
  }
}
