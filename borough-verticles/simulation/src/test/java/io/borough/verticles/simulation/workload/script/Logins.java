package io.borough.verticles.simulation.workload.script;

import io.vertx.core.Future;
import java.util.List;
import java.util.Random;

/** The task of a named script that has another result each time, and so after a restore. */
interface Logins {
  /** A rate often equals the amount of a booking, with which it has nothing to do. */
  record Session(String token, List<Integer> rates) {
    static Session random(Random random) {
      return new Session("token-" + random.nextInt(1_000_000), List.of(random.nextInt(2), random.nextInt(2, 1_000)));
    }
  }

  Future<Session> logIn();
}
