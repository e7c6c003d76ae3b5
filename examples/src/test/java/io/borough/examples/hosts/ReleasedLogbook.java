package io.borough.examples.hosts;

import io.borough.Channel;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.TypedPartition;
import io.borough.codec.Codec;
import io.borough.examples.media.Ack;
import io.borough.examples.media.Line;
import io.borough.examples.media.Logbook;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;

/** Appends and notes as {@link Logbook} does, by the API of release 13.1, which has no {@code answerBatches}. */
final class ReleasedLogbook extends RequestVerticle {
  private ReleasedLogbook() {
    super("log/*");
  }

  /** Returns the handler that fits the jars of a host, given its configuration. */
  static RequestVerticle orPresent(JsonObject config) {
    return config.getBoolean("runsRelease", false) ? new ReleasedLogbook() : new Logbook();
  }

  @Override
  protected Future<Payload> handle(Request request) {
    TypedPartition<Long, Line> log = request.partition().as(Codec.int64(), Codec.of(Line.class));
    if ("note".equals(request.payload().headers().get("action"))) {
      Line line = request.payload().body(Line.class);
      return log.put(line.number(), line).mapEmpty();
    }
    ItemStream<Line> lines = request.payload().items("body", Line.class);
    Channel<Ack> acks = request.channel();
    lines.exceptionHandler(acks::fail).endHandler(end -> acks.end()).handler(line -> {
      lines.pause();
      log.put(line.number(), line).compose(stored -> acks.write(new Ack(line.number())))
          .onComplete(taken -> lines.resume(), acks::fail);
    });
    return Future.succeededFuture(Payload.of(null).items("body", Ack.class, acks.reader()));
  }
}
