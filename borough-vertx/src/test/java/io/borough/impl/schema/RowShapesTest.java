package io.borough.impl.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.ViewRow;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

@UnitTest
class RowShapesTest {
  sealed interface Charge {}

  record Paid(long cents, String note) implements Charge {}

  @Test
  void theNameOfAVariantIsNotTakenForTheFormerNameOfANewField() {
    ViewRow.of("a", new Paid(5, null));

    assertThat(RowShapes.lossOf(Paid.class, Buffer.buffer("{\"type\":\"Paid\",\"cents\":5}"))).isNull();
  }
}
