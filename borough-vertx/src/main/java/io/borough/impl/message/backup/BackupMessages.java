package io.borough.impl.message.backup;

import io.borough.impl.command.outbox.MessageHold;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.RingBackups;
import io.borough.impl.topology.RingMoments;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec.Added;
import io.borough.impl.wire.RecordCodec.Nullable;
import io.borough.impl.wire.RecordMessage;
import io.borough.info.BackupInfo;
import io.borough.info.BackupSpan;
import java.util.List;
import java.util.UUID;

/** The requests for backups, and the messages by which the node that leads the system shard makes one. */
public sealed interface BackupMessages extends RecordMessage {
  /** Asks for a backup that begins after this request; answered with {@link BackupState}. */
  record BackupRequest() implements BackupMessages {}

  /** Asks how far backups are; answered with {@link BackupState}. */
  record BackupStateRequest() implements BackupMessages {}

  /**
   * How far backups are.
   *
   * @param doneBytes of the running attempt: the bytes that the target has
   * @param totalBytes of the running attempt; 0 until it has its checkpoints
   * @param moments null when the log is not backed up
   */
  record BackupState(RingBackups backups, long doneBytes, long totalBytes, @Added @Nullable RingMoments moments)
      implements BackupMessages {}

  /** Asks for the cluster's complete backups in the target; answered with {@link BackupList}. */
  record BackupListRequest(@Added boolean withSpans) implements BackupMessages {}

  /** Complete backups and, if they were asked for, the spans of the log, both the oldest first. */
  record BackupList(List<BackupInfo> backups, @Added List<BackupSpan> spans) implements BackupMessages {}

  /** Ends the rest of a restored cluster; answered with {@code RingMessages.RingReply}. */
  record ResumeRequest() implements BackupMessages {}

  /**
   * Has the ring apply {@link RingBackups#want}; answered with {@code RingMessages.RingReply}.
   *
   * @param isRequested whether a caller has asked for the backup, and not a schedule
   */
  record WantBackup(boolean isRequested) implements BackupMessages {}

  /** Has the ring apply {@link RingBackups#begin}; answered with {@code RingMessages.RingReply}. */
  record BeginBackup(long number) implements BackupMessages {}

  /** Has the ring apply {@link RingBackups#end}; answered with {@code RingMessages.RingReply}. */
  record EndBackup(RingBackups.Outcome outcome) implements BackupMessages {}

  /** Has the ring apply {@link RingBackups#endCleanup}; answered with {@code RingMessages.RingReply}. */
  record EndCleanup(String failure) implements BackupMessages {}

  /** Asks for a moment that begins after this request; answered with {@link MomentMade} when it can be restored. */
  record MomentRequest() implements BackupMessages {}

  /** The time of a complete moment, since 1970. */
  record MomentMade(long timeMs) implements BackupMessages {}

  /** Has the ring apply {@link RingMoments#begin}; answered with {@code RingMessages.RingReply}. */
  record BeginMoment() implements BackupMessages {}

  /** Has the ring apply {@link RingMoments#end}; answered with {@code RingMessages.RingReply}. */
  record EndMoment(RingBackups.Outcome outcome, long first, List<RingMoments.LogPosition> positions)
      implements BackupMessages {}

  /** Asks a shard's leader to log a step of a hold; may be repeated. Answered with {@link MessagesHeld}. */
  record HoldMessages(ShardId shard, MessageHold hold) implements BackupMessages {}

  /**
   * The result of a step of a hold.
   *
   * @param index of the step's entry; -1 when the hold had lapsed or was replaced
   * @param position null when the leader has opened its store since that entry
   * @param arc of the leader's store, at that entry or later; null when the store knows none
   */
  record MessagesHeld(long index, @Added @Nullable MessageHold.Position position, @Added @Nullable Arc arc)
      implements BackupMessages {}

  /**
   * Asks a node for a checkpoint of its replica, or for a part of its log; answered with {@link Checkpointed}, or with
   * {@code COMPACTED} when the replica lacks some of the entries.
   *
   * @param backup the id of the attempt
   * @param index the entry that the checkpoint must have, or the last of the log
   * @param first the first entry of the log; 0 for a checkpoint
   */
  record CutShard(String backup, ShardId shard, UUID groupId, long index, @Added long first)
      implements BackupMessages {}

  /** Has this node's Raft put the files of a {@link CutShard} into a new folder. */
  record CheckpointRequest(CutShard cut, String folder) implements BackupMessages {}

  /** What the store had applied at least when its checkpoint was made. */
  record Checkpointed(long term, long index, long revision) implements BackupMessages {}

  /**
   * Has a node upload its checkpoints of an attempt, and keeps it from abandoning them. Repeated until the reply, an
   * {@link UploadState}, has the files.
   *
   * @param ofLog whether the parts of logs are meant, which are uploaded beside the checkpoints
   */
  record UploadRequest(String backup, @Added boolean ofLog) implements BackupMessages {}

  /**
   * How far a node's upload is.
   *
   * @param steps grows for as long as the node gets on
   * @param files of all its checkpoints once the target has them; null until then
   */
  record UploadState(long doneBytes, long totalBytes, long steps, @Nullable List<BackupFile> files)
      implements BackupMessages {}

  /** Has a node delete its checkpoints or its logs of an attempt that has ended; answered with {@code Ack}. */
  record AbandonUpload(String backup, @Added boolean ofLog) implements BackupMessages {}

  /**
   * A file of a shard's checkpoint.
   *
   * @param name in the checkpoint
   * @param object its name in the target
   * @param sha256 in hexadecimal digits
   */
  record BackupFile(ShardId shard, String name, String object, long bytes, String sha256) {}
}
