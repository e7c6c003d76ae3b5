package io.borough.junit5;

import io.borough.Borough;
import io.borough.Principal;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.RaftMessages.BundleReply;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.node.AbstractNode;
import io.borough.impl.node.ClientNode;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.borough.junit5.Leaders.Leader;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.verticles.ControlledNode;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.ring.ClusterSeed;
import io.borough.verticles.storage.rocks.RocksLibrary;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;

/**
 * The cluster of a {@link BoroughTest}: its nodes, its clock, and the faults that concern more than one node.
 *
 * <p>A method that waits throws an {@link AssertionError} after {@link BoroughTest#timeoutSeconds}, whose message says
 * what is missing. Thread: the test's; the methods that inject a fault or wait block.
 */
public final class BoroughCluster {
  private static final Duration VIEW_WAIT = Duration.ofSeconds(1); // then a view may turn out to be removed
  private static final BoundedWait BEFORE_A_JUMP = new BoundedWait(Duration.ofSeconds(2));
  private static final int OPENING_TIMEOUTS = 5; // election timeouts in which all nodes open their groups

  private final ClusterPlan plan;
  private final BoundedWait waiter;
  private final Random random;
  private final Path folder;
  private final String name = "test-" + UUID.randomUUID(); // so that no other test's node is taken for one of these
  private final ActionLog actionLog = new ActionLog();
  private final TestClock clock = new TestClock(this);
  private final StrictMode strictMode;
  private final Runnable unwatchRecordings;
  private final Network network = new Network();
  private final Vertx clientVertx = Network.plainVertx();
  private final List<TestNode> nodes;
  private final Leaders leaders;
  private final Queue<Promise<Void>> repliesToLose = new ConcurrentLinkedQueue<>();
  private final Map<TestNode, Future<Void>> starts = new HashMap<>(); // the last start of each node
  private ClusterSeed seed; // this and all below are set by the start
  private ClientNode client;
  private ClusterFacade facade;
  private Borough borough;
  private RoutingTable routes; // the client's; null until it has started
  private boolean disturbed; // since the cluster was last settled for a test

  private BoroughCluster(ClusterPlan plan, Path folder) {
    this.plan = plan;
    this.folder = folder;
    this.waiter = new BoundedWait(plan.timeout());
    this.random = new Random(plan.seed());
    this.strictMode = new StrictMode(plan.settings());
    this.nodes = IntStream.range(0, plan.settings().nodes()).mapToObj(index -> new TestNode(this, index, network.add()))
        .toList();
    this.leaders = new Leaders(nodes, this::ring, waiter);
    this.unwatchRecordings = strictMode.watchRecordings(
        vertx -> vertx == clientVertx || nodes.stream().anyMatch(node -> node.runsOn(vertx)));
  }

  /** Starts a cluster and waits until it is settled. Leaves nothing behind when that fails. */
  static BoroughCluster start(ClusterPlan plan) {
    // Unpacks RocksDB beside the first steps. A failure recurs in the start of a node, which reports it.
    CompletableFuture.runAsync(RocksLibrary::prepare);
    BoroughCluster cluster;
    try {
      cluster = new BoroughCluster(plan, Files.createTempDirectory("borough-test"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    try {
      cluster.found();
      return cluster;
    } catch (Throwable e) { // also a checked exception of a @Configure method
      System.err.println("A cluster has not started. " + cluster.report());
      try {
        cluster.close();
      } catch (RuntimeException | AssertionError notClosed) {
        e.addSuppressed(notClosed);
      }
      throw e;
    }
  }

  /**
   * Returns the cluster as an application uses it. Calls go through a client node, which no fault ends. A deployment,
   * such as {@code deployService} or {@code turns}, is made on every data node, again after each restart, and lasts as
   * long as the cluster. Calls without options have the deadline of {@link BoroughTest#callSeconds}.
   *
   * @return the object that a parameter of the type {@link Borough} gets; it cannot be started or stopped, and closing
   *     it does nothing
   */
  public Borough borough() {
    return borough;
  }

  /**
   * Returns the cluster as a user calls it: {@code cluster.as("ada").service(Cart.class, "cart/ada")}.
   *
   * @param name as {@link Principal#of(String)} takes it
   * @return a {@link #borough()} whose requests and services have this principal
   */
  public Borough as(String name) {
    return as(Principal.of(name));
  }

  /**
   * Returns the cluster as a user with claims calls it.
   *
   * @param principal the user
   * @return a {@link #borough()} whose requests and services have this principal
   */
  public Borough as(Principal principal) {
    return facade.asBorough(principal);
  }

  /** {@return the clock of all nodes} */
  public TestClock clock() {
    return clock;
  }

  /** {@return all data nodes, also those that are down} */
  public List<TestNode> nodes() {
    return nodes;
  }

  /**
   * Returns a data node.
   *
   * @param index from 0
   * @return the node
   */
  public TestNode node(int index) {
    return nodes.get(index);
  }

  /**
   * Waits until a reachable node leads a partition's shard.
   *
   * @param partition any name
   * @return the node on which the partition's actor runs
   */
  public TestNode leaderOf(String partition) {
    return leaders.await(ring().shardOf(partition).shard()).node();
  }

  /**
   * Transfers the leadership of a partition's shard to a random other replica. That ends the shard's actors, and their
   * open turns run again. The cluster returns the leadership to the preferred node soon afterwards.
   *
   * @param partition any name
   * @return the new leader
   * @throws IllegalStateException when fewer than two replicas of the shard are reachable
   */
  public TestNode deposeLeaderOf(String partition) {
    RingShard row = ring().shardOf(partition);
    if (leaders.reachable(row).size() < 2) {
      throw new IllegalStateException("no other node can lead " + partition + ": use @BoroughTest(nodes = 3)");
    }
    Leader former = leaders.await(row.shard());
    List<TestNode> others = leaders.reachable(row).stream().filter(node -> node != former.node()).toList();
    TestNode next = others.get(random.nextInt(others.size()));
    record("depose " + former.node() + ", the leader of " + partition + ", for " + next);
    waiter.until("the transfer of a leadership", () -> {
      Leader now = leaders.await(row.shard());
      if (now.node() != next) {
        waiter.result("the transfer of a leadership", leaders.transfer(now, next));
      }
      return List.of();
    });
    return next;
  }

  /**
   * Rolls another version of the application over the cluster: {@link TestNode#restart(Function) restarts} one node
   * after the other with it. The roll ends at the first node that does not start, and throws its failure.
   *
   * @param deployments deploys that version on a node
   */
  public void roll(Function<Borough, ? extends Future<?>> deployments) {
    nodes.forEach(node -> node.restart(deployments));
  }

  /**
   * Loses one reply after its call has taken effect: the next reply to a request, whoever has sent it, or to a write of
   * {@link #borough()}. The caller's node notices a lost connection. It sends a write or a request to an actor again,
   * and fails a request to a handler with {@code CONNECTION_LOST}. Does not block.
   *
   * @return completes when the reply has been lost
   */
  public Future<@Nullable Void> loseNextReply() {
    Promise<Void> lost = Promise.promise();
    repliesToLose.add(lost);
    return lost.future();
  }

  /**
   * Waits until every shard has its leader and no replica is being moved. The preferred node leads where it is
   * reachable. Shards without a reachable majority are not awaited.
   */
  public void awaitSettled() {
    waiter.until("the cluster to settle", () -> {
      List<String> starting = unfinishedStarts();
      return !starting.isEmpty() || failedStart() != null ? starting
          : Stream.concat(leaders.settle(routes).stream(), unheardNodes()).toList();
    });
    TestNode failed = failedStart();
    if (failed != null) {
      throwRefusal();
      throw new IllegalStateException(failed + " has not started", starts.get(failed).cause());
    }
  }

  /**
   * Waits until no message or task is left, including those that they cause, and until the timers that are due have
   * run and the declared views have every write. Delayed messages that are not due, and dead letters, are not awaited.
   */
  public void awaitDrained() {
    awaitDrained(waiter.timeout());
  }

  /**
   * Waits as {@link #awaitDrained()} does, for another time than that of the annotation.
   *
   * @param timeout after which an {@link AssertionError} names what is stuck, and its last failure
   */
  public void awaitDrained(Duration timeout) {
    new BoundedWait(timeout).until("messages and tasks to drain", backlog(0, true)::poll);
    new BoundedWait(timeout).until("views to catch up", this::laggingViews);
  }

  private List<String> laggingViews() {
    Map<String, Future<Void>> waits = new TreeMap<>();
    for (AbstractNode node : callers()) {
      node.keptViews().forEach(name -> waits.computeIfAbsent(name, first -> node.view(name).awaitCurrent(VIEW_WAIT)));
    }
    return waits.values().stream()
        .map(wait -> waiter.result("a view", wait.<String>mapEmpty().otherwise(Throwable::getMessage)))
        .filter(Objects::nonNull).toList();
  }

  /**
   * Returns a source for the test's own random choices. A failure prints its seed, and {@code -Dborough.test.seed=N}
   * sets it. The seed also decides which nodes lead, but not the timing of threads.
   *
   * @return the same generator at each call
   */
  public Random random() {
    return random;
  }

  /**
   * Returns what the strict mode has found, and forgets it. Findings that a test does not take fail it at its end.
   *
   * @return a description of each finding, with advice
   */
  public List<String> takeFindings() {
    return strictMode.takeFindings();
  }

  /** {@return the seed and the faults so far, as a failed test prints them} */
  public String report() {
    return "Its seed: -D" + BoroughExtension.SEED + "=" + plan.seed() + ". " + actionLog;
  }

  /** Starts all nodes as replicas of all their shards, and the client. */
  private void found() {
    LogWriters.closeQuickly();
    openPorts(nodes);
    List<BoroughOptions> options = nodes.stream().map(this::optionsOf).toList();
    seed = ClusterSeed.create(options, random.nextInt(nodes.size()));
    nodes.forEach(node -> node.identify(seed.nodes().get(node.index())));
    client = new ClientNode(ClientNode.VertxSource.given(clientVertx), plan.configure(
        commonOptions().setRole(Role.CLIENT), null).setHttpPort(-1), Ticker.SYSTEM, clock.ofNodes());
    facade = new ClusterFacade(client, nodes, plan.callTimeoutMs());
    borough = facade.asBorough();
    Promise<Void> hasGroups = Promise.promise();
    awaitAll(nodes.stream().map(node -> start(node, options.get(node.index()), hasGroups.future())).toList());
    Future<Void> connected = client.start();
    long timeoutMs = waiter.timeout().toMillis();
    // Elections among groups that are still being opened would cost several rounds, and choose other leaders.
    setFirstElectionTimeouts(options, OPENING_TIMEOUTS);
    awaitAll(nodes.stream().map(node -> seed.openGroups(node.id(), node.messenger(), timeoutMs)).toList());
    setFirstElectionTimeouts(options, 1);
    hasGroups.complete(); // not before: a node in its ring would open its groups without their voters
    storeRing();
    awaitAll(List.copyOf(starts.values()));
    waiter.result("the start of the client", connected);
    routes = client.router().routes();
    client.messenger().loseReplies(reply -> (isOfRequest(reply) || isOfWrite(reply)) && loseReply());
    awaitSettled();
  }

  private void setFirstElectionTimeouts(List<BoroughOptions> options, int factor) {
    nodes.forEach(node -> node.controlled().raft()
        .setFirstElectionTimeout(factor * options.get(node.index()).getRaft().getElectionTimeoutMs()));
  }

  /** Elects the first leaders, and writes the ring into the system shard. */
  private void storeRing() {
    seed.ring().shards().forEach(row -> leaders.reachable(row).get(0).controlled().raft().electFirst(row.groupId()));
    waiter.until("the first ring", () -> {
      waiter.result("storing the ring", seed.storeRing(leaders.await(ShardId.SYSTEM).node().messenger()));
      return List.of();
    });
  }

  private void awaitAll(List<? extends Future<?>> steps) {
    waiter.result("the start of the nodes", Future.all(steps));
  }

  private void openPorts(List<TestNode> starting) {
    awaitAll(starting.stream().map(node -> node.host().open()).toList());
  }

  private BoroughOptions commonOptions() {
    return new BoroughOptions().setClusterName(name).setHost(Network.HOST)
        .setBase(nodes.stream().map(node -> node.host().address()).toList());
  }

  private BoroughOptions optionsOf(TestNode node) {
    return plan.configure(commonOptions().setDataDir(folder.resolve("node-" + node.index()).toString())
        .setAdvertisedPort(node.host().port()).setAdvertisedRaftPort(node.host().raftPort()), node);
  }

  /**
   * Begins the start of a node. Completes when the node is deployed, which needs no other node.
   *
   * @param mayEnter the node enters its ring when this has completed
   */
  private Future<Void> start(TestNode node, BoroughOptions options, Future<Void> mayEnter) {
    Promise<Void> deployed = Promise.promise();
    ControlledNode next =
        new ControlledNode(options, Ticker.SYSTEM, clock.ofNodes(), strictMode.wrapper(node::messenger));
    starts.put(node, node.start(next, () -> {
      node.messenger().loseReplies(reply -> isOfRequest(reply) && loseReply());
      return node.deploy(() -> plan.deploy(node).compose(declared -> facade.redeploy(node.borough())))
          .onSuccess(all -> deployed.tryComplete()).compose(all -> mayEnter);
    }).onFailure(deployed::tryFail));
    return deployed.future();
  }

  void restart(List<TestNode> down) {
    openPorts(down);
    try {
      awaitAll(down.stream().map(node -> start(node, optionsOf(node), Future.succeededFuture())).toList());
    } catch (RuntimeException e) {
      throwRefusal();
      throw e;
    }
    awaitSettled();
  }

  private void throwRefusal() {
    nodes.stream().filter(TestNode::isReachable).forEach(node -> node.throwIfRefused(starts.get(node)));
  }

  /** Returns what repeats on a node the deployments that the test makes from now on. */
  Function<Borough, Future<?>> laterDeployments() {
    return facade.fromNowOn();
  }

  /** Describes the reachable nodes that could enter the ring and have not; none when a start has failed. */
  private List<String> unfinishedStarts() {
    return failedStart() != null || !leaders.hasMajority(ring().shard(ShardId.SYSTEM)) ? List.of()
        : nodes.stream().filter(node -> node.isReachable() && !starts.get(node).isComplete())
            .map(node -> node + " has not entered the ring").toList();
  }

  /** Describes the started nodes whose patterns the client lacks. It would fail their reads without a retry. */
  private Stream<String> unheardNodes() {
    return nodes.stream().filter(node -> node.isReachable() && starts.get(node).succeeded()).filter(node -> {
      NodeAnnouncement own = node.controlled().borough().membership().self();
      NodeAnnouncement heard = client.membership().byBusId(own.busId());
      return heard == null || !heard.turns().equals(own.turns());
    }).map(node -> "the client has not heard which actors " + node + " has");
  }

  /** Returns a node that is meant to run and whose start has failed, or null. */
  private TestNode failedStart() {
    return nodes.stream().filter(node -> node.isReachable() && starts.get(node).failed()).findFirst().orElse(null);
  }

  private static boolean isOfRequest(WireMessage reply) {
    return reply instanceof HandlerReply || reply instanceof HandlerRefusal;
  }

  private static boolean isOfWrite(WireMessage reply) {
    return reply instanceof WriteReply written && written.revision() > 0 // 0 answers the opening of a session
        || reply instanceof BundleReply bundle && bundle.revisions().stream().anyMatch(revision -> revision > 0);
  }

  private boolean loseReply() {
    Promise<Void> lost = repliesToLose.poll();
    if (lost != null) {
      actionLog.add("lose a reply");
      lost.complete();
    }
    return lost != null;
  }

  /** Returns the client and the reachable nodes. */
  private List<AbstractNode> callers() {
    return Stream.concat(Stream.of(client),
        nodes.stream().filter(TestNode::isReachable).map(node -> node.controlled().borough())).toList();
  }

  Ring ring() {
    return routes == null ? seed.ring() : routes.ring();
  }

  BoundedWait waiter() {
    return waiter;
  }

  /** Notes a fault that is about to be injected. */
  void record(String fault) {
    BoundedWait.requireTestThread();
    disturbed = true;
    actionLog.add(fault);
  }

  /**
   * Lets the work of the present end before a jump of the clock, which also evicts what recognises a call's retries.
   * Calls and tasks may be waiting for the test, and so get a short time only.
   *
   * @return whether they have ended
   */
  boolean prepareJump() {
    Backlog all = backlog(0, false);
    boolean isIdle = BEFORE_A_JUMP.atMost(() ->
        callers().stream().allMatch(node -> node.router().openCalls() == 0) ? all.poll() : List.of("open calls"));
    if (!isIdle) {
      awaitDue(Long.MAX_VALUE);
    }
    return isIdle;
  }

  /** Waits for what is due, but not for attempts of tasks that were due before a time. */
  void awaitDue(long tasksFromMs) {
    waiter.until("what is due to run", backlog(tasksFromMs, false)::poll);
  }

  private Backlog backlog(long tasksFromMs, boolean awaitsRetries) {
    return new Backlog(leaders, client, waiter, clock, tasksFromMs, awaitsRetries);
  }

  /** Returns all nodes to service for the next test. */
  void undoFaults() {
    repliesToLose.clear();
    if (disturbed) {
      nodes.forEach(TestNode::reconnect);
      List<TestNode> down = nodes.stream().filter(TestNode::isDown).toList();
      down.forEach(node -> actionLog.add("restart " + node));
      restart(down);
      actionLog.add("the test has ended, and its faults are undone");
      disturbed = false;
    }
  }

  Path folder() {
    return folder;
  }

  /** Ends all nodes and their threads, and deletes their data. */
  void close() {
    unwatchRecordings.run();
    boolean interrupted = Thread.interrupted(); // by a test's timeout
    try {
      Assertions.assertAll("the end of the cluster", // takes each step, also after one that has failed
          () -> waiter.result("the stop of the client", clientVertx.close()),
          () -> waiter.result("the end of the nodes", Future.join(nodes.stream().map(TestNode::halt).toList())),
          () -> waiter.result("the end of the network", network.close()),
          () -> DurableFiles.delete(folder));
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
