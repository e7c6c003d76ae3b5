package io.borough.info;

import io.vertx.core.json.JsonObject;
import java.time.Duration;

/**
 * The limits and the load of one name of tasks in the whole cluster, from {@link io.borough.Admin#taskLimits}.
 *
 * @param name the name under which the tasks are stored, such as {@code Payments.charge}
 * @param registered whether a node that has answered has a function of this name
 * @param paused whether an operator has paused the name
 * @param ofCode the cluster's limits in the {@link io.borough.options.TaskOptions}
 * @param ofOperator the limits that an operator has set; each replaces that of the code
 * @param running how many attempts run
 * @param waiting how many tasks wait for an attempt, be they due or not
 * @param late for how long the oldest task that is due has waited
 */
public record TaskLimits(String name, boolean registered, boolean paused, Limits ofCode, Limits ofOperator,
    long running, long waiting, Duration late) {

  /**
   * Limits for the whole cluster.
   *
   * @param rate how many attempts may begin in each period, or 0 without such a limit
   * @param per that period, or zero without a rate
   * @param running how many attempts may run at once, or 0 without such a limit
   */
  public record Limits(int rate, Duration per, int running) {
    /** Limits nothing. */
    public static final Limits NONE = new Limits(0, Duration.ZERO, 0);
  }

  /** {@return the limits that apply: those of the operator, and those of the code where the operator has set none} */
  public Limits inForce() {
    Limits rate = ofOperator.rate() > 0 ? ofOperator : ofCode;
    return new Limits(rate.rate(), rate.per(), (ofOperator.running() > 0 ? ofOperator : ofCode).running());
  }

  /**
   * Returns the JSON form that the gateway sends.
   *
   * @return {@code {"name","registered","paused","rate","maxRunning","running","waiting","lateMs"}}. The limits in
   *     force are null, or {@code "rate":{"attempts","perMs","source"}} and {@code "maxRunning":{"attempts","source"}},
   *     where the source is {@code code} or {@code operator}
   */
  public JsonObject toJson() {
    Limits limits = inForce();
    return JsonObject.of("name", name, "registered", registered, "paused", paused,
        "rate", limits.rate() == 0 ? null : JsonObject.of("attempts", limits.rate(), "perMs", limits.per().toMillis(),
            "source", sourceOf(ofOperator.rate())),
        "maxRunning", limits.running() == 0 ? null
            : JsonObject.of("attempts", limits.running(), "source", sourceOf(ofOperator.running())),
        "running", running, "waiting", waiting, "lateMs", late.toMillis());
  }

  private static String sourceOf(int ofOperator) {
    return ofOperator > 0 ? "operator" : "code";
  }
}
