package io.borough.verticles.shard.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.command.Command;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.MessageType;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which changes of outboxes a caller may write, and which a full disk takes. */
@UnitTest
class OutboxWritesTest {
  private static final Buffer BYTES = Buffer.buffer("m");
  private static final OutboxChange ARRIVED = new OutboxChange.RemoveArrived("r", 1);
  private static final OutboxChange RETRY = new OutboxChange.EndDeadLetter(1, true);
  private static final OutboxChange DROP = new OutboxChange.EndDeadLetter(1, false);
  private static final List<OutboxChange> ALL = List.of(new OutboxChange.Send("r", BYTES, 0), ARRIVED,
      new OutboxChange.SetMark("s", 1), new OutboxChange.NoteFailure("r", 1, BYTES, 1),
      new OutboxChange.Release("r", 1, 1), new OutboxChange.AddDeadLetter(1, "r", BYTES, BYTES), RETRY, DROP,
      new OutboxChange.SetAside("r", 1, 2));

  private static byte[] command(OutboxChange change) {
    return Command.of("p", change).toBytes();
  }

  @Test
  void aCallerOnlyEndsDeadLetters() {
    assertThat(ALL).<Class<?>>map(OutboxChange::getClass).contains(OutboxChange.class.getPermittedSubclasses());
    for (OutboxChange change : ALL) {
      BoroughException refusal = catchThrowableOfType(BoroughException.class,
          () -> DirectWriteCheck.check(EncodedCommand.checked(command(change)), 1 << 20));
      assertThat(refusal == null ? null : refusal.code()).as("%s", change)
          .isEqualTo(change == RETRY || change == DROP ? null : ErrorCode.FORBIDDEN);
    }
  }

  @Test
  void aWriteFromAnotherNodeIsNeverTheLeadersOwn() {
    byte[] sent = WireWriter.bytesOf(WriteRequest.ofLeader(ShardId.of(1), command(ARRIVED)));

    assertThat(((WriteRequest) MessageType.WRITE_REQUEST.read(new WireReader(sent))).turn()).isZero();
  }

  @Test
  void aFullDiskRemovesArrivedMessagesAndDropsDeadLetters() {
    assertThat(ALL).filteredOn(change -> RemovalCheck.isRemoval(command(change))).containsExactly(ARRIVED, DROP);
  }
}
