package io.borough.verticles.kit;

import static io.borough.testing.Futures.await;

import io.borough.options.SecurityOptions;
import io.borough.testing.Certificates;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.ext.auth.JWTOptions;
import io.vertx.ext.auth.jwt.JWTAuth;
import io.vertx.ext.auth.jwt.JWTAuthOptions;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/**
 * An HTTPS server with a JSON Web Key Set, whose key ids are single letters. The JVM's HTTPS connections trust it until
 * it is closed, so that its tests must run isolated.
 */
public final class IdentityProvider implements AutoCloseable {
  /** The claim {@code iss} of its tokens. */
  public static final String ISSUER = "https://id.example";

  private static final long DRIP_MS = 50;

  private final SSLSocketFactory usual = HttpsURLConnection.getDefaultSSLSocketFactory();
  private final Map<String, String> tokens = new ConcurrentHashMap<>();
  private final AtomicInteger fetches = new AtomicInteger();
  private final AtomicInteger ended = new AtomicInteger();
  private final Vertx vertx;
  private final HttpServer server;
  private volatile int status = 200;
  private volatile String body = "{}";
  private volatile boolean slow;

  /** Starts a provider without keys, with its certificate in a folder. */
  public IdentityProvider(Vertx vertx, Path folder) throws Exception {
    this.vertx = vertx;
    SecurityOptions files = new Certificates(folder).issue("provider");
    server = await(vertx.createHttpServer(new HttpServerOptions().setSsl(true)
        .setKeyCertOptions(new PemKeyCertOptions().setCertPath(files.getCertPath()).setKeyPath(files.getKeyPath())))
        .requestHandler(request -> {
          fetches.incrementAndGet();
          respond(request.response().setStatusCode(status).setChunked(true));
        }).listen(0, "127.0.0.1"));
    SSLContext trusting = SSLContext.getInstance("TLS");
    trusting.init(null,
        new PemTrustOptions().addCertPath(files.getTrustPath()).getTrustManagerFactory(vertx).getTrustManagers(), null);
    HttpsURLConnection.setDefaultSSLSocketFactory(trusting.getSocketFactory());
  }

  private void respond(HttpServerResponse response) {
    if (slow && !response.closed()) {
      response.write(" ");
      vertx.setTimer(DRIP_MS, timer -> respond(response));
    } else {
      ended.incrementAndGet();
      response.end(body);
    }
  }

  private static JsonObject key(String id) {
    return new JsonObject().put("kty", "oct").put("alg", "HS256").put("kid", id).put("k", id.repeat(44));
  }

  /** Returns the address of the key set. */
  public String url() {
    return "https://127.0.0.1:" + server.actualPort() + "/keys";
  }

  /** Answers with the keys of these ids from now on. */
  public void publish(String... ids) {
    answer(200, JsonObject.of("keys", new JsonArray(Stream.of(ids).map(IdentityProvider::key).toList())).encode());
  }

  /** Answers so from now on. */
  public void answer(int nextStatus, String nextBody) {
    status = nextStatus;
    body = nextBody;
  }

  /** Sends blanks instead of ending a response, so that no timeout of a single read ends the fetch. */
  public void beSlow() {
    slow = true;
  }

  /** Ends the open responses, and later ones at once. */
  public void beQuick() {
    slow = false;
  }

  /** Returns a reader's token that is signed with the key of an id; the same one each time. */
  public String token(String id) {
    return tokens.computeIfAbsent(id, absent -> JWTAuth.create(vertx, new JWTAuthOptions().addJwk(key(id)))
        .generateToken(JsonObject.of("borough", JsonObject.of("roles", JsonArray.of("reader"))),
            new JWTOptions().setExpiresInSeconds(600).addAudience("borough").setIssuer(ISSUER)));
  }

  /** Returns how many requests have arrived. */
  public int fetches() {
    return fetches.get();
  }

  /** Returns how many requests were answered, or abandoned by their senders. */
  public int endedFetches() {
    return ended.get();
  }

  /** Has the JVM no longer trust this provider. */
  public void distrust() {
    HttpsURLConnection.setDefaultSSLSocketFactory(usual);
  }

  @Override
  public void close() {
    distrust();
    await(server.close());
  }
}
