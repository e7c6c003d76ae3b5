package io.borough.examples.peers.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.borough.examples.peers.harness.Result;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReportTest {
  private static Cell cell(int perSecond, int first, int last) {
    return new Cell(new Result(perSecond * 60L, 60, first, last, 1, 2, 3, Map.of()), 6, 3);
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
