package io.borough.verticles.shard.replica;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Scheduler;
import io.borough.impl.error.Failures;
import io.borough.impl.message.Ack;
import io.borough.impl.message.RaftMessages.CloseGroup;
import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.shard.read.Quorum;
import io.borough.verticles.shard.write.EntryGathering;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Opens and closes this node's replicas, and passes the reports of their logs to the event loop.
 *
 * <p>Thread: the event loop.
 */
public final class Replicas {
  private static final Logger LOG = EscapingLogger.of(Replicas.class);

  private final ShardLogs logs;
  private final RaftConfig setup;
  private final VoterClocks clocks;
  private final Supplier<EntryGathering> gatherings;
  private final DiskSpaceGuard space;
  private final LeadershipTracker leadership;
  private final Executor eventLoop;
  private final GroupTasks tasks;
  private final Observer observer;
  private final Map<ShardId, Replica> byShard = new HashMap<>();
  private final Map<UUID, Replica> byId = new HashMap<>();
  private final Map<UUID, List<Inbound<OpenGroup>>> opening = new HashMap<>();
  private final ReopenBackoff reopening;
  private final SplitSeeds seeds;

  /** Creates a registry without groups. */
  public Replicas(ShardLogs logs, ShardResources resources, RaftConfig setup, VoterClocks clocks, DiskSpaceGuard space,
      LeadershipTracker leadership, Scheduler scheduler, Executor eventLoop, Observer observer) {
    this.logs = logs;
    this.setup = setup;
    this.clocks = clocks;
    this.gatherings = () -> new EntryGathering(resources.load(), scheduler, setup.ticker());
    this.space = space;
    this.leadership = leadership;
    this.eventLoop = eventLoop;
    this.reopening = new ReopenBackoff(setup.ticker());
    this.tasks = new GroupTasks(eventLoop, setup.ticker(), resources.threads());
    this.observer = observer;
    this.seeds = new SplitSeeds(setup.folder(), logs);
  }

  /**
   * Returns this node's group of a shard, even one whose replica has stopped. Fails the message when there is none.
   */
  public Replica held(Inbound<?> message, ShardId shard) {
    Replica replica = byShard.get(shard);
    if (replica == null) {
      message.fail(ErrorCode.STALE_EPOCH.failure("this node has no replica of shard " + shard));
    }
    return replica;
  }

  /** Returns a shard's group if this node leads it and may serve it; otherwise fails the message. */
  public Replica led(Inbound<?> message, ShardId shard) {
    Replica replica = held(message, shard);
    if (replica != null && !replica.role().ready()) {
      replica.refuse(message);
      return null;
    }
    return replica;
  }

  /** Returns the group with an id, or null. */
  public Replica of(UUID groupId) {
    return byId.get(groupId);
  }

  public SplitSeeds seeds() {
    return seeds;
  }

  public Collection<Replica> all() {
    return byShard.values();
  }

  /**
   * Opens a group and replies when it is open; replies at once when it was open already. A replica that was removed
   * from its group and has closed itself is opened again from its folder. So is one that has failed while its files may
   * be intact, as after a full disk, with growing pauses: it votes on, so that a majority that met the same failure is
   * there again. A damaged replica stays closed: it must be built again from another.
   */
  public void open(Inbound<OpenGroup> message) {
    OpenGroup request = message.message();
    Replica known = byShard.get(request.shard());
    List<Inbound<OpenGroup>> others = opening.get(request.groupId());
    if (others != null) {
      others.add(message);
    } else if (tasks.isBusy(request.groupId())) {
      message.fail(ErrorCode.UNAVAILABLE.failure("group " + request.groupId() + " is being deleted"));
    } else if (known != null && !known.groupId().equals(request.groupId())) {
      message.fail(ErrorCode.STALE_EPOCH.failure(
          "shard " + request.shard() + " is open here as group " + known.groupId() + ", not " + request.groupId()));
    } else if (known != null && known.log().hasFailed()) {
      openFailed(message, known);
    } else if (known != null && !known.isClosed()) {
      message.reply(new Ack());
    } else {
      begin(message, known != null);
    }
  }

  private void openFailed(Inbound<OpenGroup> message, Replica failed) {
    String what = "the replica of shard " + failed.shard();
    if (failed.log().isDamaged()) {
      Probes.reached("a damaged replica stays closed");
      message.fail(ErrorCode.CORRUPT_DATA.failure(what + " is damaged"));
      return;
    }
    switch (reopening.next(failed.groupId())) {
      case OPEN -> {
        Probes.reached("a replica that has failed is opened again");
        LOG.info("shard {}: the replica that failed is opened again", failed.shard());
        begin(message, true);
      }
      case WAIT -> message.fail(ErrorCode.UNAVAILABLE.failure(what + " has failed and will be opened again"));
      default -> {
        if (space.isFull()) { // its files are intact, however long the disk is full
          reopening.forget(failed.groupId());
          message.fail(ErrorCode.UNAVAILABLE.failure(what + " has failed and waits for disk space"));
        } else {
          message.fail(ErrorCode.CORRUPT_DATA.failure(what + " failed each time that it was opened again"));
        }
      }
    }
  }

  private void begin(Inbound<OpenGroup> message, boolean isOpen) {
    UUID groupId = message.message().groupId();
    opening.put(groupId, new ArrayList<>(List.of(message)));
    tasks.start(groupId, () -> openNow(message.message(), isOpen), () -> openLate(groupId));
  }

  /** Fails those who wait for a group that may never open, because its disk hangs. It is used if it opens after all. */
  private void openLate(UUID groupId) {
    List<Inbound<OpenGroup>> messages = opening.get(groupId);
    messages.forEach(message -> message.fail(ErrorCode.STORAGE_FAILED.failure(
        "group " + groupId + " does not open: its disk does not answer")));
    messages.clear();
  }

  /** Looks for groups that do not open. Call it a few times a second. */
  public void poll() {
    tasks.poll();
  }

  /** Closes a group to which this node does not belong any more, and deletes the replica's folder. */
  public void close(Inbound<CloseGroup> message) {
    UUID groupId = message.message().groupId();
    Replica replica = byId.get(groupId);
    if (tasks.isBusy(groupId)) {
      message.fail(ErrorCode.UNAVAILABLE.failure("group " + groupId + " is being opened or deleted"));
      return;
    }
    if (replica != null && replica.role().ready() && replica.isMember()) {
      message.fail(ErrorCode.UNAVAILABLE.failure("group " + groupId + " is led by this node"));
      return;
    }
    tasks.start(groupId, () -> discard(message, replica), () -> { });
  }

  /**
   * Runs on the task's thread. A leader may have added the replica since the sender asked it. The group is closed
   * before that is checked, so that the replica acknowledges nothing between the check and the deletion.
   *
   * @param replica null when the group is not open
   */
  private Runnable discard(Inbound<CloseGroup> message, Replica replica) {
    CloseGroup request = message.message();
    UUID groupId = request.groupId();
    try {
      logs.close(groupId);
      if (replica != null && request.term() > 0 && isMemberAfter(replica, request)) {
        return keep(message, replica);
      }
      seeds.delete(groupId);
      logs.delete(groupId, request.term(), request.index());
    } catch (RuntimeException | Error e) {
      return () -> message.fail(Failures.of(e));
    }
    return () -> {
      if (replica != null) {
        byId.remove(groupId, replica);
        byShard.remove(replica.shard(), replica);
        observer.removed(replica);
      }
      reopening.forget(groupId);
      message.reply(new Ack());
    };
  }

  /** Returns whether a replica has a configuration with itself in it that is later than the request's entry. */
  private static boolean isMemberAfter(Replica replica, CloseGroup request) {
    Quorum conf = replica.quorum();
    return replica.role().term() >= request.term() && conf.index() > request.index()
        && conf.all().contains(replica.self());
  }

  /** Runs on the task's thread. Opens a voter again, unless it has failed: its group may need it for a majority. */
  private Runnable keep(Inbound<CloseGroup> message, Replica replica) {
    BoroughException refusal = ErrorCode.UNAVAILABLE.failure("this node is a voter of group " + replica.groupId());
    if (replica.log().hasFailed()) {
      return () -> message.fail(refusal);
    }
    Runnable opened = openNow(new OpenGroup(replica.shard(), replica.groupId(), List.of()), false);
    return () -> {
      opening.put(replica.groupId(), new ArrayList<>()); // nobody waits for the opening
      opened.run();
      message.fail(refusal);
    };
  }

  /** Runs on the task's thread. */
  private Runnable openNow(OpenGroup request, boolean failed) {
    try {
      logs.close(request.groupId()); // also what an opening has left that ended half-way
      Events events = new Events(request.shard());
      events.log = logs.open(seeds.publish(request), failed, events);
      Replica replica =
          new Replica(request.shard(), request.groupId(), events.log, leadership, setup, clocks, gatherings.get());
      return () -> opened(replica);
    } catch (RuntimeException | Error e) {
      BoroughException failure = Failures.of(e);
      return () -> opening.remove(request.groupId()).forEach(message -> message.fail(failure));
    }
  }

  private void opened(Replica replica) {
    Replica before = byShard.put(replica.shard(), replica);
    byId.put(replica.groupId(), replica);
    if (before != null) {
      observer.removed(before);
    }
    new Events(replica.shard()).changed(); // reports during the opening found no group
    opening.remove(replica.groupId()).forEach(message -> message.reply(new Ack()));
    if (replica.log().hasFailed()) {
      observer.failed(replica);
    } else {
      replica.log().begin();
      observer.opened(replica);
    }
  }

  /** Passes the reports of one log to the event loop. */
  private final class Events implements ShardLog.Listener {
    private final ShardId shard;
    private volatile ShardLog log; // null while it is being opened

    Events(ShardId shard) {
      this.shard = shard;
    }

    @Override
    public void changed() {
      pass(observer::changed);
    }

    @Override
    public void applied() {
      pass(observer::applied);
    }

    @Override
    public void failed(String what, Throwable cause) {
      LOG.error("shard {}: this replica stops: {}", shard, what, cause);
      pass(replica -> {
        if (replica.log() == log) { // not the group that is being opened again
          observer.failed(replica);
        }
      });
    }

    private void pass(Consumer<Replica> event) {
      eventLoop.execute(() -> {
        Replica replica = byShard.get(shard);
        if (replica != null) { // otherwise it is being opened, and opened() checks it
          event.accept(replica);
        }
      });
    }
  }

  /** Acts on what happens to the groups that are open on this node. Called on the event loop. */
  public interface Observer {
    /** The group has been opened, and runs. */
    void opened(Replica replica);

    /** The group's role, term, leader or configuration may have changed. */
    void changed(Replica replica);

    /** The store has applied the index that was awaited. */
    void applied(Replica replica);

    /** The group's replica has failed and must be closed. */
    void failed(Replica replica);

    /** The group is not among the open groups any more: its replica was deleted, or opened again as another group. */
    void removed(Replica replica);
  }
}
