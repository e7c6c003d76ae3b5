package io.borough.impl.node;

import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.borough.options.SecurityOptions;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The rules for environment variables that a verticle and {@code borough node} share. Thread: any. */
public final class NodeVariables {
  /** The variables by which commands reach a gateway. A node may have them, for the commands that run beside it. */
  public static final List<String> OF_COMMANDS = List.of("BOROUGH_URL", "BOROUGH_CA", "BOROUGH_CERT", "BOROUGH_KEY",
      "BOROUGH_TOKEN", "BOROUGH_TOKEN_FILE", "BOROUGH_TIMEOUT_MS", "BOROUGH_DEBUG");

  private static final String SECURITY = "security.";

  private NodeVariables() {}

  /** Returns the variables of an option, whose name has a dot when it is nested. */
  public static List<String> of(String option) {
    String variable = "BOROUGH_" + option.replaceAll("([A-Z])", "_$1").replace('.', '_').toUpperCase(Locale.ROOT);
    return option.startsWith(SECURITY) ? List.of(variable, of(option.substring(SECURITY.length())).getFirst())
        : List.of(variable);
  }

  /** Returns whether a node is less protected without an option's value. The two flags are safe by default. */
  public static boolean protects(String option) {
    return option.startsWith(SECURITY) && !option.equals("security.insecure") && !option.equals("security.httpTls");
  }

  /**
   * Refuses the empty value of a variable, a property or a flag that would protect the node, as a missing secret gives.
   *
   * @param value null when it is not set
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}
   */
  public static void refuseEmpty(String name, Object value) {
    if (value != null && value.toString().isBlank()) {
      throw ErrorCode.INVALID_OPTION.failure(name + ": is empty, so the node would start without what it should set."
          + " Give it a value, or leave it out");
    }
  }

  /**
   * Refuses the token of commands beside a gateway that asks for none, because that token may be meant to protect it.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}
   */
  public static void refuseTokenOfCommands(BoroughOptions options, Map<String, ?> environment) {
    SecurityOptions security = options.getSecurity();
    boolean isOpen = options.getHttpPort() >= 0 && security.getHttpToken().isEmpty()
        && security.getTokensPath().isEmpty() && security.getJwtKeys().isEmpty()
        && (security.getCertPath().isEmpty() || !security.isHttpTls());
    for (String variable : List.of("BOROUGH_TOKEN", "BOROUGH_TOKEN_FILE")) {
      if (isOpen && environment.get(variable) != null) {
        throw ErrorCode.INVALID_OPTION.failure(variable + ": is the token that commands send, and the gateway would"
            + " ask for none. Set BOROUGH_HTTP_TOKEN to protect the gateway, or unset " + variable);
      }
    }
  }
}
