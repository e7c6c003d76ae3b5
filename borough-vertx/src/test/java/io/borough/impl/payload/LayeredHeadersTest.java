package io.borough.impl.payload;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.MultiMap;
import org.junit.jupiter.api.Test;

/** Headers that have passed a node of feature level 12, which takes an overridden value for an unrelated header. */
@UnitTest
class LayeredHeadersTest {
  @Test
  void aHeaderThatWasRemovedHasNoOverriddenValues() {
    MultiMap headers = MultiMap.caseInsensitiveMultiMap().add("tag", "b");

    headers = LayeredHeaders.addEncoded(headers, "borough.overridden.role", "admin");
    headers = LayeredHeaders.addEncoded(headers, "borough.overridden.tag", "a");

    assertThat(headers.getAll("role")).isEmpty();
    assertThat(headers.getAll("tag")).containsExactly("a", "b");
  }
}
