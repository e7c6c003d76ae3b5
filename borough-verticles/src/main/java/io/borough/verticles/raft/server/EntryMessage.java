package io.borough.verticles.raft.server;

import io.borough.verticles.shard.write.AppendedEntries;
import io.borough.verticles.shard.write.InFlightEntry;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** An entry of this process as Ratis carries it. Its results stay in this process, so Ratis's reply has no content. */
final class EntryMessage implements Message, AppendedEntries.Appended {
  private final InFlightEntry entry;
  private final ByteString content;
  private volatile TransactionContext transaction;

  /** Encodes an entry with the log's clock. */
  EntryMessage(InFlightEntry entry, long timeMs) {
    this.entry = entry;
    this.content = UnsafeByteOperations.unsafeWrap(entry.encode(timeMs));
  }

  /** Notes the transaction in which Ratis is about to give the entry its term and index. */
  void setTransaction(TransactionContext next) {
    transaction = next;
  }

  @Override
  public ByteString getContent() {
    return content;
  }

  @Override
  public InFlightEntry entry() {
    return entry;
  }

  @Override
  public long index() {
    LogEntryProto logged = transaction.getLogEntry();
    return logged == null ? -1 : logged.getIndex();
  }

  @Override
  public long term() {
    return transaction.getLogEntry().getTerm();
  }
}
