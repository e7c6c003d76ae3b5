package io.borough.examples.bridges;

import io.vertx.pgclient.PgConnectOptions;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A real PgBouncer on 127.0.0.1. It resets a server's session whenever a client gives it back. */
final class PgBouncer implements AutoCloseable {
  private static final String SETTINGS = """
      [databases]
      postgres = host=127.0.0.1 port=%d
      [pgbouncer]
      listen_addr = 127.0.0.1
      listen_port = %d
      unix_socket_dir =
      auth_type = plain
      auth_file = %s
      pool_mode = %s
      server_reset_query_always = 1
      """;

  private final PgConnectOptions options;
  private final Process process;

  /** Starts it with its files in an empty folder, and returns when it listens. */
  PgBouncer(PgConnectOptions database, String poolMode, Path folder) throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      options = new PgConnectOptions(database).setPort(free.getLocalPort());
    }
    Path users = Files.writeString(folder.resolve("users"),
        "\"%s\" \"%s\"\n".formatted(database.getUser(), database.getPassword()));
    String settings = SETTINGS.formatted(database.getPort(), options.getPort(), users, poolMode);
    if (System.getProperty("user.name").equals("root")) { // whom PgBouncer refuses
      settings += "user = nobody\n";
      Files.setOwner(folder, folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
    }
    Path log = folder.resolve("log");
    process = new ProcessBuilder(findProgram(), Files.writeString(folder.resolve("ini"), settings).toString())
        .redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      Awaitility.await().atMost(Duration.ofMinutes(1)).failFast(() -> !process.isAlive())
          .until(() -> Files.readString(log).contains("process up"));
    } catch (RuntimeException e) {
      close();
      throw new IOException("PgBouncer has not started:\n" + Files.readString(log), e);
    }
  }

  PgConnectOptions options() {
    return new PgConnectOptions(options);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  private static String findProgram() {
    return Stream.concat(Stream.of(System.getenv("PATH").split(File.pathSeparator)), Stream.of("/usr/sbin"))
        .map(each -> Path.of(each, "pgbouncer")).filter(Files::isExecutable).map(Path::toString).findFirst()
        .orElseThrow(() -> new IllegalStateException("found no pgbouncer: install it, or add it to the PATH"));
  }
}
