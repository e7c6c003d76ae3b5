package io.borough.impl.node;

import io.borough.error.ErrorCode;
import io.borough.impl.log.EscapingLog;
import io.borough.options.BoroughOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads a node's options from an application's configuration, such as the one that vertx-config merges from files,
 * system properties and the environment. {@link io.borough.BoroughVerticle#BoroughVerticle()} has the
 * rules. Thread: any.
 */
public final class ApplicationConfig {
  static final String SECTION = "borough";
  private static final EscapingLog LOG = new EscapingLog(ApplicationConfig.class);
  private static final String QUIET_LIBRARIES = "borough.quietLibraries"; // a system property, and no option
  private static final String SECURITY = "security.";
  private static final String OF_KUBERNETES = "\\w+_(SERVICE_\\w+|PORT_[0-9]+_\\w+)"; // for a service named borough
  private static final Map<String, Object> DEFAULTS = flatten(new BoroughOptions().toJson());

  private ApplicationConfig() {}

  /**
   * Returns the options of a configuration, which are not validated against each other. Unless the configuration is
   * empty, it must have some.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}; the message begins with the option
   */
  static BoroughOptions read(JsonObject config) {
    return read(config, LOG::warn);
  }

  /** Returns whether a configuration has the node's object. */
  static boolean hasSection(JsonObject config) {
    return config.containsKey(SECTION);
  }

  /** Throws {@code INVALID_OPTION} unless a configuration has the node's object. */
  static void requireSection(JsonObject config) {
    if (config.getValue(SECTION) == null) {
      throw ErrorCode.INVALID_OPTION.failure(SECTION + ": the configuration has no object \"" + SECTION + "\". Vert.x's"
          + " launcher passes an empty configuration if the file of --conf is missing or is no valid JSON");
    }
  }

  /**
   * Returns the keys at the top of a configuration that name options, in any form, without those that give a node's
   * options the values that they have.
   */
  static List<String> keysThatDifferFrom(BoroughOptions options, JsonObject config) {
    JsonObject own = options.toJson();
    Map<String, Object> values = flatten(own);
    values.putAll(own.getMap());
    return values.keySet().stream().flatMap(option -> Stream.concat(variablesOf(option).stream(),
        Stream.of(SECTION + "." + option, option)).filter(key -> !MisplacedOptions.OFTEN_THE_APPLICATIONS.contains(key)
            && config.getMap().get(key) != null && differs(config.getMap().get(key), values.get(option)))).toList();
  }

  private static boolean differs(Object given, Object own) {
    Object value = plain(given);
    if (own instanceof JsonObject group) {
      return value instanceof Map<?, ?> fields && group.fieldNames().stream()
          .anyMatch(name -> fields.get(name) != null && differs(fields.get(name), group.getValue(name)));
    }
    return isSet(value) && !plain(typed(own, value)).toString().equals(plain(own).toString());
  }

  /** Returns a map or a list, which unlike JSON can be printed whatever an application has put into it. */
  private static Object plain(Object value) {
    return value instanceof JsonObject object ? object.getMap()
        : value instanceof JsonArray array ? array.getList() : value;
  }

  /** Returns the options of a configuration, and passes on a warning for each key that may be a slip. */
  static BoroughOptions read(JsonObject config, Consumer<String> warnings) {
    Map<String, Object> values = new LinkedHashMap<>();
    Object section = config.getValue(SECTION);
    if (section instanceof JsonObject fields) {
      values.putAll(flatten(fields));
    } else if (section != null) {
      throw ErrorCode.INVALID_OPTION.failure(SECTION + ": must be an object");
    }
    for (String key : config.fieldNames()) {
      if (key.equals(QUIET_LIBRARIES)) {
        continue;
      }
      String option = key.startsWith(SECTION + ".") ? key.substring(SECTION.length() + 1) : null;
      if (option != null && (isOption(option) || System.getProperty(key) == null)) {
        values.put(option, config.getValue(key));
        checkAsTyped(key, config.getValue(key), System.getProperty(key), option, warnings);
      } else if (option != null || isUnknownVariable(key, config.getValue(key))) { // perhaps meant for another program
        warnings.accept(key + ": there is no such option, and the node does not use it");
      }
    }
    for (String option : DEFAULTS.keySet()) {
      List<String> variables = variablesOf(option).stream().filter(each -> isSet(config.getValue(each))).toList();
      if (!variables.isEmpty()) {
        String first = variables.get(0);
        values.put(option, config.getValue(first));
        checkAsTyped(first, config.getValue(first), System.getenv(first), option, warnings);
        variables.stream().filter(other -> !config.getValue(other).equals(config.getValue(first)))
            .forEach(other -> warnings.accept(other + ": is not used, because " + first + " has another value"));
      }
    }
    if (section != null || !values.isEmpty()) {
      refuseMisplaced(config, section != null, values);
      MisplacedOptions.in(config, DEFAULTS.keySet(), values.keySet()).forEach(warnings);
      return options(values, "");
    }
    if (config.isEmpty()) {
      warnings.accept("The configuration has no object \"" + SECTION + "\" and no option, so the node has the"
          + " defaults");
      return new BoroughOptions();
    }
    return options(flatten(config), ". If this is the application's whole configuration, put the node's options into"
        + " its object \"" + SECTION + "\"");
  }

  /** Warns of a text that vertx-config has made another number of. The number stays: a node may have its data there. */
  private static void checkAsTyped(String key, Object value, String typed, String option, Consumer<String> warnings) {
    if (DEFAULTS.get(option) instanceof String && value instanceof Number && typed != null
        && !typed.equals(value.toString())) {
      warnings.accept(key + ": has arrived as a number, and not as it was typed. Set \"raw-data\" in the stores of"
          + " vertx-config");
    }
  }

  /** Returns whether a name is that of an option, or of an object of options such as {@code raft}. */
  static boolean isOption(String name) {
    return DEFAULTS.keySet().stream().anyMatch(option -> option.equals(name) || option.startsWith(name + "."));
  }

  private static boolean isUnknownVariable(String key, Object value) {
    return key.startsWith("BOROUGH_") && isSet(value) && !key.matches(OF_KUBERNETES)
        && DEFAULTS.keySet().stream().noneMatch(option -> variablesOf(option).contains(key));
  }

  /**
   * Refuses the keys that are named as options and stand outside the node's object. Without that object, one variable
   * would otherwise make a file of options the application's. A node that starts from the default folder looks as if
   * its data were lost, so {@code dataDir} is refused beside the object too.
   */
  private static void refuseMisplaced(JsonObject config, boolean hasSection, Map<String, Object> values) {
    JsonObject named = new JsonObject();
    config.fieldNames().stream().filter(key -> hasSection ? key.equals("dataDir") : isOption(key))
        .forEach(key -> named.put(key, config.getValue(key)));
    for (String option : flatten(named).keySet()) {
      if (DEFAULTS.containsKey(option) && !values.containsKey(option)
          && !MisplacedOptions.OFTEN_THE_APPLICATIONS.contains(option)) {
        throw ErrorCode.INVALID_OPTION.failure(option + ": stands outside the object \"" + SECTION + "\", and so is not"
            + " the node's, which has other options of its own. Set " + SECTION + "." + option
            + (hasSection || option.equals("dataDir") ? "" : ", or add that object if the key is the application's"));
      }
    }
  }

  /** Kubernetes sets BOROUGH_PORT to {@code tcp://...} in every container beside a service with the name borough. */
  private static boolean isSet(Object value) {
    return value != null && !value.toString().matches("\\s*|(tcp|udp|sctp)://.*");
  }

  private static BoroughOptions options(Map<String, Object> values, String advice) {
    JsonObject json = new JsonObject();
    values.forEach((option, value) -> json.put(option, typed(DEFAULTS.get(option), value)));
    try {
      return new BoroughOptions(json);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_OPTION.failure(e.getMessage() + advice, e);
    }
  }

  /** Properties and variables have no types, and vertx-config guesses them. Options read numbers and flags as text. */
  private static Object typed(Object initial, Object value) {
    if (initial instanceof JsonArray && value instanceof String text) {
      return new JsonArray(Arrays.stream(text.split(",")).filter(each -> !each.isBlank()).toList());
    }
    boolean isWhole = value instanceof BigInteger || value instanceof Long || value instanceof Integer;
    return initial instanceof String && isWhole ? value.toString() : value;
  }

  /** Returns the environment variables of an option, whose name has a dot when it is nested. */
  public static List<String> variablesOf(String option) {
    String variable = "BOROUGH_" + option.replaceAll("([A-Z])", "_$1").replace('.', '_').toUpperCase(Locale.ROOT);
    return option.startsWith(SECURITY) ? List.of(variable, variablesOf(option.substring(SECURITY.length())).get(0))
        : List.of(variable);
  }

  /** Returns the values of options by their names with dots. */
  public static Map<String, Object> flatten(JsonObject json) {
    Map<String, Object> values = new LinkedHashMap<>();
    for (Map.Entry<String, Object> field : json) {
      if (field.getValue() instanceof JsonObject nested) {
        flatten(nested).forEach((name, value) -> put(values, field.getKey() + "." + name, value));
      } else {
        put(values, field.getKey(), field.getValue());
      }
    }
    return values;
  }

  private static void put(Map<String, Object> values, String option, Object value) {
    Object other = value == null ? null : values.put(option, value);
    if (other != null && !other.equals(value)) {
      throw ErrorCode.INVALID_OPTION.failure(option + ": is given twice, with different values");
    }
  }
}
