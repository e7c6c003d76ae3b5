package io.borough.verticles.console;

import static io.borough.verticles.console.ConsoleUser.part;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.info.NodeState;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console in Chromium, while its three nodes are killed one after the other. */
@ProcessTest
@NeedsBrowser
class ConsoleFaultsTest {
  @AutoClose
  private static Browser browser;
  @AutoClose
  private static DeskCluster cluster;
  private static ConsoleUser user;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    cluster = new DeskCluster(folder);
    cluster.forked().withDownAfterMs(Duration.ofHours(1).toMillis());
    cluster.start();
    browser = Browser.start();
    user = new ConsoleUser(browser);
  }

  @Test
  void aKilledNodeALostMajorityAndTheLossOfItsOwnNodeShowInWords() {
    user.signIn(cluster.gateway(), cluster.everything());

    assertShownAsDownBeforeTheRingSaysSo(cluster.forked().node(1));
    takeOut(cluster.forked().node(1));

    cluster.forked().node(2).kill();
    user.visit("");
    browser.awaitText("#attention li:first-child", "majority");
    assertThat(PageAudit.flaws(browser, user, "majority")).isEmpty();

    cluster.gateway().kill();
    browser.awaitText("#connection", "Disconnected");
    user.visit(part("fruit", "entries"));
    browser.awaitText("main [role=alert]", "open the console of another node");
    assertThat(PageAudit.flaws(browser, user, "disconnected")).isEmpty();
    assertThat(user.takeScriptErrors()).isEmpty();
  }

  /** The page is quick because the gateway reports a lost connection on the open stream; the ring waits an hour. */
  private static void assertShownAsDownBeforeTheRingSaysSo(ForkedNode node) {
    browser.awaitTexts("[data-label=State]", List.of("up", "up", "up"));
    browser.script("const row = `[data-key=${arguments[0]}] [data-label=State]`; window.down = new Promise(seen => "
        + "new MutationObserver(() => document.querySelector(row)?.textContent === 'down' && seen(Date.now()))"
        + ".observe(document.body, { subtree: true, childList: true, characterData: true }))", Void.class,
        node.nodeId());

    long killed = System.currentTimeMillis();
    node.kill();

    long shownMs = browser.script("return window.down", Long.class) - killed;
    System.out.println("the killed node showed as down after " + shownMs + " ms");
    assertThat(stateOf(node)).isEqualTo(NodeState.UP);
    browser.awaitText("#attention", node.nodeId());
    assertThat(browser.texts(".ring .replica.down")).hasSize(4);
  }

  private static void takeOut(ForkedNode node) {
    user.visit("nodes");
    browser.click("[aria-label='Take out node " + node.nodeId() + "']");
    user.await(() -> cluster.gateway().api().put("fruit", "elected", "yes").status() == 204);
    user.confirm(node.nodeId());
    user.await(() -> List.of(NodeState.DRAINING, NodeState.LEFT).contains(stateOf(node)));
  }

  private static NodeState stateOf(ForkedNode node) {
    return cluster.gateway().api().ring().nodes().stream().filter(each -> each.nodeId().equals(node.nodeId()))
        .findFirst().orElseThrow().state();
  }
}
