package io.borough.impl.message;

import static io.borough.testing.Ids.nodeId;
import static io.borough.testing.Ids.nodeIds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.command.WriteId;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.BundleReply;
import io.borough.impl.message.RaftMessages.BundleRequest;
import io.borough.impl.message.RaftMessages.BundledFailure;
import io.borough.impl.message.RaftMessages.ConfirmTerms;
import io.borough.impl.message.RaftMessages.InfoReply;
import io.borough.impl.message.RaftMessages.LeadershipClaim;
import io.borough.impl.message.RaftMessages.ReplicaStatus;
import io.borough.impl.message.RaftMessages.TermsConfirmed;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.RingMessages.MoveCompleted;
import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.message.StorageMessages.CompactRequest;
import io.borough.impl.message.StorageMessages.PropertyReply;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanNext;
import io.borough.impl.message.StorageMessages.ScanOpen;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.message.StorageMessages.SizeRequest;
import io.borough.impl.message.StreamMessages.StreamCredit;
import io.borough.impl.message.StreamMessages.StreamData;
import io.borough.impl.message.StreamMessages.StreamEnd;
import io.borough.impl.message.StreamMessages.StreamReset;
import io.borough.impl.message.outbox.OutboxListMessages.DeadLettersPage;
import io.borough.impl.message.outbox.OutboxListMessages.DeadLettersRequest;
import io.borough.impl.message.outbox.OutboxListMessages.ListedLetter;
import io.borough.impl.message.outbox.OutboxListMessages.ListedMessage;
import io.borough.impl.message.outbox.OutboxListMessages.ListedOutbox;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxPage;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxPlace;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxRequest;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxesPage;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxesRequest;
import io.borough.impl.message.outbox.OutboxMessages.Deliver;
import io.borough.impl.message.outbox.OutboxMessages.Delivered;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.MessageType;
import io.borough.impl.wire.RecordCodec;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.testing.Trials;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@UnitTest
class MessageFormatTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final String NUMBERS =
      """
      ACK 1, NODE_ANNOUNCEMENT 3, LEADER_HINT 4, JOIN_REQUEST 10, GET_NEWER_RING 11, RING_REPLY 12, RING_CHANGED 13,
      MOVE_COMPLETED 14, READ_RING 15, LEAVE_REQUEST 16, REPLICA_DELETED 17, REPLICA_LOST 18, BOOTSTRAP_REQUEST 19,
      PREPARE_REPLICA 20, OPEN_GROUP 30, CHANGE_GROUP 31, TRANSFER_LEADER 32, GROUPS_REQUEST 33, GROUPS_REPLY 34,
      REPLICA_REQUEST 35, GROUP_STATE 36, CONFIRM_TERMS 37, TERMS_CONFIRMED 38, CLOSE_GROUP 39, WRITE_REQUEST 40,
      WRITE_REPLY 41, READ_REQUEST 42, READ_REPLY 43, SCAN_OPEN 44, SCAN_PAGE 45, SCAN_NEXT 46, SCAN_CLOSE 47,
      SNAPSHOT_PARTS_REQUEST 48, SNAPSHOT_PARTS_REPLY 49, INFO_REQUEST 50, INFO_REPLY 51, SIZE_REQUEST 52,
      SIZE_REPLY 53, PROPERTY_REQUEST 54, PROPERTY_REPLY 55, COMPACT_REQUEST 56, DIGESTS_REQUEST 57, DIGESTS_REPLY 58,
      REPLICA_DIVERGED 59, HANDLER_REQUEST 60, HANDLER_REPLY 61, PAUSE_REQUESTS 62, PRE_VOTE_REQUEST 63, DISK_FULL 64,
      BEGIN_TURN 65, TURN_BEGUN 66, END_TURN 67,
      STORED_REPLY_REQUEST 68, REPEATED_REQUEST 69, REACH_REQUEST 78, REACH_REPLY 79,
      STREAM_DATA 70, STREAM_CREDIT 71, STREAM_END 72, STREAM_RESET 73,
      READ_TURN_REQUEST 74, CONFIRM_READS 75, READS_CONFIRMED 76, TURN_OUTCOME_REQUEST 77, HANDLER_REFUSAL 80,
      PURGE_REQUEST 220, PURGE_STATE 221, WANT_ENTRY 222,
      STORED_MARKS_REQUEST 244, STORED_MARKS 245, FLOOR_REQUEST 246, FLOOR_PAGE 247,
      MIGRATE_REQUEST 148, MIGRATE_REPLY 149,
      FIRE_TIMER 85, TIMER_FIRED 86, DUE_TIMERS_REQUEST 87, DUE_TIMERS 88, STORED_TIMER_REQUEST 89, TIMERS_REQUEST 90,
      OLDEST_TIMERS_REQUEST 252, OLDEST_TIMERS 253, PARTITIONS_REQUEST 91, PARTITIONS_PAGE 92,
      BUNDLE_REQUEST 93, BUNDLE_REPLY 94, HELD_RESULT_REQUEST 95,
      WAIT_PROBE 100, WAIT_REPORT 101, WITHDRAW_CALLS 102, HELD_WRITE_REQUEST 103, HELD_WRITE_REPLY 104,
      OUTBOX_REQUEST 136, OUTBOX_PAGE 137, DEAD_LETTERS_REQUEST 138, DEAD_LETTERS_PAGE 139, OUTBOXES_REQUEST 140,
      OUTBOXES_PAGE 141, QUEUE_AGES_REQUEST 142, QUEUE_AGES 143, PENDING_REQUEST 144, PENDING_PAGE 145,
      SCHEDULES_REQUEST 230, SCHEDULES_PAGE 231, NAME_LOADS_REQUEST 232, NAME_LOADS 233, SLOT_EXCHANGE 238,
      SLOT_REPORT 239, NOTE_TASK_SETTINGS 234,
      DELIVER 110, DELIVERED 111, MARKS_REQUEST 112, MARKS 113, BATCHES_REQUEST 114, BATCHES 115, QUEUES_REQUEST 116,
      QUEUES 117, DUE_MESSAGES_REQUEST 118, DUE_MESSAGES 119, RELEASE_DUE 190, DUE_RELEASED 191,
      DUE_TASKS_REQUEST 120, DUE_TASKS 121, END_TASK 122, TASK_TURN_ENDED 123, FIND_TASK 124, FOUND_TASK 125,
      TASKS_REQUEST 126, TASKS_PAGE 127, STORED_TASKS_REQUEST 128, STORED_TASKS 129,
      BACKUP_REQUEST 150, BACKUP_STATE_REQUEST 151, BACKUP_STATE 152, BACKUP_LIST_REQUEST 153, BACKUP_LIST 154,
      RESUME_REQUEST 155, WANT_BACKUP 156, BEGIN_BACKUP 157, END_BACKUP 158, HOLD_MESSAGES 159, MESSAGES_HELD 160,
      CUT_SHARD 161, CHECKPOINT_REQUEST 162, CHECKPOINTED 163, UPLOAD_REQUEST 164, UPLOAD_STATE 165, ABANDON_UPLOAD 166,
      END_CLEANUP 167, MOMENT_REQUEST 224, MOMENT_MADE 225, BEGIN_MOMENT 226, END_MOMENT 227, EXPORT_OPEN 170,
      ERASURES_REQUEST 171, ERASURE_LIST 172, STORED_ERASURES_REQUEST 173, STORED_ERASURES 174, LOG_ERASURE_STEP 175,
      LOG_SEARCH_ARC 179,
      CHECK_ROOM 199, SPLIT_REQUEST 200, PREPARE_SEED 201, END_SPLIT 202,
      FEED_POLL 180, FEED_PAGE 181, FEED_HEAD_REQUEST 182, FEED_HEAD 183, FEED_SNAPSHOT_OPEN 184,
      RECENT_WRITES_REQUEST 240, RECENT_WRITES 241,
      STATUS_REQUEST 185, STATUS_REPLY 186, CLOCK_LAG_REQUEST 242, CLOCK_LAG_REPLY 243
      """;

  /** A changed number would make a node of another build take one message for another. */
  @Test
  void numbersNeverChange() {
    assertThat(Stream.of(MessageType.values()).map(type -> type.name() + " " + type.number()))
        .containsExactlyInAnyOrder(NUMBERS.trim().split("\\s*,\\s*"));
  }

  /** A message without a type is found out by the first node that sends it. */
  @Test
  void everyMessageHasAType() {
    assertThat(MessageSamples.messages()).hasSameSizeAs(MessageType.values())
        .allSatisfy(message -> assertThat(MessageType.of(message.asSubclass(WireMessage.class))).isNotNull());
  }

  /** A field that is written and not read, or in another order, would show as another value at the other node. */
  @ParameterizedTest
  @EnumSource(MessageType.class)
  void everyMessageComesBack(MessageType type) {
    WireMessage message = MessageSamples.of(type);
    assertThat(MessageType.of(message)).isSameAs(type);
    assertThat(MessageType.of(type.number())).isSameAs(type);
    byte[] bytes = WireWriter.bytesOf(message);
    WireMessage read = read(type, bytes);
    assertThat(WireWriter.bytesOf(read)).isEqualTo(bytes);
    if (!(message instanceof WriteRequest || message instanceof BundleRequest)) { // an array is equal to itself alone
      assertThat(read).isEqualTo(message);
    }
  }

  /** Nothing is left out of what has no value. */
  @Test
  void absentFieldsComeBackAbsent() {
    for (WireMessage message : List.of(
        new ReadReply(List.of(new ReadResult(null, 0))),
        new ScanPage(1, List.of(new ScanEntry(null, null, 1)), true),
        new RingReply(null),
        new PropertyReply(null),
        new InfoReply(null, 3, List.of()),
        new ScanNext(1, null),
        new ScanOpen(SHARD, true, "p", Buffer.buffer(), null, false, -1, true, true, 10, false, 0, false),
        new SizeRequest(SHARD, "p", Buffer.buffer(), null),
        new CompactRequest(SHARD, "p", Buffer.buffer(), null),
        new HandlerReply(new PayloadParts(1, null, Buffer.buffer(), List.of(), List.of())))) {
      assertThat(read(MessageType.of(message), WireWriter.bytesOf(message))).isEqualTo(message);
    }
  }

  /** Nodes of two versions talk to each other while a cluster is upgraded. */
  @Test
  void messagesAreTheseBytes() {
    assertBytes(new Ack(), "");
    assertBytes(new LeaderHint(ShardId.of(3), nodeId("n1"), 258), "00000003 00000002 6e31 0000000000000102");
    assertBytes(new WriteRequest(ShardId.of(2), null, new byte[] {7, 8}), "00000002 00 00000002 0708 00");
    assertBytes(new WriteRequest(ShardId.of(2), new WriteId(new UUID(1, 2), 4, 3), new byte[] {7}),
        "00000002 01 0000000000000001 0000000000000002 0000000000000004 0000000000000003 00000001 07 00");
    assertBytes(new WriteRequest(ShardId.of(2), null, new byte[] {7}).ofUpload(true), "00000002 00 00000001 07 01");
    assertBytes(new RaftMessages.WriteReply(5, true), "0000000000000005 01");
    assertBytes(new BundleRequest(SHARD, new WriteId(new UUID(1, 2), 4, 3), List.of(new byte[] {7}, new byte[] {8})),
        "00000001 0000000000000001 0000000000000002 0000000000000004 0000000000000003"
        + " 00000002 00000001 07 00000001 08");
    assertBytes(new BundleReply(List.of(258L, 0L), List.of(new BundledFailure(1, 205, "a"))),
        "00000002 0000000000000102 0000000000000000 00000001 00000001 000000cd 00000001 61");
    assertBytes(new ReadRequest(SHARD, true, "p", List.of(Buffer.buffer("k"), Buffer.buffer())),
        "00000001 01 00000001 70 00000002 00000001 6b 00000000");
    assertBytes(new ReadReply(List.of(new ReadResult(Buffer.buffer("v"), 5), new ReadResult(null, 0))),
        "00000002 00000001 76 0000000000000005 ffffffff 0000000000000000");
    assertBytes(new ReadReply(List.of(new ReadResult(Buffer.buffer("v"), 5, 258))),
        "00000001 00000001 76 0000000000000005 00000001 0000000000000102");
    assertBytes(new ScanPage(1, List.of(new ScanEntry(null, Buffer.buffer("v"), 5, 258)), true),
        "0000000000000001 00000001 ffffffff 00000001 76 0000000000000005 01 00000001 0000000000000102");
    assertBytes(new StreamData(9, 1, Buffer.buffer("x")), "0000000000000009 0000000000000001 00000001 78");
    assertBytes(new StreamCredit(9, 65_536), "0000000000000009 0000000000010000");
    assertBytes(new StreamEnd(9, 4), "0000000000000009 0000000000000004");
    assertBytes(new StreamReset(9, true, 210, "no"), "0000000000000009 01 000000d2 00000002 6e6f 00");
    assertBytes(new ConfirmTerms(List.of(new LeadershipClaim(new UUID(1, 2), 3))),
        "00000001 00000018 0000000000000001 0000000000000002 0000000000000003");
    assertBytes(new InfoReply(null, 3, List.of()), "00 0000000000000003 00000000");
    assertBytes(new InfoReply(nodeId("n1"), 3, List.of(new ReplicaStatus(nodeId("n1"), RaftRole.CLOSED, 2, -1))),
        "01 00000002 6e31"
        + "0000000000000003 00000001 00000020 00000002 6e31 00000006 434c4f534544 0000000000000002 ffffffffffffffff");
  }

  /** A role travels by its name, so that a renamed one would be unknown to nodes of another build. */
  @Test
  void rolesHaveTheseNames() {
    assertThat(Stream.of(RaftRole.values()).map(RaftRole::name))
        .containsExactly("LEADER", "FOLLOWER", "CANDIDATE", "LEARNER", "CLOSED", "UNREACHABLE");
  }

  @Test
  void deliveriesAndListsOfOutboxesAreTheseBytes() {
    DeliveryFailure failure = new DeliveryFailure(258, 3, "x", null);
    String failureBytes = " 00000012 0000000000000102 00000003 00000001 78 00";
    Buffer message = Buffer.buffer("m");
    assertBytes(new Deliver(SHARD, "r", List.of(new QueuedMessage("s", 258, message, failure))),
        "00000001 00000001 72 00000001 00000029 00000001 73 0000000000000102 00000001 6d 01" + failureBytes);
    assertBytes(new Delivered(List.of(true, false), List.of(failure), List.of(258L, 0L)),
        "00000002 01 00 00000001" + failureBytes + " 00000002 0000000000000102 0000000000000000");
    OutboxPlace place = new OutboxPlace(true, "r", 258);
    String placeBytes = " 0000000e 01 00000001 72 0000000000000102";
    assertBytes(new OutboxRequest(SHARD, "p", place, 9), "00000001 00000001 70 01" + placeBytes + " 00000009");
    assertBytes(new OutboxPage(List.of(new ListedMessage(place, message, 7, failure, 8)), true), "00000001 0000003e"
        + placeBytes + " 00000001 6d 0000000000000007 01" + failureBytes + " 0000000000000008 01");
    assertBytes(new DeadLettersRequest(SHARD, "p", 258, 9), "00000001 00000001 70 0000000000000102 00000009");
    assertBytes(new DeadLettersPage(List.of(new ListedLetter("r", message, Buffer.buffer("n"))), false),
        "00000001 0000000f 00000001 72 00000001 6d 00000001 6e 00");
    assertBytes(new OutboxesRequest(SHARD, 2, "a", "p", true, 7, 9, 5L),
        "00000001 0000000000000002 01 00000001 61 00000001 70 01 0000000000000007 00000009 01 0000000000000005");
    assertBytes(new OutboxesPage(SHARD, List.of(new ListedOutbox("p", 2, 3, 4, 5)), null, 6L), "00000001 00000001"
        + " 0000001d 00000001 70 0000000000000002 00000003 00000004 0000000000000005 00 01 0000000000000006");
  }

  private static void assertBytes(WireMessage message, String hex) {
    assertThat(WireWriter.bytesOf(message)).as(message.toString())
        .isEqualTo(HexFormat.of().parseHex(hex.replace(" ", "")));
  }

  /** What comes from the network is not trusted: it is read or refused, at once and in little memory. */
  @Test
  void garbageIsRefused() {
    Trials.run(1_000, values -> {
      MessageType type = values.oneOf(MessageType.values());
      byte[] garbage = values.bytes();
      readOrRefuse(type, garbage);
    });
  }

  /** See above, closer to what is meant. */
  @Test
  void damagedMessagesAreReadOrRefused() {
    Trials.run(1_000, values -> {
      MessageType type = values.oneOf(MessageType.values());
      int where = values.between(0, 10_000);
      byte with = values.int8();
      byte[] bytes = WireWriter.bytesOf(MessageSamples.of(type));
      if (bytes.length == 0) {
        return;
      }
      byte[] damaged = bytes.clone();
      damaged[where % bytes.length] = with;
      readOrRefuse(type, damaged);
      byte[] cut = Arrays.copyOf(bytes, where % bytes.length);
      if (hasAddedFields(type)) { // what ends before these is a message of an earlier build
        readOrRefuse(type, cut);
      } else {
        assertThatThrownBy(() -> read(type, cut)).isInstanceOf(WireFormatException.class);
      }
    });
  }

  private static boolean hasAddedFields(MessageType type) {
    RecordComponent[] components = MessageSamples.of(type).getClass().getRecordComponents();
    return List.of(MessageType.NODE_ANNOUNCEMENT, MessageType.READ_REPLY, MessageType.SCAN_PAGE,
        MessageType.HANDLER_REQUEST, MessageType.REPEATED_REQUEST, MessageType.READ_TURN_REQUEST,
        MessageType.WRITE_REQUEST, MessageType.WRITE_REPLY).contains(type)
        || components != null
        && Arrays.stream(components).anyMatch(component -> component.isAnnotationPresent(RecordCodec.Added.class));
  }

  /** An earlier build's report, without what a later one added. */
  @Test
  void aReportOfAnEarlierBuildIsRead() {
    byte[] now = WireWriter.bytesOf(new MoveCompleted(SHARD, 2, nodeIds("a"), true));
    byte[] earlier = Arrays.copyOf(now, now.length - 1);
    assertThat(read(MessageType.MOVE_COMPLETED, earlier)).isEqualTo(new MoveCompleted(SHARD, 2, nodeIds("a"), false));
  }

  /** An earlier build's voter says nothing of its clock. */
  @Test
  void aConfirmationOfAnEarlierBuildIsRead() {
    byte[] now = WireWriter.bytesOf(new TermsConfirmed(List.of(true), 7));
    byte[] earlier = Arrays.copyOf(now, now.length - Long.BYTES);
    assertThat(read(MessageType.TERMS_CONFIRMED, earlier)).isEqualTo(new TermsConfirmed(List.of(true), 0));
  }

  /**
   * Clients may be older than all data nodes, and then know no expiries. The fields are read here as builds without
   * feature levels read them: a value after one that expires must not be another one.
   */
  @Test
  void aClientOfAnEarlierBuildReadsWhatExpires() {
    Buffer first = Buffer.buffer("first");
    Buffer second = Buffer.buffer("second");
    WireReader reply = new WireReader(WireWriter.bytesOf(
        new ReadReply(List.of(new ReadResult(first, 5, 258), new ReadResult(second, 6)))));
    assertThat(reply.list(wire -> new ReadResult(wire.nullableBuffer(), wire.int64())))
        .containsExactly(new ReadResult(first, 5), new ReadResult(second, 6));
    WireReader page = new WireReader(WireWriter.bytesOf(
        new ScanPage(1, List.of(new ScanEntry(first, first, 5, 258), new ScanEntry(second, second, 6)), true)));
    assertThat(page.int64()).isEqualTo(1);
    assertThat(page.list(wire -> new ScanEntry(wire.nullableBuffer(), wire.nullableBuffer(), wire.int64())))
        .containsExactly(new ScanEntry(first, first, 5), new ScanEntry(second, second, 6));
    assertThat(page.bool()).isTrue();
  }

  /** The first builds of feature level 1 put an expiry behind the revision's complement. */
  @Test
  void expiriesOfAnEarlierBuildAreRead() {
    byte[] reply = HexFormat.of().parseHex(
        "00000002 00000001 76 fffffffffffffffa 0000000000000102 ffffffff 0000000000000000".replace(" ", ""));
    assertThat(read(MessageType.READ_REPLY, reply)).isEqualTo(
        new ReadReply(List.of(new ReadResult(Buffer.buffer("v"), 5, 258), new ReadResult(null, 0))));
    byte[] page = HexFormat.of().parseHex(
        "0000000000000001 00000001 ffffffff 00000001 76 fffffffffffffffa 0000000000000102 01".replace(" ", ""));
    assertThat(read(MessageType.SCAN_PAGE, page)).isEqualTo(
        new ScanPage(1, List.of(new ScanEntry(null, Buffer.buffer("v"), 5, 258)), true));
  }

  @Test
  void aWriteOfAnEarlierBuildBelongsToNoUploadAndItsReplyAsksNobodyToYield() {
    WriteRequest write =
        (WriteRequest) read(MessageType.WRITE_REQUEST, HexFormat.of().parseHex("00000002000000000101"));
    assertThat(write.command()).containsExactly(1);
    assertThat(write.isOfUpload()).isFalse();
    assertThat(read(MessageType.WRITE_REPLY, HexFormat.of().parseHex("0000000000000005")))
        .isEqualTo(new RaftMessages.WriteReply(5, false));
  }

  /** A later build appends a field to a message: this build reads the fields that it knows. */
  @ParameterizedTest
  @EnumSource(MessageType.class)
  void bytesAfterTheLastFieldAreIgnored(MessageType type) {
    byte[] bytes = WireWriter.bytesOf(MessageSamples.of(type));
    WireReader wire = new WireReader(Arrays.copyOf(bytes, bytes.length + 5));
    assertThat(WireWriter.bytesOf(type.read(wire))).isEqualTo(bytes);
    assertThat(wire.remaining()).isEqualTo(5);
  }

  /** A number that nobody knows is a newer node's message. */
  @Test
  void unknownNumbersAreRefused() {
    for (int number : new int[] {-1, 0, 255, 256, 100_000}) {
      assertThatThrownBy(() -> MessageType.of(number)).isInstanceOf(WireFormatException.class);
    }
  }

  private static void readOrRefuse(MessageType type, byte[] bytes) {
    try {
      assertThat(MessageType.of(read(type, bytes))).isSameAs(type);
    } catch (WireFormatException refused) {
      assertThat(refused).hasMessageMatching("(?s).+");
    }
  }

  private static WireMessage read(MessageType type, byte[] bytes) {
    WireReader wire = new WireReader(bytes);
    WireMessage message = type.read(wire);
    wire.end();
    return message;
  }
}
