package io.borough.impl.client.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Principal;
import io.borough.error.RejectedException;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.Command.Mutation.SetTimer;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireWriter;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A principal's bounds, and its bytes, which follow all that a client of level 10 reads. */
@UnitTest
class PrincipalTest {
  private static final Principal ADA = Principal.of("ada", JsonObject.of("a", 1));
  private static final String NAME = " 00000003 616461";
  private static final PayloadParts PAYLOAD = StoredTimer.of(null, 0).payload();

  private static Buffer followed(Buffer anonymous, String hex) {
    return anonymous.copy().appendBytes(HexFormat.of().parseHex(hex.replace(" ", "")));
  }

  @Test
  void aNameAndClaimsAreBounded() {
    assertThat(Principal.of("é".repeat(128)).name()).hasSize(128);
    for (String name : new String[] {null, "", "é".repeat(129), "a\nb", "\ud800"}) {
      assertThatThrownBy(() -> Principal.of(name)).isInstanceOf(RejectedException.class).hasMessageContaining("name");
    }
    for (JsonObject claims : new JsonObject[] {null, JsonObject.of("a", "x".repeat(8_192))}) {
      assertThatThrownBy(() -> Principal.of("ada", claims)).hasMessageContaining("claims");
    }
  }

  @Test
  void claimsCannotBeChangedAndAreNotLogged() {
    ADA.claims().clear();
    assertThat(ADA.claims()).isEqualTo(JsonObject.of("a", 1));
    assertThat(ADA).hasToString("ada");
  }

  @Test
  void optionsCopyThePrincipalAndTheirJsonNeitherShowsNorSetsIt() {
    RequestOptions options = new RequestOptions().setPrincipal(ADA).setRequestId("k").setRequestId(null);
    assertThat(new RequestOptions(options).getPrincipal()).isEqualTo(ADA);
    assertThat(options.toJson()).isEqualTo(new RequestOptions().toJson());
    assertThatThrownBy(() -> new RequestOptions(JsonObject.of("principal", "ada"))).hasMessageContaining("no such");
  }

  @Test
  void aRequestEndsWithTheNameAndTheClaims() {
    HandlerRequest anonymous = new HandlerRequest(ShardId.of(1), "p", PAYLOAD, Buffer.buffer(), false, true, List.of());
    HandlerRequest request =
        new HandlerRequest(ShardId.of(1), "p", PAYLOAD, Buffer.buffer(), false, true, List.of(), 0, List.of(), 0, ADA);
    assertThat(Buffer.buffer(WireWriter.bytesOf(request))).isEqualTo(followed(Buffer.buffer(WireWriter.bytesOf(
        anonymous)), "00000000 0000000000000000 00000000 0000000000000000" + NAME + " 00000007 7b2261223a317d"));
  }

  @Test
  void aMessageEndsWithTheName() {
    Buffer bytes =
        followed(new StoredMessage(PAYLOAD, null, null, 0, null, null).toBuffer(), "0000000000000000" + NAME);
    assertThat(new StoredMessage(PAYLOAD, null, null, 0, ADA, null).toBuffer()).isEqualTo(bytes);
    assertThat(StoredMessage.of(bytes).principal()).isEqualTo(Principal.of("ada"));
  }

  @Test
  void aTimerEndsWithTheNameAndKeepsItAfterAFailure() {
    Buffer bytes = followed(StoredTimer.of(null, 0).toBuffer(), "00000000 00000000" + NAME);
    assertThat(StoredTimer.of(null, 0).onBehalfOf(ADA).toBuffer()).isEqualTo(bytes);
    assertThat(StoredTimer.isNew(bytes)).as("whether a direct write may set it").isFalse();
    SetTimer again = (SetTimer) StoredTimer.of(bytes).failed(Buffer.buffer("t"), 1, "why", new Random(1));
    assertThat(StoredTimer.of(again.timer())).returns(Principal.of("ada"), StoredTimer::principal)
        .returns(null, StoredTimer::cron);
  }

  @Test
  void aTaskEndsWithTheName() {
    Buffer input = followed(TaskRules.encodeInput(null, null), NAME);
    assertThat(TaskRules.encodeInput(null, ADA)).isEqualTo(input);
  }
}
