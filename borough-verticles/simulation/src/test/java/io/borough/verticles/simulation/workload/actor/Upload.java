package io.borough.verticles.simulation.workload.actor;

import io.borough.impl.flow.PullStream;
import io.borough.impl.stream.RepeatableStream;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

/** The stream of a request: a text in chunks of three bytes. */
class Upload extends PullStream<Buffer, Upload> {
  private static final int CHUNK_BYTES = 3;

  private final Buffer bytes;
  private int given;

  Upload(String text) {
    super(Vertx.currentContext());
    bytes = Buffer.buffer(text);
    super.pause();
  }

  /** An upload whose digest is sent ahead, and which every attempt sends anew, as the gateway does with a body. */
  static final class Repeatable extends Upload implements RepeatableStream {
    private final String text;

    Repeatable(String text) {
      super(text);
      this.text = text;
    }

    @Override
    public Buffer bytes() {
      return Buffer.buffer(text);
    }

    @Override
    public ReadStream<Buffer> again() {
      return new Upload(text);
    }
  }

  @Override
  protected Buffer poll() {
    int from = given;
    given = Math.min(bytes.length(), from + CHUNK_BYTES);
    return from == given ? null : bytes.getBuffer(from, given);
  }

  @Override
  protected void advance() {
    if (given == bytes.length()) {
      emitEnd();
    }
  }
}
