package io.borough.verticles.cli.shell;

import static io.borough.impl.node.ApplicationConfig.flatten;

import io.borough.error.RejectedException;
import io.borough.impl.node.NodeVariables;
import io.borough.options.BoroughOptions;
import io.borough.verticles.access.AccessRole;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * The options of a node that its environment sets. Every option has a variable: {@code raft.auditMs} is {@code
 * BOROUGH_RAFT_AUDIT_MS}. Those of {@code security} may leave that word out: {@code BOROUGH_HTTP_TOKEN}.
 */
public final class OptionVariables {
  private static final Map<String, Object> DEFAULTS = flatten(new BoroughOptions().toJson());

  private final Map<String, Setting> settings = new LinkedHashMap<>(); // by the option's name

  /** A variable, and its value as {@link BoroughOptions#toJson} writes it. */
  private record Setting(String variable, Object value) {}

  /**
   * Reads the variables; a failure names the variable.
   *
   * @param isLeftToFlag whether a flag decides instead of a variable, which is then not read; by option and variable
   */
  public OptionVariables(EnvironmentDefaults environment, BiPredicate<String, String> isLeftToFlag)
      throws CommandException {
    for (String option : DEFAULTS.keySet()) {
      for (String variable : variablesOf(option)) {
        if (NodeVariables.protects(option) && !isLeftToFlag.test(option, variable)) {
          refuseEmpty(variable, environment.environment().get(variable));
        }
        String text = environment.valueOf(variable);
        if (text != null && !text.isBlank() && !isLeftToFlag.test(option, variable) && !isRoleOfToken(option, text)) {
          Setting setting = new Setting(variable, read(variable, option, text));
          Setting other = settings.putIfAbsent(option, setting);
          if (other != null && !other.value().equals(setting.value())) {
            throw contradiction(other.variable(), variable, option);
          }
        }
      }
    }
  }

  /** Refuses the empty value of a variable or a flag that would protect the node. */
  public static void refuseEmpty(String name, Object value) throws CommandException {
    try {
      NodeVariables.refuseEmpty(name, value);
    } catch (RejectedException e) {
      throw new CommandException(ExitCodes.NODE_REFUSED, e.getMessage(), e);
    }
  }

  /** Returns whether a variable is that of an option. */
  static boolean exists(String variable) {
    return DEFAULTS.keySet().stream().anyMatch(option -> variablesOf(option).contains(variable));
  }

  /** Returns the variables of an option, whose name has a dot when it is nested. */
  public static List<String> variablesOf(String option) {
    return NodeVariables.of(option);
  }

  /** {@code BOROUGH_ROLE} is also the variable of {@code borough token new --role}. */
  private static boolean isRoleOfToken(String option, String text) {
    String first = text.strip().split(FlagValues.COMMA, -1)[0];
    return option.equals("role") && Arrays.stream(AccessRole.values()).anyMatch(r -> r.name().equalsIgnoreCase(first));
  }

  private static Object read(String variable, String option, String text) throws CommandException {
    Object written = option.equals("dataDir") ? text : text.strip(); // a trimmed path would be another data folder
    if (DEFAULTS.get(option) instanceof JsonArray) {
      written = new JsonArray(FlagValues.elements(List.of(text.split(","))));
    }
    try {
      return flatten(new BoroughOptions(JsonObject.of(option, written)).toJson()).get(option);
    } catch (IllegalArgumentException e) {
      throw new CommandException(ExitCodes.NODE_REFUSED, variable + ": " + e.getMessage(), e);
    }
  }

  /** Returns a copy of options in which the variables have replaced the values. */
  public BoroughOptions over(BoroughOptions options) {
    Map<String, Object> values = flatten(options.toJson());
    settings.forEach((option, setting) -> values.put(option, setting.value()));
    return new BoroughOptions(new JsonObject(values));
  }

  /**
   * Refuses options in which the variable of a flag has replaced the value of an option's own variable.
   *
   * @param flags the flag of each option that has one
   */
  public void requireIn(BoroughOptions options, Map<String, String> flags) throws CommandException {
    Map<String, Object> values = flatten(options.toJson());
    for (Map.Entry<String, Setting> each : settings.entrySet()) {
      String option = each.getKey();
      if (flags.containsKey(option) && !each.getValue().value().equals(values.get(option))) {
        throw contradiction(each.getValue().variable(), EnvironmentDefaults.variableOf(flags.get(option)), option);
      }
    }
  }

  private static CommandException contradiction(String one, String other, String option) {
    return new CommandException(ExitCodes.NODE_REFUSED,
        one + " and " + other + " give " + option + " different values: unset one of them, or make it empty");
  }
}
