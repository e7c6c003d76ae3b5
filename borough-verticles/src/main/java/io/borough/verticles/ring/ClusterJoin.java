package io.borough.verticles.ring;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.async.Environment;
import io.borough.impl.error.Failures;
import io.borough.impl.message.Ack;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.impl.message.RingMessages.BootstrapRequest;
import io.borough.impl.message.RingMessages.JoinRequest;
import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ClusterIds;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.info.NodeState;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.slf4j.Logger;

/**
 * Brings this node UP in a ring: founds or joins a cluster, and then keeps the addresses in its row up to date.
 *
 * <p>All lasting state is in the data folder and in the ring. Each step checks both, so that a restart continues after
 * a crash between any two steps. Thread: the ring verticle's event loop.
 */
final class ClusterJoin {
  private static final Logger LOG = EscapingLogger.of(ClusterJoin.class);
  private static final long CALL_TIMEOUT_MS = 5_000;

  private final Context context;
  private final LocalNode node;
  private final RingReplicator replicator;
  private final Promise<Void> ready;
  private final Promise<Void> admitted = Promise.promise();
  private final Promise<BoroughException> outdated = Promise.promise();
  private final AnnouncementCheck announcements;
  private final LifeCheck life;
  private boolean founding; // or about to found
  private boolean busy; // a step is under way
  private boolean saving;
  private boolean lifting; // the folder is being marked as lifted
  private boolean systemGroupOpen;
  private boolean confirmed; // the coordinator has seen this node's row since this start
  private boolean closed;
  private final DuplicateNodeCheck twin;
  private BoroughException refusal;
  private volatile String waitingFor = "the node is starting";

  /**
   * Begins with the first {@link #step}.
   *
   * @param ready completed when this node's row in the ring is up to date; failed when the cluster refuses this node
   */
  ClusterJoin(Context context, LocalNode node, RingReplicator replicator, Promise<Void> ready) {
    this.context = context;
    this.node = node;
    this.replicator = replicator;
    this.ready = ready;
    this.twin = new DuplicateNodeCheck(node, this::step);
    this.announcements = new AnnouncementCheck(context, node.liveNodes(), this::step, node.ticker());
    this.life = new LifeCheck(node, replicator, this::step);
    ready.future().onFailure(admitted::tryFail);
  }

  /** Returns a future of this node being allowed to open its replicas. Fails when {@code ready} fails. */
  Future<Void> admitted() {
    return admitted.future();
  }

  /** Returns a future of this node learning that its data folder is outdated, after it was ready. */
  Future<BoroughException> outdated() {
    return outdated.future();
  }

  String waitingFor() {
    return waitingFor;
  }

  /**
   * Returns whether the node's record is being saved. The record may then name a cluster that this node's frames do not
   * name yet, so that the other nodes would refuse its requests.
   */
  boolean isSaving() {
    return saving;
  }

  /** Begins no further step, and fails {@code ready} if it is not complete. */
  void close(BoroughException reason) {
    closed = true;
    ready.tryFail(reason);
  }

  /** Begins the next step, if no step is under way. */
  void step() {
    NodeRecord record = node.record();
    if (ready.future().succeeded()) {
      twin.report();
    } else if (refusal == null && !closed && !twin.mayStart()) {
      waitingFor = "another node has announced itself with this node's id";
      if (twin.failure() != null) {
        refuseClone(record);
      }
      return;
    }
    if (refusal == null && !ready.future().isComplete() && !(record.hasCluster() && admitted().succeeded())) {
      BoroughException tooOld = oldRelease(record);
      if (tooOld != null) {
        refuse("starting", tooOld);
      }
    }
    if (refusal == null && !ready.future().isComplete()) {
      node.base().refresh(context, this::baseChanged);
      if (record.hasCluster() && announcements.isOver()) {
        refuseForeignNodes(record);
      }
    }
    if (refusal == null && !closed && !saving) {
      checkLife(record);
    }
    if (refusal == null && isRowUpToDate()) {
      if (announcements.isOver() && admitted.future().succeeded()) {
        ready.tryComplete();
      } else {
        waitingFor = "all connected nodes must announce themselves; this node waits three seconds at most";
      }
    }
    if (!busy && !closed && refusal == null && life.failure() == null) {
      beginNext(record);
    }
  }

  /** Marks the folder of a clone, whose next start could otherwise meet no original and outdate it. */
  private void refuseClone(NodeRecord record) {
    refusal = twin.failure();
    (twin.isOriginal() ? save(record.in(FolderIdentity.CLONE)) : Future.succeededFuture())
        .onComplete(marked -> refuse("starting", refusal));
  }

  private void checkLife(NodeRecord record) {
    BoroughException failure = life.failure();
    if (failure == null) {
      if (!record.hasCluster() || confirmed || announcements.isOver() && life.haveAllAnswered()) {
        admit();
      }
    } else if (announcements.isOver()) { // so that a clone is told where its original runs
      refuse("checking its data folder", failure);
      if (ready.future().succeeded()) {
        outdated.complete(failure);
      }
    }
  }

  /**
   * Returns the refusal of a start beside nodes that run below {@link FeatureLevel#OLDEST}, or null. They could not
   * read the entries that this node writes. A node without a cluster must neither join theirs nor found another one.
   */
  private BoroughException oldRelease(NodeRecord record) {
    return node.liveNodes().tooOld().stream()
        .filter(peer -> !record.hasCluster() || peer.clusterId().equals(record.clusterId()))
        .map(peer -> FeatureLevel.tooOld("node " + peer.node().nodeId() + " at " + peer.node().address(),
            peer.node().featureLevel()))
        .findFirst().orElseGet(replicator::tooOld);
  }

  /** Lets the replicas open, once no earlier release opens the folder any more. */
  private void admit() {
    if (!node.folder().awaitsLift()) {
      admitted.tryComplete();
    } else if (!lifting) {
      lifting = true;
      context.executeBlocking(Executors.callable(node.folder()::saveLift)).onSuccess(saved -> step())
          .onFailure(cause -> refuse("lifting its data folder",
              ErrorCode.DATA_DIR_UNUSABLE.failure("dataDir: " + cause.getMessage(), cause)));
    }
  }

  private void beginNext(NodeRecord record) {
    if (!record.hasCluster()) {
      lookForCluster();
    } else if (node.ring() == null && !systemGroupOpen && record.systemGroup() != null && admitted().succeeded()) {
      openSystemGroup(record);
    } else if (!isRowUpToDate() || !confirmed || !isLifeRecorded()) {
      updateRow(record);
    }
  }

  private void baseChanged() {
    if (!closed) {
      node.liveNodes().setSelf(node.announcement());
      step();
    }
  }

  /**
   * Refuses to start among nodes of another cluster only: this node or those were started with the wrong folder or
   * base. Beside nodes of its own cluster this node starts: refusing could cost shards their majority, for the sake of
   * a foreign node.
   */
  private void refuseForeignNodes(NodeRecord record) {
    if (node.members(record.clusterId()).isEmpty()) {
      node.liveNodes().foreign().stream().findFirst().ifPresent(foreignNode -> refuse("starting",
          OtherClusters.failure(node, OtherClusters.describe(node), foreignNode)));
    }
  }

  /** Returns whether the ring has this node's addresses, and shows it as UP or DRAINING. */
  private boolean isRowUpToDate() {
    RingNode row = node.row();
    return row != null && row.equals(node.own().withState(row.state()).withLife(row.life()))
        && (row.state() == NodeState.UP || row.state() == NodeState.DRAINING);
  }

  private boolean isLifeRecorded() {
    RingNode row = node.row();
    return row != null && row.life().equals(node.own().life());
  }

  private BootstrapDecision.Choice decide() {
    return BootstrapDecision.decide(node.announcement(), node.liveNodes().all());
  }

  private void lookForCluster() {
    BootstrapDecision.Choice choice = decide();
    if (choice.step() == BootstrapDecision.Step.WAIT) {
      waitingFor = choice.why();
    } else if (choice.step() == BootstrapDecision.Step.JOIN && node.options().getBase().isEmpty()) {
      joinOnlyCluster();
    } else if (choice.step() == BootstrapDecision.Step.JOIN) {
      joinClusterOfBase(choice.member());
    } else if (node.base().doubt() != null) {
      waitingFor = node.base().doubt();
    } else {
      found(); // what an earlier attempt waited for stays in waitingFor
    }
  }

  /**
   * Founds a cluster when no other node can: all nodes on the bus have announced themselves, and each node without a
   * cluster has promised not to found one now. Until the founding has ended this node gives no such promise.
   */
  private void found() {
    founding = true;
    begin("founding", announcements.requireAll()
        .compose(all -> requestPromises())
        .compose(promised -> {
          BoroughException tooOld = oldRelease(node.record());
          if (tooOld != null) {
            return Future.failedFuture(tooOld);
          }
          BootstrapDecision.Choice choice = decide();
          if (closed || choice.step() != BootstrapDecision.Step.FOUND || node.base().doubt() != null) {
            return Future.failedFuture(ErrorCode.UNAVAILABLE.failure(choice.why()));
          }
          LOG.info("Node {} founds cluster {}: {}", node.nodeId(), node.options().getClusterName(), choice.why());
          Environment environment = node.ticker().environment();
          String clusterId = ClusterIds.of(environment.uuid(), node.own().featureLevel());
          return save(node.record().founderOf(clusterId, environment.uuid()));
        })
        .onComplete(ended -> founding = false));
  }

  /** Joins the cluster of a node of base. Fails when there is another cluster too, before the node is in any ring. */
  private void joinClusterOfBase(NodeAnnouncement member) {
    if (!announcements.isOver()) {
      waitingFor = "all connected nodes must announce themselves before this node joins " + member.node().address();
      return;
    }
    Optional<NodeAnnouncement> other = node.liveNodes().all().stream()
        .filter(peer -> peer.data() && !peer.clusterId().isEmpty())
        .filter(peer -> !peer.clusterId().equals(member.clusterId()))
        .findFirst();
    if (other.isPresent()) {
      refuse("starting", OtherClusters.failure(node, "base names nodes of cluster " + member.clusterId(), other.get()));
    } else {
      begin("joining", join(member));
    }
  }

  /** Joins the only cluster on the bus. Without a base this node could not choose between two. */
  private void joinOnlyCluster() {
    begin("joining", announcements.requireAll().compose(all -> {
      BootstrapDecision.Choice choice = decide();
      return choice.step() == BootstrapDecision.Step.JOIN ? join(choice.member())
          : Future.failedFuture(ErrorCode.UNAVAILABLE.failure(choice.why()));
    }));
  }

  private Future<?> requestPromises() {
    List<Future<?>> replies = new ArrayList<>();
    for (NodeAnnouncement peer : node.members("")) {
      replies.add(node.messenger().<Ack>request(peer.busId(), new BootstrapRequest(), CALL_TIMEOUT_MS).recover(cause ->
          Future.failedFuture(ErrorCode.UNAVAILABLE.failure(peer.node().address() + " does not let this node found: "
              + Failures.messageOf(cause)))));
    }
    return Future.all(replies);
  }

  /** Promises another node without a cluster not to found one now, unless this node founds one or comes first. */
  void mayBootstrap(Inbound<BootstrapRequest> inbound) {
    String refused = BootstrapDecision.objection(node.announcement(), founding, inbound.from(), node.liveNodes().all());
    if (refused == null) {
      inbound.reply(new Ack());
    } else {
      inbound.fail(ErrorCode.UNAVAILABLE.failure(refused));
    }
  }

  /** Saves the record before announcing it: a founder that forgot its cluster in a crash would found another one. */
  private Future<Void> save(NodeRecord record) {
    saving = true;
    return context.<Void>executeBlocking(() -> {
      node.folder().save(record);
      return null;
    }).recover(failure -> Future.failedFuture(ErrorCode.DATA_DIR_UNUSABLE.failure("dataDir: " + failure.getMessage(),
        failure))).onComplete(ended -> saving = false)
        .onSuccess(saved -> node.liveNodes().setSelf(node.announcement()));
  }

  private Future<?> join(NodeAnnouncement member) {
    BusId source = node.ringSource(member.clusterId());
    return node.messenger()
        .<RingReply>request(source == null ? member.busId() : source, new JoinRequest(node.own(), ""), CALL_TIMEOUT_MS)
        .compose(reply -> {
          Ring ring = reply.ring();
          if (ring == null || !ring.clusterId().equals(member.clusterId())) {
            return Future.failedFuture(ErrorCode.UNAVAILABLE.failure(member.node().address() + " belongs to cluster "
                + member.clusterId() + ", but replied with a ring of another cluster"));
          }
          if (ring.featureLevel() < FeatureLevel.OLDEST) {
            return Future.failedFuture(FeatureLevel.tooOld("the running cluster", ring.featureLevel()));
          }
          LOG.info("Node {} joins cluster {} ({})", node.nodeId(), ring.clusterName(), ring.clusterId());
          return save(node.record().memberOf(ring.clusterId(), ring.shard(ShardId.SYSTEM).groupId()))
              .onSuccess(saved -> replicator.take(ring));
        });
  }

  /** Opens the system group of a founder, or of a node that lost its copy of the ring: placement needs a ring first. */
  private void openSystemGroup(NodeRecord record) {
    List<RingNode> initial = record.founding() ? List.of(node.own()) : List.of();
    waitingFor = "the system shard has no leader yet";
    begin("opening the system shard", context.executeBlocking(() -> record.founding()
        || node.folder().holds(record.systemGroup())).compose(here -> {
          systemGroupOpen = true;
          return !here ? Future.succeededFuture() : node.messenger().<Ack>request(node.busId(),
              new OpenGroup(ShardId.SYSTEM, record.systemGroup(), initial), CALL_TIMEOUT_MS)
              .onFailure(failure -> systemGroupOpen = false);
        }));
  }

  private void updateRow(NodeRecord record) {
    BusId source = node.ringSource(record.clusterId());
    if (source == null) {
      waitingFor = "no node of the cluster has been found that knows who leads the system shard (base)";
      return;
    }
    begin("updating its row of the ring", node.messenger()
        .<RingReply>request(source, new JoinRequest(node.own(), record.clusterId()), CALL_TIMEOUT_MS)
        .compose(reply -> {
          confirmed = true;
          replicator.take(reply.ring());
          return isLifeRecorded() ? Future.succeededFuture() // otherwise the next tick asks again, not this reply
              : Future.failedFuture(ErrorCode.UNAVAILABLE.failure("the coordinator's ring is older than this node's"));
        }));
  }

  private void refuse(String step, BoroughException failure) {
    LOG.error("Node {}, {}: {}", node.nodeId(), step, failure.toString());
    refusal = failure;
    ready.tryFail(failure);
  }

  private void begin(String name, Future<?> step) {
    busy = true;
    step.onComplete(done -> {
      busy = false;
      if (done.succeeded()) {
        step();
        return;
      }
      BoroughException failure = Failures.of(done.cause());
      waitingFor = name + ": " + failure.getMessage();
      if (failure.code() == ErrorCode.DATA_DIR_OUTDATED) {
        life.refused(failure);
      } else if (failure instanceof RejectedException) {
        refuse(name, failure);
      } else {
        LOG.debug("Node {}, {}, tries again: {}", node.nodeId(), name, failure.toString());
      }
    });
  }
}
