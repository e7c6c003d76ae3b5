package io.borough.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Kotlin and NullAway believe the API's annotations, so these must say what the Javadoc says. */
@UnitTest
class NullnessTest {
  private static final List<Path> PACKAGES = Stream.concat(
      Stream.of("", "codec", "error", "info", "options", "web")
          .map(name -> Path.of("../borough-vertx/src/main/java/io/borough", name)),
      Stream.of("cluster", "junit5", "workflows")
          .map(name -> Path.of("../borough-verticles", name, "src/main/java/io/borough", name))).toList();
  private static final Pattern MEMBER =
      Pattern.compile("(?s)/\\*\\*((?:[^*]++|\\*(?!/))*+)\\*/\\s*((?:@(?!Nullable)\\w[^\\n]*\\n\\s*)*)([^;{]*)");
  private static final Pattern TAG = Pattern.compile("@(?:return|param (\\w+)) (.*?)(?= @[a-z]+ |$)");
  /** These words rule null out. */
  private static final Pattern NO_OFFER = Pattern.compile("(?i)(not|never|no) null|is null or|null (fails|is refused)");

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void everyPublicPackageIsNullMarked() {
    assertThat(PACKAGES).allSatisfy(each -> assertThat(read(each.resolve("package-info.java")))
        .contains("\n@NullMarked\npackage "));
  }

  @Test
  void whatTheJavadocLetsBeNullIsNullable() throws IOException {
    List<String> unmarked = new ArrayList<>();
    for (Path each : PACKAGES) {
      try (Stream<Path> files = Files.list(each)) {
        files.filter(Files::isRegularFile).filter(file -> read(file).contains("\npublic "))
            .forEach(file -> unmarked.addAll(unmarkedIn(file)));
      }
    }
    assertThat(unmarked).isEmpty();
  }

  private static List<String> unmarkedIn(Path file) {
    String source = read(file);
    List<String> unmarked = new ArrayList<>();
    for (Matcher member = MEMBER.matcher(source); member.find();) {
      String signature = member.group(3).replaceAll("\\s+", " ");
      Matcher tag = TAG.matcher(member.group(1).replaceAll("\\s*\\n\\s*\\*?\\s*", " "));
      while (!signature.startsWith("private ") && signature.contains("(") && !signature.contains("toJson(")
          && tag.find()) {
        boolean offersNull = NO_OFFER.matcher(tag.group(2)).replaceAll("").matches("(?i).*\\bnull\\b.*");
        if (offersNull && !isNullable(typeIn(signature, tag.group(1)), source)) {
          unmarked.add(file.getFileName() + ": " + signature + ": " + tag.group());
        }
      }
    }
    return unmarked;
  }

  /** Returns the type of a parameter, or that of the result for null. */
  private static String typeIn(String signature, String parameter) {
    int open = signature.indexOf('(');
    if (parameter == null) {
      return signature.substring(0, open);
    }
    return Stream.of(signature.substring(open + 1).split(",(?= )(?<=[ >][a-z]\\w{0,40},)"))
        .filter(each -> each.matches(".* " + parameter + "(\\).*)?")).findAny().orElse("");
  }

  private static boolean isNullable(String type, String source) {
    return type.contains("@Nullable") || Pattern.compile("\\b[A-Z]\\b").matcher(type).results()
        .anyMatch(variable -> source.contains(variable.group() + " extends @Nullable"));
  }
}
