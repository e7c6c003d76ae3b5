package io.borough.verticles.cli.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.testing.UnitTest;
import io.borough.verticles.cli.BoroughCommand;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.Console;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The options that a node gets from its config file, its environment and its flags, as people write them. */
@UnitTest
class NodeSettingsTest {
  @TempDir
  private Path folder;

  private final Map<String, String> environment = new HashMap<>();
  private BoroughOptions options; // null when the command has refused

  /** Returns what the command says on stderr before it would create the node. */
  private String run(String... flags) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Run.Builder run = Run.with();
    environment.forEach(run::variable);
    Console console = run.console(new ByteArrayOutputStream(), err);
    options = null;
    BoroughCommand.execute(console, new CommandLine(new NodeCommand(console, given -> {
      options = given;
      throw new IllegalStateException("created");
    })), flags);
    return err.toString(UTF_8).replaceAll(".*created\\R", "");
  }

  private String runWith(byte[] config, String... flags) throws IOException {
    environment.put("BOROUGH_CONFIG", Files.write(folder.resolve("node.json"), config).toString());
    return run(flags);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
  void aConfigIsReadInAnyEncodingWithCommentsAndTrailingCommas(String encoding) throws IOException {
    String text = "# one\r\n{ // two\r\n\"zone\": \"zürich\", /* three */ \"base\": [\"a:1\",], \r\n}  \r\n";
    for (String mark : List.of("\ufeff", "")) {
      assertThat(runWith((mark + text).getBytes(Charset.forName(encoding)))).isEmpty();
      assertThat(options.toJson()).isEqualTo(new BoroughOptions().setZone("zürich").setBase(List.of("a:1")).toJson());
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {'security':{'httpToken':'s3cret'},'security':{'insecure':true}} | security: is given twice
      {'security':{'httpToken':'s3cret','httpToken':''}}               | security.httpToken: is given twice
      {'security':{'httpToken':s3cret}}                                | is not a JSON object: line 1
      {'shards':1} {'security':{'httpToken':'s3cret'}}                 | more follows
      {'zone':'zürich'}                                                | line 1 is not UTF-8
      {'dataDir':'~/data'}                                             | dataDir: "~/data" begins with ~
      {'security':{'httpToken':'${TOKEN}'}}                            | security.httpToken: is the name of a variable
      ` `                                                              | it is empty
      """)
  void aConfigThatCannotBeReadIsRefusedWithItsCause(String config, String message) throws IOException {
    assertThat(runWith(config.replace('\'', '"').getBytes(ISO_8859_1))).contains("--config", message)
        .doesNotContain("s3cret").hasLineCount(1);
    assertThat(options).isNull();
  }

  @Test
  void typographicQuotesAreNotTakenForAnotherEncoding() throws IOException {
    assertThat(runWith("{\"zone\": \u201ca\u201d}".getBytes(UTF_8))).contains("is not a JSON object: line 1");
  }

  @Test
  void aKeyMayBeRepeatedWithTheSameValue() throws IOException {
    assertThat(runWith("{\"shards\":5,\"shards\":5}".getBytes(UTF_8))).isEmpty();
    assertThat(options.getShards()).isEqualTo(5);
  }

  @Test
  void listsOfFlagsMayHaveBlanks() {
    assertThat(run("--base", " a:1, b:2 , [::1]:3,", "--http-hosts", "a, b")).isEmpty();

    assertThat(options.getBase()).containsExactly("a:1", "b:2", "[::1]:3");
    assertThat(options.getHttpHosts()).containsExactly("a", "b");
  }

  @Test
  void everyOptionHasAVariable() {
    JsonObject expected = new BoroughOptions().toJson();
    changeEveryOption("BOROUGH_", expected);

    assertThat(run()).isEmpty();
    assertThat(options.toJson()).isEqualTo(new BoroughOptions(expected).toJson());
  }

  private void changeEveryOption(String prefix, JsonObject json) {
    for (String name : List.copyOf(json.fieldNames())) {
      String variable = prefix + name.replaceAll("([A-Z])", "_$1").toUpperCase(Locale.ROOT);
      Object initial = json.getValue(name);
      if (initial instanceof JsonObject nested) {
        changeEveryOption(variable + "_", nested);
        continue;
      }
      Object value = switch (name) {
        case "role" -> initial;
        case "transport" -> "SOCKETS";
        case "schemaCheck" -> "WARN";
        case "pollMs" -> 100; // its default is its maximum
        case "base", "httpHosts", "nodeNames" -> List.of("a:1", "b:2");
        case "httpCors" -> List.of("https://a", "https://b");
        default -> initial instanceof Number number ? (Object) (number.longValue() + 1)
            : initial instanceof Boolean flag ? !flag : "other";
      };
      json.put(name, value);
      environment.put(variable, value.toString().replaceAll("[\\[\\]]", ""));
    }
  }

  /** Secrets and files of variables often end their values with a line break. */
  @Test
  void variablesHaveShortNamesUnitsAndLineEnds() {
    environment.putAll(Map.of("BOROUGH_HTTP_TOKEN", "s3cret\n", "BOROUGH_DATA_DIR", "/srv/d",
        "BOROUGH_INSECURE", "TRUE\r", "BOROUGH_REQUEST_TIMEOUT_MS", "30s", "BOROUGH_RAFT_SEGMENT_BYTES", "64MiB",
        "BOROUGH_PORT", "7001\r", "BOROUGH_TRANSPORT", "sockets ", "BOROUGH_ZONE", "a \r"));
    BoroughOptions expected = new BoroughOptions().setDataDir("/srv/d").setRequestTimeoutMs(30_000).setPort(7001)
        .setTransport(Transport.SOCKETS).setZone("a");
    expected.getSecurity().setHttpToken("s3cret").setInsecure(true);
    expected.getRaft().setSegmentBytes(64 << 20);

    assertThat(run()).isEmpty();
    assertThat(options.toJson()).isEqualTo(expected.toJson());
  }

  @Test
  void aFlagWinsOverAVariableAndThatOverTheFile() throws IOException {
    environment.putAll(Map.of("BOROUGH_DATA_DIR", "variable", "BOROUGH_DATA", "other", "BOROUGH_CLUSTER_NAME", "v",
        "BOROUGH_RAFT_AUDIT_MS", "200"));
    byte[] config = "{\"dataDir\":\"file\",\"clusterName\":\"f\",\"raft.auditMs\":300,\"raft.fsync\":false}"
        .getBytes(UTF_8);

    assertThat(runWith(config, "--data", "flag")).isEmpty();
    assertThat(options.getDataDir()).isEqualTo("flag");
    assertThat(options.getClusterName()).isEqualTo("v");
    assertThat(options.getRaft().getAuditMs()).isEqualTo(200);
    assertThat(options.getRaft().isFsync()).isFalse();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      DATA=a,DATA_DIR=b                       | BOROUGH_DATA_DIR and BOROUGH_DATA give dataDir different values
      HTTP_TOKEN=s3cret,SECURITY_HTTP_TOKEN=b | BOROUGH_SECURITY_HTTP_TOKEN and BOROUGH_HTTP_TOKEN give
      CERTIFICATES=a,KEY_PATH=b               | BOROUGH_KEY_PATH and BOROUGH_CERTIFICATES give
      RAFT_FSYNC=nope                         | BOROUGH_RAFT_FSYNC: raft.fsync: must be true or false
      DATA=~/data                             | begins with ~
      DATA=${NOT_SET}/d                       | BOROUGH_DATA: ${NOT_SET} is not set
      TOKENS=${NOT_SET}                       | BOROUGH_TOKENS: ${NOT_SET} is not set
      DATA_DIR=${HOME}/d                      | ${HOME} is not replaced
      CERTIFICATES=~/a                        | begins with ~
      YIELDING_UPLOADS=true                   | was deleted
      ROLE=client                             | a CLIENT node serves nothing
      """)
  void variablesThatCannotBeUsedAreNamed(String variables, String message) {
    for (String variable : variables.split(",")) {
      environment.put("BOROUGH_" + variable.split("=")[0], variable.split("=")[1]);
    }

    assertThat(run()).contains(message).doesNotContain("s3cret");
    assertThat(options).isNull();
  }

  /** The names are looked up in this process, of which a test can rely only on the system properties. */
  @Test
  void theVariableOfAFlagMayNameAnotherVariable() {
    environment.putAll(Map.of("BOROUGH_DATA", "${user.home}/d", "BOROUGH_ADVERTISED_HOST", "${os.arch}.borough",
        "BOROUGH_PORT", "${NOT_SET:-7001}"));

    assertThat(run()).isEmpty();
    assertThat(options.getDataDir()).isEqualTo(System.getProperty("user.home") + "/d");
    assertThat(options.getAdvertisedHost()).isEqualTo(System.getProperty("os.arch") + ".borough");
    assertThat(options.getPort()).isEqualTo(7001);
  }

  /** A node that has run with this variable has its data in the folder whose name ends with the line end. */
  @Test
  void theDataFolderIsNeverTrimmed() {
    for (String variable : List.of("BOROUGH_DATA", "BOROUGH_DATA_DIR")) {
      environment.clear();
      environment.put(variable, "/srv/d\r");

      assertThat(run()).contains("ends with a blank");
      assertThat(options).isNull();
    }
  }

  @Test
  void anUnknownVariableIsRefusedWithoutItsValue() {
    environment.putAll(Map.of("BOROUGH_HTTP_TOKN", "s3cret", "borough_zone", "z", "OTHER", "x"));

    assertThat(run()).contains("BOROUGH_HTTP_TOKN", "borough_zone").doesNotContain("s3cret", "OTHER").hasLineCount(1);
    assertThat(options).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"HTTP_TOKEN", "SECURITY_HTTP_TOKEN", "TOKENS", "TOKENS_PATH", "JWT_KEYS", "JWT_AUDIENCE",
      "CERTIFICATES", "CERT_PATH", "CONFIG"})
  void anEmptyVariableThatWouldProtectTheNodeIsRefused(String name) {
    for (String value : List.of("", " \n")) {
      environment.put("BOROUGH_" + name, value);

      assertThat(run("--http-port", "0")).contains("BOROUGH_" + name + ": is empty");
      assertThat(options).isNull();
    }
  }

  @Test
  void anEmptyFlagOfTheTokensIsRefused() {
    assertThat(run("--http-port", "0", "--tokens", "")).contains("--tokens", "is empty");
    assertThat(options).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"BOROUGH_TOKEN", "BOROUGH_TOKEN_FILE"})
  void theTokenOfCommandsIsRefusedBesideAnOpenGateway(String variable) {
    environment.put(variable, "s3cret");

    assertThat(run("--http-port", "0")).contains(variable, "BOROUGH_HTTP_TOKEN").doesNotContain("s3cret");
    assertThat(options).isNull();
    assertThat(run("--http-port", "0", "--tokens", "file")).isEmpty();
    assertThat(run()).isEmpty();
  }

  @Test
  void theFlagOfADeletedOptionSaysSo() {
    assertThat(run("--rehearse-migrations")).contains("was deleted");
  }

  @Test
  void variablesOfKubernetesServicesAndOfOtherCommandsChangeNothing() {
    environment.putAll(Map.of("BOROUGH_PORT", "tcp://10.96.0.7:8080", "BOROUGH_SERVICE_HOST", "10.96.0.7",
        "BOROUGH_SERVICE_PORT_HTTP", "8080", "BOROUGH_PORT_8080_TCP", "tcp://10.96.0.7:8080",
        "BOROUGH_PORT_8080_TCP_PROTO", "tcp", "BOROUGH_NODES_SERVICE_PORT", "7001",
        "BOROUGH_NODES_PORT", "tcp://[fd00::1]:7001", "BOROUGH_RAFT_PORT", "tcp://10.96.0.8:7003",
        "BOROUGH_ROLE", "reader,caller"));

    assertThat(run()).isEmpty();
    assertThat(options.toJson()).isEqualTo(new BoroughOptions().toJson());
  }
}
