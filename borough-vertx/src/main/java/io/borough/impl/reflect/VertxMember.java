package io.borough.impl.reflect;

import io.borough.impl.log.EscapingLog;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The members of Vert.x that this jar reaches by name, because Vert.x has no public or internal method for them. Any
 * version may rename one. Borough then runs without it, and warns once of what users lose. Thread: any.
 */
public enum VertxMember {
  // Vert.x can neither list interceptors, nor add one before the others, nor pass a message on when one has thrown.
  INBOUND_INTERCEPTORS("eventbus.impl.EventBusImpl", "inboundInterceptors", Loss.INTERCEPTORS),
  OUTBOUND_INTERCEPTORS("eventbus.impl.EventBusImpl", "outboundInterceptors", Loss.INTERCEPTORS),
  DELIVERY_CHAIN("eventbus.impl.DeliveryContextImpl", "interceptors", Loss.INTERCEPTORS),
  DELIVERY_POSITION("eventbus.impl.DeliveryContextImpl", "interceptorIdx", Loss.INTERCEPTORS),
  // The bus does not list its consumers, and a message does not say how long its sender waits.
  BUS_HANDLERS("eventbus.impl.EventBusImpl", "handlerMap",
      "consumers that the cluster has lost are not published again, and " + Loss.TIMEOUTS),
  REPLY_TIMEOUT("eventbus.impl.ReplyHandler", "timeout", Loss.TIMEOUTS),
  // The bus does not list the classes that have default codecs.
  CODEC_MANAGER("eventbus.impl.EventBusImpl", "codecManager", Loss.CODECS),
  DEFAULT_CODECS("eventbus.impl.CodecManager", "defaultCodecMap", Loss.CODECS),
  // The bus has one selector of codecs, and does not return it.
  CODEC_SELECTOR("eventbus.impl.CodecManager", "codecSelector", "the event bus refuses a record without a codec"),
  // A message does not say which process has sent it, nor when its reply has been written.
  SENDER("eventbus.impl.clustered.ClusteredMessage", "sender", "each node takes a publish, and " + Loss.REPLIES),
  CREATE_REPLY("eventbus.impl.MessageImpl", "createReply(Object, DeliveryOptions)", Loss.REPLIES),
  SEND_REPLY("eventbus.impl.EventBusImpl", "sendOrPubInternal(MessageImpl, DeliveryOptions, ReplyHandler)",
      Loss.REPLIES),
  // Vert.x 5 takes no selector, and an interceptor cannot choose a message's receiver.
  NODE_SELECTOR("eventbus.impl.clustered.ClusteredEventBus", "nodeSelector",
      "sends to a clustered address are not ordered, each node takes a publish, and " + Loss.ROUTES),
  // The selector does not list the addresses whose routes it has cached.
  ROUTES("eventbus.impl.clustered.DefaultNodeSelector", "entries", Loss.ROUTES),
  // A Vert.x does not return its options.
  BUS_OPTIONS("eventbus.impl.clustered.ClusteredEventBus", "options",
      "a node with certificates needs sockets, and no node says when the event bus is slow to notice a lost host"),
  // A deployment takes no executor.
  CONTEXT_EXECUTOR("impl.ContextImpl", "executor", "a request that blocks its virtual thread stops its handler"),
  // Contexts share either all of their state and their tasks, or nothing.
  CONTEXT_DATA("impl.ContextImpl", "data", "actors on virtual threads do not share what Context.put stores"),
  CONTEXT_CONFIG("impl.ContextImpl", "config", "a request on a virtual thread does not see changes of config()"),
  BLOCKING_TASKS("impl.ContextImpl", "executeBlockingTasks",
      "the ordered executeBlocking calls of actors on virtual threads overlap"),
  // Only a thread itself can ask for its context.
  THREAD_CONTEXT("impl.VertxThread", "context",
      "the status names no method that holds a worker, and no pattern that blocks an event loop");

  private interface Loss {
    String INTERCEPTORS = "any event-bus interceptor that throws cuts a node off from the others";
    String TIMEOUTS = "a request's send timeout does not extend its deadline";
    String ROUTES = "an address may stay unreachable after the cluster has split";
    String CODECS = "a class with a MessageCodec is no body of a payload";
    String REPLIES = "unread replies to plain event-bus requests are not bounded";
  }

  private final String description;
  private final AccessibleObject member; // null when this Vert.x lacks it
  private final boolean isOpen;
  private final AtomicBoolean warned = new AtomicBoolean();

  VertxMember(String owner, String name, String loss) {
    this.description = "io.vertx.core." + owner + "." + name + ", so " + loss;
    this.member = find("io.vertx.core." + owner, name);
    this.isOpen = member != null && open(member);
  }

  private static boolean open(AccessibleObject member) {
    try {
      return member.trySetAccessible();
    } catch (SecurityException e) {
      return false;
    }
  }

  private static AccessibleObject find(String owner, String name) {
    try {
      Class<?> type = Class.forName(owner, false, VertxMember.class.getClassLoader());
      return !name.endsWith(")") ? type.getDeclaredField(name) : Stream.of(type.getDeclaredMethods())
          .filter(each -> name.equals(Stream.of(each.getParameterTypes()).map(Class::getSimpleName)
              .collect(Collectors.joining(", ", each.getName() + "(", ")")))).findAny().orElse(null);
    } catch (ReflectiveOperationException | LinkageError | SecurityException e) {
      return null;
    }
  }

  /** Returns whether the member is there and open, and otherwise warns. */
  public boolean isUsable() {
    return isOpen || warn(member == null);
  }

  private boolean warn(boolean isMissing) {
    if (!warned.getAndSet(true)) {
      new EscapingLog(VertxMember.class).warn("Borough cannot use " + description + ". " + PrivateFields.remedy(
          VertxMember.class.getModule(), isMissing ? null : ((Member) member).getDeclaringClass()));
    }
    return false;
  }

  /** Returns the field's value; null when the field is not usable, or the object is not of its class. */
  public Object read(Object owner) {
    try {
      return isUsable() && member instanceof Field field && field.getDeclaringClass().isInstance(owner)
          ? field.get(owner) : null;
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Sets the field, or warns and returns false. */
  public boolean trySet(Object owner, Object value) {
    try {
      if (isUsable()) {
        ((Field) member).set(owner, value);
      }
      return isOpen;
    } catch (IllegalAccessException e) { // the JVM lets no final field be set
      return warn(false);
    }
  }

  /** Returns a handle of the field; null when it is not usable, or has another type. */
  public VarHandle handle(Class<?> type) {
    try {
      return isUsable() && member instanceof Field field
          ? MethodHandles.privateLookupIn(field.getDeclaringClass(), MethodHandles.lookup())
              .findVarHandle(field.getDeclaringClass(), field.getName(), type) : null;
    } catch (ReflectiveOperationException | LinkageError e) {
      warn(e instanceof NoSuchFieldException);
      return null;
    }
  }

  /** Calls the method, which must be usable. */
  public Object call(Object target, Object... arguments) {
    try {
      return ((Method) member).invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e.getCause());
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
