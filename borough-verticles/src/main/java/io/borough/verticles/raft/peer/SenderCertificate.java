package io.borough.verticles.raft.peer;

import io.borough.impl.security.CertificateIdentity;
import io.borough.impl.security.NodeCertificates;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Compares the certificate with which the requests of one call come with the peer that each names as its sender. The
 * certificate must be a node's and name the host at which that peer is, as it must when this node connects to the peer.
 *
 * <p>Without this, every node's certificate could vote and write entries in the name of every other node. Nodes of one
 * host can still do that to each other.
 *
 * <p>Thread: that of the call.
 */
final class SenderCertificate {
  private final NodeCertificates certificates;
  private final SSLSession session;
  private ByteString accepted; // the sender of the last request; null before the first

  /**
   * Creates the check.
   *
   * @param certificates null for none: then every sender is accepted
   * @param session the TLS session of the call's connection; null without TLS
   */
  SenderCertificate(NodeCertificates certificates, SSLSession session) {
    this.certificates = certificates;
    this.session = session;
  }

  /** Returns why a request is refused, or null. One of an unknown kind is refused also without certificates. */
  String refusal(Object request) {
    RaftRpcRequestProto header = header(request);
    if (header == null) {
      return "its kind is not known: " + request.getClass().getSimpleName();
    }
    if (certificates == null || header.getRequestorId().equals(accepted)) {
      return null;
    }
    String sender = header.getRequestorId().toStringUtf8();
    InetSocketAddress address = PeerAddressRegistry.of(sender);
    if (address == null) {
      return "it names a sender whose address is not known here, as is normal while a node starts or joins";
    }
    try {
      CertificateIdentity identity = certificates.admit(session);
      if (identity.isNode() && identity.names(address.getHostString())) {
        accepted = header.getRequestorId();
        return null;
      }
      return "it names the sender " + sender + " at " + address.getHostString() + ", and comes with the certificate of "
          + identity.name() + " at " + identity.hosts();
    } catch (SSLPeerUnverifiedException e) {
      return "its certificate is refused: " + e.getMessage();
    }
  }

  /** Returns who sent a request between peers, and for whom; null when its kind is not known. */
  static RaftRpcRequestProto header(Object request) {
    if (request instanceof AppendEntriesRequestProto append) {
      return append.getServerRequest();
    }
    if (request instanceof RequestVoteRequestProto vote) {
      return vote.getServerRequest();
    }
    if (request instanceof InstallSnapshotRequestProto snapshot) {
      return snapshot.getServerRequest();
    }
    return request instanceof StartLeaderElectionRequestProto election ? election.getServerRequest() : null;
  }
}
