package io.borough.verticles.backup.store;

import io.borough.testing.UnitTest;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

@UnitTest
class FolderStoreContractTest extends BackupStoreContract {
  @TempDir
  private Path folder;

  @Override
  protected String emptyTarget() {
    return folder.resolve("target").toString();
  }
}
