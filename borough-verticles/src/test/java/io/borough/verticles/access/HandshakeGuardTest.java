package io.borough.verticles.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.vertx.core.json.JsonObject;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

/** Which connections are closed when many begin and do not say who is there, and what is written about them. */
@UnitTest
class HandshakeGuardTest {
  private final List<JsonObject> lines = new ArrayList<>();
  private final List<String> closed = new ArrayList<>();
  private final ManualTicker ticker = new ManualTicker(1);
  private final HandshakeGuard guard =
      new HandshakeGuard("raftPort", 4, new AuditLog(line -> lines.add(new JsonObject(line)), ticker), ticker);

  private HandshakeGuard.Opening begin(String host, int port) {
    return guard.begin(new InetSocketAddress(host, port), () -> closed.add(host + ":" + port));
  }

  /** Refusing the newest would keep everybody out for as long as a stranger goes on. */
  @Test
  void aStrangerWithManyConnectionsLosesItsOwn() {
    HandshakeGuard.Opening peer = begin("10.0.0.1", 1);
    for (int port = 1; port <= 100; port++) {
      begin("10.6.6.6", port);
    }
    HandshakeGuard.Opening other = begin("10.0.0.2", 1);

    assertThat(guard.opening()).isEqualTo(4);
    assertThat(closed).hasSize(98).allMatch(each -> each.startsWith("10.6.6.6:")).startsWith("10.6.6.6:1");
    assertThat(guard.opened(peer)).isTrue();
    assertThat(guard.opened(other)).isTrue();
    assertThat(guard.opened(other)).as("it is gone").isFalse();
    assertThat(guard.opening()).isEqualTo(2);
    assertThat(guard.refusals()).isEqualTo(98);
  }

  @Test
  void eachReasonIsWrittenOnceAMinuteWithItsCount() {
    for (int i = 0; i < 1_000; i++) {
      guard.refused(begin("10.6.6.6", 7), HandshakeFailure.NO_CERTIFICATE);
      guard.refused(begin("10.6.6.6", 7), HandshakeFailure.CLOSED);
    }
    guard.refused(begin("10.6.6.7", 8), HandshakeFailure.EXPIRED);
    ticker.advance(Duration.ofSeconds(60));
    guard.refused(begin("10.6.6.8", 9), HandshakeFailure.NO_CERTIFICATE);

    assertThat(lines).extracting(line -> line.getString("port") + " " + line.getString("reason") + " "
        + line.getString("from") + " " + line.getLong("count")).containsExactly(
        "raftPort NO_CERTIFICATE 10.6.6.6:7 1", "raftPort EXPIRED 10.6.6.7:8 1",
        "raftPort NO_CERTIFICATE 10.6.6.8:9 1000");
    assertThat(guard.refusals()).as("a connection that was merely closed is no refusal").isEqualTo(1_002);
  }

  @Test
  void theReasonIsTheMostPreciseOne() {
    assertThat(HandshakeFailure.of(failure(new CertificateException("x", new CertificateExpiredException()))))
        .isEqualTo(HandshakeFailure.EXPIRED);
    assertThat(HandshakeFailure.of(failure(new CertificateException("unknown authority"))))
        .isEqualTo(HandshakeFailure.CERTIFICATE);
    assertThat(HandshakeFailure.of(failure(null))).isEqualTo(HandshakeFailure.OTHER);
  }

  private static Exception failure(Exception cause) {
    return (Exception) new SSLHandshakeException("General OpenSslEngine problem").initCause(cause);
  }
}
