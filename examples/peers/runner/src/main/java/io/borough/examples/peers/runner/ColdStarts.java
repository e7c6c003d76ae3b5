package io.borough.examples.peers.runner;

import static io.borough.examples.peers.runner.Report.fraction;
import static io.borough.examples.peers.runner.Report.median;
import static io.borough.examples.peers.runner.Report.whole;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** The part of the {@link Report} that says what systems did right after their start. */
final class ColdStarts {
  private static final int MINUTE_SECONDS = 60;

  private final Map<Series, List<Start>> starts = new LinkedHashMap<>(); // one for each round

  private record Series(Row row, String system) {}

  private record Start(double seconds, Cell cell) {
    /** Not a number for a run that is shorter than a minute. */
    double minutePerSecond() {
      return cell.result().seconds() < MINUTE_SECONDS ? Double.NaN : cell.result().minutePerSecond();
    }

    double perSecond() {
      return cell.perSecond();
    }
  }

  void add(Row row, String system, double startSeconds, Cell cell) {
    starts.computeIfAbsent(new Series(row, system), none -> new ArrayList<>()).add(new Start(startSeconds, cell));
  }

  String text() {
    Table table = new Table(2, "work", "cold", "start, s", "first minute", "borough / ...", "seconds", "all of them",
        "borough / ...", "p99 ms", "errors");
    starts.forEach((series, rounds) -> table.add(series.row().name(), series.system(),
        fraction(median(rounds, Start::seconds)), whole(median(rounds, Start::minutePerSecond)),
        fraction(boroughOver(series, Start::minutePerSecond)), whole(series.row().seconds()),
        whole(median(rounds, Start::perSecond)), fraction(boroughOver(series, Start::perSecond)),
        fraction(median(rounds, start -> start.cell().result().p99Ms())), errors(rounds).toString()));
    return table.text("cold: operations a second in new processes, from when they serve with all their replicas");
  }

  List<Map<String, Object>> toJson() {
    return starts.keySet().stream().map(this::json).toList();
  }

  private Map<String, Object> json(Series series) {
    List<Start> rounds = starts.get(series);
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("work", series.row().name());
    json.put("system", series.system());
    json.put("startSeconds", median(rounds, Start::seconds));
    json.put("firstMinutePerSecond", median(rounds, Start::minutePerSecond));
    json.put("boroughOverFirstMinute", boroughOver(series, Start::minutePerSecond));
    json.put("seconds", series.row().seconds());
    json.put("perSecond", median(rounds, Start::perSecond));
    json.put("boroughOverPerSecond", boroughOver(series, Start::perSecond));
    json.put("perSecondOfRounds", rounds.stream().map(Start::perSecond).toList());
    json.put("p99Ms", median(rounds, start -> start.cell().result().p99Ms()));
    json.put("errors", errors(rounds));
    return json;
  }

  /** Returns the median of the rounds' ratios; not a number in a run without Borough. */
  private double boroughOver(Series series, ToDoubleFunction<Start> figure) {
    List<Start> ours = starts.get(new Series(series.row(), Settings.BOROUGH));
    List<Start> theirs = starts.get(series);
    return ours == null ? Double.NaN : median(IntStream.range(0, ours.size()).boxed().toList(),
        round -> figure.applyAsDouble(ours.get(round)) / figure.applyAsDouble(theirs.get(round)));
  }

  private static Map<String, Long> errors(List<Start> rounds) {
    return Report.errors(rounds.stream().map(Start::cell).toList());
  }
}
