package io.borough.verticles.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A running store never reads its list of tables again, so only a check finds damage that a checkpoint copies. */
@UnitTest
class CheckpointFilesTest extends OpenStore {
  @Test
  void aListOfTablesWithAChangedByteOrWithoutItsEndIsRefused() throws IOException {
    apply(1, StoreFixture.put("p", "first", "v"));
    store.checkpoint(root.resolve("first"));
    apply(2, StoreFixture.put("p", "second", "v"));
    store.checkpoint(root.resolve("second"));
    Path list = listIn("second");
    byte[] intact = Files.readAllBytes(list);
    byte[] changed = intact.clone();
    changed[changed.length / 2] ^= 1;
    stores.verifyFile(list);

    for (byte[] damaged : List.of(changed, Files.readAllBytes(listIn("first")))) {
      Files.write(list, damaged);
      assertThatThrownBy(() -> stores.verifyFile(list)).hasMessageContaining(list.toString())
          .isInstanceOfSatisfying(BoroughException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT_DATA));
    }
  }

  private Path listIn(String checkpoint) throws IOException {
    return root.resolve(checkpoint).resolve(Files.readString(root.resolve(checkpoint).resolve("CURRENT")).strip());
  }
}
