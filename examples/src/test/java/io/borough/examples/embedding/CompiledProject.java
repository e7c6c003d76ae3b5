package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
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
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** The starter or a copy of it, compiled and tested within this JVM and against this build, without Maven. */
record CompiledProject(Path project, Path classes) {
  /** The outcome of a run of tests; {@code report} has the stack traces of the failures. */
  record Results(long passed, long failed, String report) {}

  /** Compiles the main and test sources, which must cause no warning. */
  static CompiledProject compile(Path project, Path classes) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-d", classes.toString(), "-proc:none", "-parameters",
        "-Xlint:all,-classfile,-path", "-Werror", "-cp", System.getProperty("java.class.path")));
    files(project.resolve("src"), ".java").forEach(file -> arguments.add(file.toString()));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    int status = ToolProvider.getSystemJavaCompiler().run(null, output, output, arguments.toArray(String[]::new));
    assertThat(status).as(output.toString()).isZero();
    return new CompiledProject(project, classes);
  }

  /** Runs the test classes whose names have this ending. */
  Results test(String ending) throws IOException, ClassNotFoundException {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    String basedir = System.getProperty("basedir", "");
    System.setProperty("basedir", project.toAbsolutePath().toString()); // as Maven does
    try (URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
      LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request();
      for (Path file : files(classes, ending + ".class")) {
        String name = classes.relativize(file).toString().replace(".class", "").replace(File.separatorChar, '.');
        request.selectors(selectClass(loader.loadClass(name)));
      }
      LauncherFactory.create(LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false)
          .enableLauncherSessionListenerAutoRegistration(false).build()).execute(request.build(), listener);
    } finally {
      System.setProperty("basedir", basedir);
    }
    StringWriter report = new StringWriter();
    listener.getSummary().printFailuresTo(new PrintWriter(report));
    return new Results(listener.getSummary().getTestsSucceededCount(), listener.getSummary().getTotalFailureCount(),
        report.toString());
  }

  /** Returns the files below a folder whose paths have this ending. */
  static List<Path> files(Path folder, String ending) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
    }
  }
}
