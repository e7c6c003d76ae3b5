package io.borough.impl.node;

import io.borough.BoroughVerticle;
import io.borough.RequestVerticle;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.HandlerStrands;
import io.borough.impl.async.Strands;
import io.borough.impl.error.Failures;
import io.borough.impl.log.EscapingLog;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Brings one {@link RequestVerticle} that Vert.x deploys to the nodes of that Vert.x, or says why it serves nothing.
 *
 * <p>A subclass may override every method that Vert.x calls. So the first of three occasions counts: {@code init},
 * {@code start}, and a node's search among the deployed verticles. Thread: any.
 */
public final class HandlerAttachment {
  private static final String PATTERN_KEY = "boroughPattern";
  private static final long NODE_WAIT_MS = 1_000;
  private static final int NODE_WAITS = 30; // while a node's verticle is expected
  private static final EscapingLog LOG = new EscapingLog(HandlerAttachment.class);
  private static final Unstarted<HandlerAttachment> WITH_OWN_INIT = new Unstarted<>();
  private static volatile Function<RequestVerticle, HandlerAttachment> access;

  private final RequestVerticle handler;
  private final String pattern; // null unless the constructor has one
  private final Supplier<Context> ownContext;
  private volatile Context attached; // of the last deployment
  private volatile Future<Void> serving = Future.succeededFuture();

  /** Creates the attachment of a handler that is being constructed, and calls none of its methods. */
  public HandlerAttachment(RequestVerticle handler, String pattern, Supplier<Context> ownContext) {
    this.handler = handler;
    this.pattern = pattern;
    this.ownContext = ownContext;
    if (pattern != null && overrides("init", Vertx.class, Context.class)) {
      WITH_OWN_INIT.add(this);
    }
  }

  /** Sets the way to a handler's private field. A new method of the handler could clash with a subclass's. */
  public static void findBy(Function<RequestVerticle, HandlerAttachment> field) {
    access = field;
  }

  /** Notes that a node deploys the handler itself, on this context. Returns the handler's own pattern, or null. */
  public static String claim(RequestVerticle handler, Context context) {
    moveToStrands(context);
    context.put(HandlerAttachment.class, Boolean.TRUE); // also for the handlers to which this one delegates
    HandlerAttachment own = access.apply(handler);
    WITH_OWN_INIT.remove(own);
    return own == null ? null : own.patternIn(context); // no constructor has run for a mock
  }

  /** Attaches the deployed handlers that call neither {@code super.init} nor {@code super.start}. */
  public static void attachOverlooked(Vertx vertx) {
    if (!WITH_OWN_INIT.isEmpty()) {
      VerticleHooks.forEachInstance(vertx, (instance, ofDeployment) -> {
        HandlerAttachment own = instance instanceof RequestVerticle handler ? access.apply(handler) : null;
        if (own != null && WITH_OWN_INIT.remove(own)) {
          try {
            own.attach(Objects.requireNonNullElse(own.ownContext.get(), ofDeployment));
          } catch (BoroughException e) {
            own.giveUp(ofDeployment, e);
          }
        }
      });
    }
  }

  /**
   * Attaches the handler, once for each deployment.
   *
   * @return completes when the handler has a node
   * @throws BoroughException when the handler cannot serve
   */
  public Future<Void> attach(Context context) {
    if (context == attached || context == null || context.deploymentID() == null
        || context.get(HandlerAttachment.class) != null) {
      return serving;
    }
    attached = context;
    WITH_OWN_INIT.remove(this);
    String served = patternIn(context);
    if (served == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure(name() + " would serve nothing, because it has no pattern. Pass one to"
          + " the constructor of RequestVerticle, or set " + PATTERN_KEY + " in its configuration, or deploy it by"
          + " Borough.deploy");
    }
    moveToStrands(context);
    boolean isNodeExpected = DeployedNode.isExpected(); // read first: a node that ends this is there already
    Future<Void> found = DeployedHandlers.of(context.owner()).add(served, handler, context);
    serving = found.isComplete() ? found
        : awaitNode(context, found, isNodeExpected).onFailure(cause -> giveUp(context, cause));
    return serving;
  }

  /** Does nothing unless the handler runs on virtual threads. Its {@code stop} need not wait for code that spins. */
  private static void moveToStrands(Context context) {
    HandlerStrands strands = HandlerStrands.takeOver(context);
    if (strands != null) {
      VerticleHooks.beforeStop(context, () -> {
        Strands.allowConcurrency(strands.main());
        return Future.succeededFuture();
      });
    }
  }

  private String patternIn(Context context) {
    if (context.config() == null || !context.config().containsKey(PATTERN_KEY)) {
      return pattern;
    } else if (context.config().getValue(PATTERN_KEY) instanceof String configured) {
      return configured;
    }
    throw ErrorCode.INVALID_OPTION.failure(PATTERN_KEY + ": must be text, for " + name());
  }

  private Future<Void> awaitNode(Context context, Future<Void> found, boolean isNodeExpected) {
    if (!isNodeExpected && context.config() != null && ApplicationConfig.hasSection(context.config())) {
      return context.owner().deployVerticle(new BoroughVerticle(), new DeploymentOptions().setConfig(context.config()))
          .compose(up -> found.isComplete() ? found : Future.failedFuture(withoutNode()));
    }
    if (!isNodeExpected && overrides("start")) { // its deployment could not fail later
      throw withoutNode();
    }
    Promise<Void> inTime = Promise.promise();
    found.onSuccess(inTime::tryComplete);
    failLater(context, inTime, NODE_WAITS);
    return CallerContext.returning(inTime.future());
  }

  private void failLater(Context context, Promise<Void> inTime, int waits) {
    Contexts.setTimer(context, NODE_WAIT_MS, timer -> {
      if (waits > 1 && DeployedNode.isExpected() && !inTime.future().isComplete()) {
        failLater(context, inTime, waits - 1);
      } else {
        inTime.tryFail(withoutNode());
      }
    });
  }

  private BoroughException withoutNode() {
    return ErrorCode.NOT_STARTED.failure(name() + " would serve nothing, because its Vert.x has no data node. Deploy a"
        + " BoroughVerticle first");
  }

  /** Says that the handler serves nothing, for one whose own start does not wait for the node. */
  private void giveUp(Context context, Throwable cause) {
    if (overrides("start")) {
      LOG.error(name() + " cannot serve: " + Failures.messageOf(cause));
      context.owner().undeploy(context.deploymentID()); // fails for a deployment that has not succeeded
    }
  }

  private boolean overrides(String method, Class<?>... parameters) {
    try {
      return handler.getClass().getMethod(method, parameters).getDeclaringClass() != RequestVerticle.class;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
  }

  private String name() {
    return "The handler " + handler.getClass().getName();
  }
}
