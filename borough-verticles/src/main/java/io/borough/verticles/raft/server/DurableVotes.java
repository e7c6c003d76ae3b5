package io.borough.verticles.raft.server;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.ProtoUtils;

/**
 * Sends a granted vote only when a power cut cannot take it back. Ratis writes the vote into a new file, which it syncs
 * and renames; the name itself is not forced to the disk. A voter that forgot its vote could vote again in the same
 * term, for another candidate, and two replicas would lead at once.
 *
 * <p>A candidate's vote for itself counts when it becomes leader: see {@link GroupStateMachine#notifyLeaderChanged}.
 *
 * <p>Thread: that of gRPC's which has answered the request, and has waited for the disk already.
 */
final class DurableVotes implements ServerInterceptor {
  private final Replicas replicas;

  DurableVotes(Replicas replicas) {
    this.replicas = replicas;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Reply<Q, A> reply = new Reply<>(call);
    return new SimpleForwardingServerCallListener<>(next.startCall(reply, headers)) {
      @Override
      public void onMessage(Q request) {
        reply.isVote = request instanceof RequestVoteRequestProto vote && !vote.getPreVote();
        super.onMessage(request);
      }
    };
  }

  private final class Reply<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private boolean isVote; // a pre-vote promises nothing, and Ratis stores none

    Reply(ServerCall<Q, A> call) {
      super(call);
    }

    @Override
    public void sendMessage(A message) {
      if (isVote && message instanceof RequestVoteReplyProto reply && reply.getServerReply().getSuccess()) {
        try {
          long storedTerm = replicas.syncVote(ProtoUtils.toRaftGroupId(reply.getServerReply().getRaftGroupId()));
          if (storedTerm < reply.getTerm()) { // a candidate writes its own vote outside the replica's lock
            throw new IOException("a vote of term " + storedTerm + " has overwritten that of term " + reply.getTerm());
          }
        } catch (IOException e) { // Ratis passes it on to the candidate
          throw Status.UNAVAILABLE.withDescription("the vote is not on the disk").withCause(e).asRuntimeException();
        }
      }
      super.sendMessage(message);
    }
  }

  /** Knows this node's replicas. */
  interface Replicas {
    /** Returns the term of a replica's stored vote when it is on the disk for good; otherwise the replica fails. */
    long syncVote(RaftGroupId group) throws IOException;
  }
}
