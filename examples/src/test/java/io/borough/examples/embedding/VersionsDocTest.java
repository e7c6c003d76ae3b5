package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.json.PackageVersion;
import io.borough.testing.UnitTest;
import io.netty.util.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The manual names the versions of libraries that this build uses. */
@UnitTest
class VersionsDocTest {
  @Test
  void thePlatformsPageHasTheVersionsOfThisBuild() throws Exception {
    assertThat(versions("reference/platforms.md", "(?m)^\\| ([^|]+) \\| (\\d\\S*) \\|")).containsExactlyInAnyOrder(
        "Vert.x " + inPom("vertx"),
        "`vertx-web` " + inPom("vertx-web"),
        "`vertx-config` " + inPom("vertx-config"),
        "`vertx-auth-jwt` " + inPom("vertx-auth-jwt"),
        "`vertx-opentelemetry` " + inPom("vertx-opentelemetry"),
        "Netty " + Version.identify().get("netty-transport").artifactVersion(),
        "Jackson " + PackageVersion.VERSION,
        "Apache Ratis " + inPom("ratis"),
        "RocksDB " + inPom("rocksdb"),
        "Hazelcast " + Class.forName("com.hazelcast.instance.GeneratedBuildProperties").getField("VERSION").get(null),
        "Micrometer " + inPom("micrometer"),
        "SLF4J " + inPom("slf4j"),
        "JUnit " + inPom("junit"),
        "Spring Boot " + Poms.text(Path.of("spring", "pom.xml"), "/project/parent/version"));
  }

  @Test
  void theInstallationPageHasTheVersionsOfThisBuild() throws Exception {
    assertThat(versions("start/installation.md", "([\\w-]+)(?::|</artifactId><version>)(\\d[\\w.-]+)")).containsOnly(
        "borough-bom " + Poms.text(Poms.ROOT, "/project/version"),
        "vertx-dependencies " + inPom("vertx"),
        "maven-compiler-plugin " + Poms.text(Poms.ROOT, "//plugin[artifactId='maven-compiler-plugin']/version"));
  }

  private static List<String> versions(String page, String nameAndVersion) throws IOException {
    return Pattern.compile(nameAndVersion).matcher(Files.readString(Path.of("..", "docs", page))).results()
        .map(found -> found.group(1) + " " + found.group(2)).toList();
  }

  private static String inPom(String library) throws Exception {
    return Poms.text(Poms.ROOT, "/project/properties/" + library + ".version");
  }
}
