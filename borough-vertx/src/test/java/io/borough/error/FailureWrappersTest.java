package io.borough.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

@UnitTest
class FailureWrappersTest {
  private final RetryLater busy = new RetryLater(Duration.ZERO, "busy");

  @Test
  void nestedWrappersAreRemoved() {
    assertThat(List.of(new IllegalStateException(new ExecutionException(new CompletionException(busy))),
        new UndeclaredThrowableException(new InvocationTargetException(busy))))
        .allSatisfy(failure -> assertThat(BoroughException.unwrap(failure)).isSameAs(busy));
  }

  @Test
  void whatTheApplicationHasWrappedOnPurposeAndOtherFailuresStay() {
    assertThat(List.of(new RuntimeException(busy), new IllegalStateException("mine", new ExecutionException(busy)),
        new CompletionException(new IOException(busy)), new CompletionException(null)))
        .allSatisfy(failure -> assertThat(BoroughException.unwrap(failure)).isSameAs(failure));
  }
}
