package io.borough.impl.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A plain {@code assert} could be swallowed in Borough's tests, and would throw in those of applications. So each one
 * ends in a <i>check</i>: {@code broken}, or a method that returns only true or the result of a check. Methods are
 * told apart by their names alone.
 */
@UnitTest
class AssertStatementsTest {
  private static final Pattern NO_CODE =
      Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|'\\\\?.'|//.*|/\\*(?s:.*?)\\*/");
  private static final Pattern ASSERT = Pattern.compile("\\bassert ([^;]+);");
  private static final Pattern RETURN = Pattern.compile("\\breturn ([^;]+);");
  private static final Pattern BOOLEAN_METHOD =
      Pattern.compile("(?sm)^( ++)(?:\\w+ )*boolean (\\w+)\\([^{;]*\\{(.*?)^\\1}");

  @Test
  void everyAssertionOfTheProductReportsThroughInvariants() throws IOException {
    StringBuilder sources = new StringBuilder();
    for (Path root : sourceRoots()) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          String source = Files.readString(file);
          if (source.contains("assert ") || source.contains(Invariants.class.getPackageName())) {
            sources.append(source);
          }
        }
      }
    }
    assertThat(sources).contains("class CommandBatcher");
    assertThat(violations(sources)).isEmpty();
  }

  @Test
  void plainAssertionsAndReportsOutsideAssertionsAreFound() {
    assertThat(violations("""
        class Sample {
          void run() {
            assert size > 0 || broken("it is empty; " + size());
            assert checkSize();
            assert size > 0;
            assert isEmpty();
            broken(why);
          }
          boolean checkSize() {
            return size > 0 || broken(why);
          }
          boolean isEmpty() {
            return size == 0;
          }
        }
        """)).containsExactly("assert size > 0;", "assert isEmpty();", "broken(why);");
  }

  private static List<Path> sourceRoots() throws IOException {
    Path node = Path.of("..", "borough-verticles");
    try (Stream<Path> inner = Files.list(node)) {
      return Stream.concat(Stream.of(Path.of("."), node), inner).map(module -> module.resolve("src/main/java"))
          .filter(Files::isDirectory).toList();
    }
  }

  private static List<String> violations(CharSequence sources) {
    String code = NO_CODE.matcher(sources).replaceAll("");
    List<MatchResult> methods = BOOLEAN_METHOD.matcher(code).results().toList();
    Set<String> checks = new HashSet<>(Set.of("true", "broken"));
    for (boolean grown = true; grown;) {
      grown = checks.addAll(methods.stream()
          .filter(method -> RETURN.matcher(method.group(3)).results().allMatch(each -> endsIn(checks, each.group(1))))
          .map(method -> method.group(2)).toList());
    }
    List<String> found = new ArrayList<>();
    ASSERT.matcher(code).results().filter(each -> !endsIn(checks, each.group(1)))
        .forEach(each -> found.add(each.group()));
    String outside = BOOLEAN_METHOD.matcher(code).replaceAll(method -> checks.contains(method.group(2)) ? "" : "$0");
    ASSERT.matcher(outside).replaceAll("").lines().filter(line -> line.contains(" broken("))
        .forEach(line -> found.add(line.strip()));
    return found;
  }

  /** Returns whether the last name outside parentheses is that of a check. */
  private static boolean endsIn(Set<String> checks, String expression) {
    String flatter = expression.replaceAll("\\([^()]*\\)", "");
    return flatter.equals(expression) ? checks.contains(expression.replaceFirst("(?s).*\\W", ""))
        : endsIn(checks, flatter);
  }
}
