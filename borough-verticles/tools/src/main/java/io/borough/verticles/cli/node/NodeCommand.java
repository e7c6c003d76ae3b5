package io.borough.verticles.cli.node;

import io.borough.Borough;
import io.borough.ExposedAddress;
import io.borough.PartitionActor;
import io.borough.RequestVerticle;
import io.borough.Task;
import io.borough.TaskFunction;
import io.borough.error.RejectedException;
import io.borough.impl.client.bus.ExposedAddresses;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.cli.node.NodeProcess.Deployment;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.ExitCodes;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a node until a signal stops it. */
@Command(
    name = "node",
    mixinStandardHelpOptions = true,
    description = {
      "Runs a node. It prints one line of JSON to stdout when it is ready, and logs to stderr.",
      "SIGTERM and SIGINT stop it with exit code 0. Exit code 1 when it cannot start."
    })
public final class NodeCommand implements Callable<Integer> {
  private static final int MAX_INSTANCES = 1_024;

  private final Console console;
  private final Function<BoroughOptions, Borough> factory;

  @Mixin
  private NodeFlags flags;

  @Option(names = "--handler", paramLabel = "[PARTITIONS=]CLASS", description = {
    "A RequestVerticle to deploy; it needs a public constructor without parameters. May be repeated.",
    "With a pattern it answers for these partitions only: 'img/*=com.shop.Images'."
  })
  private List<String> handlers = List.of();

  @Option(names = "--actor", paramLabel = "PARTITIONS=CLASS", description = {
    "A PartitionActor to deploy for a partition's name or a pattern: 'cart/*=com.shop.Cart'. May be repeated."
  })
  private Map<String, String> actors = Map.of();

  @Option(names = "--actor-version", paramLabel = "PARTITIONS=NUMBER", description = {
    "The version of the state that an --actor stores, to which it migrates partitions: 'cart/*=2'. May be repeated."
  })
  private Map<String, Integer> versions = Map.of();

  @Option(names = "--virtual-threads", description = {
    "Runs every --actor on virtual threads, and lets the others continue beside one that computes."
  })
  private boolean virtualThreads;

  @Option(names = "--actor-instances", paramLabel = "NUMBER", description = {
    "The number of threads among which each --actor divides its partitions. Default: 1."
  })
  private int instances = 1;

  @Option(names = "--task", paramLabel = "NAME=CLASS", description = {
    "A TaskFunction for the durable tasks of a name: 'charge=com.shop.Charge'. May be repeated."
  })
  private Map<String, String> tasks = Map.of();

  @Option(names = "--tasks", paramLabel = "INTERFACE=CLASS", description = {
    "An interface of tasks, and its implementation with a public constructor that takes the Task. May be repeated."
  })
  private Map<String, String> typedTasks = Map.of();

  @Option(names = "--expose", paramLabel = "ADDRESS=PARTITIONS", description = {
    "Serves a partition's name or a pattern at an address of the event bus: 'carts=cart/*'. May be repeated."
  })
  private Map<String, String> exposed = Map.of();

  @Option(names = "--classpath", paramLabel = "JARS", description = {
    "The jars or directories that contain the handlers' classes, separated by ':'."
  })
  private String classPath = "";

  public NodeCommand(Console console, Function<BoroughOptions, Borough> factory) {
    this.console = console;
    this.factory = factory;
  }

  @Override
  public Integer call() throws CommandException {
    BoroughOptions options = flags.toOptions(console);
    if (instances < 1 || instances > MAX_INSTANCES) {
      throw new CommandException(ExitCodes.NODE_REFUSED,
          "--actor-instances must be 1 to " + MAX_INSTANCES + ", not " + instances);
    }
    ClassLoader loader = HandlerClass.loaderOf(classPath); // before a port is opened
    List<Deployment> deployments = new ArrayList<>();
    for (Map.Entry<String, String> each : tasks.entrySet()) { // before the actors that start them
      String flag = "--task " + each.getKey() + "=" + each.getValue();
      HandlerClass<TaskFunction> type = HandlerClass.load(flag, each.getValue(), TaskFunction.class, loader, classPath);
      deployments.add(new Deployment(flag, node -> Future.succeededFuture().map(now -> {
        TaskFunction function = type.get();
        node.task(each.getKey(), function.options(), function);
        return each.getKey();
      })));
    }
    for (Map.Entry<String, String> each : typedTasks.entrySet()) {
      String flag = "--tasks " + each.getKey() + "=" + each.getValue();
      Class<?> type = HandlerClass.find(flag, each.getKey(), loader, classPath);
      deployments.add(tasksOf(flag, type, each.getValue(), loader));
    }
    for (String name : handlers) {
      String flag = "--handler " + name;
      int split = name.lastIndexOf('='); // a pattern may have one too, a class cannot
      HandlerClass<RequestVerticle> handler =
          HandlerClass.load(flag, name.substring(split + 1), RequestVerticle.class, loader, classPath);
      deployments.add(new Deployment(flag, node -> split < 0 ? node.deploy(handler, handler.options())
          : node.deploy(name.substring(0, split), handler, handler.options())));
    }
    for (Map.Entry<String, String> each : actors.entrySet()) {
      String flag = "--actor " + each.getKey() + "=" + each.getValue();
      HandlerClass<PartitionActor> actor =
          HandlerClass.loadActor(flag, each.getValue(), loader, classPath);
      ActorOptions versioned = withVersion(each.getKey(), new ActorOptions(actor.options().setInstances(instances)));
      if (virtualThreads) {
        versioned.setConcurrentWhenBlocked(true).setThreadingModel(ThreadingModel.VIRTUAL_THREAD);
      }
      deployments.add(new Deployment(flag, node -> node.deployActor(each.getKey(), actor, versioned)));
    }
    for (String pattern : versions.keySet()) {
      if (!actors.containsKey(pattern)) {
        throw new CommandException(ExitCodes.NODE_REFUSED, "--actor-version: no --actor has the pattern " + pattern);
      }
    }
    for (Map.Entry<String, String> each : exposed.entrySet()) { // after the code that answers there
      deployments.add(exposureOf(each.getKey(), each.getValue()));
    }
    return new NodeProcess(create(options), deployments, console).run();
  }

  private static Deployment exposureOf(String address, String pattern) throws CommandException {
    String flag = "--expose " + address + "=" + pattern;
    String flaw = ExposedAddresses.flawOf(address, pattern);
    if (flaw != null) {
      throw new CommandException(ExitCodes.NODE_REFUSED, flag + ": " + flaw);
    }
    return new Deployment(flag, node -> node.expose(address, pattern).map(ExposedAddress::address));
  }

  private <T> Deployment tasksOf(String flag, Class<T> type, String name, ClassLoader loader) throws CommandException {
    HandlerClass<T> implementation = HandlerClass.load(flag, name, type, loader, classPath, Task.class);
    return new Deployment(flag, node -> Future.succeededFuture().map(now -> {
      Thread thread = Thread.currentThread();
      ClassLoader before = thread.getContextClassLoader();
      thread.setContextClassLoader(loader); // blocking tasks get it, and JDBC finds its drivers by it
      try {
        node.tasks(type, implementation::forTask, new TaskOptions());
      } finally {
        thread.setContextClassLoader(before);
      }
      return type.getName();
    }));
  }

  private ActorOptions withVersion(String pattern, ActorOptions options) throws CommandException {
    try {
      return options.setVersion(versions.getOrDefault(pattern, 0));
    } catch (RejectedException e) {
      throw new CommandException(ExitCodes.NODE_REFUSED, "--actor-version " + pattern + ": " + e.getMessage(), e);
    }
  }

  private Borough create(BoroughOptions options) throws CommandException {
    try {
      return factory.apply(options);
    } catch (RuntimeException e) { // an IllegalArgumentException or a BoroughException
      throw NodeFlags.startFailure(e);
    }
  }
}
