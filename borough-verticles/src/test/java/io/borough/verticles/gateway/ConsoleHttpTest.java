package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.options.BoroughOptions;
import io.borough.options.SecurityOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's files, and who gets them. */
@UnitTest
class ConsoleHttpTest {
  private static final String CROSS_SITE = "Sec-Fetch-Site: cross-site";
  private static final String NAVIGATE = "Sec-Fetch-Mode: navigate";
  private static final String DOCUMENT = "Sec-Fetch-Dest: document";
  private static final String TOKEN = "Authorization: Bearer token";

  private static Vertx vertx;
  private static int port;

  @BeforeAll
  static void start() {
    vertx = Vertx.vertx();
    port = deploy(new BoroughOptions().setSecurity(new SecurityOptions().setHttpToken("token")));
  }

  private static int deploy(BoroughOptions options) {
    GatewayVerticle gateway = Gateways.of(new MemoryNode(), options.setHttpPort(0));
    await(vertx.deployVerticle(gateway));
    return gateway.port();
  }

  @AfterAll
  static void stop() {
    await(vertx.close());
  }

  private static RawHttp.Answer get(String path, String... headers) {
    return RawHttp.ask(port, "GET", path, headers);
  }

  @Test
  void theFilesNeedNoTokenAndHaveTheirTypesAndPolicies() throws IOException {
    Map.of("", "text/html", "main.js", "text/javascript", "console.css?v=1", "text/css", "icon.svg", "image/svg+xml",
        "lib/uplot.js", "text/javascript", "lib/uplot.css", "text/css").forEach((name, type) -> {
          RawHttp.Answer file = get("/console/" + name);
          assertThat(file.status()).as(name).isEqualTo(200);
          assertThat(file.header("Content-Type")).startsWith(type);
          assertThat(file.header("Content-Security-Policy")).isEqualTo("default-src 'self'; base-uri 'none'; "
              + "form-action 'none'; frame-ancestors 'none'; object-src 'none'; require-trusted-types-for 'script'; "
              + "trusted-types 'none'");
          assertThat(file.headers()).containsEntry("referrer-policy", "no-referrer")
              .doesNotContainKeys("set-cookie", "cross-origin-opener-policy");
        });
    try (InputStream index = GatewayVerticle.class.getResourceAsStream("console/index.html")) {
      assertThat(get("/console/").body()).isEqualTo(index.readAllBytes());
    }
    assertThat(get("/console/lib/uplot.js").text()).contains("export { uPlot as default }");
    assertThat(get("/console/", "Sec-Fetch-Site: none").header("Cross-Origin-Opener-Policy")).isEqualTo("same-origin");
    assertThat(get("/ring").status()).isEqualTo(401);
  }

  /** Tests run from folders, and a distribution from jars. */
  @Test
  void theFilesAreReadFromAJarWithoutEntriesForFolders(@TempDir Path folder) throws Exception {
    Path jar = folder.resolve("console.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
      for (String name : List.of("console/index.html", "console/pages/a.js", "console/notes.txt", "beside.js")) {
        out.putNextEntry(new JarEntry("io/borough/verticles/gateway/" + name));
      }
    }
    List<URL> classPath = new ArrayList<>(List.of(jar.toUri().toURL()));
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      classPath.add(Path.of(entry).toUri().toURL());
    }
    try (URLClassLoader loader =
        new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Method read = loader.loadClass("io.borough.verticles.gateway.route.ConsoleFiles").getDeclaredMethod("read");
      read.setAccessible(true);
      assertThat(((Map<?, ?>) read.invoke(null)).keySet()).map(String::valueOf)
          .containsExactlyInAnyOrder("index.html", "pages/a.js", "lib/uplot.js", "lib/uplot.css");
    }
  }

  @Test
  void aCurrentCopyIsNotSentAgain() {
    RawHttp.Answer file = get("/console/main.js");
    String tag = file.header("ETag");
    RawHttp.Answer head = RawHttp.ask(port, "HEAD", "/console/main.js");
    assertThat(head.headers()).containsEntry("etag", tag).containsEntry("content-length", "" + file.body().length);
    assertThat(get("/console/main.js", "If-None-Match: \"a\", W/" + tag).status()).isEqualTo(304);
    assertThat(get("/console/console.css", "If-None-Match: " + tag).status()).isEqualTo(200);
    assertThat(RawHttp.ask(port, "DELETE", "/console/main.js").status()).isEqualTo(405);
  }

  @Test
  void theRedirectIsRelative() {
    assertThat(get("/console").status()).isEqualTo(302);
    assertThat(get("/console").header("Location")).isEqualTo("console/");
  }

  @Test
  void nothingElseOfTheClassPathIsServed() {
    assertThat(List.of("../GatewayVerticle.class", "%2e%2e%2fGatewayVerticle.class", "..%5cconsole/main.js",
        "../console/main.js", "./main.js", "/main.js", "main.js/", "main.js%00", "%ff", "lib", "lib/",
        "lib/uPlot.cjs.js", "../../../../../META-INF/services/io.borough.impl.node.BoroughProvider", "../ring"))
        .allSatisfy(name -> assertThat(get("/console/" + name).code()).as(name).isEqualTo("NO_SUCH_ROUTE"));
  }

  @Test
  void anotherSiteMayLinkToThePageAndDoNothingElse() {
    assertThat(get("/console/", CROSS_SITE, NAVIGATE, DOCUMENT).status()).isEqualTo(200);
    assertThat(get("/console", "Sec-Fetch-Site: same-site", NAVIGATE, DOCUMENT).status()).isEqualTo(302);
    assertThat(List.of(
        get("/console/", CROSS_SITE),
        get("/console/", CROSS_SITE, NAVIGATE, "Sec-Fetch-Dest: iframe"),
        get("/console/", CROSS_SITE, "Sec-Fetch-Mode: cors", DOCUMENT),
        get("/console/", CROSS_SITE, NAVIGATE, DOCUMENT, "Origin: http://other.example"),
        RawHttp.ask(port, "HEAD", "/ring", CROSS_SITE, NAVIGATE, DOCUMENT, TOKEN),
        RawHttp.ask(port, "POST", "/console/", CROSS_SITE, NAVIGATE, DOCUMENT),
        get("/console/main.js", CROSS_SITE, NAVIGATE, DOCUMENT),
        get("/ring", CROSS_SITE, NAVIGATE, DOCUMENT, TOKEN))).map(RawHttp.Answer::status).containsOnly(403);
  }

  @Test
  void theFilesHaveTheRuleForHostsThatTheApiHas() {
    int open = deploy(new BoroughOptions());
    assertThat(RawHttp.ask(open, "GET", "http://other.example/console/", CROSS_SITE, NAVIGATE, DOCUMENT).status())
        .isEqualTo(421);
    assertThat(get("http://other.example/console/").status()).isEqualTo(200);
  }

  @Test
  void aConsoleThatIsOffIsAnUnknownPath() {
    int off =
        deploy(new BoroughOptions().setHttpConsole(false).setSecurity(new SecurityOptions().setHttpToken("token")));
    for (String[] headers : new String[][] {{}, {TOKEN}, {CROSS_SITE, NAVIGATE, DOCUMENT}}) {
      RawHttp.Answer unknown = RawHttp.ask(off, "GET", "/unknown/", headers);
      assertThat(List.of("/console", "/console/", "/console/main.js")).allSatisfy(path ->
          assertThat(RawHttp.ask(off, "GET", path, headers)).usingRecursiveComparison().isEqualTo(unknown));
    }
  }

  @Test
  void accessSaysWhetherTheGatewayAsksForCredentials() {
    JsonObject open = RawHttp.ask(deploy(new BoroughOptions()), "GET", "/access").json();
    assertThat(open).isEqualTo(new JsonObject("""
        {"open":true,"name":"anybody","roles":["reader","writer","caller","monitor","operator"],"prefixes":null}"""));
    JsonObject closed = get("/access", TOKEN).json();
    assertThat(closed.getBoolean("open")).isFalse();
    assertThat(closed.getJsonArray("roles")).hasSize(5);
  }
}
