package io.borough.verticles.console;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.info.TaskLimits;
import io.borough.options.TaskOptions;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The console's page of the names of tasks. */
@ProcessTest
@NeedsBrowser
class ConsoleTasksTest {
  private static final String MAIL = "Mailer.send";

  @Test
  void anOperatorPausesLimitsResumesAndResetsAName(@TempDir Path folder) {
    try (LocalCluster cluster = new LocalCluster(folder).withShards(1).withRequestTimeoutMs(60_000);
        Browser browser = Browser.start()) {
      Borough node = cluster.add(cluster.options(0).setHttpPort(0));
      node.task(MAIL, new TaskOptions(), task -> Future.succeededFuture());
      node.task("Payments.charge", new TaskOptions().setClusterRate(100, Duration.ofMinutes(1)).setClusterRunning(20),
          task -> Future.succeededFuture());
      node.turns("shop", turn -> {
        if ("order".equals(turn.payload().body())) {
          turn.startTask("receipt", MAIL, null);
        }
        return Future.succeededFuture(Payload.of(null));
      });
      cluster.awaitSettled();
      ConsoleUser user = new ConsoleUser(browser);
      browser.open("http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort() + "/console/");
      browser.awaitText("h1", "Cluster");
      user.visit("tasks");
      browser.awaitTexts("tbody th", List.of(MAIL, "Payments.charge"));

      browser.click(button("Pause"));
      browser.awaitTexts("[data-label=State]", List.of("paused", "active"));
      browser.awaitTexts(":focus", List.of("Resume"));
      await(node.request("shop", Payload.of("order")));
      awaitWaiting(browser, user, "1");

      browser.click(button("Limit rate of"));
      browser.type("#attempts", "0", Keys.ENTER);
      assertThat(browser.texts("dialog input:invalid")).hasSize(1);
      assertThat(PageAudit.flaws(browser, user, "task-rate")).isEmpty();
      browser.type("#attempts", "3");
      browser.type("#seconds", "1.5", Keys.ENTER);
      browser.awaitTexts("[data-label=Rate]",
          List.of("3 per 1.5 s\n\nby an operator", "100 per 1 min\n\nby the code"));
      browser.click(button("Limit running attempts of"));
      browser.type("#attempts", "5", Keys.ENTER);
      browser.awaitTexts("[data-label='At once']", List.of("5\n\nby an operator", "20\n\nby the code"));
      assertThat(await(node.admin().taskLimits()).get(0).ofOperator())
          .isEqualTo(new TaskLimits.Limits(3, Duration.ofMillis(1_500), 5));
      assertThat(PageAudit.flaws(browser, user, "task-names")).isEmpty();

      user.visit("");
      browser.click("#attention a[href='#/tasks']");
      browser.click(button("Resume"));
      browser.awaitTexts("[data-label=State]", List.of("active", "active"));
      awaitWaiting(browser, user, "0");

      browser.click(button("Reset"));
      user.confirm(MAIL);
      browser.awaitTexts("[data-label=Rate]", List.of("no limit", "100 per 1 min\n\nby the code"));
      assertThat(browser.texts(button("Reset"))).isEmpty();
      assertThat(user.takeScriptErrors()).isEmpty();
    }
  }

  private static String button(String purpose) {
    return "[aria-label='" + purpose + " " + MAIL + "']";
  }

  private static void awaitWaiting(Browser browser, ConsoleUser user, String count) {
    user.await(() -> {
      user.visit("tasks");
      return browser.texts("[data-label=Waiting]").equals(List.of(count, "0"));
    });
  }
}
