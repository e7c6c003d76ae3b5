package io.borough.verticles.raft;

import io.borough.verticles.FakeBus;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.JvmPauseMonitor;

/**
 * Keeps Ratis's timers on one node from deposing a leader that runs, however long the machine stalls. A follower stands
 * after its timeout only when no node of its bus leads the group, and a leader steps down neither for silent followers
 * nor after a pause of the JVM. All intervals keep their lengths, and elections that Borough starts take place.
 *
 * <p>Thread: any.
 */
final class ElectionTimers {
  private static final Set<ElectionTimers> RUNNING = ConcurrentHashMap.newKeySet();

  private final FakeBus bus;
  private final Set<RaftServer.Division> replicas = ConcurrentHashMap.newKeySet();
  private volatile RaftServer server;
  private volatile boolean deposable;
  private volatile boolean stopped;

  static { // no replica stands before its start is complete
    CodeInjectionForTesting.put("RaftServerImpl.startComplete", (peerId, none, role) -> {
      RUNNING.stream().filter(node -> node.server.getId().equals(peerId)).forEach(ElectionTimers::holdNewReplicas);
      return false;
    });
  }

  ElectionTimers(FakeBus bus) {
    this.bus = bus;
  }

  /** Takes over the timers of a server that has no group yet. */
  void begin(RaftServer started) {
    server = started;
    ((JvmPauseMonitor) get(started, "pauseMonitor")).stop();
    RUNNING.add(this);
  }

  /** Leaves the groups of a node that stops to the other nodes. */
  void end() {
    RUNNING.remove(this);
    replicas.clear();
  }

  /** Sets whether the timers of all nodes may end this node's leaderships, as in production. */
  void setDeposable(boolean deposable) {
    this.deposable = deposable;
  }

  boolean isDeposable() {
    return deposable;
  }

  /** Keeps this node from standing after a timeout even in a group without a leader. */
  void stop() {
    stopped = true;
  }

  private void holdNewReplicas() {
    for (RaftGroupId group : server.getGroupIds()) {
      try {
        RaftServer.Division replica = server.getDivision(group);
        if (replicas.add(replica)) {
          hold(replica);
        }
      } catch (IOException e) {
        // another group, which has just been closed or has failed to open
      }
    }
  }

  private void hold(RaftServer.Division replica) {
    RaftGroupId group = replica.getMemberId().getGroupId();
    set(get(replica, "leaderElectionMetrics"), "timeoutCount",
        failingWhile(() -> stopped || RUNNING.stream().anyMatch(node -> node.bus == bus && node.keeps(group))));
    DivisionProperties real = replica.properties();
    set(replica, "divisionProperties", Proxy.newProxyInstance(getClass().getClassLoader(),
        new Class<?>[] {DivisionProperties.class}, (proxy, method, arguments) ->
            method.getName().equals("maxRpcTimeoutMs") && !deposable && isCheckingLeadership()
                ? Integer.MAX_VALUE : method.invoke(real, arguments)));
  }

  private boolean keeps(RaftGroupId group) {
    return !deposable && replicas.stream().anyMatch(replica -> replica.getMemberId().getGroupId().equals(group)
        && replica.getInfo().isAlive() && replica.getInfo().isLeader());
  }

  /** The maximal timeout also paces the leader's other work, so only this check may see a longer one. */
  private static boolean isCheckingLeadership() {
    return StackWalker.getInstance().walk(frames ->
        frames.anyMatch(frame -> frame.getMethodName().equals("checkLeadership")));
  }

  /** A follower counts its timeout just before it stands, and begins to wait anew when that fails. */
  private static LongCounter failingWhile(BooleanSupplier held) {
    return (LongCounter) Proxy.newProxyInstance(ElectionTimers.class.getClassLoader(),
        new Class<?>[] {LongCounter.class}, (proxy, method, arguments) -> {
          if (held.getAsBoolean()) {
            throw new IllegalStateException("the test holds this election back");
          }
          return null;
        });
  }

  private static Object get(Object owner, String name) {
    try {
      return field(owner, name).get(owner);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of Ratis times its elections in another way", e);
    }
  }

  private static void set(Object owner, String name, Object value) {
    try {
      field(owner, name).set(owner, value);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of Ratis times its elections in another way", e);
    }
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
