package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static io.borough.verticles.actor.ActorNode.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.GeneratedId;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.StoredReplyRequest;
import io.borough.impl.message.task.TaskMessages.EndTask;
import io.borough.impl.message.task.TaskMessages.FindTask;
import io.borough.impl.message.task.TaskMessages.FoundTask;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.message.task.TaskMessages.TaskPosition;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Which replies a leader stores in sessions, and what the next turn of a pipeline depends on. */
@UnitTest
@ExtendWith(VertxExtension.class)
class ReplyPlacementTest {
  private static final Buffer KEY = Buffer.buffer("key");

  private final Queue<Promise<Void>> held = new ConcurrentLinkedQueue<>();
  private final Queue<String> ids = new ConcurrentLinkedQueue<>();
  private ActorNode node;

  @BeforeEach
  void start(Vertx vertx) {
    node = new ActorNode(vertx, () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        ids.add(turn.put(KEY, KEY).id());
        Promise<Void> end = Promise.promise();
        held.add(end);
        return end.future().map(Payload.of("done"));
      }
    });
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private Future<Payload> request(RequestOptions options) {
    return node.client.request("actor-a", Payload.of(null), options.setTimeoutMs(60_000));
  }

  /** Ends the open turn, and returns its write, which is not applied. */
  private EncodedCommand nextWrite() {
    take(held).complete();
    return EncodedCommand.checked(take(node.writes).message().command());
  }

  /** Returns the writes of two requests that follow each other in a pipeline. */
  private List<EncodedCommand> pipeline() {
    node.freezeTime();
    request(new RequestOptions());
    Awaitility.await().until(() -> !held.isEmpty());
    request(new RequestOptions());
    Awaitility.await().until(() -> node.metric("turns.waiting") == 1);
    return List.of(nextWrite(), nextWrite());
  }

  private static String hex(Buffer id) {
    return HexFormat.of().formatHex(id.getBytes());
  }

  @Test
  void aPipelineDoesNotDependOnAReplyThatItsCallerMayRelease() {
    List<EncodedCommand> writes = pipeline();

    assertThat(writes).extracting(write -> hex(write.answered().toBuffer())).containsExactlyElementsOf(ids);
    assertThat(writes).extracting(EncodedCommand::mutations).containsExactly(3, 2);
    assertThat(writes.get(1).conditions()).extracting(Condition::key).extracting(GeneratedId::of).singleElement()
        .extracting(GeneratedId::session).isNotEqualTo(writes.get(0).answered().session());
  }

  /** The first link is released when its write is applied, which may be before the third write is proposed. */
  @Test
  void aWriteThatChangesNothingHasALinkOfItsOwn() {
    node.freezeTime();
    await(node.client.messenger().handle(new MessageDispatcher(Service.STORAGE)
        .on(FindTask.class, asked -> asked.reply(new FoundTask(null, null)))));
    request(new RequestOptions());
    Awaitility.await().until(() -> !held.isEmpty());
    StoredTask cancelled =
        new StoredTask("actor-a", "key", "name", 1, 1, true, 0, null, new TaskPosition(1, 1), null);
    node.client.messenger().request(node.client.messenger().busId(), new EndTask(ShardId.of(1), cancelled, null),
        60_000);
    Awaitility.await().until(() -> node.metric("turns.waiting") == 1);
    request(new RequestOptions());
    Awaitility.await().until(() -> node.metric("turns.waiting") == 2);

    nextWrite();
    EncodedCommand nothing = EncodedCommand.checked(take(node.writes).message().command());

    assertThat(nothing.conditions()).hasSize(1);
    assertThat(nextWrite().conditions()).extracting(Condition::key).extracting(GeneratedId::of)
        .containsExactly(nothing.answered());
  }

  @Test
  void aNamedRequestAndOneWithoutASessionGetRecordsOfTheirOwn() {
    await(node.client.messenger().handle(new MessageDispatcher(Service.STORAGE)
        .on(StoredReplyRequest.class, asked -> asked.reply(new ReadReply(List.of(new ReadResult(null, 0)))))));
    request(new RequestOptions().setRequestId("named"));
    assertThat(nextWrite().level()).isEqualTo(FeatureLevel.TURNS);

    PayloadParts nothing = new PayloadParts(BodyCodec.KIND_NULL, "", Buffer.buffer(), List.of(), List.of());
    node.client.messenger().request(node.client.messenger().busId(), new HandlerRequest(ShardId.of(1), "actor-b",
        nothing, new GeneratedId(UUID.randomUUID(), 1).toBuffer(), false, true, List.of(), 7), 60_000);
    assertThat(nextWrite().level()).isEqualTo(FeatureLevel.TURNS);
  }

  /** Its session would refuse the turn, and so a caller who does not wait could end the actor. */
  @Test
  void aTurnThatOutlastsItsCallerGetsARecordOfItsOwn() {
    assertThat(ActorNode.failureOf(node.impatient("", false, held))).isEqualTo(ErrorCode.TIMEOUT);

    assertThat(nextWrite().level()).isEqualTo(FeatureLevel.TURNS);
  }
}
