package io.borough.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.storage.format.KeySpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The pages for contributors name classes, methods and packages that exist, and their lists are complete.
 *
 * <p>A name is a word in code font: {@code Class}, {@code Class.Nested}, {@code Class.method}, each of them with or
 * without the last parts of a package before it. Types are looked up in all sources of the project, tests included, and
 * those of libraries on the class path: by their full names, or without a package in {@code java.lang}.
 */
@UnitTest
class InternalsDocTest {
  private static final Path ROOT = Path.of("..");
  private static final Path MAP = ROOT.resolve("docs/internals/source-map.md");
  private static final Path CORE = ROOT.resolve("docs/internals/core.md");
  private static final Path DESIGN = ROOT.resolve("docs/internals/design.md");
  private static final Path STORAGE = ROOT.resolve("docs/internals/storage.md");
  private static final Path GUARANTEES = ROOT.resolve("docs/reference/guarantees.md");
  private static final Path CONTRIBUTING = ROOT.resolve("CONTRIBUTING.md");
  private static final Pattern CODE = Pattern.compile("`([^`\n]+)`");
  private static final Pattern NAME = Pattern.compile(
      "(?:([a-z]\\w*(?:\\.[a-z]\\w*)*)\\.)?([A-Z]\\w*[a-z]\\w*(?:\\.[A-Z]\\w*)?)(?:\\.([a-z]\\w*))?");
  private static final Pattern PACKAGE = Pattern.compile("io\\.borough(?:\\.[a-z]+)*");
  private static final Pattern SOURCE = Pattern.compile(".*/src/(main|test|jmh)/java/(.*)/(\\w+)\\.java");
  private static final Pattern TYPE = Pattern.compile("\\b(?:class|interface|record|enum)\\s+([A-Z]\\w*)");

  private static final Map<String, List<Type>> TYPES = new HashMap<>(); // by simple name
  private static final Set<String> PACKAGES = new TreeSet<>();
  private static final Set<String> TOP_PACKAGES = new TreeSet<>(); // of the product, as the source map names them
  private static final Set<String> PRODUCT_TYPES = new TreeSet<>(); // their full names below io.borough
  private static final Set<String> VERTICLES = new TreeSet<>(); // of a node

  /** A class in a source file; a nested one has that file too. */
  private record Type(String pkg, String name, String source) {
    boolean isIn(String end) {
      return end == null || pkg.equals(end) || pkg.endsWith("." + end);
    }

    boolean declares(String method) {
      return method == null || Pattern.compile("(?m)^ +(?!return |throw |new |else )(?:@\\w+ )?(?:[\\w@<>\\[\\],.? ]+ )"
          + Pattern.quote(method) + "\\(").matcher(source).find();
    }
  }

  @BeforeAll
  static void readSources() throws IOException {
    for (String module : modulesWith("src").stream().filter(each -> !each.equals(".ci")).toList()) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src"))) {
        for (Path file : files.toList()) {
          Matcher path = SOURCE.matcher(file.toString().replace('\\', '/'));
          if (path.matches()) {
            index(path.group(1), path.group(2).replace('/', '.'), path.group(3), Files.readString(file));
          }
        }
      }
    }
    assertThat(TYPES).hasSizeGreaterThan(300);
  }

  private static void index(String tree, String pkg, String top, String source) {
    PACKAGES.add(pkg);
    if (tree.equals("main") && !pkg.startsWith("io.borough.examples")) {
      TOP_PACKAGES.add(pkg.replaceFirst("^io\\.borough\\.(?:verticles\\.)?((?:impl\\.)?\\w+).*", "$1"));
      String file = (pkg + "." + top).substring("io.borough.".length());
      TYPE.matcher(source).results().map(found -> found.group(1))
          .forEach(name -> PRODUCT_TYPES.add(name.equals(top) ? file : file + "." + name));
      if (pkg.matches("io\\.borough\\.(impl|verticles).*") && source.contains(top + " extends VerticleBase")) {
        VERTICLES.add(top);
      }
    }
    add(top, new Type(pkg, top, source));
    TYPE.matcher(source).results().map(found -> found.group(1)).distinct().filter(name -> !name.equals(top))
        .forEach(nested -> add(nested, new Type(pkg, top + "." + nested, source)));
  }

  private static void add(String simpleName, Type type) {
    TYPES.computeIfAbsent(simpleName, name -> new ArrayList<>()).add(type);
  }

  /** A reader who searches for a class that was renamed gives up on the page. */
  @Test
  void everyNamedClassAndMethodExists() throws IOException {
    Set<String> missing = new TreeSet<>();
    for (Path page : pages()) {
      for (String name : names(page)) {
        if (!exists(name)) {
          missing.add(ROOT.relativize(page) + ": " + name);
        }
      }
    }
    assertThat(missing).as("names in code font without a class, a method or a package").isEmpty();
  }

  @Test
  void theSourceMapHasExactlyTheTopPackages() throws IOException {
    assertThat(listed(MAP, "Packages")).containsExactlyInAnyOrderElementsOf(TOP_PACKAGES);
  }

  /** A search for one of these words finds one subject. The source map's glossary has the words for the others. */
  @ParameterizedTest
  @CsvSource({
      "Chain, verticles.backup impl.security",
      "Lease, cluster",
      "Mark, impl.command.Outbox impl.command.outbox impl.message.outbox verticles.shard.outbox",
      "Lane, impl.transport",
      "View, View impl.spi.RangedView impl.view info.View verticles.bench.BenchView verticles.cli.data.View"
          + " verticles.erasure verticles.gateway.route.View verticles.gateway.syntax.View verticles.handler.actor.View"
          + " verticles.node.figures.View verticles.status.UnkeptViews"})
  void aReservedWordNamesOnlyClassesOfItsSubject(String word, String prefixes) {
    Pattern hasWord = Pattern.compile(word + "s?(?![a-z])");
    assertThat(PRODUCT_TYPES).contains("impl.command.OutboxChange.SetMark");
    assertThat(PRODUCT_TYPES.stream().filter(hasWord.asPredicate())
        .filter(name -> Stream.of(prefixes.split(" ")).noneMatch(name::startsWith)))
        .as("classes with %s in their names outside its subject", word).isEmpty();
  }

  @Test
  void everyPackageOfTheProductNamesItsThreads() throws IOException {
    for (String module : modulesWith("src/main/java").stream().filter(each -> each.startsWith("borough-")).toList()) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/main/java"))) {
        for (Path file : files.filter(each -> each.endsWith("package-info.java")).toList()) {
          assertThat(Files.readString(file)).as("%s", file).containsPattern("(?i)thread|event[\\s*]+loop|context");
        }
      }
    }
  }

  @Test
  void theDesignHasEveryVerticle() throws IOException {
    assertThat(listed(DESIGN, "Verticles")).containsAll(VERTICLES);
  }

  @Test
  void theStoragePageHasExactlyTheKeySpaces() throws IOException {
    assertThat(listed(STORAGE, "Key spaces")).containsExactlyInAnyOrderElementsOf(
        Stream.of(KeySpace.values()).map(space -> "%02X".formatted(space.id())).toList());
  }

  @Test
  void theDesignHasExactlyTheModulesOfTheProduct() throws IOException {
    assertThat(listed(DESIGN, "Modules")).containsExactlyInAnyOrderElementsOf(
        modulesWith("src/main/java").stream().filter(module -> module.startsWith("borough-"))
            .map(module -> module.replace("borough-verticles/", "borough-")).toList());
  }

  @Test
  void theTreeHasEveryModuleAndOnlyFoldersThatExist() throws IOException {
    List<String> folders = new ArrayList<>();
    String parent = "";
    for (String name : groups("(?m)^( *\\S+)/  ", section(CONTRIBUTING, "The repository"))) {
      parent = name.startsWith(" ") ? parent : name;
      folders.add(name.startsWith(" ") ? parent + "/" + name.strip() : name);
    }
    assertThat(folders).containsAll(modulesWith("pom.xml"))
        .allSatisfy(folder -> assertThat(ROOT.resolve(folder)).isDirectory());
  }

  /** A promise is a row of the guarantees' operations, or any other section of that page. */
  @Test
  void everyPromiseHasARowWithItsTests() throws IOException {
    List<String> promises = new ArrayList<>(groups("(?m)^## (?!Operations$)(.+)", Pages.prose(GUARANTEES)));
    rows(GUARANTEES, "Operations").forEach(row -> promises.add(row[0].replaceAll("\\[(.+?)\\]\\(.+?\\)", "$1")));
    List<String[]> rows = rows(MAP.resolveSibling("verification.md"), "Promises and their tests");
    assertThat(rows).extracting(row -> row[0]).containsExactlyInAnyOrderElementsOf(promises);
    assertThat(rows).allSatisfy(row -> assertThat(row[1]).as(row[0]).containsPattern("`\\w+Test\\b"));
  }

  /** Returns the folders of the build's modules that have a file or folder of this name. */
  private static List<String> modulesWith(String path) throws IOException {
    return groups("<module>(.+)</module>", Files.readString(ROOT.resolve("pom.xml"))).stream()
        .filter(module -> Files.exists(ROOT.resolve(module).resolve(path))).toList();
  }

  /** Returns the words in code font in the first column of a section's tables. */
  private static List<String> listed(Path page, String heading) throws IOException {
    return rows(page, heading).stream().flatMap(row -> groups(CODE.pattern(), row[0]).stream()).toList();
  }

  /** Returns the cells of a section's tables, without the tables' heads. */
  private static List<String[]> rows(Path page, String heading) throws IOException {
    List<String> rows = groups("(?m)^\\| (?!---)(.+) \\|$(?!\\R\\| ---)", section(page, heading));
    assertThat(rows).as("rows of %s in %s", heading, page).isNotEmpty();
    return rows.stream().map(row -> row.split(" \\| ")).toList();
  }

  private static String section(Path page, String heading) throws IOException {
    List<String> sections = groups("(?ms)^## " + heading + "$(.*?)(?=^#|\\z)", Files.readString(page));
    assertThat(sections).as("sections %s of %s", heading, page).hasSize(1);
    return sections.get(0);
  }

  private static List<String> groups(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
  }

  /** A name that the pattern does not read would never be missing. */
  @Test
  void namesAreRead() throws IOException {
    assertThat(names(MAP)).contains("io.borough", "Partition");
    Set<String> ofMapAndPaths = names(MAP);
    for (String page : List.of("node", "timers", "messages", "tasks", "feeds", "views")) {
      ofMapAndPaths.addAll(names(MAP.resolveSibling(page + ".md")));
    }
    assertThat(ofMapAndPaths).hasSizeGreaterThan(150);
    assertThat(names(CORE)).hasSizeGreaterThan(75).contains("shard.WriteHandler.write");
    assertThat(exists("Partition.put")).isTrue();
    assertThat(exists("io.borough.Partition.put")).isTrue();
    assertThat(exists("borough.Partition")).isTrue();
    assertThat(exists("org.junit.jupiter.api.Test")).isTrue();
    assertThat(exists("System.exit")).isTrue();
    assertThat(exists("Partition.puts")).isFalse();
    assertThat(exists("raft.Partition")).isFalse();
    assertThat(exists("Partitions")).isFalse();
    assertThat(exists("io.borough.nowhere")).isFalse();
  }

  /** Pages are read in terminals and in reviews. Rows of tables and code are as wide as they are. */
  @Test
  void linesOfProseHaveAtMost120Columns() throws IOException {
    for (Path page : pages()) {
      assertThat(Pages.prose(page).lines().filter(line -> !line.startsWith("|")))
          .allSatisfy(line -> assertThat(line).as("a line of %s", page).hasSizeLessThanOrEqualTo(120));
    }
  }

  private static Set<String> names(Path page) throws IOException {
    Set<String> names = new TreeSet<>();
    CODE.matcher(Pages.prose(page)).results().map(found -> found.group(1))
        .filter(word -> NAME.matcher(word).matches() || PACKAGE.matcher(word).matches())
        .forEach(names::add);
    return names;
  }

  private static boolean exists(String word) {
    if (PACKAGE.matcher(word).matches()) {
      return PACKAGES.contains(word);
    }
    Matcher name = NAME.matcher(word);
    if (!name.matches()) {
      return false;
    }
    String types = name.group(2);
    String simpleName = types.substring(types.indexOf('.') + 1);
    return isOfLibrary(name.group(1), types) || TYPES.getOrDefault(simpleName, List.of()).stream().anyMatch(type ->
        type.isIn(name.group(1)) && (types.equals(simpleName) || type.name().equals(types))
            && type.declares(name.group(3)));
  }

  private static boolean isOfLibrary(String pkg, String name) {
    try {
      Class.forName((pkg == null ? "java.lang" : pkg) + "." + name, false, InternalsDocTest.class.getClassLoader());
      return pkg == null || !pkg.startsWith("io.borough");
    } catch (ClassNotFoundException e) {
      return false;
    }
  }

  private static List<Path> pages() throws IOException {
    List<Path> pages = new ArrayList<>(Pages.below(MAP.getParent()));
    pages.addAll(List.of(CONTRIBUTING, GUARANTEES));
    return pages;
  }
}
