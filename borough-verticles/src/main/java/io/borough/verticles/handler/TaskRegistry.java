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
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The functions of durable tasks that the application has registered on this node, by their names. Thread: any. */
public final class TaskRegistry {
  private final Map<String, Registered> functions = new ConcurrentHashMap<>(); // by their stored names
  private final Map<String, String> storedNames = new ConcurrentHashMap<>(); // by the names of the functions

  private record Registered(String name, TaskOptions options, Function<Task, Future<Payload>> function) {}

  TaskRegistry() {}

  /**
   * Registers a function, for good.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when an argument is null, or the name is
   *     malformed, or it or the stored name is taken
   */
  public synchronized void add(String name, TaskOptions options, Function<Task, Future<Payload>> function) {
    if (!TaskRules.isName(name)) {
      throw invalid("the name \"" + name + "\" of a task is not 1 to 64 ASCII letters, digits, '_', '.' or '-'");
    } else if (options == null || function == null) {
      throw invalid("the options or the function of the task \"" + name + "\" are null");
    } else if (storedNames.containsKey(name)) {
      throw invalid("the task \"" + name + "\" has a function already");
    }
    String stored = Objects.requireNonNullElse(options.getStoredName(), name);
    Registered other = functions.putIfAbsent(stored, new Registered(name, new TaskOptions(options), function));
    if (other != null) {
      throw invalid("the tasks \"" + other.name() + "\" and \"" + name + "\" are both stored as \"" + stored + "\"");
    }
    storedNames.put(name, stored);
  }

  private static RuntimeException invalid(String text) {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(text));
  }

  /** Returns the sorted names under which tasks are stored. */
  public List<String> storedNames() {
    return functions.keySet().stream().sorted().toList();
  }

  /** Returns the stored name of a function, or null when there is no such function. */
  String storedNameOf(String name) {
    return storedNames.get(name);
  }

  /** Returns the name of the function for a stored name, or the stored name when it has no function. */
  String nameOf(String stored) {
    Registered found = functions.get(stored);
    return found == null ? stored : found.name();
  }

  /** Returns the options of a stored name, which must not be changed, or null when the name has no function. */
  public TaskOptions optionsOf(String name) {
    Registered found = functions.get(name);
    return found == null ? null : found.options();
  }

  Function<Task, Future<Payload>> functionOf(String name) {
    return functions.get(storedNameOf(name)).function();
  }
}
