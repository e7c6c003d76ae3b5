package io.borough.examples.faults;

import static java.time.ZoneOffset.UTC;
import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Cron;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Timer;
import io.borough.Value;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.junit5.TestNode;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.file.OpenOptions;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Timers by cron on the kit's clock. Each test begins at 08:00 UTC, hours away from the times of its schedules. */
@NodeTest
@BoroughTest(strict = true, callSeconds = 60)
class CronTimersTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final Cron NOON = Cron.parse("0 12 * * *", "UTC");

  private Borough borough;
  private TestClock clock;
  private Instant start;

  /** Notes the due time of each run. */
  public interface Job {
    /** Sets the schedule, whose runs fail before a time. */
    Future<Void> schedule(String expression, String zone, Instant worksFrom);

    Future<Void> run(Instant worksFrom);

    @Shared
    Future<String> runs();
  }

  /** Runs the job. */
  public static final class JobActor extends ServiceActor implements Job {
    private final Value<String> runs = declareValue("runs", String.class, "");

    @Override
    public Future<Void> schedule(String expression, String zone, Instant worksFrom) {
      turn().setCron("job", Cron.parse(expression, zone), Job.class, me -> me.run(worksFrom));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> run(Instant worksFrom) {
      if (turn().now().isBefore(worksFrom)) {
        return Future.failedFuture("it is too early");
      }
      runs.update(former -> former + turn().timer().due() + "\n");
      return Future.succeededFuture();
    }

    @Override
    public Future<String> runs() {
      return Future.succeededFuture(runs.get());
    }
  }

  @Configure
  static void configure(BoroughOptions options) {
    options.getRaft().setPollMs(50); // each jump of the clock waits for a poll
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return node.deployService("job/*", Job.class, JobActor::new, new DeploymentOptions());
  }

  @BeforeEach
  void beginInTheMorning(Borough given, TestClock time) {
    borough = given;
    clock = time;
    start = clock.now().truncatedTo(DAYS).plus(32, HOURS);
    advanceToDay(0);
  }

  private void advanceToDay(int day) {
    clock.advance(Duration.between(clock.now(), start.plus(day, DAYS)));
  }

  private Instant noonOf(int day) {
    return start.plus(day, DAYS).plus(4, HOURS);
  }

  private void schedule(String name, Cron cron, Instant worksFrom) {
    borough.service(Job.class, name).schedule(cron.expression(), cron.zone().getId(), worksFrom).await();
  }

  private List<Instant> runs(String name) {
    return borough.service(Job.class, name).runs().await().lines().map(Instant::parse).toList();
  }

  private Timer timerOf(String name) {
    return borough.partition(name).timers(null, 1).await().get(0);
  }

  @Test
  void eachTimeRunsOnceAndOneRunMakesUpForMissedOnes() {
    schedule("job/daily", NOON, start);
    assertThat(timerOf("job/daily")).extracting(Timer::cron, Timer::every, Timer::next)
        .containsExactly(NOON, null, noonOf(0));

    clock.advance(DAY.multipliedBy(2), DAY);
    advanceToDay(5);
    advanceToDay(6);
    borough.partition("job/daily").cancelTimer("job").await();
    advanceToDay(7);

    assertThat(runs("job/daily")).containsExactly(noonOf(0), noonOf(1), noonOf(2), noonOf(5));
  }

  @Test
  void aRunThatFailsPastItsNextTimeIsKeptWhenTheScheduleIsSetAgain() {
    schedule("job/failing", NOON, start.plus(9, DAYS));
    clock.advance(DAY.multipliedBy(2), DAY);
    assertThat(timerOf("job/failing").lastFailure()).contains("too early");

    schedule("job/failing", NOON, start);
    clock.advance(Duration.ofHours(1));
    advanceToDay(3);

    assertThat(runs("job/failing")).containsExactly(noonOf(0), noonOf(2));
  }

  @Test
  void aTurnOfTheTimerMaySetItsScheduleAgainOrAnotherOne() {
    Cron evening = Cron.parse("0 12,20 * * *", "UTC");
    borough.turns("again", turn -> {
      turn.setCron("t", turn.timer().due().equals(noonOf(0)) ? NOON : evening, null);
      return Future.succeededFuture();
    });
    borough.partition("again").setCron("t", NOON, null).await();

    advanceToDay(1);
    assertThat(timerOf("again").next()).isEqualTo(noonOf(1));
    clock.advance(Duration.ofHours(5));
    assertThat(timerOf("again")).extracting(Timer::cron, Timer::next)
        .containsExactly(evening, noonOf(1).plus(8, HOURS));
  }

  @Test
  void theScheduleIsNoHeaderOfThePayload() {
    Payload payload = Payload.of(null);
    payload.headers().set("cron", "* * * * *");
    Partition partition = borough.partition("job/headers");
    partition.setCron("a", NOON, payload).await();
    partition.setTimer("b", noonOf(0), payload).await();

    List<Timer> timers = partition.timers(null, 9).await();
    assertThat(timers).map(Timer::cron).containsExactly(NOON, null);
    assertThat(timers.get(0).payload().headers().names()).containsExactly("cron");
    assertThatThrownBy(() -> partition.setCron("c", null, null).await()).hasMessageContaining("cron is null");
    partition.drop().await();
  }

  @Test
  void anImportedScheduleRunsAndCountsAsPendingWork(BoroughCluster cluster, @TempDir Path folder) {
    Vertx vertx = cluster.node(0).vertx();
    String file = folder.resolve("export").toString();
    schedule("job/exported", NOON, start);
    vertx.fileSystem().open(file, new OpenOptions()).compose(borough.partition("job/exported")::exportTo).await();
    vertx.fileSystem().open(file, new OpenOptions())
        .compose(in -> borough.partition("job/imported").importFrom(in).eventually(in::close)).await();

    clock.advance(DAY.multipliedBy(2), DAY);

    assertThat(runs("job/imported")).containsExactly(noonOf(0), noonOf(1));
    assertThat(borough.admin().pending("job/imported").await().rows()).singleElement()
        .hasFieldOrPropertyWithValue("name", "run");
  }

  /** Each crash is followed by what a starting application does: it sets its schedules again. */
  @Test
  @LongTest
  @BoroughTest(nodes = 3, strict = true, callSeconds = 60)
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aYearWithCrashesRunsEachTimeOnce(BoroughCluster cluster) {
    Cron nightly = Cron.parse("30 2 * * *", "Europe/Berlin");
    Cron weekdays = Cron.parse("30 23 * * MON-SAT", "America/Santiago");
    Cron sundays = Cron.parse("15 2 * * SUN", "Australia/Lord_Howe");
    Map<String, Cron> jobs = Map.of("job/nightly", nightly, "job/weekdays", weekdays, "job/sundays", sundays);
    jobs.forEach((name, cron) -> schedule(name, cron, start));

    for (int day = 1; day <= 364; day++) {
      List<TestNode> down = day % 90 == 0 ? cluster.nodes()
          : day % 30 == 0 ? List.of(cluster.leaderOf("job/nightly")) : List.of();
      down.forEach(TestNode::crash);
      advanceToDay(day);
      down.forEach(TestNode::restart);
      if (!down.isEmpty()) {
        jobs.forEach((name, cron) -> schedule(name, cron, start));
      }
    }

    assertThat(runs("job/nightly")).hasSize(364).isEqualTo(times(nightly, "02:30", day -> true));
    assertThat(runs("job/weekdays")).hasSize(312).isEqualTo(times(weekdays, "23:30", day -> day != DayOfWeek.SUNDAY));
    assertThat(runs("job/sundays")).hasSize(52).isEqualTo(times(sundays, "02:15", day -> day == DayOfWeek.SUNDAY));
  }

  /** Returns the times of the year by the calendar alone. */
  private List<Instant> times(Cron cron, String time, Predicate<DayOfWeek> days) {
    return Stream.iterate(LocalDate.ofInstant(start, UTC).minusDays(1), day -> day.plusDays(1)).limit(367)
        .filter(day -> days.test(day.getDayOfWeek())).map(day -> day.atTime(LocalTime.parse(time)))
        .map(local -> cron.zone().getRules().getValidOffsets(local).isEmpty()
            ? cron.zone().getRules().getTransition(local).getInstant() : local.atZone(cron.zone()).toInstant())
        .filter(each -> each.isAfter(start) && each.isBefore(start.plus(364, DAYS))).toList();
  }
}
