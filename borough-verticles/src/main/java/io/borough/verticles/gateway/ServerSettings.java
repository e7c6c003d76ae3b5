package io.borough.verticles.gateway;

import io.borough.impl.security.NodeCertificates;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServerOptions;
import java.util.concurrent.TimeUnit;

/** What the server of the gateway speaks, and the bounds by which it reads what unauthenticated peers send. */
final class ServerSettings {
  /** 16 KiB for the target, as documented, plus the method and the version. */
  private static final int MAX_REQUEST_LINE_BYTES = 16 * 1_024 + 64;

  private static final int MAX_HEADER_BYTES = 32 * 1_024;

  /** 32 KiB: smaller chunks would cost more than their content. */
  private static final int MAX_CHUNK_BYTES = 32 * 1_024;

  /** 100: what browsers and proxies expect. */
  private static final int MAX_STREAMS = 100;

  /**
   * 1 MiB: sixteen uploads whose handlers do not read stop the other uploads of their connection, and a connection
   * makes the node hold no more than this.
   */
  private static final int CONNECTION_WINDOW_BYTES = 1_024 * 1_024;

  /** 200 streams that a client opens and resets within 30 s, or makes the node reset, end its connection. */
  private static final int MAX_RESETS = 200;

  private static final int RESET_WINDOW_S = 30;

  /** Longer than the longest deadline: only a client that does not read its response is silent for this long. */
  private static final int STUCK_S = 3_660;

  private static final int HANDSHAKE_S = 10;

  private ServerSettings() {}

  /**
   * Returns the options of the server.
   *
   * @param certificates with them it speaks TLS, and HTTP/2 to those who ask for it; null for HTTP/1.1 without TLS
   */
  static HttpServerOptions of(String address, int port, NodeCertificates certificates) {
    HttpServerOptions options = new HttpServerOptions()
        .setHost(address)
        .setPort(port)
        .setMaxInitialLineLength(MAX_REQUEST_LINE_BYTES)
        .setMaxHeaderSize(MAX_HEADER_BYTES)
        .setMaxChunkSize(MAX_CHUNK_BYTES)
        .setHttp2ClearTextEnabled(false) // the body of an upgrade request would have no backpressure
        .setPerFrameWebSocketCompressionSupported(false)
        .setPerMessageWebSocketCompressionSupported(false) // web sockets are not used
        .setDecompressionSupported(false) // a value is stored as it was sent
        .setIdleTimeout(STUCK_S)
        .setIdleTimeoutUnit(TimeUnit.SECONDS)
        .setTcpNoDelay(true);
    return certificates == null ? options : options
        .setSsl(true)
        .setKeyCertOptions(certificates.keyCertOptions())
        .setTrustOptions(certificates.trustOptions(false))
        .setClientAuth(ClientAuth.REQUEST) // a client without one may have a token
        .setSslHandshakeTimeout(HANDSHAKE_S)
        .setSslHandshakeTimeoutUnit(TimeUnit.SECONDS)
        .setUseAlpn(true)
        .setInitialSettings(new Http2Settings()
            .setMaxConcurrentStreams(MAX_STREAMS)
            .setMaxHeaderListSize(MAX_REQUEST_LINE_BYTES + MAX_HEADER_BYTES))
        .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES)
        .setHttp2RstFloodMaxRstFramePerWindow(MAX_RESETS)
        .setHttp2RstFloodWindowDuration(RESET_WINDOW_S)
        .setHttp2RstFloodWindowDurationTimeUnit(TimeUnit.SECONDS);
  }
}
