package io.borough.impl.transport.peer;

import static io.borough.impl.invariant.Invariants.onThreadOf;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.EventLoopMailbox;
import io.borough.impl.async.SweepTimer;
import io.borough.impl.async.Ticker;
import io.borough.impl.async.Ticks;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.ClusterIdentity;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.RefusalLog;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.transport.frame.FrameWriter;
import io.borough.impl.transport.frame.PeerIdentity;
import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import io.borough.options.StreamOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The connections to all peers. Calls from any thread become tasks of one event loop, which owns the connections,
 * fills, sends and reads the frames, and checks the peers.
 */
final class PeerConnections {
  private static final int MIN_ONE_WAY = 65_536;
  private static final long SWEEP_MS = 50; // while something waits
  private static final long POLL_MS = 500; // of the carrier's processes, with a sweep
  private static final long GOODBYE_MS = 1_000;

  private final Vertx vertx;
  private final Context context;
  private final BusId busId;
  private final PendingCalls pending;
  private final ByteBudget budget;
  private final ClusterIdentity cluster;
  private final Ticker ticker;
  private final RefusalLog refusals = new RefusalLog();
  private final ConnectionTable.Listeners events;
  private final ClientBacklog backlog;
  private final ConnectionTable table;
  private final FrameSender sender;
  private final FrameReceiver receiver;
  private final Carrier carrier;
  private final EventLoopMailbox tasks;
  private final SweepTimer sweeps;
  private final int maxOneWay;
  private final AtomicInteger oneWay = new AtomicInteger(); // one-way messages among the tasks
  private final Set<BusId> overrun = ConcurrentHashMap.newKeySet(); // peers for which a one-way message was dropped

  private long lastLinkId;
  private long sweepNanos;
  private boolean wasIdle; // at the end of the last sweep
  private long timer = -1; // no timer: the ids of Vert.x begin at 0

  PeerConnections(Vertx vertx, Carrier carrier, BusId busId, ClusterIdentity cluster, PendingCalls pending,
      StreamOptions options, ByteBudget budget, Consumer<List<Inbound<?>>> inboxes) {
    this.vertx = vertx;
    this.ticker = pending.ticker();
    this.context = Contexts.createLasting(vertx);
    this.carrier = carrier;
    this.busId = busId;
    this.cluster = cluster;
    this.pending = pending;
    this.budget = budget;
    events = new ConnectionTable.Listeners(vertx);
    backlog = new ClientBacklog(carrier, budget);
    table = new ConnectionTable(context, carrier, backlog, pending, events, options, this::newLink);
    sender = new FrameSender(context, table, backlog, pending, events, options);
    sweeps = new SweepTimer((ms, task) -> vertx.setTimer(ms, due -> task.run()), SWEEP_MS, this::isIdle, this::sweep);
    tasks = new EventLoopMailbox(context, () -> {
      sender.flushAll();
      sweeps.watch();
    });
    receiver = new FrameReceiver(tasks, table, sender, pending, events, cluster, refusals, inboxes);
    maxOneWay = (int) Math.max(MIN_ONE_WAY, 16L * options.getMaxStreams());
  }

  private PeerConnection newLink(BusId peer) {
    return new PeerConnection(peer, busId, cluster, carrier.outputs(peer), () -> ++lastLinkId,
        budget.account(MemoryPlan.PEER_SHARE), ticker.nanos());
  }

  Context context() {
    return context;
  }

  ConnectionTable.Listeners events() {
    return events;
  }

  Set<String> nodes() {
    return table.nodes();
  }

  RefusalLog refusals() {
    return refusals;
  }

  /** Sets the cluster that this node belongs to. */
  void joined() {
    context.runOnContext(now -> table.blockForeign());
  }

  void block(BusId peer) {
    tasks.add(() -> table.block(peer));
  }

  void unblock(BusId peer) {
    tasks.add(() -> table.unblock(peer));
  }

  void addDataNode(BusId peer) {
    tasks.add(() -> backlog.addDataNode(peer));
  }

  void memberCheck(Predicate<BusId> known) {
    table.memberCheck(known);
  }

  void releaseCheck(Function<BusId, BoroughException> refusal) {
    table.releaseCheck(refusal);
  }

  Future<Void> open() {
    Promise<Void> opened = Contexts.promise(vertx.getOrCreateContext());
    context.runOnContext(start -> {
      table.open();
      sweepNanos = ticker.nanos();
      timer = Ticks.every(vertx, ticker, POLL_MS, tick -> {
        table.poll();
        sweep();
        sweeps.watch();
      });
      carrier.open(context, busId, new Arrivals())
          .onFailure(failed -> vertx.cancelTimer(timer))
          .onComplete(opened);
    });
    return opened.future();
  }

  /** Sends a BYE to every peer and removes all connections. */
  Future<Void> close() {
    Promise<Void> done = Contexts.promise(vertx.getOrCreateContext());
    context.runOnContext(stop -> {
      tasks.close();
      vertx.cancelTimer(timer);
      List<Future<Void>> goodbyes = new ArrayList<>();
      for (PeerConnection link : table.all()) {
        for (PeerLane lane : link.lanes()) {
          lane.frame().bye();
          goodbyes.add(lane.flush());
        }
      }
      pending.failAll(call -> true, ErrorCode.CONNECTION_LOST.failure("this node stopped before the reply came"));
      ticker.environment().timeout(Future.join(goodbyes), GOODBYE_MS) // a peer that hangs does not delay the close
          .transform(sent -> carrier.close())
          .onComplete(done);
    });
    return done.future();
  }

  void request(PendingCalls.Call call, WireMessage message) {
    tasks.add(() -> sender.request(call, message));
  }

  /** Makes a call within this node time out in time. The next poll finds a call that has longer. */
  void watchOwnCall(long timeoutMs) {
    if (timeoutMs < POLL_MS) {
      tasks.add(sweeps::watch);
    }
  }

  void send(BusId to, WireMessage message) {
    if (oneWay.incrementAndGet() > maxOneWay) {
      oneWay.decrementAndGet();
      dropOneWay(to);
      return;
    }
    tasks.add(() -> {
      oneWay.decrementAndGet();
      sender.send(to, message);
    });
  }

  /** Begins another link after a one-way message was dropped: both nodes' listeners to broken links are then called. */
  private void dropOneWay(BusId to) {
    if (overrun.add(to)) {
      tasks.add(() -> {
        overrun.remove(to);
        PeerConnection link = table.find(to);
        if (link != null) {
          link.lanes().forEach(sender::breakOff);
          sender.probe(to); // or an idle lane would show its gap much later, and break the streams of that time
        }
      });
    }
  }

  void watch(BusId peer, int change) {
    tasks.add(() -> table.watch(peer, change));
  }

  void pingUnlessMet(BusId peer) {
    tasks.add(() -> {
      PeerConnection link = table.reach(peer);
      if (link != null && !link.hasReceived()) {
        sender.write(link.lanes().get(0), FrameWriter::ping);
      }
    });
  }

  void disconnect(BusId peer, String reason) {
    tasks.add(() -> {
      PeerConnection link = table.find(peer);
      if (link != null) {
        table.remove(link, reason);
      }
    });
  }

  private boolean isIdle() {
    return tasks.isClosed() || pending.size() == 0 && table.isIdle() && !sender.hasCutOff();
  }

  private void sweep() {
    if (tasks.isClosed()) {
      return;
    }
    assert onThreadOf(context);
    long now = ticker.nanos();
    if (wasIdle) { // the time without sweeps does not count against a peer
      sweepNanos = now - SWEEP_MS * 1_000_000;
      table.all().forEach(link -> link.beginWaits(sweepNanos));
    }
    long lateNanos = now - sweepNanos - SWEEP_MS * 1_000_000;
    sweepNanos = now;
    pending.expire(now);
    table.sweep(now, lateNanos, link -> tasks.add(() -> sender.write(link.lanes().get(0), FrameWriter::ping)));
    sender.resume();
    wasIdle = isIdle();
  }

  /** Receives what the carrier brings. */
  private final class Arrivals implements Carrier.Receiver {
    @Override
    public void receive(WireReader frame, int lane, PeerIdentity from) {
      assert onThreadOf(context);
      receiver.receive(frame, lane, from);
    }

    @Override
    public void instancesChanged() {
      table.poll();
    }

    @Override
    public void interrupted(BusId peer) {
      tasks.add(() -> sender.probe(peer));
    }

    @Override
    public void replaced(BusId peer) {
      table.forget(peer);
    }

    @Override
    public void refused(String address, String why) {
      refusals.connection(address, why);
    }

    @Override
    public void forbidden(String sender, String why) {
      refusals.forbidden(sender, why);
    }
  }
}
