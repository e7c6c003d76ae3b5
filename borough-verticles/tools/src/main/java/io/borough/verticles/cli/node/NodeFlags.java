package io.borough.verticles.cli.node;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.file.SettingsJson;
import io.borough.impl.file.TextFiles;
import io.borough.impl.node.NodeVariables;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.SecurityOptions;
import io.borough.options.Transport;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.EnvironmentDefaults;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.FlagValues;
import io.borough.verticles.cli.shell.OptionVariables;
import io.vertx.core.json.DecodeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command-line flags of a node. A flag overrides an environment variable, and that the config file. */
public final class NodeFlags {
  private static final Map<String, String> FLAGS = Map.ofEntries(
      Map.entry("clusterName", "--cluster"),
      Map.entry("host", "--host"),
      Map.entry("port", "--port"),
      Map.entry("busPort", "--bus-port"),
      Map.entry("raftPort", "--raft-port"),
      Map.entry("httpPort", "--http-port"),
      Map.entry("advertisedHost", "--advertised-host"),
      Map.entry("advertisedPort", "--advertised-port"),
      Map.entry("advertisedBusPort", "--advertised-bus-port"),
      Map.entry("advertisedRaftPort", "--advertised-raft-port"),
      Map.entry("advertisedHttpPort", "--advertised-http-port"),
      Map.entry("httpHosts", "--http-hosts"),
      Map.entry("httpConsole", "--http-console"),
      Map.entry("dataDir", "--data"),
      Map.entry("base", "--base"),
      Map.entry("transport", "--transport"),
      Map.entry("shards", "--shards"),
      Map.entry("redundancy", "--redundancy"),
      Map.entry("zone", "--zone"),
      Map.entry("backup.to", "--backup-to"),
      Map.entry("backup.everyMs", "--backup-every"),
      Map.entry("backup.logEveryMs", "--backup-log-every"),
      Map.entry("security.tokensPath", "--tokens"));

  /** Flags that set options, but under which no failure is reported: the option may have been set without them. */
  private static final Map<String, String> SHORTCUTS = Map.of("security.insecure", "--insecure",
      "security.certPath", "--certificates", "security.keyPath", "--certificates",
      "security.trustPath", "--certificates");

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(names = "--config", paramLabel = "FILE", description = {
    "BoroughOptions as JSON; the other flags and BOROUGH_* variables override it."
  })
  private Path config;

  @Option(names = "--cluster", paramLabel = "NAME", description = "The cluster's name; borough by default.")
  private String cluster;

  @Option(names = "--host", paramLabel = "HOST", description = {
    "The name or address of this machine that every port binds; 127.0.0.1 by default, 0.0.0.0 for all addresses."
  })
  private String host;

  @Option(names = "--advertised-host", paramLabel = "HOST", description = {
    "The name or address at which other nodes reach this one; that of --host by default."
  })
  private String advertisedHost;

  @Option(names = "--port", paramLabel = "PORT", description = {
    "The cluster's port, which --base of other nodes names; 0 = any free port."
  })
  private Integer port;

  @Option(names = "--bus-port", paramLabel = "PORT", description = {
    "The event bus's port; 0 (the default) = any free port."
  })
  private Integer busPort;

  @Option(names = "--raft-port", paramLabel = "PORT", description = "Raft's port; 0 (the default) = any free port.")
  private Integer raftPort;

  @Option(names = "--http-port", paramLabel = "PORT", description = {
    "The gateway's port; 0 = any free port; no gateway when omitted."
  })
  private Integer httpPort;

  @Option(names = "--advertised-port", paramLabel = "PORT", description = {
    "The port at which others reach --port, where it is another one, as behind NAT."
  })
  private Integer advertisedPort;

  @Option(names = "--advertised-bus-port", paramLabel = "PORT", description = "The same for --bus-port.")
  private Integer advertisedBusPort;

  @Option(names = "--advertised-raft-port", paramLabel = "PORT", description = "The same for --raft-port.")
  private Integer advertisedRaftPort;

  @Option(names = "--advertised-http-port", paramLabel = "PORT", description = "The same for --http-port.")
  private Integer advertisedHttpPort;

  @Option(names = "--http-hosts", paramLabel = "HOST", split = ",", description = {
    "Further host names that the gateway accepts in requests, such as a proxy's, separated by commas; * accepts all."
  })
  private List<String> httpHosts;

  @Option(names = "--http-console", arity = "1", paramLabel = "true|false", description = {
    "Whether the gateway serves the console at /console/; true by default."
  })
  private Boolean httpConsole;

  @Option(names = "--data", paramLabel = "FOLDER", description = {
    "The data directory; borough-data by default."
  })
  private String data;

  @Option(names = "--base", paramLabel = "HOST:PORT", split = ",", description = {
    "The addresses of other nodes of the cluster, separated by commas. Without it an empty node founds a cluster."
  })
  private List<String> base;

  @Option(names = "--transport", paramLabel = "auto|bus|sockets", description = {
    "The transport between nodes, the same on every node: the event bus with Hazelcast, or sockets.",
    "auto, the default, is sockets for a new node with certificates, otherwise bus."
  })
  private Transport transport;

  @Option(names = "--shards", paramLabel = "COUNT", description = {
    "The number of shards of a new cluster; 3 by default."
  })
  private Integer shards;

  @Option(names = "--redundancy", paramLabel = "COUNT", description = {
    "The number of copies besides the first, limited by the number of nodes; 2 by default."
  })
  private Integer redundancy;

  @Option(names = "--zone", paramLabel = "NAME", description = {
    "The failure zone of this node: nodes of one zone fail together."
  })
  private String zone;

  @Option(names = "--backup-to", paramLabel = "FOLDER|URI", description = {
    "The backup target, the same on every node: a shared directory, or s3://bucket/prefix."
  })
  private String backupTo;

  @Option(names = "--backup-every", paramLabel = "TIME", converter = FlagValues.Millis.class, description = {
    "Makes a backup whenever the last one is that old, such as 6h; none by default."
  })
  private Long backupEveryMs;

  @Option(names = "--backup-log-every", paramLabel = "TIME", converter = FlagValues.Millis.class, description = {
    "Backs up the log that often, such as 1m, so that times between backups can be restored; never by default."
  })
  private Long backupLogEveryMs;

  @Option(names = "--certificates", paramLabel = "FOLDER", description = {
    "A directory with cert.pem, key.pem and ca.pem (the authority), as 'borough ca issue' makes it, or with tls.crt,"
        + " tls.key and ca.crt, as a TLS Secret of Kubernetes has them."
  })
  private Path certificates;

  @Option(names = "--tokens", paramLabel = "FILE", description = {
    "The file of the tokens that the gateway accepts, as 'borough token new' makes it."
  })
  private Path tokens;

  @Option(names = "--insecure", description = {
    "Lets a node without certificates bind an address that other machines reach: they can read and write everything."
  })
  private boolean insecure;

  /** Returns the node's options; a failure names the flag, the variable, or the config file and its field. */
  BoroughOptions toOptions(Console console) throws CommandException {
    refuseEmptyProtections(console.environment());
    Map<String, String> flags = new HashMap<>(FLAGS);
    flags.putAll(SHORTCUTS);
    OptionVariables variables = new OptionVariables(new EnvironmentDefaults(console.environment()),
        (option, variable) -> isTyped(flags.get(option)) || isVariableOf(FLAGS.get(option), variable));
    BoroughOptions options = variables.over(config == null ? new BoroughOptions() : read(config));
    if (options.getRole() != Role.DATA) {
      boolean isOfFile = config != null && read(config).getRole() != Role.DATA;
      String source = isOfFile ? "--config " + config : "BOROUGH_ROLE";
      throw new CommandException(ExitCodes.NODE_REFUSED, source + ": role: a CLIENT node serves nothing; "
          + "omit the role, or use the Java API");
    }
    setFlags(options);
    variables.requireIn(options, flags);
    try {
      NodeVariables.refuseTokenOfCommands(options, console.environment());
    } catch (BoroughException e) {
      throw startFailure(e);
    }
    return options;
  }

  private void refuseEmptyProtections(Map<String, String> environment) throws CommandException {
    for (String flag : List.of("--config", "--certificates", "--tokens")) {
      String variable = EnvironmentDefaults.variableOf(flag);
      if (isTyped(flag)) {
        OptionVariables.refuseEmpty(flag, command.findOption(flag).getValue());
      } else {
        OptionVariables.refuseEmpty(variable, environment.get(variable));
      }
    }
  }

  private boolean isTyped(String flag) {
    return flag != null && command.commandLine().getParseResult().hasMatchedOption(flag);
  }

  private static boolean isVariableOf(String flag, String variable) {
    return flag != null && EnvironmentDefaults.variableOf(flag).equals(variable);
  }

  private void setFlags(BoroughOptions options) throws CommandException {
    set(cluster, name -> options.setClusterName(name.strip()));
    set(host, name -> options.setHost(name.strip()));
    set(port, options::setPort);
    set(busPort, options::setBusPort);
    set(raftPort, options::setRaftPort);
    set(httpPort, options::setHttpPort);
    set(advertisedHost, name -> options.setAdvertisedHost(name.strip()));
    set(advertisedPort, options::setAdvertisedPort);
    set(advertisedBusPort, options::setAdvertisedBusPort);
    set(advertisedRaftPort, options::setAdvertisedRaftPort);
    set(advertisedHttpPort, options::setAdvertisedHttpPort);
    set(httpHosts, hosts -> options.setHttpHosts(FlagValues.elements(hosts)));
    set(httpConsole, options::setHttpConsole);
    set(data, options::setDataDir);
    set(base, addresses -> options.setBase(FlagValues.elements(addresses)));
    set(transport, options::setTransport);
    set(shards, options::setShards);
    set(redundancy, options::setRedundancy);
    set(zone, name -> options.setZone(name.strip()));
    set(backupTo, options.getBackup()::setTo);
    set(backupEveryMs, options.getBackup()::setEveryMs);
    set(backupLogEveryMs, options.getBackup()::setLogEveryMs);
    set(certificates, folder -> useCertificates(folder, options.getSecurity()));
    set(tokens, file -> options.getSecurity().setTokensPath(file.toString()));
    if (insecure) {
      options.getSecurity().setInsecure(true);
    }
  }

  /** Reads options from a file; a failure names the flag and the field. */
  public static BoroughOptions read(Path config) throws CommandException {
    try {
      return new BoroughOptions(SettingsJson.parse(TextFiles.read(config)));
    } catch (IOException e) {
      throw refused(config, e.getClass().getSimpleName() + ": " + e.getMessage(), e);
    } catch (DecodeException e) {
      throw refused(config, "is not a JSON object: " + e.getMessage(), e);
    } catch (IllegalArgumentException | NullPointerException e) {
      throw refused(config, e.getMessage(), e);
    }
  }

  private static CommandException refused(Path config, String why, Exception cause) {
    return new CommandException(ExitCodes.NODE_REFUSED, "--config " + config + ": " + why, cause);
  }

  private static <T> void set(T value, Consumer<T> setter) throws CommandException {
    if (value == null) {
      return;
    }
    try {
      setter.accept(value);
    } catch (IllegalArgumentException e) { // its message begins with the option's name
      throw startFailure(e);
    }
  }

  /** Returns the failure of a start. A message that begins with an option's name gets the flag's name in front. */
  static CommandException startFailure(Throwable cause) {
    BoroughException failure = Failures.of(cause);
    String message = Failures.messageOf(failure);
    String option = message.substring(0, Math.max(0, message.indexOf(':')));
    if (FLAGS.containsKey(option)) {
      message = named(option, message.substring(option.length() + 1).strip());
    } else if (failure.code() != ErrorCode.INTERNAL) {
      message = named(optionOf(failure.code()), message);
    } else {
      message = cause.getClass().getName() + ": " + message; // unexpected: the message alone may not be enough
    }
    return new CommandException(ExitCodes.NODE_REFUSED, message, cause);
  }

  private static String named(String option, String message) {
    return option == null ? message : FLAGS.get(option) + " (" + option + "): " + message;
  }

  private static String optionOf(ErrorCode code) {
    return switch (code) {
      case DATA_DIR_UNUSABLE, DATA_DIR_IN_USE, DATA_DIR_COPIED, DATA_DIR_OUTDATED, NODE_ID_IN_USE, NODE_LEFT ->
          "dataDir";
      case WRONG_CLUSTER -> "clusterName";
      default -> null;
    };
  }

  /**
   * Sets the three paths from the folder of {@code --certificates}: as {@code borough ca issue} makes it, or a TLS
   * Secret of Kubernetes. Links are not resolved, because Kubernetes renews a Secret by changing where they lead.
   */
  static void useCertificates(Path folder, SecurityOptions security) {
    boolean isSecret = Files.exists(folder.resolve("tls.crt"))
        && !Files.exists(folder.resolve(CertificateAuthority.CERTIFICATE));
    security.setCertPath(folder.resolve(isSecret ? "tls.crt" : CertificateAuthority.CERTIFICATE).toString())
        .setKeyPath(folder.resolve(isSecret ? "tls.key" : CertificateAuthority.KEY).toString())
        .setTrustPath(folder.resolve(isSecret ? "ca.crt" : CertificateAuthority.TRUST).toString());
  }
}
