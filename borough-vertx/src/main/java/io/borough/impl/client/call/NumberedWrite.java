package io.borough.impl.client.call;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.request.CallOrigin;
import io.borough.impl.client.routing.ClientSessions;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.command.Command;
import io.borough.impl.command.WriteId;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.BiFunction;

/**
 * One atomic write, which is sent until its outcome is known. Its id in a session of this node has it applied once.
 *
 * <p>Thread: any.
 */
public final class NumberedWrite implements WriteBundle.Write {
  private static final long REGISTRATION_MS = 5_000; // the next write registers again
  private static final int MAX_SESSIONS = 3; // a write fails after three sessions were evicted in a row

  private final ClientState node;
  private final String partition;
  private final byte[] command;
  private final long timeoutMs;
  private final Deadline deadline;
  private final long place = ClientSessions.nextPlace();
  private UploadPace pace; // null unless the write belongs to an upload
  private volatile WriteId lastId; // null before the first attempt

  /**
   * A write that was not sent yet.
   *
   * @param command encoded, without a term
   */
  public NumberedWrite(ClientState node, String partition, byte[] command, long timeoutMs) {
    this.node = node;
    this.partition = partition;
    this.command = command;
    this.timeoutMs = timeoutMs;
    this.deadline = Deadline.after(node.ticker(), timeoutMs);
  }

  /** Makes the write one of an upload, unless that is null, before it is sent. Returns this. */
  NumberedWrite of(UploadPace upload) {
    pace = upload;
    return this;
  }

  @Override
  public String partition() {
    return partition;
  }

  @Override
  public byte[] command() {
    return command;
  }

  @Override
  public long timeoutMs() {
    return timeoutMs;
  }

  @Override
  public long remainingMs() {
    return deadline.remainingMs();
  }

  /** Sends the write. Completes on the caller's context with its revision. */
  @Override
  public Future<Long> send() {
    return send(1, null, null);
  }

  /** Sends the write when its turn has cleared it. */
  Future<Long> sendFrom(CallOrigin origin) {
    Future<Long> revision = origin.awaitClearance(Math.max(1, deadline.remainingMs())).compose(cleared -> send());
    origin.wrote(partition, () -> lastId, revision);
    return revision;
  }

  @Override
  public ClientSessions.Write numbered(ClientSessions.Numbers numbers, int index) {
    return numbers.write(index, command, this::register).at(place);
  }

  @Override
  public Future<Long> resume(ClientSessions.Write write, BoroughException failure) {
    return send(1, write, failure);
  }

  /**
   * Registers a new session when the shard evicted this node's.
   *
   * @param numbered null for a write without a number
   * @param inBundle the failure of the first attempt; null before that attempt
   */
  private Future<Long> send(int session, ClientSessions.Write numbered, BoroughException inBundle) {
    ClientSessions.Write write;
    RequestRouter router;
    try {
      write = numbered != null ? numbered : node.parts().sessions().write(command, this::register).at(place);
      router = node.parts().router();
    } catch (BoroughException e) { // not started, or stopped
      return node.failed("a write to partition " + partition, RetryPolicy.isUnknown(inBundle) ? inBundle : e);
    }
    long remainingMs = Math.max(1, deadline.remainingMs());
    BiFunction<ShardId, BusId, WireMessage> request = (shard, busId) -> attempt(write, shard);
    return (inBundle == null ? router.<WriteReply>write(partition, write, request, remainingMs)
        : router.<WriteReply>resume(partition, write, request, remainingMs, inBundle))
        .transform(answer -> {
          write.end();
          if (answer.succeeded()) {
            return Future.succeededFuture(UploadPace.revisionOf(answer.result().reply(), pace));
          }
          ErrorCode code = Failures.of(answer.cause()).code();
          if (code != ErrorCode.SESSION_EXPIRED || session >= MAX_SESSIONS) {
            return Future.failedFuture(answer.cause());
          }
          write.forgetSession();
          return send(session + 1, null, null);
        });
  }

  private WriteRequest attempt(ClientSessions.Write write, ShardId shard) {
    WriteRequest attempt = write.attempt(shard).ofUpload(UploadPace.mayYield(pace));
    lastId = attempt.id();
    return attempt;
  }

  /** Registers this node's session with the shard; may be repeated. */
  private Future<?> register(ShardId shard, WriteId id) {
    byte[] registration = new Command(partition, 0, List.of(), List.of()).toBytes();
    return node.parts().router().<WriteReply>callForNode(partition, (now, busId) -> {
      if (!now.equals(shard)) {
        throw ErrorCode.STALE_EPOCH.failure("partition " + partition + " has come to shard " + now + " meanwhile");
      }
      return new WriteRequest(shard, id, registration);
    }, RetryPolicy.WRITE, REGISTRATION_MS);
  }
}
