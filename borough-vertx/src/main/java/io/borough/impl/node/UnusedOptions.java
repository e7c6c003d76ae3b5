package io.borough.impl.node;

import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the options that are set and that a node cannot use with its transport, Vert.x, role or other options. */
public final class UnusedOptions {
  private static final String OF_GATEWAY = "(security.)?(http.*|jwt.*|tokensPath)";
  private static final String OF_DATA_NODE = "dataDir|shards|redundancy|weight|maxRequestsInFlight|schemaCheck"
      + "|advertised(Raft|Http)Port|(raft|storage|placement|feed|backup).*";

  private final List<String> names = new ArrayList<>();

  private UnusedOptions() {}

  /** Returns what a data node on sockets does not use, and what to do about it; null when it uses everything. */
  public static String onSockets(BoroughOptions options) {
    return new UnusedOptions().port("busPort", options.getBusPort(), 0)
        .port("advertisedBusPort", options.getAdvertisedBusPort(), 0)
        .because("a node on sockets has no event bus of its own. Leave that out, and set port, which the base of other"
            + " nodes names. The ports of your own Vert.x's event bus belong in its EventBusOptions");
  }

  /** Returns the same for a data node on the event bus of a Vert.x that is not clustered. */
  public static String onLocalBus(BoroughOptions options) {
    return new UnusedOptions().transportPorts(options, 0, 0).option("base", !options.getBase().isEmpty())
        .because("with transport BUS on a Vert.x that is not clustered, nodes reach only the nodes on that Vert.x."
            + " Leave that out, or set the transport of all nodes to AUTO, which is sockets here");
  }

  /**
   * Returns the same for a data node on the event bus of the application's clustered Vert.x.
   *
   * @param port the port of its cluster manager, or 0 when that is not known
   * @param busPort the port of its event bus
   */
  public static String onClusteredBus(BoroughOptions options, int port, int busPort) {
    return new UnusedOptions().transportPorts(options, port, busPort)
        .because("the application's Vert.x has bound the ports of its cluster manager and its event bus. Set them"
            + " there, or set transport to SOCKETS");
  }

  /** Returns the same for a client on the application's Vert.x. */
  static String ofClient(BoroughOptions options) {
    return new UnusedOptions().transportPorts(options, 0, 0)
        .because("a CLIENT on the application's Vert.x binds no port. Leave that out");
  }

  /** Returns the same, as a line for each reason, for the options that need another role or another option. */
  public static List<String> onAnyTransport(BoroughOptions options) {
    List<String> set = changed("", options.toJson(), new BoroughOptions().toJson()).sorted().toList();
    List<String> lines = new ArrayList<>();
    if (options.getRole() == Role.CLIENT) {
      lines.add(among(set, OF_DATA_NODE + "|" + OF_GATEWAY)
          .because("a CLIENT has no replicas, handlers, gateway or backups. Set that on every data node"));
    } else {
      if (options.getHttpPort() < 0) {
        boolean limitsCertificates = !options.getSecurity().getCertPath().isEmpty(); // by the lines of tokensPath
        lines.add(among(set, (limitsCertificates ? "(?!security.tokensPath)" : "") + OF_GATEWAY)
            .because("a node without httpPort has no gateway"));
      } else if (options.getSecurity().getJwtKeys().isEmpty()) {
        lines.add(among(set, "security.jwt.*").because("security.jwtKeys names no keys"));
      }
      if (options.getBackup().getTo().isEmpty()) {
        lines.add(among(set, "backup.*").because("backup.to names no target"));
      }
      if (options.getSecurity().getCertPath().isEmpty()) {
        lines.add(among(set, "security.nodeNames").because("the node has no certificates"));
      }
    }
    return lines.stream().filter(Objects::nonNull).toList();
  }

  /** Returns the names of the options that differ from their defaults. */
  private static Stream<String> changed(String prefix, JsonObject values, JsonObject defaults) {
    return values.fieldNames().stream().filter(name -> !Objects.equals(values.getValue(name), defaults.getValue(name)))
        .flatMap(name -> values.getValue(name) instanceof JsonObject nested
            ? changed(name + ".", nested, defaults.getJsonObject(name)) : Stream.of(prefix + name));
  }

  private static UnusedOptions among(List<String> set, String pattern) {
    UnusedOptions unused = new UnusedOptions();
    set.forEach(name -> unused.option(name, name.matches(pattern)));
    return unused;
  }

  private UnusedOptions transportPorts(BoroughOptions options, int port, int busPort) {
    // The ports are those that others reach, so a bound one may differ if it is forwarded.
    return port("port", port > 0 && options.getAdvertisedPort() == port ? 0 : options.getPort(), port)
        .port("busPort", busPort > 0 && options.getAdvertisedBusPort() == busPort ? 0 : options.getBusPort(), busPort)
        .port("advertisedPort", options.getAdvertisedPort(), port)
        .port("advertisedBusPort", options.getAdvertisedBusPort(), busPort);
  }

  private UnusedOptions port(String name, int wanted, int actual) {
    return option(name, wanted != 0 && wanted != actual);
  }

  private UnusedOptions option(String name, boolean isUnused) {
    if (isUnused) {
      names.add(name);
    }
    return this;
  }

  private String because(String reason) {
    return names.isEmpty() ? null : String.join(", ", names) + ": not used, because " + reason;
  }
}
