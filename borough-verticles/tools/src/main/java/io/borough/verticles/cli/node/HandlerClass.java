package io.borough.verticles.cli.node;

import io.borough.PartitionActor;
import io.borough.ServiceActor;
import io.borough.Task;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.service.DescribedActors;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.vertx.core.DeploymentOptions;
import java.io.File;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * A user's class, loaded by the name that a flag gives: a request verticle, an actor, or the code of tasks.
 *
 * @param <T> what the class extends
 */
final class HandlerClass<T> implements Supplier<T>, DescribedActors {
  private final Constructor<? extends T> constructor;
  private final Class<?> service; // null unless the class is a service's actor

  private HandlerClass(Constructor<? extends T> constructor, Class<?> service) {
    this.constructor = constructor;
    this.service = service;
  }

  @Override
  public Class<?> service() {
    return service;
  }

  /**
   * Returns a loader of classes from the given jars and folders, and from the command's own class path. It stays open,
   * because handlers load further classes while the process runs.
   */
  static ClassLoader loaderOf(String classPath) throws CommandException {
    return new URLClassLoader("handlers", urls(classPath), HandlerClass.class.getClassLoader());
  }

  /** Returns the options of the class's deployment: the verticle's context uses its class loader. */
  DeploymentOptions options() {
    return new DeploymentOptions().setClassLoader(constructor.getDeclaringClass().getClassLoader());
  }

  @Override
  public T get() {
    return create();
  }

  /** Returns the implementation for one attempt. A refusal by its constructor ends the task. */
  T forTask(Task task) {
    try {
      return create(task);
    } catch (IllegalStateException e) {
      throw e.getCause() instanceof HandlerException refusal ? refusal : e;
    }
  }

  /** Returns a new instance; the arguments are those of the parameters with which the class was loaded. */
  private T create(Object... arguments) {
    try {
      return constructor.newInstance(arguments);
    } catch (InvocationTargetException e) {
      throw new IllegalStateException("its constructor failed: " + e.getCause(), e.getCause());
    } catch (ReflectiveOperationException e) { // load() has checked the constructor
      throw new IllegalStateException("its constructor cannot be called: " + e, e);
    }
  }

  /**
   * Loads a class.
   *
   * @param flag the flag with its value
   * @param parent what the class must extend
   * @param classPath of the loader, for the failure
   * @param parameters of its constructor
   */
  static <T> HandlerClass<T> load(String flag, String name, Class<T> parent, ClassLoader loader, String classPath,
      Class<?>... parameters) throws CommandException {
    try {
      Class<?> type = find(flag, name, loader, classPath);
      if (!parent.isAssignableFrom(type)) {
        throw refused(flag, "is not a " + parent.getName());
      }
      if (!Modifier.isPublic(type.getModifiers()) || Modifier.isAbstract(type.getModifiers())) {
        throw refused(flag, "must be public and not abstract");
      }
      return new HandlerClass<>(type.asSubclass(parent).getConstructor(parameters), null);
    } catch (NoSuchMethodException e) {
      throw refused(flag, "has no public constructor "
          + (parameters.length == 0 ? "without parameters" : "that takes a " + parameters[0].getName()));
    } catch (LinkageError e) { // a constructor names a missing class
      throw unloadable(flag, classPath, e);
    }
  }

  /** Returns the class or interface of a name. */
  static Class<?> find(String flag, String name, ClassLoader loader, String classPath) throws CommandException {
    try {
      return Class.forName(name, true, loader);
    } catch (ClassNotFoundException e) {
      throw refused(flag, "is not found; --classpath is \"" + classPath + "\"");
    } catch (LinkageError e) { // a missing class, or one compiled for a newer Java
      throw unloadable(flag, classPath, e);
    }
  }

  private static CommandException unloadable(String flag, String classPath, Throwable failure) {
    return refused(flag, whyUnloadable(classPath, failure));
  }

  /** Describes the failure of a class that was found, as the rest of a sentence that begins with the class. */
  static String whyUnloadable(String classPath, Throwable failure) {
    String why = failure.toString();
    if (failure.getCause() instanceof ClassNotFoundException missing) {
      why = "the class " + missing.getMessage() + " is missing";
    } else if (failure instanceof ExceptionInInitializerError && failure.getCause() != null) {
      why = "a static initializer failed: " + failure.getCause(); // such as that of a declaration
    }
    return "cannot be loaded by --classpath \"" + classPath + "\": " + why;
  }

  /** Loads a class of actors, as {@link #load} does. One of a service must be deployable without its interface. */
  static HandlerClass<PartitionActor> loadActor(String flag, String name, ClassLoader loader, String classPath)
      throws CommandException {
    HandlerClass<PartitionActor> actor = load(flag, name, PartitionActor.class, loader, classPath);
    Class<? extends PartitionActor> type = actor.constructor.getDeclaringClass();
    if (ServiceActor.class.isAssignableFrom(type)) {
      try {
        Class<? extends ServiceActor> served = type.asSubclass(ServiceActor.class);
        return new HandlerClass<>(actor.constructor, ServiceActor.serviceOf(served));
      } catch (RejectedException e) {
        throw refused(flag, e.getMessage());
      } catch (LinkageError | TypeNotPresentException e) { // a method names a missing class
        throw unloadable(flag, classPath, e);
      }
    }
    return actor;
  }

  private static URL[] urls(String classPath) throws CommandException {
    List<URL> urls = new ArrayList<>();
    for (String entry : classPath.split(File.pathSeparator)) {
      if (!entry.isEmpty()) {
        urls.add(url(entry));
      }
    }
    return urls.toArray(URL[]::new);
  }

  private static URL url(String entry) throws CommandException {
    Path path = Path.of(entry);
    if (!Files.isReadable(path)) {
      throw new CommandException(ExitCodes.NODE_REFUSED, "--classpath: " + entry + " cannot be read");
    }
    try {
      return path.toUri().toURL();
    } catch (MalformedURLException e) { // files always have a URL
      throw new CommandException(ExitCodes.NODE_REFUSED, "--classpath: " + entry + ": " + e.getMessage(), e);
    }
  }

  private static CommandException refused(String flag, String why) {
    return new CommandException(ExitCodes.NODE_REFUSED, flag + ": " + why);
  }
}
