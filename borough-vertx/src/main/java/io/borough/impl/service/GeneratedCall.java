package io.borough.impl.service;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.codec.Elements;
import io.borough.impl.codec.ServiceExceptions;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.error.Failures;
import io.borough.impl.service.GeneratedHandlers.Generated;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;

/**
 * One call of a generated proxy. The interface's generated handler reads the arguments and writes the result, as it
 * does under {@code ServiceBinder}. It gets a stand-in for the service and for the message, so that the turn sees the
 * method's own future.
 *
 * <p>Thread: that of the called object.
 */
final class GeneratedCall {
  private static final int THROWN = 500; // these two are the codes that ServiceBinder gives
  private static final int FAILED = -1;

  private final Method method;
  private final Promise<Object> result = Promise.promise();
  private Object[] arguments; // null until the handler has read them
  private Object answer;

  private GeneratedCall(Method method) {
    this.method = method;
  }

  /**
   * Reads the arguments of a call.
   *
   * @return null if no generated handler takes the method or the body
   * @throws HandlerException when the body does not have the arguments
   */
  static GeneratedCall read(Class<?> service, ServiceOperation operation, Payload request) {
    Method method = operation.method();
    Generated generated = GeneratedHandlers.of(service, method);
    Object body = generated == null ? null : request.rawBody() == null ? new JsonObject() : request.body();
    if (!(body instanceof JsonObject fields)) {
      return null;
    }
    GeneratedCall call = new GeneratedCall(method);
    AskedFields asked = new AskedFields(fields.copy().getMap());
    try {
      Vertx vertx = Vertx.currentContext().owner();
      generated.handler(vertx, (proxy, called, arguments) -> call.take(called, arguments))
          .handle(call.new StandIn(new Fields(asked)));
    } catch (RuntimeException e) { // after the call, the handler of a @ProxyClose method misses its consumer
      if (call.arguments == null && !("Invalid action: " + method.getName()).equals(e.getMessage())) {
        String lack = asked.lackFor(operation);
        throw unreadable(service, method, lack != null ? lack : Failures.messageOfDecoding(e));
      }
    }
    String lack = call.arguments == null ? null : asked.lackFor(operation);
    if (lack != null) {
      throw unreadable(service, method, lack);
    }
    return call.arguments == null ? null : call;
  }

  private static HandlerException unreadable(Class<?> service, Method method, String why) {
    return new HandlerException(400, "UNREADABLE_ARGUMENTS",
        service.getSimpleName() + "." + method.getName() + ": " + why);
  }

  /** The handler leaves the elements of some containers as they are, and JSON has no floats and no characters. */
  private Future<Object> take(Method called, Object[] read) {
    if (!Arrays.equals(called.getParameterTypes(), method.getParameterTypes())) {
      return called.getReturnType() == Future.class ? result.future() : null; // the handler serves another overload
    }
    Type[] types = method.getGenericParameterTypes();
    Object[] typed = new Object[types.length];
    Arrays.setAll(typed, i -> {
      Class<?> element = types[i] instanceof ParameterizedType ? Elements.classOf(types[i]) : null;
      return element == null ? read[i] : Elements.convert(read[i], types[i], item -> BusTypes.asScalar(item, element));
    });
    arguments = typed;
    return method.getReturnType() == Future.class ? result.future() : null;
  }

  /** Calls the method. */
  Future<Payload> invoke(Object service) {
    Object returned;
    try {
      returned = method.invoke(service, arguments);
    } catch (InvocationTargetException | IllegalAccessException e) {
      return failed(THROWN, e instanceof InvocationTargetException ? e.getCause() : e);
    }
    if (method.getReturnType() != Future.class) {
      return Future.succeededFuture(Payload.of(null));
    }
    return returned == null ? Future.failedFuture(method.getName() + " returned a null future")
        : ((Future<?>) returned).compose(value -> Future.succeededFuture(reply(value)), cause -> failed(FAILED, cause));
  }

  private Payload reply(Object value) {
    if (value == null) {
      return Payload.of(null);
    }
    answer = null;
    result.complete(value);
    if (answer == null) {
      throw new IllegalArgumentException("the generated handler cannot write the result of " + method.getName());
    }
    BodyCodec.Encoded encoded = BodyCodec.encode(answer);
    Payload reply = Payload.of(BodyCodec.decodeKeepingText(encoded.kind(), encoded.typeName(), encoded.bytes()));
    Class<?> element = method.getGenericReturnType() instanceof ParameterizedType future
        ? Elements.classOf(future.getActualTypeArguments()[0]) : null;
    if (element != null && Number.class.isAssignableFrom(element)) {
      reply.headers().set(BusTypes.ITEMS, element.getName());
    }
    return reply;
  }

  /** Borough's own failures stay as they are, because the turn acts on them. */
  private Future<Payload> failed(int code, Throwable cause) {
    boolean stays = cause instanceof BoroughException || code == FAILED && ServiceExceptions.includes(cause);
    return Future.failedFuture(
        stays ? cause : ServiceExceptions.wrap(code, cause, method.getDeclaringClass().getClassLoader()));
  }

  /** The arguments as a local message has them. JSON has made text of the numbers that are not finite. */
  private static final class Fields extends JsonObject {
    Fields(AskedFields fields) {
      super(fields);
    }

    @Override
    public Double getDouble(String name) {
      return getValue(name) instanceof String text ? Double.valueOf(text) : super.getDouble(name);
    }
  }

  private final class StandIn implements Message<JsonObject> {
    private final JsonObject body;

    StandIn(JsonObject body) {
      this.body = body;
    }

    @Override
    public String address() {
      return method.getDeclaringClass().getName();
    }

    @Override
    public MultiMap headers() {
      return MultiMap.caseInsensitiveMultiMap().add("action", method.getName());
    }

    @Override
    public JsonObject body() {
      return body;
    }

    @Override
    public String replyAddress() {
      return address();
    }

    @Override
    public boolean isSend() {
      return true;
    }

    @Override
    public void reply(Object message, DeliveryOptions options) {
      answer = message;
    }

    @Override
    public <R> Future<Message<R>> replyAndRequest(Object message, DeliveryOptions options) {
      return Future.failedFuture("a service's reply takes no answer");
    }
  }
}
