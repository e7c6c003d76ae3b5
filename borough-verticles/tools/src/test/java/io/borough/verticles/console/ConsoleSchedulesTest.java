package io.borough.verticles.console;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Cron;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's page of schedules. */
@ProcessTest
@NeedsBrowser
class ConsoleSchedulesTest {
  @Test
  void thePageShowsBothKindsOfSchedules(@TempDir Path folder) {
    try (LocalCluster cluster = new LocalCluster(folder).withShards(1).withRequestTimeoutMs(60_000);
        Browser browser = Browser.start()) {
      Borough node = cluster.add(cluster.options(0).setHttpPort(0));
      Cron leapDays = Cron.parse("0 9 29 2 *", ZoneId.of("Europe/Berlin"));
      node.schedule("cleanup", leapDays, task -> Future.succeededFuture());
      await(node.partition("<b>/7").setCron("<i>report", leapDays, null));
      Awaitility.await().atMost(Duration.ofMinutes(1))
          .until(() -> await(node.admin().schedules("", null, 9)).size() == 2);
      ConsoleUser user = new ConsoleUser(browser);
      browser.open("http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort() + "/console/");
      browser.awaitText("h1", "Cluster");

      user.visit("schedules");

      browser.awaitTexts("tbody th", List.of("cleanup", "<b>/7"));
      assertThat(browser.texts("[data-label=Timer]")).containsExactly("<i>report");
      assertThat(browser.texts("[data-label=Expression]")).containsExactly("0 9 29 2 *", "0 9 29 2 *");
      assertThat(browser.texts("[data-label^=Next]")).hasSize(2).allMatch(next -> next.contains("-02-2"));
      assertThat(PageAudit.flaws(browser, user, "schedules")).isEmpty();
      assertThat(user.takeScriptErrors()).isEmpty();
    }
  }
}
