package io.borough.verticles.raft.server;

import java.io.IOException;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.ProtoUtils;

/**
 * Refuses a leader's entries and snapshots for a replica that is being opened or closed. Ratis would refuse them too,
 * and log an error with a stack trace for each, at every restart. The leader gets the failure that Ratis would send.
 *
 * <p>Thread: those of gRPC's executor.
 */
final class OpenReplicasOnly implements ServerInterceptor {
  private final SerializedRequests.Replicas replicas;
  private volatile boolean closing;

  OpenReplicasOnly(SerializedRequests.Replicas replicas) {
    this.replicas = replicas;
  }

  /** Refuses the requests for all replicas from now on. Call it before the server is closed. */
  void close() {
    closing = true;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private boolean refused;

      @Override
      public void onMessage(Q request) {
        if (refused) {
          return;
        }
        StatusRuntimeException refusal = refusalOf(request);
        if (refusal == null) {
          super.onMessage(request);
        } else {
          refused = true;
          refuse(call, refusal);
        }
      }

      @Override
      public void onHalfClose() {
        if (!refused) {
          super.onHalfClose();
        }
      }
    };
  }

  private static void refuse(ServerCall<?, ?> call, StatusRuntimeException refusal) {
    try {
      call.close(refusal.getStatus(), refusal.getTrailers());
    } catch (IllegalStateException e) {
      return; // Ratis has ended the call with the failure of an earlier request
    }
  }

  /** Returns null for a request that Ratis is to answer. */
  private <Q> StatusRuntimeException refusalOf(Q request) {
    if (request instanceof AppendEntriesRequestProto entries && isUnready(entries.getServerRequest())) {
      return GrpcUtil.wrapException(notReady(entries.getServerRequest()), entries.getServerRequest().getCallId(),
          entries.getEntriesCount() == 0);
    }
    if (request instanceof InstallSnapshotRequestProto snapshot && isUnready(snapshot.getServerRequest())) {
      return GrpcUtil.wrapException(notReady(snapshot.getServerRequest()), snapshot.getServerRequest().getCallId());
    }
    return null;
  }

  private boolean isUnready(RaftRpcRequestProto header) {
    RaftServer.Division replica;
    try {
      replica = replicas.of(ProtoUtils.toRaftGroupId(header.getRaftGroupId()));
    } catch (IOException | RuntimeException e) { // no such group here, or no group id: Ratis says so
      return false;
    }
    return closing || ((GroupStateMachine) replica.getStateMachine()).log() == null || RatisPatches.isStarting(replica)
        || replica.getInfo().getLifeCycleState().isClosingOrClosed();
  }

  private static ServerNotReadyException notReady(RaftRpcRequestProto header) {
    return new ServerNotReadyException(header.getReplyId().toStringUtf8() + ": the replica is being opened or closed");
  }
}
