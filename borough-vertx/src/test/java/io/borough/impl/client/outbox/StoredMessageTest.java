package io.borough.impl.client.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.client.task.TaskCallbacks;
import io.borough.impl.command.Cause;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.HandlerMessages.PayloadHeader;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.spi.TypedTasks.Callback;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Outboxes are read for ever: these bytes must be read by every later version, and be written by this one. */
@UnitTest
class StoredMessageTest {
  private static final HandlerRefusal WHY = new HandlerRefusal(409, "N", "t", "{}");
  private static final String WHY_BYTES = " 00000199 00000001 4e 00000001 74";
  private static final String REFUSAL_BYTES = " 0000000000000102" + WHY_BYTES + " 00000002 7b7d";
  private static final PayloadParts PAYLOAD =
      new PayloadParts(2, "", Buffer.buffer("m"), List.of(new PayloadHeader("h", "v")), List.of());
  private static final String PAYLOAD_BYTES =
      " 00000002 00000000 00000001 6d 00000001 00000001 68 00000001 76 00000000";

  private static Buffer hex(String text) {
    return Buffer.buffer(HexFormat.of().parseHex(text.replace(" ", "")));
  }

  @Test
  void aMessageIsTheseBytes() {
    Map.of(new StoredMessage(PAYLOAD, null, null, 0, null, null), "01" + PAYLOAD_BYTES + " 00 00",
        new StoredMessage(PAYLOAD, null, null, 258, null, null), "01" + PAYLOAD_BYTES + " 00 00 0000000000000102",
        new StoredMessage(PAYLOAD, PAYLOAD, new StoredMessage.Refusal(258, WHY, null), 0, null, null),
        "01" + PAYLOAD_BYTES + " 01" + PAYLOAD_BYTES + " 01" + REFUSAL_BYTES + " ffffffff")
        .forEach((message, bytes) -> {
          assertThat(message.toBuffer()).isEqualTo(hex(bytes));
          assertThat(StoredMessage.of(hex(bytes))).isEqualTo(message);
        });
  }

  @Test
  void aStoredMessageHasThisId() {
    assertThat(StoredMessage.of(hex("01" + PAYLOAD_BYTES + " 00 00")).id("a", 1_024))
        .isEqualTo("ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e720000000000000400");
    assertThat(new StoredMessage(PAYLOAD, null, null, 258, null, null).with(null).id("a", 1_024))
        .isEqualTo("3467fb5e9bda5476df405a1e824dd33edb9b42b5e1622ec70000000000000400");
  }

  @Test
  void aMessageWithACauseIsTheseBytesAndHasThisIdWhateverItsNumber() {
    StoredMessage message = new StoredMessage(PAYLOAD, null, null, 258, null, null).causedBy(new Cause(1, 2));
    Buffer bytes = hex("01" + PAYLOAD_BYTES + " 00 00 0000000000000102 ffffffff 0000000000000001 0000000000000002");
    assertThat(message.toBuffer()).isEqualTo(bytes);
    assertThat(StoredMessage.of(bytes).id("a", 1_024)).isEqualTo(message.id("a", 2_048))
        .isEqualTo("fc964efac95c57627c59123dc62d7e5287ad04a4ccaf14aabc9a4e238a9da05b");
    assertThat(message.with(null).cause()).isEqualTo(new Cause(0x46db2df795e34e10L, 0xb52956a4855915d9L));
  }

  @Test
  void anAnswerIsTheseBytes() {
    StoredMessage message = new StoredMessage(PAYLOAD, null, null, 258, null, new Cause(1, 2),
        new StoredQuestion("b", 3, TaskCallbacks.NONE.with(true, new Callback("m", true, Buffer.buffer("[1]")))));
    Buffer bytes = hex("01" + PAYLOAD_BYTES + " 00 00 0000000000000102 ffffffff 0000000000000001 0000000000000002"
        + " 00000001 62 0000000000000003 ffffffff 00000001 6d 01 00000003 5b315d ffffffff");
    assertThat(message.toBuffer()).isEqualTo(bytes);
    assertThat(StoredMessage.of(bytes)).isEqualTo(message);
  }

  @Test
  void theRefusalOfADeadLetterIsTheseBytes() {
    StoredMessage.Refusal refusal = new StoredMessage.Refusal(258, WHY, "u");
    Buffer bytes = hex("01" + REFUSAL_BYTES + " 00000001 75");

    assertThat(refusal.toBuffer()).isEqualTo(bytes);
    assertThat(StoredMessage.Refusal.of(bytes)).isEqualTo(refusal);
  }

  @Test
  void aFailureIsTheseBytes() {
    DeliveryFailure failure = new DeliveryFailure(258, 3, "x", WHY);
    Buffer bytes = hex("0000000000000102 00000003 00000001 78 01 00000015" + WHY_BYTES + " 01 00000002 7b7d");

    assertThat(failure.toBuffer()).isEqualTo(bytes);
    assertThat(DeliveryFailure.of(bytes)).isEqualTo(failure);
  }

  /** A node of another release would count the waits as attempts, and give the message up. */
  @Test
  void aWaitIsStoredWithTheseWords() {
    assertThat(DeliveryFailure.asWait("x")).isEqualTo("the message waits for its receiver: x");
    assertThat(DeliveryFailure.asWait(DeliveryFailure.waitingFor("x"))).isEqualTo("the message waits for x");
    assertThat(new DeliveryFailure(1, 1, "the message waits for x", null).isWait()).isTrue();
    assertThat(new DeliveryFailure(1, 1, "x: the message waits for y", null).isWait()).isFalse();
  }
}
