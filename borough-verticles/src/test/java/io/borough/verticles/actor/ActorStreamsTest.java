package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static io.borough.verticles.actor.ActorNode.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Subscribers;
import io.borough.Turn;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.HandlerMessages.StreamRef;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.topology.ShardId;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.actor.reply.StoredReply;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A room whose members get its messages by the stream of a reply, and what becomes of them. */
@UnitTest
@ExtendWith(VertxExtension.class)
class ActorStreamsTest {
  private static final Buffer KEY = Buffer.buffer("key");

  private final AtomicInteger rooms = new AtomicInteger();
  private final Queue<Promise<Void>> held = new ConcurrentLinkedQueue<>(); // of slow turns and reads
  private final Promise<Payload> told = Promise.promise();
  private volatile Room room; // the last one
  private ActorNode node;

  /** A body whose encoding names the context on which it was encoded. */
  public record Witness(int number) {
    public int getContext() {
      return System.identityHashCode(Vertx.currentContext());
    }
  }

  private final class Room extends PartitionActor {
    private final Subscribers<Buffer> members = new Subscribers<>();
    private final Context created = Vertx.currentContext();

    Room() {
      room = this;
      rooms.incrementAndGet();
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      String asked = turn.payload().body();
      switch (asked) {
        case "join":
          return Future.succeededFuture(Payload.of("welcome").stream("news", members.add()));
        case "join and write":
          turn.put(KEY, KEY);
          return Future.succeededFuture(Payload.of("welcome").stream("news", members.add()));
        case "refuse":
          return Future.failedFuture(new HandlerException(429, "TOO_FAST", "wait"));
        case "slow":
          Promise<Void> turning = Promise.promise();
          held.add(turning);
          turn.onCommit(revision -> members.publish(Buffer.buffer(asked)));
          turn.put(KEY, KEY);
          return turning.future().map(done -> Payload.of(null));
        case "tell b":
          turn.onCommit(revision ->
              turn.request("actor-b", Payload.of("ask a"), new RequestOptions()).onComplete(told));
          return Future.succeededFuture();
        case "ask a":
          return turn.request("actor-a", Payload.of("hello"), new RequestOptions());
        case "witness":
          return Future.succeededFuture(Payload.of(new Witness(0)));
        case "fail":
          return Future.failedFuture("on purpose");
        default:
          turn.put(KEY, Buffer.buffer(asked));
          turn.onCommit(revision -> members.publish(Buffer.buffer(asked)));
          return Future.succeededFuture(Payload.of(null));
      }
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      String asked = read.payload().body();
      Promise<Void> reading = Promise.promise();
      if (asked.equals("slow join")) {
        held.add(reading);
      } else {
        reading.complete();
      }
      return reading.future().map(done -> asked.isEmpty() ? Payload.of(Integer.toString(members.count()))
          : Payload.of("welcome").stream("news", members.add()));
    }
  }

  /** A caller's end of a room's stream. */
  private static final class Member {
    private final Queue<String> heard = new ConcurrentLinkedQueue<>();
    private final Promise<Void> ended = Promise.promise();

    Member(Payload welcome) {
      welcome.stream("news").exceptionHandler(ended::tryFail).endHandler(ended::tryComplete)
          .handler(bytes -> heard.add(bytes.toString()));
    }

    ErrorCode failure() {
      Awaitility.await().until(ended.future()::isComplete);
      return ((BoroughException) ended.future().cause()).code();
    }
  }

  @BeforeEach
  void start(Vertx vertx) {
    node = new ActorNode(vertx, Room::new);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private Member join(String how) {
    return new Member(node.answered(node.turn(how)));
  }

  @Test
  void aMemberHearsWhatIsSaidWhenItIsCommitted() {
    Member one = join("join");
    Member two = join("join and write");
    Future<Payload> said = node.turn("hello");
    var write = take(node.writes);
    assertThat(one.heard).isEmpty();
    write.reply(new WriteReply(3));
    await(said);
    assertThat(take(one.heard)).isEqualTo("hello");
    assertThat(take(two.heard)).isEqualTo("hello");
    assertThat(rooms).hasValue(1);
  }

  /** Its next actor does not know them, and they would wait for ever. */
  @ParameterizedTest
  @ValueSource(strings = {"fail", "lost write", "leadership", "next term", "undeployed", "written directly"})
  void whenARoomEndsItsMembersAreTold(String why) {
    Member member = join("join");
    switch (why) {
      case "lost write" -> {
        node.turn("hello");
        take(node.writes).fail(ErrorCode.LEADERSHIP_LOST.failure("on purpose"));
      }
      case "leadership" -> node.loseLeadership();
      case "next term" -> node.lead(8);
      case "undeployed" -> node.undeploy();
      case "written directly" -> {
        node.directWrite = 5;
        node.turn("hello");
      }
      default -> node.turn("fail");
    }
    assertThat(member.failure()).isEqualTo(ErrorCode.STREAM_RESET);
    assertThat(List.of(node.metric("actors.spoilt.total"), node.metric("actors.moved.total"),
        node.metric("actors.undeployed.total"), node.metric("actors.overwritten.total")))
        .as("why").containsExactlyElementsOf(switch (why) {
          case "fail", "lost write" -> List.of(1L, 0L, 0L, 0L);
          case "leadership", "next term" -> List.of(0L, 1L, 0L, 0L);
          case "undeployed" -> List.of(0L, 0L, 1L, 0L);
          default -> List.of(0L, 0L, 0L, 1L);
        });
    assertThat(member.heard).isEmpty();
  }

  /** Anybody could empty a room otherwise. */
  @Test
  void aRefusalEndsNoRoom() {
    Member member = join("join");
    Future<Payload> refused = node.turn("refuse");
    Awaitility.await().until(refused::isComplete);
    node.answered(node.turn("hello"));
    assertThat(take(member.heard)).isEqualTo("hello");
    assertThat(rooms).hasValue(1);
  }

  /** Anybody could empty a room otherwise. */
  @Test
  void aCallerWhoDoesNotWaitEndsNoRoom() {
    Member member = join("join");
    Future<Payload> said = node.impatient("slow", false, held);
    Awaitility.await().until(said::isComplete);
    held.remove().complete();
    take(node.writes).reply(new WriteReply(3));
    assertThat(take(member.heard)).isEqualTo("slow");
    assertThat(rooms).hasValue(1);
  }

  @Test
  void aRoomWhoseMembersCameByReadsIsNotIdle() {
    node.answered(node.turn("hello"));
    Member member = new Member(node.answered(node.read("join")));
    node.kind.runnerOf("actor-a").giveUpIdle(0);
    node.answered(node.turn("hello"));
    assertThat(rooms).hasValue(1);
    assertThat(take(member.heard)).isEqualTo("hello");
  }

  /** Nobody would ever read or close it. */
  @Test
  void theStreamOfAReplyThatComesTooLateIsClosed() {
    join("join");
    Future<Payload> joining = node.impatient("slow join", true, held);
    Awaitility.await().until(joining::isComplete);
    held.remove().complete();
    Awaitility.await().until(() -> node.answered(node.read("")).<String>body().equals("1"));
  }

  /** The turn has ended, so that nothing waits for the partition any more. */
  @Test
  void whoIsToldOfATurnMayAskItsPartition() {
    node.answered(node.turn("tell b"));
    node.answered(told.future());
  }

  /** One room could otherwise take all the streams of its node. */
  @Test
  void whoComesToAFullRoomIsToldToWait() {
    Activation room = new Activation(null, node.metrics, "p", new Room(), null, 0, 1);
    Subscribers<Buffer> members = new Subscribers<>();
    List<Future<Void>> ended = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      PayloadStreams reply = node.client.callers().payloadStreams(node.client.messenger().busId());
      reply.send(Payload.of(null).stream("news", members.add()));
      room.add(reply.sent(), () -> { });
      ended.add(reply.sent().get(0).ended());
    }
    Awaitility.await().until(ended.get(1)::isComplete);
    assertThat(((BoroughException) ended.get(1).cause()).code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(ended.get(0).isComplete()).isFalse();
  }

  /** The end of a stream may start a queued turn, and the stream's context has the locals of another caller. */
  @Test
  void aReplyIsNotEncodedOnTheContextOfAStreamThatHasJustEnded() {
    node.freezeTime();
    Object usual = node.answered(node.turn("witness")).body();
    Member member = join("join");
    node.answered(node.turn("hello"));
    take(member.heard);
    node.turn("slow");
    Promise<Void> slow = take(held);
    Future<Payload> queued = node.turn("witness");
    Awaitility.await().until(() -> node.metric("turns.waiting") == 1);

    room.created.runOnContext(now -> {
      slow.complete();
      catchThrowable(() -> room.members.publish(null)); // fails the stream before the task of the queued turn runs
    });

    assertThat(node.answered(queued).<Object>body()).isEqualTo(usual);
  }

  @Test
  void aMemberThatGoesIsForgotten() {
    join("join");
    Payload welcome = node.answered(node.turn("join"));
    assertThat(node.answered(node.read("")).<String>body()).isEqualTo("2");
    welcome.stream("news").handler(bytes -> { }).handler(null); // gives it up
    Awaitility.await().until(() -> node.answered(node.read("")).<String>body().equals("1"));
  }

  /** The write took effect, and the stream has gone with the node that wrote it. */
  @Test
  void theStreamOfAStoredReplyIsNotReplayed() {
    PayloadParts body = new PayloadParts(0, null, Buffer.buffer(), List.of(), List.of());
    HandlerRequest request =
        new HandlerRequest(ShardId.of(1), "p", body, Buffer.buffer("join-1"), true, true, List.of());
    PayloadParts reply = new PayloadParts(0, null, Buffer.buffer(), List.of(), List.of(new StreamRef("news", 1)));
    Buffer stored = StoredReply.of(request, List.of(), reply, 100).reply();
    assertThatThrownBy(() -> StoredReply.replay(request, stored, 4)).hasMessageContaining("revision 4")
        .isInstanceOfSatisfying(BoroughException.class,
            refused -> assertThat(refused.code()).isEqualTo(ErrorCode.REPLY_HAD_STREAMS));
  }
}
