package io.borough.examples.bridges;

import io.vertx.pgclient.PgConnectOptions;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A private PostgreSQL for the demo and the tests, in a temporary folder and on a free port of 127.0.0.1. Its password
 * is random, because a superuser can run programs. It is stopped and removed by {@link #close}, or when the JVM exits.
 *
 * <p>Thread: any that may block.
 */
final class Postgres implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final String USER = "bridges";
  private static final boolean ROOT = System.getProperty("user.name").equals("root"); // whom PostgreSQL refuses

  private final Path programs = findPrograms();
  private final String password = UUID.randomUUID().toString();
  private final Path folder = Files.createTempDirectory("borough-postgres-"); // which only its owner may enter
  private final Path data = folder.resolve("data");
  private int port;

  private Postgres() throws IOException {}

  /** Makes a database, and returns when it accepts connections. */
  static Postgres create() throws IOException {
    Postgres postgres = new Postgres();
    Runtime.getRuntime().addShutdownHook(new Thread(postgres::close));
    postgres.initialize();
    return postgres;
  }

  private synchronized void initialize() throws IOException {
    Path passwordFile = Files.writeString(folder.resolve("password"), password);
    if (ROOT) {
      for (Path path : List.of(passwordFile, folder)) {
        Files.setOwner(path, path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
      }
    }
    run("initdb", "--username", USER, "--pwfile", passwordFile.toString(), "--auth", "scram-sha-256",
        "--locale", "C", "--encoding", "UTF8", "--no-sync");
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
      port = free.getLocalPort();
    }
    Files.writeString(data.resolve("postgresql.conf"),
        "listen_addresses = '" + HOST + "'\nport = " + port + "\nunix_socket_directories = ''\njit = off\n",
        StandardOpenOption.APPEND);
    start();
  }

  PgConnectOptions options() {
    return new PgConnectOptions().setHost(HOST).setPort(port).setDatabase("postgres").setUser(USER)
        .setPassword(password);
  }

  /** Starts the stopped database, with its rows and its port. */
  synchronized void start() throws IOException {
    run("pg_ctl", "start", "--wait", "--timeout", "120");
  }

  /** Ends all connections and stops the database. */
  synchronized void stop() throws IOException {
    run("pg_ctl", "stop", "--wait", "--timeout", "120", "--mode", "fast");
  }

  @Override
  public synchronized void close() {
    try {
      if (Files.exists(data.resolve("postmaster.pid"))) {
        stop();
      }
      Folders.delete(folder);
    } catch (IOException e) {
      throw new IllegalStateException("the PostgreSQL in " + folder + " was not removed", e);
    }
  }

  private void run(String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    if (ROOT) {
      command.addAll(List.of("setpriv", "--reuid", "nobody", "--regid", "65534", "--clear-groups", "--"));
    }
    command.addAll(List.of(programs.resolve(program).toString(), "-D", data.toString()));
    command.addAll(List.of(arguments));
    Path log = folder.resolve("log"); // the server inherits it from pg_ctl
    Process process = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(String.join(" ", command) + " has failed:\n" + Files.readString(log));
    }
  }

  /** Returns the first folder of the PATH that has the server's programs, or else that of a Debian package. */
  private static Path findPrograms() {
    File[] versions = new File("/usr/lib/postgresql").listFiles();
    return Stream.concat(Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(Path::of),
            Stream.of(versions == null ? new File[0] : versions).sorted(Comparator.reverseOrder())
                .map(version -> version.toPath().resolve("bin")))
        .filter(each -> Files.isExecutable(each.resolve("initdb"))).map(Path::toAbsolutePath).findFirst()
        .orElseThrow(() -> new IllegalStateException(
            "found no initdb: install PostgreSQL (in Debian the package postgresql), or add its programs to the PATH"));
  }
}
