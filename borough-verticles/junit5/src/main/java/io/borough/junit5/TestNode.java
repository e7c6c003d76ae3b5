package io.borough.junit5;

import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingNode;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.socket.SocketCarrier;
import io.borough.verticles.ControlledNode;
import io.borough.verticles.bus.SeparateEventLoops;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A data node of a {@link BoroughCluster}, and the faults that a test can inject into it. Its identity and its data
 * survive a crash.
 *
 * <p>A fault is in effect when its method returns. The other nodes may not have noticed it yet, and calls wait for the
 * next leader as they do in production. A method that does not fit the node's state throws {@link
 * IllegalStateException}.
 *
 * <p>Thread: the test's, for the methods that change the node. They block.
 */
public final class TestNode {
  private final BoroughCluster cluster;
  private final int index;
  private final Network.Host host;
  private volatile NodeId id;
  private volatile ControlledNode running; // null while the node is down
  private volatile Freeze freeze; // null unless the node is paused
  private volatile boolean isolated;
  private volatile Supplier<Future<?>> application; // deploys at a start; null for the cluster's own deployments
  private volatile Supplier<Future<?>> accepted; // the application of the last start that has succeeded

  TestNode(BoroughCluster cluster, int index, Network.Host host) {
    this.cluster = cluster;
    this.index = index;
    this.host = host;
  }

  /** {@return the node's place in {@link BoroughCluster#nodes()}, from 0} */
  public int index() {
    return index;
  }

  /**
   * Returns the node itself, for calls that begin on this node. Each start has another object.
   *
   * @return the running node, which the test must neither start nor stop
   */
  public Borough borough() {
    return controlled().borough();
  }

  /** {@return the Vert.x of the running node, which is closed when the node ends} */
  public Vertx vertx() {
    return messenger().context().owner();
  }

  boolean runsOn(Vertx vertx) {
    try {
      return vertx() == vertx;
    } catch (IllegalStateException | BoroughException e) { // the node is down, or has not started yet
      return false;
    }
  }

  /**
   * Returns the port of the node's gateway on 127.0.0.1, which {@link #isolate} does not cut off.
   *
   * @return the port; -1 unless a {@link Configure} method has set {@code httpPort}
   */
  public int httpPort() {
    return controlled().borough().router().routes().ring().node(id).httpPort();
  }

  /** {@return whether the node runs, and is neither paused nor isolated} */
  public boolean isReachable() {
    return running != null && freeze == null && !isolated;
  }

  /**
   * Ends the node as {@code kill -9} looks to the others: its connections and ports close, and it hands nothing over.
   * Unlike a killed process it then releases its threads and files, so verticles are stopped and actors deactivated.
   *
   * @return this node
   */
  public TestNode crash() {
    controlled();
    cluster.record("crash " + this);
    cluster.waiter().result("the crash of " + this, halt());
    return this;
  }

  /**
   * Stops the node as SIGTERM does: it finishes its requests and transfers its leaderships.
   *
   * @return this node
   */
  public TestNode stop() {
    require(isReachable(), "is down, paused or isolated");
    cluster.record("stop " + this);
    cluster.waiter().result("the stop of " + this, running.borough().stop().eventually(this::halt));
    return this;
  }

  /**
   * Starts the node from its data folder, with all its deployments. A running node is {@link #stop stopped} first.
   * Returns when the node is deployed, and the cluster is {@link BoroughCluster#awaitSettled settled} as far as the
   * other faults allow. So the nodes of a cluster that is down can be restarted one after the other.
   *
   * @return this node
   */
  public TestNode restart() {
    if (running != null) {
      stop();
    }
    cluster.record("restart " + this);
    cluster.restart(List.of(this));
    return this;
  }

  /**
   * Restarts the node with another version of the application, and otherwise as {@link #restart()} does. The node keeps
   * that version at later restarts, also in the tests that share the cluster.
   *
   * <p>When the start fails, as it does for a refused schema, this method throws the start's failure. The node is then
   * down, and {@link #restart()} starts it with its previous version. A node cannot finish its start without a
   * majority; the restart that brings the majority back then throws the failure.
   *
   * @param deployments is called as a {@link Deploy} method is. It replaces those methods, and what the test's {@link
   *     Borough} has deployed so far
   * @return this node
   */
  public TestNode restart(Function<Borough, ? extends Future<?>> deployments) {
    Objects.requireNonNull(deployments, "deployments");
    if (running != null) {
      stop();
    }
    cluster.record("restart " + this + " with other deployments");
    Function<Borough, Future<?>> later = cluster.laterDeployments();
    application = () -> Objects.requireNonNull(deployments.apply(borough()), "the deployments have returned null")
        .compose(deployed -> later.apply(borough()));
    cluster.restart(List.of(this));
    return this;
  }

  /**
   * Freezes the node as SIGSTOP does: its event loops, its Raft groups and its connections stand still. Code on a
   * worker or a virtual thread continues until it needs one of them.
   *
   * @return this node
   */
  public TestNode pause() {
    ControlledNode node = controlled();
    require(freeze == null, "is paused already");
    cluster.record("pause " + this);
    freeze = new Freeze();
    cluster.waiter().result("the pause of " + this, host.setCutOff(true).compose(cut -> freeze.begin(node)));
    return this;
  }

  /**
   * Ends a {@link #pause}. The node continues with what it believed before, and receives what was sent meanwhile.
   *
   * @return this node
   */
  public TestNode resume() {
    require(freeze != null, "is not paused");
    cluster.record("resume " + this);
    release();
    cluster.waiter().result("resuming " + this, host.setCutOff(isolated));
    return this;
  }

  /**
   * Cuts the node off from all other nodes and from clients, in both directions. It keeps running, and its connections
   * are silent but open.
   *
   * @return this node
   */
  public TestNode isolate() {
    controlled();
    require(!isolated, "is isolated already");
    cluster.record("isolate " + this);
    isolated = true;
    cluster.waiter().result("isolating " + this, host.setCutOff(true));
    return this;
  }

  /**
   * Ends an {@link #isolate isolation}. What was sent meanwhile arrives late.
   *
   * @return this node
   */
  public TestNode heal() {
    require(isolated, "is not isolated");
    cluster.record("heal " + this);
    isolated = false;
    cluster.waiter().result("healing " + this, host.setCutOff(freeze != null));
    return this;
  }

  @Override
  public String toString() {
    return "node " + index + (id == null ? "" : " (" + id + ")");
  }

  private void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalStateException(this + " " + otherwise);
    }
  }

  private void release() {
    if (freeze != null) {
      freeze.release();
      freeze = null;
    }
  }

  /** Ends a pause and an isolation. */
  void reconnect() {
    if (freeze != null) {
      resume();
    }
    if (isolated) {
      heal();
    }
  }

  ControlledNode controlled() {
    ControlledNode node = running;
    require(node != null, "is down");
    return node;
  }

  FrameMessenger messenger() {
    return controlled().borough().messenger();
  }

  Network.Host host() {
    return host;
  }

  NodeId id() {
    return id;
  }

  boolean isDown() {
    return running == null;
  }

  void identify(RingNode row) {
    id = row.nodeId();
    host.setPeerId(row.peerId());
  }

  /**
   * Starts the node behind its open ports.
   *
   * @param deployments called when the node is reachable; the node enters its ring when its future has completed
   */
  Future<Void> start(ControlledNode node, Supplier<Future<?>> deployments) {
    running = node;
    Supplier<Future<?>> starting = application;
    return node.borough().start(() -> host
        .forwardTo(((SocketCarrier) messenger().carrier()).port(), node.raft().port())
        .transform(forwarding -> Future.<Void>future(moved -> applicationContext().runOnContext(moved::complete)))
        .compose(reachable -> deployments.get()))
        .map(started -> {
          accepted = starting;
          return null;
        });
  }

  /** Deploys what a restart has given this node, or else the cluster's own deployments. */
  Future<?> deploy(Supplier<Future<?>> ofCluster) {
    return Objects.requireNonNullElse(application, ofCluster).get();
  }

  /** Ends a node whose start with other deployments has failed, and throws that failure. Otherwise does nothing. */
  void throwIfRefused(Future<Void> start) {
    if (start.failed() && application != accepted) {
      application = accepted;
      cluster.waiter().result("the end of " + this, halt());
      cluster.waiter().result("the start of " + this, start);
    }
  }

  /** Returns a new context on which the application holds up no part of the node. */
  private Context applicationContext() {
    return SeparateEventLoops.forHandlers(() -> CallerContext.ofNode(vertx()));
  }

  /** Closes the node's connections, and then the node if it runs. */
  Future<Void> halt() {
    ControlledNode node = running;
    running = null;
    isolated = false;
    return host.close().transform(closed -> {
      release();
      return node == null ? Future.succeededFuture() : node.halt();
    });
  }
}
