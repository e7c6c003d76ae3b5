package io.borough.verticles.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.Promise;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

@UnitTest
class LostCallsTest {
  /** All later messages to an address wait for its look-up, whoever has begun that. */
  @Test
  void aCallThatNoWorkerTakesFails() {
    Promise<Void> done = Promise.promise();
    LostCalls.repeat(null, attempt -> {
      throw new RejectedExecutionException();
    }, () -> true, done);
    assertThat(done.future().cause()).isInstanceOf(RejectedExecutionException.class);
  }
}
