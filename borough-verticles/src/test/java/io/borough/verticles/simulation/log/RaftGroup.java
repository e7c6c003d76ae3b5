package io.borough.verticles.simulation.log;

import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.shard.read.Quorum;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.simulation.log.RaftDisk.Entry;
import io.borough.verticles.simulation.log.RaftDisk.Position;
import io.borough.verticles.simulation.loop.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A group as no replica sees it: all disks and members, and the history by which Raft's safety is checked. */
final class RaftGroup {
  final ShardId shard;
  final World world;
  final RandomGenerator random;
  private final SimulatedLogs.Network network;
  private final Map<String, RaftDisk> disks = new TreeMap<>();
  private final Map<String, RaftMember> members = new TreeMap<>();
  private final NavigableMap<Long, String> leaders = new TreeMap<>();
  private final List<Entry> committed = new ArrayList<>();
  private final NavigableMap<Long, Long> commitTimes = new TreeMap<>(); // by index
  private Entry seed; // null unless the group is a split's child or was restored

  RaftGroup(ShardId shard, World world, SimulatedLogs.Network network) {
    this.shard = shard;
    this.world = world;
    this.random = world.fork();
    this.network = network;
  }

  RaftDisk diskOf(String peer) {
    return disks.computeIfAbsent(peer, first -> new RaftDisk(Position.NONE));
  }

  /** Empties the disk of a closed member, which was removed by an entry; its term is 0 if that is not known. */
  void delete(String peer, Position removal) {
    Position floor = diskOf(peer).floor;
    disks.put(peer, new RaftDisk(removal.term() > 0 && floor.isBefore(removal) ? removal : floor));
  }

  void add(RaftMember member) {
    members.put(member.self, member);
  }

  /** Returns a peer's member if it runs, and otherwise null. */
  RaftMember member(String peer) {
    RaftMember member = members.get(peer);
    return member != null && member.isRunning() ? member : null;
  }

  /** Returns the member that was elected last if it still leads and is ready, and otherwise null. */
  RaftMember leader() {
    RaftMember last = leaders.isEmpty() ? null : member(leaders.lastEntry().getValue());
    return last != null && last.isReady() ? last : null;
  }

  /** Has a node stand for election, and ends the attempts of the others. */
  void elect(NodeId node) {
    members.forEach((peer, member) -> member.seekLeadership(PeerDirectory.nodeIdOf(peer).equals(node)));
  }

  /** Returns whether there is a leader whose voters have all applied its whole log. */
  boolean isSettled() {
    RaftMember leader = leader();
    return leader != null && leader.quorum().all().stream().map(this::member)
        .allMatch(voter -> voter != null && voter.appliedIndex() == leader.disk.lastIndex());
  }

  /** Sends a request and its reply over the network. A member that does not run gets neither. */
  <T> void request(RaftMember from, String to, Function<RaftMember, T> request, Consumer<T> onReply) {
    network.send(from.node, PeerDirectory.nodeIdOf(to), () -> {
      RaftMember receiver = member(to);
      if (receiver != null) {
        T reply = request.apply(receiver);
        network.send(receiver.node, from.node, () -> from.ifRunning(() -> onReply.accept(reply)));
      }
    });
  }

  void elected(RaftMember leader) {
    check(leaders.put(leader.disk.term, leader.self) == null, "has two leaders in term", leader.disk.term);
  }

  /** Notes that a member takes an entry for committed. Each member passes its entries in their order. */
  void commit(int index, Entry entry) {
    if (index == committed.size()) {
      committed.add(entry);
      commitTimes.put((long) index, world.nowMs());
    }
    check(committed.get(index) == entry, "has committed two entries at index", index);
  }

  /** Returns entries that stand for the parent's log in a split's child. Every seed must end with the same entry. */
  List<Entry> seededThrough(long term, int index, List<String> voters) {
    if (committed.isEmpty()) {
      seed = new Entry(term, null, new Quorum(voters, List.of(), 0));
      committed.addAll(Collections.nCopies(index + 1, seed));
    }
    check(committed.lastIndexOf(seed) == index && seed.term() == term
        && Set.copyOf(seed.quorum().current()).equals(Set.copyOf(voters)), "has different seeds, one at index", index);
    return committedThrough(index);
  }

  long commitMs(long index) {
    return commitTimes.getOrDefault(index, world.nowMs());
  }

  Stream<byte[]> keptEntries(NodeId node) {
    return disks.keySet().stream().filter(peer -> PeerDirectory.nodeIdOf(peer).equals(node)).map(disks::get)
        .flatMap(disk -> IntStream.rangeClosed(disk.firstIndex, disk.lastIndex())
            .mapToObj(index -> disk.entries.get(index).content()))
        .filter(Objects::nonNull);
  }

  List<Entry> committedThrough(int index) {
    return committed.subList(0, index + 1);
  }

  void check(boolean holds, String otherwise, long number) {
    if (!holds) {
      throw new AssertionError("the log of shard " + shard + " " + otherwise + " " + number);
    }
  }
}
