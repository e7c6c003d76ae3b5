package io.borough.impl.node;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.options.DeletedOptions;
import io.borough.options.BoroughOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Reads a node's options from an application's configuration, such as the one that vertx-config merges from files,
 * system properties and the environment. {@link io.borough.BoroughVerticle#BoroughVerticle()} has the
 * rules. Thread: any.
 */
public final class ApplicationConfig {
  static final String SECTION = "borough";
  private static final EscapingLog LOG = new EscapingLog(ApplicationConfig.class);
  private static final String PREFIX = "BOROUGH_";

  /** The system properties that Borough and its test kit read themselves. */
  private static final List<String> OWN_PROPERTIES = List.of("borough.quietLibraries", "borough.raft.sharedStreams",
      "borough.strictInvariants", "borough.schema", "borough.test.seed");

  private static final String OF_KUBERNETES = "\\w+_(SERVICE_\\w+|PORT_[0-9]+_\\w+)"; // for a service named borough
  private static final Map<String, Object> DEFAULTS = flatten(new BoroughOptions().toJson());

  private ApplicationConfig() {}

  /**
   * Returns the options of a configuration, which are not validated against each other. Blocks on the disk.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}; the message begins with the option
   */
  static BoroughOptions read(JsonObject config) {
    LauncherConf.refuseRepeatedKeys();
    BoroughOptions options = hasSection(config) || hasKeyOfFile(config) ? readOwnKeys(config) : readWhole(config);
    requireProtections(options, config);
    return options;
  }

  /** A key with the node's prefix that is no system property shows that a file was read, such as one of properties. */
  private static boolean hasKeyOfFile(JsonObject config) {
    return config.fieldNames().stream().anyMatch(
        key -> key.startsWith(SECTION + ".") && !OWN_PROPERTIES.contains(key) && System.getProperty(key) == null);
  }

  /** Reads a configuration whose other keys are the application's. */
  private static BoroughOptions readOwnKeys(JsonObject config) {
    Map<String, Object> values = valuesIn(config);
    for (MisplacedOptions.Key key : MisplacedOptions.in(config, DEFAULTS.keySet())) {
      boolean isGiven = key.options().stream().anyMatch(values::containsKey);
      if (!key.isOftenTheApplications() && !(isGiven && key.isInOtherObject())) {
        throw key.refusal();
      } else if (!isGiven) {
        LOG.warn(key.advice());
      }
    }
    return options(values, "");
  }

  /** Reads a configuration that has nothing but options. Variables alone are what remains of a missing file. */
  private static BoroughOptions readWhole(JsonObject config) {
    Map<String, Object> values = flatten(config);
    if (values.isEmpty() || config.fieldNames().stream()
        .anyMatch(key -> key.startsWith(PREFIX) || key.startsWith(SECTION + "."))) {
      throw ErrorCode.INVALID_OPTION.failure(SECTION + ": the configuration has no object \"" + SECTION + "\". Vert.x"
          + " skips a file that is missing or is no valid JSON, also that of --conf. If the node needs no file, add"
          + " \"" + SECTION + "\": {}");
    }
    return options(values, ". If this is the application's whole configuration, put the node's options into its"
        + " object \"" + SECTION + "\"");
  }

  /** Returns whether a configuration has the node's object. */
  static boolean hasSection(JsonObject config) {
    return config.getValue(SECTION) != null;
  }

  /** Throws {@code INVALID_OPTION} if a configuration has a slip, or sets an option otherwise than the node has it. */
  static void requireAgreement(BoroughOptions options, JsonObject config) {
    LauncherConf.refuseRepeatedKeys();
    valuesIn(config).forEach((option, value) -> {
      if (!has(options, option, value)) {
        throw ErrorCode.INVALID_OPTION.failure(option + ": the configuration gives it another value than the"
            + " constructor of the BoroughVerticle. Set it in one place, or pass no options to the constructor");
      }
    });
    for (MisplacedOptions.Key key : MisplacedOptions.in(config, DEFAULTS.keySet())) {
      if (!key.isOftenTheApplications() && key.options().stream().noneMatch(each -> repeats(options, each, key))) {
        throw ErrorCode.INVALID_OPTION.failure(key.path() + ": is not read, because the BoroughVerticle has options"
            + " from its constructor. Set it there, or rename the key if it is the application's");
      }
    }
    requireProtections(options, config);
  }

  /** Refuses a protection that the process was given and the node lacks. Vert.x's launcher passes on only a file. */
  private static void requireProtections(BoroughOptions options, JsonObject config) {
    DEFAULTS.keySet().stream().filter(NodeVariables::protects).forEach(option -> {
      List<String> variables = NodeVariables.of(option).stream().filter(each -> System.getenv(each) != null).toList();
      variables.forEach(each -> requireProtection(options, option, each, System.getenv(each)));
      String property = SECTION + "." + option;
      if (variables.isEmpty() && System.getProperty(property) != null) { // a variable replaces the property
        requireProtection(options, option, property, System.getProperty(property));
      }
    });
    NodeVariables.refuseTokenOfCommands(options, config.getMap());
    NodeVariables.refuseTokenOfCommands(options, System.getenv());
  }

  private static void requireProtection(BoroughOptions options, String option, String name, String value) {
    NodeVariables.refuseEmpty(name, value);
    if (!has(options, option, value)) {
      throw ErrorCode.INVALID_OPTION.failure(name + ": is set, but the node's option " + option + " lacks its value,"
          + " because a verticle reads only its configuration. Pass it on, as the stores env and sys of vertx-config"
          + " do, or unset it");
    }
  }

  private static boolean has(BoroughOptions options, String option, Object value) {
    Object given = flatten(options(Map.of(option, value), "").toJson()).get(option);
    return Objects.equals(given, flatten(options.toJson()).get(option));
  }

  private static boolean repeats(BoroughOptions options, String option, MisplacedOptions.Key key) {
    try {
      return has(options, option, key.value());
    } catch (BoroughException e) { // the option cannot have that value
      return false;
    }
  }

  /** Returns the values that the node's object, the keys with its prefix and the variables give to options. */
  private static Map<String, Object> valuesIn(JsonObject config) {
    Map<String, Object> values = new LinkedHashMap<>();
    if (config.getValue(SECTION) instanceof JsonObject fields) {
      values.putAll(flatten(fields));
    } else if (hasSection(config)) {
      throw ErrorCode.INVALID_OPTION.failure(SECTION + ": must be an object");
    }
    for (String key : config.fieldNames()) {
      if (key.startsWith(SECTION + ".") && !OWN_PROPERTIES.contains(key)) {
        flatten(JsonObject.of(key, config.getValue(key))).forEach((name, value) -> {
          String option = name.substring(SECTION.length() + 1);
          checkAsTyped(name, value, System.getProperty(name), option);
          values.put(option, value);
        });
      } else if (isUnknownVariable(key, config.getMap().get(key))) {
        throw ErrorCode.INVALID_OPTION.failure(DeletedOptions.refusalOf(key));
      }
    }
    DEFAULTS.keySet().forEach(option -> variableOf(option, config).ifPresent(value -> values.put(option, value)));
    return values;
  }

  private static Optional<Object> variableOf(String option, JsonObject config) {
    List<String> variables = NodeVariables.of(option);
    variables.forEach(each -> checkAsTyped(each, config.getValue(each), System.getenv(each), option));
    List<Object> values = variables.stream().map(config::getValue).filter(ApplicationConfig::isSet).distinct().toList();
    if (values.size() > 1) {
      throw ErrorCode.INVALID_OPTION.failure(option + ": " + String.join(" and ", variables) + " give it different"
          + " values. Unset one of them");
    }
    return values.stream().findFirst();
  }

  /** Refuses a protection that is empty, and a text that vertx-config has made another number of. */
  private static void checkAsTyped(String key, Object value, String typed, String option) {
    if (NodeVariables.protects(option)) {
      NodeVariables.refuseEmpty(key, value);
    }
    if (DEFAULTS.get(option) instanceof String && value instanceof Number && typed != null
        && !typed.equals(value.toString())) {
      throw ErrorCode.INVALID_OPTION.failure(key + ": has arrived as a number, and not as it was typed. Write it as"
          + " that number if the node has run with it, and set \"raw-data\" in the stores of vertx-config");
    }
  }

  /** Returns whether a name is that of an option, or of an object of options such as {@code raft}. */
  static boolean isOption(String name) {
    return DEFAULTS.containsKey(name) || isGroup(name);
  }

  /** Returns whether a name is that of an object of options. */
  static boolean isGroup(String name) {
    return DEFAULTS.keySet().stream().anyMatch(option -> option.startsWith(name + "."));
  }

  private static boolean isUnknownVariable(String key, Object value) {
    return key.regionMatches(true, 0, PREFIX, 0, PREFIX.length()) && isSet(value) && !key.matches(OF_KUBERNETES)
        && !NodeVariables.OF_COMMANDS.contains(key)
        && DEFAULTS.keySet().stream().noneMatch(option -> NodeVariables.of(option).contains(key));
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
