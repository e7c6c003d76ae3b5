package io.borough.junit5;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The {@link Borough} that a test gets: a client for calls, which passes deployments on to all data nodes and remembers
 * them for restarts. Thread: any.
 */
final class ClusterFacade implements InvocationHandler {
  private static final Set<String> DEPLOYING =
      Set.of("deploy", "deployActor", "deployService", "turns", "task", "tasks", "schedule", "scheduleBlocking",
          "interceptIncoming", "interceptOutgoing");
  private static final Set<String> LIFECYCLE = Set.of("start", "stop", "join", "leave");

  private final Borough client;
  private final List<TestNode> nodes;
  private final RequestOptions requests; // of a call that names none
  private final List<Deployment> deployments = new CopyOnWriteArrayList<>();

  /** A call that has deployed something. */
  private record Deployment(Method method, Object[] arguments) {
    Future<?> on(Borough node) {
      return call(node, method, arguments) instanceof Future<?> deployed ? deployed : Future.succeededFuture();
    }
  }

  /**
   * Creates the facade.
   *
   * @param callTimeoutMs the deadline of requests without options
   */
  ClusterFacade(Borough client, List<TestNode> nodes, long callTimeoutMs) {
    this.requests = new RequestOptions().setTimeoutMs(callTimeoutMs);
    this.client = client;
    this.nodes = nodes;
  }

  Borough asBorough() {
    return (Borough) Proxy.newProxyInstance(Borough.class.getClassLoader(), new Class<?>[] {Borough.class}, this);
  }

  /** Returns a facade whose requests have a principal, unless their options name one. */
  Borough asBorough(Principal principal) {
    InvocationHandler onBehalf = (facade, method, arguments) -> {
      if (method.getName().equals("sink") && arguments[2] instanceof RequestOptions own && own.inheritsPrincipal()) {
        arguments[2] = new RequestOptions(own).setPrincipal(principal);
      }
      if (method.getName().equals("sender") && arguments.length == 1) {
        return InvocationHandler.invokeDefault(facade, method, arguments);
      } else if (method.getName().equals("sender") && arguments[1] instanceof RequestOptions own
          && own.inheritsPrincipal()) {
        arguments[1] = new RequestOptions(own).setPrincipal(principal);
      }
      boolean calls = method.getName().equals("request") || method.getName().equals("service");
      if (!calls || arguments.length == 3 && arguments[2] == null) {
        return invoke(facade, method, arguments);
      }
      RequestOptions options =
          new RequestOptions(arguments.length == 3 ? patient((RequestOptions) arguments[2]) : requests);
      options.setPrincipal(options.inheritsPrincipal() ? principal : options.getPrincipal());
      return method.getName().equals("request") ? client.request((String) arguments[0], (Payload) arguments[1], options)
          : client.service((Class<?>) arguments[0], (String) arguments[1], options);
    };
    return (Borough) Proxy.newProxyInstance(Borough.class.getClassLoader(), new Class<?>[] {Borough.class}, onBehalf);
  }

  /** Repeats all deployments on a node that starts. */
  Future<?> redeploy(Borough node) {
    return redeploy(node, List.of());
  }

  private Future<?> redeploy(Borough node, List<Deployment> replaced) {
    return Future.all(deployments.stream().filter(each -> !replaced.contains(each)).map(each -> each.on(node))
        .toList());
  }

  /** Returns what repeats only the deployments that follow this call. */
  Function<Borough, Future<?>> fromNowOn() {
    List<Deployment> replaced = List.copyOf(deployments);
    return node -> redeploy(node, replaced);
  }

  @Override
  public Object invoke(Object facade, Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("equals")) {
      return facade == arguments[0];
    } else if (method.getName().equals("close")) { // as by a container that has the facade as a bean
      return null;
    } else if (LIFECYCLE.contains(method.getName())) {
      return Future.failedFuture(ErrorCode.UNSUPPORTED.failure(
          method.getName() + ": the test kit starts and stops its nodes; use the methods of TestNode"));
    } else if (method.getName().equals("request") && arguments.length == 2) {
      return client.request((String) arguments[0], (Payload) arguments[1], requests);
    } else if (method.getName().equals("service") && arguments.length == 2) {
      return client.service((Class<?>) arguments[0], (String) arguments[1], requests);
    } else if (method.getName().equals("request") && arguments[2] instanceof RequestOptions own) {
      return client.request((String) arguments[0], (Payload) arguments[1], patient(own));
    } else if (method.getName().equals("service") && arguments[2] instanceof RequestOptions own) {
      return client.service((Class<?>) arguments[0], (String) arguments[1], patient(own));
    } else if (method.getName().equals("call") || method.getName().equals("run")) {
      return sendThrough(facade, method, arguments);
    } else if (method.getName().equals("sink") && arguments.length == 3) {
      return InvocationHandler.invokeDefault(facade, method, arguments); // so that it gets the facade's principal
    } else if (method.getName().equals("view") && arguments.length > 1) {
      Object view = call(client, method, arguments); // so that the test's own calls wait for this version
      deploy(new Deployment(method, arguments));
      return view;
    } else if (DEPLOYING.contains(method.getName())) {
      if (method.getName().equals("interceptOutgoing")) { // the test's own calls leave from the client
        call(client, method, arguments);
      }
      Future<?> deployed = deploy(new Deployment(method, arguments));
      return method.getReturnType() == Borough.class ? facade : deployed;
    }
    Object result = call(client, method, arguments);
    return result == client ? facade : result;
  }

  /** Gives options without a timeout the facade's deadline, if that is the longer one. */
  private RequestOptions patient(RequestOptions own) {
    return own.hasTimeout() || own.getTimeoutMs() >= requests.getTimeoutMs() ? own
        : new RequestOptions(own).setTimeoutMs(requests.getTimeoutMs());
  }

  /** Lets the facade's own {@code request} send a call, so that the call has the facade's deadline and principal. */
  private Object sendThrough(Object facade, Method method, Object[] arguments) throws Throwable {
    if (arguments.length == 4) {
      return InvocationHandler.invokeDefault(facade, method, arguments);
    }
    Method withOptions = Borough.class.getMethod(method.getName(), Class.class, String.class, RequestOptions.class,
        method.getParameterTypes()[2]);
    return InvocationHandler.invokeDefault(facade, withOptions, arguments[0], arguments[1], requests, arguments[2]);
  }

  /** Completes with the result of the first running node, when all have deployed. */
  private Future<?> deploy(Deployment deployment) {
    List<Future<?>> results = new ArrayList<>();
    nodes.stream().filter(node -> !node.isDown()).forEach(node -> results.add(deployment.on(node.borough())));
    deployments.add(deployment);
    return CallerContext.returning(Future.join(results)
        .andThen(all -> deployments.removeIf(each -> all.failed() && each == deployment))
        .map(all -> results.isEmpty() ? null : results.get(0).result()));
  }

  private static Object call(Borough target, Method method, Object[] arguments) {
    return ReflectionSupport.invokeMethod(method, target, arguments);
  }
}
