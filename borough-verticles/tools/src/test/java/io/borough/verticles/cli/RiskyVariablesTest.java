package io.borough.verticles.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

/** Variables by which a command would write although its user expects it only to read. No command has a node. */
@UnitTest
class RiskyVariablesTest {
  private static final String ACCEPTED = "--url is missing";

  private static String err(String variable, String command) {
    return Run.with().variable(variable, "true").run(command.split(" ")).err();
  }

  @Test
  void aRewindRefusesToIgnoreTheVariableOfAPrecaution() {
    String rewind = "rewind p --from backups --at 1m";

    assertThat(err("BOROUGH_DRY_RUN", rewind)).contains("give --dry-run").doesNotContain(ACCEPTED);
    assertThat(err("BOROUGH_NO_TIMERS", rewind)).contains("give --no-timers").doesNotContain(ACCEPTED);
    assertThat(err("BOROUGH_DRY_RUN", rewind + " --dry-run")).contains(ACCEPTED);
    assertThat(err("BOROUGH_FORCE", rewind)).contains("BOROUGH_FORCE is ignored", ACCEPTED);
  }

  @Test
  void noVariableCancelsATask() {
    assertThat(err("BOROUGH_CANCEL", "tasks p")).contains("BOROUGH_CANCEL is ignored", ACCEPTED);
  }
}
