package io.borough.verticles.shard.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.command.Command;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.TaskChange;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which changes of tasks a caller may write, and a full disk takes. */
@UnitTest
class TaskWritesTest {
  private static final int ENTRY_BYTES = 1 << 20;

  @Test
  void onlyACancellationIsADirectWriteAndARemoval() {
    byte[] cancel = Command.of("p", new TaskChange.Cancel("k")).toBytes();
    DirectWriteCheck.check(EncodedCommand.checked(cancel), ENTRY_BYTES);
    assertThat(RemovalCheck.isRemoval(cancel)).isTrue();
    for (TaskChange change : List.of(new TaskChange.Start("k", "n", Buffer.buffer()),
        new TaskChange.StoreOutcome("k", 1, Buffer.buffer()), new TaskChange.NoteFailure("k", 1, false, 1, "", 1))) {
      byte[] command = Command.of("p", change).toBytes();
      assertThat(catchThrowableOfType(BoroughException.class,
          () -> DirectWriteCheck.check(EncodedCommand.checked(command), ENTRY_BYTES)).code())
          .isEqualTo(ErrorCode.FORBIDDEN);
      assertThat(RemovalCheck.isRemoval(command)).isFalse();
    }
  }
}
