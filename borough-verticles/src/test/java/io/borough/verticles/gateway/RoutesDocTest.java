package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The reference lists the routes that a gateway serves, and no others. */
@UnitTest
@ExtendWith(VertxExtension.class)
class RoutesDocTest {
  private static final Path PAGE = Path.of("../docs/reference/http.md");
  private static final Pattern ROW = Pattern.compile("(?m)^\\| `([A-Z]+) (/[^`]*)` \\|.*?(\\| yes \\|)?$");

  @Test
  void theTableHasEveryRouteWithItsMethods(Vertx vertx) throws IOException {
    GatewayVerticle gateway = Gateways.of(new MemoryNode(), new BoroughOptions().setHttpPort(0));
    await(vertx.deployVerticle(gateway));

    List<String> listed = new ArrayList<>();
    ROW.matcher(Files.readString(PAGE)).results().forEach(row -> {
      listed.add(row.group(1) + " " + row.group(2));
      if (row.group(3) != null) { // the column "also HEAD"
        listed.add("HEAD " + row.group(2));
      }
    });
    assertThat(listed).containsExactlyInAnyOrderElementsOf(gateway.routes());
  }
}
