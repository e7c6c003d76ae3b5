package io.borough.verticles.shard.write;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.nodeId;

import io.borough.PartitionActor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.command.CommandResult;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.BeginTurn;
import io.borough.impl.message.RaftMessages.ConfirmReads;
import io.borough.impl.message.RaftMessages.EndTurn;
import io.borough.impl.message.RaftMessages.ReadsConfirmed;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.StoredReplyRequest;
import io.borough.impl.message.StorageMessages.StoredTimerRequest;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.wire.WireMessage;
import io.borough.info.NodeState;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RaftOptions;
import io.borough.verticles.TestInbound;
import io.borough.verticles.handler.ActorVerticle;
import io.borough.verticles.handler.DeploymentRegistry;
import io.borough.verticles.handler.HandlerPool;
import io.borough.verticles.handler.RequestDispatcherVerticle;
import io.borough.verticles.raft.SimulatedGroup;
import io.borough.verticles.shard.replica.LeadershipTracker;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.RoleSnapshot;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.storage.RecordedStores;
import io.borough.verticles.storage.RocksStores;
import io.borough.verticles.storage.StoreReader;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * A node with one replica of a {@link SimulatedGroup}: its actors, its requests, the gates and the entries of its
 * leadership, and its store are those of production. Every message between them waits until the test has it delivered.
 *
 * <p>Thread: the only event loop of the Vert.x, except the constructor and {@link #close}.
 */
public final class SimulatedReplica implements AutoCloseable {
  public static final ShardId SHARD = ShardId.of(1);

  final NodeId id;
  public final ClientRuntime client;
  final ArrayDeque<InFlightEntry> submitted = new ArrayDeque<>(); // to Raft, which has not seen them yet
  public final ArrayDeque<SimulatedGroup.Entry> logged = new ArrayDeque<>(); // in this replica's log alone
  public long term; // in which Raft has the replica lead, or 0
  public long readyAt; // the index of the first entry of that term
  private final SimulatedGroup group;
  private final Path folder;
  private final ArrayDeque<Runnable> messages = new ArrayDeque<>(); // to the replica's group, in their order
  private final List<Runnable> reads = new ArrayList<>(); // from the disk, in any order
  private final List<Round> rounds = new ArrayList<>();
  private final Set<InFlightEntry> open = new LinkedHashSet<>(); // given to Raft, and without an outcome
  private final CommandBatcher commit =
      new CommandBatcher(new RaftOptions(), () -> FeatureLevel.NEWEST, level -> true, submitted::add, Ticker.SYSTEM);
  private RocksStores stores;
  private ShardStore store;
  private StoreReader reader;
  private long ledTerm = Replica.NO_TERM; // as the node has noted it
  private int applied; // entries
  private int heldUp; // for how many steps of the thread that passes entries to Raft

  /** A read that waits until its node is confirmed as the leader. */
  private static final class Round {
    private final Inbound<?> read;
    private final long term;
    private final int committed;
    private boolean confirmed;

    Round(Inbound<?> read, long term, int committed) {
      this.read = read;
      this.term = term;
      this.committed = committed;
    }
  }

  public SimulatedReplica(Vertx vertx, SimulatedGroup group, String name, Path folder,
      Supplier<? extends PartitionActor> actors, ActorOptions options) {
    this.group = group;
    this.folder = folder;
    this.id = nodeId(name);
    this.client = new ClientRuntime(new BoroughOptions().setClusterName(name)); // each on an event bus of its own
    openStore();
    await(client.open(vertx, "c1"));
    RingNode self = new RingNode(id, "i1", "127.0.0.1", 1, 2, 3, -1, "", 1, NodeState.UP)
        .withFeatureLevel(FeatureLevel.NEWEST);
    client.routes().setRing(Ring.founded(name, "c1", self, UUID.randomUUID(), 1, UUID::randomUUID));
    DeploymentRegistry turns = new DeploymentRegistry(Ticker.SYSTEM);
    await(vertx.deployVerticle(new RequestDispatcherVerticle(client.handlerHost(), client.membership(),
        client.routes(), id, new HandlerPool(Ticker.SYSTEM), turns, 1_000, vertx::getOrCreateContext)));
    await(vertx.deployVerticle(
        new ActorVerticle(client.handlerHost(), turns, turns.addActors("*", actors, 1), options, 1_000)));
    await(client.messenger().handle(new MessageDispatcher(Service.RAFT)
        .on(BeginTurn.class, message -> messages.add(() -> begin(message)))
        .on(EndTurn.class, message -> messages.add(() -> end(message)))
        .on(WriteRequest.class, message -> messages.add(() -> write(message)))
        .on(ReadRequest.class, message -> messages.add(() -> read(message)))
        .on(ConfirmReads.class, message -> messages.add(() -> confirm(message)))));
    await(client.messenger().handle(new MessageDispatcher(Service.STORAGE)
        .on(StoredReplyRequest.class, message -> reads.add(() -> reader.storedReply(message)))
        .on(StoredTimerRequest.class, message -> reads.add(() -> reader.storedTimer(message)))));
  }

  private void openStore() {
    stores = new RocksStores(RecordedStores.options());
    store = stores.open(SHARD, folder, null);
    reader = new StoreReader(stores);
    applied = (int) store.appliedIndex() + 1;
  }

  /** Has the replica's process part fail and open again with what is on the disk; the log has the rest. */
  public void reopen() {
    deposed();
    stores.close();
    openStore();
  }

  boolean isReady() {
    return term != 0 && applied > readyAt;
  }

  /** Returns whether the node takes itself for the leader. */
  public boolean takesRequests() {
    LeaderHint known = client.routes().leaderOf(SHARD);
    return known != null && known.nodeId().equals(id);
  }

  private boolean isLed(Inbound<?> message) {
    if (!isReady()) {
      message.fail(notLeader());
    }
    return isReady();
  }

  private static BoroughException notLeader() {
    return ErrorCode.NOT_LEADER.failure("another replica leads");
  }

  private void begin(Inbound<BeginTurn> message) {
    if (isLed(message)) {
      if (message.message().term() == term) {
        commit.begin(message, () -> 0, () -> 0);
      } else {
        message.fail(notLeader());
      }
    }
  }

  private void end(Inbound<EndTurn> message) {
    if (isLed(message)) {
      commit.end(message, term);
      commit.flush();
    }
  }

  private void write(Inbound<WriteRequest> message) {
    if (isLed(message)) {
      commit.add(message);
      commit.flush();
    }
  }

  private void read(Inbound<ReadRequest> message) {
    if (message.message().local()) {
      reads.add(() -> reader.read(SHARD, message));
    } else {
      confirm(message);
    }
  }

  private void confirm(Inbound<?> message) {
    if (isLed(message)) {
      rounds.add(new Round(message, term, group.committed()));
    }
  }

  /** Does one of the things that wait, and returns whether there was one. */
  public boolean step(Random random) {
    return switch (random.nextInt(6)) {
      case 0 -> submit(random);
      case 1 -> group.commit(this);
      case 2 -> apply();
      case 3 -> note();
      case 4 -> run(messages.poll());
      default -> random.nextBoolean() ? run(reads.isEmpty() ? null : reads.remove(random.nextInt(reads.size())))
          : confirmed();
    };
  }

  /** Ends its leadership and does all that waits; returns whether there was something. */
  public boolean rest(Random random) {
    boolean done = term != 0;
    deposed();
    while (submit(random) || apply() || note() || run(messages.poll()) || run(reads.isEmpty() ? null : reads.remove(0))
        || confirmed()) {
      done = true;
    }
    return done;
  }

  private static boolean run(Runnable next) {
    if (next != null) {
      next.run();
    }
    return next != null;
  }

  /**
   * Passes the next entry to Raft, which may refuse it, though it takes the one after it. The thread that does so may
   * be held up for longer than a leadership.
   */
  private boolean submit(Random random) {
    if (group.hasFaults() && heldUp == 0 && random.nextInt(20) == 0) {
      heldUp = random.nextInt(60);
    }
    heldUp = group.hasFaults() ? Math.max(0, heldUp - 1) : 0;
    InFlightEntry entry = heldUp > 0 ? null : submitted.poll();
    if (entry == null) {
      return false;
    }
    if (!isReady()) {
      commit.failed(entry, notLeader());
    } else if (group.hasFaults() && random.nextInt(8) == 0) {
      commit.failed(entry, ErrorCode.OVERLOADED.failure("Raft takes no entry now"));
    } else {
      entry.markAppended();
      open.add(entry);
      logged.add(new SimulatedGroup.Entry(term, entry.encode(group.tick()), entry));
    }
    return true;
  }

  /** Applies the next committed entry. */
  boolean apply() {
    if (applied >= group.committed()) {
      return false;
    }
    SimulatedGroup.Entry next = group.entry(applied);
    if (term != 0 && next.term() > term) {
      deposed(); // the entry comes from the next leader
    }
    if (next.bytes() == null) {
      store.passOver(next.term(), applied++);
      return true;
    }
    List<CommandResult> results = store.apply(next.term(), applied++, next.bytes());
    if (open.remove(next.flight())) {
      next.flight().setResults(results);
      commit.applied(next.flight());
    }
    return true;
  }

  /** Applies what is committed, and returns a value; null when there is none. */
  public Buffer read(String partition, Buffer key) {
    while (apply()) { }
    Promise<WireMessage> answer = Promise.promise();
    reader.read(SHARD, new TestInbound<>(new ReadRequest(SHARD, true, partition, List.of(key)),
        client.messenger().busId(), System.nanoTime() + 10_000_000_000L, answer));
    return ((ReadReply) answer.future().result()).found().get(0).value();
  }

  /** Has the node look whether it leads, some time after that has changed, as its Raft verticle does. */
  private boolean note() {
    boolean lost = LeadershipTracker.isOver(ledTerm, new RoleSnapshot(null, isReady(), term, null), term != 0);
    boolean leads = isReady() && ledTerm < term;
    if (leads) {
      ledTerm = term;
      client.routes().setLeader(new LeaderHint(SHARD, id, term));
    } else if (lost) {
      client.routes().removeLeader(SHARD, id, ledTerm);
      ledTerm = Replica.NO_TERM;
    }
    if (lost) {
      commit.failQueued(write -> write.fail(notLeader()));
    }
    return leads || lost;
  }

  /** Ends the leadership in Raft. The outcome of what it has logged is not known here any more. */
  public void deposed() {
    term = 0;
    logged.clear();
    List<InFlightEntry> lost = List.copyOf(open);
    open.clear();
    lost.forEach(entry -> commit.failed(entry, ErrorCode.LEADERSHIP_LOST.failure("this replica has stopped leading")));
  }

  /** Confirms that the replica leads, or answers a read that has waited for it. */
  private boolean confirmed() {
    for (Round round : rounds) {
      if (!round.confirmed || applied >= round.committed) {
        if (!round.confirmed && term == round.term && term == group.term()) {
          round.confirmed = true;
          return true;
        }
        rounds.remove(round);
        answer(round);
        return true;
      }
    }
    return false;
  }

  @SuppressWarnings("unchecked") // the class of the message is that of its generic type
  private void answer(Round round) {
    if (!round.confirmed) {
      round.read.fail(notLeader());
    } else if (round.read.message() instanceof ConfirmReads confirm) {
      if (isReady() && term == confirm.term()) {
        round.read.reply(new ReadsConfirmed(commit.directWrites(confirm.partitions())));
      } else {
        round.read.fail(notLeader());
      }
    } else {
      reader.read(SHARD, (Inbound<ReadRequest>) round.read);
    }
  }

  @Override
  public void close() {
    await(client.close());
    stores.close();
  }
}
