package io.borough.verticles.simulation.workload.erasure;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.error.HandlerException;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;

/**
 * Puts a text into the records that only turns write. A message goes from one customer over another one to a ledger,
 * and only its sender stores the text. Each body has a verb, an id, a text, a receiver and a delay.
 */
final class CustomerActor extends PartitionActor {
  static final String LEDGER = "erasure/ledger";
  static final String TASK = "erasure";

  private final Users users;

  CustomerActor(Users users) {
    this.users = users;
  }

  @Override
  public Future<Payload> turn(Turn turn) {
    String[] words = turn.payload().<String>body().split(" ");
    String id = words[1];
    String text = words[2];
    switch (words[0]) {
      case "REPLY" -> turn.put(Buffer.buffer(id), Buffer.buffer(text));
      case "TASK" -> turn.startTask(text, TASK, Payload.of(text));
      case "LETTER" -> turn.sendAfter(Duration.ofMillis(Long.parseLong(words[4])), turn.partition(),
          Payload.of("refuse " + id + " " + text));
      case "MESSAGE" -> turn.sendAfter(Duration.ofMillis(Long.parseLong(words[4])), words[3],
          Payload.of("forward " + id + " " + text));
      case "forward" -> turn.send(LEDGER, Payload.of("count " + id + " -"));
      case "count" -> {
        Buffer key = Buffer.buffer(id);
        return turn.get(key).map(marks -> turn.put(key, Buffer.buffer(marks == null ? "+" : marks + "+")))
            .map(Payload.of(null));
      }
      default -> {
        return Future.failedFuture(new HandlerException(409, "REFUSED", "the message becomes a dead letter"));
      }
    }
    return users.perhapsLater(Future.succeededFuture(Payload.of(text)));
  }
}
