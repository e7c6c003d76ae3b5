package io.borough.verticles.offline.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.ViewRow;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;

@UnitTest
class ShownBytesTest {
  record Seat(String hall, long row, int place) {}

  private static String row(Buffer key) {
    return ShownBytes.key(Buffer.buffer(":t/").appendBuffer(key));
  }

  @Test
  void theKeysOfTablesAreShownAsTheirValues() {
    UUID id = UUID.fromString("3fa85f64-5717-4562-b3fc-2c963f66afa6");
    for (long number : new long[] {0, 10, -1, 255, 65_536, -65_536, 1_800_000_000_000L}) {
      assertThat(row(ViewRow.keyOf(number))).isEqualTo(":t/" + number);
      assertThat(row(ViewRow.keyOf(new Seat("Süd", number, 0)))).isEqualTo(":t/(Süd, " + number + ", 0)");
    }
    assertThat(row(ViewRow.keyOf(id))).isEqualTo(":t/" + id);
    assertThat(row(ViewRow.keyOf(Duration.ofSeconds(5)))).isEqualTo(":t/5s+0ns");
    assertThat(row(ViewRow.keyOf("sixteen letters."))).isEqualTo(":t/sixteen letters.");
  }

  @Test
  void otherBytesAreEscapedOrCounted() {
    Buffer binary = Buffer.buffer(new byte[] {'a', 0, -1});

    assertThat(ShownBytes.key(binary)).isEqualTo("a\\x00\\xff");
    assertThat(ShownBytes.value(binary)).isEqualTo("(3 bytes)");
    assertThat(ShownBytes.value(Buffer.buffer("😀".repeat(201)))).isEqualTo("😀".repeat(200) + "... (804 bytes)");
  }
}
