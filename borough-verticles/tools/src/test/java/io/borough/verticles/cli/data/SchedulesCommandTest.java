package io.borough.verticles.cli.data;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Cron;
import io.borough.Listing;
import io.borough.error.ErrorCode;
import io.borough.impl.client.timer.ScheduleState;
import io.borough.info.ScheduleInfo;
import io.borough.options.SecurityOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.access.AccessRole;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Tokens;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The list of schedules over three shards, by Java and by the command. */
@NodeTest
class SchedulesCommandTest {
  private static final Cron LEAP_DAYS = Cron.parse("0 9 29 2 *", ZoneId.of("Europe/Berlin"));
  private static final int REPORTS = 700; // more than a page of each shard
  private static final String ADMIN = Tokens.create();
  private static final String OPERATOR = Tokens.create();
  private static final String REPORT_READER = Tokens.create();

  @AutoClose
  private static LocalCluster cluster;
  private static Borough node;
  private static String url;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    Path tokens = folder.resolve("tokens");
    Tokens.append(tokens, Tokens.line(ADMIN, Grant.ofEverything("admin")));
    Tokens.append(tokens, Tokens.line(OPERATOR, new Grant("operator", Set.of(AccessRole.OPERATOR), List.of())));
    Tokens.append(tokens,
        Tokens.line(REPORT_READER, new Grant("reports", Set.of(AccessRole.READER), List.of("report/"))));
    cluster = new LocalCluster(folder).withShards(3).withRequestTimeoutMs(60_000);
    node = cluster.add(
        cluster.options(0).setHttpPort(0).setSecurity(new SecurityOptions().setTokensPath(tokens.toString())));
    cluster.awaitSettled();
    url = "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort();
    node.schedule("cleanup", LEAP_DAYS, task -> Future.succeededFuture());
    await(Future.all(IntStream.range(0, REPORTS)
        .mapToObj(each -> node.partition("report/" + each / 2).setCron("ü:" + each % 2, LEAP_DAYS, null)).toList()));
    await(node.partition("report/1").setTimer("once", Instant.now().plus(Duration.ofDays(1)), null));
    Awaitility.await().atMost(Duration.ofMinutes(1))
        .until(() -> !await(node.admin().schedules(".schedule/cleanup", null, 1)).isEmpty());
  }

  private static Run run(String token, String... arguments) {
    return Run.with().variable("BOROUGH_TOKEN", token).variable("BOROUGH_URL", url).run(
        Stream.concat(Stream.of("schedules", "--timeout-ms", "60000"), Stream.of(arguments)).toArray(String[]::new));
  }

  @Test
  void pagesHaveEachTimerByCronOnce() {
    for (int limit : List.of(33, REPORTS, 1_000)) {
      List<ScheduleInfo> all = new ArrayList<>();
      List<ScheduleInfo> page;
      do {
        page = await(node.admin().schedules("report/", all.isEmpty() ? null : all.get(all.size() - 1).cursor(), limit));
        assertThat(page).isNotEmpty();
        all.addAll(page);
      } while (Listing.isCut(page));

      assertThat(all).hasSize(REPORTS).doesNotHaveDuplicates().contains(new ScheduleInfo("report/1", "ü:0",
          "0 9 29 2 *", "Europe/Berlin", LEAP_DAYS.next(Instant.now()), null, null));
    }
  }

  @Test
  void badArgumentsAreRefused() {
    assertThat(Stream.of(node.admin().schedules(null, null, 1), node.admin().schedules("", null, 0),
        node.admin().schedules("", "report/1", 1), node.admin().schedules("", "x:p", 1),
        node.admin().schedules("", "61:", 1), node.admin().removeSchedule("a/b")))
        .allMatch(call -> failureCode(call) == ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void theCommandShowsBothKindsWithTheirNextTime() {
    String times = " +0 9 29 2 \\* +Europe/Berlin +" + LEAP_DAYS.next(Instant.now());

    assertThat(run(OPERATOR).out()).containsPattern(".schedule/cleanup +cleanup" + times + " +- +0")
        .containsPattern("report/7 +ü:1" + times).doesNotContain("once");
    assertThat(run(REPORT_READER, "--prefix", "report/", "--limit", "2").err()).contains("more schedules");
    assertThat(run(REPORT_READER).err()).contains("FORBIDDEN");
  }

  @Test
  void aFailureIsShownToReadersAndItsScheduleIsRemovedByOperators() {
    await(node.partition(".schedule/old").setCron("old", LEAP_DAYS, null));
    await(node.partition(".schedule/old").put(ScheduleState.key(), Buffer.buffer("?")));
    assertThat(run(ADMIN, "--prefix", ".schedule/old").out()).contains("cannot be read");
    assertThat(run(OPERATOR, "--prefix", ".schedule/old").out()).contains("yes").doesNotContain("cannot be read");

    assertThat(run(REPORT_READER, "--remove", "old").err()).contains("FORBIDDEN");
    assertThat(run(OPERATOR, "--remove", "cleanup").err()).contains("a running node has");
    assertThat(run(OPERATOR, "--remove", "old").exitCode()).isEqualTo(ExitCodes.DONE);

    assertThat(await(node.admin().schedules(".schedule/", null, 9))).map(ScheduleInfo::name).containsExactly("cleanup");
  }
}
