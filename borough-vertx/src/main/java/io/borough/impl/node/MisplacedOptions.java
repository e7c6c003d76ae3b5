package io.borough.impl.node;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.options.DeletedOptions;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the keys of a configuration that the node does not read, although they are named as its own. Thread: any. */
final class MisplacedOptions {
  private static final String SECTION = ApplicationConfig.SECTION + ".";
  private static final String SECURITY = "security.";
  private static final int MAX_DEPTH = 8;

  private final Set<String> options;
  private final List<Key> found = new ArrayList<>();

  /**
   * A key outside the node's object. No message has its value, which may be a secret.
   *
   * @param options those that it may stand for
   */
  record Key(String path, Object value, List<String> options) {
    /** Most applications have a host and a port, and a node without them binds only the loopback address. */
    boolean isOftenTheApplications() {
      return options.equals(List.of("host")) || options.equals(List.of("port"));
    }

    /** Returns whether the key is within an object that is no group of options, such as {@code bus}. */
    boolean isInOtherObject() {
      return path.contains(".") && !ApplicationConfig.isGroup(path.substring(0, path.indexOf('.')));
    }

    String advice() {
      return path + ": stands outside the object \"" + ApplicationConfig.SECTION + "\" of the configuration. If it is"
          + " meant for the node, move it to "
          + options.stream().map(option -> SECTION + option).collect(Collectors.joining(" or "));
    }

    BoroughException refusal() {
      return ErrorCode.INVALID_OPTION.failure(advice() + "; otherwise rename it");
    }
  }

  private MisplacedOptions(Set<String> options) {
    this.options = options;
  }

  /**
   * Returns each such key of a configuration.
   *
   * @param options the names of all options, with dots
   * @throws BoroughException {@code INVALID_OPTION} for a key that can only be a slip
   */
  static List<Key> in(JsonObject config, Set<String> options) {
    MisplacedOptions search = new MisplacedOptions(options);
    search.visit("", config.getMap(), 0);
    return search.found;
  }

  /** Reads the maps themselves, because those of an application may have keys and values that JSON has not. */
  private void visit(String prefix, Map<?, ?> fields, int depth) {
    fields.forEach((key, field) -> {
      String path = prefix + key;
      Object value = field instanceof JsonObject object ? object.getMap() : field;
      if (value instanceof Map<?, ?> nested && !nested.isEmpty()) {
        if (depth < MAX_DEPTH) {
          visit(path + ".", nested, depth + 1);
        }
      } else if (path.startsWith(SECTION)) {
        checkInside(path, value);
      } else if (value != null) {
        checkOutside(path, value);
      }
    });
  }

  /** The options themselves refuse an unknown key that has a value. */
  private void checkInside(String path, Object value) {
    if ((value == null || value instanceof Map) && !ApplicationConfig.isOption(path.substring(SECTION.length()))) {
      throw ErrorCode.INVALID_OPTION.failure(DeletedOptions.refusalOf(path.substring(SECTION.length())));
    }
  }

  private void checkOutside(String path, Object value) {
    if (path.matches("handler(\\..*)?|Handlers?")) {
      throw ErrorCode.INVALID_OPTION.failure(path + ": is not read. The verticles that the node deploys are the array"
          + " \"handlers\". Rename the key");
    }
    List<String> places = placesOf(path);
    if (!places.isEmpty()) {
      found.add(new Key(path, value, places));
    }
  }

  /**
   * Returns the options that a key may stand for. Its last name is enough at the top and in an object {@code borough}
   * elsewhere, and for the options of {@code security} also in another group. Otherwise it is not, or {@code db.port}
   * and {@code storage.zone} would be named.
   */
  private List<String> placesOf(String path) {
    List<String> whole = options.stream()
        .filter(option -> path.equals(option) || option.contains(".") && path.endsWith("." + option)).toList();
    int dot = path.lastIndexOf('.');
    String name = path.substring(dot + 1);
    if (!whole.isEmpty()) {
      return whole;
    } else if (dot < 0 || path.substring(0, dot).matches("(?i)(.*\\.)?" + ApplicationConfig.SECTION)) {
      return named(name);
    }
    boolean isInGroup = ApplicationConfig.isGroup(path.substring(0, path.indexOf('.')));
    return isInGroup && options.contains(SECURITY + name) ? List.of(SECURITY + name) : List.of();
  }

  private List<String> named(String name) {
    return options.stream().filter(option -> option.equals(name) || option.endsWith("." + name)).toList();
  }
}
