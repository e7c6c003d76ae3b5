package io.borough.verticles.handler;

import io.borough.Payload;
import io.borough.Task;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.client.request.TaskRules;
import io.borough.options.TaskOptions;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The functions of durable tasks that the application has registered on this node, by their names. Thread: any. */
public final class TaskRegistry {
  private final Map<String, Registered> functions = new ConcurrentHashMap<>();

  private record Registered(TaskOptions options, Function<Task, Future<Payload>> function) {}

  TaskRegistry() {}

  /**
   * Registers a function, for good.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when an argument is null, or the name is
   *     malformed or taken
   */
  public void add(String name, TaskOptions options, Function<Task, Future<Payload>> function) {
    if (!TaskRules.isName(name)) {
      throw invalid("the name \"" + name + "\" of a task is not 1 to 64 ASCII letters, digits, '_', '.' or '-'");
    } else if (options == null || function == null) {
      throw invalid("the options or the function of the task \"" + name + "\" are null");
    } else if (functions.putIfAbsent(name, new Registered(new TaskOptions(options), function)) != null) {
      throw invalid("the task \"" + name + "\" has a function already");
    }
  }

  private static RuntimeException invalid(String text) {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(text));
  }

  /** Returns the sorted names under which tasks are stored. */
  public List<String> storedNames() {
    return functions.keySet().stream().sorted().toList();
  }

  boolean has(String name) {
    return functions.containsKey(name);
  }

  /** Returns the options of a name, which must not be changed, or null when the name has no function. */
  public TaskOptions optionsOf(String name) {
    Registered found = functions.get(name);
    return found == null ? null : found.options();
  }

  Function<Task, Future<Payload>> functionOf(String name) {
    return functions.get(name).function();
  }
}
