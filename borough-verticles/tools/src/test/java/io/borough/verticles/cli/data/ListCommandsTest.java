package io.borough.verticles.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.cli.GatewayStub;
import io.borough.verticles.cli.Run;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The commands that list, against a gateway that answers page by page. */
@UnitTest
class ListCommandsTest {
  @RegisterExtension
  final GatewayStub gateway = new GatewayStub();

  private void answering(String... pages) {
    gateway.answering(response -> response.end(pages[gateway.asked().size() - 1]));
  }

  @Test
  void partitionsAreLines() {
    answering("[\"b\",\"a c\"]", "[\"d\"]", "[]", "[\"d\"]");
    assertThat(Run.of("partitions", "--prefix", "", "--limit", "2", "--url", gateway.url()).out())
        .isEqualTo("b\na c\n");
    assertThat(Run.of("partitions", "--after", "a c", "--url", gateway.url()).out()).isEqualTo("d\n");
    assertThat(Run.of("partitions", "--prefix", "x", "--url", gateway.url()).out()).isEmpty();
    assertThat(Run.of("partitions", "-o", "json", "--url", gateway.url()).out()).isEqualTo("\"d\"\n");
    assertThat(gateway.asked()).extracting(GatewayStub.Asked::line).isEqualTo(List.of(
        "GET /partitions?prefix=&limit=2", "GET /partitions?after=a%20c&limit=1000",
        "GET /partitions?prefix=x&limit=1000", "GET /partitions?limit=1000"));
  }

  /** A script that drops what it reads would otherwise drop a partition that somebody has named within a name. */
  @Test
  void aNameIsOneLineWhateverItContains() {
    answering("[\"cart/x\\norders\\u001b[2J\"]");
    assertThat(Run.of("partitions", "--url", gateway.url()).out()).isEqualTo("cart/x\\norders\\u001b[2J\n");
  }

  @Test
  void aListThatEndsAtItsLimitSaysSoOnStderr() {
    gateway.answering(response -> response.putHeader("Borough-More", "true").end("[{\"id\":\"a\"}]"));
    assertThat(Run.of("timers", "p", "--limit", "1", "--url", gateway.url()).err()).contains("more timers follow");
    gateway.answering(response -> response.putHeader("Borough-More", "false").end("[{\"id\":\"a\"}]"));
    assertThat(Run.of("timers", "p", "--limit", "1", "--url", gateway.url()).err()).isEmpty();
    gateway.answering(200, "[\"a\"]");
    assertThat(Run.of("partitions", "--limit", "1", "--url", gateway.url()).err()).contains("more partitions");
    assertThat(Run.of("partitions", "--limit", "2", "--url", gateway.url()).err()).isEmpty();
  }

  @Test
  void aPartitionIsDropped() {
    gateway.answering(response -> response.setStatusCode(204).putHeader("Borough-Revision", "7").end());
    assertThat(Run.of("drop", "a b", "--url", gateway.url()).out()).isEqualTo("7\n");
    assertThat(gateway.last().line()).isEqualTo("DELETE /partitions/a%20b");
  }

  @Test
  void timersAreATableOfAllPages() {
    answering("""
        [{"id":"a b","due":"2026-01-01T00:00:00Z","everyMs":1000}]""", """
        [{"id":"c","due":"2026-01-01T00:00:00Z","next":"2026-01-01T00:10:00Z","failures":11,"lastFailure":"no luck",
          "stuck":true,"cron":"0 0 * * *","zone":"UTC"}]""", "[]");
    assertThat(Run.of("timers", "p", "--url", gateway.url()).out()).isEqualTo("""
        ID   DUE                   EVERY MS  FAILURES    NEXT                  LAST FAILURE  CRON
        a b  2026-01-01T00:00:00Z  1000      0           -                     -             -
        c    2026-01-01T00:00:00Z  -         11 (stuck)  2026-01-01T00:10:00Z  no luck       0 0 * * * (UTC)
        """);
    assertThat(gateway.asked()).extracting(GatewayStub.Asked::line).isEqualTo(List.of(
        "GET /partitions/p/timers?limit=1000", "GET /partitions/p/timers?after=a%20b&limit=999",
        "GET /partitions/p/timers?after=c&limit=998"));
  }

  /** A script may take the rest of a line as the last failure. */
  @Test
  void timersWithoutCronHaveNoSuchColumn() {
    answering("[{\"id\":\"a\",\"due\":\"2026-01-01T00:00:00Z\"}]", "[]");
    assertThat(Run.of("timers", "p", "--url", gateway.url()).out()).isEqualTo("""
        ID  DUE                   EVERY MS  FAILURES  NEXT  LAST FAILURE
        a   2026-01-01T00:00:00Z  -         0         -     -
        """);
  }

  @Test
  void aLimitThatLeavesNoPartitionIsNamed() {
    assertThat(Run.of("partitions", "--limit", "0", "--url", gateway.url()).err()).contains("than --limit 0");
  }

  private String warningsOfErasures(int complete, String... arguments) {
    gateway.answering(200, Collections.nCopies(complete, "{\"nameHash\":\"0123456789ab\",\"completed\":\"then\"}")
        .toString());
    Run run = Run.with().variable("BOROUGH_URL", gateway.url()).run(arguments);
    assertThat(run.out()).as(run.err()).hasLineCount(1 + complete);
    return run.err();
  }

  @Test
  void aListOfErasuresThatMayBeCutSaysSo() {
    assertThat(warningsOfErasures(99, "erasures")).isEmpty();
    assertThat(warningsOfErasures(100, "erasures")).contains("older ones may be missing; ask by a partition's name");
    assertThat(warningsOfErasures(100, "erasures", "p")).contains("older ones may be missing").doesNotContain("ask by");
  }
}
