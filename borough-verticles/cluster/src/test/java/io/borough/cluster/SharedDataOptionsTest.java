package io.borough.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.cluster.impl.PartitionNames;
import io.borough.error.RejectedException;
import io.borough.testing.UnitTest;
import java.io.Serializable;
import java.time.Duration;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The options, and the names of partitions that a namespace gives. */
@UnitTest
class SharedDataOptionsTest {
  @Test
  void aWrongOptionIsRefusedWithItsValue() {
    SharedDataOptions options = new SharedDataOptions();
    Map.<String, ThrowingCallable>of(
        "a/b", () -> options.setNamespace("a/b"),
        "null", () -> options.setNamespace(null),
        "PT0.999S", () -> options.setLease(Duration.ofMillis(999)),
        "PT2H", () -> options.setLease(Duration.ofHours(2)),
        "PT0S", () -> options.setStopTimeout(Duration.ZERO),
        "com.shop.*", () -> options.allowPackage("com.shop.*"),
        "Serializable", () -> options.allowClass(Serializable.class))
        .forEach((value, call) ->
            assertThatThrownBy(call).isInstanceOf(RejectedException.class).hasMessageEndingWith(value));
    assertThat(options).usingRecursiveComparison().isEqualTo(new SharedDataOptions());
  }

  @Test
  void aCopyHasEverySettingAndItsOwnLists() {
    SharedDataOptions options = new SharedDataOptions().setNamespace("shop").setLease(Duration.ofSeconds(3))
        .setStopTimeout(Duration.ofSeconds(4)).allowClass(StringBuilder.class).allowPackage("com.shop")
        .confirmRemovedField("com.shop.Cart.note");
    SharedDataOptions copy = new SharedDataOptions(options);
    assertThat(copy).usingRecursiveComparison().isEqualTo(options);
    options.allowPackage("org");
    assertThat(copy.getAllowedPackages()).containsExactly("com.shop");
  }

  @Test
  void partitionsHaveTheseNames() {
    PartitionNames names = new PartitionNames("shop");
    assertThat(names.of("map", "a/b")).isEqualTo(".shared/shop/map/a/b");
    assertThat(names.of("map", "x".repeat(256))).isEqualTo(".shared/shop/map/" + "x".repeat(256));
    assertThat(names.of("map", "x".repeat(257)))
        .isEqualTo(".shared/shop/map#548db61dc75c38de9c33bd0686123640ed411495b36d9334196c1855cf67d3de");
    assertThat(names.of("map", "\ud800"))
        .isEqualTo(".shared/shop/map#6e6535d29be7bfac2971dc0853620d739dd43a62c41409d21d39ccb9b29e224b");
  }
}
