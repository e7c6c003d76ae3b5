package io.borough.verticles.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.ServiceActor;
import io.borough.testing.UnitTest;
import io.borough.verticles.cli.Run;
import io.borough.web.OpenApi;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@UnitTest
class OpenApiCommandTest {
  interface Clock {
    Future<Long> now();
  }

  static final class ClockActor extends ServiceActor implements Clock {
    @Override
    public Future<Long> now() {
      return Future.succeededFuture(0L);
    }
  }

  @Test
  void anInterfaceAndItsActorHaveTheDocumentThatJavaMakes() {
    String document = OpenApi.of(Clock.class).encodePrettily() + "\n";
    assertThat(Run.of("openapi", Clock.class.getName()).out()).isEqualTo(document);
    assertThat(Run.of("openapi", ClockActor.class.getName()).out()).isEqualTo(document);
  }

  @Test
  void theClassPathHasTheServiceAndWarningsStayOutOfTheDocument(@TempDir Path folder) throws IOException {
    Path source = Files.writeString(folder.resolve("Till.java"),
        "public interface Till { void pay(Coin coin, Note note); interface Coin {} record Note(int worth) {} }");
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString())).isZero();
    Run run = Run.of("openapi", "Till", "--classpath", folder.toString());
    assertThat(run.exitCode()).isZero();
    assertThat(run.out()).startsWith("{").contains("requests/pay", "worth");
    assertThat(run.err()).contains("Till$Coin has a JSON form that cannot be derived").hasLineCount(1);

    Files.delete(folder.resolve("Till$Note.class"));
    assertThat(Run.of("openapi", "Till", "--classpath", folder.toString()).err()).contains("cannot be loaded", "Note");
  }

  @ParameterizedTest
  @CsvSource({"com.shop.Cart, '', is not found", "java.lang.String, '', is not an interface",
      "com.shop.Cart, no.jar, no.jar cannot be read"})
  void whatIsNoServiceIsNamed(String name, String classPath, String message) {
    Run run = Run.of("openapi", name, "--classpath", classPath);
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).contains(message).hasLineCount(1);
  }
}
