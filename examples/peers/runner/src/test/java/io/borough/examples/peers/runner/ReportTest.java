package io.borough.examples.peers.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.borough.examples.peers.harness.Result;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReportTest {
  private static Cell cell(int perSecond, int first, int last) {
    return new Cell(new Result(perSecond * 60L, 60, first, last, perSecond, 1, 2, 3, Map.of()), 6, 3, 1);
  }

  private static Cell coldCell(int minutePerSecond, int perSecond) {
    return new Cell(new Result(perSecond * 100L, 100, 0, 0, minutePerSecond, 1, 2, 3, Map.of()), 6, 3, 1);
  }

  @Test
  void coldStartsWarmUpsAndTransfersHaveFiguresOfTheirOwn() {
    Settings settings = Settings.parse("--systems", "borough", "--work", "turn/8@9,transfer/8@9", "--rounds", "1");
    Report report = new Report(settings);
    Row cold = settings.coldRows().get(0);
    report.cold().add(cold, "borough", 7, coldCell(300, 500));
    report.cold().add(cold, "before", 9, coldCell(100, 200));
    WarmUp warmUp = new WarmUp(new WarmUp.Limit(10, false));
    warmUp.add(new WarmUp.Lap(10, List.of(100.0), 20, 5));
    report.add("borough", warmUp);
    report.add(settings.rows().get(0), "borough", cell(1_000, 0, 0));
    report.add(settings.rows().get(1), "borough", cell(400, 0, 0));

    String text = report.text().replaceAll(" +", " ");
    for (String lines : List.of("turn/8@9 borough 7.00 300 1.00 100 500 1.00 2.00 {}\n",
        "turn/8@9 before 9.00 100 3.00 100 200 2.50 2.00 {}\n", "borough NOT WARM: the bound was hit 10 25.00 -\n",
        "over its turns ops/s p50 p99 servers' CPU\ntransfer/8@9 borough 0.40 ")) {
      assertTrue(text.contains(lines), text);
    }
    assertTrue(Json.of(report.toJson()).contains("\"firstMinutePerSecond\":100.0,\"boroughOverFirstMinute\":3.0"));
  }

  @Test
  void loneOperationsStandBesideTheirLimits() {
    Settings settings = Settings.parse("--systems", "borough", "--work", "turn/1,turn/1/s,turn/2,transfer/1@9,get/1");
    Report report = new Report(settings);
    report.add(new Limit(0.2, 0.1));
    settings.rows().forEach(row -> report.add(row, "borough", cell(1_000, 0, 0)));

    String text = report.text().replaceAll(" +", " ");
    assertTrue(text.contains("/ limit\nturn/1 borough 1.00 0.50 2.00\ntransfer/1@9 borough 1.00 0.80 1.25\nlimit: "),
        text);
  }

  @Test
  void aColdRunOfHalfAMinuteHasNoFirstMinute() {
    Settings settings = Settings.parse("--systems", "borough", "--work", "turn/8@9", "--cold", "turn/8@9:1x30");
    ColdStarts cold = new ColdStarts();
    cold.add(settings.coldRows().get(0), "borough", 7,
        new Cell(new Result(15_000, 30, 0, 0, 500, 1, 2, 3, Map.of()), 6, 3, 1));

    assertTrue(cold.text().replaceAll(" +", " ").contains(" borough 7.00 - - 30 500 1.00 "), cold.text());
  }

  @Test
  void eachWorkIsComparedAmongTheSystemsThatDoIt() {
    Settings settings = Settings.parse(
        "--systems", "borough,rheakv,pekko", "--work", "put/8,put/8@9,turn/8:1x60", "--rounds", "1");
    List<Row> rows = settings.rows();
    Report report = new Report(settings);
    report.add(rows.get(0), "borough", cell(1_000, 0, 0));
    report.add(rows.get(0), "rheakv", cell(500, 0, 0));
    report.add(rows.get(1), "borough", cell(800, 0, 0));
    report.add(rows.get(1), "rheakv", cell(500, 0, 0));
    report.add(rows.get(2), "borough", cell(900, 1_000, 800));
    report.add(rows.get(2), "pekko", cell(300, 300, 300));

    String text = report.text().replaceAll(" +", " ");
    assertEquals("""
        work sustained first 10 s last 10 s whole / first last / first
        turn/8:1x60 borough 1,000 800 0.90 0.80
        turn/8:1x60 pekko 300 300 1.00 1.00

        work borough / ... ops/s p50 p99 servers' CPU
        put/8 rheakv 2.00 1.00 1.00 0.50
        put/8@9 rheakv 1.60 1.00 1.00 0.63
        turn/8:1x60 pekko 3.00 1.00 1.00 0.33

        work over one partition ops/s p50 p99 servers' CPU
        put/8@9 borough 0.80 1.00 1.00 1.25
        put/8@9 rheakv 1.00 1.00 1.00 1.00

        """, text.substring(text.indexOf("work sustained")));
    assertTrue(Json.of(report.toJson()).contains("\"wholeOverFirst\":0.9,\"lastOverFirst\":0.8"));
  }
}
