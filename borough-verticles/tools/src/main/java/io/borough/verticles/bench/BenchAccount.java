package io.borough.verticles.bench;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Subscribers;
import io.borough.TaskResult;
import io.borough.Turn;
import io.borough.Value;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/**
 * An account of a benchmark's nodes. A request has the number of a transfer and that of its receiver; its turn debits
 * and sends the credit. A read returns a stream with the numbers of the transfers whose credits are committed.
 * A transfer from {@link #OUTSIDE} is a task of its receiver, whose result is the credit.
 */
public final class BenchAccount extends PartitionActor {
  static final String PATTERN = "bench-account-*";
  static final String STREAM = "credited";
  static final int OUTSIDE = -1;

  private final Value<Long> balance = declareValue("balance", Long.class, 0L);
  private final Subscribers<Buffer> readers = new Subscribers<>();

  /** Called by the node for each partition. */
  public BenchAccount() {}

  /** Returns the name of an account's partition. */
  static String partition(int account) {
    return "bench-account-" + account;
  }

  /** Returns the request of a transfer. */
  static Payload transfer(long number, int to) {
    return Payload.of(Buffer.buffer().appendLong(number).appendInt(to));
  }

  @Override
  public Future<Payload> turn(Turn turn) {
    Buffer body = turn.payload().body();
    if (turn.sender() != null) {
      credit(turn);
    } else if (body.getInt(Long.BYTES) == OUTSIDE) {
      turn.startTask(Long.toString(body.getLong(0)), BenchTask.NAME, Payload.of(body.getBuffer(0, Long.BYTES)));
    } else {
      balance.set(balance.get() - 1);
      turn.send(partition(body.getInt(Long.BYTES)), Payload.of(body.getBuffer(0, Long.BYTES)));
    }
    return Future.succeededFuture();
  }

  @Override
  public Future<Void> taskEnded(Turn turn, TaskResult result) {
    if (result.succeeded()) {
      credit(turn);
    }
    return Future.succeededFuture();
  }

  private void credit(Turn turn) {
    Buffer number = turn.payload().body();
    balance.set(balance.get() + 1);
    turn.onCommit(revision -> readers.publish(number));
  }

  @Override
  public Future<Payload> read(ReadTurn read) {
    return Future.succeededFuture(Payload.of(null).stream(STREAM, readers.add()));
  }
}
