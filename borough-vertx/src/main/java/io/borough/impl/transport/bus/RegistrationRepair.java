package io.borough.impl.transport.bus;

import io.borough.impl.async.Contexts;
import io.borough.impl.log.EscapingLog;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Heals the clustered event bus of one Vert.x, by deciding when its addresses are {@linkplain AddressCheck checked}.
 *
 * <p>Vert.x keeps its routes and the cluster's entries right by events alone. A merge and the loss of an entry's last
 * copy give no event, and a member may delete another's entries after that member has returned. So this class relies on
 * no event. It checks all addresses when the members have changed or something was wrong, and again after doubling
 * pauses. Otherwise it checks a few addresses in turns, so a calm cluster pays the same for any number of them.
 *
 * <p>Thread: {@link #context}. Bound: one record for each address that this Vert.x consumes or has a route to.
 */
final class RegistrationRepair {
  private static final EscapingLog LOG = new EscapingLog(RegistrationRepair.class);
  private static final long TICK_MS = 1_000;
  private static final int SETTLING_TICKS = 32; // outlasts the calls to Hazelcast that a fault has delayed
  private static final int SECOND_NOTICE_TICK = 4; // a member that is still merging may miss the first notice
  private static final int SAMPLES = 2; // of the own addresses, and as many of the routes
  private static final int MAX_OPEN_CHECKS = 4; // each takes a worker thread

  private final Context context;
  private final ClusterManagerMembers cluster;
  private final OwnConsumers own;
  private final CachedRoutes routes;
  private final MemberAddresses memberAddresses;
  private final SilentMaster master;
  private final AddressCheck check;
  private final Deque<String> ownTurns = new ArrayDeque<>();
  private final Deque<String> routeTurns = new ArrayDeque<>();
  private final Set<String> due = new LinkedHashSet<>();
  private final Set<String> dueNext = new LinkedHashSet<>(); // at the next tick
  private final Set<String> open = new HashSet<>();
  private final Set<String> toNotify = new HashSet<>();
  private List<String> formerOwn = List.of(); // the removal of a consumer's entry may have failed
  private Set<String> members = Set.of();
  private long ticks;
  private long membersChangedTick;
  private long troubleTick;
  private boolean republished; // since the last tick
  private volatile boolean closed;

  /** Starts the checks. Any thread. */
  RegistrationRepair(Vertx vertx, ClusterManagerMembers cluster, OwnConsumers own, CachedRoutes routes) {
    this.context = Contexts.createLastingBeside(vertx.getOrCreateContext());
    this.cluster = cluster;
    this.own = own;
    this.routes = routes;
    this.memberAddresses = new MemberAddresses(context, cluster, LOG);
    this.master = new SilentMaster(context, cluster.hazelcast());
    this.check = new AddressCheck(context, cluster, own, routes);
    scheduleTick();
  }

  /** Ends the checks. Any thread. */
  void close() {
    closed = true;
  }

  private void scheduleTick() {
    Contexts.setTimer(context, TICK_MS, timer -> {
      if (!closed) {
        scheduleTick();
        tick();
      }
    });
  }

  private void tick() {
    ticks++;
    if (republished) {
      LOG.warn("The cluster manager had lost this node's event-bus consumer; it was published again");
      republished = false;
    }
    Set<String> now = cluster.nodesOrNone();
    if (!now.equals(members)) {
      members = now;
      membersChangedTick = ticks;
      troubleTick = ticks;
    }
    if (members.isEmpty()) {
      return;
    }
    long settledTicks = ticks - troubleTick;
    if (cluster.isHazelcast()) {
      master.check();
    }
    memberAddresses.checkOwn();
    if (settledTicks <= SETTLING_TICKS) {
      memberAddresses.checkOthers(members);
    }
    due.addAll(dueNext);
    dueNext.clear();
    if (ticks % 2 == 0) { // a node is unreachable without these, however many other addresses wait for their turns
      due.addAll(own.named());
    }
    if (settledTicks <= SETTLING_TICKS && Long.bitCount(settledTicks) <= 1 && settledTicks != 1) { // 0, 2, 4, 8, ...
      addAll();
    } else {
      addSamples(ownTurns, own::addresses);
      addSamples(routeTurns, routes::addresses);
    }
    if (members.size() > 1 && (ticks == membersChangedTick || ticks == membersChangedTick + SECOND_NOTICE_TICK)) {
      toNotify.addAll(own.addresses());
      due.addAll(toNotify);
    }
    startChecks();
  }

  private void addAll() {
    List<String> present = own.addresses();
    due.addAll(present);
    due.addAll(routes.addresses());
    due.addAll(formerOwn);
    formerOwn = present;
  }

  private void addSamples(Deque<String> turns, Supplier<List<String>> all) {
    if (turns.isEmpty()) {
      turns.addAll(all.get());
    }
    for (int i = 0; i < SAMPLES && !turns.isEmpty(); i++) {
      due.add(turns.poll());
    }
  }

  private void startChecks() {
    while (!closed && open.size() < MAX_OPEN_CHECKS && !due.isEmpty()) {
      String address = due.iterator().next();
      due.remove(address);
      if (open.add(address)) {
        start(address, toNotify.remove(address));
      } else {
        dueNext.add(address);
      }
    }
  }

  private void start(String address, boolean notifies) {
    check.run(address, ticks, notifies).onComplete((outcome, failure) -> {
      if (failure != null && notifies) {
        toNotify.add(address);
      }
      if (outcome != AddressCheck.Outcome.RIGHT) {
        dueNext.add(address);
      }
      if (outcome == AddressCheck.Outcome.REPUBLISHED || outcome == AddressCheck.Outcome.CLEANED) {
        republished |= outcome == AddressCheck.Outcome.REPUBLISHED;
        troubleTick = ticks + 1; // what has hit one address has probably hit others
      }
      context.runOnContext(next -> { // a cluster manager may answer at once, and the stack must not grow
        open.remove(address);
        startChecks();
      });
    });
  }
}
