package io.borough.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The README and the guides show code that runs. A snippet is a block of Java below {@code <!-- snippet: name -->}; it
 * equals the region {@code // snippet: name} to {@code // end} of an example, without its indentation. A region
 * may contain others, whose markers are no part of it.
 */
@UnitTest
class ReadmeTest {
  private static final Path README = Path.of("..", "README.md");
  private static final List<Path> SOURCES =
      List.of(Path.of("src"), Path.of("spring", "src"), Path.of("bridges", "src"));
  private static final String REGION_START = "// snippet: ";
  private static final String REGION_END = "// end";
  private static final Pattern SNIPPET =
      Pattern.compile("(?ms)^<!-- snippet: (\\S+) -->\\R```java\\R(.*?)^```$");
  private static final Pattern MARKER = Pattern.compile("(?m)^.*<!-- snippet: .*$");
  private static final Pattern JAVA_BLOCK = Pattern.compile("(?m)^```java$");
  private static final Pattern IMPORTS_ROW = Pattern.compile("(?m)^\\| `([a-z0-9.]+)` \\|(.*)$");
  private static final Pattern TYPE = Pattern.compile("\\b[A-Z][a-z]\\w*");
  private static final Path CLI = Path.of(
      "..", "borough-verticles", "tools", "src", "main", "java", "io", "borough", "verticles", "cli");
  private static final Pattern COMMAND = Pattern.compile("(?m)(?:^|/|\\$ |`)borough ([a-z][a-z-]*)");
  private static final Pattern ANNOTATION = Pattern.compile("@Command\\(\\s*name = \"([a-z][a-z-]*)\"");

  @Test
  void everySnippetIsARegionOfAnExample() throws IOException {
    Map<String, String> regions = regions();
    assertThat(find(SNIPPET, Files.readString(README))).isNotEmpty();
    for (Path page : Pages.all()) {
      find(SNIPPET, Files.readString(page)).forEach((name, code) ->
          assertThat(code).as("snippet %s in %s", name, page).isEqualTo(regions.get(name)));
    }
  }

  /** A marker that the pattern does not read would be a snippet that nobody compares. */
  @Test
  void everyMarkerHasItsBlock() throws IOException {
    for (Path guide : guides()) {
      String text = Files.readString(guide);
      assertThat(find(SNIPPET, text)).as("snippets in %s", guide).hasSize((int) MARKER.matcher(text).results().count());
    }
  }

  /** After a fence that was not closed, all of a page is code; a fence with text behind it closes nothing. */
  @Test
  void everyFenceIsClosed() throws IOException {
    for (Path page : Pages.all()) {
      boolean open = false;
      for (String line : Files.readAllLines(page)) {
        if (line.startsWith("```")) {
          assertThat(line).as("a fence in %s", page).matches(open ? "```" : "```[a-z]*");
          open = !open;
        }
      }
      assertThat(open).as("an open fence at the end of %s", page).isFalse();
    }
  }

  /** Code that nobody runs goes stale. */
  @Test
  void thereIsNoOtherJava() throws IOException {
    for (Path guide : guides()) {
      String text = Files.readString(guide);
      assertThat(find(SNIPPET, text)).as("snippets in %s", guide)
          .hasSize((int) JAVA_BLOCK.matcher(text).results().count());
    }
  }

  /** StarterOnHostsTest runs the starter's commands, of which the guide has a copy. */
  @Test
  void theGuideRunsOnSeveralMachinesAsTheStarterDoes() throws IOException {
    String commands = Files.readString(Path.of("starter", "README.md")).split("(?=export HOST=)")[1].split("```")[0];

    assertThat(Files.readString(Pages.DOCS.resolve("guide/embedding.md"))).contains(commands);
  }

  /** The guide's snippets have no imports, so a reader takes them from this page. */
  @Test
  void thePageOfImportsHasThePackageOfEveryTypeInTheGuide() throws IOException {
    Set<String> listed = new TreeSet<>();
    Set<String> packages = new TreeSet<>();
    IMPORTS_ROW.matcher(Files.readString(Pages.DOCS.resolve("start/imports.md"))).results().forEach(row -> {
      packages.add(row.group(1));
      TYPE.matcher(row.group(2)).results().forEach(type -> listed.add(row.group(1) + "." + type.group()));
    });
    assertThat(listed).isNotEmpty().allMatch(ReadmeTest::exists);

    packages.removeIf(name -> !name.startsWith("io.borough."));
    for (Path page : Pages.below(Pages.DOCS.resolve("guide"))) {
      String code = String.join("", find(SNIPPET, Files.readString(page)).values());
      assertThat(TYPE.matcher(code).results().map(MatchResult::group).distinct()
          .flatMap(type -> packages.stream().map(name -> name + "." + type)).filter(ReadmeTest::exists))
          .as("the types in %s", page).isSubsetOf(listed);
    }
  }

  private static boolean exists(String type) {
    try {
      return Modifier.isPublic(Class.forName(type, false, ReadmeTest.class.getClassLoader()).getModifiers());
    } catch (ClassNotFoundException e) {
      return false;
    }
  }

  /** A command that was renamed would be a reader's first impression. */
  @Test
  void everyCommandIsThere() throws IOException {
    Set<String> named = new TreeSet<>();
    for (Path page : Pages.all()) {
      COMMAND.matcher(Files.readString(page)).results().map(found -> found.group(1)).forEach(named::add);
    }

    assertThat(named).contains("node", "put", "scan");
    assertThat(commands()).containsAll(named);
  }

  /** The names that the annotations of the command line give. */
  private static Set<String> commands() throws IOException {
    Set<String> commands = new TreeSet<>();
    try (Stream<Path> files = Files.walk(CLI)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
        ANNOTATION.matcher(Files.readString(file)).results().map(found -> found.group(1)).forEach(commands::add);
      }
    }
    return commands;
  }

  /** Returns the pages for users, without the tutorial, whose own test runs its code. */
  private static List<Path> guides() throws IOException {
    List<Path> guides = new ArrayList<>(List.of(README));
    for (String part : List.of("start", "guide", "operating", "reference")) {
      guides.addAll(Pages.below(Pages.DOCS.resolve(part)));
    }
    guides.remove(Pages.DOCS.resolve("start/tutorial.md"));
    return guides;
  }

  private static Map<String, String> regions() throws IOException {
    Map<String, String> regions = new HashMap<>();
    for (Path sources : SOURCES) {
      try (Stream<Path> files = Files.walk(sources)) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          addRegions(file, regions);
        }
      }
    }
    regions.replaceAll((name, code) -> code.stripTrailing().stripIndent() + "\n");
    return regions;
  }

  private static void addRegions(Path file, Map<String, String> regions) throws IOException {
    Deque<String> open = new ArrayDeque<>();
    for (String line : Files.readAllLines(file)) {
      String text = line.strip();
      if (text.startsWith(REGION_START)) {
        open.push(text.substring(REGION_START.length()));
        assertThat(regions.put(open.peek(), "")).as("a second region %s", open.peek()).isNull();
      } else if (text.equals(REGION_END)) {
        open.poll();
      } else {
        open.forEach(name -> regions.merge(name, line + "\n", String::concat));
      }
    }
    assertThat(open).as("regions without an end in %s", file).isEmpty();
  }

  private static Map<String, String> find(Pattern pattern, String text) {
    Map<String, String> found = new HashMap<>();
    List<String> names = new ArrayList<>();
    Matcher matcher = pattern.matcher(text);
    while (matcher.find()) {
      names.add(matcher.group(1));
      found.put(matcher.group(1), matcher.group(2));
    }
    assertThat(names).doesNotHaveDuplicates();
    return found;
  }
}
