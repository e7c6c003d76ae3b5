package io.borough.cluster.impl.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

@UnitTest
class DirectoryTest {
  private static final RegistrationInfo OF_B = new RegistrationInfo("b", 1, false);

  private final Directory directory = new Directory("a");

  @Test
  void theEntriesAreTheseBytes() {
    assertThat(hex(MemberFormat.headKey()) + " " + hex(MemberFormat.headValue())).isEqualTo("68 01");
    assertThat(hex(MemberFormat.memberKey("b")) + " " + hex(MemberFormat.memberValue(null))).isEqualTo("6d62 01");
    assertThat(hex(MemberFormat.registrationKey("b", 258))).isEqualTo("72622f0000000000000102");
    assertThat(hex(MemberFormat.registrationValue("ä"))).isEqualTo("01c3a4");
    NodeInfo info = new NodeInfo("h", 7, JsonObject.of("k", 1));
    Buffer value = Buffer.buffer("\1{\"host\":\"h\",\"port\":7,\"metadata\":{\"k\":1}}");
    assertThat(MemberFormat.memberValue(info)).isEqualTo(value);
    assertThat(MemberFormat.nodeInfo(value)).isEqualTo(info);
    assertThatThrownBy(() -> MemberFormat.nodeInfo(Buffer.buffer("\2"))).hasMessageContaining("version 1");
  }

  @Test
  void aRegistrationCountsOnlyWhileItsMemberExists() {
    register(1, "x");
    directory.settle(false);
    assertThat(directory.registrations("x")).isEmpty();
    assertThat(directory.orphans()).containsExactly("b");

    directory.takeChanged();
    member(Kind.PUT, false);
    assertThat(directory.registrations("x")).containsExactly(OF_B);
    assertThat(directory.takeChanged()).containsExactly("x");

    member(Kind.EXPIRED, false);
    assertThat(directory.registrations("x")).isEmpty();
    assertThat(directory.takeChanged()).containsExactly("x");
  }

  @Test
  void aMemberThatDoubtsBelievesALapseOnlyAfterwards() {
    register(1, "x");
    member(Kind.PUT, true);
    member(Kind.EXPIRED, true);
    assertThat(directory.members()).containsExactly("a", "b");
    assertThat(directory.registrations("x")).containsExactly(OF_B);
    assertThat(directory.orphans()).isEmpty();
    directory.settle(false);
    assertThat(directory.members()).containsExactly("a");
  }

  @Test
  void storedTextForgesNoLineOfTheLog() {
    assertThat(MemberFormat.describe("b\nWARN", Buffer.buffer("\1{"))).isEqualTo("b?WARN");
  }

  @Test
  void anOrderlyLeaveIsBelievedAtOnce() {
    member(Kind.PUT, true);
    member(Kind.DELETE, true);
    assertThat(directory.members()).containsExactly("a");
  }

  @Test
  void aNewSnapshotChangesExactlyTheAddressesThatDiffer() {
    directory.register("own", new RegistrationInfo("a", 1, false));
    register(1, "kept");
    register(2, "gone");
    member(Kind.PUT, false);
    directory.takeChanged();

    apply(Kind.SNAPSHOT_BEGIN, null, null);
    apply(Kind.PUT, MemberFormat.memberKey("b"), MemberFormat.memberValue(null));
    register(1, "kept");
    register(3, "new");
    apply(Kind.SNAPSHOT_END, null, null);
    directory.settle(false);
    assertThat(directory.takeChanged()).containsExactlyInAnyOrder("gone", "new");
    assertThat(directory.registrations("gone")).isEmpty();
    assertThat(directory.registrations("own")).hasSize(1);
  }

  private void register(long seq, String address) {
    apply(Kind.PUT, MemberFormat.registrationKey("b", seq), MemberFormat.registrationValue(address));
  }

  private void member(Kind kind, boolean doubting) {
    apply(kind, MemberFormat.memberKey("b"), MemberFormat.memberValue(null));
    directory.settle(doubting);
  }

  private void apply(Kind kind, Buffer key, Buffer value) {
    directory.apply(new Change(kind, key == null ? null : "p", key, value, null, 1, null, null, null, true));
  }

  private static String hex(Buffer bytes) {
    return HexFormat.of().formatHex(bytes.getBytes());
  }
}
