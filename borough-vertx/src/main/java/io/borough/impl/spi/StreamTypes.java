package io.borough.impl.spi;

import io.vertx.core.streams.ReadStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;

/** Knows the types of the streams that a service's method may return. They all have one form between nodes. */
public final class StreamTypes {
  private StreamTypes() {}

  /** Returns whether a method's result, without its future, is sent as a stream. */
  public static boolean isStream(Type result) {
    return result instanceof ParameterizedType generic && generic.getRawType() == ReadStream.class;
  }
}
