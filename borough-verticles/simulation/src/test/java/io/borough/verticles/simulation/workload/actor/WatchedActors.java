package io.borough.verticles.simulation.workload.actor;

import static io.borough.Deactivation.FAILED;
import static io.borough.Deactivation.IDLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Deactivation;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.Subscribers;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.impl.probe.Probes;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Actors that do what each request's script says, and keep one stored value in a field. They fail the run unless:
 *
 * <ul>
 *   <li>calls lie between the activation and the one deactivation, and none follows a turn that has failed;
 *   <li>a turn overlaps no other call of its actor, and no other actor that has taken turns of its partition is left;
 *   <li>an actor is evicted as idle only after its time, or as one of too many;
 *   <li>a call is cancelled only at its deadline, or when its caller's node is lost;
 *   <li>each value is committed at most once, and commit handlers run in the order of the log.
 * </ul>
 */
final class WatchedActors {
  static final Buffer KEY = Buffer.buffer("value");
  static final String NONE = "none";
  static final String STREAM = "stream";
  /** Replies with the value. */
  static final Script GET = (actor, call) -> Future.succeededFuture(Payload.of(actor.value));
  /** Replies with the value, and with a stream that stays open. */
  static final Script SUBSCRIBE =
      (actor, call) -> Future.succeededFuture(Payload.of(actor.value).stream(STREAM, actor.readers.add()));

  private static final String SCRIPT = "script";
  private static final long ROUNDING_MS = 5;

  private final Users users;
  private final String prefix;
  private final ActorOptions options;
  private final List<Sent> sent = new ArrayList<>();
  private final Map<Borough, Supplier<Future<Void>>> undeploy = new IdentityHashMap<>();
  private final List<Actor> activated = new ArrayList<>();
  private final Map<String, Long> revisions = new HashMap<>(); // by partition and value
  private Supplier<Future<Void>> activation = Future::succeededFuture;

  /** What an actor does in a turn or a read. */
  interface Script {
    Future<Payload> run(Actor actor, ReadTurn call);
  }

  /** A script, with the earliest times at which a node may find its caller gone, and may end its read. */
  private record Sent(Script script, long deadlineMs, long readMs) {}

  private record Deployment(Borough node, Vertx vertx, List<Actor> live, Map<String, Long> lastRevisions) {}

  WatchedActors(Users users, String prefix, ActorOptions options) {
    this.users = users;
    this.prefix = prefix;
    this.options = options;
  }

  /** Returns a script that writes a value, and replies with the former one. */
  static Script set(String value) {
    return (actor, call) -> Future.succeededFuture(Payload.of(actor.write(call, value)));
  }

  /** Returns a script that runs another one at once, and delays its outcome. */
  static Script slow(long ms, Script script) {
    return ms == 0 ? script : (actor, call) -> {
      Future<Payload> outcome = script.run(actor, call);
      return actor.deployment.vertx.timer(ms).compose(over -> outcome);
    };
  }

  /** Tells a reply's stream, if it has one, that nobody reads it. Returns the reply's body. */
  static String bodyOf(Payload reply) {
    reply.streamNames().forEach(name ->
        reply.stream(name).exceptionHandler(broken -> { }).handler(chunk -> { }).handler(null).resume());
    return reply.body();
  }

  String prefix() {
    return prefix;
  }

  /** Returns whether the run's nodes keep so few idle actors that any may be evicted at any time. */
  static boolean lackMemory() {
    return Probes.limit("the bytes of idle actors", Long.MAX_VALUE, 1) < Long.MAX_VALUE;
  }

  /** Sets how activations end that have loaded their value. */
  void setActivation(Supplier<Future<Void>> activation) {
    this.activation = activation;
  }

  Future<String> deploy(Borough node, Vertx vertx) {
    return deploy(node, vertx, prefix + "*").onSuccess(id -> undeploy.put(node, () -> vertx.undeploy(id)));
  }

  Future<String> deploy(Borough node, Vertx vertx, String pattern) {
    Deployment deployment = new Deployment(node, vertx, new ArrayList<>(), new HashMap<>());
    return node.deployActor(pattern, () -> new Actor(deployment), options);
  }

  /** Undeploys a node's actors, if it has any, and deploys them again after a pause. */
  Future<?> redeploy(Borough node, long pauseMs) {
    Supplier<Future<Void>> former = undeploy.remove(node);
    Vertx vertx = Vertx.currentContext().owner();
    return former == null ? Future.succeededFuture() : former.get().transform(any -> deployLater(node, vertx, pauseMs));
  }

  private Future<String> deployLater(Borough node, Vertx vertx, long pauseMs) {
    return vertx.timer(pauseMs).compose(over -> deploy(node, vertx).recover(stopping -> deployLater(node, vertx, 500)));
  }

  /** Returns a payload that names a script in a header, which is no part of a request's identity. */
  Payload scripted(Payload payload, RequestOptions request, Script script) {
    payload.headers().set(SCRIPT, Integer.toString(sent.size()));
    long fromMs = users.nowMs() - ROUNDING_MS;
    sent.add(new Sent(script, fromMs + request.getTimeoutMs(),
        fromMs + Math.min(request.getTimeoutMs(), options.getTurnTimeoutMs())));
    return payload;
  }

  Future<Payload> ask(Borough node, String partition, RequestOptions request, Script script) {
    return node.request(partition, scripted(Payload.of(null), request, script), request);
  }

  /** Returns the actors that a partition has had on all nodes, the first one first. */
  List<Actor> of(String partition) {
    return activated.stream().filter(actor -> actor.partition.equals(partition)).toList();
  }

  /** Returns the revision that a value's commit handler was given, or null. */
  Long revisionOf(String partition, String value) {
    return revisions.get(partition + " " + value);
  }

  /** Returns all keys of a partition with their values. */
  Map<String, String> stored(String partition) {
    return users.await(node -> node.partition(partition).scan(new ScanOptions())
        .collect(Collectors.toMap(entry -> entry.key().toString(), entry -> entry.value().toString())));
  }

  /** Checks that the running nodes come to deactivate all their actors, and to release the streams of their replies. */
  void verifyEnded() {
    users.eventually(() -> {
      List<Borough> running = users.cluster().running().stream().map(SimulatedNode::borough).toList();
      assertThat(activated.stream().filter(actor -> running.contains(actor.deployment.node))
          .filter(actor -> actor.end == null || actor.readers.count() > 0)).as("actors or streams left").isEmpty();
    });
  }

  /** One actor. */
  final class Actor extends PartitionActor {
    private final Deployment deployment;
    private final Subscribers<Buffer> readers = new Subscribers<>();
    private final List<Sent> reads = new ArrayList<>(); // that are open
    private String partition;
    private String value;
    private boolean callable;
    private boolean inTurn;
    private boolean hasTurned;
    private long calledMs;
    private Deactivation end;
    private Consumer<Deactivation> whenEnded = why -> { };

    private Actor(Deployment deployment) {
      this.deployment = deployment;
    }

    Borough node() {
      return deployment.node;
    }

    String value() {
      return value;
    }

    /** Returns why the actor was deactivated, or null. */
    Deactivation end() {
      return end;
    }

    void whenEnded(Consumer<Deactivation> listener) {
      whenEnded = listener;
    }

    /** Notes that the open turn fails in a way that ends the actor. */
    void spoil() {
      callable = false;
    }

    /** Changes the field and the store, and returns the former value. A partition gets no value twice. */
    String write(ReadTurn turn, String next) {
      String former = value;
      value = next;
      ((Turn) turn).put(KEY, Buffer.buffer(next)).onCommit(revision -> {
        require(revisions.put(partition + " " + next, revision) == null, "commits a value that took effect twice");
        Long last = deployment.lastRevisions.put(partition, revision);
        require(last == null || last <= revision, "learns of a commit after a later one");
      });
      return former;
    }

    @Override
    public Future<Void> activate(ReadTurn state) {
      require(partition == null, "is activated twice");
      partition = state.partition();
      require(state.id() == null && state.caller() == null && state.deadline() == null && state.principal() == null
          && !state.cancelled().isComplete(), "is activated with a caller");
      activated.add(this);
      deployment.live.add(this);
      return users.perhapsLater(state.get(KEY)).compose(stored -> {
        value = Objects.toString(stored, NONE);
        return activation.get();
      }).andThen(done -> callable = done.succeeded());
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      Script script = begin(turn).script;
      require(reads.stream().allMatch(read -> read.readMs < calledMs), "takes a turn during a read");
      require(deployment.live.stream().noneMatch(other -> other != this && other.hasTurned
          && other.partition.equals(partition)), "takes a turn beside another actor");
      inTurn = true;
      hasTurned = true;
      Future<Payload> reply = script.run(this, turn);
      return reply == null ? null : users.perhapsLater(reply).andThen(done -> inTurn = false);
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      Sent request = begin(read);
      Future<Payload> reply = request.script.run(this, read);
      reads.add(request);
      return users.perhapsLater(reply).andThen(done -> reads.remove(request));
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      return turn(turn).mapEmpty();
    }

    private Sent begin(ReadTurn call) {
      require(callable && end == null, "is called before its activation, after a failure or after its end");
      require(!inTurn, "is called during a turn");
      require(call.partition().equals(partition), "is called for another partition");
      calledMs = users.nowMs();
      Sent request = sent.get(Integer.parseInt(call.payload().headers().get(SCRIPT)));
      if (users.random().nextBoolean()) {
        call.cancelled().onSuccess(gone ->
            require(users.nowMs() >= request.deadlineMs || call.caller() == null, "misses a caller that waits"));
      }
      return request;
    }

    @Override
    public void deactivate(Deactivation why) {
      require(end == null, "is deactivated twice");
      require(why != IDLE || !hasTurned || lackMemory() || users.nowMs() - calledMs >= options.getIdleMs()
          || deployment.live.size() > options.getMaxActive(), "is evicted as idle too early");
      end = why;
      deployment.live.remove(this);
      whenEnded.accept(why);
      if (why == FAILED && users.random().nextInt(20) == 0) {
        throw new VertxException("a failed deactivation concerns nobody else", true);
      }
    }

    /** Fails the run unless a condition holds. Borough would catch what an actor throws. */
    void require(boolean holds, String otherwise) {
      if (!holds) {
        users.cluster().world().fail(new AssertionError(this + " " + otherwise));
      }
    }

    @Override
    public String toString() {
      return "actor " + activated.indexOf(this) + " of " + partition;
    }
  }
}
