package io.borough.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Users set levels by the names of loggers, so a class that moves keeps its released name as a string. */
@UnitTest
class LoggerNamesTest {
  private static final Pattern LOGGER =
      Pattern.compile("(?:EscapingLogger\\.of|new EscapingLog|getLogger)\\(\\s*(?:\"([^\"]+)\"|(\\w+)\\.class)");
  private static final Pattern PACKAGE = Pattern.compile("(?m)^package (.+);");

  @Test
  void everyReleasedLoggerKeepsItsName() throws IOException {
    Set<String> names = new TreeSet<>();
    for (String module : List.of("borough-vertx", "borough-verticles")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module))) {
        for (Path file : files.filter(LoggerNamesTest::isSource).toList()) {
          String source = Files.readString(file);
          LOGGER.matcher(source).results()
              .forEach(found -> names.add(found.group(1) != null ? found.group(1) : fullName(found.group(2), source)));
        }
      }
    }
    assertThat(names).containsAll(Files.readAllLines(Path.of("src/test/resources/released-loggers.txt")));
  }

  private static String fullName(String type, String source) {
    return Pattern.compile("import (.+)\\." + type + ";").matcher(source).results().findFirst()
        .or(() -> PACKAGE.matcher(source).results().findFirst()).orElseThrow().group(1) + "." + type;
  }

  private static boolean isSource(Path file) {
    return file.toString().replace('\\', '/').matches(".*/src/main/java/.*\\.java");
  }
}
