package io.borough.verticles.schema;

import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.error.Failures;
import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.ActorSchemas;
import io.borough.impl.schema.CallFit;
import io.borough.impl.schema.OldForms;
import io.borough.impl.service.ActorCalls;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.Consistency;
import io.borough.options.SchemaCheck;
import io.borough.verticles.handler.Deployment.Actors;
import io.borough.verticles.handler.DeploymentRegistry;
import io.borough.verticles.statemachine.task.TaskInterface;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds the application's code back until its schemas are accepted. What is deployed before the node joins its ring is
 * checked as a whole, and fails the start. A later deployment is checked alone, and fails its own future.
 *
 * <p>The gate outlives restarts, as the deployments on an application's Vert.x do. Thread: any.
 */
public final class SchemaGate {
  /** Why a start or a deployment waits. */
  public static final String NEEDS_CLUSTER = "changed code is compared with the cluster's schemas and pending work,"
      + " which needs a leader for every shard (schemaCheck)";
  private static final int MAX_CAUSES = 16;

  private final BoroughOptions options;
  private final DeploymentRegistry registry;
  // The schemas of the actors that wait for the next start. Guarded by this, as all below.
  private final Map<Actors, Future<ActorSchema>> waiting = new LinkedHashMap<>();
  private final Map<String, Future<?>> created = new TreeMap<>(); // the first actors of these, by their patterns
  private final Set<Class<?>> starters = new HashSet<>(); // instances of one verticle pass lambdas of one class
  private final Map<String, Future<Void>> later = new HashMap<>(); // open and refused checks, by their patterns
  private Outline atStart; // null unless the start has no deployments of its own
  private boolean whole = true; // whether the next start has everything that the application starts with
  private Run run; // null unless a start has taken the waiting actors, and its node has not stopped

  /** Creates the gate of a node. */
  public SchemaGate(BoroughOptions options, DeploymentRegistry registry) {
    this.options = options;
    this.registry = registry;
  }

  /**
   * Notes that a caller starts the node with deployments. Two verticles may do that on a shared node: the start runs
   * the deployments of the first, and those of the second follow after the start. The next run may have the other
   * order, and the first one's names would seem removed. So a start with different callers has no {@link Outline}.
   *
   * @param beginsStart whether this caller is the first
   */
  public synchronized void startsWith(Supplier<?> deployments, boolean beginsStart) {
    if (beginsStart) {
      atStart = null;
    }
    starters.add(deployments == null ? null : deployments.getClass());
  }

  /**
   * Notes a start without deployments, and takes the names that are deployed so far as its {@link Outline}. A name that
   * the application deploys during the start is left out: the next run might deploy it a little later, and it would
   * seem removed. A shared node has no outline, because any verticle may start it before the others deploy.
   */
  public synchronized void startsBare(boolean shared) {
    atStart = shared ? Outline.EMPTY : names();
  }

  private Outline names() {
    List<TaskInterface> typed = options.getSchemaCheck() == SchemaCheck.OFF ? List.of() : registry.tasks().interfaces();
    return new Outline(registry.turnPatterns(), registry.tasks().storedNames(),
        ActorSchemas.ofTasks(typed.stream().map(TaskInterface::methods)));
  }

  /**
   * Releases held actors when their schema is accepted.
   *
   * @param deployed completes when their verticles run
   * @return completes when they serve; before a start, when their schema is known, since the start then checks it
   */
  public synchronized Future<Void> check(Actors actors, ActorOptions settings, Future<?> deployed) {
    Future<ActorSchema> described = deployed.compose(running -> describe(actors, settings))
        .andThen(done -> actors.setSchema(done.result()));
    if (run == null) {
      created.put(actors.pattern(),
          described.recover(cause -> deployed.succeeded() ? described : Future.succeededFuture()));
      waiting.keySet().removeIf(each -> !registry.has(each));
      waiting.put(actors, described.otherwiseEmpty());
      return described.mapEmpty();
    }
    Run now = run;
    Future<Void> check = described.compose(schema -> schema == null ? Future.<Void>succeededFuture()
            : now.admit(OfferedCode.of(Map.of(actors.pattern(), schema), null).withStateOf(Set.of(actors)), false))
        .map(admitted -> {
          registry.release(actors);
          return null;
        });
    later.values().removeIf(Future::succeeded);
    later.put(actors.pattern(), check.recover(cause ->
        Failures.of(cause).code() == ErrorCode.INCOMPATIBLE_SCHEMA ? check : Future.succeededFuture()));
    return check;
  }

  /** Lets the next start check all deployed actors again, because it may be in another cluster. */
  public synchronized void checkAgain() {
    registry.holdActors().forEach(actors -> waiting.putIfAbsent(actors, Future.succeededFuture(actors.schema())));
  }

  /** Completes when the open checks of later deployments have ended. Fails while a pattern's last one is refused. */
  public synchronized Future<Void> checked() {
    return Future.all(List.copyOf(later.values())).mapEmpty();
  }

  /**
   * Creates an actor on the actors' context, and returns its schema, or null when nothing is compared. Fails when no
   * actor can be created: every activation would fail in the same way.
   */
  private Future<ActorSchema> describe(Actors actors, ActorOptions settings) {
    Context context = actors.context();
    return CallerContext.later(context, Future.succeededFuture())
        .compose(now -> actors.takeSample())
        .compose(actor -> context.executeBlocking(() -> {
          actors.learnState(ActorCalls.deployable(actor));
          return options.getSchemaCheck() == SchemaCheck.OFF ? null : ActorSchemas.of(actor, settings);
        }, false))
        .recover(cause -> Future.failedFuture(unworkable(actors.pattern(), cause)));
  }

  /** A class's initializer and reflection wrap the cause in a failure without a message. */
  private static BoroughException unworkable(String pattern, Throwable failure) {
    Throwable cause = Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES)
        .filter(each -> each.getMessage() != null && !(each instanceof NoClassDefFoundError && each.getCause() != null))
        .findFirst().orElse(failure);
    return ErrorCode.INVALID_ARGUMENT.failure(
        "the actors of " + pattern + " cannot be created: " + Failures.messageOf(cause), failure);
  }

  /** Begins the check of what the node starts with. When this completes, that code is either released or held. */
  public synchronized Future<Run> begin(SchemaHost host) {
    Future<?> actorsExist = Future.all(List.copyOf(created.values())); // also if the caller ignores a deployment
    created.clear();
    Run next = new Run(host);
    run = next;
    registry.setOtherCode((actors, call) -> isForOtherCode(next.remembered, actors, call));
    if (options.getSchemaCheck().refuses()) {
      registry.setOldForms(next::oldForms);
      host.views().checkSourcesBy(next::sourceForms);
    }
    host.resources().add(this::end);
    waiting.keySet().removeIf(each -> !registry.has(each));
    Map<Actors, Future<ActorSchema>> taken = new LinkedHashMap<>(waiting);
    Outline names = atStart != null ? atStart : names();
    Outline outline = whole && starters.size() <= 1 && !names.equals(Outline.EMPTY) ? names : null;
    if (options.getSchemaCheck() == SchemaCheck.OFF || taken.isEmpty() && outline == null) {
      return actorsExist.map(all -> {
        release(taken.keySet());
        return next;
      });
    }
    registry.setHeld(true);
    Future<?> described = actorsExist.compose(all -> Future.all(List.copyOf(taken.values())));
    return described.compose(all -> next.admission()).compose(admission -> {
      Map<String, ActorSchema> schemas = new TreeMap<>();
      taken.forEach((actors, schema) -> schemas.put(actors.pattern(), schema.result()));
      schemas.values().removeIf(Objects::isNull);
      OfferedCode candidate = OfferedCode.of(schemas, outline).withStateOf(taken.keySet());
      boolean asks = admission.asksCluster(candidate);
      next.verdict = next.admit(candidate, true).andThen(admitted -> {
        if (admitted.succeeded()) {
          release(taken.keySet());
        }
      });
      return asks ? Future.succeededFuture(next) : next.verdict.map(next);
    });
  }

  private synchronized void release(Set<Actors> admitted) {
    whole = false; // at a restart, the registry also has the deployments that followed this start
    waiting.keySet().removeAll(admitted);
    admitted.forEach(registry::release);
    registry.setHeld(false);
  }

  private synchronized Future<?> end() {
    run = null;
    atStart = null;
    starters.clear();
    later.clear();
    return Future.succeededFuture();
  }

  /** The checks between a start and a stop. */
  public final class Run {
    private final SchemaHost host;
    private final RememberedSchemas remembered;
    private final Promise<Void> joined = Promise.promise();
    private volatile Future<Void> verdict = Future.succeededFuture();
    private Future<Admission> admission; // guarded by this; null while there was nothing to check

    private Run(SchemaHost host) {
      this.host = host;
      this.remembered = new RememberedSchemas(host);
    }

    /** Notes that the node is UP in its ring, and completes when the code that it has started with serves. */
    public Future<Void> joined() {
      joined.tryComplete();
      return verdict;
    }

    private Future<Void> admit(OfferedCode candidate, boolean isStart) {
      return host.resources().whileOpen(admission().compose(opened -> opened.admit(candidate, isStart)));
    }

    private Future<OldForms> oldForms(String partition, int origin, Context context) {
      Actors actors = registry.checkedActorsOf(partition);
      return actors == null ? Future.succeededFuture(OldForms.NONE)
          : remembered.formsOf(actors, partition, origin, context);
    }

    /**
     * Returns the old forms of the partitions that a view reads. A view does not know the versions of these partitions,
     * so one look-up serves all partitions of a pattern.
     */
    private Future<Map<String, OldForms>> sourceForms(Set<String> partitions, Context context) {
      Map<String, Future<OldForms>> byPattern = new TreeMap<>();
      Map<String, Future<OldForms>> byPartition = new HashMap<>();
      for (String partition : new TreeSet<>(partitions)) {
        Actors actors = registry.checkedActorsOf(partition);
        if (actors != null) {
          byPartition.put(partition, byPattern.computeIfAbsent(actors.pattern(),
              pattern -> remembered.formsOf(actors, partition, Integer.MAX_VALUE, context)));
        }
      }
      return Future.all(List.copyOf(byPattern.values())).map(all -> byPartition.entrySet().stream()
          .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().result())));
    }

    private synchronized Future<Admission> admission() {
      if (admission == null) {
        admission = Admission.open(host, options, joined.future());
      }
      return admission;
    }
  }

  /**
   * Returns whether a call that this node's actors cannot take is meant for another version of them: it fits a
   * remembered schema, and not their own. So the answer needs no version number and no running node of that code.
   * Fails when no schema can be read. Thread: any.
   */
  private static Future<Boolean> isForOtherCode(RememberedSchemas schemas, Actors actors, Payload call) {
    String method = call.headers().get(ServiceActor.METHOD);
    if (method == null || !schemas.hasRing()) {
      return Future.succeededFuture(false);
    }
    Predicate<ActorSchema> fits = CallFit.of(method, call);
    return fits == null || fits.test(actors.schema()) ? Future.succeededFuture(false)
        : schemas.of(actors.pattern(), Consistency.LINEARIZABLE).map(all -> all.stream().anyMatch(fits));
  }
}
