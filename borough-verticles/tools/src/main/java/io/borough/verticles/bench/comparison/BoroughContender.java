package io.borough.verticles.bench.comparison;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

/** Borough's side of a {@link Comparison}: a client, and the handler that it calls. */
record BoroughContender(Borough client) implements Contender {
  private static final String PARTITION = "bench-0";
  private static final String STREAM = "bytes";
  private static final Buffer BLOB = Buffer.buffer("blob");
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(120_000);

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
      return body != null ? Future.succeededFuture(Payload.of(body))
          : Sample.summarize(request.payload().stream(STREAM)).map(Payload::of);
    }
  }
}
