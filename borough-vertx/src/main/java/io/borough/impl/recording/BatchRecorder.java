package io.borough.impl.recording;

import io.borough.Borough;
import io.borough.Shared;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.service.StreamTypes;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Records the call of a {@link Borough#sink}. The function runs once, so that the items' type is known before the first
 * write, and each item is encoded and measured when it is written.
 */
public final class BatchRecorder {
  private BatchRecorder() {}

  /**
   * Returns the call that a function makes with its list.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when that call cannot take batches
   */
  public static <S, T> BatchCall record(Class<S> service, BiConsumer<S, List<T>> call) {
    List<T> batch = new Placeholder<>();
    List<Encoded<BatchCall>> made = new ArrayList<>(1);
    new CallRecorder<>(service, call, CallRecorder.Use.DISCARDS).forRequest()
        .encodingBy(recorded -> made.add(Encoded.now(() -> encode(recorded, batch))))
        .record(recorder -> call.accept(recorder, batch));
    return made.get(0).get();
  }

  private static BatchCall encode(RecordedCall recorded, List<?> batch) {
    ActorCalls.ServedMethod method = recorded.method();
    String problem = recorded.called().isAnnotationPresent(Shared.class) ? "is marked @Shared, and writes nothing"
        : recorded.service().isInternal(method.name()) ? "is marked @Internal, so no request can call it"
        : StreamTypes.isStream(method.result()) ? "returns a stream, which nobody would read" : null;
    if (problem != null) {
      throw RecordedCall.refused(recorded.name() + " cannot be a sink: it " + problem);
    }
    Object[] arguments = recorded.arguments();
    int[] places = IntStream.range(0, arguments.length).filter(at -> arguments[at] == batch).toArray();
    if (places.length != 1) {
      throw notPassedOn();
    }
    int place = places[0];
    arguments[place] = List.of();
    int count = JsonValues.count(recorded.request().rawBody()); // without the added parameters that have no value
    List<Buffer> json =
        IntStream.range(0, count).mapToObj(at -> JsonValues.toLine(arguments[at], method.arguments().get(at))).toList();
    Type item = method.arguments().get(place) instanceof ParameterizedType list ? list.getActualTypeArguments()[0]
        : Object.class;
    return new BatchCall(recorded.name(), method.name(), item, json.subList(0, place), json.subList(place + 1, count));
  }

  private static RuntimeException notPassedOn() {
    return RecordedCall.refused("the function of a sink runs once, before there are items, and must only pass its list"
        + " on as one argument, as Log::append does. Logic on the items belongs in the called method");
  }

  /** Stands for the batches, and refuses to be read. */
  private static final class Placeholder<T> extends AbstractList<T> {
    @Override
    public T get(int index) {
      throw notPassedOn();
    }

    @Override
    public int size() {
      throw notPassedOn();
    }
  }
}
