package io.borough.impl.message;

import static io.borough.testing.Ids.busId;
import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.HandlerMessages.RunPlace;
import io.borough.impl.message.HandlerMessages.StreamDigest;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.RingMessages.JoinRequest;
import io.borough.impl.message.RingMessages.RingChanged;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingBackups;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.MessageType;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * What a node of the last build without feature levels sends and stores, byte by byte, is read here. What this build
 * writes for such a node has the same bytes, and in messages further fields behind them, which that build ignores.
 */
@UnitTest
class EarlierBuildTest {
  private static final String ROW = "000000026e310000000269310000000168000000010000000200000003ffffffff"
      + "0000000000000001000000025550";
  private static final String HELLO = "04000000016201" + ROW + "000000026331" + "00000000" + "01" + "0000000000000007";
  private static final String RING = "030000000162000000026331000000000000000200000001" + ROW
      + "000000020000000000000000000000000000000000000001000000000000000200000000000000010000"
      + "00026e3100000001000000026e310000000001000000000000000000000000000000030000000000000004"
      + "0000000000000001000000026e3100000001000000026e3100000000000000000000000002";

  private static final RingNode OLD =
      new RingNode(nodeId("n1"), "i1", "h", 1, 2, 3, -1, "", 1, NodeState.UP);
  private static final RingNode NEW = OLD.withFeatureLevel(1);

  private static NodeAnnouncement hello(RingNode node) {
    return new NodeAnnouncement(busId("b"), true, node, "c1", List.of(), true, 7);
  }

  private static Ring ring(RingNode founder) {
    return Ring.founded("b", "c1", founder, new UUID(1, 2), 1, () -> new UUID(3, 4)).withRedundancy(2);
  }

  private static WireReader reader(String hex) {
    return new WireReader(HexFormat.of().parseHex(hex));
  }

  private static String hex(WireMessage message) {
    return HexFormat.of().formatHex(WireWriter.bytesOf(message));
  }

  private static String sized(String hex) {
    return HexFormat.of().toHexDigits(hex.length() / 2) + hex;
  }

  @Test
  void anAnnouncementHasTheFeatureLevelAndTheIpLast() {
    WireReader earlier = reader(HELLO);
    NodeAnnouncement.readVersion(earlier);
    assertThat(NodeAnnouncement.readFrom(earlier)).isEqualTo(hello(OLD));
    assertThat(HexFormat.of().formatHex(hello(NEW).toPublishedBytes())).isEqualTo(HELLO + "00000001");
    WireReader withLevel = reader(HELLO + "00000001");
    NodeAnnouncement.readVersion(withLevel);
    assertThat(NodeAnnouncement.readFrom(withLevel)).isEqualTo(hello(NEW));
    String now = HELLO + "00000001" + "00000000" + "00000003" + "3a3a31";
    assertThat(HexFormat.of().formatHex(hello(NEW).withIp("::1").toPublishedBytes())).isEqualTo(now);
    WireReader withIp = reader(now);
    NodeAnnouncement.readVersion(withIp);
    assertThat(NodeAnnouncement.readFrom(withIp)).isEqualTo(hello(NEW).withIp("::1"));
  }

  @Test
  void aRequestToJoinHasTheFeatureLevelBehindTheRow() {
    assertThat(MessageType.JOIN_REQUEST.read(reader(sized(ROW) + "000000026331")))
        .isEqualTo(new JoinRequest(OLD, "c1"));
    assertThat(hex(new JoinRequest(NEW, "c1"))).isEqualTo(sized(ROW + "00000001") + "000000026331");
  }

  /** A former node must be able to read the ring until it is replaced, and to coordinate it. */
  @Test
  void aRingOfTheLowestLevelHasTheFormerBytes() {
    assertThat(Ring.readAsStored(reader(RING))).isEqualTo(ring(OLD));
    assertThat(Ring.readStored(reader(RING))).isEqualTo(ring(OLD.withFeatureLevel(FeatureLevel.OLDEST)));
    assertThat(hex(ring(OLD))).isEqualTo(RING);
    assertThat(hex(ring(OLD).withNode(NEW))).as("whatever its nodes read").isEqualTo(hex(ring(OLD).withNode(OLD)));
  }

  /** Former clients read such a ring in a message; a former node refuses to read it from its disk. */
  @Test
  void aRingOfAHigherLevelHasFieldsBehindTheFormerOnes() {
    String levels = "00000001" + "00000001";
    assertThat(hex(ring(NEW))).isEqualTo(RING + levels);
    assertThat(MessageType.RING_CHANGED.read(reader(sized(RING + levels)))).isEqualTo(new RingChanged(ring(NEW)));
    assertThat(Ring.readAsStored(reader(RING + levels))).isEqualTo(ring(NEW)).isNotEqualTo(ring(OLD));
    assertThatThrownBy(() -> Ring.readStored(reader(RING + levels + "00"))).isInstanceOf(WireFormatException.class);
  }

  /** The next build's ring has fields that nobody here knows, and is refused for its level, not for them. */
  @Test
  void aStoredRingOfALaterLevelIsRefusedByName() {
    String later = RING + HexFormat.of().toHexDigits(FeatureLevel.NEWEST + 1) + "00000009" + "ff".repeat(18);
    assertThatThrownBy(() -> Ring.readStored(reader(later)))
        .hasMessageContaining("start the node with the version that the other nodes run")
        .isInstanceOfSatisfying(RejectedException.class,
            refused -> assertThat(refused.code()).isEqualTo(ErrorCode.FORMAT_TOO_NEW));
  }

  @Test
  void aRingOfALaterLevelKeepsItsPauseAndItsSplitInAMessage() {
    Ring later = busy(FeatureLevel.NEWEST + 1);
    assertThat(Ring.readFrom(reader(hex(later) + "0000" + "ffff"))).isEqualTo(later); // no task settings, no keys
  }

  @Test
  void theFlagOfTaskSettingsEndsARing() {
    Ring flagged = busy(12).withTaskSettings();
    Ring unflagged = busy(12).withEpoch(flagged.epoch());
    assertThat(hex(flagged)).isEqualTo(hex(unflagged) + "01");
    for (Ring each : List.of(flagged, ring(OLD.withFeatureLevel(12)).withTaskSettings().withRedundancy(1))) {
      assertThat(Ring.readStored(reader(hex(each)))).isEqualTo(each.lifted()).returns(true, Ring::hasTaskSettings);
    }
  }

  private static Ring busy(int level) {
    return ring(OLD.withFeatureLevel(level)).withBackups(RingBackups.RESTORED)
        .withSplit(new RingSplit(4, ShardId.of(1), 1L << 63, ShardId.of(2), new UUID(5, 6), RingSplit.State.OPEN, ""));
  }

  /** Such a caller could not read a handler's own failure, and must get one that it knows. */
  @Test
  void aRequestOfAFormerBuildWantsNoRefusals() {
    PayloadParts nothing = new PayloadParts(0, null, Buffer.buffer(), List.of(), List.of());
    HandlerRequest request =
        new HandlerRequest(ShardId.of(1), "p", nothing, Buffer.buffer("id"), true, true, List.of());
    String now = hex(request);
    HandlerRequest earlier =
        (HandlerRequest) MessageType.HANDLER_REQUEST.read(reader(now.substring(0, now.length() - 2)));
    assertThat(earlier.readsRefusals()).isFalse();
    assertThat(earlier.requestId()).isEqualTo(request.requestId());
  }

  /** What an earlier build sends says nothing of the leader, and what it gets it reads up to there. */
  @Test
  void aRequestOfAFormerBuildNamesNoTerm() {
    PayloadParts nothing = new PayloadParts(0, null, Buffer.buffer(), List.of(), List.of());
    HandlerRequest request =
        new HandlerRequest(ShardId.of(1), "p", nothing, Buffer.buffer("id"), true, true, List.of(), 258);
    String now = hex(request);
    assertThat(now).endsWith("02" + "6964" + "01" + "01" + "00000000" + "0000000000000102");
    assertThat(MessageType.HANDLER_REQUEST.read(reader(now))).isEqualTo(request);
    HandlerRequest earlier =
        (HandlerRequest) MessageType.HANDLER_REQUEST.read(reader(now.substring(0, now.length() - 16)));
    assertThat(earlier.term()).isZero();
    assertThat(earlier.readsRefusals()).isTrue();
  }

  /** An earlier build stops reading before them. */
  @Test
  void theDigestsOfARequestsStreamsFollowItsTerm() {
    PayloadParts nothing = new PayloadParts(0, null, Buffer.buffer(), List.of(), List.of());
    HandlerRequest request = new HandlerRequest(ShardId.of(1), "p", nothing, Buffer.buffer("id"), true, true, List.of(),
        0, List.of(new StreamDigest("b", 3, true, Buffer.buffer("x"))));
    assertThat(hex(request)).endsWith("6964" + "01" + "01" + "00000000" + "0000000000000000"
        + "00000001" + "0000000162" + "0000000000000003" + "01" + "0000000178");
    assertThat(MessageType.HANDLER_REQUEST.read(reader(hex(request)))).isEqualTo(request);
  }

  /** An earlier build stops reading before it, and sends none. */
  @Test
  void theFirstOpenRequestOfASessionComesLast() {
    PayloadParts nothing = new PayloadParts(0, null, Buffer.buffer(), List.of(), List.of());
    HandlerRequest request = new HandlerRequest(ShardId.of(1), "p", nothing, Buffer.buffer("id"), false, true,
        List.of(), 0, List.of(), 258);
    String now = hex(request);
    assertThat(now).endsWith("6964" + "00" + "01" + "00000000" + "0000000000000000" + "00000000" + "0000000000000102");
    assertThat(MessageType.HANDLER_REQUEST.read(reader(now))).isEqualTo(request);
    HandlerRequest earlier =
        (HandlerRequest) MessageType.HANDLER_REQUEST.read(reader(now.substring(0, now.length() - 24)));
    assertThat(earlier.firstOpen()).isZero();
  }

  /** An earlier build never gets it, because it needs level 13. */
  @Test
  void theIdleTimeoutOfARequestFollowsItsPrincipalOrTwoEmptyTexts() {
    PayloadParts nothing = new PayloadParts(0, null, Buffer.buffer(), List.of(), List.of());
    HandlerRequest request = new HandlerRequest(ShardId.of(1), "p", nothing, Buffer.buffer("id"), false, true,
        List.of(), 0, List.of(), 7, null, 258);
    assertThat(hex(request)).endsWith("0000000000000007" + "00000000" + "00000000" + "0000000000000102");
    assertThat(MessageType.HANDLER_REQUEST.read(reader(hex(request)))).isEqualTo(request);
  }

  /** A build without the place stops reading before it, and refuses an empty principal before an idle timeout of 0. */
  @Test
  void thePlaceInARunFollowsAnIdleTimeoutThatIsNotZero() {
    PayloadParts nothing = new PayloadParts(0, null, Buffer.buffer(), List.of(), List.of());
    HandlerRequest request = new HandlerRequest(ShardId.of(1), "p", nothing, Buffer.buffer("id"), false, true,
        List.of(), 0, List.of(), 0, null, 0, new RunPlace(3, 258));
    assertThat(hex(request))
        .endsWith("00000000" + "00000000" + "ffffffffffffffff" + "0000000000000003" + "0000000000000102");
    assertThat(MessageType.HANDLER_REQUEST.read(reader(hex(request)))).isEqualTo(request);
  }

  /** An earlier build stops reading after the IP address, and finds no turns. */
  @Test
  void thePatternsOfHandlersFollowAllThatAnEarlierBuildReads() {
    NodeAnnouncement hello = hello(NEW).withHandlers(List.of("a*"));
    String bytes = HELLO + "00000001" + "00000000" + sized("68") + "00000001" + sized("612a");
    assertThat(HexFormat.of().formatHex(hello.toPublishedBytes())).isEqualTo(bytes);
    WireReader wire = reader(bytes);
    NodeAnnouncement.readVersion(wire);
    assertThat(NodeAnnouncement.readFrom(wire)).isEqualTo(hello);
  }
}
