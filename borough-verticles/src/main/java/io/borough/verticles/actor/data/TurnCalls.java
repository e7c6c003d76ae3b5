package io.borough.verticles.actor.data;

import io.borough.Principal;
import io.borough.ReadTurn;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Environment;
import io.borough.impl.client.request.CallOrigin;
import io.borough.impl.command.WriteId;
import io.borough.impl.error.Failures;
import io.borough.impl.message.DeadlockMessages.OpenCall;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.ConfirmReads;
import io.borough.verticles.actor.deadlock.CallingTurn;
import io.borough.verticles.actor.deadlock.DeadlockDetector;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Supplier;

/**
 * The requests and direct writes that one turn, read or activation sends to partitions. A call that may change data
 * leaves only when what the turn has read is known to be committed and current. Every call is watched for deadlocks.
 *
 * <p>Thread: any.
 */
public record TurnCalls(Source data, Outlet outlet) implements CallOrigin, CallingTurn {
  /** What the calls of all turns of a runner use. */
  public record Outlet(LocalReplicas replicas, DeadlockDetector deadlocks, Environment environment) {}

  /** The data of the turn that calls. {@code ReadableData} explains each method. */
  interface Source extends ReadTurn {
    LeaderHint leader();

    TurnOrigin origin();

    Future<?> formerWrites();

    boolean isSettled();

    boolean hasEnded();

    HandlerRequest awaitedBy();

    boolean holdsPartition();
  }

  @Override
  public Principal principal() {
    return data.principal();
  }

  @Override
  public Future<Void> awaitClearance(long timeoutMs) {
    if (data.isSettled()) {
      return Future.succeededFuture();
    } else if (!data.origin().clearsCall()) {
      return Future.failedFuture(ErrorCode.UNSUPPORTED.failure("the rehearsal of a migration changes no partition"));
    }
    LeaderHint leader = data.leader();
    Future<?> former = data.formerWrites();
    return outlet.replicas().request(new ConfirmReads(leader.shard(), leader.term(), List.of()), timeoutMs)
        .compose(leads -> former.isComplete() ? former.<Void>mapEmpty()
            : outlet.environment().timeout(former, timeoutMs).<Void>mapEmpty())
        .recover(cause -> Future.failedFuture(Failures.of(cause).code() == ErrorCode.STOPPED ? cause : notSent(cause)));
  }

  private BoroughException notSent(Throwable cause) {
    return ErrorCode.UNAVAILABLE.failure("the call was not sent, because the turn of partition " + partition()
        + " may have read outdated or uncommitted state: " + Failures.messageOf(cause));
  }

  @Override
  public void requested(String partition, Buffer requestId, Future<?> reply) {
    OpenCall call = new OpenCall(partition, requestId, null);
    outlet.deadlocks().watch(this, () -> call, reply);
  }

  @Override
  public void wrote(String partition, Supplier<WriteId> id, Future<?> reply) {
    outlet.deadlocks().watch(this, () -> {
      WriteId last = id.get();
      return last == null ? null : new OpenCall(partition, null, new WriteId(last.session(), last.sequence(), 0));
    }, reply);
  }

  @Override
  public String partition() {
    return data.partition();
  }

  @Override
  public long begunMs() {
    return data.now().toEpochMilli();
  }

  @Override
  public boolean hasEnded() {
    return data.hasEnded();
  }

  @Override
  public HandlerRequest request() {
    return data.awaitedBy();
  }

  @Override
  public boolean holdsPartition() {
    return data.holdsPartition();
  }
}
