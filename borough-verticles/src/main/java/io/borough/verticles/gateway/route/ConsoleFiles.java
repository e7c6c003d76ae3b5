package io.borough.verticles.gateway.route;

import io.borough.error.ErrorCode;
import io.vertx.core.buffer.Buffer;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * Reads the files of the console from the class path: those of its folder, and the chart library from its webjar.
 *
 * <p>The folder is listed, so that no path of a request is ever looked up on the class path. Thread: a worker.
 */
final class ConsoleFiles {
  static final String INDEX = "index.html";

  private static final String FOLDER = "/io/borough/verticles/gateway/console/";
  private static final String CHARTS_POM = "/META-INF/maven/org.webjars.npm/uplot/pom.properties";
  private static final String CHARTS_FOLDER = "/META-INF/resources/webjars/uplot/";
  private static final int TAG_BYTES = 12;
  private static final Map<String, String> TYPES = Map.of(
      "html", "text/html; charset=utf-8",
      "js", "text/javascript; charset=utf-8",
      "css", "text/css; charset=utf-8",
      "svg", "image/svg+xml");

  /**
   * A file, which all responses share.
   *
   * @param tag a digest of the content in quotes, so that it is the same on every node with the same file
   */
  record Served(String contentType, String tag, Buffer content) {}

  private ConsoleFiles() {}

  /** Returns the files by their paths below {@code /console/}. */
  static Map<String, Served> read() throws IOException, URISyntaxException, NoSuchAlgorithmException {
    Map<String, Served> files = new HashMap<>();
    for (String name : list()) {
      if (typeOf(name) != null) {
        files.put(name, read(FOLDER + name));
      }
    }
    Properties charts = new Properties();
    try (InputStream in = find(CHARTS_POM).openStream()) {
      charts.load(in);
    }
    String dist = CHARTS_FOLDER + charts.getProperty("version") + "/dist/";
    files.put("lib/uplot.js", read(dist + "uPlot.esm.js"));
    files.put("lib/uplot.css", read(dist + "uPlot.min.css"));
    return Map.copyOf(files);
  }

  private static Served read(String resource) throws IOException, NoSuchAlgorithmException {
    try (InputStream in = find(resource).openStream()) {
      byte[] content = in.readAllBytes();
      String digest = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content), 0, TAG_BYTES);
      return new Served(typeOf(resource), "\"" + digest + "\"", Buffer.buffer(content));
    }
  }

  private static String typeOf(String name) {
    return TYPES.get(name.substring(name.lastIndexOf('.') + 1));
  }

  private static List<String> list() throws IOException, URISyntaxException {
    URL index = find(FOLDER + INDEX); // a jar need not have entries for its folders
    if (index.getProtocol().equals("file")) {
      Path folder = Path.of(index.toURI()).getParent();
      try (Stream<Path> all = Files.walk(folder)) {
        return all.filter(Files::isRegularFile)
            .map(file -> folder.relativize(file).toString().replace(File.separatorChar, '/')).toList();
      }
    }
    if (!(index.openConnection() instanceof JarURLConnection connection)) {
      throw ErrorCode.UNSUPPORTED.failure("the console is served only from a jar or a folder on the class path");
    }
    connection.setUseCaches(false); // a cached jar is shared, and must not be closed
    String entry = connection.getEntryName();
    String folder = entry.substring(0, entry.length() - INDEX.length());
    try (JarFile jar = connection.getJarFile()) {
      return jar.stream().map(JarEntry::getName).filter(name -> name.startsWith(folder))
          .map(name -> name.substring(folder.length())).toList();
    }
  }

  private static URL find(String resource) {
    URL found = ConsoleFiles.class.getResource(resource);
    if (found == null) {
      throw ErrorCode.UNSUPPORTED.failure("the console needs " + resource + ", which is not on the class path");
    }
    return found;
  }
}
