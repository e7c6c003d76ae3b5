package io.borough.verticles.raft.monitor;

import static io.borough.testing.Futures.failureCode;
import static io.borough.testing.Ids.busId;
import static io.borough.verticles.raft.group.FakeReplica.INDEX;
import static io.borough.verticles.raft.group.FakeReplica.TERM;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.message.Ack;
import io.borough.impl.message.RaftMessages.PreVoteRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.UnitTest;
import io.borough.verticles.TestInbound;
import io.borough.verticles.raft.ManualLoop;
import io.borough.verticles.raft.ManualMessenger;
import io.borough.verticles.raft.ManualMessenger.Call;
import io.borough.verticles.raft.group.FakeReplica;
import io.borough.verticles.raft.peer.PeerAddressRegistry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a follower takes its leader's process for ended, stands for election, and gives its pre-vote. */
@UnitTest
class EndedLeadersTest {
  private static final String LEADER = "L"; // no node of another test has this id in the registry of addresses

  private final ManualLoop loop = new ManualLoop();
  private final ManualMessenger bus = new ManualMessenger(loop);
  private final Socket refusing = new Socket(); // holds a port on which nothing listens
  private ServerSocket listening;
  private FakeReplica b;
  private DeadLeaders monitor;

  @BeforeEach
  void start() throws IOException {
    refusing.bind(new InetSocketAddress("127.0.0.1", 0));
    listening = new ServerSocket(0, 100, InetAddress.getByName("127.0.0.1"));
    PeerAddressRegistry.put(LEADER, "127.0.0.1", listening.getLocalPort());
    follow("bcL");
  }

  @AfterEach
  void stop() throws IOException {
    refusing.close();
    listening.close();
  }

  private void follow(String voters) {
    b = new FakeReplica(loop, voters);
    b.setLeader(LEADER, TERM);
    monitor = new DeadLeaders(loop.vertx(), bus, BusId::new, () -> List.of(b.group()),
        id -> id.equals(b.group().groupId()) ? b.group() : null, b.elections(), loop, loop.workers());
  }

  private void endLeader() {
    PeerAddressRegistry.put(LEADER, "127.0.0.1", refusing.getLocalPort());
  }

  private List<Call> streamEnds() {
    monitor.streamEnded(LEADER);
    loop.run();
    return bus.calls(PreVoteRequest.class);
  }

  private void give(Call preVote) {
    preVote.reply(new Ack());
    loop.run();
  }

  private Future<WireMessage> askFor(String candidate, long term, long lastIndex) {
    Promise<WireMessage> answer = Promise.promise();
    monitor.preVote(new TestInbound<>(new PreVoteRequest(b.group().groupId(), term, LEADER, candidate, TERM, lastIndex),
        busId(candidate), 0, answer));
    loop.run();
    return answer.future();
  }

  @Test
  void aFollowerStandsWhenItsLeaderRefusesConnectionsAndAMajorityAgrees() {
    follow("bcdeL");
    endLeader();
    List<Call> preVotes = streamEnds();
    assertThat(preVotes).map(Call::to).containsExactly("c", "d", "e");
    give(preVotes.get(0));
    assertThat(b.replaced()).isEmpty();
    give(preVotes.get(1));
    assertThat(b.replaced()).containsExactly(LEADER);
    give(preVotes.get(2));
    assertThat(b.replaced()).hasSize(1);
    assertThat(bus.disconnected()).containsExactly(LEADER);
  }

  /** A process closes its sockets one after the other. */
  @Test
  void aLeaderThatStillListensIsCheckedAgain() {
    streamEnds();
    loop.advanceMs(900);
    assertThat(bus.calls(PreVoteRequest.class)).isEmpty();
    endLeader();
    loop.advanceMs(50);
    assertThat(bus.calls(PreVoteRequest.class)).hasSize(1);
  }

  @Test
  void theChecksEndAfterASecond() {
    streamEnds();
    loop.advanceMs(1_000);
    endLeader();
    loop.advanceMs(60_000);
    assertThat(bus.calls(PreVoteRequest.class)).isEmpty();
    assertThat(streamEnds()).hasSize(1);
  }

  /** A firewall between two living nodes must start no election. */
  @Test
  void aFollowerWithoutPreVotesDoesNotStand() {
    bus.onCall(call -> call.fail(ErrorCode.UNAVAILABLE));
    endLeader();
    assertThat(streamEnds()).isNotEmpty();
    loop.advanceMs(60_000);
    assertThat(b.replaced()).isEmpty();
    assertThat(bus.disconnected()).isEmpty();
  }

  @Test
  void aFollowerThatHasANewLeaderDoesNotStand() {
    endLeader();
    List<Call> preVotes = streamEnds();
    b.setLeader("c", TERM + 1);
    give(preVotes.get(0));
    assertThat(b.replaced()).isEmpty();
    assertThat(bus.disconnected()).isEmpty();
  }

  @Test
  void aPreVoteIsGivenOnlyWhenTheLeaderRefusesThisNodeToo() {
    assertThat(failureCode(askFor("c", TERM, INDEX))).isEqualTo(ErrorCode.UNAVAILABLE);
    endLeader();
    assertThat(askFor("c", TERM, INDEX).succeeded()).isTrue();
    assertThat(bus.disconnected()).containsExactly(LEADER);
  }

  @Test
  void aCandidateOfAnotherTermGetsNoPreVote() {
    endLeader();
    assertThat(failureCode(askFor("c", TERM - 1, INDEX))).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(failureCode(askFor("c", TERM + 1, INDEX))).isEqualTo(ErrorCode.UNAVAILABLE);
  }

  @Test
  void aVoterWithALaterLogThanTheCandidateAsksForPreVotesItself() {
    endLeader();
    assertThat(failureCode(askFor("c", TERM, INDEX - 1))).isEqualTo(ErrorCode.UNAVAILABLE);
    give(bus.calls(PreVoteRequest.class).get(0));
    assertThat(b.replaced()).containsExactly(LEADER);
  }

  @Test
  void aVoterWhoseDiskHangsRefusesLaterCandidatesAtOnce() {
    endLeader();
    b.setDiskHangs(true);
    askFor("c", TERM, INDEX);
    loop.advanceMs(600);
    assertThat(askFor("c", TERM, INDEX).failed()).isTrue();
    assertThat(bus.calls(PreVoteRequest.class)).isEmpty();
  }
}
