package io.borough.verticles.access;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.options.SecurityOptions;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.JWTOptions;
import io.vertx.ext.auth.User;
import io.vertx.ext.auth.authentication.TokenCredentials;
import io.vertx.ext.auth.jwt.JWTAuth;
import io.vertx.ext.auth.jwt.JWTAuthOptions;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/**
 * JSON web tokens: an identity provider signs what their holders may do. The claim {@code borough} has the fields
 * {@code roles} and {@code prefixes} of a line of the tokens file.
 *
 * <p>To check a signature takes up to a millisecond, so a worker does it, once for each token. Thread: {@link #grantOf}
 * and {@link #refresh} belong to the gateway's event loop; the constructor and {@link #reload} block.
 */
final class WebTokens {
  private static final Logger LOG = EscapingLogger.of(WebTokens.class);
  private static final String CLAIM = "borough";
  private static final int LEEWAY_S = 10; // for clocks that differ
  private static final int MAX_KNOWN = 1_000;
  private static final int MAX_TOKEN_CHARS = 8_192;

  /** 64 tokens that wait for a worker take less than the time that their senders wait. */
  private static final int MAX_CHECKS = 64;

  /** A quarter of the gateway's open requests may wait for a slow provider. */
  private static final int MAX_WAITING = 1_024;

  private final Vertx vertx;
  private final SecurityOptions security;
  private final FollowedFile file; // null when the keys are fetched
  private final KeyProvider provider; // null when a file has the keys
  private final Map<String, Known> known = new LinkedHashMap<>(16, 0.75f, true) { // of the event loop
    private static final long serialVersionUID = 1;

    @Override
    protected boolean removeEldestEntry(Map.Entry<String, Known> eldest) {
      return size() > MAX_KNOWN;
    }
  };
  private final Map<Question, Future<Grant>> checks = new HashMap<>(); // under way; of the event loop
  private final AtomicLong keysVersion = new AtomicLong();
  private volatile Keys keys; // null until they were fetched for the first time
  private int waiting; // for the provider; of the event loop

  /** One key set, and the ids of its keys. */
  private record Keys(JWTAuth verifier, Set<String> ids) {}

  /** A token, and the keys that it is to be checked with. */
  private record Question(String token, Keys keys) {}

  /** A token that was checked with {@code keys}; its grant counts until a second since 1970. */
  private record Known(Grant grant, long untilSeconds, Keys keys) {}

  /**
   * Reads the keys, if a file has them; {@link #refresh} asks a provider for them.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}; the message names the option
   */
  WebTokens(Vertx vertx, SecurityOptions security, Ticker ticker) {
    this.vertx = vertx;
    this.security = security;
    String place = security.getJwtKeys();
    if (place.startsWith("http://")) {
      throw ErrorCode.INVALID_OPTION.failure("security.jwtKeys: " + place + " must begin with https://, because "
          + "whoever changes the keys on their way can sign any token");
    }
    provider = place.startsWith("https://") ? new KeyProvider(vertx, place, this::use, ticker) : null;
    file = provider == null ? new FollowedFile("security.jwtKeys", place, this::use) : null;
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
    Set<String> ids = new HashSet<>();
    try {
      JsonArray all = new JsonObject(Buffer.buffer(keySet)).getJsonArray("keys", new JsonArray());
      all.forEach(key -> options.addJwk((JsonObject) key));
      all.forEach(key -> ids.add(((JsonObject) key).getString("kid")));
    } catch (RuntimeException e) { // its message may have a secret key
      throw new IllegalArgumentException("it is not a JSON Web Key Set: {\"keys\":[…]}");
    }
    JWTAuth next = JWTAuth.create(vertx, options);
    Grant.that(next.authenticate(new TokenCredentials(unsigned())).failed(), "it has no key that can check signatures");
    keys = new Keys(next, ids);
    keysVersion.incrementAndGet();
  }

  /** Returns a token that nobody has signed. Vert.x accepts such tokens when it has no key that it can use. */
  private String unsigned() {
    JsonObject claims = new JsonObject().put("aud", security.getJwtAudience()).put("iss", security.getJwtIssuer());
    Base64.Encoder encoder = Base64.getUrlEncoder().withoutPadding();
    return encoder.encodeToString("{}".getBytes(StandardCharsets.UTF_8)) + "."
        + encoder.encodeToString(claims.toBuffer().getBytes());
  }

  /** Polls the file, if a file has the keys. */
  void reload() {
    if (file != null) {
      file.reload();
    }
  }

  /** Asks the provider, if there is one and that is due. Completes as {@link KeyProvider#refresh} does. */
  Future<Void> refresh() {
    return provider == null ? Future.succeededFuture() : provider.refresh();
  }

  /** Returns a number that grows after each change of the keys. */
  long keysVersion() {
    return keysVersion.get();
  }

  /** Returns a test of whether a token, whose signature was checked, has expired. */
  static BooleanSupplier expiryOf(String token) {
    try {
      long untilSeconds = claimsOf(token).getLong("exp", 0L) + LEEWAY_S;
      return () -> untilSeconds <= System.currentTimeMillis() / 1_000;
    } catch (IllegalArgumentException | DecodeException | ClassCastException e) {
      return () -> true; // a token whose expiry cannot be read must not last for ever
    }
  }

  /** Returns what a token says. Vert.x's user has the token itself among its claims, which must not be passed on. */
  private static JsonObject claimsOf(String token) {
    return new JsonObject(Buffer.buffer(Base64.getUrlDecoder().decode(token.split("\\.", -1)[1])));
  }

  boolean hasKeys() {
    return keys != null;
  }

  /** Returns the grant of a token, or null. See {@link AccessControl#grantOf}. */
  Future<Grant> grantOf(String token) {
    if (token.length() > MAX_TOKEN_CHARS) {
      return Future.succeededFuture();
    }
    Keys tried = keys;
    return grantOf(token, tried).compose(grant -> grant == null && provider != null && lacksKey(tried, token)
        ? grantAfterFetch(token, tried) : Future.succeededFuture(grant));
  }

  /** Returns whether a token names a key that the provider may have published after these. */
  private static boolean lacksKey(Keys keys, String token) {
    try {
      byte[] header = Base64.getUrlDecoder().decode(token.substring(0, token.indexOf('.')));
      String id = new JsonObject(Buffer.buffer(header)).getString("kid");
      return keys == null || id != null && !keys.ids().contains(id);
    } catch (IllegalArgumentException | DecodeException e) {
      return false; // no key would make this a token
    }
  }

  private Future<Grant> grantAfterFetch(String token, Keys tried) {
    if (waiting >= MAX_WAITING) {
      return Future.failedFuture(ErrorCode.OVERLOADED.failure(waiting + " JSON web tokens wait for new keys"));
    }
    waiting++;
    return provider.demand().compose(fetched -> {
      waiting--;
      return keys == tried ? Future.succeededFuture() : grantOf(token, keys);
    });
  }

  private Future<Grant> grantOf(String token, Keys now) {
    if (now == null) {
      return Future.succeededFuture();
    }
    Known before = known.get(token);
    if (before != null && before.keys() == now) {
      return Future.succeededFuture(before.untilSeconds() > System.currentTimeMillis() / 1_000 ? before.grant() : null);
    }
    Question question = new Question(token, now);
    if (checks.containsKey(question)) { // the requests that have waited for a new key come back together
      return checks.get(question);
    }
    if (checks.size() >= MAX_CHECKS) {
      return Future.failedFuture(ErrorCode.OVERLOADED.failure(checks.size() + " JSON web tokens are being checked"));
    }
    Future<Grant> check = vertx.executeBlocking(() -> check(now, token), false).map(checked -> {
      if (checked != null) { // invented tokens must not push out the tokens in use
        known.put(token, checked);
      }
      return checked == null ? null : checked.grant();
    });
    checks.put(question, check);
    return check.onComplete(done -> checks.remove(question));
  }

  private static Known check(Keys keys, String token) {
    Future<User> checked = keys.verifier().authenticate(new TokenCredentials(token)); // complete: it only reckons
    if (!checked.succeeded()) {
      return null;
    }
    try {
      JsonObject claims = checked.result().principal();
      Long until = checked.result().attributes().getLong("exp");
      JsonObject grant = claims.getJsonObject(CLAIM);
      return until == null || grant == null ? null // a token for ever could never be taken back
          : new Known(Grant.read(claims.getString("sub", "?"), grant)
              .actingFor(claims.getString("sub"), claimsOf(token)), until + LEEWAY_S, keys);
    } catch (IllegalArgumentException | ClassCastException e) {
      LOG.debug("The claim {} of a JSON web token cannot be used: {}", CLAIM, e.getMessage());
      return null;
    }
  }
}
