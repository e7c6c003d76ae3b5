package io.borough.verticles.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A public type stays for ever once a release has it, so each new one is named here on purpose. */
@UnitTest
class ApiGrowthTest {
  /** The types that the next release adds, within {@code io.borough}. Its record empties this list. */
  private static final List<String> INTENDED = List.of();

  @Test
  void everyPublicTypeIsReleasedOrIntended() throws Exception {
    Set<String> added = new TreeSet<>(ApiFacts.signatures(false).subjects());
    added.addAll(ApiFacts.companionSignatures(false).subjects());
    for (Release release : Release.allOf(Path.of("..", "borough-verticles", "tools"))) {
      for (String file : List.of("api.txt", ApiFacts.COMPANION_FILE)) {
        if (Files.exists(release.file(file))) {
          added.removeAll(release.facts(file).subjects());
        }
      }
    }
    assertThat(added).map(name -> name.substring("io.borough.".length()))
        .as("the public types that no release has; one that only nodes need belongs in io.borough.impl.spi")
        .containsExactlyInAnyOrderElementsOf(INTENDED);
  }

  /** A release would pin that class along with the signature. */
  @Test
  void noSignatureNamesAClassOfTheImplementation() throws Exception {
    for (Facts api : List.of(ApiFacts.signatures(false), ApiFacts.companionSignatures(false))) {
      api.subjects().forEach(type ->
          assertThat(api.of(type)).as(type).noneMatch(fact -> fact.contains("impl.") || fact.contains("verticles.")));
    }
  }
}
