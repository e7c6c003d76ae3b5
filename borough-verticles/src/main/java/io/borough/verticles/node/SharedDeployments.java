package io.borough.verticles.node;

import io.borough.impl.async.CallerContext;
import io.borough.options.ActorOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Lets every instance of a verticle make the same deployments on a shared node: the first call deploys, and the others
 * get its result. A call repeats another when it has the same name, equal options, and code of the same class, as
 * lambdas have that stand at the same place in the source. Any other call is made, and fails if its name is taken.
 *
 * <p>Thread: any; futures complete on the caller's context.
 */
public final class SharedDeployments {
  private final Vertx vertx;
  private final Map<Key, Future<String>> deployments = new HashMap<>(); // guarded by this, as the functions are
  private final Set<Key> functions = new HashSet<>();

  private record Key(String name, Class<?> code, JsonObject options) {}

  public SharedDeployments(Vertx vertx) {
    this.vertx = vertx;
  }

  /**
   * Deploys verticles, unless the same ones are deployed or being deployed.
   *
   * @param name what the verticles serve, such as a pattern
   * @param code the class of the application's supplier or function
   */
  public synchronized Future<String> deploy(String name, Class<?> code, DeploymentOptions options,
      Supplier<Future<String>> deploy) {
    deployments.values().removeIf(each -> each.failed()
        || each.succeeded() && !vertx.deploymentIDs().contains(each.result()));
    Key key = new Key(name, code, settingsOf(options));
    Future<String> first = deployments.get(key);
    if (first == null) {
      first = deploy.get();
      deployments.put(key, first);
    }
    return CallerContext.returning(first);
  }

  /** Begins to undeploy all verticles. */
  public synchronized void undeployAll() {
    deployments.values().forEach(each -> each.onSuccess(vertx::undeploy));
    deployments.clear();
  }

  private static JsonObject settingsOf(DeploymentOptions options) {
    ActorOptions bounds = new ActorOptions(options); // which have no JSON form
    return options.toJson().copy().put("actors", JsonArray.of(bounds.getIdleMs(), bounds.getMaxActive(),
        bounds.getMaxQueued(), bounds.getTurnTimeoutMs(), bounds.getReadWaitMs(), bounds.getMaxOutbox(),
        bounds.getMaxMessageAttempts(), bounds.getMaxTasks(), bounds.getVersion(), bounds.isConcurrentWhenBlocked(),
        bounds.hasThreadingModel()));
  }

  /** Registers a function, which stays for the node's life, unless the same one is registered. */
  public synchronized void register(String name, Class<?> code, JsonObject options, Runnable register) {
    Key key = new Key(name, code, options);
    if (!functions.contains(key)) {
      register.run();
      functions.add(key);
    }
  }
}
