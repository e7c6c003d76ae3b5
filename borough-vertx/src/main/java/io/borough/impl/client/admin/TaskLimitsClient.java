package io.borough.impl.client.admin;

import io.borough.Partition;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.call.ClientState;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.client.task.TaskSettings;
import io.borough.impl.client.task.TaskSettings.Setting;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.RingMessages.NoteTaskSettings;
import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.message.task.TaskMessages.NameLoad;
import io.borough.impl.message.task.TaskMessages.NameLoads;
import io.borough.impl.message.task.TaskMessages.NameLoadsRequest;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.info.NodeState;
import io.borough.info.TaskLimits;
import io.borough.info.TaskLimits.Limits;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Lists the names of tasks, and changes the operators' settings for them. A change is a compare-and-put of the {@link
 * TaskSettings}. Every live data node is then asked to read them, and answers when they are in force there.
 *
 * <p>Thread: any; futures complete on the caller's context.
 */
public final class TaskLimitsClient {
  private static final long NODE_MS = 3_000; // longer than an election, or a pause of the garbage collector

  private final ClientState state;
  private final Partition partition;
  private final long timeoutMs;

  /** Creates a client for {@link TaskSettings#PARTITION}. */
  public TaskLimitsClient(ClientState state, Partition partition, long timeoutMs) {
    this.state = state;
    this.partition = partition;
    this.timeoutMs = timeoutMs;
  }

  /** Reads the settings. */
  public Future<TaskSettings> settings() {
    return partition.get(TaskSettings.key()).map(TaskSettings::of);
  }

  /**
   * Reads the settings, and sets the ring's flag if an import has brought some. If that fails, the next read sets it.
   */
  public Future<TaskSettings> settingsToFollow() {
    return settings().andThen(read -> {
      if (read.succeeded() && !read.result().byName().isEmpty()) {
        noteInRing();
      }
    });
  }

  Future<List<TaskLimits>> list() {
    try {
      return settings().compose(settings -> {
        List<Future<NameLoads>> asked = List.copyOf(askNodes(false).values());
        return ended(Future.join(asked)).map(all -> listOf(settings, asked));
      });
    } catch (BoroughException e) {
      return state.failed(e);
    }
  }

  private static List<TaskLimits> listOf(TaskSettings settings, List<Future<NameLoads>> asked) {
    Map<String, List<NameLoad>> names = new TreeMap<>();
    settings.byName().keySet().forEach(name -> names.put(name, new ArrayList<>()));
    asked.stream().filter(Future::succeeded).flatMap(node -> node.result().names().stream())
        .forEach(load -> names.computeIfAbsent(load.name(), any -> new ArrayList<>()).add(load));
    return names.entrySet().stream().map(each -> sum(each.getKey(), settings.get(each.getKey()), each.getValue()))
        .toList();
  }

  /** While a deployment changes the limits in the code, those of any one node are shown. */
  private static TaskLimits sum(String name, Setting setting, List<NameLoad> loads) {
    Limits ofCode = loads.stream().filter(NameLoad::registered).findFirst()
        .map(load -> new Limits(load.rate(), Duration.ofMillis(load.periodMs()), load.maxRunning()))
        .orElse(Limits.NONE);
    return new TaskLimits(name, loads.stream().anyMatch(NameLoad::registered), setting.paused(), ofCode,
        setting.limits(), loads.stream().mapToLong(NameLoad::running).sum(),
        loads.stream().mapToLong(NameLoad::waiting).sum(),
        Duration.ofMillis(loads.stream().mapToLong(NameLoad::lateMs).max().orElse(0)));
  }

  Future<List<String>> setPaused(String name, boolean paused) {
    return change(name, former -> new Setting(paused, former.limits()));
  }

  Future<List<String>> limitRate(String name, int attempts, Duration per) {
    if (attempts < 1) {
      return invalid("the rate " + attempts + " of the tasks \"" + name + "\" is below 1");
    } else if (per == null || per.compareTo(Duration.ofMillis(1)) < 0 || per.compareTo(Duration.ofDays(1)) > 0) {
      return invalid("the period " + per + " of the tasks \"" + name + "\" is not within a millisecond to a day");
    }
    Duration rounded = Duration.ofMillis(per.plusNanos(999_999).toMillis());
    return change(name,
        former -> new Setting(former.paused(), new Limits(attempts, rounded, former.limits().running())));
  }

  Future<List<String>> limitRunning(String name, int attempts) {
    return attempts < 1 ? invalid("the limit " + attempts + " for the running tasks \"" + name + "\" is below 1")
        : change(name, former ->
            new Setting(former.paused(), new Limits(former.limits().rate(), former.limits().per(), attempts)));
  }

  Future<List<String>> reset(String name) {
    return change(name, former -> Setting.NONE);
  }

  private Future<List<String>> change(String name, UnaryOperator<Setting> change) {
    if (!TaskRules.isName(name)) {
      return invalid("\"" + name + "\" cannot be the name of a task");
    }
    try {
      return settings()
          .compose(settings -> settings.byName().containsKey(name) ? Future.<Void>succeededFuture() : find(name))
          .compose(known -> noteInRing())
          .compose(noted -> store(name, change))
          .compose(stored -> putInForce());
    } catch (BoroughException e) {
      return state.failed(e);
    }
  }

  /** Succeeds with the first node that knows the name, so that a silent node does not delay a pause. */
  private Future<Void> find(String name) {
    List<Future<NameLoads>> asked = List.copyOf(askNodes(false).values());
    Future<?> found = Future.any(asked.stream()
        .map(node -> node.expecting(loads -> loads.names().stream().anyMatch(load -> load.name().equals(name))))
        .toList());
    return ended(found).compose(done -> asked.stream().noneMatch(Future::succeeded)
        ? state.failed(ErrorCode.UNAVAILABLE.failure("no data node says whether it has the tasks \"" + name + "\""))
        : found.succeeded() ? Future.succeededFuture()
        : state.failed(ErrorCode.NOT_FOUND.failure("no running node has tasks of the name \"" + name + "\"")));
  }

  /** Comes before the write, because a node waits for the settings only if its ring says that there may be some. */
  private Future<?> noteInRing() {
    ClientState.Parts parts = state.parts();
    return parts.routes().ring().hasTaskSettings() ? Future.succeededFuture()
        : parts.router().<RingReply>callCoordinator(new NoteTaskSettings(), RetryPolicy.WRITE, timeoutMs);
  }

  /** Writes also what changes nothing, so that the late write of an earlier call that has timed out is refused. */
  private Future<Void> store(String name, UnaryOperator<Setting> change) {
    return partition.transact(transaction -> transaction.get(TaskSettings.key()).map(TaskSettings::of).map(former ->
        transaction.put(TaskSettings.key(), former.with(name, change.apply(former.get(name))).toBuffer())).mapEmpty());
  }

  /** Returns the ids of the nodes that have not confirmed. One that this node cannot reach may still run tasks. */
  private Future<List<String>> putInForce() {
    Ring ring = state.parts().routes().ring();
    Map<NodeId, Future<NameLoads>> asked = askNodes(true);
    return ended(Future.join(List.copyOf(asked.values()))).map(all -> ring.nodes().stream()
        .filter(node -> node.state() != NodeState.LEFT).map(RingNode::nodeId)
        .filter(node -> !asked.containsKey(node) || asked.get(node).failed()).map(NodeId::text).toList());
  }

  private Map<NodeId, Future<NameLoads>> askNodes(boolean rereads) {
    ClientState.Parts parts = state.parts();
    Map<NodeId, Future<NameLoads>> asked = new LinkedHashMap<>();
    parts.membership().all().stream().filter(NodeAnnouncement::data).filter(parts.membership()::isOurs)
        .forEach(node -> asked.put(node.node().nodeId(),
            parts.messenger().request(node.busId(), new NameLoadsRequest(rereads), NODE_MS)));
    return asked;
  }

  /** Succeeds on the caller's context when some work has ended in any way. */
  private Future<Void> ended(Future<?> work) {
    Promise<Void> ended = CallerContext.promise(state.parts().vertx());
    work.onComplete(done -> ended.complete());
    return ended.future();
  }

  private Future<List<String>> invalid(String text) {
    return state.failed(ErrorCode.INVALID_ARGUMENT.failure(text));
  }
}
