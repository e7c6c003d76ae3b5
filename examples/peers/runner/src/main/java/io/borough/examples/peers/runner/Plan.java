package io.borough.examples.peers.runner;

import io.borough.examples.peers.harness.Accounts;
import io.borough.examples.peers.harness.Counters;
import io.borough.examples.peers.harness.Services;
import io.borough.examples.peers.harness.Work.Operation;
import io.borough.examples.peers.harness.Workflows;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The processes of one system.
 *
 * @param servers the command of each, which says on stdout that it serves
 * @param driver the command of its client
 */
record Plan(List<List<String>> servers, List<String> driver) {
  static final int SERVERS = 3;
  private static final String PACKAGE = "io.borough.examples.peers.";
  private static final String TRANSPORT = "--transport=";

  /**
   * Plans a system on free ports.
   *
   * @param folder where its servers keep their data
   * @param postgres its database; null unless it is Pekko or DBOS
   */
  static Plan of(Setup setup, Path folder, Settings settings, Postgres postgres) {
    return switch (setup.kind()) {
      case BOROUGH -> borough(setup, folder, settings);
      case RHEAKV -> rheaKv(Jvm.of("rheakv", setup.jvmFlags()), folder);
      case PEKKO, PEKKO_SINGLE -> pekko(Jvm.of("pekko", setup.jvmFlags()).with(postgres.passwordFlag()), postgres);
      case DBOS, DBOS_SINGLE -> dbos(Jvm.of("dbos", setup.jvmFlags()).with(postgres.passwordFlag()), postgres);
    };
  }

  private static Plan borough(Setup setup, Path folder, Settings settings) {
    Jvm jvm = setup.build() == null ? Jvm.of("borough", setup.jvmFlags())
        : Jvm.ofBuild(setup.build(), setup.jvmFlags());
    List<Integer> ports = Ports.free(SERVERS);
    String base = String.join(",", Ports.addresses(ports));
    String transport = setup.nodeFlags().stream().filter(flag -> flag.startsWith(TRANSPORT))
        .map(flag -> flag.substring(TRANSPORT.length())).findFirst().orElse("auto"); // the client needs the same
    List<String> flags = new ArrayList<>(setup.nodeFlags());
    Stream.of(Operation.values()).filter(settings::has).map(Plan::deployment).forEach(flags::addAll);
    return new Plan(
        each(i -> jvm.command("io.borough.verticles.cli.BoroughCommand", Stream.concat(
            Stream.of("node", "--data", node(folder, i), "--port", ports.get(i).toString(), "--base", base,
                "--actor", Counters.ORDINARY + "*=" + PACKAGE + "borough.CounterActor"),
            flags.stream()).toList())),
        jvm.command(PACKAGE + "borough.BoroughDriver", List.of(transport, base)));
  }

  /** Returns the flags of a node for an operation. A node gets no others, since older builds lack their classes. */
  private static List<String> deployment(Operation operation) {
    String classes = PACKAGE + "borough.";
    return switch (operation) {
      case TRANSFER -> List.of("--actor", Accounts.PREFIX + Counters.ORDINARY + "*=" + classes + "AccountActor");
      case CART -> List.of("--actor", Services.CART + "*=" + classes + "Cart$Actor");
      case COUNT -> List.of("--actor", Services.COUNTER + "*=" + classes + "Counter$Actor");
      case PAY -> List.of("--actor", Services.ACCOUNT + "*=" + classes + "Account$Actor");
      case WORKFLOW -> List.of("--actor", Workflows.PREFIX + "*=" + classes + "Order$Actor",
          "--tasks", classes + "OrderSteps=" + classes + "OrderSteps$Immediate");
      case PUT, GET, MIXED, CAS, TURN -> List.of();
    };
  }

  /** DBOS is a library in the driver, so its only servers are those of its database. */
  private static Plan dbos(Jvm jvm, Postgres postgres) {
    return new Plan(List.of(),
        jvm.command(PACKAGE + "dbos.DbosDriver", List.of(postgres.jdbcUrl(), Integer.toString(postgres.standbys()))));
  }

  private static Plan pekko(Jvm jvm, Postgres postgres) {
    List<Integer> ports = Ports.free(SERVERS);
    String servers = String.join(",", Ports.addresses(ports));
    return new Plan(
        each(i -> jvm.command(PACKAGE + "pekko.PekkoServer",
            List.of(ports.get(i).toString(), servers, postgres.jdbcUrl()))),
        jvm.command(PACKAGE + "pekko.PekkoDriver",
            List.of(servers, postgres.jdbcUrl(), Integer.toString(postgres.standbys()))));
  }

  private static Plan rheaKv(Jvm jvm, Path folder) {
    List<Integer> ports = Ports.free(SERVERS);
    String servers = String.join(",", Ports.addresses(ports));
    return new Plan(
        each(i -> jvm.command(PACKAGE + "rheakv.RheaKvServer",
            List.of(node(folder, i), ports.get(i).toString(), servers))),
        jvm.command(PACKAGE + "rheakv.RheaKvDriver", List.of(servers)));
  }

  private static List<List<String>> each(IntFunction<List<String>> command) {
    return IntStream.range(0, SERVERS).mapToObj(command).toList();
  }

  private static String node(Path folder, int index) {
    return folder.resolve("node-" + index).toString();
  }
}
