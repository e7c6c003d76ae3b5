package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Keeps examples/starter, which is no module of this build, in step with it. {@link StarterRestartTest} builds it. */
@NodeTest
@SmokeTest
class StarterTest {
  private static final Path STARTER = Path.of("starter");
  private static final Path POM = STARTER.resolve("pom.xml");
  private static final Path ROOT_POM = Path.of("..", "pom.xml");

  @Test
  void itsVersionsAreThoseOfThisBuild() throws Exception {
    assertThat(text(POM, "/project/properties/borough.version")).isEqualTo(text(ROOT_POM, "/project/version"));
    Stream<String> properties = Stream.of("maven.compiler.release", "vertx.version", "slf4j.version", "junit.version")
        .map(name -> "/project/properties/" + name);
    Stream<String> plugins = Stream.of("resources", "compiler", "surefire", "jar")
        .map(name -> "//plugin[artifactId='maven-" + name + "-plugin']/version");
    for (String path : Stream.concat(properties, plugins).toList()) {
      assertThat(text(POM, path)).as(path).isNotEmpty().isEqualTo(text(ROOT_POM, path));
    }
  }

  private static String text(Path pom, String path) throws Exception {
    return XPathFactory.newInstance().newXPath()
        .evaluate(path, DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile()));
  }

  @Test
  void itCompilesWithoutAWarningAndItsTestsPass(@TempDir Path classes) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("-d", classes.toString(), "-proc:none",
        "-Xlint:all,-classfile,-path", "-Werror", "-cp", System.getProperty("java.class.path")));
    try (Stream<Path> files = Files.walk(STARTER.resolve("src"))) {
      files.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(arguments::add);
    }
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    int status = ToolProvider.getSystemJavaCompiler().run(null, output, output, arguments.toArray(String[]::new));
    assertThat(status).as(output.toString()).isZero();

    SummaryGeneratingListener results = new SummaryGeneratingListener();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
      LauncherFactory.create(LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false)
              .enableLauncherSessionListenerAutoRegistration(false).build())
          .execute(LauncherDiscoveryRequestBuilder.request()
              .selectors(selectClass(loader.loadClass("com.example.counter.CounterTest"))).build(), results);
    }
    StringWriter failures = new StringWriter();
    results.getSummary().printFailuresTo(new PrintWriter(failures));
    assertThat(failures.toString()).isEmpty();
    assertThat(results.getSummary().getTestsSucceededCount()).isPositive();
  }
}
