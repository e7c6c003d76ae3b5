package io.borough.verticles.ring;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.error.Failures;
import io.borough.impl.membership.LiveNodes;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.SplitMessages.EndSplit;
import io.borough.impl.message.StatusMessages.SplitFigures;
import io.borough.impl.topology.Activity;
import io.borough.impl.topology.Job;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.info.NodeState;
import io.borough.options.BoroughOptions;
import io.borough.verticles.access.AuditLog;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.planner.FailedTarget;
import io.borough.verticles.planner.Planner;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Brings this node into a ring and keeps this node's copy of the ring. On the node that leads the system shard it is
 * also the coordinator: it adds nodes to the ring, marks unreachable nodes as DOWN, plans which node holds and
 * which node leads each shard, and splits shards for new nodes.
 *
 * <p>Thread: one event loop, which alone touches the fields. It never blocks: the data folder is written on workers.
 */
public final class RingVerticle extends VerticleBase {
  private static final Logger LOG = EscapingLogger.of(RingVerticle.class);
  private static final long STEP_MS = 200;
  /** A node that joins is refused until the system shard has a leader, and is not told when it has one. */
  private static final long STARTING_STEP_MS = 50;
  private static final long SPLIT_SECONDS = 30;

  /** The input of a plan. The same input needs no second plan. */
  private record PlanInput(
      Ring ring, Set<NodeId> live, Set<NodeId> expired, Set<FailedTarget> failed, Set<NodeId> unfit) {
    boolean isSameAs(PlanInput other) {
      return other != null && ring == other.ring && live.equals(other.live) && expired.equals(other.expired)
          && failed.equals(other.failed) && unfit.equals(other.unfit);
    }
  }

  private final LocalNode node;
  private final FailureDetector failureDetector;
  private final OtherClusters others;
  private final AutomaticSplits splits;
  private final FailedTargets failedTargets = new FailedTargets();
  private final MissingActors missingActors = new MissingActors();
  private Coordinator coordinator; // set by start
  private RingReplicator replicator;
  private volatile ClusterJoin clusterJoin;
  private final Promise<Void> ready = Promise.promise();
  private long term; // in which this node coordinates, 0 when it does not
  private boolean optionsCompared; // whether this node's options were compared with the ring's
  private PlanInput settled; // the last input whose plan had no step, or null
  private boolean planning;
  private long openSplit; // the number of the last open split that this node has seen as the coordinator
  private long splitSeenNanos;
  private Set<NodeId> reachable; // at the last change
  private long timer = -1; // no timer: the ids of Vert.x begin at 0
  private final Promise<Void> left = Promise.promise();
  private boolean leaving; // the folder is being marked as left
  private boolean stopped;

  /**
   * A ring verticle.
   *
   * @param own the row that this node wants in the ring, UP: with the identity of the folder and the ports in use
   * @param folder open; stays open when the verticle stops
   * @param base looks up the names in the option {@code base}
   * @param failures called on the verticle's event loop for each other cluster of this name on the bus
   */
  public RingVerticle(BoroughOptions options, RingNode own, DataFolder folder, Messenger messenger, LiveNodes liveNodes,
      RoutingTable routes, BaseNames base, Consumer<Throwable> failures) {
    this.node = new LocalNode(options, own, folder, messenger, liveNodes, routes, base);
    this.others = new OtherClusters(node, failures);
    this.splits = new AutomaticSplits(node, this::changeRing);
    this.failureDetector = new FailureDetector(
        options.getPlacement().getDownAfterMs(), options.getPlacement().getReplaceAfterMs());
  }

  @Override
  public Future<?> start() { // deployed means reachable; ready() means in the ring
    Context loop = context;
    replicator = new RingReplicator(loop, node);
    clusterJoin = new ClusterJoin(loop, node, replicator, ready);
    RingStore store = new RingStore(node.messenger());
    AuditLog audit = new AuditLog(node.ticker());
    coordinator = new Coordinator(store, this::firstRing, this::committed, audit);
    RingRequests requests = new RingRequests(node, clusterJoin, replicator, store, coordinator, failedTargets,
        this::enterTerm, audit);
    return node.messenger().handle(requests.dispatcher()).onSuccess(served -> {
      node.routes().onRing(ring -> loop.runOnContext(news -> step()));
      node.routes().onLeader(leader -> {
        if (leader.shard().isSystem()) {
          loop.runOnContext(news -> step());
        }
      });
      reachable = new HashSet<>(node.live());
      node.liveNodes().onChange(changed -> {
        logLostNodes();
        step();
      });
      node.liveNodes().setSelf(node.announcement());
      if (node.folder().ring() != null) {
        replicator.take(node.folder().ring());
      }
      tick();
    });
  }

  private void tick() {
    if (!stopped) {
      timer = vertx.setTimer(ready.future().isComplete() ? STEP_MS : STARTING_STEP_MS, next -> tick());
      step();
    }
  }

  @Override
  public Future<?> stop() {
    stopped = true;
    vertx.cancelTimer(timer);
    coordinator.close();
    clusterJoin.close(ErrorCode.STOPPED.failure("this node is stopping"));
    replicator.close();
    return context.executeBlocking(() -> null); // ends after the writes under way: then another node may use the folder
  }

  /**
   * Returns a future of this node being UP in the ring with its present addresses. Completes on the verticle's event
   * loop. Fails when the cluster refuses the node ({@code WRONG_CLUSTER}, {@code NODE_LEFT}, {@code CORRUPT_DATA}),
   * when it runs a release that is too old ({@code UNSUPPORTED}), when the folder cannot be written, or when the
   * verticle stops. Has no deadline: {@link #waitingFor} describes what a slow start is waiting for. Any thread may
   * call, also before the verticle is deployed.
   */
  public Future<Void> ready() {
    return ready.future();
  }

  /**
   * Returns a future of this node being allowed to open its replicas: no live node knows a later start of it. Completes
   * before {@link #ready}, or fails with it. To be called when the verticle is deployed.
   */
  public Future<Void> admitted() {
    return clusterJoin.admitted();
  }

  /**
   * Returns a future of {@code DATA_DIR_OUTDATED}, for a node that learns that its start count is outdated after it was
   * ready, and must stop. To be called when the verticle is deployed.
   */
  public Future<BoroughException> outdated() {
    return clusterJoin.outdated();
  }

  /**
   * Returns a future, on the verticle's event loop, of this node having left its ring for good, noted in its folder.
   */
  public Future<Void> left() {
    return left.future();
  }

  /** Returns what {@link #ready} is waiting for, with the name of the option that may be wrong. Any thread. */
  public String waitingFor() {
    ClusterJoin begun = clusterJoin;
    return begun == null ? "the ring's verticle is being deployed" : begun.waitingFor();
  }

  /** Returns a description of another cluster of this name on the bus, or null when there is none. Any thread. */
  public String otherCluster() {
    return others.problem();
  }

  /** Returns what the status says about splits. Any thread. */
  public SplitFigures splitFigures() {
    return splits.figures();
  }

  /** Returns how many splits this node has seen abandoned. Any thread. */
  public long abandonedSplits() {
    return splits.abandonedCount();
  }

  private void step() {
    if (stopped) {
      return;
    }
    NodeRecord record = node.record();
    RingNode row = node.row();
    if (record.left() || row != null && row.state() == NodeState.LEFT) {
      leaveNow(record);
      return;
    }
    if (record.hasCluster()) {
      if (ready.future().succeeded()) {
        others.check();
        compareFoundingOptions();
      }
      replicator.save();
      if (!clusterJoin.isSaving()) {
        replicator.pull();
      }
      splits.observe();
      coordinate();
    }
    clusterJoin.step();
  }

  /** Notes in the folder that this node has left, so that the folder never starts a node again, and then reports it. */
  private void leaveNow(NodeRecord record) {
    if (leaving) {
      return;
    }
    leaving = true;
    clusterJoin.close(RingTransitions.hasLeft(node.nodeId()));
    context.<Void>executeBlocking(() -> {
      node.folder().save(record.withLeft());
      return null;
    }).onSuccess(saved -> {
      LOG.info("Node {} has left cluster {}", node.nodeId(), record.clusterName());
      left.tryComplete();
    }).onFailure(failure -> {
      leaving = false; // the next step tries again
      LOG.warn("The data folder cannot be marked as left", failure);
    });
  }

  private void coordinate() {
    if (!node.coordinates()) {
      term = 0;
      return;
    }
    enterTerm();
    if (!coordinator.isIdle()) {
      return;
    }
    Ring ring = coordinator.known();
    if (ring == null) {
      changeRing("reading the ring", UnaryOperator.identity());
      return;
    }
    if (ring.redundancy() == Ring.NO_REDUNDANCY) {
      fixRedundancy();
      return;
    }
    Set<NodeId> live = node.live();
    Set<NodeId> suspected = failureDetector.suspected(ring, live, node.ticker().nanos());
    if (!suspected.isEmpty()) {
      LOG.warn("Nodes {} have been unreachable for {} ms and are DOWN", suspected,
          node.options().getPlacement().getDownAfterMs());
      changeRing("marking nodes as DOWN", known -> RingTransitions.down(known, suspected));
      return;
    }
    Map<NodeId, Integer> levels = node.featureLevels();
    boolean hasTarget = !node.options().getBackup().getTo().isEmpty();
    if (RingTransitions.raised(ring, levels, hasTarget) != ring) {
      LOG.info("Every node reads feature level {}, which the cluster has from now on", ring.featureLevel() + 1);
      changeRing("raising the feature level", known -> RingTransitions.raised(known, levels, hasTarget));
      return;
    }
    if (RingTransitions.left(ring, live) != ring) {
      changeRing("marking a node as LEFT", known -> RingTransitions.left(known, live));
      return;
    }
    long now = node.ticker().nanos();
    if (ring.split().isOpen()) {
      limitSplit(ring.split().number(), now);
    }
    if (Job.MOVE.obstacle(Activity.in(ring)) != null) {
      return;
    }
    PlanInput input = new PlanInput(ring, live, failureDetector.expired(ring, live, now), failedTargets.at(now),
        missingActors.at(node.announcements(), now));
    if (input.isSameAs(settled)) {
      splits.beginIfDue(ring, live);
    } else if (!planning) {
      plan(input);
    }
  }

  /** Abandons a split that its shard's leader does not end, so that it holds up no repair. */
  private void limitSplit(long number, long now) {
    if (number != openSplit) {
      openSplit = number;
      splitSeenNanos = now;
    } else if (now - splitSeenNanos > TimeUnit.SECONDS.toNanos(SPLIT_SECONDS)) {
      EndSplit end = new EndSplit(number, List.of(), "the shard has not been ready within " + SPLIT_SECONDS + " s");
      changeRing("abandoning a split", known -> SplitTransitions.ended(known, end));
    }
  }

  /** Forgets what this node knew in an earlier term: another node may have coordinated in between. */
  private void enterTerm() {
    LeaderHint leader = node.routes().leaderOf(ShardId.SYSTEM);
    if (leader != null && leader.term() != term) {
      term = leader.term();
      coordinator.forget();
      failureDetector.reset();
    }
  }

  /** Writes the redundancy into a ring of an older version, in which each coordinator used its own option. */
  private void fixRedundancy() {
    int own = node.options().getRedundancy();
    LOG.info("The ring has no redundancy yet and is given the coordinator's, {}", own);
    changeRing("writing the redundancy", known ->
        known.redundancy() == Ring.NO_REDUNDANCY ? known.withRedundancy(own) : known);
  }

  private void compareFoundingOptions() {
    Ring ring = node.ring();
    if (optionsCompared || ring == null || ring.redundancy() == Ring.NO_REDUNDANCY) {
      return;
    }
    optionsCompared = true;
    int own = node.options().getRedundancy();
    if (ring.redundancy() != own) {
      LOG.warn("redundancy: this node was started with {}, but the cluster was founded with {}, which it keeps", own,
          ring.redundancy());
    }
    int shards = node.options().getShards();
    int founded = ring.shards().size() - 1; // without the system shard
    if (shards != founded && ring.split().equals(RingSplit.NONE)) {
      LOG.atLevel(shards == BoroughOptions.DEFAULT_SHARDS ? Level.INFO : Level.WARN) // perhaps nobody has set it
          .log("shards: this node was started with {}, but the cluster was founded with {}, which it keeps", shards,
              founded);
    }
  }

  /** Plans on a worker: for a thousand nodes a step takes longer than an event loop may be blocked. */
  private void plan(PlanInput input) {
    planning = true;
    Ring ring = input.ring;
    Planner planner = new Planner(ring.redundancy(), node.options().getPlacement().getMaxMovesPerNode(),
        node.options().getPlacement().getMaxMovesPerCluster(), node.options().getBackup().getLogEveryMs() > 0);
    Callable<Optional<Ring>> step = () -> planner.next(ring, input.live, input.expired, input.failed, input.unfit);
    context.executeBlocking(step, false).onComplete(planned -> {
      planning = false;
      if (planned.failed()) {
        LOG.error("Planning {} failed", ring, planned.cause());
      } else if (planned.result().isPresent()) {
        Ring next = planned.result().get();
        changeRing("writing the plan", known -> known.epoch() == ring.epoch() ? next : known);
        return;
      }
      settled = input;
      if (coordinator.known() != ring) { // it has changed during the plan
        step();
      }
    });
  }

  /** Makes a change of the coordinator's own. A later step makes it again when it fails. */
  private void changeRing(String name, UnaryOperator<Ring> next) {
    coordinator.change(name, next).onFailure(cause -> {
      BoroughException failure = Failures.of(cause);
      if (failure instanceof UnavailableException) {
        LOG.debug("Coordinator, {}, tries again: {}", name, failure.toString());
      } else {
        LOG.warn("Coordinator, {}, tries again: {}", name, failure.toString());
      }
    });
  }

  /** Returns the first ring of the cluster that this node founds; null when it founds none. */
  private Ring firstRing() {
    NodeRecord record = node.record();
    return !record.founding() ? null : Ring.founded(record.clusterName(), record.clusterId(), node.own(),
        record.systemGroup(), node.options().getShards(), node.ticker().environment()::uuid)
        .withRedundancy(node.options().getRedundancy());
  }

  private void committed(Ring ring) {
    replicator.take(ring);
    replicator.push();
  }

  /** Takes the place of the libraries' lines about each connection to a lost node. */
  private void logLostNodes() {
    Set<NodeId> previous = reachable;
    reachable = new HashSet<>(node.live());
    if (!stopped) {
      previous.stream().filter(other -> !reachable.contains(other) && !other.equals(node.nodeId()))
          .forEach(other -> LOG.info("Node {} has stopped, or cannot be reached from this node", other));
    }
  }
}
