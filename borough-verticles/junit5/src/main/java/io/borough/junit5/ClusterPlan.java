package io.borough.junit5;

import io.borough.Borough;
import io.borough.impl.topology.NamePattern;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * What a test class asks of its cluster.
 *
 * @param seed decides the random choices of the kit
 */
record ClusterPlan(BoroughTest settings, List<Method> configurers, List<Method> deployers, long seed) {
  private static final int MAX_NODES = 9;
  private static final long MAX_CALL_SECONDS = RequestOptions.MAX_TIMEOUT_MS / 1_000;
  private static final List<String> FIXED = List.of("clusterName", "role", "dataDir", "transport", "base", "host",
      "port", "raftPort", "busPort", "advertisedHost", "advertisedPort", "advertisedRaftPort", "advertisedBusPort");

  /**
   * Reads the methods of a test class and of the classes around it.
   *
   * @param classes the outermost first
   * @throws ExtensionConfigurationException when the annotation or a method is malformed
   */
  static ClusterPlan of(BoroughTest settings, List<Class<?>> classes, long seed) {
    if (settings.nodes() < 1 || settings.nodes() > MAX_NODES) {
      throw refused("@BoroughTest: nodes is " + settings.nodes() + ", and not 1 to " + MAX_NODES);
    } else if (settings.timeoutSeconds() < 1) {
      throw refused("@BoroughTest: timeoutSeconds is " + settings.timeoutSeconds() + ", and not 1 or more");
    } else if (settings.callSeconds() < 1 || settings.callSeconds() > MAX_CALL_SECONDS) {
      throw refused("@BoroughTest: callSeconds is " + settings.callSeconds() + ", and not 1 to " + MAX_CALL_SECONDS);
    } else if (settings.lenient().length > 0 && !settings.strict()) {
      throw refused("@BoroughTest: lenient needs strict = true");
    }
    for (String pattern : settings.lenient()) {
      if (!NamePattern.isValid(pattern)) {
        throw refused("@BoroughTest: lenient has \"" + pattern + "\", which is neither a name nor a prefix with a *");
      }
    }
    return new ClusterPlan(settings,
        find(classes, Configure.class, List.of(BoroughOptions.class, TestNode.class), List.of(void.class)),
        find(classes, Deploy.class, List.of(Borough.class, Vertx.class, TestNode.class),
            List.of(Future.class, void.class)), seed);
  }

  /**
   * Refuses a nested class with a {@link Configure} or {@link Deploy} method that no cluster would call.
   *
   * @param preparing the classes whose methods prepare the cluster of that class
   */
  static void refuseUnusedSetUp(Class<?> type, List<Class<?>> preparing) {
    String advice = unusedSetUp(List.of(type), preparing);
    if (advice != null && !hasOwnCluster(type)) {
      throw refused(advice);
    }
  }

  /** Returns advice on a set-up method of the classes that is not one of the preparing classes, or null. */
  static String unusedSetUp(List<Class<?>> classes, List<Class<?>> preparing) {
    for (Class<?> type : classes) {
      for (Class<? extends Annotation> annotation : List.of(Configure.class, Deploy.class)) {
        for (Method method : annotated(List.of(type), annotation)) {
          if (!annotated(preparing, annotation).contains(method)) {
            return "the @" + annotation.getSimpleName() + " method " + method.getName() + " of " + type.getSimpleName()
                + " is not called for tests that share the cluster of an outer class: move the method there, or add"
                + " @BoroughTest to " + type.getSimpleName();
          }
        }
      }
    }
    return null;
  }

  /** Returns whether a class, or a test or class within it, has the annotation. */
  private static boolean hasOwnCluster(Class<?> type) {
    return AnnotationSupport.isAnnotated(type, BoroughTest.class)
        || !annotated(List.of(type), BoroughTest.class).isEmpty()
        || Stream.of(type.getDeclaredClasses()).anyMatch(ClusterPlan::hasOwnCluster);
  }

  private static List<Method> annotated(List<Class<?>> classes, Class<? extends Annotation> annotation) {
    return classes.stream()
        .flatMap(type ->
            AnnotationSupport.findAnnotatedMethods(type, annotation, HierarchyTraversalMode.TOP_DOWN).stream())
        .distinct().toList();
  }

  private static List<Method> find(List<Class<?>> classes, Class<? extends Annotation> annotation,
      List<Class<?>> parameters, List<Class<?>> results) {
    List<Method> methods = annotated(classes, annotation);
    for (Method method : methods) {
      if (!Modifier.isStatic(method.getModifiers()) || !parameters.containsAll(List.of(method.getParameterTypes()))
          || !results.contains(method.getReturnType())) {
        throw refused("the @" + annotation.getSimpleName() + " method " + method.getName()
            + " must be static, take only " + names(parameters) + ", and return " + names(results));
      }
    }
    return methods;
  }

  private static String names(List<Class<?>> types) {
    return types.stream().map(Class::getSimpleName).collect(Collectors.joining(" or "));
  }

  private static ExtensionConfigurationException refused(String why) {
    return new ExtensionConfigurationException(why);
  }

  Duration timeout() {
    return Duration.ofSeconds(settings.timeoutSeconds());
  }

  long callTimeoutMs() {
    return settings.callSeconds() * 1_000L;
  }

  /**
   * Completes the options of a node with the kit's defaults and the test's changes.
   *
   * @param node null for the client
   */
  BoroughOptions configure(BoroughOptions options, TestNode node) {
    options.setTransport(Transport.SOCKETS).setShards(settings.nodes()).setStartTimeoutMs(timeout().toMillis())
        .setStopTimeoutMs(timeout().toMillis() * 3 / 4) // so that a node ends while the kit still waits for it
        .setRequestTimeoutMs(callTimeoutMs());
    options.getRaft().setFsync(false); // a shorter election timeout would replace leaders on a busy machine
    options.getStorage().setMinFreeBytes(0);
    JsonObject before = options.toJson();
    for (Method method : configurers) {
      if (node != null || !List.of(method.getParameterTypes()).contains(TestNode.class)) {
        call(method, type -> type == TestNode.class ? node : options);
      }
    }
    JsonObject after = options.toJson();
    for (String name : FIXED) {
      if (!Objects.equals(before.getValue(name), after.getValue(name))) {
        throw refused("@Configure: the test kit sets the option " + name + " itself");
      }
    }
    if (!options.getSecurity().getCertPath().isEmpty()) {
      throw refused("@Configure: the nodes of the test kit cannot use certificates (security.certPath)");
    }
    return options;
  }

  /** Calls the {@link Deploy} methods one after the other. */
  Future<?> deploy(TestNode node) {
    Future<?> deployed = Future.succeededFuture();
    for (Method method : deployers) {
      deployed = deployed.compose(former -> {
        Object result = call(method,
            type -> type == Borough.class ? node.borough() : type == Vertx.class ? node.vertx() : node);
        return method.getReturnType() == void.class ? Future.succeededFuture()
            : Objects.requireNonNull((Future<?>) result, method.getName() + " has returned null").mapEmpty();
      });
    }
    return deployed;
  }

  private static Object call(Method method, Function<Class<?>, Object> arguments) {
    return ReflectionSupport.invokeMethod(method, null, Stream.of(method.getParameterTypes()).map(arguments).toArray());
  }
}
