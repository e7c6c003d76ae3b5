package io.borough.verticles.shard.task;

import io.borough.error.BoroughException;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Scheduler;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.task.TaskMessages.ListedTask;
import io.borough.impl.message.task.TaskMessages.NameLoad;
import io.borough.impl.message.task.TaskMessages.NameLoads;
import io.borough.impl.message.task.TaskMessages.NameLoadsRequest;
import io.borough.impl.message.task.TaskMessages.SlotExchange;
import io.borough.impl.message.task.TaskMessages.SlotReport;
import io.borough.impl.message.task.TaskMessages.StoredTasks;
import io.borough.impl.message.task.TaskMessages.StoredTasksRequest;
import io.borough.impl.message.task.TaskMessages.TasksPage;
import io.borough.impl.message.task.TaskMessages.TasksRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingNode;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.options.TaskOptions;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.Replicas;
import io.borough.verticles.shard.term.LedTerm.LateResults;
import io.borough.verticles.shard.term.TermDriver;
import io.borough.verticles.shard.time.DueAlarm;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Has a {@link ShardTasks} for each term in which this node leads a shard, and the slots that they share.
 *
 * <p>Thread: the event loop; the metrics may be read from any.
 */
public final class TaskDriver extends TermDriver<ShardTasks> {
  private final Messenger messenger;
  private final RoutingTable routes;
  private final TaskFunctions functions;
  private final Executor eventLoop;
  private final NodeClock clock;
  private final DueAlarm<TaskSlots> alarm;
  private final KnownSettings settings;
  private final TaskMetrics metrics = new TaskMetrics();
  private final Map<String, TaskSlots> slots = new HashMap<>();
  private final Peers peers;
  private final LastAttempts lastAttempts;

  public TaskDriver(Messenger messenger, PeerDirectory directory, RoutingTable routes, TaskFunctions functions,
      Scheduler scheduler, Executor eventLoop, long pollMs, RaftConfig setup) {
    super(messenger, scheduler, pollMs);
    this.messenger = messenger;
    this.routes = routes;
    this.functions = functions;
    this.eventLoop = eventLoop;
    this.clock = setup.clock();
    this.alarm = new DueAlarm<>(scheduler, pollMs);
    this.settings = new KnownSettings(functions.settings(),
        () -> routes.ring() != null && routes.ring().hasTaskSettings(), messenger.ticker(),
        () -> eventLoop.execute(() -> allWork().forEach(ShardTasks::poll)));
    this.peers = new Peers(directory);
    this.lastAttempts = new LastAttempts(functions.partition());
  }

  /** Attempts may outlast their term. Their outcomes are ignored, but they release their slots. */
  @Override
  protected ShardTasks begin(Replica replica, long term) {
    return new ShardTasks(ledTerm(replica, term, LateResults.DELIVERED), functions, this::slotsOf, metrics, eventLoop);
  }

  @Override
  protected boolean isHeld() {
    return functions.held().getAsBoolean();
  }

  private TaskSlots slotsOf(String name) {
    return slots.computeIfAbsent(name, this::newSlots);
  }

  private TaskSlots newSlots(String name) {
    TaskOptions options = functions.options().apply(name);
    return new TaskSlots(name, options, () -> settings.of(name), clock, alarm, metrics, peers, lastAttempts);
  }

  @Override
  public void addHandlers(MessageDispatcher table, Replicas replicas) {
    table.on(TasksRequest.class, request -> list(request, replicas))
        .on(NameLoadsRequest.class, this::listNames)
        .on(SlotExchange.class, this::exchange);
  }

  /** Takes what another node uses of a name's limits, and answers with what this node uses. */
  private void exchange(Inbound<SlotExchange> inbound) {
    String name = inbound.message().name();
    inbound.reply(functions.options().apply(name) == null ? SlotReport.NONE
        : slotsOf(name).exchange(inbound.from(), inbound.message().report()));
  }

  /** Lists tasks of a partition. Only the leader answers, because it knows which run and which have a function. */
  private void list(Inbound<TasksRequest> inbound, Replicas replicas) {
    TasksRequest request = inbound.message();
    BoroughException bad = TaskRules.refusalOfList(request.after(), request.limit());
    if (bad != null || !inbound.mayTakeLargeReply()) {
      inbound.fail(bad != null ? bad : ByteBudget.exhausted());
      return;
    }
    Replica replica = replicas.led(inbound, request.shard());
    if (replica == null) {
      return;
    }
    ask(inbound, ReadRequest.confirmLeadership(request.shard(), request.partition()))
        .compose(current -> this.<StoredTasks>ask(inbound, new StoredTasksRequest(request)))
        .onFailure(cause -> inbound.fail(Failures.of(cause)))
        .onSuccess(page -> {
          ShardTasks led = workOf(replica);
          if (led == null) {
            replica.refuse(inbound);
          } else {
            inbound.reply(new TasksPage(
                page.tasks().stream().map(task -> new ListedTask(task, led.stateOf(task))).toList(), page.more()));
          }
        });
  }

  private <R extends WireMessage> Future<R> ask(Inbound<?> inbound, WireMessage request) {
    return messenger.request(messenger.busId(), request, Math.max(1, inbound.remainingMs()));
  }

  /** Returns the load of each stored name that has tasks in the shards that this node leads, or has had some. */
  public Map<String, TaskLoad> loads() {
    Map<String, TaskLoad> loads = new TreeMap<>();
    slots.forEach((name, each) -> loads.put(name, each.load()));
    allWork().forEach(each -> each.addTo(loads, routes.longestWaitMs()));
    return loads;
  }

  /** Tells an operator's node the names that have a function or tasks here. */
  private void listNames(Inbound<NameLoadsRequest> inbound) {
    (inbound.message().rereads() ? settings.read() : Future.<Void>succeededFuture())
        .onFailure(cause -> inbound.fail(Failures.of(cause)))
        .onSuccess(inForce -> {
          Map<String, TaskLoad> loads = loads();
          inbound.reply(new NameLoads(Stream.concat(functions.names().get().stream(), loads.keySet().stream())
              .distinct().map(name -> nameLoad(name, loads.getOrDefault(name, TaskLoad.NONE))).toList()));
        });
  }

  private NameLoad nameLoad(String name, TaskLoad load) {
    TaskOptions options = functions.options().apply(name);
    TaskSetting code = options == null ? TaskSetting.NONE : TaskSetting.NONE.over(options);
    return new NameLoad(name, options != null, code.rate(), code.periodMs(), code.running(), load.running(),
        load.waiting(), load.lateMs());
  }

  /** Measures the tasks of the shards that this node leads, and tells its peers what it uses. */
  @Override
  public void afterPolls(Collection<Replica> open) {
    peers.live = null;
    slots.values().forEach(TaskSlots::tellPeers);
    metrics.set(allWork().stream().map(each -> each.measure(routes.longestWaitMs()))
        .reduce(TaskMetrics.Gauges.NONE, TaskMetrics.Gauges::plus));
  }

  /** Returns how far the tasks of the shards that this node leads are behind. */
  public TaskBacklog backlog() {
    return allWork().stream().map(each -> each.backlog(routes.longestWaitMs()))
        .reduce(TaskBacklog.NONE, TaskBacklog::plus);
  }

  /** Returns the stuck tasks. Any thread. */
  public Affected stuck() {
    return metrics.stuck();
  }

  @Override
  public void registerMetrics(MetricRegistrar registrar) {
    metrics.registerMetrics(registrar);
  }

  private final class Peers implements TaskPeers {
    private final PeerDirectory directory;
    private Map<BusId, NodeId> live; // null unless it was needed since the last poll

    Peers(PeerDirectory directory) {
      this.directory = directory;
    }

    @Override
    public BusId self() {
      return messenger.busId();
    }

    @Override
    public Map<BusId, NodeId> live() {
      if (live == null) {
        live = new LinkedHashMap<>();
        for (RingNode node : routes.ring().nodes()) {
          BusId busId = directory.busIdOf(node.peerId());
          if (busId != null && !busId.equals(self())) {
            live.put(busId, node.nodeId());
          }
        }
      }
      return live;
    }

    @Override
    public Future<SlotReport> exchange(BusId peer, SlotExchange request, long timeoutMs) {
      return Future.future(later -> messenger.<SlotReport>request(peer, request, timeoutMs)
          .onComplete(reply -> eventLoop.execute(() -> later.handle(reply))));
    }

    @Override
    public long nanos() {
      return messenger.ticker().nanos();
    }
  }
}
