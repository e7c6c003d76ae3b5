package io.borough.impl.node;

import io.borough.options.BoroughOptions;
import java.util.ArrayList;
import java.util.List;

/** Finds the options that are set and that a node cannot use, because of its transport, its Vert.x or its role. */
public final class UnusedOptions {
  private final List<String> names = new ArrayList<>();

  private UnusedOptions() {}

  /** Returns what a data node on sockets does not use, and what to do about it; null when it uses everything. */
  public static String onSockets(BoroughOptions options) {
    return new UnusedOptions().port("busPort", options.getBusPort(), 0)
        .port("advertisedBusPort", options.getAdvertisedBusPort(), 0)
        .because("a node on sockets has no event bus of its own. Leave that out, and set port, which the base of other"
            + " nodes names; or give the node a clustered Vert.x, and leave transport at AUTO");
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
  static String ofClient(BoroughOptions options, boolean sockets) {
    return new UnusedOptions().transportPorts(options, 0, 0).port("raftPort", options.getRaftPort(), 0)
        .option("httpPort", options.getHttpPort() >= 0)
        .option("security.certPath", !sockets && !options.getSecurity().getCertPath().isEmpty())
        .because("a CLIENT on the application's Vert.x binds no port, and its certificate protects only sockets."
            + " Leave that out");
  }

  /** Returns the same for the options of backups on any client, which would otherwise seem to have a schedule. */
  public static String ofBackups(BoroughOptions options) {
    return new UnusedOptions().option("backup.to", !options.getBackup().getTo().isEmpty())
        .option("backup.everyMs", options.getBackup().getEveryMs() != 0)
        .because("a CLIENT makes no backups. Set the options of backups on every data node");
  }

  private UnusedOptions transportPorts(BoroughOptions options, int port, int busPort) {
    return port("port", options.getPort(), port).port("busPort", options.getBusPort(), busPort)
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
