package io.borough.verticles.status;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.NodeClock;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.client.task.TaskSettings;
import io.borough.impl.error.Failures;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.StatusMessages.NetworkFigures;
import io.borough.impl.message.StatusMessages.StatusReply;
import io.borough.impl.message.StatusMessages.StatusRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.transport.Messenger;
import io.borough.info.NodeState;
import io.borough.info.RingInfo;
import io.borough.info.ViewInfo;
import io.borough.options.BackupOptions;
import io.borough.verticles.status.ClusterStatus.BackupAge;
import io.borough.verticles.status.ClusterStatus.NodeReport;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Asks all nodes for their figures, and knows which of them cannot be reached.
 *
 * <p>A node is unreachable when the membership lacks it, which is soon so when its process has ended, or when it has
 * left a question unanswered for {@link #SILENT_MS}. The figures of an unreachable node are fetched through others,
 * which tells a broken link from a node that is down.
 *
 * <p>Thread: the gateway's event loop. Bounds: one gathering, one open question to each node, and
 * {@link #WITNESSES} about each unreachable one in a gathering.
 */
public final class ClusterSurvey {
  /** 1,000 ms: how long a gathering waits for a node. */
  private static final long WAIT_MS = 1_000;
  /** 3,000 ms: longer than a pause of the garbage collector. */
  private static final long SILENT_MS = 3_000;
  /** 10 s: after that a silence says nothing about the present. */
  private static final long FORGET_NANOS = TimeUnit.SECONDS.toNanos(10);
  /** 500 ms: all callers within this time get one result. */
  private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  /** How many nodes are asked for the figures of an unreachable one. */
  private static final int WITNESSES = 2;
  private static final Set<ErrorCode> NO_ANSWER =
      EnumSet.of(ErrorCode.TIMEOUT, ErrorCode.CONNECTION_LOST, ErrorCode.NODE_UNREACHABLE);
  private static final String NOT_LIVE = "The node cannot be reached.";

  private final NodeId self;
  private final Messenger messenger;
  private final Membership membership;
  private final RoutingTable routes;
  private final BackupOptions backups;
  private final NodeClock clock;
  private final UnkeptViews unkeptViews;
  private final Supplier<Future<TaskSettings>> settingsReader;
  private final Map<BusId, Future<NodeReport>> questions = new HashMap<>(); // those that are open
  private final Map<BusId, Long> silent = new HashMap<>(); // when a question has last failed
  private Future<ClusterStatus> last; // null before the first gathering
  private long gatheredNanos;
  private TaskSettings settings = TaskSettings.NONE; // kept while their shard is down
  private Future<TaskSettings> settingsRead = Future.succeededFuture();

  /**
   * Creates a survey that has asked nobody.
   *
   * @param views reads the state of the views whose names are wanted
   * @param settingsReader reads the operators' settings for tasks
   */
  public ClusterSurvey(NodeId self, Messenger messenger, Membership membership, RoutingTable routes,
      BackupOptions backups, NodeClock clock, Function<Predicate<String>, Future<List<ViewInfo>>> views,
      Supplier<Future<TaskSettings>> settingsReader) {
    this.self = self;
    this.messenger = messenger;
    this.membership = membership;
    this.routes = routes;
    this.backups = backups;
    this.clock = clock;
    this.settingsReader = settingsReader;
    this.unkeptViews = new UnkeptViews(views, messenger.ticker());
  }

  /** Returns the ring with its leaders, or null while this node does not know it. */
  public RingInfo ring() {
    Ring ring = routes.ring();
    return ring == null ? null : routes.info(ring, membership);
  }

  /** Returns the ids of the ring's nodes that this node cannot reach, without those that have left. */
  public List<String> unreachable() {
    long nowNanos = messenger.ticker().nanos();
    silent.values().removeIf(failedNanos -> nowNanos - failedNanos > FORGET_NANOS);
    return members().filter(nodeId -> !nodeId.equals(self) && !isReachable(nodeId)).map(NodeId::text).toList();
  }

  private boolean isReachable(NodeId nodeId) {
    NodeAnnouncement live = membership.byNodeId(nodeId);
    return live != null && !silent.containsKey(live.busId());
  }

  private Stream<NodeId> members() {
    Ring ring = routes.ring();
    return ring == null ? Stream.empty()
        : ring.nodes().stream().filter(node -> node.state() != NodeState.LEFT).map(RingNode::nodeId);
  }

  /**
   * Returns the status, which needs no majority and waits at most a second for a node.
   *
   * @return fails with {@code NO_RING} while this node does not know the ring
   */
  public Future<ClusterStatus> gather() {
    if (routes.ring() == null) {
      return Future.failedFuture(ErrorCode.NO_RING.failure("this node does not know the ring yet"));
    }
    if (last == null || last.isComplete() && !isFresh()) {
      List<NodeId> members = members().toList();
      List<Future<NodeReport>> asked = members.stream().map(this::reportOn).toList();
      // A composite future has no context, so its own timeout would fire on a thread of Netty.
      Promise<List<NodeReport>> answered = Contexts.promise(Vertx.currentContext());
      Future.join(asked).map(all -> all.<NodeReport>list()).onComplete(answered);
      if (settingsRead.isComplete()) {
        settingsRead = settingsReader.get().andThen(read -> settings = read.succeeded() ? read.result() : settings);
      }
      last = answered.future().compose(unkeptViews::search).compose(searched -> settingsRead)
          .timeout(WAIT_MS, TimeUnit.MILLISECONDS).otherwiseEmpty().map(waited -> statusOf(members, asked));
    }
    return last;
  }

  private boolean isFresh() {
    return last.succeeded() && messenger.ticker().nanos() - gatheredNanos < FRESH_NANOS
        && last.result().unreachable().equals(unreachable());
  }

  private ClusterStatus statusOf(List<NodeId> members, List<Future<NodeReport>> asked) {
    gatheredNanos = messenger.ticker().nanos();
    List<NodeReport> reports = IntStream.range(0, members.size()).mapToObj(i -> asked.get(i).succeeded()
        ? asked.get(i).result() : without(members.get(i), membership.byNodeId(members.get(i)) == null ? NOT_LIVE
            : "The node has not answered within a second.")).toList();
    long nowMs = clock.wallMs();
    List<ViewInfo> unkept = unkeptViews.of(reports, membership.all());
    return new ClusterStatus(self.text(), nowMs, ring(), routes.ring().wantedCopies(), unreachable(), reports,
        BackupAge.of(backups, routes.ring(), nowMs), unkept, unkeptViews.lagging(reports, unkept), settings);
  }

  private Future<NodeReport> reportOn(NodeId nodeId) {
    boolean isReachable = nodeId.equals(self) || isReachable(nodeId);
    Future<NodeReport> direct = ask(nodeId);
    if (isReachable) {
      return direct;
    }
    Promise<NodeReport> first = Contexts.promise(Vertx.currentContext());
    direct.onSuccess(report -> {
      if (report.figures() != null) {
        first.tryComplete(report);
      }
    });
    List<Future<StatusReply>> fetched = members().filter(other -> !other.equals(self) && isReachable(other))
        .map(membership::byNodeId).filter(Objects::nonNull).limit(WITNESSES)
        .map(live -> messenger.<StatusReply>request(live.busId(), new StatusRequest(nodeId, null), WAIT_MS)
            .andThen(reply -> {
              NetworkFigures network = reply.succeeded() ? reply.result().network() : null;
              if (network != null && network.nodeId().equals(nodeId)) { // an earlier build sends its own figures
                first.tryComplete(new NodeReport(nodeId.text(), reply.result(), null));
              }
            }))
        .toList();
    Future.join(fetched).transform(ended -> direct).onSuccess(first::tryComplete);
    return first.future();
  }

  private Future<NodeReport> ask(NodeId nodeId) {
    NodeAnnouncement live = membership.byNodeId(nodeId);
    if (live == null) {
      return Future.succeededFuture(without(nodeId, NOT_LIVE));
    }
    BusId busId = live.busId();
    Future<NodeReport> open = questions.get(busId);
    if (open != null) {
      return open;
    }
    Future<NodeReport> report = messenger.<StatusReply>request(busId, new StatusRequest(), SILENT_MS)
        .transform(reply -> Future.succeededFuture(reportOf(nodeId, busId, reply)));
    questions.put(busId, report);
    return report.onComplete(ended -> questions.remove(busId));
  }

  private NodeReport reportOf(NodeId nodeId, BusId busId, AsyncResult<StatusReply> reply) {
    ErrorCode code = reply.failed() ? Failures.of(reply.cause()).code() : null;
    if (NO_ANSWER.contains(code)) {
      silent.put(busId, messenger.ticker().nanos());
      return without(nodeId, "The node does not answer.");
    }
    silent.remove(busId);
    if (code != null) {
      return without(nodeId, "The node starts, stops or is overloaded (" + code + ").");
    }
    return new NodeReport(nodeId.text(), reply.result(), null);
  }

  private static NodeReport without(NodeId nodeId, String reason) {
    return new NodeReport(nodeId.text(), null, reason);
  }
}
