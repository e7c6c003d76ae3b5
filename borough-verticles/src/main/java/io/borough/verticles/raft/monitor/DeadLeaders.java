package io.borough.verticles.raft.monitor;

import io.borough.error.ErrorCode;
import io.borough.impl.message.Ack;
import io.borough.impl.message.RaftMessages.PreVoteRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.raft.group.PreVotes;
import io.borough.verticles.raft.group.PreVotes.Candidate;
import io.borough.verticles.raft.peer.PeerAddressRegistry;
import io.borough.verticles.raft.server.Elections;
import io.borough.verticles.raft.server.RatisThreads;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;

/**
 * Starts an election as soon as a leader's process has ended, instead of after an election timeout.
 *
 * <p>A leader sends to each follower on streams that stay open. When one ends, this node connects to the leader's
 * Raft port. A refused connection shows that nothing listens there any more: the process has ended. A leader that
 * hangs, is cut off, or only opened another stream refuses no connection, and the election timeout decides.
 *
 * <p>The voters that are left then agree by {@link PreVotes} which of them stands. A voter gives its pre-vote only when
 * the leader refuses its connection too, so that a firewall between two living nodes starts no election. Ratis has
 * pre-votes of its own, but its voters refuse them until an election timeout has passed.
 *
 * <p>Thread: the event loop, but for {@link #streamEnded}. Bounds: one check and one timer for each peer, and one read
 * of each group's log.
 */
public final class DeadLeaders {
  private static final Logger LOG = EscapingLogger.of(DeadLeaders.class);
  private static final int CONNECT_MS = 300;
  private static final long POLL_MS = 50;
  private static final int LOOKS = 20; // in a second, which is the election timeout unless it is set
  private static final long PRE_VOTE_MS = 1_000;

  private final Vertx vertx;
  private final Messenger messenger;
  private final PeerDirectory peers;
  private final Supplier<Collection<HostedGroup>> open;
  private final Function<UUID, HostedGroup> byId;
  private final Elections elections;
  private final Executor eventLoop;
  private final RatisThreads workers;
  private final Map<String, Future<Boolean>> checks = new HashMap<>(); // by peer id; those that run
  private final Map<String, Integer> looks = new HashMap<>(); // by peer id; how many are left

  /**
   * Creates a monitor that checks no peer yet.
   *
   * @param open returns this node's open groups
   * @param byId returns the open group with an id, or null
   */
  public DeadLeaders(Vertx vertx, Messenger messenger, PeerDirectory peers, Supplier<Collection<HostedGroup>> open,
      Function<UUID, HostedGroup> byId, Elections elections, Executor eventLoop, RatisThreads workers) {
    this.vertx = vertx;
    this.messenger = messenger;
    this.peers = peers;
    this.open = open;
    this.byId = byId;
    this.elections = elections;
    this.eventLoop = eventLoop;
    this.workers = workers;
  }

  /** Checks a peer whose stream of entries has ended. Any thread. */
  public void streamEnded(String peerId) {
    eventLoop.execute(() -> watch(peerId));
  }

  private void watch(String peerId) {
    if (!led(peerId).isEmpty() && looks.put(peerId, LOOKS) == null) {
      poll(peerId);
    }
  }

  /** Connects to a peer, again and again because a process closes its sockets one after the other when it ends. */
  private void poll(String peerId) {
    int left = looks.get(peerId) - 1;
    if (left < 0 || led(peerId).isEmpty()) {
      looks.remove(peerId);
      return;
    }
    looks.put(peerId, left);
    hasEnded(peerId).onSuccess(ended -> {
      if (ended) {
        led(peerId).forEach(group -> askForPreVotes(group, peerId));
      }
    }).onComplete(polled -> vertx.setTimer(POLL_MS, later -> eventLoop.execute(() -> poll(peerId))));
  }

  /** Returns whether a peer's process has ended. Completes on the event loop. */
  private Future<Boolean> hasEnded(String peerId) {
    InetSocketAddress address = PeerAddressRegistry.of(peerId);
    if (address == null) {
      return Future.succeededFuture(false);
    }
    Future<Boolean> running = checks.get(peerId);
    if (running == null) {
      running = workers.call(vertx, () -> isRefused(address))
          .map(refused -> refused && address.equals(PeerAddressRegistry.of(peerId))); // else it has started again
      checks.put(peerId, running);
      running.onComplete(checked -> checks.remove(peerId));
    }
    return running;
  }

  /** Runs on a worker. */
  private static boolean isRefused(InetSocketAddress address) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(InetAddress.getByName(address.getHostString()), address.getPort()),
          CONNECT_MS);
      return false;
    } catch (ConnectException e) {
      return true;
    }
  }

  private void askForPreVotes(HostedGroup group, String leader) {
    if (!group.lastEntry().isBeingRead()) { // else another candidate has asked, or the disk hangs; look() asks again
      group.lastEntry().read().onSuccess(last -> {
        if (isLedBy(group, leader)) {
          askForPreVotes(group, leader, candidate(group, last));
        }
      });
    }
  }

  private void askForPreVotes(HostedGroup group, String leader, Candidate own) {
    long term = group.role().term();
    if (!group.preVotes().give(term, own, own, messenger.ticker().nanos())) {
      return;
    }
    PreVoteRequest request = new PreVoteRequest(
        group.groupId(), term, leader, own.peerId(), own.last().getTerm(), own.last().getIndex());
    int majority = group.quorum().current().size() / 2 + 1;
    int[] votes = {1}; // its own
    for (String peerId : group.quorum().current()) {
      BusId busId = peerId.equals(own.peerId()) || peerId.equals(leader) ? null : peers.busIdOf(peerId);
      if (busId != null) {
        messenger.<Ack>request(busId, request, PRE_VOTE_MS).onSuccess(given -> eventLoop.execute(() -> {
          if (++votes[0] == majority) {
            stand(group, term, leader);
          }
        }));
      }
    }
  }

  private void stand(HostedGroup group, long term, String leader) {
    if (isLedBy(group, leader) && group.preVotes().stand(term, group.self())) {
      LOG.info("Shard {}: the process of the leader {} has ended, and this node stands for election", group.shard(),
          leader);
      group.executor().execute(() -> elections.electInPlaceOf(group.division(), RaftPeerId.valueOf(leader)));
      giveUp(leader);
    }
  }

  /** Answers a candidate. A request that is refused fails with {@code UNAVAILABLE}. */
  public void preVote(Inbound<PreVoteRequest> message) {
    PreVoteRequest request = message.message();
    HostedGroup group = byId.apply(request.groupId());
    if (group == null || !mayReplace(group, request)) {
      refuse(message);
      return;
    }
    hasEnded(request.leader()).otherwise(false).onSuccess(ended -> {
      if (!ended) {
        refuse(message);
        return;
      }
      group.lastEntry().read().map(last -> give(group, request, last)).otherwise(false).onSuccess(given -> {
        if (given) {
          message.reply(new Ack());
          giveUp(request.leader());
        } else {
          refuse(message);
        }
      });
      watch(request.leader()); // the candidate may end too, or have an older log than this replica
    });
  }

  private boolean give(HostedGroup group, PreVoteRequest request, TermIndex last) {
    return mayReplace(group, request)
        && group.preVotes().give(request.term(), candidateOf(request), candidate(group, last),
        messenger.ticker().nanos());
  }

  private static boolean mayReplace(HostedGroup group, PreVoteRequest request) {
    return group.role().term() == request.term() && isLedBy(group, request.leader());
  }

  private static void refuse(Inbound<PreVoteRequest> message) {
    message.fail(ErrorCode.UNAVAILABLE.failure("the leader may live, or another candidate has the pre-vote"));
  }

  private static Candidate candidateOf(PreVoteRequest request) {
    return new Candidate(request.candidate(), TermIndex.valueOf(request.lastTerm(), request.lastIndex()));
  }

  private static Candidate candidate(HostedGroup group, TermIndex last) {
    return new Candidate(group.self(), last);
  }

  /** Fails the calls to the ended process now, so that callers turn to the next leader. */
  private void giveUp(String peerId) {
    BusId busId = peers.busIdOf(peerId);
    if (busId != null) {
      messenger.disconnect(busId, "its process has ended");
    }
  }

  private List<HostedGroup> led(String peerId) {
    return open.get().stream().filter(group -> isLedBy(group, peerId)).toList();
  }

  private static boolean isLedBy(HostedGroup group, String peerId) {
    return group.isMember() && peerId.equals(group.role().leader());
  }
}
