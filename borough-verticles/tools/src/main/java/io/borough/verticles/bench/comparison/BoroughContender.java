package io.borough.verticles.bench.comparison;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.Exchange;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.options.RequestOptions;
import io.borough.verticles.bench.comparison.Dialogue.Ack;
import io.borough.verticles.bench.comparison.Dialogue.Item;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

/** Borough's side of a {@link Comparison}: a client, and the handler that it calls. */
record BoroughContender(Borough client) implements Contender {
  static final String PARTITION = "bench-0";
  static final String ITEMS = "body"; // the name of an exchange's streams
  static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(120_000);

  private static final String STREAM = "bytes";
  private static final Buffer BLOB = Buffer.buffer("blob");

  @Override
  public Future<Buffer> echo(Buffer body) {
    return client.request(PARTITION, Payload.of(body), PATIENT).map(reply -> reply.<Buffer>body());
  }

  @Override
  public Future<String> upload(ReadStream<Buffer> bytes) {
    return client.request(PARTITION, Payload.of(null).stream(STREAM, bytes), PATIENT)
        .map(reply -> reply.<String>body());
  }

  @Override
  public Future<Void> exchange(Dialogue dialogue) {
    Promise<Void> read = Promise.promise();
    Exchange<Item, Ack> exchange = client.exchange(PARTITION, Item.class, Ack.class, PATIENT);
    exchange.exceptionHandler(read::tryFail).endHandler(read::tryComplete).handler(dialogue::take);
    write(dialogue, exchange.drainHandler(drained -> write(dialogue, exchange)));
    return read.future();
  }

  private static void write(Dialogue dialogue, Exchange<Item, Ack> exchange) {
    while (dialogue.hasNext() && !exchange.writeQueueFull()) {
      exchange.write(dialogue.next());
    }
    if (!dialogue.hasNext()) {
      exchange.end();
    }
  }

  @Override
  public Future<?> store(ReadStream<Buffer> bytes) {
    return client.partition(PARTITION).putBlob(BLOB, bytes);
  }

  @Override
  public Future<String> load() {
    return client.partition(PARTITION).getBlob(BLOB).compose(Sample::summarize);
  }

  /** Answers in the other process. */
  static final class Server extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      Buffer body = request.payload().body();
      if (body != null) {
        return Future.succeededFuture(Payload.of(body));
      }
      return request.payload().streamNames().contains(ITEMS) ? Future.succeededFuture(answerEach(request))
          : Sample.summarize(request.payload().stream(STREAM)).map(Payload::of);
    }

    private static Payload answerEach(Request request) {
      ItemStream<Item> items = request.payload().items(ITEMS, Item.class);
      Channel<Ack> acks = request.channel();
      acks.drainHandler(drained -> items.resume());
      items.exceptionHandler(acks::fail).endHandler(end -> acks.end()).handler(item -> {
        acks.write(item.answer());
        if (acks.writeQueueFull()) {
          items.pause();
        }
      });
      return Payload.of(null).items(ITEMS, Ack.class, acks.reader());
    }
  }
}
