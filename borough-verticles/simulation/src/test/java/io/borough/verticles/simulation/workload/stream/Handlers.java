package io.borough.verticles.simulation.workload.stream;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;

/** A workload's handler, which each data node has. Now and then a node deploys it anew. */
final class Handlers {
  private final Users users;
  private final String pattern;
  private final int instances;
  private final BiFunction<Borough, Request, Future<Payload>> work;
  private final Map<Borough, String> deployments = new HashMap<>(); // absent during a redeployment

  Handlers(Users users, String pattern, BiFunction<Borough, Request, Future<Payload>> work) {
    this(users, pattern, 1, work);
  }

  Handlers(Users users, String pattern, int instances, BiFunction<Borough, Request, Future<Payload>> work) {
    this.users = users;
    this.instances = instances;
    this.pattern = pattern;
    this.work = work;
  }

  Future<String> deploy(Borough node) {
    return node.deploy(pattern, () -> new RequestVerticle() {
      @Override
      protected Future<Payload> handle(Request request) {
        return users.perhapsLater(work.apply(node, request));
      }
    }, new DeploymentOptions().setInstances(instances)).onSuccess(id -> deployments.put(node, id));
  }

  void startRedeployments() {
    users.repeat("redeployment of " + pattern, 1_500, (node, id) -> {
      String deployment = deployments.remove(node);
      if (deployment == null) {
        return Future.succeededFuture();
      }
      Vertx vertx = Vertx.currentContext().owner();
      return vertx.undeploy(deployment).compose(gone -> vertx.timer(1 + users.random().nextInt(300)))
          .compose(waited -> deploy(node))
          .<Void>mapEmpty() // a deployment's id depends on the other runs of this JVM, and must not reach the trace
          .recover(cause -> Callers.hasGone(users, node, cause) ? Future.succeededFuture()
              : Future.failedFuture(cause));
    });
  }
}
