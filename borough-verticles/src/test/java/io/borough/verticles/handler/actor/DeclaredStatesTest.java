package io.borough.verticles.handler.actor;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.testing.UnitTest;
import io.borough.verticles.handler.Deployment.Actors;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What a reader is told while a node has seen no actor of a deployment. */
@UnitTest
@ExtendWith(VertxExtension.class)
class DeclaredStatesTest {
  // An EventSource comes back after the first failure, and gives up at the second.
  @Test
  void unknownDeclarationsAreAwaitedOnlyWhileTheirActorsAreBeingDeployed(Vertx vertx) {
    Actors actors = new Actors("event/*", () -> null, 1);
    DeclaredStates states = new DeclaredStates(Map.of("event/*", actors));
    assertRefuses(states, ErrorCode.NOT_STARTED);
    actors.setHeld(true);
    actors.add(null, vertx.getOrCreateContext());
    assertRefuses(states, ErrorCode.NOT_STARTED);
    actors.setHeld(false);
    assertRefuses(states, ErrorCode.UNSUPPORTED);
  }

  private static void assertRefuses(DeclaredStates states, ErrorCode code) {
    assertThatThrownBy(() -> states.find("event/1", false, "seats", true)).hasMessageContaining("event/*")
        .extracting(failure -> ((BoroughException) failure).code()).isEqualTo(code);
  }
}
