package io.borough.verticles.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the names in {@code host} and {@code base} stand for. */
@UnitTest
class HostAddressTest {
  private static final Map<String, List<String>> KNOWN = Map.of(
      "own", List.of("127.0.0.1"),
      "both", List.of("::1", "127.0.0.2"),
      "six", List.of("::1"),
      "link", List.of("fe80::1"),
      "far", List.of("203.0.113.9"),
      "half", List.of("203.0.113.9", "127.0.0.3"),
      "all", List.of("10.0.0.3", "10.0.0.1", "fd00::1", "10.0.0.2"));

  private static List<InetAddress> find(String name) throws UnknownHostException {
    if (name.matches("[0-9.]+|.*:.*")) {
      return List.of(InetAddress.getByName(name));
    }
    if (!KNOWN.containsKey(name)) {
      throw new UnknownHostException(name);
    }
    List<InetAddress> found = new ArrayList<>();
    for (String address : KNOWN.get(name)) {
      found.add(InetAddress.getByName(address));
    }
    return found;
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1,127.0.0.1", "own,127.0.0.1", "both,127.0.0.2", "half,127.0.0.3"})
  void aHostIsAnAddressOfThisMachineAndOthersConnectToIt(String host, String address) {
    HostAddress found = of(host, "");
    assertThat(found.boundText()).isEqualTo(found.ipText()).isEqualTo(found.advertised()).isEqualTo(address);
  }

  @ParameterizedTest
  @CsvSource({"six,::1", "0:0::1,::1"})
  @EnabledIf("io.borough.verticles.kit.Ipv6#isHere")
  void theAddressMayBeOfIpv6(String host, String address) {
    aHostIsAnAddressOfThisMachineAndOthersConnectToIt(host, address);
  }

  private static HostAddress of(String host, String advertisedHost) {
    return HostAddress.of(new BoroughOptions().setHost(host).setAdvertisedHost(advertisedHost), HostAddressTest::find);
  }

  /** DNS may know a container's name later than the container starts, or still by the address of the last one. */
  @Test
  void ofAnAdvertisedNameNoAddressIsNeededWhereTheHostHasOne() {
    assertThat(of("127.0.0.2", "Nobody.").ipText()).isEqualTo("127.0.0.2");
    assertThat(of("127.0.0.2", "Nobody.").advertised()).isEqualTo("nobody");
    assertThat(of("127.0.0.2", "far").ipText()).isEqualTo("127.0.0.2");
  }

  @ParameterizedTest
  @CsvSource({
    "0.0.0.0,half,127.0.0.3", "0.0.0.0,far,203.0.113.9", "0.0.0.0,six,::1", "127.0.0.1,203.0.113.9,203.0.113.9"
  })
  void othersConnectToTheAdvertisedAddress(String host, String advertisedHost, String ip) {
    HostAddress found = of(host, advertisedHost);
    assertThat(found.ipText()).isEqualTo(ip);
    assertThat(found.boundText()).isEqualTo(host);
    assertThat(found.advertised()).isEqualTo(advertisedHost);
  }

  @ParameterizedTest
  @CsvSource({
    "nobody,'',host: nobody is not known",
    "link,'',host: link is no address that other machines can connect to",
    "far,'',host: far (203.0.113.9) is not an address of this machine",
    "203.0.113.9,'',host: 203.0.113.9 is not an address of this machine",
    "0.0.0.0,'',host: 0.0.0.0 stands for every address of this machine",
    "0.0.0.0,nobody,advertisedHost: nobody is not known",
    "0.0.0.0,0.0.0.0,advertisedHost: 0.0.0.0 is no address that other machines can connect to",
    "127.0.0.1,::,advertisedHost: :: is no address that other machines can connect to",
  })
  void anotherIsRefusedByTheOption(String host, String advertisedHost, String message) {
    assertThatThrownBy(() -> of(host, advertisedHost))
        .isInstanceOfSatisfying(RejectedException.class, failure -> {
          assertThat(failure.code()).isEqualTo(ErrorCode.INVALID_OPTION);
          assertThat(failure.getMessage()).startsWith(message);
        });
  }

  /** Every node must come to the same list, whatever the order of its DNS server's answer. */
  @Test
  void aBaseIsEveryAddressOfItsNamesOnce() {
    SeedAddresses found = SeedAddresses.of(List.of("all:7001", "nobody:7001", "six:7001", "10.0.0.2:7001", "own:1"),
        HostAddressTest::find);
    assertThat(found.found()).containsExactly(
        "10.0.0.1:7001", "10.0.0.2:7001", "10.0.0.3:7001", "[fd00::1]:7001", "[::1]:7001", "127.0.0.1:1");
    assertThat(found.unknown()).containsExactly("nobody:7001");
    assertThat(found.all()).hasSize(7).endsWith("nobody:7001");
  }

  /** A node has one address: where its name has one of each version too, the other one would never answer. */
  @Test
  void ofANameWithBothVersionsOneCounts() throws Exception {
    HostResolver names = HostAddressTest::find;
    List<String> base = List.of("all:1", "six:1");
    assertThat(SeedAddresses.of(base, names.ofNodesLike(InetAddress.getByName("10.0.0.9"))).found())
        .containsExactly("10.0.0.1:1", "10.0.0.2:1", "10.0.0.3:1", "[::1]:1");
    assertThat(SeedAddresses.of(base, names.ofNodesLike(InetAddress.getByName("fd00::9"))).found())
        .containsExactly("[fd00::1]:1", "[::1]:1");
  }

  /** What a wrong DNS server answers must not grow what is said to every node. */
  @Test
  void aBaseHasABound() {
    List<InetAddress> many = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      many.add(address(i));
    }
    assertThat(SeedAddresses.of(List.of("a:1", "b:2"), name -> many).found()).hasSize(SeedAddresses.MAX_FOUND);
    assertThat(Set.copyOf(many)).hasSize(3_000);
  }

  private static InetAddress address(int number) {
    try {
      return InetAddress.getByAddress(new byte[] {10, 0, (byte) (number >> 8), (byte) number});
    } catch (UnknownHostException e) {
      throw new IllegalStateException(e);
    }
  }
}
