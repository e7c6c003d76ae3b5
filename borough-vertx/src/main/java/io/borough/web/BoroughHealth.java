package io.borough.web;

import io.borough.Borough;
import io.borough.info.Health;
import io.vertx.ext.healthchecks.HealthChecks;
import io.vertx.ext.healthchecks.Status;
import java.util.Objects;

/** A node's readiness as one of an application's health checks. Needs vertx-health-check. */
public final class BoroughHealth {
  /** 3,000 ms: more than {@link Borough#readiness()} takes, so that a node that is not ready can say why. */
  private static final long TIMEOUT_MS = 3_000;

  private BoroughHealth() {}

  /**
   * Registers the check {@code borough}, which is up when {@link Borough#readiness()} is. Its data is {@link
   * Health#toJson()}.
   *
   * @param checks the application's checks of readiness
   * @param borough a node, which need not have started
   * @return {@code checks}
   */
  public static HealthChecks register(HealthChecks checks, Borough borough) {
    Objects.requireNonNull(borough, "borough");
    return checks.register("borough", TIMEOUT_MS, check -> borough.readiness()
        .onSuccess(health -> check.tryComplete(health.isUp() ? Status.OK(health.toJson()) : Status.KO(health.toJson())))
        .onFailure(check::tryFail));
  }
}
