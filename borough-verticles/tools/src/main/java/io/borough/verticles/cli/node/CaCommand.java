package io.borough.verticles.cli.node;

import io.borough.error.BoroughException;
import io.borough.options.BoroughOptions;
import io.borough.verticles.cli.node.CertificateAuthority.Holder;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.FlagValues;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Makes certificates for people who have no authority of their own. */
@Command(
    name = "ca",
    mixinStandardHelpOptions = true,
    description = {
      "Makes the certificates of a cluster: 'init' an authority, and 'issue' a certificate for each node and client."
    })
public final class CaCommand {
  private static final List<String> THIS_MACHINE = List.of("127.0.0.1", "::1", "localhost");
  private static final String NAMES = "[A-Za-z0-9._-]{1,64}";
  private static final String HOST_NAMES = "(\\*\\.)?[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)*";

  private CaCommand() {}

  /** Returns the command with its subcommands. */
  public static CommandLine with(Console console) {
    return new CommandLine(new CaCommand()).addSubcommand(new Init(console)).addSubcommand(new Issue(console));
  }

  /** What both subcommands have. */
  private abstract static class Step implements Callable<Integer> {
    private final Console console;

    @Option(names = "--ca", required = true, paramLabel = "FOLDER", description = {
      "The directory of the authority. Keep it on a machine that runs no node, because anyone who can read it can issue"
          + " certificates."
    })
    private Path folder;

    Step(Console console) {
      this.console = console;
    }

    /** Returns the text for stdout. */
    abstract String run(Path folder) throws IOException, GeneralSecurityException, CommandException;

    @Override
    public Integer call() throws CommandException, IOException {
      String text;
      try {
        text = run(folder);
      } catch (FileAlreadyExistsException e) {
        throw new CommandException(ExitCodes.FAILED, e.getFile() + " exists, and would be lost: " + e.getReason(), e);
      } catch (NoSuchFileException e) {
        throw new CommandException(ExitCodes.FAILED,
            e.getFile() + " is missing: 'borough ca init' makes an authority", e);
      } catch (GeneralSecurityException | IllegalArgumentException | BoroughException e) {
        throw new CommandException(ExitCodes.FAILED, folder + " has no usable authority: " + e.getMessage(), e);
      }
      console.print(text + "\n");
      return ExitCodes.DONE;
    }

    static Duration days(int days) throws CommandException {
      require(days >= 1 && days <= 36_500, "--days: " + days + " is not within 1 to 36500");
      return Duration.ofDays(days);
    }

    static void require(boolean condition, String message) throws CommandException {
      if (!condition) {
        throw new CommandException(ExitCodes.FAILED, message);
      }
    }
  }

  /** Makes an authority. */
  @Command(
      name = "init",
      mixinStandardHelpOptions = true,
      description = "Makes a certificate authority (CA), which signs the certificates of one cluster.")
  private static final class Init extends Step {
    @Option(names = "--cluster", paramLabel = "NAME", description = "The cluster's name; borough by default.")
    private String cluster = BoroughOptions.DEFAULT_CLUSTER_NAME;

    @Option(names = "--days", paramLabel = "COUNT", description = "How long it is valid; 3650 by default.")
    private int days = 3_650;

    Init(Console console) {
      super(console);
    }

    @Override
    String run(Path folder) throws IOException, GeneralSecurityException, CommandException {
      require(cluster.matches(NAMES), "--cluster: \"" + cluster + "\" is not 1 to 64 of A-Z a-z 0-9 . _ -");
      Instant expiry = CertificateAuthority.create(folder, cluster, days(days)).expiry();
      return folder + " has the authority of cluster " + cluster + ", valid until " + expiry;
    }
  }

  /** Makes a certificate. */
  @Command(
      name = "issue",
      mixinStandardHelpOptions = true,
      description = {
        "Makes a certificate and its key for a node or a client, in a directory that 'borough node"
            + " --certificates' takes.",
        "A running node uses new files in its directory within seconds."
      })
  private static final class Issue extends Step {
    @Option(names = "--name", required = true, paramLabel = "NAME", description = "The name of the node or client.")
    private String name;

    @Option(names = "--client", description = {
      "For a client, which may read and write, but holds no data and does not change the cluster."
    })
    private boolean client;

    @Option(names = "--host", paramLabel = "HOST", split = FlagValues.COMMA, splitSynopsisLabel = ",", description = {
      "The addresses and names at which other nodes reach it, separated by commas; this machine's own by default."
    })
    private List<String> hosts = THIS_MACHINE;

    @Option(names = "--to", paramLabel = "FOLDER", description = "The directory for the files; NAME by default.")
    private Path to;

    @Option(names = "--days", paramLabel = "COUNT", description = "How long it is valid; 365 by default.")
    private int days = 365;

    Issue(Console console) {
      super(console);
    }

    @Override
    String run(Path folder) throws IOException, GeneralSecurityException, CommandException {
      require(name.matches(NAMES), "--name: \"" + name + "\" is not 1 to 64 of A-Z a-z 0-9 . _ -");
      hosts = hosts.stream().map(host -> host.strip().replaceFirst("^\\[(.*:.*)]$", "$1")).toList(); // [::1] is ::1
      for (String host : hosts) {
        require(NetUtil.createByteArrayFromIpAddressString(host) != null || host.matches(HOST_NAMES),
            "--host: \"" + host + "\" is neither an address nor a name");
      }
      Path target = to == null ? Path.of(name) : to;
      CertificateAuthority authority = CertificateAuthority.open(folder);
      Instant expiry = authority.issue(new Holder(!client, name, hosts), days(days), target);
      return target + " has the certificate of " + (client ? "client " : "node ") + name + " of cluster "
          + authority.clusterName() + ", valid until " + expiry;
    }
  }
}
