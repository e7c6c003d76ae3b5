package io.borough.verticles.actor.data;

import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.service.ServiceInterface;
import io.borough.verticles.statemachine.task.TaskInterface;
import io.vertx.core.Future;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * What the messages, timers and tasks of a runner's turns must keep to.
 *
 * @param maxOutbox the most messages of a partition's outbox
 * @param maxTasks the most tasks of a partition
 * @param storedTaskNames returns the stored name of a task's function, or null when this node has no such function
 * @param taskNames returns the name that this node's code has for a stored name of tasks
 * @param taskInterfaces returns the tasks of an interface, or null when this node has not registered it
 * @param services returns the service that this node has for a partition, or null when it knows none
 * @param isForOtherCode finds whether only another version of a partition's service takes a call
 * @param oldForms finds what the actors would misread in a partition that they migrate
 */
public record SendRules(int maxOutbox, int maxTasks, UnaryOperator<String> storedTaskNames,
    UnaryOperator<String> taskNames, Function<Class<?>, TaskInterface> taskInterfaces,
    Function<String, ServiceInterface> services, BiFunction<String, Payload, Future<Boolean>> isForOtherCode,
    OldFormsSource oldForms) {
  /** Returns the stored name of a function. Throws {@code INVALID_ARGUMENT} unless this node has the function. */
  String storedTaskName(String name) {
    String stored = name == null ? null : storedTaskNames.apply(name);
    if (stored == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("this node has no function for tasks named \"" + name
          + "\": register one by Borough.task");
    }
    return stored;
  }

  /** Returns the stored name of an interface, or null unless this node has it. */
  String storedNameOf(Class<?> type) {
    TaskInterface tasks = taskInterfaces.apply(type);
    return tasks == null ? null : tasks.prefix().substring(0, tasks.prefix().length() - 1);
  }

  /** Returns the stored name for a call of an interface. Throws {@code INVALID_ARGUMENT} unless this node has it. */
  String storedTaskName(Class<?> type, Payload call) {
    TaskInterface tasks = taskInterfaces.apply(type);
    if (tasks == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("this node has no implementation of the tasks " + type.getName()
          + ": register one by Borough.tasks");
    }
    return tasks.prefix() + call.headers().get(ServiceActor.METHOD);
  }

  /** Throws what the partition's service would answer if a payload names a method that the service lacks. */
  void checkMethod(String partition, Payload payload) {
    checkMethod(partition, payload.headers().get(ServiceActor.METHOD));
  }

  /** Returns whether this node has the same service for two partitions, or none for both. */
  boolean haveOneService(String partition, String other) {
    return services.apply(partition) == services.apply(other);
  }

  /** Throws unless the partition's service has a method that no request can call. */
  void checkCallback(String partition, String method) {
    checkMethod(partition, method);
    ServiceInterface known = services.apply(partition);
    if (known != null) {
      known.checkCallback(method);
    }
  }

  /** Throws what the partition's service would answer if it lacks a method. */
  private void checkMethod(String partition, String method) {
    ServiceInterface known = services.apply(partition);
    if (known != null && (method == null || !known.hasMethod(method))) {
      throw new HandlerException(501, "UNKNOWN_METHOD", "the service of partition " + partition + " has no method "
          + method + ", which the header " + ServiceActor.METHOD + " names"); // no list: it has the internal ones
    }
  }
}
