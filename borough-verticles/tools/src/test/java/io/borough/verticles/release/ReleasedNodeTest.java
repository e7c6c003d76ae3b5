package io.borough.verticles.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.NodeTest;
import io.borough.verticles.cli.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The newest record. {@link EarlierReleasedNodeTest} opens the others, in another JVM if there is one. */
@NodeTest
class ReleasedNodeTest extends ReleasedNodeContract {
  @Override
  List<Release> releases() throws IOException {
    List<Release> all = Release.all();
    return List.of(all.get(all.size() - 1));
  }

  @ParameterizedTest
  @CsvSource({"level-13.1, keep the keys of level 13", "level-14, lacked keysByName()"})
  void theRestoreOfABackupBelowLevel15SaysWhichKeysNewRunsGet(String name, String note, @TempDir Path work)
      throws IOException {
    Release release = Release.all().stream().filter(each -> each.toString().equals(name)).findFirst().orElseThrow();
    Path backups = Zips.unpack(release.file("files.zip"), work.resolve(Release.FILES)).resolve("backups");

    assertThat(Run.of("restore", "--from=" + backups, "--data=" + work.resolve("data")).err()).contains(note);
  }
}
