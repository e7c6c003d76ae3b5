package io.borough.impl.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonKey;
import com.fasterxml.jackson.annotation.JsonValue;
import io.borough.codec.Codec;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.util.Date;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The expected texts are those that Jackson 2.21 writes. */
@UnitTest
class StoredFormsTest {
  enum Size {
    SMALL;

    @JsonKey
    @JsonValue
    String code() {
      return "s";
    }
  }

  record Shirt(Size size) {}

  record Letter(@JsonFormat(pattern = "d MMMM yyyy", locale = "de-DE", timezone = "UTC") Date sent,
      @JsonFormat(pattern = "d MMMM yyyy", locale = "de", timezone = "UTC") Date read) {}

  @JsonInclude(JsonInclude.Include.NON_DEFAULT)
  record Order(UUID id, UUID parent, int count) {}

  @Test
  void aMethodForKeysDoesNotGiveTheValue() {
    assertStoredAs(Shirt.class, new Shirt(Size.SMALL), "{\"size\":\"SMALL\"}");
  }

  @Test
  void aLocaleWithACountryHasEnglishMonths() {
    assertStoredAs(Letter.class, new Letter(new Date(0), new Date(0)),
        "{\"sent\":\"1 January 1970\",\"read\":\"1 Januar 1970\"}");
  }

  @Test
  void theUuidOfZerosIsNoDefault() {
    assertStoredAs(Order.class, new Order(new UUID(0, 0), null, 0),
        "{\"id\":\"00000000-0000-0000-0000-000000000000\"}");
  }

  private static <T> void assertStoredAs(Class<T> type, T value, String json) {
    assertThat(Codec.of(type).encode(value)).hasToString(json);
    assertThat(Codec.of(type).decode(Buffer.buffer(json))).isEqualTo(value);
  }
}
