package io.borough.verticles.handler;

import io.borough.PartitionActor;
import io.borough.impl.schema.ActorSchema;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.service.ActorCalls.DeclaredState;
import io.borough.impl.service.ActorCalls.ServedMethod;
import io.borough.impl.service.DescribedActors;
import io.borough.impl.service.ServiceInterface;
import io.borough.impl.service.ServiceSupplier;
import io.borough.impl.topology.PartitionHash;
import io.borough.verticles.actor.TurnRunner;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The application's code that has a pattern of partitions on this node. Thread: any. */
public sealed interface Deployment {
  /** Returns the pattern of the partitions' names. */
  String pattern();

  /**
   * Request handlers, which take no turns.
   *
   * @param pool empty while none of them runs
   */
  record Handlers(String pattern, HandlerPool pool) implements Deployment {}

  /**
   * Functions that take turns, on a context that the node creates for them.
   *
   * @param actor creates an actor that calls the functions
   * @param keepsIdle whether an actor without requests is kept even if it has cached no value, for its reads
   */
  record Functions(String pattern, Supplier<? extends PartitionActor> actor, boolean keepsIdle) implements Deployment {}

  /**
   * Actors on the contexts of their verticles. They take requests when all of their runners have started: until then,
   * and when one has stopped, a partition could get two actors.
   */
  final class Actors implements Deployment {
    private static final String WORKFLOW = "io.borough.workflows.Workflow"; // its module builds on this one

    private final String pattern;
    private final Supplier<? extends PartitionActor> actor;
    private final int instances;
    private final List<TurnRunner> runners = new CopyOnWriteArrayList<>();
    private volatile List<String> declarations;
    private volatile List<DeclaredState> state;
    private volatile List<ServedMethod> methods = List.of(); // of the first actor
    private volatile Class<?> actorClass; // of the first actor; null before there was one
    private volatile int version; // 0 until a runner has started
    private volatile Context context;
    private volatile boolean held;
    private volatile ActorSchema schema;
    private Future<PartitionActor> sample; // guarded by this; null unless it was made and not yet taken

    public Actors(String pattern, Supplier<? extends PartitionActor> actor, int instances) {
      this.pattern = pattern;
      this.actor = actor;
      this.instances = instances;
    }

    @Override
    public String pattern() {
      return pattern;
    }

    /** Returns the application's supplier. */
    public Supplier<? extends PartitionActor> actor() {
      return actor;
    }

    /**
     * Returns whether the actors serve an interface with a method that returns no future. Unless the supplier tells,
     * this makes the actor by which held actors are checked, and keeps it for {@link #takeSample}.
     */
    public synchronized boolean havePlainResults() {
      if (actor instanceof DescribedActors described) {
        return described.service() != null && ServiceInterface.of(described.service()).hasPlainResults();
      } else if (!held) {
        return false;
      }
      sample = takeSample();
      return sample.map(made -> ActorCalls.methodsOf(made).stream()
          .anyMatch(method -> method.declaration().getReturnType() != Future.class)).otherwise(false).result();
    }

    /** Returns an actor that is never activated, or what the supplier has thrown. The future is complete. */
    public Future<PartitionActor> takeSample() {
      Future<PartitionActor> made;
      synchronized (this) {
        made = sample;
        sample = null;
      }
      return made != null ? made : Future.succeededFuture().map(now -> actor.get());
    }

    /** Returns the values and tables of the first actor, or null before there was one. */
    public List<String> declarations() {
      return declarations;
    }

    public void setDeclarations(List<String> declared) {
      declarations = declared;
    }

    /** Returns the values and tables with their codecs, or null before {@link #learnState}. */
    public List<DeclaredState> state() {
      return state;
    }

    /** Ends the declarations of an actor that the supplier has made, and takes them for those of all. */
    public void learnState(PartitionActor sample) {
      state = ActorCalls.stateOf(sample);
      methods = ActorCalls.methodsOf(sample);
      actorClass = sample.getClass();
    }

    /** Returns whether the actors are workflows, as far as the supplier or {@link #learnState} has told it. */
    boolean areWorkflows() {
      return isWorkflow(actorClass) || actor instanceof DescribedActors described && isWorkflow(described.service());
    }

    private static boolean isWorkflow(Class<?> type) {
      return type != null && (type.getName().equals(WORKFLOW) || isWorkflow(type.getSuperclass())
          || Stream.of(type.getInterfaces()).anyMatch(Actors::isWorkflow));
    }

    /** Returns the methods of the actors' service, as far as the supplier or {@link #learnState} has told them. */
    List<ServedMethod> methods() {
      return actor instanceof ServiceSupplier typed ? ActorCalls.methodsOf(typed.service()) : methods;
    }

    /** Returns what the check has found the actors to store and take, or null when they are not checked. */
    public ActorSchema schema() {
      return schema;
    }

    /** Sets what {@link #schema} returns. */
    public void setSchema(ActorSchema described) {
      schema = described;
    }

    int version() {
      return version;
    }

    void setVersion(int number) {
      version = number;
    }

    /** Returns a context like those of the actors, or null before the first verticle has started. */
    public Context context() {
      return context;
    }

    /** Returns whether the actors wait for the check of their schema, and take no requests. */
    public boolean isHeld() {
      return held;
    }

    public void setHeld(boolean held) {
      this.held = held;
    }

    public void add(TurnRunner runner, Context itsContext) {
      context = itsContext;
      runners.add(runner);
    }

    void forEachRunner(Consumer<TurnRunner> action) {
      runners.forEach(action);
    }

    /** Returns the runner of a partition, or null while the actors are held or a runner is missing. */
    public TurnRunner runnerOf(String partition) {
      if (held || runners.size() < instances) {
        return null;
      }
      long hash = PartitionHash.of(partition.getBytes(StandardCharsets.UTF_8));
      return runners.get((int) Long.remainderUnsigned(hash, instances));
    }
  }
}
