package io.borough.examples.cart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.borough.testing.UnitTest;
import io.borough.web.OpenApi;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@UnitTest
class CartDocumentTest {
  // snippet: openapi-strict
  record Seat(@JsonSetter(nulls = Nulls.FAIL) String row, @JsonProperty(required = true) int number) {}
  // end

  interface Hall {
    Future<Seat> nextTo(Seat seat);
  }

  @Test
  void theDocumentHasARouteForEachMethod(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("cart.json");
    // snippet: openapi-of
    Files.writeString(file, OpenApi.of(Cart.class).encodePrettily());
    // end
    assertThat(new JsonObject(Files.readString(file)).getJsonObject("paths").fieldNames())
        .map(path -> path.replace("/partitions/{partition}/requests/", ""))
        .containsExactly("add", "checkOut", "content");
  }

  @Test
  void aRecordWhoseFieldsAreRequiredHasOneSchema() {
    JsonObject schemas = OpenApi.of(Hall.class).getJsonObject("components").getJsonObject("schemas");
    assertThat(schemas.fieldNames()).containsExactly("BoroughError", "Seat");
    assertThat(schemas.getJsonObject("Seat").encode()).contains("\"required\":[\"number\",\"row\"]")
        .doesNotContain("null");
  }
}
