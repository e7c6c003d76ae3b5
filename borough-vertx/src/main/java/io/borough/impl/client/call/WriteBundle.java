package io.borough.impl.client.call;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.routing.ClientSessions;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.client.routing.RoutedReply;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RaftMessages.BundleReply;
import io.borough.impl.message.RaftMessages.BundleRequest;
import io.borough.impl.message.RaftMessages.HeldResultRequest;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes to one shard whose first attempts share a call. That call is never repeated: each write that gets no revision
 * from it goes on alone, with the id that it had in the bundle.
 *
 * <p>Thread: the callers' event loop.
 */
final class WriteBundle {
  private final RequestRouter router;
  private final ClientSessions sessions;
  private final ShardId shard;
  private final long timeoutMs;
  private final List<Member> members = new ArrayList<>();

  /** A write that may be bundled, and that can be sent alone. */
  interface Write {
    String partition();

    byte[] command();

    long timeoutMs();

    long remainingMs();

    /** Sends the write alone. */
    Future<Long> send();

    /** Returns the write with the number that it had in a bundle, which stays open until the write ends. */
    ClientSessions.Write numbered(ClientSessions.Numbers numbers, int index);

    /** Goes on with a {@link #numbered} write whose attempt in its bundle has failed. */
    Future<Long> resume(ClientSessions.Write write, BoroughException failure);
  }

  private record Member(Write write, Promise<Long> revision) {}

  /** Makes an empty bundle for writes with one time limit. */
  WriteBundle(RequestRouter router, ClientSessions sessions, ShardId shard, long timeoutMs) {
    this.router = router;
    this.sessions = sessions;
    this.shard = shard;
    this.timeoutMs = timeoutMs;
  }

  int size() {
    return members.size();
  }

  long timeoutMs() {
    return timeoutMs;
  }

  /** Adds a write. Completes on its caller's context with its revision. */
  Future<Long> add(Write write, Context caller) {
    Promise<Long> revision = CallerContext.promise(caller);
    members.add(new Member(write, revision));
    return revision.future();
  }

  /** Sends the writes; called once. */
  void send() {
    ClientSessions.Numbers numbers = size() == 1 ? null : sessions.numbers(shard, size());
    if (numbers == null) {
      members.forEach(member -> member.write.send().onComplete(member.revision));
      return;
    }
    List<byte[]> commands = new ArrayList<>(size());
    members.forEach(member -> commands.add(member.write.command()));
    ask(members.get(0), new BundleRequest(shard, numbers.firstId(), commands))
        .onComplete(answer -> end(numbers, answer));
  }

  /** Sends a message once, within the time of a member. The call ends when another node leads the shard. */
  private Future<BundleReply> ask(Member member, WireMessage message) {
    String partition = member.write.partition();
    return router.<BundleReply>callOnce(partition, (to, busId) -> {
      if (!to.equals(shard)) {
        throw ErrorCode.STALE_EPOCH.failure("partition " + partition + " has come to shard " + to + " meanwhile");
      }
      return message;
    }, Math.max(1, member.write.remainingMs())).map(RoutedReply::reply);
  }

  /**
   * Gives each write its revision, or lets it go on. All that go on keep their numbers open before any caller's code
   * runs, because that code's writes tell the shard which results it may forget.
   */
  private void end(ClientSessions.Numbers numbers, AsyncResult<BundleReply> answer) {
    Probes.reached("a bundle falls apart", answer.failed());
    BundleReply reply = answer.result();
    assert reply == null || reply.revisions().size() == size()
        || broken(size() + " bundled writes get " + reply.revisions().size() + " results");
    ClientSessions.Write[] open = new ClientSessions.Write[size()];
    for (int i = 0; i < size(); i++) {
      open[i] = reply != null && reply.revisions().get(i) > 0 ? null : members.get(i).write.numbered(numbers, i);
    }
    for (int i = 0; i < size(); i++) {
      Member member = members.get(i);
      if (open[i] == null) {
        member.revision.complete(reply.revisions().get(i));
        continue;
      }
      BoroughException failure = reply == null ? Failures.of(answer.cause()) : reply.failureAt(i);
      if (failure == null) {
        awaitHeld(member, open[i]);
      } else {
        resume(member, open[i], failure);
      }
    }
    numbers.end();
    members.clear(); // a held write must not keep the others in memory
  }

  /** Asks for the result of a write that waits for a turn. No failure of the question says what became of the write. */
  private void awaitHeld(Member member, ClientSessions.Write write) {
    Probes.reached("a bundled write waits for a turn");
    HeldResultRequest question = new HeldResultRequest(shard, member.write.partition(), write.attempt(shard).id());
    ask(member, question).onComplete(answer -> {
      if (answer.failed()) {
        BoroughException failure = Failures.of(answer.cause());
        resume(member, write, RetryPolicy.isUnknown(failure) ? failure : ErrorCode.LEADERSHIP_LOST.failure(
            "the write has waited for a turn, and its result is unknown: " + failure.getMessage()));
        return;
      }
      BoroughException failure = answer.result().failureAt(0);
      if (failure == null) {
        write.end();
        member.revision.complete(answer.result().revisions().get(0));
      } else {
        resume(member, write, failure);
      }
    });
  }

  private static void resume(Member member, ClientSessions.Write write, BoroughException failure) {
    member.write.resume(write, failure).onComplete(member.revision);
  }
}
