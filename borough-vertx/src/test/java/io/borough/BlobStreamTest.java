package io.borough;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

@UnitTest
class BlobStreamTest {
  /** Does not compile if {@link BlobStream} has a {@code close} with a result. */
  private interface ClosableBlob extends BlobStream {
    void close();
  }

  @Test
  void anImplementationMayHaveItsOwnClose() {
    assertThat(ClosableBlob.class.getMethods()).filteredOn(method -> method.getName().equals("close")).hasSize(1);
  }
}
