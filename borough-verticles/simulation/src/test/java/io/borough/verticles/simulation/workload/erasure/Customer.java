package io.borough.verticles.simulation.workload.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.erasure.CompleteErasure;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.info.ErasureInfo;
import io.borough.info.NodeState;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.workload.erasure.Secrets.Secret;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** What callers know of one partition's writes and erasures. Their revisions say which write an erasure removes. */
final class Customer {
  final String name;
  final String nameHash;
  final List<Secret> written = new ArrayList<>();
  int attempts; // at erasures that may have begun

  private final SimulatedCluster cluster;
  private final Secrets secrets;
  private final ErasedBackups backups;
  private final NavigableMap<Long, Erasure> erasures = new TreeMap<>();
  private final NavigableSet<Long> complete = new TreeSet<>();

  /** An erasure, with the ring when it became known. */
  private static final class Erasure {
    private final Ring ring;
    private long timeMs; // 0 until it is listed
    private long completedMs; // likewise
    private boolean isRecorded; // in the target of backups, by what the erasure has shown
    private long lastAttempt; // at a backup, when it showed as complete

    Erasure(Ring ring) {
      this.ring = ring;
    }
  }

  Customer(String name, SimulatedCluster cluster, Secrets secrets, ErasedBackups backups) {
    this.name = name;
    this.nameHash = CompleteErasure.hashOf(name);
    this.cluster = cluster;
    this.secrets = secrets;
    this.backups = backups;
  }

  /** Returns the revision of the last erasure that is known, or 0. */
  long erasedAt() {
    return erasures.isEmpty() ? 0 : erasures.lastKey();
  }

  /** Returns the revision of the last erasure that is known to be complete, or 0. */
  long purgedAt() {
    return complete.isEmpty() ? 0 : complete.last();
  }

  boolean isOwn(BackupId backup) {
    return backup.cluster().equals(BackupId.of(cluster.ring().clusterId(), 1).cluster());
  }

  Set<Long> revisions() {
    return erasures.keySet();
  }

  /** Returns a number that no backup exceeds which began before an erasure was complete. */
  long lastAttemptOf(long revision) {
    return erasures.get(revision).lastAttempt + 1; // the running nodes' rings may be late
  }

  /** Returns the writes that an erasure removes. */
  List<Secret> before(long revision) {
    return written.stream().filter(each -> each.lastRevision < revision).toList();
  }

  /** Returns the writes that follow all known erasures. */
  List<Secret> kept() {
    return written.stream().filter(each -> each.revision > erasedAt()).toList();
  }

  /** Notes that an erasure has begun. */
  void begun(long revision) {
    erasures.computeIfAbsent(revision, first -> new Erasure(cluster.ring()));
    assertThat(erasures.keySet()).as("the erasures of %s", name).hasSizeLessThanOrEqualTo(attempts);
  }

  /** Returns the check of a list of this partition's erasures that is about to be asked for. */
  Consumer<List<ErasureInfo>> expectList(BooleanSupplier mayForget) {
    List<Long> known = List.copyOf(erasures.keySet());
    List<Long> ended = List.copyOf(complete);
    return list -> {
      List<Long> listed = list.stream().map(ErasureInfo::revision).toList();
      assertThat(listed).as("the listed erasures of %s", name).doesNotHaveDuplicates();
      assertThat(list).as("erasures that were complete").allMatch(
          each -> each.isComplete() || !ended.contains(each.revision()));
      list.forEach(this::listed);
      for (long revision : known) {
        if (!listed.contains(revision)) {
          assertThat(mayForget.getAsBoolean()).as("the list may lack the erasure of %s at %d", name, revision).isTrue();
          completed(revision);
        }
      }
    };
  }

  /** Checks and notes the state of an erasure. */
  void listed(ErasureInfo info) {
    begun(info.revision());
    Erasure erasure = erasures.get(info.revision());
    erasure.timeMs = erasure.timeMs == 0 ? info.timeMs() : erasure.timeMs;
    assertThat(info.nameHash()).as("the hash of %s", name).isEqualTo(nameHash);
    assertThat(info.timeMs()).as("the time of %s", info).isEqualTo(erasure.timeMs);
    assertThat(info.remaining().isEmpty()).as("nothing remains of %s", info).isEqualTo(info.isComplete());
    if (info.isComplete()) {
      erasure.completedMs = erasure.completedMs == 0 ? info.completedMs() : erasure.completedMs;
      assertThat(info.completedMs()).as("the completion of %s", info).isEqualTo(erasure.completedMs)
          .isNotEqualTo(info.timeMs());
      if (!complete.contains(info.revision())) {
        backups.checkRecords(this, info);
      }
      completed(info.revision());
    } else {
      assertThat(info.backups()).as("the backups of %s", info).isNull();
      if (!erasure.isRecorded && info.remaining().stream().noneMatch(each -> each.contains("for restores"))) {
        erasure.isRecorded = true;
        backups.checkRecords(this, info);
      }
    }
  }

  private void completed(long revision) {
    if (!complete.add(revision)) {
      return;
    }
    Erasure erasure = erasures.get(revision);
    Ring ring = cluster.ring();
    // While no node runs, the ring is as old as the last look at it, and bounds nothing.
    erasure.lastAttempt = cluster.running().isEmpty() ? Integer.MAX_VALUE : ring.lastAttempt();
    Arc first = erasure.ring.arcOf(erasure.ring.shardOf(name).shard());
    Probes.reached("an erasure is open across a split",
        !ring.arcOf(cluster.shardOf(name)).spans(first.first(), first.last()));
    Probes.reached("an erasure is open across a move",
        !erasure.ring.shardOf(name).replicas().containsAll(ring.shardOf(name).replicas()));
    cluster.world().trace().add("run", "the erasure of " + name + " at " + revision + " is complete");
    List<Secret> erased = before(revision);
    for (SimulatedNode node : cluster.nodes()) {
      RingNode member = node.nodeId() == null ? null : ring.node(node.nodeId());
      // The guide leaves the folder of a removed node to the operator, and a node drains because it was removed.
      if (member != null && member.state() != NodeState.DRAINING && member.state() != NodeState.LEFT) {
        Secrets.filesBelow(node.folder()).forEach(file -> requireNone(erased, secrets.in(file), file.toString()));
        cluster.logs().keptEntries(node.nodeId())
            .forEach(entry -> requireNone(erased, secrets.in(entry), "a log of " + node));
      }
    }
  }

  /** Fails if some texts that were found in a place include erased ones. */
  void requireNone(Collection<Secret> erased, Set<Secret> found, String place) {
    if (found.stream().anyMatch(erased::contains)) {
      throw new AssertionError(place + " has what was erased of " + name + ", whose erasures are " + revisions() + ": "
          + found.stream().filter(erased::contains).toList());
    }
  }
}
