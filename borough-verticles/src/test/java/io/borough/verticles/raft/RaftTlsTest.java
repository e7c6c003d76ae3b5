package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.nodeId;
import static io.borough.testing.Ids.nodeIds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.error.BoroughException;
import io.borough.impl.message.RaftMessages.ChangeGroup;
import io.borough.impl.security.NodeCertificates;
import io.borough.options.BoroughOptions;
import io.borough.options.RaftOptions;
import io.borough.options.Role;
import io.borough.options.SecurityOptions;
import io.borough.testing.Certificates;
import io.borough.testing.NodeTest;
import io.borough.testing.WatchedVertx;
import io.borough.verticles.FakeBus;
import io.borough.verticles.raft.append.SharedCalls;
import io.borough.verticles.raft.append.SharedStreams;
import io.vertx.core.Vertx;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServiceDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Raft between nodes with certificates. */
@NodeTest
class RaftTlsTest {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0006");
  private static final Duration PATIENCE = Duration.ofSeconds(40);

  @TempDir
  Path folder;

  private final Vertx vertx = new WatchedVertx().get();
  private final FakeBus bus = new FakeBus(vertx);
  private final List<NodeCertificates> certificates = new ArrayList<>();
  private final RaftOptions options = TestNode.options();
  private TestNode a;
  private TestNode b;

  @AfterEach
  void stop() {
    TestNode.stopAll(List.of(a, b));
    certificates.forEach(NodeCertificates::close);
    await(vertx.close());
  }

  private NodeCertificates open(SecurityOptions security) {
    NodeCertificates opened = NodeCertificates.open(new BoroughOptions().setSecurity(security));
    certificates.add(opened);
    return opened;
  }

  private void start(SecurityOptions first, SecurityOptions second) {
    a = new TestNode(vertx, bus, "a", folder.resolve("a"), options).securedBy(open(first)).start();
    b = new TestNode(vertx, bus, "b", folder.resolve("b"), options).securedBy(open(second)).start();
    a.open(GROUP, a);
    await().atMost(PATIENCE).until(a::leads);
    b.open(GROUP);
  }

  /** With certificates everything works as without. Each pair has the leader's and the follower's kind of key. */
  @ParameterizedTest
  @CsvSource({"Ed25519, secp521r1", "RSA, Ed448"})
  void peersWithCertificatesReplicate(String first, String second) throws Exception {
    Certificates authority = new Certificates(folder.resolve("ca")).intermediate("middle", Duration.ofDays(1));
    start(authority.issuing(first).issue("a"), authority.issuing(second).issue("b"));
    a.change(List.of(a), List.of(a, b));
    await().atMost(PATIENCE).until(() -> await(a.put("k", "v")) != null
        && (a.shared("entries") > 0 || SharedStreams.Mode.ofJvm() == SharedStreams.Mode.OFF));
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(b.getLocal("k")).isEqualTo("v"));
  }

  /** A peer with a certificate that is not trusted must get nothing of the data. */
  @Test
  void aStrangerIsNotReplicatedTo() throws Exception {
    options.setCatchUpTimeoutMs(2_000);
    start(Certificates.selfSigned(folder, "node"), Certificates.selfSigned(folder, "stranger"));
    assertThatThrownBy(() -> a.call(new ChangeGroup(TestNode.SHARD, nodeIds("a"), List.of(a.row(), b.row()))))
        .isInstanceOf(BoroughException.class);
    assertThat(a.state().peers()).containsExactly(nodeId("a"));
  }

  /** Otherwise whoever holds the certificate of one node votes and writes in the name of all of them. */
  @Test
  void aNodeDoesNotSpeakForAPeerOnAnotherHost() throws Exception {
    Certificates authority = new Certificates(folder.resolve("ca"));
    SecurityOptions node = authority.issue("node");
    start(node, node);
    long term = a.state().term();
    RequestVoteRequestProto vote = RequestVoteRequestProto.newBuilder().setCandidateTerm(term + 1_000)
        .setServerRequest(RaftRpcRequestProto.newBuilder()
            .setRequestorId(ByteString.copyFromUtf8(TestNode.peerId(nodeId("b"))))
            .setReplyId(ByteString.copyFromUtf8(TestNode.peerId(nodeId("a"))))
            .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RaftGroupId.valueOf(GROUP)))).build();

    SecurityOptions other = authority.issue("other", "10.0.0.9");
    assertEveryCallIsRefusedAndAudited(vote, other);
    assertASharedStreamIsRefusedAndAudited(vote, other);
    assertThat(statusOf(vote, authority.issue("client", "borough://borough/client/shop")))
        .isEqualTo(Status.Code.UNAVAILABLE);
    await().until(() -> a.audited().stream().anyMatch(line -> line.contains("\"CERTIFICATE\"")));
    try (Socket plain = new Socket("127.0.0.1", a.row().raftPort())) {
      plain.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      await().until(() -> a.audited().stream().anyMatch(line -> line.contains("NOT_TLS")));
    }
    SSLContext nobody = SSLContext.getInstance("TLSv1.2"); // in which the client hears of it in the handshake
    nobody.init(null, new TrustManager[] {open(node).trustManager(true)}, null);
    try (Socket socket = nobody.getSocketFactory().createSocket("127.0.0.1", a.row().raftPort())) {
      assertThatThrownBy(() -> ((SSLSocket) socket).startHandshake()).isInstanceOf(IOException.class);
      await().until(() -> a.audited().stream().anyMatch(line -> line.contains("NO_CERTIFICATE")));
    }
    assertThat(a.state().term()).isEqualTo(term);
    assertThat(statusOf(vote, node)).isEqualTo(Status.Code.OK);
  }

  private void assertEveryCallIsRefusedAndAudited(RequestVoteRequestProto vote, SecurityOptions security)
      throws Exception {
    // every request has its sender as its first field, so these bytes are a request of any kind
    byte[] request = vote.toBuilder().clearCandidateTerm().build().toByteArray();
    for (ServiceDescriptor service : List.of(RaftServerProtocolServiceGrpc.getServiceDescriptor(),
        RaftClientProtocolServiceGrpc.getServiceDescriptor(), AdminProtocolServiceGrpc.getServiceDescriptor())) {
      for (MethodDescriptor<?, ?> method : service.getMethods()) {
        int before = a.audited().size();
        assertThat(statusOf(method, request, security)).as(method.getFullMethodName())
            .isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(a.audited().stream().skip(before)).anyMatch(line -> line.contains("\"MESSAGE\""));
      }
    }
    assertThat(statusOf(vote, security)).isEqualTo(Status.Code.PERMISSION_DENIED);
  }

  private void assertASharedStreamIsRefusedAndAudited(RequestVoteRequestProto vote, SecurityOptions security)
      throws Exception {
    int before = a.audited().size();
    ManagedChannel channel = channelWith(security);
    try {
      ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> call =
          SharedCalls.on(channel).newCall(RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), CallOptions.DEFAULT);
      call.start(new ClientCall.Listener<>() {}, new Metadata());
      call.sendMessage(AppendEntriesRequestProto.newBuilder().setServerRequest(vote.getServerRequest())
          .setLeaderTerm(vote.getCandidateTerm()).build());
      await().atMost(PATIENCE)
          .until(() -> a.audited().stream().skip(before).anyMatch(line -> line.contains("\"MESSAGE\"")));
    } finally {
      assertThat(channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS)).isTrue();
    }
  }

  private ManagedChannel channelWith(SecurityOptions security) throws IOException {
    NodeCertificates own = NodeCertificates.open(new BoroughOptions().setRole(Role.CLIENT).setSecurity(security));
    certificates.add(own);
    return NettyChannelBuilder.forAddress("127.0.0.1", a.row().raftPort())
        .sslContext(GrpcSslContexts.forClient()
            .keyManager(own.keyManager()).trustManager(own.trustManager(true)).build())
        .build();
  }

  /** Sends a request to a with a certificate. */
  private Status.Code statusOf(RequestVoteRequestProto vote, SecurityOptions security) throws Exception {
    return statusOf(RaftServerProtocolServiceGrpc.getRequestVoteMethod(), vote.toByteArray(), security);
  }

  private <Q> Status.Code statusOf(MethodDescriptor<Q, ?> method, byte[] request, SecurityOptions security)
      throws Exception {
    ManagedChannel channel = channelWith(security);
    try {
      ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS),
          method.parseRequest(new ByteArrayInputStream(request)));
      return Status.Code.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode();
    } finally {
      assertThat(channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS)).isTrue();
    }
  }
}
