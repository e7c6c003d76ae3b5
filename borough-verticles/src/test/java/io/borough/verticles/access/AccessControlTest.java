package io.borough.verticles.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Principal;
import io.borough.impl.async.Ticker;
import io.borough.impl.security.CertificateIdentity;
import io.borough.options.SecurityOptions;
import io.borough.testing.UnitTest;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@UnitTest
class AccessControlTest {
  private static final String HASH = "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"; // of "test"

  @TempDir
  private Path folder;

  private AccessControl open(String content) throws IOException {
    Path file = folder.resolve("tokens");
    Files.writeString(file, content);
    return new AccessControl(null, new SecurityOptions().setTokensPath(file.toString()), false, Ticker.SYSTEM);
  }

  private static String nameOf(AccessControl access, String token) {
    Grant grant = access.grantOf("Bearer " + token, null).result();
    return grant == null ? null : grant.name();
  }

  /** The format of the file: tokens that people have must stay valid. */
  @Test
  void aLineOfTheFileIsLikeThis() throws IOException {
    AccessControl access = open("# tokens\n\n{\"name\":\"shop\",\"roles\":[\"writer\",\"caller\"],\"prefixes\":"
        + "[\"cart/\"],\"sha256\":\"" + HASH + "\"}\r\n");
    assertThat(access.grantOf("Bearer test", null).result())
        .isEqualTo(new Grant("shop", EnumSet.of(AccessRole.WRITER, AccessRole.CALLER), List.of("cart/")));
    assertThat(Tokens.line("test", new Grant("a", EnumSet.of(AccessRole.READER), List.of())))
        .isEqualTo("{\"name\":\"a\",\"roles\":[\"reader\"],\"sha256\":\"" + HASH + "\"}");
  }

  /** With the last of two lists, the token would open every partition. */
  @Test
  void aFieldThatIsGivenTwiceIsRefusedByName() {
    assertThatThrownBy(() -> open("{\"name\":\"a\",\"roles\":[\"reader\"],\"prefixes\":[\"p\"],\"prefixes\":[],"
        + "\"sha256\":\"" + HASH + "\"}")).hasMessageContaining("line 1: prefixes: is given twice");
  }

  @Test
  void aTokensFileInAnotherEncodingIsRefusedWithItsCause() throws IOException {
    Path file = folder.resolve("tokens");
    SecurityOptions security = new SecurityOptions().setTokensPath(file.toString());
    String line = "# %s\n{\"name\":\"a\",\"roles\":[\"reader\"],\"prefixes\":[\"%s\"],\"sha256\":\"" + HASH + "\"}";
    Files.writeString(file, line.formatted("cafe", "cafe"), StandardCharsets.ISO_8859_1);
    assertThat(nameOf(new AccessControl(null, security, false, Ticker.SYSTEM), "test")).isNotNull();
    Files.writeString(file, line.formatted("cafe", "café"), StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> AccessControl.check(security)).hasMessageContainingAll("line 2", "not UTF-8");
    Files.writeString(file, line.formatted("café", "cafe"), StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> AccessControl.check(security)).hasMessageContainingAll("line 1", "not UTF-8");
    Files.writeString(file, line.formatted("café", "cafe"), StandardCharsets.UTF_16LE);
    assertThatThrownBy(() -> AccessControl.check(security)).hasMessageContaining("UTF-16 with a byte order mark");
  }

  @Test
  void aKeySetMayHaveAByteOrderMark() throws IOException {
    String keys = "\ufeff{\"keys\":[{\"kty\":\"oct\",\"alg\":\"HS256\",\"k\":\"" + "a".repeat(43) + "\"}]}";
    Path file = Files.writeString(folder.resolve("keys"), keys, StandardCharsets.UTF_16LE);
    assertThatCode(() -> AccessControl.check(new SecurityOptions().setJwtKeys(file.toString())))
        .doesNotThrowAnyException();
  }

  /** Its name could be the subject of a JSON web token. */
  @Test
  void besideJsonWebTokensACertificateWithoutALineOpensNothing() throws IOException {
    Path keys = Files.writeString(folder.resolve("keys"),
        "{\"keys\":[{\"kty\":\"oct\",\"alg\":\"HS256\",\"k\":\"" + "a".repeat(43) + "\"}]}");
    AccessControl access =
        new AccessControl(null, new SecurityOptions().setJwtKeys(keys.toString()), true, Ticker.SYSTEM);

    assertThat(access.grantOf(null, new CertificateIdentity(false, "reports", List.of())).result().roles())
        .isEmpty();
  }

  /** A misspelt line must not let somebody in further than it says. */
  @ParameterizedTest
  @ValueSource(strings = {
      "secret", "[]", "{}", "{'name':'secret','roles':['reader']}", "{'name':'secret','sha256':'HASH'}",
      "{'name':'secret','roles':[],'sha256':'HASH'}", "{'name':'secret','roles':'reader','sha256':'HASH'}",
      "{'name':'secret','roles':['secret'],'sha256':'HASH'}", "{'roles':['reader'],'sha256':'HASH'}",
      "{'name':'secret','roles':['reader'],'sha256':'secret'}", "{'name':1,'roles':['reader'],'sha256':'HASH'}",
      "{'name':'secret','roles':['reader'],'prefix':['p'],'sha256':'HASH'}",
      "{'name':'secret','roles':['reader'],'prefixes':[''],'sha256':'HASH'}",
      "{'name':'secret','roles':['reader'],'prefixes':null,'sha256':'HASH'}",
      "{'name':'secret','roles':['operator'],'prefixes':['p'],'sha256':'HASH'}",
      "{'name':'secret','roles':['reader'],'sha256':'HASH','certificate':'a'}"
  })
  void aMalformedLineIsRefusedByNumberAndNotShown(String line) {
    assertThatThrownBy(() -> open("#\n" + line.replace('\'', '"').replace("HASH", HASH)))
        .hasMessageStartingWith("security.tokensPath: ").hasMessageContaining("line 2")
        .hasMessageNotContaining("secret").hasMessageNotContaining(HASH);
  }

  @Test
  void aChangedFileCountsAtTheSecondLookAndABrokenOneNever() throws IOException {
    Path file = folder.resolve("tokens");
    String first = Tokens.create();
    Tokens.append(file, Tokens.line(first, new Grant("first", EnumSet.of(AccessRole.READER), List.of())));
    String before = Files.readString(file);
    AccessControl access = open(before.strip()); // without a line break at the end, as editors leave files
    String second = Tokens.create();
    Tokens.append(file, Tokens.line(second, new Grant("second", EnumSet.of(AccessRole.READER), List.of())));
    access.reload();
    assertThat(nameOf(access, second)).as("it may be half written").isNull();
    access.reload();
    assertThat(nameOf(access, second)).isEqualTo("second");
    assertThat(nameOf(access, first)).isEqualTo("first");

    for (String broken : new String[] {before + "{", null}) {
      if (broken == null) {
        Files.delete(file);
      } else {
        Files.writeString(file, broken);
      }
      access.reload();
      access.reload();
      assertThat(nameOf(access, second)).as("as before").isEqualTo("second");
    }
    Files.writeString(file, "");
    access.reload();
    access.reload();
    assertThat(nameOf(access, first)).as("an empty file opens nothing").isNull();
    assertThat(access.grantOf(null, null).result()).isNull();
  }

  @Test
  void theTokenForEverythingStaysValidBesideTheFile() throws IOException {
    Path file = Files.writeString(folder.resolve("tokens"), "");
    AccessControl access = new AccessControl(null,
        new SecurityOptions().setTokensPath(file.toString()).setHttpToken("all"), false, Ticker.SYSTEM);
    assertThat(access.grantOf("Bearer all", null).result().allows(Permission.OPERATE, null)).isTrue();
    assertThat(access.grantOf("Bearer al", null).result()).isNull();
  }

  @Test
  void aFileThatIsMissingAtTheStartIsRefused() {
    assertThatThrownBy(() -> new AccessControl(null, new SecurityOptions().setTokensPath("/none/here"), false,
        Ticker.SYSTEM))
        .hasMessageStartingWith("security.tokensPath: /none/here");
  }

  @Test
  void anEditThatWouldBreakTheFileIsNotMade() throws IOException {
    Path file = Files.writeString(folder.resolve("tokens"), "not a token\n");
    assertThatIllegalArgumentException().isThrownBy(() -> Tokens.append(file, Tokens.line(Tokens.create(),
        new Grant("a", EnumSet.of(AccessRole.READER), List.of())))).withMessageStartingWith("line 1");
    assertThat(file).hasContent("not a token\n");
  }

  @Test
  void aCertificateNamesAPrincipalAndAnOpenGatewayNone() {
    CertificateIdentity reports = new CertificateIdentity(false, "reports", List.of());
    AccessControl closed = new AccessControl(null, new SecurityOptions(), true, Ticker.SYSTEM);
    AccessControl open = new AccessControl(null, new SecurityOptions(), false, Ticker.SYSTEM);
    assertThat(closed.grantOf(null, reports).result().principal()).isEqualTo(Principal.of("reports"));
    assertThat(open.grantOf("Bearer ada", null).result().principal()).isNull();
  }

  /** Certificates close the other ports, so that whoever has set them believes the node to be closed. */
  @Test
  void aPlainGatewayBeyondLoopbackNeedsTokensOrTheWordInsecure() throws IOException {
    InetAddress reached = InetAddress.getByName("192.0.2.1");
    assertThatThrownBy(() -> AccessControl.requireFor(reached, new SecurityOptions().setHttpTls(false)))
        .hasMessageContaining("security.httpTls");
    AccessControl.requireFor(InetAddress.getLoopbackAddress(), new SecurityOptions().setHttpTls(false));
    AccessControl.requireFor(reached, new SecurityOptions().setHttpTls(false).setInsecure(true));
    AccessControl.requireFor(reached, new SecurityOptions().setHttpTls(false).setHttpToken("a".repeat(32)));
  }
}
