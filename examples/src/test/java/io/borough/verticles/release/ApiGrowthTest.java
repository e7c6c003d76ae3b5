package io.borough.verticles.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A public type stays for ever once a release has it, so each new one is named on purpose, and given its place. */
@UnitTest
class ApiGrowthTest {
  /** The types that the next release adds, within {@code io.borough}. Its record empties this list. */
  private static final List<String> INTENDED = List.of("ClusteredVertx");

  /** The new members of hidden types that cannot be elsewhere. The next record empties this list. */
  private static final List<String> INTENDED_MEMBERS = List.of(
      "io.borough.BoroughProvider.vertxBuilder(java.util.function.Supplier)",
      "io.borough.BoroughProvider.requires vertxBuilder(java.util.function.Supplier)",
      "io.borough.BoroughProvider.vertxBuilder(java.util.function.Supplier<options.BoroughOptions>)");

  private static final Path SOURCES = Path.of("..", "borough-vertx", "src", "main", "java");
  private static final Pattern HIDDEN_TYPE =
      Pattern.compile("(?s)@hidden(?:(?!\\*/).)*+\\*/[^{;]*?\\b(?:class|interface|record|enum) (\\w+)");
  private static final Pattern GROUP = Pattern.compile("(?s)<dd>.*?</dd>");
  private static final Pattern LINK = Pattern.compile("\\{@link (\\w+)}");

  private static Facts core;
  private static Facts companions;
  private static List<Facts> released;

  @BeforeAll
  static void describeThisBuildAndTheReleases() throws Exception {
    core = ApiFacts.signatures(false);
    companions = ApiFacts.companionSignatures(false);
    released = new ArrayList<>();
    for (Release release : Release.allOf(Path.of("..", "borough-verticles", "tools"))) {
      for (String file : List.of("api.txt", ApiFacts.COMPANION_FILE)) {
        if (release.has(file)) {
          released.add(release.facts(file));
        }
      }
    }
  }

  @Test
  void everyPublicTypeIsReleasedOrIntended() {
    Set<String> added = new TreeSet<>(core.subjects());
    added.addAll(companions.subjects());
    released.forEach(record -> added.removeAll(record.subjects()));
    assertThat(added).map(name -> name.substring("io.borough.".length()))
        .as("the public types that no release has; one that only nodes need belongs below io.borough.impl")
        .containsExactlyInAnyOrderElementsOf(INTENDED);
  }

  /** A hidden type is public only because a release has it. The next release would pin a new member too. */
  @Test
  void noHiddenTypeHasAMemberThatNoReleaseHas() throws IOException {
    Set<String> hidden = hiddenTypes();
    assertThat(hidden).contains("io.borough.ActorCalls", "io.borough.ActorCalls$TurnWrites")
        .doesNotContain("io.borough.Principal"); // which only has hidden methods
    List<String> added = hidden.stream().flatMap(type -> core.of(type).stream()
        .filter(fact -> released.stream().noneMatch(record -> record.of(type).contains(fact)))
        .map(fact -> type + "." + fact.replaceFirst(":.*", ""))).toList();
    assertThat(added).as("the new members of hidden types; what only nodes need belongs below io.borough.impl")
        .containsExactlyInAnyOrderElementsOf(INTENDED_MEMBERS);
  }

  @Test
  void everyShownTypeOfTheRootPackageIsInOneGroupOfItsJavadoc() throws IOException {
    Set<String> shown = new TreeSet<>(core.subjects());
    shown.removeAll(hiddenTypes());
    shown.removeIf(type -> !type.matches("io\\.borough\\.\\w+"));
    List<String> grouped = GROUP.matcher(Files.readString(SOURCES.resolve("io/borough/package-info.java"))).results()
        .flatMap(group -> LINK.matcher(group.group()).results()).map(link -> "io.borough." + link.group(1)).toList();
    assertThat(grouped).as("the types in the groups of package-info.java").containsExactlyInAnyOrderElementsOf(shown);
  }

  /** A release would pin that class along with the signature. */
  @Test
  void noSignatureNamesAClassOfTheImplementation() {
    for (Facts api : List.of(core, companions)) {
      api.subjects().forEach(type ->
          assertThat(api.of(type)).as(type).noneMatch(fact -> fact.contains("impl.") || fact.contains("verticles.")));
    }
  }

  /** Returns the types whose Javadoc has the tag {@code hidden}, and the types within them. */
  private static Set<String> hiddenTypes() throws IOException {
    Set<String> hidden = new TreeSet<>();
    for (String type : core.subjects()) {
      String source = Files.readString(SOURCES.resolve(type.replaceFirst("\\$.*", "").replace('.', '/') + ".java"));
      List<String> names = List.of(type.substring(type.lastIndexOf('.') + 1).split("\\$"));
      if (HIDDEN_TYPE.matcher(source).results().anyMatch(found -> names.contains(found.group(1)))) {
        hidden.add(type);
      }
    }
    return hidden;
  }
}
