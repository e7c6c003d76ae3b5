package io.borough.cluster.impl.members;

import io.borough.Partition;
import io.borough.error.ErrorCode;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * One member of a Vert.x cluster, from its join to its leave.
 *
 * <p>An outage of the partition lets the entries of living members lapse. So a member that could not renew its own
 * entry in time <em>doubts</em>: until it has been in touch for one lease, it believes no lapse of another member, and
 * clears no registrations. In its first lease it clears none either: it may have joined at the end of an outage.
 *
 * <p>Thread: one context of the member's Vert.x.
 */
public final class Member {
  static final int TICKS_PER_LEASE = 10;
  /** The most registrations that wait for their write, and the most addresses that wait for their look-up. */
  static final int MAX_WAITING = 500_000;
  static final int MAX_ADDRESS_CHARS = 16_384;

  private static final System.Logger LOG = System.getLogger(Member.class.getName());
  private static final int RENEWAL_TICKS = 3;
  /** Less than the shortest outage by which an entry lapses, which is a lease less the time between renewals. */
  private static final int OUT_OF_TOUCH_TICKS = 6;

  private final Vertx vertx;
  private final Partition partition;
  private final String id;
  private final Duration lease;
  private final Consumer<List<String>> membersHandler;
  private final Directory directory;
  private final Follower follower;
  private final OwnEntries own;
  private final Routes routes;
  private long timer = -1;
  private int ticksSinceRenewal;
  private int ticksOfDoubt;
  private long ticks;
  private boolean sweeping;

  /** Creates a member that gives the sorted ids of all members to a handler whenever they may have changed. */
  public Member(Context context, Partition partition, String id, Duration lease, RegistrationListener listener,
      Consumer<List<String>> membersHandler) {
    vertx = context.owner();
    this.partition = partition;
    this.id = id;
    this.lease = lease;
    this.membersHandler = membersHandler;
    directory = new Directory(id);
    follower = new Follower(context, partition, directory, lease, this::settle);
    own = new OwnEntries(partition, directory, id, lease, () -> ticksSinceRenewal = 0);
    routes = new Routes(directory, follower, listener);
  }

  /** Completes when the member is stored, and knows those that have joined before. */
  public Future<Void> join() {
    return own.renew().compose(stored -> {
      follower.open();
      timer = vertx.setPeriodic(lease.toMillis() / TICKS_PER_LEASE, fired -> tick());
      return follower.catchUp();
    });
  }

  /** Removes the member and its registrations. If that fails, they end with the lease. */
  public Future<Void> leave() {
    Throwable cause = ErrorCode.STOPPED.failure("this Vert.x has left its cluster");
    vertx.cancelTimer(timer);
    follower.close(cause);
    return own.close(cause);
  }

  /** Stores where the member's event bus listens. */
  public Future<Void> describe(NodeInfo info) {
    return own.describe(MemberFormat.memberValue(info));
  }

  /** Returns where a member's event bus listens. */
  public Future<NodeInfo> nodeInfo(String node) {
    NodeInfo known = knownInfo(node);
    return known != null ? Future.succeededFuture(known) : follower.catchUp().map(caughtUp -> {
      NodeInfo info = knownInfo(node);
      if (info == null) {
        throw ErrorCode.NOT_FOUND.failure("no member with the id " + node + " has an event bus");
      }
      return info;
    });
  }

  /** Adds a registration of this member. One that fails is withdrawn, whether it was stored or not. */
  public Future<Void> register(String address, RegistrationInfo registration) {
    if (!registration.nodeId().equals(id) || directory.addressOf(registration) != null) {
      throw ErrorCode.INVALID_ARGUMENT.failure(registration + " is of another member, or is registered already");
    }
    if (address.length() > MAX_ADDRESS_CHARS) {
      throw ErrorCode.INVALID_ARGUMENT.failure(
          "an address has " + address.length() + " characters; the limit is " + MAX_ADDRESS_CHARS);
    }
    if (own.waiting() >= MAX_WAITING) {
      throw ErrorCode.OVERLOADED.failure(MAX_WAITING + " registrations wait for their write");
    }
    directory.register(address, registration);
    routes.reportChanges();
    return registration.localOnly() ? Future.succeededFuture() : own.write(registration).onFailure(failure -> {
      directory.unregister(registration);
      own.markChanged(registration);
      routes.reportChanges();
    });
  }

  /** Removes a registration of this member. A removal that fails is written as soon as the partition serves. */
  public Future<Void> unregister(String address, RegistrationInfo registration) {
    if (!registration.nodeId().equals(id) || !address.equals(directory.addressOf(registration))) {
      return Future.succeededFuture();
    }
    directory.unregister(registration);
    routes.reportChanges();
    return registration.localOnly() ? Future.succeededFuture() : own.write(registration);
  }

  /** Answers with the registrations of an address, before any later change of them is reported. */
  public void lookUp(String address, Completable<List<RegistrationInfo>> answer) {
    routes.lookUp(address, answer);
  }

  private NodeInfo knownInfo(String node) {
    Buffer value = directory.valueOf(node);
    return value == null ? null : MemberFormat.nodeInfo(value);
  }

  private void tick() {
    ticks++;
    ticksSinceRenewal++;
    ticksOfDoubt = ticksSinceRenewal >= OUT_OF_TOUCH_TICKS ? TICKS_PER_LEASE : Math.max(0, ticksOfDoubt - 1);
    if (ticksSinceRenewal == TICKS_PER_LEASE) {
      LOG.log(Level.WARNING, "This member " + id + " of " + partition.name() + " has not renewed its lease for "
          + lease.toMillis() + " ms. The others may give it up until it reaches Borough again");
    }
    if (ticksSinceRenewal >= RENEWAL_TICKS) {
      own.renew(); // after a failure the next tick tries again
    }
    follower.tick();
    if (follower.isWhole()) {
      settle();
      if (ticksOfDoubt == 0 && ticks >= TICKS_PER_LEASE) {
        sweep();
      }
    }
  }

  private void settle() {
    if (!directory.hasOwnEntry()) {
      ticksOfDoubt = TICKS_PER_LEASE;
    }
    directory.settle(ticksOfDoubt > 0).forEach((node, value) -> LOG.log(Level.WARNING, "The member "
        + MemberFormat.describe(node, value) + " is removed: its lease in " + partition.name() + " has ended"));
    routes.reportChanges();
    membersHandler.accept(directory.members());
  }

  /** Frees the space of one dead member's registrations. The first member does it, and a later tick does it again. */
  private void sweep() {
    List<String> orphans = directory.orphans();
    if (sweeping || orphans.isEmpty() || !directory.members().get(0).equals(id)) {
      return;
    }
    sweeping = true;
    String dead = orphans.get(0);
    partition.batch().expect(MemberFormat.memberKey(dead), 0).clear(MemberFormat.registrationsOf(dead)).write()
        .onComplete(ended -> sweeping = false);
  }
}
