package io.borough.impl.transport.peer;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.error.ErrorCode;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.Ack;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.MessageSamples;
import io.borough.impl.message.RaftMessages.InfoRequest;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.PropertyRequest;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.ClusterIdentity;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageType;
import io.borough.impl.transport.OneHandler;
import io.borough.impl.transport.bus.BusCarrier;
import io.borough.impl.transport.frame.Frame;
import io.borough.impl.transport.frame.FrameWriter;
import io.borough.options.StreamOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A client that is let in, sends frames that can be read, and minds no other rule. */
@UnitTest
@ExtendWith(VertxExtension.class)
class HostilePeerTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final long LONG_MS = 60_000;

  private final Queue<Inbound<?>> taken = new ConcurrentLinkedQueue<>();
  private FrameMessenger node;
  private FrameMessenger client;

  @BeforeEach
  void open(Vertx vertx) {
    node = await(Messengers.open(vertx, "test", "c1", new StreamOptions()));
    client = await(Messengers.open(vertx, "test", "c1", new StreamOptions().setMaxPendingCalls(1_000_000)));
    await(node.handle(OneHandler.of(Service.RAFT, taken::add)));
    await(node.handle(OneHandler.of(Service.HANDLER, taken::add)));
  }

  @AfterEach
  void close() {
    await(client.close());
    await(node.close());
  }

  private Inbound<?> next() {
    await().until(() -> !taken.isEmpty());
    return taken.remove();
  }

  private static void fails(Future<?> call, ErrorCode code, VertxTestContext test) {
    call.onComplete(test.failing(cause -> test.verify(() -> {
      assertThat(Failures.of(cause).code()).isEqualTo(code);
      test.completeNow();
    })));
  }

  /** Whoever writes the ring can have every replica deleted. */
  @Test
  void nobodyButTheNodeItselfWritesToTheSystemShard(VertxTestContext test) {
    fails(client.request(node.busId(), new WriteRequest(ShardId.SYSTEM, null, new byte[8]), 5_000),
        ErrorCode.FORBIDDEN, test);
  }

  /** Its bytes would be counted nowhere, because no reply ever releases them. */
  @Test
  void aRequestThatWantsNoReplyIsRefused() {
    client.send(node.busId(), new WriteRequest(SHARD, null, new byte[8]));
    await().until(() -> node.refusals().count() == 1 || !taken.isEmpty());
    assertThat(taken).isEmpty();
  }

  @Test
  void everyFieldOfARequestIsCounted() {
    client.request(node.busId(), new ReadRequest(SHARD, false, "p".repeat(60_000), List.of()), LONG_MS);
    Inbound<?> read = next();
    assertThat(node.budget().reserved()).isGreaterThanOrEqualTo(60_000);
    read.reply(new Ack());
    await().until(() -> node.budget().reserved() == 0);
  }

  @Test
  void smallRequestsDoNotGatherWithoutEndBeforeABusyService(Vertx vertx) {
    CompletableFuture<Void> busy = new CompletableFuture<>();
    await(vertx.deployVerticle(context -> node.handle(OneHandler.of(Service.STORAGE, inbound -> busy.join())),
        new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)));
    Set<String> failures = ConcurrentHashMap.newKeySet();
    try {
      for (int i = 0; i < ServiceInbox.MAX_FROM_PEERS + 2_000; i++) {
        client.request(node.busId(), new PropertyRequest(SHARD, ""), LONG_MS)
            .onFailure(cause -> failures.add(cause.getMessage()));
      }
      await().until(() -> failures.contains(ByteBudget.exhausted().getMessage()));
    } finally {
      busy.complete(null);
    }
  }

  /** Small requests may have large replies, which gather for as long as their caller does not read. */
  @Test
  void aHandlersReplyFarBeyondTheBudgetIsDroppedAndItsOutcomeIsUnknown(VertxTestContext test) {
    fails(client.request(node.busId(), MessageSamples.of(MessageType.HANDLER_REQUEST), LONG_MS),
        ErrorCode.CONNECTION_LOST, test);
    Inbound<?> request = next();
    node.budget().account(1).reserve(2 * node.budget().maxBytes());
    request.reply(new HandlerReply(
        new PayloadParts(BodyCodec.KIND_BUFFER, "", Buffer.buffer(new byte[100_000]), List.of(), List.of())));
  }

  @Test
  void aFrameOfMoreMessagesThanANodeWritesIsNotReadToItsEnd(Vertx vertx) {
    FrameWriter frame = new FrameWriter(client.busId(), 1, 0, 0);
    for (int i = 0; i < 3 * FrameWriter.MAX_FRAME_BYTES; i++) {
      frame.ping();
    }
    frame.call(1, LONG_MS, new InfoRequest(SHARD));
    vertx.eventBus().send(((BusCarrier) node.carrier()).addressOf(node.busId()),
        frame.toFrame(ClusterIdentity.keyOf("c1")), new DeliveryOptions().setCodecName(Frame.Codec.NAME));
    await().until(() -> node.refusals().count() == 1 || !taken.isEmpty());
    assertThat(taken).isEmpty();
  }

  /** No reply would ever release its bytes. */
  @Test
  void aCallThatNoServiceRepliesToIsRefused(VertxTestContext test) {
    fails(client.request(node.busId(), MessageSamples.of(MessageType.STREAM_RESET), 5_000), ErrorCode.FORBIDDEN, test);
  }
}
