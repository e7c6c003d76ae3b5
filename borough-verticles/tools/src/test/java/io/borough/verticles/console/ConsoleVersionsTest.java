package io.borough.verticles.console;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ViewFunction;
import io.borough.options.ActorOptions;
import io.borough.options.Role;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console in Chromium, while two nodes of this JVM run different versions of an application. */
@ProcessTest
@NeedsBrowser
class ConsoleVersionsTest {
  private static final String CELLS = "[aria-label=Versions] tbody :is(th, td)";

  @AutoClose
  private static Browser browser;
  @AutoClose
  private static LocalCluster cluster;
  private static ConsoleUser user;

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
}
