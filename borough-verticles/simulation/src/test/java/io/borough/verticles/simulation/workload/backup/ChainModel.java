package io.borough.verticles.simulation.workload.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.info.BackupSpan;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.MomentId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Says which times some backups and moments reach, and by which route, and compares a {@link Chain} with that. */
final class ChainModel {
  private final Set<Long> backups;
  private final List<MomentId> moments;
  private final List<List<MomentId>> runs;

  /** Takes the moments in the order of their numbers. */
  ChainModel(Set<Long> backups, List<MomentId> moments) {
    this.backups = backups;
    this.moments = moments;
    NavigableMap<Long, List<MomentId>> paths = new TreeMap<>(); // from a backup to each moment
    for (MomentId moment : moments) {
      long passed = backups.stream().filter(each -> each > moment.previous() && each < moment.number())
          .reduce(-1L, Math::max); // a moment that passes a backup by has all entries after it
      List<MomentId> before = moment.previous() == 0 ? null : paths.getOrDefault(moment.previous(), paths.get(passed));
      if (before != null || backups.contains(moment.number())) {
        paths.put(moment.number(),
            Stream.concat(Stream.ofNullable(before).flatMap(List::stream), Stream.of(moment)).toList());
      }
    }
    Map<Long, List<MomentId>> longest = new TreeMap<>();
    paths.values().forEach(path -> longest.put(path.get(0).number(), path));
    runs = longest.values().stream().sorted(Comparator.comparingLong(run -> last(run).number())).toList();
  }

  private static MomentId last(List<MomentId> run) {
    return run.get(run.size() - 1);
  }

  List<BackupSpan> spans() {
    return runs.stream().map(run -> new BackupSpan(run.get(0).toString(), run.get(0).untilMs(),
        Math.max(run.get(0).untilMs(), last(run).timeMs()), run.size())).toList();
  }

  /** Compares the spans, and the routes to the times at and beside those of a few moments. */
  void check(Chain chain, Random random) {
    assertThat(chain.spans()).isEqualTo(spans());
    assertThat(chain.isWhole()).isEqualTo(!runs.isEmpty() && last(runs.get(runs.size() - 1)).equals(last(moments)));
    check(chain, 0);
    List<MomentId> chosen = new ArrayList<>();
    runs.forEach(run -> chosen.addAll(List.of(run.get(0), run.get(random.nextInt(run.size())), last(run))));
    for (MomentId moment : chosen) {
      assertThat(chain.hasMomentBefore(moment.attempt())).isEqualTo(!moment.equals(moments.get(0)));
      LongStream.of(moment.timeMs(), moment.untilMs() - 1, moment.untilMs(), moment.untilMs() + 1)
          .forEach(timeMs -> check(chain, timeMs));
    }
  }

  private void check(Chain chain, long timeMs) {
    Predicate<MomentId> isOver = moment -> moment.untilMs() <= timeMs || moment.timeMs() == timeMs;
    Predicate<MomentId> lasts = moment -> moment.untilMs() >= timeMs;
    List<MomentId> run = runs.stream().filter(each -> isOver.test(each.get(0)) && each.stream().anyMatch(lasts))
        .reduce((older, newer) -> newer).orElse(null);
    assertThat(chain.reaches(timeMs)).as("whether %s reach %d", moments, timeMs).isEqualTo(run != null);
    assertThat(chain.hasMomentFrom(timeMs)).isEqualTo(moments.stream().anyMatch(lasts));
    if (run == null) {
      BoroughException refusal = catchThrowableOfType(BoroughException.class, () -> chain.toMoment(timeMs));
      assertThat(refusal.code()).isEqualTo(ErrorCode.NOT_FOUND);
      assertThat(refusal).hasMessageContaining(whyNot(timeMs));
      return;
    }
    MomentId end = run.stream().filter(isOver).reduce((earlier, later) -> later).orElseThrow();
    check(chain, chain.toMoment(timeMs), run.subList(0, run.indexOf(end) + 1), Long.MAX_VALUE);
    check(chain, chain.through(timeMs), run, timeMs);
  }

  /** A route leads from the last backup that has no write after a time to the end of a path. */
  private void check(Chain chain, Chain.Route route, List<MomentId> path, long timeMs) {
    MomentId base = path.stream().filter(each -> backups.contains(each.number()) && each.untilMs() <= timeMs)
        .reduce(path.get(0), (earlier, later) -> later);
    assertThat(route.base().id()).as("the base of the route along %s", path).isEqualTo(base.attempt());
    assertThat(route.moments()).isEqualTo(path.subList(path.indexOf(base) + 1, path.size()));
    assertThat(route.timeMs()).isEqualTo(last(path).timeMs());
    boolean isLast = last(path).equals(last(moments));
    assertThat(chain.lastAfter(route).orElse(null)).isEqualTo(isLast ? null : last(moments));
    assertThat(chain.gapAfter(route) == null).as("whether the route ends with the log").isEqualTo(isLast);
  }

  private String whyNot(long timeMs) {
    MomentId end = runs.stream().map(ChainModel::last).filter(each -> each.untilMs() < timeMs)
        .reduce((older, newer) -> newer).orElse(null);
    if (runs.isEmpty()) {
      return moments.isEmpty() ? "it has no log" : "no complete backup precedes";
    }
    return end == null ? "before the oldest backup" : end.equals(last(moments)) ? "after the log's last" : "has a gap";
  }
}
