package io.borough.verticles.access;

import io.borough.error.ErrorCode;
import io.borough.impl.text.TextFiles;
import io.borough.options.SecurityOptions;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.JWTOptions;
import io.vertx.ext.auth.User;
import io.vertx.ext.auth.authentication.TokenCredentials;
import io.vertx.ext.auth.jwt.JWTAuth;
import io.vertx.ext.auth.jwt.JWTAuthOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * JSON web tokens: an identity provider signs what their holders may do. The claim {@code borough} has the fields
 * {@code roles} and {@code prefixes} of a line of the tokens file.
 *
 * <p>To check a signature takes up to a millisecond, so a worker does it, once for each token. Thread: {@link #grantOf}
 * belongs to the gateway's event loop; the constructor and {@link #reload} block.
 */
final class WebTokens {
  private static final Logger LOG = EscapingLogger.of(WebTokens.class);
  private static final String CLAIM = "borough";
  private static final int LEEWAY_S = 10; // for clocks that differ
  private static final int MAX_KNOWN = 1_000;
  private static final int MAX_TOKEN_CHARS = 8_192;

  /** 64 tokens that wait for a worker take less than the time that their senders wait. */
  private static final int MAX_CHECKS = 64;

  private static final long FETCH_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int FETCH_TIMEOUT_MS = 5_000;
  private static final int MAX_FETCHED_BYTES = 1_024 * 1_024;

  private final Vertx vertx;
  private final SecurityOptions security;
  private final FollowedFile file; // null when the keys are fetched
  private final Map<String, Known> known = new LinkedHashMap<>(16, 0.75f, true) { // of the event loop
    private static final long serialVersionUID = 1;

    @Override
    protected boolean removeEldestEntry(Map.Entry<String, Known> eldest) {
      return size() > MAX_KNOWN;
    }
  };
  private volatile JWTAuth keys; // null until they were fetched for the first time
  private byte[] fetched = {}; // this and the next are of reload()
  private long nextFetchNanos = System.nanoTime();
  private int checks; // of the event loop

  /** A token that was checked with {@code keys}; its grant counts until a second since 1970. */
  private record Known(Grant grant, long untilSeconds, JWTAuth keys) {}

  /**
   * Reads the keys, if a file has them; {@link #reload} asks a provider for them.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}; the message names the option
   */
  WebTokens(Vertx vertx, SecurityOptions security) {
    this.vertx = vertx;
    this.security = security;
    boolean isRemote = security.getJwtKeys().startsWith("https://");
    file = isRemote ? null : new FollowedFile("security.jwtKeys", security.getJwtKeys(), this::use);
  }

  /** Returns whether a token has the form of a JSON web token. */
  static boolean isOne(String token) {
    return token.startsWith("ey") && token.indexOf('.') > 0; // {" in base64
  }

  private void use(byte[] keySet) {
    JWTOptions wanted = new JWTOptions().setLeeway(LEEWAY_S);
    if (!security.getJwtAudience().isEmpty()) {
      wanted.addAudience(security.getJwtAudience());
    }
    if (!security.getJwtIssuer().isEmpty()) {
      wanted.setIssuer(security.getJwtIssuer());
    }
    JWTAuthOptions options = new JWTAuthOptions().setJWTOptions(wanted);
    try {
      JsonArray all = new JsonObject(TextFiles.decode(keySet)).getJsonArray("keys", new JsonArray());
      all.forEach(key -> options.addJwk((JsonObject) key));
    } catch (RuntimeException e) { // its message may have a secret key
      throw new IllegalArgumentException("it is not a JSON Web Key Set: {\"keys\":[…]}");
    }
    JWTAuth next = JWTAuth.create(vertx, options);
    Grant.that(next.authenticate(new TokenCredentials(unsigned())).failed(), "it has no key that can check signatures");
    keys = next;
  }

  /** Returns a token that nobody has signed. Vert.x accepts such tokens when it has no key that it can use. */
  private String unsigned() {
    JsonObject claims = new JsonObject().put("aud", security.getJwtAudience()).put("iss", security.getJwtIssuer());
    Base64.Encoder encoder = Base64.getUrlEncoder().withoutPadding();
    return encoder.encodeToString("{}".getBytes(StandardCharsets.UTF_8)) + "."
        + encoder.encodeToString(claims.toBuffer().getBytes());
  }

  /** Looks at the file, or asks the provider if that is due at {@code now}, a time of {@link System#nanoTime}. */
  void reload(long now) {
    if (file != null) {
      file.reload();
      return;
    }
    if (now - nextFetchNanos < 0) {
      return;
    }
    nextFetchNanos = now + FETCH_NANOS;
    try {
      byte[] next = fetch();
      if (!Arrays.equals(next, fetched)) {
        use(next);
        fetched = next;
        LOG.info("The keys of {} are in use", security.getJwtKeys());
      }
    } catch (IOException | RuntimeException e) {
      nextFetchNanos = now + (keys == null ? RETRY_NANOS : FETCH_NANOS);
      LOG.error("security.jwtKeys: {} gives no keys that can be used: {}. {}", security.getJwtKeys(), e.toString(),
          keys == null ? "Until then no JSON web token is accepted" : "The keys from before stay in use");
    }
  }

  private byte[] fetch() throws IOException {
    URLConnection connection = URI.create(security.getJwtKeys()).toURL().openConnection();
    connection.setConnectTimeout(FETCH_TIMEOUT_MS);
    connection.setReadTimeout(FETCH_TIMEOUT_MS);
    connection.setUseCaches(false);
    try (InputStream body = connection.getInputStream()) {
      return body.readNBytes(MAX_FETCHED_BYTES);
    }
  }

  /** Returns the grant of a token, or null. See {@link AccessControl#grantOf}. */
  Future<Grant> grantOf(String token) {
    JWTAuth now = keys;
    if (now == null || token.length() > MAX_TOKEN_CHARS) {
      return Future.succeededFuture();
    }
    Known before = known.get(token);
    if (before != null && before.keys() == now) {
      return Future.succeededFuture(before.untilSeconds() > System.currentTimeMillis() / 1_000 ? before.grant() : null);
    }
    if (checks >= MAX_CHECKS) {
      return Future.failedFuture(ErrorCode.OVERLOADED.failure(checks + " JSON web tokens are being checked"));
    }
    checks++;
    return vertx.executeBlocking(() -> check(now, token), false).map(checked -> {
      if (checked != null) { // a stranger's inventions must not push out the tokens in use
        known.put(token, checked);
      }
      return checked == null ? null : checked.grant();
    }).onComplete(done -> checks--);
  }

  private static Known check(JWTAuth keys, String token) {
    Future<User> checked = keys.authenticate(new TokenCredentials(token)); // complete: it only reckons
    if (!checked.succeeded()) {
      return null;
    }
    try {
      JsonObject claims = checked.result().principal();
      Long until = checked.result().attributes().getLong("exp");
      JsonObject grant = claims.getJsonObject(CLAIM);
      return until == null || grant == null ? null // a token for ever could never be taken back
          : new Known(Grant.read(claims.getString("sub", "?"), grant), until + LEEWAY_S, keys);
    } catch (IllegalArgumentException | ClassCastException e) {
      LOG.debug("The claim {} of a JSON web token cannot be used: {}", CLAIM, e.getMessage());
      return null;
    }
  }
}
