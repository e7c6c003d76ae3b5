package io.borough.verticles.handler.task;

import io.borough.Payload;
import io.borough.Task;
import io.borough.error.ErrorCode;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.error.Failures;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.spi.BlockingFunction;
import io.borough.options.TaskOptions;
import io.borough.verticles.statemachine.task.TaskInterface;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** The functions of durable tasks that the application has registered on this node, by their names. Thread: any. */
public final class TaskRegistry {
  private final Map<String, Registered> functions = new ConcurrentHashMap<>(); // by their stored names
  private final Map<String, String> storedNames = new ConcurrentHashMap<>(); // by the names of the functions
  private final Map<Class<?>, TaskInterface> interfaces = new ConcurrentHashMap<>();
  private final Consumer<String> added;

  private record Registered(String name, TaskOptions options, Function<Task, Future<Payload>> function) {}

  /** Creates a registry that reports the stored name of each function that it gets. */
  public TaskRegistry(Consumer<String> added) {
    this.added = added;
  }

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
    added.accept(stored);
  }

  /**
   * Registers all methods of an interface, or none. The names of their functions are the stored ones.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the implementation is null, or the
   *     interface or one of its names is taken
   */
  public synchronized void add(TaskInterface tasks, Function<Task, ?> implementation) {
    String type = tasks.type().getName();
    if (implementation == null || interfaces.containsKey(tasks.type())) {
      throw invalid("the tasks " + type + " have " + (implementation == null ? "null as their" : "already an")
          + " implementation");
    }
    for (String name : tasks.options().keySet()) {
      if (functions.containsKey(name) || storedNames.containsKey(name)) {
        throw invalid("a task of " + type + " would have the name \"" + name + "\", which another task has."
            + " TaskOptions.setStoredName gives an interface another name");
      }
    }
    Function<Task, Future<Payload>> call = task -> ActorCalls.callTask(tasks.type(),
        Objects.requireNonNull(implementation.apply(task), "the implementation is null"), task.payload());
    tasks.options().forEach((name, options) -> {
      functions.put(name, new Registered(name, options, tasks.blocks(name) ? new BlockingFunction(call) : call));
      storedNames.put(name, name);
      added.accept(name);
    });
    interfaces.put(tasks.type(), tasks);
  }

  private static RuntimeException invalid(String text) {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(text));
  }

  /** Returns the sorted names under which tasks are stored. */
  public List<String> storedNames() {
    return functions.keySet().stream().sorted().toList();
  }

  /** Returns the stored name of a function, or null when there is no such function. */
  public String storedNameOf(String name) {
    return storedNames.get(name);
  }

  /** Returns the stored name of a function that takes any payload, or null when there is no such function. */
  public String storedNameOfUntyped(String name) {
    return interfaces.values().stream().anyMatch(each -> each.options().containsKey(name)) ? null : storedNameOf(name);
  }

  /** Returns the tasks of an interface, or null when it is not registered. */
  public TaskInterface interfaceOf(Class<?> type) {
    return interfaces.get(type);
  }

  /** Returns the registered interfaces. */
  public List<TaskInterface> interfaces() {
    return List.copyOf(interfaces.values());
  }

  /** Returns the name of the function for a stored name, or the stored name when it has no function. */
  public String nameOf(String stored) {
    Registered found = functions.get(stored);
    return found == null ? stored : found.name();
  }

  /** Returns the options of a stored name, which must not be changed, or null when the name has no function. */
  public TaskOptions optionsOf(String name) {
    Registered found = functions.get(name);
    return found == null ? null : found.options();
  }

  /** Returns whether a stored name has a function that blocks. */
  public boolean blocks(String name) {
    return blockingFunctionOf(name) != null;
  }

  /** Returns the function of a stored name if it blocks, and otherwise null. */
  BlockingFunction blockingFunctionOf(String name) {
    Registered found = functions.get(name);
    return found != null && found.function() instanceof BlockingFunction blocking ? blocking : null;
  }

  Function<Task, Future<Payload>> functionOf(String name) {
    return functions.get(storedNameOf(name)).function();
  }
}
