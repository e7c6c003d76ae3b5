package io.borough.junit5;

import io.borough.Borough;
import io.borough.ExposedAddress;
import io.borough.PartitionActor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.ActorSchemas;
import io.borough.impl.topology.NamePattern;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.schema.AppSchema;
import io.borough.verticles.statemachine.task.TaskInterface;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Stands for a node while an application deploys, and records the actors and tasks. The application may also keep
 * partitions, views and services for later, but cannot use them. Thread: any.
 */
final class RecordingNode implements InvocationHandler {
  private static final long LIMIT_SECONDS = 60;

  private final Map<String, Supplier<ActorSchema>> actors = new ConcurrentHashMap<>();
  private final Set<String> tasks = ConcurrentHashMap.newKeySet();
  private final Queue<TaskInterface> interfaces = new ConcurrentLinkedQueue<>();

  private RecordingNode() {}

  /** Runs the deployments, waits for their future, and returns their schema. */
  static AppSchema schemaOf(Function<Borough, ? extends Future<?>> deployments) {
    RecordingNode node = new RecordingNode();
    try {
      Objects.requireNonNull(deployments.apply(proxy(Borough.class, node)), "the deployments have returned no future")
          .toCompletionStage().toCompletableFuture().get(LIMIT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new AssertionError("The deployments have failed: " + e.getCause().getMessage(), e.getCause());
    } catch (TimeoutException e) {
      throw new AssertionError("The deployments have not completed in " + LIMIT_SECONDS + " seconds", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("The wait for the deployments was interrupted", e);
    }
    if (node.actors.isEmpty() && node.tasks.isEmpty()) {
      throw new AssertionError("No actor and no task was deployed on the node that the function was given");
    }
    Map<String, ActorSchema> schemas = new HashMap<>();
    node.actors.forEach((pattern, schema) -> schemas.put(pattern, schema.get()));
    return new AppSchema(schemas, node.tasks,
        ActorSchemas.ofTasks(node.interfaces.stream().map(TaskInterface::methods)));
  }

  @Override
  public Object invoke(Object node, Method method, Object[] arguments) throws Throwable {
    return switch (method.getName()) {
      case "deployService", "service" -> InvocationHandler.invokeDefault(node, method, arguments);
      case "start" ->
          method.isDefault() ? InvocationHandler.invokeDefault(node, method, arguments) : Future.succeededFuture();
      case "deploy" -> Future.succeededFuture("handlers");
      case "expose" -> Future.succeededFuture(proxy(ExposedAddress.class, RecordingNode::unusable));
      case "deployActor" -> {
        ActorOptions options = new ActorOptions((DeploymentOptions) arguments[2]);
        Supplier<?> supplier = (Supplier<?>) arguments[1];
        add((String) arguments[0], () -> ActorSchemas.of(() -> (PartitionActor) supplier.get(), options));
        yield Future.succeededFuture(arguments[0]);
      }
      case "turns" -> {
        add((String) arguments[0], () -> ActorSchema.EMPTY);
        yield node;
      }
      case "task" -> {
        tasks.add(Objects.requireNonNullElse(((TaskOptions) arguments[1]).getStoredName(), (String) arguments[0]));
        yield node;
      }
      case "tasks" -> arguments.length == 3 ? InvocationHandler.invokeDefault(node, method, arguments)
          : addTasks(node, arguments);
      default -> method.getReturnType() == Borough.class ? node : unusable(node, method, arguments);
    };
  }

  @SuppressWarnings("unchecked") // as Borough.tasks declares its arguments
  private Object addTasks(Object node, Object[] arguments) {
    TaskInterface added =
        TaskInterface.of((Class<?>) arguments[0], (TaskOptions) arguments[2], (Map<String, TaskOptions>) arguments[3]);
    for (String name : added.methods().keySet()) {
      if (!tasks.add(name)) {
        throw ErrorCode.INVALID_ARGUMENT.failure("the task " + name + " is registered twice");
      }
    }
    interfaces.add(added);
    return node;
  }

  private void add(String pattern, Supplier<ActorSchema> schema) {
    if (!NamePattern.isValid(pattern) || actors.putIfAbsent(pattern, schema) != null) {
      throw ErrorCode.INVALID_ARGUMENT.failure(
          pattern + (NamePattern.isValid(pattern) ? " is deployed twice" : " is no pattern"));
    }
  }

  private static Object unusable(Object proxy, Method method, Object[] arguments) {
    Class<?> result = method.getReturnType();
    if (method.getDeclaringClass() == Object.class) {
      return switch (method.getName()) {
        case "equals" -> proxy == arguments[0];
        case "hashCode" -> System.identityHashCode(proxy);
        default -> "a stand-in of BoroughSchema";
      };
    } else if (result.isInterface() && !result.isSealed() && result.getPackage() == Borough.class.getPackage()) {
      return proxy(result, RecordingNode::unusable);
    }
    BoroughException failure = ErrorCode.UNSUPPORTED.failure(method.getDeclaringClass().getSimpleName() + "."
        + method.getName() + " needs a running node: give BoroughSchema a function that only deploys");
    if (result == Future.class) {
      return Future.failedFuture(failure);
    }
    throw failure;
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
