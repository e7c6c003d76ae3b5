package io.borough;

import io.borough.codec.JsonText;
import io.borough.codec.JsonValues;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import java.lang.reflect.Type;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Describes a call of a service's or task's method without making it, for libraries that store calls and their results.
 *
 * <p>Thread: any.
 *
 * @param <R> the method's result
 */
public final class ServiceCall<R> {
  private final String method;
  private final Buffer arguments;
  private final Type result;

  private ServiceCall(RecordedCall recorded) {
    method = recorded.method().name();
    arguments = recorded.request(0).rawBody() instanceof JsonText json ? json.bytes() : Buffer.buffer();
    result = recorded.method().result();
  }

  /**
   * Describes the call that a function makes. Needs no node and no turn.
   *
   * @param service the interface
   * @param call as for {@link Turn#callTask}
   * @param <S> the interface
   * @param <R> the method's result
   * @return the description
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the call breaks those rules
   */
  public static <S, R> ServiceCall<R> of(Class<S> service, Function<S, Future<R>> call) {
    AtomicReference<Future<R>> returned = new AtomicReference<>();
    RecordedCall recorded = RecordedCall.record(service, call == null ? null : each -> returned.set(call.apply(each)));
    if (returned.get() != recorded.returned()) { // the result would have another type than the compiler has checked
      throw RecordedCall.refused("the function must return the future of " + recorded.name() + " as it is");
    }
    return new ServiceCall<>(recorded);
  }

  /** {@return the method's {@link MethodName stored name}} */
  public String method() {
    return method;
  }

  /** {@return the arguments as the JSON body of a request; empty for none} */
  public Buffer arguments() {
    return arguments.copy();
  }

  /**
   * Returns the result that a method has replied with, in a form to store. Its numbers keep their digits.
   *
   * @param reply such as the {@link TaskResult#payload} of a task of an interface
   * @return one JSON value, which is the text {@code null} for no result
   * @throws IllegalArgumentException when the payload is not the reply of a method
   */
  public static Buffer resultJson(Payload reply) {
    Object body = reply.rawBody();
    if (body == null) {
      return Buffer.buffer("null");
    }
    JsonText json = body instanceof JsonText text ? text : JsonText.of(Json.encodeToBuffer(body));
    if (json.isObject()) {
      return json.bytes().copy();
    } else if (!json.isArray() || json.size() != 1) {
      throw new IllegalArgumentException("the reply of a method is a JSON object, or an array of one value");
    }
    String array = json.bytes().toString().strip();
    return Buffer.buffer(array.substring(1, array.length() - 1));
  }

  /**
   * Reads a result of the method, as a caller of the service does.
   *
   * @param json one JSON value, such as that of {@link #resultJson}
   * @return a new object, or null
   * @throws IllegalArgumentException when the method's result type cannot hold the value
   */
  @SuppressWarnings("unchecked") // the function has returned the method's own future
  public R readResult(Buffer json) {
    JsonText text = JsonText.of(json);
    return (R) JsonValues.fromValue(text.size() == 0 && text.tree() == null ? null : text, result);
  }
}
