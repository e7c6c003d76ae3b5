package io.borough.examples.peers.borough;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Subscribers;
import io.borough.Turn;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/**
 * A balance in its partition. A request has the number of a transfer and the name of its receiver; its turn debits and
 * sends the credit. A read returns a stream with the numbers of the transfers whose credits are committed here.
 */
public final class AccountActor extends PartitionActor {
  static final String STREAM = "credited";

  private final Subscribers<Buffer> readers = new Subscribers<>();

  /** Called by the node for each partition. */
  public AccountActor() {}

  /** Returns the request of a transfer. */
  static Payload transfer(long number, String to) {
    return Payload.of(Buffer.buffer().appendLong(number).appendString(to));
  }

  @Override
  public Future<Payload> turn(Turn turn) {
    Buffer body = turn.payload().body();
    Buffer number = body.getBuffer(0, Long.BYTES);
    boolean credit = turn.sender() != null;
    return turn.get(CounterActor.KEY).map(stored -> {
      long balance = CounterActor.countOf(stored) + (credit ? 1 : -1);
      turn.put(CounterActor.KEY, Buffer.buffer(Long.BYTES).appendLong(balance));
      if (credit) {
        turn.onCommit(revision -> readers.publish(number));
      } else {
        turn.send(body.getString(Long.BYTES, body.length()), Payload.of(number));
      }
      return Payload.of(null);
    });
  }

  @Override
  public Future<Payload> read(ReadTurn read) {
    return Future.succeededFuture(Payload.of(null).stream(STREAM, readers.add()));
  }
}
