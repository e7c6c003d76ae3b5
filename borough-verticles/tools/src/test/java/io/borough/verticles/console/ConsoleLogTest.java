package io.borough.verticles.console;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.BackupOptions;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console of a node that backs up its log. */
@ProcessTest
@NeedsBrowser
class ConsoleLogTest {
  @Test
  void theTimesThatTheLogReachesAreShown(@TempDir Path folder) {
    try (LocalCluster cluster = new LocalCluster(folder).withShards(1); Browser browser = Browser.start()) {
      Borough node = cluster.add(cluster.options(0).setHttpPort(0)
          .setBackup(new BackupOptions().setTo(folder.resolve("target").toString()).setLogEveryMs(3_600_000)));
      cluster.awaitSettled();
      await(node.admin().backupLog());
      ConsoleUser user = new ConsoleUser(browser);

      browser.open("http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort() + "/console/#/backups");

      browser.awaitText("[aria-label='Times that the log reaches']", await(node.admin().backupSpans()).get(0).backup());
      assertThat(PageAudit.flaws(browser, user, "log")).isEmpty();
      assertThat(user.takeScriptErrors()).isEmpty();
    }
  }
}
