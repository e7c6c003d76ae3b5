package io.borough.impl.codec;

import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.impl.log.HiddenCauses;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.MessageCodec;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Carries the {@code ServiceException} of vertx-service-proxy from a {@code @ProxyGen} service to an exposed address,
 * as a refusal. Borough does not depend on that library, and so finds its classes by their names.
 *
 * <p>Thread: any.
 */
public final class ServiceExceptions {
  private static final String CLASS = "io.vertx.serviceproxy.ServiceException";
  private static final String REASON = "BOROUGH_SERVICE_EXCEPTION";
  private static final Set<Throwable> ANSWERS =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private ServiceExceptions() {}

  /** Returns whether a failure is a {@code ServiceException}. */
  public static boolean includes(Throwable failure) {
    return classOf(failure) != null;
  }

  private static Class<?> classOf(Throwable failure) {
    Class<?> type = failure instanceof ReplyException ? failure.getClass() : null;
    while (type != null && !type.getName().equals(CLASS)) {
      type = type.getSuperclass();
    }
    return type;
  }

  /**
   * Returns a {@code ServiceException} for a cause, or the cause if a class loader lacks the class. A bridge may send
   * it to a page, so it has an id of the log in place of the text of any other exception.
   */
  public static Throwable wrap(int code, Throwable cause, ClassLoader loader) {
    try {
      String message = includes(cause) ? cause.getMessage() : HiddenCauses.hide(cause.toString());
      Throwable wrapped = create(loader, code, message, new JsonObject());
      wrapped.setStackTrace(cause.getStackTrace());
      return wrapped;
    } catch (ReflectiveOperationException e) {
      return cause;
    }
  }

  /**
   * Notes a failure of a {@code @ProxyGen} service, which may be null. Only such a service answers by a
   * {@code ServiceException}: any other may merely have got one from a proxy that it has called.
   */
  public static void noteAnswer(Throwable failure) {
    if (includes(failure)) {
      ANSWERS.add(failure);
    }
  }

  /** Returns the refusal that carries a noted answer; null for another failure, or too large a one. */
  public static HandlerException toRefusal(Throwable failure) {
    if (!ANSWERS.contains(failure)) {
      return null;
    }
    int code = ((ReplyException) failure).failureCode();
    try {
      Method debugInfo = classOf(failure).getMethod("getDebugInfo");
      return new HandlerException(500, REASON, String.valueOf(failure.getMessage()), JsonObject.of("failureCode", code,
          "message", failure.getMessage(), "debugInfo", debugInfo.invoke(failure)));
    } catch (ReflectiveOperationException | RuntimeException | StackOverflowError e) {
      return null;
    }
  }

  /** Returns the exception that a refusal carries, or null for any other failure. */
  public static ReplyException ofRefusal(BoroughException failure, EventBus bus) {
    if (!(failure instanceof HandlerException refusal) || !refusal.reason().equals(REASON)) {
      return null;
    }
    JsonObject body = refusal.body();
    int code = body.getInteger("failureCode");
    ReplyException plain = new ReplyException(ReplyFailure.RECIPIENT_FAILURE, code, body.getString("message"));
    try {
      return withCodec(bus,
          create(ReplyException.class.getClassLoader(), code, plain.getMessage(), body.getJsonObject("debugInfo")));
    } catch (ReflectiveOperationException e) { // the address's process lacks the library
      return plain;
    }
  }

  private static ReplyException create(ClassLoader loader, int code, String message, JsonObject debugInfo)
      throws ReflectiveOperationException {
    return Class.forName(CLASS, true, loader).asSubclass(ReplyException.class)
        .getConstructor(int.class, String.class, JsonObject.class).newInstance(code, message, debugInfo);
  }

  @SuppressWarnings("unchecked") // the codec is that of the exception's class
  private static <T extends ReplyException> T withCodec(EventBus bus, T failure) throws ReflectiveOperationException {
    Class<T> type = (Class<T>) failure.getClass();
    try {
      bus.registerDefaultCodec(type, (MessageCodec<T, ?>) Class
          .forName(CLASS + "MessageCodec", true, type.getClassLoader()).getConstructor().newInstance());
      return failure;
    } catch (IllegalStateException registered) {
      return failure;
    }
  }
}
