package io.borough.verticles.console;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.WriteBatch;
import io.borough.info.ViewInfo.State;
import io.borough.options.ActorOptions;
import io.borough.options.Role;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The console in Chromium, with two nodes of this JVM that have views, and versions of an application. */
@ProcessTest
@NeedsBrowser
class ConsoleVersionsTest {
  private static final String CELLS = "[aria-label=Versions] tbody :is(th, td)";
  private static final String GROUPS = "[aria-label=Groups] tbody";
  private static final String KEYS = "[aria-label=Rows] tbody th";
  private static final String NOTICES = ".card .notice";

  @AutoClose
  private static Browser browser;
  @AutoClose
  private static LocalCluster cluster;
  private static ConsoleUser user;

  private record Sale(String restaurant, LocalDate day) {}

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new LocalCluster(folder).withShards(1).withRequestTimeoutMs(60_000);
    int port = await(cluster.add(cluster.options(0).setHttpPort(0)).ring()).nodes().get(0).httpPort();
    cluster.add(cluster.options(1));
    browser = Browser.start();
    user = new ConsoleUser(browser);
    browser.open("http://127.0.0.1:" + port + "/console/");
    browser.awaitText("h1", "Cluster");
  }

  @AfterEach
  void noScriptHasFailed() {
    assertThat(user.takeScriptErrors()).isEmpty();
  }

  /** Deploys a version on a node, and returns the node's id. */
  private static String deploy(int node, int version) {
    await(cluster.node(node).deployService("<b>/*", DeskNode.Desk.class, DeskNode.DeskActor::new,
        new ActorOptions().setVersion(version)));
    return cluster.node(node).nodeId();
  }

  @Test
  void theOpenPageOfTheNodesFollowsTheirVersions() {
    user.visit("nodes");
    assertThat(browser.texts(CELLS)).isEmpty();

    String older = deploy(0, 9);
    browser.awaitTexts(CELLS, List.of("<b>/*", "9", older, "<b>/*", "none older", cluster.node(1).nodeId()));

    String newer = deploy(1, 10);
    browser.awaitTexts(CELLS, List.of("<b>/*", "10", newer, "<b>/*", "9 older", older));
    assertThat(PageAudit.flaws(browser, user, "versions")).isEmpty();
  }

  /** Real items take a minute and a half to appear, so a script puts some into each status that the page gets. */
  @Test
  void whatFallsBehindIsShownAsTextAndLeadsToItsPage() {
    user.visit("");
    browser.script("""
        return import('/console/gateway/cluster.js').then(({ cluster }) => {
          const attention = [['CLOCK', 'Wrong.'], ['OVERLOAD', 'Full.'], ['LATE_TIMER', 'Late.'],
              ['BACKLOG', 'The task <b>mail waits.'], ['LAGGING_VIEW', 'Behind.', '.view/<i>sales'],
              ['LAGGING_VIEW', 'Unnamed.']]
            .map(([kind, message, partition]) => ({ kind, message, partition, severity: 'warning' }))
          let status = cluster.status
          Object.defineProperty(cluster, 'status',
            { configurable: true, get: () => status && { ...status, attention }, set: next => { status = next } })
        })""", Void.class);
    try {
      browser.awaitTexts("#attention li > span:last-child", List.of("Wrong. See the nodes", "Full. See the nodes",
          "Late.", "The task <b>mail waits.", "Behind. See the view <i>sales", "Unnamed. See the views"));
      assertThat(PageAudit.flaws(browser, user, "behind")).isEmpty();
    } finally {
      browser.script("""
          return import('/console/gateway/cluster.js').then(({ cluster }) => {
            Object.defineProperty(cluster, 'status', { value: null, writable: true })
          })""", Void.class);
    }
  }

  @Test
  void aViewShowsWhatItSkipsAndThatItsKeeperIsGone() {
    await(cluster.node(0).partition("order/1").put(Buffer.buffer("k"), Buffer.buffer("<i>LAPSED")));
    ViewFunction failing = (partition, entry) -> {
      throw new IllegalArgumentException("no status " + entry.value());
    };
    Borough keeper = Borough.create(cluster.options(2).setRole(Role.CLIENT));
    try {
      await(keeper.start());
      await(keeper.view("tickets", 2, "order/*", failing.skippingUnreadable()).awaitCurrent(Duration.ofMinutes(1)));
      user.visit("views");
      browser.awaitText("tbody", keeper.nodeId());
    } finally {
      await(keeper.stop());
    }

    user.visit("");
    browser.awaitText("#attention", "See the view tickets");
    browser.click("#attention a[href$=views]");

    browser.awaitTexts("[data-label='Kept by']", List.of("no node"));
    browser.awaitText("tbody",
        "Skips 1 unreadable entry, last at order/1: java.lang.IllegalArgumentException: no status <i>LAPSED");
    assertThat(PageAudit.flaws(browser, user, "unkept")).isEmpty();
  }

  @Test
  void theGroupsOfAViewLeadToItsRowsAndSumsKeepEveryDigit() {
    WriteBatch sales = cluster.node(0).partition("sale/1").batch();
    IntStream.range(0, 52).forEach(day -> sales.put(Buffer.buffer("day " + day), Buffer.buffer(String.valueOf(day))));
    await(sales.write());
    ViewFunction revenue = (partition, entry) -> {
      int day = Integer.parseInt(entry.value().toString());
      Sale sale = new Sale(day == 51 ? "" : "<b>/%2F", LocalDate.of(2026, 1, 1).plusDays(day));
      return List.of(ViewRow.of(sale, JsonObject.of("day", day)));
    };
    View view = cluster.node(0).view("revenue", 1, "sale/*", revenue.withTotals(Sale.class, JsonObject.class,
        Map.of("cents", value -> value.getInteger("day") == 50 ? Long.MAX_VALUE : 2)));
    try {
      await(view.awaitCurrent(Duration.ofMinutes(1)));
      user.visit("views");
      browser.click("a[href$=revenue]");
      browser.awaitTexts(".facts dd", List.of("52", "9,223,372,036,854,775,909"));
      browser.awaitTexts(GROUPS + " tr", List.of("empty\t1\t2", "<b>/%2F\t51\t9,223,372,036,854,775,907"));
      browser.click("#next-after");
      browser.awaitTexts(KEYS, List.of("<b>/%2F › 2026-02-19", "<b>/%2F › 2026-02-20"));
      assertThat(PageAudit.flaws(browser, user, "totals")).isEmpty();

      browser.click(GROUPS + " tr:last-child a");
      browser.click("#next-groups");
      browser.awaitTexts(GROUPS + " th", List.of("2026-02-20"));
      browser.click(GROUPS + " a");
      browser.awaitTexts(KEYS, List.of("<b>/%2F › 2026-02-20"));
      browser.awaitTexts(".facts dd", List.of("1", "9,223,372,036,854,775,807"));
      assertThat(PageAudit.flaws(browser, user, "group")).isEmpty();

      browser.click(".trail a:last-of-type");
      browser.type("#part", "2026-01-02", Keys.ENTER);
      browser.awaitTexts("[data-label=Value]", List.of("{\"day\":1}"));
      user.visit("views/revenue/");
      browser.awaitTexts(KEYS, List.of("empty › 2026-02-21"));
    } finally {
      await(view.remove());
    }
  }

  @Test
  void theTotalsAndRowsOfAStuckViewSayThatTheyAreOld() {
    await(cluster.node(0).partition("bill/1").put(Buffer.buffer("k"), Buffer.buffer("2026-01-01")));
    ViewFunction byDay = (partition, entry) ->
        List.of(ViewRow.of(new Sale("inn", LocalDate.parse(entry.value().toString())), ""));
    View view = cluster.node(0).view("bills", 1, "bill/*", byDay.withTotals(Sale.class));
    try {
      await(view.awaitCurrent(Duration.ofMinutes(1)));
      await(cluster.node(0).partition("bill/2").put(Buffer.buffer("k"), Buffer.buffer("no day")));
      awaitReading(view, State.STUCK);
      user.visit("views/bills");
      browser.awaitTexts(".facts dd", List.of("1"));
      browser.awaitTexts(KEYS, List.of("inn › 2026-01-01"));
      assertThat(browser.texts(NOTICES)).satisfiesExactly(
          totals -> assertThat(totals).startsWith("These totals are old: the view is stuck, with a lag of "),
          rows -> assertThat(rows).startsWith("These rows are old: the view is stuck, with a lag of "));
      assertThat(PageAudit.flaws(browser, user, "stale")).isEmpty();

      await(cluster.node(0).partition("bill/2").put(Buffer.buffer("k"), Buffer.buffer("2026-01-02")));
      await(view.awaitCurrent(Duration.ofMinutes(1)));
      awaitReading(view, State.CURRENT);
      user.visit("views/bills/inn");
      browser.awaitTexts(".facts dd", List.of("2"));
      browser.awaitTexts(KEYS, List.of("inn › 2026-01-01", "inn › 2026-01-02"));
      assertThat(browser.texts(NOTICES)).noneMatch(notice -> notice.contains("stuck"));
    } finally {
      await(view.remove());
    }
  }

  private static void awaitReading(View view, State state) {
    Awaitility.await().atMost(Duration.ofMinutes(1))
        .until(() -> await(view.dated(same -> same.totals(List.of()))).state() == state);
  }

  @Test
  void theRowsOfAViewWithoutTotalsAreFilteredByAPrefix() {
    List.of("tea", "cocoa")
        .forEach(key -> await(cluster.node(0).partition("shelf/1").put(Buffer.buffer(key), Buffer.buffer("x"))));
    View view = cluster.node(0).view("shelf", 1, "shelf/*", (partition, entry) -> List.of(ViewRow.of(entry.key(), "")));
    try {
      await(view.awaitCurrent(Duration.ofMinutes(1)));
      user.visit("views/shelf");
      browser.awaitTexts(KEYS, List.of("cocoa", "tea"));
      browser.type("#key-prefix", "t", Keys.ENTER);
      browser.awaitTexts(KEYS, List.of("tea"));
    } finally {
      await(view.remove());
    }
  }
}
