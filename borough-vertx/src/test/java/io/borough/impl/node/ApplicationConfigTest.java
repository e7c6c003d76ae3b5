package io.borough.impl.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@UnitTest
class ApplicationConfigTest {
  private static BoroughOptions read(String json) {
    return ApplicationConfig.read(new JsonObject(json.replace('\'', '"')));
  }

  private static List<String> warnings(JsonObject config) {
    List<String> warnings = new ArrayList<>();
    ApplicationConfig.read(config, warnings::add);
    return warnings;
  }

  @Test
  void everyOptionBesideTheObjectIsNamedWithItsGroupAndWithoutIt() {
    ApplicationConfig.flatten(new BoroughOptions().toJson()).forEach((option, value) -> {
      String[] names = option.split("\\.");
      JsonObject alone = JsonObject.of(names[names.length - 1], value);
      for (JsonObject slip : List.of(alone, names.length == 1 ? alone : JsonObject.of(names[0], alone))) {
        assertThat(warnings(slip.copy().put("borough", JsonObject.of("dataDir", "data")))).as(slip.encode())
            .singleElement().asString().contains("stands outside");
      }
    });
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
      "{'borough': {}, 'tokensPath': 'a'} | move it to borough.security.tokensPath",
      "{'borough': {'shards': 1}, 'shards': 2} | move it to borough.shards",
      "{'borough': {}, 'raft': {'shards': 2}} | move it to borough.shards",
      "{'borough': {}, 'web': {'security': {'tokensPath': 'a'}}} | move it to borough.security.tokensPath",
      "{'BOROUGH_PORT': 1, 'web': {'borough': {'dataDir': 'a'}}} | move it to borough.dataDir",
      "{'BOROUGH_PORT': 1, 'Borough': {'dataDir': 'a'}} | move it to borough.dataDir",
      "{'tokensPath': 'a', 'BOROUGH_PORT': 1} | move it to borough.security.tokensPath",
      "{'borough': {'securty': {}}} | borough.securty: there is no such option",
      "{'borough': {}, 'handler': ['a.B']} | handlers",
      "{'BOROUGH_HTTP_TOKEN': 'a', 'BOROUGH_SECURITY_HTTP_TOKEN': 'b'} | BOROUGH_HTTP_TOKEN: is not used"})
  void whatMayBeASlipIsNamed(String json, String words) {
    assertThat(warnings(new JsonObject(json.replace('\'', '"')))).singleElement().asString().contains(words);
  }

  @Test
  void theKeysOfTheApplicationCauseNoWarning() {
    assertThat(warnings(JsonObject.of("borough", JsonObject.of("port", 1, "raft", JsonObject.of()), "port", 2,
        "db", JsonObject.of("host", "a"), "http.port", 3, "HOST", "a", "security", JsonObject.of("realm", "a"),
        "pages", Map.of(404, new Object())))).isEmpty();
  }

  @Test
  void theKeysThatOptionsFromAConstructorHideAreFound() {
    JsonObject config = JsonObject.of("shards", 5, "port", 1, "borough.zone", "a", "BOROUGH_HTTP_TOKEN", "a",
        "security", JsonObject.of("tokensPath", "a"), "raft", JsonObject.of("fsync", true));
    assertThat(ApplicationConfig.keysThatDifferFrom(new BoroughOptions().setShards(5), config))
        .containsExactlyInAnyOrder("borough.zone", "BOROUGH_HTTP_TOKEN", "security");
  }

  @Test
  void theKeysOfTheApplicationAreNotTheNodes() {
    BoroughOptions options = read("{'port': 8080, 'PATH': '/bin', 'borough': {'shards': 5}}");
    assertThat(options.toJson()).isEqualTo(new BoroughOptions().setShards(5).toJson());
    assertThat(read("{'port': 8080, 'host': 'a', 'BOROUGH_SHARDS': 5}").toJson()).isEqualTo(options.toJson());
    assertThat(read("{'base': '/api', 'borough': {'shards': 5}}").toJson()).isEqualTo(options.toJson());
    assertThat(read("{}").toJson()).isEqualTo(new BoroughOptions().toJson());
  }

  @Test
  void onlyAConfigurationThatNamesTheOptionFixesTheNumberOfRequests() {
    assertThat(read("{'borough': {'shards': 5}, 'BOROUGH_PORT': 3}").hasMaxRequestsInFlight()).isFalse();
    assertThat(read("{'borough': {'maxRequestsInFlight': 1024}}").hasMaxRequestsInFlight()).isTrue();
  }

  @Test
  void anObjectOfOptionsAloneIsReadAsItIs() {
    assertThat(read("{'port': 7001, 'raft': {'fsync': false}}").getPort()).isEqualTo(7001);
  }

  @Test
  void aVariableReplacesAPropertyAndThatReplacesTheObject() {
    BoroughOptions options = read("{'BOROUGH_PORT': 3, 'borough.port': 2, 'borough.shards': 2, 'BOROUGH_ZONE': '',"
        + " 'borough.raft.fsync': true, 'borough': {'port': 1, 'shards': 1, 'zone': 'a', 'raft': {'fsync': false}}}");
    assertThat(options.getPort()).isEqualTo(3);
    assertThat(options.getShards()).isEqualTo(2);
    assertThat(options.getZone()).isEqualTo("a");
    assertThat(options.getRaft().isFsync()).isTrue();
  }

  @Test
  void valuesWhoseTypeWasGuessedOrLostAreRead() {
    BoroughOptions options = read("{'BOROUGH_BASE': 'a:1, b:2', 'BOROUGH_ZONE': 7, 'BOROUGH_SHARDS': '4',"
        + " 'BOROUGH_INSECURE': 'true', 'borough.startTimeoutMs': '90s', 'BOROUGH_PORT': 'tcp://127.0.0.1:1'}");
    assertThat(options.getBase()).containsExactly("a:1", "b:2");
    assertThat(options.getZone()).isEqualTo("7");
    assertThat(options.getShards()).isEqualTo(4);
    assertThat(options.getSecurity().isInsecure()).isTrue();
    assertThat(options.getStartTimeoutMs()).isEqualTo(90_000);
    assertThat(options.getPort()).isZero();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
      "{'borough': {'prot': 1}} | prot: there is no such option",
      "{'borough.prot': 1} | prot: there is no such option",
      "{'borough': 'x'} | borough: must be an object",
      "{'BOROUGH_PORT': 'high'} | port: must be a whole number",
      "{'BOROUGH_ZONE': 1.10} | zone: must be text",
      "{'borough': {'raft.fsync': true, 'raft': {'fsync': false}}} | raft.fsync: is given twice",
      "{'port': 8080, 'PATH': '/bin'} | into its object",
      "{'PATH': '/bin', 'http.port': 1} | into its object",
      "{'dataDir': 'data', 'BOROUGH_PORT': 1} | Set borough.dataDir",
      "{'base': ['a:1'], 'BOROUGH_DATA_DIR': 'data'} | Set borough.base",
      "{'raft': {'fsync': false}, 'borough.port': 1} | Set borough.raft.fsync"})
  void whatIsWrongOrAmbiguousIsRefused(String json, String words) {
    assertThatThrownBy(() -> read(json)).hasMessageContaining(words).isInstanceOfSatisfying(BoroughException.class,
        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.INVALID_OPTION));
  }
}
