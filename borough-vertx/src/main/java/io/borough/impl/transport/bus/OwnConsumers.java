package io.borough.impl.transport.bus;

import io.borough.impl.reflect.VertxMember;
import io.vertx.core.Future;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.impl.HandlerHolder;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * The consumers of one Vert.x that other members should reach, whoever has registered them and when. They are read from
 * the bus's own table, so an unregistered one is never among them.
 *
 * <p>Where that table is closed, only the {@linkplain #name named} addresses are known. Thread: any.
 */
final class OwnConsumers {
  private final ClusterManagerMembers cluster;
  private final Map<?, ?> handlers; // null when the table is closed
  private final BiPredicate<String, RegistrationInfo> isWithdrawn;
  private final Map<String, List<RegistrationInfo>> named = new ConcurrentHashMap<>(); // with the entries found last

  /**
   * Finds the consumers of a bus.
   *
   * @param isWithdrawn says whether a consumer is kept from the cluster on purpose
   */
  OwnConsumers(EventBus bus, ClusterManagerMembers cluster, BiPredicate<String, RegistrationInfo> isWithdrawn) {
    this.cluster = cluster;
    this.handlers = VertxMember.BUS_HANDLERS.read(bus) instanceof Map<?, ?> found ? found : null;
    this.isWithdrawn = isWithdrawn;
  }

  /** Says that an address has a consumer until the returned task is run. */
  Runnable name(String address) {
    named.putIfAbsent(address, List.of());
    return () -> named.remove(address);
  }

  /** Notes the cluster manager's entries of an address, which stand in for a closed table. */
  void remember(String address, List<RegistrationInfo> entries) {
    List<RegistrationInfo> own = entries.stream().filter(cluster::isOwnConsumer).toList();
    named.computeIfPresent(address, (same, former) -> own.isEmpty() ? former : own);
  }

  List<String> named() {
    return List.copyOf(named.keySet());
  }

  List<String> addresses() {
    return handlers == null ? named()
        : handlers.keySet().stream().map(String.class::cast).filter(each -> !registered(each).isEmpty()).toList();
  }

  /** Returns the consumers whose registration has ended. Hazelcast's manager keeps one that has failed, too. */
  List<RegistrationInfo> registered(String address) {
    return handlers == null ? named.getOrDefault(address, List.of())
        : consumers(address, cluster.isHazelcast() ? Future::isComplete : Future::succeeded);
  }

  /** Returns a test of whether an entry of this Vert.x has a consumer now, or may have one. */
  Predicate<RegistrationInfo> existing(String address) {
    return handlers == null ? cluster::isOwnConsumer : new HashSet<>(consumers(address, any -> true))::contains;
  }

  private List<RegistrationInfo> consumers(String address, Predicate<Future<Void>> registration) {
    List<RegistrationInfo> found = new ArrayList<>();
    if (handlers.get(address) instanceof Iterable<?> holders) {
      for (Object each : holders) {
        if (each instanceof HandlerHolder<?> holder && !holder.isLocalOnly()
            && holder.getHandler() instanceof MessageConsumer<?> consumer // and no sender that waits for a reply
            && registration.test(consumer.completion())) {
          found.add(new RegistrationInfo(cluster.ownNodeId(), holder.getSeq(), false));
        }
      }
    }
    found.removeIf(entry -> isWithdrawn.test(address, entry));
    return found;
  }
}
