package io.borough.impl.transport.bus;

import io.borough.impl.log.EscapingLog;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Keeps the hosts and ports of the members in the cluster manager. Nobody can connect to a member without its entry,
 * not even to reply. A member keeps its address for life, so any member that has seen the entry can put it back.
 *
 * <p>Thread: the given context. One check of each kind at a time; a later one retries after a failure.
 */
final class MemberAddresses {
  private static final int MAX_REMEMBERED = 1_000;

  private final Context context;
  private final ClusterManagerMembers cluster;
  private final EscapingLog log;
  // By the member's id, also of members that have left and may return. Only the check of the others uses it.
  private final Map<String, Object> remembered = new LinkedHashMap<>(16, 0.75f, true);
  private Future<?> ownCheck = Future.succeededFuture();
  private Future<?> othersCheck = Future.succeededFuture();

  MemberAddresses(Context context, ClusterManagerMembers cluster, EscapingLog log) {
    this.context = context;
    this.cluster = cluster;
    this.log = log;
  }

  void checkOwn() {
    if (ownCheck.isComplete()) {
      ownCheck = cluster.ownInfo(context).recover(absent -> cluster.publishOwnInfo(context)
          .onSuccess(done -> log.warn(
              "The cluster manager had lost this node's address (" + absent + "); it was published again"))
          .mapEmpty());
    }
  }

  /** Does for the other members what those without Borough cannot do for themselves. */
  void checkOthers(Set<String> members) {
    if (othersCheck.isComplete() && cluster.isHazelcast() && members.size() > 1) {
      othersCheck = context.executeBlocking(() -> {
        Map<String, Object> entries = cluster.hazelcastAddresses();
        members.stream().filter(each -> !each.equals(cluster.ownNodeId())).forEach(each -> restore(entries, each));
        return null;
      }, false);
    }
  }

  private void restore(Map<String, Object> entries, String member) {
    Object entry = entries.get(member);
    if (entry != null) {
      remembered.put(member, entry);
      if (remembered.size() > MAX_REMEMBERED) {
        remembered.remove(remembered.keySet().iterator().next());
      }
    } else if (remembered.containsKey(member) && cluster.nodes().contains(member)) {
      entries.putIfAbsent(member, remembered.get(member));
    }
  }
}
