package io.borough.examples.peers.cluster;

import io.borough.Borough;
import io.borough.cluster.BoroughSharedData;
import io.borough.examples.peers.harness.Server;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The further processes of a run: data nodes, and holders of the singleton. Each ends with its parent. */
public final class Processes {
  static final String SINGLETON = "singleton";

  private Processes() {}

  /**
   * Runs a process.
   *
   * @param arguments the addresses of the data nodes, separated by commas; for a data node also its port and folder
   */
  public static void main(String[] arguments) {
    Server.serve(() -> {
      if (arguments.length == 1) {
        hold(arguments[0]);
      } else {
        Borough.create(options(arguments[0]).setPort(Integer.parseInt(arguments[1])).setDataDir(arguments[2]))
            .start().await();
      }
    });
  }

  /** Returns when the singleton runs here. SIGTERM stops the process in order. */
  private static void hold(String base) {
    BoroughSharedData shared = BoroughSharedData.create(Vertx.vertx(), client(base));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> shared.close().await()));
    runSingleton(shared).await();
  }

  /** Offers to run the singleton, and completes when it has started. */
  static Future<Void> runSingleton(BoroughSharedData shared) {
    Promise<Void> started = Promise.promise();
    shared.singleton(SINGLETON, () -> context -> Future.succeededFuture(started.tryComplete()));
    return started.future();
  }

  static Borough client(String base) {
    Borough client = Borough.create(options(base).setRole(Role.CLIENT));
    client.start().await();
    return client;
  }

  private static BoroughOptions options(String base) {
    return new BoroughOptions().setHost(Members.HOST).setTransport(Transport.SOCKETS).setBase(List.of(base.split(",")));
  }

  /** Starts a process with the flags of this JVM. */
  static Process start(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Processes.class.getName()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
  }

  static Process awaitReady(Process process) throws IOException {
    if (process.inputReader().readLine() == null) {
      throw new IOException("process " + process.pid() + " has ended before it was ready");
    }
    return process;
  }
}
