package io.borough.impl.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.impl.encoding.BodyCodec;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients on class paths that an application's build may make. */
@UnitTest
class LibraryVersionsTest {
  @TempDir
  private Path folder;

  /** Makes a client, and passes JSON on as a client does. */
  public static final class Application implements Supplier<String> {
    @Override
    public String get() {
      try {
        Borough.create(new BoroughOptions().setRole(Role.CLIENT).setTransport(Transport.SOCKETS)
            .setBase(List.of("127.0.0.1:1")));
      } catch (BoroughException e) {
        return e.toString();
      }
      Object text = BodyCodec.decodeKeepingText(BodyCodec.KIND_JSON_OBJECT, "", Buffer.buffer("{\"a\":1e400}"));
      return BodyCodec.encode(Payload.of(text).<JsonObject>body()).bytes().toString();
    }
  }

  /** Runs the application with the folder in front of this class path, and without a jar. */
  private String runWithout(String jar) throws Exception {
    List<URL> urls = new ArrayList<>(List.of(folder.toUri().toURL()));
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (!entry.contains(jar)) {
        urls.add(Path.of(entry).toUri().toURL());
      }
    }
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      thread.setContextClassLoader(loader);
      Object application = loader.loadClass(Application.class.getName()).getConstructor().newInstance();
      return (String) ((Supplier<?>) application).get();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  @Test
  void anOlderVertxIsRefusedAtOnceWithTheVersionsNeeded() throws Exception {
    Files.writeString(Files.createDirectories(folder.resolve("META-INF/vertx")).resolve("vertx-version.txt"), "5.0.12");
    assertThat(runWithout("jackson-databind")).contains("UNSUPPORTED", "Vert.x 5.1", "Jackson 2.16", "5.0.12");
  }

  @Test
  void aMissingJacksonCoreIsRefusedAtOnce() throws Exception {
    assertThat(runWithout("jackson-core-")).contains("UNSUPPORTED", "no jackson-core");
  }

  @Test
  void aClientWithoutJacksonDatabindHasExactJson() throws Exception {
    assertThat(runWithout("jackson-databind")).isEqualTo("{\"a\":1E+400}");
  }
}
