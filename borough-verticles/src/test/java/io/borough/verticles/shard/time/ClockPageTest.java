package io.borough.verticles.shard.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.entry.EntryDate;
import io.borough.verticles.shard.time.SimulatedLog.Machine;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The diagram and the worked example of the clock's page are what the clock does. */
@UnitTest
class ClockPageTest {
  private static final Path PAGE = Path.of("../docs/internals/clock.md");

  private final SimulatedLog log = new SimulatedLog();
  private final long noonMs = log.trueMs();
  private final List<String> rows = new ArrayList<>();

  @Test
  void theDiagramHasExactlyTheTransitionsThatChangeTheState() throws IOException {
    List<String> arrows = new ArrayList<>();
    for (ClockState state : ClockState.values()) {
      for (ClockState.Event event : ClockState.Event.values()) {
        if (state.after(event) != null && state.after(event) != state) {
          arrows.add("    " + state + " --> " + state.after(event) + ": " + event);
        }
      }
    }
    assertThat(lines(" +\\w+ --> .*")).containsExactlyInAnyOrderElementsOf(arrows);
  }

  @Test
  void theExampleHasTheClocksNumbers() throws IOException {
    Machine a = log.join(0);
    Machine b = log.join(0);
    Machine c = log.join(0);
    List<Machine> all = List.of(a, b, c);
    log.lead(a);
    log.expireAt(log.write() + Duration.ofHours(1).toMillis());
    noteRow();

    all.forEach(Machine::stop);
    passUntil("12:10:00");
    a.start();
    b.off(20_000).start();
    log.lead(a);
    assertThat(log.clock().awaitsVoters(log.term())).isTrue();
    noteRow();

    passUntil("12:10:02");
    assertThat(log.clock().awaitsVoters(log.term())).isFalse();
    assertThat(log.clock().doubtsLag(log.term())).isTrue();
    noteRow();

    passUntil("12:10:10");
    assertThat(log.clock().mayMissOutage(log.term())).isFalse();
    assertThat(time(log.delaysFromMs() + 60_000)).isEqualTo("12:11:30");
    noteRow();

    passUntil("12:10:20");
    c.start();
    log.poll();
    noteRow();

    passUntil("12:12:00");
    noteRow();

    all.forEach(Machine::stop);
    passUntil("12:12:30");
    all.forEach(Machine::start);
    log.lead(c);
    assertThat(log.clock().withheldMs()).isEqualTo(972);
    noteRow();

    assertThat(lines("\\| \\d \\| 12:.*")).containsExactlyElementsOf(rows);
  }

  private void passUntil(String time) {
    log.pass(noonMs + Duration.between(LocalTime.NOON, LocalTime.parse(time)).toMillis() - log.trueMs());
  }

  private void noteRow() {
    TermClock clock = log.clock();
    Long lagMs = clock.lagMs(log.term());
    long dateMs = clock.dateMs(log.term());
    rows.add("| %s | %s | `%s` | %s | %s | %s | %s |".formatted(rows.size() + 1, time(log.trueMs()), clock.state(),
        time(log.write()),
        lagMs == null ? "–" : BigDecimal.valueOf(lagMs, 3).stripTrailingZeros().toPlainString() + " s",
        lagMs == null ? "–" : time(log.timersMs()),
        dateMs == EntryDate.NONE ? "–" : time(dateMs)));
  }

  private String time(long ms) {
    return LocalTime.NOON.plus(Duration.ofMillis(ms - noonMs)).format(DateTimeFormatter.ISO_LOCAL_TIME);
  }

  private static List<String> lines(String regex) throws IOException {
    return Files.readAllLines(PAGE).stream().filter(line -> line.matches(regex)).toList();
  }
}
