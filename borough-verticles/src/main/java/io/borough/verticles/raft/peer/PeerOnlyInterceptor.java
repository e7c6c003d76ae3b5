package io.borough.verticles.raft.peer;

import io.borough.impl.log.LogLimiter;
import io.borough.impl.security.NodeCertificates;
import io.borough.verticles.access.MessageRefusals;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.raft.folder.RemovalFloors;
import io.borough.verticles.shard.replica.PeerDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;

/**
 * Accepts only the Raft protocol between peers. Ratis offers its client and administration services on the same port,
 * where anyone who reaches it could write to the logs and remove groups. Borough calls the server within the process.
 *
 * <p>It also reports when a stream of entries from a peer has ended, which happens at once when the peer's process
 * ends.
 *
 * <p>A peer's request is also refused, before Ratis sees it, when it names a term that no peer can have (see {@link
 * TermLimit}), a sender whose certificate it does not come with (see {@link SenderCertificate}), or another receiver. A
 * node that lost its disk is a new peer at the address of the former one, and a leader that still knows the former one
 * would take what the new one confirms for a second copy. Nor does a peer with an outdated data folder take part.
 */
public final class PeerOnlyInterceptor implements ServerInterceptor {
  private static final Logger LOG = EscapingLogger.of(PeerOnlyInterceptor.class);

  /** The calls that Borough's peers make, and whose requests are checked here. Ratis has more, and may add others. */
  private static final Set<String> CALLS = Set.of(
      RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName(),
      RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName(),
      RaftServerProtocolServiceGrpc.getInstallSnapshotMethod().getFullMethodName(),
      RaftServerProtocolServiceGrpc.getStartLeaderElectionMethod().getFullMethodName());

  private final String peerId;
  private final PeerDirectory peers;
  private final RemovalFloors floors;
  private final TermLimit terms;
  private final NodeCertificates certificates;
  private final MessageRefusals refusals;
  private final Listener listener;
  private final LogLimiter limiter = new LogLimiter(1, Duration.ofMinutes(1));

  /**
   * Creates the interceptor.
   *
   * @param peerId the id of this node in Raft
   * @param certificates null for none: then every sender is accepted
   * @param listener takes what leaders send
   */
  public PeerOnlyInterceptor(String peerId, PeerDirectory peers, RemovalFloors floors, TermLimit terms,
      NodeCertificates certificates, MessageRefusals refusals, Listener listener) {
    this.peerId = peerId;
    this.peers = peers;
    this.floors = floors;
    this.terms = terms;
    this.certificates = certificates;
    this.refusals = refusals;
    this.listener = listener;
  }

  /** Takes what leaders send. Called on any thread; must not wait. */
  public interface Listener {
    /** Takes a leader's request before Ratis does. Fails when this node has no such group. */
    void entries(AppendEntriesRequestProto request) throws IOException;

    /** A stream of entries from a peer has ended. */
    void streamEnded(String peerId);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (CALLS.contains(call.getMethodDescriptor().getFullMethodName())) {
      return new Requests<>(call, next.startCall(call, headers));
    }
    report(call, call.getMethodDescriptor().getFullMethodName() + " is no call between peers");
    call.close(Status.PERMISSION_DENIED.withDescription("only peers speak here"), new Metadata());
    return new ServerCall.Listener<>() {};
  }

  /** Returns why the sender or the receiver of a request is not the peer that the group knows, or null. */
  private String absence(RaftRpcRequestProto header, Object request) {
    String sender = header.getRequestorId().toStringUtf8();
    String receiver = header.getReplyId().toStringUtf8();
    if (!receiver.equals(peerId) || peers.isOutdated(receiver)) {
      return receiver + " is not here";
    }
    return peers.isOutdated(sender) ? sender + " runs from an outdated data folder" : floors.refusal(header, request);
  }

  private void report(ServerCall<?, ?> call, String refusal) {
    String from = String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    refusals.record("raftPort", from, refusal);
    if (limiter.allows()) {
      LOG.warn("A request to Raft from {} is refused: {}. Further refusals are logged at most once a minute",
          from, refusal);
    }
  }

  /** Passes the requests of one call on until the first that is refused, which ends the call. */
  private final class Requests<Q, A> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, A> call;
    private final SenderCertificate certificate;
    private boolean refused;
    private volatile String sender; // of entries; null before the first

    Requests(ServerCall<Q, A> call, ServerCall.Listener<Q> next) {
      super(next);
      this.call = call;
      this.certificate =
          new SenderCertificate(certificates, call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    }

    @Override
    public void onMessage(Q request) {
      if (refused) {
        return;
      }
      String denial = certificate.refusal(request);
      String absent = denial == null ? absence(SenderCertificate.header(request), request) : null;
      if (absent != null) {
        refused = true;
        refusals.countOnly();
        call.close(Status.UNAVAILABLE.withDescription(absent), new Metadata()); // the sender tries again
        return;
      }
      String refusal = denial == null ? terms.refusal(request) : denial;
      if (refusal == null) {
        if (request instanceof AppendEntriesRequestProto append) {
          take(append);
        }
        super.onMessage(request);
        return;
      }
      refused = true;
      report(call, refusal);
      call.close((denial == null ? Status.OUT_OF_RANGE : Status.PERMISSION_DENIED).withDescription(refusal),
          new Metadata());
    }

    private void take(AppendEntriesRequestProto append) {
      if (sender == null) {
        sender = append.getServerRequest().getRequestorId().toStringUtf8();
      }
      try {
        listener.entries(append);
      } catch (IOException | RuntimeException e) {
        return; // no such group here, or no group id: Ratis itself refuses the request
      }
    }

    @Override
    public void onCancel() {
      super.onCancel();
      reportEnd();
    }

    @Override
    public void onHalfClose() {
      if (!refused) {
        super.onHalfClose();
        reportEnd();
      }
    }

    private void reportEnd() {
      if (sender != null) {
        listener.streamEnded(sender);
      }
    }
  }
}
