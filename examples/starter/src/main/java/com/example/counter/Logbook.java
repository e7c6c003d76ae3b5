package com.example.counter;

import io.borough.Channel;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.TypedPartition;
import io.borough.codec.Codec;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;

/** Keeps a log in the partition {@code log/NAME}. Its lines come and go as streams of any length. */
public final class Logbook extends RequestVerticle {
  private static final Codec<Line> LINES = Codec.of(Line.class);

  /** The number is the line's key, so a line that is sent again is stored once. */
  public record Line(long number, String text) {}

  /** Says that a majority has stored the line with this number. */
  public record Ack(long stored) {}

  public Logbook() {
    super("log/*");
  }

  @Override
  protected Future<Payload> handle(Request request) {
    return Future.succeededFuture("read".equals(request.payload().headers().get("action"))
        ? read(request) : append(request));
  }

  private static Payload append(Request request) {
    TypedPartition<Long, Line> log = request.partition().as(Codec.int64(), LINES);
    ItemStream<Line> lines = request.payload().items("body", Line.class);
    Channel<Ack> acks = request.channel();
    lines.exceptionHandler(acks::fail).endHandler(end -> acks.end()).handler(line -> {
      lines.pause(); // so the caller sends no faster than its lines are stored
      log.put(line.number(), line)
          .compose(stored -> acks.write(new Ack(line.number())))
          .onComplete(taken -> lines.resume(), acks::fail);
    });
    return Payload.of(null).items("body", Ack.class, acks.reader());
  }

  private static Payload read(Request request) {
    ReadStream<Line> lines = request.partition().scan(new ScanOptions()).map(entry -> LINES.decode(entry.value()));
    return Payload.of(null).items("body", Line.class, lines);
  }
}
