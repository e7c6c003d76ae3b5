package io.borough.verticles.raft.server;

import io.borough.error.ErrorCode;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.ProtoUtils;

/**
 * Passes the requests that change a replica's log or its vote to Ratis one after the other. A leader counts an entry as
 * replicated when a follower confirms it, so that entry must be on the follower's disk, and every later vote must take
 * it into account. Ratis alone does not hold to that in two cases:
 *
 * <ul>
 *   <li>It compares the terms of a request for entries in one step, and adds the entries to its log in a later one. In
 *       between it votes for a candidate that lacks the entries, and confirms them nevertheless.
 *   <li>It confirms some entries before they are on the disk: those that a leader sends again after a broken connection
 *       while the first copy is on its way to the disk, and those that take the place of entries which no other replica
 *       has. Such a reply waits here.
 * </ul>
 *
 * <p>Thread: those of gRPC's and Ratis's executors, which may block. Requests to one replica do not wait for those to
 * another.
 */
final class SerializedRequests implements ServerInterceptor {
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Replicas replicas;

  SerializedRequests(Replicas replicas) {
    this.replicas = replicas;
  }

  /** Finds this node's replicas. */
  interface Replicas {
    /** Returns the replica of a group. Fails when this node has none. */
    RaftServer.Division of(RaftGroupId group) throws IOException;
  }

  /** Returns the lock that is held while Ratis takes a request which changes a replica's log or its vote. */
  static Lock lockOf(RaftServer.Division replica) {
    return ((GroupStateMachine) replica.getStateMachine()).requests();
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(new Replies<>(call), headers)) {
      private RaftGroupIdProto election; // gRPC passes a single request on when the call's requests have ended

      @Override
      public void onMessage(Q request) {
        if (request instanceof AppendEntriesRequestProto entries && entries.getEntriesCount() > 0) {
          serialize(find(entries.getServerRequest().getRaftGroupId()), () -> super.onMessage(request));
          return;
        }
        if (request instanceof RequestVoteRequestProto vote && !vote.getPreVote()) {
          election = vote.getServerRequest().getRaftGroupId();
        } else if (request instanceof StartLeaderElectionRequestProto start) {
          election = start.getServerRequest().getRaftGroupId();
        }
        super.onMessage(request);
      }

      @Override
      public void onHalfClose() {
        serialize(election == null ? null : find(election), super::onHalfClose);
      }
    };
  }

  /** Returns the replica of a group, or null: Ratis then refuses the request. */
  private RaftServer.Division find(RaftGroupIdProto group) {
    try {
      return replicas.of(ProtoUtils.toRaftGroupId(group));
    } catch (IOException | RuntimeException e) { // no such group here, or no group id
      return null;
    }
  }

  private static void serialize(RaftServer.Division replica, Runnable request) {
    if (replica == null) {
      request.run();
      return;
    }
    Lock lock = lockOf(replica);
    lock.lock();
    try {
      request.run();
    } finally {
      lock.unlock();
    }
  }

  /** Sends the confirmation of entries when they are on the disk. */
  private final class Replies<Q, A> extends SimpleForwardingServerCall<Q, A> {
    Replies(ServerCall<Q, A> call) {
      super(call);
    }

    @Override
    public void sendMessage(A message) {
      if (message instanceof AppendEntriesReplyProto reply && reply.getResult() == AppendResult.SUCCESS) {
        RaftServer.Division replica = find(reply.getServerReply().getRaftGroupId());
        long begun = System.nanoTime();
        while (replica != null && reply.getMatchIndex() > replica.getRaftLog().getFlushIndex()) {
          if (isCancelled() || isClosing(replica)) {
            return; // the leader asks again
          }
          if (System.nanoTime() - begun > STUCK_NANOS && hasForgottenEntries(replica)) {
            healthOf(replica).fail("its log does not write what it has in memory",
                ErrorCode.STORAGE_FAILED.failure("no entry after the last snapshot has reached the disk"));
            return;
          }
          LockSupport.parkNanos(LOOK_NANOS);
        }
      }
      super.sendMessage(message);
    }
  }

  private static ReplicaHealth healthOf(RaftServer.Division replica) {
    return ((GroupStateMachine) replica.getStateMachine()).health();
  }

  /** Returns whether a replica writes nothing more: its closing waits for the thread that would wait for the disk. */
  private static boolean isClosing(RaftServer.Division replica) {
    return healthOf(replica).hasFailed() || replica.getInfo().getLifeCycleState().isClosingOrClosed();
  }

  /**
   * Returns whether nothing after the snapshot was written. When Ratis installs a snapshot of which the log has later
   * entries, it forgets to write these and keeps them in memory, until the replica is opened again.
   */
  private static boolean hasForgottenEntries(RaftServer.Division replica) {
    SnapshotInfo snapshot = replica.getStateMachine().getLatestSnapshot();
    return snapshot != null && replica.getRaftLog().getFlushIndex() <= snapshot.getIndex();
  }
}
