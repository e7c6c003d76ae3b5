package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.nodeId;
import static io.borough.testing.Ids.nodeIds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.ChangeGroup;
import io.borough.impl.message.RaftMessages.TransferLeader;
import io.borough.testing.NodeTest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.util.OpenCloseState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Changes of a group's replicas and of its leader, on three nodes without faults. */
@NodeTest
class GroupChangesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(40);

  @RegisterExtension
  private static SharedServers servers = new SharedServers("a", "b", "c");

  private final UUID group = UUID.randomUUID();
  private final TestNode a = servers.node("a");
  private final TestNode b = servers.node("b");
  private final TestNode c = servers.node("c");

  @BeforeEach
  void lead() {
    a.open(group, a);
    awaitLeader(a);
  }

  private void grow() {
    a.grow(group, b, c);
  }

  private void awaitLocal(TestNode node, String key, String value) {
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(node.getLocal(key)).isEqualTo(value));
  }

  private TestNode awaitLeader(TestNode... nodes) {
    return await().atMost(PATIENCE).until(() -> {
      for (TestNode node : nodes) {
        if (node.leads()) {
          return node;
        }
      }
      return null;
    }, found -> found != null);
  }

  @Test
  void aLeadersThreadThatFindsItsLogClosedDoesNotAlarmTheApplication() throws IOException {
    await(a.put("k", "v"));
    Thread leader = Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().endsWith("LeaderStateImpl")).findAny().orElseThrow();
    OpenCloseState log = new OpenCloseState("a-SegmentedRaftLog");
    log.open();
    log.close();
    await().catchUncaughtExceptions().untilAsserted(() ->
        leader.getUncaughtExceptionHandler().uncaughtException(leader, catchThrowable(log::assertOpen)));
  }

  /** Replicas are added one by one, with the data that was there before. */
  @Test
  void aGroupGrowsFromOneToThree() {
    await(a.put("before", "1"));
    grow();
    await(a.put("after", "2"));
    for (TestNode node : List.of(a, b, c)) {
      awaitLocal(node, "before", "1");
      awaitLocal(node, "after", "2");
    }
    await().atMost(PATIENCE).untilAsserted(() -> {
      assertThat(b.state().peers()).containsExactly(nodeId("a"), nodeId("b"), nodeId("c"));
      assertThat(b.state().leader()).isEqualTo(nodeId("a"));
    });
    assertThat(a.state().committed()).isTrue();
    assertThat(a.get("after")).isEqualTo("2");
  }

  /** A coordinator that did not get the answer asks again. */
  @Test
  void aChangeThatIsDoneIsDoneAgain() {
    b.open(group);
    a.change(List.of(a), List.of(a, b));
    a.change(List.of(a), List.of(a, b));
    assertThat(a.state().peers()).containsExactly(nodeId("a"), nodeId("b"));
  }

  /** Ratis loses half of a change when its leader dies: with one node of difference harmless, with two it is not. */
  @Test
  void twoNodesAtOnceAreRefused() {
    b.open(group);
    c.open(group);
    assertThatThrownBy(() -> a.change(List.of(a), List.of(a, b, c))).isInstanceOfSatisfying(BoroughException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
    assertThatThrownBy(() -> a.change(List.of(a), List.of(b))).isInstanceOfSatisfying(BoroughException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
    assertThatThrownBy(() -> a.change(List.of(b), List.of(a, b))).isInstanceOfSatisfying(BoroughException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.STALE_EPOCH));
  }

  /** Whoever asks the wrong replica must learn who is the right one. */
  @Test
  void aFollowerNamesTheLeader() {
    grow();
    await().atMost(PATIENCE).until(() -> !b.claims().isEmpty());
    assertThatThrownBy(() -> await(b.put("k", "v"))).isInstanceOfSatisfying(BoroughException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));
    assertThat(b.claims()).last().extracting(LeaderHint::nodeId).isEqualTo(nodeId("a"));
  }

  /** The placement spreads leaders by asking for this. */
  @Test
  void leadershipIsHandedOver() {
    grow();
    await(a.put("k", "1"));
    await().atMost(PATIENCE).ignoreExceptionsInstanceOf(UnavailableException.class).until(() -> {
      a.takeOverFrom(b, c); // after a hand-over that has run out of time
      return a.call(new TransferLeader(a.shard(), nodeId("b"))) != null;
    });
    assertThat(awaitLeader(b)).isSameAs(b);
    assertThat(b.get("k")).isEqualTo("1");
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(a.knownLeader()).isEqualTo(nodeId("b")));
  }

  /** A removed replica stops by itself, and may be added again later. */
  @Test
  void aReplicaIsRemovedAndComesBack() {
    grow();
    a.change(List.of(a, b, c), List.of(a, b));
    await(a.put("k", "1"));
    c.open(group);
    a.change(List.of(a, b), List.of(a, b, c));
    awaitLocal(c, "k", "1");
  }

  /** A leader may be removed: it steps down, and another goes on. */
  @Test
  void aLeaderThatIsRemovedStepsDown() {
    grow();
    await(a.put("k", "1"));
    a.change(List.of(a, b, c), List.of(b, c));
    TestNode leader = awaitLeader(b, c);
    assertThat(leader.get("k")).isEqualTo("1");
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(a.state().ready()).isFalse());
  }

  /** The message that a change needs must be refused by a replica that does not lead, before anything is done. */
  @Test
  void onlyTheLeaderChangesAGroup() {
    b.open(group);
    assertThatThrownBy(() -> b.call(new ChangeGroup(a.shard(), nodeIds("a"), List.of(a.row(), b.row()))))
        .isInstanceOfSatisfying(BoroughException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NO_QUORUM));
  }
}
