package io.borough.impl.command.outbox;

import io.borough.impl.topology.Arc;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.wire.RecordMessage;
import io.borough.impl.wire.WireFormatException;
import java.util.List;

/**
 * The content of a log entry that raises a shard's floors, and then removes marks that lie below them. A mark that does
 * not lie below its floor stays, so only the floors need to be true.
 *
 * @param receivers the partitions for whose messages the floors are true
 */
public record OutboxSweep(Arc receivers, List<MessageFloor> floors, List<Mark> marks) implements RecordMessage {
  /** Names the mark that a receiver has for a sender. */
  public record Mark(String receiver, String sender) {
    public Mark {
      if (Math.max(receiver.length(), sender.length()) > PartitionHash.MAX_NAME_BYTES) {
        throw new WireFormatException("a mark has a name that is too long for a partition");
      }
    }
  }
}
