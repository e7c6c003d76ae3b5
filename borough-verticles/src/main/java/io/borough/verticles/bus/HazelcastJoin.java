package io.borough.verticles.bus;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.Config;
import com.hazelcast.config.ListenerConfig;
import com.hazelcast.config.TcpIpConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import com.hazelcast.core.LifecycleListener;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.HazelcastInstanceImpl;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.internal.cluster.impl.TcpIpJoiner;
import io.borough.verticles.logging.EscapingLogger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Tells Hazelcast whom to join, and spares its start most of the waits of joining.
 *
 * <p>Hazelcast's joiner works in rounds. In a round it asks the other members for their master once a second. After a
 * round without a master, the connected member with the lowest hash asks all others for their consent, and becomes the
 * master. Members that start together would so wait for three seconds. The joiner calls {@link
 * #getConnectionTimeoutSeconds} before each round, and this class uses the first two calls:
 *
 * <ol>
 *   <li>It connects to the other members, and skips the round, so that the consent is asked for at once. A master
 *       and its members refuse it. No question is sent before, because a refusal makes the joiner forget the answer.
 *   <li>It asks for the master ten times a second.
 * </ol>
 *
 * <p>The start then waits up to a second for the connected members to join too. The first use of a map assigns
 * Hazelcast's partitions, and each member that joins later costs a migration of them.
 *
 * <p>Hazelcast alone decides who becomes the master. A member that is not in its own list skips no round: the others
 * may not know it, and would not ask for its consent. A member that restarts first asks for the master for half a
 * second. It may have been the master, to whose address the others consent until its question shows them the restart.
 *
 * <p>Thread: the one that starts Hazelcast, which may block. Any thread of Hazelcast may call {@link #getMembers}.
 */
final class HazelcastJoin extends TcpIpConfig implements LifecycleListener, HazelcastInstanceAware {
  private static final Logger LOG = EscapingLogger.of(HazelcastJoin.class);
  private static final int ROUND_SECONDS = 2;
  private static final long POLL_MS = 20;
  private static final int POLLS_A_SECOND = 50;
  private static final int POLLS_A_QUESTION = 5;

  private final String own;
  private final Supplier<List<String>> peers;
  private volatile boolean restarts; // whether an earlier member had this address
  private volatile boolean listed; // whether the peers include this member
  private volatile HazelcastInstance starting; // null when the start needs no more help
  private int rounds; // of this start
  private volatile long voters; // the members that were connected when this one skipped a round

  private HazelcastJoin(String own, boolean restarts, Supplier<List<String>> peers) {
    this.own = own;
    this.restarts = restarts;
    this.peers = peers;
  }

  /**
   * Makes the members of a configuration join by TCP.
   *
   * @param own host:port at which the others reach this member
   * @param restarts whether this node had the same address at its last start
   * @param peers returns host:port of the members with resolved hosts, among them {@code own} if the others know it
   */
  static void configure(Config config, String own, boolean restarts, Supplier<List<String>> peers) {
    HazelcastJoin join = new HazelcastJoin(own, restarts, peers);
    config.getAdvancedNetworkConfig().getJoin().setTcpIpConfig(join.setEnabled(true));
    config.addListenerConfig(new ListenerConfig(join));
  }

  /**
   * Resolves the members each time Hazelcast reads them: when it joins, and when it searches for missing members.
   * Hazelcast itself would use one address of a name.
   */
  @Override
  public List<String> getMembers() {
    List<String> members = new ArrayList<>(peers.get());
    listed = members.contains(own);
    members.add(own);
    return members;
  }

  @Override
  public void setHazelcastInstance(HazelcastInstance instance) {
    rounds = 0;
    voters = 0;
    starting = instance;
  }

  @Override
  public void stateChanged(LifecycleEvent event) {
    HazelcastInstance instance = starting;
    if (instance == null || event.getState() == LifecycleState.STARTING) {
      return;
    }
    starting = null;
    restarts = true; // when this configuration is used again
    try {
      for (int poll = 0; poll < POLLS_A_SECOND && event.getState() == LifecycleState.STARTED
          && instance.getCluster().getMembers().size() <= voters; poll++) {
        Thread.sleep(POLL_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns how long the joiner's next round lasts. Blocks during a start, as the class describes. */
  @Override
  public int getConnectionTimeoutSeconds() {
    try {
      return starting instanceof HazelcastInstanceImpl instance && ++rounds <= 2 ? beforeRound(instance.node)
          : ROUND_SECONDS;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | LinkageError e) { // a peer is this member under another address, or another Hazelcast
      LOG.debug("Hazelcast joins at its own pace", e);
    }
    starting = null;
    return ROUND_SECONDS;
  }

  private int beforeRound(Node node) throws InterruptedException {
    Collection<Address> others = ((TcpIpJoiner) node.getJoiner()).getFilteredPossibleAddresses();
    if (others.isEmpty() || rounds == 1 && listed && connectToAll(node, others) && !rejoins(node, others)) {
      voters = others.stream().filter(other -> !node.getJoiner().isBlacklisted(other)).count();
      return 0;
    }
    rounds = 2;
    askOften(node, others, ROUND_SECONDS * POLLS_A_SECOND);
    return 1; // without a master, a last question of the joiner's own
  }

  /** Returns whether, within a second, each of the others is connected or has refused the connection. */
  private static boolean connectToAll(Node node, Collection<Address> others) throws InterruptedException {
    for (int poll = 0; poll < POLLS_A_SECOND; poll++) {
      if (others.stream().filter(other -> !node.getJoiner().isBlacklisted(other) && !connect(node, other))
          .toList().isEmpty()) { // not noneMatch, which would connect to one after the other
        return true;
      }
      Thread.sleep(POLL_MS);
    }
    return false;
  }

  /** Returns whether this member restarts, and learns of a master within half a second. */
  private boolean rejoins(Node node, Collection<Address> others) throws InterruptedException {
    if (!restarts) {
      return false;
    }
    askOften(node, others, POLLS_A_SECOND / 2);
    return node.getClusterService().getMasterAddress() != null;
  }

  /** Asks until this member has joined, for so many polls at most, and for one second while nobody can be reached. */
  private static void askOften(Node node, Collection<Address> others, int polls) throws InterruptedException {
    ClusterServiceImpl cluster = node.getClusterService();
    Set<Address> asked = new HashSet<>();
    for (int poll = 0; poll < polls && node.isRunning() && !cluster.isJoined(); poll++) {
      if (poll >= POLLS_A_SECOND && others.stream().allMatch(node.getJoiner()::isBlacklisted)) {
        return;
      }
      boolean again = poll % POLLS_A_QUESTION == 0;
      Address master = cluster.getMasterAddress();
      if (master == null) {
        for (Address other : others) {
          if ((again || !node.getJoiner().isBlacklisted(other)) && connect(node, other)
              && (asked.add(other) || again)) {
            cluster.getClusterJoinManager().sendMasterQuestion(other); // the answer makes Hazelcast ask to join
          }
        }
      } else if (again) {
        cluster.getClusterJoinManager().sendJoinRequest(master); // it ignores requests while it adds another member
      }
      cluster.blockOnJoin(POLL_MS);
    }
  }

  /** Returns whether there is a connection to a member, and otherwise begins one. */
  private static boolean connect(Node node, Address other) {
    return node.getServer().getConnectionManager(EndpointQualifier.MEMBER).getOrConnect(other, true) != null;
  }
}
