package io.borough.impl.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.codec.Codec;
import io.borough.impl.recording.DescribedCall;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The expected values are those of {@code Float.toString} and {@code Double.toString} on OpenJDK 17. */
@UnitTest
class Java17DigitsTest {
  interface Scale {
    Future<Void> weigh(List<Double> masses);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.1", "-12.5", "1.0E7", "3.3554448E7", "1.07374182E9", "1.17549435E-38", "1.4E-45"})
  void aFloatHasTheDigitsOfJava17(String written) {
    assertThat(Java17Digits.of(Float.parseFloat(written))).isEqualByComparingTo(written);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.002", "-1.9999999999999998E23", "9.999999999999999E22", "1.0E308", "4.9E-324"})
  void aDoubleHasTheDigitsOfJava17(String written) {
    assertThat(Java17Digits.of(Double.parseDouble(written))).isEqualByComparingTo(written);
  }

  /** The sequence of {@link Random} is specified, so the seed gives the same numbers on each Java. */
  @Test
  void manyNumbersHaveTheDigitsOfJava17() {
    assertThat(hashOfMany(random -> Java17Digits.of((float) nextNumber(random)))).isEqualTo(1_824_904_482);
    assertThat(hashOfMany(random -> Java17Digits.of(nextNumber(random)))).isEqualTo(-477_680_154);
  }

  private static int hashOfMany(Function<Random, BigDecimal> digits) {
    Random random = new Random(17);
    int hash = 0;
    for (int i = 0; i < 20_000; i++) {
      hash = 31 * hash + digits.apply(random).toString().hashCode();
    }
    return hash;
  }

  private static double nextNumber(Random random) {
    return Math.scalb((double) (random.nextLong() >> random.nextInt(64) | 1), random.nextInt(160) - 100);
  }

  @Test
  void aCallKeepsTheDigitsOfObjectsThatItsFunctionChangesLater() {
    DescribedCall<Void> call = DescribedCall.of(Scale.class, scale -> {
      List<Double> masses = new ArrayList<>(List.of(2e23));
      Future<Void> weighed = scale.weigh(masses);
      masses.set(0, 1.5);
      return weighed;
    });
    assertThat(call.asCalled().normalizedArgumentsOfJava17()).hasToString("[[199999999999999980000000]]");
    assertThat(call.normalizedArgumentsOfJava17()).hasToString("[[1.5]]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"5.9604644775390625E-8", "1.9999999999999998E23"})
  void aNumberWithoutATypeKeepsTheDigitsThatADoubleWouldChange(String written) {
    assertThat(Codec.jsonArray().decode(Buffer.buffer("[" + written + "]")).getValue(0))
        .isEqualTo(new BigDecimal(written));
  }
}
