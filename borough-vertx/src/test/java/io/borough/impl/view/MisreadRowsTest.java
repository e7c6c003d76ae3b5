package io.borough.impl.view;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.info.ViewInfo;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

/** A process that lacks a view's function reads its rows. */
@UnitTest
class MisreadRowsTest {
  record Parcel(long weightGrams) {}

  @Test
  void theFailureThatAnotherNodeHasStoredProvesALoss() {
    MisreadRows.learnFrom(new ViewInfo.Failure("parcel/1", Buffer.buffer(":parcel"), "the view parcels has a row that"
        + " its code would misread: it has the field grams, and weightGrams would be read as null or 0 where the view's"
        + " function has a value. Give the view a version above 1", 1));

    assertThatThrownBy(() -> MisreadRows.check(Parcel.class, Buffer.buffer("{\"grams\":500}")))
        .isInstanceOf(IllegalArgumentException.class).hasMessageContainingAll("grams", "weightGrams");
  }
}
