package io.borough.impl.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.json.JsonObject;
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

  @Test
  void everyOptionBesideTheObjectIsRefusedWithItsGroupAndWithoutIt() {
    ApplicationConfig.flatten(new BoroughOptions().toJson()).forEach((option, value) -> {
      String[] names = option.split("\\.");
      JsonObject alone = JsonObject.of(names[names.length - 1], value);
      for (JsonObject slip : List.of(alone, names.length == 1 ? alone : JsonObject.of(names[0], alone))) {
        if (!List.of("host", "port").contains(option)) {
          assertThatThrownBy(() -> ApplicationConfig.read(slip.copy().put("borough", JsonObject.of())), slip.encode())
              .hasMessageContainingAll("stands outside", "borough." + option);
        }
      }
    });
  }

  @Test
  void theKeysOfTheApplicationAreNotTheNodes() {
    JsonObject security = JsonObject.of("insecure", true);
    JsonObject own = JsonObject.of("shards", 5, "security", security);
    BoroughOptions options = ApplicationConfig.read(JsonObject.of("borough", own, "port", 2, "http.port", 3,
        "db", JsonObject.of("host", "a"), "HOST", "a", "security", JsonObject.of("realm", "a"),
        "pages", Map.of(404, new Object()), "bus", JsonObject.of("port", 4, "security", security)));

    assertThat(options.toJson()).isEqualTo(new BoroughOptions(own).toJson());
  }

  @Test
  void anObjectOfTheApplicationMayBeNamedAsAnOptionOrAsAGroup() {
    assertThat(read("{'borough': {'dataDir': 'd'}, 'tracing': {'transport': 'grpc'}, 'security': {'role': 'admin'},"
        + " 'storage': {'zone': 'eu', 'dataDir': '/uploads'}}").toJson())
        .isEqualTo(new BoroughOptions().setDataDir("d").toJson());
  }

  @Test
  void theKeysOfAPropertiesFileNeedNoObjectButASystemPropertyAloneDoes() {
    assertThat(read("{'borough.dataDir': 'd', 'borough.port': 7001, 'http.port': 1}").toJson())
        .isEqualTo(new BoroughOptions().setDataDir("d").setPort(7001).toJson());
    System.setProperty("borough.zone", "a");
    try {
      assertThatThrownBy(() -> read("{'borough.zone': 'a'}")).hasMessageContaining("has no object");
    } finally {
      System.clearProperty("borough.zone");
    }
  }

  @Test
  void optionsOfAConstructorMustHaveTheProtectionThatTheProcessWasGiven() {
    BoroughOptions options = new BoroughOptions();
    System.setProperty("borough.security.jwtAudience", "shop");
    try {
      assertThatThrownBy(() -> ApplicationConfig.requireAgreement(options, JsonObject.of()))
          .hasMessageContaining("borough.security.jwtAudience: is set");
      options.getSecurity().setJwtAudience("shop");
      ApplicationConfig.requireAgreement(options, JsonObject.of());
    } finally {
      System.clearProperty("borough.security.jwtAudience");
    }
  }

  @Test
  void theVariablesOfKubernetesAndOfCommandsChangeNothing() {
    assertThat(read("{'borough': {}, 'BOROUGH_SERVICE_HOST': 'a', 'BOROUGH_NODES_PORT': 'tcp://a:1',"
        + " 'BOROUGH_PORT_8080_TCP_PORT': 8080, 'BOROUGH_URL': 'a', 'BOROUGH_TOKEN': 'a', 'BOROUGH_BUS_PORT': '',"
        + " 'borough.quietLibraries': 'true'}").toJson()).isEqualTo(new BoroughOptions().toJson());
  }

  @Test
  void aKeyWithoutAValueReplacesNoToken() {
    assertThat(read("{'borough': {'security': {'httpToken': 'a'}}, 'borough.security.httpToken': null}")
        .getSecurity().getHttpToken()).isEqualTo("a");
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
    BoroughOptions options = read("{'borough': {}, 'BOROUGH_BASE': 'a:1, b:2', 'BOROUGH_ZONE': 7,"
        + " 'BOROUGH_SHARDS': '4',"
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
      "{'borough': {}, 'borough.prot': 1} | prot: there is no such option",
      "{'borough': {'securty': {}}} | securty: there is no such option",
      "{'borough': {'raft': {'fsinc': null}}} | raft.fsinc: there is no such option",
      "{'borough': 'x'} | borough: must be an object",
      "{'borough': {}, 'BOROUGH_PORT': 'high'} | port: must be a whole number",
      "{'borough': {}, 'BOROUGH_ZONE': 1.10} | zone: must be text",
      "{'borough': {'raft.fsync': true, 'raft': {'fsync': false}}} | raft.fsync: is given twice",
      "{'port': 8080, 'PATH': '/bin'} | into its object",
      "{'PATH': '/bin', 'http.port': 1} | into its object",
      "{} | has no object",
      "{'BOROUGH_PORT': 1, 'PATH': '/bin'} | has no object",
      "{'borugh': {'dataDir': 'a'}, 'BOROUGH_PORT': 1} | has no object",
      "{'borough': {}, 'security': {'httpToken': 's3cret'}} | move it to borough.security.httpToken",
      "{'borough': {'shards': 1}, 'shards': 2} | move it to borough.shards",
      "{'borough': {}, 'raft': {'httpToken': 's3cret'}} | move it to borough.security.httpToken",
      "{'borough': {}, 'web': {'security': {'tokensPath': 'a'}}} | move it to borough.security.tokensPath",
      "{'borough': {}, 'web': {'borough': {'dataDir': 'a'}}} | move it to borough.dataDir",
      "{'borough': {}, 'Borough': {'dataDir': 'a'}} | move it to borough.dataDir",
      "{'borough': {}, 'handler': ['a.B']} | handlers",
      "{'borough': {}, 'BOROUGH_HTTP_TOKEN': 's3cret', 'BOROUGH_SECURITY_HTTP_TOKEN': 'b'} | different values",
      "{'borough': {}, 'BOROUGH_HTTP_TOKN': 's3cret'} | BOROUGH_HTTP_TOKN: there is no such option",
      "{'borough': {}, 'borough_http_token': 's3cret'} | borough_http_token: there is no such option",
      "{'borough': {}, 'BOROUGH_TOKENS': 'file'} | BOROUGH_TOKENS: there is no such option",
      "{'borough': {}, 'BOROUGH_HTTP_TOKEN': ''} | BOROUGH_HTTP_TOKEN: is empty",
      "{'borough': {}, 'BOROUGH_SECURITY_TOKENS_PATH': ' '} | BOROUGH_SECURITY_TOKENS_PATH: is empty",
      "{'borough': {}, 'borough.security.httpToken': ''} | borough.security.httpToken: is empty",
      "{'borough': {'httpPort': 0}, 'BOROUGH_TOKEN': 's3cret'} | BOROUGH_HTTP_TOKEN",
      "{'borough': {}, 'BOROUGH_YIELDING_UPLOADS': 'true'} | was deleted",
      "{'borough': {'sameInstance': true}} | was deleted"})
  void whatIsWrongOrAmbiguousIsRefused(String json, String words) {
    assertThatThrownBy(() -> read(json)).hasMessageContaining(words).hasMessageNotContaining("s3cret")
        .isInstanceOfSatisfying(BoroughException.class,
            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.INVALID_OPTION));
  }
}
