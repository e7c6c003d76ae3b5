package io.borough.impl.service;

import io.borough.ItemStream;
import io.vertx.core.streams.ReadStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Set;
import java.util.concurrent.Flow;

/** Knows the types of the streams that a service's method may return. They all have one form between nodes. */
public final class StreamTypes {
  private static final Set<Type> STREAMS = Set.of(ReadStream.class, ItemStream.class, Flow.Publisher.class);

  private StreamTypes() {}

  /** Returns whether a method's result, without its future, is sent as a stream. */
  public static boolean isStream(Type result) {
    return result instanceof ParameterizedType generic && STREAMS.contains(generic.getRawType());
  }
}
