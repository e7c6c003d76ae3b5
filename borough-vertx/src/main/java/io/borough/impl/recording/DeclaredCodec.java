package io.borough.impl.recording;

import io.borough.codec.Codec;
import io.borough.impl.encoding.StateCodecs;
import io.vertx.core.buffer.Buffer;

/** Reads a workflow's input, result or signal outside a turn, as its declaration does within one. */
record DeclaredCodec<T>(Codec<T> codec) implements Codec<T> {
  @Override
  public Buffer encode(T value) {
    return codec.encode(value);
  }

  @Override
  public T decode(Buffer bytes) {
    return StateCodecs.decodeDeclared(codec, bytes);
  }

  @Override
  public String contentType() {
    return codec.contentType();
  }
}
