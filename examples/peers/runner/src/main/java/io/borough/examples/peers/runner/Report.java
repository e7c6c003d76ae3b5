package io.borough.examples.peers.runner;

import io.borough.examples.peers.harness.Result;
import io.borough.examples.peers.harness.Work.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** What was seen, for people and as JSON. A figure is the median of the rounds, a ratio the median of their ratios. */
final class Report {
  private static final double MIB = 1024 * 1024;

  private final Settings settings;
  private final Map<Series, List<Cell>> cells = new HashMap<>(); // a cell for each round
  private final ColdStarts cold = new ColdStarts();
  private final Map<String, WarmUp> warmUps = new LinkedHashMap<>(); // by the name of the setup
  private final List<Idle> idle = new ArrayList<>();
  private Limit limit = new Limit(Double.NaN, Double.NaN);

  Report(Settings settings) {
    this.settings = settings;
  }

  /** The rounds of one system with one row. */
  private record Series(Row row, String system) {}

  /** Two series that are compared round by round. */
  private record Pair(Series ours, Series theirs) {}

  void add(Row row, String system, Cell cell) {
    cells.computeIfAbsent(new Series(row, system), none -> new ArrayList<>()).add(cell);
  }

  void add(List<Idle> seen) {
    idle.addAll(seen);
  }

  void add(String setup, WarmUp warmUp) {
    warmUps.put(setup, warmUp);
  }

  void add(Limit measured) {
    limit = measured;
  }

  ColdStarts cold() {
    return cold;
  }

  String text() {
    return cold.text() + warmUps() + results() + lone() + sustained() + ratios("borough / ...", peerPairs())
        + ratios("over one partition", spreadPairs()) + ratios("over its turns", transferPairs()) + idle();
  }

  private String warmUps() {
    Table table = new Table(2, "system", "warm-up", "seconds", "compilers %", "rate's change %");
    warmUps.forEach((setup, warmUp) -> table.add(setup, warmUp.outcome(), whole(warmUp.seconds()),
        fraction(warmUp.compilersShare() * 100), fraction(warmUp.rateChange() * 100)));
    return table.text(String.format(Locale.ROOT,
        "warm: for %d s the compilers took at most %.0f %% of the CPU, and the rate was within %.0f %% of that before",
        WarmUp.WINDOW_SECONDS, WarmUp.QUIET_SHARE * 100, WarmUp.FLAT_CHANGE * 100));
  }

  private String results() {
    Table table = new Table(2, "work", "system", "ops/s", "p50 ms", "p99 ms", "p99.9 ms", "servers' CPU",
        "driver's CPU", "compilers %", "errors");
    for (Series series : series()) {
      Figures figures = figures(series);
      table.add(series.row().name(), series.system(), whole(figures.perSecond()), fraction(figures.p50Ms()),
          fraction(figures.p99Ms()), fraction(figures.p999Ms()), fraction(figures.serverCost()),
          fraction(figures.driverCost()), fraction(median(cells.get(series), Cell::compilersPercent)),
          errors(cells.get(series)).toString());
    }
    String cpu = "CPU: seconds for 100,000 operations; the servers' is of all three, and of their database";
    return !settings.has(Operation.WORKFLOW) ? table.text(cpu)
        : table.text(cpu, "DBOS runs its workflows in its driver: compare the sums of the servers' and driver's CPU");
  }

  private String lone() {
    Table table = new Table(2, "work", "lone", "p50 ms", "limit ms", "p50 / limit");
    for (Series series : series()) {
      double limitMs = limit.msOf(series.row().work());
      double p50Ms = figures(series).p50Ms();
      if (!Double.isNaN(limitMs)) {
        table.add(series.row().name(), series.system(), fraction(p50Ms), fraction(limitMs), fraction(p50Ms / limitMs));
      }
    }
    return table.text("limit: " + Limit.RULE,
        "measured: a round trip takes " + fraction(limit.roundTripMs()) + " ms, a sync " + fraction(limit.syncMs()));
  }

  private String sustained() {
    String window = Result.WINDOW_SECONDS + " s";
    Table table = new Table(2, "work", "sustained", "first " + window, "last " + window, "whole / first",
        "last / first");
    for (Series series : series()) {
      if (series.row().isSustained()) {
        Course course = course(series);
        table.add(series.row().name(), series.system(), whole(course.first()), whole(course.last()),
            fraction(course.wholeOverFirst()), fraction(course.lastOverFirst()));
      }
    }
    return table.text();
  }

  private String ratios(String heading, List<Pair> pairs) {
    Table table = new Table(2, "work", heading, "ops/s", "p50", "p99", "servers' CPU");
    for (Pair pair : pairs) {
      Figures ratio = ratio(pair);
      table.add(pair.ours().row().name(), pair.theirs().system(), fraction(ratio.perSecond()), fraction(ratio.p50Ms()),
          fraction(ratio.p99Ms()), fraction(ratio.serverCost()));
    }
    return table.text();
  }

  private String idle() {
    Table table = new Table(1, "system", "start to a write, s", "idle servers, CPU %", "idle driver, CPU %",
        "MiB a server");
    for (Idle each : idle) {
      table.add(each.system(), fraction(each.startSeconds()), fraction(each.serversPercent()),
          fraction(each.driverPercent()), whole(each.serversBytes() / MIB / Plan.SERVERS));
    }
    return table.text("idle: of one core, while all systems were up and none was asked");
  }

  Map<String, Object> toJson() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("keys", settings.keys());
    json.put("storedCounters", settings.storedCounters());
    json.put("rounds", settings.rounds());
    json.put("seconds", settings.seconds());
    json.put(settings.warmUp().fixed() ? "warmUpSeconds" : "maxWarmUpSeconds", settings.warmUp().seconds());
    json.put("cores", Runtime.getRuntime().availableProcessors());
    json.put("roundTripMs", limit.roundTripMs());
    json.put("syncMs", limit.syncMs());
    json.put("cold", cold.toJson());
    json.put("warmUps", warmUps.entrySet().stream().map(each -> json(each.getKey(), each.getValue())).toList());
    json.put("results", series().stream().map(this::json).toList());
    json.put("ratios", json("boroughOver", peerPairs()));
    json.put("overOnePartition", json("system", spreadPairs()));
    json.put("overTurns", json("system", transferPairs()));
    json.put("idle", idle.stream().map(Report::json).toList());
    return json;
  }

  private Map<String, Object> json(Series series) {
    Map<String, Object> json = json(series.row(), "system", series.system(), figures(series));
    json.put("compilersPercent", median(cells.get(series), Cell::compilersPercent));
    json.put("limitMs", limit.msOf(series.row().work()));
    json.put("errors", errors(cells.get(series)));
    json.put("perSecondOfRounds", cells.get(series).stream().map(Cell::perSecond).toList());
    if (series.row().isSustained()) {
      Course course = course(series);
      json.put("firstPerSecond", course.first());
      json.put("lastPerSecond", course.last());
      json.put("wholeOverFirst", course.wholeOverFirst());
      json.put("lastOverFirst", course.lastOverFirst());
    }
    return json;
  }

  private List<Map<String, Object>> json(String role, List<Pair> pairs) {
    return pairs.stream().map(pair -> json(pair.ours().row(), role, pair.theirs().system(), ratio(pair))).toList();
  }

  private static Map<String, Object> json(Row row, String role, String system, Figures figures) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("work", row.name());
    json.put(role, system);
    json.put("perSecond", figures.perSecond());
    json.put("p50Ms", figures.p50Ms());
    json.put("p99Ms", figures.p99Ms());
    json.put("p999Ms", figures.p999Ms());
    json.put("serverCpuSecondsPer100k", figures.serverCost());
    json.put("driverCpuSecondsPer100k", figures.driverCost());
    return json;
  }

  private static Map<String, Object> json(String setup, WarmUp warmUp) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("system", setup);
    json.put("outcome", warmUp.outcome());
    json.put("seconds", warmUp.seconds());
    json.put("compilersPercent", warmUp.compilersShare() * 100);
    json.put("rateChangePercent", warmUp.rateChange() * 100);
    return json;
  }

  private static Map<String, Object> json(Idle idle) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("system", idle.system());
    json.put("startToFirstPutSeconds", idle.startSeconds());
    json.put("serversCpuPercent", idle.serversPercent());
    json.put("driverCpuPercent", idle.driverPercent());
    json.put("serversRssBytes", idle.serversBytes());
    return json;
  }

  /** What a row of a table shows: values, or one system's over another's. */
  private record Figures(
      double perSecond, double p50Ms, double p99Ms, double p999Ms, double serverCost, double driverCost) {
    static Figures medians(List<Figures> all) {
      return new Figures(median(all, Figures::perSecond), median(all, Figures::p50Ms), median(all, Figures::p99Ms),
          median(all, Figures::p999Ms), median(all, Figures::serverCost), median(all, Figures::driverCost));
    }

    static Figures of(Cell cell) {
      return new Figures(cell.perSecond(), cell.result().p50Ms(), cell.result().p99Ms(), cell.result().p999Ms(),
          cell.serverCost(), cell.driverCost());
    }

    Figures over(Figures other) {
      return new Figures(perSecond / other.perSecond, p50Ms / other.p50Ms, p99Ms / other.p99Ms, p999Ms / other.p999Ms,
          serverCost / other.serverCost, driverCost / other.driverCost);
    }
  }

  /** How the rate of a sustained run changes. */
  private record Course(double first, double last, double wholeOverFirst, double lastOverFirst) {}

  private List<Series> series() {
    return settings.rows().stream()
        .flatMap(row -> settings.systemsOf(row).stream().map(system -> new Series(row, system.name()))).toList();
  }

  /** Pairs Borough with each other system. */
  private List<Pair> peerPairs() {
    return series().stream().filter(series -> !series.system().equals(Settings.BOROUGH))
        .map(series -> new Pair(new Series(series.row(), Settings.BOROUGH), series))
        .filter(pair -> cells.containsKey(pair.ours())).toList();
  }

  /** Pairs each work in many partitions with the same work in one. */
  private List<Pair> spreadPairs() {
    return ownPairs(Row::spreads);
  }

  /** Pairs transfers with as many turns of as many actors. */
  private List<Pair> transferPairs() {
    return ownPairs(Row::transfersLike);
  }

  private List<Pair> ownPairs(BiPredicate<Row, Row> belong) {
    return series().stream().flatMap(series -> settings.rows().stream().filter(row -> belong.test(series.row(), row))
        .map(row -> new Pair(series, new Series(row, series.system())))).toList();
  }

  private List<Figures> rounds(Series series) {
    return cells.get(series).stream().map(Figures::of).toList();
  }

  private Figures figures(Series series) {
    return Figures.medians(rounds(series));
  }

  private Course course(Series series) {
    List<Result> all = cells.get(series).stream().map(Cell::result).toList();
    return new Course(median(all, Result::firstPerSecond), median(all, Result::lastPerSecond),
        median(all, result -> result.perSecond() / result.firstPerSecond()),
        median(all, result -> result.lastPerSecond() / result.firstPerSecond()));
  }

  /** Of each round by itself, as the machine may be slower in one than in another. */
  private Figures ratio(Pair pair) {
    List<Figures> ours = rounds(pair.ours());
    List<Figures> theirs = rounds(pair.theirs());
    return Figures.medians(IntStream.range(0, ours.size()).mapToObj(i -> ours.get(i).over(theirs.get(i))).toList());
  }

  /** Of all rounds together. */
  static Map<String, Long> errors(List<Cell> rounds) {
    Map<String, Long> errors = new TreeMap<>();
    rounds.forEach(cell ->
        cell.result().errors().forEach((kind, count) -> errors.merge(kind, count, Long::sum)));
    return errors;
  }

  static <T> double median(List<T> all, ToDoubleFunction<T> figure) {
    double[] sorted = all.stream().mapToDouble(figure).sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }

  static String whole(double value) {
    return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, "%,.0f", value);
  }

  static String fraction(double value) {
    return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, "%.2f", value);
  }
}
