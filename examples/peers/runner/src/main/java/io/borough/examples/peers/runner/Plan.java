package io.borough.examples.peers.runner;

import io.borough.examples.peers.harness.Accounts;
import io.borough.examples.peers.harness.Counters;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The processes of one system.
 *
 * @param servers the command of each
 * @param announced whether each says on stdout that it serves
 * @param driver the command of its client
 */
record Plan(List<List<String>> servers, boolean announced, List<String> driver) {
  static final int SERVERS = 3;
  private static final String PACKAGE = "io.borough.examples.peers.";
  private static final String TRANSPORT = "--transport=";
  private static final long ETCD_QUOTA_BYTES = 8L << 30; // it keeps every version: a long run passes the default

  /**
   * Plans a system on free ports.
   *
   * @param folder where its servers keep their data
   * @param postgres its database; null unless it is Pekko
   */
  static Plan of(Setup setup, Path folder, Settings settings, Postgres postgres) {
    return switch (setup.kind()) {
      case BOROUGH -> borough(setup, folder, settings.hasTransfers());
      case ETCD -> etcd(Jvm.of("etcd", setup.jvmFlags()), folder, settings.etcd());
      case RHEAKV -> rheaKv(Jvm.of("rheakv", setup.jvmFlags()), folder);
      case IMAP -> imap(Jvm.of("imap", setup.jvmFlags()));
      case PEKKO, PEKKO_SINGLE -> pekko(Jvm.of("pekko", setup.jvmFlags()).with(postgres.passwordFlag()), postgres);
    };
  }

  private static Plan borough(Setup setup, Path folder, boolean transfers) {
    Jvm jvm = setup.build() == null ? Jvm.of("borough", setup.jvmFlags())
        : Jvm.ofBuild(setup.build(), setup.jvmFlags());
    List<Integer> ports = Ports.free(SERVERS);
    String base = String.join(",", Ports.addresses(ports));
    String transport = setup.nodeFlags().stream().filter(flag -> flag.startsWith(TRANSPORT))
        .map(flag -> flag.substring(TRANSPORT.length())).findFirst().orElse("auto"); // the client needs the same
    List<String> flags = new ArrayList<>(setup.nodeFlags());
    if (transfers) { // only then: the oldest builds cannot load the class
      flags.addAll(List.of("--actor", Accounts.PREFIX + Counters.ORDINARY + "*=" + PACKAGE + "borough.AccountActor"));
    }
    return new Plan(
        each(i -> jvm.command("io.borough.verticles.cli.BoroughCommand", Stream.concat(
            Stream.of("node", "--data", node(folder, i), "--port", ports.get(i).toString(), "--base", base,
                "--actor", Counters.ORDINARY + "*=" + PACKAGE + "borough.CounterActor"),
            flags.stream()).toList())),
        true, jvm.command(PACKAGE + "borough.BoroughDriver", List.of(transport, base)));
  }

  private static Plan pekko(Jvm jvm, Postgres postgres) {
    List<Integer> ports = Ports.free(SERVERS);
    String servers = String.join(",", Ports.addresses(ports));
    return new Plan(
        each(i -> jvm.command(PACKAGE + "pekko.PekkoServer",
            List.of(ports.get(i).toString(), servers, postgres.jdbcUrl()))),
        true, jvm.command(PACKAGE + "pekko.PekkoDriver",
            List.of(servers, postgres.jdbcUrl(), Integer.toString(postgres.standbys()))));
  }

  private static Plan etcd(Jvm jvm, Path folder, String etcd) {
    List<String> peers = urls(Ports.free(2 * SERVERS)); // the first half for each other, the second for clients
    List<String> clients = peers.subList(SERVERS, 2 * SERVERS);
    String cluster = String.join(",", IntStream.range(0, SERVERS).mapToObj(i -> "n" + i + "=" + peers.get(i)).toList());
    return new Plan(
        each(i -> List.of(etcd, "--name", "n" + i, "--data-dir", node(folder, i), "--logger", "zap",
            "--log-level", "error", "--quota-backend-bytes", Long.toString(ETCD_QUOTA_BYTES),
            "--listen-peer-urls", peers.get(i), "--initial-advertise-peer-urls", peers.get(i),
            "--listen-client-urls", clients.get(i), "--advertise-client-urls", clients.get(i),
            "--initial-cluster", cluster, "--initial-cluster-state", "new")),
        false, jvm.command(PACKAGE + "etcd.EtcdDriver", clients));
  }

  private static Plan rheaKv(Jvm jvm, Path folder) {
    List<Integer> ports = Ports.free(SERVERS);
    String servers = String.join(",", Ports.addresses(ports));
    return new Plan(
        each(i -> jvm.command(PACKAGE + "rheakv.RheaKvServer",
            List.of(node(folder, i), ports.get(i).toString(), servers))),
        true, jvm.command(PACKAGE + "rheakv.RheaKvDriver", List.of(servers)));
  }

  private static Plan imap(Jvm jvm) {
    List<Integer> ports = Ports.free(SERVERS);
    List<String> members = Ports.addresses(ports);
    return new Plan(
        each(i -> jvm.command(PACKAGE + "imap.ImapServer",
            List.of(ports.get(i).toString(), String.join(",", members)))),
        true, jvm.command(PACKAGE + "imap.ImapDriver", members));
  }

  private static List<List<String>> each(IntFunction<List<String>> command) {
    return IntStream.range(0, SERVERS).mapToObj(command).toList();
  }

  private static List<String> urls(List<Integer> ports) {
    return Ports.addresses(ports).stream().map(address -> "http://" + address).toList();
  }

  private static String node(Path folder, int index) {
    return folder.resolve("node-" + index).toString();
  }
}
