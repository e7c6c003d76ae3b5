package io.borough.verticles.backup.store;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.topology.FeatureLevel;
import io.borough.info.BackupSpan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the backup and the log backups that lead to a time, from the names of one cluster's manifests in a target.
 *
 * <p>A <em>run</em> is the part of a chain that can be restored: the log backup of a complete backup, and those that
 * continue it. Users see its times as a span. Numbers give the order, since clocks may go back. A deposed coordinator
 * may write a log backup after its successor has continued an earlier one, and the run leaves that stray one out.
 *
 * <p>Any thread. Returning a route or naming a gap reads manifests, and fails as {@link BackupTarget#manifest} does.
 */
public final class Chain {
  private static final int MAX_NAMED_SPANS = 8;

  private final BackupTarget target;
  private final BackupId any;
  private final NavigableSet<Long> backups = new TreeSet<>();
  private final NavigableMap<Long, MomentId> moments = new TreeMap<>();
  private final Map<Long, Link> links = new HashMap<>(); // of the log backups that a backup leads to
  private final List<List<MomentId>> runs; // the oldest first

  /**
   * What to restore and to replay.
   *
   * @param moments those after the backup, in order. The first may have entries that the backup has too
   * @param timeMs of the last log backup, or of the backup
   */
  public record Route(Manifest base, List<MomentId> moments, long timeMs) {
    /** Returns the route to a backup, without its log. */
    public static Route of(Manifest backup) {
      return new Route(backup, List.of(), backup.timeMs());
    }
  }

  /** The place of a log backup in its run: the one before it, or null, and the first number of the run. */
  private record Link(MomentId before, long first) {}

  Chain(BackupTarget target, BackupId any, List<BackupId> backups, List<MomentId> moments) {
    this.target = target;
    this.any = any;
    backups.forEach(id -> this.backups.add(id.number()));
    moments.forEach(id -> this.moments.put(id.number(), id));
    Map<Long, MomentId> ends = new HashMap<>();
    for (MomentId moment : this.moments.values()) {
      MomentId before = before(moment);
      if (before != null || isBackup(moment)) {
        Link link = new Link(before, before == null ? moment.number() : links.get(before.number()).first());
        links.put(moment.number(), link);
        ends.put(link.first(), moment);
      }
    }
    runs = ends.values().stream().sorted(Comparator.comparingLong(MomentId::number)).map(this::runTo).toList();
  }

  /**
   * Returns the log backup that another one continues in its run, or null. Say that 7 continues 5, and that a deposed
   * coordinator has completed backup 6 in between. Then 7 has all entries after backup 6 too. So when a cleanup has
   * deleted 5 with the older backups, 7 continues 6.
   */
  private MomentId before(MomentId moment) {
    if (moment.previous() == 0) {
      return null;
    }
    Long backup = backups.lower(moment.number());
    MomentId passed = backup == null || backup <= moment.previous() ? null : moments.get(backup);
    return links.containsKey(moment.previous()) ? moments.get(moment.previous()) : passed;
  }

  private List<MomentId> runTo(MomentId end) {
    List<MomentId> run = new ArrayList<>();
    for (MomentId moment = end; moment != null; moment = links.get(moment.number()).before()) {
      run.add(moment);
    }
    Collections.reverse(run);
    assert isBackup(run.get(0)) && IntStream.range(1, run.size()).allMatch(i -> run.get(i).previous() != 0
        && run.get(i).previous() <= run.get(i - 1).number()) || broken("the run to " + end + " has no base, or a gap");
    return List.copyOf(run);
  }

  private boolean isBackup(MomentId moment) {
    return backups.contains(moment.number());
  }

  /** Returns whether a complete backup leads to the newest log backup. */
  public boolean isWhole() {
    return !moments.isEmpty() && links.containsKey(moments.lastKey());
  }

  /** Returns whether a log backup ends at a time or later, whether or not a backup leads to that log backup. */
  public boolean hasMomentFrom(long timeMs) {
    return moments.values().stream().anyMatch(moment -> moment.untilMs() >= timeMs);
  }

  /** Returns whether a route leads to a time. That may be a little outside the {@link #spans}. */
  public boolean reaches(long timeMs) {
    return runs.stream().anyMatch(run -> covers(run, timeMs));
  }

  /** Returns whether the target has a log backup from before a backup. */
  public boolean hasMomentBefore(BackupId backup) {
    return moments.lowerKey(backup.number()) != null;
  }

  /** Returns the times that can be reached, the oldest first. */
  public List<BackupSpan> spans() {
    return runs.stream().map(run -> new BackupSpan(run.get(0).toString(), run.get(0).untilMs(),
        Math.max(run.get(0).untilMs(), last(run).timeMs()), run.size())).toList();
  }

  NavigableSet<Long> backups() {
    return backups;
  }

  NavigableMap<Long, MomentId> moments() {
    return moments;
  }

  /** Returns a sentence for each manifest that the target has lost, by the number of the log backup that needs it. */
  NavigableMap<Long, String> losses() {
    NavigableMap<Long, String> losses = new TreeMap<>();
    for (MomentId moment : moments.values()) {
      if (backups.floor(moment.previous()) != null && !moments.containsKey(moment.previous())) {
        losses.put(moment.number(), target.describe(MomentId.prefixLike(any) + moment.previous() + "-*.json")
            + " is missing, which moment " + moment + " of " + Instant.ofEpochMilli(moment.timeMs()) + " continues");
      }
    }
    return losses;
  }

  /**
   * Returns the route to the last log backup that has no write after a time, or whose time is exactly that.
   *
   * @throws BoroughException {@code NOT_FOUND}, with the cause and the times that can be reached
   */
  public Route toMoment(long timeMs) {
    List<MomentId> run = runAt(timeMs);
    int end = lastIndex(run, moment -> moment.untilMs() <= timeMs || moment.timeMs() == timeMs);
    assert (run.get(end).untilMs() <= timeMs || run.get(end).timeMs() == timeMs)
        && run.stream().skip(end + 1L).allMatch(later -> later.untilMs() > timeMs)
        || broken(run.get(end) + " is not the last log backup before the wanted time");
    return route(run.subList(0, end + 1), this::isBackup);
  }

  /**
   * Returns the route from the newest backup that has no write after a time to the end of its run. The exact time of a
   * run's first log backup gives the whole run.
   *
   * @throws BoroughException {@code NOT_FOUND}, with the cause and the times that can be reached
   */
  public Route through(long timeMs) {
    List<MomentId> run = runAt(timeMs);
    Route route = route(run, moment -> isBackup(moment) && moment.untilMs() <= timeMs);
    assert route.moments().size() == run.size() - 1
        || run.get(run.size() - 1 - route.moments().size()).untilMs() <= timeMs
        || broken("a route through a time begins with a later write");
    return route;
  }

  /** Returns the route from a backup to the end of its run. It has no log backups if no log continues the backup. */
  public Route from(BackupId backup) {
    Link link = links.get(backup.number());
    Manifest base = target.manifest(backup);
    List<MomentId> later = runs.stream().filter(run -> link != null && run.get(0).number() == link.first())
        .flatMap(List::stream).filter(moment -> moment.number() > backup.number()).toList();
    MomentId end = later.isEmpty() ? moments.get(backup.number()) : last(later);
    return new Route(base, later, end == null ? base.timeMs() : end.timeMs());
  }

  /**
   * Returns the route from the newest backup to the end of its run.
   *
   * @throws BoroughException {@code NOT_FOUND} without a backup; {@code CORRUPT_DATA} when a later log backup is
   *     missing, since the route would silently lack the newest writes
   */
  public Route toNewest() {
    if (backups.isEmpty()) {
      throw ErrorCode.NOT_FOUND.failure(target + " has no backup of cluster " + any.cluster());
    }
    Map.Entry<Long, String> loss = losses().higherEntry(backups.last());
    if (loss != null && !isWhole()) {
      throw ErrorCode.CORRUPT_DATA.failure(loss.getValue() + ". Name a time or a backup. " + reach());
    }
    return from(new BackupId(any.cluster(), backups.last()));
  }

  private Route route(List<MomentId> run, Predicate<MomentId> mayBeBase) {
    int base = lastIndex(run, mayBeBase);
    assert isBackup(run.get(base)) || broken("a route begins at " + run.get(base) + ", which has no backup");
    return new Route(target.manifest(run.get(base).attempt()), run.subList(base + 1, run.size()), last(run).timeMs());
  }

  /** Returns the index of the last log backup that matches, or else 0. */
  private static int lastIndex(List<MomentId> run, Predicate<MomentId> matches) {
    int index = run.size() - 1;
    while (index > 0 && !matches.test(run.get(index))) {
      index--;
    }
    return index;
  }

  private static boolean covers(List<MomentId> run, long timeMs) {
    return (run.get(0).untilMs() <= timeMs || run.get(0).timeMs() == timeMs)
        && run.stream().anyMatch(moment -> moment.untilMs() >= timeMs);
  }

  private List<MomentId> runAt(long timeMs) {
    return runs.stream().filter(run -> covers(run, timeMs)).reduce((older, newer) -> newer)
        .orElseThrow(() -> ErrorCode.NOT_FOUND.failure(target + " cannot reach " + Instant.ofEpochMilli(timeMs) + ": "
            + whyNot(timeMs) + ". " + reach()));
  }

  private String whyNot(long timeMs) {
    if (moments.isEmpty()) {
      return "it has no log of cluster " + any.cluster() + ", which nodes write with backup.logEveryMs"
          + " (--backup-log-every)";
    } else if (runs.isEmpty()) {
      return "no complete backup precedes its log";
    }
    MomentId end = runs.stream().map(Chain::last).filter(moment -> moment.untilMs() < timeMs)
        .reduce((older, newer) -> newer).orElse(null);
    if (end == null) {
      return "that is before the oldest backup that has a log";
    }
    Long next = moments.higherKey(end.number());
    return next == null ? "that is after the log's last moment" : "the log has a gap there, because " + whyGap(next);
  }

  /** Returns a clause that names the gap at which a route ends, or null when the route ends with the log. */
  public String gapAfter(Route route) {
    return gapAfter(endOf(route), route.timeMs());
  }

  private String gapAfter(long number, long timeMs) {
    Long next = moments.higherKey(number);
    return next == null ? null : "the log has a gap after " + Instant.ofEpochMilli(timeMs) + ": " + whyGap(next);
  }

  /** Returns a clause for each gap that follows a span, the oldest first. */
  public List<String> gaps() {
    return runs.stream().map(Chain::last).map(end -> gapAfter(end.number(), end.timeMs())).filter(Objects::nonNull)
        .toList();
  }

  /** Returns the newest log backup, unless a route ends with it or later. */
  public Optional<MomentId> lastAfter(Route route) {
    return Optional.ofNullable(moments.tailMap(endOf(route), false).lastEntry()).map(Map.Entry::getValue);
  }

  private static long endOf(Route route) {
    return route.moments().isEmpty() ? route.base().number() : last(route.moments()).number();
  }

  private String whyGap(long next) {
    return losses().getOrDefault(next, (followsSplit(next) ? "a shard was split, and " : "")
        + "the cluster began it anew with moment " + moments.get(next)
        + (backups.contains(next) ? "" : ", whose backup is not complete"));
  }

  private boolean followsSplit(long number) {
    Long lower = moments.lowerKey(number);
    Moment before = lower == null ? null : target.log().intactMoment(moments.get(lower));
    Moment after = target.log().intactMoment(moments.get(number));
    return before != null && after != null && before.featureLevel() < FeatureLevel.LEVEL_12
        && before.cuts().size() < after.cuts().size();
  }

  private String reach() {
    return runs.isEmpty() ? "Only whole backups can be used" : spans().stream()
        .skip(Math.max(0, runs.size() - MAX_NAMED_SPANS)).map(span -> "from " + span.from() + " to " + span.to())
        .collect(Collectors.joining(", and ", "The log reaches ", ""));
  }

  private static MomentId last(List<MomentId> run) {
    return run.get(run.size() - 1);
  }
}
