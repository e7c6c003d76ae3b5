package io.borough.verticles.bench.comparison;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.Payload;
import io.borough.verticles.bench.comparison.Dialogue.Ack;
import io.borough.verticles.bench.comparison.Dialogue.Item;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * What a user writes on Borough without exchanges: one request with a stream, whose reply has a stream. It calls the
 * same handler as the exchange does, and does not survive a break.
 *
 * <p>Thread: the driver's event loop.
 */
record DuplexStream(Borough client) {
  private static final int MAX_UNANSWERED = 1_024; // as in an exchange, which also goes on at half of them

  /** Sends all items, and completes at the end of the answers. */
  Future<Void> run(Dialogue dialogue) {
    Channel<Item> items = Channel.<Item>create().setWriteQueueMaxSize(MAX_UNANSWERED);
    Payload request = Payload.of(null).items(BoroughContender.ITEMS, Item.class, items.reader());
    write(dialogue, items);
    return client.request(BoroughContender.PARTITION, request, BoroughContender.PATIENT).compose(reply -> {
      Promise<Void> read = Promise.promise();
      reply.items(BoroughContender.ITEMS, Ack.class).exceptionHandler(read::tryFail).endHandler(read::tryComplete)
          .handler(ack -> {
            dialogue.take(ack);
            if (dialogue.hasNext() && dialogue.unanswered() <= MAX_UNANSWERED / 2) {
              write(dialogue, items);
            }
          });
      return read.future();
    });
  }

  private static void write(Dialogue dialogue, Channel<Item> items) {
    while (dialogue.hasNext() && dialogue.unanswered() < MAX_UNANSWERED) {
      items.write(dialogue.next());
    }
    if (!dialogue.hasNext()) {
      items.end();
    }
  }
}
