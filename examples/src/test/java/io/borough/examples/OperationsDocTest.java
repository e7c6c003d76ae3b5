package io.borough.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The tables of options, error codes and metrics have all that the code has, and nothing else. */
@UnitTest
class OperationsDocTest {
  private static final Path OPTIONS = Path.of("../docs/reference/options.md");
  private static final Path ERRORS = Path.of("../docs/reference/errors.md");
  private static final Path METRICS = Path.of("../docs/reference/metrics.md");
  private static final Path SOURCES = Path.of("..", "borough-verticles", "src", "main", "java");
  private static final Pattern METRIC = Pattern.compile(
      "(?:\\.register\\w*|\\.publish|GaugeFamily|(TimerFamily|meters\\.timer))\\(\\s*\"(borough\\.[a-z0-9.]+)\"");
  private static final Pattern METRIC_ON_PAGE = Pattern.compile("\\bborough_[a-z0-9_]*[a-z0-9]\\b");
  private static final Pattern OPTION = Pattern.compile("(?m)^\\| `([a-z][A-Za-z.]*)` \\| `([^`]*)` \\|");
  private static final Pattern OPTION_RANGE =
      Pattern.compile("(?m)^\\| `([a-z][A-Za-z.]*)` \\| `-?\\d+` \\| ([^|]*) \\|");
  private static final Pattern REFUSAL = Pattern.compile(".* is not within (-?\\d+) to (\\d+)");
  private static final Pattern CODE = Pattern.compile("(?m)^\\| (\\d{3}) \\| `([A-Z_]+)` \\|");

  /** A default that was changed in the code only is found out in production. */
  @Test
  void everyOptionIsThereWithItsDefault() throws IOException {
    assertThat(table(OPTIONS, OPTION)).isEqualTo(defaults("", new BoroughOptions().toJson()));
  }

  /** A range that was changed in the code only is found out when a node does not start. */
  @Test
  void everyNumberIsThereWithItsRange() throws IOException {
    Map<String, String> ranges = new TreeMap<>();
    defaults("", new BoroughOptions().toJson()).forEach((path, value) -> {
      if (value.matches("-?\\d+")) {
        ranges.put(path, range(path));
      }
    });
    assertThat(table(OPTIONS, OPTION_RANGE)).isEqualTo(ranges);
  }

  @Test
  void everyErrorCodeIsThereWithItsNumber() throws IOException {
    Map<String, String> codes = new TreeMap<>();
    for (ErrorCode code : ErrorCode.values()) {
      codes.put(Integer.toString(code.number()), code.name());
    }
    assertThat(table(ERRORS, CODE)).isEqualTo(codes);
  }

  /** A number that nobody knows of is not watched. */
  @Test
  void everyNumberThatANodePublishesIsExplained() throws IOException {
    assertThat(metricsOn(METRICS)).hasSameElementsAs(metrics());
  }

  /** An alert on a metric that does not exist never fires. */
  @Test
  void everyMetricThatAPageNamesIsPublished() throws IOException {
    List<String> published = metrics();
    for (Path page : Pages.all()) {
      assertThat(metricsOn(page)).as("metrics on %s", page).isSubsetOf(published);
    }
  }

  /** Returns the names of the metrics as Prometheus shows them. */
  private static List<String> metrics() throws IOException {
    List<String> names = new ArrayList<>();
    for (Path file : Pages.files(SOURCES, ".*\\.java")) {
      METRIC.matcher(Files.readString(file)).results()
          .forEach(found -> names.add(found.group(2).replace('.', '_') + (found.group(1) == null ? "" : "_seconds")));
    }
    assertThat(names).hasSizeGreaterThan(50).doesNotHaveDuplicates();
    return names;
  }

  /** Returns the metrics that a page names. A series of a timer counts as the timer. */
  private static List<String> metricsOn(Path page) throws IOException {
    return METRIC_ON_PAGE.matcher(Files.readString(page)).results()
        .map(found -> found.group().replaceFirst("_seconds_(bucket|count|sum|max)$", "_seconds")).toList();
  }

  private static Map<String, String> table(Path page, Pattern row) throws IOException {
    return row.matcher(Files.readString(page)).results()
        .collect(Collectors.toMap(found -> found.group(1), (MatchResult found) -> found.group(2), (a, b) -> a + b,
            TreeMap::new));
  }

  /** Returns the range of a number as the page writes it, from the refusal of a number that no option accepts. */
  private static String range(String path) {
    JsonObject json = new JsonObject();
    int dot = path.indexOf('.');
    JsonObject inner = dot < 0 ? json : new JsonObject();
    if (dot >= 0) {
      json.put(path.substring(0, dot), inner);
    }
    inner.put(path.substring(dot + 1), Long.MIN_VALUE);
    Matcher refusal = REFUSAL.matcher(
        catchThrowableOfType(IllegalArgumentException.class, () -> new BoroughOptions(json)).getMessage());
    assertThat(refusal.matches()).as(path).isTrue();
    boolean isSize = path.contains("Bytes") || path.contains(".bytes");
    return shown(Long.parseLong(refusal.group(1)), isSize) + " to " + shown(Long.parseLong(refusal.group(2)), isSize);
  }

  private static String shown(long number, boolean isSize) {
    String[] units = {"", " KiB", " MiB", " GiB", " TiB"};
    int unit = 0;
    while (isSize && number >= 1_024 && number % 1_024 == 0) {
      number /= 1_024;
      unit++;
    }
    return String.format(Locale.ROOT, "%,d", number) + units[unit];
  }

  private static Map<String, String> defaults(String prefix, JsonObject json) {
    Map<String, String> defaults = new TreeMap<>();
    for (String name : new TreeSet<>(json.fieldNames())) {
      if (json.getValue(name) instanceof JsonObject inner) {
        defaults.putAll(defaults(prefix + name + ".", inner));
      } else {
        defaults.put(prefix + name, Json.encode(json.getValue(name)));
      }
    }
    return defaults;
  }
}
