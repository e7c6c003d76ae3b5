package io.borough.verticles.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This build offers what each release offered in {@code io.borough.web} and {@code borough-junit5}. Only this module
 * has both, with their libraries. A failure is corrected in the product, never in a record.
 */
@UnitTest
class ReleasedCompanionApiTest {
  static List<Release> releases() throws IOException {
    return Release.allOf(Path.of("..", "borough-verticles", "tools")).stream()
        .filter(release -> Files.exists(release.file(ApiFacts.COMPANION_FILE))).toList();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void everyMemberHasItsSignatureAndNoTypeRequiresAnotherMethod(Release release) throws Exception {
    Facts recorded = release.facts(ApiFacts.COMPANION_FILE);
    Facts current = ApiFacts.companionSignatures(true);
    assertThat(recorded.missingFrom(current)).filteredOn(fact -> !fact.contains(": " + ApiFacts.REQUIRES)).isEmpty();
    assertThat(recorded.addedIn(current, ApiFacts.REQUIRES)).isEmpty();
    assertThat(ApiFacts.changedRecords(recorded)).isEmpty();
  }
}
