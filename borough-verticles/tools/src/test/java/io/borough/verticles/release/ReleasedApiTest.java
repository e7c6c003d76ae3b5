package io.borough.verticles.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.SecondTier;
import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** This build offers what each release offered. A failure is corrected in the product, never in a record. */
@UnitTest
class ReleasedApiTest {
  private static final String RELEASES = "io.borough.verticles.release.Release#all";

  private static Facts signatures;
  private static Facts flags;

  @BeforeAll
  static void describeThisBuild() throws Exception {
    signatures = ApiFacts.signatures(true);
    flags = FlagFacts.offered(CommandRunner.IN_PROCESS);
  }

  @Test
  void noReleaseHasLostItsRecord() throws IOException {
    assertThat(Release.all()).map(Release::toString).containsSubsequence(
        "level-0", "level-8", "level-10", "level-11", "level-12", "level-13", "level-13.1", "level-14");
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void everyTypeAndMemberHasItsSignature(Release release) throws IOException {
    assertThat(release.facts("api.txt").missingFrom(signatures))
        .filteredOn(fact -> !fact.contains(": " + ApiFacts.REQUIRES)).isEmpty();
  }

  /** The releases up to level 11 have added components to the records of their predecessors. */
  static Stream<Release> releasesSinceLevel11() throws IOException {
    return Release.all().stream().filter(each -> !List.of("level-0", "level-8", "level-10").contains(each.toString()));
  }

  @ParameterizedTest
  @MethodSource("releasesSinceLevel11")
  void everyRecordHasItsComponents(Release release) throws IOException, ReflectiveOperationException {
    assertThat(ApiFacts.changedRecords(release.facts("api.txt"))).isEmpty();
  }

  /** An application's codec, actor, decorator or test double would not compile. A new method needs a default. */
  @ParameterizedTest
  @MethodSource(RELEASES)
  void noTypeRequiresAnotherMethodOfItsImplementations(Release release) throws IOException {
    assertThat(release.facts("api.txt").addedIn(signatures, ApiFacts.REQUIRES))
        .filteredOn(fact -> !fact.startsWith("io.borough.BoroughProvider")).isEmpty(); // no application has one
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void everyErrorCodeHasItsNumberAndItsException(Release release) throws IOException {
    assertThat(release.facts("errors.txt").missingFrom(ApiFacts.errorCodes())).isEmpty();
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void everyOptionHasItsNameAndItsWholeRange(Release release) throws IOException, ReflectiveOperationException {
    assertThat(OptionFacts.refused(release.facts("options.txt"))).isEmpty();
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void everyCommandHasItsFlagsAndRequiresNoOthers(Release release) throws IOException {
    Facts recorded = release.facts("flags.txt");
    assertThat(recorded.missingFrom(flags)).filteredOn(fact -> !fact.contains(": " + FlagFacts.REQUIRES)).isEmpty();
    assertThat(recorded.addedIn(flags, FlagFacts.REQUIRES)).isEmpty();
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void theProgramLinksAsABinary(Release release) throws Exception {
    assertValues(release, release.file("program.jar"));
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  @SecondTier
  void theProgramCompilesFromItsSource(Release release, @TempDir Path classes) throws Exception {
    assertValues(release, ReleasedProgram.compile(release, classes));
  }

  private static void assertValues(Release release, Path classes) throws Exception {
    try (ReleasedProgram program = new ReleasedProgram(classes)) {
      assertThat(release.facts("values.txt").missingFrom(program.values())).isEmpty();
    }
  }
}
