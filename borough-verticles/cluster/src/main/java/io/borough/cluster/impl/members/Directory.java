package io.borough.cluster.impl.members;

import io.borough.Change;
import io.borough.KeyRange;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * One member's copy of the partition, and which members it believes in. A registration counts only while its node is
 * believed, so nothing depends on survivors that delete for the dead.
 *
 * <p>The member's own registrations do not come from the feed: they count at once, and also while its entry has lapsed.
 */
final class Directory {
  private final String self;
  private final Map<String, Buffer> entries = new HashMap<>(); // of the members that the partition has
  private final Map<String, Buffer> believed = new HashMap<>(); // those, and lapsed ones that may come back
  private final Map<String, Map<RegistrationInfo, String>> byNode = new HashMap<>();
  private final Map<String, Set<RegistrationInfo>> byAddress = new HashMap<>();
  private final Set<String> departed = new HashSet<>(); // those that have left orderly since the last settle
  private Set<String> changed = new LinkedHashSet<>();
  private Set<RegistrationInfo> unseen; // by the snapshot that is being read; otherwise null

  Directory(String self) {
    this.self = self;
  }

  /** Applies an item of the feed. Call {@link #settle} when a write or a snapshot is whole. */
  void apply(Change change) {
    switch (change.kind()) {
      case PUT -> put(change.key(), change.value());
      case DELETE -> remove(change.key(), true);
      case EXPIRED -> remove(change.key(), false);
      case CLEAR -> clear(change.range());
      case DROPPED -> clear(KeyRange.all());
      case SNAPSHOT_BEGIN -> {
        entries.clear();
        unseen = new HashSet<>(ofOthers(registration -> true));
      }
      case SNAPSHOT_END -> {
        unseen.forEach(this::unregister);
        unseen = null;
      }
      default -> { } // other marks say nothing about entries
    }
  }

  /**
   * Decides which members are believed.
   *
   * @param doubting whether an entry may have lapsed because of an outage, and not because its member has died
   * @return the members whose leases have ended before they left, with their last values
   */
  Map<String, Buffer> settle(boolean doubting) {
    Map<String, Buffer> lapsed = new HashMap<>();
    entries.forEach((node, value) -> {
      if (believed.put(node, value) == null) {
        changedAllOf(node);
      }
    });
    for (String node : List.copyOf(believed.keySet())) {
      if (!entries.containsKey(node) && !node.equals(self) && (!doubting || departed.contains(node))) {
        lapsed.put(node, believed.remove(node));
        changedAllOf(node);
      }
    }
    lapsed.keySet().removeAll(departed);
    departed.clear();
    return lapsed;
  }

  void register(String address, RegistrationInfo registration) {
    if (address.equals(addressOf(registration))) {
      return;
    }
    unregister(registration);
    byNode.computeIfAbsent(registration.nodeId(), node -> new HashMap<>()).put(registration, address);
    byAddress.computeIfAbsent(address, any -> new LinkedHashSet<>(2)).add(registration);
    changed.add(address);
  }

  void unregister(RegistrationInfo registration) {
    String address = addressOf(registration);
    if (address != null) {
      byNode.computeIfPresent(registration.nodeId(), (node, all) -> {
        all.remove(registration);
        return all.isEmpty() ? null : all;
      });
      byAddress.computeIfPresent(address, (same, all) -> all.remove(registration) && all.isEmpty() ? null : all);
      changed.add(address);
    }
  }

  /** Returns the address of a registration, or null if there is no such registration. */
  String addressOf(RegistrationInfo registration) {
    return allOf(registration.nodeId()).get(registration);
  }

  /** Returns a node's registrations with their addresses, whether they count or not. */
  Map<RegistrationInfo, String> allOf(String node) {
    return byNode.getOrDefault(node, Map.of());
  }

  /** Returns the registrations of an address that count. */
  List<RegistrationInfo> registrations(String address) {
    return byAddress.getOrDefault(address, Set.of()).stream().filter(each -> counts(each.nodeId())).toList();
  }

  /** Returns the addresses whose registrations may have changed since the last call. */
  Set<String> takeChanged() {
    Set<String> taken = changed;
    changed = new LinkedHashSet<>();
    return taken;
  }

  /** Returns the believed members, sorted: the failover of Vert.x needs the same order on each of them. */
  List<String> members() {
    SortedSet<String> members = new TreeSet<>(believed.keySet());
    members.add(self);
    return List.copyOf(members);
  }

  /** Returns the last value of a believed member, or null. */
  Buffer valueOf(String node) {
    return believed.get(node);
  }

  boolean hasOwnEntry() {
    return entries.containsKey(self);
  }

  /** Returns the nodes that have left registrations behind. */
  List<String> orphans() {
    return byNode.keySet().stream().filter(node -> !counts(node)).toList();
  }

  private boolean counts(String node) {
    return node.equals(self) || believed.containsKey(node);
  }

  private void put(Buffer key, Buffer value) {
    String member = MemberFormat.member(key);
    RegistrationInfo registration = ofAnother(key);
    if (member != null) {
      entries.put(member, value.copy());
    } else if (registration != null && MemberFormat.isReadable(value)) {
      register(MemberFormat.address(value), registration);
      if (unseen != null) {
        unseen.remove(registration);
      }
    }
  }

  private void remove(Buffer key, boolean deleted) {
    String member = MemberFormat.member(key);
    RegistrationInfo registration = ofAnother(key);
    if (member != null) {
      entries.remove(member);
      if (deleted) {
        departed.add(member);
      }
    } else if (registration != null) {
      unregister(registration);
    }
  }

  private void clear(KeyRange range) {
    entries.keySet().removeIf(node -> range.contains(MemberFormat.memberKey(node)));
    ofOthers(each -> range.contains(MemberFormat.registrationKey(each.nodeId(), each.seq()))).forEach(this::unregister);
  }

  private RegistrationInfo ofAnother(Buffer key) {
    RegistrationInfo registration = MemberFormat.registration(key);
    return registration == null || registration.nodeId().equals(self) ? null : registration;
  }

  private List<RegistrationInfo> ofOthers(Predicate<RegistrationInfo> wanted) {
    return byNode.keySet().stream().filter(node -> !node.equals(self))
        .flatMap(node -> allOf(node).keySet().stream()).filter(wanted).toList();
  }

  private void changedAllOf(String node) {
    changed.addAll(allOf(node).values());
  }
}
