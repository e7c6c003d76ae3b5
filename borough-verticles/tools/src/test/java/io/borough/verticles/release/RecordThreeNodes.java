package io.borough.verticles.release;

import static io.borough.verticles.release.ThreeNodes.await;

import io.borough.Borough;
import io.borough.info.NodeState;
import io.borough.info.RingInfo;
import io.borough.info.ShardInfo;
import io.borough.options.BoroughOptions;
import io.vertx.core.buffer.Buffer;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Records {@link ThreeNodes} of the release whose jars are on the class path. The argument is the release's folder.
 *
 * <p>Three processes form a cluster on 127.0.0.1, and are killed one after the other while the rest write. One of them
 * has restarted before, so that it has snapshots.
 */
public final class RecordThreeNodes {
  /** Below the ports that nodes choose, so that the address of a dead node leads to no node of another test. */
  private static final int FIRST_PORT = 11_700;

  private RecordThreeNodes() {}

  /** Records a release. */
  public static void main(String[] arguments) throws Exception {
    Path record = Files.createDirectories(Path.of(arguments[0], ThreeNodes.FOLDER).toAbsolutePath());
    Path work = Files.createTempDirectory("three-nodes-");
    try {
      List<Member> killed = write(work, record.resolve("data.txt"));
      for (int i = 0; i < killed.size(); i++) {
        pack(killed.get(i).home.resolve(Node.DATA), record.resolve(ThreeNodes.NODES.get(i) + ".zip"));
      }
    } finally {
      ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
      try (Stream<Path> paths = Files.walk(work)) {
        paths.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
      }
    }
  }

  /** Returns the nodes in the order in which they were killed. */
  private static List<Member> write(Path work, Path expected) throws IOException, InterruptedException {
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < ThreeNodes.NODES.size(); i++) {
      members.add(new Member(Files.createDirectories(work.resolve("node-" + i)), FIRST_PORT + 10 * i));
    }
    Member behind = members.remove(2);
    Member first = members.get(0);
    first.ask("settle");
    first.ask("write 1");
    members.get(1).ask("restart");
    first.ask("settle");
    first.ask("write 2");
    behind.kill();
    first.ask("miss"); // so that the rings differ too
    first.ask("write 3");
    first.ask("read " + expected);
    Member ahead = members.remove(Boolean.parseBoolean(first.ask("leads")) ? 0 : 1);
    members.get(0).kill();
    ahead.ask("attempt");
    ahead.kill();
    return List.of(behind, members.get(0), ahead);
  }

  private static void pack(Path data, Path archive) throws IOException, InterruptedException {
    if (Files.readString(data.resolve("node.json")).contains("\"folder\"")) { // the release refuses copies of a folder
      ProcessBuilder adopt = java("io.borough.verticles.cli.BoroughCommand", "adopt", "--always", "--data=" + data);
      if (adopt.inheritIO().start().waitFor() != 0) {
        throw new IllegalStateException("the folder for " + archive + " was not adopted");
      }
    }
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(each -> each.getFileName().toString().matches("LOG(\\.old\\..*)?")).toList()) {
        Files.delete(file); // RocksDB's log for people, which describes the machine and is never read
      }
    }
    Zips.pack(data, archive);
  }

  private static ProcessBuilder java(String... arguments) {
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(CommandRunner.java().stream(), Stream.of(arguments)).toList());
    builder.environment().keySet().removeIf(name -> name.startsWith("BOROUGH_"));
    return builder;
  }

  /** The process of a {@link Node}. */
  private static final class Member {
    private final Path home;
    private final Process process;
    private final PrintStream commands;
    private final BufferedReader answers;

    Member(Path home, int port) throws IOException {
      this.home = home;
      process = java("-Djava.io.tmpdir=" + home, Node.class.getName(), String.valueOf(port)).directory(home.toFile())
          .redirectError(ProcessBuilder.Redirect.INHERIT).start();
      commands = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
      answers = process.inputReader(StandardCharsets.UTF_8);
      ask("start");
    }

    String ask(String command) throws IOException {
      commands.println(command);
      String answer = answers.readLine();
      if (answer == null) {
        throw new IllegalStateException("the node in " + home + " has ended at: " + command);
      }
      return answer;
    }

    void kill() throws InterruptedException {
      process.destroyForcibly().waitFor();
    }
  }

  /** A node that runs each line of its input, and answers it with a line. */
  static final class Node {
    static final String DATA = "data";
    private static final int POLLS = 1_200;

    private final BoroughOptions options;
    private Borough borough;

    private Node(int port) {
      options = ThreeNodes.options(DATA, port, List.of("127.0.0.1:" + FIRST_PORT)).setBusPort(port + 1)
          .setRaftPort(port + 2);
    }

    /** Runs a node at a port and the two after it. */
    public static void main(String[] arguments) {
      PrintStream answers = System.out;
      System.setOut(System.err);
      try {
        Node node = new Node(Integer.parseInt(arguments[0]));
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
          answers.println(node.run(line.split(" ", 2)));
        }
      } catch (IOException | InterruptedException | RuntimeException e) {
        e.printStackTrace();
      }
      Runtime.getRuntime().halt(1);
    }

    private boolean run(String[] command) throws IOException, InterruptedException {
      switch (command[0]) {
        case "start" -> start();
        case "restart" -> {
          await(borough.stop());
          start();
        }
        case "settle" -> awaitRing(ring -> up(ring) == 3 && ring.shards().stream()
            .allMatch(shard -> shard.replicas().size() == 3 && shard.move() == null && shard.leader() != null));
        case "miss" -> awaitRing(ring -> up(ring) == 2);
        case "write" -> ThreeNodes.write(borough, Integer.parseInt(command[1]));
        case "read" -> ThreeNodes.read(borough).write(Path.of(command[1]));
        case "leads" -> {
          return await(borough.ring()).shards().stream().filter(shard -> shard.shard() > 0).map(ShardInfo::leader)
              .anyMatch(borough.nodeId()::equals);
        }
        case "attempt" -> attemptWrites();
        default -> throw new IllegalArgumentException(command[0]);
      }
      return true;
    }

    private void start() {
      borough = Borough.create(options);
      await(borough.start());
    }

    /** A leader appends the writes to its log before it finds that it is alone. */
    private void attemptWrites() throws InterruptedException {
      Buffer text = ThreeNodes.bytes(ThreeNodes.UNACKNOWLEDGED);
      ThreeNodes.PARTITIONS.forEach(name -> borough.partition(name).put(text, text));
      Thread.sleep(1_000);
    }

    private static long up(RingInfo ring) {
      return ring.nodes().stream().filter(node -> node.state() == NodeState.UP).count();
    }

    private void awaitRing(Predicate<RingInfo> condition) throws InterruptedException {
      for (int polls = 0; !condition.test(await(borough.ring())); polls++) {
        if (polls == POLLS) {
          throw new IllegalStateException("the ring stays " + await(borough.ring()).toJson());
        }
        Thread.sleep(100);
      }
    }
  }
}
