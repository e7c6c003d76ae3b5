package io.borough.verticles.simulation.cluster;

import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.error.Failures;
import io.borough.impl.node.AbstractNode;
import io.borough.impl.node.ClientNode;
import io.borough.impl.stream.StreamTransport;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingNode;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.info.NodeState;
import io.borough.options.BoroughOptions;
import io.borough.verticles.NodeProvider;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.shard.ShardService;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.loop.World;
import io.borough.verticles.storage.RocksStores;
import io.borough.verticles.storage.feed.history.FeedLogs;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A data node or a client over all its lives; its parts are those of the last one. No method runs the world, so each
 * may be called from a task. The returned futures complete outside of every node, also when the life ends first.
 */
public final class SimulatedNode {
  private static final Pattern MISADDRESSED = Pattern.compile(
      "must wait for its reply|has no reply|never sent from one node|only from a data node|leads the system shard");

  private final SimulatedCluster cluster;
  private final World world;
  private final String name;
  private final int port;
  private final Set<Runnable> calls = new LinkedHashSet<>(); // each fails an open call
  private Life life;
  private SimulatedMachine machine;
  private AbstractNode borough;
  private Context application;
  private Future<Void> started;
  private Promise<Void> ended;
  private NodeId nodeId;
  private int lives;
  private long skewMs;
  private boolean wasSkewed;
  private boolean stopping;
  private boolean wasStopped;
  private boolean hasPower;
  private boolean hasLeft;
  private boolean keepsFeedFiles;

  /** Creates a node that does not run. The port, which is 0 for a client, only names it in the ring. */
  SimulatedNode(SimulatedCluster cluster, String name, int port) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.name = name;
    this.port = port;
  }

  /** Begins a new life on the same folder. A start that fails ends that life. */
  public Future<Void> start() {
    if (isAlive()) {
      throw new IllegalStateException(name + " runs already");
    }
    trace("starts");
    lives++;
    stopping = false;
    hasPower = true;
    life = world.start(name);
    life.skew(skewMs);
    application = CallerContext.ofNode(vertx());
    BoroughOptions options = cluster.optionsOf(this);
    keepsFeedFiles = options.getFeed().getHistoryBytes() > 0;
    machine = new SimulatedMachine(life, options, new MemoryCarrier(cluster.network(), world.trace(), this),
        cluster.logs(), cluster.target(), cluster.runningRelease());
    borough = isClient() ? new ClientNode(machine, options.validate(), life.ticker(), life.clock())
        : NodeProvider.dataNode(vertx(), options, machine, life.ticker(), life.clock());
    borough.exceptionHandler(world::fail).leftHandler(left -> {
      hasLeft = true;
      exit("has left");
    });
    ended = Promise.promise();
    Future<Void> end = ended.future();
    started = call(node -> (isClient() ? node.start() : node.start(() -> cluster.deploy(this)))
        .onSuccess(up -> trace("is up"))
        .onSuccess(up -> messenger().refusals().onRefusal(this::refused))
        .onFailure(cause -> {
          hasLeft |= Failures.of(cause).code() == ErrorCode.NODE_LEFT;
          world.trace().note(name, cause.toString());
          exit("has not started: " + Failures.of(cause).code());
        }), ErrorCode.STOPPED).recover(cause -> end.compose(over -> Future.failedFuture(cause)));
    return started;
  }

  /** A sender may be of another cluster for a while, but a message of the wrong kind is always a bug. */
  private void refused(String sender, String why) {
    if (why != null && MISADDRESSED.matcher(why).find()) {
      world.fail(new AssertionError(name + " has refused a message of " + sender + ": " + why));
    }
  }

  /** Ends the life between two tasks. The seed says whether its connections are reset, or only fall silent. */
  public void crash() {
    if (isAlive()) {
      hasPower = world.random().nextInt(4) > 0;
      end(hasPower ? "crashes" : "loses its power");
      loseWindows();
    }
  }

  /** The end of a life closes its stores, which save their windows. A process that is killed does not. */
  private void loseWindows() {
    if (keepsFeedFiles || Files.notExists(folder())) {
      return;
    }
    try (Stream<Path> files = Files.walk(folder())) {
      for (Path saved : files.filter(file -> file.endsWith(FeedLogs.FOLDER)).toList()) {
        DurableFiles.delete(saved);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stops the node as an application does, and then ends its life. */
  public Future<Void> stop() {
    trace("stops");
    stopping = true;
    wasStopped = true;
    Future<Void> end = ended.future();
    return call(node -> node.stop().onComplete(stopped -> exit("has stopped"))).compose(stopped -> end);
  }

  /** Has the node leave its ring, and then ends its life. */
  public Future<Void> leave() {
    trace("leaves");
    Future<Void> end = ended.future();
    return call(Borough::leave).compose(left -> end);
  }

  public void pause() {
    life.pause();
  }

  public void resume() {
    life.resume();
  }

  /** Sets how far the wall clock is ahead, in this life and in later ones. */
  public void skew(long ms) {
    skewMs = ms;
    wasSkewed |= ms != 0;
    life.skew(ms);
  }

  /** Runs a call on the application's context. Fails with {@code CONNECTION_LOST} when the life ends first. */
  public <T> Future<T> call(Function<Borough, Future<T>> call) {
    return call(call, ErrorCode.CONNECTION_LOST);
  }

  private <T> Future<T> call(Function<Borough, Future<T>> call, ErrorCode ifEnded) {
    if (!isAlive()) {
      return Future.failedFuture(ErrorCode.NOT_STARTED.failure(name + " does not run"));
    }
    Promise<T> result = Promise.promise();
    Runnable abandon = () -> result.fail(ifEnded.failure("the process of " + name + " has ended"));
    calls.add(abandon);
    application.runOnContext(now -> call.apply(borough).onComplete(done -> {
      if (calls.remove(abandon)) {
        world.after(0, () -> result.handle(done));
      }
    }));
    return result.future();
  }

  /** Ends the life from one of its own tasks, after the application has seen what has completed. */
  private void exit(String why) {
    Life ending = life;
    application.runOnContext(seen -> world.betweenTasks(() -> {
      if (ending.isAlive()) {
        end(why);
      }
    }));
  }

  private void end(String why) {
    trace(why);
    release();
    calls.forEach(abandon -> world.after(0, abandon));
    calls.clear();
    world.after(0, ended::complete);
  }

  void release() {
    life.kill();
    machine.releaseAll();
  }

  private void trace(String event) {
    world.trace().add(name, event);
  }

  public String name() {
    return name;
  }

  /** Returns the node's id, or null until its first start has opened its folder. */
  public NodeId nodeId() {
    if (nodeId == null && borough.nodeId() != null) {
      nodeId = new NodeId(borough.nodeId());
    }
    return nodeId;
  }

  public Path folder() {
    return cluster.folder().resolve(name);
  }

  public Life life() {
    return life;
  }

  public int lives() {
    return lives;
  }

  public Future<Void> started() {
    return started;
  }

  public Borough borough() {
    return borough;
  }

  public Vertx vertx() {
    return life.vertx();
  }

  public FrameMessenger messenger() {
    return borough.messenger();
  }

  public StreamTransport streams() {
    return borough.streams();
  }

  public RoutingTable routes() {
    return borough.router().routes();
  }

  public RocksStores stores() {
    return machine.stores();
  }

  public ShardService shards() {
    return machine.host().shards();
  }

  public boolean isAlive() {
    return life != null && life.isAlive();
  }

  /** Returns whether the node has started and is not stopping. It may be paused or cut off. */
  public boolean isUp() {
    try {
      return isAlive() && started.succeeded() && !stopping && routes().ring() != null;
    } catch (BoroughException stopped) { // by itself, as a node does that has left
      return false;
    }
  }

  /** Returns whether a node that {@link #isUp} knows that it has left. It serves for a moment, and then stops. */
  public boolean isAboutToStop() {
    RingNode row = isClient() ? null : routes().ring().node(nodeId());
    return row != null && row.state() == NodeState.LEFT;
  }

  public boolean isPaused() {
    return isAlive() && life.isPaused();
  }

  /** Returns whether the wall clock was ever wrong. */
  public boolean wasSkewed() {
    return wasSkewed;
  }

  /** Returns whether one of its lives has ended by a stop, which saves the windows of feeds for the next. */
  public boolean wasStopped() {
    return wasStopped;
  }

  public boolean hasLeft() {
    return hasLeft;
  }

  boolean hasPower() {
    return hasPower;
  }

  boolean isClient() {
    return port == 0;
  }

  int port() {
    return port;
  }

  @Override
  public String toString() {
    return name;
  }
}
