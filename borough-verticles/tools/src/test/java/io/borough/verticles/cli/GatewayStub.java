package io.borough.verticles.cli;

import io.borough.options.SecurityOptions;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Plays a gateway: keeps what it was asked, as it was sent, and answers what the test says. Ends with the test when it
 * is in a field with {@code @RegisterExtension}.
 */
public final class GatewayStub implements AfterEachCallback, AutoCloseable {
  /** What came over the wire. */
  public record Asked(String method, String uri, MultiMap headers, Buffer body) {
    public String line() {
      return method + " " + uri;
    }
  }

  private final Vertx vertx = Vertx.vertx();
  private final List<Asked> asked = new CopyOnWriteArrayList<>();
  private final HttpServer server;
  private final String origin;
  private volatile Consumer<HttpServerResponse> answer = response -> response.end();
  private volatile Consumer<HttpServerRequest> handler = this::readWhole;

  public GatewayStub() {
    this("127.0.0.1");
  }

  GatewayStub(String host) {
    this(host, new HttpServerOptions());
  }

  /** Speaks HTTPS, and wants a certificate of the same authority from its clients. */
  GatewayStub(SecurityOptions own) {
    this("127.0.0.1", own);
  }

  GatewayStub(String host, SecurityOptions own) {
    this(host, new HttpServerOptions().setSsl(true).setClientAuth(ClientAuth.REQUIRED)
        .setKeyCertOptions(new PemKeyCertOptions().setCertPath(own.getCertPath()).setKeyPath(own.getKeyPath()))
        .setTrustOptions(new PemTrustOptions().addCertPath(own.getTrustPath())));
  }

  private GatewayStub(String host, HttpServerOptions options) {
    origin = (options.isSsl() ? "https://" : "http://") + (host.contains(":") ? "[" + host + "]" : host);
    server = vertx.createHttpServer(options).requestHandler(this::serve).listen(0, host).await();
  }

  public String url() {
    return origin + ":" + server.actualPort();
  }

  /** Answers everything so, once its body was read. */
  public GatewayStub answering(Consumer<HttpServerResponse> next) {
    answer = next;
    return this;
  }

  public GatewayStub answering(int status, String json) {
    return answering(response -> response.setStatusCode(status).end(json));
  }

  /** Takes every request from its head on. */
  public GatewayStub handling(Consumer<HttpServerRequest> next) {
    handler = next;
    return this;
  }

  public List<Asked> asked() {
    return asked;
  }

  public Asked last() {
    return asked.get(asked.size() - 1);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    close();
  }

  @Override
  public void close() {
    vertx.close().await();
  }

  private void serve(HttpServerRequest request) {
    if (List.of("/nodes/a%2Fb", "/nodes/%25").contains(request.uri())) { // the command looks for a decoding proxy
      request.response().setStatusCode(404).end("{\"code\":\"NOT_FOUND\"}");
    } else {
      handler.accept(request);
    }
  }

  private void readWhole(HttpServerRequest request) {
    request.body().onSuccess(body -> {
      asked.add(new Asked(request.method().name(), request.uri(), request.headers(), body));
      answer.accept(request.response());
    });
  }
}
