package io.borough.verticles.cli.shell;

import io.borough.impl.node.NodeVariables;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Takes the value of a flag that is not on the command line from the environment: that of {@code --http-port} from
 * {@code BOROUGH_HTTP_PORT}. An empty variable is none.
 *
 * <p>Flags without a value, such as {@code --yes}, have no variable: what confirms a step must be typed for that step.
 * Nor have those that turn a list into a write, that choose a backup, a time or writes, or that turn an export
 * of the present into one of the past.
 *
 * @param environment the environment variables
 */
public record EnvironmentDefaults(Map<String, String> environment) implements IDefaultValueProvider {
  static final String PREFIX = "BOROUGH_";

  /** Kubernetes sets BOROUGH_PORT to such a value in every container beside a service with the name borough. */
  private static final Pattern LINK_TO_SERVICE = Pattern.compile("(tcp|udp|sctp)://.*");

  /** The other variables that Kubernetes sets for a service whose name begins with borough. */
  private static final Pattern OF_SERVICE =
      Pattern.compile("\\w+_(SERVICE_(HOST|PORT(_\\w+)?)|PORT_[0-9]+_(TCP|UDP|SCTP)_(PROTO|PORT|ADDR))");

  /** What picocli replaces by a system property or a variable. It is neither escaped, nor has it or is it a default. */
  private static final Pattern REFERENCE = Pattern.compile("(?<!\\$|:-)\\$\\{(?:env:|sys:)?([\\w.]+)}");

  @Override
  public String defaultValue(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option) || !hasVariable(option)) {
      return null;
    }
    String value = valueOf(variableOf(option.longestName()));
    if (value == null) {
      return null;
    }
    requireReferencesSet(option, value);
    if (option.longestName().equals("--data")) { // a trimmed path would be another data folder
      return value;
    }
    String trimmed = option.type() == String.class ? value.replaceFirst("[\r\n]+\\z", "") // a key may end with a blank
        : value.strip();
    return trimmed.isEmpty() ? null : trimmed;
  }

  private static boolean hasVariable(OptionSpec option) {
    String flag = option.longestName();
    return option.arity().max() > 0
        && !Set.of("--retry", "--drop", "--remove", "--cancel", "--backup", "--of-cluster", "--at", "--before",
            "--since", "--until", "--settle", "--result", "--failure", "--state", "--running", "--of-key", "--contains")
            .contains(flag)
        && !(flag.equals("--rate") && option.command().name().equals("task-limits"))
        && !(flag.equals("--from") && option.command().name().equals("export"));
  }

  /** Refuses a reference to what is not set, for which picocli would write "null", or leave the flag out. */
  private void requireReferencesSet(OptionSpec option, String value) {
    Matcher reference = REFERENCE.matcher(value);
    while (reference.find()) {
      if (System.getProperty(reference.group(1)) == null && !environment.containsKey(reference.group(1))) {
        throw new ParameterException(option.command().commandLine(),
            variableOf(option.longestName()) + ": " + reference.group() + " is not set");
      }
    }
  }

  /** Returns the value of a variable; null when it is not set, empty, or set by Kubernetes. */
  public String valueOf(String variable) {
    String value = environment.get(variable);
    return value == null || value.isEmpty() || LINK_TO_SERVICE.matcher(value).matches() ? null : value;
  }

  /** Returns the name of a flag's environment variable. */
  public static String variableOf(String flag) {
    return PREFIX + flag.substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /** Returns the variables that seem to be meant for Borough, but belong to no option and no flag of any command. */
  public List<String> unknown(CommandLine root) {
    Set<String> known = new HashSet<>(NodeVariables.OF_COMMANDS);
    addVariablesOfFlags(root, known);
    return environment.keySet().stream()
        .filter(name -> name.regionMatches(true, 0, PREFIX, 0, PREFIX.length()) && !known.contains(name))
        .filter(name -> valueOf(name) != null && !OF_SERVICE.matcher(name).matches())
        .filter(name -> !OptionVariables.exists(name)).sorted().toList();
  }

  private static void addVariablesOfFlags(CommandLine command, Set<String> variables) {
    command.getCommandSpec().options().stream().filter(EnvironmentDefaults::hasVariable)
        .forEach(option -> variables.add(variableOf(option.longestName())));
    command.getSubcommands().values().forEach(subcommand -> addVariablesOfFlags(subcommand, variables));
  }
}
