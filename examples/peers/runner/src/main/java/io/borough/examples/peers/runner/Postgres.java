package io.borough.examples.peers.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A new PostgreSQL on the loopback address, with or without standbys. Its password is random, since a superuser can run
 * programs. PostgreSQL refuses to run as root, so root runs it as the user that Debian's package has made.
 *
 * <p>Thread: the main one, which waits.
 */
final class Postgres {
  private static final Path DEBIAN = Path.of("/usr/lib/postgresql");
  private static final String OS_USER = "postgres";
  private static final String USER = "peers";
  private static final boolean ROOT = System.getProperty("user.name").equals("root");
  private static final long START_SECONDS = 120;
  private static final long POLL_MS = 100;
  private static final String SETTINGS = """
      listen_addresses = '127.0.0.1'
      unix_socket_directories = ''
      shared_buffers = 512MB  # the journal's indexes stay in memory
      max_wal_size = 4GB      # no checkpoint is forced by the load
      wal_keep_size = 1GB     # a standby that lags can catch up
      jit = off               # compiling does not pay for such small statements
      """;

  private final Path programs;
  private final String name;
  private final Path folder;
  private final Children children;
  private final List<Integer> ports; // the primary's first
  private final String password = UUID.randomUUID().toString();

  /**
   * Prepares one.
   *
   * @param name begins the names of its processes
   * @param folder where it makes its own folder
   */
  Postgres(Path programs, String name, Path folder, int standbys, Children children) {
    this.programs = programs;
    this.name = name + "-postgres";
    this.folder = folder.resolve("postgres");
    this.children = children;
    this.ports = Ports.free(1 + standbys);
  }

  /**
   * Returns the folder of PostgreSQL's programs.
   *
   * @param given what the user has named, or null for the newest version that Debian has installed
   * @throws IllegalStateException when they are missing; the message tells how to install them
   */
  static Path find(Path given) throws IOException {
    List<Path> folders = given == null ? debianFolders() : List.of(given);
    return folders.stream().filter(folder -> Files.isExecutable(folder.resolve("initdb"))).findFirst()
        .orElseThrow(() -> new IllegalStateException((given == null ? DEBIAN : given) + " has no initdb: install "
            + "PostgreSQL (on Debian `apt-get install postgresql`), say where it is with --postgres FOLDER, or leave "
            + "Pekko and DBOS out with --systems"));
  }

  private static List<Path> debianFolders() throws IOException {
    if (!Files.isDirectory(DEBIAN)) {
      return List.of();
    }
    try (Stream<Path> versions = Files.list(DEBIAN)) {
      return versions.map(version -> version.getFileName().toString()).filter(version -> version.matches("\\d{1,9}"))
          .map(Integer::valueOf).sorted(Comparator.reverseOrder())
          .map(version -> DEBIAN.resolve(version + "/bin")).toList();
    }
  }

  int standbys() {
    return ports.size() - 1;
  }

  /** Returns the URL of the primary, which has parameters already. */
  String jdbcUrl() {
    return "jdbc:postgresql://" + Ports.HOST + ":" + ports.get(0) + "/postgres?user=" + USER;
  }

  /** Returns the flag by which a JVM finds the password: a command line is visible to all users. */
  String passwordFlag() {
    return "-Dorg.postgresql.pgpassfile=" + folder.resolve("pgpass");
  }

  /** Makes the databases, starts them, and returns their processes when the primary accepts connections. */
  List<Child> start() throws IOException, InterruptedException {
    makeFolder();
    Path passwordFile = write(folder.resolve("password"), password);
    write(folder.resolve("pgpass"), "*:*:*:" + USER + ":" + password);
    children.run(name + "-initdb", program("initdb", "--pgdata", data(0).toString(), "--username", USER,
        "--pwfile", passwordFile.toString(), "--auth", "scram-sha-256", "--locale", "C", "--encoding", "UTF8"));
    configure(0, SETTINGS);
    for (int i = 1; i <= standbys(); i++) { // the copy of a stopped database is a base backup
      children.run(name + "-copy", asUser(List.of("cp", "-a", data(0).toString(), data(i).toString())));
      write(data(i).resolve("standby.signal"), "");
      configure(i, "primary_conninfo = 'host=" + Ports.HOST + " port=" + ports.get(0) + " user=" + USER + " password="
          + password + " application_name=s" + i + "'\n");
    }
    if (standbys() > 0) {
      configure(0, IntStream.rangeClosed(1, standbys()).mapToObj(i -> "s" + i)
          .collect(Collectors.joining(",", "synchronous_standby_names = 'ANY 1 (", ")'\n")));
    }
    List<Child> servers = new ArrayList<>(List.of(start(0)));
    awaitPrimary(servers.get(0));
    for (int i = 1; i <= standbys(); i++) {
      servers.add(start(i));
    }
    return servers;
  }

  private Child start(int index) throws IOException {
    // SIGQUIT is its immediate shutdown, which ends its processes and frees its shared memory.
    return children.start(name + "-" + index,
        program("postgres", "-D", data(index).toString(), "-p", ports.get(index).toString()), "QUIT");
  }

  private void awaitPrimary(Child primary) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    while (!children.succeeds(name + "-ready", program("pg_isready", "--host", Ports.HOST,
        "--port", ports.get(0).toString(), "--username", USER, "--dbname", "postgres"))) {
      primary.check();
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException(name + " has accepted no connection for " + START_SECONDS + " s");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
    }
  }

  private void makeFolder() throws IOException, InterruptedException {
    Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    if (ROOT) {
      handOver(folder);
      children.letOthersPass(folder.getParent());
      if (!children.succeeds(name + "-access", asUser(List.of("test", "-w", folder.toString())))) {
        throw new IllegalStateException("PostgreSQL runs as the user " + OS_USER + ", who cannot reach " + folder
            + ": name another folder with --data");
      }
    }
  }

  private static Path write(Path file, String line) throws IOException {
    Files.writeString(file, line + "\n");
    if (ROOT) {
      handOver(file);
    }
    return file;
  }

  private static void handOver(Path path) throws IOException {
    Files.setOwner(path, path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(OS_USER));
  }

  private void configure(int index, String lines) throws IOException {
    Files.writeString(data(index).resolve("postgresql.conf"), lines, StandardOpenOption.APPEND);
  }

  private Path data(int index) {
    return folder.resolve("data-" + index);
  }

  private List<String> program(String program, String... arguments) {
    return asUser(Stream.concat(Stream.of(programs.resolve(program).toString()), Stream.of(arguments)).toList());
  }

  /** Returns a command that becomes the given one, so that signals reach it. */
  private static List<String> asUser(List<String> command) {
    return !ROOT ? command : Stream.concat(
        Stream.of("setpriv", "--reuid", OS_USER, "--regid", OS_USER, "--init-groups", "--"), command.stream()).toList();
  }
}
