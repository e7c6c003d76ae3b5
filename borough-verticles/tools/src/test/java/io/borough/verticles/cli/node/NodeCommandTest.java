package io.borough.verticles.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.Task;
import io.borough.Turn;
import io.borough.ValueDeclaration;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.cli.BoroughCommand;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.handler.Deployment.Actors;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** What the node command makes of its flags, and how it refuses. Every run here ends before it would wait. */
@UnitTest
class NodeCommandTest {
  @TempDir
  private Path folder;

  private final FakeNode node = new FakeNode();
  private BoroughOptions options;
  private Map<String, String> environment = Map.of();

  NodeCommandTest() {
    node.started = Future.failedFuture(ErrorCode.NO_RING.failure("the end of this test"));
  }

  /** An implementation of tasks that cannot learn its task. */
  public static final class Errand implements Runnable {
    @Override
    public void run() {}
  }

  @Test
  void tasksThatCannotBeLoadedAreRefusedByTheirFlag() {
    String errand = "=" + Errand.class.getName();

    assertThat(run("--tasks", "com.shop.Missing" + errand).err()).contains("--tasks com.shop.Missing", "not found");
    assertThat(run("--tasks", "java.lang.Comparable" + errand).err()).contains("is not a java.lang.Comparable");
    assertThat(run("--tasks", "java.lang.Runnable" + errand).err()).contains("that takes a io.borough.Task");
  }

  /** An implementation of tasks that refuses each task before its method. */
  public record Choosy(Task task) implements Runnable {
    public Choosy {
      throw new HandlerException(403, "NOT_ALLOWED", "not for this user");
    }

    @Override
    public void run() {}
  }

  /** Any other exception would have the task tried again, unlike with {@code Borough.tasks}. */
  @Test
  void aRefusalByTheConstructorOfTasksStaysARefusal() {
    node.started = Future.succeededFuture();
    run("--tasks", "java.lang.Runnable=" + Choosy.class.getName(), "--handler", Broken.class.getName());

    assertThatThrownBy(() -> node.tasks.apply(null)).isInstanceOf(HandlerException.class);
  }

  /** JDBC looks for its drivers with the context class loader, which a blocking task has from its registration. */
  @Test
  void tasksAreRegisteredWithTheLoaderOfTheClassPath() throws IOException {
    Files.writeString(folder.resolve("driver.txt"), "");
    node.started = Future.succeededFuture();
    run("--classpath", folder.toString(), "--tasks", "java.lang.Runnable=" + Choosy.class.getName(),
        "--handler", Broken.class.getName());

    assertThat(node.tasksLoader.getResource("driver.txt")).isNotNull();
  }

  @Test
  void everyFlagSetsItsOption() {
    run("--cluster", "c", "--host", "127.0.0.2", "--port", "5701", "--bus-port", "1", "--raft-port", "2",
        "--http-port", "0", "--http-hosts", "n1,n2:80", "--data", "d", "--base", "a:1,b:2", "--shards", "9",
        "--redundancy", "1", "--zone", "z", "--advertised-host", "n", "--advertised-port", "3",
        "--advertised-bus-port", "4", "--advertised-raft-port", "5", "--advertised-http-port", "6",
        "--http-console", "false");

    assertThat(options.toJson()).isEqualTo(new BoroughOptions().setClusterName("c").setHost("127.0.0.2").setPort(5701)
        .setBusPort(1).setRaftPort(2).setHttpPort(0).setHttpHosts(List.of("n1", "n2:80")).setDataDir("d")
        .setBase(List.of("a:1", "b:2")).setShards(9).setRedundancy(1).setZone("z")
        .setAdvertisedHost("n").setAdvertisedPort(3).setAdvertisedBusPort(4).setAdvertisedRaftPort(5)
        .setAdvertisedHttpPort(6).setHttpConsole(false).toJson());
  }

  @Test
  void withoutFlagsTheDefaultsHold() {
    run();

    assertThat(options.toJson()).isEqualTo(new BoroughOptions().toJson());
  }

  /** Where containers are described, an environment is easier to fill in than a command line. */
  @Test
  void everyFlagHasAVariableWhichTheFlagOverrides() throws IOException {
    environment = Map.of("BOROUGH_BASE", "a:1,b:2", "BOROUGH_SHARDS", "9", "BOROUGH_ZONE", "z",
        "BOROUGH_ADVERTISED_HOST", "n", "BOROUGH_REDUNDANCY", "", "BOROUGH_CONFIG",
        config("{\"shards\":5,\"weight\":2}").toString());
    run("--zone", "y");

    assertThat(options.toJson()).isEqualTo(new BoroughOptions().setBase(List.of("a:1", "b:2")).setShards(9)
        .setZone("y").setAdvertisedHost("n").setWeight(2).toJson());
  }

  /** Kubernetes has such variables in each container that was started after a service with the name borough. */
  @Test
  void aVariableThatLinksToAServiceIsNoPort() {
    environment = Map.of("BOROUGH_PORT", "tcp://10.96.0.7:8080", "BOROUGH_HTTP_PORT", "x");

    assertThat(run().err()).startsWith("borough node: Invalid value for option '--http-port'");
  }

  /** A start script gives the first node of a cluster an empty list. */
  @Test
  void anEmptyBaseIsNone() {
    run("--base", "");

    assertThat(options.getBase()).isEmpty();
  }

  @Test
  void flagsWinOverTheConfigFile() throws IOException {
    Path config = config("{\"shards\":5,\"zone\":\"a\",\"raft\":{\"electionTimeoutMs\":2000}}");
    run("--config", config.toString(), "--zone", "b");

    assertThat(options.getShards()).isEqualTo(5);
    assertThat(options.getZone()).isEqualTo("b");
    assertThat(options.getRaft().toJson().getLong("electionTimeoutMs")).isEqualTo(2000);
  }

  /** An operator looks for the flag; a program that starts nodes for the exit code; nobody for a stack trace. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "--http-port 99999 | --http-port (httpPort): 99999 is not within",
    "--http-hosts a,b/c | --http-hosts (httpHosts): \"b/c\" is not a host",
    "--port x | '--port'",
    "--base nonsense | --base (base): \"nonsense\" is not host:port",
    "--shards 0 | --shards (shards): 0 is not within",
    "--cluster a/b | --cluster (clusterName): ",
    "--bogus 1 | '--bogus'",
    "--config /no/such/file | --config /no/such/file: NoSuchFileException",
    "--handler no.such.Class | --handler no.such.Class: is not found",
    "--handler java.lang.String | --handler java.lang.String: is not a io.borough.RequestVerticle",
    "--classpath /no/such.jar | --classpath: /no/such.jar cannot be read",
    "extra | 'extra'",
  })
  void aFlagThatCannotBeUsedIsNamed(String line, String message) {
    Run run = run(line.split(" "));

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err().lines().findFirst().orElseThrow()).startsWith("borough node: ").contains(message);
    assertThat(run.err()).doesNotContain("\tat ");
    assertThat(run.bytes()).isEmpty();
    assertThat(node.done).doesNotContain("start");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "{\"shardz\":1} | shardz: there is no such option",
    "{\"raft\":{\"fsynk\":true}} | raft.fsynk: there is no such option",
    "{\"port\":\"x\"} | port: must be a whole number",
    "{ | is not a JSON object",
    "[] | is not a JSON object",
    "null | is not a JSON object",
    "{\"role\":\"CLIENT\"} | role: ",
  })
  void aConfigFileThatCannotBeUsedIsNamedWithItsField(String json, String message) throws IOException {
    Path config = config(json);
    Run run = run("--config", config.toString());

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).contains("--config " + config + ": " + message).hasLineCount(1);
    assertThat(run.bytes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "ADDRESS_IN_USE | raftPort: 127.0.0.1:7 is taken | --raft-port (raftPort): 127.0.0.1:7 is taken",
    "DATA_DIR_IN_USE | another process uses it | --data (dataDir): another process uses it",
    "WRONG_CLUSTER | it is of x | --cluster (clusterName): it is of x",
    "NODE_LEFT | dataDir: has left | --data (dataDir): has left",
    "NO_RING | nobody answered | nobody answered",
  })
  void aNodeThatRefusesToStartIsExitCodeOneWithTheFlag(ErrorCode code, String message, String line) {
    node.started = Future.failedFuture(code.failure(message));
    Run run = run();

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err().lines()).contains("borough node: " + line);
    assertThat(run.bytes()).isEmpty();
    assertThat(node.done).containsExactly("start", "stop");
  }

  /** The ready line says that the node serves, so its handlers must be there by then. */
  @Test
  void handlersAreDeployedInTheirOrderOnceTheNodeHasStarted() {
    node.started = Future.succeededFuture();
    Run run = run("--handler", First.class.getName(), "--handler", Broken.class.getName());

    assertThat(node.done).containsExactly("start", "deploy First", "stop");
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).contains("--handler " + Broken.class.getName() + ": its constructor failed: ", "why");
    assertThat(run.bytes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "NotPublic | must be public and not abstract",
    "Abstract | must be public and not abstract",
    "WithParameter | has no public constructor without parameters",
  })
  void aHandlerThatCannotBeMadeIsRefusedBeforeTheNodeStarts(String name, String message) {
    Run run = run("--handler", NodeCommandTest.class.getName() + "$" + name);

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).contains("$" + name + ": " + message).hasLineCount(1);
    assertThat(node.done).isEmpty();
  }

  /** Implements no interface whose methods it could answer. */
  public static final class Silent extends ServiceActor {}

  /** It would fail every call. */
  @Test
  void anActorOfNoServiceIsRefusedBeforeTheNodeStarts() {
    Run run = run("--actor", "room/*=" + Silent.class.getName());

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).contains("--actor room/*=", "implements 0 interfaces").hasLineCount(1);
    assertThat(node.done).isEmpty();
  }

  @Test
  void aMalformedAddressOrPatternIsRefusedBeforeTheNodeStarts() {
    Map.of("borough.carts=cart/*", "address:", "=cart/*", "address:", "carts=c*t", "pattern:", "carts=", "pattern:")
        .forEach((value, part) -> {
          Run run = run("--expose", value);

          assertThat(run.exitCode()).isEqualTo(1);
          assertThat(run.err()).contains("--expose " + value + ": " + part).hasLineCount(1);
        });
    assertThat(run("--expose", "carts").err()).contains("--expose", "carts");
    environment = Map.of("BOROUGH_EXPOSE", "carts=c*t");
    assertThat(run().err()).contains("--expose carts=c*t: pattern:");
    assertThat(node.done).isEmpty();
  }

  @Test
  void aVersionNeedsItsActorAndItsRange() {
    String actor = "room/*=" + CounterActor.class.getName();

    assertThat(run("--actor", actor, "--actor-version", "rooms/*=2").err()).contains("no --actor has the pattern");
    assertThat(run("--actor", actor, "--actor-version", "room/*=-1").err()).contains("room/*", "0 to 1000");
    assertThat(node.done).isEmpty();
  }

  @Test
  void actorsGetTheNumberOfInstancesThatTheFlagGives() {
    String actor = "room/*=" + CounterActor.class.getName();
    node.started = Future.succeededFuture();

    assertThat(run("--actor", actor, "--actor-instances", "0").err()).contains("--actor-instances", "1 to 1024");
    run("--actor", actor);
    run("--actor", actor, "--actor-instances", "4");

    assertThat(node.done).containsSubsequence("1 instances for room/*", "4 instances for room/*");
  }

  /** Is described by the gateway. */
  public interface Counter {
    Future<Long> add(long amount);
  }

  /** Is deployed by its class alone. */
  public static final class CounterActor extends ServiceActor implements Counter {
    @Override
    public Future<Long> add(long amount) {
      return Future.succeededFuture(amount);
    }
  }

  @Test
  void theActorOfAServiceNamesItsInterface() throws CommandException {
    assertThat(HandlerClass.loadActor("--actor", CounterActor.class.getName(), getClass().getClassLoader(), "")
        .service()).isEqualTo(Counter.class);
  }

  /** Returns no future. */
  public interface Greeter {
    String greet();
  }

  /** Could await in its method. */
  public static final class GreeterActor extends ServiceActor implements Greeter {
    @Override
    public String greet() {
      return "hello";
    }
  }

  @Test
  void anActorWithPlainResultsGetsVirtualThreads() throws CommandException {
    HandlerClass<PartitionActor> actor =
        HandlerClass.loadActor("--actor", GreeterActor.class.getName(), getClass().getClassLoader(), "");
    node.started = Future.succeededFuture();
    run("--actor", "room/*=" + GreeterActor.class.getName());

    assertThat(new ActorOptions(node.actorOptions).hasThreadingModel()).as("the node chooses").isFalse();
    assertThat(new Actors("room/*", actor, 1).havePlainResults()).isTrue();
  }

  /** Has no plain result, and so gets an event loop by default. */
  public static final class SilentActor extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return Future.succeededFuture();
    }
  }

  @Test
  void theFlagForVirtualThreadsSetsTheThreadingModel() {
    node.started = Future.succeededFuture();
    run("--virtual-threads", "--actor", "room/*=" + SilentActor.class.getName());

    assertThat(node.actorOptions.getThreadingModel()).isEqualTo(ThreadingModel.VIRTUAL_THREAD);
    assertThat(new ActorOptions(node.actorOptions).isConcurrentWhenBlocked()).isTrue();
  }

  /** A user's classes are in the user's jar, not beside the command. */
  @Test
  void aHandlerIsLoadedFromAFolderOfTheClassPath() throws Exception {
    Path source = Files.writeString(folder.resolve("Mine.java"), """
        public class Mine extends io.borough.RequestVerticle {
          protected io.vertx.core.Future<io.borough.Payload> handle(io.borough.Request request) {
            return null;
          }
        }
        """);
    Path classes = Files.createDirectory(folder.resolve("classes"));
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, System.err, "-proc:none",
        "-cp", System.getProperty("java.class.path"), "-d", classes.toString(), source.toString())).isZero();
    node.started = Future.succeededFuture();
    run("--classpath", folder + ":" + classes, "--handler", "Mine", "--handler", Broken.class.getName());

    assertThat(node.done).contains("deploy Mine");
  }

  @Test
  void aMissingClassOfALibraryIsNamed() throws IOException {
    Path parent = Files.writeString(folder.resolve("Base.java"), "package com.library; public class Base {}");
    Path child = Files.writeString(folder.resolve("Mine.java"), "class Mine extends com.library.Base {}");
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, System.err, "-proc:none", "-cp", folder.toString(),
        parent.toString(), child.toString())).isZero(); // the parent's class is not in its package's folder

    assertThat(run("--classpath", folder.toString(), "--actor", "run/*=Mine").err()).hasLineCount(1)
        .contains("--actor run/*=Mine", "com.library.Base is missing");
  }

  /** Has a constant that cannot be made. */
  public static final class Misdeclared extends ServiceActor {
    static final ValueDeclaration<Long> SUM = ValueDeclaration.of("no name", Long.class, 0L);
  }

  @Test
  void theFailureOfAConstantIsShown() {
    assertThat(run("--actor", "run/*=" + Misdeclared.class.getName()).err()).hasLineCount(1)
        .contains("a static initializer failed", "no name");
  }

  private Run run(String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Run.Builder builder = Run.with();
    environment.forEach(builder::variable);
    Console console = builder.console(out, err);
    String[] line = Stream.concat(Stream.of("node"), Stream.of(arguments)).toArray(String[]::new);
    NodeCommand command = new NodeCommand(console, given -> {
      options = given;
      return node;
    });
    int exitCode = BoroughCommand.execute(console, new CommandLine(new Root()).addSubcommand(command), line);
    return new Run(exitCode, out.toByteArray(), err.toString(UTF_8));
  }

  private Path config(String json) throws IOException {
    return Files.writeString(folder.resolve("node.json"), json);
  }

  @CommandLine.Command(name = "borough")
  private static final class Root { }

  /** A handler that can be deployed. */
  public static class First extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture();
    }
  }

  /** A handler whose constructor fails. */
  public static final class Broken extends First {
    /** Fails. */
    public Broken() {
      throw new IllegalStateException("why");
    }
  }

  /** A handler that cannot be made. */
  public abstract static class Abstract extends First { }

  /** A handler that nobody knows how to make. */
  public static final class WithParameter extends First {
    /** Wants more than there is. */
    public WithParameter(String more) { }
  }

  static final class NotPublic extends First { }

  @Test
  void aHandlerMayHaveAPattern() {
    node.started = Future.succeededFuture();
    run("--handler", "kind=img/*=" + First.class.getName(), "--handler", Broken.class.getName());

    assertThat(node.done).containsExactly("start", "for kind=img/*", "deploy First", "stop");
  }
}
