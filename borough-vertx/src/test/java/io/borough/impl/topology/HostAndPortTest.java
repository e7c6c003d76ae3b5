package io.borough.impl.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@UnitTest
class HostAndPortTest {
  @ParameterizedTest
  @CsvSource({
    "Node-1.Cluster.:7001,node-1.cluster:7001",
    "10.0.0.1:7001,10.0.0.1:7001",
    "[FD00:0:0:0::1]:7001,[fd00::1]:7001",
    "[::1],[::1]",
    "node_1:,node_1",
  })
  void aHostHasOneSpelling(String text, String same) {
    HostAndPort read = HostAndPort.parse(text);
    assertThat(read).hasToString(same).isEqualTo(HostAndPort.parse(same));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ":1", "::1", "a:b", "a:1:2", "[::1", "[1.2.3.4]:1", "[:::]:1", "a:65536", "a b:1",
      "a/b:1"})
  void anythingElseIsNone(String text) {
    assertThat(HostAndPort.parse(text)).isNull();
  }

  @Test
  void anAddressIsNoName() throws Exception {
    assertThat(new HostAndPort(InetAddress.getByName("::1"), 5)).isEqualTo(HostAndPort.parse("[0:0::1]:5"))
        .matches(HostAndPort::isAddress);
    assertThat(HostAndPort.parse("127.0.0.1").isAddress()).isTrue();
    assertThat(HostAndPort.parse("127.0.0.1.example").isAddress()).isFalse();
    assertThat(HostAndPort.parse("a").port()).isEqualTo(HostAndPort.NO_PORT);
    assertThat(HostAndPort.parse("a:1").port()).isEqualTo(1);
  }
}
