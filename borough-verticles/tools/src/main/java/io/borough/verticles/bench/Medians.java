package io.borough.verticles.bench;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Summarizes the rounds of a benchmark. Thread: any. */
final class Medians {
  private Medians() {}

  /**
   * Returns for each measurement the medians of its rate, of its processor time, and of that time over the time of the
   * first measurement in the same round. A figure that no round has is null.
   *
   * @param rounds the results of each round, all in the same order
   */
  static JsonArray of(List<List<JsonObject>> rounds) {
    return new JsonArray(IntStream.range(0, rounds.get(0).size()).mapToObj(i -> new JsonObject()
        .put("operation", rounds.get(0).get(i).getString("operation"))
        .put("inFlight", rounds.get(0).get(i).getInteger("inFlight"))
        .put("perSecond", median(rounds, round -> round.get(i).getDouble("perSecond")))
        .put("cpuMicros", median(rounds, round -> cpuMicros(round.get(i))))
        .put("cpuOverFirst", median(rounds, round -> ratio(cpuMicros(round.get(i)), cpuMicros(round.get(0))))))
        .toList());
  }

  /** Prefers the time of the counts, which leave the compilers out. */
  private static Double cpuMicros(JsonObject result) {
    JsonObject counts = result.getJsonObject("counts");
    if (counts != null && counts.containsKey("cpuMicros")) {
      return counts.getDouble("cpuMicros");
    }
    Double seconds = result.getDouble("serverCpuSeconds");
    return seconds == null ? null : ratio(seconds * 1e6, result.getDouble("operations"));
  }

  private static Double ratio(Double part, Double whole) {
    return part == null || whole == null || whole == 0 ? null : part / whole;
  }

  private static Double median(List<List<JsonObject>> rounds, Function<List<JsonObject>, Double> figure) {
    List<Double> sorted = rounds.stream().map(figure).filter(Objects::nonNull).sorted().toList();
    return sorted.isEmpty() ? null : (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }
}
