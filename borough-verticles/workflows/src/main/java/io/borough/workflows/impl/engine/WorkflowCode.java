package io.borough.workflows.impl.engine;

import com.fasterxml.jackson.core.type.TypeReference;
import io.borough.ValueDeclaration;
import io.borough.codec.Codec;
import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.Signal;
import io.borough.workflows.impl.inferred.InferredRun;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * What the engine needs of a workflow's declaration. Immutable.
 *
 * @param result null for {@code Void}
 * @param method calls the application's method directly, so that a stack trace has one frame for it
 * @param loader of the application's classes
 * @param signals the declared ones, with their codecs
 * @param versions ascending
 * @param deadline of new runs; null for none
 * @param matchesByPosition concerns only inferred runs
 */
public record WorkflowCode<I, R>(Stored<I> input, Stored<R> result, BiFunction<Replay<I, R>, I, R> method,
    ClassLoader loader, Map<Signal<?>, Codec<?>> signals, List<Integer> versions, Duration deadline,
    boolean matchesByPosition) {
  /** A declared value, with a codec that needs no turn. */
  public record Stored<T>(ValueDeclaration<T> value, Codec<T> codec, Class<?> type) {
    public static <T> Stored<T> of(String name, Class<T> type) {
      return new Stored<>(ValueDeclaration.of(name, type, null), DescribedCall.asDeclared(Codec.of(type)),
          MethodType.methodType(type).wrap().returnType());
    }

    public static <T> Stored<T> of(String name, TypeReference<T> type) {
      Codec<T> codec = Codec.generic(type);
      Type raw = type.getType() instanceof ParameterizedType generic ? generic.getRawType() : type.getType();
      return new Stored<>(ValueDeclaration.of(name, codec, null), DescribedCall.asDeclared(codec),
          raw instanceof Class<?> known ? known : Object.class);
    }

    public static <T> Stored<T> ofResult(Class<T> type) {
      return type == Void.class ? null : of(Run.RESULT, type);
    }

    public static <T> Stored<T> ofResult(TypeReference<T> type) {
      return type.getType() == Void.class ? null : of(Run.RESULT, type);
    }
  }

  /** Returns what the rules of an inferred run need. */
  InferredRun.Code<I> forInferredRun(Supplier<I> decoder) {
    return new InferredRun.Code<>(input.type(), input.codec(), decoder, this::codecOfSignal, matchesByPosition);
  }

  private Codec<?> codecOfSignal(String name) {
    return signals.get(signals.keySet().stream().filter(each -> each.name().equals(name)).findAny().orElseThrow());
  }
}
