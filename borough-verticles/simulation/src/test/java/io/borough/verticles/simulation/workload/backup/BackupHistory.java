package io.borough.verticles.simulation.workload.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.Ring;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStore;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.backup.store.MomentId;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.workload.Users;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows a cluster's objects in its target, and checks after each change that nothing needed is gone. A backup is
 * deleted only beyond {@code backup.keep}, and the log only up to the oldest backup. Each manifest has its files. The
 * log begins anew only for a cause that the guide names.
 */
public final class BackupHistory {
  /** How far the clock of timers may differ from right clocks. */
  static final long DRIFT_MS = 1_000;
  private static final long UNRECORDED_LAG_MS = 260;
  private static final Pattern MOMENT = Pattern.compile("moments/\\w+/(\\d+)-(\\d+)-(\\d+)-(\\d+)\\.json");

  final BackupStore store;
  final BackupTarget target;
  final BackupId any;
  final NavigableMap<Long, Manifest> everBackups = new TreeMap<>();
  final NavigableMap<Long, Moment> everMoments = new TreeMap<>();
  NavigableMap<Long, Manifest> backups = new TreeMap<>(); // that the target has
  NavigableMap<Long, Moment> moments = new TreeMap<>();
  private final SimulatedCluster cluster;
  private final int keep;
  private final Consumer<Manifest> onBackup;
  private long oldest; // the log is needed after this backup
  private long beginning; // the last moment that continues no other

  BackupHistory(Users users, int keep, Consumer<Manifest> onBackup) {
    this.cluster = users.cluster();
    this.keep = keep;
    this.onBackup = onBackup;
    this.store = BackupStores.open("backup.to", users.backupFolder().toUri().toString());
    this.target = new BackupTarget(store);
    this.any = BackupId.of(cluster.ring().clusterId(), 1);
  }

  SortedMap<String, Long> list(String prefix) {
    try {
      return store.list(prefix);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the moments that the target has now. */
  List<MomentId> momentIds() {
    return list("moments/" + any.cluster() + "/").keySet().stream().map(MOMENT::matcher).filter(Matcher::matches)
        .map(name -> new MomentId(new BackupId(any.cluster(), Long.parseLong(name.group(1))),
            Long.parseLong(name.group(2)), Long.parseLong(name.group(3)), Long.parseLong(name.group(4))))
        .sorted(Comparator.comparingLong(MomentId::number)).toList();
  }

  /** Reads what has changed, and checks it. */
  void update() {
    NavigableMap<Long, Manifest> either = new TreeMap<>(backups);
    backups = new TreeMap<>();
    for (BackupId id : target.idsLike(any)) {
      if (!everBackups.containsKey(id.number())) {
        everBackups.put(id.number(), target.manifest(id));
        onBackup.accept(everBackups.get(id.number()));
      }
      backups.put(id.number(), everBackups.get(id.number()));
    }
    either.putAll(backups);
    assertThat(backups.keySet()).as("the backups, of which %d are kept", keep).containsAll(kept(either));
    Probes.reached("a backup is deleted", either.size() > backups.size());
    oldest = backups.isEmpty() ? oldest : Math.max(oldest, backups.firstKey());
    Set<Long> needed = moments.tailMap(oldest, true).keySet();
    moments = new TreeMap<>();
    for (MomentId id : momentIds()) {
      if (!everMoments.containsKey(id.number())) {
        add(target.log().moment(id));
      }
      moments.put(id.number(), everMoments.get(id.number()));
    }
    assertThat(moments.keySet()).as("the moments from backup %d on", oldest).containsAll(needed);
    Map<String, Long> stored = new TreeMap<>(list("files/"));
    stored.putAll(list("logs/"));
    assertThat(neededFiles().filter(file -> stored.getOrDefault(file.object(), -1L) != file.bytes()))
        .as("the files that the target lacks").isEmpty();
  }

  Stream<BackupFile> neededFiles() {
    return Stream.concat(backups.values().stream().flatMap(backup -> backup.files().stream()),
        moments.tailMap(oldest, false).values().stream().flatMap(moment -> moment.files().stream()));
  }

  /** Returns the numbers of the backups that the cleanup keeps. */
  List<Long> kept(NavigableMap<Long, Manifest> all) {
    return all.descendingKeySet().stream().limit(keep).toList();
  }

  private void add(Moment moment) {
    Moment before = everMoments.get(moment.previous());
    Ring ring = cluster.ring();
    if (before != null) {
      assertThat(moment.cuts().stream().map(Moment.Cut::groupId).toList()).as("the groups of moment %s", moment.id())
          .containsExactlyElementsOf(Stream.concat(before.cuts().stream().map(Moment.Cut::groupId),
              moment.splits().stream().map(split -> moment.cut(split.child()).groupId())).toList());
    } else if (!everMoments.isEmpty() && moment.number() == ring.lastAttempt()) { // else its coordinator is deposed
      boolean isNamed = cluster.logs().hasLackedEntries() || ring.backups().attempts() >= 3 // may be the last attempt
          || ring.backups().complete().number() < beginning; // so no restorable time is lost
      assertThat(isNamed).as("the gap before moment %s has a cause", moment.id()).isTrue();
      Probes.reached("the backup of the log begins anew");
    }
    beginning = before == null ? Math.max(beginning, moment.number()) : beginning;
    everMoments.put(moment.number(), moment);
    if (areClocksRight()) {
      checkTimes(moment);
    }
  }

  boolean areClocksRight() {
    return cluster.machines().stream().noneMatch(SimulatedNode::wasSkewed);
  }

  /**
   * Returns by how much an entry that was logged between two times of the world may be dated early. A clock that is
   * wrong by less than a second may be the median of two, and the lag that the log need not record adds to that.
   */
  public static long earlyMs(SimulatedCluster cluster, long fromMs, long toMs) {
    if (cluster.logs().hasMisdatedEntry(fromMs, toMs)) {
      return toMs + DRIFT_MS;
    }
    return DRIFT_MS + (cluster.machines().stream().anyMatch(SimulatedNode::wasSkewed) ? UNRECORDED_LAG_MS : 0);
  }

  /** A moment's time precedes those of its cuts, and is no later than their commits. */
  private void checkTimes(Moment moment) {
    for (Moment.Cut cut : moment.cuts()) {
      assertThat(worldMs(cut.timeMs())).as("the time of shard %s at moment %s", cut.shard(), moment.id())
          .isBetween(worldMs(moment.timeMs()) + 1, cluster.world().nowMs() + DRIFT_MS);
      if (cut.log() != null) {
        assertThat(worldMs(moment.timeMs())).as("the time of moment %s", moment.id())
            .isLessThan(cluster.logs().commitMs(cut.shard(), cut.index()) + DRIFT_MS);
      }
    }
  }

  public static long worldMs(long timeOfDayMs) {
    return timeOfDayMs - Life.EPOCH.toEpochMilli();
  }

  /** Checks that the cleanup after a backup has left nothing of earlier attempts that no kept backup needs. */
  void checkCleanedBefore(long backup) {
    assertThat(backups.headMap(backup, true).keySet()).as("the backups up to %d", backup)
        .containsExactlyInAnyOrderElementsOf(kept(backups.headMap(backup, true)));
    Set<String> needed = neededFiles().map(BackupFile::object).collect(Collectors.toSet());
    backups.values().forEach(each -> needed.add(each.id().manifest()));
    moments.tailMap(oldest, true).values().forEach(each -> needed.add(each.id().manifest()));
    // The last attempt at a backup begins the log anew if its upload fails, and then those files stay with its moment.
    moments.tailMap(oldest, false).values().stream().filter(each -> each.previous() == 0)
        .forEach(each -> needed.addAll(list(each.id().attempt().logFile("")).keySet()));
    Pattern owner = Pattern.compile("\\w+/" + any.cluster() + "[-/](\\d+).*");
    assertThat(Stream.of("backups/", "files/", "moments/", "logs/").flatMap(prefix -> list(prefix).keySet().stream())
        .filter(name -> !needed.contains(name) && Long.parseLong(owner.matcher(name).replaceFirst("$1")) < backup))
        .as("what the cleanup after backup %d has left", backup).isEmpty();
  }
}
