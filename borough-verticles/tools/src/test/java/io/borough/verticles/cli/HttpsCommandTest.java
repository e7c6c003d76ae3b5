package io.borough.verticles.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.options.SecurityOptions;
import io.borough.testing.Certificates;
import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command and a gateway that speaks HTTPS. */
@UnitTest
class HttpsCommandTest {
  @TempDir
  private static Path folder;

  private static Certificates authority;
  private static SecurityOptions client;
  private static GatewayStub gateway;

  @BeforeAll
  static void start() throws IOException {
    authority = new Certificates(folder.resolve("pem"));
    client = authority.issue("client");
    gateway = new GatewayStub(authority.issue("server")).answering(200, "[]");
  }

  @AfterAll
  static void stop() {
    gateway.close();
  }

  @Test
  void flagsGiveItCertificatesAndTheToken() throws IOException {
    Path token = Files.writeString(folder.resolve("token"), "\uFEFFs3cret\r\n");
    Run run = Run.of("nodes", "--url", gateway.url(), "--ca", client.getTrustPath(), "--cert", client.getCertPath(),
        "--key", client.getKeyPath(), "--token-file", token.toString());
    assertThat(run.err()).isEmpty();
    assertThat(run.exitCode()).isZero();
    assertThat(gateway.last().headers().get("Authorization")).isEqualTo("Bearer s3cret");
  }

  @Test
  void soDoVariables() throws IOException {
    Path token = Files.writeString(folder.resolve("other"), "0ther");
    Run run = Run.with().variable("BOROUGH_URL", gateway.url()).variable("BOROUGH_CA", client.getTrustPath())
        .variable("BOROUGH_CERT", client.getCertPath()).variable("BOROUGH_KEY", client.getKeyPath())
        .variable("BOROUGH_TOKEN_FILE", token.toString()).run("nodes");
    assertThat(run.err()).isEmpty();
    assertThat(gateway.last().headers().get("Authorization")).isEqualTo("Bearer 0ther");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void filesMayBeSavedAsOnWindows(String encoding) throws IOException {
    Path token = Files.writeString(folder.resolve("commented"), "# for the shop\n\ns3cret  \n");
    Run run = Run.of("nodes", "--url", gateway.url(), "--token-file", saved(token.toString(), encoding),
        "--ca", saved(client.getTrustPath(), encoding), "--cert", saved(client.getCertPath(), encoding),
        "--key", saved(client.getKeyPath(), encoding));
    assertThat(run.err()).isEmpty();
    assertThat(gateway.last().headers().get("Authorization")).isEqualTo("Bearer s3cret");
  }

  private static String saved(String file, String encoding) throws IOException {
    String text = "\ufeff" + Files.readString(Path.of(file)).replace("\n", "\r\n");
    return Files.writeString(Path.of(file + encoding), text, Charset.forName(encoding)).toString();
  }

  @Test
  @EnabledIf("io.borough.verticles.kit.Ipv6#isHere")
  void aGatewayIsReachedAtAnIpv6AddressWithAndWithoutTls() {
    assertThat(Run.of("ca", "init", "--ca", folder + "/ca").err()).isEmpty();
    assertThat(Run.of("ca", "issue", "--ca", folder + "/ca", "--name", "n", "--to", folder + "/n",
        "--host", "localhost, [::1]").err()).isEmpty();
    SecurityOptions own = new SecurityOptions().setCertPath(folder + "/n/cert.pem").setKeyPath(folder + "/n/key.pem")
        .setTrustPath(folder + "/n/ca.pem");
    try (GatewayStub plain = new GatewayStub("::1"); GatewayStub secure = new GatewayStub("::1", own)) {
      for (GatewayStub each : List.of(plain, secure)) {
        each.answering(200, "value");
        Run run = Run.of("get", "p", "k", "--url", each.url(), "--ca", own.getTrustPath(), "--cert", own.getCertPath(),
            "--key", own.getKeyPath());
        assertThat(run.err().strip()).isEqualTo(each == secure ? ""
            : "borough get: warning: --ca, --cert, --key: not used, because --url is not https");
        assertThat(run.out()).isEqualTo("value");
        assertThat(each.url()).endsWith("://" + each.last().headers().get("Host"));
      }
    }
  }

  @Test
  @EnabledIf("io.borough.verticles.kit.Ipv6#isHere")
  void aValueIsReadFromAnIpv6Address() {
    try (GatewayStub plain = new GatewayStub("::1").answering(200, "value")) {
      assertThat(Run.of("get", "p", "k", "--url", plain.url())).extracting(Run::err, Run::out)
          .containsExactly("", "value");
    }
  }

  @Test
  void theCommandReadsTheKeysThatANodeReads() throws IOException {
    SecurityOptions edwards = authority.issuing("Ed25519").issue("edwards");
    Run run = Run.of("nodes", "--url", gateway.url(), "--ca", edwards.getTrustPath(), "--cert", edwards.getCertPath(),
        "--key", edwards.getKeyPath());
    assertThat(run.err()).isEmpty();
    assertThat(run.exitCode()).isZero();
    assertThat(Run.of("nodes", "--url", gateway.url(), "--cert", client.getCertPath(), "--key", edwards.getKeyPath())
        .err()).contains("--key: " + edwards.getKeyPath()).hasLineCount(1);
  }

  @Test
  void whatIsMissingIsNamed() throws IOException {
    assertThat(Run.of("nodes", "--url", gateway.url()).err()).contains("TLS", "--ca").hasLineCount(1);
    assertThat(Run.of("nodes", "--url", gateway.url(), "--ca", "/none").err()).contains("--ca: /none").hasLineCount(1);
    assertThat(Run.of("nodes", "--url", gateway.url(), "--cert", "/none").err()).contains("--cert and --key");
    Path two = Files.writeString(folder.resolve("two"), "s3cret\nsecond");
    assertThat(Run.of("nodes", "--url", gateway.url(), "--token-file", two.toString()).err())
        .contains("--token-file: " + two).doesNotContain("s3cret").hasLineCount(1);
  }
}
