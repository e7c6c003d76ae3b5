package io.borough.web;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.http.route.ClientRoute;
import io.borough.testing.UnitTest;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.ext.web.Router;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleFinder;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@UnitTest
class ClientHandlerTest {
  private static final Path PACKAGE = Path.of("src/main/resources/io/borough/client");
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static Vertx vertx;
  private static String site;

  @BeforeAll
  static void start() {
    vertx = Vertx.vertx();
    Router router = Router.router(vertx);
    router.route("/other/borough.js").handler(BoroughWeb.clientHandler());
    router.route().handler(BoroughWeb.clientHandler());
    site = "http://127.0.0.1:" + await(vertx.createHttpServer(new HttpServerOptions().setCompressionSupported(true))
        .requestHandler(router).listen(0, "127.0.0.1")).actualPort();
  }

  @AfterAll
  static void stop() {
    await(vertx.close());
  }

  @Test
  void theModuleIsServedAsJavaScriptThatIsRevalidated() throws Exception {
    HttpResponse<byte[]> response = send("GET", "/borough.js");

    assertThat(response.body()).isEqualTo(Files.readAllBytes(PACKAGE.resolve("borough.js")));
    assertThat(response.headers().allValues("Content-Type")).containsExactly("text/javascript; charset=utf-8");
    assertThat(response.headers().allValues("Cache-Control")).containsExactly("no-cache");
  }

  @Test
  void theTypesAreServedWithATagOfTheirOwn() throws Exception {
    HttpResponse<byte[]> response = send("GET", "/borough.d.ts", "If-None-Match", tag());

    assertThat(response.body()).isEqualTo(Files.readAllBytes(PACKAGE.resolve("borough.d.ts")));
  }

  @Test
  void aCopyIsValidAtEveryServerOfItsVersionAndAnOlderOneIsReplaced() throws Exception {
    assertThat(send("GET", "/other/borough.js", "If-None-Match", "\"older\", " + tag()).statusCode()).isEqualTo(304);
    assertThat(send("GET", "/borough.js", "If-None-Match", "W/\"older\"").statusCode()).isEqualTo(200);
  }

  @Test
  void aCompressingServerSendsTheWholeModule() throws Exception {
    HttpResponse<byte[]> response = send("GET", "/borough.js", "Accept-Encoding", "gzip");

    assertThat(new GZIPInputStream(new ByteArrayInputStream(response.body())).readAllBytes())
        .isEqualTo(Files.readAllBytes(PACKAGE.resolve("borough.js")));
    assertThat(response.headers().allValues("Vary")).containsExactly("accept-encoding");
  }

  @Test
  void headHasTheLengthAndOtherMethodsAreRefused() throws Exception {
    assertThat(send("HEAD", "/borough.js").headers().firstValueAsLong("Content-Length"))
        .hasValue(Files.size(PACKAGE.resolve("borough.js")));
    assertThat(send("POST", "/borough.js").statusCode()).isEqualTo(405);
  }

  /** A jar has no files, and a module's resources may be hidden from its class loader. */
  @Test
  void theResourcesAreFoundInAJarOnTheModulePath(@TempDir Path folder) throws Exception {
    Path jar = folder.resolve("shipped.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
      for (String name : List.of("impl/http/route/ClientRoute.class", "impl/http/route/ClientRoute$Resource.class",
          "client/borough.js", "client/borough.d.ts")) {
        out.putNextEntry(new JarEntry("io/borough/" + name));
        try (InputStream in = ClientRoute.class.getResourceAsStream("/io/borough/" + name)) {
          in.transferTo(out);
        }
      }
    }
    ModuleLayer layer = ModuleLayer.boot().defineModulesWithOneLoader(
        ModuleLayer.boot().configuration().resolve(ModuleFinder.of(jar), ModuleFinder.of(), List.of("shipped")),
        ClientRoute.class.getClassLoader());

    Class<?> route = layer.findLoader("shipped").loadClass(ClientRoute.class.getName());
    assertThat(route.getConstructor().newInstance().getClass().getModule().getName()).isEqualTo("shipped");
  }

  private static String tag() throws IOException, InterruptedException {
    return send("GET", "/borough.js").headers().firstValue("ETag").orElseThrow();
  }

  private static HttpResponse<byte[]> send(String method, String path, String... header)
      throws IOException, InterruptedException {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(site + path))
        .method(method, HttpRequest.BodyPublishers.noBody());
    if (header.length > 0) {
      request.headers(header);
    }
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
  }
}
