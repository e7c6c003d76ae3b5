package io.borough.verticles.actor.reply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.ServiceActor;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadHeader;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.HandlerMessages.StreamDigest;
import io.borough.impl.message.HandlerMessages.StreamRef;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes of stored replies, which this release and earlier ones read from each other. */
@UnitTest
class StoredReplyTest {
  /** What a release without fingerprints stores for {@code request("{\"n\":5}")}: version, checksum and reply. */
  private static final String WITHOUT_FINGERPRINT =
      "01" + "000000003699b5a2" + "00000002" + "00000000" + "000000026f6b" + "00000000" + "00000000";

  private static HandlerRequest request(String json) {
    PayloadParts payload = new PayloadParts(BodyCodec.KIND_JSON_OBJECT, "", Buffer.buffer(json),
        List.of(new PayloadHeader(ServiceActor.METHOD, "add")), List.of(new StreamRef("body", 1)));
    return new HandlerRequest(ShardId.of(1), "p", payload, Buffer.buffer("id"), true, true, List.of());
  }

  @Test
  void aReplyWithoutAFingerprintIsReplayedForItsRequestAlone() {
    Buffer stored = Buffer.buffer(HexFormat.of().parseHex(WITHOUT_FINGERPRINT));
    StoredReply.Replay replay = StoredReply.replay(request("{\"n\":5}"), stored, 4);
    assertThat(replay.reply().payload().body()).hasToString("ok");
    assertThat(replay.streams()).isEmpty();
    assertThatThrownBy(() -> StoredReply.replay(request("{\"n\":500}"), stored, 4)).hasMessageContaining("the same id");
  }

  /** A release without fingerprints has read each decimal as a double, and sent {@code 12.30} as {@code 12.3}. */
  @Test
  void aReplyWithoutAFingerprintIsReplayedForDecimalsAsTheyWereWritten() {
    Buffer stored = Buffer.buffer(HexFormat.of().parseHex(WITHOUT_FINGERPRINT.replace("3699b5a2", "90b4e8c6")));
    assertThat(StoredReply.replay(request("{\"n\":12.30}"), stored, 4).reply().payload().body()).hasToString("ok");
    assertThatThrownBy(() -> StoredReply.replay(request("{\"n\":12.4}"), stored, 4)).hasMessageContaining("same id");
  }

  @Test
  void theFingerprintFollowsWhatEarlierReleasesRead() {
    PayloadParts reply = new PayloadParts(BodyCodec.KIND_STRING, "", Buffer.buffer("ok"), List.of(), List.of());
    List<StreamDigest> read = List.of(new StreamDigest("body", 3, false, Buffer.buffer("x")));
    assertThat(HexFormat.of().formatHex(StoredReply.of(request("{\"n\":5}"), read, reply, 1).reply().getBytes()))
        .isEqualTo(WITHOUT_FINGERPRINT + "00000020" + "145064ce084a42c55bc004267a5cc2848a0062208eaa1a1692a3a1e90e3c3a4a"
            + "00000001" + "00000004626f6479" + "0000000000000003" + "00" + "0000000178");
  }
}
