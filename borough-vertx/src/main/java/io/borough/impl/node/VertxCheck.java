package io.borough.impl.node;

import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.reflect.VertxMember;
import io.borough.impl.transport.bus.HazelcastMember;
import io.borough.impl.transport.bus.OverHazelcast;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.NodeInfo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;

/**
 * Reads the {@link VertxFacts} of an application's clustered Vert.x whenever its members have changed, and logs each of
 * their sentences once.
 *
 * <p>Thread: a context of its own, and a worker for each reading; any thread may ask for the facts.
 */
public final class VertxCheck {
  private static final EscapingLog LOG = new EscapingLog(VertxCheck.class);
  private static final long CHECK_MS = 2_000;

  private final LogLimiter lines = LogLimiter.inTotal(10);
  private volatile VertxFacts facts = VertxFacts.NONE;
  private volatile boolean closed;
  private Set<String> read = Set.of(); // the members at the last reading

  /** Returns the last facts. */
  public VertxFacts facts() {
    return facts;
  }

  /**
   * Checks a Vert.x until the resources close, if it is clustered.
   *
   * @param who such as "node a"
   */
  public void begin(Vertx vertx, String who, ResourceStack resources) {
    if (vertx.isClustered()) {
      resources.add(() -> {
        closed = true;
        return Future.succeededFuture();
      });
      Context context = CallerContext.ofNode(vertx);
      context.runOnContext(now -> check(context, who));
    }
  }

  private void check(Context context, String who) {
    if (closed) {
      return;
    }
    ClusterManager manager = Contexts.clusterManager(context.owner());
    Future.<Set<String>>future(listed -> listed.complete(Set.copyOf(manager.getNodes()))) // throws during a merge
        .compose(members -> members.equals(read) ? Future.succeededFuture()
            : read(context, manager, members).onSuccess(found -> {
              read = members;
              facts = found;
              found.all(who).stream().filter(lines::allowsDistinct).forEach(LOG::warn);
            }))
        .onComplete(ended -> checkLater(context, who));
  }

  private void checkLater(Context context, String who) {
    try {
      Contexts.setTimer(context, CHECK_MS, timer -> check(context, who));
    } catch (RejectedExecutionException e) { // the Vert.x was closed
      closed = true;
    }
  }

  private static Future<VertxFacts> read(Context context, ClusterManager manager, Set<String> members) {
    HazelcastMember hazelcast = new HazelcastMember(manager);
    return context.executeBlocking(hazelcast::members, false)
        .compose(known -> known.isEmpty() ? busesOf(context, manager, members) : Future.succeededFuture(known))
        .compose(addresses -> context.executeBlocking(() -> {
          Map<String, InetAddress> remote = new HashMap<>(addresses);
          remote.remove(manager.getNodeId());
          InetAddress own = addresses.get(manager.getNodeId());
          remote.values().removeIf(address -> address.equals(own) || isOfThisMachine(address));
          EventBusOptions bus = manager instanceof OverHazelcast ? null // its transport closes dead connections
              : (EventBusOptions) VertxMember.BUS_OPTIONS.read(context.owner().eventBus());
          return new VertxFacts(remote, addressOf(manager.getNodeInfo()), own, bus,
              hazelcast.number(VertxFacts.HEARTBEAT, 5),
              hazelcast.number(HazelcastMember.SILENCE, HazelcastMember.DEFAULT_SILENCE_SECONDS));
        }, false));
  }

  /** Returns the addresses of the members' event buses, which are all that another cluster manager tells. */
  private static Future<Map<String, InetAddress>> busesOf(Context context, ClusterManager manager,
      Set<String> members) {
    Map<String, Future<NodeInfo>> infos = new HashMap<>();
    for (String member : members) {
      Promise<NodeInfo> info = Contexts.promise(context);
      manager.getNodeInfo(member, info);
      infos.put(member, info.future());
    }
    return Future.all(List.copyOf(infos.values())).compose(all -> context.executeBlocking(() -> {
      Map<String, InetAddress> addresses = new HashMap<>();
      infos.forEach((member, info) -> addresses.compute(member, (same, none) -> addressOf(info.result())));
      return addresses;
    }, false));
  }

  private static InetAddress addressOf(NodeInfo info) {
    try {
      return info == null ? null : InetAddress.getByName(info.host());
    } catch (IOException e) { // other machines may know the name
      return null;
    }
  }

  /** Returns whether an address is one of this machine, or may be. Blocks. */
  public static boolean isOfThisMachine(InetAddress address) {
    try {
      return address.isLoopbackAddress() || address.isAnyLocalAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (IOException e) {
      return true;
    }
  }
}
