package io.borough.verticles.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.Command;
import io.borough.impl.command.OutboxChange.SetMark;
import io.borough.impl.command.OutboxCondition.MarkIs;
import io.borough.testing.BrokenInvariants;
import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

/** The appliers' assertions report the bugs of their callers. */
@UnitTest
class ApplyInvariantsTest extends OpenStore {
  @Test
  void aChangeWithoutTheStoresMonitorBreaksAnInvariant() {
    assertBreaks(() -> store.entries().passOver(1, 1), "without its monitor");
  }

  @Test
  void aFallingMarkBreaksAnInvariantUnlessItsCommandIsRefused() {
    apply(1, moveMark(0, 9), moveMark(8, 5));
    assertBreaks(() -> apply(2, moveMark(9, 5)), "mark goes from 9 to 5");
  }

  private static Command moveMark(long from, long to) {
    return Command.of("receiver", new SetMark("sender", to)).with(new MarkIs("sender", from).toCondition());
  }

  private static void assertBreaks(Runnable code, String message) {
    assertThat(BrokenInvariants.during(code)).singleElement().asString().contains(message);
  }
}
