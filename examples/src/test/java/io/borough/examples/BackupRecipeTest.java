package io.borough.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.info.BackupInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.testing.NodeTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the recipe of docs/operating/backup.md. */
@NodeTest
class BackupRecipeTest {
  @Test
  void anApplicationBacksItsNodeUpAsSoonAsItHasStarted(@TempDir Path folder) {
    String target = folder.resolve("backups").toString();
    BoroughOptions options = new BoroughOptions().setDataDir(folder.resolve("data").toString())
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000);
    // snippet: backup
    options.getBackup().setTo(target).setKeep(3);
    Borough borough = Borough.create(options);
    borough.start().await();
    BackupInfo backup = borough.admin().backup().await();
    // end
    borough.stop().await();

    assertThat(Path.of(target, "backups", backup.id() + ".json")).isRegularFile();
    assertThat(backup.shards()).isEqualTo(BoroughOptions.DEFAULT_SHARDS);
  }
}
