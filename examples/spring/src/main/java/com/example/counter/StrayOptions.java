package com.example.counter;

import io.borough.options.BoroughOptions;
import io.vertx.core.json.JsonObject;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Refuses the options that Spring would skip: those without the prefix, unknown ones, and empty protections. */
final class StrayOptions {
  private static final String PREFIX = "borough";

  /** What Kubernetes sets for a service named borough, and the variables of the command that ask a gateway. */
  private static final String OF_OTHERS =
      "\\w+_(SERVICE_\\w+|PORT_[0-9]+_\\w+)|BOROUGH_(URL|CA|CERT|KEY|TIMEOUT_MS|DEBUG)";

  /** The system properties that Borough and its test kit read themselves, and what most applications have. */
  private static final Set<String> NO_SLIPS = Set.of("borough.quietLibraries", "borough.raft.sharedStreams",
      "borough.strictInvariants", "borough.schema", "borough.test.seed", "host", "port");

  private final Set<String> options = new HashSet<>();
  private final Set<String> withoutGroup = new HashSet<>();

  private StrayOptions() {
    new BoroughOptions().toJson().forEach(option -> add(option.getKey(), option.getValue()));
  }

  /** Throws an {@link IllegalArgumentException} that names the first slip, and not its value. */
  static void refuse(ConfigurableEnvironment environment) {
    StrayOptions stray = new StrayOptions();
    for (PropertySource<?> source : environment.getPropertySources()) {
      if (source instanceof EnumerablePropertySource<?> named) {
        boolean isVariable = source.getName().equals(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
        for (String name : named.getPropertyNames()) {
          String value = String.valueOf(named.getProperty(name));
          boolean isOfOthers = isVariable && (name.matches(OF_OTHERS) || value.startsWith("tcp://"));
          if (!isOfOthers && !NO_SLIPS.contains(name)) {
            stray.check(name, () -> environment.resolvePlaceholders(value), isVariable);
          }
        }
      }
    }
  }

  private void add(String name, Object value) {
    if (value instanceof JsonObject group) {
      group.fieldNames().forEach(field -> options.add(plain(name + field)));
      group.fieldNames().forEach(field -> withoutGroup.add(plain(field)));
    } else {
      options.add(plain(name));
    }
  }

  private void check(String name, Supplier<String> value, boolean isVariable) {
    String plain = plain(name);
    if (plain.startsWith(PREFIX)) {
      if (!options.contains(plain.substring(PREFIX.length()))) {
        new BoroughOptions(JsonObject.of(name, true)); // throws, and says whether the option is unknown or was deleted
      } else if (plain.startsWith(PREFIX + "security") && value.get().matches("\\s*|\\$\\{.*")) {
        throw new IllegalArgumentException(name + ": is empty or not replaced. Give it a value, or leave it out");
      }
    } else if (!isVariable && (options.contains(plain) || withoutGroup.contains(plain) || name.contains(".borough.")
        && options.contains(plain.substring(plain.indexOf(PREFIX) + PREFIX.length())))) {
      throw new IllegalArgumentException(name + ": does not begin with \"" + PREFIX + ".\". Add that if it is meant for"
          + " the node; otherwise rename it");
    }
  }

  /** Spring ignores case and separators. The index of a list's element is left out too. */
  private static String plain(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
  }
}
