package io.borough.impl.reflect;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@UnitTest
class PrivateFieldsTest {
  private final Module own = getClass().getModule();

  @Test
  void aMissingAClosedAndAFinalFieldHaveTheirOwnRemedies() {
    assertThat(PrivateFields.remedy(own, null)).contains("This version of the library lacks it");
    assertThat(PrivateFields.remedy(own, Duration.class)).endsWith("=java.base/java.time=ALL-UNNAMED");
    assertThat(PrivateFields.remedy(own, getClass())).endsWith("--enable-final-field-mutation=ALL-UNNAMED");
  }
}
