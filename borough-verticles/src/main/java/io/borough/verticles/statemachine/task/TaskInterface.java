package io.borough.verticles.statemachine.task;

import io.borough.error.ErrorCode;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.error.Failures;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.service.ActorCalls.ServedMethod;
import io.borough.options.TaskOptions;
import io.vertx.core.Future;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The tasks of an interface, as an application registers them. Thread: any.
 *
 * @param prefix what their stored names have before those of the methods
 * @param methods the overloads of each task, by its stored name
 * @param options copies, by the same names
 */
public record TaskInterface(Class<?> type, String prefix, Map<String, List<ServedMethod>> methods,
    Map<String, TaskOptions> options) {
  /**
   * Checks the arguments of {@link io.borough.Borough#tasks}.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT}
   */
  public static TaskInterface of(Class<?> type, TaskOptions common, Map<String, TaskOptions> byMethod) {
    List<ServedMethod> all = ActorCalls.tasksOf(type).stream().map(TaskInterface::boxed).toList();
    if (common == null || byMethod == null) {
      throw invalid("the options of the tasks " + type.getName() + " are null");
    }
    String prefix = Objects.requireNonNullElse(common.getStoredName(), type.getSimpleName()) + ".";
    TaskInterface tasks = new TaskInterface(type, prefix, new TreeMap<>(), new TreeMap<>());
    for (ServedMethod method : all) {
      String name = prefix + method.name();
      if (!TaskRules.isName(name)) {
        throw invalid("the name \"" + name + "\" of a task is not 1 to 64 ASCII letters, digits, '_', '.' or '-'."
            + " TaskOptions.setStoredName and @MethodName replace its parts");
      }
      tasks.methods.computeIfAbsent(name, first -> new ArrayList<>()).add(method);
      if (blocks(method) != tasks.blocks(name)) {
        throw invalid("the methods that are stored as " + name + " are one task, so all or none of them must return a"
            + " Future. @MethodName gives one of them another name");
      }
    }
    Map<String, TaskOptions> own = new TreeMap<>();
    byMethod.forEach((method, given) -> {
      List<String> names = all.stream().filter(each -> each.declaration().getName().equals(method))
          .map(each -> prefix + each.name()).distinct().toList();
      if (names.isEmpty() || given == null || given.getStoredName() != null) {
        throw invalid("the options for " + type.getName() + "." + method + (names.isEmpty() ? " name no method"
            : given == null ? " are null" : " have a stored name, which a method gets by @MethodName"));
      }
      for (String name : names) {
        if (own.put(name, given) != null) {
          throw invalid("the methods that are stored as " + name + " are one task, and have options twice");
        }
      }
    });
    tasks.methods.keySet().forEach(name -> tasks.options.put(name, new TaskOptions(own.getOrDefault(name, common))));
    return tasks;
  }

  /** Returns whether the methods of a stored name return plain results, and so may block. */
  public boolean blocks(String name) {
    return blocks(methods.get(name).get(0));
  }

  private static boolean blocks(ServedMethod method) {
    return method.declaration().getReturnType() != Future.class;
  }

  /** Boxes a primitive result, so that {@code long} and {@code Future<Long>} have one schema. */
  private static ServedMethod boxed(ServedMethod method) {
    return method.result() instanceof Class<?> plain ? new ServedMethod(method.name(), method.arguments(),
        MethodType.methodType(plain).wrap().returnType(), method.declaration(), method.internal()) : method;
  }

  private static RuntimeException invalid(String text) {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(text));
  }
}
